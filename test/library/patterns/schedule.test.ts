import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ActiveJobRequeue, defineInterval, overrideInterval } from "../../../src/library/controller/index.ts";
import { DriftCheck, RunSchedule, standardSchedules } from "../../../src/library/patterns/index.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NOW = Date.UTC(2026, 0, 1);
const UID = "9f2b6a1e-3c58-4d7f-8a41-0e5d7c2b9f10";

const { drift, poolDrift, pendingHealth, refreshAfterApply } = standardSchedules();

describe("a run", () => {
  test("is due one interval and a jitter after the last run", () => {
    const due = drift.due({ uid: UID, last: NOW - 10 * MINUTE }, NOW);
    expect(due).toEqual({ interval: DriftCheck, op: "drift", readsInputs: true, at: NOW + 20 * MINUTE + 114_810 });
  });

  test("stays due after its time", () => {
    expect(drift.due({ uid: undefined, last: NOW - HOUR }, NOW)?.at).toBe(NOW - 30 * MINUTE);
  });

  test("is due one interval after `since` at first, or immediately without it", () => {
    expect(drift.due({ uid: undefined, since: NOW - MINUTE }, NOW)?.at).toBe(NOW + 29 * MINUTE);
    expect(drift.due({ uid: undefined, since: NOW - MINUTE, last: NOW }, NOW)?.at).toBe(NOW + 30 * MINUTE);
    expect(drift.due({ uid: undefined }, NOW)?.at).toBe(NOW);
  });

  test("uses the object's own interval", () => {
    const everyMs = 10 * MINUTE;
    expect(drift.due({ uid: UID, last: NOW, everyMs }, NOW)?.at).toBe(NOW + everyMs + 38_270);
  });

  test("does not depend on the current time", async () => {
    await fc.assert(
      fc.property(fc.uuid(), fc.nat(30 * MINUTE), (uid, laterMs) => {
        const first = drift.due({ uid, last: NOW }, NOW);
        expect(drift.due({ uid, last: NOW }, NOW + laterMs)).toEqual(first);
      }),
    );
  });

  test("can use any interval of the type schedule", () => {
    const backup = new RunSchedule({
      interval: defineInterval({ name: "Backup", type: "schedule", duration: "24h" }),
      readsInputs: false,
    });
    expect(backup.due({ uid: undefined, last: NOW }, NOW)).toMatchObject({
      op: "Backup",
      readsInputs: false,
      at: NOW + 24 * HOUR,
    });
  });
});

describe("an interval of zero", () => {
  const off = overrideInterval(DriftCheck, 0, "flag --drift-default-interval");

  test("turns the schedule off, in the object or in the flag", () => {
    expect(drift.due({ uid: UID, last: NOW, everyMs: 0 }, NOW)).toBeUndefined();
    expect(standardSchedules(off).drift.due({ uid: UID, last: NOW }, NOW)).toBeUndefined();
    expect(standardSchedules(off).drift.due({ uid: UID, last: NOW, everyMs: MINUTE }, NOW)).toBeDefined();
  });

  test("uses the next setting if the schedule cannot be turned off", () => {
    const short = overrideInterval(DriftCheck, "20m", "flag --drift-default-interval");
    const zero = { uid: undefined, last: NOW, everyMs: 0 };
    expect(poolDrift.due(zero, NOW)?.at).toBe(NOW + 30 * MINUTE);
    expect(standardSchedules(short).poolDrift.due(zero, NOW)?.at).toBe(NOW + 20 * MINUTE);
    expect(standardSchedules(off).poolDrift.due(zero, NOW)?.at).toBe(NOW + 30 * MINUTE);
    expect(standardSchedules(off).poolDrift.due({ ...zero, everyMs: MINUTE }, NOW)?.at).toBe(NOW + MINUTE);
  });
});

describe("a schedule with `once`", () => {
  test("runs once after each change of `since`", () => {
    expect(refreshAfterApply.due({ uid: UID, last: NOW - HOUR }, NOW)).toBeUndefined();
    expect(refreshAfterApply.due({ uid: UID, since: NOW - 5, last: NOW - HOUR }, NOW)?.at).toBe(NOW - 5);
    expect(refreshAfterApply.due({ uid: UID, since: NOW - 5, last: NOW - 5 }, NOW)).toBeUndefined();
  });
});

