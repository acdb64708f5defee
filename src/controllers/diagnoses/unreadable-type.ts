import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { atMost, rfc3339, severityAt } from "../../cluster/findings/index.ts";
import { type FailedWebhook, refusalIn } from "../../cluster/profiles/index.ts";
import { pluralOf, type UnreadableType } from "../../cluster/sources/index.ts";
import { describeWebhook } from "../causes/refusal-text.ts";
import { objectsOf } from "../process/diagnosis.ts";
import type { QueryContext, ControllerRow } from "../row.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { type ControllerProblem, silencedUntil } from "./problem.ts";

export function failedWebhookOf({ message }: UnreadableType): FailedWebhook | undefined {
  const refusal = refusalIn(message);
  return refusal?.cause === "webhook-failed" ? refusal : undefined;
}

/**
 * Reports a broken conversion webhook. If it makes our lists fail, it makes the controller's lists fail too. Other list
 * errors, such as a missing permission, may affect only Stalewatch, so they aren't the controller's problem.
 */
export function conversionProblem(
  unreadable: UnreadableType,
  { process }: ControllerRow,
  { now, thresholds }: QueryContext,
): ControllerProblem | undefined {
  const { type, since } = unreadable;
  const refusal = failedWebhookOf(unreadable);
  if (!refusal || since === undefined) return undefined;
  if (process.state === "scaled-to-zero" || process.state === "uninstalled") return undefined;
  const { workload } = process;
  const ages = workload ? thresholdsOf(workload.object, noAnswer, thresholds) : noAnswer.thresholds;
  const severity = atMost("warning", severityAt(now - since, ages));
  if (severity === undefined) return undefined;
  const { text, next } = describeWebhook(refusal);
  return {
    check: noAnswer.id,
    reason: "RequestRefused",
    severity,
    since: rfc3339(since),
    message: oneLine(`${pluralOf(type)} cannot be listed: ${text}`),
    cause: refusal.cause,
    next,
    ...omitUndefined({ silencedUntil: silencedUntil(objectsOf(process), noAnswer.id, now) }),
  };
}
