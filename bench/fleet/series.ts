// The series of a generated fleet. Each cluster has a sidecar, and each operator has three controllers and ten caches.
import { checks } from "../../src/checks/index.ts";
import { OWN_CACHE_STATES } from "../../src/library/controller/metrics.ts";

type FleetLabels = Readonly<Record<string, string>>;

export interface FleetSeries {
  /** Includes `__name__`. */
  readonly labels: FleetLabels;
  /** Takes the seconds until the end of the history, so 0 or less. Undefined means that the series is absent. */
  readonly at: (seconds: number) => number | undefined;
}

export interface FleetSize {
  readonly clusters: number;
  readonly operators: number;
  readonly jobs: number;
}

export const FLEET: FleetSize = { clusters: 30, operators: 200, jobs: 5_000 };

const KINDS: readonly string[] = ["database", "certificate", "bucket", "tenant", "network", "gateway", "snapshot"];
const PARTS: readonly string[] = ["claim", "binding", "policy"];
const CACHES: readonly string[] =
  "pods jobs services configmaps deployments leases claims bindings policies events".split(" ");
const CAUSES: readonly string[] = ["change", "first_list", "retry", "resync"];
const INTERVALS: readonly string[] = ["Poll", "DriftCheck", "LagRequeue"];
const CACHE_STATES: readonly string[] = "fresh following lagging stalled stopped rewind never_synced unknown".split(
  " ",
);
const WORKERS = 4;
const DAY = 86_400;

/** The faults began this many seconds before the end. One operator in 100 has each of the two. */
const FAULT_AT = -25 * 60;
const STALLED = 17;
const OVERLOADED = 53;
/** One Job in this many is stuck, and one in five is the run of a CronJob. */
const STUCK_ONE_IN = 50;

type Add = (name: string, labels: FleetLabels, at: FleetSeries["at"] | number) => void;

function adder(all: FleetSeries[], target: FleetLabels): Add {
  return (name, labels, at) => {
    all.push({ labels: { __name__: name, ...target, ...labels }, at: typeof at === "number" ? () => at : at });
  };
}

/** A counter that grows at one rate per second, and from the start of the faults at another. */
function counter(rate: number, later: number = rate): FleetSeries["at"] {
  return (seconds) => rate * (DAY + Math.min(seconds, FAULT_AT)) + later * Math.max(0, seconds - FAULT_AT);
}

function duringFault(value: FleetSeries["at"], before?: number): FleetSeries["at"] {
  return (seconds) => (seconds >= FAULT_AT ? value(seconds) : before);
}

function addHistogram(add: Add, name: string, labels: FleetLabels, rate: number, seconds: number): void {
  add(`${name}_count`, labels, counter(rate));
  add(`${name}_sum`, labels, counter(rate * seconds));
}

function addOrigins(add: Add, controller: string, rate: number, seconds: number): void {
  add("stalewatch_write_loop_objects", { controller }, 0);
  for (const origin of ["spec", "own_write"]) {
    const labels = { controller, origin, group: "example.com", resource: `${controller}s` };
    add("stalewatch_change_reconciles_total", labels, counter(0.05 * rate));
    add("stalewatch_change_seconds_total", labels, counter(0.05 * rate * seconds));
  }
}

