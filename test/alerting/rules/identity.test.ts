// Which name and which program_id the alerts about a program get. Alertmanager groups by that id.
import { beforeAll, describe, expect, it } from "vitest";
import { WORKLOAD_OF_POD } from "../../../src/alerting/definitions.ts";
import { ruleFile } from "../../../src/alerting/index.ts";
import { stuck } from "../cases/jobs.ts";
import { noAnswer } from "../cases/rivals.ts";
import { type FiredAlert, firedAlerts, type Labels, type Series } from "../evaluate.ts";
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
  ["kube-controller-manager-master-0", ""],
  ["kube-scheduler-kind-control-plane", ""],
  ["kube-vip-ip-10-0-1-23", ""],
  ["orders-debug", ""],
])("the pod %s has the workload %j", (name, workload) => {
  const [, value, , pattern] = WORKLOAD_OF_POD;
  const whole = new RegExp(`^(?:${pattern})$`);
  expect(whole.test(name) ? name.replace(whole, value) : "").toBe(workload);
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
const reported = (name: string): Series => noAnswer(name, "critical", 5);

/** Each alert is given with its `program` and `program_id`. */
const CASES: Readonly<Record<string, readonly [series: readonly Series[][], ...alerts: string[]]>> = {
  "two healthy workloads in one job": [[pod(HELM), pod(SOURCE)]],
  "the death of one of them": [[pod(HELM, DIES), pod(SOURCE)], "ControllerDown helm ops/helm"],
  "the death of the only one": [[pod(HELM, DIES)], "ControllerDown flux ops/helm"],
  "the death of one of its replicas": [[pod(HELM, DIES), pod(NEW_HELM), pod(SOURCE)]],
  "an exported name": [[pod(HELM, { ...DIES, exports: "charts" }), pod(SOURCE)], "ControllerDown charts ops/charts"],
  "a neighbor with an exported name": [
    [pod(HELM, DIES), pod(SOURCE, { exports: "sources" })],
    "ControllerDown helm ops/helm",
  ],
  "a neighbor that is no controller": [[pod(HELM, DIES), pod(SOURCE).slice(0, 1)], "ControllerDown flux ops/helm"],
  "a target without a pod": [[pod(HELM, { ...DIES, labels: { pod: "" } })], "ControllerDown flux ops/flux"],
  "a target without a namespace": [
    [pod(HELM, { ...DIES, labels: { pod: "", namespace: "" } })],
    "ControllerDown flux flux",
  ],
  "static pods": [[pod("kube-scheduler-a-1", HANGS), pod("kube-scheduler-b-1")], "WorkerHung flux ops/flux"],
  "a rollout during a fault": [
    [pod(HELM, { ...HANGS, until: 22 }), pod(NEW_HELM, { ...HANGS, from: 20 })],
    "WorkerHung flux ops/helm",
  ],
  "a neighbor that is removed during a fault": [
    [pod(HELM, HANGS), pod(SOURCE, { until: 20 })],
    "WorkerHung helm ops/helm",
  ],
  "a death after the neighbor was scaled to zero": [
    [pod(HELM, { diesAt: 15 }), pod(SOURCE, { until: 5 })],
    "ControllerDown helm ops/helm",
  ],
  "a rollout to a pod that never responds": [
    [pod(HELM, { until: 5 }), pod(NEW_HELM, { from: 5, diesAt: 0 }), pod(SOURCE, { until: 8 })],
    "ControllerDown helm ops/helm",
  ],
  "rollouts that rename the workload, the last of which never responds": [
    [pod("helm-3-x2k4p", { until: 4 }), pod("helm-4-b7tlm", { from: 2, until: 10 }), pod("helm-5-zq8wn", NEVER_UP)],
    "ControllerDown helm-3 ops/helm-3",
    "ControllerDown helm-4 ops/helm-4",
  ],
  "such a rollout while the previous pod still works": [
    [pod("helm-3-x2k4p", { until: 4 }), pod("helm-4-b7tlm", { from: 2 }), pod("helm-5-zq8wn", NEVER_UP)],
  ],
  "an exported name whose renamed workload never responds": [
    [pod(HELM, { until: 10, exports: "charts" }), pod("charts-0", NEVER_UP), pod(SOURCE, { exports: "sources" })],
    "ControllerDown charts ops/charts",
  ],
  "the death of a program that pushes its metrics": [
    [pod(HELM, { ...DIES, exports: "charts" }).slice(1), pod(SOURCE, { exports: "sources" }).slice(1)],
    "ControllerDown charts ops/charts",
  ],
  "a pod that gets the address of another workload's": [
    [pod(HELM, { until: 5 }), pod(SOURCE, { from: 5, ...HANGS, labels: { instance: HELM } }), pod(NEW_HELM)],
    "WorkerHung source ops/source",
  ],
  "a pod in two jobs": [
    [pod(HELM, DIES), pod(HELM, { ...DIES, labels: { job: "kubernetes-pods" } })],
    "ControllerDown flux ops/helm",
    "ControllerDown kubernetes-pods ops/helm",
  ],
  "the sidecar's report about a workload in two jobs": [
    [pod(HELM), pod(HELM, { labels: { job: "kubernetes-pods" } }), [reported("helm")]],
    "ControllerNotAnswering helm ops/helm",
  ],
  "its report about a program that has died": [
    [pod(HELM, { until: 3 }), [noAnswer("helm", "critical", 20)]],
    "ControllerNotAnswering helm ops/helm",
  ],
  "its report under the name of a shared job": [
    [pod(HELM), pod(SOURCE), [reported("flux")]],
    "ControllerNotAnswering flux flux",
  ],
  "its report about a workload in two namespaces": [
    [pod(HELM), pod(HELM, STAGING), [reported("helm")]],
    "ControllerNotAnswering helm helm",
  ],
  "its report under the name of Kubebuilder's project": [
    [pod(HELM, { labels: { job: "shop-controller-manager-metrics-service" } }), [reported("shop")]],
    "ControllerNotAnswering shop ops/helm",
  ],
  "its report under a name that only begins alike": [
    [pod(HELM, { labels: { job: "shop-web-metrics-service" } }), [reported("shop")]],
    "ControllerNotAnswering shop shop",
  ],
  "an expired lease in kube-system": [[pod(HELM), [expiredLease("kube-system")]], "LeaderMissing  ops/helm"],
  "an expired lease in one of its namespaces": [
    [pod(HELM), pod(HELM, STAGING), [expiredLease("staging")]],
    "LeaderMissing  staging/helm",
  ],
  "an expired lease in another namespace": [[pod(HELM), [expiredLease("staging")]], "LeaderMissing  helm-lock"],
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
  let fired: FiredAlert[][];

  beforeAll(() => {
    fired = firedIn(cases, ruleFile(), MINUTES);
  }, 120_000);

  it.each(cases)("with $name", ({ index, expected }) => {
    expect(fired[index].map((alert) => describeAlert(alert)).toSorted()).toEqual(expected);
  });

  it("stay the same for more than a day after its neighbor is gone", { timeout: 120_000 }, () => {
    const minutes = 25 * 60;
    const { groups } = ruleFile({ controllerOnly: true });
    const needed = groups.filter(({ name }) => /programs|availability/.test(name));
    const all = [...pod(HELM, { diesAt: minutes - 20 }), ...pod(SOURCE, { until: 5 })];
    const alerts = firedAlerts({ groups: needed }, all, minutes, 30);
    expect(alerts.map((alert) => describeAlert(alert, minutes))).toEqual(["ControllerDown helm ops/helm"]);
  });
});
