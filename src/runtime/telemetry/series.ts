import type { Clock, Counter, Gauge, Histogram, SpanContext } from "../base/index.ts";
import { boundText, counterName, type Format, labelText, valueText } from "./format.ts";

export type LabelSet = Readonly<Record<string, string>>;

/** Shared by all series of a family. */
export interface SeriesContext {
  readonly name: string;
  readonly bounds: readonly number[];
  readonly boundTexts: readonly string[];
  readonly clock: Clock;
  /** Called with the problem if a caller records an invalid value. */
  readonly report: (problem: string) => void;
}

export function seriesContext(
  definition: { name: string; buckets?: readonly number[] },
  rest: Pick<SeriesContext, "clock" | "report">,
): SeriesContext {
  const bounds = definition.buckets ?? [];
  return { name: definition.name, bounds, boundTexts: [...bounds.map(boundText), "+Inf"], ...rest };
}

/** One series of a family. Recording only updates numbers. A scrape formats the lines and caches them until the next change. */
export abstract class Series {
  protected readonly labels: string;
  protected readonly context: SeriesContext;
  readonly #lines: { [F in Format]?: string | undefined } = {};

  constructor(labels: LabelSet, context: SeriesContext) {
    this.labels = labelText(labels);
    this.context = context;
  }

  /** All lines, each with a newline. */
  lines(format: Format): string {
    return (this.#lines[format] ??= this.format(format));
  }

  /** True if `lines` was called since the last change. */
  isCached(format: Format): boolean {
    return this.#lines[format] !== undefined;
  }

  protected abstract format(format: Format): string;

  protected changed(): void {
    this.#lines.text = undefined;
    this.#lines.openmetrics = undefined;
  }
}

export class CounterSeries extends Series implements Counter {
  #value = 0;
  #exemplar: string | undefined;

  inc(by = 1, span?: SpanContext): void {
    if (!(by >= 0)) return this.context.report(`cannot add ${by} to a counter`);
    this.#value += by;
    if (span) this.#exemplar = exemplarText(span, by, this.context.clock) ?? this.#exemplar;
    this.changed();
  }

  protected override format(format: Format): string {
    const { name } = this.context;
    if (format === "text") return lineOf(name, this.labels, this.#value);
    return lineOf(`${counterName(name)}_total`, this.labels, this.#value, this.#exemplar);
  }
}

export class GaugeSeries extends Series implements Gauge {
  #value = 0;

  set(value: number): void {
    if (Number.isNaN(value)) return this.context.report("cannot set a gauge to NaN");
    if (value === this.#value) return;
    this.#value = value;
    this.changed();
  }

  add(by: number): void {
    this.set(this.#value + by);
  }

  protected override format(): string {
    return lineOf(this.context.name, this.labels, this.#value);
  }
}

/**
 * A histogram is exported from its first observation on, as Go clients do. Otherwise empty buckets would be most of a scrape.
 */
export class HistogramSeries extends Series implements Histogram {
  /** Observations per bucket, not cumulative. The last bucket is +Inf. */
  readonly #counts: Float64Array = new Float64Array(this.context.boundTexts.length);
  #exemplars: (string | undefined)[] | undefined;
  #total = 0;
  #sum = 0;

  observe(value: number, span?: SpanContext): void {
    if (!Number.isFinite(value)) return this.context.report(`cannot observe ${value}`);
    const bucket = this.#bucketOf(value);
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + 1;
    this.#total += 1;
    this.#sum += value;
    this.changed();
    const exemplar = span && exemplarText(span, value, this.context.clock);
    if (exemplar) (this.#exemplars ??= [])[bucket] = exemplar;
  }

  protected override format(format: Format): string {
    if (this.#total === 0) return "";
    const { name, boundTexts } = this.context;
    const start = this.labels && `${this.labels},`;
    const exemplars = format === "openmetrics" ? this.#exemplars : undefined;
    let text = "";
    let count = 0;
    for (const [at, le] of boundTexts.entries()) {
      count += this.#counts[at] ?? 0;
      text += lineOf(`${name}_bucket`, `${start}le="${le}"`, count, exemplars?.[at]);
    }
    return text + lineOf(`${name}_sum`, this.labels, this.#sum) + lineOf(`${name}_count`, this.labels, count);
  }

  /** The index of the first bound that is not below `value`. */
  #bucketOf(value: number): number {
    const { bounds } = this.context;
    let low = 0;
    let high = bounds.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (value <= (bounds[middle] ?? Number.POSITIVE_INFINITY)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

function lineOf(name: string, labels: string, value: number, exemplar?: string): string {
  return `${name}${labels && `{${labels}}`} ${valueText(value)}${exemplar ? ` # ${exemplar}` : ""}\n`;
}

/** Undefined if the trace is not sampled, because it is not stored anywhere. */
function exemplarText(span: SpanContext, value: number, clock: Clock): string | undefined {
  if ((span.traceFlags & 1) === 0) return undefined;
  const labels = labelText({ trace_id: span.traceId, span_id: span.spanId });
  return `{${labels}} ${valueText(value)} ${clock.now() / 1000}`;
}
