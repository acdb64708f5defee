// Who is told about objects that wait: their operator's team, or their own.
import { describe, expect, it } from "vitest";
import { annotationNames } from "../../../src/cluster/objects/index.ts";
import { hasProblem, needsRepair } from "../../../src/controllers/index.ts";
import { rateWaits } from "../../../src/controllers/diagnoses/severity.ts";
import { contextOf, forbidden, processOf, wait, WIDGETS } from "../causes/facts.ts";
import { inspected, logOf, operator, pod } from "../inspected.ts";
import {
  ago,
  ahead,
  certificate,
  certManager,
  changed,
  condition,
  deleted,
  deployment,
  maker,
  READY,
  reconciled,
  reportOf,
  type Shape,
  widget,
  widgetOperator,
} from "../small-dumps.ts";

const UNTOUCHED: Shape = { created: "3h", status: undefined };
const LATE: Shape = { status: { ...READY, nextScheduleTime: ago("20m") } };
const STUCK: Shape = {
  written: "3h",
  status: {
    observedGeneration: 1,
    conditions: [{ ...condition("Ready", "False", "3h", "Pending"), message: "no cluster" }],
  },
};
const FAILED: Shape = {
  spec: { size: 1 },
  status: { ...READY, conditions: [condition("Ready", "False", "3h", "LoginFailed")] },
};
const HUNG: Shape = {
  written: "3h",
  status: { ...READY, conditions: [condition("Reconciling", "True", "3h", "Progressing")] },
};
const SILENCED: Shape = { metadata: { annotations: { [annotationNames.silence]: `no-answer=${ahead("1h")}` } } };
const DELETED = deleted("3h", "example.com/cleanup");

const widgets = (...shapes: Shape[]) => shapes.map((shape, index) => widget(`w${index}`, shape));
const healthy = (count: number) => Array.from({ length: count }, (_, index) => widget(`fine-${index}`));

/** Returns the controllers and the objects that raise an alert. */
async function alertsOf(...items: readonly object[]): Promise<readonly string[]> {
  const { controllers, failingObjects } = await reportOf(items);
  const own = failingObjects.filter((one) => needsRepair(one) && !one.isOperatorProblem);
  return [...controllers.filter(hasProblem), ...own].map(({ name }) => name).sort();
}

const OPERATOR = "widget-operator";

describe("beside four healthy objects", () => {
  it.each<[string, Shape[], string[]]>([
    ["stuck work", [STUCK], ["w0"]],
    ["stuck work in two objects", [STUCK, STUCK], ["w0", "w1"]],
    ["stuck work in half of them", [STUCK, STUCK, STUCK, STUCK], ["w0", "w1", "w2", "w3"]],
    ["stuck work in most of them", [STUCK, STUCK, STUCK, STUCK, STUCK], [OPERATOR]],
    ["a reconcile that hangs", [HUNG], ["w0"]],
    ["two reconciles that hang", [HUNG, HUNG], [OPERATOR]],
    ["two reconciles that hang while the operator handles others", [HUNG, HUNG, reconciled("1m")], ["w0", "w1"]],
    [
      "two reconciles that hang while the operator rejects others",
      [
        HUNG,
        HUNG,
        { ...FAILED, created: "1m", status: { conditions: [condition("Ready", "False", "1m", "Invalid")] } },
      ],
      ["w0", "w1"],
    ],
    ["a new object", [UNTOUCHED], ["w0"]],
    ["any number of new objects", Array.from({ length: 5 }, () => UNTOUCHED), ["w0", "w1", "w2", "w3", "w4"]],
    ["a new object while the operator handles others", [UNTOUCHED, reconciled("1h")], []],
    ["a missed run", [LATE], ["w0"]],
    ["two missed runs", [LATE, LATE], [OPERATOR]],
    ["two missed runs while the operator handles others", [LATE, LATE, reconciled("1m")], ["w0", "w1"]],
    ["a missed run and an edit that may still be handled", [LATE, changed("3m10s")], ["w0"]],
    ["a missed run and an edit that is late", [LATE, changed("4m")], [OPERATOR]],
    ["a late edit while the operator handles others", [LATE, changed("4m"), reconciled("1m")], ["w0"]],
    ["an ignored edit", [changed("20m"), reconciled("1m")], [OPERATOR]],
    ["an ignored edit and a new object", [changed("20m"), UNTOUCHED], [OPERATOR]],
    ["a silenced edit and a new object", [{ ...changed("20m"), ...SILENCED }, UNTOUCHED], ["w1"]],
    ["an ignored edit and stuck work", [changed("20m"), STUCK], ["w1", OPERATOR]],
    ["a deletion", [DELETED], ["w0"]],
    ["a deletion of something that's in use", [deleted("3h", "example.com/in-use")], []],
    [
      "stuck work and many protected objects",
      [STUCK, ...Array.from({ length: 4 }, () => deleted("3h", "example.com/in-use"))],
      ["w0"],
    ],
    [
      "a new object, while most others fail alike",
      [UNTOUCHED, ...Array.from({ length: 6 }, () => FAILED)],
      ["w0", OPERATOR],
    ],
    ["a paused object", [{ ...STUCK, spec: { suspend: true } }], []],
  ])("%s alerts for %j", async (_, shapes, alerts) => {
    expect(await alertsOf(...widgets(...shapes), ...healthy(4), ...widgetOperator())).toEqual(alerts);
  });
});

