{{- define "stalewatch.monitoringTypes" -}}
servicemonitors, podmonitors, prometheusrules, alertmanagerconfigs
{{- end }}

{{/*
"true" if the release uses Prometheus Operator, or else empty. With auto, a receiver implies it. Otherwise the first installation decides, and an upgrade reads the
choice from its ClusterRole. Argo CD passes the cluster's kinds too, but can't read any role, not even view, which every cluster has.
*/}}
{{- define "stalewatch.isMonitored" -}}
{{- $choice := toString .Values.monitoring.enabled }}
{{- $kinds := .Capabilities.APIVersions }}
{{- $hasOperator := and ($kinds.Has "monitoring.coreos.com/v1/ServiceMonitor") ($kinds.Has "monitoring.coreos.com/v1/PrometheusRule") }}
{{- if or (eq $choice "true") (and (eq $choice "auto") .Values.monitoring.receiver) }}true
{{- else if and (eq $choice "auto") (eq .Values.mode "cluster") $hasOperator }}
  {{- $role := lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" (ternary "view" (include "stalewatch.name" .) .Release.IsInstall) }}
  {{- $isChosen := and $role .Release.IsInstall }}
  {{- range $role.rules }}{{ $isChosen = or $isChosen (eq (join ", " .resources) (include "stalewatch.monitoringTypes" $)) }}{{ end }}
  {{- if $isChosen }}true{{ end }}
{{- end }}
{{- end }}

{{/* The name of the service account and the Secret that the chart creates for scrapes. Empty if they need no token, or the user has one. */}}
{{- define "stalewatch.scraper" -}}
{{- if and (include "stalewatch.isMonitored" .) (include "stalewatch.secure" .) (not (include "stalewatch.text" .Values.monitoring.tokenSecret)) }}
{{- include "stalewatch.name" . }}-scraper
{{- end }}
{{- end }}

{{- define "stalewatch.monitorKind" -}}
{{ if .Values.monitoring.podMonitor }}PodMonitor{{ else }}ServiceMonitor{{ end }}
{{- end }}

{{/*
Why the chart does not look for Prometheus objects. Empty if it does.
A forbidden lookup would end the installation, and a template cannot catch that. But the chart looks only if its ClusterRole has the
permission to list these types, and Kubernetes lets users create a role only with permissions that they have (or the verb `escalate`).
*/}}
{{- define "stalewatch.whyNoLookup" -}}
{{- if not .Values.prometheus.lookup }}prometheus.lookup is off
{{- else if eq .Values.mode "namespace" }}mode namespace needs no permission outside its namespace
{{- else if and .Values.monitoring.labels .Values.prometheus.serviceAccount }}monitoring.labels and prometheus.serviceAccount are set
{{- end }}
{{- end }}

{{/*
The Prometheus and PrometheusAgent objects that fit the values, as a JSON list. The oldest is first, so that a new one never takes its
labels. If a lookup is forbidden, Helm prints the name of this template.
*/}}
{{- define "stalewatch.lookup, which prometheus.lookup=false skips" -}}
{{- $wanted := include "stalewatch.texts" (pick .Values.prometheus "namespace" "serviceAccount") | fromJson }}
{{- $byAge := dict }}
{{- range $kind, $version := dict "Prometheus" "monitoring.coreos.com/v1" "PrometheusAgent" "monitoring.coreos.com/v1alpha1" }}
  {{- if $.Capabilities.APIVersions.Has (printf "%s/%s" $version $kind) }}
    {{- range (lookup $version $kind ($wanted.namespace | default "") "").items }}
      {{- $account := .spec.serviceAccountName | default "default" }}
      {{- $title := printf "%s %s/%s" $kind .metadata.namespace .metadata.name }}
      {{- if eq $account ($wanted.serviceAccount | default $account) }}
        {{- $_ := set $byAge (print .metadata.creationTimestamp $title) (dict "kind" $kind "title" $title "metadata" .metadata "spec" .spec) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $sorted := list }}
{{- range $byAge }}{{ $sorted = append $sorted . }}{{ end }}
{{- toJson $sorted }}
{{- end }}

{{/*
How Prometheus reaches this release, as JSON: the `monitorLabels` and the `ruleLabels`, and sentences about what was `found` and
what is `left` to do.
*/}}
{{- define "stalewatch.monitoring" -}}
{{- $values := .Values.monitoring }}
{{- $kind := include "stalewatch.monitorKind" . }}
{{- $secure := include "stalewatch.secure" . }}
{{- $secret := include "stalewatch.text" $values.tokenSecret }}
{{- $labels := include "stalewatch.monitoringLabels" . | fromJson }}
{{- $monitor := dict "field" (untitle $kind) "labels" $labels "fixed" $values.labels "expressions" list }}
{{- $rules := dict "field" "rule" "labels" $labels "fixed" $values.labels "expressions" list }}
{{- $whyNoLookup := include "stalewatch.whyNoLookup" . }}
{{- $all := list }}
{{- if not $whyNoLookup }}{{ $all = include "stalewatch.lookup, which prometheus.lookup=false skips" . | fromJsonArray }}{{ end }}
{{- $found := list }}
{{- $left := list }}
{{- $others := list }}

{{- range $all }}
  {{- $changes := include "stalewatch.select" (dict "root" $ "prometheus" . "object" $monitor) }}
  {{- if $changes }}
    {{- $others = append $others (printf "%s does not select the %s. If it should, %s." .title $kind $changes) }}
    {{- continue }}
  {{- end }}
  {{- $found = append $found (printf "%s selects the %s." .title $kind) }}
  {{- $enforces := eq (.spec.enforcedNamespaceLabel | default "") "namespace" }}
  {{- if and (or .spec.overrideHonorLabels (and $enforces (not .spec.excludedFromEnforcement))) (eq (include "stalewatch.namespaceLabel" $) "namespace") }}
    {{- $left = append $left (printf "%s overwrites the namespace of each Job: set monitoring.config.namespace-label=exported_namespace, and run `stalewatch doctor`." .title) }}
  {{- end }}
  {{- if not $values.rules }}{{ continue }}{{ end }}
  {{- if eq .kind "PrometheusAgent" }}
    {{- $left = append $left (printf "%s evaluates no rules. Install those of `stalewatch rules` where it sends its samples." .title) }}
    {{- continue }}
  {{- end }}
  {{- $changes = include "stalewatch.select" (dict "root" $ "prometheus" . "object" $rules) }}
  {{- if $changes }}
    {{- $left = append $left (printf "%s does not select the rules, so it raises no alerts: %s." .title $changes) }}
  {{- else }}
    {{- $found = append $found "It selects the rules." }}
  {{- end }}
{{- end }}

{{- /* One Prometheus that scrapes is enough. */}}
{{- if $found }}{{ $found = concat $found $others }}{{ else }}{{ $left = $others }}{{ end }}
{{- if not $all }}
  {{- if $whyNoLookup }}
    {{- $found = list (printf "The chart did not look for a Prometheus, because %s." $whyNoLookup) }}
  {{- else }}
    {{- $found = list "The chart found no Prometheus that fits its values. It cannot look in `helm template` and Argo CD." }}
  {{- end }}
  {{- if not $values.labels }}
    {{- $left = append $left "If your Prometheus selects by labels, set monitoring.labels. kube-prometheus-stack needs release=NAME, with the name of its own release." }}
  {{- end }}
{{- end }}
{{- if and $secure $secret }}
  {{- $left = append $left (printf "Check that the Secret %s/%s has the key token, with the token of a service account that may read /metrics." .Release.Namespace $secret) }}
{{- else if and $secure (eq .Values.mode "namespace") }}
  {{- $left = append $left (printf "Mode namespace can't grant get on /metrics. Have a cluster admin grant it to the service account %s/%s." .Release.Namespace (include "stalewatch.scraper" .)) }}
{{- end }}
{{- toJson (dict "monitorLabels" $monitor.labels "ruleLabels" $rules.labels "found" $found "left" $left) }}
{{- end }}
