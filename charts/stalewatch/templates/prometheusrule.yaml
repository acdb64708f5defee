{{- if and .Values.monitoring.testAlert (not (and (include "stalewatch.isMonitored" .) .Values.monitoring.rules)) }}
{{- fail "monitoring.testAlert is one of the rules: set monitoring.enabled and monitoring.rules, or set it to 0" }}
{{- end }}
{{- if and (include "stalewatch.isMonitored" .) .Values.monitoring.rules }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- set (include "stalewatch.metadata" . | fromYaml) "labels" (include "stalewatch.monitoring" . | fromJson).ruleLabels | toYaml | nindent 2 }}
spec:
  {{- include "stalewatch.rules" . | nindent 2 }}
{{- end }}
