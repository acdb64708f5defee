import { Burst, type Env, getOrCreate, type MetricDefinition, version } from "../base/index.ts";
import { buildInfo } from "./catalog.ts";
import { counterName, type FamilyValues, withGoBounds } from "./format.ts";
import { DEFAULT_MAX_SERIES, RegistryMeter } from "./registry-meter.ts";

/** A registry of any version of prom-client, such as `register`. */
export interface ApplicationRegistry {
  registerMetric(metric: object): void;
  getSingleMetric(name: string): unknown;
}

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

  /** Returns the meter that all controllers with this registry share. */
  static of(registry: ApplicationRegistry, env: Pick<Env, "clock" | "log">): ApplicationMeter {
    return getOrCreate(meters, registry, () => new ApplicationMeter(registry, env));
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
