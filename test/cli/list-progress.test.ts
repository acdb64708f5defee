import { describe, expect, it } from "vitest";
import { ListProgress } from "../../src/cli/list-progress.ts";
import { VirtualClock } from "../../src/testing/index.ts";
import { memoryTerminal } from "./memory-terminal.ts";

describe("the progress of a list", () => {
  it("tells after a second how many of the types are done", async () => {
    const [clock, lines] = [new VirtualClock(), [] as string[]];
    const err = (text: string): void => void lines.push(text.replace("\r\u001b[K", ""));
    using progress = new ListProgress({ ...memoryTerminal(), interactive: true, err }, clock);
    progress.onTypes({ done: 3, all: 300, objects: 1 });
    expect(lines).toEqual([]);
    await clock.advance(1_000);
    progress.onTypes({ done: 4, all: 300, objects: 700 });
    expect(lines).toEqual([
      "Reading the cluster for 1s: 3 of 300 types with 1 object",
      "Reading the cluster for 1s: 4 of 300 types with 700 objects",
    ]);
  });
});