function addController(add: Add, controller: string, rate: number, isOverloaded: boolean): void {
  const own = { controller };
  const queue = { controller, name: controller };
  const seconds = isOverloaded ? (0.98 * WORKERS) / rate : 0.2;
  add("controller_runtime_max_concurrent_reconciles", own, WORKERS);
  add("controller_runtime_active_workers", own, isOverloaded ? WORKERS : 0);
  addHistogram(add, "controller_runtime_reconcile_time_seconds", own, rate, seconds);
  for (const result of ["success", "error", "requeue", "requeue_after"])
    add("controller_runtime_reconcile_total", { ...own, result }, counter(result === "success" ? rate : 0));
  for (const result of ["changed", "unchanged", "skipped", "error", "terminal_error"])
    add("stalewatch_reconciles_total", { ...own, result }, counter(result === "unchanged" ? rate : 0));
  add("stalewatch_reconcile_conflicts_total", own, 0);
  add("workqueue_depth", queue, isOverloaded ? duringFault((now) => 30 + (now - FAULT_AT) / 5, 0) : 0);
  add("workqueue_adds_total", queue, counter(rate));
  add("workqueue_retries_total", queue, 0);
  add("workqueue_longest_running_processor_seconds", queue, 0);
  add("workqueue_unfinished_work_seconds", queue, 0);
  addHistogram(add, "workqueue_work_duration_seconds", queue, rate, seconds);
  addHistogram(add, "workqueue_queue_duration_seconds", queue, rate, isOverloaded ? 90 : rate / 10);
  add("stalewatch_sync_period_seconds", own, 600);
  add("stalewatch_sync_period_recommended_seconds", own, isOverloaded ? 3_600 : 600);
  add("stalewatch_sync_period_objects", own, Math.round(600 * rate));
  add("stalewatch_sync_period_reconcile_seconds", own, seconds);
  for (const cause of CAUSES) {
    const share = { change: 0.1, resync: 0.9 }[cause] ?? 0;
    add("stalewatch_work_reconciles_total", { ...own, cause }, counter(share * rate));
    add("stalewatch_work_seconds_total", { ...own, cause }, counter(share * rate * seconds));
    add("stalewatch_work_wait_seconds_total", { ...own, cause }, counter(share * rate * (isOverloaded ? 90 : 0.01)));
  }
  addOrigins(add, controller, rate, seconds);
  for (const [index, interval] of INTERVALS.entries()) {
    for (const outcome of ["fired", "superseded"])
      add("requeues_total", { ...own, interval, outcome }, counter(rate / (5 + 10 * index)));
    addHistogram(add, "requeue_delay_seconds", { ...own, interval }, rate / 10, 60);
    addHistogram(add, "requeue_lateness_seconds", { ...own, interval }, rate / 10, 0.01);
  }
}

function addCache(add: Add, program: string, resource: string, rate: number, isStalled: boolean): void {
  const cache = { name: program, group: "example.com", version: "v1", resource };
  const versions = counter(1 + rate, isStalled ? 0 : 1 + rate);
  add("store_resource_version", cache, versions);
  add("informer_store_resource_version", cache, versions);
  add("stalewatch_cache_scope_info", cache, 1);
  add("stalewatch_cache_missing_write_seconds", cache, isStalled ? duringFault((now) => now - FAULT_AT, 0) : 0);
  add("stalewatch_cache_late_write_seconds", cache, 0);
  for (const state of OWN_CACHE_STATES) {
    const later = Number(state === (isStalled ? "stalled" : "ok"));
    add(
      "stalewatch_own_cache_state",
      { ...cache, state },
      duringFault(() => later, Number(state === "ok")),
    );
  }
  if (isStalled)
    add(
      "stalewatch_own_cache_stale_info",
      { ...cache, state: "stalled", reason: "silent" },
      duringFault(() => 1),
    );
  for (const reason of ["ended", "relist"])
    add("stalewatch_watch_restarts_total", { ...cache, purpose: "cache", reason }, counter(1 / 450));
}

function operator(index: number, cluster: string, kind: string): readonly FleetSeries[] {
  const all: FleetSeries[] = [];
  const program = `${kind}-operator`;
  const target = { cluster, namespace: `${kind}-system`, job: `${program}-metrics`, instance: `10.0.0.${index}:8443` };
  const add = adder(all, target);
  const rate = 0.1 + ((index * 37) % 100) / 100;
  const isStalled = index % 100 === STALLED;
  add("up", {}, 1);
  add("process_start_time_seconds", {}, 0);
  add("stalewatch_program_info", { program }, 1);
  add("leader_election_master_status", { name: program }, 1);
  add("rest_client_requests_total", { code: "200", method: "PATCH", host: "api" }, counter(rate));
  for (const [at, part] of PARTS.entries()) {
    const controller = `${kind}${part}`;
    addController(add, controller, rate / (at + 1), at === 0 && index % 100 === OVERLOADED);
    for (const resource of CACHES.slice(0, 3)) {
      const labels = { controller, group: "example.com", resource };
      const waits = isStalled && at === 0 && resource === "jobs";
      add("stale_sync_skips_total", labels, counter(rate / 100, waits ? 0.4 : rate / 100));
      add("stalewatch_longest_stale_sync_wait_seconds", labels, waits ? duringFault((now) => now - FAULT_AT, 0) : 0);
      addHistogram(add, "stale_sync_wait_seconds", labels, rate / 100, 0.02);
    }
  }
  for (const resource of CACHES) addCache(add, program, resource, rate, isStalled && resource === "jobs");
  return all;
}

