import { formatDuration } from "../../src/library/base/index.ts";
import { type AlertRule, alerts } from "../../src/alerting/index.ts";

const INTRODUCTION = `# All alerts

Each name links to the runbook, which says what to do. \`stalewatch explain ALERT\` prints the same runbook.

An alert fires when its condition has been true for the time in the column "for".
[The flags \`--for\`, \`--threshold\` and \`--severity\`](../alerts.md#change-the-alerts) of \`stalewatch rules\` change these values.
The severity "as the finding" is warning or critical, whichever the sidecar has given the problem of
[the Job](../jobs.md) or [the controller](../controllers.md#when-it-is-critical).

\`npm run generate\` writes this page. Another page has [the details](alerts.md).

| alert | fires if | for | threshold | severity |
|---|---|---|---|---|
`;

/** Returns docs/reference/all-alerts.md. */
export function allAlertsDoc(): string {
  const rows = alerts.map((alert) => {
    const { name, when, severity = "as the finding" } = alert;
    return `| [${name}](../runbooks/${name}.md) | ${when} | ${alert.for} | ${thresholdOf(alert)} | ${severity} |\n`;
  });
  return INTRODUCTION + rows.join("");
}

function thresholdOf({ threshold }: AlertRule): string {
  return threshold?.unit === "seconds" ? formatDuration(threshold.value * 1_000) : String(threshold?.value ?? "");
}
