import { createHash } from "node:crypto";
import type { RequestListener } from "node:http";
import { BoundedMap, messageOf, oneLine, withTimeout } from "../base/index.ts";
import { defineResource, isForbidden, type KubeObject, type Resource, type Writer } from "../kube/index.ts";
import type { AppEnv } from "./api.ts";
import { createApp, sendError } from "./express.ts";

/** Creates reviews in the API server. */
export type Reviewer = Pick<Writer, "create">;

interface TokenReview extends KubeObject {
  readonly status?: {
    readonly authenticated?: boolean;
    readonly user?: {
      readonly username?: string;
      readonly uid?: string;
      readonly groups?: readonly string[];
      readonly extra?: Readonly<Record<string, readonly string[]>>;
    };
  };
}

interface SubjectAccessReview extends KubeObject {
  readonly status?: { readonly allowed?: boolean };
}

const tokenReviews: Resource<TokenReview> = defineResource<TokenReview>({
  group: "authentication.k8s.io",
  version: "v1",
  kind: "TokenReview",
  resource: "tokenreviews",
  namespaced: false,
});

const subjectAccessReviews: Resource<SubjectAccessReview> = defineResource<SubjectAccessReview>({
  group: "authorization.k8s.io",
  version: "v1",
  kind: "SubjectAccessReview",
  resource: "subjectaccessreviews",
  namespaced: false,
});

/** Types that this process must be allowed to create. */
export const reviewTypes: readonly Resource[] = [tokenReviews, subjectAccessReviews];

/**
 * We always check the permission for this path, never the requested one. By default, `system:discovery` lets every
 * authenticated user get `/api/*`, which would include our API.
 */
const PERMISSION = { verb: "get", path: "/metrics" };

interface Rejection {
  readonly status: 401 | 403 | 503;
  readonly code: "UNAUTHORIZED" | "FORBIDDEN" | "REVIEW_FAILED";
  readonly message: string;
}

interface Decision {
  /** Undefined if the request is allowed. */
  readonly rejection: Rejection | undefined;
  /** Monotonic time. */
  readonly expiresAt: number;
}

/** How long we trust an allowed token, and so how long a revoked permission keeps working. */
const ALLOWED_MS = 60_000;
/** Rejections expire sooner, so that a newly granted permission works quickly. */
const REJECTED_MS = 10_000;
/** Covers both reviews of one token. */
const REVIEW_TIMEOUT_MS = 5_000;
/** Failed reviews are logged at most this often. */
const LOG_INTERVAL_MS = 60_000;
/** How many allowed tokens we cache, and how many rejected ones. */
const MAX_DECISIONS = 100;
/** The most reviews in progress at once. It limits the API server load that clients with random tokens can cause. */
const MAX_REVIEWS = 20;
/** The same limit per IP address, so that one client can't use up all of them. */
const MAX_REVIEWS_OF_CLIENT = 4;

/**
 * The rate limit for the reviewer's client, because anyone with a random token can make us send requests under our own
 * identity.
 */
export const reviewLimits = { qps: 50, burst: 50 };

const UNAUTHENTICATED: Rejection = {
  status: 401,
  code: "UNAUTHORIZED",
  message: "send a valid token for this cluster: Authorization: Bearer TOKEN",
};

/**
 * Decides whether a bearer token's user may read metrics.
 *
 * When Prometheus scrapes with its service account token, we send a TokenReview to learn who that is, and a
 * SubjectAccessReview to check the permission. The decision is cached until it expires or newer ones displace it, and
 * concurrent requests with one token share a review. If the API server can't be asked, we respond with 503 and cache
 * nothing.
 */
export class Authorizer {
  readonly #reviewer: Reviewer;
  readonly #env: AppEnv;
  /** Separate maps, so that rejected tokens cannot displace allowed ones. Keys are hashes of tokens. */
  readonly #allowed: BoundedMap<string, Decision> = new BoundedMap(MAX_DECISIONS);
  readonly #rejected: BoundedMap<string, Decision> = new BoundedMap(MAX_DECISIONS);
  readonly #reviews: Map<string, { readonly client: string; readonly result: Promise<Rejection | undefined> }> =
    new Map();
  #nextLogAt = Number.NEGATIVE_INFINITY;

