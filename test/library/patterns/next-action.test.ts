import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  ActiveJobRequeue,
  defineInterval,
  GateRequeue,
  type Interval,
  RetryBase,
  RetryMax,
  StateRequeue,
} from "../../../src/library/controller/index.ts";
import {
  type DueRun,
  IdentityReRead,
  nextAction,
  type NextActionOptions,
  type OpBackoff,
  standardIntervals,
  standardSchedules,
} from "../../../src/library/patterns/index.ts";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const NOW = Date.UTC(2026, 0, 1);

const { drift, health } = standardSchedules();
const backup = defineInterval({ name: "Backup", type: "schedule", duration: "1h" });

/** Due in this many seconds, or overdue if negative. */
function driftIn(seconds: number): DueRun | undefined {
  return drift.due({ uid: undefined, last: NOW + seconds * SECOND - 30 * MINUTE }, NOW);
}
function healthIn(seconds: number): DueRun | undefined {
  return health.due({ uid: undefined, last: NOW + seconds * SECOND - 5 * MINUTE }, NOW);
}
function backupIn(seconds: number): DueRun {
  return { interval: backup, op: "backup", readsInputs: false, at: NOW + seconds * SECOND };
}
function backoff(op: string, seconds: number, interval: Interval = RetryBase): OpBackoff {
  return { op, failures: 1, until: NOW + seconds * SECOND, interval };
}

/** Returns `start drift`, `DriftCheck in 40 s`, or `nothing`. */
function actionFor(options: NextActionOptions): string {
  const next = nextAction(options, NOW);
  if (!next) return "nothing";
  if (next.start !== undefined) return `start ${next.start}`;
  return `${next.requeue.interval.name} in ${next.requeue.delayMs / SECOND} s`;
}

type Row = [name: string, options: NextActionOptions, expected: string];

describe("without anything to wait for, the earliest run counts", () => {
  test.each<Row>([
    ["no schedules", { due: [] }, "nothing"],
    ["all schedules are off", { due: [undefined, undefined] }, "nothing"],
    ["drift is due before health", { due: [healthIn(90), driftIn(40)] }, "DriftCheck in 40 s"],
    ["health is due before drift", { due: [healthIn(30), driftIn(40)] }, "HealthCheck in 30 s"],
    ["drift is due now", { due: [healthIn(30), driftIn(0)] }, "start drift"],
    ["both are overdue", { due: [healthIn(-1), driftIn(-2)] }, "start drift"],
    ["both are due at the same time: the first one", { due: [healthIn(-1), driftIn(-1)] }, "start refresh"],
    ["one millisecond is left", { due: [{ ...backupIn(0), at: NOW + 1 }] }, "Backup in 0.001 s"],
    ["nothing to start", { due: [{ ...backupIn(-9), op: undefined }] }, "Backup in 0 s"],
  ])("%s", (_, options, expected) => expect(actionFor(options)).toBe(expected));
});

describe("startNow comes first", () => {
  test.each<Row>([
    ["drift is due later", { startNow: ["apply"], due: [driftIn(40)] }, "start apply"],
    ["drift is overdue", { startNow: ["apply"], due: [driftIn(-40)] }, "start apply"],
    ["two operations", { startNow: ["restore", "apply"], due: [] }, "start restore"],
  ])("%s", (_, options, expected) => expect(actionFor(options)).toBe(expected));
});

describe("nothing starts while the object waits", () => {
  test.each<Row>([
    ["for a gate", { waitsFor: GateRequeue, due: [driftIn(10)] }, "GateRequeue in 30 s"],
    ["for a gate while drift is overdue", { waitsFor: GateRequeue, due: [driftIn(-10)] }, "GateRequeue in 30 s"],
    ["for a gate before an apply", { waitsFor: GateRequeue, startNow: ["apply"], due: [] }, "GateRequeue in 30 s"],
    ["for a running Job", { waitsFor: ActiveJobRequeue, due: [driftIn(-10)] }, "ActiveJobRequeue in 60 s"],
    [
      "for the state during a backoff",
      { waitsFor: StateRequeue, due: [], backoffs: [backoff("apply", 5)] },
      "StateRequeue in 60 s",
    ],
    [
      "for the approval of an input change",
      { waitsFor: RetryMax, due: [driftIn(5)], inputChangePending: true },
      "RetryMax in 600 s",
    ],
  ])("%s", (_, options, expected) => expect(actionFor(options)).toBe(expected));
});

