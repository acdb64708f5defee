import { stripVTControlCharacters } from "node:util";

/** The fence of a code block, and the prompts of common shells. No line at the top level of YAML or JSON looks like these. */
const BOUNDARIES: readonly RegExp[] = [
  /^(?:`{3,}|~{3,}) ?[\w-]*$/,
  /^[$%❯➜](?: |$)/,
  // The first line of the prompt of Git Bash, and the end of ssh.
  /^[\w.-]+@[\w.-]+ (?:MINGW|MSYS|UCRT)\w* /,
  /^(?:Shared c|C)onnection to \S+ closed\b/,
  // The commands of a job of GitHub Actions
  /^(?:##)?\[(?:group|endgroup|command)\]/,
  // ann@laptop:~/work$, ann@laptop work %, [root@node ~]#, bash-5.2$
  /^(?:\(\S+\) )?(?:[\w.-]+@[\w.-]+(?::\S*| \S+)?(?: \(\S+\))? ?|\[[\w.-]+@[^\]]+\]|[\w.~/-]+)[$#%](?: |$)/,
  // PS C:\work>, C:\work>
  /^(?:PS(?: [^>]*)?|[A-Z]:\\[^>]*)>/,
  // A command without a prompt, or as `set -x` prints it.
  /^(?:[>+] )?(?:sudo )?(?:kubectl|oc|k|cat) [\w./-]/,
];

/** What kubectl prints to standard error although it succeeds: warnings of the API server, its own log, and the note for an empty list. */
const REMARK = /^(?:Warning: |[IW]\d{4} \d\d:\d\d:\d\d\.\d+ |No resources found\b)/;
/** Jira and Slack put these on the first and the last line of the content. */
const OPENING_FENCE = /^\s*(?:\{(?:code|noformat)(?::[^}]*)?\}|```(?=[\w-]+:|[-{[]))/;
const CLOSING_FENCE = /(?<=\S)(?:\{(?:code|noformat)\}|```)(?=\s*$)/;
/** CI systems and `kubectl logs --timestamps` put the time before each line. */
const TIME_STAMP = /^\[?(?:\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?\]?(?: |(?=\r?\n))/;
const COMMENT = /^(?:#|\/\/ )/;
const DOCUMENT_MARKER = /^---(?:\s|$)/;
/** Of a longer line, only the start is compared. */
const MAX_PROMPT_LENGTH = 512;

/**
 * Removes what surrounds YAML or JSON that was copied from a terminal, a ticket or a chat: escape sequences, time stamps, prompts, warnings, fences and indentation. Lines
 * that are indented further than the first line of the content are never removed, so a script or a message in a value stays whole.
 */
export class PasteFilter {
  /** The indentation of the content. Undefined before its first line. */
  #margin: number | undefined;
  #hasFence = false;

  /** Takes the next line with its "\n", or its start. Returns undefined for a prompt or a fence, after which other content may start. */
  clean(pasted: string): string | undefined {
    const line = withoutEscapes(pasted);
    const unstamped = line.startsWith(" ") ? line : line.replace(TIME_STAMP, "");
    const unclosed = this.#hasFence && !isFence(unstamped) ? unstamped.replace(CLOSING_FENCE, "") : unstamped;
    const isOutside = this.#margin === undefined || !unclosed.startsWith(" ");
    const [opening] = (isOutside && OPENING_FENCE.exec(unclosed)) || [];
    if (opening === undefined) return this.#withoutMargin(unclosed);
    this.#hasFence = true;
    this.#margin = undefined;
    const content = unclosed.slice(opening.length).replace(CLOSING_FENCE, "");
    return content.trim() === "" ? undefined : this.#withoutMargin(content);
  }

  #withoutMargin(pasted: string): string | undefined {
    // Web pages indent with no-break spaces.
    const line = pasted.includes("\u00A0") ? pasted.replace(/^[ \u00A0]+/, ({ length }) => " ".repeat(length)) : pasted;
    if (this.#margin === 0 && line.startsWith(" ")) return line;
    const column = line.search(/\S/);
    if (column < 0) return line.endsWith("\n") ? "\n" : line;
    if (this.#margin !== undefined && column > this.#margin) return line.slice(this.#margin);
    const start = line.slice(column, column + MAX_PROMPT_LENGTH).trimEnd();
    if (COMMENT.test(start) || REMARK.test(start)) return "\n";
    // These dots may shorten an object, which then continues.
    if (start === "...") return line.slice(column);
    const isBoundary = BOUNDARIES.some((pattern) => pattern.test(start));
    this.#hasFence ||= isFence(start);
    this.#margin = isBoundary || DOCUMENT_MARKER.test(start) ? undefined : column;
    return isBoundary ? undefined : line.slice(column);
  }
}

function isFence(line: string): boolean {
  return /^\s*`{3,} ?[\w-]*\s*$/.test(line);
}

/** Colors and other sequences for a terminal. Neither YAML nor JSON may contain their first character. */
export function withoutEscapes(text: string): string {
  return text.includes("\u001B") ? stripVTControlCharacters(text) : text;
}

/** Applies a `PasteFilter` to decoded text. All lines keep their numbers. */
export function withoutPaste(text: string): string {
  const filter = new PasteFilter();
  return text.replaceAll(/[^\n]*\n|[^\n]+/g, (line) => filter.clean(line) ?? "\n");
}
