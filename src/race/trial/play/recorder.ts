// Sits between the program and the API server for one run: it records the traffic, and applies the run's delay.
//
// Suppose that Job events are delayed by 2 s, and the program creates a Job. We record when it sent the write, when the
// event arrived here, and when the program got it. From those times, late-events.ts can tell that a second create was
// sent while the cache still lacked the first Job. The scenario's requests are recorded too, but never delayed. Each
// run has its own recorder.
import {
  type Clock,
  type ExchangeRequest,
  type ExchangeResponse,
  type Json,
  recordsIn,
  sleep,
  type Transport,
  whenAborted,
} from "../../../library/base/index.ts";
import { readBody } from "../../../library/kube/index.ts";
import { fieldsAt, isObject, isSuccess, jsonIn, MAX_BODY_BYTES } from "../cluster/api.ts";
import { MAX_CREATES } from "./limits.ts";
import type { Mirror } from "../cluster/mirror.ts";
import { type ApiPath, isWatch, parsePath, typeName } from "../cluster/paths.ts";
import { type AppliedDelay, PERTURBATIONS } from "../delays.ts";
import { FailedRequests } from "./refusals.ts";
import { bodyOf, delayed, EventReader } from "../cluster/streams.ts";

type Actor = "program" | "scenario";

/** A write that the API server has accepted, unless it has a `refusal`. Times are monotonic. */
export interface RunWrite {
  readonly actor: Actor;
  readonly verb: "created" | "changed" | "deleted";
  readonly resource: string;
  readonly name: string;
  readonly subresource?: string | undefined;
  /** Why the API server responded with 409. Such a write has an empty `uid`. */
  readonly refusal?: "AlreadyExists" | "Conflict";
  readonly uid: string;
  /** Unknown for most deletions. */
  readonly version: string | undefined;
  /** The fields that an update changed, such as `status.phase`. Only filled in once the run has ended. */
  readonly fields?: readonly string[];
  readonly sentAt: number;
  readonly respondedAt: number;
  /** When the writer got the response, which is later than `respondedAt` if responses are delayed. */
  readonly deliveredAt: number;
}

/** A change that a watch of the program has delivered. */
export interface RunEvent extends Pick<RunWrite, "verb" | "resource" | "name" | "uid" | "version"> {
  readonly arrivedAt: number;
  readonly deliveredAt: number;
}

/** We don't record writes to these types, because programs send them on their own schedule. */
const IGNORED: ReadonlySet<string> = new Set(["events", "events.events.k8s.io", "leases.coordination.k8s.io"]);
/** The subresources whose writes are recorded. Others, such as `token` and `eviction`, do not respond with the object. */
const OWN_SUBRESOURCES: ReadonlySet<string | undefined> = new Set([undefined, "status", "scale"]);
export const EVENT_VERBS: Readonly<Record<string, RunWrite["verb"]>> = {
  ADDED: "created",
  MODIFIED: "changed",
  DELETED: "deleted",
};

/** Passes the requests of a run to the API server. Records writes, watch events and failures, and applies a delay to the program. */
export class RunRecorder {
  readonly writes: RunWrite[] = [];
  /** The writes of the program that were refused as a duplicate, or for an old version. */
  readonly conflicts: RunWrite[] = [];
  readonly events: RunEvent[] = [];
  readonly refusals: FailedRequests = new FailedRequests();
  /** The types that the program watches, and whether a watch has sent a change since `noteChangesFromNow`. */
  readonly watched: Map<string, boolean> = new Map();
  /** The namespaces in which the program watches each type. An empty name means all. */
  readonly watchedNamespaces: Map<string, Set<string>> = new Map();
  /** The headers of the program's first request. */
  headers: ExchangeRequest["headers"] | undefined;
  /** When the program last started watching a new type. */
  lastWatchAt = 0;
  writesInProgress = 0;
  /** Suspends the delay while it is true, so that the late watches catch up. */
  isDelayLifted = false;
  /** How many objects the program has created. */
  creates = 0;
  readonly #upstream: Transport;
  readonly #mirror: Mirror;
  readonly #delay: AppliedDelay | undefined;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #listeners: ((write: RunWrite) => Promise<void> | void)[] = [];

  constructor(upstream: Transport, mirror: Mirror, delay: AppliedDelay | undefined, clock: Clock, signal: AbortSignal) {
    this.#upstream = upstream;
    this.#mirror = mirror;
    this.#delay = delay;
    this.#clock = clock;
    this.#signal = signal;
  }

  /** Calls the listener for each accepted write. The writer gets its response only after the listener has finished. */
  onWrite(listener: (write: RunWrite) => Promise<void> | void): void {
    this.#listeners.push(listener);
  }

  /** Resets the flags in `watched`, because the events so far only filled the program's caches. */
  noteChangesFromNow(): void {
    for (const resource of this.watched.keys()) this.watched.set(resource, false);
  }

