// Follows the advice of `tune` for random controllers, and measures again.
import { expect, test } from "vitest";
import { renderRecommendation } from "../../src/cli/tables/tune.ts";
import { parseDuration, seededRandom } from "../../src/library/base/index.ts";
import { trials } from "../trials.ts";
import { expectAgreement } from "./agreement.ts";
import { objectsOf, SimulatedController, withIntervals } from "./simulated-controller.ts";

function randomSetup(random) {
  const pick = (...values) => values[Math.floor(random() * values.length)];
  const intervals = { Drift: pick(0, 60, 120, 300), Health: pick(0, 20, 30, 60) };
  const objects = [
    ...objectsOf(pick(50, 150, 400), pick(0.3, 1, 3), "Drift"),
    ...objectsOf(pick(0, 20, 100), pick(0.2, 1), "Health"),
    ...objectsOf(pick(0, 3, 6), pick(20, 40), pick("Drift", "Health")),
  ];
  return {
    objects: objects.map((object) => ({ ...object, place: random() })).toSorted((a, b) => a.place - b.place),
    intervals,
    workers: pick(1, 1, 2, 5),
    period: pick(120, 600, 36_000, 36_000),
    changesPerSecond: pick(0, 0.02, 0.1),
    limit: pick(undefined, undefined, 0.5, 2),
    hasPriorities: pick(true, false),
    hasPackage: pick(true, false),
  };
}

/** Does what the recommendation says. Undefined if it says nothing that can be set. */
function followed(setup, advice) {
  if (advice.decision === "lengthen-interval") return withIntervals(setup, advice);
  if (advice.workers !== null) return { ...setup, workers: advice.workers };
  if (advice.remedy === "use-priority-queue") return { ...setup, hasPriorities: true };
  if (advice.apply) return { ...setup, period: advice.recommendedSeconds };
  const added = /lengthen it: add (\S+), and multiply by 1\.5/.exec(advice.missing[0])?.[1];
  if (!added) return undefined;
  const longer = (length) => length && 1.5 * (length + parseDuration(added) / 1_000);
  return { ...setup, intervals: { Drift: longer(setup.intervals.Drift), Health: longer(setup.intervals.Health) } };
}

const NO_DRIFT = { externalDrift: false };

/** Plain controller-runtime does not export these, so the recommendation may ask for them. */
async function adviceFor(controller, setup) {
  const advice = await controller.tune(NO_DRIFT);
  if (advice.decision === "change" && advice.guesses.length > 0)
    return controller.tune({ ...NO_DRIFT, syncPeriodSeconds: setup.period });
  const asks = /--sync-period|--objects/.test([...advice.missing, ...advice.notRuledOut].join());
  const isStuck = advice.limit === "external" || !followed(setup, advice);
  return asks && isStuck
    ? controller.tune({ ...NO_DRIFT, syncPeriodSeconds: setup.period, objects: setup.objects.length })
    : advice;
}

const settingsOf = ({ workers, period, intervals }) => [workers, period, intervals.Drift, intervals.Health];
const SEEDS = Array.from({ length: trials({ quick: 30, full: 400 }) }, (_, at) => at + 1);

test.each(SEEDS)("the queue of controller %i drains within three changes, and none is taken back", async (seed) => {
  const random = seededRandom(seed);
  const controller = new SimulatedController(random);
  let setup = randomSetup(random);
  const story = [JSON.stringify({ ...setup, objects: setup.objects.length })];
  let state;
  for (let changes = 0; setup && changes <= 3; changes += 1) {
    state = controller.run(setup, 70);
    const advice = await adviceFor(controller, setup);
    story.push(
      `${settingsOf(setup).join()} busy ${state.busy.toFixed(2)}: ${advice.limit} ${advice.reasons[0] ?? advice.missing[0]}`,
    );
    expectAgreement(advice);
    expect(advice.comparison?.result, story.join("\n")).not.toBe("worse");
    if (advice.limit === "external") expect(setup.limit, story.join("\n")).toBeDefined();
    const before = settingsOf(setup);
    setup = followed(setup, advice);
    const lowered = setup ? settingsOf(setup).filter((value, at) => value < before[at]) : [];
    expect(lowered, story.join("\n")).toEqual([]);
  }
  expect(state.drains, story.join("\n")).toBe(true);
});

