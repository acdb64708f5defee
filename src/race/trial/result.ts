// The result of a trial, as `stalewatch race -o json` prints it.
import type { Lateness } from "./delays.ts";

/**
 * `remains`, `status`, `key` and `value` describe the end of a step, and `key` is that of a label or an annotation. `replaced`: the program has
 * overwritten a generated value. `owner-first`: it has let an owner go while one of its children was at work. `endless`: it did not stop writing.
 */
export type FactKind =
  | "created"
  | "deleted"
  | "remains"
  | "status"
  | "owner-first"
  | "crashed"
  | "endless"
  | "replaced"
  | "key"
  | "value";

/**
 * `samples` plays the samples and the script. `competition` increments the samples' generation, and deletes a child and its replacement.
 * `second-life` touches each sample before a late program has seen it, and creates the samples again after their deletion.
 */
export type SceneName = "samples" | "competition" | "second-life";

export interface RaceResult {
  /** What a delay has changed repeatedly, and what the control runs do not explain. */
  readonly races: readonly Race[];
  readonly delaySeconds: number;
  /** The resource types whose events were delayed, such as `jobs.batch`. */
  readonly delayed: readonly string[];
  /** The other kinds of lateness and the further scenarios that were tried. */
  readonly alsoTried: readonly string[];
  /** Types that the program watches, but that had no event to delay. */
  readonly unchanged: readonly string[];
  /** What was not compared, because it differs between runs without a delay. */
  readonly unstable: readonly string[];
  /** What has differed with a delay, but may come from chance or from mere slowness. */
  readonly unconfirmed: readonly string[];
  readonly runs: number;
  /** What the program has done for the samples without a delay, by resource type. */
  readonly exercised: readonly Exercised[];
  /** How far the program has got without a delay, with each sample that is custom or has got a status from it. */
  readonly samples: readonly SampleState[];
  /** The errors that the program repeats, and still logs after its last change in each run without a delay. At most three. */
  readonly lastingErrors: readonly string[];
  /** Whether each sample has failed or has a lasting error, the program has written only their status, and no race is confirmed. */
  readonly provesNothing: boolean;
  /** Which line the samples seem to lack, if the program has created nothing for them. */
  readonly advice?: string;
  /** How long the program had to do no work for a step to end, if it continues after pauses. */
  readonly pauseSeconds?: number;
  /** What the trial has left out, or has not compared. */
  readonly notTried: readonly NotTried[];
  /** Why the trial has broken off or is incomplete, and the last lines of the program. It may have missed other races. */
  readonly unfinished?: { readonly reason: string; readonly log: readonly string[] };
}

/** A sample after the program's work, before the trial deletes it. */
export interface SampleState {
  readonly resource: string;
  readonly name: string;
  /** Its phase and its conditions, such as `phase=Running` and `Ready=False`. Empty if it has neither. */
  readonly status: readonly string[];
  /** What the status says about a failure, or about what is still missing. Empty if it says nothing. */
  readonly message: string;
  /** Whether its status says so in each run without a delay. */
  readonly failed: boolean;
  /** Whether its status says, in each run without a delay, that the work has not been done yet. */
  readonly unfinished: boolean;
  /** Whether a lasting error names it. */
  readonly hasLastingError: boolean;
}

/** How many objects of one type the program has written. */
export interface Exercised {
  readonly resource: string;
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
}

export interface NotTried {
  readonly what: string;
  readonly reason: string;
}

export interface Race {
  /** The resource type whose events were delayed. */
  readonly delayed: string;
  readonly lateness: Lateness;
  readonly scenario: SceneName;
  /** The difference that a user would notice first, with the message of its status. */
  readonly harm: string;
  /** The write that the controller shouldn't have made, and what its cache lacked. Empty if only states differ, or it crashed or never settled. */
  readonly cause: string;
  /** The actions come before the states. */
  readonly differences: readonly RaceDifference[];
  /** What led to that write. */
  readonly timeline: readonly RaceMoment[];
  /** The lines of the log that only the runs with this race have: warnings and errors, and those near the write that is blamed. */
  readonly evidence: readonly string[];
  /** The three most useful of these lines, each as its message, its error and its place in the source. */
  readonly logged: readonly string[];
  readonly cures: readonly string[];
  /** The last lines of the program, if it has crashed. */
  readonly log: readonly string[];
}

export interface RaceDifference {
  readonly kind: FactKind;
  /** The same in each trial, such as `created pods/web-*`. */
  readonly title: string;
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
