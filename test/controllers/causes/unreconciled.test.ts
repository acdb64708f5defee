// Why a controller that runs leaves objects waiting: its namespaces, the objects, a reconcile, or a watch that has stopped.
import { describe, expect, it } from "vitest";
import type { CauseEvidence } from "../../../src/controllers/causes/evidence.ts";
import { failuresInEvents } from "../../../src/controllers/causes/object-failures.ts";
import { otherNamespace } from "../../../src/controllers/causes/other-namespace.ts";
import { explainNoAnswer } from "../../../src/controllers/causes/unreconciled.ts";
import { whyLogIsUnread } from "../../../src/controllers/causes/ruled-out.ts";
import type { OverdueWaits } from "../../../src/controllers/followed/assess.ts";
import type { Wait } from "../../../src/cluster/profiles/index.ts";
import {
  ago,
  commandsOf,
  contextOf,
  detailsOf,
  digest,
  type EventShape,
  factsOf,
  kindsOf,
  logOf,
  metricsOf,
  NOW,
  objectsOf,
  processOf,
  READ_LOG,
  RESTART,
  SAVE_LOG,
  wait,
  warning,
  WIDGETS,
  workload,
} from "./facts.ts";

/** Other fields replace those of the program. */
interface Scene {
  /** Defaults to a change of shop/a, 10m ago. */
  readonly due?: readonly Wait[];
  readonly pattern?: string;
  readonly type?: object;
  readonly events?: readonly EventShape[];
  readonly context?: object;
  readonly [field: string]: unknown;
}

const a = (fields: object = {}): Wait => wait("shop/a", "10m", fields);
const b = (fields: object = {}): Wait => wait("shop/b", "10m", fields);

function evidenceOf({
  due = [a()],
  pattern = "silent",
  type,
  events = [],
  context,
  ...program
}: Scene): readonly CauseEvidence[] {
  const waiting = { type: { ...WIDGETS, ...type }, assessment: { pattern, due } } as OverdueWaits;
  const details = detailsOf({ events: events.map(warning) });
  return explainNoAnswer(waiting, factsOf({ waits: due, ...program }), contextOf({ details, ...context }));
}

const limitedTo = (scope: object): object => processOf({ workload: workload({ workload: { scope } }) });

it.each<[string, boolean, Scene]>([
  ["one change", true, {}],
  ["a leader", true, { process: processOf({ state: "leading" }) }],
  ["a program without a leader", false, { process: processOf({ state: "no-leader" }) }],
  ["a leader without a workload", false, { process: processOf({ state: "leading", workload: undefined }) }],
  ["a workload without a ready pod", false, { process: processOf({ workload: workload({ downSince: NOW }) }) }],
  ["a program that reconciles others", false, { pattern: "overtaken" }],
  ["one new object", true, { due: [a({ reason: "NeverReconciled" })] }],
  ["a new object and a deletion", true, { due: [a({ reason: "NeverReconciled" }), b({ reason: "DeletionWaiting" })] }],
  ["runs that are overdue", false, { due: [a({ reason: "RunOverdue" }), b({ reason: "RunOverdue" })] }],
  ["a change that something may block", false, { due: [a({ isHeld: true })] }],
  ["a change that is only a remark", false, { due: [a({ isRemark: true })] }],
  ["a change next to work that is overdue", false, { due: [a(), b({ reason: "WorkOverdue" })] }],
])("suspects the watch for %s: %s", (_, expected, scene) => {
  expect(kindsOf(evidenceOf(scene))).toEqual(expected ? ["frozen-watch"] : []);
});

it.each([
  ["all changes", [a(), b()], "restart"],
  ["only one change", [a(), wait("shop/b", "9m")], "frozen-watch"],
])("a restart after %s gives the evidence %s", (_, due, kind) => {
  expect(kindsOf(evidenceOf({ due, pods: { startedAt: ago("9m") } }))).toEqual([kind]);
});

const each = (length: number): Scene => {
  const keys = Array.from({ length }, (_, index) => `shop/${index}`);
  return { due: keys.map((key) => wait(key, "10m")), events: keys.map((about) => ({ about })) };
};
const from = (component: string): readonly EventShape[] => [{ source: { component } }];

