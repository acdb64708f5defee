import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";
import { watchCache } from "./api-server.ts";
import { cacheState } from "./caches.ts";
import { stuck } from "./jobs.ts";
import { IDS, noAnswer, NOT_ANSWERING, RUNNER, targetOf, withNoAnswer } from "./rivals.ts";

const QUEUE = { ...RUNNER, name: "runner" };
const standby = series("leader_election_master_status", OPERATOR, 0, 0);
const reconciles = series("controller_runtime_reconcile_total", { ...RUNNER, result: "success" }, 5, 5);
const emptyQueue = series("workqueue_depth", QUEUE, 0, 0);
const hung = series("workqueue_longest_running_processor_seconds", QUEUE, 1_200, 0);
const capiSkips = series("capi_reconcile_stale_cache_skips_total", { ...RUNNER, cached_kind: "Machine" }, 90, 0);
const WAITS = "controller_runtime_client_consistency_wait_duration_seconds";
const MANAGER = "kube-controller-manager";
const JOB_QUEUE = { job: MANAGER, controller: "", name: "job" };

function finished(labels: Labels, value: number, healthy: number): Series {
  return series("workqueue_work_duration_seconds_count", { ...QUEUE, controller: "", ...labels }, value, healthy);
}

/** A queue of client-go, in a program without controller-runtime. */
const CLIENT_GO: Changes = { depth: { labels: { controller: "" } }, reconciles: { isScraped: () => false } };

/** 5,000 Jobs wait in kube-controller-manager, and its workers finish none. */
const QUEUED_JOBS: Changes = {
  ...CLIENT_GO,
  depth: { labels: JOB_QUEUE, value: 5_000 },
  finished: finished(JOB_QUEUE, 0, 50),
};

/** Reconciles of controller-runtime per minute, and requests that the API server answers with a conflict. */
function ofRuntime(errors: number, successes: number, conflicts: number, request: Labels = {}): Changes {
  const metric = "controller_runtime_reconcile_total";
  return {
    errors: { metric, value: errors },
    rest: { metric, labels: { result: "success" }, value: successes, healthy: successes },
    conflicts: series(
      "rest_client_requests_total",
      { ...OPERATOR, code: "409", method: "PUT", ...request },
      conflicts,
      0,
    ),
  };
}

const rejected = series("rest_client_requests_total", { ...OPERATOR, code: "409", method: "PUT" }, 30, 0);

function passingConflicts(perMinute: number): Series {
  return series("stalewatch_reconcile_conflicts_total", RUNNER, perMinute, 0);
}

/** The series of a controller of kube-controller-manager, which have no label `controller`. */
function upstream(name: string, skips: number, prefix: string = name): RuleCase["series"] {
  const job = MANAGER;
  return {
    [`${name} skips`]: series(`${prefix}_controller_stale_sync_skips_total`, { job, resource: "pods" }, skips, 0),
    [`${name} adds`]: series("workqueue_adds_total", { job, name }, 100, 100),
  };
}

const FEW_SKIPS: Changes = { skips: { value: 2 } };

/** The library skips few reconciles, and says how late the writes arrive in its cache. */
function lateWrites(seconds: number, labels: Labels = {}): Changes {
  const cache = { ...OPERATOR, name: "operator", resource: "jobs", ...labels };
  return { ...FEW_SKIPS, late: series("stalewatch_cache_late_write_seconds", cache, seconds, 0) };
}

/** One long read in 3 minutes, which is too few for the range of 15 minutes. */
const RARE_READS: Changes = { waited: { value: 11 }, reads: { value: 1 / 3, healthy: 0 } };

/** What the sidecar exports while a cache of this target lags. */
function laggingCache(target: string): Changes {
  const lag = series("stalewatch_cache_lag_lower_bound_seconds", { target, name: MANAGER, resource: "pods" }, 90);
  return { state: cacheState({ target }), lag, id: targetOf(target) };
}

