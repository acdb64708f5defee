// Puts our metrics into an application's own prom-client registry, without ever breaking the application's metrics.
//
// Suppose that the application merges its registries at startup, before a controller has used `workqueue_depth`. A
// merge copies only what exists, so we register a placeholder early, under a prefixed name. If we use the family first,
// it takes its real name. If the application registers that name first, its metric wins, and we log a warning when we
// use ours. There is one meter per registry, and it lasts as long as the registry does.
import { isAsyncFunction } from "node:util/types";
import {
  Burst,
  type Counter,
  type Env,
  type Family,
  type Gauge,
  type Histogram,
  type MetricDefinition,
  version,
} from "../base/index.ts";
import { buildInfo } from "./catalog.ts";
import { contentTypes, counterName, type FamilyValues, withGoBounds } from "./format.ts";
import type { Scrape } from "./prometheus-meter.ts";
import { DEFAULT_MAX_SERIES, RegistryMeter } from "./registry-meter.ts";

/** A registry of prom-client 13 or newer, such as `register`. */
export interface ApplicationRegistry {
  registerMetric(metric: object): void;
  getSingleMetric(name: string): unknown;
  removeSingleMetric?(name: string): void;
}

/** A family as a registry holds it. The registry checks `name` for duplicates, but serves the name that `get` returns. */
interface Entry {
  name: string;
  readonly type: MetricDefinition["type"];
  readonly aggregator: "sum";
  get(): Promise<FamilyValues>;
  reset(): void;
}

/** The prefix for a placeholder's name, which leaves the real name free for the application. */
const RESERVED = "stalewatch_reserved_";

const NO_REGISTRY: ApplicationRegistry = { registerMetric() {}, getSingleMetric() {} };

const meters: WeakMap<ApplicationRegistry, ApplicationMeter> = new WeakMap();

/** A meter whose families appear in a registry of the application, which serves them with its own. */
export class ApplicationMeter extends RegistryMeter {
  readonly #registry: ApplicationRegistry;
  readonly #conflicts: Burst<string>;
  /** The placeholders, by their real name. One is removed when its family is registered under that name. */
  readonly #reserved: Map<string, Entry> = new Map();
  readonly #used: Set<string> = new Set();
  /** A scrape reads all families at once, so they share one update. */
  #update: Promise<void> | undefined;

  private constructor(registry: ApplicationRegistry, { clock, log }: Pick<Env, "clock" | "log">) {
    super({ clock, log, maxSeries: DEFAULT_MAX_SERIES });
    this.#registry = registry;
    this.#conflicts = new Burst(clock, (metrics) => {
      const remedy = "remove or rename your own metrics with these names";
      log.warn("Skipping metrics that the registry has already", { metrics, remedy });
    });
    // The dashboards use this metric to find clusters and processes.
    this.gauge(buildInfo).labels({ version, node_version: process.version }).set(1);
  }

  /**
   * Returns the meter that all controllers with this registry share. Those without a registry share one too. If the
   * registry is too old, we log an error and leave it alone.
   */
  static of(given: ApplicationRegistry | undefined, env: Pick<Env, "clock" | "log">): ApplicationMeter {
    const registry = given ?? NO_REGISTRY;
    return meters.getOrInsertComputed(registry, () => {
      if (!isSynchronous(registry)) return new ApplicationMeter(registry, env);
      env.log.error("Skipping registry that reads its metrics synchronously", {
        code: "UNSUPPORTED_VERSION",
        remedy: "use prom-client 13 or newer, or omit registry",
      });
      return ApplicationMeter.of(undefined, env);
    });
  }

  /** Returns the metrics of this meter, without those of the application. */
  async scrape(): Promise<Scrape> {
    const families = await this.collect("text");
    return { contentType: contentTypes.text, body: Buffer.from([...families.values()].join("")) };
  }

  override counter<L extends string>(definition: MetricDefinition<L>): Family<L, Counter> {
    return this.#use(definition, super.counter(definition));
  }

  override gauge<L extends string>(definition: MetricDefinition<L>): Family<L, Gauge> {
    return this.#use(definition, super.gauge(definition));
  }

  override histogram<L extends string>(definition: MetricDefinition<L>): Family<L, Histogram> {
    return this.#use(definition, super.histogram(definition));
  }

  /**
   * Adds a family before its first use, because `Registry.merge` copies only those that exist. Until that use, the application can still
   * register a metric of this name, which then replaces the family.
   */
  reserve(definition: MetricDefinition): void {
    const { name, type } = definition;
    if (this.#used.has(name) || this.#reserved.has(name)) return;
    if (!this.#registry.removeSingleMetric || this.#isTaken(name)) return void this[type](definition);
    super[type](definition);
    // A registry files an entry under the name that it has when it's registered. So this registry files it under the
    // prefixed name, and a later merge under the real one.
    const entry = this.#entryOf(definition);
    this.#reserved.set(name, entry);
    entry.name = RESERVED + name;
    this.#registry.registerMetric(entry);
    entry.name = name;
  }

  /** Registers a family under its real name at its first use. */
  #use<F>(definition: MetricDefinition, family: F): F {
    const { name } = definition;
    if (this.#used.has(name)) return family;
    this.#used.add(name);
    const reserved = this.#reserved.get(name);
    if (reserved) this.#registry.removeSingleMetric?.(RESERVED + name);
    if (this.#isTaken(name)) {
      this.#conflicts.add(name);
      return family;
    }
    this.#reserved.delete(name);
    this.#registry.registerMetric(reserved ? Object.assign(reserved, { name }) : this.#entryOf(definition));
    return family;
  }

  #isTaken(name: string): boolean {
    // A registry for OpenMetrics removes `_total` from the `name` of its counters.
    return [name, counterName(name)].some((taken) => this.#registry.getSingleMetric(taken));
  }

  #entryOf({ name, type, help }: MetricDefinition): Entry {
    let ownName = name;
    // A merged registry keeps the entry, and must not serve two families of one name.
    const isReplaced = (): boolean => this.#reserved.has(name) && this.#isTaken(name);
    const get = async (): Promise<FamilyValues> => {
      if (isReplaced()) return { name: RESERVED + name, help, type, values: [] };
      await (this.#update ??= Promise.resolve().then(() => this.#updateOnce()));
      const family = (await this.valuesOf(name)) ?? { name, help, type, values: [] };
      return { ...withGoBounds(family), name: ownName };
    };
    return {
      get name(): string {
        return isReplaced() ? RESERVED + name : ownName;
      },
      set name(changed: string) {
        ownName = changed;
      },
      type,
      aggregator: "sum",
      get,
      reset(): void {},
    };
  }

  #updateOnce(): void {
    this.#update = undefined;
    this.update();
  }
}

/**
 * Detects prom-client before 13. It can't handle our async metrics, so every scrape would fail, including the
 * application's own metrics.
 */
function isSynchronous(registry: ApplicationRegistry & { metrics?: () => unknown }): boolean {
  // Calling `metrics()` runs the application's collectors, so only do that if the function's type doesn't tell us.
  const text = isAsyncFunction(registry.metrics) ? undefined : registry.metrics?.();
  if (text instanceof Promise) text.catch(() => {}); // the application sees that error in its own scrapes
  return typeof text === "string";
}
