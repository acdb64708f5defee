import { describe, expect, it } from "vitest";
import {
  ago,
  ahead,
  reconciled,
  reportOf,
  changed,
  condition,
  deleted,
  lease,
  maker,
  QUIET,
  READY,
  type Shape,
  verdictIn,
  verdictOf,
  widget,
  widgetOperator,
  WIDGETS,
} from "../../controllers/small-dumps.ts";

const BEHIND = "warning ChangeNotAcknowledged";
const UNTOUCHED = "warning NeverReconciled";
const DELETION = "warning DeletionWaiting";
const WORK = "warning WorkOverdue";

/** The operator leads, and has another object that is healthy. */
const among = (...objects: readonly object[]): readonly object[] => [
  ...objects,
  widget("healthy"),
  ...widgetOperator(),
];
const verdictOn = (shape: Shape): Promise<string> => verdictOf(among(widget("a", shape)));

const annotated = (key: string, value: string): Shape => ({ metadata: { annotations: { [key]: value } } });
const withCondition = (type: string, status: string): Shape => ({
  status: { ...READY, conditions: [condition(type, status)] },
});
const observed = (observedGeneration: unknown): Shape => ({ ...reconciled("20m"), status: { observedGeneration } });

describe("a generation", () => {
  describe.each<[string, (seen: number) => object]>([
    ["observedGeneration", (seen) => ({ observedGeneration: seen })],
    ["observedGeneration, as a string", (seen) => ({ observedGeneration: String(seen) })],
    ["lastReconciledGeneration", (seen) => ({ lastReconciledGeneration: seen })],
    ["a condition", (seen) => ({ conditions: [{ ...condition("Ready", "True"), observedGeneration: seen }] })],
    ["a part of the status", (seen) => ({ sync: { observedGeneration: seen } })],
    ["a condition of a parent", (seen) => ({ parents: [{ conditions: [{ observedGeneration: seen }] }] })],
    ["the status, next to that of a child", (seen) => ({ observedGeneration: seen, child: { observedGeneration: 2 } })],
  ])("in %s", (_, statusOf) => {
    it.each([
      [1, BEHIND],
      [2, QUIET],
    ])("that is %i of 2: %s", async (seen, verdict) => {
      expect(await verdictOn({ ...changed("20m"), status: statusOf(seen) })).toBe(verdict);
    });
  });

  it.each([
    ["1s", BEHIND],
    ["10m", QUIET],
  ])("that is behind for 15m, if the siblings took %s: %s", async (took, verdict) => {
    const siblings = ["71h", "50h", "30h"].map((at) => widget(`of-${at}`, { created: `${at}${took}`, written: at }));
    expect(await verdictOf(among(widget("a", changed("15m")), ...siblings))).toBe(verdict);
  });
});

describe("an object that was never touched", () => {
  const untouched: Shape = { created: "20m", status: undefined };

  it.each([
    ["no status, next to a sibling with one", undefined, READY, UNTOUCHED],
    ["a status, like its sibling", READY, READY, QUIET],
    ["no status, like its sibling", undefined, undefined, QUIET],
  ])("with %s", async (_, status, ofSibling, verdict) => {
    const objects = [widget("a", { ...untouched, status }), widget("b", { status: ofSibling })];
    expect(await verdictOf([...objects, ...widgetOperator()])).toBe(verdict);
  });

  it.each([
    [{ observedGeneration: -1 }, UNTOUCHED],
    [{ phase: "Pending" }, UNTOUCHED],
    [{ conditions: [{ type: "Ready", status: "Unknown", lastTransitionTime: "1970-01-01T00:00:00Z" }] }, UNTOUCHED],
    [{ phase: "Running" }, QUIET],
  ])("with the status %j, which no manager owns: %s", async (status, verdict) => {
    expect(await verdictOn({ ...untouched, status, metadata: { managedFields: [] } })).toBe(verdict);
  });

  it.each([
    ["30m", UNTOUCHED],
    ["10m", "info NeverReconciled"],
  ])("for 20m, next to a sibling that was reconciled %s ago: %s", async (created, verdict) => {
    expect(await verdictOf(among(widget("a", untouched), widget("b", { created })))).toBe(verdict);
  });
});