  constructor(reviewer: Reviewer, env: AppEnv) {
    this.#reviewer = reviewer;
    this.#env = env;
  }

  /** Wraps the handler of a listener: it only gets requests that are allowed. */
  protect(listener: "metrics" | "health" | "status", handler: RequestListener): RequestListener {
    return createApp(listener, this.#env, (app) => {
      // oxlint-disable-next-line oxc/no-async-endpoint-handlers -- Express 5 handles rejections
      app.use(async (request, response) => {
        const rejection = await this.#check(request.headers.authorization, request.socket.remoteAddress);
        if (!rejection) return handler(request, response);
        if (rejection.status === 401) response.setHeader("www-authenticate", "Bearer");
        sendError(response, rejection.status, rejection.code, rejection.message);
      });
    });
  }

  async #check(authorization = "", client = ""): Promise<Rejection | undefined> {
    const token = /^Bearer +(\S+)$/i.exec(authorization)?.[1];
    if (token === undefined) return UNAUTHENTICATED;
    const key = createHash("sha256").update(token).digest("base64");
    const wasAllowed = this.#allowed.get(key);
    const known = wasAllowed ?? this.#rejected.get(key);
    if (known && this.#env.clock.monotonic() < known.expiresAt) return known.rejection;
    const running = this.#reviews.get(key);
    if (running) return running.result;
    // A token that was allowed before is exempt from the limits, so that a flood of new ones can't lock out Prometheus.
    const clientReviews = [...this.#reviews.values()].filter((review) => review.client === client).length;
    const isFull = this.#reviews.size >= MAX_REVIEWS || clientReviews >= MAX_REVIEWS_OF_CLIENT;
    if (!wasAllowed && isFull) return unavailable("too many new tokens, try again");
    const result = this.#review(token, key).finally(() => this.#reviews.delete(key));
    this.#reviews.set(key, { client, result });
    return result;
  }

  async #review(token: string, key: string): Promise<Rejection | undefined> {
    const { clock } = this.#env;
    try {
      const limit = { clock, ms: REVIEW_TIMEOUT_MS, timeoutError };
      const rejection = await withTimeout(limit, (signal) => this.#ask(token, signal));
      const expiresAt = clock.monotonic() + (rejection ? REJECTED_MS : ALLOWED_MS);
      if (rejection) this.#allowed.delete(key);
      (rejection ? this.#rejected : this.#allowed).set(key, { rejection, expiresAt });
      return rejection;
    } catch (error) {
      this.#logFailure(error);
      // Anyone can read this response, so it has no details.
      const why = isForbidden(error)
        ? "this process is not allowed to review tokens"
        : "the API server cannot review the token";
      return unavailable(`${why}: see this process's log`);
    }
  }

  async #ask(token: string, signal: AbortSignal): Promise<Rejection | undefined> {
    const { status: identity } = await this.#reviewer.create(
      tokenReviews,
      { metadata: {}, spec: { token } },
      { signal },
    );
    if (!identity?.authenticated) return UNAUTHENTICATED;
    const { username = "", uid, groups, extra } = identity.user ?? {};
    const spec = { user: username, uid, groups, extra, nonResourceAttributes: PERMISSION };
    const { status: access } = await this.#reviewer.create(subjectAccessReviews, { metadata: {}, spec }, { signal });
    if (access?.allowed) return undefined;
    const rule = `{nonResourceURLs: ["${PERMISSION.path}"], verbs: ["${PERMISSION.verb}"]}`;
    const message = `${oneLine(username)} is not allowed to ${PERMISSION.verb} ${PERMISSION.path}: bind it to a ClusterRole with ${rule}`;
    return { status: 403, code: "FORBIDDEN", message };
  }

  #logFailure(error: unknown): void {
    const now = this.#env.clock.monotonic();
    if (now < this.#nextLogAt) return;
    this.#nextLogAt = now + LOG_INTERVAL_MS;
    this.#env.log.error("Cannot review tokens of HTTP requests", { error: messageOf(error) });
  }
}

function timeoutError(): Error {
  return new Error(`no response within ${REVIEW_TIMEOUT_MS / 1_000}s`);
}

function unavailable(message: string): Rejection {
  return { status: 503, code: "REVIEW_FAILED", message };
}
