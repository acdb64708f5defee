{{- $values := .Values.dashboards | default dict }}
{{- if or $values.enabled (and (include "stalewatch.isMonitored" .) .Values.monitoring.dashboards) }}
{{- $labels := mergeOverwrite (include "stalewatch.labels" . | fromYaml) (dict "grafana_dashboard" "1") (include "stalewatch.texts" $values.labels | fromJson) }}
{{- /* A Flux Kustomization with postBuild would take Grafana's variables for its own. */}}
{{- $annotations := mergeOverwrite (dict "kustomize.toolkit.fluxcd.io/substitute" "disabled") (include "stalewatch.texts" $values.annotations | fromJson) }}
{{- $files := include "stalewatch.mixin" (dict "root" . "name" "dashboards") | fromJson }}
{{- /*
Each dashboard has its own ConfigMap, because `kubectl apply` copies an object into an annotation of at most 256 KiB.
The first one keeps the name of the ConfigMap that used to hold all dashboards, so applying it removes the old copies without `--prune`.
*/}}
{{- range $index, $name := list "jobs" "controllers" "sync-period" }}
{{- $file := printf "stalewatch-%s.json" $name }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "stalewatch.name" $ }}-dashboards{{ if $index }}-{{ $name }}{{ end }}
  namespace: {{ include "stalewatch.text" $values.namespace | default $.Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
data:
  {{ $file }}: |
    {{- get $files $file | toJson | nindent 4 }}
{{- end }}
{{- end }}
