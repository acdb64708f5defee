// Which evidence fits a problem, which is the cause, and how long a cause is remembered.
import { describe, expect, it } from "vitest";
import { explainCause, isSameRefusal } from "../../../src/controllers/causes/cause.ts";
import {
  type CauseEvidence,
  selectCauses,
  problemScope,
  rankEvidence,
} from "../../../src/controllers/causes/evidence.ts";
import { withFailingObjects } from "../../../src/controllers/causes/failing-objects.ts";
import { KeptCauses } from "../../../src/controllers/causes/kept-causes.ts";
import {
  ago,
  ALONE,
  denial,
  digest,
  evidence,
  factsOf,
  kindsOf,
  LINE,
  NOW,
  objectsOf,
  processOf,
  UNSERVED,
  wait,
  WEBHOOK,
} from "./facts.ts";

function refused(refusal: object, fields: object = {}, report: object = {}): CauseEvidence {
  return evidence({ explanation: undefined, report: { refusal, source: "condition", ...report }, ...fields });
}

const withStatus = (key, at) => ({ ...wait(key, "9m"), object: digest(key, { statusWrite: { at: ago(at) } }) });

describe("the scope of a problem", () => {
  const byType = [
    objectsOf([digest("shop/other")], { lastTraceAt: ago("1m") }),
    objectsOf([digest("shop/a")], { lastTraceAt: ago("1h") }),
  ];

  it("begins with its oldest wait, and has the last reconcile of the type that waits", () => {
    expect(problemScope(ago("5m"), [wait("shop/a", "9m"), wait("shop/b", "7m")], byType)).toEqual({
      since: ago("9m"),
      objects: new Set(["shop/a", "shop/b"]),
      lastReconcileAt: ago("1h"),
      lastStatusAt: -Infinity,
    });
  });

  it.each([
    ["before their change", "10m", ago("10m")],
    ["after it", "8m", ago("30m")],
  ])("counts the last status of a waiting object only if it is older than the wait: %s", (_, age, expected) => {
    const due = [withStatus("shop/a", "30m"), withStatus("shop/b", age)];
    expect(problemScope(ago("5m"), due, byType).lastStatusAt).toBe(expected);
  });

  it("has no objects and no reconcile if nothing waits", () => {
    expect(problemScope(ago("5m"), [], byType)).toEqual({
      since: ago("5m"),
      objects: new Set(),
      lastReconcileAt: -Infinity,
      lastStatusAt: -Infinity,
    });
  });
});

describe("if all objects of a type wait, and got their last status 20m ago", () => {
  const scope = {
    since: ago("10m"),
    objects: new Set(["shop/a"]),
    lastReconcileAt: -Infinity,
    lastStatusAt: ago("20m"),
  };
  const older = { about: "unknown", firstAt: ago("20m3s") };

  it.each([
    ["an unclear error from 3s before that", false, evidence(older)],
    ["an unclear error from 2s before that", true, evidence({ ...older, firstAt: ago("20m2s") })],
    ["an error of the program from 3s before that", true, evidence({ ...older, about: "program" })],
    ["a refusal from 3s before that", true, refused(denial(), older)],
  ])("%s may be the cause: %s", (_, expected, one) => {
    expect(selectCauses(scope, [one])).toEqual(expected ? [one] : []);
  });
});

