import {
  base64Remedy,
  isAbort,
  isDenial,
  messageOf,
  oneLine,
  redactSecretText,
  StalewatchError,
} from "../base/index.ts";
import { admissionRemedy } from "./forbidden.ts";
import { ruleToAdd } from "./permissions.ts";
import { rbacNameOf, type Resource } from "./resource.ts";
import { TransportFailure } from "./transport/failure.ts";

export interface ApiErrorOptions {
  /** HTTP status, or 0 without a usable response. */
  status: number;
  /** Reason of the Status object, such as `NotFound` or `Conflict`. Without a Status, one of Stalewatch's own reasons. */
  reason: string;
  message: string;
  remedy?: string;
  retryAfterMs?: number | undefined;
  /** `jobs.v1.batch`, with the key of the object if the request was about one. */
  resource?: string;
  cause?: unknown;
}

/**
 * A request that the API server rejected or did not respond to. The message never contains headers or tokens, or a value of a Secret. `code` is `API_` plus the
 * reason in capitals (docs/reference/errors.md).
 */
export class ApiError extends StalewatchError {
  override readonly name: string = "ApiError";
  readonly status: number;
  readonly reason: string;
  /** Delay that the API server asked for. */
  readonly retryAfterMs: number | undefined;
  readonly resource: string | undefined;

  constructor(options: ApiErrorOptions) {
    super(codeOf(options.reason), options.message, options.remedy, { cause: options.cause });
    this.status = options.status;
    this.reason = options.reason;
    this.retryAfterMs = options.retryAfterMs;
    this.resource = options.resource;
  }
}

function codeOf(reason: string): string {
  return `API_${reason.replace(/(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase()}`;
}

const hasReason =
  (status: number, ...reasons: string[]) =>
  (thrown: unknown): thrown is ApiError =>
    thrown instanceof ApiError &&
    (reasons.includes(thrown.reason) || (thrown.reason === "" && thrown.status === status));

/** The object does not exist. After a list or watch: the API server does not serve the resource type. */
export const isNotFound: (thrown: unknown) => thrown is ApiError = hasReason(404, "NotFound");
export const isAlreadyExists: (thrown: unknown) => thrown is ApiError = hasReason(409, "AlreadyExists");
/** The object changed after it was read, or a precondition failed. False for `API_FIELD_MANAGER_CONFLICT`, which a retry does not fix. */
export const isConflict: (thrown: unknown) => thrown is ApiError = hasReason(409, "Conflict");
/** The API server no longer has the requested resourceVersion. List again. */
export const isExpired: (thrown: unknown) => thrown is ApiError = hasReason(410, "Expired", "Gone");
export const isForbidden: (thrown: unknown) => thrown is ApiError = hasReason(403, "Forbidden");
export const isUnauthorized: (thrown: unknown) => thrown is ApiError = hasReason(401, "Unauthorized");
export const isInvalid: (thrown: unknown) => thrown is ApiError = hasReason(422, "Invalid");
export const isTooManyRequests: (thrown: unknown) => thrown is ApiError = hasReason(429, "TooManyRequests");
/** The API server has not reached the requested resourceVersion yet. */
export const isVersionTooLarge: (thrown: unknown) => thrown is ApiError = hasReason(504, "ResourceVersionTooLarge");
/** The request failed before the API server could respond, because there was no token or no acceptable client certificate. */
export function lacksCredentials(thrown: unknown): boolean {
  return thrown instanceof ApiError && ["CredentialsUnavailable", "TlsClientCertificate"].includes(thrown.reason);
}
/** The same request may succeed later: there was no response, or its status was 429 or 5xx. */
export function isTransient(thrown: unknown): thrown is ApiError {
  return thrown instanceof ApiError && (thrown.status === 0 || thrown.status === 429 || thrown.status >= 500);
}

/** The API server won't answer this request, although it may answer a similar one: it's forbidden, invalid or unsupported. */
export function isRefused(thrown: unknown): boolean {
  return thrown instanceof ApiError && [400, 403, 404, 405, 406, 422].includes(thrown.status);
}

