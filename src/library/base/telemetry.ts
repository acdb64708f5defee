/** Describes a metric. */
export interface MetricDefinition<L extends string = string> {
  readonly name: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly help: string;
  /** All values of each label, or "open" if they depend on the cluster. */
  readonly labels: Readonly<Record<L, readonly string[] | "open">>;
  /** Upper bounds of histogram buckets, without +Inf. */
  readonly buckets?: readonly number[];
  /** How mature the metric is. A released metric keeps its name, type and labels at every level. */
  readonly stability: "ALPHA" | "BETA" | "STABLE";
  /** Set for gauges and counters with series per object. `--max-series` limits their number. */
  readonly perObject?: true;
}

export type LabelValues<L extends string> = Readonly<Record<L, string>>;

export interface Counter {
  /** Adds `by`, which defaults to 1. The exemplar links to a trace. */
  inc(by?: number, exemplar?: SpanContext): void;
}
export interface Gauge {
  set(value: number): void;
  add(by: number): void;
}
export interface Histogram {
  observe(value: number, exemplar?: SpanContext): void;
}

/** A metric with all its series. On hot paths, call `labels()` once and keep the result. */
export interface Family<L extends string, M> {
  labels(values: LabelValues<L>): M;
  /** Removes a series. */
  remove(values: LabelValues<L>): void;
}

/** Creates metrics. Returns the same one for the same name, so several controllers can share it. Recording a value never throws. */
export interface Meter {
  counter<L extends string>(definition: MetricDefinition<L>): Family<L, Counter>;
  gauge<L extends string>(definition: MetricDefinition<L>): Family<L, Gauge>;
  histogram<L extends string>(definition: MetricDefinition<L>): Family<L, Histogram>;
  /**
   * Calls `update` before each scrape, for gauges that are computed on demand. Returns a function that stops this. `name` is the label
   * `collector` of `stalewatch_scrape_collector_success`, and defaults to "application".
   */
  onCollect(update: () => void, name?: string): () => void;
}

const noopMember: Counter & Gauge & Histogram = { inc() {}, set() {}, add() {}, observe() {} };
const noopFamily: Family<string, Counter & Gauge & Histogram> = { labels: () => noopMember, remove() {} };

export const noopMeter: Meter = {
  counter: () => noopFamily,
  gauge: () => noopFamily,
  histogram: () => noopFamily,
  onCollect: () => () => {},
};

/** Identifies a span (https://www.w3.org/TR/trace-context/). */
export interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
}

export type AttributeValue = string | number | boolean | readonly string[];
export type Attributes = Readonly<Record<string, AttributeValue | undefined>>;

/** Refers to a span of another trace. */
export interface SpanLink extends SpanContext {
  readonly attributes?: Attributes;
}

export interface SpanOptions {
  /** "consumer" for a reconcile, "client" for an API request. Defaults to "internal". */
  kind?: "internal" | "consumer" | "client";
  /** Without a `parent`, the span starts a new trace. */
  parent?: Span;
  links?: readonly SpanLink[];
  attributes?: Attributes;
  /** Milliseconds since the Unix epoch. Defaults to now. */
  startTime?: number;
}

export interface Span {
  /** Undefined if tracing is off. */
  readonly context: SpanContext | undefined;
  set(attributes: Attributes): void;
  link(context: SpanLink): void;
  /** Marks the span as failed. */
  fail(error: unknown): void;
  /** `endTime` defaults to now. A second call has no effect. */
  end(endTime?: number): void;
  /** Calls `run` once and returns its result. Spans that other code starts in it become children of this span. */
  activate?<T>(run: () => Promise<T>): Promise<T>;
}

/** Calls `run` with `span` as the active span, if its tracer has such a concept. */
export function inSpan<T>(span: Span, run: () => Promise<T>): Promise<T> {
  return span.activate ? span.activate(run) : run();
}

/** Creates spans. If `enabled` is false, callers can skip computing attributes. */
export interface Tracer {
  readonly enabled: boolean;
  startSpan(name: string, options?: SpanOptions): Span;
  /** Calls `send` once and returns its result. Instrumentation of HTTP may add to the active trace, but starts no new one. */
  withoutNewTrace?<T>(send: () => Promise<T>): Promise<T>;
}

const noopSpan: Span = { context: undefined, set() {}, link() {}, fail() {}, end() {} };

export const noopTracer: Tracer = { enabled: false, startSpan: () => noopSpan };

export type LogFields = Readonly<Record<string, unknown>>;

/**
 * Structured logging. The message is a constant event name. Everything else, such as names of objects, belongs in fields. Never log
 * tokens, headers or the contents of Secrets.
 */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

export const noopLog: Log = { debug() {}, info() {}, warn() {}, error() {} };

/** The fields by which a log line refers to a span (https://opentelemetry.io/docs/specs/otel/compatibility/logging_trace_context/). */
export function spanFields(span: SpanContext | undefined): LogFields | undefined {
  return span && { trace_id: span.traceId, span_id: span.spanId };
}

/** Adds the same fields to every line. */
export class FieldsLog implements Log {
  readonly #log: Log;
  readonly #fields: LogFields;
  readonly #redact: (value: unknown) => unknown;

  /** `redact` gets the message and each field of the caller. */
  constructor(log: Log, fields: LogFields, redact: (value: unknown) => unknown = (value) => value) {
    this.#redact = redact;
    this.#log = log;
    this.#fields = fields;
  }

  debug(message: string, fields?: LogFields): void {
    this.#write("debug", message, fields);
  }

  info(message: string, fields?: LogFields): void {
    this.#write("info", message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    this.#write("warn", message, fields);
  }

  error(message: string, fields?: LogFields): void {
    this.#write("error", message, fields);
  }

  #write(level: keyof Log, message: string, fields: LogFields | undefined): void {
    const all: Record<string, unknown> = { ...this.#fields };
    for (const [name, value] of Object.entries(fields ?? {})) all[name] = this.#redact(value);
    this.#log[level](this.#redact(message) as string, all);
  }
}
