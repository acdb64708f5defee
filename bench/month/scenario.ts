// The format of a month. A scenario file is a module, in TypeScript or JavaScript, whose default export has one function for each namespace.
// It needs no imports, because each function gets its tools as an argument:
//
//   export default {
//     shop({ cronJob, incident, random, HOUR, DAY }) {
//       const isBroken = incident("sync", 9 * DAY, 9 * DAY + 2 * HOUR);
//       cronJob({ name: "sync", minutes: 5 }, () => ({ tries: [!isBroken() && random() > 0.02] }));
//     },
//   };
//
// Times are milliseconds since the start of the month, which is at midnight UTC. Stalewatch sees only the objects, never `work`.
import type { ObjectMeta } from "../../src/library/kube/index.ts";

export const MINUTE = 60_000;
export const HOUR: number = 60 * MINUTE;
export const DAY: number = 24 * HOUR;

export type Scenario = Readonly<Record<string, (tools: Tools) => void>>;

export type Owner = NonNullable<ObjectMeta["ownerReferences"]>;

/** How a Job's pods behave. */
export interface Attempts {
  /** How each pod ends: true for a success, false for exit code 1, or "spot" if its node shuts down. Missing ones fail. */
  readonly tries: readonly (boolean | "spot")[];
  /** Defaults to 0. */
  readonly backoffLimit?: number;
  /** How long each pod runs. Defaults to a minute. */
  readonly ms?: number;
  /** How long each pod waits for a node. Defaults to 0. */
  readonly waitMs?: number;
  /** How long each pod's init container runs, instead of a wait for a node. */
  readonly initMs?: number;
}

export interface JobSettings
  extends Attempts, Partial<Pick<ObjectMeta, "name" | "generateName" | "labels" | "annotations">> {
  /** Which Jobs of the namespace really do the same work. Only the scoring reads it. Defaults to "". */
  readonly work?: string;
  readonly owner?: Owner;
  /** The container's environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  readonly image?: string;
  /** Other fields of the pod's spec, such as `nodeSelector` or `volumes`. */
  readonly pod?: object;
  /** `ttlSecondsAfterFinished`. */
  readonly ttl?: number;
}

export interface CronJobSettings extends Pick<JobSettings, "ttl"> {
  /** Also the `work` of its runs. */
  readonly name: string;
  /** The interval, which must divide an hour, or be whole hours that divide a day. */
  readonly minutes: number;
  /** Sets `concurrencyPolicy: Forbid`. */
  readonly forbidsOverlap?: boolean;
}

export interface Run {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly work: string;
  readonly created: number;
  ended?: number;
  ok?: boolean;
  deleted?: number;
}

/** A fault that lasts, and must notify. */
export interface Incident {
  readonly namespace: string;
  readonly work: string;
  readonly from: number;
  readonly until: number;
  /** How soon after the end of its first failed run it must notify. */
  readonly limitMs: number;
}

/** Returns a number from 0 to 1. Each namespace has its own seeded sequence. */
export interface Random {
  (): number;
  between(low: number, high: number): number;
  word(length: number, letters: string): string;
  hex(length: number): string;
  uuid(): string;
}

export interface Tools {
  readonly MINUTE: number;
  readonly HOUR: number;
  readonly DAY: number;
  /** The end of the month. */
  readonly END: number;
  readonly random: Random;
  readonly now: () => number;
  /** The wall time in milliseconds since 1970, for names with a timestamp. */
  readonly epochMs: () => number;
  readonly at: (time: number, act: () => void) => void;
  readonly after: (ms: number, act: () => void) => void;
  readonly every: (intervalMs: number, firstTime: number, act: () => void) => void;
  /** Calls `act` at `count` random times from 08:00 to 18:00, on five days out of seven. */
  readonly inOfficeHours: (count: number, act: () => void) => void;
  /** Creates a Job, and calls `done` when it has finished. A name must be free, so remove the earlier Job that has it. */
  readonly job: (settings: JobSettings, done?: (run: Run) => void) => Run;
  /** Deletes a Job, unless it's gone already. */
  readonly remove: (run: Run) => void;
  /** Returns a function to call with each finished run. It deletes all but the newest ones, as a history limit does. */
  readonly history: (succeeded: number, failed?: number) => (run: Run) => void;
  /** Creates a CronJob with the default history limits. `plan` is called for each run. */
  readonly cronJob: (settings: CronJobSettings, plan: () => JobSettings) => void;
  /** Creates a custom resource that can own Jobs. */
  readonly owner: (group: string, kind: string, name: string) => Owner;
  /** Declares an incident for the scoring, and returns a function that says whether it's under way. The scenario must fail the runs. The limit defaults to 35 minutes. */
  readonly incident: (work: string, from: number, until: number, limitMs?: number) => () => boolean;
}
