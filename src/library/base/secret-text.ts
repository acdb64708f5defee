// Keeps a Secret's values out of error messages.
//
// The API server quotes the whole Secret in some errors, and a webhook or a policy can quote a value in any form. We
// can't recognize values, so we do the opposite: keep the phrases that are known to be safe, and redact everything
// else.
import { SAFE_PHRASE } from "./secret-phrases.ts";

/** The API server names no object if it cannot decode a patch. */
const NO_OBJECT = /^ "" is invalid: /;
const QUOTED_VALUE = /(?<=Invalid value: )"[^"\\]*(?:\\.[^"\\]*)*"/g;
const SEPARATOR = /^[\s:,[\]-]*$/;
const REDACTED = "[redacted]";
/** The free text of a webhook or a policy, in which even a known phrase can hold a value. */
const DENIAL_REASON = /(?<= denied (?:the )?request): .*/s;

/** Returns a text of the API server about a Secret, without anything that could be a value. */
export function redactSecretText(text: string): string {
  // `SAFE_PHRASE` captures, so split() puts the known phrases at the odd indexes.
  const parts = text.replace(NO_OBJECT, "").replace(DENIAL_REASON, "?").replace(QUOTED_VALUE, "?").split(SAFE_PHRASE);
  const kept = parts.map((part, at) => (at % 2 === 1 || SEPARATOR.test(part) ? part : ` ${REDACTED} `));
  return kept.join("").trim();
}

/** Returns what to do about a value that is not base64, or undefined for any other problem of a Secret. */
export function base64Remedy(text: string): string | undefined {
  if (!text.includes("illegal base64 data") || DENIAL_REASON.test(text)) return undefined;
  const data = /\\"data\\":\{(.*?)\},\\"(?:immutable|kind)\\"/.exec(text)?.[1] ?? "";
  const key = /(?:^|",)\\"([\w.-]+)\\":\\"(?!(?:[A-Za-z\d+/=]{4})*\\")/.exec(data)?.[1];
  return `encode ${key ? `data[${key}]` : "each value of data"} in base64, or use stringData`;
}

/** The start of an `ApiException` of client-node, or of a quoted patch. */
const RESPONSE = /HTTP-Code: \d{3}|patch: Invalid value: \\*"/;
/** In a quoted object, a kind with a name after it is only a reference. */
const NAMES_SECRET =
  /kind\\*":\\*"(?:Secret|secrets)\b(?!\\+",\\+"name\\)|Kind=Secret\b|as a Secret\b|map\[(?:data|stringData):/;

/** A policy's denial names the resource type, but a webhook's doesn't. After "Error creating", it's from an Event about a pod. */
const DENIAL =
  /(?<!Error creating: )admission webhook \\*"[\w.-]+\\*" denied the request(?=: )|secrets \\*"[\w.-]*\\*" is forbidden: ValidatingAdmissionPolicy .*? denied request(?=: )/g;
/**
 * The status that our own `ApiError` appends. Such an error knew its resource type, and is already redacted if
 * necessary.
 */
const OWN_STATUS = / \([45]\d\d [A-Za-z][\w-]+\)(?=:|\)|$)/;

/** Whether this is an admission denial, whose reason `withoutQuotedSecret` removes because it can't see the request. */
export function isDenial(text: string): boolean {
  return text.search(DENIAL) >= 0;
}

/**
 * Redacts an API response that another client has quoted in a message, if it's about a Secret, or is a denial that
 * might be.
 */
export function withoutQuotedSecret(text: string): string {
  // A caller without a type checker can pass any value.
  return typeof text === "string" ? withoutDenialReason(withoutSecretResponse(text)) : text;
}

function withoutDenialReason(text: string): string {
  const denials = [...text.matchAll(DENIAL)];
  const foreign = denials.find(({ index }, at) => !OWN_STATUS.test(text.slice(index, denials[at + 1]?.index)));
  return foreign ? `${text.slice(0, foreign.index)}${foreign[0]} ${REDACTED}` : text;
}

function withoutSecretResponse(text: string): string {
  const start = text.search(RESPONSE);
  if (start < 0) return text;
  const response = text.slice(start);
  if (!NAMES_SECRET.test(response)) return text;
  // An `ApiException` has escaped the message twice.
  const message = response.startsWith("HTTP-Code") ? unescaped(unescaped(response)) : response;
  const remedy = base64Remedy(message);
  const redacted = redactSecretText(message);
  return text.slice(0, start) + (remedy ? `${redacted}: ${remedy}` : redacted);
}

function unescaped(text: string): string {
  return text.replaceAll(/\\(["\\])/g, "$1");
}
