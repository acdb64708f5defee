import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series, sidecar } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { stuck } from "./jobs.ts";
import { IDS, noAnswer, NOT_ANSWERING, RUNNER } from "./rivals.ts";

const ALERT = "StalewatchControllerDown";
const GONE = "StalewatchControllerGone";
const RESTARTING = "StalewatchControllerRestarting";
const UNREACHABLE = "StalewatchApiServerUnreachable";
const STALLED = "StalewatchCacheStalled";
const LEADER_MISSING = "StalewatchLeaderMissing";

function up(instance: string, value: number | undefined, healthy?: number): Series {
  return series("up", { ...OPERATOR, instance }, value, healthy);
}

function leader(instance: string, value: number | undefined, healthy?: number): Series {
  return series("leader_election_master_status", { ...OPERATOR, instance, name: "lock" }, value, healthy);
}

function expired(lease: string): Series {
  const labels: Labels = { check: "stale-lock", reason: "LeaseNotRenewed", severity: "critical", owner_name: lease };
  return stuck({ ...labels, namespace: "ops", owner_kind: "Lease", resource: "leases" });
}

const RUNS: Changes = { up: { value: 1 }, workers: { value: 1 } };

/** The sidecar and a kubelet lose the API server this many seconds after the operator's last scrape, which is in minute 4. */
function outageAfter(seconds: number): Changes {
  const unreachable = series("stalewatch_api_server_unreachable_seconds", {}, 0, 0);
  return {
    outage: { ...unreachable, valueAt: (minute) => Math.max(0, 60 * (minute - 4) - seconds) },
    kubelet: { ...series("rest_client_requests_total", { job: "kubelet", code: "<error>" }, 20, 0), from: 7 },
  };
}

