// The wait and the calls decide the verdict. Each case has a twin that differs in one thing.
import { describe, expect, it } from "vitest";
import { seededRandom } from "../../src/library/base/index.ts";
import { inputsFrom, recommend } from "../../src/library/tuning/index.ts";
import { expectAgreement } from "./agreement.ts";
import { objectsOf, SimulatedController } from "./simulated-controller.ts";

const USUAL = { objects: objectsOf(100, 2, "Poll"), intervals: {}, workers: 2, period: 36_000, minutes: 70 };
const PUSHES = { pushes: [15, 27, 45] };

async function ask(lives, flags = {}, dropped = /^$/) {
  const controller = new SimulatedController(seededRandom(1));
  for (const life of [lives].flat()) controller.run({ ...USUAL, ...life }, life.minutes ?? USUAL.minutes);
  const advice = await controller.tune(flags, dropped);
  expectAgreement(advice);
  return advice;
}

const resultOf = ({ goals }, name) => goals.find((goal) => goal.name === name)?.result;

describe.each([true, false])("the wait (package: %s)", (hasPackage) => {
  it("gets a remedy although the queue is empty now, and the remedy meets the goal", async () => {
    const advice = await ask({ ...PUSHES, hasPackage });
    expect(advice).toMatchObject({ state: "impaired", remedy: "add-workers", wait: { nowSeconds: null } });
    expect(advice.wait.worstSeconds).toBeGreaterThan(75);
    const fixed = await ask([
      { ...PUSHES, hasPackage },
      { ...PUSHES, hasPackage, workers: advice.workers },
    ]);
    expect([fixed.state, resultOf(fixed, "max-wait")]).toEqual(["keeps-up", "met"]);
  });

  it.each([
    ["within the user's goal", PUSHES, { maxWaitSeconds: 300 }],
    ["more than an hour ago", { ...PUSHES, minutes: 115 }, {}],
    ["of the start", { changesPerSecond: 0.2, minutes: 20 }, {}],
    ["of a resync that no change waits behind", { period: 900 }, { syncPeriodSeconds: 900 }],
    ["of a resync that changes overtake", { period: 900, changesPerSecond: 0.2, hasPriorities: true }, {}],
  ])("is no miss if it's that %s", async (_, setup, flags) => {
    const advice = await ask({ ...setup, hasPackage }, flags);
    expect(advice).toMatchObject({ state: expect.stringMatching(/keeps-up|idle/), remedy: null });
  });

  it("behind resyncs gets a priority queue", async () => {
    const advice = await ask({ period: 900, changesPerSecond: 0.2, hasPackage }, { syncPeriodSeconds: 900 });
    expect(advice).toMatchObject({ remedy: "use-priority-queue", limit: "resyncs" });
  });

  it.each([
    [1, "repair"],
    [2, "set-timeout"],
  ])("behind a blocked worker, of %i, gets the remedy %s", async (workers, remedy) => {
    const objects = [...objectsOf(20, 0.1, "Poll"), ...objectsOf(1, 7_200)];
    const advice = await ask({ objects, workers, intervals: { Poll: 60 }, minutes: 15, hasPackage });
    expect(advice).toMatchObject({ remedy, apply: null });
  });

  it("for an object's own reconcile gets no workers", async () => {
    const advice = await ask({ objects: objectsOf(1, 200), workers: 8, changesPerSecond: 0.01, hasPackage });
    expect(advice).toMatchObject({ remedy: "reduce-work", limit: "slow-reconciles", apply: null });
  });

  it.each([
    [4, "go-back"],
    [undefined, null],
  ])("of short bursts, with workers that contend from %s on, gets the remedy %s", async (contendsFrom, remedy) => {
    const bursts = { ...PUSHES, objects: objectsOf(40, 4), contendsFrom, hasPackage };
    const advice = await ask([4, 9].map((workers) => ({ ...bursts, workers })));
    expect(advice, JSON.stringify(advice.comparison)).toMatchObject({ remedy });
  });

  it("that more workers have made worse goes back to the earlier number, and stays there", async () => {
    const [few, more] = [4, 12].map((workers) => ({ intervals: { Poll: 20 }, contendsFrom: 4, workers, hasPackage }));
    expect(await ask([few, more])).toMatchObject({ decision: "go-back", changes: [{ from: 12, to: 4 }] });
    expect(await ask([few, more, few])).toMatchObject({ limit: "external", workers: null });
  });
});

it("calls one burst a guess on plain metrics, until the period shows that it wasn't a resync", async () => {
  const unclear = await ask({ pushes: [40] });
  expect([unclear.apply, resultOf(unclear, "max-wait")]).toEqual([null, "not-checked"]);
  expect(unclear.guesses).toMatchObject([{ flag: "--sync-period" }]);
  expect(await ask({ pushes: [40] }, { syncPeriodSeconds: 36_000 })).toMatchObject({ remedy: "add-workers" });
});