/** What a user might do instead of following the advice. The first three are meant to do harm. */
const EDITS = {
  "fewer workers": (setup) => ({ ...setup, workers: Math.ceil(setup.workers / 4) }),
  "a shorter period or interval": (setup) =>
    setup.intervals.Drift ? { ...setup, intervals: { Drift: setup.intervals.Drift / 4 } } : { ...setup, period: 120 },
  "workers that contend": (setup) => ({ ...setup, workers: 4 * setup.workers, contendsFrom: setup.workers }),
  nothing: (setup) => setup,
};

const SHIFTS = {
  "fewer changes": (setup) => ({ ...setup, changesPerSecond: setup.changesPerSecond / 4 }),
  "more changes": (setup) => ({ ...setup, changesPerSecond: setup.changesPerSecond * 3 }),
  "fewer objects": (setup) => ({ ...setup, objects: setup.objects.slice(0, setup.objects.length / 4) }),
  "more objects": (setup) => ({ ...setup, objects: [...setup.objects, ...setup.objects] }),
};

/** Returns the verdicts that fit what the edit does under an unchanged load. A small effect may go unnoticed. */
function fittingVerdicts(before, after, seed) {
  const [was, is] = [before, after].map((setup) => {
    const state = new SimulatedController(seededRandom(seed)).run(setup, 70);
    return { ...state, work: state.busy * setup.workers };
  });
  const beats = (a, b, factor) =>
    (a.drains && !b.drains && b.busy - a.busy > factor / 10) ||
    b.steadyWait > factor * a.steadyWait + factor ||
    (a.drains && b.drains && b.work > (factor / 2) * a.work + 0.1 * before.workers);
  if (beats(is, was, 3)) return ["better"];
  if (beats(was, is, 3)) return ["worse"];
  const isLighter = is.busy < 0.9 * was.busy || is.steadyWait < 0.8 * was.steadyWait;
  const isHeavier = is.work > 1.1 * was.work || is.busy > 1.1 * was.busy || is.steadyWait > 1.2 * was.steadyWait;
  return ["same", ...(isLighter ? ["better"] : []), ...(isHeavier ? ["worse"] : [])];
}

const stories = (verdicts) => verdicts.map(({ story }) => story);

/** Makes one edit, asks again as soon as `tune` says that it will know, and returns what it said. */
async function judgeEdit(seed) {
  const random = seededRandom(3_000 + seed);
  const pick = (...values) => values[Math.floor(random() * values.length)];
  const before = {
    objects: objectsOf(pick(60, 200, 400), pick(0.3, 1, 2), "Drift"),
    intervals: { Drift: pick(0, 0, 120, 300) },
    workers: pick(1, 2, 4, 8),
    period: pick(300, 600, 36_000),
    changesPerSecond: pick(0.1, 0.4, 1),
    hasPriorities: pick(true, false),
    hasPackage: pick(true, false),
    countsCalls: true,
  };
  const controller = new SimulatedController(random);
  controller.run(before, 70);
  const advised = followed(before, await adviceFor(controller, before));
  const edit = advised && random() < 0.6 ? "the advice" : pick(...Object.keys(EDITS));
  const after = edit === "the advice" ? advised : EDITS[edit](before);
  const shift = random() < 0.4 ? pick(...Object.keys(SHIFTS)) : undefined;
  const restartedAt = controller.scrapes.length;
  controller.run(shift ? SHIFTS[shift](after) : after, 200);
  const later = controller.scrapes.splice(restartedAt + 4);
  let advice = await controller.tune(NO_DRIFT);
  while (advice.comparison.result === "too-early" && later.length > 0) {
    controller.scrapes.push(...later.splice(0, Math.ceil(advice.comparison.secondsLeft / 30)));
    advice = await controller.tune(NO_DRIFT);
  }
  expect(renderRecommendation(advice)).not.toMatch(/NaN|undefined|Infinity|null/);
  const { result } = advice.comparison;
  const fitting = fittingVerdicts(before, after, seed);
  const setup = { ...before, objects: [before.objects.length, before.objects[0].seconds] };
  return {
    isRight: fitting.includes(result) || (shift !== undefined && result === "unclear"),
    praisesHarm: result === "better" && fitting.includes("worse") && !fitting.includes("better"),
    story: `${seed}: ${edit}, ${shift}, fits ${fitting.join()}: ${JSON.stringify([setup, settingsOf(after), advice.comparison])}`,
  };
}