  delayOf(resource: string): number {
    if (!this.#delay || this.isDelayLifted) return 0;
    return (this.#delay.resource ?? resource) === resource ? this.#delay.ms : 0;
  }

  transportFor(actor: Actor): Transport {
    return { exchange: (request) => this.#exchange(actor, request), close: () => Promise.resolve() };
  }

  async #exchange(actor: Actor, original: ExchangeRequest): Promise<ExchangeResponse> {
    if (actor !== "program") return await this.#pass(actor, original);
    this.headers ??= original.headers;
    // Ask for JSON, so that we can read why a write was rejected.
    const request = original.method === "GET" ? original : inJson(original);
    const response = await this.#pass(actor, request);
    if (response.status < 400) return response;
    const bytes = await readBody(response.body, MAX_BODY_BYTES);
    this.refusals.add(request, response.status, jsonIn(bytes));
    return { ...response, body: bodyOf(bytes) };
  }

  async #pass(actor: Actor, original: ExchangeRequest): Promise<ExchangeResponse> {
    const signal = original.signal ? AbortSignal.any([original.signal, this.#signal]) : this.#signal;
    const request = { ...original, signal };
    const path = parsePath(request.path);
    if (path && request.method !== "GET" && isCompared(path)) return await this.#write(actor, inJson(request), path);
    if (path && actor === "program" && isWatch(path)) return await this.#watch({ ...inJson(request), signal }, path);
    return await this.#upstream.exchange(request);
  }

  async #watch(request: ExchangeRequest & { signal: AbortSignal }, path: ApiPath): Promise<ExchangeResponse> {
    const response = await this.#upstream.exchange({ ...request, pool: "watches" });
    if (!isSuccess(response)) return response;
    const resource = typeName(path);
    this.watchedNamespaces.getOrInsertComputed(resource, () => new Set()).add(path.namespace ?? "");
    if (!this.watched.has(resource)) {
      this.watched.set(resource, false);
      this.lastWatchAt = this.#clock.monotonic();
    }
    const reader = new EventReader();
    const schedule = this.#delay && PERTURBATIONS[this.#delay.lateness].scheduleEvents?.(this.#delay.ms);
    const delayMs = (chunk: Uint8Array | undefined): number => {
      const now = this.#clock.monotonic();
      const ms = schedule && this.delayOf(resource) > 0 ? schedule(now) - now : 0;
      for (const event of chunk ? reader.read(chunk) : []) this.#noteEvent(resource, event, ms);
      return ms;
    };
    return { ...response, body: delayed(response.body, { clock: this.#clock, delayMs, signal: request.signal }) };
  }

  #noteEvent(resource: string, { type, object }: Json, delayMs: number): void {
    const verb = EVENT_VERBS[String(type)];
    if (verb === undefined || !isObject(object)) return;
    this.watched.set(resource, true);
    const { name, uid, resourceVersion: version } = object.metadata;
    const arrivedAt = this.#clock.monotonic();
    this.events.push({ verb, resource, name, uid, version, arrivedAt, deliveredAt: arrivedAt + delayMs });
  }

  async #write(actor: Actor, request: ExchangeRequest, path: ApiPath): Promise<ExchangeResponse> {
    // The run is about to be aborted. Block further writes, so that the program doesn't fill the cluster meanwhile.
    if (actor === "program" && this.creates >= MAX_CREATES) await whenAborted(this.#signal);
    this.#signal.throwIfAborted();
    const sentAt = this.#clock.monotonic();
    this.writesInProgress++;
    try {
      await this.#mirror.follow(path);
      const response = await this.#upstream.exchange(request);
      const bytes = await readBody(response.body, MAX_BODY_BYTES);
      const changedVerb = response.status === 201 ? "created" : "changed";
      const verb = request.method === "DELETE" ? "deleted" : changedVerb;
      const resource = typeName(path);
      const respondedAt = this.#clock.monotonic();
      const isLate = actor === "program" && this.#delay && PERTURBATIONS[this.#delay.lateness].delaysResponses;
      const deliveredAt = respondedAt + (isLate && isSuccess(response) ? this.delayOf(resource) : 0);
      const { subresource } = path;
      const common = { actor, verb, resource, subresource, sentAt, respondedAt, deliveredAt } as const;
      if (actor === "program" && response.status === 409) this.#noteConflict(common, path, jsonIn(bytes));
      for (const subject of isSuccess(response) ? subjectsOf(jsonIn(bytes)) : [])
        await this.#noteWrite({ ...common, ...subject });
      if (deliveredAt > respondedAt) await sleep(this.#clock, deliveredAt - respondedAt, this.#signal);
      return { ...response, body: bodyOf(bytes) };
    } finally {
      this.writesInProgress--;
    }
  }

  async #noteWrite(write: RunWrite): Promise<void> {
    this.writes.push(write);
    if (write.actor === "program" && write.verb === "created") this.creates++;
    for (const listener of this.#listeners) await listener(write);
  }

  #noteConflict(write: Omit<RunWrite, "name" | "uid" | "version">, path: ApiPath, response: Json): void {
    const refusal = response["reason"] === "AlreadyExists" ? "AlreadyExists" : "Conflict";
    const name = path.name ?? String(fieldsAt(response, "details")["name"]);
    this.conflicts.push({ ...write, name, uid: "", version: undefined, refusal });
  }
}

function isCompared(path: ApiPath): boolean {
  return !IGNORED.has(typeName(path)) && OWN_SUBRESOURCES.has(path.subresource) && !path.query.has("dryRun");
}

/** Returns the objects that the response to a write names. For a deletion, that is the object, a list, or a Status. */
function subjectsOf(body: Json): readonly Pick<RunWrite, "name" | "uid" | "version">[] {
  const { name, uid } = fieldsAt(body, "details");
  if (body["kind"] === "Status" && typeof uid === "string") return [{ name: String(name), uid, version: undefined }];
  const objects = [body, ...recordsIn(body["items"])].filter(isObject);
  return objects.map(({ metadata }) => ({ name: metadata.name, uid: metadata.uid, version: metadata.resourceVersion }));
}

/**
 * Makes a request accept only uncompressed JSON, but keeps parameters such as the one for metadata-only responses.
 * Clients don't mind, because they decode by Content-Type.
 */
export function inJson(request: ExchangeRequest): ExchangeRequest {
  const accept = request.headers["accept"]?.replaceAll(
    /application\/(?:vnd\.kubernetes\.protobuf|cbor(?:-seq)?)/g,
    "application/json",
  );
  return { ...request, headers: { ...request.headers, ...(accept && { accept }), "accept-encoding": "identity" } };
}