it("says that the wait isn't measured without its histogram", async () => {
  const advice = await ask(PUSHES, {}, /queue_duration/);
  expect([advice.wait, resultOf(advice, "max-wait")]).toEqual([null, "not-checked"]);
});

const provider = (count) => ({
  objects: objectsOf(count, 0.01, "Poll"),
  intervals: { Poll: 60 },
  workers: 10,
  minutes: 15,
});

describe("a Crossplane provider", () => {
  const name = "managed/bucket.s3.aws.upbound.io";
  it.each([
    [1_200, 20],
    [300, null],
  ])("that reconciles %i times per minute gets a rate of %s, and its wait is hidden", async (count, workers) => {
    const advice = await ask({ ...provider(count), period: Infinity }, { name });
    expect(advice).toMatchObject({ workers, wait: { isHidden: true } });
    expect(resultOf(advice, "max-wait")).toBe("not-checked");
  });

  it.each([
    [name, null],
    ["orders", "lengthen-interval"],
  ])("isn't taken for a busy loop because of its limiter's short delays (%s)", async (controller, remedy) => {
    const objects = [...objectsOf(20, 0.01, "Poll"), ...objectsOf(2, 0.05, "Short")];
    const setup = { ...provider(0), objects, intervals: { Poll: 60, Short: 0.5 }, hasPackage: true };
    expect(await ask(setup, { name: controller })).toMatchObject({ remedy });
  });
});

const hourly = (calls) => ({ callBudgetPerSecond: calls / 3_600, callBudgetWindowSeconds: 3_600 });

describe("the calls", () => {
  // 100 objects a minute, at three calls each.
  const POLLER = { objects: objectsOf(100, 0.1, "Poll"), intervals: { Poll: 60 }, cloudCalls: 3 };
  const callsQuery = "cloud_calls_total{}";
  it("are measured with an expression, and priced at other intervals", async () => {
    const { calls } = await ask({ ...POLLER, hasPackage: true }, { callsQuery });
    expect(calls).toMatchObject({ basis: "measured", perReconcile: 3, perHour: expect.closeTo(18_000, -3) });
    expect(calls.costs[0]).toMatchObject({
      seconds: 60,
      alternatives: [{ seconds: 30 }, { seconds: 120, perHour: expect.closeTo(9_000, -3) }],
    });
  });

  it("of ACK are found without a flag, and get ACK's flag", async () => {
    const advice = await ask({ ...POLLER, isAck: true }, { ...hourly(4_000), requeueAfterSeconds: 60 });
    expect(advice.calls.source).toBe("ack_outbound_api_requests_total");
    expect(advice.apply).toMatch(/^--reconcile-default-resync-seconds=300 /);
  });

  it.each([
    [hourly(20_000), "met", null],
    [hourly(9_500), "missed", "lengthen-interval"],
    [{ callBudgetPerSecond: 20_000 / 3_600 }, "missed", "limit-calls"],
  ])("against %j are %s", async (budget, result, remedy) => {
    const advice = await ask({ ...POLLER, hasPackage: true }, { callsQuery, ...budget });
    expect([resultOf(advice, "call-budget"), advice.remedy]).toEqual([result, remedy]);
  });

  it.each([
    [1, "missed", "lengthen-interval"],
    [10, "not-checked", null],
  ])("to the API server stay in view, and a budget of %d per second is %s", async (budget, result, remedy) => {
    const advice = await ask({ ...POLLER, countsCalls: true, hasPackage: true }, hourly(3_600 * budget));
    expect(advice).toMatchObject({ remedy, calls: { basis: "api-server", perSecond: expect.closeTo(1.7, 0) } });
    expect(resultOf(advice, "call-budget")).toBe(result);
  });

  it("to the API server don't count against the budget of a program that manages an external system", async () => {
    const advice = await ask({ ...POLLER, countsCalls: true }, { ...hourly(3_600), externalDrift: true });
    expect([advice.calls.basis, resultOf(advice, "call-budget")]).toEqual(["api-server", "not-checked"]);
  });

  it("to the API server are shown beside those to a cloud", async () => {
    const { calls } = await ask({ ...POLLER, countsCalls: true }, { callsQuery });
    expect(calls).toMatchObject({ perSecond: expect.closeTo(5, 0), apiServerPerSecond: expect.closeTo(1.7, 0) });
  });

  it.each([
    [200, "limit-calls", expect.stringContaining("wait.Jitter")],
    [400, null, null],
  ])("of objects in step, against %i per minute, get the remedy %s", async (calls, remedy, apply) => {
    const perMinute = { callsQuery, callBudgetPerSecond: calls / 60, callBudgetWindowSeconds: 60 };
    expect(await ask({ ...POLLER, intervals: { Poll: 300 } }, perMinute)).toMatchObject({ remedy, apply });
  });

  it.each([
    [{}, /make the sync period at least \d+ times as long\. Set --sync-period and --objects/],
    [{ syncPeriodSeconds: 120, objects: 100 }, /less often\. Each resync still makes about 300 calls in one burst/],
  ])("of resyncs get a longer period, with the flags %j", async (flags, verdict) => {
    const perMinute = { callsQuery, callBudgetPerSecond: 1, callBudgetWindowSeconds: 60 };
    const advice = await ask({ ...POLLER, intervals: {}, period: 120, minutes: 20 }, { ...perMinute, ...flags });
    expect(advice.verdict).toMatch(verdict);
  });

  it("don't meet a budget before the first requeues have come back", async () => {
    const advice = await ask({ ...POLLER, intervals: { Poll: 600 }, minutes: 6 }, { callsQuery, ...hourly(100) });
    expect(resultOf(advice, "call-budget")).toBe("not-checked");
  });

  it("aren't called within the budget on an assumption", async () => {
    expect(resultOf(await ask(POLLER, hourly(20_000)), "call-budget")).toBe("not-checked");
    expect(resultOf(await ask(POLLER, { ...hourly(20_000), callsPerReconcile: 3 }), "call-budget")).toBe("met");
  });

  it.each([
    [0.2, null],
    [1.2, 2],
    [100, expect.any(Number)],
  ])("of an overloaded controller with a budget of %d allow %s workers", async (callBudgetPerSecond, workers) => {
    const overloaded = { changesPerSecond: 3, cloudCalls: 1, workers: 1, minutes: 20 };
    expect(await ask(overloaded, { callsQuery, callBudgetPerSecond: callBudgetPerSecond })).toMatchObject({
      workers,
    });
  });
});

