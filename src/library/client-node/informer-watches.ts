import { type Clock, isRecord, messageOf, type Timer } from "../base/index.ts";
import { mayHideConversion, type WatchEvidence, WatchFailures, type WatchSource } from "../cache/index.ts";
import { STALLED_AFTER_MS } from "../controller/index.ts";
import { ApiError, type Resource, resourceName, statusError } from "../kube/index.ts";
import type { LiveList } from "./live-list.ts";
import { statusIn } from "./rejection.ts";

/** The event "connect" comes before the request, and an attempt to connect can take 10 s. */
const WORKS_AFTER_MS = 15_000;
/** The list function reads all objects, so it is called only for a question that stays open this long. */
const LIST_AFTER_MS = 60_000;

/** What the events of an informer of client-node show about its watches. */
export class InformerWatches implements WatchSource {
  readonly #resource: Resource;
  readonly #version: () => string;
  readonly #live: LiveList;
  readonly #clock: Clock;
  readonly #failures: WatchFailures;
  #deliveredAt: number;
  /** Set while the informer waits for a call of its `start`. */
  #stoppedAt: number | undefined;
  /** True only within the call stack of the event "connect". */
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
    // The application may have started it before the controller could see that.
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
    // A restarted API server makes the informer list. A restored one accepts its version, and stays silent.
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
    // The error of a watch has only its status. That of a list has the text of the API server.
    else if (mayHideConversion(failure) && !this.#hasAskedForCause) {
      this.#hasAskedForCause = true;
      void this.#list();
    }
    // An earlier listener of this error has already called `start`.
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
