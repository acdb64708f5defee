import type { Family, Gauge, LabelValues } from "../../library/base/index.ts";

export type SeriesLabels = LabelValues<string>;

/** The series of a gauge that are computed again for each scrape. */
export class ReplacedSeries {
  readonly #family: Family<string, Gauge>;
  #published: ReadonlyMap<string, readonly [SeriesLabels, number]> = new Map();

  constructor(family: Family<string, Gauge>) {
    this.#family = family;
  }

  /** Of several values with the same labels, keeps the lowest. */
  replace(all: readonly (readonly [SeriesLabels, number])[]): void {
    const series = new Map(all.toSorted((a, b) => b[1] - a[1]).map((one) => [JSON.stringify(one[0]), one]));
    for (const [key, [labels]] of this.#published) if (!series.has(key)) this.#family.remove(labels);
    for (const [labels, value] of series.values()) this.#family.labels(labels).set(value);
    this.#published = series;
  }
}
