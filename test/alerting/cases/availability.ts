import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series, sidecar } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { stuck } from "./jobs.ts";
import { IDS, noAnswer, NOT_ANSWERING, RUNNER } from "./rivals.ts";

const ALERT = "StalewatchControllerDown";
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
    "Prometheus can't scrape any of its replicas. If they're crashing, kubectl logs POD --previous shows why. Changes to its objects have no effect until a replica recovers. Next: kubectl get pods -n ops",
  silent: {
    "it runs without an election": RUNS,
    "it was uninstalled or scaled to zero": { up: { value: undefined } },
    "it was uninstalled after 9 minutes of crashes": {
      up: { until: 14, healthy: undefined },
      before: { ...up("b", undefined, 1), until: Infinity },
      workers: { until: Infinity },
    },
    "a rollout replaces its only pod within 9 minutes": {
      up: { value: undefined, until: Infinity },
      next: { ...up("b", 0, 1), until: 14, isScraped: (minute) => minute >= 5 },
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
    "the sidecar has reported its job": [{ finding: noAnswer("operator", "critical", 8) }, ALERT, NOT_ANSWERING],
    "the sidecar has warned of its controller": [{ finding: noAnswer("runner", "warning", 8) }, ALERT, NOT_ANSWERING],
    "the sidecar has paged for its controller": [{ finding: noAnswer("runner", "critical", 8) }, ALERT, NOT_ANSWERING],
    "the sidecar reports its job later": [{ finding: noAnswer("operator", "critical", 18) }, ALERT, NOT_ANSWERING],
    "the sidecar reports its controller later": [{ finding: noAnswer("runner", "warning", 18) }, ALERT],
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
    "it runs without answering": [{ ...RUNS, finding: noAnswer("operator", "critical", 8) }, NOT_ANSWERING],
  },
};
