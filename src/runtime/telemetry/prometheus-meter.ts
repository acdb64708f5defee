import {
  type Clock,
  type Counter,
  type Family,
  type Gauge,
  type Histogram,
  type Log,
  messageOf,
  type Meter,
  type MetricDefinition,
  noopLog,
  StalewatchError,
  systemClock,
} from "../base/index.ts";
import { AttachedRegistries, type AttachedRegistry } from "./attached-registries.ts";
import { buildInfo, seriesDropped } from "./catalog.ts";
import { type FamilyOptions, FamilyText, SeriesFamily, SeriesTable, TableGauge } from "./families.ts";
import { contentTypes, counterName, type Format, negotiateFormat } from "./format.ts";
import { processFamilies, processText } from "./process-metrics.ts";
import { CounterSeries, GaugeSeries, HistogramSeries, type LabelSet, type Series, seriesContext } from "./series.ts";

export interface PrometheusMeterOptions {
  /** Families to export before anything is recorded. */
  catalog?: readonly MetricDefinition[];
  clock?: Clock;
  log?: Log;
  /** Maximum number of series of a per-object family (`--max-series`). Defaults to 5000. */
  maxSeries?: number;
  /** Exports metrics of this process and its event loop. Defaults to true. */
  processMetrics?: boolean;
  /** The version in `stalewatch_build_info`, which is not exported without it. */
  version?: string;
}

/** The response to a scrape, not yet compressed. */
export interface Scrape {
  readonly contentType: string;
  readonly body: Buffer;
}

interface AnyFamily extends Family<string, unknown> {
  readonly definition: MetricDefinition;
}

/** Receives the values of series above the limit. */
const overflow: TableGauge = new TableGauge("", 0, () => {});

const DEFAULT_MAX_SERIES = 5_000;

/**
 * Exports metrics to Prometheus. Recording takes nanoseconds and never throws. A scrape formats only what changed since the last one.
 * Callers that use the same metric name share its series.
 */
export class PrometheusMeter implements Meter {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #maxSeries: number;
  readonly #withProcess: boolean;
  readonly #attached: AttachedRegistries;
  readonly #families: Map<string, AnyFamily> = new Map();
  readonly #texts: FamilyText[] = [];
  readonly #tables: SeriesTable[] = [];
  /** Names that attached registries must not repeat. */
  readonly #exported: Set<string> = new Set();
  readonly #collectors: Set<() => void> = new Set();
  readonly #reported: Set<string> = new Set();
  #readAt: number;