describe("for objects that have waited since 10m, after a reconcile 20m ago", () => {
  const scope = { since: ago("10m"), objects: new Set(["shop/a"]), lastReconcileAt: ago("20m") };
  const beforeReconcile = { firstAt: ago("20m3s") };

  it.each([
    ["an error that ended 2s before the wait", true, evidence({ lastAt: ago("10m2s") })],
    ["an error that ended 3s before the wait", false, evidence({ lastAt: ago("10m3s") })],
    ["an error of the program from before the reconcile", true, evidence(beforeReconcile)],
    ["an unclear error from before the reconcile", false, evidence({ ...beforeReconcile, about: "unknown" })],
    ["a refusal from 3s before the reconcile", false, refused(denial(), beforeReconcile)],
    ["a refusal from 2s before the reconcile", true, refused(denial(), { firstAt: ago("20m2s") })],
    ["a refusal without a start", true, refused(denial(), { firstAt: undefined })],
    [
      "an old refusal that names one of them",
      true,
      refused(denial(), { ...beforeReconcile, about: ["shop/z", "shop/a"] }),
    ],
    [
      "an error of another object from 2s before the wait",
      true,
      evidence({ about: ["shop/z"], firstAt: ago("10m2s") }),
    ],
    [
      "an error of another object from 3s before the wait",
      false,
      evidence({ about: ["shop/z"], firstAt: ago("10m3s") }),
    ],
    ["an error of another object that may be older", false, evidence({ about: ["shop/z"], mayBeOlder: true })],
  ])("%s may be the cause: %s", (_, expected, one) => {
    expect(selectCauses(scope, [one])).toEqual(expected ? [one] : []);
  });

  const named = { kind: "failed-reconcile", about: ["shop/a"], line: LINE };

  it.each([
    ["a line that names one of them outranks another line", named, {}, ["failed-reconcile", "failing-client"]],
    [
      "a line about another object does not",
      { ...named, about: ["shop/z"] },
      {},
      ["failing-client", "failed-reconcile"],
    ],
    ["a condition that names one does not", { ...named, line: undefined }, {}, ["failing-client", "failed-reconcile"]],
    ["a strong line is not outranked", named, { alone: ALONE }, ["failing-client", "failed-reconcile"]],
    ["a current state is not outranked", named, { firstAt: undefined }, ["failing-client", "failed-reconcile"]],
    ["evidence without a line is not outranked", named, { line: undefined }, ["failing-client", "failed-reconcile"]],
  ])("%s", (_, one, other, kinds) => {
    expect(kindsOf(selectCauses(scope, [evidence(one), evidence({ line: LINE, ...other })]))).toEqual(kinds);
  });
});

it("ranks by kind, then strong evidence first, and keeps the order of the rest", () => {
  const [first, second] = [evidence({ about: ["first"] }), evidence({ about: ["second"] })];
  const [strong, down, panic] = [
    evidence({ alone: ALONE }),
    evidence({ kind: "pod-down" }),
    evidence({ kind: "panic", alone: ALONE }),
  ];
  expect(rankEvidence([panic, first, strong, second, down])).toEqual([down, strong, first, second, panic]);
});

const explain = (cause: CauseEvidence, ...others: readonly CauseEvidence[]): ReturnType<typeof explainCause> =>
  explainCause(cause, others, processOf());
const logged = (refusal: object, text: string): CauseEvidence =>
  refused(refusal, { line: { text } }, { source: "log" });

describe("the explanation of a cause", () => {
  it("is the text of evidence without a refusal, with its line", () => {
    expect(explain(evidence({ line: LINE }))).toEqual({ text: "it fails", next: [], line: LINE });
  });

  it("needs no second text for a refusal that no log has", () => {
    const { text, textWithoutLog, line } = explain(refused(WEBHOOK));
    expect(text).toBe("a condition says that the API server cannot call webhook check.example.com");
    expect([textWithoutLog, line]).toEqual([undefined, undefined]);
  });

  it("quotes the best line that confirms the refusal, and has a text without its names", () => {
    const others = [refused(WEBHOOK), logged(UNSERVED, "other"), logged(WEBHOOK, "best"), logged(WEBHOOK, "worse")];
    expect(explain(refused(WEBHOOK), ...others)).toMatchObject({
      line: { text: "best" },
      textWithoutLog: "its log says that the API server cannot call a webhook",
    });
  });

  it("begins both texts with the crash of the pod", () => {
    expect(explain(refused(UNSERVED, { line: LINE }, { source: "log", after: "it crashes" }))).toMatchObject({
      text: "it crashes, and its log says that it needs gadgets.example.com, which the API server does not serve",
      textWithoutLog: "it crashes, and its log says that it needs a type that the API server does not serve",
    });
  });

  it("does not take two errors without a refusal for the same refusal", () => {
    expect(isSameRefusal(evidence(), evidence())).toBe(false);
  });
});

const created = (name: string, age: string, fields: object = {}): ReturnType<typeof digest> =>
  digest(`shop/${name}`, { state: "failing", createdAt: ago(age), ...fields });

