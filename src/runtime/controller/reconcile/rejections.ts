import { fullMessageOf, messageOf, stackOf, withoutQuotedSecret } from "../../base/index.ts";
import { ApiError, type ServerText, serverTextOf } from "../../kube/index.ts";

/** Matches between two words, however often their text was escaped as JSON. */
const BETWEEN_WORDS: string = String.raw`(?:\\[nrt]|\\u[\da-f]{4}|\W)+`;

/**
 * The requests of one reconcile that the API server has rejected. Another client gives the reconcile the API server's own text, which can
 * then reach an error or the log without a sign of where it is from.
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
    return this.#rejections.findLast(({ text }) => startOf(text, message) >= 0)?.error;
  }

  /** Returns a text or an error without what the API server has said about a Secret. Any other value is returned as it is. */
  redact(value: unknown): unknown {
    if (typeof value === "string") return this.#redactText(value);
    if (!(value instanceof Error)) return value;
    const message = fullMessageOf(value);
    const redacted = this.#redactText(message);
    return redacted === message ? value : withMessage(value, redacted);
  }

  #redactText(message: string): string {
    let redacted = message;
    let firstStart = Number.POSITIVE_INFINITY;
    for (const { error, text } of this.#rejections) {
      if (!text.isRedacted) continue;
      if (message.includes(error.message)) return withoutQuotedSecret(message);
      const start = startOf(text, message);
      if (start < 0 || start > firstStart) continue;
      firstStart = start;
      const ownText = message.slice(0, start).replace(/HTTP-Code: .*| "" $/s, "");
      redacted = ownText + error.message;
    }
    return withoutQuotedSecret(redacted);
  }
}

function startOf({ firstWords }: ServerText, message: string): number {
  return message.search(new RegExp(firstWords.join(BETWEEN_WORDS)));
}

/** The copy has no cause and no other fields, which would have the text too. */
function withMessage(error: Error, message: string): Error {
  const { name } = error;
  return Object.assign(new Error(message), { name, stack: `${name}: ${message}\n${stackOf(error)}` });
}
