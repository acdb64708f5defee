// Sends one watch request, and turns its bytes into events. Reconnecting is the reflector's job.
//
// Suppose that a burst delivers a megabyte of events in one chunk. We decode them 32 at a time, and yield to the event
// loop whenever the time slice is used up, so that timers and health checks keep running. A single event that can't be
// decoded is reported as UNDECODABLE. Broken framing and ERROR events end the watch.
import { type ExchangeRequest, type ExchangeResponse, TimeSlices } from "../base/index.ts";
import type { UndecodedEvent, WatchEvent, WatchOptions } from "./api.ts";
import { ApiError, statusError, type Subject } from "./errors.ts";
import type { DeepReadonly, KubeObject } from "./objects.ts";
import type { RequestExecutor } from "./request-executor.ts";
import { acceptFor, collectionPath, subjectOf, watchesTables, withQuery } from "./requests.ts";
import type { Resource } from "./resource.ts";
import { isProtobuf, requireJson } from "./responses.ts";
import type { Raw, RawEvent } from "./wire/codec.ts";
import { DecodeError, LengthFrames, LineFrames, type Span, StreamError, whyUndecodable } from "./wire/frames.ts";
import { openJsonEvent } from "./wire/json-envelope.ts";
import type { ObjectDecoder } from "./wire/page-decoder.ts";
import { openProtobufEvent } from "./wire/protobuf-envelope.ts";

/** A connection that is silent for this long after the API server should have ended the watch is dead. */
const IDLE_GRACE_MS = 30_000;

/**
 * Caches keep only parts of each event. With small groups, the rest is garbage before it reaches V8's old generation.
 */
const EVENTS_AT_ONCE = 32;

/** We only yield to the event loop within chunks of this size. After a smaller one, we wait for the socket anyway. */
const BURST_BYTES = 16 * 1024;

/**
 * Yields the events of one network chunk in groups, so that a burst of events costs one turn of the event loop. Reads the next chunk
 * only when the consumer asks for more. See `ListerWatcher.watch`.
 */
export async function* watchEvents<T extends KubeObject>(
  executor: RequestExecutor,
  decoder: ObjectDecoder<T>,
  options: WatchOptions & Pick<ExchangeRequest, "readIntervalMs">,
): AsyncGenerator<readonly WatchEvent<T>[], void, void> {
  const { resource } = decoder;
  const subject = subjectOf("watch", resource, { namespace: options.namespace });
  const response = await executor.open({
    method: "GET",
    path: withQuery(resource.watchPath ?? collectionPath(resource, options.namespace), queryFor(resource, options)),
    subject,
    accept: acceptFor(resource, "watch"),
    pool: "watches",
    connection: options.connection,
    idleTimeoutMs: options.idleTimeoutMs ?? options.timeoutSeconds * 1_000 + IDLE_GRACE_MS,
    readIntervalMs: options.readIntervalMs,
    isIdempotent: false,
    signal: options.signal,
  });
  options.onOpen?.();
  try {
    yield* readEvents(decoder, response, subject, options);
  } catch (thrown) {
    if (!(thrown instanceof StreamError)) throw executor.streamFailed(thrown, subject, options.signal);
    const message = `${subject.verb} ${subject.name}: ${thrown.message}`;
    throw new ApiError({ status: 0, reason: thrown.reason, message, resource: subject.name });
  }
}

function queryFor(resource: Resource, options: WatchOptions): Parameters<typeof withQuery>[1] {
  return {
    watch: true,
    allowWatchBookmarks: true,
    resourceVersion: options.resourceVersion || undefined,
    timeoutSeconds: Math.min(options.timeoutSeconds, resource.maxWatchSeconds ?? Number.POSITIVE_INFINITY),
    labelSelector: options.labelSelector,
    fieldSelector: options.fieldSelector,
    includeObject: watchesTables(resource) ? "None" : undefined,
    ...(options.sendInitialEvents ? { sendInitialEvents: true, resourceVersionMatch: "NotOlderThan" } : {}),
  };
}

