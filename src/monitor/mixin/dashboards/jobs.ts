import { CLUSTER, type DashboardSpec, durationGraph, problemCount, silentClusters } from "./panels.ts";

const OBJECTS = `${CLUSTER}, object_namespace=~"$namespace"`;
const OBJECT = "cluster, object_namespace, resource, name";
const CRONJOB = "cluster, object_namespace, name";

function stuck(matchers: string): string {
  return `stalewatch_stuck_since_timestamp_seconds{${OBJECTS}, ${matchers}}`;
}

const FAILED = `stalewatch_failed_since_timestamp_seconds{${OBJECTS}, severity!="info"}`;
const MISSED = `max by (${CRONJOB}) (stalewatch_cronjob_missed_runs{${OBJECTS}})`;
const DURATION = `max by (${CRONJOB}) (stalewatch_cronjob_last_duration_seconds{${OBJECTS}})`;

/** Returns the age of the oldest finding of each owner and check, with its message if there is one. */
function withMessages(findings: string): string {
  const messages = `topk by (${OBJECT}) (1, stalewatch_finding_info{${OBJECTS}})`;
  const joined = `${findings} * on (${OBJECT}) group_left (message) ${messages} or (${findings} unless on (${OBJECT}) ${messages})`;
  return `time() - min by (cluster, object_namespace, owner_kind, owner_name, severity, check, message) (${joined})`;
}

export const jobsDashboard: DashboardSpec = {
  name: "jobs",
  title: "Jobs and CronJobs",
  question: "Which Jobs are stuck or have failed, and do the CronJobs run?",
  variables: [
    {
      name: "namespace",
      title: "Namespace",
      series: ["stuck_objects", "failed_since_timestamp_seconds", "cronjob_runs_total"].map((name) => {
        return `stalewatch_${name}{${CLUSTER}}`;
      }),
      label: "object_namespace",
    },
  ],
  rows: {
    "Is anything wrong?": [
      {
        title: "Critical",
        description: "Objects that are stuck because of the cluster or a controller.",
        ...problemCount(`group by (${OBJECT}) (${stuck('severity="critical"')})`),
      },
      {
        title: "Stuck",
        description: "Jobs, CronJobs and other objects that make no progress without help.",
        ...problemCount(`group by (${OBJECT}) (${stuck('severity!="info"')})`),
      },
      {
        title: "Failed",
        description: "Jobs that failed in the last day, without a later successful run.",
        ...problemCount(`group by (${OBJECT}) (${FAILED})`),
      },
      {
        title: "CronJobs with missed runs",
        description: "CronJobs whose last scheduled run has not started.",
        width: 8,
        ...problemCount(`${MISSED} > 0`),
      },
      silentClusters,
      {
        type: "table",
        title: "Stuck, by owner",
        description: "Root causes only. For the next steps, run: stalewatch jobs -n NAMESPACE",
        unit: "s",
        queries: [{ name: "Stuck for", expr: withMessages(stuck('severity!="info", caused_by=""')) }],
      },
      {
        type: "table",
        title: "Failed, by owner",
        description: "For the logs, run: stalewatch jobs -n NAMESPACE --logs",
        unit: "s",
        queries: [{ name: "Since the failure", expr: withMessages(FAILED) }],
      },
    ],
    "Do the CronJobs run?": [
      {
        type: "table",
        title: "CronJobs",
        description: "For schedules and next runs, run: stalewatch cronjobs -n NAMESPACE",
        unit: "s",
        queries: [
          { name: "Missed runs", unit: "short", expr: MISSED },
          {
            name: "Since the last success",
            expr: `time() - max by (${CRONJOB}) (stalewatch_cronjob_last_success_timestamp_seconds{${OBJECTS}})`,
          },
          { name: "Last duration", expr: DURATION },
          {
            name: "Failed runs",
            unit: "short",
            expr: `round(max by (${CRONJOB}) (increase(stalewatch_cronjob_runs_total{${OBJECTS}, result="failed"}[$__range])))`,
          },
        ],
      },
      {
        type: "graph",
        title: "Duration of successful runs",
        description:
          "The 20 slowest CronJobs. A duration that approaches the schedule's interval leads to missed runs.",
        unit: "s",
        width: 12,
        queries: [{ expr: `topk(20, ${DURATION})` }],
      },
      {
        title: "Delay of scheduled runs",
        description:
          "Time from when a run was due until its Job was created, in all namespaces. A few seconds are normal.",
        width: 12,
        ...durationGraph("stalewatch_cronjob_schedule_delay_seconds", CLUSTER, "job"),
      },
    ],
    "When did it begin?": [
      {
        type: "graph",
        title: "Stuck objects",
        description: "By namespace and reason, including those that follow from others.",
        unit: "short",
        width: 12,
        queries: [{ expr: `max by (cluster, object_namespace, check, reason) (stalewatch_stuck_objects{${OBJECTS}})` }],
      },
      {
        title: "Delay of the Job controller",
        description: "Time from the creation of a Job until it was started, in all namespaces. A second is normal.",
        width: 12,
        ...durationGraph("stalewatch_job_start_delay_seconds", CLUSTER, "job"),
      },
    ],
  },
};
