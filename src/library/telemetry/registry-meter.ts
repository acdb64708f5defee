// The Meter behind /metrics. prom-client formats most of the output, but we keep the values ourselves, because its
// label lookups are too slow for every reconcile. Where a value lives depends on its family:
//
// - A counter or gauge has one `Sum` per series, which is copied into prom-client when the family is rendered.
// - A histogram has `BucketCounts`. prom-client only knows its series and exemplars, and we overwrite its numbers.
// - A per-object counter or gauge has a `SeriesTable`, which renders itself. A per-object histogram is stored like any
//   other histogram, although its number of series is limited too.
//
// Incrementing a counter only updates a number and discards that family's cached text. The next scrape renders the
// families that changed, and reuses the bytes of the rest. A series lasts until its owner removes it.
import * as client from "prom-client";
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
  oncePerKey,
  StalewatchError,
  TimeSlices,
} from "../base/index.ts";
import { BucketCounts } from "./bucket-counts.ts";
import { seriesDropped } from "./catalog.ts";
import { Collectors, type CollectorStatus } from "./collectors.ts";
import { SeriesFamily } from "./families.ts";
import { familyText, type FamilyValues, type Format, type SampleValue } from "./format.ts";
import { SeriesTable } from "./series-table.ts";
import type { Exemplar, LabelSet, Slot } from "./series.ts";

export const DEFAULT_MAX_SERIES = 5_000;

interface RegistryMeterOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** Maximum number of series of a per-object family. */
  readonly maxSeries: number;
}

/** The state of a counter or gauge. */
interface Sum {
  readonly labels: LabelSet;
  value: number;
  exemplar?: Exemplar;
}

/** A family's rendered text in each format. Any change to the family clears it. */
type Texts = Partial<Record<Format, Promise<Buffer> | undefined>>;

/**
 * Records metrics in a registry of prom-client, and per-object series in tables. Recording never throws. Callers that use the same
 * metric name share its series.
 */
