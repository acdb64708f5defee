import { describe, expect, it, vi } from "vitest";
import { RunPacer } from "../../../../src/race/trial/play/pace.ts";
import { VirtualClock } from "../../../../src/library/base/index.ts";

const SIMULATED = { "simulation.stalewatch.dev/revision": "1" };

/** A pacer of a run that delays pods. All times count from its creation. */
function start({ slowness = 1, delayMs = 1_000, settleMs } = {}) {
  const clock = new VirtualClock();
  const startedAt = clock.monotonic();
  const listeners = {};
  const mirror = { entries: new Map(), onChange: (listener) => (listeners.change = listener) };
  const recorder = {
    watched: new Map(),
    creates: 0,
    writesInProgress: 0,
    isDelayLifted: false,
    delayOf: (resource) => (resource === "pods" && !recorder.isDelayLifted ? delayMs : 0),
    onWrite: (listener) => (listeners.write = listener),
    noteChangesFromNow: vi.fn<() => void>(),
  };
  const pace = new RunPacer({ clock, delayMs, settleMs }, mirror, recorder, slowness);
  const write = (uid, resource = "secrets") => listeners.write({ uid, resource });
  const change = (uid, labels?) =>
    listeners.change({ type: { group: "", resource: "secrets" }, object: { metadata: { uid, labels } } });
  const at = (ms, action) => clock.setTimer(action, ms);
  const watch = () => {
    recorder.headers = {};
    recorder.watched.set("pods", false);
    recorder.lastWatchAt = clock.monotonic();
  };
  const keepWriting = (untilMs, everyMs = 1_000) => {
    for (let ms = 0; ms <= untilMs; ms += everyMs) at(ms, () => write(`uid-${ms}`));
  };
  /** Returns when the wait has ended, and how. */
  const outcomeOf = async (wait) => {
    let outcome;
    const end = (how) => (outcome = { ms: clock.monotonic() - startedAt, ...how });
    wait.then(
      (value) => end({ value }),
      (error) => end(error.problem ?? { error }),
    );
    await clock.advance(400_000);
    return outcome;
  };
  return { pace, mirror, recorder, write, change, at, watch, keepWriting, outcomeOf };
}

describe("the start", () => {
  it.each([
    ["silent", undefined, 1, 1, 30_000],
    ["silent", undefined, 1.5, 2, 90_000],
    ["unwatched", {}, 1, 2, 120_000],
  ])("is %s with the headers %j, slowness %d and attempt %i after %i ms", async (kind, headers, ...rest) => {
    const [slowness, attempt, limitMs] = rest;
    const { pace, recorder, outcomeOf } = start({ slowness });
    recorder.headers = headers;
    expect(await outcomeOf(pace.awaitStart(attempt))).toEqual({ ms: limitMs, kind, limitMs });
  });

  it.each([
    [{ delayMs: 200 }, [400], 1_400, 1],
    [{ delayMs: 200 }, [400, 1_200], 2_200, 1],
    [{ delayMs: 3_000 }, [400], 3_400, 1],
    [{ delayMs: 70_000 }, [400], 70_400, 1],
    [{ slowness: 3 }, [400], 3_400, 3],
    [{}, [10_000], 12_000, 2],
  ])("with %j and watches at %j ends at %i with slowness %i", async (options, watches, ms, slowness) => {
    const { pace, recorder, at, watch, outcomeOf } = start(options);
    for (const each of watches) at(each, watch);
    expect(await outcomeOf(pace.awaitStart(1))).toEqual({ ms });
    expect(pace).toMatchObject({ startMs: watches[0], slowness });
    expect(recorder.noteChangesFromNow).toHaveBeenCalledOnce();
  });

  it.each([
    [5_000, { ms: 5_000 }],
    [130_000, { ms: 120_000, kind: "webhook", limitMs: 120_000, text: "refused" }],
  ])("with a webhook that responds at %i ends with %j", async (respondsAt, outcome) => {
    const { pace, at, watch, outcomeOf } = start();
    pace.program = { silentWebhook: () => Promise.resolve("refused") };
    at(respondsAt, () => (pace.program = {}));
    watch();
    expect(await outcomeOf(pace.awaitStart(2))).toEqual(outcome);
  });
});

