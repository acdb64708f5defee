// How a run is compared with the runs without a delay.
import { describe, expect, it } from "vitest";
import { Baseline } from "../../../../src/race/trial/judge/baseline.ts";
import { differenceOf } from "../../../../src/race/trial/report/differences.ts";
import { created, LATER_STEP, record, state, times, write } from "../../recorded-runs.ts";

const baselineOf = (...runs) => new Baseline(runs.map((facts) => record({ facts })));
const compare = (usual, facts) => baselineOf(usual, usual).deviationsOf(record({ facts }));
const kindsOf = (deviations) => deviations.map(({ fact }) => fact.kind);

const POD = created("pods");
const REMAINS = state("remains");
const LABEL = state("key", { field: "label app" });
const value = (text, more = {}) => state("value", { field: "spec.size", value: text, ...more });

function deviationOf(fact, counts, actual) {
  const baseline = baselineOf(...counts.map((count) => times(count, fact)));
  return baseline
    .deviationsOf(record({ facts: times(actual, fact) }))
    .map(({ expected, isDisputed }) => `${isDisputed ? "mostly" : "at most"} ${expected}`);
}

describe("a count", () => {
  it.each([
    ["is usual if all runs have it", [1, 1], 1, []],
    ["deviates if it exceeds that of all runs", [1, 1], 2, ["at most 1"]],
    ["deviates if no other run creates anything", [0, 0], 1, ["at most 0"]],
    ["may be lower, because a program can skip a state", [2, 2], 1, []],
    ["is ignored if two runs disagree", [1, 2], 3, []],
    ["is ignored at twice the highest count", [1, 2, 3], 6, []],
    ["deviates above twice the highest count", [1, 2, 3], 7, ["at most 3"]],
    ["is ignored above that if a run creates nothing", [0, 2, 3], 7, []],
    ["is disputed with one exception among three", [1, 2, 1], 2, ["mostly 1"]],
    ["is usual if it is the median", [1, 2, 1], 1, []],
    ["is ignored with two exceptions among seven", [2, 2, 1, 1, 1, 1, 1], 2, []],
    ["is disputed with two exceptions among eight", [2, 2, 1, 1, 1, 1, 1, 1], 2, ["mostly 1"]],
    ["is ignored with three exceptions among eight", [2, 2, 2, 1, 1, 1, 1, 1], 2, []],
  ])("of creates %s", (_, counts, actual, expected) => {
    expect(deviationOf(POD, counts, actual)).toEqual(expected);
  });

  it("of deletes is ignored even above twice the highest count", () => {
    expect(deviationOf({ ...POD, kind: "deleted" }, [1, 2, 3], 7)).toEqual([]);
  });

  it("of a state has another key if it is too low than if it is too high", () => {
    const twice = times(2, REMAINS);
    const [[less], [more]] = [1, 3].map((count) => compare(twice, times(count, REMAINS)));
    expect([less.actual, more.actual]).toEqual([1, 3]);
    expect(baselineOf(twice, twice).shows(record({ facts: [] }), less)).toBe(true);
    expect(baselineOf(twice, twice).shows(record({ facts: [] }), more)).toBe(false);
  });

  it("shows a deviation also among others", () => {
    const [duplicate] = compare([POD], [POD, POD]);
    expect(baselineOf([POD], [POD]).shows(record({ facts: [POD, POD, REMAINS] }), duplicate)).toBe(true);
  });
});

const nth = (sentAt) => ({ ...POD, write: write("created", "pods", { sentAt }) });
const labeled = (name) => ({ ...LABEL, name, write: write("changed", "pods") });

describe("the fact of a deviation", () => {
  const both = [REMAINS, { ...REMAINS, name: "b" }];

  it("is the first one too many", () => {
    expect(compare([POD], [nth(1), nth(2), nth(3)])[0].fact).toEqual(nth(2));
  });

  it("names the object that has a label too many", () => {
    expect(compare([...both, labeled("a")], [...both, labeled("b"), labeled("a")])[0].fact).toEqual(labeled("b"));
  });

  it("names the object that lacks a label, and blames no write of another run", () => {
    const [{ fact }] = compare([labeled("a"), labeled("b")], [labeled("a")]);
    expect(fact).toEqual({ ...LABEL, name: "b", write: undefined });
  });

  it("comes from the first run with the usual count", () => {
    const baseline = baselineOf(both, [...both, labeled("a")], [...both, labeled("b")]);
    expect(baseline.deviationsOf(record({ facts: both }))[0].fact.name).toBe("a");
  });
});

const pods = (...names) => names.map((name) => created("pods", name));
const namesIn = (baseline, facts) =>
  baseline.deviationsOf(record({ facts })).map(({ fact, expected }) => [fact.name, expected]);

