import { adaptQuery, type MixinSettings } from "../settings.ts";
import type { RuleFile } from "./rule-file.ts";

/** Enough to start the pod, and to repair what `doctor` finds. */
const SECONDS = 15 * 60;

/** It is not among the rules that Stalewatch prints, and has no runbook: only the chart adds it, on request. */
export const TEST_ALERT: { readonly name: string; readonly description: string } = {
  name: "StalewatchTest",
  description: `This is a test, and needs no action. It ends ${SECONDS / 60} minutes after the time in the Helm value monitoring.testAlert.`,
};

/** Returns a warning that needs the scrape and the rules, and ends by itself. `requestedAt` is a Unix time in seconds. */
export function testAlertGroup(requestedAt: string, settings: MixinSettings): RuleFile["groups"][number] {
  const scraped = adaptQuery("group by (cluster) (stalewatch_check_threshold_seconds)", settings);
  const expr = `${scraped} and on () (vector(time()) < ${requestedAt} + ${SECONDS})`;
  const annotations = {
    summary: "The alerts of Stalewatch reach this receiver",
    description: TEST_ALERT.description,
  };
  const rule = {
    alert: TEST_ALERT.name,
    expr,
    labels: { severity: "warning" },
    annotations,
  };
  return { name: "stalewatch.test", rules: [rule] };
}
