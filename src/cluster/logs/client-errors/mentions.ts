import type { TimedLine } from "./client-errors.ts";
import type { WaitingChange } from "./controller-logs.ts";

/** A program that has seen a change writes about it within this time. */
const REACTION_MS = 10_000;
/** A program may see a change a moment before Stalewatch does. */
const EARLY_MS = 1_000;
/** A program that has named an object within this time before its change may name it on a timer. */
export const HABIT_MS: number = 2 * 60_000;
/** Dots and hyphens within a name belong to it. */
const WORD = /\w+(?:[.-]+\w+)*/g;
/** Lines of a webhook do not count: the API server calls it for each change, even if the program's watches are dead. */
const OF_WEBHOOK = /admission|webhook|-resource\b|\b(?:defaulting|validating|validate)\b/i;

/** Finds the changes that a controller has seen: its log names the object right after the change, and not in the two minutes before. */
export class Mentions {
  readonly #changes: readonly WaitingChange[];
  readonly #before: Set<WaitingChange> = new Set();
  readonly #after: Set<WaitingChange> = new Set();

  constructor(changes: readonly WaitingChange[]) {
    this.#changes = changes;
  }

  add(lines: readonly TimedLine[]): void {
    const from = lines[0]?.at ?? 0;
    const until = lines.at(-1)?.at ?? 0;
    const near = this.#changes.filter(({ at }) => until >= at - HABIT_MS && from <= at + REACTION_MS);
    if (near.length === 0) return;
    const byName = Map.groupBy(near, ({ name }) => name);
    for (const { at, text } of lines) {
      const named = (text.match(WORD) ?? []).flatMap((word) => byName.get(word) ?? []);
      if (named.length > 0 && !OF_WEBHOOK.test(text)) for (const change of named) this.#note(change, at);
    }
  }

  #note(change: WaitingChange, at: number): void {
    if (at < change.at - HABIT_MS || at > change.at + REACTION_MS) return;
    (at < change.at - EARLY_MS ? this.#before : this.#after).add(change);
  }

  has(change: WaitingChange): boolean {
    return this.#after.has(change) && !this.#before.has(change);
  }
}