it.each([
  [true, null, "missed"],
  [false, expect.stringMatching(/^SyncPeriod/), "missed"],
])("gives no period to a plain controller whose resyncs are dropped (%s)", async (dropsResyncs, apply, result) => {
  const setup = { objects: objectsOf(100, 0.1), period: 1_200, changesPerSecond: 0.05, dropsResyncs, minutes: 130 };
  const advice = await ask(setup, { objects: 100, syncPeriodSeconds: 1_200, repairWithinSeconds: 600 });
  expect([advice.dropsResyncs, advice.apply, resultOf(advice, "repair-within")]).toEqual([dropsResyncs, apply, result]);
});

it.each([
  [true, {}, "not-checked"],
  [true, { objects: 100 }, "missed"],
  [false, {}, "met"],
])("with dropped resyncs (%s) and the flags %j, --repair-within is %s", async (dropsResyncs, flags, result) => {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...USUAL, objects: objectsOf(100, 0.1), period: 600, changesPerSecond: 0.05, dropsResyncs }, 130);
  // The history begins after the first list, which would show the number of objects.
  const advice = await controller.tune({ syncPeriodSeconds: 600, repairWithinSeconds: 1_200, ...flags }, /^$/, 7_200);
  expect(resultOf(advice, "repair-within")).toBe(result);
});

it.each([
  [100, 600],
  [5, 36],
])("plans for the growth of %i objects to %i, without taking their resyncs for dropped", async (count, objects) => {
  const setup = { objects: objectsOf(count, 0.5), period: 600, minutes: count > 10 ? 130 : 40 };
  expect(await ask(setup, { syncPeriodSeconds: 600, objects })).toMatchObject({ dropsResyncs: false });
});

it.each([
  [20, "reduce-work"],
  [10, "add-workers"],
])("with 20 objects and %i workers, the remedy is %s", (workers, remedy) => {
  const flags = { objects: 20, reconcileSeconds: 30, workers, syncPeriodSeconds: 36_000, requeueAfterSeconds: 10 };
  const advice = recommend("orders", { inputs: inputsFrom("flag", flags), missing: [] });
  expect(advice.remedy).toBe(remedy);
  expectAgreement(advice);
});

it.each([
  [120, "add-workers"],
  [1, "skip-own-writes"],
])("own writes that wait %i s for a 60 s interval get the remedy %s", (waitSeconds, remedy) => {
  const cost = { reconcilesPerSecond: 1, busyWorkers: 1 };
  const interval = { name: "Poll", seconds: 60, isOverridden: false, objects: 120, firedShare: 1 };
  const work = [
    { cause: "changes", interval: null, ...cost, reconcileSeconds: 1, waitSeconds },
    { cause: "requeues", interval, reconcilesPerSecond: 1, busyWorkers: 0, reconcileSeconds: null, waitSeconds: 60 },
  ];
  const counted = { seconds: 600, work, changes: [{ origin: "own_write", type: "orders.example.com", ...cost }] };
  const queue = { isOverloaded: true, isSettled: true, seconds: 600, backlogSeconds: 600, depth: 120, leastDepth: 120 };
  const pressure = { ...queue, ...cost, requeueShare: 1, addsPerSecond: 1, process: {} };
  const load = {
    ...cost,
    seconds: 600,
    endedSecondsAgo: null,
    workers: 1,
    hangingWorkers: 0,
    isBacklogged: true,
    parts: [],
  };
  expect(recommend("orders", { inputs: {}, missing: [{ reason: "first-list" }], counted, pressure, load }).remedy).toBe(
    remedy,
  );
});
