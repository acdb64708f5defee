import type { Registry } from "prom-client";
import {
  type Clock,
  type Counter,
  type Family,
  type Log,
  type MetricDefinition,
  noopLog,
  systemClock,
} from "../base/index.ts";
import { AttachedRegistries, type AttachedRegistry } from "./attached-registries.ts";
import { buildInfo } from "./catalog.ts";
import { contentTypes, counterName, familyText, type Format, negotiateFormat } from "./format.ts";
import { corrected, processRegistry } from "./process-metrics.ts";
import { DEFAULT_MAX_SERIES, RegistryMeter } from "./registry-meter.ts";
import { toOpenMetrics } from "./to-openmetrics.ts";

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

/** A meter with a registry of its own, which answers scrapes with its metrics, those of the process and attached registries. */
export class PrometheusMeter extends RegistryMeter {
  readonly #clock: Clock;
  readonly #process: Registry | undefined;
  readonly #attached: AttachedRegistries;
  readonly #log: Log;
  /** A counter to which OpenMetrics would add `_total`. */
  #bareCounter: string | undefined;
  /** Whether attached registries in the text format can be served as OpenMetrics. */
  #converts = true;
  #readAt: number;

  constructor(options: PrometheusMeterOptions = {}) {
    const { clock = systemClock, log = noopLog, maxSeries = DEFAULT_MAX_SERIES, processMetrics = true } = options;
    super({ clock, log, maxSeries });
    this.#clock = clock;
    this.#log = log;
    this.#readAt = clock.monotonic();
    this.#process = processMetrics ? processRegistry() : undefined;
    this.#attached = new AttachedRegistries(clock, log);
    for (const definition of options.catalog ?? []) this[definition.type](definition);
    if (options.version)
      this.gauge(buildInfo).labels({ version: options.version, node_version: process.version }).set(1);
  }

  override counter<L extends string>(definition: MetricDefinition<L>): Family<L, Counter> {
    if (!definition.name.endsWith("_total")) this.#bareCounter = definition.name;
    return super.counter(definition);
  }

  /** Adds the metrics of another Prometheus registry to every scrape. Throws `REGISTRY_FORMAT`. */
  attach(registry: AttachedRegistry): void {
    this.#attached.attach(registry);
  }

  /** Returns the content type of a scrape with this Accept header. */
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
    const own = await this.collect(format);
    const ofProcess = ((await this.#process?.getMetricsAsJSON()) ?? []).map(corrected);
    const texts = await Promise.all(ofProcess.map((family) => familyText(family, format)));
    const exported = [...own.keys(), ...ofProcess.map(({ name }) => name)].map(counterName);
    const rendered = await this.#attached.render(new Set(exported));
    const attached = format === "openmetrics" && this.#attached.format === "text" ? this.#convert(rendered) : rendered;
    if (attached === undefined) return this.scrape(accept);
    const end = format === "openmetrics" ? "# EOF\n" : "";
    const body = Buffer.concat([...own.values(), ...texts, attached, end].map((text) => Buffer.from(text)));
    return { contentType: contentTypes[format], body };
  }

  /** Returns undefined if OpenMetrics would change a series. From then on, all scrapes have the text format. */
  #convert(text: string): string | undefined {
    const result = this.#bareCounter ? { problem: `counter ${this.#bareCounter} lacks _total` } : toOpenMetrics(text);
    if (typeof result === "string") return result;
    const remedy = "change that metric, or set the attached registries to OpenMetrics";
    if (this.#converts) this.#log.warn("Serving metrics without exemplars", { ...result, remedy });
    this.#converts = false;
    return undefined;
  }

  #format(accept: string | undefined): Format {
    if (this.#attached.format === "openmetrics") return "openmetrics";
    return this.#converts ? negotiateFormat(accept) : "text";
  }
}
