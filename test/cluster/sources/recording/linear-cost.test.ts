import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { type GrowingInput, growingInputs, MOST_GROWTH } from "../../../../bench/load/growing-inputs.ts";
import { main } from "../../../../src/cli/index.ts";
import { memoryTerminal } from "../../../cli/memory-terminal.ts";
import { trials } from "../../../trials.ts";
import { folderOf, wireJob, wirePod } from "../files.ts";
import { after, end, event, listed, replay } from "./recordings.ts";
import { StepCounter } from "../steps.ts";

let counter: StepCounter;
beforeAll(async () => {
  counter = await StepCounter.start();
  return () => counter[Symbol.dispose]();
});

function workFor({ command, textOf }: GrowingInput, size: number): Promise<number> {
  const file = join(folderOf({ input: textOf(size) }), "input");
  return counter.busiestDuring(async () => {
    expect(await main([...command, file], { terminal: memoryTerminal() })).toBe(0);
  });
}

/**
 * In a recording, the work per object rises until a list is long enough for evaluations to be postponed, and until the first runs of a
 * CronJob have passed their thresholds. Jobs with similar names are one workload, so their work rises until its list of failures is full.
 */
function smallSizeOf({ name, command }: GrowingInput): number {
  if (!command.includes("replay")) return name.includes("similar names") ? 1_200 : 100;
  return name.includes("CronJob") ? 1_000 : 250;
}

/** Each recording takes as long as all dumps together. */
const inputs = growingInputs.filter(({ command }) => !command.includes("replay") || trials({ quick: 0, full: 1 }) > 0);

it.each(inputs)("the work for $name grows with its size", async (input) => {
  const size = smallSizeOf(input);
  const small = await workFor(input, size);
  expect(small).toBeGreaterThanOrEqual(size);
  expect((await workFor(input, 10 * size)) / small).toBeLessThanOrEqual(MOST_GROWTH);
});

describe("a replay postpones the evaluation of a Job with many pods", () => {
  const job = wireJob("a", { spec: { parallelism: 300 }, status: { startTime: after(0), active: 300 } });
  const pods = Array.from({ length: 300 }, (_, index) => wirePod(`a-${index}`, job, "ImagePullBackOff"));
  const lines = [listed(20, [job, ...pods]), event(21, "DELETED", job)];

  it("by at most a step", async () => {
    const { transitions } = (await replay([...lines, end(30)])).report;
    expect(transitions.map(({ change }) => change)).toEqual(["raised", "cleared"]);
    expect(Date.parse(transitions[1]?.at ?? "") - Date.parse(after(21))).toBeLessThanOrEqual(10_000);
  });

  it("but not beyond the end of the recording", async () => {
    const { transitions, final } = (await replay(lines)).report;
    expect([transitions.at(-1), final]).toMatchObject([{ change: "cleared", at: after(21) }, []]);
  });
});
