// Which scenes and kinds of lateness a trial plays, and what its result says about the rest.
import { describe, expect, it } from "vitest";
import { assess, nextRun, runsLeft } from "../../../../src/race/trial/judge/next-run.ts";
import { trialResult } from "../../../../src/race/trial/report/trial-result.ts";
import { created, FAILED_START, record, state, times, watching, write } from "../../recorded-runs.ts";

const POD = created("pods");
const DUPLICATE = { facts: [POD, POD] };
const SAME = state("value", { field: "status.a", value: "x", isExcused: true });
const CRASH = { problem: { kind: "ended", text: "exited with 1" } };
const LATE = { latenesses: ["late"] };
const SCRIPTED = { startScenario: () => {} };
const BOTH_TYPES = { watched: watching("pods", "tasks") };

function labelOf({ scene, purpose, delay }) {
  const name = scene.name === "competition" && scene.raisesGeneration ? "raising" : scene.name;
  return purpose === "delayed" ? `${name} ${delay.lateness} ${delay.resource}` : `${name} ${purpose}`;
}

/** Plays a trial. `each` applies to all runs, and `special` to those with a label: a list has the first such runs in turn. */
function play(options = {}, each = {}, special = {}) {
  const rules = { delayMs: 1_000, ...options };
  const runs = [];
  const labels = [];
  for (let plan = nextRun(runs, rules); plan && runs.length < 40; plan = nextRun(runs, rules)) {
    const label = labelOf(plan);
    const own = special[label];
    const turn = labels.filter((other) => other === label).length;
    runs.push(record({ plan, ...each, ...(Array.isArray(own) ? own[turn] : own) }));
    labels.push(label);
  }
  return {
    runs,
    labels,
    order: [...new Set(labels)],
    result: (count, failure) => trialResult(runs.slice(0, count), rules, failure),
  };
}

const notTriedIn = ({ notTried }) => notTried.map(({ what, reason }) => `${what}: ${reason}`);
const LIFE = "an early update and recreated samples";
const SHORT = "skipped to keep the trial short; use --resource TYPE to try it";
const FIRST = ["samples baseline", "samples late pods"];
const OTHERS = ["samples answers pods"];
const LAST = ["second-life baseline", "second-life late pods"];
const scene = (name) => [`${name} baseline`, `${name} late pods`, `${name} answers pods`];