describe("a Warning Event", () => {
  const writtenBy = (managers: string): readonly Wait[] => [
    a({ object: digest("shop/a", { statusWrite: { managers } }) }),
  ];

  it.each<[string, boolean, Scene]>([
    ["for each of four objects", true, each(4)],
    ["for one of two objects", false, { due: [a(), b()], events: [{}] }],
    ["for a new object", true, { due: [a({ reason: "NeverReconciled" })], events: [{}] }],
    ["for a deletion", false, { due: [a({ reason: "DeletionWaiting" })], events: [{}] }],
    ["that is Normal instead", false, { events: [{ type: "Normal" }] }],
    ["from 2s before the change, after an older one", true, { events: [{ last: "1h" }, { last: "10m2s" }] }],
    ["from 3s before the change", false, { events: [{ last: "10m3s" }] }],
    ["in another namespace", false, { events: [{ namespace: "web" }] }],
    ["about a cluster-scoped object", true, { due: [wait("a", "10m")], events: [{ about: "a" }] }],
    ["from a source that is named like the program", true, { events: from("acme-widget-controller") }],
    [
      "from a source that is named like the writer of the status",
      true,
      { due: writtenBy("acme"), events: from("acme") },
    ],
    ["from another source", false, { events: from("kyverno") }],
    ["from another reporting component", false, { events: [{ reportingComponent: "kyverno" }] }],
  ])("%s answers every wait: %s", (_, expected, { due = [a()], events = [] }) => {
    const context = contextOf({ details: detailsOf({ events: events.map(warning) }) });
    expect(failuresInEvents(due, WIDGETS, workload(), context).size === due.length).toBe(expected);
  });
});

const normal = (shape: EventShape): Scene => ({ events: [{ type: "Normal", last: "10m", ...shape }] });
const mentions = (name: string): Scene => ({ log: logOf([], { mentioned: [name] }) });

describe("a reaction to a change 10m ago", () => {
  const besides = (other: Wait, lastReconcile: string): Scene => ({
    waits: [a(), other],
    lastReconcileAt: ago(lastReconcile),
    ...mentions("b"),
  });

  it.each<[string, Scene, string?]>([
    ["an Event 2s before it", normal({ last: "10m2s" }), "an Event"],
    ["an Event 3s before it", normal({ last: "10m3s" })],
    ["an Event 10s after it", normal({ last: "9m50s" }), "an Event"],
    ["an Event 11s after it", normal({ last: "9m49s" })],
    ["an Event that has repeated since", normal({ first: "10m", last: "1m" }), "an Event"],
    ["an Event of another program", normal({ source: { component: "kyverno" } })],
    ["an Event about another object", normal({ about: "shop/b" })],
    [
      "a Warning about each waiting object",
      { events: [{ last: "10m" }], type: { policy: { hasProfile: true } } },
      "an Event",
    ],
    ["a Warning about one of two waiting objects", { due: [a(), b()], events: [{ last: "10m" }] }],
    ["a line that names one of two waiting objects", { due: [a(), b()], ...mentions("b") }, "its log"],
    ["a line that names an overdue run", { due: [a(), b({ reason: "RunOverdue" })], ...mentions("b") }],
    ["a line that names an object in progress", besides(b({ isHeld: true }), "11m"), "its log"],
    ["a line that names an object in progress, and a reconcile since", besides(b({ isHeld: true }), "10m")],
    ["a line that names an object that is not due", besides(b(), "11m")],
  ])("is shown by %s, or else the watch is suspected", (_, scene, source) => {
    const reaction = {
      kind: "reaction",
      explanation: { text: `${source} shows that it has seen the change, so its reconcile is stuck or failing` },
    };
    expect(evidenceOf(scene)).toMatchObject([source ? reaction : { kind: "frozen-watch" }]);
  });
});

const failing = (controller: string): object =>
  metricsOf({ reconciles: [{ labels: { controller, result: "error" }, value: 3 }] });

describe("the metrics", () => {
  const SURE = {
    kind: "failing-reconciles",
    explanation: { cause: "reconcile-errors", text: "most of its reconciles fail" },
  };

  it.each<[string, Scene, readonly object[]]>([
    ["of the queue that is named like the kind", { metrics: failing("widget") }, [SURE]],
    ["of the queue of the profile", { metrics: failing("main"), type: { profile: { queue: "main" } } }, [SURE]],
    ["of another queue", { metrics: failing("main") }, []],
    ["of a deep queue", { metrics: metricsOf({ depth: [{ labels: {}, value: 10 }] }) }, [{ kind: "deep-queue" }]],
  ])("%s, for objects that the program has seen", (_, scene, expected) => {
    expect(evidenceOf({ pattern: "overtaken", ...scene })).toMatchObject(expected);
  });

  it("name no cause if failing reconciles and a stopped watch both fit", () => {
    const found = evidenceOf({ metrics: failing("widget") });
    expect(kindsOf(found)).toEqual(["failing-reconciles", "frozen-watch"]);
    expect(found[0]?.explanation).toEqual({
      text: "most of its reconciles fail, but its watch may also have stopped",
      next: expect.any(Array),
    });
  });
});

