# Generated from src/alerting: npm run generate. Changes made here are lost.
# The title and the text of a Slack message.
title: '{{ if eq .Status "resolved" }}Resolved: {{ end }}{{ or .CommonLabels.alertname "Stalewatch" }}{{ with .CommonLabels.namespace }} in {{ . }}{{ end }}'
text: |-
  {{ range $i, $alert := .Alerts }}{{ if lt $i 10 }}
  {{- if eq .Status "resolved" }}Resolved: {{ .Annotations.summary }}{{ else }}{{ .Annotations.summary }}
  {{ .Annotations.description }}{{ end }}

  {{ else if eq $i 10 }}Alertmanager shows the other alerts.{{ end }}{{ end }}
