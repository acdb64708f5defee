import type { Family, Gauge, LabelValues, MetricDefinition } from "../base/index.ts";
import { type Format, headerText, labelText, valueText } from "./format.ts";
import type { LabelSet, Series } from "./series.ts";

/** Counts the values that are missing from a closed label, so that a mistake in a caller cannot add series without limit. */
const OTHER = "other";

export interface FamilyOptions<S, L extends string> {
  readonly definition: MetricDefinition<L>;
  readonly create: (labels: LabelSet) => S;
  /** Called with the problem if a caller uses an unknown value of a closed label. */
  readonly report: (problem: string) => void;
  /** Called for each removed series. */
  readonly removed?: (series: S) => void;
  /** Maximum number of series. Further callers get `overflow`. */
  readonly limit?: { readonly max: number; readonly overflow: S; readonly dropped: () => void };
}

/**
 * The series of one family. The same labels return the same series until it is removed. Never throws: see `OTHER` and `limit`.
 */
export class SeriesFamily<S, L extends string = string> implements Family<L, S> {
  readonly definition: MetricDefinition<L>;
  readonly #options: FamilyOptions<S, L>;
  readonly #names: readonly L[];
  readonly #series: Map<string, S> = new Map();

  constructor(options: FamilyOptions<S, L>) {
    this.definition = options.definition;
    this.#options = options;
    this.#names = Object.keys(options.definition.labels) as L[];
  }

  labels(values: LabelValues<L>): S {
    return this.#series.get(this.#keyOf(values)) ?? this.#create(this.#closed(values));
  }

  remove(values: LabelValues<L>): void {
    const key = this.#keyOf(this.#closed(values));
    const series = this.#series.get(key);
    if (series === undefined) return;
    this.#series.delete(key);
    this.#options.removed?.(series);
  }

  series(): IterableIterator<S> {
    return this.#series.values();
  }

  /** Creates the series of all label values. Does nothing if a label is open. */
  fill(): void {
    let combinations: Partial<Record<L, string>>[] = [{}];
    for (const name of this.#names) {
      const values = this.definition.labels[name];
      if (values === "open") return;
      combinations = combinations.flatMap((labels) => values.map((value) => ({ ...labels, [name]: value })));
    }
    for (const labels of combinations) this.labels(labels as LabelValues<L>);
  }

  #create(values: LabelValues<L>): S {
    const key = this.#keyOf(values);
    const found = this.#series.get(key);
    if (found) return found;
    const { limit, create } = this.#options;
    if (limit && this.#series.size >= limit.max) {
      limit.dropped();
      return limit.overflow;
    }
    const created = create(values);
    this.#series.set(key, created);
    return created;
  }

  /** Returns exactly the declared labels, with allowed values. */
  #closed(values: LabelValues<L>): LabelValues<L> {
    const closed: Partial<Record<L, string>> = {};
    for (const name of this.#names) {
      const allowed = this.definition.labels[name];
      const value = values[name] ?? "";
      const known = allowed === "open" || allowed.includes(value);
      if (!known) this.#options.report(`label ${name} has no value "${value}": counting it as "${OTHER}"`);
      closed[name] = known ? value : OTHER;
    }
    return closed as LabelValues<L>;
  }

  #keyOf(values: LabelValues<L>): string {
    let key = "";
    for (const name of this.#names) key += `${values[name] ?? ""}\u0000`;
    return key;
  }
}

interface CachedText {
  readonly bytes: Buffer;
  readonly series: number;
}

/** The text of a family: its header and the lines of its series. Cached until a series changes. */
export class FamilyText {
  readonly #definition: MetricDefinition;
  readonly #help: string;
  readonly #series: () => Iterable<Series>;
  readonly #cached: Partial<Record<Format, CachedText>> = {};

  constructor(definition: MetricDefinition, help: string, series: () => Iterable<Series>) {
    this.#definition = definition;
    this.#help = help;
    this.#series = series;
  }

  /** Returns shared bytes: do not modify them. */
  render(format: Format): Buffer {
    return this.#unchanged(format) ?? this.#render(format);
  }

  #unchanged(format: Format): Buffer | undefined {
    const cached = this.#cached[format];
    let count = 0;
    for (const series of this.#series()) {
      if (!series.isCached(format)) return undefined;
      count += 1;
    }
    // A new series is not cached, so the same number means the same series.
    return count === cached?.series ? cached.bytes : undefined;
  }

  #render(format: Format): Buffer {
    const all = [...this.#series()];
    const text = headerText(format, this.#definition, this.#help) + all.map((series) => series.lines(format)).join("");
    const bytes = Buffer.from(text);
    this.#cached[format] = { bytes, series: all.length };
    return bytes;
  }
}

/** Lines per chunk. A change of one series re-encodes one chunk. */
const CHUNK = 256;

/**
 * The text of a family with one series per object. Caches the line of each series and the bytes of each chunk, so that a scrape with
 * few changes costs little more than copying. kube-state-metrics works in the same way
 * (https://github.com/kubernetes/kube-state-metrics/blob/main/docs/design/metrics-store-performance-optimization.md).
 */
export class SeriesTable {
  readonly #header: Buffer;
  readonly #name: string;
  #rows: TableGauge[] = [];
  #chunks: (Buffer | undefined)[] = [];

  constructor(name: string, help: string) {
    this.#name = name;
    // A gauge looks the same in both formats.
    this.#header = Buffer.from(headerText("text", { name, type: "gauge" }, help));
  }

  add(labels: LabelSet): TableGauge {
    const row = new TableGauge(`${this.#name}{${labelText(labels)}} `, this.#rows.length, this.#changed);
    this.#rows.push(row);
    this.#changed(row.index);
    return row;
  }

  /** Moves the last row to the place of the removed one, so that the cost does not depend on the size. */
  remove(row: TableGauge): void {
    row.detach();
    const last = this.#rows.pop();
    if (!last) return;
    this.#changed(last.index);
    if (last === row) return;
    this.#rows[row.index] = last;
    last.index = row.index;
    this.#changed(last.index);
  }

  /** Returns shared bytes: do not modify them. */
  render(): readonly Buffer[] {
    const rendered = [this.#header];
    for (let start = 0; start < this.#rows.length; start += CHUNK) rendered.push(this.#chunk(start / CHUNK));
    return rendered;
  }

  #chunk(index: number): Buffer {
    const cached = this.#chunks[index];
    if (cached) return cached;
    let text = "";
    for (const row of this.#rows.slice(index * CHUNK, (index + 1) * CHUNK)) text += row.line();
    return (this.#chunks[index] = Buffer.from(text));
  }

  readonly #changed = (index: number): void => {
    this.#chunks[Math.floor(index / CHUNK)] = undefined;
  };
}

/** One series of a table. */
export class TableGauge implements Gauge {
  /** Position in the table. Only the table uses it. */
  index: number;
  readonly #prefix: string;
  readonly #changed: (index: number) => void;
  #value = 0;
  #line: string | undefined;
  #detached = false;

  constructor(prefix: string, index: number, changed: (index: number) => void) {
    this.#prefix = prefix;
    this.index = index;
    this.#changed = changed;
  }

  set(value: number): void {
    if (value === this.#value || Number.isNaN(value)) return;
    this.#value = value;
    this.#line = undefined;
    if (!this.#detached) this.#changed(this.index);
  }

  add(by: number): void {
    this.set(this.#value + by);
  }

  line(): string {
    return (this.#line ??= `${this.#prefix}${valueText(this.#value)}\n`);
  }

  /** Callers may still hold this series after its removal. From now on, they change nothing. */
  detach(): void {
    this.#detached = true;
  }
}
