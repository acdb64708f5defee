// The first table of the Controllers dashboard, with one row for each program, and the counts above it.
import {
  copyLabel,
  INSTANCE,
  JOB,
  LEADER,
  OWN_STATE,
  PROGRAM_INFO,
  relabel,
  WORKLOAD_OF_POD,
} from "../alerting/index.ts";
import { CONTROLLER, type PanelSpec, PER_MINUTE, PROCESS, SCRAPE_JOB } from "./panels.ts";
import { EXPLANATIONS, STATUS_WORDS, UP_WORDS } from "./problem-words.ts";
import { KNOWN_PROCESSES, MEMORY, ROW, seenWithin, withProgramId, withProgramName } from "./program-names.ts";
import { RANKS } from "./program-status.ts";
import { CERTIFICATE_QUEUES, exceptForeign, exceptStandbys, meanOf, WITH_CONTROLLERS } from "./programs.ts";
import { BACKLOG, SELECTED_QUEUE, WAIT } from "./queues.ts";
import { SKIPS_OF_PROCESSES } from "./skips.ts";
import { LOWER_BOUND, OWN_LAG } from "./stale-caches.ts";
import { FROM_ALERTS } from "./status-from-alerts.ts";
import { AVAILABILITY, FAILING_SHARE, FROM_METRICS, RECENT_ERRORS, RECENT_RECONCILES } from "./status-from-metrics.ts";
import { FROM_SIDECAR, measuredCaches, ofTargets } from "./status-from-sidecar.ts";

function remembered(selector: string): string {
  return seenWithin(MEMORY, selector);
}

const QUEUES = remembered(`workqueue_adds_total{${SELECTED_QUEUE}, name!~"${CERTIFICATE_QUEUES}"}`);
const NEIGHBORS = remembered(`workqueue_adds_total{${SCRAPE_JOB}}`);

/** The processes that the filters select. The last two metrics lack the `controller` label, so they only match if all are selected. */
const SELECTED = exceptForeign(
  `(${QUEUES} or ${remembered(`${PROGRAM_INFO}{${CONTROLLER}}`)} or ${LEADER}{${CONTROLLER}})`,
  remembered,
);

/** A target that has never responded might be anything. It gets a row if its job sounds like a controller, or if no controller is visible. */
const NEVER_SCRAPED = `(up{${CONTROLLER}, job=~".*(operator|controller).*"} == 0 or up{${CONTROLLER}} == 0 unless on (cluster) (${WITH_CONTROLLERS}))
  unless on (${JOB}) ${NEIGHBORS}`;

const NAMED = `${withProgramName(KNOWN_PROCESSES, NEIGHBORS)} and on (${INSTANCE}) (${SELECTED} or ${NEVER_SCRAPED})`;

/** Names each scraped program that the filters select, and has the values for its link. A row without a name isn't shown. */
const DIRECTORY = `group by (${ROW}, namespace, program, scope, job, pods) (${relabel(
  `topk by (${ROW}) (1, ${NAMED})`,
  WORKLOAD_OF_POD,
  ["pods", "$1-.*", "workload", "(.+)"],
  ["pods", ".*", "pods", ""],
  copyLabel("namespace", "scope"),
)})`;

/** The value of each program's worst process, queue or cache. */
function worst(series: string): string {
  return `max by (${ROW}) (${withProgramId(series)})`;
}

/** Adds up the queues or controllers of each process. `by` tells them apart, so that a second scrape doesn't count. */
function perProcess(series: string, by: string): string {
  return `sum by (${INSTANCE}) (max by (${INSTANCE}, ${by}) (${series}))`;
}

/** The states of a cache according to its library and to the sidecar. The index stands for the state, so the worst one is the highest. */
const CACHE_STATES = [
  { own: "ok", measured: "fresh|following", text: "ok", color: "green" },
  { own: "lagging", measured: "lagging", text: "lagging", color: "orange" },
  { own: "never_synced", measured: "never_synced", text: "empty", color: "red" },
  { own: "stalled", measured: "stalled|rewind", text: "stalled", color: "red" },
] as const;

