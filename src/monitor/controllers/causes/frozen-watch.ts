// A watch that has stopped leaves nothing in a log or in the usual metrics, so it is the cause that remains.
import { changes, type NextStep, shell } from "../../findings/index.ts";
import type { Wait } from "../../profiles/index.ts";
import { pluralOf } from "../../sources/index.ts";
import type { Waiting } from "../problems/problem.ts";
import { typeOf, type Workload } from "../process/workloads.ts";
import type { Explanation } from "./explanation.ts";
import { logCommand, logStep, type ProgramPods } from "./pods.ts";

/** A controller learns of these only from its watch. */
const FROM_WATCH: ReadonlySet<Wait["reason"]> = new Set([
  "ChangeNotAcknowledged",
  "NeverReconciled",
  "DeletionWaiting",
  "RequestNotHandled",
]);

/** Whether the objects wait as they do for a controller that receives no events. */
export function looksUnseen({ assessment: { pattern, due } }: Waiting): boolean {
  const unseen = due.filter(({ reason, isHeld, isRemark }) => FROM_WATCH.has(reason) && !isHeld && !isRemark);
  // One new object may be meant for another controller, and one deletion may wait for something else.
  const isEnough = unseen.length > 1 || unseen[0]?.reason === "ChangeNotAcknowledged";
  return pattern === "silent" && isEnough && !due.some(({ reason }) => reason === "WorkOverdue");
}

/** The sources that have shown no other cause. */
interface Read {
  readonly log: boolean;
  readonly metrics: boolean;
}

/** Without the log, a watch that fails looks the same, so the cause is not known. Without the metrics, so do workers that hang. */
export function frozenWatch(
  { type, assessment }: Waiting,
  workload: Workload,
  pods: ProgramPods,
  read: Read,
): Explanation {
  // A new process lists all objects.
  const hasListed = assessment.due.every(({ sinceMs }) => sinceMs < (pods.startedAt ?? 0));
  if (hasListed) {
    const next = [logStep(workload, pods, "Read its log.")];
    return { text: "it has restarted since then, so another restart will probably not help", next };
  }
  const restart = changes.restartWorkload(workload.object, typeOf(workload), "If the log shows no other cause");
  return {
    ...(read.log && { cause: "frozen-watch" }),
    text: `its watch of ${pluralOf(type)} has probably stopped${read.metrics ? "" : ", or its workers hang"}`,
    next: [saveLogStep(workload, pods), restart],
    isWhatRemains: true,
  };
}

export function saveLogStep(workload: Workload, pods: ProgramPods): NextStep {
  const command = `${logCommand(workload, pods)} ${shell`> ${workload.object.metadata.name}.log`}`;
  return { text: "Save its log, and read its end.", command };
}