describe("names", () => {
  it("do not make a deviation if the type has its usual count", () => {
    expect(namesIn(baselineOf(pods("a", "b"), pods("a", "b")), pods("a", "a"))).toEqual([]);
    expect(
      compare([REMAINS, state("status")], [state("remains", { name: "b" }), state("status", { name: "b" })]),
    ).toEqual([]);
  });

  it("describe a surplus, one by one, if two runs have them", () => {
    const baseline = baselineOf(pods("a", "x"), pods("a", "y"));
    expect(namesIn(baseline, pods("a", "x", "y"))).toEqual([["*", 2]]);
    expect(namesIn(baseline, pods("a", "a", "x"))).toEqual([["a", 2]]);
    expect(namesIn(baseline, pods("a", "a", "x", "y")).flat()).toEqual(["a", 2, "*", 2]);
  });

  it.each([
    ["b", "b"],
    ["c", "*"],
  ])("of an extra object b, which a repetition calls %s, are %s", (other, name) => {
    const runs = ["b", other].map((extra) => record({ facts: pods("a", extra) }));
    expect(baselineOf([POD], [POD]).deviationsOf(runs[0], runs)).toMatchObject([{ fact: { name } }]);
  });

  it("are not given to a fact about the whole program", () => {
    expect(namesIn(baselineOf([], []), [{ kind: "crashed" }])).toEqual([[undefined, 0]]);
  });
});

const excused = (fact) => ({ ...fact, isExcused: true });
const messagesOf = (runs, facts) =>
  baselineOf(...runs)
    .deviationsOf(record({ facts }))
    .map((deviation) => differenceOf(deviation).message);

describe("an excused create", () => {
  const USUAL = [POD, POD, excused(POD)];

  it.each([
    ["is no deviation", [[POD], [POD]], [POD, excused(POD)], []],
    ["may lose its excuse", [USUAL, USUAL], times(3, POD), []],
    ["may lose an excuse that it has in only one run", [USUAL, [POD, POD]], times(3, POD), []],
    ["may lose an excuse that it has in most runs", [USUAL, times(3, POD), USUAL], times(3, POD), []],
    ["does not hide one more", [USUAL, USUAL], [POD, ...USUAL], ["created pods/a: 4 instead of 3"]],
    [
      "does not hide one more if only the excuses vary",
      [USUAL, times(3, POD)],
      times(4, POD),
      ["created pods/a: 4 instead of 3"],
    ],
    ["may lose its excuse without a stable name", times(2, [excused(POD)]), [POD], []],
    [
      "does not hide another object without a stable name",
      times(2, [excused(POD)]),
      pods("b"),
      ["created pods/*: 1 instead of 0 (extra: b)"],
    ],
  ])("%s", (_, runs, facts, messages) => {
    expect(messagesOf(runs, facts)).toEqual(messages);
  });
});

it.each([
  [[POD, excused(POD)], []],
  [[POD], ["created"]],
])("two creates are unstable or not against another run: %#", (other, kinds) => {
  expect(baselineOf([POD, POD], other).unstable.map(({ kind }) => kind)).toEqual(kinds);
});

describe("the report of objects without a stable name", () => {
  const ONE = [...pods("a-1"), created("secrets")];

  it.each([
    [
      "counts the type, and names the extra ones",
      [ONE, ONE],
      pods("a-1", "a-2", "a-3"),
      "3 instead of 1 (extra: a-2, a-3)",
    ],
    ["names none if each run has other names", [pods("w"), pods("x")], pods("y", "z"), "2 instead of 1"],
  ])("%s", (_, runs, facts, text) => {
    expect(messagesOf(runs, facts)).toEqual([`created pods/*: ${text}`]);
  });

  it("names no extra object for a name that recurs", () => {
    expect(messagesOf([ONE, ONE], pods("a-1", "a-1"))).toEqual(["created pods/a-1: 2 instead of 1"]);
    const runs = times(2, record({ facts: pods("a-1", "b") }));
    expect(differenceOf(baselineOf(ONE, ONE).deviationsOf(runs[0], runs)[0]).message).toBe(
      "created pods/b: 1 instead of 0",
    );
  });

  it("names no object that another run without a delay has as well", () => {
    const runs = [pods("a"), pods("b"), pods("a"), pods("b")];
    expect(messagesOf(runs, pods("a", "b"))).toEqual(["created pods/*: 2 instead of 1"]);
  });

  it("counts a label for the whole type", () => {
    const both = [labeled("a"), labeled("b")];
    expect(compare(both, [labeled("a")]).map(differenceOf)).toMatchObject([{ expected: 2, actual: 1 }]);
  });

  it("has these counts in its fields, and the name * in its title", () => {
    expect(compare(ONE, pods("a-1", "a-2")).map(differenceOf)).toMatchObject([
      { title: "created pods/*", name: "*", expected: 1, actual: 2 },
    ]);
  });
});

