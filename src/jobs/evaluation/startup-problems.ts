import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import { type Finding, OBSERVED } from "../../cluster/findings/index.ts";
import { newestTimeIn } from "./observed-states.ts";

/** A problem seen this soon after the start counts as older. Covers the first lists, and the lookups that checks need. */
const FIRST_SIGHT_MS = 60_000;

/**
 * Remembers the problems without an API timestamp that already existed when the sidecar started.
 *
 * Suppose that you install Stalewatch in a cluster with fifty Jobs that have been stuck for weeks. Their ages count
 * from when we first see them, so the alert rules would treat all fifty as new problems. The metrics therefore date
 * them one second before the start. Entries are never removed, but only problems from the first minute can get one.
 */
export class StartupProblems {
  /** When the sidecar started: Unix time in whole seconds, like the timestamps of the API. */
  readonly startSeconds: number;
  readonly #found: Set<string> = new Set();

  constructor(startMs: number) {
    this.startSeconds = Math.floor(startMs / 1_000);
  }

  /** Remembers such a problem, unless its object has a timestamp after the start. Call this before the finding is published. */
  note(finding: Finding, object: DeepReadonly<KubeObject>, now: number): void {
    if (
      finding.state === "stuck" &&
      this.#isSeenAtStart(finding) &&
      newestTimeIn(object, now) < this.startSeconds * 1_000
    )
      this.#found.add(problemKey(finding));
  }

  /** Whether the finding may be pending only because this process does not know its age. */
  hasLostAge(finding: Finding): boolean {
    return finding.state === "pending" && finding.silencedUntil === undefined && this.#isSeenAtStart(finding);
  }

  #isSeenAtStart({ since, sinceSource }: Finding): boolean {
    const sightMs = Date.parse(since ?? "") - this.startSeconds * 1_000;
    return sinceSource === OBSERVED && sightMs >= 0 && sightMs < FIRST_SIGHT_MS;
  }

  /** Returns the second before the start for a remembered problem, otherwise undefined. */
  sinceSecondsOf(finding: Finding): number | undefined {
    return finding.sinceSource === OBSERVED && this.#found.has(problemKey(finding)) ? this.startSeconds - 1 : undefined;
  }
}

function problemKey({ object, since }: Finding): string {
  return `${object.uid} ${since}`;
}