export const downCase: RuleCase = {
  alert: ALERT,
  series: {
    up: series("up", OPERATOR, 0, 1),
    workers: series("controller_runtime_max_concurrent_reconciles", RUNNER, undefined, 1),
  },
  minutes: [17, 40, 46],
  gapMinutes: 5,
  labels: { severity: "critical", ...OPERATOR, ...IDS },
  summary: "operator in ops is down",
  description:
    "Prometheus can't scrape any of its replicas. Until one recovers, changes to its objects have no effect. Next: For the cause and the fix, run stalewatch controllers operator. Or start with kubectl get pods -n ops",
  silent: {
    "it runs without an election": RUNS,
    "a rollout replaces its only pod within 9 minutes": {
      up: { value: undefined, until: Infinity },
      next: { ...up("b", 0, 1), until: 14, isScraped: (minute) => minute >= 5 },
      running: {
        ...series("controller_runtime_max_concurrent_reconciles", { ...RUNNER, instance: "b" }, undefined, 1),
        from: 0,
        until: 14,
      },
    },
    "the new pod of a rollout crashes while the old one leads": {
      ...RUNS,
      leader: leader("a", 1, 1),
      next: up("b", 0),
    },
    "another replica runs": {
      other: up("b", 1, 1),
      running: series("controller_runtime_max_concurrent_reconciles", { ...RUNNER, instance: "b" }, 1, 1),
    },
    "a standby has become the leader": {
      other: up("b", 1, 1),
      before: leader("a", undefined, 1),
      leader: leader("b", 1, 0),
    },
    "the election takes 9 minutes": { ...RUNS, leader: { ...leader("a", 0, 1), until: 14 } },
    "it only has informers": { up: { value: 1 }, workers: { ...series("stalewatch_own_cache_state", OPERATOR, 1, 1) } },
    "the job is not a controller": { workers: { healthy: undefined } },
    "only another program with a lease has no leader": {
      up: { value: 1 },
      workers: { healthy: undefined },
      leader: leader("a", 0, 1),
    },
    "the job is a sidecar": { own: { ...sidecar, labels: OPERATOR, value: undefined } },
  },
  firing: {
    "it runs without a leader": { ...RUNS, leader: leader("a", 0, 1) },
    "the leader is down and the standby does not take over": { other: up("b", 1, 1), standby: leader("b", 0, 0) },
    "a rollout has replaced it by a pod that crashes": { up: { value: undefined }, next: up("b", 0) },
    "it answers between crashes, but never leads": {
      other: { ...up("b", 1), isScraped: (minute) => minute % 3 === 0 },
      standby: { ...leader("b", 0), isScraped: (minute) => minute % 3 === 0 },
    },
    "a job with the same name runs in another namespace": {
      other: series("up", { ...OPERATOR, namespace: "test" }, 1, 1),
    },
  },
  others: {
    "it was uninstalled or scaled to zero": [{ up: { value: undefined } }, GONE],
    "it was uninstalled after 9 minutes of crashes": [
      { up: { isScraped: (minute) => minute < 14 }, workers: { until: Infinity } },
      GONE,
    ],
    "the sidecar has reported its job": [{ finding: noAnswer("operator", "critical", 8) }, ALERT, NOT_ANSWERING],
    "the sidecar has warned of it": [{ finding: noAnswer("operator", "warning", 8) }, ALERT, NOT_ANSWERING],
    "the sidecar reports its job later": [{ finding: noAnswer("operator", "critical", 18) }, ALERT, NOT_ANSWERING],
    "the sidecar warns of it later": [{ finding: noAnswer("operator", "warning", 18) }, ALERT],
    "the sidecar reports another program": [{ finding: noAnswer("other", "critical", 8) }, ALERT, NOT_ANSWERING],
    "the sidecar has reported its lease": [
      { leader: leader("a", undefined, 1), lease: expired("lock") },
      ALERT,
      LEADER_MISSING,
    ],
    "the sidecar reports another lease": [
      { leader: leader("a", undefined, 1), lease: expired("other") },
      ALERT,
      LEADER_MISSING,
    ],
    "the sidecar has reported its cache": [
      {
        state: cacheState({ target: "operator", state: "stalled" }),
        lag: series(
          "stalewatch_cache_lag_lower_bound_seconds",
          { target: "operator", name: "kube-controller-manager", resource: "pods" },
          90,
          0,
        ),
      },
      ALERT,
      STALLED,
    ],
    "the API server is unreachable": [
      { outage: series("stalewatch_api_server_unreachable_seconds", {}, 310, 0) },
      ALERT,
      UNREACHABLE,
    ],
    "it dies as an outage of the whole cluster begins": [outageAfter(179), UNREACHABLE],
    "it died 3 minutes before that outage": [outageAfter(180), ALERT, UNREACHABLE],
    "it runs without answering": [{ ...RUNS, finding: noAnswer("operator", "critical", 8) }, NOT_ANSWERING],
  },
};

/** The process starts again at each of these minutes. */
function startingAt(...minutes: readonly number[]): Series {
  const valueAt = (now: number): number => 60 * (minutes.findLast((minute) => minute <= now) ?? -600);
  return { ...series("process_start_time_seconds", OPERATOR, 0, -36_000), valueAt, from: 0, until: Infinity };
}

const workers = series("controller_runtime_max_concurrent_reconciles", RUNNER, 1, 1);
const blips = series("stalewatch_api_server_unreachable_seconds", {}, 30, 0);

