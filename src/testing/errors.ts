import type { FieldCause } from "./causes.ts";
import type { ServedResource } from "./storage/served-resource.ts";

/** The Status object of API responses (https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/status/). */
export interface ApiStatus {
  readonly metadata: { readonly continue?: string };
  readonly status: "Success" | "Failure";
  readonly message?: string;
  readonly reason?: string;
  readonly details?: StatusDetails;
  readonly code?: number;
}

export interface StatusDetails {
  name?: string;
  group?: string;
  kind?: string;
  uid?: string;
  causes?: readonly { reason: string; message: string; field?: string }[];
  retryAfterSeconds?: number;
}

/** An error response: an HTTP status and a Status object with the messages of kube-apiserver. */
export class StatusError extends Error {
  override readonly name: string = "StatusError";
  readonly status: ApiStatus;

  constructor(code: number, reason: string, message: string, details?: StatusDetails, listContinue?: string) {
    super(message);
    this.status = {
      metadata: listContinue === undefined ? {} : { continue: listContinue },
      status: "Failure",
      message,
      ...(reason !== "" && { reason }),
      ...(details && { details }),
      code,
    };
  }

  get code(): number {
    return this.status.code ?? 500;
  }
}

/** Returns `Job.batch`, as validation errors name a type. */
function qualifiedKind(resource: ServedResource): string {
  return resource.group === "" ? resource.kind : `${resource.kind}.${resource.group}`;
}

const group = (resource: ServedResource): { group?: string } =>
  resource.group === "" ? {} : { group: resource.group };

export function detailsOf(resource: ServedResource, name: string): StatusDetails {
  return { name, ...group(resource), kind: resource.plural };
}

export function badRequest(message: string): StatusError {
  return new StatusError(400, "BadRequest", message);
}

export function namespaceMismatch(): StatusError {
  return badRequest("the namespace of the provided object does not match the namespace sent on the request");
}

export function notFound(resource: ServedResource, name: string): StatusError {
  return new StatusError(404, "NotFound", `${resource.id} "${name}" not found`, detailsOf(resource, name));
}

export function noSuchResource(): StatusError {
  return new StatusError(404, "NotFound", "the server could not find the requested resource", {});
}

export function methodNotAllowed(): StatusError {
  const message = "the server does not allow this method on the requested resource";
  return new StatusError(405, "MethodNotAllowed", message, {});
}

export function alreadyExists(resource: ServedResource, name: string): StatusError {
  return new StatusError(409, "AlreadyExists", `${resource.id} "${name}" already exists`, detailsOf(resource, name));
}

export function conflict(resource: ServedResource, name: string, why: string): StatusError {
  const message = `Operation cannot be fulfilled on ${resource.id} "${name}": ${why}`;
  return new StatusError(409, "Conflict", message, detailsOf(resource, name));
}

export function preconditionFailed(resource: ServedResource, name: string, why: string): StatusError {
  const message = `Operation cannot be fulfilled on ${qualifiedKind(resource)} "${name}": ${why}`;
  return new StatusError(409, "Conflict", message, { name, ...group(resource), kind: resource.kind });
}

export function invalid(resource: ServedResource, name: string, causes: readonly FieldCause[]): StatusError {
  const details = { ...(name !== "" && { name }), ...group(resource), kind: resource.kind, causes };
  return new StatusError(422, "Invalid", `${qualifiedKind(resource)} "${name}" is invalid: ${joined(causes)}`, details);
}

/** Rejects the options of a list, watch, delete or patch request. */
export function invalidOptions(kind: string, causes: readonly FieldCause[]): StatusError {
  const message = `${kind}.meta.k8s.io "" is invalid: ${joined(causes)}`;
  return new StatusError(422, "Invalid", message, { group: "meta.k8s.io", kind, causes });
}

function joined(causes: readonly FieldCause[]): string {
  const lines = causes.map((cause) => `${cause.field}: ${cause.message}`);
  return lines.length === 1 ? (lines[0] ?? "") : `[${lines.join(", ")}]`;
}

export function expired(message: string, listContinue?: string): StatusError {
  return new StatusError(410, "Expired", message, undefined, listContinue);
}

export function tooLargeVersion(asked: string, current: string): StatusError {
  return new StatusError(504, "Timeout", `Timeout: Too large resource version: ${asked}, current: ${current}`, {
    causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version" }],
    retryAfterSeconds: 1,
  });
}

export function unsupportedMediaType(message: string): StatusError {
  return new StatusError(415, "UnsupportedMediaType", message);
}

export function unknownFormat(offered: string): StatusError {
  const problem = "the body of the request was in an unknown format";
  return unsupportedMediaType(`${problem} - accepted media types include: ${offered}`);
}

/** Has the code of a Node socket error, so that clients handle the in-process transport like a real one. */
function connectionError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

export function connectionReset(): Error {
  return connectionError("ECONNRESET", "read ECONNRESET");
}

export function connectionRefused(): Error {
  return connectionError("ECONNREFUSED", "connect ECONNREFUSED (embedded API server)");
}

export function idleTimeout(waitedMs: number): Error {
  return connectionError("ETIMEDOUT", `no data received for ${waitedMs} ms`);
}
