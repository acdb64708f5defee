// Shortens a failure message for storage, and decides whether two objects fail for the same reason.
//
// "cannot reach db-1 after 3 tries" and "cannot reach db-2 after 5 tries" count as alike, because they differ only in
// words with digits. The same goes for an object's own name and namespace. A message that's too long to keep is
// compared by hashes, so that the part we cut still counts.
import { createHash } from "node:crypto";
import { masked } from "../../formats/mask/index.ts";
import { shortened } from "../findings/index.ts";
import type { Digest } from "./digest.ts";

const MAX_MESSAGE_LENGTH = 200;

interface FailureMessage {
  /** Masked and shortened. */
  readonly text: string;
  /** Set only if `text` was shortened. They represent the whole message in a comparison. */
  readonly hashes?: readonly string[] | undefined;
}

/** Masks and shortens a message. The copy does not keep the whole message in memory. */
export function quotable(message: string): string {
  return structuredClone(shortened(masked(message), MAX_MESSAGE_LENGTH));
}

/**
 * A long message gets one hash without its numbers, and one without the object's name and namespace as well.
 * The second alone would miss equal messages that contain one object's name by chance, such as "database".
 */
export function failureMessage(message: string, object: Digest): FailureMessage {
  const text = quotable(message);
  if (text.length < MAX_MESSAGE_LENGTH) return { text };
  const words = wordsOf(masked(message));
  return { text, hashes: [hashWithout(words, hasDigit), hashWithout(words, (word) => mayVary(word, object))] };
}

/** Whether the messages differ only where each has the name of its object or namespace, or a word with a digit. */
export function failAlike(first: Digest, second: Digest): boolean {
  if (first.failureHashes && second.failureHashes)
    return first.failureHashes.some((hash) => second.failureHashes?.includes(hash));
  if (first.failure === second.failure) return true;
  const words = wordsOf(first.failure ?? "");
  const others = wordsOf(second.failure ?? "");
  if (words.length !== others.length) return false;
  return words.every((word, index) => {
    const other = others[index] ?? "";
    return word === other || (mayVary(word, first) && mayVary(other, second));
  });
}

/** Returns the words and the texts between them. */
function wordsOf(text: string): readonly string[] {
  return text.split(/([\w.-]+)/);
}

function mayVary(word: string, { metadata }: Digest): boolean {
  return word.startsWith(metadata.name) || word === metadata.namespace || hasDigit(word);
}

function hasDigit(word: string): boolean {
  return /\d/.test(word);
}

function hashWithout(words: readonly string[], isLeftOut: (word: string) => boolean): string {
  const kept = words.map((word) => (isLeftOut(word) ? "" : word));
  return createHash("sha256").update(kept.join("")).digest().toString("base64url", 0, 9);
}
