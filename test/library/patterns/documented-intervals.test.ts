// The intervals that the Cluster API provider for Terraform documents, row by row.
import { describe, expect, test } from "vitest";
import {
  ActiveJobRequeue,
  Controller,
  GateRequeue,
  type Interval,
  LagRequeue,
  overrideInterval,
  RetryBase,
  RetryMax,
  StateRequeue,
} from "../../../src/library/controller/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import {
  DriftCheck,
  type DueRun,
  HealthCheck,
  IdentityReRead,
  LeaseGrace,
  nextAction,
  type PastRun,
  RetryPolicy,
  type NextActionOptions,
  standardIntervals,
  standardSchedules,
  StuckJobAge,
} from "../../../src/library/patterns/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";
import { jobFor, type Run, runs } from "../controller/objects.ts";
import { Rig } from "../controller/rig.ts";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const UID = "9f2b6a1e-3c58-4d7f-8a41-0e5d7c2b9f10";
/** The jitter of UID. */
const jitterMs = (intervalMs: number): number =>
  (standardSchedules().drift.due({ uid: UID, last: 0, everyMs: intervalMs }, 0)?.at ?? Number.NaN) - intervalMs;
const flagged = overrideInterval(DriftCheck, "20m", "flag --drift-default-interval");
const switchedOff = overrideInterval(DriftCheck, 0, "flag --drift-default-interval");

/** An object as the tables describe it. */
interface Infrastructure {
  readonly kind: "cluster" | "machine" | "pool";
  readonly uid?: string;
  readonly driftDefault?: Interval<"DriftCheck">;
  readonly driftIntervalMs?: number;
  readonly annotateMachine?: boolean;
  readonly healthIntervalMs?: number;
  readonly membershipIntervalMs?: number;
  readonly pending?: boolean;
  readonly converging?: boolean;
  /** An apply ended at the start of the test. "definite": it reported the state. */
  readonly applied?: "definite" | "indefinite";
}

/** The runs of an object. Times are wall time in milliseconds. */
interface History {
  readonly since: number;
  readonly started: { op: string; at: number }[];
  readings: number;
}

/** Returns the runs that a controller passes to `nextAction`. */
function duesOf(object: Infrastructure, { since, started, readings }: History, now: number): (DueRun | undefined)[] {
  const schedules = standardSchedules(object.driftDefault);
  const lastOf = (op: string): number | undefined => started.findLast((run) => run.op === op)?.at;
  const { uid } = object;
  const refresh = { uid, last: lastOf("refresh"), since };
  const driftCheck = { uid, last: lastOf("drift"), since, everyMs: object.driftIntervalMs };
  return [
    object.kind !== "cluster" && object.applied === "indefinite"
      ? schedules.refreshAfterApply.due(refresh, now)
      : undefined,
    object.converging ? schedules.convergingMembership.due(refresh, now) : undefined,
    object.pending && !object.converging ? schedules.pendingHealth.due({ ...refresh, readings }, now) : undefined,
    object.kind === "pool"
      ? schedules.membership.due({ ...refresh, everyMs: object.membershipIntervalMs }, now)
      : undefined,
    object.annotateMachine ? schedules.health.due({ ...refresh, everyMs: object.healthIntervalMs }, now) : undefined,
    (object.kind === "pool" ? schedules.poolDrift : schedules.drift).due(driftCheck, now),
  ];
}

/** Returns the operations that start, with the seconds since the start of the test: `refresh 300`. */
async function starts(object: Infrastructure, forMs: number): Promise<string[]> {
  const clock = new VirtualClock();
  const history: History = { since: clock.now(), started: [], readings: 1 };
  const evaluate = (): void => {
    const next = nextAction({ due: duesOf(object, history, clock.now()) }, clock.now());
    if (next?.requeue) return void clock.setTimer(evaluate, next.requeue.delayMs);
    if (!next) return;
    history.started.push({ op: next.start, at: clock.now() });
    if (next.start === "refresh") history.readings += 1;
    evaluate();
  };
  evaluate();
  await clock.advance(forMs);
  return history.started.map(({ op, at }) => `${op} ${(at - history.since) / SECOND}`);
}

const machine = { kind: "machine", driftIntervalMs: 0 } as const;
const pool = { kind: "pool", membershipIntervalMs: 3_600_000 } as const;

