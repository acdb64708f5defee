import {
  createContextKey,
  type Link,
  type Tracer as OtelApiTracer,
  type Span as OtelSpan,
  SpanKind,
  SpanStatusCode,
} from "@opentelemetry/api";
import {
  type Attributes,
  type Clock,
  omitUndefined,
  type Span,
  type SpanContext,
  type SpanLink,
  type SpanOptions,
  type Tracer,
} from "../base/index.ts";
import { isNotFound, spanError } from "../kube/index.ts";
import { LateReconciles } from "./late-reconciles.ts";
import { context as contexts, ROOT_CONTEXT, trace } from "./otel-api.ts";

const kinds = { internal: SpanKind.INTERNAL, consumer: SpanKind.CONSUMER, client: SpanKind.CLIENT } as const;

/** The attribute of a root span that says how its reconcile ended. */
const OUTCOME = "stalewatch.outcome";

/** The key of `suppressTracing` in `@opentelemetry/core`, which is only loaded with an SDK. */
const SUPPRESS_TRACING = createContextKey("OpenTelemetry SDK Context Key SUPPRESS_TRACING");

/** A reconcile that takes longer is exported even if it changed nothing. */
const SLOW_MS = 1_000;

/** How many ended children may wait for their root. Beyond that, we export the whole trace, to keep memory bounded. */
const MAX_HELD = 256;

/**
 * If the wall clock and the monotonic clock drift further apart than this, we assume that the system time was changed.
 */
const CLOCK_STEP_MS = 20;

/**
 * Records spans through the OpenTelemetry API, so it works with any SDK.
 *
 * Most reconciles change nothing, and unless `keepNoop` is set, we export those only if they are slow, late or fail. We
 * don't know that until the reconcile ends, but an SDK exports each span as soon as it ends. So when a child such as a
 * live read finishes, we only note the time. Once the root ends, we either end all the children with their noted times,
 * or drop the trace by ending none of them.
 */
export class OtelTracer implements Tracer {
  readonly enabled = true;
  readonly #tracer: OtelApiTracer;
  readonly #time: PreciseTime;
  /** Undefined if all reconciles are exported. */
  readonly #late: LateReconciles | undefined;

  /** With `keepNoop`, also exports reconciles that changed nothing (`--trace-noop`). */
  constructor(tracer: OtelApiTracer, clock: Clock, keepNoop: boolean) {
    this.#tracer = tracer;
    this.#time = new PreciseTime(clock);
    this.#late = keepNoop ? undefined : new LateReconciles();
  }

  startSpan(name: string, options: SpanOptions = {}): Span {
    const parent = options.parent instanceof RecordedSpan ? options.parent : undefined;
    const startTime = options.startTime ?? this.#time.now();
    const otel = this.#tracer.startSpan(
      name,
      {
        kind: kinds[options.kind ?? "internal"],
        links: (options.links ?? []).map(otelLink),
        // A sampler sees only the attributes that a span starts with.
        attributes: omitUndefined(options.attributes ?? {}),
        startTime: hrTime(startTime),
      },
      parent ? trace.setSpan(ROOT_CONTEXT, parent.otel) : ROOT_CONTEXT,
    );
    const tree = parent?.tree ?? new SpanTree(startTime, options.attributes ?? {}, this.#late);
    return new RecordedSpan(otel, tree, this.#time, { isRoot: parent === undefined, startTime });
  }

  withoutNewTrace<T>(send: () => Promise<T>): Promise<T> {
    const active = contexts.active();
    return trace.getSpan(active) ? send() : contexts.with(active.setValue(SUPPRESS_TRACING, true), send);
  }
}

function otelLink({ attributes, ...context }: SpanLink): Link {
  return { context, attributes: omitUndefined(attributes ?? {}) };
}

/** A root span and its descendants. They are exported together or not at all. */
class SpanTree {
  readonly #startTime: number;
  readonly #attributes: Attributes;
  readonly #late: LateReconciles | undefined;
  #waitedMs = 0;
  #lastEndTime: number;
  #held: { otel: OtelSpan; endTime: number }[] | undefined;
  #unchanged = false;
  #failed = false;
  #dropped = false;

  constructor(startTime: number, attributes: Attributes, late: LateReconciles | undefined) {
    this.#attributes = attributes;
    this.#late = late;
    this.#startTime = startTime;
    this.#lastEndTime = startTime;
    this.#held = late && [];
  }

  get dropped(): boolean {
    return this.#dropped;
  }

  rootSet(attributes: Attributes): void {
    if (attributes[OUTCOME] !== undefined) this.#unchanged = attributes[OUTCOME] === "unchanged";
  }

