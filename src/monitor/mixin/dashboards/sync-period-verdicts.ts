// The rating of each controller. It follows the limits of `stalewatch tune`, as far as a short query can.
import { MAX_ERROR_SHARE, MAX_RESYNC_SHARE, REJECTED_SHARE, THROTTLED_SHARE } from "../../../runtime/tuning/index.ts";
import { queueAsController } from "../definitions.ts";
import { type Color, type ColumnSpec, CONTROLLER, exceptSidecar, type PanelQuery, PROCESS } from "./panels.ts";
import { QUEUE } from "./queues.ts";

export const BY = "cluster, job, controller";

function gauge(name: string): string {
  return `${name}{${CONTROLLER}}`;
}

export const PERIOD: string = gauge("stalewatch_sync_period_seconds");
export const RECOMMENDED: string = gauge("stalewatch_sync_period_recommended_seconds");
export const WORKERS: string = gauge("controller_runtime_max_concurrent_reconciles");

/** The library measures its resyncs, and the Go package estimates them. No program exports both. */
export function ofResyncs(name: string): string {
  return `(${gauge(`stalewatch_sync_period_${name}`)} or ${gauge(`stalewatch_sync_period_estimated_${name}`)})`;
}

/** The seconds that all workers need for one resync. */
export const RESYNC: string = `${ofResyncs("objects")} * ${ofResyncs("reconcile_seconds")} / ${WORKERS}`;
export const RESYNC_SHARE: string = `${RESYNC} / (${PERIOD} > 0)`;

const OF_PROCESS = "cluster, job, instance";
const OF_QUEUE = `${OF_PROCESS}, name`;

function lowestDepth(range: string): string {
  return `min_over_time(sum by (${OF_QUEUE}) (workqueue_depth{${QUEUE}})[${range}:15s])`;
}

function increase(counter: string, matchers: string, by: string = OF_PROCESS): string {
  return `sum by (${by}) (increase(${counter}{${matchers}}[10m]))`;
}

/** The queues that have not been empty for 10 minutes. A younger process may still work off its first list. */
const STANDING = `${lowestDepth("10m")} > 0 and on (${OF_QUEUE}) workqueue_depth{${QUEUE}} offset 10m`;

/** A long resync ends, because hardly anything is added while it lasts. */
const DRAINING = `${increase("workqueue_adds_total", QUEUE, OF_QUEUE)} < ${increase("workqueue_work_duration_seconds_count", QUEUE, OF_QUEUE)} / 2`;

/** Selects the standing queues of a process in which this condition holds. The client's metrics name no controller. */
function standingWith(condition: string): string {
  return queueAsController(`${STANDING} and on (${OF_PROCESS}) ${condition}`);
}

function reconciles(matcher: string = ""): string {
  return increase("controller_runtime_reconcile_total", CONTROLLER + matcher, `${OF_PROCESS}, controller`);
}

const SKIPS = increase("stale_sync_skips_total", CONTROLLER, `${OF_PROCESS}, controller`);

interface PeriodVerdict {
  readonly text: string;
  readonly color: Color;
  /** Has a series for each controller to which the rating applies. */
  readonly when: string;
}

const TOO_SHORT = `${RESYNC_SHARE} > ${MAX_RESYNC_SHARE}`;

/** The worst last: of those that apply, a row shows the last one. */
const verdicts: readonly PeriodVerdict[] = [
  { text: "Keeps up. The period is not rated", color: "green", when: queueAsController(`${lowestDepth("5m")} == 0`) },
  { text: "Fine: keep the period", color: "green", when: `${RECOMMENDED} == ${PERIOD}` },
  { text: "Works off a backlog", color: "blue", when: queueAsController(`${lowestDepth("5m")} > 0`) },
  {
    text: "Resyncs too rare: set as recommended",
    color: "orange",
    when: `${RECOMMENDED} < ${PERIOD} or ${RECOMMENDED} and ${PERIOD} == 0`,
  },
  { text: "Wasteful period: set as recommended", color: "orange", when: `${RECOMMENDED} > (${PERIOD} > 0)` },
  {
    text: "Overloaded: tune says what to set",
    color: "red",
    when: queueAsController(`${STANDING} unless ${DRAINING}`),
  },
  { text: "Period too short, or too few workers", color: "red", when: TOO_SHORT },
  { text: "Period too short: set as recommended", color: "red", when: `${TOO_SHORT} and ${RECOMMENDED}` },
  {
    text: "Rate-limited: raise QPS and burst",
    color: "red",
    when: standingWith(
      `${increase("rest_client_rate_limiter_duration_seconds_sum", PROCESS)} > ${THROTTLED_SHARE} * ${increase("workqueue_work_duration_seconds_sum", PROCESS)}`,
    ),
  },
  {
    text: "Reconciles fail: fix the errors first",
    color: "red",
    when: `${reconciles(', result="error"')} > ${MAX_ERROR_SHARE} * ${reconciles()}`,
  },
  {
    text: "Gets 429: check its priority level",
    color: "red",
    when: standingWith(
      `${increase("rest_client_requests_total", `${PROCESS}, code="429"`)} > ${REJECTED_SHARE} * ${increase("rest_client_requests_total", PROCESS)}`,
    ),
  },
  {
    text: "Stale cache: check its lag first",
    color: "red",
    when: `${SKIPS} > 0 and on (${OF_PROCESS}) stalewatch_own_cache_state{${PROCESS}, state=~"lagging|stalled"} == 1`,
  },
  {
    text: "A reconcile takes over 5 minutes",
    color: "red",
    when: queueAsController(`workqueue_longest_running_processor_seconds{${QUEUE}} > 300`),
  },
];

/** Each rating is a query with its rank as the value. The column shows the words, and sorts by the rank. */
export const verdictQueries: readonly PanelQuery[] = verdicts.map(({ when }, rank) => ({
  name: "Verdict",
  expr: `${rank} * group by (${BY}) (${exceptSidecar(`(${when})`)})`,
}));

export const verdictColumn: ColumnSpec = {
  heading: "Verdict",
  width: 280,
  unit: "none",
  verdicts: Object.fromEntries(verdicts.map(({ text, color }, rank) => [rank, { text, color }] as const)),
};
