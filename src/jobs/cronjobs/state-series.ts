import type { Counter, Family, Gauge, LabelValues, Meter } from "../../library/base/index.ts";
import { seriesDropped } from "../../library/telemetry/index.ts";
import { stateInfo } from "./metrics.ts";
import type { KeyedSummary } from "./stuck-runs.ts";

type StateLabel = keyof typeof stateInfo.labels;

/** The series of `stalewatch_cronjob_state_info`. It touches only those whose state has changed. */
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

  /** `cronJobs` has the most urgent first, and those get a series if there are too many. */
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
