// The table of problems. The alert rules decide what is wrong, the exporters say why, and the last rows name what nobody can see.
import { INSTANCE, JOB, jobAsName, PROGRAM, PROGRAM_INFO, withExportedName } from "../definitions.ts";
import { MISSING_WRITE, OWN_STATE, STALE_INFO } from "../own-staleness.ts";
import { copyLabel, relabel } from "../promql.ts";
import { NAMES } from "../rules/identity.ts";
import { INSTALLED } from "../rules/jobs.ts";
import { CLUSTER, OF_ALERTS, type PanelSpec, PROCESS, SIDECAR } from "./panels.ts";
import { EXPLANATIONS, PROBLEM_WORDS } from "./problem-words.ts";
import { WITH_CONTROLLERS } from "./programs.ts";
import { LOWER_BOUND } from "./stale-caches.ts";

/** For a row without a time. VictoriaMetrics would drop a series with NaN. */
const NO_AGE = -1;

/** The labels that identify an alert in the table. Grafana merges the results of several queries by them. */
const ALERT = "cluster, namespace, alertname, alertstate, program_id, target, controller";

const PROGRAMS = `${NAMES}{${CLUSTER}}`;

/** Turns alerts whose value is their age into rows. Without a `why` label, the alert's name selects the explanation. */
function rows(alerts: string): string {
  const labelled = relabel(
    alerts,
    copyLabel("target", "who"),
    copyLabel("program_id", "who"),
    ["who", "sidecar", "who", "self"],
    copyLabel("controller", "part"),
    copyLabel("resource", "part"),
    copyLabel("alertname", "message"),
    copyLabel("why", "message"),
  );
  return `sort_desc(max by (${ALERT}, who, part, message) (${labelled}))`;
}

function named(names: string): string {
  return `alertname=~"Stalewatch(${names})"`;
}

/** Selects alerts, except for a program that also has one of the `worse` ones. One stale cache raises several, and should get one row. */
function alerts(names: string, worse?: string): string {
  const selected = `ALERTS{${OF_ALERTS}, ${named(names)}}`;
  if (worse === undefined) return selected;
  return `(${selected} unless on (cluster, program_id) ALERTS{${CLUSTER}, ${named(worse)}})`;
}

function ages(selected: string): string {
  return `${selected} * ignoring (alertstate) group_left () (time() - ALERTS_FOR_STATE{${CLUSTER}})`;
}

/** An alert for which an exporter knows the cache or controller, the reason, and for how long it has had the problem. */
interface ExplainedAlert {
  readonly name: string;
  /** The alerts that replace its row. */
  readonly worse?: string;
  /** The labels that match an alert with its details. */
  readonly on: string;
  /** Has the labels `resource` and `why`. The value is the age, or 0 if that is unknown. */
  readonly details: string;
}

/** Turns series into details for an alert that outlasts its problem. They rank below those of a stale cache. */
function recovered(series: string): string {
  return relabel(`0 * (${series}) - 0.5`, ["why", "recovered", "", ""]);
}

function ownCaches(...matchers: readonly string[]): Pick<ExplainedAlert, "on" | "details"> {
  const stale = `${STALE_INFO}{${[CLUSTER, ...matchers].join(", ")}}`;
  const aged = `${stale} * ignoring (state, reason) group_left () ${MISSING_WRITE}{${CLUSTER}} or 0 * ${stale}`;
  // Each Prometheus of an HA pair records its own copy of a name.
  const withProgram = `(${aged}) * on (${INSTANCE}) group_left (program) topk by (${INSTANCE}) (1, ${PROGRAMS})`;
  // A reason gets a prefix, because it may have the name of a state.
  const reasons = relabel(withProgram, ["why", "reason $1", "reason", "(.+)"]);
  // Every library that exports its name also exports a reason for each stale cache.
  const healthy = `${withExportedName(`${PROGRAM_INFO}{${CLUSTER}}`)} unless on (${INSTANCE}) ${STALE_INFO}{${CLUSTER}}`;
  return { on: PROGRAM, details: `${reasons} or ${recovered(healthy)}` };
}

