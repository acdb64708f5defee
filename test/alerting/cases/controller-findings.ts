import { type Labels, type Series, START } from "../evaluate.ts";
import { type Changes, type RuleCase, series } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { overload } from "./controllers.ts";
import { stuck } from "./jobs.ts";
import { idOf, RUNNER, targetOf } from "./rivals.ts";

const ALERT = "StalewatchControllerNotAnswering";
const program = "kube-controller-manager";
const ROW = { controller: "deployment", program, check: "no-answer" };
const LOOP = { controller: "widget", program: "widget", check: "write-loop" };
const WARNING = { severity: "warning" };

function finding(labels: Labels): Series {
  const all = { ...ROW, program_id: idOf(labels["program"] ?? program), severity: "critical", ...labels };
  return series("stalewatch_controller_finding_since_timestamp_seconds", all, (START - 2) * 60);
}

function message(labels: Labels, text: string): Series {
  return series("stalewatch_controller_finding_info", { ...labels, message: text }, 1);
}

function staleCache(state: string, target: string = program): Changes {
  const lag = series("stalewatch_cache_lag_lower_bound_seconds", { target, name: program, resource: "pods" }, 90, 0);
  return { lag, state: cacheState({ state, target }), id: targetOf(target) };
}

function stopped(job: string, controller: string): Changes {
  return {
    depth: series("workqueue_depth", { job, controller }, 7, 0),
    reconciles: series("controller_runtime_reconcile_total", { job, controller }, 0, 5),
  };
}

const blocked = (cause: string, severity: string): Changes => ({ job: stuck({ cause, severity }) });

/** Other evidence of the same fault: its alert, the program, and its series. */
const EVIDENCE: Readonly<Record<string, readonly [alert: string, program: string, Changes]>> = {
  "the Job controller": ["StalewatchJobsBlocked", program, blocked("Job controller", "critical")],
  "the TTL controller": ["StalewatchJobsBlocked", program, blocked("TTL controller", "warning")],
  "the scheduler": ["StalewatchJobsBlocked", "kube-scheduler", blocked("scheduler default-scheduler", "warning")],
  "a second scheduler": ["StalewatchJobsBlocked", "volcano", blocked("scheduler volcano", "warning")],
  "Jobs that Kueue ignores": ["StalewatchJobsBlocked", "kueue", blocked("manager Kueue", "warning")],
  "a stalled cache": ["StalewatchCacheStalled", program, staleCache("stalled")],
  "the queue of a job": ["StalewatchControllerStopped", "shop", stopped("ops/shop-metrics", "a")],
  "the queue of a controller": ["StalewatchControllerStopped", "widget", stopped("shop", "widget")],
};

/** Each of these has its own alert too, which the routes group by the same program_id. */
const WITH_EVIDENCE: NonNullable<RuleCase["others"]> = Object.fromEntries(
  Object.entries(EVIDENCE).map(([name, [other, own, evidence]]) => [
    `it fires together with ${name}`,
    [{ ...evidence, finding: finding({ program: own }) }, ALERT, other],
  ]),
);

/** Only a library reports the loop. */
function ofLibrary(changes: Partial<Series>): Changes {
  return {
    finding: { labels: { severity: "info" } },
    looping: { ...series("stalewatch_write_loop_objects", RUNNER, 1, 0), ...changes },
    workers: series("controller_runtime_max_concurrent_reconciles", RUNNER, 1, 1),
  };
}

/** The library calls its program "orders", while the sidecar names the program after a Deployment. */
function kubebuilderLoop(deployment: string): Changes {
  const target = {
    namespace: "ops",
    job: "orders-controller-manager-metrics-service",
    pod: "orders-controller-manager-7d9f8b6c55-x2k4p",
  };
  return {
    finding: { labels: { program: deployment, program_id: idOf(deployment) } },
    name: series("stalewatch_program_info", { ...target, program: "orders" }, 1, 1),
    looping: series("stalewatch_write_loop_objects", { ...target, controller: "order" }, 1, 0),
  };
}

const WIDGETS = { resource: "widgets.example.com", object_kind: "Widget", namespace: "shop" };