export const restartingCase: RuleCase = {
  alert: RESTARTING,
  series: { workers, start: startingAt(5, 17, 29) },
  // The last restart counts until the process is 15 minutes old, and then for 2 hours.
  minutes: [36, 160, 170],
  endsWithPod: true,
  labels: { severity: "warning", ...OPERATOR, ...IDS },
  summary: "operator in ops keeps restarting",
  description:
    "It has restarted 3 times in 6 hours, and each restart interrupts its work. Common causes are a memory leak and a lost lease. To see why, run kubectl logs POD --previous. Next: kubectl get pods -n ops",
  silent: {
    "it restarts twice": { start: startingAt(5, 17) },
    "it crashes three times in a row, and recovers": { start: startingAt(5, 6, 8) },
    "each restart follows a blip of the API server": {
      blips: { ...blips, from: 4, isBreak: (minute) => minute % 12 !== 4 },
    },
    "its pod is replaced before the alert fires": {
      up: { ...series("up", OPERATOR, 1, 1), isScraped: (minute) => minute < 35 },
      workers: { isScraped: (minute) => minute < 35 },
      start: { isScraped: (minute) => minute < 35 },
      next: { ...workers, labels: { ...RUNNER, instance: "b" } },
    },
    "the target is not an operator": { workers: { metric: "workqueue_depth", value: 0, healthy: 0 } },
  },
  firing: { "it loses its lease every 82 minutes": { start: startingAt(2, 84, 166) } },
};

const removed = series("stalewatch_controller_removed_info", { program_id: "ops/operator" }, 1);

/** The operator never returns, and kube-state-metrics shows its workload until minute 73. */
function workload(kind: "deployment" | "statefulset", wanted: number, available: number, name = "operator"): Changes {
  const labels = { job: "kube-state-metrics", namespace: "ops", [kind]: name };
  const [spec, status] =
    kind === "deployment" ? ["spec_replicas", "status_replicas_available"] : ["replicas", "status_replicas_ready"];
  return {
    up: { until: Infinity },
    workers: { until: Infinity },
    wanted: { ...series(`kube_${kind}_${spec}`, labels, wanted), until: 73 },
    available: { ...series(`kube_${kind}_${status}`, labels, available), until: 73 },
  };
}

export const goneCase: RuleCase = {
  alert: GONE,
  series: { up: series("up", OPERATOR, undefined, 1), workers: { ...workers, value: undefined } },
  minutes: [15, 40, 46],
  labels: { severity: "warning", ...OPERATOR, ...IDS },
  summary: "operator in ops has disappeared",
  description:
    "Prometheus no longer finds it. It may have been removed or scaled to zero on purpose. If not, check whether its pod can be created and scheduled. This alert ends after an hour, unless kube-state-metrics shows that it still wants a pod. Next: kubectl get pods -n ops",
  silent: {
    "its pod moves to another node within 9 minutes": {
      up: { until: Infinity },
      workers: { until: Infinity },
      next: { ...up("b", 1), from: 14, until: Infinity },
      running: { ...workers, labels: { ...RUNNER, instance: "b" }, from: 14, until: Infinity, healthy: undefined },
    },
    "the sidecar knows that it was scaled to zero": { removed },
    "a restarted sidecar has forgotten that it was deleted": { removed: { ...removed, until: 8 } },
    "the target was never an operator": { workers: { metric: "workqueue_depth", healthy: 0 } },
  },
  firing: { "another workload was deleted": { removed: { ...removed, labels: { program_id: "ops/other" } } } },
  others: { "the sidecar knows that it wants a pod": [{ finding: noAnswer("operator", "warning", 8) }, NOT_ANSWERING] },
  timed: {
    "it never returns": [{ up: { until: Infinity }, workers: { until: Infinity } }, 15, 71],
    "its Deployment wants a pod": [workload("deployment", 1, 0), 15, 79],
    "its StatefulSet wants a pod": [workload("statefulset", 1, 0), 15, 79],
    "its Deployment was scaled to zero": [workload("deployment", 0, 0), 15, 71],
    "its StatefulSet was scaled to zero": [workload("statefulset", 0, 0), 15, 71],
    "its Deployment has a pod that isn't scraped": [workload("deployment", 1, 1), 15, 71],
    "its StatefulSet has a pod that isn't scraped": [workload("statefulset", 1, 1), 15, 71],
    "another Deployment wants a pod": [workload("deployment", 1, 0, "shop"), 15, 71],
  },
};
