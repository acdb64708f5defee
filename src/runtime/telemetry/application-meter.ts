import { isAsyncFunction } from "node:util/types";
import { Burst, type Env, getOrCreate, type MetricDefinition, version } from "../base/index.ts";
import { buildInfo } from "./catalog.ts";
import { contentTypes, counterName, type FamilyValues, withGoBounds } from "./format.ts";
import type { Scrape } from "./prometheus-meter.ts";
import { DEFAULT_MAX_SERIES, RegistryMeter } from "./registry-meter.ts";

/** A registry of prom-client 13 or newer, such as `register`. */
export interface ApplicationRegistry {
  registerMetric(metric: object): void;
  getSingleMetric(name: string): unknown;
}

const NO_REGISTRY: ApplicationRegistry = { registerMetric() {}, getSingleMetric() {} };

const meters: WeakMap<ApplicationRegistry, ApplicationMeter> = new WeakMap();

/** A meter whose families appear in a registry of the application, which serves them with its own. */
export class ApplicationMeter extends RegistryMeter {
  readonly #registry: ApplicationRegistry;
  readonly #conflicts: Burst<string>;
  /** A scrape reads all families at once, so they share one update. */
  #update: Promise<void> | undefined;

  private constructor(registry: ApplicationRegistry, { clock, log }: Pick<Env, "clock" | "log">) {
    super({ clock, log, maxSeries: DEFAULT_MAX_SERIES });
    this.#registry = registry;
    this.#conflicts = new Burst(clock, (metrics) => {
      const remedy = "remove or rename your own metrics of these names";
      log.warn("Skipping metrics that the registry has already", { metrics, remedy });
    });
    // The dashboards find clusters and processes by it.
    this.gauge(buildInfo).labels({ version, node_version: process.version }).set(1);
  }

  /** Returns the meter that all controllers with this registry share, or all without one. A registry that is too old gets no metrics. */
  static of(given: ApplicationRegistry | undefined, env: Pick<Env, "clock" | "log">): ApplicationMeter {
    const registry = given ?? NO_REGISTRY;
    return getOrCreate(meters, registry, () => {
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
    return { contentType: contentTypes.text, body: Buffer.concat([...families.values()].flat()) };
  }

  protected override added({ name, type, help }: MetricDefinition): void {
    // A registry for OpenMetrics removes `_total` from the `name` of its counters.
    if ([name, counterName(name)].some((taken) => this.#registry.getSingleMetric(taken)))
      return this.#conflicts.add(name);
    const get = async (): Promise<FamilyValues> => {
      await (this.#update ??= Promise.resolve().then(() => this.#updateOnce()));
      const family = (await this.valuesOf(name)) ?? { name, help, type, values: [] };
      return { ...withGoBounds(family), name: metric.name };
    };
    const metric = { name, type, aggregator: "sum", get, reset: (): void => {} };
    this.#registry.registerMetric(metric);
  }

  #updateOnce(): void {
    this.#update = undefined;
    this.update();
  }
}

/** An older registry would fail on the promises of our metrics in each scrape, and lose those of the application too. */
function isSynchronous(registry: ApplicationRegistry & { metrics?: () => unknown }): boolean {
  // A call runs the collectors of the application, so it is the last resort.
  const text = isAsyncFunction(registry.metrics) ? undefined : registry.metrics?.();
  if (text instanceof Promise) text.catch(() => {}); // the application sees that error in its own scrapes
  return typeof text === "string";
}
