// Reports an owner that can't start a run, because an old Job still has the name that it needs.
//
// A single "already exists" error is normal when a controller's cache is briefly stale. So we only report it if the
// owner stays unready, and a Job with that name really exists.
import { type DeepReadonly, resources } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  type ClusterView,
  conditionOf,
  conditionSince,
  conditionsOf,
  ownerEvents,
  type OwnerObject,
  type OwnerRules,
  phaseOf,
} from "../../cluster/objects/index.ts";
import {
  bySince,
  firstSeen,
  nameOf,
  printObject,
  quoted,
  type Since,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import { masked } from "../../formats/mask/index.ts";

/** We also wait this long before reading events, so that an owner that's only briefly unready costs no API call. */
const WARNING_MS = 5 * 60_000;

export function nameConflict(rules: OwnerRules): Check<OwnerObject> {
  return {
    id: "name-conflict",
    title: "Job name is already taken",
    description: "An owner cannot create its Job, because an older Job has the same name.",
    detects:
      "The owner is not ready, a condition or Warning event says that its Job already exists, and a Job with that name exists.",
    healthyCase: "The message appears once, and then the old Job is deleted or the owner becomes ready.",
    explanation:
      "The owner's controller wants to start a run, but an older Job already has the name it needs. The API server rejects each attempt until someone deletes the old Job.",
    remedy: [
      "Save the old Job's log if you need it, because it will be deleted with the Job.",
      "Delete the old Job. The controller creates the new one when it retries.",
      "If the old Job belongs to something else, rename one of the two owners.",
    ],
    thresholds: warningAfter(WARNING_MS),
    sources: ["https://github.com/kubevela/terraform-controller/issues/84"],
    reasons: { JobAlreadyExists: "an older Job already has the name that it needs" },
    kubectlReasons: ["AlreadyExists", "FailedCreate"],
    startsAt(owner) {
      const phase = phaseOf(owner, rules);
      return phase?.since && phase.phase !== "ready" ? phase.since.sinceMs + WARNING_MS : undefined;
    },
    evaluate(owner, cluster, now) {
      const conflict = findConflict(owner, rules, cluster, now);
      const { namespace = "" } = owner.metadata;
      const oldJob = conflict && cluster.find(resources.jobs, { namespace, name: conflict.job });
      if (!conflict || !oldJob) return undefined;
      const result = conditionOf(oldJob, "Complete", "Failed")?.type ?? "not finished";
      return {
        reason: "JobAlreadyExists",
        ...pickSince(conflict),
        message: `${nameOf("Job", oldJob)} already exists`,
        evidence: [quoted(conflict.text), `${nameOf("Job", oldJob)}: ${result}`],
        next: [printObject("job", oldJob, "Check whether you still need the old Job."), ownerEvents(owner, rules)],
      };
    },
  };
}

interface NameConflict extends Since {
  readonly job: string;
  readonly text: string;
}

/** Returns the oldest message that a Job already exists, from a condition or else from an event. */
function findConflict(
  owner: DeepReadonly<OwnerObject>,
  rules: OwnerRules,
  cluster: ClusterView,
  now: number,
): NameConflict | undefined {
  const phase = phaseOf(owner, rules);
  if (phase?.phase === "ready") return undefined;
  const inConditions = conditionsOf(owner).flatMap((condition) => {
    return condition.status === "True" ? [] : parseConflict(condition.message, conditionSince(condition));
  });
  const needsEvents =
    inConditions.length === 0 && phase?.since !== undefined && now - phase.since.sinceMs >= WARNING_MS;
  const events = needsEvents ? (cluster.eventsAbout(owner) ?? []) : [];
  const inEvents = events.flatMap((event) => {
    return event.type === "Warning" ? parseConflict(event.message, firstSeen(event)) : [];
  });
  return [...inConditions, ...inEvents].toSorted(bySince)[0];
}

/** Error of the API server: `jobs.batch "network-apply" already exists`. */
const ALREADY_EXISTS = /\bjobs?\.batch "([a-z0-9.-]{1,253})" already exists/;

/** Only this much of a message is searched, to limit the time. */
const MAX_LENGTH = 2_000;

function parseConflict(message: string | undefined, since: Since | undefined): NameConflict | [] {
  const text = masked(message ?? "").slice(0, MAX_LENGTH);
  const job = ALREADY_EXISTS.exec(text)?.[1];
  return job !== undefined && since ? { ...since, job, text } : [];
}
