import { type Labels, type Series, START } from "../evaluate.ts";
import { type Changes, type RuleCase, series } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { noAnswer, NOT_ANSWERING } from "./rivals.ts";

const OWNER = { namespace: "shop", owner_kind: "CronJob", owner_name: "report", severity: "warning" };
const JOB = { ...OWNER, resource: "jobs", name: "report-1", check: "image-pull" };
const LEASE = { check: "stale-lock", reason: "LeaseNotRenewed", resource: "leases", cause: "leader of Lease a/b" };
const MANAGER = { namespace: "kube-system", owner_name: "kube-controller-manager", severity: "critical" };
const UNSCHEDULED = { check: "no-progress", cause: "scheduler default-scheduler" };
const IGNORED = { check: "job-ignored", cause: "Job controller", severity: "critical" };

export function stuck(labels: Labels, since: number = START * 60): Series {
  return series("stalewatch_stuck_since_timestamp_seconds", { ...JOB, ...labels }, since);
}

export function withMessage(finding: Series, message: string): Readonly<Record<string, Series>> {
  return { finding, message: series("stalewatch_finding_info", { ...finding.labels, severity: "", message }, 1) };
}

/** The Job controller ignores the Job. The cache recovers before it raises its own alert. */
function ignoredWith(cache: Labels, value = 1): Readonly<Record<string, Series>> {
  return { finding: { ...stuck(IGNORED), until: 12 }, cache: { ...cacheState(cache), value, until: 7 } };
}

/** The Job has a finding of this check while the program does not answer. */
function leftBy(program: string, check: string, labels: Labels = {}): Changes {
  const silent = noAnswer(program, "warning", START);
  return { finding: { labels: { check } }, silent: { ...silent, labels: { ...silent.labels, ...labels } } };
}

/** From minute 10, the finding is pending. */
function undated(labels: Labels): Changes {
  const marker = series("stalewatch_finding_undated_info", { ...JOB, ...labels }, 1);
  return { finding: { until: 10 }, marker: { ...marker, from: 10 } };
}

/** The start of a sidecar, in seconds. Without it, a case has a sidecar that does not export its start. */
function started(at: number, more: Partial<Series> = {}): Series {
  return { ...series("stalewatch_check_start_timestamp_seconds", {}, at), from: 0, until: Infinity, ...more };
}

/** The first sidecar starts 100 s before the first scrape. A second one replaces it in minute 10, and dates the finding as given. */
function restarted(since: number, later: Partial<Series>): Changes {
  const second = { instance: "b" };
  return {
    start: started(-100, { until: 10 }),
    finding: { value: since, until: 10 },
    secondStart: started(590, { labels: second, from: 10 }),
    secondFinding: { ...stuck(second, since), from: 10, ...later },
  };
}

