// The five places where a person looks, and what each says about the caches of a program.
import { isInhibited } from "../../../../src/cli/doctor/monitoring/routing.ts";
import { alertmanagerFile } from "../../../../src/alerting/index.ts";
import { panelsOf } from "../../../dashboards/dashboard-panels.ts";
import { stalewatch } from "../../../real/harness/index.ts";
import { computePanel, type Panel } from "../../faults/alerts/grafana.ts";
import { responsesOf, dashboards, lineOf } from "../../faults/alerts/panels.ts";
import type { Program, Stage } from "./stage.ts";

export const PLACES = ["own page", "sidecar's page", "lag", "dashboard", "alert"] as const;
export type Place = (typeof PLACES)[number];

interface Cache {
  readonly target: string;
  readonly resource: string;
  readonly state: string;
  readonly lagLowerBoundSeconds: number | null;
  readonly message: string | null;
}

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly state: "pending" | "firing";
  /** Set if its condition has ended, and only `keep_firing_for` keeps it. */
  readonly keepFiringSince?: string;
}

/** What all places show at one time. */
export interface Sample {
  readonly at: number;
  /** The texts of the pages, by program. */
  readonly ownPages: Readonly<Record<string, string>>;
  readonly sidecarPage: string;
  readonly lag: readonly Cache[];
  /** The rows of the table of problems. */
  readonly dashboard: readonly string[];
  readonly alerts: readonly Alert[];
}

export async function takeSample({ running, sidecar, monitoring: { prometheus } }: Stage): Promise<Sample> {
  const at = Date.now();
  const ownPages: Record<string, string> = {};
  for (const [name, { page }] of Object.entries(running)) if (page) ownPages[name] = await textOfPage(page);
  const sidecarPage = await textOfPage(sidecar.urls.status);
  const rows = await computePanel(problemsPanel(), responsesOf(prometheus));
  const { data } = (await (await fetch(`${prometheus.url}/api/v1/alerts`)).json()) as { data: { alerts: Alert[] } };
  const { stdout } = await stalewatch("lag", `--sidecar=${sidecar.urls.status}`, "--all", "--output=json");
  const { caches } = JSON.parse(stdout) as { caches: Cache[] };
  return { at, ownPages, sidecarPage, lag: caches, dashboard: rows.map(lineOf), alerts: data.alerts };
}

async function textOfPage(url: string): Promise<string> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return (await response.text()).replaceAll(/(?:<[^>]*>|\s)+/g, " ");
}

function problemsPanel(): Panel {
  const panel = dashboards.flatMap(panelsOf).find(({ title }) => title === "Problems, worst first");
  if (!panel) throw new Error("no dashboard has the table of problems");
  return panel;
}

export function placesOf({ kind }: Program): readonly Place[] {
  return PLACES.filter((place) => place !== "own page" || kind === "library");
}

const STALE_ALERTS = /^Stalewatch(CacheLagging|CacheStalled|WatchStalled|StaleSkips|StaleReads)$/;

const STALE = "(lagging|stalled)";

/**
 * Whether the place calls a cache of the program lagging or stalled. `resource` is a pattern for its type. An alert names no type, and
 * counts while its condition holds, whether it is pending or firing, unless another inhibits it.
 */
export function saysStale(sample: Sample, place: Place, { name }: Program, resource: string): boolean {
  if (place === "alert") {
    const config = { ...alertmanagerFile() };
    const causes = sample.alerts.filter(({ state }) => state === "firing");
    const shown = sample.alerts.filter(
      ({ labels }) => !causes.some((cause) => isInhibited(config, cause.labels, labels)),
    );
    return shown.some(
      ({ labels, keepFiringSince }) =>
        STALE_ALERTS.test(labels["alertname"] ?? "") && programOf(labels) === name && keepFiringSince === undefined,
    );
  }
  const lag = sample.lag.map((cache) => `${cache.target} ${cache.resource} ${cache.state}`);
  const rows = {
    "own page": [sample.ownPages[name] ?? "", String.raw` ${resource}[\w.]* ${STALE}`],
    "sidecar's page": [sample.sidecarPage, String.raw` ${resource}[\w.]* in ${name} ${STALE}`],
    lag: [lag.join("\n"), `^${name} ${resource} ${STALE}`],
    // The cause names the cache, also if a worse problem has taken the status.
    dashboard: [sample.dashboard.join("\n"), String.raw`^[^|]+ \| ${name} \| .*\b${resource} cache: `],
  } as const;
  const [text, row] = rows[place];
  return new RegExp(row, "m").test(text);
}

export function programOf(labels: Alert["labels"]): string | undefined {
  return labels["target"] ?? labels["job"] ?? labels["program"];
}
