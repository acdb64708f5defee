import { adaptQuery, type MixinSettings } from "../settings.ts";
import type { RuleFile } from "./rule-file.ts";

/** Enough to start the pod, and to repair what `doctor` finds. */
const SECONDS = 15 * 60;

/** Returns a warning that needs the scrape and the rules, and ends by itself. `requestedAt` is a Unix time in seconds. */
export function testAlertGroup(requestedAt: string, settings: MixinSettings): RuleFile["groups"][number] {
  const scraped = adaptQuery("group by (cluster) (stalewatch_check_threshold_seconds)", settings);
  const expr = `${scraped} and on () (vector(time()) < ${requestedAt} + ${SECONDS})`;
  const annotations = {
    summary: "The alerts of Stalewatch reach this receiver",
    description: `This is a test, which monitoring.testAlert has requested. It ends ${SECONDS / 60} minutes after that.`,
  };
  const rule = {
    alert: "StalewatchTest",
    expr,
    labels: { severity: "warning" },
    annotations,
  };
  return { name: "stalewatch.test", rules: [rule] };
}
