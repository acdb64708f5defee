/** Compares two strings for `toSorted`, independently of the locale. */
export function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** `1 pod`, `2 pods`, `0 pods`. */
export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Returns the name that differs from `typed` by the fewest typing errors, if there are at most `maxTypos`. */
export function similarName(typed: string, names: readonly string[], maxTypos: number = 2): string | undefined {
  const [nearest] = names
    .map((name) => ({ name, typos: typosBetween(typed, name) }))
    .toSorted((a, b) => a.typos - b.typos);
  return nearest && nearest.typos <= maxTypos ? nearest.name : undefined;
}

/** Number of letters to insert, remove or replace (https://en.wikipedia.org/wiki/Levenshtein_distance). */
function typosBetween(from: string, to: string): number {
  /** At each index: the typos between the part of `from` so far and the first letters of `to`. */
  let typos = Array.from({ length: to.length + 1 }, (_, length) => length);
  for (const letter of from) {
    const before = typos;
    typos = [];
    for (const [end, removed] of before.entries()) {
      const replaced = (before[end - 1] ?? Infinity) + (letter === to[end - 1] ? 0 : 1);
      typos.push(Math.min(removed + 1, (typos[end - 1] ?? Infinity) + 1, replaced));
    }
  }
  return typos.at(-1) ?? 0;
}

/** The source of a pattern for text in the quotes that word processors and chats put in place of straight ones. Captures the text. */
export const CURLY_QUOTED: string = String.raw`[“”„‘’‚«]([^\n]*?)[“”‘’»]`;

const WHOLLY_QUOTED = new RegExp(`^${CURLY_QUOTED}$`);

/** Returns undefined unless one pair of curly quotes encloses the whole text. */
export function inCurlyQuotes(text: string): string | undefined {
  const quoted = WHOLLY_QUOTED.exec(text)?.[1];
  return quoted === undefined || /[“”„‘«»]/.test(quoted) ? undefined : quoted;
}

/** Removes curly quotes and white space around a value in a stored annotation or settings file. */
export function bareValue(text: string): string {
  return (inCurlyQuotes(text.trim()) ?? text).trim();
}