test(
  "asked again after an edit, tune is right 95% of the time, and never praises a harmful one",
  { timeout: 3_600_000 },
  async () => {
    const verdicts = [];
    for (const seed of SEEDS) verdicts.push(await judgeEdit(seed));
    const wrong = verdicts.filter(({ isRight }) => !isRight);
    expect(stories(verdicts.filter(({ praisesHarm }) => praisesHarm))).toEqual([]);
    expect(wrong.length, stories(wrong).join("\n")).toBeLessThanOrEqual(0.05 * verdicts.length);
  },
);

/** Bursts, call budgets, dropped resyncs, and workers that get in each other's way. */
function demandingSetup(random, hasPackage) {
  const pick = (...values) => values[Math.floor(random() * values.length)];
  return {
    objects: objectsOf(pick(40, 120, 250), pick(0.3, 1, 4), "Drift"),
    intervals: { Drift: pick(0, 0, 60, 300) },
    workers: pick(1, 2, 4),
    period: pick(600, 36_000),
    changesPerSecond: pick(0.02, 0.1),
    pushes: pick([], [14, 27, 55], [22, 31, 47, 64]),
    dropsResyncs: pick(true, false),
    contendsFrom: pick(undefined, undefined, 4),
    cloudCalls: pick(1, 3),
    budget: pick(undefined, undefined, 0.5, 4),
    hasPriorities: pick(true, false),
    hasPackage,
  };
}

/** Confirms what the recommendation has guessed or asks for, as a user would. */
async function confirmedAdvice(controller, { budget, period, intervals }) {
  const goals = budget
    ? { callsQuery: "cloud_calls_total{}", callBudgetPerSecond: budget, callBudgetWindowSeconds: 3_600 }
    : {};
  const advice = await controller.tune(goals);
  expectAgreement(advice);
  if (advice.guesses.length === 0 && !advice.verdict.includes("--requeue-after")) return advice;
  return controller.tune({
    ...goals,
    ...NO_DRIFT,
    syncPeriodSeconds: period,
    requeueAfterSeconds: intervals.Drift || undefined,
  });
}

/** Applies only what the recommendation offers to paste. */
function pasted(setup, { changes, remedy }) {
  if (remedy === "use-priority-queue") return { ...setup, hasPriorities: true };
  const next = { ...setup };
  for (const { setting, from, to } of changes) {
    expect(from).toBeCloseTo(
      { workers: setup.workers, "sync-period": setup.period, "requeue-interval": setup.intervals.Drift }[setting],
    );
    if (setting === "workers") next.workers = to;
    if (setting === "sync-period") next.period = to;
    if (setting === "requeue-interval") next.intervals = { Drift: to };
  }
  return changes.length > 0 ? next : undefined;
}

function expectNoFalseAllClear(advice, state, budget, story) {
  const results = Object.fromEntries(advice.goals.map(({ name, result }) => [name, result]));
  if (state.worstWait > 120) expect(results["max-wait"], story.join("\n")).not.toBe("met");
  if (state.calls > 1.3 * budget) expect(results["call-budget"], story.join("\n")).toBe("missed");
}

const DEMANDING = SEEDS.flatMap((seed) => [true, false].map((hasPackage) => [seed, hasPackage]));

