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
{{- $labels := merge (include "stalewatch.labels" . | fromYaml) (include "stalewatch.texts" $values.labels | fromJson) }}
{{- $object := dict "field" "alertmanagerConfig" "namespace" $namespace "labels" $labels "fixed" $values.labels "expressions" list }}
{{- $strategy := "OnNamespaceExceptForAlertmanagerNamespace" }}
{{- $older := "Before Prometheus Operator 0.84, use the type None, which lets every AlertmanagerConfig receive the alerts of all namespaces." }}
{{- $found := list }}
{{- $left := list }}
{{- with $alertmanager }}
  {{- $title := printf "Alertmanager %s/%s" $namespace .metadata.name }}
  {{- with include "stalewatch.select" (dict "root" $ "prometheus" . "object" $object) }}
    {{- $left = append $left (printf "%s does not select the route: %s." $title .) }}
  {{- else }}
    {{- $found = append $found (printf "%s selects the route. The Secrets of the receiver must be in namespace %s." $title $namespace) }}
  {{- end }}
  {{- if eq (dig "alertmanagerConfigMatcherStrategy" "type" "OnNamespace" .spec) "OnNamespace" }}
    {{- $patch := toJson (dict "spec" (dict "alertmanagerConfigMatcherStrategy" (dict "type" $strategy))) }}
    {{- $left = append $left (printf "%s routes only alerts about its own namespace. Change that where it comes from, or run: kubectl -n %s patch alertmanager %s --type=merge -p '%s'\n    %s" $title $namespace .metadata.name $patch $older) }}
  {{- end }}
{{- else }}
  {{- $found = list (printf "The chart found no Alertmanager, or did not look. The route is in namespace %s, where the Secrets of the receiver must be too." $namespace) }}
  {{- if ne .Values.mode "namespace" }}
    {{- $left = list (printf "Set monitoring.alertmanagerNamespace to the namespace of your Alertmanager, and its alertmanagerConfigMatcherStrategy.type to %s. %s" $strategy $older) }}
  {{- end }}
{{- end }}
{{- toJson (dict "namespace" $namespace "labels" $object.labels "found" $found "left" $left) }}
{{- end }}
