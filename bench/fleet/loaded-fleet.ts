import type { RuleFile } from "../../src/alerting/index.ts";
import { Prometheus, type Sample } from "../../test/real/harness/prometheus.ts";
import { RemoteWriter } from "./remote-write.ts";
import { type FleetSeries, fleetSeries, type FleetSize } from "./series.ts";

/** The ordinary cluster is scraped once a minute. */
const SCRAPE_SECONDS = 60;
/** Fills a graph of three hours, with the range of its first point. */
const HISTORY_MINUTES = 190;
/** For how long an alert has been active. */
const ALERT_AGE_SECONDS = 15 * 60;
const SERIES_PER_REQUEST = 500;

export interface FleetQuery {
  readonly expr: string;
  /** For a graph, the seconds that it shows and those between its points. */
  readonly range?: { readonly seconds: number; readonly step: number };
}

export interface QueryCost {
  readonly cpuSeconds: number;
  readonly samples: number;
}

interface QueryResponse {
  readonly result: readonly Sample[];
  readonly stats: { readonly samples: { readonly totalQueryableSamples: number } };
}

/** Returns the queries of an alert's templates, including those in branches that it wouldn't take. */
function queriesIn(templates: string, labels: Sample["metric"]): FleetQuery[] {
  const calls = templates.matchAll(/query "(.*?)"|printf `(.*?)`(.*?)\| query/g);
  return Array.from(calls, ([, plain, format = "", args = ""]) => {
    const values = Array.from(
      args.matchAll(/\$labels\.(\w+)(?: "(.*?)")?/g),
      ([, name = "", fallback = ""]) => labels[name] ?? fallback,
    );
    return { expr: plain ?? format.replaceAll("%q", () => JSON.stringify(values.shift() ?? "")) };
  });
}

/** A Prometheus that contains the history of a fleet, and scrapes and evaluates nothing itself. */
export class LoadedFleet implements AsyncDisposable {
  readonly url: string;
  /** The Unix time at which the history ends. */
  readonly endSeconds: number;
  /** The queries that the templates of the due alerts send in each evaluation. `addResultsOf` fills it. */
  readonly templateQueries: FleetQuery[] = [];
  readonly #prometheus: Prometheus;
  readonly #writer: RemoteWriter;

  private constructor(prometheus: Prometheus, minutes: number) {
    this.#prometheus = prometheus;
    this.url = prometheus.url;
    this.endSeconds = SCRAPE_SECONDS * Math.floor(Date.now() / 1_000 / SCRAPE_SECONDS);
    const scrapes = (60 * minutes) / SCRAPE_SECONDS;
    const offsets = Array.from({ length: scrapes }, (_, index) => (index - scrapes + 1) * SCRAPE_SECONDS - 10);
    this.#writer = new RemoteWriter(this.url, this.endSeconds, offsets);
  }

  static async start(size: FleetSize, minutes: number = HISTORY_MINUTES): Promise<LoadedFleet> {
    // Prometheus accepts samples that are up to half a block older than its newest.
    const args = ["--web.enable-remote-write-receiver", "--storage.tsdb.min-block-duration=96h", "--query.timeout=20m"];
    const fleet = new LoadedFleet(await Prometheus.start({ args, config: { scrape_configs: [] } }), minutes);
    for (const series of fleetSeries(size, fleet.endSeconds)) await fleet.#writer.write(series);
    return fleet;
  }

  /**
   * Evaluates each rule once, and stores its result as if it had been the same throughout. Every alert that is due counts as firing.
   * Returns how many series the recording rules write.
   */
  async addResultsOf({ groups }: RuleFile): Promise<number> {
    let recorded = 0;
    for (const { record, alert = "", expr, labels = {}, annotations = {} } of groups.flatMap(({ rules }) => rules)) {
      const { result } = await this.#ask({ expr });
      if (record) recorded += result.length;
      else
        this.templateQueries.push(
          ...result.flatMap(({ metric }) => queriesIn(Object.values(annotations).join(""), metric)),
        );
      const all = result.flatMap(({ metric, value }): FleetSeries[] => {
        if (record) return [{ labels: { ...metric, __name__: record }, at: () => Number(value[1]) }];
        return this.#alertSeries(alert, metric, labels["severity"] ?? "");
      });
      for (let from = 0; from < all.length; from += SERIES_PER_REQUEST)
        await this.#writer.write(all.slice(from, from + SERIES_PER_REQUEST));
    }
    return recorded;
  }

  #alertSeries(alertname: string, metric: Sample["metric"], severity: string): FleetSeries[] {
    const labels = {
      ...(!severity.includes("{{") && { severity }),
      ...metric,
      alertname,
    };
    const whileActive = (value: number): FleetSeries["at"] => {
      return (seconds) => (seconds > -ALERT_AGE_SECONDS ? value : undefined);
    };
    return [
      { labels: { ...labels, __name__: "ALERTS", alertstate: "firing" }, at: whileActive(1) },
      { labels: { ...labels, __name__: "ALERTS_FOR_STATE" }, at: whileActive(this.endSeconds - ALERT_AGE_SECONDS) },
    ];
  }

  /** Sends the queries one after the other, and returns what they cost together. */
  async costOf(queries: readonly FleetQuery[]): Promise<QueryCost> {
    const before = await this.#cpuSeconds();
    let samples = 0;
    for (const query of queries) samples += (await this.#ask(query)).stats.samples.totalQueryableSamples;
    return { cpuSeconds: (await this.#cpuSeconds()) - before, samples };
  }

  async #ask({ expr, range }: FleetQuery): Promise<QueryResponse> {
    const end = String(this.endSeconds);
    const times = range
      ? { start: String(this.endSeconds - range.seconds), end, step: String(range.step) }
      : { time: end };
    const body = new URLSearchParams({ query: expr, stats: "all", ...times });
    const response = await fetch(`${this.url}/api/v1/${range ? "query_range" : "query"}`, { method: "POST", body });
    const { data, error } = (await response.json()) as { data?: QueryResponse; error?: string };
    if (!data) throw new Error(`Prometheus rejected a query: ${error}: ${expr}`);
    return data;
  }

  async #cpuSeconds(): Promise<number> {
    const page = await (await fetch(`${this.url}/metrics`)).text();
    return Number(/^process_cpu_seconds_total (.+)/m.exec(page)?.[1]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#prometheus[Symbol.asyncDispose]();
  }
}
