import { dashboardFiles } from "../../../../src/dashboards/index.ts";
import { panelsOf } from "../../../dashboards/dashboard-panels.ts";
import type { Prometheus } from "../../../real/harness/index.ts";
import { type Ask, type Cell, computePanel, type Panel, type Series } from "./grafana.ts";

export interface Dashboard {
  readonly title: string;
  readonly panels: readonly Panel[];
}

export const STATUS_URL = "https://status.test";

export const dashboards: readonly Dashboard[] = Object.values(dashboardFiles({ statusUrl: STATUS_URL })).map(
  (text) => JSON.parse(text) as Dashboard,
);

/** Matches the queries that need native histograms, or a metric that only some programs have. Quick tests cover them. */
const OF_OTHER_PROGRAMS =
  />= 0 unless \w+_count|stale_sync_timeouts|_estimated_objects|_unfinished_work_|unless on \([^)]*\) last_over_time\((?:stalewatch_work_|controller_runtime_max_)|consistency_wait|_controller_stale_sync|capi_|deriv\(informer_|rate_limiter|\) stalewatch_work_reconciles_total/;

/** Matches the queries that show a line only for failures. */
const OF_FAILURES =
  /rest_client_requests_total\{[^}]*code|^topk.*(?:result="error"|_recovered_)|state="stalled"|and on \([^)]*\) stalewatch_own_cache_state/;

/** These clusters have no custom objects. The suite one-verdict has some, and checks the values. */
const OF_CUSTOM_OBJECTS = /_object_(?:failing|time_to_ready)_/;

/** The queries of a panel, without those that each give one kind of row in a column. Quick tests cause each kind. */
function measurementsOf({ targets = [], transformations = [] }: Panel): readonly string[] {
  const kinds = new Set(transformations.flatMap(({ options }) => options.reduce?.include ?? []));
  return targets.filter(({ refId }) => !kinds.has(`Value #${refId}`)).map(({ expr }) => expr);
}

/** The queries of the dashboards with such a title that the library and the sidecar fill. `alone` leaves out what needs the sidecar. */
export function queriesOf(title: RegExp, alone = false): readonly string[] {
  return dashboards
    .filter((dashboard) => title.test(dashboard.title))
    .flatMap(panelsOf)
    .filter(({ description }) => !alone || !description?.startsWith("Needs the sidecar."))
    .flatMap(measurementsOf)
    .filter((expr) => !OF_OTHER_PROGRAMS.test(expr) && !OF_FAILURES.test(expr) && !OF_CUSTOM_OBJECTS.test(expr))
    .filter((expr) => !alone || !/cache_lag_|run_lateness|LeaseNotRenewed/.test(expr));
}

/** The panels that are empty, and say so, while nothing fails. */
const EMPTY_IF_HEALTHY = new Set([
  "Failed requests",
  "Errors and retries",
  "All stale caches",
  "Failing objects",
  "Failed runs of frequent work",
]);

export const panelQueries: readonly string[] = queriesOf(/./);

/** Selects all values of each variable, or one cluster or job. Rates and medians span a minute, and graphs rank their lines every 5 s. */
function filledIn(expr: string, cluster = ".*", job = ".*"): string {
  return expr
    .replaceAll(":$__interval", ":5s")
    .replaceAll(/\$__\w+/g, "1m")
    .replaceAll(/\[(5m|10m|20m|3h)\]/g, "[1m]")
    .replaceAll("$cluster", cluster)
    .replaceAll("$job", job)
    .replaceAll(/\$[a-z]+/g, ".*");
}

/** Runs a query of a panel. */
export async function resultsOf(prometheus: Pick<Prometheus, "query">, expr: string): ReturnType<Prometheus["query"]> {
  return (await prometheus.query(filledIn(expr))).filter(({ value }) => value[1] !== "NaN");
}

/** Returns the titles of the panels of all dashboards that none of their queries fills. */
export async function panelsWithoutData(prometheus: Pick<Prometheus, "query">): Promise<readonly string[]> {
  const titles: string[] = [];
  for (const { title, targets = [] } of dashboards.flatMap(panelsOf)) {
    const results = await Promise.all(targets.map(({ expr }) => resultsOf(prometheus, expr)));
    if (results.flat().length === 0 && !EMPTY_IF_HEALTHY.has(title)) titles.push(title);
  }
  return titles;
}

