import { withLabel } from "../promql.ts";
import { CLUSTER, histogramQuantile, type PanelSpec, type PanelQuery } from "./panels.ts";

const ROW = "cluster, controller";
const WAITING = `max by (${ROW}) (stalewatch_controller_waiting_objects{${CLUSTER}})`;
const WITH_STATUS = `group by (${ROW}, status) (stalewatch_controller_status{${CLUSTER}} == 1) * on (${ROW}) group_left () ${WAITING}`;
/** Two replicas of the sidecar may have different messages. */
const MESSAGE = `topk by (${ROW}) (1, stalewatch_controller_finding_info{${CLUSTER}})`;

/** A quantile over the time range of the dashboard, because answers and runs can be rare. */
function quantileInRange(quantile: number, histogram: string, by: string): string {
  return histogramQuantile(
    quantile,
    (suffix, le) => `sum by (${by}${le}) (increase(${histogram}${suffix}{${CLUSTER}}[$__range]))`,
  );
}

function lateness(quantile: number): PanelQuery {
  const runs = quantileInRange(quantile, "stalewatch_controller_run_lateness_seconds", `${ROW}, interval`);
  // The Job and CronJob controllers have histograms of their own, without these labels.
  const cronJobs = quantileInRange(quantile, "stalewatch_cronjob_schedule_delay_seconds", "cluster");
  return {
    name: `p${quantile * 100}`,
    expr: `${runs} or ${withLabel("interval", "schedule", withLabel("controller", "cronjob", cronJobs))}`,
  };
}

const responses = quantileInRange(0.5, "stalewatch_controller_response_seconds", ROW);
const jobStarts = quantileInRange(0.5, "stalewatch_job_start_delay_seconds", "cluster");

/** A table of the controllers: how many objects wait for each one's reaction, since when, and how fast it usually reacts. */
export const answers: PanelSpec = {
  type: "table",
  title: "Do the controllers answer?",
  description:
    "The message says why a controller has a finding. An idle one had nothing to answer. The response time is the median in the time range, estimated from buckets. For details, run: stalewatch controllers",
  unit: "s",
  width: 14,
  queries: [
    {
      name: "Waiting",
      unit: "short",
      expr: `max by (${ROW}, status, message) ((${WITH_STATUS}) * on (${ROW}) group_left (message) ${MESSAGE} or ((${WITH_STATUS}) unless on (${ROW}) ${MESSAGE}))`,
    },
    {
      name: "Oldest",
      expr: `time() - min by (${ROW}) (stalewatch_controller_waiting_since_timestamp_seconds{${CLUSTER}}) or ${WAITING} == 0`,
    },
    { name: "Response time", expr: `${responses} or ${withLabel("controller", "job", jobStarts)}` },
  ],
};

/** A table of how late controllers start periodic work, such as the runs of a CronJob. */
export const latenessOfRuns: PanelSpec = {
  type: "table",
  title: "Lateness per interval",
  description:
    "Time from when a run of an object was due until it happened, in the time range, estimated from buckets.",
  unit: "s",
  width: 16,
  queries: [lateness(0.99), lateness(0.5)],
};