test.each(DEMANDING)(
  "no setting for controller %i (package: %s) does harm without being taken back",
  async (seed, hasPackage) => {
    const random = seededRandom(1_000 + seed);
    const controller = new SimulatedController(random);
    let setup = demandingSetup(random, hasPackage);
    const { budget = Infinity } = setup;
    const story = [JSON.stringify({ ...setup, objects: [setup.objects.length, setup.objects[0].seconds] })];
    let previous;
    for (let changes = 0; setup; changes += 1) {
      const state = controller.run(setup, 70);
      const advice = await confirmedAdvice(controller, setup);
      story.push(`${settingsOf(setup).join()} ${JSON.stringify(state)}: ${advice.verdict}`);
      expectAgreement(advice);
      const next = pasted(setup, advice);
      const waitsLonger = previous && state.worstWait > Math.max(60, 1.5 * previous.state.worstWait);
      const spendsMore = previous && state.calls > 1.2 * Math.max(budget, previous.state.calls);
      if (waitsLonger || spendsMore) {
        const isTakenBack = advice.changes.some(({ from, to }) => to < from);
        expect(isTakenBack, story.join("\n")).toBe(true);
      }
      expectNoFalseAllClear(advice, state, budget, story);
      // A full queue hides whether resyncs arrive. So do other bursts, unless a library counts the causes.
      const showsResyncs = state.drains && (hasPackage || (setup.pushes.length === 0 && !setup.intervals.Drift));
      if (setup.dropsResyncs && showsResyncs) expect(next?.period ?? setup.period, story.join("\n")).toBe(setup.period);
      expect(changes, story.join("\n")).toBeLessThanOrEqual(7);
      previous = { setup, state };
      setup = next;
    }
  },
);

const FAULTS = {
  "a hot loop": (pick) => ({
    objects: [...objectsOf(pick(1, 3, 12, 60), pick(0.2, 0.5, 1)).map(looping), ...objectsOf(pick(0, 5, 50), 0.2)],
  }),
  "a noisy watch": (pick) => ({ objects: objectsOf(pick(40, 60, 300), pick(0.5, 1)), noiseSeconds: pick(1, 4) }),
  "a slow object": (pick) => ({
    objects: [...objectsOf(1, pick(45, 60, 120), "Slow"), ...objectsOf(pick(20, 100), 0.1)],
    intervals: { Slow: pick(20, 30) },
    workers: 1,
    changesPerSecond: 0.2,
  }),
  "a long start": (pick) => ({ objects: objectsOf(pick(2_500, 4_000), 0.5), workers: 1 }),
};

function looping(object) {
  return { ...object, loops: true };
}

function faultySetup(random, fault) {
  const pick = (...values) => values[Math.floor(random() * values.length)];
  const usual = { intervals: {}, workers: pick(1, 2, 4), period: 36_000, changesPerSecond: pick(0.02, 0.1) };
  return { ...usual, hasPriorities: pick(true, false), hasPackage: pick(true, true, false), ...FAULTS[fault](pick) };
}

/** Does what the recommendation says, beginning with its checks. Each fix works only on the fault that the recommendation names. */
function fixed(setup, { remedy, checkFirst, ledger, workers }) {
  const isTold = (wanted, check) => remedy === wanted || checkFirst.some((text) => text.includes(check));
  if (setup.objects.some(({ loops }) => loops) && isTold("skip-own-writes", "hot loop"))
    return { ...setup, objects: setup.objects.map((object) => ({ ...object, loops: false })) };
  const namesNoise = remedy !== "filter-watch" || ledger.entries[0].name === "configmaps";
  if (setup.noiseSeconds && namesNoise && isTold("filter-watch", "noisy watch")) return { ...setup, noiseSeconds: 0 };
  if (remedy === "use-priority-queue") return { ...setup, hasPriorities: true };
  return remedy === "add-workers" ? { ...setup, workers } : undefined;
}

/** 93 has a noisy watch that keeps the first list from ever shrinking. */
const FAULTY = [...new Set([...SEEDS, 93])].map((seed) => [Object.keys(FAULTS)[seed % 4], seed]);