const went = (name, children, resource = "tasks") => ({ kind: "owner-first", resource, name, children });

describe("a child that outlives its owner", () => {
  const JOURNAL = { resource: "configmaps", name: "journal", isOwned: true };
  const BURNER = { resource: "configmaps", name: "burner", isOwned: false };
  const LEFT = [went("a", [JOURNAL])];

  it.each([
    ["is no deviation if its type does so without a delay", [LEFT, LEFT], [JOURNAL], []],
    ["is none if its type does so in most runs", [LEFT, [], LEFT], [JOURNAL], []],
    ["is one if its type does so in few runs", [LEFT, [], []], [JOURNAL], ["journal"]],
    ["is one if only another type does so", [LEFT, LEFT], [{ ...JOURNAL, resource: "pods" }], ["journal"]],
    ["is one if only those with an owner reference do so", [LEFT, LEFT], [JOURNAL, BURNER], ["burner"]],
    ["is one if it does so only for another kind", times(2, [went("a", [JOURNAL], "teams")]), [JOURNAL], ["journal"]],
  ])("%s", (_, runs, children, names) => {
    const deviations = baselineOf(...runs).deviationsOf(record({ facts: [went("b", children)] }));
    expect(deviations.flatMap(({ fact }) => fact.children.map(({ name }) => name))).toEqual(names);
  });

  it("is named if it does so without a delay", () => {
    expect([...baselineOf(LEFT, LEFT).leftChildren]).toEqual(["configmaps of tasks"]);
  });
});

it("compares only the states of the steps that a run has finished, and all of its actions", () => {
  const usual = [REMAINS, state("status", { step: LATER_STEP })];
  const deviations = baselineOf(usual, usual).deviationsOf({ facts: [POD], finishedSteps: [0] });
  expect(kindsOf(deviations)).toEqual(["remains", "created"]);
});

const valueAt = (name, text) => value(text, { name });

describe("a value", () => {
  it("deviates with what the baseline has instead", () => {
    const fact = value("big", { write: write("changed", "pods") });
    expect(compare([value("small")], [fact])).toEqual([
      { key: expect.any(String), fact, expected: 0, actual: 1, isDisputed: false, usual: value("small") },
    ]);
  });

  it("deviates if it is missing, and then blames no write", () => {
    const [deviation] = compare([value("small", { write: write("changed", "pods") })], []);
    expect(deviation).toMatchObject({ fact: { value: undefined, write: undefined }, expected: 1, actual: 0 });
  });

  it("may move to another object", () => {
    expect(compare([valueAt("a", "x"), valueAt("b", "y")], [valueAt("a", "y"), valueAt("b", "x")])).toEqual([]);
  });

  it("names the object that has changed, and counts the objects with its value", () => {
    const deviations = compare(
      [valueAt("a", "y"), valueAt("b", "x"), valueAt("c", "z")],
      [valueAt("a", "y"), valueAt("b", "y"), valueAt("c", "z")],
    );
    expect(deviations).toMatchObject([{ fact: valueAt("b", "y"), usual: valueAt("b", "x"), expected: 1, actual: 2 }]);
  });

  it("is ignored in each step if the runs disagree on its field in one", () => {
    const later = (text) => value(text, { step: LATER_STEP });
    const baseline = baselineOf([value("x"), later("x"), LABEL], [value("y"), later("x")]);
    expect([...baseline.randomFields]).toEqual(["pods spec.size"]);
    expect(baseline.deviationsOf(record({ facts: [value("z"), later("z")] }))).toEqual([]);
  });

  it.each([
    ["has counted further", "2", ["1", "2", "3"], []],
    ["has begun to count", undefined, ["1"], []],
    ["has counted less far", "4", ["1", "2", "3"], ["value"]],
    ["is the same number in other digits", "3.0", ["1", "2", "3"], ["value"]],
    ["is higher, but has also fallen", "2", ["4", "3"], ["value"]],
  ])("is ignored only as a counter of attempts: one that %s", (_, usual, course, kinds) => {
    expect(kindsOf(compare(usual ? [value(usual)] : [], [value(course.at(-1), { course })]))).toEqual(kinds);
  });
});

const stage = (...course) => value(course.at(-1), { field: "status.stage", course });

