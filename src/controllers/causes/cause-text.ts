import type { NextStep } from "../../cluster/findings/index.ts";
import type { ControllerCause, ControllerFinding } from "../report.ts";

/** The part of a finding that says why a program does not work, and how to fix it. */
export interface CauseText extends Pick<ControllerFinding, "ruledOut" | "notChecked"> {
  /** Undefined if it only adds to a known cause, such as `not-running`, or is only a suspicion. */
  readonly cause?: ControllerCause;
  /** Continues the message after a colon. It has no ages, and quotes no log. */
  readonly text: string;
  /** Only if `text` has names from a log: the same without them. */
  readonly textWithoutLog?: string;
  /** A sentence that quotes an object or an Event. Only `why` has it, because a message becomes the label of a metric. */
  readonly quote?: string;
  /** The next steps. The first one is read-only. */
  readonly next: readonly NextStep[];
}
