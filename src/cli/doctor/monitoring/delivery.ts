// A route can be right while its receiver's URL is wrong. Alertmanager counts its failed attempts, but only by the kind of
// integration and since its start. They may be old or another team's, so they're a note and not a failure.
import { quoted } from "../../../cluster/findings/index.ts";
import { ExpositionParser } from "../../../lag/targets/index.ts";
import { type DeepReadonly, keyOf, type KubeObject } from "../../../library/kube/index.ts";
import { type DoctorResult, skipped } from "../diagnosis.ts";
import { logsCommand, type PodApis } from "./pod-apis.ts";

const ATTEMPTS = "alertmanager_notification_requests_total";
const FAILURES = "alertmanager_notification_requests_failed_total";

/** Returns a note for each kind of integration through which this Alertmanager has failed to send. */
export async function examineDelivery(
  alertmanager: DeepReadonly<KubeObject>,
  apis: PodApis,
): Promise<readonly DoctorResult[]> {
  const title = `Alertmanager ${keyOf(alertmanager.metadata)}`;
  const reply = await apis.getText("alertmanager", alertmanager, "metrics");
  if (typeof reply === "string")
    return [skipped("delivery", `cannot check whether ${title} has failed to send: ${reply}`)];
  const parser = new ExpositionParser((name) => name === ATTEMPTS || name === FAILURES);
  parser.push(Buffer.from(reply.text));
  const byIntegration = Map.groupBy(parser.end().samples, ({ labels }) => labels.get("integration") ?? "");
  return Array.from(byIntegration).flatMap(([integration, samples]): readonly DoctorResult[] => {
    const count = (metric: string): number =>
      samples.reduce((sum, { name, value }) => (name === metric ? sum + value : sum), 0);
    if (count(FAILURES) === 0) return [];
    const facts = `since ${title} started, ${count(FAILURES)} of its ${count(ATTEMPTS)} attempts to notify a ${quoted(integration)} receiver have failed`;
    const message = `${facts}. If alerts don't arrive, its log says why: ${logsCommand("alertmanager", alertmanager)}`;
    return [{ check: "delivery", ok: true, note: true, message }];
  });
}