/** The request that an error is about. */
export interface Subject {
  /** The verb as RBAC names it: `list`, `watch`, `get`, `create`... */
  readonly verb: string;
  /** `jobs.v1.batch`, `jobs.v1.batch shop/a`, or a path. */
  readonly name: string;
  /** Undefined for a path. */
  readonly resource?: Resource;
  /** Set for a write of the status, which needs its own permission. */
  readonly subresource?: string | undefined;
  readonly namespace?: string | undefined;
}

/** The message and remedy of errors that start with their request, without that start. */
const details: WeakMap<object, string> = new WeakMap();

function errorAbout({ verb, name }: Subject, options: Omit<ApiErrorOptions, "resource">): ApiError {
  const { message, remedy } = options;
  const error = new ApiError({ ...options, message: `${verb} ${name}: ${message}`, resource: name });
  details.set(error, remedy ? `${message}: ${remedy}` : message);
  return error;
}

/** Like `messageOf`, for a caller that names the request itself. */
export function whyFailed(thrown: unknown): string {
  if (!(thrown instanceof ApiError)) return messageOf(thrown);
  return messageOf(new Error(details.get(thrown) ?? thrown.message, { cause: thrown.cause }));
}

/** The fields of a metav1.Status that errors use. */
export interface Status {
  message?: string;
  reason?: string;
  code?: number;
  details?: StatusDetails;
}

export interface StatusDetails {
  causes?: { reason?: string }[];
  retryAfterSeconds?: number;
}

/** Reasons by HTTP status, for responses without a reason. */
const REASONS: Readonly<Record<number, string>> = {
  400: "BadRequest",
  401: "Unauthorized",
  403: "Forbidden",
  404: "NotFound",
  405: "MethodNotAllowed",
  406: "NotAcceptable",
  409: "Conflict",
  410: "Gone",
  413: "RequestEntityTooLarge",
  415: "UnsupportedMediaType",
  422: "Invalid",
  429: "TooManyRequests",
  500: "InternalError",
  503: "ServiceUnavailable",
  504: "Timeout",
};

const MAX_MESSAGE_LENGTH = 600;
/** The status is 500, although the API server works. */
const FAILED_WEBHOOK = /failed calling webhook |conversion webhook /;

/** Enough of the API server's text to recognize it in another error. */
export interface ServerText {
  readonly firstWords: readonly string[];
  /** Whether only the message of the `ApiError` may be shown: it omits a Secret's values, or proves that a denial is about another type. */
  readonly mustBeReplaced: boolean;
}

const FIRST_WORDS = 5;
const serverTexts: WeakMap<ApiError, ServerText> = new WeakMap();

export function serverTextOf(error: ApiError): ServerText | undefined {
  return serverTexts.get(error);
}

/** Whether an error or a warning about this request can quote a Secret. Validation and admission control do not see reads. */
export function writesSecret({ verb, resource }: Subject): boolean {
  return resource?.group === "" && resource.resource === "secrets" && !["get", "list", "watch"].includes(verb);
}

/** Converts the Status in a response or in an ERROR event into an error. */
export function statusError(
  status: Status,
  subject: Subject,
  response: { code?: number; retryAfterMs?: number | undefined } = {},
): ApiError {
  const code = status.code ?? response.code ?? 500;
  const reason = reasonOf(status, code);
  const seconds = status.details?.retryAfterSeconds;
  const said = status.message ?? "";
  const kept = writesSecret(subject) ? redactSecretText(said) : said;
  const text = oneLine(kept || reason).slice(0, MAX_MESSAGE_LENGTH);
  const error = errorAbout(subject, {
    status: code,
    reason,
    message: `${text} (${code} ${reason})`,
    remedy: remedyInText(said, code, subject) ?? remedyFor(reason, subject),
    retryAfterMs: seconds ? seconds * 1_000 : response.retryAfterMs,
  });
  const firstWords = said.slice(0, MAX_MESSAGE_LENGTH).match(/\w+/g)?.slice(0, FIRST_WORDS);
  if (firstWords) serverTexts.set(error, { firstWords, mustBeReplaced: writesSecret(subject) || isDenial(said) });
  return error;
}

