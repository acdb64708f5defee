import type { Digest } from "../../cluster/profiles/index.ts";
import type { ControllerObjects } from "../row.ts";

/**
 * Returns a test for failed objects that will never recover, such as a Backup. The phase `Failed` alone doesn't show
 * that, because a database may have it while its operator keeps trying. It does if others of the type have ended.
 */
export function finishedTestOf({ waits }: ControllerObjects): (object: Digest) => boolean {
  let runsOnce: boolean | undefined;
  return ({ isFinished, mayHaveEnded, fault }) =>
    isFinished === true ||
    fault?.end === "certain" ||
    ((mayHaveEnded === true || fault?.end === "possible") &&
      (runsOnce ??= [...waits.objects()].some(({ showsRun }) => showsRun)));
}
