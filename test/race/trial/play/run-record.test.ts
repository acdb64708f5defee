import { expect, it } from "vitest";
import {
  hasTriedToCreate,
  isFailedStart,
  longestDurations,
  programWrites,
} from "../../../../src/race/trial/play/run-record.ts";

const write = (actor, verb, sentAt = 0) => ({ actor, verb, sentAt });

it.each([
  ["ended", [], true],
  ["ended", ["pods"], false],
  ["webhook", ["pods"], true],
  [undefined, [], false],
])("a run with the problem %s and the watches %j is a failed start: %s", (kind, types, expected) => {
  const watched = new Map(types.map((type) => [type, false]));
  expect(isFailedStart({ problem: kind && { kind }, watched })).toBe(expected);
});

it.each([
  [[write("program", "changed"), write("program", "created")], [], true],
  [[write("program", "changed"), write("scenario", "created")], [], false],
  [[], [{ isCreate: false }, { isCreate: true }], true],
  [[], [{ isCreate: false }], false],
])("with the writes %j and the refusals %j, the program has tried to create: %s", (writes, refusals, expected) => {
  expect(hasTriedToCreate({ writes, refusals })).toBe(expected);
});

it("counts the writes of the program from the first write of the scenario", () => {
  const actors = ["program", "scenario", "program", "program", "scenario"];
  const writes = [1, 2, 2, 3, 4].map((sentAt, index) => write(actors[index], "created", sentAt));
  expect(programWrites({ writes })).toEqual([writes[2], writes[3]]);
});

it("takes the longest duration of each step, even if a run has ended early", () => {
  expect(longestDurations([{ durations: [1, 5, 2] }, { durations: [3, 4] }])).toEqual([3, 5, 2]);
  expect(longestDurations([])).toEqual([]);
});