export class RegistryMeter implements Meter {
  readonly #options: RegistryMeterOptions;
  readonly #registry: client.Registry = new client.Registry();
  readonly #families: Map<string, SeriesFamily> = new Map();
  /** Cached because most families don't change between scrapes, and prom-client would format all their series again. */
  readonly #texts: Map<string, Texts> = new Map();
  readonly #tables: SeriesTable[] = [];
  readonly #bucketCounts: Map<string, BucketCounts> = new Map();
  readonly #collectors: Collectors;
  /** Logs the first problem of each metric. */
  readonly #report = oncePerKey((metric: string, problem: string) => {
    this.#options.log.warn("Invalid metric value", { metric, problem });
  });
  /**
   * Our own exemplars, which replace prom-client's. It would use the system time instead of our clock, and a counter's
   * total instead of its increase.
   *
   * They're matched by identity: `#data` gives prom-client an exemplar's `labelSet` object, and `valuesOf` looks up the
   * object that comes back with a sample. Copying a label set on the way would lose the exemplar.
   */
  readonly #exemplars: WeakMap<LabelSet, Exemplar> = new WeakMap();

  constructor(options: RegistryMeterOptions) {
    this.#options = options;
    this.#collectors = new Collectors({ ...options, meter: this });
  }

  counter<L extends string>(definition: MetricDefinition<L>): Family<L, Counter> {
    return this.#family(definition, "counter");
  }

  gauge<L extends string>(definition: MetricDefinition<L>): Family<L, Gauge> {
    return this.#family(definition, "gauge");
  }

  histogram<L extends string>(definition: MetricDefinition<L>): Family<L, Histogram> {
    return this.#family(definition, "histogram");
  }

  onCollect(update: () => void, name: string = "application"): () => void {
    return this.#collectors.add(name, update);
  }

  collectors(): readonly CollectorStatus[] {
    return this.#collectors.status();
  }

  /** Updates the gauges that are computed on demand. */
  protected update(): void {
    const steps = this.#collectors.run();
    while (!steps.next().done);
  }

  /**
   * Returns a family's samples, with our bucket counts and exemplars. Undefined if prom-client doesn't have the family,
   * as with per-object counters and gauges. It does have per-object histograms.
   */
  protected async valuesOf(name: string): Promise<FamilyValues | undefined> {
    const family: FamilyValues | undefined = await this.#registry.getSingleMetric(name)?.get();
    const withExemplar = (sample: SampleValue): SampleValue =>
      sample.exemplar ? { ...sample, exemplar: this.#exemplars.get(sample.exemplar.labelSet) } : sample;
    const counts = this.#bucketCounts.get(name);
    return family && { ...family, values: family.values.map((one) => withExemplar(counts?.fill(one) ?? one)) };
  }

  /**
   * Updates the gauges, and returns each family's text by name. The buffers are shared, so don't modify them. This
   * yields to the event loop, so values may change between two families.
   */
  protected async collect(format: Format): Promise<ReadonlyMap<string, readonly Buffer[]>> {
    const slices = new TimeSlices(this.#options.clock);
    for (const _ of this.#collectors.run()) await slices.yieldIfOver();
    const rendered = new Map<string, readonly Buffer[]>();
    for (const [name, texts] of this.#texts) {
      rendered.set(name, [await (texts[format] ??= this.#render(name, format))]);
      await slices.yieldIfOver();
    }
    for (const table of this.#tables) {
      rendered.set(table.header.name, await table.render(format));
      await slices.yieldIfOver();
    }
    return rendered;
  }

  async #render(name: string, format: Format): Promise<Buffer> {
    const family = await this.valuesOf(name);
    return Buffer.from(family ? await familyText(family, format) : "");
  }

  /** Throws `METRIC_CONFLICT` if the name is used with another type. */
  #family(definition: MetricDefinition, type: MetricDefinition["type"]): SeriesFamily {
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
    const { clock, maxSeries } = this.#options;
    const dropped = definition.perObject && this.counter(seriesDropped).labels({ family: definition.name });
    const family = new SeriesFamily({
      definition,
      clock,
      report: (problem) => this.#report(definition.name, problem),
      add: this.#store(definition),
      limit: dropped && { max: maxSeries, dropped: () => dropped.inc() },
    });
    if (type === "counter") family.fill();
    this.#families.set(definition.name, family);
    return family;
  }

  /**
   * Creates the storage for a family's values. If prom-client rejects the family, such as for its name, it isn't
   * exported.
   */
  #store(definition: MetricDefinition): (labels: LabelSet) => Slot | undefined {
    const { name, type, stability, perObject, labels, buckets = [] } = definition;
    const help = `[${stability}] ${definition.help}`;
    if (perObject && type !== "histogram") {
      const table = new SeriesTable({ name, help, type });
      this.#tables.push(table);
      return (values) => table.add(values);
    }
    // With `registers`, prom-client would allow exemplars only in a registry for OpenMetrics.
    const config = { name, help, labelNames: Object.keys(labels), registers: [], enableExemplars: type !== "gauge" };
    const add = this.#attempt(name, () =>
      type === "histogram" ? this.#histogram({ ...config, buckets: [...buckets] }) : this.#numbers(type, config),
    );
    return add ? this.#withTexts(name, add) : () => undefined;
  }

  /** Wraps `add`, so that adding, changing or removing a series discards the family's cached text. */
  #withTexts(name: string, add: (labels: LabelSet) => Slot): (labels: LabelSet) => Slot {
    const texts: Texts = {};
    this.#texts.set(name, texts);
    const changed = (): void => {
      texts.text = texts.openmetrics = undefined;
    };
    return (labels) => {
      const slot = add(labels);
      changed();
      return {
        record(value, exemplar) {
          slot.record(value, exemplar);
          changed();
        },
        remove() {
          slot.remove();
          changed();
        },
      };
    };
  }

  /** A histogram is exported from its first observation on. Otherwise empty buckets would be most of a scrape. */
  #histogram(config: client.HistogramConfiguration<string>): (labels: LabelSet) => Slot {
    const histogram = new client.Histogram(config);
    histogram.remove({});
    this.#registry.registerMetric(histogram);
    const counts = new BucketCounts(config.labelNames ?? [], config.buckets ?? []);
    this.#bucketCounts.set(config.name, counts);
    const observe = (data: client.ObserveDataWithExemplar<string>): void =>
      this.#attempt(config.name, () => histogram.observe(data));
    return (labels) => {
      let count: ((value: number) => void) | undefined;
      return {
        record: (value, exemplar) => {
          // prom-client only needs to learn about the series and its exemplars. BucketCounts has the actual values.
          if (!count || exemplar) observe(this.#data(labels, value, exemplar));
          count ??= counts.add(labels);
          count(value);
        },
        remove() {
          histogram.remove(labels);
          counts.remove(labels);
        },
      };
    };
  }

  /** Creates a counter or a gauge. We keep the values, and hand them to prom-client only when it collects. */
  #numbers(
    type: "counter" | "gauge",
    config: Omit<client.GaugeConfiguration<string>, "collect">,
  ): (labels: LabelSet) => Slot {
    const all = new Set<Sum>();
    const collect = (): void => {
      metric.reset();
      // prom-client starts a family without labels at 0, before anything is known.
      metric.remove({});
      for (const { labels, value, exemplar } of all) {
        this.#attempt(config.name, () =>
          metric instanceof client.Gauge ? metric.set(labels, value) : metric.inc(this.#data(labels, value, exemplar)),
        );
      }
    };
    const metric = new (type === "counter" ? client.Counter : client.Gauge)({ ...config, collect });
    this.#registry.registerMetric(metric);
    return (labels) => {
      const sum: Sum = { labels, value: 0 };
      all.add(sum);
      return {
        record(value, exemplar) {
          sum.value = type === "counter" ? sum.value + value : value;
          if (exemplar) sum.exemplar = exemplar;
        },
        remove: () => void all.delete(sum),
      };
    };
  }

  #data(labels: LabelSet, value: number, exemplar: Exemplar | undefined): client.ObserveDataWithExemplar<string> {
    if (!exemplar) return { labels, value };
    this.#exemplars.set(exemplar.labelSet, exemplar);
    return { labels, value, exemplarLabels: exemplar.labelSet };
  }

  #attempt<T>(metric: string, action: () => T): T | undefined {
    try {
      return action();
    } catch (error) {
      this.#report(metric, messageOf(error));
      return undefined;
    }
  }
}