describe("the runs of a trial", () => {
  const TIMER = { hasWaitedForTimer: true };

  it.each([
    ["have the other kinds of lateness in the competition", {}, {}, [...FIRST, ...scene("raising"), ...LAST]],
    ["have them in the samples if a script replaces it", SCRIPTED, {}, [...FIRST, ...OTHERS]],
    ["have no further scene with late events alone", LATE, {}, FIRST],
    ["have no late events unless chosen", { ...SCRIPTED, latenesses: ["answers"] }, {}, [FIRST[0], ...OTHERS]],
    ["have nothing further if they wait for a timer", {}, TIMER, FIRST],
    ["have it all the same for one type", { resource: "pods" }, TIMER, [...FIRST, ...scene("raising"), ...LAST]],
    ["have it for fewer kinds", { ...SCRIPTED, latenesses: ["answers"] }, TIMER, [FIRST[0], ...OTHERS]],
  ])("%s", (_, rules, each, order) => {
    expect(play(rules, each).order).toEqual(order);
  });

  it.each([
    ["one of the first two runs", [{}, TIMER], FIRST],
    ["only the third run", [DUPLICATE, {}, TIMER], [...FIRST, ...OTHERS]],
  ])("end early only for an early timer, with one in %s", (_, baseline, order) => {
    const steady = { facts: [POD, created("secrets")] };
    const runs = baseline.map((run) => ({ ...run, facts: [...(run.facts ?? [POD]), created("secrets")] }));
    expect(play(SCRIPTED, steady, { "samples baseline": runs }).order).toEqual(order);
  });

  it("have two baselines per scene, the second as long as the first", () => {
    const { runs, labels } = play();
    expect(labels.filter((label) => label.endsWith("baseline"))).toHaveLength(6);
    expect(runs.slice(0, 2).map(({ plan }) => plan.leastDurations)).toEqual([[], [3_000]]);
  });

  it("include no attempt in a scene until its baseline is complete", () => {
    const { runs } = play();
    const attemptsAfter = (count) =>
      assess(runs.slice(0, count), { delayMs: 1_000 }).scenes.map(({ evaluations }) => evaluations.length);
    expect([1, 4, 5].map(attemptsAfter)).toEqual([[0], [1, 0, 0], [1, 2, 0]]);
  });

  it("are estimated once the first baseline is complete", () => {
    const { runs } = play();
    const left = runs.map((_, count) => runsLeft(assess(runs.slice(0, count), { delayMs: 1_000 })));
    expect(left).toEqual([0, 0, 8, 7, 6, 5, 4, 3, 2, 1]);
  });

  it.each([
    ["a sample", {}, [write("created", "tasks", { actor: "scenario" })], true],
    ["the chosen type", { resource: "tasks" }, [], true],
    ["any other type", {}, [], false],
  ])("give a second life to %s: %j", (_, rules, writes, isDelayed) => {
    const { labels } = play(rules, { ...BOTH_TYPES, writes: [...writes, POD.write] });
    expect(labels.includes("second-life late tasks")).toBe(isDelayed);
  });

  it("have no second life without late events", () => {
    expect(play({ latenesses: ["together"] }).order.at(-1)).toBe("raising together pods");
  });

  it("do not change their order for what only a control writes", () => {
    const special = { "samples late pods": DUPLICATE, "samples control": { writes: [write("changed", "tasks")] } };
    expect(
      play({ ...SCRIPTED, latenesses: ["late", "together", "answers"] }, BOTH_TYPES, special).order.slice(3),
    ).toEqual(["samples late tasks", "samples together tasks"]);
  });

  it("end after a third baseline if these agree on nothing", () => {
    const baseline = ["a", "b", "c"].map((type) => ({ facts: [created(type)] }));
    const { labels, result } = play({}, {}, { "samples baseline": baseline });
    expect(labels).toEqual(times(3, "samples baseline"));
    expect(result).toThrow("the controller's results have nothing in common across the runs without a delay");
  });

  it("delay no type that only a later run watches", () => {
    const special = { "samples late pods": DUPLICATE, "samples control": BOTH_TYPES };
    expect(play(LATE, {}, special).order).toEqual([...FIRST, "samples control"]);
  });

  it("have no further scene if each type has a race", () => {
    expect(play({}, {}, { "samples late pods": DUPLICATE }).order).toEqual([...FIRST, "samples control"]);
  });

  describe("after an accepted race", () => {
    const ACCEPT = { accept: ["created pods/a"] };
    const WORSE = { facts: [POD, POD, created("pods", "b")] };

    it.each(["samples late pods", "raising late pods"])("in %s go on, and report it once", (label) => {
      const { order, result } = play(ACCEPT, {}, { [label]: DUPLICATE, "second-life late pods": DUPLICATE });
      expect(order.filter((one) => !one.endsWith("control"))).toEqual([...FIRST, ...scene("raising"), ...LAST]);
      expect([result().races.length, result().notTried]).toEqual([1, []]);
    });

    it("find another race on the same type, and end there", () => {
      const { order, result } = play(ACCEPT, {}, { "samples late pods": DUPLICATE, "raising late pods": WORSE });
      expect(order.at(-1)).toBe("raising control");
      expect(result().races.map(({ differences }) => differences.map(({ title }) => title))).toEqual([
        ["created pods/a"],
        ["created pods/a", "created pods/b"],
      ]);
    });
  });

  it("skip the further runs of a type with a race, and of no other", () => {
    const { order, result } = play({}, BOTH_TYPES, { "raising late pods": DUPLICATE });
    expect(order.slice(3)).toEqual([
      "raising baseline",
      "raising late pods",
      "raising control",
      "raising late tasks",
      "second-life baseline",
    ]);
    expect(result().races).toMatchObject([{ delayed: "pods", scenario: "competition" }]);
    expect(notTriedIn(result())).toEqual([
      `${LIFE}, while delaying tasks: ${SHORT}`,
      "more runs for pods: its race would show up in all of them",
    ]);
  });

  it("have six attempts in a further scene, and name the types that remain", () => {
    const { result } = play({}, { watched: watching("pods", "u", "v", "w", "x", "y") });
    expect(result().alsoTried.filter((text) => text.endsWith("deleted child"))).toHaveLength(6);
    expect(notTriedIn(result())).toEqual([
      `a deleted child, while delaying y: ${SHORT}`,
      `${LIFE}, while delaying u, v, w, x, y: ${SHORT}`,
    ]);
  });
});