  failed(): void {
    this.#failed = true;
  }

  childEnded(otel: OtelSpan, startTime: number, givenEndTime: number): void {
    if (this.#dropped) return;
    // A child that starts before the root is a wait. Its times are less precise, so keep it from overlapping the root.
    const endTime = startTime < this.#startTime ? Math.min(givenEndTime, this.#startTime) : givenEndTime;
    this.#waitedMs = Math.max(this.#waitedMs, this.#startTime - startTime);
    this.#lastEndTime = Math.max(this.#lastEndTime, endTime);
    if (!this.#held) return otel.end(hrTime(endTime));
    this.#held.push({ otel, endTime });
    if (this.#held.length > MAX_HELD) this.#release();
  }

  rootEnded(otel: OtelSpan, endTime: number): void {
    const isQuiet = this.#held !== undefined && this.#unchanged && !this.#failed && endTime - this.#startTime < SLOW_MS;
    this.#dropped = isQuiet && !this.#late?.keeps(this.#attributes, this.#waitedMs, endTime);
    if (this.#dropped) {
      this.#held = undefined;
      return;
    }
    this.#release();
    // A time in whole milliseconds can be before the start of a short span, or before the end of its last child.
    otel.end(hrTime(Math.max(endTime, this.#lastEndTime)));
  }

  #release(): void {
    for (const { otel, endTime } of this.#held ?? []) otel.end(hrTime(endTime));
    this.#held = undefined;
  }
}

class RecordedSpan implements Span {
  readonly otel: OtelSpan;
  readonly tree: SpanTree;
  readonly #time: PreciseTime;
  readonly #isRoot: boolean;
  readonly #startTime: number;
  readonly #sampled: boolean;
  #ended = false;

  constructor(
    otel: OtelSpan,
    tree: SpanTree,
    time: PreciseTime,
    { isRoot, startTime }: { isRoot: boolean; startTime: number },
  ) {
    this.otel = otel;
    this.tree = tree;
    this.#time = time;
    this.#isRoot = isRoot;
    this.#startTime = startTime;
    this.#sampled = otel.isRecording();
  }

  /** Undefined if the span is not exported, so that no exemplar or link refers to a missing trace. */
  get context(): SpanContext | undefined {
    return this.#sampled && !this.tree.dropped ? this.otel.spanContext() : undefined;
  }

  set(attributes: Attributes): void {
    if (this.#ended) return;
    for (const [key, value] of Object.entries(attributes)) {
      if (value !== undefined) this.otel.setAttribute(key, value);
    }
    if (this.#isRoot) this.tree.rootSet(attributes);
  }

  /** SDKs for an API before 1.9 accept links only at the start of a span. */
  link(context: SpanLink): void {
    if (!this.#ended && typeof this.otel.addLink === "function") this.otel.addLink(otelLink(context));
  }

  /** Activates the span even if it isn't sampled, so that the application's child spans are dropped along with it. */
  activate<T>(run: () => Promise<T>): Promise<T> {
    return contexts.with(trace.setSpan(contexts.active(), this.otel), run);
  }

  fail(error: unknown): void {
    if (this.#ended) return;
    const { name, message } = spanError(error);
    this.otel.setStatus({ code: SpanStatusCode.ERROR, message });
    this.otel.setAttribute("error.type", name);
    // A 404 is often expected, so it's no reason to keep the trace. If it does matter, the root fails too.
    if (this.#isRoot || !isNotFound(error)) this.tree.failed();
  }

  end(endTime: number = this.#time.now()): void {
    if (this.#ended) return;
    this.#ended = true;
    if (this.#isRoot) this.tree.rootEnded(this.otel, endTime);
    else this.tree.childEnded(this.otel, this.#startTime, endTime);
  }
}

/** Wall time with the resolution of the monotonic clock, because many spans are shorter than a millisecond. */
class PreciseTime {
  readonly #clock: Clock;
  #offset: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#offset = clock.now() - clock.monotonic();
  }

  now(): number {
    const precise = this.#clock.monotonic() + this.#offset;
    const wall = this.#clock.now();
    if (Math.abs(wall - precise) < CLOCK_STEP_MS) return precise;
    this.#offset = wall - this.#clock.monotonic();
    return wall;
  }
}

/**
 * Converts to [seconds, nanoseconds]. OpenTelemetry would read a small plain number as time since the process started.
 */
export function hrTime(ms: number): [number, number] {
  const seconds = Math.floor(ms / 1_000);
  return [seconds, Math.floor((ms - seconds * 1_000) * 1e6)];
}
