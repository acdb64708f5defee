import type { DeepReadonly, KubeObject } from "../../../runtime/kube/index.ts";
import { type Finding, OBSERVED } from "../../findings/index.ts";
import { newestTimeIn } from "./observed-states.ts";

/** Covers the first lists, and the lookups that a check needs before it observes a state. */
const FIRST_SIGHT_MS = 60_000;

/**
 * The problems without an API timestamp that a sidecar finds when it starts. They count from its first sight of them, so the alert rules
 * would take them for newer than the installation.
 */
export class FirstSights {
  /** Unix time in whole seconds, like the timestamps of the API. */
  readonly startSeconds: number;
  readonly #found: Set<string> = new Set();

  constructor(startMs: number) {
    this.startSeconds = Math.floor(startMs / 1_000);
  }

  /** Call this before the finding is published. An object with a timestamp after the start may have broken since. */
  note(finding: Finding, object: DeepReadonly<KubeObject>, now: number): void {
    if (finding.sinceSource !== OBSERVED || finding.state !== "stuck") return;
    const startMs = this.startSeconds * 1_000;
    const sightMs = Date.parse(finding.since ?? "") - startMs;
    if (sightMs >= 0 && sightMs < FIRST_SIGHT_MS && newestTimeIn(object, now) < startMs) this.#found.add(idOf(finding));
  }

  /** Returns the second before the start for such a problem, otherwise undefined. */
  sinceSecondsOf(finding: Finding): number | undefined {
    return finding.sinceSource === OBSERVED && this.#found.has(idOf(finding)) ? this.startSeconds - 1 : undefined;
  }
}

function idOf({ object, since }: Finding): string {
  return `${object.uid} ${since}`;
}
