// Turns the texts of findings, and the Kubernetes labels of their owners, into labels of Prometheus metrics and alerts.
import { oneLine } from "../../library/base/index.ts";
import type { CheckId } from "./check-ids.ts";
import type { Finding } from "./finding.ts";
import { shortened, withShortHashes } from "./text.ts";

const MAX_CAUSE_LENGTH = 120;
const MAX_MESSAGE_LENGTH = 200;

/** Labels end up in chat messages, where angle brackets create links and mentions. */
function labelText(text: string): string {
  return oneLine(text).replaceAll("<", "(").replaceAll(">", ")");
}

export function messageLabel(message: string): string {
  const text = labelText(message);
  return shortened(text.length > MAX_MESSAGE_LENGTH ? withShortHashes(text) : text, MAX_MESSAGE_LENGTH);
}

/** Returns a cause as metrics and alerts have it. */
export function causeLabel(cause: string): string {
  return labelText(cause).slice(0, MAX_CAUSE_LENGTH);
}

/** The alerts that the sidecar decides on. It exports these names, and the rules select them. */
export const JOB_ALERTS = {
  stuck: "StalewatchJobStuck",
  failed: "StalewatchJobFailed",
  ownerStuck: "StalewatchJobOwnerStuck",
  blocked: "StalewatchJobsBlocked",
} as const;

/** Checks whose metrics have an empty `cause` label. Each owner may need a fix of its own, so each gets its own alert. */
const ALERTS_PER_OWNER: ReadonlySet<CheckId> = new Set(["image-pull", "unschedulable"]);

/** Returns the `cause` label of a finding. The findings with the same one share an alert. */
export function alertedCause({ check, cause = "" }: Pick<Finding, "check" | "cause">): string {
  return ALERTS_PER_OWNER.has(check) ? "" : causeLabel(cause);
}

/** Returns the name under which alerts carry a label of Kubernetes: `app.kubernetes.io/name` becomes `app_kubernetes_io_name`. */
export function ownerLabelName(key: string): string {
  return key.replaceAll(/\W/g, "_").replace(/^\d/, "_$&");
}

/** Returns the name of that label in metrics. Without the prefix, a label of the scrape target, such as `app`, would pass for it. */
export function exportedLabelName(key: string): string {
  return `label_${ownerLabelName(key)}`;
}

/** Kubernetes has the same limit for the value of a label. */
const MAX_VALUE_LENGTH = 63;

export function ownerLabelValue(value: string): string {
  return labelText(value).slice(0, MAX_VALUE_LENGTH);
}
