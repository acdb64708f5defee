// What the simulated controllers share.
import type { Json } from "../../../runtime/base/index.ts";
import type { WholeObject } from "../api.ts";

export const START_MS = 200;
/** Shorter than the quiet time that ends a step. */
export const JOB_MS = 1_000;

/** Returns the statuses that an object goes through, each with the time before it. `now` is in RFC 3339. */
export type StatusPlan = (object: WholeObject, now: string) => readonly (readonly [afterMs: number, status: Json])[];

export function condition(type: string, now: string, reason?: string): Json {
  return { type, status: "True", reason, lastTransitionTime: now };
}
