// Collects evidence about a controller that's running, but leaves objects waiting.
//
// Suppose that a user edits two Widgets and nothing happens, although the pod is ready and holds its Lease. If an Event
// or a log line mentions those Widgets, the controller saw the change, so its reconcile is stuck or failing. If nothing
// does, its watch may have stopped. That leaves no trace in a log or in the usual metrics, so we suspect it last.
import { type DeepReadonly, type Event, keyOf } from "../../library/kube/index.ts";
import { firstMs, lastMs } from "../../cluster/objects/index.ts";
import type { Wait } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import type { OverdueWaits } from "../followed/assess.ts";
import { restartStep, type AppsWorkload } from "../process/workloads.ts";
import type { QueryContext } from "../row.ts";
import { ruledOutCauses, coversRetries } from "./ruled-out.ts";
import { type CauseEvidence, stateEvidence, SLACK_MS } from "./evidence.ts";
import type { CauseText } from "./cause-text.ts";
import { evidenceInMetrics, failingReconciles } from "./metrics.ts";
import { lastingRefusal } from "./log.ts";
import { eventsOfProgram, failuresInEvents } from "./object-failures.ts";
import { otherNamespace } from "./other-namespace.ts";
import { logStep, saveLogStep } from "./pods.ts";
import type { ProgramFacts } from "./program.ts";
import { keyOfSubject } from "./refusals.ts";

/** The waits for changes that a controller learns of only from its watch. */
const FROM_WATCH: ReadonlySet<Wait["reason"]> = new Set([
  "ChangeNotAcknowledged",
  "NeverReconciled",
  "DeletionWaiting",
  "RequestNotHandled",
]);
/** An Event that follows a change within this time is a reaction to it. A later one may come from a timer. */
const REACTION_MS = 10_000;

interface SilentProgram extends ProgramFacts {
  readonly workload: AppsWorkload;
  readonly waiting: OverdueWaits;
}

export function explainNoAnswer(
  waiting: OverdueWaits,
  program: ProgramFacts,
  context: QueryContext,
): readonly CauseEvidence[] {
  const { workload, state } = program.process;
  if (!workload || (state !== "running" && state !== "leading")) return [];
  const silent = { ...program, workload, waiting };
  const { now } = context;
  const queue = waiting.type.profile.queue ?? waiting.type.kind.toLowerCase();
  const measured = program.metrics && { metrics: program.metrics, workload, pods: program.pods };
  const failing = measured && failingReconciles(measured, queue);
  const reaction = findReaction(silent, context);
  const mayBeFrozen = looksUnseen(waiting) && reaction.length === 0;
  // The reconciles of the waiting objects may fail before they write. Or a single bad object fails, and the watch has stopped.
  const errors =
    failing && mayBeFrozen
      ? { text: `${failing.text}, but its watch may also have stopped`, next: failing.next }
      : failing;
  return [
    ...otherNamespace(waiting.assessment.due, program, now),
    ...(measured ? evidenceInMetrics(measured, queue, now) : []),
    ...(errors ? [stateEvidence("failing-reconciles", errors, now)] : []),
    ...(mayBeFrozen ? suspectWatch(silent, context) : reaction),
  ];
}

/** Whether the objects wait as they do for a controller that receives no events. */
function looksUnseen({ assessment: { pattern, due } }: OverdueWaits): boolean {
  const hasUnseen = due.some(({ reason, isHeld, isRemark }) => FROM_WATCH.has(reason) && !isHeld && !isRemark);
  return pattern === "silent" && hasUnseen && !due.some(({ reason }) => reason === "WorkOverdue");
}

function findReaction(silent: SilentProgram, context: QueryContext): readonly CauseEvidence[] {
  const { workload, pods, log, waiting } = silent;
  const { type, assessment } = waiting;
  const { now } = context;
  const failures = failuresInEvents(assessment.due, type, workload, context);
  // An Event about a user's mistake does not show that the program has seen later changes of other objects.
  const open = assessment.due.filter(({ object }) => !failures.has(object));
  // The object whose reconcile hangs shows some activity (`isHeld`), so it may not be among the due waits.
  const sinceReconcile = silent.waits.filter(({ isHeld, sinceMs }) => isHeld && sinceMs > silent.lastReconcileAt);
  const all = [...(open.length > 0 ? open : waiting.assessment.due), ...sinceReconcile];
  const due = all.filter(({ reason }) => FROM_WATCH.has(reason));
  const changedAt = new Map(due.map(({ object, sinceMs }) => [keyOf(object.metadata), sinceMs]));
  const follows = (event: DeepReadonly<Event>): boolean => {
    const at = changedAt.get(keyOfSubject(event)) ?? Number.NaN;
    return [firstMs(event), lastMs(event)].some((ms) => ms >= at - SLACK_MS && ms <= at + REACTION_MS);
  };
  const hasEvent = eventsOfProgram(assessment.due, type, workload, context).some(follows);
  const isLogged = typeof log === "object" && due.some(({ object }) => log.mentioned.includes(object.metadata.name));
  if (!hasEvent && !isLogged) return [];
  const text = `${hasEvent ? "an Event" : "its log"} shows that it has seen the change, so its reconcile is stuck or failing`;
  const restart = restartStep(workload, "If that reconcile never finished");
  return [stateEvidence("reaction", { text, next: [saveLogStep(workload, pods), restart] }, now)];
}

/** Suspects a stopped watch. Names it as the cause only if the log rules out a failing watch. Only metrics rule out hung workers. */
function suspectWatch(silent: SilentProgram, context: QueryContext): readonly CauseEvidence[] {
  const { workload, pods, metrics, waiting, log } = silent;
  const { now } = context;
  if (workload.object.downSince !== undefined) return [];
  // A restarted process has listed all objects, so a stopped watch cannot explain older waits.
  if (waiting.assessment.due.every(({ sinceMs }) => sinceMs < (pods.startedAt ?? 0))) {
    const text = "it has restarted since then, so another restart will probably not help";
    return [stateEvidence("restart", { text, next: [logStep(workload, pods, "Read its log.")] }, now)];
  }
  const refusal = lastingRefusal(silent, context);
  if (refusal) return [refusal];
  const hasMetrics = (metrics?.longestSeconds.length ?? 0) > 0;
  const text = `its watch on ${pluralOf(waiting.type)} has probably stopped${hasMetrics ? "" : ", or its workers are stuck"}`;
  const checks = ruledOutCauses(waiting, silent, context);
  const restart = restartStep(workload, "If the log shows no other cause");
  // A wait with several missed changes counts from the last reconcile, so its first change may be much more recent.
  const isDated = waiting.assessment.due.some(({ missedChanges }) => missedChanges === undefined);
  const advice: Omit<CauseText, "text"> =
    isDated && coversRetries(waiting, silent, now)
      ? { cause: "frozen-watch", next: [saveLogStep(workload, pods), restart] }
      : {
          next: [logStep(workload, pods, "Read its log before you restart it, in case an error explains the problem.")],
        };
  const evidence = stateEvidence("frozen-watch", { text, ...advice, ...checks }, now);
  const errors = typeof log === "object" ? log.errors : [];
  const since = waiting.assessment.due[0]?.sinceMs ?? now;
  const newest = errors.findLast(({ activity, attempts, at }) => activity === "other" && attempts > 1 && at >= since);
  return [newest ? { ...evidence, line: { text: newest.text, isCause: true } } : evidence];
}
