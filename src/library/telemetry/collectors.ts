import { type Env, messageOf } from "../base/index.ts";
import { collectorDuration, collectorSuccess } from "./catalog.ts";

/** A collector that keeps failing is logged again after this time. */
const REPEAT_AFTER_MS = 600_000;

/** An entry of `/api/v1/collectors`. */
export interface CollectorStatus {
  readonly name: string;
  /** How many scrapes in a row have failed, up to the latest. */
  readonly failedScrapes: number;
  readonly problem: string | null;
}

interface NamedCollector {
  status: CollectorStatus;
  /** Several controllers or caches share a name. */
  readonly updates: Set<() => void>;
  /** When we last logged its failure, in monotonic time. A successful scrape clears it. */
  loggedAt: number | undefined;
}

/**
 * Runs the functions that update gauges before a scrape.
 *
 * If the one for Job alerts throws, its series keep their last values, so that no alert resolves without a fix.
 * `stalewatch_scrape_collector_success` then shows that they are outdated, until a scrape succeeds again.
 */
export class Collectors {
  readonly #env: Pick<Env, "clock" | "log" | "meter">;
  readonly #byName: Map<string, NamedCollector> = new Map();

  constructor(env: Pick<Env, "clock" | "log" | "meter">) {
    this.#env = env;
  }

  /**
   * Adds an update under a collector's name, and returns a function that removes it. The collector ends with its last
   * update.
   */
  add(name: string, update: () => void): () => void {
    const families = [collectorSuccess, collectorDuration].map((metric) => this.#env.meter.gauge(metric));
    const { updates } = this.#byName.getOrInsertComputed(name, () => ({
      updates: new Set<() => void>(),
      loggedAt: undefined,
      status: { name, failedScrapes: 0, problem: null },
    }));
    const own = (): void => update();
    updates.add(own);
    return () => {
      if (!updates.delete(own) || updates.size > 0) return;
      this.#byName.delete(name);
      for (const family of families) family.remove({ collector: name });
    };
  }

  status(): readonly CollectorStatus[] {
    return Array.from(this.#byName.values(), ({ status }) => status);
  }

  /** Yields after each update, so that the caller can give the event loop a turn. */
  *run(): Generator<void> {
    const { clock } = this.#env;
    for (const [name, collector] of this.#byName) {
      let durationMs = 0;
      let problem: string | undefined;
      for (const update of collector.updates) {
        const start = clock.monotonic();
        try {
          update();
        } catch (error) {
          problem ??= messageOf(error);
        }
        durationMs += clock.monotonic() - start;
        yield;
      }
      if (collector.updates.size > 0) this.#report(name, collector, durationMs, problem);
    }
  }

  #report(name: string, collector: NamedCollector, durationMs: number, problem: string | undefined): void {
    const { clock, log, meter } = this.#env;
    const failedScrapes = problem === undefined ? 0 : collector.status.failedScrapes + 1;
    collector.status = { name, failedScrapes, problem: problem ?? null };
    const labels = { collector: name };
    meter
      .gauge(collectorDuration)
      .labels(labels)
      .set(durationMs / 1_000);
    meter
      .gauge(collectorSuccess)
      .labels(labels)
      .set(Number(problem === undefined));
    if (problem === undefined) {
      if (collector.loggedAt !== undefined) log.info("Collector has recovered", labels);
      collector.loggedAt = undefined;
    } else if (clock.monotonic() - (collector.loggedAt ?? -Infinity) >= REPEAT_AFTER_MS) {
      collector.loggedAt = clock.monotonic();
      log.warn("Collector failed", {
        ...labels,
        problem,
        remedy: "restart the process, and include this message in a bug report",
      });
    }
  }
}
