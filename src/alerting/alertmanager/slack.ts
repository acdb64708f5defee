// Alertmanager's own Slack message has a title of label values, and no text.

export const slackMessage: Readonly<Record<"title" | "text", string>> = {
  title:
    '{{ if eq .Status "resolved" }}Resolved: {{ end }}{{ or .CommonLabels.alertname "Stalewatch" }}' +
    "{{ with .CommonLabels.namespace }} in {{ . }}{{ end }}",
  text: `{{ range $i, $alert := .Alerts }}{{ if lt $i 10 }}
{{- if eq .Status "resolved" }}Resolved: {{ .Annotations.summary }}{{ else }}{{ .Annotations.summary }}
{{ .Annotations.description }}{{ end }}

{{ else if eq $i 10 }}Alertmanager shows the other alerts.{{ end }}{{ end }}`,
};

/** Returns the lines of a comment with a Slack integration. A file and an AlertmanagerConfig spell its keys differently. */
export function slackNote(list: string, address: string, sendResolved: string): readonly string[] {
  return [
    "For Slack, add this to a receiver. Without the text, its messages would be empty.",
    `  ${list}:`,
    `    - ${address}`,
    `      ${sendResolved}: true`,
    `      title: '${slackMessage.title}'`,
    `      text: ${JSON.stringify(slackMessage.text)}`,
  ];
}
