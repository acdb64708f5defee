import { type Clock, isRecord, messageOf, type Timer } from "../base/index.ts";
import { mayHideConversion, type WatchEvidence, WatchFailures, type WatchSource } from "../cache/index.ts";
import { STALLED_AFTER_MS } from "../controller/index.ts";
import { ApiError, type Resource, resourceName, statusError } from "../kube/index.ts";
import type { LiveList } from "./live-list.ts";
import { statusIn } from "./rejection.ts";

/**
 * An informer counts as working after this long without an error. `connect` fires before the request is sent, and
 * connecting can take 10 s to fail.
 */
const WORKS_AFTER_MS = 15_000;
/** The list function reads every object, so we only call it for a question that has stayed open this long. */
const LIST_AFTER_MS = 60_000;

/**
 * Infers the health of a client-node informer's watch from its `connect`, `error` and change events.
 *
 * Suppose that the API server restarts, and the application forgets to call `start()` after the error. The informer
 * then stays silent forever, so we report it as stopped. If it does reconnect but delivers nothing for a minute, we
 * list once, to check whether etcd was restored to an older version. A change from the watch clears the failures and
 * cancels that check.
 */
export class InformerWatches implements WatchSource {
  readonly #resource: Resource;
  readonly #version: () => string;
  readonly #live: LiveList;
  readonly #clock: Clock;
  readonly #failures: WatchFailures;
  #deliveredAt: number;
  /** Set while the informer is waiting for someone to call `start`. */
  #stoppedAt: number | undefined;
  /** True from a `connect` event until the next microtask. */
  #hasJustConnected = false;
  #hasAskedForCause = false;
  #rewindCheck: Timer | undefined;

  constructor(resource: Resource, version: () => string, live: LiveList, clock: Clock) {
    this.#resource = resource;
    this.#version = version;
    this.#live = live;
    this.#clock = clock;
    this.#failures = new WatchFailures(clock, (openMs) => openMs >= WORKS_AFTER_MS && version() !== "");
    this.#deliveredAt = clock.monotonic();
    this.#stoppedAt = clock.monotonic();
  }

  evidence(): WatchEvidence {
    const evidence = { ...this.#failures.current, isRewound: this.#live.isRewound, confirmedAt: this.#deliveredAt };
    // The application may have started the informer before we began listening.
    if (this.#stoppedAt === undefined || (!evidence.failure && this.#version() !== "")) return evidence;
    const failingMs = this.#clock.monotonic() - this.#stoppedAt;
    return failingMs < STALLED_AFTER_MS ? evidence : { ...evidence, failure: "stopped", failingMs };
  }

  connected(): void {
    this.#hasJustConnected = true;
    void Promise.resolve().then(() => (this.#hasJustConnected = false));
    const followsOutage = this.#stoppedAt !== undefined && (this.#failures.current?.failingMs ?? 0) > 0;
    this.#stoppedAt = undefined;
    this.#failures.opened();
    // After an API server restart, the informer has to relist. After an etcd restore, its old version is accepted, and
    // the watch just stays silent.
    if (this.#version() === "") this.#rewindCheck?.cancel();
    else if (followsOutage)
      this.#rewindCheck = this.#clock.setTimer(() => void this.#list(), LIST_AFTER_MS, { unref: true });
  }

  changed(): void {
    this.#stoppedAt = undefined;
    // Without a version, the change comes from a list.
    if (this.#version() === "") return;
    this.#rewindCheck?.cancel();
    this.#failures.clear();
    this.#deliveredAt = this.#clock.monotonic();
  }

  failed(thrown: unknown): void {
    this.#rewindCheck?.cancel();
    this.#stoppedAt = this.#clock.monotonic();
    this.#failures.add(this.#asApiError(thrown));
    const { failure, failingMs = 0 } = this.#failures.current ?? {};
    if (failingMs < LIST_AFTER_MS) this.#hasAskedForCause = false;
    // A watch error only has a status code, so list once to get the API server's message.
    else if (mayHideConversion(failure) && !this.#hasAskedForCause) {
      this.#hasAskedForCause = true;
      void this.#list();
    }
    // An earlier listener for this error has already called `start`, so we saw the two events in the wrong order.
    if (this.#hasJustConnected) this.connected();
  }

  close(): void {
    this.#rewindCheck?.cancel();
  }

  async #list(): Promise<void> {
    try {
      await this.#live.read();
    } catch (thrown) {
      this.#failures.explain(this.#asApiError(thrown));
    }
  }

  /** The status is `statusCode` for a watch and in client-node 0.x, and `code` for a list. */
  #asApiError(thrown: unknown): ApiError {
    const { statusCode, code = statusCode, body } = isRecord(thrown) ? thrown : {};
    const resource = this.#resource;
    // The code of a DOMException is a small number.
    if (typeof code === "number" && code >= 400)
      return statusError(statusIn(code, [body]), { verb: "watch", name: resourceName(resource), resource });
    // The message of a parser quotes its input, which can be a Secret.
    if (thrown instanceof SyntaxError)
      return new ApiError({ status: 0, reason: "InvalidResponse", message: "the response is not JSON" });
    return new ApiError({ status: 0, reason: "Unreachable", message: messageOf(thrown).split("\n")[0] ?? "" });
  }
}