export const controllerFindingCases: readonly RuleCase[] = [
  {
    alert: "StalewatchObjectsFailing",
    series: {
      since: series("stalewatch_object_alert_since_timestamp_seconds", { ...WIDGETS, ...WARNING }, START * 60),
      start: series("stalewatch_check_start_timestamp_seconds", {}, 0, 0),
      names: series("stalewatch_object_alert_info", { ...WIDGETS, objects: "a (NotFound), b (Denied)" }, 1),
    },
    minutes: [7, 20, 26],
    labels: { ...WARNING, ...WIDGETS },
    summary: "Widget objects are failing in shop: a (NotFound), b (Denied)",
    description: "The newest failure began 2m 0s ago. Next: stalewatch controllers widgets.example.com -n shop",
    silent: { "they recover within two minutes": { since: { until: 6 } } },
    others: { "they were failing before the installation": [{ since: { value: -3_600 } }, "StalewatchOldFindings"] },
  },
  {
    alert: ALERT,
    series: {
      finding: finding({}),
      message: message(ROW, "No response since 00:03:00 UTC"),
      waiting: series("stalewatch_controller_waiting_objects", { controller: "deployment" }, 2, 0),
    },
    minutes: [6, 40, 46],
    labels: { severity: "critical", program, program_id: idOf(program) },
    summary: "kube-controller-manager: No response since 00:03:00 UTC",
    description:
      "Changes to the affected objects have no effect. This has lasted for 3m 0s or more. Next: stalewatch controllers kube-controller-manager",
    silent: {
      "the severity is info": { finding: { labels: { severity: "info" } } },
      "the finding is an effect": { finding: { labels: { caused_by: "stale-lock" } } },
      "the controller answers within a minute": { finding: { until: 6 } },
    },
    firing: {
      "it is a warning": { finding: { labels: WARNING } },
      "three controllers of the program wait": {
        second: finding({ controller: "statefulset" }),
        third: finding({ controller: "daemonset", ...WARNING }),
      },
      "a new sidecar reports only a warning for 2 minutes": {
        finding: { isBreak: (minute) => minute >= 10 && minute < 16 },
        later: { ...finding(WARNING), from: 14, until: 16 },
      },
      "a warning becomes critical within a minute": { early: { ...finding(WARNING), from: 4, until: 5 } },
    },
    others: {
      "the finding is a loop": [{ finding: { labels: { check: "write-loop", ...WARNING } } }, "StalewatchWriteLoop"],
      "two programs do not answer": [{ second: finding({ program: "kube-scheduler" }) }, ALERT, ALERT],
      "a warning becomes critical later": [
        { early: { ...finding(WARNING), until: 10 }, finding: { from: 10 } },
        ALERT,
        ALERT,
      ],
      "a new sidecar keeps reporting only a warning": [
        { finding: { until: 10 }, later: { ...finding(WARNING), from: 14 } },
        ALERT,
        `${ALERT} after its cause`,
      ],
      "a stalled cache outlasts it": [
        { ...staleCache("stalled"), finding: { from: 3, until: 10 } },
        ALERT,
        "StalewatchCacheStalled",
      ],
      "it outlasts blocked Jobs": [
        { job: { ...stuck({ cause: "Job controller", severity: "critical" }), until: 10 }, finding: { from: 8 } },
        "StalewatchJobsBlocked",
        ALERT,
      ],
      "a quota blocks Jobs": [blocked("quota shop/compute", "warning"), ALERT, "StalewatchJobsBlocked"],
      "its cache lags": [staleCache("lagging"), ALERT],
      "the cache of another program lags": [staleCache("lagging", "other"), ALERT, "StalewatchCacheLagging"],
      "it is only a warning about a stalled cache": [
        { ...staleCache("stalled"), finding: { labels: WARNING } },
        "StalewatchCacheStalled",
      ],
      ...WITH_EVIDENCE,
    },
  },
  {
    alert: "StalewatchWriteLoop",
    series: {
      finding: finding({ ...LOOP, ...WARNING }),
      message: message({ ...LOOP, program_id: "ops/widget" }, "Widget shop/a is rewritten in a loop by operator"),
    },
    minutes: [7, 20, 26],
    labels: { ...WARNING, program: "widget", program_id: "ops/widget" },
    summary: "An object managed by widget is in a write loop: Widget shop/a is rewritten in a loop by operator",
    description:
      "This began 4m 0s ago. Each write adds load on etcd and on every watcher. Next: stalewatch controllers widget",
    silent: {
      "the severity is info": { finding: { labels: { severity: "info" } } },
      "the loop ends after two minutes": { finding: { until: 7 } },
      "a library's loop ends after a minute": ofLibrary({ until: 6 }),
      "a library counts no looping object": ofLibrary({ value: 0 }),
    },
    firing: {
      "a library counts one looping object": ofLibrary({}),
      "a library and the sidecar see the same loop": {
        ...ofLibrary({}),
        finding: { labels: { program: "operator", program_id: "ops/operator" } },
      },
      "a library and the sidecar know the looping program by different names":
        kubebuilderLoop("orders-controller-manager"),
    },
    others: {
      "a library's loop also fills the queue": [
        {
          ...ofLibrary({ until: 50 }),
          ...overload(),
          depth: { ...series("workqueue_depth", { ...RUNNER, name: "runner" }, 3, 0), until: 50 },
        },
        "StalewatchQueueNotDraining",
        "StalewatchWriteLoop",
      ],
      "the controller does not answer": [{ finding: { labels: { check: "no-answer" } } }, ALERT],
      "a library and the sidecar see loops in different programs": [
        kubebuilderLoop("billing-controller-manager"),
        "StalewatchWriteLoop",
        "StalewatchWriteLoop",
      ],
    },
  },
];
