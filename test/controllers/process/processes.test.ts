import { describe, expect, it } from "vitest";
import {
  reconciled,
  reportOf,
  certificate,
  changed,
  deployment,
  flux,
  kustomization,
  lease,
  maker,
  podOf,
  program,
  QUIET,
  verdictIn,
  verdictOf,
  widget,
  widgetOperator,
  WIDGETS,
} from "../small-dumps.ts";

const NO_LEADER = "warning NoLeader (no-leader)";

describe.each([
  {
    title: "a Lease with the domain of the group",
    object: widget("a"),
    type: WIDGETS,
    workload: "platform",
    key: "ops/86f835c3.example.com",
  },
  {
    title: "a Deployment with the prefix of a Helm release",
    object: widget("a"),
    type: WIDGETS,
    workload: "prod-widget-operator",
    key: "ops/86f835c3.vendor.io",
  },
  {
    title: "a Lease in another namespace",
    object: widget("a"),
    type: WIDGETS,
    workload: "widget-operator",
    key: "kube-system/86f835c3.vendor.io",
  },
  {
    title: "the field manager",
    object: widget("a", { manager: "sprocketd" }),
    type: WIDGETS,
    workload: "prod-sprocketd",
    key: "ops/86f835c3.vendor.io",
  },
  {
    title: "the Lease of Flux, with a renamed Deployment",
    object: kustomization("a"),
    type: "kustomizations.kustomize.toolkit.fluxcd.io",
    workload: "gitops",
    key: "ops/kustomize-controller-leader-election",
  },
  {
    title: "the Lease of cert-manager in kube-system, with a renamed Deployment",
    object: certificate("a"),
    type: "certificates.cert-manager.io",
    workload: "tls",
    key: "kube-system/cert-manager-controller",
    holder: "tls-6f8d9c7b5-x2x4z-external-cert-manager-controller",
  },
])("a process that is found by $title", ({ object, type, workload, key, holder = podOf(workload) }) => {
  it.each([
    ["10m", NO_LEADER],
    ["2s", QUIET],
  ])("and was last renewed %s ago: %s", async (renewed, verdict) => {
    const report = await reportOf([object, deployment(workload), lease(key, holder, renewed)]);
    expect(verdictIn(report)).toBe(verdict);
    expect(report.controllers.find(({ resources }) => resources.includes(type))?.evidence).toEqual(
      expect.arrayContaining([expect.stringContaining(`Lease ${key} `), `Deployment ops/${workload} wants 1 pod`]),
    );
  });
});

describe("a process without a leader", () => {
  it.each([
    ["sprocketd", [WIDGETS]],
    ["gearbox", []],
  ])("named sprocketd has, if %s writes the status, the types %j", async (manager, resources) => {
    const items = [widget("a", { manager }), ...program("sprocketd", "86f835c3.vendor.io", "10m")];
    const { controllers } = await reportOf(items);
    expect(controllers.filter(({ finding }) => finding)).toMatchObject([{ name: "sprocketd", resources }]);
  });

  it.each([
    ["2s", "ok"],
    ["1m", "pending"],
    ["10m", "warning"],
  ])("that has reconciled within the hour, and was last renewed %s ago, is %s", async (renewed, status) => {
    const { controllers } = await reportOf([widget("a", reconciled("20m")), ...widgetOperator(renewed)]);
    expect(controllers.find(({ name }) => name === "widget-operator")).toMatchObject({ status, waiting: 0 });
  });

  it.each([
    ["2s", "ok"],
    ["10m", "critical"],
  ])("that is kube-controller-manager, last renewed %s ago, is %s in each of its rows", async (renewed, status) => {
    const objects = ["Deployment", "StatefulSet", "ReplicaSet"].map((kind) =>
      maker("apps/v1", kind)("a", reconciled("20m")),
    );
    const { controllers } = await reportOf([
      ...objects,
      lease("kube-system/kube-controller-manager", "node_1", renewed),
    ]);
    const statuses = Object.fromEntries(controllers.map((row) => [row.name, row.status]));
    expect(statuses).toMatchObject({ deployment: status, statefulset: status, replicaset: status });
  });

  it.each([
    ["a change that waits", changed("20m"), "critical ChangeNotAcknowledged (no-leader)"],
    ["a new object", { created: "20m", status: undefined }, "critical NeverReconciled (no-leader)"],
    ["a change that it has reconciled", reconciled("20m"), NO_LEADER],
    ["a change of a paused object", { ...changed("20m"), spec: { paused: true } }, NO_LEADER],
  ])("with %s", async (_, shape, verdict) => {
    expect(await verdictOf([widget("a", shape), widget("b"), ...widgetOperator("10m")])).toBe(verdict);
  });

  it.each([
    ["before", "40m", NO_LEADER],
    ["after", "5m", QUIET],
  ])("whose last reconcile came %s its Lease expired", async (_, since, verdict) => {
    expect(await verdictOf([widget("a", reconciled(since)), ...widgetOperator("30m")])).toBe(verdict);
  });
});

