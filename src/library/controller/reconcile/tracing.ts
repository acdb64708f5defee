// Builds a reconcile's trace: its root span, the waits around it, and links to whatever caused it.
//
// Suppose that one reconcile creates a Job, and the Job's event triggers another. WriteSpans remembers which span wrote
// that resourceVersion, so the second reconcile links to the first. The event may arrive before the response to the
// write, so a span can stay open until the writes in flight have returned. It still records its true end time.
import { type Attributes, BoundedMap, type Env, type Span, type SpanContext, type SpanLink } from "../../base/index.ts";
import {
  type DeepReadonly,
  type KubeObject,
  type ObjectRef,
  refOf,
  type Resource,
  resourceName,
  spanError,
} from "../../kube/index.ts";
import { groupResourceOf } from "../caches.ts";
import type { StaleCache } from "../consistency/cache-waits.ts";
import type { EndedWait } from "../consistency/read-wait.ts";
import type { QueueEntry, Trigger } from "../queue/triggers.ts";
import type { ReconcileCompletion } from "./completion.ts";
import type { KeyEvents, TriggerLink } from "./trigger-links.ts";

/** Waits shorter than this don't get a span. */
const MIN_WAIT_MS = 10;

export interface ReconcileSpanOptions {
  readonly env: Pick<Env, "clock" | "tracer">;
  readonly writeSpans: WriteSpans;
  readonly controller: string;
  readonly resource: Resource;
  readonly entry: QueueEntry;
  /** Events that were merged into the entry. */
  readonly events: KeyEvents | undefined;
  /** Earlier failures of the key in a row. */
  readonly failures: number;
  /** Span of the first skipped reconcile of this key. */
  readonly skipped: SpanContext | undefined;
  /** resourceVersion of the cache that contains the object. */
  readonly cacheVersion: string;
}

/** The root span of one reconcile. It links to everything that triggered the reconcile. */
export class ReconcileSpan {
  readonly span: Span;
  readonly #options: ReconcileSpanOptions;
  /** Undefined if tracing is off. */
  readonly #links: ReconcileLinks | undefined;

  constructor(options: ReconcileSpanOptions) {
    const { env, controller, resource, entry, events, skipped } = options;
    const { tracer } = env;
    this.#options = options;
    const name = `${controller} reconcile`;
    if (!tracer.enabled) {
      this.span = tracer.startSpan(name);
      return;
    }
    this.#links = new ReconcileLinks(options.writeSpans, events?.links ?? []);
    const triggers = events?.retry ? [...entry.triggers, events.retry.trigger] : entry.triggers;
    this.span = tracer.startSpan(name, {
      kind: "consumer",
      links: this.#links.next([linkTo(skipped, "skip"), ...triggers.map(linkOfTrigger)]),
      attributes: { ...objectAttributes(resource, refOf(entry.key)), ...entryAttributes(options) },
    });
    this.#addEarlierWaits();
  }

  /**
   * Adds spans for the backoff and the time in the queue before the reconcile. A planned requeue doesn't count as a
   * wait.
   */
  #addEarlierWaits(): void {
    const { env, entry, events, failures } = this.#options;
    const toWallTime = env.clock.now() - env.clock.monotonic();
    const add = (name: string, from: number, to: number, attributes: Attributes): void => {
      if (to - from < MIN_WAIT_MS) return;
      const startTime = from + toWallTime;
      env.tracer.startSpan(name, { parent: this.span, attributes, startTime }).end(to + toWallTime);
    };
    const dueAt = entry.requeue?.dueAt ?? entry.readyAt;
    const retry = entry.requeue?.trigger.type === "retry" ? entry.requeue : events?.retry;
    if (retry) {
      const attributes = { ...this.#waitAttributes("backoff"), "stalewatch.retry.count": failures };
      add("wait for retry", retry.addedAt, dueAt, attributes);
    }
    add("wait in queue", dueAt, entry.readyAt + entry.queueMs, this.#waitAttributes("queue"));
  }

  /**
   * Repeats the controller and key on each wait, because a trace search matches attributes and duration on one span.
   */
  #waitAttributes(reason: "queue" | "backoff" | "stale_cache"): Attributes {
    const { controller, entry } = this.#options;
    return { "stalewatch.controller": controller, "stalewatch.key": entry.key, "stalewatch.wait.reason": reason };
  }

