import { fullMessageOf, isRecord, messageOf, stackOf, withoutQuotedSecret } from "../../base/index.ts";
import { ApiError, type ServerText, serverTextOf } from "../../kube/index.ts";

/** How deep we look into a log field. It needs a limit, because the field may contain a cycle. */
const MAX_DEPTH = 4;

/** Matches between two words, however often their text was escaped as JSON. */
const BETWEEN_WORDS: string = String.raw`(?:\\[nrt]|\\u[\da-f]{4}|\W)+`;

/**
 * Remembers the requests of one reconcile that the API server rejected, so that their text can be recognized later.
 *
 * Suppose that a reconcile writes a Secret through its own client, and the API server's rejection quotes a value. The
 * reconcile may then log that text, or wrap it in an error, with no sign of where it came from. We search for the
 * rejection's first words, and replace everything from there on with our own redacted message.
 */
export class Rejections {
  readonly #rejections: { readonly error: ApiError; readonly text: ServerText }[] = [];

  add(error: unknown): void {
    if (!(error instanceof ApiError)) return;
    const text = serverTextOf(error);
    if (text) this.#rejections.push({ error, text });
  }

  /** Returns the last rejection whose text is in an error. */
  quotedBy(thrown: unknown): ApiError | undefined {
    const message = messageOf(thrown);
    return this.#rejections.findLast(({ text }) => findQuote(text, message) >= 0)?.error;
  }

  /** Returns a text, an error or data without what the API server has said about a Secret. Copies only what it changes. */
  redact(value: unknown, depth: number = 0): unknown {
    if (typeof value === "string") return this.#redactText(value);
    const fields = this.#redactedFields(value, depth);
    if (value instanceof Error) {
      const message = fullMessageOf(value);
      const redacted = this.#redactText(message);
      return redacted === message && !fields ? value : withMessage(value, redacted);
    }
    return fields ? Object.assign(Array.isArray(value) ? [] : {}, value, fields) : value;
  }

  /** Returns the fields that change, such as the message of a parsed Status, or undefined if none does. */
  #redactedFields(value: unknown, depth: number): object | undefined {
    if (depth >= MAX_DEPTH) return undefined;
    if (!(isRecord(value) || Array.isArray(value)) || ArrayBuffer.isView(value)) return undefined;
    if (value instanceof ApiError) return undefined;
    const changed = Object.entries(Object.getOwnPropertyDescriptors(value)).flatMap(([name, field]) => {
      const redacted = this.redact(field.value, depth + 1);
      return Object.is(redacted, field.value) ? [] : [[name, redacted] as const];
    });
    if (changed.length === 0) return undefined;
    const fields = Object.fromEntries(changed);
    // The causes in a Status repeat parts of its message, without the words by which we recognize it.
    return "message" in fields && "details" in value ? { ...fields, details: "[redacted]" } : fields;
  }

  #redactText(message: string): string {
    let redacted = message;
    let firstStart = Number.POSITIVE_INFINITY;
    const replaced = this.#rejections.filter(({ text }) => text.mustBeReplaced);
    // A redacted message can start with the same words as the text that it replaces.
    let foreign = message;
    for (const { error } of replaced) foreign = foreign.replaceAll(error.message, "_".repeat(error.message.length));
    for (const { error, text } of replaced) {
      const start = findQuote(text, foreign);
      if (start < 0 || start > firstStart) continue;
      firstStart = start;
      const ownText = message.slice(0, start).replace(/HTTP-Code: .*| "" $/s, "");
      redacted = ownText + error.message;
    }
    return withoutQuotedSecret(redacted);
  }
}

function findQuote({ firstWords }: ServerText, message: string): number {
  return message.search(new RegExp(firstWords.join(BETWEEN_WORDS)));
}

/** The copy has no cause and no other fields, which would have the text too. */
function withMessage(error: Error, message: string): Error {
  const { name } = error;
  return Object.assign(new Error(message), { name, stack: `${name}: ${message}\n${stackOf(error)}` });
}