function measuredCaches(states: string): Pick<ExplainedAlert, "on" | "details"> {
  const stale = `(stalewatch_cache_state{${CLUSTER}, state=~"${states}"} == 1)`;
  const aged = `${stale} * ignoring (state) group_left () ${LOWER_BOUND} or 0 * ${stale}`;
  const scraped = `stalewatch_target_up{${CLUSTER}} == 1`;
  return { on: "cluster, target", details: `${relabel(aged, copyLabel("state", "why"))} or ${recovered(scraped)}` };
}

function findings(check: string): Pick<ExplainedAlert, "on" | "details"> {
  const matchers = `${CLUSTER}, check="${check}"`;
  const since = `stalewatch_controller_finding_since_timestamp_seconds{${matchers}, severity!="info"}`;
  const aged = `stalewatch_controller_finding_info{${matchers}} * on (cluster, controller) group_left () (time() - min by (cluster, controller) (${since}))`;
  return {
    on: "cluster, program",
    details: relabel(aged, copyLabel("controller", "resource"), copyLabel("message", "why")),
  };
}

/** A lagging cache that stalls keeps its row until the worse alert is pending, so that row needs its details too. */
const BEHIND = "lagging|stalled|rewind";
const STALLED = "WatchStalled|CacheStalled|CacheNeverSynced";

/** Causes come before their effects. */
const EXPLAINED: readonly ExplainedAlert[] = [
  { name: "WatchStalled", ...ownCaches('state!="lagging"') },
  { name: "CacheNeverSynced", worse: "WatchStalled", ...measuredCaches("never_synced") },
  { name: "CacheStalled", worse: "WatchStalled", ...measuredCaches(BEHIND) },
  { name: "WatchLagging", worse: STALLED, ...ownCaches() },
  { name: "CacheLagging", worse: `${STALLED}|WatchLagging`, ...measuredCaches(BEHIND) },
  { name: "WriteLoop", ...findings("write-loop") },
  { name: "ControllerNotAnswering", ...findings("no-answer") },
];

/** Each row gets the details with the highest age, and an alert without any keeps its row. */
function explainedRows({ name, worse, on, details }: ExplainedAlert): string {
  const oldest = `topk by (${on}) (1, ${details} or -ALERTS{${CLUSTER}})`;
  return rows(`${alerts(name, worse)} * on (${on}) group_left (resource, why) ${oldest}`);
}

/** The column shows the higher of the two ages, so that it agrees with the lag graph and with a finding's message. */
const AGES_OF_EXPLAINED: readonly string[] = [...Map.groupBy(EXPLAINED, ({ worse }) => worse)].map(([worse, group]) => {
  return `max by (${ALERT}) (${ages(alerts(group.map(({ name }) => name).join("|"), worse))})`;
});

/** These ignore the selected namespace, because a missing leader in kube-system affects all others. */
const OUTAGES = `ALERTS{${CLUSTER}, ${named("ApiServer.+|LeaderMissing|Down")}}`;
const OF_CACHES = "WatchFailing|EventsLost|StaleSkips|StaleReads";
const OTHERS = "ControllerStopped|WorkerHung|ReconcileErrors|QueueNotDraining|TargetDown|CollectorFailing";

/** Turns series into rows that no alert stands for. Their state sorts them between or after the firing and the pending alerts. */
function remarks(problem: string, state: "gone" | "unknown", series: string): string {
  const labelled = relabel(
    `label_join(${series}, "who", "/", "namespace", "program")`,
    ["who", "$1", "who", "/?(.*)"],
    ["alertname", problem, "", ""],
    ["alertstate", state, "", ""],
    copyLabel("alertname", "message"),
  );
  return `max by (${PROGRAM}, alertname, alertstate, who, message) (${labelled})`;
}

/** Returns for how long series have been missing, if they existed in the last hour. A lost scrape or two don't count. */
function missingFor(selector: string, by: string, rename: (series: string) => string): string {
  return `time() - max by (${by}) (${rename(`max_over_time(timestamp(${selector})[1h:1m])`)}) > 150`;
}

const INFO = `${PROGRAM_INFO}{${PROCESS}}`;
const QUEUES = `workqueue_adds_total{${PROCESS}}`;

