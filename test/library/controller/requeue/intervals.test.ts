import { describe, expect, test } from "vitest";
import {
  builtInIntervals,
  Controller,
  defineInterval,
  type Interval,
  Requeue,
} from "../../../../src/library/controller/index.ts";
import { type Run, runs } from "../objects.ts";

const Approval = defineInterval({ name: "Approval", type: "wait", duration: "10m" });

function controllerWith(...intervals: Interval[]): Controller<Run, string> {
  return new Controller("runner", { for: runs, intervals, reconcile: () => {} });
}

describe("an interval", () => {
  test("is built in for common cases", () => {
    const durations = builtInIntervals.map(({ name, type, ms }) => [name, `${type} ${ms / 1_000} s`]);
    expect(Object.fromEntries(durations)).toEqual({
      LagRequeue: "wait 5 s",
      GateRequeue: "wait 30 s",
      StateRequeue: "wait 60 s",
      ActiveJobRequeue: "wait 60 s",
      RetryBase: "backoff 60 s",
      RetryMax: "backoff 600 s",
    });
  });

  test("knows where its duration was set", () => {
    expect(defineInterval({ name: "Drift", type: "schedule", duration: 1_500, source: "flag --drift" })).toEqual({
      name: "Drift",
      type: "schedule",
      ms: 1_500,
      source: "flag --drift",
    });
    expect(Approval.source).toBe("compiled in");
  });

  test.each([
    [{ name: "Approval", type: "wait", duration: "-1s" }, /Approval has the duration -1000 ms: set it to more than 0/],
    [{ name: "Approval", type: "wait", duration: Number.NaN }, /Approval has the duration NaN ms/],
    [{ name: "Approval", type: "backoff", duration: 0 }, /Approval has the duration 0 ms: set it to more than 0/],
    [{ name: "Approval", type: "wait", duration: "soon" }, /"soon" is not a duration/],
    [{ name: "an approval", type: "wait", duration: "1s" }, /invalid interval name "an approval"/],
  ] as const)("cannot be %j", (options, message) => {
    expect(() => defineInterval({ ...options })).toThrow(message);
  });

  test("can have the duration 0 if it is a schedule", () => {
    expect(defineInterval({ name: "Refresh", type: "schedule", duration: 0 }).ms).toBe(0);
  });

  test("has a unique name in its controller", () => {
    const copy = defineInterval({ name: "Approval", type: "wait", duration: "10m" });
    const other = defineInterval({ name: "Approval", type: "wait", duration: "11m" });
    expect(controllerWith(Approval, copy).intervals).toHaveLength(builtInIntervals.length + 1);
    expect(() => controllerWith(Approval, other)).toThrow(/two intervals have the name Approval/);
  });
});

describe("a requeue", () => {
  test("uses the interval's duration, or a part of it", () => {
    expect(Requeue.after(Approval).delayMs).toBe(600_000);
    expect(Requeue.after(Approval, 250)).toMatchObject({ interval: Approval, delayMs: 250 });
    expect(Requeue.after(Approval, 0).delayMs).toBe(0);
  });

  test.each([-1, Number.NaN, Number.POSITIVE_INFINITY])("cannot have a delay of %d ms", (delayMs) => {
    expect(() => Requeue.after(Approval, delayMs)).toThrow(`invalid delay of ${delayMs} ms for interval Approval`);
  });
});
