import { adaptQuery, type MixinSettings } from "../settings.ts";
import type { RuleFile } from "./rule-file.ts";

/** How long the alert lasts: enough to start the pod, and to repair what `stalewatch doctor` finds. */
const SECONDS = 15 * 60;

/** An alert that tests the delivery to a receiver. Only the Helm chart adds it to the rules, on request. It has no runbook. */
export const TEST_ALERT: { readonly name: string; readonly description: string } = {
  name: "StalewatchTest",
  description: `This is a test, and needs no action. It ends ${SECONDS / 60} minutes after the time in the Helm value monitoring.testAlert.`,
};

/** Returns the rule. It fires only if the sidecar is scraped, and ends 15 minutes after `requestedAt` (Unix time in seconds). */
export function testAlertGroup(requestedAt: string, settings: MixinSettings): RuleFile["groups"][number] {
  const scraped = adaptQuery("group by (cluster) (stalewatch_check_threshold_seconds)", settings);
  const expr = `${scraped} and on () (vector(time()) < ${requestedAt} + ${SECONDS})`;
  const annotations = {
    summary: "Stalewatch's alerts reach this receiver",
    description: TEST_ALERT.description,
  };
  const rule = {
    alert: TEST_ALERT.name,
    expr,
    // Alertmanager doesn't send an alert again while it fires. Our route groups by cause, so each test is sent by itself.
    labels: { severity: "warning", cause: `test ${requestedAt}` },
    annotations,
  };
  return { name: "stalewatch.test", rules: [rule] };
}