describe("the quiet time", () => {
  it.each([
    [{}, 2_000],
    [{ slowness: 2 }, 4_000],
    [{ slowness: 2, settleMs: 600 }, 600],
    [{ settleMs: 0 }, 200],
    [{ settleMs: 30_000 }, 30_000],
  ])("with %j lasts %i ms", async (options, ms) => {
    const { pace, write, outcomeOf } = start(options);
    write("a");
    expect(await outcomeOf(pace.awaitQuiet())).toEqual({ ms, value: true });
  });

  it.each([
    ["a write of another object", 3_000, ({ write }) => write("b")],
    ["a write of the delayed type", 4_000, ({ write }) => write("b", "pods")],
    ["a write of the delayed type, and then of another", 4_000, ({ write }) => [write("b", "pods"), write("c")]],
    ["a write that changes nothing", 2_000, ({ write }) => write("a")],
    ["a change of a written object", 3_000, ({ change }) => change("a")],
    ["a change of a simulated pod", 3_000, ({ change }) => change("b", SIMULATED)],
    ["a change of another object", 2_000, ({ change }) => change("b")],
  ])("with %s at 1000 ends at %i", async (_, ms, action) => {
    const run = start();
    run.write("a");
    run.at(1_000, () => action(run));
    expect(await run.outcomeOf(run.pace.awaitQuiet())).toEqual({ ms, value: true });
  });

  it.each([
    [{}, 0, 20_000],
    [{}, 25_000, 25_000],
    [{ slowness: 2 }, 0, 40_000],
    [{ delayMs: 1_500 }, 0, 30_000],
    [{ settleMs: 11_000 }, 0, 22_000],
  ])("with %j, at least %i ms and a write in progress is given up at %i", async (options, leastMs, ms) => {
    const { pace, recorder, outcomeOf } = start(options);
    recorder.writesInProgress = 1;
    expect(await outcomeOf(pace.awaitQuiet(pace.now() + leastMs))).toEqual({ ms, value: false });
  });
});

describe("settling", () => {
  it("does not end before the given time", async () => {
    const { pace, outcomeOf } = start();
    expect(await outcomeOf(pace.settle(pace.now() + 5_000))).toEqual({ ms: 5_000 });
  });

  it("waits for the longer quiet time of a slow machine", async () => {
    const { pace, write, outcomeOf } = start({ slowness: 2 });
    write("a");
    expect(await outcomeOf(pace.settle())).toEqual({ ms: 4_000 });
  });

  it.each([false, true])("lifts the delay after 20 s of writes, and then sets it back to lifted: %s", async (was) => {
    const { pace, recorder, at, keepWriting, outcomeOf } = start();
    const lifted = [];
    recorder.isDelayLifted = was;
    keepWriting(25_000);
    for (const ms of [19_900, 20_100, 27_100]) at(ms, () => lifted.push(recorder.isDelayLifted));
    expect(await outcomeOf(pace.settle())).toEqual({ ms: 27_000 });
    expect(lifted).toEqual([was, true, was]);
  });

  it.each([
    [{}, 1_000, { ms: 80_000, kind: "restless", limitMs: 60_000 }],
    [{ slowness: 2, settleMs: 5_000 }, 3_000, { ms: 165_000, kind: "restless", limitMs: 125_000 }],
    [{ slowness: 2 }, 3_000, { ms: 41_000 }],
  ])("with %j and a write every %i ms ends with %j", async (options, everyMs, outcome) => {
    const { pace, keepWriting, outcomeOf } = start(options);
    keepWriting(170_000, everyMs);
    expect(await outcomeOf(pace.settle())).toEqual(outcome);
  });
});

it.each([
  ["a failure of the mirror", ({ mirror }) => (mirror.failure = "lost"), { ms: 200, error: "lost" }],
  ["an exit", ({ pace }) => (pace.program = { end: { text: "exited" } }), { ms: 200, kind: "ended", text: "exited" }],
  ["500 creates", ({ recorder }) => (recorder.creates = 500), { ms: 200, kind: "prolific" }],
  ["499 creates", ({ recorder }) => (recorder.creates = 499), { ms: 1_000, value: false }],
])("a wait ends early only if the run cannot continue: %s", async (_, action, outcome) => {
  const run = start();
  run.at(100, () => action(run));
  expect(await run.outcomeOf(run.pace.until(() => false, 1_000))).toEqual(outcome);
});
