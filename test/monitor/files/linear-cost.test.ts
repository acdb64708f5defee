import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type GrowingInput, growingInputs, MOST_GROWTH } from "../../../bench/load/growing-inputs.ts";
import { main } from "../../../src/cli/index.ts";
import { Snapshot } from "../../../src/monitor/objects/index.ts";
import { getOrCreate } from "../../../src/runtime/base/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { folderOf, wireJob, wirePod } from "./files.ts";
import { after, end, event, listed, replay } from "./recordings.ts";

/** Counts how often the checks read an item of a list of pods, Jobs or events. */
function countReads(): { reads: number } {
  const counter = { reads: 0 };
  const counted = new WeakMap<object, object>();
  const get = (list: object, key: string | symbol): unknown => {
    if (typeof key === "string" && key < "A") counter.reads += 1;
    return Reflect.get(list, key);
  };
  for (const name of ["podsOf", "jobsOf", "eventsAbout", "eventsOfRun"] as const) {
    const original = Snapshot.prototype[name] as (this: Snapshot, of: unknown) => object | undefined;
    const spy = vi.spyOn(Snapshot.prototype, name).mockImplementation(function (this: Snapshot, of: unknown) {
      const list = original.call(this, of);
      return (list && getOrCreate(counted, list, () => new Proxy(list, { get }))) as never;
    });
    onTestFinished(() => spy.mockRestore());
  }
  return counter;
}

async function run(input: GrowingInput, size: number): Promise<void> {
  const file = join(folderOf({ input: input.textOf(size) }), "input");
  expect(await main([...input.command, file], { terminal: memoryTerminal() })).toBe(0);
}

it.each(growingInputs)("the work for $name grows with its size", async (input) => {
  const counter = countReads();
  // In a recording, the work per object rises until a list is long enough for evaluations to be postponed.
  const size = input.command.includes("replay") ? 250 : 30;
  await run(input, size);
  const small = counter.reads;
  await run(input, 10 * size);
  expect(small).toBeGreaterThanOrEqual(size / 2);
  expect((counter.reads - small) / small).toBeLessThanOrEqual(MOST_GROWTH);
});

describe("a replay postpones the evaluation of a Job with many pods", () => {
  const job = wireJob("a", { spec: { parallelism: 300 }, status: { startTime: after(0), active: 300 } });
  const pods = Array.from({ length: 300 }, (_, index) => wirePod(`a-${index}`, job, "ImagePullBackOff"));
  const lines = [listed(20, [job, ...pods]), event(21, "DELETED", job)];

  it("by at most a step", async () => {
    const { transitions } = (await replay([...lines, end(30)])).answer;
    expect(transitions.map(({ change }) => change)).toEqual(["raised", "cleared"]);
    expect(Date.parse(transitions[1]?.at ?? "") - Date.parse(after(21))).toBeLessThanOrEqual(10_000);
  });

  it("but not beyond the end of the recording", async () => {
    const { transitions, final } = (await replay(lines)).answer;
    expect([transitions.at(-1), final]).toMatchObject([{ change: "cleared", at: after(21) }, []]);
  });
});