const OWN_STATES = CACHE_STATES.map(
  ({ own }, index) => `${index} * (${OWN_STATE}{${PROCESS}, state="${own}"} == 1)`,
).join(" or ");
const MEASURED_STATES = CACHE_STATES.map(({ measured }, index) => `${index} * (${measuredCaches(measured)})`).join(
  " or ",
);

export const programTable: PanelSpec = {
  type: "table",
  title: "Programs, worst first",
  description:
    "One row for each program, from its own metrics, the sidecar's and any alerts. Red is critical, orange is a warning, and yellow hasn't lasted long enough to alert. Numbers cover the last 5 minutes, and show the worst replica, controller or cache. Errors exclude conflicts. A cell is blank if the program doesn't export that value. Click a program to see its graphs.",
  unit: "s",
  noValue:
    "No controller is visible. Check the data source and the filters, and that Prometheus scrapes your controllers' metrics.",
  queries: [
    { name: "Directory", expr: DIRECTORY },
    ...[AVAILABILITY, FROM_METRICS, FROM_SIDECAR, FROM_ALERTS].map((expr) => ({ name: "Rank", expr })),
    {
      name: "Queued",
      expr: worst(perProcess(exceptStandbys(`sum without (priority) (workqueue_depth{${SELECTED_QUEUE}})`), "name")),
    },
    { name: "Wait", expr: worst(meanOf(WAIT, SELECTED_QUEUE)) },
    { name: "Errors", expr: worst(`${RECENT_ERRORS} / clamp_min(${RECENT_RECONCILES}, 1)`) },
    { name: "Cache", expr: worst(OWN_STATES) },
    { name: "Cache", expr: `max by (${ROW}) (${ofTargets(MEASURED_STATES)})` },
    { name: "Lag", expr: worst(OWN_LAG) },
    { name: "Lag", expr: `max by (${ROW}) (${ofTargets(LOWER_BOUND)})` },
    { name: "Skips", expr: `60 * ${worst(perProcess(SKIPS_OF_PROCESSES, "counter"))}` },
  ],
  ranking: {
    key: "program_id",
    rank: "Rank",
    name: "program",
    ofHighest: ["status", "why"],
    linkDefaults: { scope: "All", job: "All", pods: ".*" },
  },
  columns: [
    {
      heading: "Program",
      label: "program",
      width: 208,
      links: [
        {
          title: "Show only this program",
          dashboard: "controllers",
          variables: { cluster: "Cluster", namespace: "scope", job: "job", pod: "pods" },
        },
        { title: "Open the status page", statusPath: "/?show=controllers" },
      ],
    },
    { heading: "Namespace", label: "namespace", width: 140 },
    { heading: "Status", label: "status", width: 125, verdicts: STATUS_WORDS },
    { heading: "Cause and next step", label: "why", width: 315, grows: true, patterns: EXPLANATIONS },
    { heading: "Up", label: "up", width: 68, verdicts: UP_WORDS },
    { heading: "Queued", width: 72, unit: "short", redFrom: BACKLOG + 1 },
    { heading: "Wait", width: 78 },
    { heading: "Errors", width: 62, unit: "percentunit", redFrom: FAILING_SHARE },
    {
      heading: "Cache",
      width: 68,
      unit: "none",
      verdicts: Object.fromEntries(CACHE_STATES.map(({ text, color }, index) => [index, { text, color }])),
    },
    { heading: "Lag", width: 80 },
    { heading: "Skips", width: 88, unit: PER_MINUTE },
  ],
};

export const programCounts: readonly PanelSpec[] = [
  {
    type: "stat",
    title: "Programs",
    description: "The number of rows in the table below.",
    unit: "short",
    width: 3,
    noValue: "none",
    queries: [],
    counts: { table: programTable, fromRank: RANKS.ok },
  },
  {
    type: "stat",
    title: "With a problem",
    description: "The rows of the table below whose status is a warning or critical.",
    unit: "short",
    width: 3,
    redFrom: 1,
    queries: [],
    counts: { table: programTable, fromRank: RANKS.warning },
  },
];
