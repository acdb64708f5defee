{{/* monitoring.config for the generated templates, as JSON. Its texts are escaped for use between double quotes. */}}
{{- define "stalewatch.mixinSettings" -}}
{{- $config := .Values.monitoring.config | default dict }}
{{- $texts := dict "clusterLabel" (get $config "cluster-label" | default "cluster") "namespaceLabel" (include "stalewatch.namespaceLabel" .) }}
{{- range $key, $flag := dict "selector" "selector" "controllerSelector" "controller-selector" }}
  {{- $_ := set $texts $key (regexReplaceAll `(?s)^\{(.*)\}$` (get $config $flag | default "" | trim) "${1}") }}
{{- end }}
{{- range $key, $flag := dict "statusUrl" "status-url" "grafanaUrl" "grafana-url" "runbookUrl" "runbook-url" }}
  {{- $_ := set $texts $key (regexReplaceAll "/+$" (get $config $flag | default "") "") }}
{{- end }}
{{- $settings := dict "noNativeHistograms" (not (dig "native-histograms" true $config)) "noKeepFiringFor" (not (dig "keep-firing-for" true $config)) }}
{{- range $key, $text := $texts }}{{ $_ := set $settings $key (toJson $text | trimPrefix `"` | trimSuffix `"`) }}{{ end }}
{{- set $settings "ownerLabels" (include "stalewatch.ownerLabels" . | fromJsonArray) | toJson }}
{{- end }}

{{/* The names that alerts have for the keys in the sidecar's flag owner-labels, as a JSON list. */}}
{{- define "stalewatch.ownerLabels" -}}
{{- $config := .Values.monitoring.config | default dict }}
{{- $taken := concat (keys ($config.label | default dict)) (values (pick $config "cluster-label" "namespace-label")) }}
{{- $names := list }}
{{- range get (.Values.config | default dict) "owner-labels" | join "," | splitList "," }}
  {{- $name := regexReplaceAll `^\d` (regexReplaceAll `\W` (trim .) "_") "_${0}" }}
  {{- if has $name $taken }}{{ fail (printf "config.owner-labels and monitoring.config both use the label %s: remove it from one" $name) }}{{ end }}
  {{- $names = append $names $name }}
{{- end }}
{{- compact $names | uniq | toJson }}
{{- end }}

{{- define "stalewatch.namespaceLabel" -}}
{{ get (.Values.monitoring.config | default dict) "namespace-label" | default "namespace" }}
{{- end }}

{{/* Takes `root` and the `name` of a generated template. Returns its result as JSON. */}}
{{- define "stalewatch.mixin" -}}
{{- $result := include (print "stalewatch.generated." .name) (include "stalewatch.mixinSettings" .root | fromJson) | fromYaml }}
{{- required (printf "cannot apply monitoring.config to the %s: %v" .name $result.Error) $result.generated | toJson }}
{{- end }}

{{/* Takes an `alert` and the `severities`. Returns a pattern for the alerts about workloads that are less severe, and so can't cover it. */}}
{{- define "stalewatch.weakerAlerts" -}}
{{- $ranks := dict "critical" 3 "warning" 2 "" 2 "info" 1 "off" 0 "false" 0 }}
{{- $weaker := list }}
{{- range $other := list "StalewatchJobStuck" "StalewatchJobFailed" "StalewatchJobOwnerStuck" }}
  {{- if lt (get $ranks (get $.severities $other)) (get $ranks (get $.severities $.alert)) }}{{ $weaker = append $weaker $other }}{{ end }}
{{- end }}
{{- join "|" $weaker }}
{{- end }}

{{/* The rule file, with the labels and severities of monitoring.config. */}}
{{- define "stalewatch.rules" -}}
{{- $config := .Values.monitoring.config | default dict }}
{{- $labels := include "stalewatch.texts" $config.label | fromJson }}
{{- $severities := include "stalewatch.texts" $config.severity | fromJson }}
{{- $file := include "stalewatch.mixin" (dict "root" . "name" "rules") | fromJson }}
{{- $sustained := dict "cluster:stalewatch_internal_cut_off:timestamp" "StalewatchApiServerUnreachable" "cluster:stalewatch_internal_behind:group" "StalewatchApiServerStale" }}
{{- $groups := list }}
{{- range $group := $file.groups }}
  {{- $rules := list }}
  {{- range $rule := $group.rules }}
    {{- /* An alert that notifies nobody must not hold back its symptoms. */}}
    {{- $cause := get $sustained ($rule.record | default "") }}
    {{- if and $cause (has (get $severities $cause) (list "off" "false" "info")) }}{{ continue }}{{ end }}
    {{- if $rule.alert }}
      {{- $severity := get $severities $rule.alert }}
      {{- /* Without quotes, Helm reads `off` as false. */}}
      {{- if has $severity (list "off" "false") }}{{ continue }}{{ end }}
      {{- with include "stalewatch.weakerAlerts" (dict "alert" $rule.alert "severities" $severities) }}
        {{- $_ := set $rule "expr" (replace `covered_by=""` (printf `covered_by=~"|%s"` .) $rule.expr) }}
      {{- end }}
      {{- if $severity }}
        {{- /* Findings that differ only in their severity would otherwise be duplicates. */}}
        {{- if contains "$labels" $rule.labels.severity }}{{ $_ := set $rule "expr" (printf "max without (severity) (%s)" $rule.expr) }}{{ end }}
        {{- $_ := set $rule.labels "severity" $severity }}
      {{- end }}
      {{- range $name, $value := $labels }}{{ $_ := set $rule.labels $name $value }}{{ end }}
    {{- end }}
    {{- $rules = append $rules $rule }}
  {{- end }}
  {{- $groups = append $groups (set $group "rules" $rules) }}
{{- end }}
{{- with .Values.monitoring.testAlert }}
  {{- $test := include "stalewatch.generated.testAlert" (set (include "stalewatch.mixinSettings" $ | fromJson) "requestedAt" (int64 .)) | fromYaml }}
  {{- $own := ternary (dict "namespace" $.Release.Namespace) dict (eq $.Values.mode "namespace") }}
  {{- range $test.generated.rules }}{{ $_ := merge .labels $labels $own }}{{ end }}
  {{- $groups = append $groups $test.generated }}
{{- end }}
{{- $comments := include "stalewatch.mixin" (dict "root" . "name" "ruleComments") | fromJson -}}
groups:
{{- range $groups }}
- name: {{ .name }}
  rules:{{ if not .rules }} []{{ end }}
  {{- range .rules }}
  {{- range get $comments (.alert | default .record) | default list }}
  {{ . }}
  {{- end }}
  {{- list . | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
