// Text from outside, such as names of objects and messages of other processes, may contain anything.
import { stripVTControlCharacters } from "node:util";

/** Control characters, format characters such as marks for the writing direction and zero-width characters, and line separators. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Escapes characters that a terminal obeys or hides, and line breaks. Use it for all text from outside that people read. For JSON, use
 * `terminalJson`.
 */
export function oneLine(text: string): string {
  return text.replace(UNSAFE, (char) => {
    if (char === "\n" || char === "\t") return " ";
    return `\\x${(char.codePointAt(0) ?? 0).toString(16).padStart(2, "0")}`;
  });
}

/** Removes colors and other sequences for a terminal. */
export function withoutEscapes(text: string): string {
  return text.includes("\u001B") ? stripVTControlCharacters(text) : text;
}

/** `JSON.stringify` already escapes the other control characters. Line breaks are between values. */
const UNSAFE_IN_JSON = /[\u007f-\u009f\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Returns JSON for the same data that is safe to print on a terminal. */
export function terminalJson(json: string): string {
  return json.replace(UNSAFE_IN_JSON, (char) => {
    return Array.from({ length: char.length }, (_, at) => {
      return `\\u${char.charCodeAt(at).toString(16).padStart(4, "0")}`;
    }).join("");
  });
}

/** Groups: the host and path of a URL. The user before the host and the query after the path may contain secrets. */
const URLS = /:\/\/(?:[^\s/?#]*@)?([^\s?"'`<>]*)(?:\?[^\s"'`<>]*)?/g;

/** Removes user, password and query from each URL in the text. Use it for all URLs that are logged, shown or exported. */
export function withoutCredentials(text: string): string {
  return text.replace(URLS, "://$1");
}
