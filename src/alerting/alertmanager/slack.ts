// Alertmanager's own Slack message has a title and a preview made of label values, and no text. PagerDuty's title is the same.

/** Slack reads these three characters as markup, so a log line with `<!channel>` would notify everyone. */
const ESCAPE = 'reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"';

/** Returns a template for the first alert of a notification that is still firing, or else for the first one. */
function firstAlert(text: string): string {
  return `{{ with index (or .Alerts.Firing .Alerts) 0 }}${text}{{ end }}`;
}

function listOf(state: "Firing" | "Resolved", text: string): string {
  const more = `{{ else if eq $i 10 }}Alertmanager shows the other ${state.toLowerCase()} alerts.\n`;
  return `{{ range $i, $_ := .Alerts.${state} }}{{ if lt $i 10 }}${text}\n\n${more}{{ end }}{{ end }}`;
}

const SUMMARY = `{{ .Annotations.summary | ${ESCAPE} }}`;

/** Has the keys of an AlertmanagerConfig. */
export const slackMessage: Readonly<Record<string, string | readonly string[]>> = {
  fallback: firstAlert(`{{ if eq .Status "resolved" }}Resolved: {{ end }}${SUMMARY}`),
  // The message opens with a summary instead. An empty string would select the default title.
  title: '{{ "" }}',
  text:
    listOf("Firing", `${SUMMARY}\n{{ .Annotations.description | ${ESCAPE} }}`) +
    listOf("Resolved", `Resolved: ${SUMMARY}`),
  footer: firstAlert("{{ .Labels.alertname }}"),
  // Leaves out `text`, so that the asterisks and underscores in names stay as they are.
  mrkdwnIn: ["pretext"],
};

const PAGERDUTY_TITLE: string = firstAlert("{{ .Annotations.summary }}");

/** Returns the lines of a comment with a Slack and a PagerDuty integration. A file and an AlertmanagerConfig spell their keys differently. */
export function receiverNote(format: "file" | "operator"): readonly string[] {
  const isFile = format === "file";
  const keyOf = (key: string): string => (isFile ? key.replaceAll(/[A-Z]/g, "_$&").toLowerCase() : key);
  return [
    "For Slack or PagerDuty, add these to a receiver. Alertmanager's own messages don't say what is wrong.",
    `  ${keyOf("slackConfigs")}:`,
    `    - ${isFile ? "api_url_file: /etc/alertmanager/slack-url" : "apiURL: {name: slack, key: url}"}`,
    ...Object.entries({ sendResolved: true, ...slackMessage }).map(
      ([key, value]) => `      ${keyOf(key)}: ${JSON.stringify(value)}`,
    ),
    `  ${keyOf("pagerdutyConfigs")}:`,
    `    - ${isFile ? "routing_key_file: /etc/alertmanager/pagerduty-key" : "routingKey: {name: pagerduty, key: key}"}`,
    `      description: ${JSON.stringify(PAGERDUTY_TITLE)}`,
  ];
}