describe("a further scene that fails", () => {
  const STALLED = { writes: [POD.write, write("deleted", "pods", { actor: "scenario" })] };
  const CRASHED = "with that, the controller exited with 1 in a run without a delay";

  it.each([
    ["crashes", CRASH, CRASHED],
    ["stalls", STALLED, "with that, the controller did nothing further, so it may not be able to read the added field"],
  ])("is played without raising the generation if the program %s", (_, run, reason) => {
    const { order, result } = play({}, {}, { "raising baseline": [run] });
    expect(order).toEqual([...FIRST, "raising baseline", ...scene("competition"), ...LAST]);
    expect(notTriedIn(result())).toEqual([`incrementing the generation: ${reason}`]);
  });

  it("is not one that also stalls without the added field", () => {
    const { order, result } = play({}, {}, { "raising baseline": STALLED, "competition baseline": STALLED });
    expect(order).toEqual([
      ...FIRST,
      "raising baseline",
      "competition baseline",
      ...scene("raising").slice(1),
      ...LAST,
    ]);
    expect(result().notTried).toEqual([]);
  });

  it("is not one that stalls only in its second run", () => {
    expect(play({}, {}, { "raising baseline": [{}, STALLED] }).order).toEqual([...FIRST, ...scene("raising"), ...LAST]);
  });

  it("leaves the other kinds of lateness to the samples, and adds nothing of its own to the result", () => {
    const own = { notTried: [{ what: "x", reason: "y" }] };
    const { order, result } = play({}, {}, { "raising baseline": [own, CRASH], "competition baseline": CRASH });
    expect(order).toEqual([...FIRST, "raising baseline", "competition baseline", ...OTHERS, ...LAST]);
    expect(notTriedIn(result())).toEqual([`incrementing the generation: ${CRASHED}`, `a deleted child: ${CRASHED}`]);
  });

  it("is still named if the samples then show a race", () => {
    const special = {
      "raising baseline": [{}, CRASH],
      "competition baseline": CRASH,
      "samples answers pods": DUPLICATE,
    };
    expect(notTriedIn(play({}, {}, special).result())).toContain(`incrementing the generation: ${CRASHED}`);
  });

  it("ends the trial if the program no longer starts", () => {
    const { labels, result } = play({}, {}, { "raising baseline": FAILED_START });
    expect(labels.slice(3)).toEqual(times(3, "raising baseline"));
    expect(result).toThrow(/sent no requests in 30s, although it did in another run/);
  });
});

describe("failed starts", () => {
  it("end the trial after two if the program has never started", () => {
    const { labels, result } = play({}, FAILED_START);
    expect(labels).toHaveLength(2);
    expect(result).toThrow(/seems to ignore KUBECONFIG/);
  });

  it("count only in a row", () => {
    const twice = [FAILED_START, FAILED_START, {}];
    const { labels, result } = play(LATE, {}, { "samples baseline": [{}, ...twice], "samples late pods": twice });
    expect([labels.length, result().races]).toEqual([7, []]);
  });
});