const covered = (age: string): Scene => ({ log: logOf([], { coveredFrom: ago(age) }) });

describe("a watch that is suspected", () => {
  const suspicion = (scene: Scene): CauseEvidence["explanation"] => evidenceOf(scene)[0]?.explanation;
  const longAgo = { due: [wait("shop/a", "1h")] };
  const sample = [{ labels: {}, value: 0 }];
  const METRICS = metricsOf({ longestSeconds: sample, depth: sample, reconciles: sample, requests: sample });

  it.each<[string, boolean, Scene]>([
    ["no log", false, {}],
    ["a log from 2s after the change", true, covered("9m58s")],
    ["a log from 3s after the change", false, covered("9m57s")],
    ["the last 19m of the log of a longer wait", true, { ...longAgo, ...covered("19m") }],
    ["less of the log of a longer wait", false, { ...longAgo, ...covered("18m59s") }],
    [
      "the log since a restart",
      true,
      { due: [a(), wait("shop/b", "4m")], pods: { startedAt: ago("5m") }, ...covered("5m") },
    ],
    ["only changes of an unknown age", false, { due: [a({ missedChanges: 3 })], ...covered("1h") }],
    ["one change of a known age", true, { due: [a({ missedChanges: 3 }), b()], ...covered("1h") }],
  ])("with %s is the cause, and justifies a restart: %s", (_, expected, scene) => {
    expect(suspicion(scene)?.cause).toBe(expected ? "frozen-watch" : undefined);
    expect(commandsOf(suspicion(scene))).toEqual(expected ? [SAVE_LOG, RESTART] : [READ_LOG]);
  });

  it("lists all that was ruled out", () => {
    expect(suspicion({ log: logOf(), metrics: METRICS })).toMatchObject({
      text: "its watch on widgets.example.com has probably stopped",
      ruledOut: [
        "a pod crash",
        "a rejected request in a condition or an Event",
        "a failing watch or request in its whole log",
        "a stuck worker, a deep queue and failing requests",
      ],
      notChecked: [],
    });
  });

  it("lists all that was not checked, and why", () => {
    expect(
      suspicion({ pods: { problem: "none was found" }, context: { details: detailsOf({ problem: "forbidden" }) } }),
    ).toMatchObject({
      text: "its watch on widgets.example.com has probably stopped, or its workers are stuck",
      ruledOut: [],
      notChecked: [
        "its pods (none was found)",
        "Events (forbidden)",
        "its log (stalewatch controllers reads it from a cluster or a bundle)",
        "its metrics (add --prometheus)",
      ],
    });
  });

  it.each<[Scene, string]>([
    [{ metrics: undefined, context: { inspection: { metrics: "timeout" } } }, "its metrics (Prometheus was not read)"],
    [{ metrics: { ...METRICS, depth: [] } }, "its metrics (Prometheus has no workqueue_depth)"],
    [{ log: "NotInDump" }, "its log (the dump does not contain it)"],
    [{ log: logOf([], { coveredFrom: undefined }) }, "its log (its lines have no timestamps)"],
    [covered("9m57s"), "the start of the wait (only the last 9m of its log was read)"],
    [covered("59500ms"), "the start of the wait (only the last 59s of its log was read)"],
  ])("says what was not checked (%#)", (scene, expected) => {
    expect(suspicion({ log: logOf(), metrics: METRICS, ...scene })?.notChecked).toEqual([expected]);
  });

  it.each([
    ["59m58s", "its whole log"],
    ["59m57s", "the last 59m of its log"],
    ["9m58s", "the last 9m of its log"],
  ])("in a run of 1h, with a log from %s ago, rules out errors in %s", (age, text) => {
    expect(suspicion({ pods: { startedAt: ago("1h") }, ...covered(age) })?.ruledOut).toContain(
      `a failing watch or request in ${text}`,
    );
  });

  it.each([
    ["that has repeated since the change", { last: "10m" }, "newest"],
    ["from before the change", { last: "10m1s" }, "older"],
    ["that has not repeated", { attempts: 1 }, "older"],
    ["of a known kind", { activity: "request" }, "older"],
  ] as const)("quotes the newest unknown error, given one %s", (_, fields, text) => {
    const log = logOf([
      { activity: "other", text: "older" },
      { activity: "other", text: "newest", ...fields },
    ]);
    expect(evidenceOf({ log })[0]?.line).toEqual({ text, isCause: true });
  });
});

