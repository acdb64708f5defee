import { type Clock, endsWithin, type Log, messageOf, oncePerKey, StalewatchError } from "../base/index.ts";
import { counterName, type Format, formatOf } from "./format.ts";

/** A registry of any Prometheus client, whose text is added to every scrape. */
export interface AttachedRegistry {
  readonly contentType: string;
  metrics(): string | Promise<string>;
}

/** A slower registry is left out of the scrape. Prometheus itself times out after 10 s by default. */
const TIMEOUT_MS = 5_000;

/**
 * The registries that users attach to our /metrics endpoint, which must all use the same format.
 *
 * One bad registry mustn't cost the whole scrape. If it throws, times out or repeats a family, we leave out only the
 * affected samples, and log each distinct problem once.
 */
export class AttachedRegistries {
  readonly #registries: { registry: AttachedRegistry; report: (problem: string) => void }[] = [];
  readonly #clock: Clock;
  readonly #log: Log;
  #format: Format | undefined;

  constructor(clock: Clock, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  /** The format of all attached registries; undefined if there are none. */
  get format(): Format | undefined {
    return this.#format;
  }

  /** Throws `REGISTRY_FORMAT` if the format is unknown or differs from that of the other registries. */
  attach(registry: AttachedRegistry): void {
    const format = formatOf(registry.contentType);
    if (!format || (this.#format && this.#format !== format)) {
      throw new StalewatchError(
        "REGISTRY_FORMAT",
        `cannot attach a metrics registry with content type "${registry.contentType}"`,
        "use the Prometheus text format for all registries, or OpenMetrics for all",
      );
    }
    this.#format = format;
    const report = oncePerKey((problem: string) =>
      this.#log.warn("Skipping metrics of attached registry", { problem }),
    );
    this.#registries.push({ registry, report });
  }

  /** The text of all registries, without the EOF marker and without the families in `exported`. */
  async render(exported: ReadonlySet<string>): Promise<string> {
    const seen = new Set(exported);
    const results = await Promise.allSettled(this.#registries.map(({ registry }) => this.#metricsOf(registry)));
    let text = "";
    for (const [at, result] of results.entries()) {
      const report = this.#registries[at]?.report;
      if (result.status === "rejected") {
        report?.(messageOf(result.reason));
        continue;
      }
      const { kept, repeated } = withoutSeen(result.value, seen);
      text += kept;
      if (repeated.length > 0) report?.(`rename metrics that are already exported: ${repeated.join(", ")}`);
    }
    return text;
  }

  async #metricsOf(registry: AttachedRegistry): Promise<string> {
    const text = Promise.resolve(registry.metrics());
    if (await endsWithin(text, TIMEOUT_MS, this.#clock)) return text;
    throw new Error(`timed out after ${TIMEOUT_MS / 1_000} s`);
  }
}

/** Every Node.js Prometheus client exports these with the same values, so a duplicate isn't worth a warning. */
const PROCESS_METRIC = /^(process|nodejs)_/;

/**
 * Removes families that were exported before, because some scrapers reject a response that repeats one. Returns their names in
 * `repeated`, except those about the process.
 */
function withoutSeen(text: string, seen: Set<string>): { kept: string; repeated: readonly string[] } {
  const kept: string[] = [];
  const own = new Set<string>();
  const repeated = new Set<string>();
  let skipping = false;
  for (const line of text.split("\n")) {
    if (line === "" || line === "# EOF") continue;
    const family = /^# (?:HELP|TYPE|UNIT) (\S+)/.exec(line)?.[1];
    if (family !== undefined) {
      const name = counterName(family);
      skipping = seen.has(name);
      if (!skipping) own.add(name);
      else if (!PROCESS_METRIC.test(name)) repeated.add(family);
    }
    if (!skipping) kept.push(line);
  }
  for (const family of own) seen.add(family);
  return { kept: kept.length > 0 ? `${kept.join("\n")}\n` : "", repeated: [...repeated] };
}
