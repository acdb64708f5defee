import type { Interval, Requeue } from "../controller/index.ts";
import { type DueRun, nextAction, type OpBackoff } from "../patterns/index.ts";
import { earliestRun } from "../patterns/next-action.ts";

/** @deprecated Use `NextActionOptions` of `stalewatch/patterns`. */
export interface Situation {
  readonly waitsFor?: Interval | undefined;
  readonly wants?: readonly string[];
  readonly dues: readonly (DueRun | undefined)[];
  readonly backoffs?: readonly (OpBackoff | undefined)[];
  readonly inputChangeWaits?: boolean;
}

/** @deprecated Use `NextAction` of `stalewatch/patterns`. */
export type NextLook =
  | { readonly start: string; readonly due: DueRun; readonly requeue?: undefined }
  | { readonly requeue: Requeue; readonly start?: undefined };

/**
 * @deprecated Use `nextAction` of `stalewatch/patterns`, with `startNow` for `wants`, `due` for `dues`, and `inputChangePending` for
 * `inputChangeWaits`.
 */
export function nextLook(situation: Situation, now: number): NextLook | undefined {
  const { waitsFor, wants = [], dues, backoffs = [], inputChangeWaits = false } = situation;
  const options = { waitsFor, startNow: wants, due: dues, backoffs, inputChangePending: inputChangeWaits };
  const next = nextAction(options, now);
  return next?.start === undefined ? next : { start: next.start, due: earliestRun(options, now) as DueRun };
}