describe("a frozen operator", () => {
  const gadget = maker("example.com/v1", "Gadget", { status: READY });

  it("is blamed for two overdue objects of different types, unless it has handled something since", async () => {
    const items = [widget("w0", LATE), gadget("g0", LATE), ...widgetOperator()];
    expect(await alertsOf(...items)).toEqual([OPERATOR]);
    const other = maker("example.com/v1", "Gizmo")("newer", reconciled("1m"));
    expect(await alertsOf(...items, other)).toEqual(["g0", "w0"]);
  });

  it("is blamed for work that outlasts its timeout, even if its profile doesn't name that", async () => {
    const items = [...widgets(...[1, 2].map(() => ({ ...STUCK, spec: { timeout: "30s" } }))), ...healthy(4)];
    const report = await reportOf([...items, ...widgetOperator()], [{ group: "example.com", resource: "*" }]);
    expect(report.controllers.filter(hasProblem)).toMatchObject([{ status: "warning" }]);
    expect(report.failingObjects.filter((one) => !one.isOperatorProblem)).toEqual([]);
  });
});

describe("a stopped operator", () => {
  it.each([
    ["150m", [OPERATOR]],
    ["1h", ["w0", OPERATOR]],
  ])("only covers work that wasn't overdue when it stopped %s ago", async (stopped, alerts) => {
    expect(await alertsOf(...widgets(STUCK), ...healthy(4), ...widgetOperator(stopped))).toEqual(alerts);
  });

  it("is critical for a new object, although an ignored edit is silenced", async () => {
    const items = widgets({ ...changed("20m"), ...SILENCED }, UNTOUCHED);
    const { controllers } = await reportOf([...items, ...widgetOperator("1h")]);
    expect(controllers.filter(hasProblem)).toMatchObject([{ status: "critical" }]);
  });
});

describe("a silenced object", () => {
  it("doesn't hide one of another type", async () => {
    const gadget = maker("example.com/v1", "Gadget", { status: READY })("g0", LATE);
    const items = [...widgets({ ...changed("20m"), ...SILENCED }, reconciled("1m")), gadget];
    expect(await alertsOf(...items, ...widgetOperator())).toEqual(["g0"]);
  });
});

describe("a new object", () => {
  const items = [...widgets(UNTOUCHED), ...healthy(1)];

  it("is listed as info while the operator handles others", async () => {
    const { failingObjects } = await reportOf([...items, widget("newer", reconciled("1h")), ...widgetOperator()]);
    expect(failingObjects).toMatchObject([{ name: "w0", namespace: "shop", reason: "NeverReconciled", state: "info" }]);
  });

  it("is its operator's problem if that has stopped, and nobody's if it's scaled to zero", async () => {
    expect(await alertsOf(...items, ...widgetOperator("1h"))).toEqual([OPERATOR]);
    expect(await alertsOf(...items, deployment(OPERATOR, { replicas: 0 }), ...operator().slice(1))).toEqual([]);
  });

  it.each([
    [1, ["c0"]],
    [2, ["cert-manager"]],
  ])("of a type with a profile, %i in all, alerts for %j", async (length, alerts) => {
    const created = Array.from({ length }, (_, index) => certificate(`c${index}`, UNTOUCHED));
    expect(await alertsOf(...created, certificate("old"), ...certManager())).toEqual(alerts);
  });

  it.each([
    [forbidden(), "warning"],
    ["the size is not supported", "info"],
  ])("with the error %j in the log gives the operator %s", async (error, status) => {
    const log = logOf(["1m", `[ERROR] [shop/w0] Handler 'create' failed temporarily: ${error}`]);
    expect((await inspected([...items, ...operator(), pod()], { log })).status).toBe(status);
  });

  it.each([
    [5_000, "silent", "warning"],
    [5_000, "held", "info"],
    [0, "silent", "info"],
  ])("beside a queue of %i, with the pattern %s, gives the operator %s", (depth, pattern, severity) => {
    const type = { ...WIDGETS, policy: { isBuiltIn: false } };
    const assessment = { severity: "warning", pattern, due: [wait("shop/a", "3h"), wait("shop/b", "3h")] };
    const given = {
      objects: { waits: { type, stats: { mayBeWork: () => false } } },
      row: { program: OPERATOR, process: processOf() },
      assessment,
    };
    const targets = [{ name: OPERATOR, caches: [], queues: [{ name: "widget", depth, longestRunningSeconds: 0 }] }];
    expect(rateWaits(given, contextOf({ targets })).severity).toBe(severity);
  });

  it("doesn't make us suspect the operator's watch", async () => {
    const row = await inspected([...items, ...operator(), pod()], { log: logOf() });
    expect([row.finding?.cause, row.why]).toEqual([null, expect.not.stringContaining("watch")]);
  });

  it.each(["no-answer", "object-failing"])("can be silenced with %s", async (check) => {
    const metadata = { annotations: { [annotationNames.silence]: `${check}=${ahead("1h")}` } };
    expect(await alertsOf(...widgets({ ...UNTOUCHED, metadata }), ...healthy(1), ...widgetOperator())).toEqual([]);
  });
});

