import { formatDuration } from "../../src/runtime/base/index.ts";
import { type AlertRule, alerts } from "../../src/monitor/mixin/index.ts";

const HEADER = "| alert | fires if | for | threshold | severity |\n|---|---|---|---|---|\n";

/** Replaces the table of alerts in docs/reference/alerts.md. */
export function alertsDoc(page: string): string {
  const rows = alerts.map((alert) => {
    const { name, when, severity = "as the finding" } = alert;
    return `| [${name}](../runbooks/${name}.md) | ${when} | ${alert.for} | ${thresholdOf(alert)} | ${severity} |\n`;
  });
  return page.replace(/^\| alert \| fires if .*\n(?:\|.*\n)*/m, HEADER + rows.join(""));
}

function thresholdOf({ threshold }: AlertRule): string {
  return threshold?.unit === "seconds" ? formatDuration(threshold.value * 1_000) : String(threshold?.value ?? "");
}
