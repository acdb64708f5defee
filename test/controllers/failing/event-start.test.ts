import { expect, it } from "vitest";
import { rfc3339 } from "../../../src/cluster/findings/index.ts";
import { startInEvents } from "../../../src/controllers/failing/event-start.ts";

const MINUTE = 60_000;
const at = (minute) => rfc3339(minute * MINUTE);
const failed = { fault: { reason: "BuildFailed", at: 360 * MINUTE } };
const retries = { type: "Warning", reason: "BuildFailed", count: 37, firstTimestamp: at(0), lastTimestamp: at(360) };
const series = {
  type: "Warning",
  reason: "BuildFailed",
  eventTime: at(0),
  series: { count: 37, lastObservedTime: at(360) },
};

it.each([
  ["counts every retry", [retries], 0],
  ["is a series", [series], 0],
  ["has another reason", [{ ...retries, reason: "Drifted" }], undefined],
  ["is no warning", [{ ...retries, type: "Normal" }], undefined],
  ["stopped repeating long before the failure", [{ ...retries, lastTimestamp: at(300) }], undefined],
  ["counts a few failures that were hours apart", [{ ...retries, count: 4 }], undefined],
  ["has repeated only once", [{ ...retries, count: 2, firstTimestamp: at(350) }], undefined],
  [
    "had a success in between",
    [retries, { type: "Normal", reason: "Succeeded", lastTimestamp: at(340) }],
    340 * MINUTE,
  ],
])("an Event that %s", (_, events, startMs) => {
  expect(startInEvents(failed, events)).toBe(startMs);
});