describe("an expired Lease", () => {
  describe.each([
    ["an unknown operator", [widget("a")], "widget-operator", "86f835c3.example.com"],
    ["Flux", [kustomization("a")], "kustomize-controller", "kustomize-controller-leader-election"],
    ["a program without objects", [widget("a")], "sprocketd", "86f835c3.vendor.io"],
  ])("of %s", (_, objects, name, leaseName) => {
    it.each([
      ["10m", true, NO_LEADER],
      ["10m", false, QUIET],
      ["48h", true, NO_LEADER],
      ["48h", false, QUIET],
    ])("last renewed %s ago, with its Deployment %s: %s", async (renewed, isInstalled, verdict) => {
      const workload = deployment(isInstalled ? name : "web");
      expect(await verdictOf([...objects, workload, lease(`ops/${leaseName}`, podOf(name), renewed)])).toBe(verdict);
    });
  });

  const shard = "kustomize-controller-shard1";
  const shardLease = (renewed: string): object =>
    lease("ops/kustomize-controller-leader-election-5d41402a", podOf(shard), renewed);

  it.each([
    ["2s", QUIET],
    ["10m", NO_LEADER],
  ])("of a removed shard, next to a main Lease that was renewed %s ago: %s", async (renewed, verdict) => {
    const items = [kustomization("a"), ...flux("kustomize-controller", renewed), shardLease("1h")];
    expect(await verdictOf(items)).toBe(verdict);
  });

  it.each([
    [1, NO_LEADER],
    [0, QUIET],
  ])("of a shard whose Deployment wants %i pods: %s", async (replicas, verdict) => {
    const ofShard = [deployment(shard, { replicas }), shardLease("1h")];
    expect(await verdictOf([kustomization("a"), ...flux("kustomize-controller"), ...ofShard])).toBe(verdict);
  });

  it.each([
    ["2s", QUIET],
    ["10m", NO_LEADER],
  ])("of a program whose other Lease was renewed %s ago: %s", async (renewed, verdict) => {
    const old = lease("ops/widget-operator-lock", podOf("widget-operator"), "1h");
    expect(await verdictOf([widget("a"), ...widgetOperator(renewed), old])).toBe(verdict);
  });
});

describe("a Deployment", () => {
  it.each([
    [0, "a change", changed("20m"), "info ChangeNotAcknowledged (scaled-to-zero)"],
    [1, "a change", changed("20m"), "critical ChangeNotAcknowledged (no-leader)"],
    [0, "no work", {}, QUIET],
    [1, "no work", {}, NO_LEADER],
  ])("that wants %i pods, with an expired Lease and %s", async (replicas, _, shape, verdict) => {
    const expired = lease("ops/86f835c3.example.com", podOf("widget-operator"), "30m");
    expect(await verdictOf([widget("a", shape), deployment("widget-operator", { replicas }), expired])).toBe(verdict);
  });

  it.each([
    [undefined, "no work", {}, QUIET],
    ["1m", "no work", {}, QUIET],
    ["30m", "no work", {}, "warning NotRunning (not-running)"],
    ["30m", "a later reconcile", reconciled("20m"), QUIET],
    ["30m", "a change", changed("20m"), "critical ChangeNotAcknowledged (not-running)"],
    [undefined, "a change", changed("20m"), "warning ChangeNotAcknowledged"],
  ])("without a Lease, whose time without a ready pod is %s, with %s", async (down, _, shape, verdict) => {
    expect(await verdictOf([widget("a", shape), deployment("widget-operator", { down })])).toBe(verdict);
  });

  it.each([
    ["widget-operator", "warning NotRunning (not-running)"],
    ["widget", QUIET],
    ["gadget-operator", QUIET],
  ])("named %s without a ready pod, next to a Widget: %s", async (name, verdict) => {
    expect(await verdictOf([widget("a"), deployment(name, { down: "30m" })])).toBe(verdict);
  });
});
