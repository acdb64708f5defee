{{- with .Values.monitoring.receiver }}
{{- if not (include "stalewatch.isMonitored" $) }}{{ fail "monitoring.receiver needs the rules: set monitoring.enabled=true, or remove the receiver" }}{{ end }}
{{- range .webhookConfigs }}
{{- if .url }}{{ fail "monitoring.receiver has a URL, which Helm and the cluster would show: put it into a Secret, and name that in urlSecret" }}{{ end }}
{{- end }}
{{- $receiver := deepCopy . }}
{{- /* Alertmanager's own Slack message has no text. */}}
{{- range $receiver.slackConfigs }}
  {{- $templates := $.Files.Get "slack.yaml" | fromYaml }}
  {{- /* Our text is plain and begins with its own title, but the user's may not. */}}
  {{- $_ := merge . (ternary (omit $templates "mrkdwnIn" "title") $templates (hasKey . "text")) }}
  {{- /* merge would replace false. */}}
  {{- if not (hasKey . "sendResolved") }}{{ $_ := set . "sendResolved" true }}{{ end }}
{{- end }}
{{- /* PagerDuty's title would only have label values. */}}
{{- range $receiver.pagerdutyConfigs }}{{ $_ := merge . (dict "description" "{{ with index (or .Alerts.Firing .Alerts) 0 }}{{ .Annotations.summary }}{{ end }}") }}{{ end }}
{{- $routing := include "stalewatch.routing" $ | fromJson }}
{{- $spec := include "stalewatch.mixin" (dict "root" $ "name" "alertmanager") | fromJson }}
{{- range $spec.receivers }}{{ if ne .name "nobody" }}{{ $_ := merge . $receiver }}{{ end }}{{ end }}
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  {{- merge (pick $routing "namespace" "labels") (include "stalewatch.metadata" $ | fromYaml) | toYaml | nindent 2 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
