import { closestMatch } from "leven";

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
  return closestMatch(typed, names, { maxDistance: maxTypos });
}