export const jobCases: readonly RuleCase[] = [
  {
    alert: "StalewatchJobsBlocked",
    series: withMessage(stuck({ check: "quota-exceeded", cause: "quota shop/compute" }), "exceeded quota: compute"),
    minutes: [7, 20, 30],
    labels: { severity: "warning", namespace: "shop", cause: "quota shop/compute" },
    summary: "Jobs are blocked by quota shop/compute: exceeded quota: compute",
    description: "Affected Jobs and CronJobs: 1. They won't alert individually. Next: stalewatch jobs -n shop",
    silent: {
      "the finding is an effect": { finding: { labels: { caused_by: "stale-lock" } } },
      "kube-controller-manager had a stale cache of Jobs": ignoredWith({ resource: "jobs" }),
      "kube-controller-manager had a stale cache of CronJobs": ignoredWith({ resource: "cronjobs" }),
      "kube-controller-manager had a stalled cache of pods": ignoredWith({ state: "stalled" }),
      "a new sidecar does not know the age of what that cache explains": {
        ...ignoredWith({}),
        finding: { ...stuck(IGNORED), until: 10 },
        marker: { ...series("stalewatch_finding_undated_info", { ...JOB, ...IGNORED }, 1), from: 10, until: 14 },
      },
    },
    firing: {
      "the quota blocks two owners": { other: stuck({ owner_name: "import", cause: "quota shop/compute" }) },
      "a critical cause affects two namespaces": {
        finding: stuck(IGNORED),
        other: stuck({ ...IGNORED, namespace: "data" }),
      },
      "kube-scheduler affects two namespaces": {
        finding: stuck(UNSCHEDULED),
        other: stuck({ ...UNSCHEDULED, namespace: "data" }),
      },
      "a stale cache cannot explain the cause": { cache: cacheState({}) },
      "the cache is fresh": ignoredWith({ state: "fresh" }),
      "the cache is not lagging": ignoredWith({}, 0),
      "another process has a stale cache": ignoredWith({ name: "kube-scheduler" }),
      "the cache of nodes is stale": ignoredWith({ resource: "nodes" }),
    },
    others: {
      "a warning has no cause": [{ finding: { labels: { cause: "" } } }, "StalewatchJobStuck"],
      "a critical finding has no cause": [
        { finding: { labels: { cause: "", severity: "critical" } } },
        "StalewatchJobStuck",
      ],
      "the cause is a missing leader": [{ finding: { labels: LEASE } }, "StalewatchLeaderMissing"],
      "a silent Kueue has not released quota": [leftBy("kueue", "kueue-quota-leak"), NOT_ANSWERING],
      "a silent Kueue has not resumed a Job": [leftBy("kueue", "kueue-suspended"), NOT_ANSWERING],
      "a silent Kueue cannot explain the finding": [
        leftBy("kueue", "quota-exceeded"),
        NOT_ANSWERING,
        "StalewatchJobsBlocked",
      ],
      "another program is silent": [leftBy("operator", "kueue-quota-leak"), NOT_ANSWERING, "StalewatchJobsBlocked"],
      "Kueue has only a remark": [leftBy("kueue", "kueue-quota-leak", { severity: "info" }), "StalewatchJobsBlocked"],
      "Kueue is in a write loop": [
        leftBy("kueue", "kueue-quota-leak", { check: "write-loop" }),
        "StalewatchJobsBlocked",
        "StalewatchWriteLoop",
      ],
      "Kueue affects two namespaces": [
        { finding: stuck({ cause: "manager Kueue" }), other: stuck({ cause: "manager Kueue", namespace: "data" }) },
        "StalewatchJobsBlocked",
        "StalewatchJobsBlocked",
      ],
      "a warning affects two namespaces": [
        { other: stuck({ namespace: "data", cause: "quota shop/compute" }) },
        "StalewatchJobsBlocked",
        "StalewatchJobsBlocked",
      ],
    },
  },
  {
    alert: "StalewatchJobStuck",
    series: {
      ...withMessage(stuck({}), 'cannot pull image "report:v2"'),
      effect: stuck({ check: "run-blocked", resource: "cronjobs", name: "report", caused_by: "image-pull" }),
    },
    minutes: [7, 20, 30],
    labels: { ...OWNER, check: "image-pull" },
    summary: 'CronJob shop/report is stuck: cannot pull image "report:v2"',
    description: "This began 2m 0s ago. Next: stalewatch jobs -n shop",
    silent: {
      "the severity is info": { finding: { labels: { severity: "info" } } },
      "the Job recovers after two minutes": { finding: { until: 7 } },
    },
    timed: {
      "a new sidecar does not know its age": [undated({}), 7, 30],
      "a new sidecar does not know the age of another problem": [undated({ check: "no-pods" }), 7, 20],
    },
    firing: {
      "a pod is stuck": { finding: { labels: { resource: "pods" } } },
      "the next run replaces the Job": { finding: { until: 10 }, next: { ...stuck({ name: "report-2" }), from: 15 } },
      "it began in the second of the installation": { start: started(-100), finding: { value: -100 } },
      "it began a minute after the first scrape of a sidecar without a start": { finding: { value: 60 } },
      "the sidecar restarts before it reports the finding": {
        ...restarted(-90, {}),
        finding: { value: undefined },
      },
      "the sidecar restarts without a state directory": restarted(-90, {}),
      "a sidecar without a start is upgraded": { ...restarted(60, {}), start: started(0, { value: undefined }) },
      "the clock of the sidecar is an hour ahead": { start: started(3_600) },
    },
    others: {
      "it began a second before the installation": [
        { start: started(-100), finding: { value: -101 } },
        "StalewatchOldFindings",
      ],
      "it began 59 s after the first scrape of a sidecar without a start": [
        { finding: { value: 59 } },
        "StalewatchOldFindings",
      ],
      "the Job has failed": [{ finding: { labels: { check: "job-failed" } } }, "StalewatchJobFailed"],
      "a CronJob is stuck": [{ finding: { labels: { resource: "cronjobs" } } }, "StalewatchJobOwnerStuck"],
      "it has a cause": [{ finding: { labels: { cause: "node a" } } }, "StalewatchJobsBlocked"],
    },
  },
  {
    alert: "StalewatchJobFailed",
    series: withMessage(
      { ...stuck({ check: "job-failed" }), metric: "stalewatch_failed_since_timestamp_seconds" },
      "container main was OOMKilled",
    ),
    minutes: [7, 20, 30],
    labels: { ...OWNER, check: "job-failed" },
    summary: "CronJob shop/report has failed: container main was OOMKilled",
    description: "This began 2m 0s ago. Next: stalewatch jobs -n shop --logs",
    silent: {
      "the severity is info": { finding: { labels: { severity: "info" } } },
    },
    others: { "the Job is stuck": [{ finding: stuck({}) }, "StalewatchJobStuck"] },
  },
  {
    alert: "StalewatchJobOwnerStuck",
    // Without a message.
    series: { finding: stuck({ check: "run-overdue", resource: "cronjobs", name: "report" }) },
    minutes: [7, 20, 30],
    labels: { ...OWNER, check: "run-overdue" },
    summary: "CronJob shop/report is stuck: run-overdue",
    description: "This began 2m 0s ago. Next: stalewatch jobs -n shop",
    silent: { "the finding is an effect": { finding: { labels: { caused_by: "image-pull" } } } },
    others: {
      "a Job is stuck": [{ finding: { labels: { resource: "jobs" } } }, "StalewatchJobStuck"],
      "a pod is stuck": [{ finding: { labels: { resource: "pods" } } }, "StalewatchJobStuck"],
      "it has a cause": [{ finding: { labels: { cause: "CronJob controller" } } }, "StalewatchJobsBlocked"],
      "it is an expired Lease": [{ finding: { labels: { ...LEASE, cause: "" } } }, "StalewatchLeaderMissing"],
    },
  },
  {
    alert: "StalewatchLeaderMissing",
    series: {
      finding: stuck({ ...LEASE, ...MANAGER, owner_kind: "Lease" }),
      effect: stuck({ ...IGNORED, caused_by: "stale-lock" }),
    },
    minutes: [7, 20, 26],
    labels: { ...MANAGER, program_id: "kube-controller-manager" },
    summary: "kube-system/kube-controller-manager has no leader",
    description:
      "Its lease expired 2m 0s ago. Its controllers won't do anything until a replica acquires the lease. Next: kubectl -n kube-system get pods",
    silent: { "a replica acquires the lease after two minutes": { finding: { until: 7 } } },
    others: { "the lease is a lock": [{ finding: { labels: { reason: "HolderFinished" } } }, "StalewatchJobsBlocked"] },
  },
  {
    alert: "StalewatchOldFindings",
    series: { finding: stuck({}, -86_400) },
    minutes: [10, 25, 33],
    labels: { severity: "warning" },
    summary: "Workloads and types with problems from before Stalewatch was installed: 1 (shop/report)",
    description:
      "They won't alert individually until they have recovered. For failing objects, replace jobs with controllers in the following command. Next: stalewatch jobs",
    silent: { "the severity is info": { finding: { labels: { severity: "info" } } } },
    firing: {
      "the sidecar restarts": restarted(-101, {}),
      "the finding arrives before the other series of the sidecar": {
        finding: { from: 0 },
        sidecar: { isScraped: (minute) => minute > 0 },
      },
      "a later run has the same problem": {
        finding: { until: 12 },
        next: { ...stuck({ name: "report-2" }, -86_400), from: 15 },
      },
    },
    others: {
      "a leader is missing": [{ finding: { labels: LEASE } }, "StalewatchLeaderMissing"],
      "a later run has another problem": [
        { next: stuck({ name: "report-2", check: "crash-loop" }) },
        "StalewatchOldFindings",
        "StalewatchJobStuck",
      ],
    },
  },
];
