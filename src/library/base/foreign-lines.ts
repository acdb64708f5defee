// Names the cause if YAML or JSON was copied from a terminal, a ticket or a chat, and has picked up something on the way.
//
// A parser would blame the next line, or not fail at all: to YAML, a key that is indented with no-break spaces is just
// another top-level key. Nothing is repaired here.

/** Except for those with control characters, the patterns match only in the first column, which no text within a value starts in. */
const FOREIGN_LINES: readonly (readonly [pattern: RegExp, problem: string, remedy: string])[] = [
  // oxlint-disable-next-line no-control-regex -- in UTF-16, every other byte of ASCII text is zero
  [/\0[^\0]\0|^\0\n?$/, "is in UTF-16 without a byte order mark", "save the whole file as UTF-8"],
  // oxlint-disable-next-line no-control-regex -- the start of an escape sequence
  [/\u001B\[/, "has terminal colors", "write the output to a file instead of copying it"],
  [/^(?:`{3}|~{3}|\{(?:code|noformat)\b)/, "is a code fence", "remove it"],
  [
    /^(?:[$%❯➜](?:\s|$)|PS [^>]{1,260}>|(?:\(\S+\) )?\[?[\w.-]{1,64}@[\w.-]{1,253}(?::\S| )[^$#%]{0,260}[$#%]|(?:kubectl|oc) \w)/,
    "is a shell prompt or a command",
    "remove it",
  ],
  [/^\[?(?:\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d\S* /, "starts with a log's timestamp", "remove it from each line"],
  [/^(?:- ?|[\w-]+:)?\u00A0/, "has no-break spaces, as text from a web page does", "replace them with spaces"],
];

/** `problem` continues a sentence that starts with a file and a line. It quotes nothing, because the line may have a token. */
export interface ForeignLine {
  readonly problem: string;
  readonly remedy: string;
}

/** Returns undefined for a line that may be part of YAML or JSON. */
export function foreignLine(line: string): ForeignLine | undefined {
  const [, problem, remedy = ""] = FOREIGN_LINES.find(([pattern]) => pattern.test(line)) ?? [];
  return problem === undefined ? undefined : { problem, remedy };
}

/** `line` counts from 1. */
export function firstForeignLine(text: string): (ForeignLine & { readonly line: number }) | undefined {
  let line = 0;
  for (const [content] of text.matchAll(/^.*$/gm)) {
    line += 1;
    const foreign = foreignLine(content);
    if (foreign) return { ...foreign, line };
  }
  return undefined;
}
