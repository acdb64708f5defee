// The rating of each controller. It follows the limits of `stalewatch tune`, as far as a short query can.
import {
  MAX_ERROR_SHARE,
  MAX_RESYNC_SHARE,
  MAX_TOLERATED_LOAD,
  REJECTED_SHARE,
  SHORTEST_SHARE,
  THROTTLED_SHARE,
} from "../../../runtime/tuning/index.ts";
import {
  allReconciles,
  crashLoops,
  errorsWithoutConflicts,
  INSTANCE,
  queueAsController,
  scraped,
} from "../definitions.ts";
import { CLUSTER, type Color, type ColumnSpec, CONTROLLER } from "./panels.ts";
import { exceptStandbys, IN_CLUSTER } from "./programs.ts";
import { QUEUE } from "./queues.ts";

function gauge(name: string): string {
  return `${name}{${CONTROLLER}}`;
}

export const PERIOD: string = gauge("stalewatch_sync_period_seconds");
const RECOMMENDED = gauge("stalewatch_sync_period_recommended_seconds");
export const WORKERS: string = gauge("controller_runtime_max_concurrent_reconciles");

/** The library measures its resyncs, and the Go package estimates them. No program exports both. */
export function ofResyncs(name: string): string {
  return `(${gauge(`stalewatch_sync_period_${name}`)} or ${gauge(`stalewatch_sync_period_estimated_${name}`)})`;
}

/** The seconds that all workers need for one resync. */
export const RESYNC: string = `${ofResyncs("objects")} * ${ofResyncs("reconcile_seconds")} / ${WORKERS}`;
export const RESYNC_SHARE: string = `${RESYNC} / (${PERIOD} > 0)`;

/** Reads all controllers, because those that the user has not selected share the period too. */
function ofAll(name: string): string {
  return `${name}{${CLUSTER}}`;
}

const PERIODS = ofAll("stalewatch_sync_period_seconds");
const WISHES = ofAll("stalewatch_sync_period_recommended_seconds");

/** A range of 2.2 periods has a resync, although controller-runtime skips the first. */
function lacksResyncs(minutes: number): string {
  const reconciles = `sum without (result) (rate(${ofAll("controller_runtime_reconcile_total")}[${minutes}m]))`;
  return `${reconciles} * (${PERIODS} > 0 < ${Math.floor((60 * minutes) / 2.2)}) < 0.25 * ${ofAll("stalewatch_sync_period_estimated_objects")} offset ${minutes}m`;
}

/** The Go controllers that reconcile far fewer objects than resyncs would bring, although their workers are free. */
export const DROPS_RESYNCS: string = `((${lacksResyncs(5)} or ${lacksResyncs(60)}) and min_over_time(${ofAll("controller_runtime_active_workers")}[5m]) == 0)`;

const HAS_SEVERAL_PERIODS = `max by (${INSTANCE}) (${PERIODS}) > min by (${INSTANCE}) (${PERIODS})`;

/** Up to 0.6.0, each controller recommends for itself. The longest period counts, but one below today's is an upper limit. */
const OF_PROCESS = `(${RECOMMENDED} and on (${INSTANCE}) ${HAS_SEVERAL_PERIODS}
  or 0 * ${RECOMMENDED} + on (${INSTANCE}) group_left () (min by (${INSTANCE}) (${WISHES} < ${PERIODS}) or max by (${INSTANCE}) (${WISHES} unless ${DROPS_RESYNCS})))`;

const SAFE_SHARE = (MAX_RESYNC_SHARE / SHORTEST_SHARE).toFixed(1);
const BUSY_WORKERS = `rate(${gauge("controller_runtime_reconcile_time_seconds_sum")}[10m])`;
const TOO_BUSY = `${BUSY_WORKERS} > ${SAFE_SHARE} * ${WORKERS}`;
const TOO_SHORT = `${RESYNC_SHARE} > ${MAX_RESYNC_SHARE}`;

/** There is no advice for workers that are too busy, unless the known resyncs explain that. */
export const ADVISED: string = `${OF_PROCESS} unless (${TOO_BUSY} unless ${TOO_SHORT.replaceAll(CONTROLLER, CLUSTER)})`;

const OF_QUEUE = `${INSTANCE}, name`;

function lowestDepth(range: string): string {
  return `min_over_time(sum by (${OF_QUEUE}) (workqueue_depth{${QUEUE}})[${range}:15s])`;
}

function increase(counter: string, matchers: string, by: string = INSTANCE, range: string = "10m"): string {
  return `sum by (${by}) (increase(${counter}{${matchers}}[${range}]))`;
}

/** The queues that have not been empty for 10 minutes. A younger process may still work off its first list. */
const STANDING = `${lowestDepth("10m")} > 0 and on (${OF_QUEUE}) workqueue_depth{${QUEUE}} offset 10m`;

/** A long resync ends, because hardly anything is added while it lasts. */
function draining(range: string): string {
  return `${increase("workqueue_adds_total", QUEUE, OF_QUEUE, range)} < ${increase("workqueue_work_duration_seconds_count", QUEUE, OF_QUEUE, range)} / 2`;
}

const KEYS_HARDLY_WAIT = `${increase("workqueue_queue_duration_seconds_sum", QUEUE, OF_QUEUE)} <= ${increase("workqueue_work_duration_seconds_sum", QUEUE, OF_QUEUE)}`;

