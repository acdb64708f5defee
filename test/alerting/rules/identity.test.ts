// Which name and which program_id the alerts about a program get. Alertmanager groups by that id.
import { beforeAll, describe, expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { workloadOfPod } from "../../../src/lag/targets/index.ts";
import { stuck } from "../cases/jobs.ts";
import { noAnswer } from "../cases/rivals.ts";
import { type FiredAlert, firedAlerts, type Labels, renderedAlerts, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { series, sidecar } from "../rule-case.ts";
import { firedIn, withLabels } from "../scenarios.ts";

const MINUTES = 45;

it.each([
  ["source-controller-7d9f8b6c55-x2k4p", "source-controller"],
  ["orders-controller-manager-5c7b9d8f-zq8wn", "orders-controller-manager"],
  ["orders-2", "orders"],
  ["shard-1-0", "shard-1"],
  ["cilium-operator-x2k4p", "cilium-operator"],
  // Kubernetes cuts the hash short, so that the name fits.
  [`${"a".repeat(52)}-7d9f8x2k4p`, "a".repeat(52)],
  ["kube-controller-manager-7d9f8b6c55-x2k4p", "kube-controller-manager"],
  ["kube-controller-manager-master-0", "kube-controller-manager"],
  ["kube-scheduler-kind-control-plane", "kube-scheduler"],
  ["kube-vip-ip-10-0-1-23", "kube-vip-ip"],
  ["orders-debug", ""],
])("the pod %s has the workload %j", (name, workload) => {
  expect(workloadOfPod(name) ?? "").toBe(workload);
});

interface Life {
  readonly from?: number;
  readonly until?: number;
  readonly diesAt?: number;
  readonly hangsAt?: number;
  readonly exports?: string;
  readonly labels?: Labels;
}

/** A controller-runtime pod in the job "flux", which holds the lease "WORKLOAD-lock". */
function pod(
  name: string,
  { from = 0, until = Infinity, diesAt = Infinity, hangsAt, exports, labels }: Life = {},
): Series[] {
  const exists = (minute: number): boolean => minute >= from && minute < until;
  const isScraped = (minute: number): boolean => exists(minute) && minute < diesAt;
  const own = [
    series("controller_runtime_max_concurrent_reconciles", { controller: "runner" }, 1, 1),
    series("leader_election_master_status", { name: `${name.split("-")[0]}-lock` }, 1, 1),
    {
      ...series("workqueue_longest_running_processor_seconds", { name: "runner" }, 1_200, 0),
      from: hangsAt ?? Infinity,
    },
    ...(exports ? [series("stalewatch_program_info", { program: exports }, 1, 1)] : []),
  ];
  const up = { ...series("up", {}, 0, 1), from: diesAt, isScraped: exists };
  const all = [up, ...own.map((one) => ({ ...one, isScraped }))];
  return withLabels(all, { namespace: "ops", job: "flux", pod: name, instance: name, ...labels });
}

/** A pod of the StatefulSet "helm" that exports a name of its own. Objects are always waiting for it. */
function shard(index: number, stopsAt: number = Infinity): Series[] {
  const name = `helm-${index}`;
  const work = [
    { ...series("workqueue_work_duration_seconds_count", { name: "runner" }, 0, 9), from: stopsAt },
    series("workqueue_depth", { name: "runner" }, 1, 1),
    { ...series("controller_runtime_reconcile_total", { controller: "runner" }, 0, 9), from: stopsAt },
  ];
  const target = { namespace: "ops", job: "flux", pod: name, instance: name };
  return [...pod(name, { exports: `shard-${index}` }), ...withLabels(work, target)];
}

function expiredLease(namespace: string): Series {
  const labels = { check: "stale-lock", reason: "LeaseNotRenewed", owner_kind: "Lease", owner_name: "helm-lock" };
  return stuck({ ...labels, severity: "critical", resource: "leases", namespace });
}

const HELM = "helm-7d9f8b6c55-x2k4p";
const NEW_HELM = "helm-5c7b9d8f64-zq8wn";
const SOURCE = "source-7d9f8b6c55-b7tlm";
const DIES = { diesAt: 5 };
const NEVER_UP = { from: 10, diesAt: 0 };
const HANGS = { hangsAt: 5 };
const STAGING = { labels: { namespace: "staging" } };
const NAMED_ONLY = { exports: "charts", labels: { pod: "" } };
const ANNOTATED = { job: "kubernetes-pods" };
const byService = (service: string): Labels => ({ job: "kubernetes-service-endpoints", service, pod: "" });

/** What the sidecar knows about the lease of "helm" in a namespace. */
function leaseOf(namespace: string): Series {
  const labels = { namespace, owner_name: "helm-lock", program_id: `${namespace}/helm` };
  return series("stalewatch_controller_lease_info", labels, 1, 1);
}

/** Each alert is given with its `program` and `program_id`. */
const CASES: Readonly<Record<string, readonly [series: readonly Series[][], ...alerts: string[]]>> = {
  "two healthy workloads in one job": [[pod(HELM), pod(SOURCE)]],
  "the death of one of them": [[pod(HELM, DIES), pod(SOURCE)], "ControllerDown helm ops/helm"],
  "the death of the only one": [[pod(HELM, { ...DIES, labels: ANNOTATED })], "ControllerDown helm ops/helm"],
  "the death of one of its replicas": [[pod(HELM, DIES), pod(NEW_HELM), pod(SOURCE)]],
  "an exported name": [[pod(HELM, { ...DIES, exports: "charts" }), pod(SOURCE)], "ControllerDown charts ops/helm"],
  "a neighbor with an exported name": [
    [pod(HELM, DIES), pod(SOURCE, { exports: "sources" })],
    "ControllerDown helm ops/helm",
  ],
  "two exported names in one pod": [
    [pod(HELM, { ...DIES, exports: "charts" }), pod(HELM, { exports: "repos", labels: { instance: "other port" } })],
    "ControllerDown charts ops/helm",
  ],
  "two working shards with names of their own": [[shard(0), shard(1)]],
  "one of them that has stopped": [[shard(0, 5), shard(1)], "ControllerStopped shard-0 ops/helm"],
  "one of them that has never reconciled": [[shard(0, 0), shard(1)], "ControllerStopped shard-0 ops/helm"],
  "a dead neighbor that is no controller": [[pod(HELM), pod(SOURCE, DIES).slice(0, 1)]],
  "two Services in one job": [
    [pod(HELM, { ...DIES, labels: byService("charts") }), pod(SOURCE, { labels: byService("sources") })],
    "ControllerDown charts ops/charts",
  ],
  "a pod behind a Service": [[pod(HELM, { ...DIES, labels: { service: "metrics" } })], "ControllerDown helm ops/helm"],
  "a target without a pod": [[pod(HELM, { ...DIES, labels: { pod: "" } })], "ControllerDown flux ops/flux"],
  "a target without a namespace": [
    [pod(HELM, { ...DIES, labels: { pod: "", namespace: "" } })],
    "ControllerDown flux /flux",
  ],
  "an exported name without a pod": [
    [pod(HELM, { ...DIES, exports: "charts", labels: { pod: "" } })],
    "ControllerDown charts ops/charts",
  ],
  "static pods": [
    [pod("kube-scheduler-a-1", HANGS), pod("kube-scheduler-b-1")],
    "WorkerHung kube-scheduler ops/kube-scheduler",
  ],
  "a rollout during a fault": [
    [pod(HELM, { ...HANGS, until: 22 }), pod(NEW_HELM, { ...HANGS, from: 20 })],
    "WorkerHung helm ops/helm",
  ],
  "a neighbor that is removed during a fault": [
    [pod(HELM, HANGS), pod(SOURCE, { until: 20 })],
    "ControllerGone source ops/source",
    "WorkerHung helm ops/helm",
  ],
  "a rollout to a pod that never responds": [
    [pod(HELM, { until: 5 }), pod(NEW_HELM, { from: 5, diesAt: 0 }), pod(SOURCE)],
    "ControllerDown helm ops/helm",
  ],
  "such a rollout of a program with an exported name": [
    [pod(HELM, { until: 5, exports: "charts" }), pod(NEW_HELM, { from: 5, diesAt: 0 })],
    "ControllerDown charts ops/helm",
  ],
  "such a rollout without a pod label": [
    [pod(HELM, { until: 10, ...NAMED_ONLY }), pod(NEW_HELM, { ...NEVER_UP, ...NAMED_ONLY })],
    "ControllerDown charts ops/charts",
  ],
  "such a rollout of pods whose names show no workload": [
    [pod("helm-old", { until: 10, exports: "charts" }), pod("helm-new", NEVER_UP)],
    "ControllerDown charts ops/charts",
  ],
  "a working rollout without a pod label": [
    [pod(HELM, { until: 10, ...NAMED_ONLY }), pod(NEW_HELM, { from: 12, ...NAMED_ONLY })],
  ],
  "such a rollout while the previous pod still works": [[pod(HELM), pod(NEW_HELM, NEVER_UP)]],
  "a rollout that renames the workload, and never responds": [
    [pod("helm-4-b7tlm", { until: 10 }), pod("helm-5-zq8wn", NEVER_UP)],
    "ControllerGone helm-4 ops/helm-4",
  ],
  "a rollout that renames the workload, but keeps the exported name": [
    [pod(HELM, { until: 10, exports: "charts" }), pod("charts-0", { from: 10, exports: "charts" })],
  ],
  "the death of a program that pushes its metrics": [
    [pod(HELM, { ...DIES, exports: "charts" }).slice(1), pod(SOURCE, { exports: "sources" }).slice(1)],
    "ControllerGone charts ops/helm",
  ],
  "a pod that gets the address of another workload's": [
    [pod(HELM, { until: 5 }), pod(SOURCE, { from: 5, ...HANGS, labels: { instance: HELM } }), pod(NEW_HELM)],
    "WorkerHung source ops/source",
  ],
  "a pod in two jobs": [
    [pod(HELM, DIES), pod(HELM, { ...DIES, labels: ANNOTATED })],
    "ControllerDown helm ops/helm",
    "ControllerDown helm ops/helm",
  ],
  "the sidecar's report about a program with an exported name": [
    [pod(HELM, { ...DIES, exports: "charts" }), [noAnswer("helm", "critical", 5)]],
    "ControllerDown charts ops/helm",
    "ControllerNotAnswering helm ops/helm",
  ],
  "an expired lease of a workload in two namespaces": [
    [pod(HELM), pod(HELM, STAGING), [leaseOf("ops"), leaseOf("staging"), expiredLease("staging")]],
    "LeaderMissing  staging/helm",
  ],
  "an expired lease of an unknown workload": [[[leaseOf("ops"), expiredLease("staging")]], "LeaderMissing  helm-lock"],
};

function describeAlert({ labels, until, wasInterrupted }: FiredAlert, minutes: number = MINUTES): string {
  const { alertname = "", program = "", program_id: id } = labels;
  const flaw = wasInterrupted || until <= minutes ? " that doesn't last" : "";
  return `${alertname.replace("Stalewatch", "")} ${program} ${id}${flaw}`;
}

describe.skipIf(promtoolMissing)("a program's name and id", () => {
  const cases = Object.entries(CASES).map(([name, [pods, ...expected]], index) => {
    return { name, index, expected, series: [sidecar, ...pods.flat()] };
  });
  const availability = ruleFile({ controllerOnly: true }).groups.filter(({ name }) =>
    /programs|availability/.test(name),
  );
  let fired: FiredAlert[][];

  beforeAll(() => {
    fired = firedIn(cases, ruleFile(), MINUTES);
  }, 120_000);

  it.each(cases)("with $name", ({ index, expected }) => {
    expect(fired[index].map((alert) => describeAlert(alert)).toSorted()).toEqual(expected);
  });

  it("last for as long as its target is down", { timeout: 120_000 }, () => {
    const minutes = 26 * 60;
    const withoutPod = { pod: "", namespace: "static" };
    const pods = [
      pod(HELM, { ...DIES, exports: "charts" }),
      pod(HELM, { ...DIES, exports: "charts", labels: withoutPod }),
      pod(SOURCE, { exports: "sources", labels: withoutPod }),
    ];
    const alerts = firedAlerts({ groups: availability }, pods.flat(), minutes, 30);
    expect(alerts.map((alert) => describeAlert(alert, minutes)).toSorted()).toEqual([
      "ControllerDown charts ops/helm",
      "ControllerDown charts static/charts",
    ]);
  });

  describe("after a change in minute 70", () => {
    const minutes = 220;
    const [OLD, NEW, DEAD] = [{ until: 70 }, { from: 70 }, { from: 70, diesAt: 0 }];
    const SECOND_PORT = { exports: "repos", labels: { instance: "old:2" } };
    const target = (name: string, life: Life): Series[] => pod(name, life).slice(0, 1);
    const GONE = "ControllerGone charts 80-136";
    const changes: Readonly<Record<string, readonly [series: readonly Series[][], ...alerts: string[]]>> = {
      "a rollout after which one of a pod's two programs never responds": [
        [
          pod(HELM, { ...OLD, exports: "charts" }),
          pod(HELM, { ...OLD, ...SECOND_PORT }),
          pod(NEW_HELM, { ...DEAD, exports: "charts" }),
          pod(NEW_HELM, { ...NEW, ...SECOND_PORT, labels: { instance: "new:2" } }),
        ],
        "ControllerDown charts 82-135",
      ],
      "a rollout that adds a name, in a pod with a port that never responds": [
        [
          pod(HELM, OLD),
          pod(NEW_HELM, { ...NEW, exports: "charts" }),
          target(NEW_HELM, { ...DEAD, labels: { instance: "new:2" } }),
        ],
      ],
      "a rollout that renames the workload, in such a pod": [
        [
          pod(HELM, { ...OLD, exports: "charts" }),
          pod("charts-0", { ...NEW, exports: "charts" }),
          target("charts-0", { ...DEAD, labels: { instance: "new:2" } }),
        ],
      ],
      "a rollout without a pod label that never responds, beside a running target": [
        [pod(HELM, { ...OLD, ...NAMED_ONLY }), pod(NEW_HELM, { ...DEAD, ...NAMED_ONLY }), target(SOURCE, NAMED_ONLY)],
        "ControllerDown charts 82-135",
        "ControllerGone charts 139-195",
      ],
      "such a rollout of the job's only target": [
        [pod(HELM, { ...OLD, ...NAMED_ONLY }), pod(NEW_HELM, { ...DEAD, ...NAMED_ONLY })],
        "ControllerDown charts 82-221",
      ],
      "such a rollout that is undone after 80 minutes": [
        [
          pod(HELM, { ...OLD, ...NAMED_ONLY }),
          pod(NEW_HELM, { ...DEAD, until: 150, ...NAMED_ONLY }),
          pod("helm-7d9f8b6c55-b7tlm", { from: 150, ...NAMED_ONLY }),
        ],
        "ControllerDown charts 82-156",
      ],
      "a removal without a pod label, beside a dead target": [
        [pod(HELM, { ...OLD, ...NAMED_ONLY }), target("web", { diesAt: 0, ...NAMED_ONLY })],
        GONE,
      ],
      "a removal beside a dead target of another workload": [
        [pod(HELM, { ...OLD, exports: "charts" }), target(SOURCE, DIES)],
        GONE,
      ],
      "a removal while another workload gets a dead target": [
        [pod(HELM, { ...OLD, exports: "charts" }), target(SOURCE, DEAD)],
        GONE,
      ],
      "a removal while another Service gets a dead target": [
        [
          pod(HELM, { ...OLD, exports: "charts", labels: byService("charts") }),
          target(SOURCE, { ...DEAD, labels: byService("sources") }),
        ],
        GONE,
      ],
    };
    const all = Object.entries(changes).map(([name, [pods, ...expected]], index) => {
      return { name, index, expected, series: pods.flat() };
    });
    let alerts: FiredAlert[][];

    beforeAll(() => {
      alerts = firedIn(all, { groups: availability }, minutes);
    }, 120_000);

    it.each(all)("with $name", ({ index, expected }) => {
      const periods = alerts[index].map(({ labels: { alertname = "", program }, from, until }) => {
        return `${alertname.replace("Stalewatch", "")} ${program} ${from}-${until}`;
      });
      expect(periods.toSorted()).toEqual(expected);
    });
  });

  it("let the page about a dead program lead with the cause that the sidecar knows", () => {
    const { labels } = noAnswer("helm", "critical", 5);
    const cause = series(
      "stalewatch_controller_finding_info",
      { ...labels, message: "It has no ready pod: it ran out of memory" },
      1,
    );
    const all = [sidecar, cause, ...pod(HELM, { ...DIES, exports: "charts" }), ...pod(SOURCE, DIES)];
    const rendered = renderedAlerts(ruleFile(), all, { StalewatchControllerDown: 20 });
    expect(Object.fromEntries(rendered.map(({ program, summary }) => [program, summary]))).toEqual({
      charts: expect.stringMatching(/ is down: it ran out of memory\. It has no ready pod$/),
      source: expect.stringMatching(/ is down$/),
    });
  });

  it.each([
    ["warning", /keeps failing: it may not list Secrets/],
    ["info", /keeps failing$/],
  ])("only quote a finding for failing reconciles if it alerts too: %s", (severity, summary) => {
    const finding = noAnswer("helm", severity, 5);
    const message = "No response: it may not list Secrets";
    const cause = series("stalewatch_controller_finding_info", { ...finding.labels, severity: "", message }, 1);
    const own = pod(HELM);
    const labels = { ...own[0].labels, result: "error" };
    const errors = series("controller_runtime_reconcile_total", labels, 30, 0);
    const rendered = renderedAlerts(ruleFile(), [sidecar, finding, cause, errors, ...own], {
      StalewatchReconcileErrors: 40,
    });
    expect(rendered.map((alert) => alert.summary)).toEqual([expect.stringMatching(summary)]);
  });
});
