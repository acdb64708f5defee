// Matches races against the patterns with which the user accepts known ones, so that these do not fail the command.
import type { Race, RaceDifference } from "../result.ts";
import { KINDS } from "../play/facts/kinds.ts";

/** Returns the differences that patterns must match to accept a race: its actions, or else its states, which follow and vary more. */
export function causesOf({ differences }: Race): readonly RaceDifference[] {
  const actions = differences.filter(({ kind }) => !KINDS[kind].isState);
  return actions.length > 0 ? actions : differences;
}

export function isAccepted(race: Race, patterns: readonly string[]): boolean {
  return causesOf(race).every(({ title }) => patterns.some((pattern) => fitsGlob(title, pattern)));
}

export function unmatchedPatterns(titles: readonly string[], patterns: readonly string[]): readonly string[] {
  return patterns.filter((pattern) => !titles.some((title) => fitsGlob(title, pattern)));
}

/** In a pattern, `*` matches any text. */
export function fitsGlob(title: string, pattern: string): boolean {
  const parts = pattern.split("*").map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join(".*")}$`, "s").test(title);
}