/** One worker that is busy all the time, finishes 6 objects per minute and gets as many. Three objects wait. */
const OVERLOAD: Changes = {
  depth: { value: 3 },
  workers: series("controller_runtime_max_concurrent_reconciles", RUNNER, 1, 1),
  work: series("workqueue_work_duration_seconds_sum", QUEUE, 60, 6),
  finished: finished(QUEUE, 6, 6),
  adds: series("workqueue_adds_total", QUEUE, 6, 6),
};

/** The overload with other values, which ends before the queue has been deep for an hour. */
export function overload(values: Readonly<Record<string, number>> = {}): Changes {
  const changed = Object.entries(OVERLOAD).map(([name, one]) => {
    return [name, { ...one, until: 50, ...(name in values && { value: values[name] }) }] as const;
  });
  return Object.fromEntries(changed);
}

function waitsInClientGo(seconds: number): Changes {
  return {
    ...overload(),
    workers: { ...OVERLOAD["workers"], isScraped: () => false },
    waited: series("workqueue_queue_duration_seconds_sum", QUEUE, 6 * seconds, 0),
    taken: series("workqueue_queue_duration_seconds_count", QUEUE, 6, 6),
  };
}

/** The share of the last minute is not known. */
const SPARSE_QUEUE: Changes = { adds: { isScraped: (minute) => minute % 2 === 0 } };

