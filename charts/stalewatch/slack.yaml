# Generated from src/alerting: npm run generate. Changes made here are lost.
# The templates of a Slack message.
fallback: '{{ with index (or .Alerts.Firing .Alerts) 0 }}{{ if eq .Status "resolved" }}Resolved: {{ end }}{{ .Annotations.summary | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;" }}{{ end }}'
title: '{{ "" }}'
text: |-
  {{ range $i, $_ := .Alerts.Firing }}{{ if lt $i 10 }}{{ .Annotations.summary | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;" }}
  {{ .Annotations.description | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;" }}

  {{ else if eq $i 10 }}Alertmanager shows the other firing alerts.
  {{ end }}{{ end }}{{ range $i, $_ := .Alerts.Resolved }}{{ if lt $i 10 }}Resolved: {{ .Annotations.summary | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;" }}

  {{ else if eq $i 10 }}Alertmanager shows the other resolved alerts.
  {{ end }}{{ end }}
footer: "{{ with index (or .Alerts.Firing .Alerts) 0 }}{{ .Labels.alertname }}{{ end }}"
mrkdwnIn:
  - pretext
