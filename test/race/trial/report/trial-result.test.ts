// The choice of the next run and the verdict, for recorded runs that are written by hand.
import { describe, expect, it } from "vitest";
import { nextRun } from "../../../../src/race/trial/judge/next-run.ts";
import { patienceFor } from "../../../../src/race/trial/judge/suspects.ts";
import { trialResult } from "../../../../src/race/trial/report/trial-result.ts";
import { StalewatchError } from "../../../../src/library/base/index.ts";

const RULES = { delayMs: 1_000, latenesses: ["late"] };
const STEP = { position: 0, name: "a.yaml" };
const write = (verb, resource, uid = "1") => ({
  actor: "program",
  verb,
  resource,
  name: "a",
  uid,
  sentAt: 0,
  respondedAt: 0,
});

/** What a run does. By default, it creates one pod and one ConfigMap, and reports that it is ready. */
function record(plan, { pods = 1, isReady = true, ...more } = {}) {
  const writes = [
    write("created", "configmaps"),
    ...Array.from({ length: pods }, (_, uid) => write("created", "pods", uid)),
  ];
  const created = writes.map((one) => ({ kind: "created", resource: one.resource, name: "a-*", write: one }));
  const ready = { kind: "status", resource: "tasks", name: "a", status: "Ready=True", step: STEP };
  return {
    plan,
    facts: [...created, ...(isReady ? [ready] : [])],
    finishedSteps: [0],
    writes,
    conflicts: [],
    events: [],
    refusals: [],
    watched: new Map([["pods", true]]),
    headers: {},
    startMs: 0,
    durations: [plan.leastDurations?.[0] ?? (plan.delay ? 10_000 : 3_000)],
    stepEnds: [0],
    samples: [],
    waitedMs: !isReady && plan.isPatient ? 65_000 : 0,
    notTried: [],
    problem: undefined,
    log: [],
    output: [],
    isEmbedded: false,
    lacks: undefined,
    ...more,
  };
}

function letterOf({ purpose, isPatient, isSlow }) {
  if (isSlow) return "s";
  return isPatient ? "D" : purpose[0];
}

/** Plays a trial. Each list says what its runs do in turn, and its last entry repeats. */
function play({ without = [{}], delayed = [{}] }, rules = RULES) {
  const runs = [];
  const counts = { without: 0, delayed: 0 };
  for (let plan = nextRun(runs, rules); plan && runs.length < 40; plan = nextRun(runs, rules)) {
    const side = plan.purpose === "delayed" && !plan.isSlow ? "delayed" : "without";
    const script = { without, delayed }[side];
    runs.push(record(plan, script[counts[side]++] ?? script.at(-1)));
  }
  const order = runs.map(({ plan }) => letterOf(plan)).join("");
  return { runs, order, result: () => trialResult(runs, rules) };
}

const USUAL = {};
const TWO = { pods: 2 };
const UNREADY = { isReady: false };
const NO_START = { pods: 0, watched: new Map(), headers: undefined, problem: { kind: "silent", limitMs: 30_000 } };

const logOf = (...texts) => ({ output: texts.map((text) => ({ at: 0, text })) });

