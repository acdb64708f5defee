import { type Family, type MetricDefinition, oneLine } from "../base/index.ts";
import { type LabelSet, Series, type SeriesContext } from "./series.ts";

/** Counts the values that are missing from a closed label, so that a mistake in a caller cannot add series without limit. */
const OTHER = "other";

interface FamilyOptions extends SeriesContext {
  readonly definition: MetricDefinition;
  /** Maximum number of series. Further callers get one that is not exported. */
  readonly limit: { readonly max: number; readonly dropped: () => void } | undefined;
}

/**
 * The series of one family. The same labels return the same series until it is removed. Never throws: see `OTHER` and `limit`.
 */
export class SeriesFamily implements Family<string, Series> {
  readonly definition: MetricDefinition;
  readonly #options: FamilyOptions;
  readonly #names: readonly string[];
  readonly #series: Map<string, Series> = new Map();

  constructor(options: FamilyOptions) {
    this.definition = options.definition;
    this.#options = options;
    this.#names = Object.keys(options.definition.labels);
  }

  labels(values: LabelSet): Series {
    return this.#series.get(this.#keyOf(values)) ?? this.#create(this.#closed(values));
  }

  remove(values: LabelSet): void {
    const key = this.#keyOf(this.#closed(values));
    this.#series.get(key)?.remove();
    this.#series.delete(key);
  }

  /** Creates the series of all label values. Does nothing if a label is open. */
  fill(): void {
    let combinations: LabelSet[] = [{}];
    for (const [name, values] of Object.entries(this.definition.labels)) {
      if (values === "open") return;
      combinations = combinations.flatMap((labels) => values.map((value) => ({ ...labels, [name]: value })));
    }
    for (const labels of combinations) this.labels(labels);
  }

  #create(values: LabelSet): Series {
    const key = this.#keyOf(values);
    const found = this.#series.get(key);
    if (found) return found;
    const { limit, store } = this.#options;
    if (limit && this.#series.size >= limit.max) {
      limit.dropped();
      return new Series(this.#options);
    }
    const shown = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, visible(value)]));
    // A histogram is exported from its first observation on. Otherwise empty buckets would be most of a scrape.
    if (this.definition.type !== "histogram") store?.record(shown, 0, undefined);
    const created = new Series(this.#options, shown);
    this.#series.set(key, created);
    return created;
  }

  /** Returns only the declared labels, with allowed values. */
  #closed(values: LabelSet): LabelSet {
    const closed: Record<string, string> = {};
    for (const name of this.#names) {
      const allowed = this.definition.labels[name];
      // To Prometheus, a missing label is an empty one, and leaving it out of thousands of series shortens the scrape.
      if (this.definition.perObject && allowed === "open" && values[name] === undefined) continue;
      const value = values[name] ?? "";
      const known = allowed === "open" || allowed?.includes(value);
      if (!known) this.#options.report(`label ${name} has no value "${value}": counting it as "${OTHER}"`);
      closed[name] = known ? value : OTHER;
    }
    return closed;
  }

  #keyOf(values: LabelSet): string {
    let key = "";
    for (const name of this.#names) key += `${values[name] ?? ""}\u0000`;
    return key;
  }
}

/**
 * Both formats allow every character in a label. But people read /metrics on a terminal, so characters that it obeys or hides become text,
 * such as `\x1b`.
 */
function visible(value: string): string {
  return /^[ -~]*$/.test(value) ? value : value.split("\n").map(oneLine).join("\n");
}
