// The facts that a trial finds in the objects and the writes of a run.
import { describe, expect, it } from "vitest";
import { findFacts } from "../../../../../src/race/trial/play/facts/kinds.ts";
import { factTitle } from "../../../../../src/race/trial/judge/accepted.ts";
import { Mirror } from "../../../../../src/race/trial/cluster/mirror.ts";
import { STEP, write } from "../../../recorded-runs.ts";

const SIMULATED = { labels: { "simulation.stalewatch.dev/revision": "1" } };
const BY_SCENARIO = { actor: "scenario" };

/** An entry of the mirror, by default of a Task. Its UID is its name. */
function entry(name, { metadata, ...fields } = {}, more = {}) {
  const object = { metadata: { name, uid: name, ...metadata }, ...fields };
  return { type: { group: "", resource: "tasks" }, object, versions: [object], createdAt: 5n, ...more };
}

const ownedBy = (uid, metadata = {}) => ({ metadata: { ownerReferences: [{ uid }], ...metadata } });
const written = (verb, name, more = {}) => write(verb, "tasks", { name, ...more });

/** By default, the program has created each object. */
function factsOf(kind, entries, more = {}) {
  const mirror = new Mirror();
  for (const one of entries) mirror.entries.set(one.object.metadata.uid, one);
  const writes = [...mirror.entries.keys()].map((uid) => written("created", uid));
  const history = { mirror, writes, events: [], shortLives: [], namespace: "default", ...more };
  return [...findFacts(history), ...findFacts(history, STEP)].filter((fact) => fact.kind === kind);
}

const namesOf = (...args) => factsOf(...args).map(({ name, isExcused }) => (isExcused ? `(${name})` : name));

describe("the remaining objects", () => {
  it("lack those that are gone, simulated or never written", () => {
    const entries = [entry("a"), entry("gone", {}, { removedAt: 9n }), entry("pod", { metadata: SIMULATED })];
    expect(namesOf("remains", entries)).toEqual(["a"]);
    expect(namesOf("remains", entries, { writes: [written("created", "unknown")] })).toEqual([]);
  });

  it("are states of the step, with the last write of the program", () => {
    const writes = [written("created", "a"), written("changed", "a"), written("changed", "a", BY_SCENARIO)];
    const state = { status: [], message: "", failed: false, unfinished: false };
    expect(factsOf("remains", [entry("a")], { writes })).toEqual([
      { kind: "remains", resource: "tasks", name: "a", step: STEP, write: writes[1], state, isSample: false },
    ]);
  });

  it("lack what was created during the life of a short-lived sample, but not what was only changed", () => {
    const entries = ["a", "b", "c"].map((name) => entry(name));
    const writes = [written("created", "a"), written("created", "b"), written("changed", "a"), written("created", "c")];
    expect(namesOf("remains", entries, { writes, shortLives: [{ from: 1, to: 3 }] })).toEqual(["a", "c"]);
  });

  it.each([
    ["a-xk2lp", "a-", "default", "a-*"],
    ["a-chosen", "a-", "default", "a-chosen"],
    ["a-run7", undefined, "run7", "a-NAMESPACE"],
    ["a-default", undefined, "default", "a-default"],
  ])("have the name %s with the prefix %s in the namespace %s as %s", (name, generateName, namespace, expected) => {
    expect(namesOf("remains", [entry(name, { metadata: { generateName } })], { namespace })).toEqual([expected]);
  });
});

const titlesOf = (...args) => ["status", "key", "value"].flatMap((kind) => factsOf(kind, ...args).map(factTitle));

