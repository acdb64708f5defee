import type { Counter, Family, Gauge, LabelValues, Meter } from "../../library/base/index.ts";
import { seriesDropped } from "../../library/telemetry/index.ts";
import { stateInfo } from "./metrics.ts";
import type { KeyedSummary } from "./stuck-runs.ts";

type StateLabel = keyof typeof stateInfo.labels;

/**
 * Publishes `stalewatch_cronjob_state_info`, touching only the series that changed since the last scrape.
 *
 * Each scrape is a round, which stamps the series that are still right. When a CronJob goes from `running` to `failed`,
 * or is deleted, its series misses the stamp and is removed. Removals come before additions, so that old series don't
 * count against the meter's limit.
 */
export class StateSeries {
  readonly #gauge: Family<StateLabel, Gauge>;
  readonly #dropped: Counter;
  readonly #maxSeries: number;
  readonly #published: Map<string, { readonly labels: LabelValues<StateLabel>; round: number }> = new Map();
  #round = 0;

  constructor(meter: Meter, maxSeries: number = Infinity) {
    this.#gauge = meter.gauge(stateInfo);
    this.#dropped = meter.counter(seriesDropped).labels({ family: stateInfo.name });
    this.#maxSeries = maxSeries;
  }

  /** `cronJobs` must be sorted by urgency, so that the most urgent ones keep their series if there are too many. */
  publish(cronJobs: readonly KeyedSummary[]): void {
    this.#round += 1;
    const changed: KeyedSummary[] = [];
    for (const one of cronJobs.slice(0, this.#maxSeries)) {
      const series = this.#published.get(one.key);
      if (series?.labels.state === one.status.state) series.round = this.#round;
      else changed.push(one);
    }
    for (const [key, { labels, round }] of this.#published) {
      if (round === this.#round) continue;
      this.#gauge.remove(labels);
      this.#published.delete(key);
    }
    for (const { key, status } of changed) {
      const labels = { namespace: status.namespace, name: status.name, state: status.state };
      if (this.#published.has(key)) continue;
      this.#gauge.labels(labels).set(1);
      this.#published.set(key, { labels, round: this.#round });
    }
    if (cronJobs.length > this.#maxSeries) this.#dropped.inc(cronJobs.length - this.#maxSeries);
  }
}