describe("the runs and their result", () => {
  // b: baseline, c: control, d: delayed, D: delayed and patient, s: the slow control.
  it.each([
    ["no difference", [USUAL], [USUAL], "bbd", [], 0],
    ["a duplicate in each delayed run", [USUAL], [TWO], "bbddc", ["created pods/a-*"], 0],
    ["a duplicate in each second delayed run", [USUAL], [TWO, USUAL, TWO], "bbdddc", ["created pods/a-*"], 0],
    ["a duplicate in one delayed run", [USUAL], [TWO, USUAL], "bbddd", [], 1],
    ["a timer, which also fires in the controls", [USUAL, USUAL, TWO], [TWO], "bbddcc", [], 0],
    ["a duplicate that one control has too", [USUAL, USUAL, TWO, USUAL], [TWO], "bbddcccdd", ["created pods/a-*"], 0],
    ["the same, but one delayed run lacks it", [USUAL, USUAL, TWO, USUAL], [TWO, TWO, USUAL], "bbddcccd", [], 0],
    ["a duplicate that one baseline run has too", [TWO, USUAL], [TWO], "bbbddcccdd", ["created pods/a-*"], 0],
    ["a duplicate that two baseline runs have too", [TWO, USUAL, TWO], [TWO], "bbbd", [], 0],
    [
      "more than twice a baseline that differs",
      [USUAL, TWO, { pods: 3 }],
      [{ pods: 7 }],
      "bbbddc",
      ["created pods/a-*"],
      0,
    ],
    ["just twice a baseline that differs", [USUAL, TWO, { pods: 3 }], [{ pods: 6 }], "bbbd", [], 0],
    ["fewer creates", [TWO], [USUAL], "bbd", [], 0],
    ["a state that stays wrong", [USUAL], [UNREADY], "bbdDsccdcdc", ["status Ready=True tasks/a"], 0],
    ["a state that is wrong once", [USUAL], [UNREADY, USUAL], "bbdD", [], 1],
    ["a state that a retry corrects", [USUAL], [UNREADY, { waitedMs: 20_000 }], "bbdD", [], 0],
    ["a state for which no run can wait", [USUAL], [{ ...UNREADY, waitedMs: 0 }], "bbdDDDD", [], 1],
    ["a program that does not start once", [NO_START, USUAL], [NO_START, NO_START, USUAL], "bbbddd", [], 0],
  ])("with %s", (_, ...row) => {
    const [without, delayed, order, races, unconfirmed] = row;
    const trial = play({ without, delayed });
    const result = trial.result();
    expect(trial.order).toBe(order);
    expect(result.races.map(({ differences }) => differences[0].title)).toEqual(races);
    expect(result.unconfirmed).toHaveLength(unconfirmed);
    expect(result.unstable.filter((title) => races.includes(title))).toEqual([]);
  });

  it.each([
    ["has come and gone with another type", [UNREADY, USUAL], "bbdDdDsccdcd"],
    ["no other type has shown", [USUAL], "bbddDsccdcd"],
  ])("asks for four delayed runs for a state that %s", (_, withPods, order) => {
    const watched = new Map(["pods", "tasks"].map((type) => [type, true]));
    const trial = play({ without: [{ watched }], delayed: [...withPods, UNREADY, UNREADY, UNREADY, USUAL] });
    expect([trial.order, trial.result().races]).toEqual([order, []]);
  });

  it("plays one slow control for a state that two types cause", () => {
    const watched = new Map(["pods", "tasks"].map((type) => [type, true]));
    expect(play({ without: [{ watched }], delayed: [UNREADY] }).order).toBe("bbdDsccdcdcdDccdcdc");
  });

  it("gives the control a margin over the longest delayed run", () => {
    const { runs } = play({ delayed: [{ ...TWO, durations: [20_000] }, TWO] });
    expect(runs.at(-1).plan).toMatchObject({ purpose: "control", leastDurations: [23_000] });
  });

  it("waits for a state that came with a timer, before it counts", () => {
    const both = { ...TWO, ...UNREADY, waitedMs: 0 };
    const trial = play({ without: [USUAL, USUAL, TWO], delayed: [both, both, { ...TWO, waitedMs: 20_000 }] });
    expect([trial.order, trial.result().races]).toEqual(["bbddccD", []]);
  });

  it("quotes the lines that the runs without the race lack", () => {
    const racy = { ...TWO, ...logOf("started", "pod not found") };
    const { result } = play({ without: [logOf("started"), logOf("started"), racy, logOf("started")], delayed: [racy] });
    expect(result().races[0].evidence).toEqual(["pod not found"]);
  });
});