describe("a missing permission in the log that names the three newest objects", () => {
  const FAILING = [created("b", "8m"), created("a", "9m"), created("c", "7m")];
  const GOOD = created("good", "1h", { state: "active" });
  const aloneWith = (objects: typeof FAILING, fields: object = {}, refusal: object = denial()): unknown => {
    const logged = refused(refusal, { line: LINE, about: ["shop/a", "shop/b", "shop/c", "shop/old"], ...fields });
    return withFailingObjects([logged], factsOf({ byType: [objectsOf([]), objectsOf(objects)] }))[0]?.alone;
  };

  it.each([
    ["nothing else", []],
    ["a failure before the last success", [created("old", "2h"), created("older", "3h", { state: "active" })]],
    ["a newer object that was not reconciled", [created("new", "1m", { state: "active", isReconciled: false })]],
    ["a paused object that it names too", [created("old", "10m", { state: "paused" })]],
    ["a failure that it does not name", [created("d", "10m")]],
  ])("raises a finding since the first of them, with %s", (_, more) => {
    const message = "Every new Widget fails, although earlier ones succeeded";
    expect(aloneWith([GOOD, ...FAILING, ...more])).toEqual({ reason: "RequestRefused", message, since: ago("9m") });
  });

  it.each([
    ["only two of them fail", [GOOD, ...FAILING.slice(1)], {}, denial()],
    ["none has ever succeeded", [...FAILING, created("old", "2h")], {}, denial()],
    ["a newer one has succeeded", [GOOD, ...FAILING, created("new", "1m", { state: "active" })], {}, denial()],
    ["it is not from a log", [GOOD, ...FAILING], { line: undefined }, denial()],
    ["it is a failing webhook instead", [GOOD, ...FAILING], {}, WEBHOOK],
  ])("raises none if %s", (_, objects, fields, refusal) => {
    expect(aloneWith(objects, fields, refusal)).toBeUndefined();
  });

  it("keeps a finding that it already raises", () => {
    expect(aloneWith([GOOD, ...FAILING], { alone: ALONE })).toBe(ALONE);
  });
});

const started = (age: string): object => ({ pods: { startedAt: ago(age) } });
const keeping = (cause: CauseEvidence | undefined): KeptCauses => {
  const causes = new KeptCauses();
  causes.keep("row", cause);
  return causes;
};

describe("a cause that was logged 10m ago", () => {
  const CAUSE = evidence({ line: LINE, lastAt: ago("10m") });

  it.each([
    ["a reconcile at that time", true, { lastReconcileAt: ago("10m") }, []],
    ["a later reconcile", false, { lastReconcileAt: ago("9m") }, []],
    ["another line of the same run", true, started("10m"), [evidence({ line: LINE })]],
    ["a restart 3m ago", true, started("3m"), [evidence()]],
    ["a restart 181s ago", false, started("181s"), []],
    ["another line of a new run", false, started("1m"), [evidence(), evidence({ line: LINE })]],
  ])("is kept after %s: %s", (_, expected, program, current) => {
    expect(keeping(CAUSE).add("row", current, factsOf(program), NOW)).toEqual(expected ? [...current, CAUSE] : current);
  });

  it("is kept after a reconcile if it is about one object", () => {
    const cause = { ...CAUSE, about: ["shop/a"] };
    expect(keeping(cause).add("row", [], factsOf({ lastReconcileAt: NOW }), NOW)).toEqual([cause]);
  });

  it("does not return once it is contradicted", () => {
    const causes = keeping(CAUSE);
    causes.add("row", [], factsOf({ lastReconcileAt: NOW }), NOW);
    expect(causes.add("row", [], factsOf(), NOW)).toEqual([]);
  });

  it.each([
    ["raises no finding when it is kept", { ...CAUSE, alone: ALONE }, [CAUSE]],
    ["is not kept without its line", evidence(), []],
    ["is not kept if it only suspects the watch", evidence({ line: LINE, kind: "frozen-watch" }), []],
  ])("%s", (_, cause, expected) => {
    expect(keeping(cause).add("row", [], factsOf(), NOW)).toEqual(expected);
  });
});
