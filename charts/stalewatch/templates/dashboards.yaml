{{- if and .Values.monitoring.enabled .Values.monitoring.dashboards }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "stalewatch.name" . }}-dashboards
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "stalewatch.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  {{- range $name, $dashboard := include "stalewatch.mixin" (dict "root" . "name" "dashboards") | fromJson }}
  {{ $name }}: |
    {{- toJson $dashboard | nindent 4 }}
  {{- end }}
{{- end }}
