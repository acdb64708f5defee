import { describe, expect, it } from "vitest";
import { frameworks, type Profile } from "../../../src/cluster/profiles/index.ts";
import {
  ago,
  reconciled,
  reportOf,
  changed,
  condition,
  deleted,
  flux,
  kustomization,
  READY,
  type Shape,
  widget,
  widgetOperator,
} from "../small-dumps.ts";

/** That of the worst row. */
async function statusOf(items: readonly object[], profiles?: readonly Profile[]): Promise<string | undefined> {
  return (await reportOf(items, profiles)).controllers[0]?.status;
}

const NAMES = ["a", "b", "c"];

describe("a type that is known only from conventions", () => {
  describe.each<[string, Shape]>([
    ["changes", changed("20m")],
    ["new objects", { created: "20m", status: undefined }],
    ["deletions", deleted("40m", "example.com/cleanup")],
    ["overdue runs", { status: { ...READY, nextScheduleTime: ago("20m") } }],
  ])("with three %s", (what, shape) => {
    it.each([
      ["2s", what === "new objects" ? "info" : "warning"],
      ["1h", "critical"],
    ])("and a Lease that was renewed %s ago is %s", async (renewed, status) => {
      const objects = NAMES.map((name) => widget(name, shape));
      expect(await statusOf([...objects, widget("healthy"), ...widgetOperator(renewed)])).toBe(status);
    });
  });
});

describe("a controller with a built-in profile", () => {
  it.each([
    [1, "2s", "warning"],
    [2, "2s", "critical"],
    [1, "1h", "critical"],
  ])("with %i changes and a Lease that was renewed %s ago is %s", async (count, renewed, status) => {
    const objects = NAMES.slice(0, count).map((name) => kustomization(name, changed("20m")));
    expect(await statusOf([...objects, ...flux("kustomize-controller", renewed)])).toBe(status);
  });

  describe.each<[string, (since: string) => Shape]>([
    ["a reconcile", reconciled],
    [
      "a failure condition",
      (since) => ({
        ...changed(since),
        written: since,
        status: { ...READY, conditions: [condition("Ready", "False", since, "BuildFailed")] },
      }),
    ],
    [
      "a finalizer",
      (since) => {
        const managedFields = [
          { manager: "kubectl", time: ago(since), fieldsV1: { "f:spec": {} } },
          { manager: "kustomize-controller", time: ago(since), fieldsV1: { "f:metadata": { "f:finalizers": {} } } },
        ];
        return { created: since, status: undefined, metadata: { finalizers: ["finalizers.fluxcd.io"], managedFields } };
      },
    ],
  ])("that is silent about two changes for 20m, and has given another object %s", (_, signOfLife) => {
    it.each([
      ["30m", "critical"],
      ["1m", "warning"],
    ])("%s ago, is %s", async (since, status) => {
      const objects = ["a", "b"].map((name) => kustomization(name, changed("20m")));
      const other = kustomization("c", signOfLife(since));
      expect(await statusOf([...objects, other, ...flux("kustomize-controller")])).toBe(status);
    });
  });
});

describe("a user's own profile", () => {
  const names = { group: "example.com", resource: "widgets", workload: "widget-operator" };

  it.each([
    [true, 2, "2s", "critical"],
    [false, 2, "2s", "warning"],
    [true, 1, "2s", "warning"],
    [true, 2, "1h", "critical"],
    [false, 2, "1h", "critical"],
    [true, 1, "1h", "critical"],
  ])(
    "with tested: %s, %i changes and a Lease that was renewed %s ago is %s",
    async (tested, count, renewed, status) => {
      const objects = NAMES.slice(0, count).map((name) => widget(name, changed("20m")));
      const profile = { ...names, acknowledges: ["status.observedGeneration"], tested };
      expect(await statusOf([...objects, ...widgetOperator(renewed)], [profile])).toBe(status);
    },
  );

  it.each([
    [true, 2, "critical"],
    [true, 1, "warning"],
    [false, 2, "warning"],
  ])("with like: kopf %s and %i changes is %s", async (isLikeKopf, count, status) => {
    const metadata = { annotations: { "kopf.zalando.org/last-handled-configuration": '{"spec":{"size":1}}' } };
    const shape = { ...changed("40m"), metadata, spec: { size: 2 }, status: undefined };
    const objects = NAMES.slice(0, count).map((name) => widget(name, shape));
    const profile = { ...(isLikeKopf && frameworks.kopf), ...names };
    expect(await statusOf([...objects, ...widgetOperator()], [profile])).toBe(status);
  });

  it.each<[string, Shape, string]>([
    ["changes", changed("20m"), "critical"],
    ["overdue runs that it does not name", { status: { ...READY, nextScheduleTime: ago("20m") } }, "warning"],
    [
      "requests that it does not name",
      { metadata: { annotations: { "reconcile.example.com/requestedAt": "now" } }, changed: "20m" },
      "warning",
    ],
    [
      "objects in progress",
      { written: "2h", status: { ...READY, conditions: [condition("Reconciling", "True", "2h")] } },
      "warning",
    ],
  ])("that is tested, with three %s", async (_, shape, status) => {
    const profile = { ...names, acknowledges: ["status.observedGeneration"], tested: true };
    expect(await statusOf([...NAMES.map((name) => widget(name, shape)), ...widgetOperator()], [profile])).toBe(status);
  });
});

const inPhase = (phase: string): Shape => ({ status: { observedGeneration: 1, phase } });

describe("a phase that sounds like work", () => {
  const own = {
    group: "example.com",
    resource: "widgets",
    acknowledges: ["status.observedGeneration"],
    tested: true,
    workload: "widget*",
  };
  const objects = NAMES.map((name) => widget(name, { ...changed("20m"), written: "30m", ...inPhase("Applying") }));

  it.each<[string, Profile, boolean]>([
    ["does not name it", own, true],
    ["names it", { ...own, working: ["status.phase=Applying"] }, false],
  ])("with a user's profile that %s: changes are overdue: %s", async (_, profile, isOverdue) => {
    const all = [...objects, widget("done", inPhase("Ready")), ...widgetOperator("2s")];
    expect((await statusOf(all, [profile])) === "critical").toBe(isOverdue);
  });
});
