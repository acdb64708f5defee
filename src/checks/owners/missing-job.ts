import { keyOf, resources } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  isBehind,
  isPaused,
  ownerEvents,
  type OwnerObject,
  type OwnerRules,
  ownerText,
} from "../../cluster/objects/index.ts";
import { kubectl, nameOf, quoted, warningAfter } from "../../cluster/findings/index.ts";

export function missingJob(rules: OwnerRules): Check<OwnerObject> {
  return {
    id: "missing-job",
    title: "Owner is waiting for a deleted Job",
    description: "An owner is waiting for a Job that no longer exists.",
    detects: "The owner's status names an active Job that does not exist, and the owner isn't being updated.",
    healthyCase:
      "The Job was deleted seconds ago. Owners that are paused, or whose `observedGeneration` is out of date, are not checked.",
    explanation:
      "The owner's controller can no longer read the Job's result. Often a `ttlSecondsAfterFinished` of a few seconds deleted the Job too early, or the Job was never created. No event will trigger the controller again.",
    remedy: [
      "If the controller's Jobs have a `ttlSecondsAfterFinished`, make it longer than the controller's longest downtime.",
      "Look for the Job's result in the owner's events and the controller's log.",
      "Change the owner, for example by adding an annotation, so that its controller reconciles it.",
    ],
    thresholds: warningAfter(2 * 60_000),
    sources: [
      "https://github.com/argoproj/argo-cd/issues/21055",
      "https://github.com/argoproj/argo-cd/issues/6880",
      "https://github.com/fluxcd/kustomize-controller/issues/373",
    ],
    reasons: { ActiveJobNotFound: "it is waiting for a Job that no longer exists" },
    evaluate(owner, cluster, now) {
      const active = ownerText(owner, rules.activeJob);
      if (active === undefined || isBehind(owner) || isPaused(owner)) return undefined;
      const { namespace = "", resourceVersion } = owner.metadata;
      if (cluster.find(resources.jobs, { namespace, name: active }) !== null) return undefined;
      return {
        reason: "ActiveJobNotFound",
        // The API has no time for a deleted Job. Any change of the owner restarts the age.
        ...cluster.unchangedSince(owner, "active Job gone", `${resourceVersion} ${active}`, now),
        message: `Job ${quoted(keyOf({ namespace, name: active }))} does not exist`,
        evidence: [`${nameOf(rules.resource.kind, owner)}: ${rules.activeJob} ${quoted(active)}`],
        next: [
          ownerEvents(owner, rules),
          {
            text: "Read the Job's events.",
            command: kubectl(owner)`get events --field-selector involvedObject.name=${active}`,
          },
        ],
      };
    },
  };
}
