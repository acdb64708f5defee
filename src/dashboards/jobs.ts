import {
  allProblems,
  FAILED,
  namespaceColumn,
  namespaceLink,
  OBJECTS,
  STUCK,
  workColumn,
  WORKLOAD,
  worstProblems,
} from "./jobs-problems.ts";
import {
  CLUSTER,
  type DashboardSpec,
  type PanelQuery,
  type PanelSpec,
  problemCount,
  silentClusters,
} from "./panels.ts";
import { durationGraph, peakOf } from "./programs.ts";

const CRONJOB = "cluster, object_namespace, name";
const NAMESPACE = "cluster, object_namespace";

function ofCronJobs(metric: string): string {
  return `max by (${CRONJOB}) (stalewatch_cronjob_${metric}{${OBJECTS}})`;
}

const MISSED = ofCronJobs("missed_runs");
const DURATION = `max by (${CRONJOB}) ${peakOf(`stalewatch_cronjob_last_duration_seconds{${OBJECTS}}`)}`;

/** `max` counts each Job once if there are several sidecars. */
const RUNNING = `max by (${NAMESPACE}) (stalewatch_running_jobs{${OBJECTS}})`;
const MOST_RUNNING = `max by (${NAMESPACE}) ${peakOf(`stalewatch_running_jobs{${OBJECTS}}`)}`;

function finished(how: "increase" | "rate", result: string, range: string): string {
  return `max by (${NAMESPACE}) (${how}(stalewatch_finished_jobs_total{${OBJECTS}, result="${result}"}[${range}]))`;
}

function perMinute(result: string): PanelQuery {
  return { name: `${result}/min`, expr: `60 * sum by (cluster) (${finished("rate", result, "$__rate_interval")})` };
}

const NO_JOBS = "No Jobs, or no sidecar";

/** The sidecar remembers this many runs of a CronJob. */
const MAX_STREAK = 10;

const streaks = Array.from({ length: MAX_STREAK - 1 }, (_, index) => index + 2);

const cronJobs: PanelSpec = {
  type: "table",
  title: "CronJobs",
  description:
    "A failure streak may be longer than shown. The sidecar only tracks the last 10 runs, and after a restart it only sees the Jobs that still exist. To see schedules and history, run: stalewatch cronjobs -n NAMESPACE",
  unit: "dtdurations",
  height: 6,
  noValue: "No sidecar is reporting any CronJobs",
  queries: [
    { name: "Known", expr: `max by (${CRONJOB}, state) (stalewatch_cronjob_state_info{${OBJECTS}})` },
    { name: "Last result", expr: ofCronJobs("consecutive_failed_runs") },
    { name: "Missed", expr: MISSED },
    { name: "Succeeded ago", expr: `time() - ${ofCronJobs("last_success_timestamp_seconds")}` },
    { name: "Next run in", expr: `clamp_min(${ofCronJobs("next_run_timestamp_seconds")} - time(), 0)` },
  ],
  columns: [
    namespaceColumn,
    {
      heading: "Name",
      label: "name",
      width: 140,
      grows: true,
      links: [namespaceLink, { title: "Open the status page", statusPath: "/" }],
    },
    {
      heading: "State",
      label: "state",
      width: 105,
      verdicts: {
        invalid: { color: "red", text: "Invalid" },
        missed: { color: "red", text: "Overdue" },
        failed: { color: "red", text: "Failing" },
        stuck: { color: "red", text: "Stuck" },
        running: { color: "text", text: "Running" },
        waiting: { color: "text", text: "No result" },
        succeeded: { color: "text", text: "Scheduled" },
        suspended: { color: "orange", text: "Suspended" },
      },
    },
    {
      heading: "Last result",
      width: 150,
      unit: "none",
      verdicts: {
        0: { color: "green", text: "Succeeded" },
        1: { color: "red", text: "Failed once" },
        ...Object.fromEntries(
          streaks.map((count) => [count, { color: "red", text: `Failed ${count} in a row` }] as const),
        ),
      },
    },
    { heading: "Missed", width: 95, unit: "none", redFrom: 1 },
    { heading: "Succeeded ago", width: 135 },
    { heading: "Next run in", width: 105, verdicts: { 0: { color: "text", text: "due now" } } },
  ],
  sortBy: { Missed: "descending", "Last result": "descending" },
};

function recentRuns(matchers: string = ""): string {
  return `sum by (${WORKLOAD}) (max by (${WORKLOAD}, result) (stalewatch_workload_recent_runs{${OBJECTS}${matchers}}))`;
}

const FAILED_RUNS = recentRuns(', result="failed"');

