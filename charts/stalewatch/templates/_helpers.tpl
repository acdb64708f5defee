{{- define "stalewatch.name" -}}
{{ ternary .Release.Name (printf "%s-stalewatch" .Release.Name) (contains "stalewatch" .Release.Name) | trunc 63 }}
{{- end }}

{{- define "stalewatch.labels" -}}
app.kubernetes.io/name: stalewatch
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "stalewatch.metadata" -}}
name: {{ include "stalewatch.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "stalewatch.labels" . | nindent 2 }}
{{- end }}

{{- define "stalewatch.monitoringMetadata" -}}
{{ merge (include "stalewatch.metadata" . | fromYaml) (dict "labels" .Values.monitoring.labels) | toYaml }}
{{- end }}

{{/* The pod of a controller has its own values for the usual labels. */}}
{{- define "stalewatch.podSelector" -}}
{{- if eq .Values.mode "sidecar" -}}
stalewatch: {{ .Release.Name | quote }}
{{- else -}}
{{ include "stalewatch.labels" . }}
{{- end }}
{{- end }}

{{- define "stalewatch.serviceAccount" -}}
{{- if eq .Values.mode "sidecar" -}}
{{ required "mode sidecar needs the service account of your controller: set serviceAccount.existing" .Values.serviceAccount.existing }}
{{- else -}}
{{ .Values.serviceAccount.existing | default (include "stalewatch.name" .) }}
{{- end }}
{{- end }}

{{/* The file of --config. Reviews of tokens need a cluster-wide permission, so mode namespace does without. */}}
{{- define "stalewatch.config" -}}
{{- $config := dict "metrics-secure" (ne .Values.mode "namespace") }}
{{- if eq .Values.mode "namespace" }}{{ $_ := set $config "namespace" .Release.Namespace }}{{ end }}
{{- mergeOverwrite $config .Values.config | toYaml }}
{{- end }}

{{/* Empty if /metrics uses plain HTTP without tokens. */}}
{{- define "stalewatch.secure" -}}
{{ if get (include "stalewatch.config" . | fromYaml) "metrics-secure" }}true{{ end }}
{{- end }}
