import type { Counter, Gauge, Histogram, SpanContext } from "../base/index.ts";

export type LabelSet = Readonly<Record<string, string>>;

/** Holds the exported series of one family, in prom-client. */
export interface SeriesStore {
  /** Takes an increase of a counter, the value of a gauge or an observation of a histogram. */
  record(labels: LabelSet, value: number, exemplarLabels: LabelSet | undefined): void;
  remove(labels: LabelSet): void;
}

/** Shared by all series of a family. */
export interface SeriesContext {
  /** Called with the problem if a caller records an invalid value or label. */
  readonly report: (problem: string) => void;
  /** Undefined if prom-client has rejected the family. */
  readonly store: SeriesStore | undefined;
}

/** What callers hold of one series. Reports invalid values instead of throwing. Without labels, it is not exported. */
export class Series implements Counter, Gauge, Histogram {
  readonly #context: SeriesContext;
  #labels: LabelSet | undefined;
  #gauge = 0;

  constructor(context: SeriesContext, labels?: LabelSet) {
    this.#context = context;
    this.#labels = labels;
  }

  inc(by = 1, span?: SpanContext): void {
    if (by < 0 || !Number.isFinite(by)) return this.#context.report(`cannot add ${by} to a counter`);
    this.#record(by, span);
  }

  set(value: number): void {
    if (Number.isNaN(value)) return this.#context.report("cannot set a gauge to NaN");
    if (value === this.#gauge) return;
    this.#gauge = value;
    this.#record(value);
  }

  add(by: number): void {
    this.set(this.#gauge + by);
  }

  observe(value: number, span?: SpanContext): void {
    if (!Number.isFinite(value)) return this.#context.report(`cannot observe ${value}`);
    this.#record(value, span);
  }

  /** Callers may still hold this series after its removal. From now on, they change nothing. */
  remove(): void {
    if (this.#labels) this.#context.store?.remove(this.#labels);
    this.#labels = undefined;
  }

  #record(value: number, span?: SpanContext): void {
    if (this.#labels) this.#context.store?.record(this.#labels, value, span && exemplarLabelsOf(span));
  }
}

/** Undefined if the trace is not sampled, because it is not stored anywhere. */
function exemplarLabelsOf(span: SpanContext): LabelSet | undefined {
  if ((span.traceFlags & 1) === 0) return undefined;
  return { trace_id: span.traceId, span_id: span.spanId };
}