export const controllerCases: readonly RuleCase[] = [
  {
    alert: "StalewatchControllerStopped",
    series: { depth: series("workqueue_depth", QUEUE, 7, 0), reconciles: { ...reconciles, value: 0 } },
    minutes: [24, 40, 46],
    labels: { severity: "critical", ...RUNNER, ...IDS },
    summary: "Controller runner of operator in ops has stopped working",
    description:
      "7 objects are waiting, and no reconciles are finishing. The controller isn't acting on any changes. Next: For the cause and the fix, run stalewatch controllers operator. If that finds nothing, save the log and restart the process.",
    silent: {
      "the replica is a standby": { standby },
      "no object waits": { depth: { value: 0 } },
      "a reconcile finishes every 10 minutes": { reconciles: { value: 0.1 } },
      "Prometheus does not store the reconciles": { reconciles: { isScraped: () => false } },
      "a queue of client-go finishes work": { ...CLIENT_GO, finished: finished({}, 0.1, 5) },
      "a queue of client-go has never had a worker": { ...CLIENT_GO, finished: finished({}, 0, 0) },
      "a former leader stays alive, and another replica works": {
        leader: { ...reconciles, labels: { ...reconciles.labels, instance: "b" } },
      },
    },
    firing: {
      "another replica is a standby": { standby: { ...standby, labels: { ...OPERATOR, instance: "b" } } },
      "the replica holds one of two leases": {
        standby,
        leader: { ...standby, value: 1, labels: { ...OPERATOR, name: "other" } },
      },
      "one object waits": { depth: { value: 1 } },
      "a queue of client-go has finished one object": { ...CLIENT_GO, finished: { ...finished({}, 1, 0), until: 6 } },
      "its only worker hangs": { hung: { ...hung, from: 20 } },
    },
    others: {
      "the Job controller already blocks Jobs": [
        { ...QUEUED_JOBS, job: stuck({ cause: "Job controller", severity: "critical" }) },
        "StalewatchControllerStopped",
        "StalewatchJobsBlocked",
      ],
      "kube-controller-manager already does not answer": [
        { ...QUEUED_JOBS, finding: noAnswer(MANAGER, "critical", 8) },
        "StalewatchControllerStopped",
        NOT_ANSWERING,
      ],
      "its program stops answering while it is pending": [
        { finding: noAnswer("operator", "critical", 18) },
        "StalewatchControllerStopped",
        NOT_ANSWERING,
      ],
      "a warning about the program came first": [
        laggingCache("operator"),
        "StalewatchCacheLagging",
        "StalewatchControllerStopped",
      ],
    },
  },
  {
    alert: "StalewatchWorkerHung",
    series: { hung, depth: emptyQueue },
    minutes: [15, 30, 36],
    labels: { severity: "warning", ...RUNNER, ...IDS },
    summary: "Controller runner of operator in ops has a hung worker",
    description:
      "One reconcile has run for 20m 0s. Changes to its object have no effect, and the controller stops once all workers are stuck. Next: Find the unfinished reconcile in its log, then restart the process.",
    silent: { "a reconcile has run for 900 s": { hung: { value: 900 } } },
    firing: {
      "a reconcile of client-go has run for 901 s": { hung: { value: 901, labels: { controller: "" } } },
    },
    others: {
      ...withNoAnswer("StalewatchWorkerHung", 15),
      "the API server is stale": [{ watchCache }, "StalewatchApiServerStale"],
      "another controller of the program keeps failing": [
        { errors: series("stalewatch_reconciles_total", { ...OPERATOR, controller: "other", result: "error" }, 30, 0) },
        "StalewatchReconcileErrors",
        "StalewatchWorkerHung",
      ],
    },
  },
  {
    alert: "StalewatchQueueNotDraining",
    series: { depth: series("workqueue_depth", QUEUE, 21, 0), reconciles },
    minutes: [73, 85, 95],
    labels: { severity: "warning", ...RUNNER, ...IDS },
    summary: "Controller runner of operator in ops cannot drain its queue",
    description:
      "21 objects are waiting. The workers can't catch up, so changes are late. Common causes are too few workers, a short sync period, and slow or throttled requests. Next: Run stalewatch tune --prometheus URL, port-forwarding if needed.",
    silent: {
      "the replica is a standby": { standby },
      "20 objects wait": { depth: { value: 20 } },
      "the queue drains after an hour": { depth: { until: 65 } },
      "two objects wait for a busy worker": overload({ depth: 2 }),
      "the worker is busy 75% of the time": overload({ work: 45 }),
      "objects keep waiting for 30 s in client-go, which may have more workers": waitsInClientGo(30),
      "one of two workers is busy": overload({ workers: 2 }),
      "a start or a bulk change has added its objects only once": overload({ depth: 500, adds: 4 }),
      "each resync keeps the worker busy for half of its period": {
        ...overload(),
        depth: { value: 100, until: 50, isBreak: (minute) => minute % 10 < 5 },
        work: { ...overload()["work"], isBreak: (minute) => minute % 10 < 5 },
      },
      "only another replica has ever finished work": {
        own: finished({}, 0, 0),
        leader: { ...finished({ instance: "b" }, 1, 0), from: 1, until: 2 },
        drained: { ...emptyQueue, labels: { ...QUEUE, instance: "b" } },
      },
    },
    firing: {
      "a queue of client-go has never had a worker": { ...CLIENT_GO, finished: finished({}, 0, 0) },
      "three objects keep waiting for a busy worker": overload(),
      "an older controller-runtime has no controller label on its queue": {
        ...overload(),
        work: { ...overload()["work"], labels: { ...QUEUE, controller: "" } },
      },
      "objects keep waiting for 31 s in client-go": waitsInClientGo(31),
    },
    timed: { "the only worker is overloaded": [overload(), 17, 56] },
    // Each cause lasts for 80 minutes, and the queue is deep all the time.
    others: {
      ...withNoAnswer("StalewatchQueueNotDraining", 73),
      // A queue that has been deep for an hour counts for 3 more minutes, because it may only be between two bursts.
      "its program has paged before": [
        { finding: noAnswer("operator", "critical", 8) },
        NOT_ANSWERING,
        "StalewatchQueueNotDraining after its cause",
      ],
      "a controller that has stopped for over an hour needs 10 minutes for its backlog": [
        { reconciles: { value: 0, until: 75 } },
        "StalewatchControllerStopped",
      ],
      "kube-controller-manager finishes no Job": [QUEUED_JOBS, "StalewatchControllerStopped"],
      "every reconcile fails": [
        { reconciles: { labels: { result: "error" }, healthy: 0 } },
        "StalewatchQueueNotDraining",
        "StalewatchReconcileErrors",
      ],
      "a worker hangs": [{ hung }, "StalewatchQueueNotDraining", "StalewatchWorkerHung"],
      "Cluster API skips nine reconciles of ten": [
        { capiSkips, adds: series("workqueue_adds_total", QUEUE, 100, 100) },
        "StalewatchQueueNotDraining",
        "StalewatchStaleSkips",
      ],
    },
  },
  {
    alert: "StalewatchStaleSkips",
    series: {
      skips: series("stale_sync_skips_total", { ...RUNNER, resource: "jobs" }, 70, 0),
      adds: series("workqueue_adds_total", QUEUE, 100, 100),
      depth: emptyQueue,
    },
    minutes: [13, 45, 51],
    gapMinutes: 5,
    labels: { severity: "warning", ...RUNNER, ...IDS },
    summary: "operator in ops keeps waiting for its stale cache of jobs",
    description:
      "Its own writes reach the cache late. Controller runner skips 70% of its reconciles to wait for them, so its work is delayed. Next: Check its CPU, its network and the API server.",
    silent: {
      "54% are skipped": { skips: { value: 54 } },
      "10 of 15 are skipped": { skips: { value: 10 / 15 }, adds: { value: 1, healthy: 1 } },
      "the skips end after 5 minutes": { skips: { until: 10 } },
      "Prometheus does not store the queue": { adds: { isScraped: () => false } },
      "55% are skipped": { skips: { value: 55 } },
      "writes are 30 s late": lateWrites(30),
      "the writes to a cache without skips are late": {
        ...lateWrites(31, { resource: "pods" }),
        none: series("stale_sync_skips_total", { ...RUNNER, resource: "pods" }, 0, 0),
      },
    },
    firing: {
      "56% are skipped": { skips: { value: 56 } },
      "writes are 31 s late": lateWrites(31),
      "11 of 15 are skipped": { skips: { value: 11 / 15 }, adds: { value: 1, healthy: 1 } },
      "the HPA controller skips": {
        skips: { value: 0 },
        ...upstream("horizontalpodautoscaler", 70, "horizontal_pod_autoscaler"),
      },
      "Prometheus stores the reconciles, but not the queue": { adds: { metric: "controller_runtime_reconcile_total" } },
    },
    others: {
      ...withNoAnswer("StalewatchStaleSkips", 13),
      "the cache of the program lags": [laggingCache("operator"), "StalewatchCacheLagging"],
      "two of three upstream controllers skip reconciles": [
        { skips: { value: 0 }, ...upstream("job", 70), ...upstream("daemonset", 70), ...upstream("replicaset", 1) },
        "StalewatchStaleSkips",
        "StalewatchStaleSkips",
      ],
    },
    timed: {
      "writes are late, and one reconcile is skipped in 3 minutes": [
        { ...lateWrites(31), skips: { value: 1 / 3 } },
        13,
        51,
      ],
      "56% are skipped": [{ skips: { value: 56 } }, 13, 51],
      "they are, and the queue is scraped every other minute": [{ ...SPARSE_QUEUE, skips: { value: 56 } }, 13, 51],
    },
  },
  {
    alert: "StalewatchStaleReads",
    series: {
      waited: series(`${WAITS}_sum`, OPERATOR, 225, 0),
      reads: series(`${WAITS}_count`, OPERATOR, 100, 100),
      depth: emptyQueue,
    },
    minutes: [12, 40, 49],
    labels: { severity: "warning", ...OPERATOR, ...IDS },
    summary: "Reads by operator in ops keep waiting for a stale cache",
    description:
      "A read waits 2.25s on average until the cache contains the program's latest writes. Its work is delayed. Next: Check its CPU, its network and the API server.",
    silent: {
      "a read waits 250 ms": { waited: { value: 25 } },
      "there are 10 reads": { waited: { value: 2 }, reads: { value: 10 / 15, healthy: 0 } },
      "reads wait for 30 s in 4 minutes": { ...RARE_READS, waited: { value: 7.5 } },
      "reads wait for one minute": { waited: { value: 5_000, until: 6 } },
    },
    firing: {
      "a read waits 260 ms": { waited: { value: 26 } },
      "reads are rare, and wait for 33 s in 3 minutes": RARE_READS,
      "there are 11 reads": { waited: { value: 2 }, reads: { value: 11 / 15, healthy: 0 } },
    },
    others: {
      "reads time out, so that reconciles fail": [
        { errors: series("controller_runtime_reconcile_total", { ...RUNNER, result: "error" }, 50, 0) },
        "StalewatchReconcileErrors",
        "StalewatchStaleReads",
      ],
      "the sidecar reports the cache": [
        { ...RARE_READS, ...laggingCache("operator") },
        "StalewatchCacheLagging",
        "StalewatchStaleReads",
      ],
      "the cache of another program is reported": [
        { ...RARE_READS, ...laggingCache("other") },
        "StalewatchCacheLagging",
        "StalewatchStaleReads",
      ],
    },
    timed: {
      "a read waits 260 ms": [{ waited: { value: 26 } }, 15, 46],
    },
  },
  {
    alert: "StalewatchReconcileErrors",
    series: {
      errors: series("stalewatch_reconciles_total", { ...RUNNER, result: "error" }, 30, 0),
      rest: series("stalewatch_reconciles_total", { ...RUNNER, result: "changed" }, 90, 90),
      depth: emptyQueue,
    },
    minutes: [29, 45, 60],
    labels: { severity: "warning", ...RUNNER, ...IDS },
    summary: "Controller runner of operator in ops keeps failing",
    description:
      "25% of its reconciles are failing. Changes to the affected objects have no effect until a retry succeeds. Next: Find the error in its log.",
    silent: {
      "10% fail": { errors: { value: 10 } },
      "5 of 20 fail": { errors: { value: 5 / 15 }, rest: { value: 1, healthy: 1 } },
      "the reconciles are skipped": { errors: { labels: { result: "skipped" } } },
      "1% fail in controller-runtime": ofRuntime(1, 99, 0),
      "controller-runtime fails only with conflicts of updates": ofRuntime(30, 90, 30),
      "it fails only with conflicts of patches": ofRuntime(30, 90, 30, { method: "PATCH" }),
      "the library counts the errors as passing conflicts": { rejected, passing: passingConflicts(30) },
      "a library without that counter has as many conflicts": { rejected },
      "most reconciles fail for 10 minutes": {
        ...ofRuntime(90, 30, 0),
        errors: { ...ofRuntime(90, 30, 0)["errors"], until: 15 },
      },
      "one reconcile fails, and nothing else happens": {
        ...ofRuntime(1, 0, 0),
        errors: { ...ofRuntime(1, 0, 0)["errors"], until: 6 },
      },
    },
    firing: {
      "every reconcile has a conflict of a patch": ofRuntime(30, 0, 30, { method: "PATCH" }),
      "the only object has a conflict every 15 minutes": ofRuntime(1 / 15, 0, 1 / 15),
      "the library finds that the conflicts last": { rejected, passing: passingConflicts(0) },
      "11% fail": { errors: { value: 11 } },
      "6 of 21 fail": { errors: { value: 6 / 15 }, rest: { value: 1, healthy: 1 } },
      "many objects fail together every 5 minutes": {
        ...ofRuntime(150, 90, 0),
        errors: { ...ofRuntime(150, 90, 0)["errors"], isBreak: (minute) => minute % 5 !== 0 },
      },
      "the errors are terminal": { errors: { labels: { result: "terminal_error" } } },
      "half of the errors of controller-runtime are conflicts": ofRuntime(30, 90, 15),
      "the objects that it creates already exist": ofRuntime(30, 90, 30, { method: "POST" }),
      "its updates are forbidden": ofRuntime(30, 90, 30, { code: "403" }),
      "the only object fails every 17 minutes": ofRuntime(1 / 17, 0, 0),
    },
    timed: {
      "steady errors stop": [ofRuntime(30, 90, 0), 29, 53],
      "errors pause for 5 minutes in every 15": [
        {
          ...ofRuntime(30, 90, 0),
          errors: { ...ofRuntime(30, 90, 0)["errors"], until: 60, isBreak: (minute) => minute % 15 < 5 },
        },
        29,
        75,
      ],
    },
  },
];
