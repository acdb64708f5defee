// The ways in which a trial makes a cluster slow. Each is something that a real cluster can do, and none loses or reorders an event.
import { formatDuration } from "../../library/base/index.ts";

export const LATENESSES = ["late", "together", "answers"] as const;

/** `late`: each event comes late. `together`: events are held and delivered together. `answers`: the response to a write comes after its event. */
export type Lateness = (typeof LATENESSES)[number];

/** `together` hasn't found a bug in a real program that the other kinds missed, so the user has to ask for it. */
export const DEFAULT_LATENESSES: readonly Lateness[] = ["late", "answers"];

/** One kind of lateness for one resource type. */
export interface Delay {
  readonly lateness: Lateness;
  /** Such as `jobs.batch`. */
  readonly resource: string;
  readonly ms: number;
}

interface Perturbation {
  readonly describe: (resource: string, duration: string) => string;
  /** Called once per watch. Returns a function that gives the delivery time of an event that arrives `now`. */
  readonly scheduleEvents?: (ms: number) => (now: number) => number;
  readonly delaysResponses?: true;
}

export const PERTURBATIONS: Readonly<Record<AppliedDelay["lateness"], Perturbation>> = {
  late: {
    describe: (resource, duration) => `${resource} delayed by ${duration}`,
    scheduleEvents: (ms) => (now) => now + ms,
  },
  together: {
    describe: (resource, duration) => `${resource} held for ${duration} and delivered together`,
    scheduleEvents(ms) {
      let releaseAt = -Infinity;
      return (now) => (now < releaseAt ? releaseAt : (releaseAt = now + ms));
    },
  },
  answers: {
    describe: (resource, duration) => `responses to writes of ${resource} delayed by ${duration}`,
    delaysResponses: true,
  },
  slow: {
    describe: (_, duration) => `all events and responses delayed by ${duration}`,
    scheduleEvents: (ms) => (now) => now + ms,
    delaysResponses: true,
  },
};

/** What a run does to the program's traffic. Without a `resource`, it applies to all types. */
export interface AppliedDelay extends Pick<Delay, "ms"> {
  readonly lateness: Lateness | "slow";
  readonly resource?: string;
}

export function describeDelay({ lateness, resource = "", ms }: AppliedDelay): string {
  return PERTURBATIONS[lateness].describe(resource, formatDuration(ms));
}
