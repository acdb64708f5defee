import type { NextStep } from "../../findings/index.ts";
import type { ControllerCause, ControllerFinding } from "../answer.ts";

/** Why a program does not work, and what cures it. */
export interface Explanation extends Pick<ControllerFinding, "ruledOut" | "notChecked"> {
  /** Undefined if it only adds to a known cause, such as `not-running`, or is only a suspicion. */
  readonly cause?: ControllerCause;
  /** Continues the message after a colon. It has no ages, and quotes no log. */
  readonly text: string;
  /** Only if `text` has names from a log: the same without them. */
  readonly textWithoutLog?: string;
  /** The controller works, and the fault is that of the objects. */
  readonly isRemark?: true;
  /** The first one changes nothing. */
  readonly next: readonly NextStep[];
}
