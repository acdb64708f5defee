import { type Labels, type Series, START } from "../evaluate.ts";
import { type Changes, type RuleCase, series } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { overload } from "./controllers.ts";
import { stuck } from "./jobs.ts";
import { RUNNER } from "./rivals.ts";

const ALERT = "StalewatchControllerNotAnswering";
const program = "kube-controller-manager";
const ROW = { controller: "deployment", program, check: "no-answer" };
const LOOP = { controller: "widget", program: "widget", check: "write-loop" };
const WARNING = { severity: "warning" };

function finding(labels: Labels): Series {
  const all = { ...ROW, severity: "critical", ...labels };
  return series("stalewatch_controller_finding_since_timestamp_seconds", all, (START - 2) * 60);
}

function message(labels: Labels, text: string): Series {
  return series("stalewatch_controller_finding_info", { ...labels, message: text }, 1);
}

function staleCache(state: string, target: string = program): Changes {
  const lag = series("stalewatch_cache_lag_lower_bound_seconds", { target, name: program, resource: "pods" }, 90, 0);
  return { lag, state: cacheState({ state, target }) };
}

function stopped(job: string, controller: string): Changes {
  return {
    depth: series("workqueue_depth", { job, controller }, 7, 0),
    reconciles: series("controller_runtime_reconcile_total", { job, controller }, 0, 5),
  };
}

const blocked = (cause: string, severity: string): Changes => ({ job: stuck({ cause, severity }) });

/** Other evidence of the same fault: its alert, the minute in which that fires, its severity, the program, and its series. */
const EVIDENCE: Readonly<Record<string, readonly [string, number, string, string, Changes]>> = {
  "the Job controller": ["StalewatchJobsBlocked", 7, "critical", program, blocked("Job controller", "critical")],
  "the TTL controller": ["StalewatchJobsBlocked", 7, "warning", program, blocked("TTL controller", "warning")],
  "the scheduler": [
    "StalewatchJobsBlocked",
    7,
    "warning",
    "kube-scheduler",
    blocked("scheduler default-scheduler", "warning"),
  ],
  "a second scheduler": ["StalewatchJobsBlocked", 7, "warning", "volcano", blocked("scheduler volcano", "warning")],
  "Jobs that Kueue ignores": ["StalewatchJobsBlocked", 7, "warning", "kueue", blocked("manager Kueue", "warning")],
  "a lagging cache": ["StalewatchCacheLagging", 11, "warning", program, staleCache("lagging")],
  "a stalled cache": ["StalewatchCacheStalled", 6, "critical", program, staleCache("stalled")],
  "the queue of a job": ["StalewatchControllerStopped", 24, "critical", "shop", stopped("ops/shop-metrics", "a")],
  "the queue of a controller": ["StalewatchControllerStopped", 24, "critical", "widget", stopped("shop", "widget")],
};

/** Only a stalled cache explains a program that doesn't answer. The other alerts are its symptoms, unless they come first or page. */
const orders: NonNullable<RuleCase["others"]> = Object.fromEntries(
  Object.entries(EVIDENCE).flatMap(([name, [other, fires, severity, own, evidence]]) => {
    const from = (minute: number, labels: Labels): Changes => ({
      ...evidence,
      finding: { from: minute, labels: { program: own, severity, ...labels } },
    });
    const before = fires - 2;
    const isCause = other === "StalewatchCacheStalled";
    const opposite = { severity: severity === "warning" ? "critical" : "warning" };
    return [
      [`it fires before ${name}`, [from(before, {}), ALERT, ...(isCause ? [other] : [])]],
      [`it fires after ${name}`, [from(fires, {}), other, ...(isCause ? [] : [ALERT])]],
      [`it is due together with ${name}`, [from(fires - 1, {}), isCause ? other : ALERT]],
      [`${name} is of another program`, [from(before, { program: "other" }), ALERT, other]],
      [
        `it is ${opposite.severity} before ${name}`,
        [from(before, opposite), ALERT, ...(severity === "critical" ? [other] : [])],
      ],
      [`it is ${opposite.severity} after ${name}`, [from(fires, opposite), other, ...(isCause ? [] : [ALERT])]],
    ];
  }),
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
  const target = { namespace: "ops", job: "orders-controller-manager-metrics-service" };
  return {
    finding: { labels: { program: deployment } },
    name: series("stalewatch_program_info", { ...target, program: "orders" }, 1, 1),
    looping: series("stalewatch_write_loop_objects", { ...target, controller: "order" }, 1, 0),
  };
}

export const answerCases: readonly RuleCase[] = [
  {
    alert: ALERT,
    series: {
      finding: finding({}),
      message: message(ROW, "No response since 00:03:00 UTC"),
      waiting: series("stalewatch_controller_waiting_objects", { controller: "deployment" }, 2, 0),
    },
    minutes: [6, 40, 62],
    labels: { severity: "critical", program, program_id: program },
    summary: "kube-controller-manager is not responding",
    description:
      "deployment: No response since 00:03:00 UTC. This has lasted for 3m 0s or more. Next: stalewatch controllers kube-controller-manager",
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
      "a new sidecar reports only a warning for 10 minutes": {
        finding: { isBreak: (minute) => minute >= 10 && minute < 24 },
        later: { ...finding(WARNING), from: 14, until: 24 },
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
      ...orders,
    },
  },
  {
    alert: "StalewatchWriteLoop",
    series: {
      finding: finding({ ...LOOP, ...WARNING }),
      message: message(LOOP, "Widget shop/a is rewritten in a loop by operator"),
    },
    minutes: [7, 20, 30],
    labels: { ...WARNING, program: "widget", program_id: "widget" },
    summary: "An object managed by widget is in a write loop",
    description:
      "widget: Widget shop/a is rewritten in a loop by operator. This began 4m 0s ago. Each write adds load on etcd and on every watcher. Next: stalewatch controllers widget",
    silent: {
      "the severity is info": { finding: { labels: { severity: "info" } } },
      "the loop ends after two minutes": { finding: { until: 7 } },
      "a library's loop ends after a minute": ofLibrary({ until: 6 }),
      "a library counts no looping object": ofLibrary({ value: 0 }),
    },
    firing: {
      "a library counts one looping object": ofLibrary({}),
      "a library's loop also fills the queue": {
        ...ofLibrary({ until: 50 }),
        ...overload(),
        depth: { ...series("workqueue_depth", { ...RUNNER, name: "runner" }, 3, 0), until: 50 },
      },
      "a library and the sidecar see the same loop": { ...ofLibrary({}), finding: { labels: { program: "operator" } } },
      "a library and the sidecar know the looping program by different names":
        kubebuilderLoop("orders-controller-manager"),
    },
    others: {
      "the controller does not answer": [{ finding: { labels: { check: "no-answer" } } }, ALERT],
      "a library and the sidecar see loops in different programs": [
        kubebuilderLoop("billing-controller-manager"),
        "StalewatchWriteLoop",
        "StalewatchWriteLoop",
      ],
    },
  },
];
