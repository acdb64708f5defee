// The result of a trial, as `stalewatch race -o json` prints it.
import type { FactKind } from "./facts.ts";

export interface RaceResult {
  /** What a delay has changed in two runs, and in no run without one. */
  readonly races: readonly Race[];
  readonly delaySeconds: number;
  /** The resource types whose events were delayed, such as `jobs.batch`. */
  readonly delayed: readonly string[];
  /** Types that the program watches, but that had no event to delay. */
  readonly unchanged: readonly string[];
  /** What was not compared, because it differs between runs without a delay. */
  readonly unstable: readonly string[];
  /** What a delay has changed only once. */
  readonly unconfirmed: readonly string[];
  readonly runs: number;
}

export interface Race {
  /** The resource type whose events were delayed. */
  readonly delayed: string;
  readonly differences: readonly RaceDifference[];
  /** What led to the first difference. */
  readonly timeline: readonly RaceMoment[];
  readonly cures: readonly string[];
  /** The last lines of the program, if it has crashed. */
  readonly log: readonly string[];
}

export interface RaceDifference {
  readonly kind: FactKind;
  readonly message: string;
  /** Null if the difference is about the program as a whole. */
  readonly resource: string | null;
  /** A generated name ends in `*`. */
  readonly name: string | null;
  /** How often it was so without a delay, and with it. */
  readonly expected: number;
  readonly actual: number;
}

export interface RaceMoment {
  /** Since the first moment. */
  readonly seconds: number;
  readonly text: string;
}