/** Mistakes in a request for which the status suggests the wrong remedy, or a vague one. The API server rejects most with 500. */
const MISTAKES: readonly (readonly [start: string, remedy: string])[] = [
  ["failed to create typed patch object", "fix the fields listed in the message"],
  ["resourceVersion should not be set", "remove metadata.resourceVersion from the object"],
  ["strconv.ParseUint: ", "use a metadata.resourceVersion that the API server has returned"],
  ["the namespace of the provided object", "remove metadata.namespace, or set it to the namespace of the request"],
  ["metadata.managedFields must be nil", "remove metadata.managedFields from the object"],
];

function remedyInText(text: string, code: number, subject: Subject): string | undefined {
  if (code === 403) return admissionRemedy(subject.verb, text);
  if (code >= 500 && FAILED_WEBHOOK.test(text)) return "fix that webhook";
  const mistake = MISTAKES.find(([start]) => text.startsWith(start));
  if (mistake) return mistake[1];
  return writesSecret(subject) ? base64Remedy(text) : undefined;
}

export function reasonOf(status: Status, code: number): string {
  const causes = status.details?.causes?.map(({ reason }) => reason) ?? [];
  if (causes.includes("ResourceVersionTooLarge")) return "ResourceVersionTooLarge";
  if (causes.includes("FieldManagerConflict")) return "FieldManagerConflict";
  return status.reason || (REASONS[code] ?? "Unknown");
}

function remedyFor(reason: string, { verb, name, resource, subresource, namespace }: Subject): string {
  const isRead = verb === "list" || verb === "watch";
  switch (reason) {
    case "Forbidden":
      if (!resource) return `allow "${verb}" on this path in a ClusterRole`;
      // A cache needs both verbs.
      return ruleToAdd({
        group: resource.group,
        resource: subresource ? `${resource.resource}/${subresource}` : rbacNameOf(resource),
        verbs: isRead ? ["list", "watch"] : [verb],
        namespace,
      });
    case "Unauthorized":
      return "renew the token or client certificate of this user";
    case "NotFound":
      return isRead ? `check that the API server serves ${name}` : "check the name and the namespace";
    case "Conflict":
      return "read the object again and repeat the change";
    case "FieldManagerConflict":
      return "omit these fields, or take them from their managers with { force: true }";
    case "Expired":
    case "Gone":
      return "list again without a resourceVersion";
    default:
      return REMEDIES[reason] ?? "";
  }
}

const CHECK_SERVER = "check the logs of the API server and of etcd";

/** The remedies that are the same for each request. */
const REMEDIES: Readonly<Record<string, string>> = {
  AlreadyExists: "patch the existing object, or use generateName",
  BadRequest: "correct the request",
  Invalid: "fix the fields listed in the message",
  MethodNotAllowed: "use a verb that this resource supports",
  NotAcceptable: "check that the address points to an API server",
  UnsupportedMediaType: "for a custom resource, use a merge patch or a JSON patch",
  RequestEntityTooLarge: "split the object",
  TooManyRequests: "send fewer requests, or raise the priority level of this user",
  Timeout: "check the load on the API server",
  ResourceVersionTooLarge: "try again, because this replica of the API server is behind",
  InternalError: CHECK_SERVER,
  ServiceUnavailable: CHECK_SERVER,
  Unknown: "check any proxy between this process and the API server",
};

/** The error for a 2xx response with unusable content. */
export function invalidResponse(subject: Subject, what: string, remedy = ""): ApiError {
  return errorAbout(subject, { status: 0, reason: "InvalidResponse", message: `invalid response: ${what}`, remedy });
}

/** Converts the failure of a request or of its response body into an `ApiError`. Returns the signal's reason after an abort. */
export function requestError(thrown: unknown, subject: Subject, signal: AbortSignal | undefined): unknown {
  if (thrown instanceof StalewatchError) return thrown;
  if (isAbort(thrown, signal)) return signal?.reason ?? thrown;
  const failure = thrown instanceof TransportFailure ? thrown : undefined;
  return errorAbout(subject, {
    status: 0,
    reason: failure?.reason ?? "Unreachable",
    message: messageOf(failure?.message ?? thrown),
    remedy: failure?.remedy ?? "check that the API server is running and reachable",
    cause: thrown,
  });
}

/** Returns the result of a call, or undefined if the API server responds with NotFound. */
export async function ignoreNotFound<R>(call: () => Promise<R>): Promise<R | undefined> {
  try {
    return await call();
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}