describe("after a clock change", () => {
  test("back by one hour, the next run is due immediately", () => {
    expect(drift.due({ uid: UID, last: NOW + HOUR }, NOW)?.at).toBe(NOW);
    expect(drift.due({ uid: UID, last: NOW }, NOW)?.at).toBeGreaterThan(NOW);
  });

  test("forward by one hour, the next run is overdue, and the interval stays the same", () => {
    const later = NOW + HOUR;
    expect(drift.due({ uid: undefined, last: NOW - MINUTE }, later)?.at).toBeLessThan(later);
    expect(drift.due({ uid: undefined, last: later }, later)?.at).toBe(later + 30 * MINUTE);
  });

  test("of a few seconds, nothing changes", () => {
    expect(drift.due({ uid: undefined, last: NOW + 5_000 }, NOW)?.at).toBe(NOW + 5_000 + 30 * MINUTE);
  });

  test("a last run in the future does not count for `once`", () => {
    expect(refreshAfterApply.due({ uid: UID, since: NOW, last: NOW + HOUR }, NOW)?.at).toBe(NOW);
  });

  test("of any size, no run is due later than in one interval, its jitter and one minute", async () => {
    await fc.assert(
      fc.property(fc.uuid(), fc.integer({ min: -86_400_000, max: 86_400_000 }), (uid, offset) => {
        const at = drift.due({ uid, last: NOW + offset }, NOW)?.at ?? Number.NaN;
        expect(at).toBeLessThan(NOW + 30 * MINUTE * 1.1 + MINUTE);
      }),
    );
  });
});

describe("invalid input", () => {
  const at = { uid: UID, last: NOW };

  test.each([
    [{ ...at, everyMs: -1 }, "BAD_SCHEDULE", "spec.drift.intervalSeconds is -1: set it to 0 or more"],
    [{ ...at, everyMs: Number.NaN }, "BAD_SCHEDULE", "spec.drift.intervalSeconds is NaN: set it to 0 or more"],
    [{ ...at, everyMs: Number.POSITIVE_INFINITY }, "BAD_SCHEDULE", "spec.drift.intervalSeconds is Infinity"],
    [{ ...at, readings: -2 }, "BAD_SCHEDULE", "the number of readings for DriftCheck is -2"],
    [{ ...at, last: Date.parse("yesterday") }, "BAD_TIME", "the last run of DriftCheck is NaN"],
    [{ ...at, since: Number.NaN }, "BAD_TIME", "the start of DriftCheck is NaN"],
  ])("%j", (input, code, message) => {
    expect(() => drift.due(input, NOW)).toThrow(
      expect.objectContaining({ code, message: expect.stringContaining(message) }),
    );
  });

  test.each([
    [{ interval: ActiveJobRequeue }, "ActiveJobRequeue has the type wait"],
    [{ interval: { ...DriftCheck, ms: -1 } }, "the interval of DriftCheck is -1"],
    [{ interval: { ...DriftCheck, ms: Number.NaN } }, "the interval of DriftCheck is NaN"],
    [{ interval: DriftCheck, neverOff: 0 }, "DriftCheck has neverOff 0 ms"],
    [{ interval: DriftCheck, neverOff: Number.NaN }, "DriftCheck has neverOff NaN ms"],
    [{ interval: DriftCheck, doublesTo: "5m" }, "DriftCheck doubles from 1800000 ms to 300000 ms"],
  ] as const)("a schedule of %j", (options, message) => {
    expect(() => new RunSchedule(options)).toThrow(
      expect.objectContaining({ code: "BAD_SCHEDULE", message: expect.stringContaining(message) }),
    );
  });

  test("doublesTo is not a duration", () => {
    expect(() => new RunSchedule({ interval: pendingHealth.interval, doublesTo: "soon" })).toThrow(
      /"soon" is not a duration/,
    );
  });
});