/** The programs that export their name, and the scrape jobs of the others. They need no rules, which forget a target that is removed. */
const GONE: readonly string[] = [
  // A process that has only changed its name isn't gone.
  `${missingFor(INFO, PROGRAM, (seen) => `${withExportedName(seen)} unless on (${INSTANCE}) ${INFO}`)}
    unless on (${PROGRAM}) ${withExportedName(INFO)}`,
  `${missingFor(QUEUES, `${JOB}, program`, jobAsName)}
    unless on (${JOB}) (${QUEUES} or last_over_time(${INFO}[65m]) or last_over_time(${SIDECAR}[65m]))`,
  // A scrape that still fails keeps the row after that hour, because no alert covers an operator with only client-go's metrics.
  `${jobAsName(`(up{${PROCESS}} == 0 and on (${JOB}) last_over_time(${QUEUES}[1d] offset 1h)) + ${NO_AGE}`)}
    unless on (${JOB}) (last_over_time(${QUEUES}[5m]) or last_over_time(${INFO}[25h]) or last_over_time(${SIDECAR}[25h]))`,
].map((gone) => remarks("gone", "gone", `${gone} unless on (${PROGRAM}) ${alerts("ControllerDown")}`));

const WITHOUT_RULES = `group by (cluster) (${QUEUES} unless on (cluster) ${PROGRAMS} or ${SIDECAR} unless on (cluster) ${INSTALLED}{${CLUSTER}})`;
const UNMEASURED = `max by (cluster, target) (stalewatch_target_measurement_status{${CLUSTER}}) == 0 unless on (cluster, target) stalewatch_target_up{${CLUSTER}} == 0`;
const UNOBSERVED = `${PROGRAMS} and on (${INSTANCE}) (${WITH_CONTROLLERS}) unless on (${INSTANCE}) ${OWN_STATE}{${CLUSTER}, state="ok"} unless on (cluster) last_over_time(${SIDECAR}[1d])`;

const BLIND_SPOTS: readonly string[] = Object.entries({
  "no rules": WITHOUT_RULES,
  "no metrics": `absent(${QUEUES} or ${INFO} or stalewatch_build_info{${CLUSTER}})`,
  unmeasured: relabel(UNMEASURED, copyLabel("target", "program")),
  unobserved: UNOBSERVED,
}).map(([problem, series]) => remarks(problem, "unknown", `0 * (${series}) + ${NO_AGE}`));

export const problems: PanelSpec = {
  type: "table",
  title: "Problems",
  description:
    "Pending and firing alerts about controllers and caches, with causes listed above their symptoms. Also lists programs that disappeared in the last hour. Each program's stale caches share one row: expand the section below to see them all. Only the cluster filter applies to rows from the sidecar.",
  unit: "dtdurations",
  hasTallRows: true,
  noValue: "No problem found: no alert about a controller or a cache is pending or firing",
  queries: [
    rows(ages(OUTAGES)),
    rows(ages(alerts("ControllerDown"))),
    ...EXPLAINED.map(explainedRows),
    rows(ages(alerts(OF_CACHES, STALLED))),
    rows(ages(alerts(OTHERS))),
    ...GONE,
    ...BLIND_SPOTS,
    ...AGES_OF_EXPLAINED,
  ].map((expr) => ({ name: "For", expr })),
  columns: [
    { heading: "Problem", label: "alertname", width: 140, verdicts: PROBLEM_WORDS },
    {
      heading: "Alert",
      label: "alertstate",
      width: 75,
      verdicts: {
        firing: { color: "red", text: "Firing" },
        pending: { color: "orange", text: "Pending" },
        gone: { color: "text", text: "–" },
        unknown: { color: "text", text: "–" },
      },
    },
    {
      heading: "Program",
      label: "who",
      width: 240,
      links: [
        { title: "Show only its namespace", dashboard: "controllers", variables: { namespace: "namespace" } },
        { title: "Open the status page", statusPath: "/" },
      ],
    },
    { heading: "Affects", label: "part", width: 180 },
    { heading: "Why", label: "message", width: 570, grows: true, verdicts: EXPLANATIONS },
    { heading: "For", width: 100, verdicts: { [NO_AGE]: { color: "text", text: "–" } } },
  ],
  sortBy: { Alert: "ascending" },
};