async function* readEvents<T extends KubeObject>(
  decoder: ObjectDecoder<T>,
  response: ExchangeResponse,
  subject: Subject,
  { scan, sendInitialEvents = false }: WatchOptions,
): AsyncGenerator<readonly WatchEvent<T>[], void, void> {
  const protobuf = isProtobuf(response);
  if (!protobuf) await requireJson(response, subject);
  const frames = protobuf ? new LengthFrames() : new LineFrames();
  const { parseEvent } = decoder.resource;
  const open = protobuf ? openProtobufEvent : (frame: Span): RawEvent => openJsonEvent(frame, parseEvent);
  const decode: UndecodedEvent<T>["decode"] = (type, object) => decodeEvent(decoder, { type, object }, subject);
  let isListing = sendInitialEvents;
  const read = (frame: Span): WatchEvent<T> => {
    const raw = open(frame);
    const scanned = scan && protobuf && !isListing ? scanEvent(scan, raw, decode) : undefined;
    const event = scanned ?? decodeEvent(decoder, raw, subject);
    if (event.type === "BOOKMARK" && event.initialEventsEnd) isListing = false;
    return event;
  };
  const slices = new TimeSlices(decoder.clock);
  for await (const chunk of response.body) {
    const all = frames.push(chunk);
    // Empty the array as we go, because the generator would otherwise keep the frames alive until the next chunk.
    while (all.length > 0) {
      yield all.splice(0, EVENTS_AT_ONCE).map(read);
      // A chunk may have a megabyte, and Node reads up to 2 MiB from each socket in one turn.
      if (chunk.length >= BURST_BYTES && slices.isOver) await slices.yieldIfOver();
    }
  }
  if (frames.pending > 0) throw new StreamError("BrokenFrame", "stream ended in the middle of an event");
}

/** Returns undefined if the event must be decoded. */
function scanEvent<T extends KubeObject>(
  scan: NonNullable<WatchOptions["scan"]>,
  { type, object }: RawEvent,
  decode: UndecodedEvent<T>["decode"],
): WatchEvent<T> | undefined {
  if (!object || !isChange(type)) return undefined;
  const bytes = object as Span;
  const scanned = scan(type, bytes);
  if (!scanned) return undefined;
  return { type, object: { metadata: scanned } as unknown as DeepReadonly<T>, undecoded: { scanned, bytes, decode } };
}

/** Throws `ApiError` for an ERROR event. */
function decodeEvent<T extends KubeObject>(
  decoder: ObjectDecoder<T>,
  { type, object, why }: RawEvent,
  subject: Subject,
): WatchEvent<T> {
  const reject = (reason: string): WatchEvent<T> => {
    return { type: "UNDECODABLE", change: isChange(type) ? type : undefined, ...decoder.reject(reason, object) };
  };
  if (why !== undefined || object === undefined) return reject(why ?? "object is missing");
  if (type === "ERROR") throw statusError(decoder.codec.status(object), subject);
  try {
    if (isChange(type)) return { type, object: decoder.decode(object) };
    if (type === "BOOKMARK") return decodeBookmark(decoder, object);
  } catch (thrown) {
    return reject(whyUndecodable(thrown));
  }
  return reject("unknown event type");
}

function isChange(type: unknown): type is "ADDED" | "MODIFIED" | "DELETED" {
  return type === "ADDED" || type === "MODIFIED" || type === "DELETED";
}

/** Marks the end of the initial events of a WatchList request (KEP-3157). */
const INITIAL_EVENTS_END = "k8s.io/initial-events-end";

function decodeBookmark<T extends KubeObject>({ codec }: ObjectDecoder<T>, object: Raw): WatchEvent<T> {
  const { resourceVersion, annotations } = codec.metadata(object);
  if (!resourceVersion) throw new DecodeError("bookmark has no resourceVersion");
  return { type: "BOOKMARK", resourceVersion, initialEventsEnd: annotations?.[INITIAL_EVENTS_END] === "true" };
}
