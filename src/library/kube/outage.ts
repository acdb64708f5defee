import { type Clock, formatTime, type Transport } from "../base/index.ts";
import type { Cluster } from "./api.ts";
import { ApiError, isVersionTooLarge, lacksCredentials, type Subject, whyFailed } from "./errors.ts";

/** The API server is unavailable, or was a moment ago. It explains everything that could not be read. Times are RFC 3339 in UTC. */
export interface Outage {
  readonly server: string;
  /** When the first request that has failed was sent. */
  readonly since: string;
  /** When the API server responded again. Null until then. */
  readonly until: string | null;
  /** Of the last request that has failed. */
  readonly error: string;
  /** All of that in one line. */
  readonly message: string;
}

/** We keep reporting an outage for this long after it ends, because each cache may take that long to retry. */
const RECOVERY_MS = 30_000;

interface Failure {
  readonly group: string;
  /** Wall time. */
  readonly sinceMs: number;
  /** Whether a request failed, and not just a stream. Streams also break when one of several API servers restarts. */
  isRequest: boolean;
}

const availabilities: WeakMap<Transport, Availability> = new WeakMap();

/**
 * Tells an API server outage from a problem with one resource type, by watching the requests of all clients that share
 * a transport.
 *
 * If listing Jobs fails, the problem may be limited to Jobs. If listing pods fails too, and nothing succeeds in
 * between, we report one outage instead of an error per type. In general, requests in two API groups must get a 5xx or
 * no response. Only groups without a dot count, such as `batch`, because no aggregated API server or conversion webhook
 * can break them.
 *
 * The first success clears all failures, and ends the outage.
 */
export class Availability {
  /** The failures since the last success, by resource type. */
  readonly #failures: Map<string, Failure> = new Map();
  #last: { readonly sinceMs: number; readonly error: string; readonly untilMs?: number } | undefined;
  #hasResponded = false;

  static of(transport: Transport): Availability {
    return availabilities.getOrInsertComputed(transport, () => new Availability());
  }

  /** Whether any request that counts has had a response. */
  get hasResponded(): boolean {
    return this.#hasResponded;
  }

  /** Don't call this for a watch, because the API server accepts those even while etcd is down. */
  succeeded(subject: Subject, nowMs: number): void {
    if (groupOf(subject) === undefined) return;
    this.#hasResponded = true;
    if (this.#failures.size === 0) return;
    this.#failures.clear();
    this.#end(nowMs);
  }

  /** `sinceMs` is when the request was sent, or when its stream broke. */
  failed(subject: Subject, thrown: unknown, sinceMs: number, what: "request" | "stream"): void {
    const group = groupOf(subject);
    if (group === undefined || !(thrown instanceof ApiError)) return;
    this.#hasResponded ||= thrown.status !== 0;
    const key = `${group}/${subject.resource?.resource}`;
    if (!isUnavailable(thrown)) {
      // A 403 doesn't need etcd, so it only clears this type's failure.
      if (this.#failures.delete(key) && !this.#isDown()) this.#end(sinceMs);
      return;
    }
    this.#failures.getOrInsertComputed(key, () => ({ group, sinceMs, isRequest: false })).isRequest ||=
      what === "request";
    if (!this.#isDown()) return;
    const starts = Array.from(this.#failures.values(), (failure) => failure.sinceMs);
    if (this.#last && this.#last.untilMs === undefined) starts.push(this.#last.sinceMs);
    this.#last = { sinceMs: Math.min(...starts), error: whyFailed(thrown) };
  }

  /** Returns the current outage, or a recent one from which the caches may still be recovering. */
  outage(server: string, nowMs: number): Outage | undefined {
    if (!this.#last || nowMs - (this.#last.untilMs ?? nowMs) >= RECOVERY_MS) return undefined;
    const { sinceMs, untilMs } = this.#last;
    const since = formatTime(sinceMs);
    const until = untilMs === undefined ? null : formatTime(untilMs);
    const error = this.#last.error.replace(`${URL.parse(server)?.origin}: `, "");
    const message =
      until === null
        ? `the API server ${server} has been unavailable since ${since}: ${error}`
        : `the API server ${server} was unavailable from ${since} to ${until}, and the caches are catching up`;
    return { server, since, until, error, message };
  }

  #isDown(): boolean {
    const requests = this.#failures.values().filter(({ isRequest }) => isRequest);
    return new Set(requests.map(({ group }) => group)).size > 1;
  }

  #end(untilMs: number): void {
    if (this.#last) this.#last = { untilMs, ...this.#last };
  }
}

/** Returns the outage that the requests to a cluster show. */
export function outageOf(
  { server, transport }: Pick<Cluster, "server" | "transport">,
  clock: Clock,
): Outage | undefined {
  return Availability.of(transport).outage(server, clock.now());
}

/** Undefined if a request does not count. */
function groupOf({ resource }: Subject): string | undefined {
  return resource?.group.includes(".") === false ? resource.group : undefined;
}

function isUnavailable(error: ApiError): boolean {
  const { status, reason } = error;
  if (status === 0) return reason !== "InvalidResponse" && !lacksCredentials(error);
  // A lagging watch cache is reported separately.
  return status >= 500 && !isVersionTooLarge(error);
}