const owned = (kind: string, owner: string, status: object) => {
  const name = owner === "Widget" ? "w0" : owner.toLowerCase();
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: owner, name, uid: `${owner}-${name}` }];
  return maker("example.com/v1", kind)(kind.toLowerCase(), { written: "1m", status, metadata: { ownerReferences } });
};

describe("a stuck object", () => {
  const order = owned("Order", "Widget", { state: "pending", reason: "ordered" });
  const OWN = "No progress on this Widget since 09:00:01 UTC, in Ready=False: no cluster";

  it.each([
    ["owns nothing", [], ""],
    [
      "owns something that says why",
      [order, owned("Challenge", "Order", { state: "expired", reason: "got 404" })],
      ". Challenge shop/challenge, which it owns, says: got 404",
    ],
    [
      "owns something that fails",
      [owned("Order", "Widget", { error: "denied" }), owned("Challenge", "Order", { reason: "waiting" })],
      ". Order shop/order, which it owns, says: denied",
    ],
    [
      "only owns what is ready or has ended",
      [
        owned("Order", "Widget", { ...READY, message: "fine" }),
        owned("Backup", "Widget", { phase: "Failed", finishedAt: ago("1h") }),
      ],
      "",
    ],
  ])("has its own message if it %s", async (_, children, more) => {
    const { failingObjects } = await reportOf([...widgets(STUCK), ...healthy(1), ...children, ...widgetOperator()]);
    expect(failingObjects.find(({ name }) => name === "w0")?.message).toBe(OWN + more);
  });

  it("says what it waits for if its failure has no message", async () => {
    const annotations = { "kopf.zalando.org/create": JSON.stringify({ delayed: ago("3h") }) };
    const { failingObjects } = await reportOf([...widgets({ metadata: { annotations } }), ...widgetOperator()]);
    expect(failingObjects).toMatchObject([{ reason: "RunOverdue", state: "warning" }]);
  });

  it("keeps its own reason if it also reports a failure", async () => {
    const status = {
      ...LATE.status,
      conditions: [condition("Ready", "True"), condition("Saved", "False", "3h", "UploadFailed")],
    };
    const { failingObjects } = await reportOf([...widgets({ status }), ...widgetOperator()]);
    expect(failingObjects).toMatchObject([{ reason: "UploadFailed", state: "warning" }]);
  });
});

const commandsFor = async (shape: Shape, ...more: readonly object[]) =>
  (await reportOf([...widgets(shape, shape), ...more])).failingObjects[0]?.next.flatMap(({ command }) => command ?? []);

describe("a finalizer", () => {
  const DESCRIBE = "kubectl -n shop describe widgets.example.com w0";

  it.each(["72h", "4h"])("gets a remedy if its operator, last seen %s ago, is gone", async (written) => {
    expect(await commandsFor({ ...deleted("3h", "other.io/keep", "example.com/cleanup"), written })).toEqual([
      DESCRIBE,
      `kubectl -n shop patch widgets.example.com w0 --type=json -p '[{"op":"test","path":"/metadata/finalizers/1","value":"example.com/cleanup"},{"op":"remove","path":"/metadata/finalizers/1"}]'`,
    ]);
  });

  it("alerts even if an ignored edit counts against an operator that can't be found", async () => {
    expect(await alertsOf(...widgets(DELETED, changed("20m")))).toEqual(["example.com", "w0"]);
  });

  it("gets none if its operator is running, or if it's someone else's", async () => {
    expect(await commandsFor({ ...DELETED, written: "2h" }, ...widgetOperator())).toEqual([DESCRIBE]);
    expect(await commandsFor(deleted("3h", "other.io/keep"))).toEqual([DESCRIBE]);
  });
});