async function get<T>({ url }: Prometheus, path: string, parameters: Record<string, string>): Promise<T> {
  const response = await fetch(`${url}/api/v1/${path}?${new URLSearchParams(parameters).toString()}`);
  const { data, error } = (await response.json()) as { data?: T; error?: string };
  if (data === undefined) throw new Error(`${error}: ${parameters["query"]}`);
  return data;
}

/** Answers all queries for the same time, as for one refresh of a dashboard. A graph covers the 10 seconds before it. */
export function responsesOf(prometheus: Prometheus, at: number = Date.now(), cluster?: string, job?: string): Ask {
  return async (expr, isRange) => {
    const [start, end] = [String((at - (isRange ? 10_000 : 0)) / 1_000), String(at / 1_000)];
    const parameters = { query: filledIn(expr, cluster, job), start, end, step: "2" };
    return (await get<{ result: Series[] }>(prometheus, "query_range", parameters)).result;
  };
}

/** Returns the titles of the panels of Sync period that show no number for a scrape job. Call `loadGrafana` before anything is timed. */
export async function emptySyncPeriodPanels(prometheus: Prometheus, job: string): Promise<readonly string[]> {
  const dashboard = dashboards.find(({ title }) => title.endsWith("Sync period"));
  if (!dashboard) throw new Error("there is no dashboard Sync period");
  const ask = responsesOf(prometheus, Date.now(), undefined, job);
  const titles: string[] = [];
  // Only the libraries export a period and measure resyncs.
  const exempt = new Set([...EMPTY_IF_HEALTHY, "Share of the sync period", "Resyncs"]);
  for (const panel of panelsOf(dashboard).filter(({ title }) => !exempt.has(title))) {
    const cells = (await computePanel(panel, ask)).flat();
    if (!cells.some(({ isLabel, value }) => !isLabel && Number.isFinite(value))) titles.push(panel.title);
  }
  return titles;
}

/** Returns the titles of the graphs that have dots with the ID of a trace. */
export async function graphsWithTraces(prometheus: Prometheus): Promise<readonly string[]> {
  type Exemplars = { exemplars: { labels: Record<string, string> }[] }[];
  const titles: string[] = [];
  for (const { title, targets = [] } of dashboards.flatMap(panelsOf)) {
    for (const { expr } of targets.filter(({ exemplar }) => exemplar)) {
      const response = await get<Exemplars>(prometheus, "query_exemplars", { query: filledIn(expr), start: "0" });
      if (response.some(({ exemplars }) => exemplars.some(({ labels }) => labels["trace_id"]))) titles.push(title);
    }
  }
  return titles;
}

/** Such as "shop | Job | export <https://...> | For: 2 mins". It has only the links to findings, and no empty cells. */
export function lineOf(row: readonly Cell[]): string {
  return row
    .filter(({ text }) => text.trim() !== "")
    .map(({ name, isLabel, text, links }) =>
      [
        isLabel || name === "" ? text : `${name}: ${text}`,
        ...links.filter((href) => href.includes("?finding=")).map((href) => `<${href}>`),
      ].join(" "),
    )
    .join(" | ");
}

const VISIBLE_ROWS = 8;

/** Returns what the first screen of each dashboard shows. */
export async function firstRows(prometheus: Prometheus, cluster?: string): Promise<string> {
  const ask = responsesOf(prometheus, Date.now(), cluster);
  const lines: string[] = [];
  for (const { title, panels } of dashboards) {
    lines.push(title);
    for (const panel of panelsOf({ panels: panels.filter(({ type }) => type !== "row") })) {
      const rows = (await computePanel(panel, ask)).slice(0, VISIBLE_ROWS).map(lineOf);
      if (panel.type === "stat") lines.push(`  ${panel.title}: ${rows.join(", ")}`);
      else lines.push(`  ${panel.title}`, ...rows.map((row) => `    ${row}`));
    }
  }
  return lines.join("\n");
}