describe("the states of an object", () => {
  const conditions = [
    { type: "Ready", status: "True" },
    { type: "Failed", status: "False" },
  ];
  const fields = {
    metadata: { labels: { app: "x" } },
    spec: { size: 1 },
    status: { conditions, phase: "Up", state: "On", url: "u" },
  };
  const STATUSES = ["status Ready=True tasks/a", "status phase=Up tasks/a", "status state=On tasks/a"];

  it("are its true conditions, its phase, its keys and its other values", () => {
    expect(titlesOf([entry("a", fields)])).toEqual([
      ...STATUSES,
      "key label app tasks",
      "value spec.size tasks",
      "value status.url tasks",
    ]);
  });

  it("lack a phase that is not a text", () => {
    expect(titlesOf([entry("a", { status: { phase: 1 } })])).toEqual([]);
  });

  it("lack a status that the trial simulates", () => {
    const pod = entry("a", fields, { type: { group: "", resource: "pods" } });
    expect(titlesOf([pod])).toEqual(["key label app pods", "value spec.size pods"]);
  });

  it("have contents only if the run has created it", () => {
    const change = written("changed", "a");
    expect(titlesOf([entry("a", fields)], { writes: [change] })).toEqual(STATUSES);
    expect(titlesOf([entry("a", fields)], { writes: [written("created", "a"), change] })).toHaveLength(6);
  });

  it("have all values that a field of the status has had", () => {
    const versions = ["x", "y"].map((stage) => ({ metadata: {}, spec: { size: stage }, status: { stage } }));
    expect(factsOf("value", [entry("a", versions[1], { versions })]).map(({ course }) => course)).toEqual([
      [],
      ["x", "y"],
    ]);
  });

  it("hide the UIDs and the generated suffixes of the run in a value, and no similar text", () => {
    const uid = "0f8fad5b-d9cb-469f-a165-70867728950e";
    const unknown = uid.replace("0f", "1f");
    const others = [entry("b-xk2lp", { metadata: { generateName: "b-", uid } }), entry("c-zzzzz")];
    const data = { refs: [uid, "b-xk2lp.svc", unknown, "c-zzzzz"] };
    const values = factsOf("value", [entry("a", { data }), ...others]).map(({ value }) => value);
    expect(values).toEqual(["*", "b-*.svc", unknown, "c-zzzzz"]);
  });
});

it.each([
  ["the controller", "program", "2", ["replaced data.key tasks"]],
  ["the scenario", "scenario", "2", []],
  ["an unknown writer", "program", "3", []],
])("a random value is replaced only by the program, if %s overwrites it", (_, actor, version, titles) => {
  const versions = ["abcdef", "uvwxyz"].map((key, index) => ({
    metadata: { resourceVersion: String(index + 1) },
    data: { key },
  }));
  const writes = [written("created", "a", { version: "1" }), written("changed", "a", { actor, version })];
  expect(factsOf("replaced", [entry("a", {}, { versions })], { writes }).map(factTitle)).toEqual(titles);
});

describe.each([
  ["created", "removedAt", "createdAt"],
  ["deleted", "deletedAt", "deletedAt"],
])("an object counts as %s", (verb, ofOwner, ofChild) => {
  const family = (at) => [
    entry("a", ownedBy("parent"), { [ofChild]: 5n }),
    entry("parent", ownedBy("top")),
    entry("top", {}, { [ofOwner]: at }),
  ];

  it.each([
    ["while its owners exist", undefined, ["program"], ["a"]],
    ["before an owner goes", 6n, ["program"], ["a"]],
    ["in the same version as an owner goes", 5n, ["program"], ["a"]],
    ["with an excuse after any owner has gone", 4n, ["program"], ["(a)"]],
    ["not if the scenario was first", undefined, ["scenario", "program"], []],
  ])("%s", (_, at, actors, names) => {
    const writes = [written("changed", "a"), ...actors.map((actor) => written(verb, "a", { actor }))];
    expect(namesOf(verb, family(at), { writes })).toEqual(names);
  });
});

it.each([
  ["is left out if it belongs to the sample", "brief", []],
  ["is excused if it belongs to another owner", "other", ["(a)"]],
])("a create during the life of a short-lived sample %s", (_, owner, names) => {
  const entries = [entry("a", ownedBy(owner)), entry("brief"), entry("other")];
  const more = { writes: [written("created", "a")], shortLives: [{ owner: "brief", from: 0, to: 1 }] };
  expect(namesOf("created", entries, more)).toEqual(names);
});

