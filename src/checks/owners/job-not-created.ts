// Reports an owner whose Job is rejected by the API server.
//
// Suppose that an operator builds a Job with an invalid label. No Job ever exists, so the Job checks have nothing to
// look at, and the only trace is a Warning event on the owner. Reading events costs an API call, so we only do it for
// an unready owner without Jobs that's between five minutes and three hours old.
import { type DeepReadonly, type Event, resources } from "../../library/kube/index.ts";
import { bySince, firstSeen, nameOf, quoted, showEvents, warningAfter } from "../../cluster/findings/index.ts";
import {
  createdMs,
  eventLine,
  gistOf,
  latestFirst,
  MAX_EVENTS_AGE_MS,
  type OwnerObject,
  type OwnerRules,
  phaseOf,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

const WARNING_MS = 5 * 60_000;

/** Matches the API server's errors about a Job, and the prefix that controllers put before a webhook's error. */
const REJECTED =
  /\b[Jj]obs?\.batch "([a-z0-9.-]{1,253})" is (?:invalid|forbidden)|\b[Jj]ob "([a-z0-9.-]{1,253})" creation failed/;

/** Returns the name of the Job that an event says could not be created. */
export function rejectedJobName({ type, message = "" }: DeepReadonly<Event>): string | undefined {
  const [, name, other] = (type === "Warning" && !message.includes("already exists") && REJECTED.exec(message)) || [];
  return name ?? other;
}

export function jobNotCreated(rules: OwnerRules): Check<OwnerObject> {
  const { kind } = rules.resource;
  const isReady = (owner: DeepReadonly<OwnerObject>): boolean => phaseOf(owner, rules)?.phase === "ready";
  return {
    id: "job-not-created",
    title: "Owner cannot create its Job",
    description: "The API server rejects the Job that a custom resource needs.",
    detects:
      "An owner is not ready and has no Job, and its Warning event says that a Job is invalid or forbidden. In a live cluster, the owner's type must be in `--owners`, and the owner must be less than three hours old. In a dump, the event is enough.",
    healthyCase: "The Job exists now.",
    explanation:
      "Because no Job exists, the problem doesn't show up anywhere else. The controller retries, but the API server rejects the same Job each time.",
    remedy: ["Read the event, which names the offending field or rule.", "Correct the Job's template in the owner."],
    thresholds: warningAfter(WARNING_MS),
    sources: ["https://kubernetes.io/docs/concepts/workloads/controllers/job/#writing-a-job-spec"],
    reasons: { JobRejected: "the API server rejects its Job" },
    startsAt: (owner) => (isReady(owner) ? undefined : createdMs(owner) + WARNING_MS),
    evaluate(owner, cluster, now) {
      if (isReady(owner)) return undefined;
      // NaN for an owner that is known only from an event in a dump. Neither limit then applies.
      const ageMs = now - createdMs(owner);
      if (ageMs < WARNING_MS || ageMs >= MAX_EVENTS_AGE_MS) return undefined;
      if (cluster.jobsOf(owner.metadata.uid).length > 0 || !cluster.knowsJobsOf(owner.metadata.uid)) return undefined;
      const rejections = (cluster.eventsAbout(owner) ?? []).filter(rejectedJobName).sort(latestFirst);
      const [latest] = rejections;
      const [since] = rejections.flatMap((event) => firstSeen(event) ?? []).sort(bySince);
      if (!latest || !since) return undefined;
      const { namespace = "", name } = owner.metadata;
      const job = rejectedJobName(latest) ?? "";
      if (cluster.find(resources.jobs, { namespace, name: job })) return undefined;
      return {
        reason: "JobRejected",
        ...since,
        untilMs: createdMs(owner) + MAX_EVENTS_AGE_MS,
        message: `Job ${quoted(job)} cannot be created: ${gistOf(latest.message?.replace(/^.* is (?:invalid|forbidden): /, ""))}`,
        evidence: [`${nameOf(kind, owner)}: ${eventLine(latest)}`],
        next: [showEvents(owner, name, `Fix the problem that the event describes in ${quoted(kind)} ${quoted(name)}.`)],
      };
    },
  };
}
