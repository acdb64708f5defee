import { errorTree, fullMessageOf, isRecord } from "../base/index.ts";
import { ApiError, reasonOf } from "./errors.ts";

/** Groups: the status and the reason in the message of an `ApiError`, or the status in that of another client. */
const IN_TEXT = /\(([45]\d\d) ([A-Z][A-Za-z]+)\)(?=:|$)|(?:HTTP-Code: |"kind\\*":\\*"Status\b.*"code\\*":)([45]\d\d)/;

/** Returns the HTTP status in the error of any client, if it has one under a usual name. */
export function statusOf(error: unknown): number | undefined {
  const holders = isRecord(error) ? [error, error["response"]].filter(isRecord) : [];
  return holders
    .flatMap((holder) => [holder["status"], holder["statusCode"], holder["code"]])
    .find((code): code is number => typeof code === "number" && code >= 400 && code < 600);
}

/**
 * Returns what a span may know of an error: its type, and the status and reason if it is an API error or wraps one. Never its text,
 * which can quote a password or any object. `quoted` is an API error whose text it is known to contain.
 */
export function spanError(thrown: unknown, quoted?: ApiError): Error {
  const name = thrown instanceof Error ? thrown.name : typeof thrown;
  const errors = [...errorTree(thrown), quoted];
  const own = errors.find((error) => error instanceof ApiError);
  const status = own ? { code: own.status, reason: own.reason } : otherStatus(errors, fullMessageOf(thrown));
  if (!status) return Object.assign(new Error(name), { name });
  const message = status.code === 0 ? status.reason : `${status.code} ${status.reason}`;
  const error = new ApiError({ status: status.code, reason: status.reason, message });
  return Object.assign(error, { name });
}

function otherStatus(errors: readonly unknown[], text: string): { code: number; reason: string } | undefined {
  const [, ownCode, reason, otherCode] = IN_TEXT.exec(text) ?? [];
  if (reason) return { code: Number(ownCode), reason };
  const code = errors.map(statusOf).find(Boolean) ?? Number(otherCode);
  return code ? { code, reason: reasonOf({}, code) } : undefined;
}