  /** Adds the UID of the object, and a link to the span in its `traceparent` annotation. */
  setObject(object: DeepReadonly<KubeObject>): void {
    if (!this.#links) return;
    this.span.set(objectAttributes(this.#options.resource, object.metadata));
    for (const link of this.#links.next([linkTo(traceparentOf(object), "traceparent")])) this.span.link(link);
  }

  /** Starts a child span for the time until a cache has caught up. It ends after the reconcile. */
  startWait({ resource, missing }: StaleCache): Span {
    const attributes = {
      ...this.#waitAttributes("stale_cache"),
      "stalewatch.resource": resourceName(resource),
      "stalewatch.wait.version": missing.arrival.version || undefined,
      "stalewatch.wait.deleted_uid": missing.arrival.deletedUid,
    };
    return this.#options.env.tracer.startSpan(`wait for ${resource.resource}`, { parent: this.span, attributes });
  }

  /** Adds a child span for a wait that the reconcile has sat through. */
  addReadWait({ resource, from, to }: EndedWait): void {
    const { clock, tracer } = this.#options.env;
    if (!tracer.enabled) return;
    const toWallTime = clock.now() - clock.monotonic();
    const attributes = { ...this.#waitAttributes("stale_cache"), "stalewatch.resource": resourceName(resource) };
    const options = { parent: this.span, attributes, startTime: from + toWallTime };
    tracer.startSpan(`wait for ${resource.resource}`, options).end(to + toWallTime);
  }

  end(completion: ReconcileCompletion, correctedReads: number): void {
    const { span } = this;
    const links = this.#links;
    if (!links) return span.end();
    span.set({ ...completionAttributes(completion), "stalewatch.corrected_reads": correctedReads || undefined });
    if ("error" in completion) span.fail(spanError(completion.error, completion.quoted));
    const finish = (endTime?: number): void => {
      for (const link of links.next()) span.link(link);
      span.end(endTime);
    };
    const responses = links.pending();
    // Take the end time now, even if we have to wait for links before we can end the span.
    const now = this.#options.env.clock.now();
    if (responses) void responses.then(() => finish(now));
    else finish();
  }
}

/** Resource types with attributes in the OpenTelemetry conventions: https://opentelemetry.io/docs/specs/semconv/resource/k8s/ */
const CONVENTIONAL: ReadonlySet<string> = new Set([
  "pods.v1",
  "nodes.v1",
  "replicationcontrollers.v1",
  "jobs.v1.batch",
  "cronjobs.v1.batch",
  "deployments.v1.apps",
  "replicasets.v1.apps",
  "statefulsets.v1.apps",
  "daemonsets.v1.apps",
]);

/** Span attributes of an object: `k8s.job.name` for a Job, `stalewatch.object.name` for a custom resource. */
export function objectAttributes(resource: Resource, ref: Partial<ObjectRef> & { uid?: string }): Attributes {
  const { name, uid, namespace } = ref;
  const shared = { "k8s.namespace.name": namespace, "stalewatch.resource": resourceName(resource) };
  if (!CONVENTIONAL.has(resourceName(resource))) {
    return { ...shared, "stalewatch.object.name": name, "stalewatch.object.uid": uid };
  }
  const kind = resource.kind.toLowerCase();
  return { ...shared, [`k8s.${kind}.name`]: name, [`k8s.${kind}.uid`]: uid };
}

function entryAttributes({ controller, entry, events, cacheVersion }: ReconcileSpanOptions): Attributes {
  return {
    "stalewatch.controller": controller,
    "stalewatch.key": entry.key,
    "stalewatch.triggers": entry.triggers.map(({ type, interval }) => (interval ? `${type}(${interval})` : type)),
    "stalewatch.triggered_by": events?.names.length ? [...events.names] : undefined,
    "stalewatch.triggered_by_omitted": events?.omitted || undefined,
    "stalewatch.queue.wait_seconds": entry.queueMs / 1_000,
    "stalewatch.queue.priority": entry.priority,
    "stalewatch.store.version": cacheVersion,
  };
}

function completionAttributes(completion: ReconcileCompletion): Attributes {
  const requeue = "requeue" in completion ? completion.requeue : undefined;
  return {
    "stalewatch.outcome": completion.outcome,
    "stalewatch.requeue.interval": requeue?.interval.name,
    "stalewatch.requeue.delay_seconds": requeue && requeue.delayMs / 1_000,
    "stalewatch.recovered_trigger": "recovered" in completion && completion.recovered ? true : undefined,
    "stalewatch.stale":
      "stale" in completion ? completion.stale.map(({ resource }) => resourceName(resource)) : undefined,
  };
}

/** https://www.w3.org/TR/trace-context/#traceparent-header */
function traceparentOf(object: DeepReadonly<KubeObject>): SpanContext | undefined {
  const value = object.metadata.annotations?.["tracing.k8s.io/traceparent"];
  const match = value && /^[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})$/.exec(value);
  if (!match) return undefined;
  const [, traceId = "", spanId = "", flags = ""] = match;
  return { traceId, spanId, traceFlags: Number.parseInt(flags, 16) };
}

/** How many writes to remember, which takes about 1.5 MB. An event for an older write gets no link. */
const REMEMBERED_WRITES = 10_000;

/**
 * Remembers which reconcile wrote which resourceVersion, so that the reconcile that the write triggers can link to it. Shared by all
 * controllers of a Manager, and only used while tracing is on.
 */
export class WriteSpans {
  readonly #spans: BoundedMap<string, SpanContext> = new BoundedMap(REMEMBERED_WRITES);
  readonly #inFlight: Map<string, Set<Promise<void>>> = new Map();

  /** Call this before a write. Call the returned function after the response, and after `wrote`. */
  sending(resource: Resource): () => void {
    const inFlight = this.#inFlight.getOrInsertComputed(groupResourceOf(resource), () => new Set());
    const { promise, resolve } = Promise.withResolvers<void>();
    inFlight.add(promise);
    return () => {
      inFlight.delete(promise);
      resolve();
    };
  }

  wrote(resource: Resource, version: string, span: SpanContext | undefined): void {
    if (span) this.#spans.set(versionKey(resource, version), span);
  }

  /** Span of the reconcile that wrote this version. Undefined if another client did. */
  get(resource: Resource, version: string): SpanContext | undefined {
    return this.#spans.get(versionKey(resource, version));
  }

  /** Resolves when all current writes to this resource type have a response. Undefined if there are none. */
  responses(resource: Resource): Promise<unknown> | undefined {
    const inFlight = this.#inFlight.get(groupResourceOf(resource));
    return inFlight && inFlight.size > 0 ? Promise.all(inFlight) : undefined;
  }
}

export function versionKey({ group, resource }: Resource, version: string): string {
  return `${group}/${resource}@${version}`;
}

type LinkReason = "requeue" | "retry" | "skip" | "write" | "traceparent";

function linkTo(span: SpanContext | undefined, reason: LinkReason): SpanLink | undefined {
  if (!span) return undefined;
  // The context of a user's tracer may have getters, which a spread leaves out.
  const { traceId, spanId, traceFlags } = span;
  return { ...span, traceId, spanId, traceFlags, attributes: { "stalewatch.link.reason": reason } };
}

/** Besides requeues and retries, only `caught_up` has a span, which is that of the skipped reconcile. */
function linkOfTrigger({ type, span }: Trigger): SpanLink | undefined {
  return linkTo(span, type === "requeue" || type === "retry" ? type : "skip");
}

/**
 * Resolves the events that triggered one reconcile to the spans that caused them. An event often arrives before the response to its
 * write, so its span may be known only at the end of the reconcile, or even later.
 */
class ReconcileLinks {
  readonly #writeSpans: WriteSpans;
  readonly #linked: Set<string> = new Set();
  #unresolved: readonly TriggerLink[];

  constructor(writeSpans: WriteSpans, links: readonly TriggerLink[]) {
    this.#writeSpans = writeSpans;
    this.#unresolved = links;
  }

  /** Returns the new links: `spans`, and the spans of events that can now be resolved. */
  next(spans: Iterable<SpanLink | undefined> = []): SpanLink[] {
    const writers = this.#unresolved.map(({ resource, version }) => this.#writeSpans.get(resource, version));
    this.#unresolved = this.#unresolved.filter((_, at) => writers[at] === undefined);
    const found: SpanLink[] = [];
    for (const span of [...spans, ...writers.map((writer) => linkTo(writer, "write"))]) {
      if (!span || this.#linked.has(span.spanId)) continue;
      this.#linked.add(span.spanId);
      found.push(span);
    }
    return found;
  }

  /**
   * Resolves when the writes in flight have returned, after which `next` may find more links. Undefined if there are
   * none.
   */
  pending(): Promise<unknown> | undefined {
    const resources = new Set(this.#unresolved.map(({ resource }) => resource));
    const responses = [...resources].flatMap((resource) => this.#writeSpans.responses(resource) ?? []);
    return responses.length > 0 ? Promise.all(responses) : undefined;
  }
}
