// Matches races against the patterns with which the user accepts known ones, so that these don't fail the command.
import type { RaceDifference } from "../result.ts";
import type { Fact } from "../play/facts/facts.ts";
import { KINDS } from "../play/facts/kinds.ts";

type Titled = Pick<RaceDifference, "kind" | "title">;

/** Returns the title by which a user can accept a difference, such as `created pods/a-*` or `value spec.replicas deployments.apps`. */
export function factTitle({ kind, resource, name, status, field }: Fact): string {
  const subject = field === undefined ? resource && `${resource}/${name}` : resource;
  return [kind === "remains" ? "remaining" : kind, status, field, subject].filter(Boolean).join(" ");
}

/** Returns the titles that patterns must match to accept a race: those of its actions, or else of its states, which follow and vary more. */
export function titlesToAccept(differences: readonly Titled[]): readonly string[] {
  const actions = differences.filter(({ kind }) => !KINDS[kind].isState);
  return [...new Set((actions.length > 0 ? actions : differences).map(({ title }) => title))];
}

export function isAccepted(differences: readonly Titled[], patterns: readonly string[]): boolean {
  return titlesToAccept(differences).every((title) => patterns.some((pattern) => fitsGlob(title, pattern)));
}

export function unmatchedPatterns(titles: readonly string[], patterns: readonly string[]): readonly string[] {
  return patterns.filter((pattern) => !titles.some((title) => fitsGlob(title, pattern)));
}

/** Returns the pattern that matches only this title. Unescaped, `created pods/web-*` would also accept `created pods/web-db-*`. */
export function exactPattern(title: string): string {
  return title.replaceAll("*", "[*]");
}

/** In a pattern, `*` matches any text, and `[*]` matches an asterisk. */
export function fitsGlob(title: string, pattern: string): boolean {
  const parts = pattern.split(/(?<!\[)\*|\*(?!\])/).map((part) => RegExp.escape(part.replaceAll("[*]", "*")));
  return new RegExp(`^${parts.join(".*")}$`, "s").test(title);
}