describe("a deletion", () => {
  it.each([
    ["example.com/cleanup", "29m", QUIET],
    ["example.com/cleanup", "33m", DELETION],
    ["backup.vendor.io/snapshot", "59m", QUIET],
    ["backup.vendor.io/snapshot", "63m", DELETION],
    ["vendor.io/in-use", "59m", QUIET],
    ["vendor.io/in-use", "63m", "info DeletionWaiting"],
    ["vendor.io/widget-protection", "63m", "info DeletionWaiting"],
    ["example.com/cleanup", "5h", DELETION],
    ["example.com/widget-protection", "5h", "info DeletionWaiting"],
  ])("that has waited for %s for %s: %s", async (finalizer, since, verdict) => {
    const report = await reportOf(among(widget("a", deleted(since, finalizer))));
    expect(verdictIn(report)).toBe(verdict);
    const named = report.controllers.filter(({ why }) => why.includes(`finalizer ${finalizer}`));
    expect(named).toHaveLength(verdict === QUIET ? 0 : 1);
  });

  it.each([
    [["foregroundDeletion"], "garbage-collector"],
    [["orphan"], "garbage-collector"],
    [["foregroundDeletion", "example.com/cleanup"], "widget-operator"],
  ])("that waits for %j is in the row of %s", async (finalizers, name) => {
    const manager = lease("kube-system/kube-controller-manager", "node_1", "2s");
    const { controllers } = await reportOf(among(widget("a", deleted("2h", ...finalizers)), manager));
    expect(controllers.filter(({ finding }) => finding)).toMatchObject([
      { name, status: "info", finding: { reason: "DeletionWaiting" } },
    ]);
  });

  it.each([
    ["2h", DELETION],
    ["5m", QUIET],
  ])("that has waited for the garbage collector for %s: %s", async (since, verdict) => {
    expect(await verdictOn(deleted(since, "foregroundDeletion"))).toBe(verdict);
  });
});

describe("work in progress", () => {
  describe.each(["phase", "state"])("in status.%s", (key) => {
    it.each([
      ["Provisioning", "2h", WORK],
      ["Provisioning", "30m", QUIET],
      ["Running", "2h", QUIET],
    ])("%s for %s: %s", async (phase, written, verdict) => {
      expect(await verdictOn({ written, status: { observedGeneration: 1, [key]: phase } })).toBe(verdict);
    });
  });

  it.each([
    ["Running", WORK],
    ["Reconciling", QUIET],
  ])("in the phase Reconciling, next to a sibling in %s: %s", async (phase, verdict) => {
    const objects = [widget("a", { status: { phase: "Reconciling" } }), widget("b", { status: { phase } })];
    expect(await verdictOf([...objects, ...widgetOperator()])).toBe(verdict);
  });

  it.each([
    ["3h", WORK],
    ["1h", QUIET],
  ])("in a condition that was appended 2h ago, with Ready appended %s ago: %s", async (ready, verdict) => {
    const conditions = [condition("Creating", "True", "2h"), condition("Ready", "True", ready)];
    expect(await verdictOn({ written: "90m", status: { ...READY, conditions } })).toBe(verdict);
  });

  it.each([
    ["ReplicaSetUpdated", WORK],
    ["NewReplicaSetAvailable", QUIET],
  ])("in Progressing=True with the reason %s: %s", async (reason, verdict) => {
    const conditions = [condition("Progressing", "True", "2h", reason)];
    expect(await verdictOn({ written: "2h", status: { ...READY, conditions } })).toBe(verdict);
  });
});

describe("a promised run", () => {
  const OVERDUE = "warning RunOverdue";

  it.each([
    ["nextScheduleTime", ago("20m"), OVERDUE],
    ["nextScheduleTime", ago("1m"), QUIET],
    ["nextScheduleTime", ahead("20m"), QUIET],
    ["nextScheduleTime", "0001-01-01T00:00:00Z", QUIET],
    ["nextRotationTime", ago("20m"), OVERDUE],
    ["nextReconcileAt", ago("20m"), OVERDUE],
    ["lastScheduleTime", ago("20m"), QUIET],
  ])("with %s %s: %s", async (key, time, verdict) => {
    expect(await verdictOn({ status: { ...READY, [key]: time } })).toBe(verdict);
  });

  it.each([
    ["30m", OVERDUE],
    ["15m", QUIET],
  ])("that was due 20m ago, in a status that was written %s ago: %s", async (written, verdict) => {
    expect(await verdictOn({ written, status: { ...READY, nextScheduleTime: ago("20m") } })).toBe(verdict);
  });
});

describe("a fault in one part of an object", () => {
  const conditions = [condition("LastBackupSucceeded", "False", "3h", "BackupFailed")];

  it.each<[string, Shape, string]>([
    ["an ignored change", { ...changed("20m"), status: { observedGeneration: 1, conditions } }, BEHIND],
    [
      "a missed run",
      { status: { observedGeneration: 1, conditions, nextScheduleTime: ago("20m") } },
      "warning RunOverdue",
    ],
    ["overdue work", { written: "2h", status: { observedGeneration: 1, conditions, phase: "Provisioning" } }, WORK],
    ["nothing else", { status: { observedGeneration: 1, conditions } }, QUIET],
  ])("with %s", async (_, shape, verdict) => {
    expect(await verdictOn(shape)).toBe(verdict);
  });
});

