// Each rule has an object that waits, and its healthy case, which differs in one thing.
import { describe, expect, it } from "vitest";
import { rules } from "../../../../src/cluster/profiles/index.ts";
import {
  severityIn,
  ago,
  ahead,
  reportOf,
  changed,
  condition,
  deleted,
  deployment,
  READY,
  type Shape,
  widget,
  widgetOperator,
  widgetRow,
  workloadOf,
} from "../../../controllers/small-dumps.ts";

interface Case {
  readonly waits: Shape;
  readonly healthy: Shape;
  readonly message: RegExp;
  /** The other objects of the type. Defaults to two that are ready. */
  readonly siblings?: readonly object[];
}

const requested = { metadata: { annotations: { "reconcile.example.com/requestedAt": "now" } }, changed: "20m" };
const failing = { observedGeneration: 1, conditions: [condition("Ready", "False", "72h", "InstallFailed")] };
const working = (since: string): Shape => ({
  written: since,
  status: { ...READY, conditions: [condition("Reconciling", "True", since, "Progressing")] },
});

const unfinished = (status: string): Shape => ({
  ...changed("40m"),
  written: "40m",
  status: { observedGeneration: 1, conditions: [{ ...condition("Ready", status), observedGeneration: 2 }] },
});
const versions = (wanted: string, has: string): Shape => ({ spec: { version: wanted }, status: { version: has } });
const polled = (since: string): Shape => ({
  spec: { interval: "5m" },
  written: since,
  status: { lastPollTime: ago(since) },
});
const owned = (name: string): object =>
  deployment(`web-${name}`, {
    namespace: "shop",
    metadata: {
      ownerReferences: [
        { apiVersion: "example.com/v1", kind: "Widget", name, uid: `Widget-${name}`, controller: true },
      ],
    },
  });
const counting = (replicas: number): Shape => ({ spec: { replicas: 2 }, status: { ...READY, replicas } });
const others = (shape: Shape): object[] => [widget("b", shape), widget("c", shape)];

const CASES: Readonly<Record<string, Case>> = {
  "unanswered-change": {
    waits: changed("20m"),
    healthy: { ...changed("20m"), spec: { paused: true } },
    message: /^No response to a change to Widget shop\/a/,
  },
  "new-object": {
    waits: { created: "20m", status: undefined },
    healthy: { created: "20m" },
    message: /^No response to the creation of Widget shop\/a/,
  },
  "unanswered-deletion": {
    waits: deleted("40m", "example.com/cleanup"),
    healthy: deleted("40m", "example.com/widget-protection"),
    message: /^The deletion of Widget shop\/a has waited .* finalizer example.com\/cleanup/,
  },
  "blocked-deletion": {
    waits: { ...deleted("2h", "example.org/cleanup"), status: { ...READY, observedGeneration: 2 } },
    healthy: { ...deleted("2h", "example.org/in-use"), status: { ...READY, observedGeneration: 2 } },
    message: /^The deletion of Widget shop\/a has waited .* finalizer example.org\/cleanup/,
  },
  "overdue-run": {
    waits: { status: { ...READY, nextRunTime: ago("20m") } },
    healthy: { status: { ...READY, nextRunTime: ahead("20m") } },
    message: /^No run of Widget shop\/a/,
  },
  "unhandled-request": {
    waits: requested,
    healthy: { ...requested, status: { ...READY, lastHandledReconcileAt: "now" } },
    message: /^No response to the request for Widget shop\/a/,
  },
  "overdue-work": { waits: working("2h"), healthy: working("20m"), message: /^No progress on Widget shop\/a/ },
  "change-while-failing": {
    waits: { ...changed("2h"), status: failing },
    healthy: { ...changed("2h"), written: "2h", status: failing },
    message: /^No response to a change to Widget shop\/a, which was failing/,
  },
  "unfinished-reconcile": {
    waits: unfinished("True"),
    healthy: unfinished("False"),
    message: /^The change to Widget shop\/a has not been reconciled successfully/,
  },
  "outdated-copy": {
    waits: { ...changed("1h"), ...versions("2.0", "1.0") },
    healthy: { ...changed("1h"), ...versions("2.0", "2.0.3") },
    siblings: others(versions("1.0", "1.0")),
    message: /^The status.version of Widget shop\/a has differed from the spec/,
  },
  "outdated-count": {
    waits: counting(1),
    healthy: { ...counting(1), written: "7m" },
    siblings: [...others(counting(2)), workloadOf("a", { written: "8m" })],
    message:
      /^The status of Widget shop\/a has been outdated .* \(status.replicas is 1, but its workload has 2 ready\)/,
  },
  "stale-time": {
    waits: polled("2h"),
    healthy: polled("12m"),
    siblings: others(polled("2m")),
    message: /^A new status.lastPollTime of Widget shop\/a has been due/,
  },
  "no-children": {
    waits: { created: "1h", status: undefined },
    healthy: { created: "100h", status: undefined },
    siblings: [...others({ status: undefined }), owned("b"), owned("c")],
    message: /^No workload was created for Widget shop\/a/,
  },
};

async function warningAbout(shape: Shape, siblings: readonly object[] = others({})): Promise<string | undefined> {
  const report = await reportOf([widget("a", shape), ...siblings, ...widgetOperator()]);
  const row = widgetRow(report);
  return severityIn(report, row) === "warning" ? row?.why : undefined;
}

describe.each(rules.map(({ name }) => name))("the rule %s", (name) => {
  it("reports an object that waits", async () => {
    const { waits, message, siblings } = CASES[name] as Case;
    expect(await warningAbout(waits, siblings)).toMatch(message);
  });

  it("is quiet about its healthy case", async () => {
    const { healthy, siblings } = CASES[name] as Case;
    expect(await warningAbout(healthy, siblings)).toBeUndefined();
  });
});

describe.each(["controller", "controllerName", "managedBy"])("a new object with spec.%s", (field) => {
  const naming = (name: string): Shape => ({ spec: { [field]: name } });
  const newObject = { ...naming("blue"), created: "20m", status: undefined };

  it("waits if that controller has reconciled other objects", async () => {
    expect(await warningAbout(newObject, others(naming("blue")))).toMatch(/^No response to the creation/);
  });

  it.each([
    ["name another one", naming("green")],
    ["name none", {}],
  ])("is only listed, also with a second one, if the reconciled objects %s", async (_, shape) => {
    const waiting = [widget("a", newObject), widget("d", newObject)];
    const row = widgetRow(await reportOf([...waiting, ...others(shape), ...widgetOperator()]));
    expect(row).toMatchObject({ status: "info", waitingObjects: [{ name: "a" }, { name: "d" }] });
  });
});
