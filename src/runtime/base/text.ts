import { StalewatchError } from "./errors.ts";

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

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Parses a duration in Go syntax, such as "300ms", "1h30m" or "0". Returns milliseconds. Throws `BAD_DURATION`. */
export function parseDuration(text: string): number {
  const trimmed = text.trim();
  if (/^[+-]?0$/.test(trimmed)) return 0;
  const match = /^([+-]?)((?:\d+(?:\.\d+)?(?:ms|s|m|h))+)$/.exec(trimmed);
  if (!match) {
    throw new StalewatchError("BAD_DURATION", `"${text}" is not a duration`, 'write it as "30s", "10m" or "1h30m"');
  }
  let total = 0;
  for (const [, amount, unit] of (match[2] ?? "").matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)) {
    total += Number(amount) * (UNITS[unit ?? ""] ?? Number.NaN);
  }
  return match[1] === "-" ? -total : total;
}

/** Formats milliseconds with at most two units: "350ms", "1.5s", "12m5s", "2d4h". */
export function formatDuration(ms: number): string {
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  if (ms < 10_000 && ms % 1_000 !== 0) return `${Number((ms / 1_000).toFixed(1))}s`;
  const seconds = Math.round(ms / 1_000);
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 3_600) return pair(Math.floor(seconds / 60), "m", seconds % 60, "s");
  const minutes = Math.floor(seconds / 60);
  if (minutes < 1_440) return pair(Math.floor(minutes / 60), "h", minutes % 60, "m");
  return pair(Math.floor(minutes / 1_440), "d", Math.floor((minutes % 1_440) / 60), "h");
}

function pair(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large}${largeUnit}` : `${large}${largeUnit}${small}${smallUnit}`;
}
