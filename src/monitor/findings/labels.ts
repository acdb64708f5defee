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