const frequentWork: PanelSpec = {
  type: "table",
  title: "Failed runs of frequent work",
  description:
    "Work that runs again within half an hour only alerts once it keeps failing, so its occasional failures show up here. Counts up to the last 20 runs that the sidecar has seen.",
  unit: "none",
  noValue: "No frequent work has failed lately",
  queries: [
    { name: "Share", expr: `${FAILED_RUNS} / ${recentRuns()}` },
    { name: "Failed", expr: FAILED_RUNS },
    { name: "Runs", expr: recentRuns() },
  ],
  columns: [
    namespaceColumn,
    { heading: "Kind", label: "owner_kind", width: 100 },
    { heading: "Name", label: "owner_name", width: 180, grows: true, links: [namespaceLink] },
    { ...workColumn, grows: true },
    { heading: "Share", width: 90, unit: "percentunit", redFrom: 0.5 },
    { heading: "Failed", width: 80 },
    { heading: "Runs", width: 80 },
  ],
  sortBy: { Share: "descending" },
};

/** A graph of a histogram without labels. Its quantiles are NaN while nothing happens. */
function delays(histogram: string): Pick<PanelSpec, "type" | "unit" | "queries"> {
  return durationGraph(histogram, CLUSTER, (quantiles) => `max by (cluster) (${quantiles}) >= 0`);
}

export const jobsDashboard: DashboardSpec = {
  name: "jobs",
  title: "Jobs and CronJobs",
  question: "Which Jobs are stuck or have failed, and are the CronJobs running?",
  variables: [
    {
      name: "namespace",
      title: "Namespace",
      series: ["stuck_objects", "failed_since_timestamp_seconds", "cronjob_runs_total", "running_jobs"].map((name) => {
        return `stalewatch_${name}{${CLUSTER}}`;
      }),
      label: "object_namespace",
    },
  ],
  firstScreen: [
    {
      title: "Stuck",
      description:
        "Workloads and other objects that can't make progress without help, including those that are stuck only because of another problem.",
      noValue: "no sidecar",
      ...problemCount(`group by (${WORKLOAD}) (${STUCK})`),
    },
    {
      title: "Failed",
      description:
        "Workloads whose failure raises an alert. Work that runs again within half an hour only counts once it keeps failing.",
      noValue: "no sidecar",
      ...problemCount(`group by (${WORKLOAD}) (${FAILED})`),
    },
    {
      title: "Late CronJobs",
      description: "CronJobs whose last scheduled run has not started.",
      noValue: "no sidecar",
      ...problemCount(`${MISSED} > 0`),
    },
    {
      type: "stat",
      title: "Unfinished",
      description: "Jobs that are running or stuck, excluding suspended ones.",
      unit: "short",
      noValue: "none seen",
      queries: [{ expr: `sum(${RUNNING})` }],
    },
    {
      type: "stat",
      title: "Succeeded",
      description: "Jobs that succeeded in the last hour.",
      unit: "suffix:/hour",
      noValue: "none seen",
      queries: [{ expr: `round(sum(${finished("increase", "succeeded", "1h")}))` }],
    },
    silentClusters,
    worstProblems,
    cronJobs,
  ],
  rows: {
    "How often does frequent work fail?": [frequentWork],
    "What else has the same reason, and when did it begin?": [
      allProblems,
      {
        type: "graph",
        title: "Stuck objects",
        description: "Grouped by check. Includes objects that are stuck because of another problem.",
        unit: "short",
        width: 24,
        noValue: "Nothing was stuck in this time range, or no sidecar is scraped",
        queries: [
          {
            expr: `sum by (cluster, check) (max by (${NAMESPACE}, check, reason) ${peakOf(`stalewatch_stuck_objects{${OBJECTS}}`)})`,
          },
        ],
      },
    ],
    "Do Jobs start and end on time?": [
      {
        type: "graph",
        title: "Running and finished Jobs",
        description: "If unfinished Jobs pile up while none finish, they're stuck or waiting for capacity.",
        unit: "short",
        width: 24,
        height: 6,
        legendOrder: "names",
        noValue: NO_JOBS,
        queries: [
          { ...perMinute("succeeded"), color: "green" },
          { ...perMinute("failed"), color: "red" },
          { name: "unfinished", color: "blue", expr: `sum by (cluster) (${MOST_RUNNING})` },
        ],
      },
      {
        type: "graph",
        title: "Duration of successful runs",
        description:
          "The ten slowest CronJobs. As the duration approaches the schedule's interval, the CronJob starts missing runs.",
        unit: "s",
        noValue: "No sidecar has reported a successful run",
        queries: [{ legend: "{{object_namespace}}/{{name}}", expr: DURATION }],
      },
      {
        title: "Delay of scheduled runs",
        description:
          "Time from when a run was due until its Job was created, across all namespaces. A few seconds is normal.",
        noValue: "No sidecar has seen a run start",
        ...delays("stalewatch_cronjob_schedule_delay_seconds"),
      },
      {
        title: "Delay of the Job controller",
        description: "Time from Job creation to start, across all namespaces. About one second is normal.",
        noValue: "No sidecar has seen a Job start",
        ...delays("stalewatch_job_start_delay_seconds"),
      },
    ],
  },
};