it("does not call a log unread if logs are off", () => {
  expect(whyLogIsUnread(factsOf())).toBeUndefined();
});

const reconciled = (key: string, fields: object = {}): object => ({
  byType: [objectsOf([digest("shop/a"), digest(key, { statusWrite: { at: ago("59m") }, ...fields })])],
});

describe("a setting that limits the namespaces", () => {
  const KNOWN = { setting: "WATCH_NAMESPACE", namespaces: ["ops"] };
  const LIKELY = { ...KNOWN, setting: "SCOPE", isAmbiguous: true };
  const found = (scope: object, program: object = {}, waits = [a()]): readonly CauseEvidence[] =>
    otherNamespace(waits, factsOf({ process: limitedTo(scope), pods: { startedAt: ago("1h") }, ...program }), NOW);

  it.each([
    [KNOWN, "other-namespace", "it watches only namespace ops, because of WATCH_NAMESPACE"],
    [
      { ...KNOWN, namespaces: ["ops", "web"] },
      "other-namespace",
      "it watches only namespaces ops, web, because of WATCH_NAMESPACE",
    ],
    [
      { ...KNOWN, setting: "--namespaced" },
      "other-namespace",
      "it watches only namespace ops, because of --namespaced",
    ],
    [LIKELY, "other-namespace", "it probably watches only namespace ops, because of SCOPE"],
    [
      { ...LIKELY, setting: "NAMESPACE" },
      "possible-namespace",
      "NAMESPACE may limit it to namespace ops, and it has reconciled nothing elsewhere since it started",
    ],
  ])("%j is the evidence %s", (scope, kind, text) => {
    expect(found(scope)).toMatchObject([{ kind, explanation: { text } }]);
  });

  it("is evidence about the objects that are due", () => {
    expect(kindsOf(evidenceOf({ process: limitedTo(KNOWN) }))).toEqual(["other-namespace", "frozen-watch"]);
  });

  it.each([
    ["nothing waits", []],
    ["the first object is inside", [wait("ops/b", "10m"), a()]],
    ["another object is inside", [a(), wait("ops/b", "10m")]],
  ])("is not evidence if %s", (_, waits) => {
    expect(found(KNOWN, {}, waits)).toEqual([]);
  });

  it.each([
    ["a status outside since the start", false, reconciled("shop/c")],
    [
      "another write outside since the start",
      false,
      reconciled("shop/c", { statusWrite: undefined, otherWrite: { at: NOW } }),
    ],
    ["a status outside from the start", true, reconciled("shop/c", { statusWrite: { at: ago("1h") } })],
    ["a status outside, of an object that was not reconciled", true, reconciled("shop/c", { isReconciled: false })],
    ["a status inside", true, reconciled("ops/c")],
    ["a status of a cluster-scoped object", true, reconciled("c")],
    ["an unknown start", false, { pods: {} }],
  ])("that is ambiguous counts with %s: %s", (_, expected, program) => {
    expect(found(LIKELY, program)).toHaveLength(Number(expected));
  });

  it.each([
    ["that object", "shop/a", ago("10m"), []],
    ["a neighbour", "shop/c", ago("10m"), []],
    ["an object in a third namespace", "web/c", ago("10m"), ["other-namespace"]],
    ["that object before its start", "shop/a", ago("1h"), ["other-namespace"]],
    ["that object while the earlier pod may have run", "shop/a", ago("58m"), ["possible-namespace"]],
    ["that object just after that", "shop/a", ago("58m") + 1, []],
  ])("that is known, if the program has reconciled %s", (_, key, at, kinds) => {
    expect(kindsOf(found(KNOWN, reconciled(key, { statusWrite: { at } })))).toEqual(kinds);
  });

  it("that is known counts if the start of the program is unknown", () => {
    expect(kindsOf(found(KNOWN, { ...reconciled("shop/a"), pods: {} }))).toEqual(["other-namespace"]);
  });
});