describe("a failure after a race", () => {
  const watched = new Map([
    ["pods", true],
    ["tasks", true],
  ]);
  const later = { what: "delaying tasks", reason: expect.stringMatching(/^the trial ended early: /) };

  it("keeps the race, and names the types that remain", () => {
    const { order, result } = play({ without: [{ watched }], delayed: [TWO, TWO, NO_START] });
    expect(order).toBe("bbddcddd");
    expect(result()).toMatchObject({
      races: [{ delayed: "pods" }],
      delayed: ["pods"],
      notTried: expect.arrayContaining([later]),
    });
  });

  it("proves nothing without a race, and does not suspect KUBECONFIG", () => {
    const { result } = play({ without: [{ watched }], delayed: [USUAL, NO_START] });
    expect(result).toThrow(/sent no requests in 30s, although it did in another run/);
  });

  it("keeps the race if the cluster fails too", () => {
    const { runs } = play({ without: [{ watched }], delayed: [TWO] });
    const failure = new StalewatchError("RACE_CLUSTER", "etcd has exited", "check it");
    expect(trialResult(runs.slice(0, 5), RULES, failure)).toMatchObject({
      races: [{ delayed: "pods" }],
      notTried: expect.arrayContaining([later]),
    });
    expect(() => trialResult(runs.slice(0, 4), RULES, failure)).toThrow(failure);
  });
});

describe("a refusal in the runs without a delay", () => {
  const create = {
    request: "POST /services",
    subject: "services",
    status: 422,
    message: "no port",
    count: 1,
    isCreate: true,
    isForType: true,
  };
  const optional = { ...create, status: 404, isUnserved: true };
  const path = {
    request: "GET /logs",
    subject: "/logs",
    status: 404,
    message: "not found",
    count: 1,
    isUnserved: true,
  };
  const onlyChanges = { writes: [write("changed", "tasks")] };

  it.each([
    ["of each create of a type", { refusals: [create] }, /rejected every attempt to create services: no port/],
    [
      "of the only type that it creates",
      { refusals: [optional], ...onlyChanges },
      /every attempt to create services.*--crd/,
    ],
    [
      "of a path, again and again",
      { refusals: [{ ...path, count: 3 }], isEmbedded: true },
      /needs GET \/logs, which the embedded/,
    ],
    ["of a path, before any create", { refusals: [path], isEmbedded: true, ...onlyChanges }, /needs GET \/logs/],
  ])("%s proves nothing", (_, run, message) => {
    expect(play({ without: [run] }).result).toThrow(message);
    expect(play({ without: [run, { ...run, refusals: [] }] }).result().races).toEqual([]);
  });

  it.each([
    [
      "of a create that also succeeds",
      { refusals: [{ ...create, subject: "pods" }] },
      ["anything after an attempt to create pods"],
    ],
    ["of a create of an optional type", { refusals: [optional] }, ["anything after an attempt to create services"]],
    [
      "by the proxy",
      { refusals: [{ ...create, status: 403, isOfProxy: true }] },
      ["anything after an attempt to create services"],
    ],
    ["of a probe for a path", { refusals: [path], isEmbedded: true }, ["anything after a request for /logs"]],
    ["of a path by a real API server", { refusals: [{ ...path, count: 3 }] }, ["anything after a request for /logs"]],
    ["of a probe for a type", { refusals: [{ ...path, count: 3, isForType: true }], isEmbedded: true }, []],
  ])("%s lets the trial continue", (_, run, notTried) => {
    expect(
      play({ without: [run] })
        .result()
        .notTried.map(({ what }) => what),
    ).toEqual([...notTried, "the delay kinds answers"]);
  });

  it("is named if the program does not start", () => {
    const { order, result } = play({ without: [{ ...NO_START, refusals: [create] }] });
    expect(order).toBe("bb");
    expect(result).toThrow(/Its last rejected request was POST \/services \(no port\)/);
  });
});

describe("patience", () => {
  const state = { key: "state", fact: { step: STEP } };
  const deed = { key: "deed", fact: {} };

  it.each([
    [{}, [], 0],
    [{}, [state], 5_000],
    [{}, [state, deed], 0],
    [{ isPatient: true, suspects: ["state"] }, [state, deed], 65_000],
    [{ isPatient: true, suspects: ["state", "deed"] }, [state, deed], 0],
    [{ isPatient: true, suspects: ["deed"] }, [state], 5_000],
  ])("of the plan %j for %j is %i ms", (plan, deviations, ms) => {
    expect(patienceFor(plan, deviations)).toBe(ms);
  });
});
