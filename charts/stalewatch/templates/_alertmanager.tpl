{{/* Whether the inhibitions need an object of their own, because the chart has rules but no route. In mode namespace, they couldn't reach Alertmanager. */}}
{{- define "stalewatch.needsInhibitions" -}}
{{- $values := .Values.monitoring }}
{{- $isPossible := and (ne .Values.mode "namespace") (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1alpha1/AlertmanagerConfig") }}
{{- if and (include "stalewatch.isMonitored" .) $values.rules (dig "inhibitions" true $values) (not $values.receiver) $isPossible }}true{{ end }}
{{- end }}

{{/* How Alertmanager gets the route, as JSON: the `namespace` and the `labels` of the AlertmanagerConfig, and what was `found` and is `left` to do. */}}
{{- define "stalewatch.routing" -}}
{{- $values := .Values.monitoring }}
{{- $wanted := include "stalewatch.text" $values.alertmanagerNamespace }}
{{- $byAge := dict }}
{{- if and .Values.prometheus.lookup (ne .Values.mode "namespace") (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/Alertmanager") }}
  {{- range (lookup "monitoring.coreos.com/v1" "Alertmanager" $wanted "").items }}
    {{- $_ := set $byAge (print .metadata.creationTimestamp .metadata.namespace "/" .metadata.name) . }}
  {{- end }}
{{- end }}
{{- $alertmanager := get $byAge (keys $byAge | sortAlpha | first | default "") | default dict }}
{{- $namespace := $wanted | default (dig "metadata" "namespace" .Release.Namespace $alertmanager) }}
{{- $labels := include "stalewatch.monitoringLabels" . | fromJson }}
{{- $object := dict "field" "alertmanagerConfig" "namespace" $namespace "labels" $labels "fixed" $values.labels "expressions" list }}
{{- $strategy := "OnNamespaceExceptForAlertmanagerNamespace" }}
{{- $older := "Before Prometheus Operator 0.84, use the type None, which lets every AlertmanagerConfig receive the alerts of all namespaces." }}
{{- $what := ternary "inhibitions" "route" (not $values.receiver) }}
{{- $secrets := ternary "" (printf " The Secrets of the receiver must be in namespace %s." $namespace) (not $values.receiver) }}
{{- $found := list }}
{{- $left := list }}
{{- with $alertmanager }}
  {{- $title := printf "Alertmanager %s/%s" $namespace .metadata.name }}
  {{- with include "stalewatch.select" (dict "root" $ "prometheus" . "object" $object) }}
    {{- $left = append $left (printf "%s does not select the %s: %s." $title $what .) }}
  {{- else }}
    {{- $found = append $found (printf "%s selects the %s.%s" $title $what $secrets) }}
  {{- end }}
  {{- if eq (dig "alertmanagerConfigMatcherStrategy" "type" "OnNamespace" .spec) "OnNamespace" }}
    {{- $patch := toJson (dict "spec" (dict "alertmanagerConfigMatcherStrategy" (dict "type" $strategy))) }}
    {{- $left = append $left (printf "%s applies the %s only to alerts about its own namespace. Change that where it comes from, or run: kubectl -n %s patch alertmanager %s --type=merge -p '%s'\n    %s" $title $what $namespace .metadata.name $patch $older) }}
  {{- end }}
{{- else }}
  {{- $found = list (printf "The chart found no Alertmanager, or did not look. It put the %s into namespace %s.%s" $what $namespace $secrets) }}
  {{- if not $values.receiver }}
    {{- $found = append $found (printf "The inhibitions are optional, and keep a fault that pages from also sending a warning. To use them, set monitoring.alertmanagerNamespace to the namespace of your Alertmanager, and its alertmanagerConfigMatcherStrategy.type to %s. Or add alerts/inhibitions.yaml to its configuration, and set monitoring.inhibitions=false." $strategy) }}
  {{- else if ne .Values.mode "namespace" }}
    {{- $left = list (printf "Set monitoring.alertmanagerNamespace to the namespace of your Alertmanager, and its alertmanagerConfigMatcherStrategy.type to %s. %s" $strategy $older) }}
  {{- end }}
{{- end }}
{{- toJson (dict "namespace" $namespace "labels" $object.labels "found" $found "left" $left) }}
{{- end }}

{{/* What the chart has `found` out about Prometheus and Alertmanager, and what is `left` to do, as JSON. */}}
{{- define "stalewatch.monitoringNotes" -}}
{{- $values := .Values.monitoring }}
{{- $monitoring := include "stalewatch.monitoring" . | fromJson }}
{{- $hasObject := or $values.receiver (include "stalewatch.needsInhibitions" .) }}
{{- $routing := dict }}
{{- if $hasObject }}{{ $routing = include "stalewatch.routing" . | fromJson }}{{ end }}
{{- $found := concat ($monitoring.found | default list) ($routing.found | default list) }}
{{- $left := concat ($monitoring.left | default list) ($routing.left | default list) }}
{{- if not $values.receiver }}
  {{- $found = append $found "The chart has no route, so your own Alertmanager configuration must send the alerts, and should group them by program_id. Or set monitoring.receiver." }}
{{- end }}
{{- if and $values.rules (not $hasObject) }}
  {{- $found = append $found "Without the inhibitions in alerts/inhibitions.yaml, a fault that pages can also send a warning." }}
{{- end }}
{{- toJson (dict "found" $found "left" $left) }}
{{- end }}