describe("schedules", () => {
  test.each<[string, Infrastructure, number, string[]]>([
    ["drift check, 30 min", { kind: "cluster" }, 90, ["drift 1800", "drift 3600", "drift 5400"]],
    [
      "by spec.drift.intervalSeconds",
      { kind: "machine", driftIntervalMs: 10 * MINUTE },
      25,
      ["drift 600", "drift 1200"],
    ],
    ["by --drift-default-interval", { kind: "machine", driftDefault: flagged }, 45, ["drift 1200", "drift 2400"]],
    [
      "by the field rather than the flag",
      { kind: "machine", driftDefault: flagged, driftIntervalMs: 15 * MINUTE },
      20,
      ["drift 900"],
    ],
    ["turned off for a cluster", { kind: "cluster", driftIntervalMs: 0 }, 600, []],
    ["turned off for a machine", { kind: "machine", driftIntervalMs: 0 }, 600, []],
    ["turned off by the flag", { kind: "machine", driftDefault: switchedOff }, 600, []],
    ["never turned off for a pool by the field", { ...pool, driftIntervalMs: 0 }, 59, ["drift 1800"]],
    ["never turned off for a pool by the flag", { ...pool, driftDefault: switchedOff }, 59, ["drift 1800"]],
    [
      "health check, 300 s, while annotateMachine",
      { ...machine, annotateMachine: true },
      11,
      ["refresh 300", "refresh 600"],
    ],
    [
      "by healthCheckIntervalSeconds",
      { ...machine, annotateMachine: true, healthIntervalMs: 4 * MINUTE },
      9,
      ["refresh 240", "refresh 480"],
    ],
    ["health is covered by drift otherwise", { kind: "machine" }, 31, ["drift 1800"]],
    ["membership refresh of pools, 60 s", { kind: "pool" }, 3, ["refresh 60", "refresh 120", "refresh 180"]],
    [
      "by membershipRefreshIntervalSeconds",
      { kind: "pool", membershipIntervalMs: 90 * SECOND },
      3,
      ["refresh 90", "refresh 180"],
    ],
    ["no membership refresh for machines", { ...machine }, 600, []],
    [
      "pending health, 30 s doubling to 5 min",
      { ...machine, pending: true },
      18,
      ["refresh 30", "refresh 90", "refresh 210", "refresh 450", "refresh 750", "refresh 1050"],
    ],
    [
      "converging membership, 30 s fixed",
      { ...pool, converging: true },
      2,
      ["refresh 30", "refresh 60", "refresh 90", "refresh 120"],
    ],
    [
      "converging and pending membership",
      { ...pool, converging: true, pending: true },
      1.5,
      ["refresh 30", "refresh 60", "refresh 90"],
    ],
    ["one immediate refresh after an apply", { ...machine, applied: "indefinite" }, 600, ["refresh 0"]],
    ["one immediate refresh of a pool", { ...pool, applied: "indefinite" }, 20, ["refresh 0"]],
    ["no refresh after apply for a cluster", { kind: "cluster", driftIntervalMs: 0, applied: "indefinite" }, 600, []],
    ["no refresh after an apply that reported the state", { ...machine, applied: "definite" }, 600, []],
  ])("%s", async (_, object, minutes, expected) => {
    expect(await starts(object, minutes * MINUTE)).toEqual(expected);
  });

  test("each run has the jitter of its object", async () => {
    const jitter = jitterMs(30 * MINUTE);
    expect(jitter).toBeGreaterThan(0);
    expect(await starts({ kind: "cluster", uid: UID }, 99 * MINUTE)).toEqual(
      [1, 2, 3].map((nth) => `drift ${nth * (1_800 + jitter / SECOND)}`),
    );
    const pending = await starts({ ...machine, uid: UID, pending: true }, 2 * MINUTE);
    const [first, second] = [30, 60].map((seconds) => seconds + jitterMs(seconds * SECOND) / SECOND);
    expect(pending).toEqual([`refresh ${first}`, `refresh ${(first ?? 0) + (second ?? 0)}`]);
  });

  test("different schedules do not affect each other", async () => {
    const starting = await starts({ kind: "machine", annotateMachine: true }, 31 * MINUTE);
    expect(starting).toEqual([
      "refresh 300",
      "refresh 600",
      "refresh 900",
      "refresh 1200",
      "refresh 1500",
      "refresh 1800",
      "drift 1800",
    ]);
  });
});

/** Runs a controller that returns the requeue of `nextAction`. Returns when it reconciles, in seconds since the first time. */
async function reconcileTimes(
  optionsAt: (now: number) => NextActionOptions,
  during: (rig: Rig) => Promise<void>,
): Promise<number[]> {
  await using rig = await Rig.make();
  const times: number[] = [];
  const runner = new Controller<Run, string>("runner", {
    for: runs,
    owns: [resources.jobs],
    intervals: standardIntervals,
    reconcile: async () => {
      times.push(rig.clock.now());
      return nextAction(optionsAt(rig.clock.now()), rig.clock.now())?.requeue;
    },
  });
  rig.createRun("export");
  await rig.run(runner);
  await during(rig);
  return times.map((at) => (at - (times[0] ?? 0)) / SECOND);
}

