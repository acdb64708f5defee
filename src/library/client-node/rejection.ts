import { isRecord, parseJson } from "../base/index.ts";
import type { ForeignWrite } from "../controller/index.ts";
import { type ApiError, keyOf, resourceName, statusError } from "../kube/index.ts";

/** Returns the error for a write of another client that was rejected. `bodies` may contain its Status, parsed or as text. */
export function rejectionOf({ verb, resource, ref }: ForeignWrite, code: number, bodies: readonly unknown[]): ApiError {
  const key = ref.name === undefined ? "" : ` ${keyOf({ ...ref, name: ref.name })}`;
  return statusError(statusIn(code, bodies), {
    verb,
    name: resourceName(resource) + key,
    resource,
    namespace: ref.namespace,
  });
}

/** Returns the Status of a response with this code. */
export function statusIn(code: number, bodies: readonly unknown[]): { code: number; message: string; reason: string } {
  const parsed = bodies.map((body) => (typeof body === "string" ? parseJson(body) : body));
  const { message, reason } = parsed.filter(isRecord).find((body) => typeof body["message"] === "string") ?? {};
  return {
    code,
    message: typeof message === "string" ? message : "",
    reason: typeof reason === "string" && /^[A-Za-z]+$/.test(reason) ? reason : "",
  };
}