describe("a backoff delays only its own operation", () => {
  test.each<Row>([
    ["apply", { startNow: ["apply"], due: [], backoffs: [backoff("apply", 45)] }, "RetryBase in 45 s"],
    [
      "apply, with the longest delay",
      { startNow: ["apply"], due: [], backoffs: [backoff("apply", 500, RetryMax)] },
      "RetryMax in 500 s",
    ],
    ["drift", { due: [driftIn(-5)], backoffs: [backoff("drift", 45)] }, "RetryBase in 45 s"],
    [
      "drift while health is due",
      { due: [driftIn(-5), healthIn(0)], backoffs: [backoff("drift", 45)] },
      "start refresh",
    ],
    [
      "drift while health is due earlier",
      { due: [driftIn(-5), healthIn(30)], backoffs: [backoff("drift", 45)] },
      "HealthCheck in 30 s",
    ],
    [
      "drift while health is due later",
      { due: [driftIn(-5), healthIn(50)], backoffs: [backoff("drift", 45)] },
      "RetryBase in 45 s",
    ],
    ["that ends before the run is due", { due: [driftIn(60)], backoffs: [backoff("drift", 45)] }, "DriftCheck in 60 s"],
    ["that has ended", { due: [driftIn(-5)], backoffs: [undefined] }, "start drift"],
    [
      "apply while drift is due",
      { startNow: ["apply"], due: [driftIn(0)], backoffs: [backoff("apply", 45)] },
      "start drift",
    ],
    [
      "apply and drift",
      { startNow: ["apply"], due: [driftIn(0)], backoffs: [backoff("apply", 45), backoff("drift", 20)] },
      "RetryBase in 20 s",
    ],
  ])("%s", (_, options, expected) => expect(actionFor(options)).toBe(expected));
});

describe("a pending input change pauses everything that reads the inputs", () => {
  test.each<Row>([
    ["drift and health", { due: [driftIn(-5), healthIn(-5)], inputChangePending: true }, "RetryMax in 600 s"],
    [
      "drift during the backoff of apply",
      { startNow: ["apply"], due: [driftIn(-5)], backoffs: [backoff("apply", 45)], inputChangePending: true },
      "RetryBase in 45 s",
    ],
    ["but not a backup", { due: [driftIn(-5), backupIn(20)], inputChangePending: true }, "Backup in 20 s"],
    ["but not a backup that is due", { due: [driftIn(-5), backupIn(0)], inputChangePending: true }, "start backup"],
    ["until it is applied", { due: [driftIn(-5), backupIn(20)], inputChangePending: false }, "start drift"],
  ])("%s", (_, options, expected) => expect(actionFor(options)).toBe(expected));
});

describe("for random input", () => {
  const run = fc.record({
    interval: fc.constantFrom(...standardIntervals),
    at: fc.integer({ min: NOW - 1_000_000, max: NOW + 1_000_000 }),
    op: fc.constantFrom("apply", "drift", "refresh", undefined),
    readsInputs: fc.boolean(),
  });
  const anyOptions = fc.record<NextActionOptions>({
    due: fc.array(fc.option(run, { nil: undefined }), { maxLength: 5 }),
    startNow: fc.subarray(["restore", "destroy"]),
    waitsFor: fc.option(fc.constantFrom(GateRequeue, StateRequeue, IdentityReRead), { nil: undefined }),
    inputChangePending: fc.boolean(),
    backoffs: fc.array(
      fc.record({
        op: fc.constantFrom("restore", "drift"),
        failures: fc.integer({ min: 1, max: 5 }),
        until: fc.integer({ min: NOW + 1, max: NOW + 600_000 }),
        interval: fc.constantFrom(RetryBase, RetryMax),
      }),
      { maxLength: 2 },
    ),
  });

  test("starts no operation that has to wait", async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const next = nextAction(options, NOW);
        if (next?.start === undefined) return;
        expect(options.waitsFor).toBeUndefined();
        expect(options.backoffs?.map((backoff) => backoff?.op)).not.toContain(next.start);
        if (!options.inputChangePending) return;
        const started = options.due.filter((run) => run?.op === next.start && run.at <= NOW);
        expect(options.startNow?.includes(next.start) || started.some((run) => !run?.readsInputs)).toBe(true);
      }),
    );
  });

  test("returns an action unless there is no reason for one", async () => {
    await fc.assert(
      fc.property(anyOptions, (options) => {
        const next = nextAction(options, NOW);
        const { waitsFor, startNow, due, inputChangePending } = options;
        const hasReason = waitsFor || startNow?.length || due.some(Boolean) || inputChangePending;
        expect(next === undefined).toBe(!hasReason);
        if (next?.requeue) expect(next.requeue.delayMs).toBeGreaterThanOrEqual(0);
      }),
    );
  });

  test("chooses the earliest run if nothing has to wait", async () => {
    await fc.assert(
      fc.property(fc.array(run, { minLength: 1, maxLength: 6 }), (due) => {
        const next = nextAction({ due }, NOW);
        const [earliest] = due.toSorted((a, b) => a.at - b.at);
        if (next?.start !== undefined) expect(next.start).toBe(earliest?.op);
        else expect(next?.requeue.delayMs).toBe(Math.max((earliest?.at ?? Number.NaN) - NOW, 0));
      }),
    );
  });
});