const secret = (...versions) => entry("s", {}, { type: { group: "", resource: "secrets" }, versions });
const holding = (text) => ({ metadata: {}, data: { a: btoa(text) } });

describe("a value is secret", () => {
  it.each([
    ["if it contains that of a Secret", "db://plum@host", [holding("plum\n")], true],
    ["if it is that in base64", btoa("plum"), [holding("plum")], true],
    ["if a Secret once had it", "plum", [holding("plum"), holding("pear")], true],
    ["if it is in stringData", "plum", [{ metadata: {}, stringData: { a: "plum" } }], true],
    ["if it equals a short one", "plu", [holding("plu")], true],
    ["not if it only contains a short one", "plum", [holding("plu")], undefined],
    ["not if no Secret has it", "plum", [holding("pear")], undefined],
  ])("%s", (_, text, versions, isSecret) => {
    const [fact] = factsOf("value", [entry("a", { data: { url: text } }), secret(...versions)]);
    expect([fact.value, fact.isSecret]).toEqual([text, isSecret]);
  });
});

describe("an owner", () => {
  const owner = (more = {}) => entry("top", {}, { hadFinalizer: true, removedAt: 9n, ...more });
  const child = (more = {}) => entry("a", ownedBy("top"), more);

  it.each([
    ["went first if its child is still at work", [owner(), child()], ["top"]],
    ["went first if its child has ended later", [owner(), child({ endedAt: 10n })], ["top"]],
    ["may go after its child has ended", [owner(), child({ endedAt: 8n })], []],
    ["may go before its child is created", [owner(), child({ createdAt: 10n })], []],
    ["may go without a finalizer", [owner({ hadFinalizer: false }), child()], []],
    ["may stay", [owner({ removedAt: undefined }), child()], []],
    ["may go before an unrelated object", [owner(), entry("a")], []],
    ["may go before a simulated pod", [owner(), entry("a", ownedBy("top", SIMULATED))], []],
  ])("%s", (_, entries, names) => {
    expect(namesOf("owner-first", entries)).toEqual(names);
  });

  it("names its children, and as a short-lived sample not their children", () => {
    const entries = [owner(), child(), entry("b"), entry("c", ownedBy("a"))];
    const [{ children }] = factsOf("owner-first", entries, { shortLives: [{ owner: "top", from: 0, to: 4 }] });
    expect(children).toEqual([
      { resource: "tasks", name: "a", isOwned: true },
      { resource: "tasks", name: "b", isOwned: false },
    ]);
  });

  it("is blamed on the last write of the program to it, and needs one", () => {
    const others = [written("changed", "top", BY_SCENARIO), written("created", "a")];
    const writes = [written("created", "top"), written("changed", "top"), ...others];
    expect(factsOf("owner-first", [owner(), child()], { writes })[0].write).toBe(writes[1]);
    expect(factsOf("owner-first", [owner(), child()], { writes: others })).toEqual([]);
  });

  it.each([
    ["has what was created during its life as children", "top", 2, ["top"]],
    ["is not its own child", "top", 1, []],
    ["does not have the children of another sample", "other", 2, []],
  ])("that is a short-lived sample %s", (_, uid, to, names) => {
    const shortLives = [{ owner: uid, from: 0, to }];
    expect(namesOf("owner-first", [owner(), entry("a")], { shortLives })).toEqual(names);
  });
});

it.each([
  [{ kind: "ended" }, ["crashed"]],
  [{ kind: "restless" }, ["endless"]],
  [undefined, []],
])("the problem %j gives the facts %j, with the last write of the program", (problem, kinds) => {
  const writes = [written("created", "a"), written("changed", "a"), written("changed", "a", BY_SCENARIO)];
  expect(["crashed", "endless"].flatMap((kind) => factsOf(kind, [], { problem, writes }))).toEqual(
    kinds.map((kind) => ({ kind, problem, write: writes[1] })),
  );
});
