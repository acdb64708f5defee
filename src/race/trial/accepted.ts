// Decides which races the user knows already.
import type { Race, RaceDifference } from "./answer.ts";
import { COMPARISONS } from "./comparisons.ts";

/** Returns the differences that a pattern must match. States follow from wrong writes, and vary more, so they count only without those. */
export function causesOf({ differences }: Race): readonly RaceDifference[] {
  const deeds = differences.filter(({ kind }) => !COMPARISONS[kind].isState);
  return deeds.length > 0 ? deeds : differences;
}

export function isAccepted(race: Race, patterns: readonly string[]): boolean {
  return causesOf(race).every(({ title }) => patterns.some((pattern) => matches(title, pattern)));
}

export function unmatchedPatterns(races: readonly Race[], patterns: readonly string[]): readonly string[] {
  const titles = races.flatMap(({ differences }) => differences.map(({ title }) => title));
  return patterns.filter((pattern) => !titles.some((title) => matches(title, pattern)));
}

/** In a pattern, `*` matches any text. */
function matches(title: string, pattern: string): boolean {
  const parts = pattern.split("*").map((part) => part.replace(/\W/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`, "s").test(title);
}