describe("a requested reconcile", () => {
  it.each([
    ["20m", "first", "warning RequestNotHandled"],
    ["20m", undefined, "warning RequestNotHandled"],
    ["20m", "second", QUIET],
    ["1m", "first", QUIET],
  ])("named second, from %s ago, if the status has handled %s: %s", async (since, handled, verdict) => {
    const metadata = { annotations: { "reconcile.example.com/requestedAt": "second" } };
    const status = { ...READY, lastHandledReconcileAt: handled };
    expect(await verdictOn({ changed: since, metadata, status })).toBe(verdict);
  });
});

describe("a change of a paused object", () => {
  it.each<[Shape, Shape]>([
    [{ spec: { paused: true } }, { spec: { paused: false } }],
    [{ spec: { suspend: true } }, { spec: { suspend: false } }],
    [{ spec: { runPolicy: { suspend: true } } }, { spec: { runPolicy: { suspend: false } } }],
    [{ spec: { managementState: "Unmanaged" } }, { spec: { managementState: "Managed" } }],
    [annotated("example.com/paused", "true"), annotated("example.com/paused", "false")],
    [annotated("example.com/paused", ""), annotated("example.com/owner", "")],
    [annotated("example.com/skip-reconcile", "true"), annotated("example.com/skip-reconcile", "false")],
    [annotated("example.com/reconcile", "disabled"), annotated("example.com/reconcile", "enabled")],
    [annotated("example.com/managed", "false"), annotated("example.com/managed", "true")],
    [{ metadata: { labels: { "example.com/paused": "true" } } }, { metadata: { labels: { paused: "true" } } }],
    [annotated("example.com/paused", "true"), annotated("autoscaling.keda.sh/paused", "true")],
    [withCondition("ReconciliationPaused", "True"), withCondition("ReconciliationPaused", "False")],
    [withCondition("Suspended", "True"), withCondition("NotSuspended", "True")],
  ])("does not wait with %j, but with %j", async (paused, active) => {
    expect(await verdictOn({ ...changed("20m"), ...paused })).toBe(QUIET);
    expect(await verdictOn({ ...changed("20m"), ...active })).toBe(BEHIND);
  });
});

describe("a group below k8s.io", () => {
  it.each([
    ["gateway.networking.k8s.io", UNTOUCHED],
    ["snapshot.storage.k8s.io", UNTOUCHED],
    ["infrastructure.cluster.x-k8s.io", UNTOUCHED],
    ["networking.k8s.io", QUIET],
  ])("%s, with an object that has an empty status: %s", async (group, verdict) => {
    const thing = maker(`${group}/v1`, "Thing", { status: READY });
    const empty = thing("a", { created: "20m", status: {}, metadata: { managedFields: [] } });
    expect(await verdictOf([empty, thing("b")])).toBe(verdict);
  });

  it.each([
    ["gateway.networking.k8s.io", WORK],
    ["resource.k8s.io", QUIET],
  ])("%s, with an object that stays in a phase: %s", async (group, verdict) => {
    const thing = maker(`${group}/v1`, "Thing", { status: READY });
    const busy = thing("a", { written: "2h", status: { phase: "Provisioning" } });
    expect(await verdictOf([busy, thing("b")])).toBe(verdict);
  });
});

describe("a type with bad input", () => {
  const gadget = maker("vendor.io/v1", "Gadget", { status: READY });
  const noWrites = { metadata: { managedFields: undefined } };
  const busy = { status: { observedGeneration: 1, conditions: [{ type: "Reconciling", status: "True" }] } };

  it.each<[string, Shape, string | undefined]>([
    ["a number in observedGeneration", observed(2), undefined],
    ["a hash in observedGeneration", observed("7d9f8c6b5"), "no-convention"],
    ["a hash of digits in observedGeneration", observed("5867449576"), "no-convention"],
    ["a hash that starts with a small number in observedGeneration", observed("1f8c6b5"), "no-convention"],
    ["a text in observedGeneration", observed("up to date"), "no-convention"],
    ["a map in observedGeneration", observed({ value: 1 }), "no-convention"],
    ["a change with a time", changed("1m"), undefined],
    ["a change without a time", { ...changed("1m"), ...noWrites }, "no-times"],
    ["work with a time", { ...busy, written: "1m" }, undefined],
    ["work without a time", { ...busy, ...noWrites }, "no-times"],
  ])("such as %s", async (_, shape, reason) => {
    const report = await reportOf([widget("a", shape), gadget("a", changed("20m")), ...widgetOperator()]);
    expect(report.unchecked.find(({ type }) => type === WIDGETS)?.reason).toBe(reason);
    expect(report.checked.includes(WIDGETS)).toBe(reason === undefined);
    // The other type is still checked.
    expect(report.controllers.filter(({ finding }) => finding)).toMatchObject([
      { resources: ["gadgets.vendor.io"], status: "warning" },
    ]);
  });
});