describe("a status that has got further than in the baseline", () => {
  it.each([
    ["has passed the usual value", stage("a"), [stage("a", "b")], []],
    ["has skipped the usual value", stage("a"), [stage("b")], ["value"]],
    ["has gone back to an earlier value", stage("b", "a"), [stage("b", "a", "b")], ["value"]],
    ["is missing", stage("a"), [], ["value"]],
    ["is new", [], [stage("a")], ["value"]],
  ])("is the only one that is ignored: one that %s", (_, usual, facts, kinds) => {
    expect(kindsOf(compare([usual].flat(), facts))).toEqual(kinds);
  });

  it.each([
    ["excuses the rest of that status", { field: "status.url" }, []],
    ["does not excuse the spec", { field: "spec.url" }, ["value"]],
    ["does not excuse another type", { field: "status.url", resource: "tasks" }, ["value"]],
    ["does not excuse another step", { field: "status.url", step: LATER_STEP }, ["value"]],
  ])("%s", (_, other, kinds) => {
    expect(kindsOf(compare([stage("a")], [stage("a", "b"), value("x", other)]))).toEqual(kinds);
  });
});

describe("the contents of objects", () => {
  it.each([
    ["are left out if an object of the type is extra", [REMAINS, REMAINS, LABEL], ["remains"]],
    ["are left out if one is missing", [LABEL], ["remains"]],
    [
      "are left out if one took another's place",
      [
        { ...REMAINS, name: "b" },
        { ...LABEL, resource: "x" },
      ],
      [],
    ],
    [
      "count in a later step after that",
      [
        { ...REMAINS, name: "b" },
        { ...LABEL, step: LATER_STEP },
      ],
      ["key"],
    ],
    ["count if the objects are the same", [REMAINS, LABEL], ["key"]],
    ["count if another type has an extra object", [REMAINS, LABEL, { ...REMAINS, resource: "x" }], ["key", "remains"]],
    ["count if another step has one", [REMAINS, LABEL, { ...REMAINS, step: LATER_STEP }], ["key", "remains"]],
    ["count if only a status differs", [REMAINS, LABEL, state("status")], ["key", "status"]],
  ])("%s", (_, facts, kinds) => {
    expect(kindsOf(compare([REMAINS], facts))).toEqual(kinds);
  });

  it("are left out if only one run without a delay has other objects", () => {
    expect(baselineOf([REMAINS], [REMAINS, REMAINS]).deviationsOf(record({ facts: [REMAINS, LABEL] }))).toEqual([]);
  });
});

it.each([
  ["a number in another type's spec", { resource: "x", field: "spec.replicas" }, ["3", "1"], ["value"]],
  ["no name there", { resource: "x", field: "spec.volumes[].name" }, ["a", "b"], []],
  ["no number in its status", { resource: "x", field: "status.spares" }, ["3", "1"], []],
  ["no number in the same type", { resource: REMAINS.resource, field: "spec.size" }, ["3", "1"], []],
])("after one object took another's place, compares %s", (_, where, values, kinds) => {
  const [usual, other] = values.map((text) => ({ ...REMAINS, kind: "value", ...where, value: text }));
  expect(kindsOf(compare([REMAINS, usual], [{ ...REMAINS, name: "b" }, other]))).toEqual(kinds);
});

describe("a replaced value", () => {
  const replaced = { kind: "replaced", resource: "pods", name: "a", field: "spec.size" };

  it.each([
    ["deviates if it is random and otherwise set once", "y", 0, ["replaced"]],
    ["is ignored if it is the same in each run", "x", 0, []],
    ["is ignored if it is also replaced without a delay", "y", 1, []],
  ])("%s", (_, second, count, kinds) => {
    const baseline = baselineOf(...["x", second].map((text) => [value(text), ...times(count, replaced)]));
    expect(kindsOf(baseline.deviationsOf(record({ facts: [value("x"), replaced, replaced] })))).toEqual(kinds);
  });
});

describe("the runs without a delay", () => {
  const status = state("status");

  it.each([
    ["nothing if they agree", [], []],
    ["a create", [POD], ["created"]],
    ["a label", [LABEL], ["key"]],
    ["an object, but not its label", [REMAINS, LABEL], ["remains"]],
    ["an object and the label of another type", [REMAINS, { ...LABEL, resource: "x" }], ["remains", "key"]],
    ["a status and a label", [status, LABEL], ["status", "key"]],
    ["no value", [value("x")], []],
  ])("have as unstable %s", (_, extra, kinds) => {
    const common = created("jobs.batch");
    expect(baselineOf([common], [common, ...extra]).unstable.map(({ kind }) => kind)).toEqual(kinds);
  });

  it.each([
    ["a write of the controller", [POD, status], [POD], true],
    ["a state that it has not written", [POD, status], [status], false],
    ["contents", [{ ...LABEL, write: POD.write }], [{ ...LABEL, write: POD.write }], false],
  ])("prove something only with a write, if they agree on %s", (_, first, second, expected) => {
    expect(baselineOf(first, second).provesSomething).toBe(expected);
  });
});
