import { counterName, familyText, type FamilyValues, type Format } from "./format.ts";
import type { Exemplar, LabelSet, Slot } from "./series.ts";

/** Lines per chunk. A change of one series re-encodes one chunk. */
const CHUNK = 256;

/**
 * A counter or gauge with one series per object. prom-client formats every series for every scrape, which is ten times slower
 * (`sidecar-load`). The table caches the bytes of each chunk, so that a scrape with few changes costs little more than copying.
 * kube-state-metrics works in the same way
 * (https://github.com/kubernetes/kube-state-metrics/blob/main/docs/design/metrics-store-performance-optimization.md).
 */
export class SeriesTable {
  readonly header: Omit<FamilyValues, "values">;
  readonly #rows: Row[] = [];
  readonly #chunks: Record<Format, (Buffer | undefined)[]> = { text: [], openmetrics: [] };

  constructor(header: Omit<FamilyValues, "values">) {
    this.header = header;
  }

  add(labels: LabelSet): Slot {
    const row = new Row(this, labels, this.#rows.length);
    this.#rows.push(row);
    this.changed(row);
    return row;
  }

  /** Moves the last row to the place of the removed one, so that the cost does not depend on the size. */
  remove(row: Row): void {
    const last = this.#rows.pop() ?? row;
    this.changed(last);
    if (last === row) return;
    this.#rows[row.index] = last;
    last.index = row.index;
    this.changed(last);
  }

  changed({ index }: Row): void {
    const chunk = Math.floor(index / CHUNK);
    this.#chunks.text[chunk] = this.#chunks.openmetrics[chunk] = undefined;
  }

  /** Returns shared bytes: do not modify them. */
  async render(format: Format): Promise<Buffer[]> {
    const rendered: Buffer[] = [Buffer.from(await familyText({ ...this.header, values: [] }, format))];
    // A gauge looks the same in both formats.
    const own = this.header.type === "gauge" ? "text" : format;
    for (let at = 0; at * CHUNK < this.#rows.length; at += 1) {
      rendered.push((this.#chunks[own][at] ??= this.#encode(at, own)));
    }
    return rendered;
  }

  #encode(chunk: number, format: Format): Buffer {
    const name = format === "text" ? this.header.name : `${counterName(this.header.name)}_total`;
    let text = "";
    for (const row of this.#rows.slice(chunk * CHUNK, (chunk + 1) * CHUNK)) text += name + row.line(format);
    return Buffer.from(text);
  }
}

class Row implements Slot {
  /** Position in the table. */
  index: number;
  readonly #table: SeriesTable;
  readonly #labels: string;
  #value = 0;
  #exemplar: Exemplar | undefined;
  #line: string | undefined;

  constructor(table: SeriesTable, labels: LabelSet, index: number) {
    this.#table = table;
    this.#labels = braced(labels);
    this.index = index;
  }

  record(value: number, exemplar: Exemplar | undefined): void {
    this.#value = this.#table.header.type === "counter" ? this.#value + value : value;
    this.#exemplar = exemplar ?? this.#exemplar;
    this.#line = undefined;
    this.#table.changed(this);
  }

  remove(): void {
    this.#table.remove(this);
  }

  /** The line after the name. */
  line(format: Format): string {
    this.#line ??= `${this.#labels} ${valueText(this.#value)}\n`;
    if (format === "text" || !this.#exemplar) return this.#line;
    const { labelSet, value, timestamp } = this.#exemplar;
    return `${this.#line.trimEnd()} # ${braced(labelSet)} ${value} ${timestamp}\n`;
  }
}

function valueText(value: number): string {
  if (Number.isFinite(value)) return `${value}`;
  return value > 0 ? "+Inf" : "-Inf";
}

/** `{a="b",c="d"}` */
function braced(labels: LabelSet): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`);
  // Unlike a template, `join` returns a flat string, which is smaller and faster to copy.
  return pairs.length > 0 ? ["{", pairs.join(","), "}"].join("") : "";
}

function escaped(value: string): string {
  return /[\\"\n]/.test(value) ? value.replaceAll(/[\\"]/g, "\\$&").replaceAll("\n", "\\n") : value;
}