/** The load for which `tune` advises no further workers. */
const TOLERATED = `${BUSY_WORKERS} <= ${MAX_TOLERATED_LOAD} * ${WORKERS} and on (${INSTANCE}, controller) ${queueAsController(KEYS_HARDLY_WAIT)}`;

/** Selects the standing queues of a process in which this condition holds. The client's metrics name no controller. */
function standingWith(condition: string): string {
  return queueAsController(`${STANDING} and on (${INSTANCE}) ${condition}`);
}

function growthOf(counter: string): string {
  return `increase(${counter}[10m])`;
}

const SKIPS = increase("stale_sync_skips_total", CONTROLLER, `${INSTANCE}, controller`);
const ERRORS = increase(
  "controller_runtime_reconcile_total",
  `${CONTROLLER}, result="error"`,
  `${INSTANCE}, controller`,
);

interface PeriodVerdict {
  readonly text: string;
  readonly color: Color;
  /** Has a series for each controller to which the rating applies. */
  readonly when: string;
  /** It also replaces the worse ratings up to the one with this text. */
  readonly refutesUpTo?: string;
}

const KEEPS_UP = queueAsController(`${lowestDepth("5m")} == 0`);
const SET_LONGER = "Period too short: set as recommended";

/** The worst last: of those that apply, a row shows the last one. */
const verdicts: readonly PeriodVerdict[] = [
  { text: "Keeps up. The period is not rated", color: "green", when: KEEPS_UP },
  { text: "Fine: keep the period", color: "green", when: `${RECOMMENDED} == ${PERIOD}` },
  {
    text: "Keeps up. A predicate drops resyncs",
    color: "green",
    when: `${DROPS_RESYNCS} and on (${INSTANCE}, controller) ${KEEPS_UP}`,
    refutesUpTo: SET_LONGER,
  },
  { text: "Works off a backlog", color: "blue", when: queueAsController(`${lowestDepth("5m")} > 0`) },
  { text: "Shared period: set as recommended", color: "blue", when: `${OF_PROCESS} != ${PERIOD}` },
  {
    text: "Resyncs too rare: set as recommended",
    color: "orange",
    when: `${RECOMMENDED} < ${PERIOD} or ${RECOMMENDED} and ${PERIOD} == 0`,
  },
  {
    text: "Wasteful period: set as recommended",
    color: "orange",
    when: `${RECOMMENDED} > (${PERIOD} > 0)`,
  },
  {
    text: "Too busy: tune says what to set",
    color: "red",
    when: `${TOO_BUSY} unless (${TOLERATED} unless ${OF_PROCESS} != ${PERIOD}) unless on (${INSTANCE}, controller) ${queueAsController(draining("5m"))}`,
  },
  {
    text: "Overloaded: tune says what to set",
    color: "red",
    when: queueAsController(`${STANDING} unless ${draining("10m")}`),
  },
  { text: "Period too short, or too few workers", color: "red", when: TOO_SHORT },
  {
    text: SET_LONGER,
    color: "red",
    when: `${TOO_SHORT} and ${RECOMMENDED}`,
  },
  {
    text: "Rate-limited: raise QPS and burst",
    color: "red",
    when: standingWith(
      `${increase("rest_client_rate_limiter_duration_seconds_sum", CLUSTER)} > ${THROTTLED_SHARE} * ${increase("workqueue_work_duration_seconds_sum", CLUSTER)}`,
    ),
  },
  {
    text: "Reconciles fail: fix the errors first",
    color: "red",
    when: `${errorsWithoutConflicts(IN_CLUSTER, growthOf)} > ${MAX_ERROR_SHARE} * ${allReconciles(scraped(CONTROLLER), growthOf)}`,
  },
  {
    text: "Gets 429: check its priority level",
    color: "red",
    when: standingWith(
      `${increase("rest_client_requests_total", `${CLUSTER}, code="429"`)} > ${REJECTED_SHARE} * ${increase("rest_client_requests_total", CLUSTER)}`,
    ),
  },
  {
    text: "Stale cache: check its lag first",
    color: "red",
    when: `(${SKIPS} > 0 or ${ERRORS} > 0) and on (${INSTANCE}) stalewatch_own_cache_state{${CLUSTER}, state=~"lagging|stalled"} == 1`,
  },
  {
    text: "A reconcile takes over 5 minutes",
    color: "red",
    when: queueAsController(`workqueue_longest_running_processor_seconds{${QUEUE}} > 300`),
  },
  {
    text: "Keeps restarting: read its last log",
    color: "red",
    when: queueAsController(`workqueue_adds_total{${QUEUE}} and on (${INSTANCE}) ${crashLoops(IN_CLUSTER)}`),
  },
];

const RANKS = verdicts
  .flatMap((verdict) => [
    ...(verdict.refutesUpTo ? [] : [verdict]),
    ...verdicts.filter(({ refutesUpTo }) => refutesUpTo === verdict.text),
  ])
  .map((verdict) => `${verdicts.indexOf(verdict)} * group by (${INSTANCE}, controller) (${verdict.when})`);

/** The rank of each controller's worst rating, with one line of PromQL per rating. The column shows the words, and sorts by the rank. */
export const VERDICTS: string = exceptStandbys(`(${RANKS.toReversed().join("\nor ")})`);

export const verdictColumn: ColumnSpec = {
  heading: "Verdict",
  width: 280,
  unit: "none",
  verdicts: Object.fromEntries(verdicts.map(({ text, color }, rank) => [rank, { text, color }] as const)),
};
