import { type Labels, type Series, START } from "../evaluate.ts";
import { type Changes, type RuleCase, series } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { stuck } from "./jobs.ts";

const ALERT = "StalewatchControllerNotAnswering";
const program = "kube-controller-manager";
const ROW = { controller: "deployment", program, check: "no-answer" };
const LOOP = { controller: "widget", program: "widget", check: "write-loop" };
const WARNING = { severity: "warning" };
const INFO = { severity: "info" };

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

/** An alert that fires for the program, whatever its rule says. It has every label by which an alert names a program. */
function alreadyFiring(alertname: string, name: string, labels: Labels, from: number, until: number): Series {
  const names = { program: name, target: name, job: name, controller: name };
  return { ...series("ALERTS", { alertname, alertstate: "firing", ...names, ...labels }, 1), from, until };
}

/** Each order of the two alerts. Only a critical alert follows a warning. */
const orders: NonNullable<RuleCase["others"]> = Object.fromEntries(
  Object.entries(EVIDENCE).flatMap(([name, [other, fires, severity, own, evidence]]) => {
    const cause = evidence["job"]?.labels?.["cause"] ?? "";
    const foreign = (level: string): Series =>
      alreadyFiring("OfTheUser", own, { cause, severity: level }, fires - 3, fires + 4);
    const lasting = Object.fromEntries(Object.entries(evidence).map(([key, one]) => [key, { ...one, until: 50 }]));
    const outlasts = fires + (other === "StalewatchCacheStalled" ? 18 : 13);
    const from = (minute: number, labels: Labels): Changes => ({
      ...evidence,
      foreignWarning: foreign("warning"),
      foreignCritical: foreign("critical"),
      finding: { from: minute, labels: { program: own, severity, ...labels } },
    });
    const [before, after] = [fires - 2, fires];
    const opposite = { severity: severity === "warning" ? "critical" : "warning" };
    return [
      [`it fires before ${name}`, [from(before, {}), ALERT]],
      [
        `Prometheus has let it fire beside ${name}`,
        [
          {
            ...lasting,
            finding: { value: undefined },
            tie: alreadyFiring(ALERT, own, { severity }, fires + 1, outlasts),
          },
          ALERT,
          other,
        ],
      ],
      [`it fires after ${name}`, [from(after, {}), other]],
      // answerRules is evaluated before controllerRules, and after the other groups.
      [
        `it is due together with ${name}`,
        [from(fires - 1, {}), other === "StalewatchControllerStopped" ? ALERT : other],
      ],
      [`${name} is of another program`, [from(before, { program: "other" }), ALERT, other]],
      [
        `it is ${opposite.severity} before ${name}`,
        [from(before, opposite), ALERT, ...(severity === "critical" ? [other] : [])],
      ],
      [
        `it is ${opposite.severity} after ${name}`,
        [from(after, opposite), other, ...(severity === "warning" ? [ALERT] : [])],
      ],
    ];
  }),
);

export const answerCases: readonly RuleCase[] = [
  {
    alert: ALERT,
    series: {
      finding: finding({}),
      message: message(ROW, "No answer since 00:03:00 UTC"),
      waiting: series("stalewatch_controller_waiting_objects", { controller: "deployment" }, 2, 0),
    },
    minutes: [6, 40, 50],
    labels: { severity: "critical", program },
    summary: "kube-controller-manager does not answer",
    description:
      "deployment: No answer since 00:03:00 UTC. This has lasted for 3m 0s or more. Next: stalewatch controllers kube-controller-manager",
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
      "a warning becomes critical within a minute": { early: { ...finding(WARNING), from: 4, until: 5 } },
      "a new sidecar reports only a warning": { finding: { until: 10 }, later: { ...finding(WARNING), from: 14 } },
    },
    others: {
      "the finding is a loop": [{ finding: { labels: { check: "write-loop", ...WARNING } } }, "StalewatchWriteLoop"],
      "two programs do not answer": [{ second: finding({ program: "kube-scheduler" }) }, ALERT, ALERT],
      "a warning becomes critical later": [
        { early: { ...finding(WARNING), until: 10 }, finding: { from: 10 } },
        ALERT,
        ALERT,
      ],
      "one forgotten object remains": [
        { finding: { until: 10 }, later: { ...finding(WARNING), from: 10 }, waiting: { value: 1 } },
        ALERT,
        ALERT,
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
      "it was critical for less than a minute, and so does not hold back a critical alert": [
        {
          finding: { until: 6 },
          later: { ...finding(WARNING), from: 6 },
          job: { ...stuck({ cause: "Job controller", severity: "critical" }), from: 10 },
        },
        ALERT,
        "StalewatchJobsBlocked",
      ],
      "a quota blocks Jobs": [blocked("quota shop/compute", "warning"), ALERT, "StalewatchJobsBlocked"],
      "Prometheus has let a stalled cache fire beside it": [
        { tie: alreadyFiring("StalewatchCacheStalled", program, { severity: "critical" }, 7, 20) },
        ALERT,
        "StalewatchCacheStalled",
      ],
      "the user has lowered the other alert to info": [
        { finding: { labels: WARNING }, lowered: alreadyFiring("StalewatchCacheStalled", program, INFO, 4, 45) },
        ALERT,
        "StalewatchCacheStalled",
      ],
      "the user has lowered it to info": [
        {
          ...blocked("TTL controller", "warning"),
          finding: { value: undefined },
          lowered: alreadyFiring(ALERT, program, INFO, 4, 45),
        },
        ALERT,
        "StalewatchJobsBlocked",
      ],
      "the user has lowered it to info, and a cache lags": [
        {
          ...staleCache("lagging"),
          finding: { value: undefined },
          lowered: alreadyFiring(ALERT, program, INFO, 4, 45),
        },
        ALERT,
        "StalewatchCacheLagging",
      ],
      "it is still pending when blocked Jobs raise a warning": [
        { ...blocked("TTL controller", "warning"), finding: { from: 6 } },
        ALERT,
        "StalewatchJobsBlocked",
      ],
      "it is still pending when a lagging cache raises a warning": [
        { ...staleCache("lagging"), finding: { from: 10 } },
        ALERT,
        "StalewatchCacheLagging",
      ],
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
    labels: { ...WARNING, program: "widget" },
    summary: "An object of widget is rewritten in a loop",
    description:
      "widget: Widget shop/a is rewritten in a loop by operator. This began 4m 0s ago. Each write loads etcd and its watchers. Next: stalewatch controllers widget",
    silent: {
      "the severity is info": { finding: { labels: { severity: "info" } } },
      "the loop ends after two minutes": { finding: { until: 7 } },
    },
    others: { "the controller does not answer": [{ finding: { labels: { check: "no-answer" } } }, ALERT] },
  },
];
