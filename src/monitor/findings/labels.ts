// Turns the texts of findings, and the Kubernetes labels of their owners, into labels of Prometheus metrics and alerts.
import { oneLine } from "../../runtime/base/index.ts";
import { shortened } from "./text.ts";

const MAX_CAUSE_LENGTH = 120;
const MAX_MESSAGE_LENGTH = 200;

/** Labels end up in chat messages, where angle brackets create links and mentions. */
function labelText(text: string): string {
  return oneLine(text).replaceAll("<", "(").replaceAll(">", ")");
}

export function messageLabel(message: string): string {
  return shortened(labelText(message), MAX_MESSAGE_LENGTH);
}

/** Returns a cause as metrics and alerts have it. */
export function causeLabel(cause: string): string {
  return labelText(cause).slice(0, MAX_CAUSE_LENGTH);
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
