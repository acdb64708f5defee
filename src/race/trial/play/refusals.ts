import type { ExchangeRequest, Json } from "../../../library/base/index.ts";
import { fieldsAt, statusMessage } from "../cluster/api.ts";
import { parsePath, typeName } from "../cluster/paths.ts";

/** A group of the program's failed requests that share a method, subject and status. */
export interface FailedRequest {
  /** The method and the path of the last one. */
  readonly request: string;
  /** What was requested, worded the same in every run: the resource type and subresource, or else the path. */
  readonly subject: string;
  readonly status: number;
  readonly message: string;
  readonly count: number;
  readonly isCreate: boolean;
  /** Whether the API server doesn't serve the path at all, as opposed to not finding an object. */
  readonly isUnserved: boolean;
  /** Whether the request is for the objects of a type, or for its discovery. */
  readonly isForType: boolean;
  /** Whether the trial's proxy has rejected it, and not the API server. */
  readonly isOfProxy: boolean;
}

/** Begins the message of each request that the trial itself refuses. */
export const PROXY_NAME = "stalewatch race";

type RefusedRequest = Pick<ExchangeRequest, "method" | "path" | "headers">;

/** Conflicts, duplicates, expired watches and throttling are part of a healthy run. */
const ORDINARY: ReadonlySet<number> = new Set([409, 410, 429]);

/**
 * Collects the program's failed requests for one run. They explain why it's stuck, or which of its work wasn't tried.
 * For example, 40 rejected attempts to create a Certificate become one entry with a count of 40.
 */
export class FailedRequests {
  readonly #refusals: Map<string, FailedRequest> = new Map();

  /** All failures, the most recent one last. */
  get all(): readonly FailedRequest[] {
    return [...this.#refusals.values()];
  }

  /** Records a failure, unless healthy runs have it too. `response` is the Status, or empty if that is not in JSON. */
  add(request: RefusedRequest, status: number, response: Json): void {
    const path = parsePath(request.path);
    // A program carries on without its Events, and a dry run changes nothing.
    if (ORDINARY.has(status) || path?.resource === "events" || path?.query.has("dryRun")) return;
    const refusal = describeRefusal(request, status, response);
    const key = `${request.method} ${refusal.subject} ${status}`;
    const count = (this.#refusals.get(key)?.count ?? 0) + 1;
    this.#refusals.delete(key);
    this.#refusals.set(key, { ...refusal, count });
  }
}

function describeRefusal(
  { method, path: pathAndQuery, headers }: RefusedRequest,
  status: number,
  response: Json,
): Omit<FailedRequest, "count"> {
  const [plainPath = ""] = pathAndQuery.split("?");
  const path = parsePath(pathAndQuery);
  const isForObjects = path !== undefined && path.subresource === undefined;
  const isApply = headers["content-type"]?.startsWith("application/apply-patch") === true;
  const isMissingObject = fieldsAt(response, "details")["name"] !== undefined || (isForObjects && method === "GET");
  const message = statusMessage({ status, body: response });
  return {
    request: `${method} ${plainPath}`,
    subject: path ? [typeName(path), path.subresource].filter(Boolean).join("/") : plainPath,
    status,
    message,
    isCreate: isForObjects && (method === "POST" || isApply) && !path.resource.endsWith("reviews"),
    isUnserved: status === 404 && !isMissingObject,
    isForType: isForObjects || (!path && /^\/apis?(?:\/|$)/.test(plainPath)),
    isOfProxy: message.startsWith(PROXY_NAME),
  };
}
