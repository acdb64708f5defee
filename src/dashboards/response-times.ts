import { withLabel } from "../alerting/index.ts";
import { CLUSTER, histogramQuantile, type PanelSpec } from "./panels.ts";

const ROW = "cluster, controller";
const WAITING = `max by (${ROW}) (stalewatch_controller_waiting_objects{${CLUSTER}})`;

/** The median of three hours, because changes and runs can be rare. */
export function recentMedian(histogram: string, by: string): string {
  return histogramQuantile(
    0.5,
    (suffix, le) => `sum by (${by}${le}) (increase(${histogram}${suffix}{${CLUSTER}}[3h]))`,
  );
}

const responses = recentMedian("stalewatch_controller_response_seconds", ROW);
const jobStarts = recentMedian("stalewatch_job_start_delay_seconds", "cluster");

/** A table of the controllers: how many objects wait for each one's reaction, since when, and how fast it usually reacts. */
export const responseTimes: PanelSpec = {
  type: "table",
  title: "Are the controllers responding?",
  description:
    "An idle controller hasn't had any changes to react to. Response time is the median over the last 3 hours, estimated from histogram buckets. For details, run: stalewatch controllers",
  unit: "s",
  queries: [
    {
      name: "Waiting objects",
      expr: `group by (${ROW}, status) (stalewatch_controller_status{${CLUSTER}} == 1) * on (${ROW}) group_left () ${WAITING}`,
    },
    {
      name: "Longest wait",
      expr: `time() - min by (${ROW}) (stalewatch_controller_waiting_since_timestamp_seconds{${CLUSTER}}) or ${WAITING} == 0`,
    },
    { name: "Response time", expr: `${responses} or ${withLabel("controller", "job", jobStarts)}` },
  ],
  columns: [
    {
      heading: "Controller",
      label: "controller",
      width: 200,
      grows: true,
      links: [{ title: "Open the status page", statusPath: "/?show=controllers" }],
    },
    {
      heading: "Status",
      label: "status",
      width: 110,
      verdicts: { critical: { color: "red" }, warning: { color: "orange" }, ok: { color: "green" } },
    },
    { heading: "Waiting objects", width: 140, unit: "short" },
    { heading: "Longest wait", width: 140, unit: "dtdurations" },
    { heading: "Response time", width: 140 },
  ],
  sortBy: { "Waiting objects": "descending" },
};

export const timeUntilReady: PanelSpec = {
  type: "graph",
  title: "Time until Ready",
  description:
    "Time from a custom object's creation or spec change until it's ready, for the slowest types in all namespaces. Each point is the median of the 3 hours before it, estimated from histogram buckets. Objects that never become ready aren't counted.",
  unit: "s",
  width: 12,
  noValue: "No sidecar has seen an object become ready",
  queries: [
    {
      legend: "{{object_kind}}",
      expr: `(${recentMedian("stalewatch_object_time_to_ready_seconds", "cluster, resource, object_kind")}) >= 0`,
    },
  ],
};
