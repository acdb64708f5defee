import type { Backend } from "../api/backend.ts";
import { expired, StatusError } from "../errors.ts";
import type { ResourceRef } from "../storage/served-resource.ts";
import type { DeliveryFaults, WatchStream } from "../watching/watch-stream.ts";
import type { RequestFault, RequestMatch } from "./request-faults.ts";

export interface Failure {
  /** Defaults to all requests. */
  match?: RequestMatch;
  /** HTTP status, for example 429 or 500. */
  status: number;
  reason?: string;
  message?: string;
  /** Seconds, sent in the Retry-After header and in the Status. */
  retryAfter?: number;
  /** Number of requests to fail. Defaults to all. */
  times?: number;
}

const REASONS: Readonly<Record<number, string>> = {
  400: "BadRequest",
  401: "Unauthorized",
  403: "Forbidden",
  404: "NotFound",
  409: "Conflict",
  410: "Expired",
  429: "TooManyRequests",
  500: "InternalError",
  503: "ServiceUnavailable",
  504: "Timeout",
};

type FaultServices = Pick<Backend, "store" | "resources" | "watches" | "requestFaults">;

/** Injects faults while clients run. Faults of a resource type affect its watches on every replica. */
export class FaultControl {
  readonly #services: FaultServices;
  #unreachable = false;

  constructor(services: FaultServices) {
    this.#services = services;
  }

  /** Delays the events of a resource type by `ms`. 0 ends the delay and sends waiting events. Lists are not delayed. */
  delay(resource: ResourceRef, ms: number): void {
    this.#delivery(resource).delayMs = ms;
    for (const stream of this.#streams(resource)) stream.flush();
  }

  /** Hides the next `count` changes of a resource type from all watches, permanently. Lists show them. */
  dropNext(resource: ResourceRef, count: number): void {
    this.#delivery(resource).drops += count;
  }

  /** Open watches stay connected but receive nothing: no event, no bookmark, no end. New watches work. */
  halfOpen(resource?: ResourceRef): void {
    for (const stream of this.#streams(resource)) stream.stall();
  }

  /** Breaks the connection of each open watch in the middle of its next event. */
  cutMidFrame(resource?: ResourceRef): void {
    for (const stream of this.#streams(resource)) stream.cutNextFrame();
  }

  /** Ends the open watches cleanly, as `timeoutSeconds` does. */
  endWatches(resource?: ResourceRef): void {
    for (const stream of this.#streams(resource)) stream.end();
  }

  /** Breaks the connections of the open watches. */
  breakWatches(resource?: ResourceRef): void {
    for (const stream of this.#streams(resource)) stream.disconnect();
  }

  /** Ends the open watches with 410 Expired and deletes the history, so that they cannot resume. */
  expire(resource?: ResourceRef): void {
    const { store } = this.#services;
    store.compact(store.revision);
    const { status } = expired(`too old resource version (${store.scale.text(store.compacted)})`);
    for (const stream of this.#streams(resource)) stream.endWithError(status);
  }

  withholdBookmarks(resource: ResourceRef, withheld = true): void {
    this.#delivery(resource).withholdsBookmarks = withheld;
  }

  /** Omits the bookmark after the initial events of new watches (WatchList), as some aggregated APIs do. Informers of client-go then never sync. */
  omitInitialEventsEnd(resource: ResourceRef, omitted = true): void {
    this.#delivery(resource).omitsInitialEventsEnd = omitted;
  }

  /** Rejects requests before they have an effect. */
  failRequests(failure: Failure): RequestFault {
    const { match = {}, status, retryAfter, times = Number.POSITIVE_INFINITY } = failure;
    const reason = failure.reason ?? REASONS[status] ?? "";
    const details = retryAfter === undefined ? undefined : { retryAfterSeconds: retryAfter };
    const error = new StatusError(
      status,
      reason,
      failure.message ?? `injected failure ${status} ${reason}`.trim(),
      details,
    );
    return this.#services.requestFaults.arm({ match, error, left: times });
  }

  /** Delays responses by `ms`. */
  slowRequests(options: { match?: RequestMatch; ms: number; times?: number }): RequestFault {
    const { match = {}, ms, times = Number.POSITIVE_INFINITY } = options;
    return this.#services.requestFaults.arm({ match, delayMs: ms, left: times });
  }

  /** Executes requests but breaks the connection before the response, so that the client cannot know the result. */
  loseAnswers(options: { match?: RequestMatch; times?: number } = {}): RequestFault {
    const { match = {}, times = Number.POSITIVE_INFINITY } = options;
    return this.#services.requestFaults.arm({ match, losesResponse: true, left: times });
  }

  /** While true, the API servers refuse connections. Open connections break. */
  unreachable(unreachable: boolean): void {
    this.#unreachable = unreachable;
    if (unreachable) this.breakWatches();
  }

  get isUnreachable(): boolean {
    return this.#unreachable;
  }

  /**
   * Restores the state of an earlier version, as an etcd restore does. The version must still be in the history. Connections break, and the
   * API server assigns later versions a second time.
   */
  rollback(version: string): void {
    const { store } = this.#services;
    const revision = store.scale.revision(version);
    if (revision === undefined || revision < store.compacted || revision > store.revision) {
      throw new RangeError(`version ${version} is not in the history`);
    }
    store.rollback(revision);
    this.breakWatches();
  }

  #delivery(resource: ResourceRef): DeliveryFaults {
    return this.#services.watches.faultsOf(this.#services.resources.require(resource));
  }

  #streams(resource: ResourceRef | undefined): readonly WatchStream[] {
    const { watches, resources } = this.#services;
    return watches.of(resource && resources.require(resource));
  }
}