describe("the result", () => {
  it("without a race has the types and the further attempts", () => {
    const watched = new Map([...watching("pods"), ["tasks", false]]);
    expect(play({ ...SCRIPTED, delayMs: 2_000 }, { watched }).result()).toEqual({
      races: [],
      delaySeconds: 2,
      delayed: ["pods"],
      alsoTried: ["responses to writes of pods delayed by 2s"],
      unchanged: ["tasks"],
      unstable: [],
      unconfirmed: [],
      runs: 4,
      exercised: [{ resource: "pods", created: 1, changed: 0, deleted: 0 }],
      samples: [],
      lastingErrors: [],
      provesNothing: false,
      notTried: [{ what: "delaying tasks", reason: "they are watched, but had no events" }],
    });
  });

  it("does not call a type untried that a further scene has delayed", () => {
    const watched = new Map([...watching("pods"), ["tasks", false]]);
    const result = play({}, { watched }, { "raising baseline": BOTH_TYPES }).result();
    expect([result.delayed, result.notTried]).toEqual([["pods", "tasks"], []]);
  });

  it("is an error if nothing was delayed", () => {
    expect(play({ resource: "jobs" }).result).toThrow("the controller does not watch jobs");
  });

  it("has a difference that did not repeat as unconfirmed", () => {
    expect(play({}, {}, { "raising late pods": [DUPLICATE] }).result().unconfirmed).toEqual([
      "with pods delayed by 1s, with a deleted child, created pods/a: 2 instead of 1",
    ]);
  });

  it("keeps a line as evidence that only runs with one of the differences have", () => {
    const output = [{ at: 0, text: "not found" }];
    const secret = created("secrets");
    const special = {
      "samples baseline": [{ facts: [POD, secret], output }],
      "samples late pods": { facts: [POD, POD, secret], output },
      "samples control": [{ ...DUPLICATE, output }],
    };
    expect(play(LATE, {}, special).result().races[0].evidence).toEqual(["not found"]);
  });

  it("names what the samples could not play, even if a later control crashes", () => {
    const each = { ...BOTH_TYPES, notTried: [{ what: "x", reason: "y" }] };
    const special = { "samples late pods": DUPLICATE, "samples late tasks": DUPLICATE, "samples control": [{}, CRASH] };
    expect(notTriedIn(play(LATE, each, special).result())).toContain("x: y");
  });

  it("counts the objects by type and verb, in the baseline run with the most", () => {
    const common = [write("changed", "tasks"), write("changed", "tasks"), write("deleted", "pods"), POD.write];
    const more = (...names) => ({ writes: [...common, ...names.map((name) => write("created", "pods", { name }))] });
    const special = { "samples baseline": [more(), more("b")], "samples late pods": DUPLICATE };
    expect(play(LATE, more("b", "c"), special).result().exercised).toEqual([
      { resource: "pods", created: 2, changed: 0, deleted: 1 },
      { resource: "tasks", created: 0, changed: 1, deleted: 0 },
    ]);
  });

  it.each([
    [
      "what the user has not chosen",
      [{ ...LATE, resource: "pods" }, BOTH_TYPES, { "samples late pods": DUPLICATE }],
      ["the delay kinds answers: another kind was chosen", "delaying tasks: another type was chosen"],
    ],
    [
      "what it skips for a timer",
      [{}, { hasWaitedForTimer: true }],
      [
        "other kinds of delay, and additional scenarios: each run has to wait for a timer; use --resource TYPE to try them",
      ],
    ],
    ["once what the runs could not play", [{}, { notTried: [{ what: "x", reason: "y" }] }], ["x: y"]],
    [
      "the children that are always left behind",
      [
        {},
        { facts: [POD, { kind: "owner-first", resource: "tasks", children: [{ resource: "pods", isOwned: true }] }] },
      ],
      ["checking for early finalizer removal with pods of tasks: they outlive their owner even without a delay"],
    ],
    [
      "a skipped field only if it differs",
      [{}, { facts: [POD, SAME] }, { "samples late pods": { facts: [POD, SAME, { ...SAME, field: "status.b" }] } }],
      ["comparing pods status.b: they differ, but look like timestamps, versions, messages or attempt counts"],
    ],
    [
      "what differs without a delay",
      [
        {},
        {},
        { "raising baseline": [{ facts: [POD, state("remains"), state("value", { field: "spec.a", value: "x" })] }] },
      ],
      [
        "comparing remaining pods/*: this varies even between runs without a delay, which may also be a race",
        "comparing pods spec.a: the values vary even between runs without a delay",
      ],
    ],
  ])("names %s", (_, trial, expected) => {
    expect(notTriedIn(play(...trial).result())).toEqual(expected);
  });

  it.each([
    ["a 403", { status: 403 }, "secrets", ["anything after a request for secrets: it was rejected: no"]],
    ["no 403 that only one run has", { status: 403 }, "roles", []],
    ["no missing object", {}, "secrets", []],
    ["no missing type", { isUnserved: true, isForType: true }, "secrets", []],
    ["a missing path", { isUnserved: true }, "secrets", ["anything after a request for secrets: it was rejected: no"]],
    [
      "a create",
      { isCreate: true, isOfProxy: true },
      "secrets",
      ["anything after an attempt to create secrets: it was rejected: no"],
    ],
  ])("names as a request that may hide work %s", (_, more, second, expected) => {
    const refusals = (subject) => [
      { status: 404, subject: "leases" },
      { status: 404, message: "no", subject, ...more },
    ];
    const baseline = ["secrets", second].map((subject) => ({ refusals: refusals(subject) }));
    expect(notTriedIn(play(SCRIPTED, {}, { "samples baseline": baseline }).result())).toEqual(expected);
  });

  it.each([
    [5, ["delaying tasks", "a deleted child", LIFE]],
    [7, ["a deleted child", LIFE]],
    [8, ["a deleted child, while delaying tasks", LIFE]],
  ])("names what remains after a failure in run %i", (count, expected) => {
    const { notTried } = play({}, BOTH_TYPES, { "samples late pods": DUPLICATE }).result(count, "no etcd");
    const remaining = notTried.filter(({ reason }) => reason === "the trial ended early: no etcd");
    expect(remaining.map(({ what }) => what)).toEqual(expected);
  });
});