function sidecar(cluster: string, jobs: number, endSeconds: number): readonly FleetSeries[] {
  const all: FleetSeries[] = [];
  const add = adder(all, { cluster, job: "stalewatch", instance: "10.0.1.1:8444" });
  add("up", {}, 1);
  add("stalewatch_build_info", {}, 1);
  add("stalewatch_check_start_timestamp_seconds", {}, endSeconds - DAY);
  add("stalewatch_installed_timestamp_seconds", {}, endSeconds - DAY);
  add("stalewatch_api_server_unreachable_seconds", {}, 0);
  for (const { id } of checks) add("stalewatch_check_threshold_seconds", { check: id, severity: "warning" }, 300);
  for (const resource of ["jobs", "pods", "cronjobs", "leases"]) {
    const cache = { target: "self", name: "stalewatch", resource };
    add("stalewatch_cache_lag_lower_bound_seconds", cache, 0);
    for (const state of CACHE_STATES) add("stalewatch_cache_state", { ...cache, state }, Number(state === "fresh"));
  }
  for (const team of KINDS) {
    add("stalewatch_running_jobs", { namespace: team }, Math.ceil(jobs / KINDS.length / 10));
    for (const result of ["succeeded", "failed"])
      add("stalewatch_finished_jobs_total", { namespace: team, result }, counter(result === "failed" ? 0 : 0.02));
  }
  for (let index = 0; index < jobs; index += 5) addCronJob(add, index, endSeconds);
  return all;
}

function addCronJob(add: Add, index: number, endSeconds: number): void {
  const namespace = KINDS[index % KINDS.length] ?? "";
  const name = `report-${index}`;
  const isStuck = index % STUCK_ONE_IN === 0;
  add("stalewatch_cronjob_state_info", { namespace, name, state: isStuck ? "stuck" : "succeeded" }, 1);
  add("stalewatch_cronjob_missed_runs", { namespace, name }, 0);
  add("stalewatch_cronjob_consecutive_failed_runs", { namespace, name }, 0);
  add("stalewatch_cronjob_last_success_timestamp_seconds", { namespace, name }, endSeconds - 3_000);
  add("stalewatch_cronjob_next_run_timestamp_seconds", { namespace, name }, endSeconds + 600);
  if (!isStuck) return;
  const workload = { check: "image-pull", namespace, owner_kind: "CronJob", owner_name: name };
  const finding = { ...workload, resource: "jobs", name: `${name}-1` };
  const alert = { ...workload, alert: "StalewatchJobStuck" };
  const since = duringFault(() => endSeconds + FAULT_AT);
  const info = duringFault(() => 1);
  const message = "Image report:v2 cannot be pulled";
  add(
    "stalewatch_stuck_since_timestamp_seconds",
    { ...finding, reason: "ImagePullBackOff", severity: "warning" },
    since,
  );
  add("stalewatch_finding_info", { ...finding, message }, info);
  add(
    "stalewatch_finding_alert_since_timestamp_seconds",
    { ...alert, severity: "warning", alert_namespace: namespace },
    since,
  );
  add("stalewatch_finding_alert_info", { ...alert, state: "is stuck", message }, info);
}

/** Yields the series of each process. `endSeconds` is the Unix time at which the history ends. */
export function* fleetSeries(size: FleetSize, endSeconds: number): Generator<readonly FleetSeries[]> {
  const clusterOf = (index: number): string => `prod-${index % size.clusters}`;
  for (let index = 0; index < size.clusters; index++)
    yield sidecar(clusterOf(index), size.jobs / size.clusters, endSeconds);
  for (let index = 0; index < size.operators; index++)
    yield operator(index, clusterOf(index), KINDS[Math.floor(index / size.clusters) % KINDS.length] ?? "");
}
