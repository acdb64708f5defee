import { type Clock, messageOf } from "../base/index.ts";
import { ApiError, type Scope } from "../kube/index.ts";
import { type FailureReason, reasonOf } from "./metrics.ts";
import type { StaleReason } from "./stale-reasons.ts";
import type { WatchEvidence } from "./watch-evidence.ts";

/**
 * An open watch counts as working after this long. The API server can accept one, and reject it with an ERROR event 3 s
 * later.
 */
const WORKS_AFTER_MS = 5_000;

const FAILED_CONVERSION = /\bconversion webhook for /;
const OLD_ETCD = /\bstorage feature RequestWatchProgress is disabled/;

const REASONS: Readonly<Record<FailureReason, StaleReason | undefined>> = {
  unreachable: "unreachable",
  idle_timeout: "unreachable",
  internal: "unreachable",
  throttled: "throttled",
  server_error: "server_error",
  version_too_large: "server_error",
  rejected: "server_error",
  expired: undefined,
  unauthorized: "unauthorized",
  forbidden: "forbidden",
  not_found: "not_served",
  decode_error: "undecodable",
};

/** Returns undefined for an expired version, which is not a failure. go/stalewatch/testdata/failure-reasons.json tests both libraries. */
function classifyFailure(thrown: unknown): StaleReason | undefined {
  return FAILED_CONVERSION.test(messageOf(thrown)) ? "conversion" : REASONS[reasonOf(thrown)];
}

/**
 * Whether a broken conversion webhook could be behind this reason. The API server doesn't name it in every error that
 * it causes.
 */
function mayHideConversion(reason: StaleReason | undefined): boolean {
  return reason === "throttled" || reason === "server_error";
}

/**
 * Returns true if the API server can't serve WatchList. Without that feature, it rejects the parameters. With the feature
 * but an etcd that is too old for it, it reports an internal error.
 */
export function isWatchListRefused(thrown: unknown): boolean {
  return thrown instanceof ApiError && ([400, 405, 422].includes(thrown.status) || OLD_ETCD.test(thrown.message));
}

/** Returns true if a watch has failed because the type doesn't support that verb, as with `metrics.k8s.io`. */
export function isWatchUnsupported(thrown: unknown): boolean {
  return thrown instanceof ApiError && thrown.status === 405;
}

export function isSelectorRejected({ labelSelector, fieldSelector }: Scope, thrown: unknown): boolean {
  return thrown instanceof ApiError && thrown.status === 400 && Boolean(labelSelector || fieldSelector);
}

type Failures = Required<Pick<WatchEvidence, "failure" | "error" | "failingMs">>;

/**
 * Remembers why a cache's lists and watches have been failing, and for how long.
 *
 * Suppose that a role grants `list` but not `watch`. Every list succeeds, yet the cache is stale in between, so a
 * successful list doesn't end the failures. Only a working watch does: one that has stayed open for `WORKS_AFTER_MS`,
 * or one for which the caller calls `clear`, for example because it delivered an event.
 */
export class WatchFailures {
  readonly #clock: Clock;
  #failures: Failures | undefined;
  #firstAt = 0;
  #openedAt: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get current(): Failures | undefined {
    if (this.#openedAt !== undefined && this.#clock.monotonic() - this.#openedAt >= WORKS_AFTER_MS) this.clear();
    return this.#failures;
  }

  get isOpen(): boolean {
    return this.#openedAt !== undefined;
  }

  opened(): void {
    this.#openedAt ??= this.#clock.monotonic();
  }

  closed(): void {
    this.#failures = this.current;
    this.#openedAt = undefined;
  }

  clear(): void {
    this.#failures = undefined;
  }

  add(thrown: unknown): void {
    this.closed();
    const failure = classifyFailure(thrown);
    if (!failure) return;
    const now = this.#clock.monotonic();
    const before = this.#failures;
    if (!before) this.#firstAt = now;
    const isExplained = before?.failure === "conversion" && mayHideConversion(failure);
    const cause = isExplained ? before : { failure, error: messageOf(thrown) };
    this.#failures = { ...cause, failingMs: now - this.#firstAt };
  }
}
