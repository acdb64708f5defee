// Hides credentials in what a container has written. Mask a text before you cut it: no pattern recognizes half of a credential.
import { isRecord } from "../../library/base/index.ts";
import { withoutPasswordLines } from "./password-lines.ts";
import { withoutKeys } from "./pem.ts";
import { withoutSecretData } from "./secret-data.ts";
import { SHAPES } from "./shapes.ts";

const RULES = [withoutKeys, withoutSecretData, ...Object.values(SHAPES), withoutPasswordLines];

/** A much longer match overflows the stack of a pattern. An object in etcd is smaller, but a dump may contain anything. */
const MAX_LENGTH = 2_000_000;

/** Hides what is plainly a credential, and keeps the lines of a text up to `MAX_LENGTH`. A secret that looks like any other word stays. */
export function masked(text: string): string {
  const half = MAX_LENGTH / 2;
  const bounded = text.length > MAX_LENGTH ? `${text.slice(0, half)} ... ${text.slice(-half)}` : text;
  return RULES.reduce((rest, rule) => rule(rest), bounded);
}

/** Events and conditions repeat the output of probes and hooks, and termination messages. `startError` is the runtime's message. */
const MESSAGE_FIELDS: ReadonlySet<string> = new Set(["message", "startError"]);

/** Returns a copy of JSON data in which each message is masked, for a file. */
export function withMaskedMessages<T>(data: T): T {
  if (Array.isArray(data)) return data.map(withMaskedMessages) as T;
  if (!isRecord(data)) return data;
  const fields = Object.entries(data).map(([name, value]) => {
    const isMessage = typeof value === "string" && MESSAGE_FIELDS.has(name);
    return [name, isMessage ? masked(value) : withMaskedMessages(value)];
  });
  return Object.fromEntries(fields) as T;
}