test.each(FAULTY)("following the advice for %s (%i) ends it, and never increases useless work", async (fault, seed) => {
  const random = seededRandom(seed);
  const controller = new SimulatedController(random);
  let setup = faultySetup(random, fault);
  const story = [JSON.stringify({ ...setup, objects: setup.objects.length })];
  const states = [];
  for (let changes = 0; setup && changes <= 2; changes += 1) {
    let state = controller.run(setup, 5);
    let advice = await controller.tune();
    // Five minutes are too few for reconciles that take two.
    if (advice.askAgainSeconds !== null || random() < 0.5) {
      state = controller.run(setup, 15);
      advice = await controller.tune();
    }
    story.push(`${setup.workers} workers, ${JSON.stringify(state)}: ${advice.verdict}`);
    expect(state.useless, story.join("\n")).toBeLessThanOrEqual(states.at(-1)?.useless ?? Infinity);
    expect(advice.workers ?? 0, story.join("\n")).toBeLessThanOrEqual(Math.max(setup.objects.length, setup.workers));
    if (fault === "a long start") expect([advice.state, advice.workers], story.join("\n")).toEqual(["starting", null]);
    states.push(state);
    setup = fixed(setup, advice);
  }
  expect(setup, story.join("\n")).toBeUndefined();
  expect(states.at(-1).useless, story.join("\n")).toBe(0);
  if (fault === "a slow object") expect(states.at(-1).changeWait, story.join("\n")).toBeLessThan(5);
});

/** Each breaks a controller that would otherwise be fine or overloaded, and returns the limit that `tune` must name. */
const BREAKAGES = {
  "never syncs": (controller, setup, pick) => {
    controller.run({ ...setup, neverSyncs: true }, pick(2, 5, 30));
    return "not-started";
  },
  deadlocks: (controller, setup, pick) => {
    const deadlocksAt = pick(0, 3, 20);
    controller.run({ ...setup, deadlocksAt }, deadlocksAt + pick(4, 7, 30));
    return "stuck-workers";
  },
  crashes: (controller, setup, pick) => {
    const minutes = pick(1, 4, 12);
    for (let life = 0; life < 4; life += 1) controller.run({ ...setup, crashes: true }, minutes);
    return "restarts";
  },
  loops: (controller, setup, pick) => {
    // With more real changes than the workers can do, it would need workers despite its loop.
    controller.run({ ...setup, objects: setup.objects.map(looping), changesPerSecond: 0.02 }, pick(5, 15, 70));
  },
};

/** In 171, the queue is so long that the loop looks like overdue requeues. */
const BROKEN = [...new Set([...SEEDS, 171])].map((seed) => [Object.keys(BREAKAGES)[seed % 4], seed]);

test.each(BROKEN)("a controller that %s (%i) gets nothing to paste", async (breakage, seed) => {
  const random = seededRandom(2_000 + seed);
  const pick = (...values) => values[Math.floor(random() * values.length)];
  const controller = new SimulatedController(random);
  const setup = {
    objects: objectsOf(pick(12, 60, 200), pick(0.1, 0.5, 2), "Poll"),
    intervals: { Poll: pick(0, 30, 60) },
    workers: pick(1, 2, 10),
    period: pick(600, 36_000),
    changesPerSecond: pick(0.5, 1),
    hasPriorities: pick(true, false),
    hasPackage: pick(true, false),
  };
  const limit = BREAKAGES[breakage](controller, setup, pick);
  const advice = await controller.tune(pick({}, { ...NO_DRIFT, syncPeriodSeconds: setup.period }));
  const story = `${JSON.stringify({ ...setup, objects: [setup.objects.length, setup.objects[0].seconds] })}\n${advice.verdict}`;
  expectAgreement(advice);
  expect(advice.changes, story).toEqual([]);
  if (limit) expect(advice, story).toMatchObject({ state: "not-working", limit, apply: null, workers: null });
  else expect([advice.remedy, ...advice.checkFirst].join(), story).toMatch(/skip-own-writes|hot loop/);
});
