{{- if include "stalewatch.needsInhibitions" . }}
{{- $routing := include "stalewatch.routing" . | fromJson }}
{{- $spec := include "stalewatch.mixin" (dict "root" . "name" "alertmanager") | fromJson }}
{{- $name := dict "name" (printf "%s-inhibitions" (include "stalewatch.name" .)) }}
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  {{- merge $name (pick $routing "namespace" "labels") (include "stalewatch.metadata" . | fromYaml) | toYaml | nindent 2 }}
spec:
  {{- pick $spec "inhibitRules" | toYaml | nindent 2 }}
{{- end }}