const awaitingApproval = (): NextActionOptions => ({ waitsFor: RetryMax, due: [], inputChangePending: true });
const quiet = (seconds: number) => (rig: Rig) => rig.settle(seconds * SECOND);

describe("waits", () => {
  test.each<[Interval, number]>([
    [GateRequeue, 30],
    [StateRequeue, 60],
    [LagRequeue, 5],
    [ActiveJobRequeue, 60],
    [RetryBase, 60],
    [RetryMax, 600],
    [StuckJobAge, 60],
    [LeaseGrace, 60],
    [IdentityReRead, 300],
  ])("$name", async (interval, seconds) => {
    expect(interval).toMatchObject({ ms: seconds * SECOND, source: "compiled in" });
    const times = await reconcileTimes(() => ({ waitsFor: interval, due: [] }), quiet(2 * seconds + 1));
    expect(times).toEqual([0, seconds, 2 * seconds]);
  });

  test("RetryBase and RetryMax are the backoff after failed Jobs", () => {
    const retry = new RetryPolicy();
    const failures = [1, 2, 3].map((count) =>
      Array.from({ length: count }, (): PastRun => ({ op: "apply", outcome: "failed", finishedAt: 0 })),
    );
    expect(failures.map((past) => retry.backoff("apply", past, 0)?.interval.name)).toEqual([
      "RetryBase",
      "RetryBase",
      "RetryMax",
    ]);
  });

  test("every interval has a unique name", () => {
    expect(new Set(standardIntervals.map(({ name }) => name)).size).toBe(15);
  });
});

describe("the next reconcile", () => {
  const schedules = standardSchedules();
  const idle =
    (start: number, healthEveryMs?: number) =>
    (now: number): NextActionOptions => ({
      due: [
        schedules.drift.due({ uid: undefined, last: Math.max(start, now - ((now - start) % DriftCheck.ms)) }, now),
        schedules.health.due(
          { uid: undefined, last: Math.max(start, now - ((now - start) % HealthCheck.ms)), everyMs: healthEveryMs },
          now,
        ),
      ],
    });
  const start = new VirtualClock().now();

  test("of an idle object is at the next drift or health check", async () => {
    expect(await reconcileTimes(idle(start), quiet(601))).toEqual([0, 300, 600]);
    expect(await reconcileTimes(idle(start, 60 * MINUTE), quiet(1_801))).toEqual([0, 1_800]);
  });

  test("of an idle object can be triggered by an event", async () => {
    const times = await reconcileTimes(idle(start), async (rig) => {
      await rig.settle(100 * SECOND);
      rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { touched: "yes" } } });
      await rig.settle(201 * SECOND);
    });
    expect(times).toEqual([0, 100, 300]);
  });

  test("with a running Job is at its end, or after one minute", async () => {
    const times = await reconcileTimes(
      () => ({ waitsFor: ActiveJobRequeue, due: [] }),
      async (rig) => {
        const run = rig.cluster.objects.get(runs, "shop/export");
        if (!run) throw new Error("the Run was deleted");
        const { metadata, ...job } = jobFor(run);
        const ownerReferences = [
          { apiVersion: "example.com/v1", kind: "Run", name: "export", uid: run.metadata.uid, controller: true },
        ];
        rig.cluster.objects.create(resources.jobs, {
          ...job,
          metadata: { name: "export-1", namespace: "shop", ...metadata, ownerReferences },
        });
        await rig.settle(20 * SECOND);
        rig.cluster.objects.patch(resources.jobs, "shop/export-1", {
          status: { conditions: [{ type: "Complete", status: "True" }] },
        });
        await rig.settle(61 * SECOND);
      },
    );
    expect(times).toEqual([0, 0, 20, 80]);
  });

  test("after a failure is at the end of the backoff", async () => {
    const failed: PastRun[] = [{ op: "apply", outcome: "failed", finishedAt: start - 15 * SECOND }];
    const options = (now: number): NextActionOptions => ({
      startNow: ["apply"],
      due: [],
      backoffs: [new RetryPolicy().backoff("apply", failed, now)],
    });
    expect(await reconcileTimes(options, quiet(50))).toEqual([0, 45]);
  });

  test("without an approval is at the annotation, or after 10 minutes", async () => {
    expect(await reconcileTimes(awaitingApproval, quiet(601))).toEqual([0, 600]);
    const approved = await reconcileTimes(awaitingApproval, async (rig) => {
      await rig.settle(90 * SECOND);
      rig.cluster.objects.patch(runs, "shop/export", { metadata: { annotations: { approved: "yes" } } });
      await rig.settle(SECOND);
    });
    expect(approved).toEqual([0, 90]);
  });
});
