// Reports a Job that keeps being deleted and recreated under the same name.
//
// If an operator replaces its `migrate` Job every two minutes, each Job looks new and healthy. But events outlive their
// Job, so we count the other UIDs among the events for that name. The finding ends when a Job completes, or survives
// for `SURVIVED_MS`.
import { controllerOf, type DeepReadonly, type Event, type Job, type Pod } from "../../library/kube/index.ts";
import {
  bySince,
  firstSeen,
  KEEP_NEXT_LOG,
  kubectl,
  nameOf,
  quoted,
  type RawFinding,
  type Since,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import { createdMs, eventsOfName, hasFixedName, lastCrashIn, lastMs } from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

/** Fewer earlier Jobs with the same name could just be a user trying again. */
const MIN_PREDECESSORS = 5;

/** Once a Job has lived this long, we consider the loop over. */
const SURVIVED_MS = 10 * 60_000;

export const jobRecreated: Check<Job> = {
  id: "job-recreated",
  title: "Job keeps being recreated",
  description: "Something keeps deleting the Job before it succeeds, and recreating it under the same name.",
  detects:
    "The Job is less than ten minutes old, and events show at least 5 earlier Jobs with the same name, counting from the last one that completed.",
  healthyCase: "The name is reused after each successful run.",
  explanation:
    "Each Job looks new and healthy, but the work never finishes. Its creator may have a timeout that is too short, disagree with a webhook or another controller about the Job's spec, or replace each Job that fails.",
  remedy: [
    "Read the events of all Jobs with this name, to see how long each one lasted and whether it failed.",
    "Check the logs of the controller that creates the Job, to see why the Job keeps being deleted.",
  ],
  thresholds: warningAfter(10 * 60_000),
  sources: ["https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#uids"],
  reasons: { RecreatedRepeatedly: "it is deleted and recreated before it succeeds" },
  evaluate(job, cluster, now) {
    const untilMs = createdMs(job) + SURVIVED_MS;
    if (!(now < untilMs) || !hasFixedName(job) || !cluster.mayBeRecreated(job)) return undefined;
    const predecessors = findPredecessors(job, cluster.eventsOfRun(job) ?? []);
    const [first] = predecessors;
    if (!first || predecessors.length < MIN_PREDECESSORS) return undefined;
    const failure = explainFailures(predecessors, cluster.podsOf(job.metadata.uid));
    const { name } = job.metadata;
    const owner = controllerOf(job);
    return {
      reason: "RecreatedRepeatedly",
      ...pickSince(first),
      untilMs,
      ...failure,
      message: failure?.message ?? "The Job keeps being deleted and recreated, and has not succeeded",
      evidence: [`${nameOf("Job", job)}: events show ${predecessors.length} earlier Jobs with this name`],
      next: [
        ...(failure?.next ?? []),
        {
          text: `Find out why ${owner ? `the controller of ${quoted(`${owner.kind} ${owner.name}`)}` : "its creator"} deletes the Job. The events show how long each one lasted.`,
          command: kubectl(
            job,
          )`get events --field-selector involvedObject.kind=Job,involvedObject.name=${name} --sort-by=.lastTimestamp`,
        },
        { text: "Find out who creates it.", command: kubectl(job)`get job ${name} -o yaml --show-managed-fields` },
      ],
    };
  },
};

/** When an earlier Job with the same name started, and the reason in its Failed condition. */
type Predecessor = Since & { readonly failure: string | undefined };

/** The reasons for a Failed condition, which the Job controller also emits as events. */
const FAILED = /^(?:BackoffLimitExceeded|DeadlineExceeded|PodFailurePolicy|FailedIndexes|MaxFailedIndexesExceeded)$/;

/** Describes the failures of the earlier Jobs. Undefined unless most of them have failed, which is then why they were replaced. */
function explainFailures(
  predecessors: readonly Predecessor[],
  pods: readonly DeepReadonly<Pod>[],
): Pick<RawFinding, "message" | "next" | "log" | "noLog"> | undefined {
  const failed = predecessors.filter(({ failure }) => failure !== undefined);
  const last = failed.at(-1);
  if (!last || failed.length <= predecessors.length / 2) return undefined;
  const message = `${failed.length} earlier Jobs with this name failed and were replaced, the last with ${last.failure}`;
  const crash = lastCrashIn(pods);
  if (crash) return { ...crash, message: `${message}. In this one, ${crash.what}` };
  const [pod] = pods;
  const text =
    "The earlier logs were deleted with their pods. Read this attempt's log, and add --follow to watch it fail.";
  const follow = pod ? [{ text, command: kubectl(pod)`logs ${pod.metadata.name} --all-containers --tail=50` }] : [];
  return { message, next: [...follow, KEEP_NEXT_LOG] };
}

/** Returns the earlier Jobs with the name, since one last completed. The oldest first. */
function findPredecessors(job: DeepReadonly<Job>, events: readonly DeepReadonly<Event>[]): readonly Predecessor[] {
  const earlier = eventsOfName(job, events).filter(({ involvedObject }) => involvedObject?.uid !== job.metadata.uid);
  const completedMs = earlier.reduce(
    (ms, event) => (event.reason === "Completed" ? Math.max(ms, lastMs(event)) : ms),
    0,
  );
  return [...Map.groupBy(earlier, ({ involvedObject }) => involvedObject?.uid).values()]
    .flatMap((jobEvents) => {
      const [start] = jobEvents.flatMap((event) => firstSeen(event) ?? []).sort(bySince);
      return start ? { ...start, failure: jobEvents.find(({ reason = "" }) => FAILED.test(reason))?.reason } : [];
    })
    .filter(({ sinceMs }) => sinceMs > completedMs)
    .sort(bySince);
}
