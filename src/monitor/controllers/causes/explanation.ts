import type { NextStep } from "../../findings/index.ts";
import type { ControllerCause } from "../answer.ts";

/** Why a program does not work, and what cures it. */
export interface Explanation {
  /** Undefined if it only adds to a known cause, such as `not-running`. */
  readonly cause?: ControllerCause;
  /** Continues the message after a colon. It has no ages, and quotes no log. */
  readonly text: string;
  /** The first one changes nothing. */
  readonly next: readonly NextStep[];
  /** Nothing shows it, but nothing else explains the problem. */
  readonly isWhatRemains?: true;
}
