import type { TimedLine } from "./client-errors.ts";
import type { Change } from "./controller-logs.ts";

/** A program that has seen a change writes about it within this time. */
const REACTION_MS = 10_000;
/** A program may see a change a moment before Stalewatch does. */
export const EARLY_MS = 1_000;
/** Dots and hyphens within a name belong to it. */
const WORD = /\w+(?:[.-]+\w+)*/g;

/** Returns the changes whose object one of the lines names right after the change. */
export function mentionedIn(lines: readonly TimedLine[], changes: readonly Change[]): readonly Change[] {
  const from = lines[0]?.at ?? 0;
  const until = lines.at(-1)?.at ?? 0;
  const near = changes.filter(({ at }) => until >= at - EARLY_MS && from <= at + REACTION_MS);
  if (near.length === 0) return [];
  const byName = Map.groupBy(near, ({ name }) => name);
  const mentioned = new Set<Change>();
  for (const line of lines) {
    const named = (line.text.match(WORD) ?? []).flatMap((word) => byName.get(word) ?? []);
    for (const change of named) {
      if (line.at >= change.at - EARLY_MS && line.at <= change.at + REACTION_MS) mentioned.add(change);
    }
  }
  return [...mentioned];
}