  constructor(options: PrometheusMeterOptions = {}) {
    this.#clock = options.clock ?? systemClock;
    this.#readAt = this.#clock.monotonic();
    this.#log = options.log ?? noopLog;
    this.#maxSeries = options.maxSeries ?? DEFAULT_MAX_SERIES;
    this.#withProcess = options.processMetrics ?? true;
    this.#attached = new AttachedRegistries(this.#clock, this.#log);
    for (const definition of options.catalog ?? []) this.#family(definition);
    if (options.version)
      this.gauge(buildInfo).labels({ version: options.version, node_version: process.version }).set(1);
    if (this.#withProcess) for (const { name } of processFamilies()) this.#exported.add(counterName(name));
  }

  counter<L extends string>(definition: MetricDefinition<L>): Family<L, Counter> {
    return this.#family(definition, "counter") as Family<L, Counter>;
  }

  gauge<L extends string>(definition: MetricDefinition<L>): Family<L, Gauge> {
    return this.#family(definition, "gauge") as Family<L, Gauge>;
  }

  histogram<L extends string>(definition: MetricDefinition<L>): Family<L, Histogram> {
    return this.#family(definition, "histogram") as Family<L, Histogram>;
  }

  onCollect(update: () => void): () => void {
    const own = (): void => update();
    this.#collectors.add(own);
    return () => void this.#collectors.delete(own);
  }

  /** Adds the metrics of another Prometheus registry to every scrape. Throws `REGISTRY_FORMAT`. */
  attach(registry: AttachedRegistry): void {
    this.#attached.attach(registry);
  }

  /** Returns the content type of a scrape with this Accept header. Attached registries have priority. */
  contentType(accept?: string): string {
    return contentTypes[this.#format(accept)];
  }

  /** Time since the last scrape or export, or else since the start. */
  get unreadMs(): number {
    return this.#clock.monotonic() - this.#readAt;
  }

  /** Returns all metrics. */
  async scrape(accept?: string): Promise<Scrape> {
    this.#readAt = this.#clock.monotonic();
    const format = this.#format(accept);
    for (const update of this.#collectors) this.#collect(update);
    const own = this.#texts.map((family) => family.render(format));
    const tables = this.#tables.flatMap((table) => table.render());
    const families = this.#withProcess ? processFamilies() : [];
    const process = await Promise.all(families.map((family) => processText(family, format)));
    const attached = await this.#attached.render(this.#exported);
    const end = format === "openmetrics" ? "# EOF\n" : "";
    const body = Buffer.concat([...own, ...tables, Buffer.from(process.join("") + attached + end)]);
    return { contentType: contentTypes[format], body };
  }

  #format(accept: string | undefined): Format {
    return this.#attached.format ?? negotiateFormat(accept);
  }

  #collect(update: () => void): void {
    try {
      update();
    } catch (error) {
      this.#report("collect", messageOf(error));
    }
  }

  /** Throws `METRIC_CONFLICT` if the name is used with another type. */
  #family<L extends string>(definition: MetricDefinition<L>, type = definition.type): AnyFamily {
    const known = this.#families.get(definition.name);
    if (known?.definition.type === type) return known;
    if (known || definition.type !== type) {
      const is = (known?.definition ?? definition).type;
      throw new StalewatchError(
        "METRIC_CONFLICT",
        `metric ${definition.name} is a ${is}, not a ${type}`,
        "rename one of them",
      );
    }
    const family = definition.perObject && type === "gauge" ? this.#createTable(definition) : this.#create(definition);
    this.#families.set(definition.name, family);
    this.#exported.add(counterName(definition.name));
    return family;
  }

  #create(definition: MetricDefinition): AnyFamily {
    const report = (problem: string): void => this.#report(definition.name, problem);
    const context = seriesContext(definition, { clock: this.#clock, report });
    const SeriesType = { counter: CounterSeries, gauge: GaugeSeries, histogram: HistogramSeries }[definition.type];
    const create = (labels: LabelSet): Series => new SeriesType(labels, context);
    const family = new SeriesFamily<Series>({
      definition,
      create,
      report,
      ...(definition.perObject && { limit: this.#limit(definition, create({})) }),
    });
    if (definition.type === "counter") family.fill();
    this.#texts.push(new FamilyText(definition, helpOf(definition), () => family.series()));
    return family;
  }

  #createTable(definition: MetricDefinition): AnyFamily {
    const table = new SeriesTable(definition.name, helpOf(definition));
    this.#tables.push(table);
    return new SeriesFamily<TableGauge>({
      definition,
      create: (labels) => table.add(labels),
      removed: (row) => table.remove(row),
      report: (problem) => this.#report(definition.name, problem),
      limit: this.#limit(definition, overflow),
    });
  }

  /** The limit for a per-object family. Callers beyond it share `rest`, which is not exported. */
  #limit<S>({ name }: MetricDefinition, rest: S): NonNullable<FamilyOptions<S, string>["limit"]> {
    const dropped = this.counter(seriesDropped).labels({ family: name });
    return { max: this.#maxSeries, overflow: rest, dropped: () => dropped.inc() };
  }

  /** Logs the first problem of each metric. */
  #report(metric: string, problem: string): void {
    if (this.#reported.has(metric)) return;
    this.#reported.add(metric);
    this.#log.warn("Invalid metric value", { metric, problem });
  }
}

function helpOf({ stability, help }: MetricDefinition): string {
  return `[${stability}] ${help}`;
}
