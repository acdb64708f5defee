{{- define "stalewatch.name" -}}
{{ ternary .Release.Name (printf "%s-stalewatch" .Release.Name) (contains "stalewatch" .Release.Name) | trunc 63 }}
{{- end }}

{{- define "stalewatch.stateName" -}}
{{ include "stalewatch.name" . }}-state
{{- end }}

{{- define "stalewatch.selectorLabels" -}}
app.kubernetes.io/name: stalewatch
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The labels of every object. Selectors leave out commonLabels, because a Deployment's selector can't change. */}}
{{- define "stalewatch.labels" -}}
{{- $common := include "stalewatch.texts" .Values.commonLabels | fromJson }}
{{- range $key, $_ := pick $common "app.kubernetes.io/name" "app.kubernetes.io/instance" "stalewatch" }}
{{- fail (printf "commonLabels can't set %s, because the chart's selectors use that label: remove it" $key) }}
{{- end }}
{{- include "stalewatch.selectorLabels" . }}
{{- with $common }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{/* The labels of the objects that Prometheus Operator selects, as JSON. monitoring.labels take precedence over commonLabels. */}}
{{- define "stalewatch.monitoringLabels" -}}
{{- $labels := include "stalewatch.labels" . | fromYaml }}
{{- mergeOverwrite $labels (include "stalewatch.texts" .Values.monitoring.labels | fromJson) (include "stalewatch.selectorLabels" . | fromYaml) | toJson }}
{{- end }}

{{/* Argo CD may replace app.kubernetes.io/instance on the Service, but not in the selectors or on the pods. */}}
{{- define "stalewatch.serviceSelector" -}}
app.kubernetes.io/name: stalewatch
stalewatch: {{ .Release.Name | quote }}
{{- end }}

{{- define "stalewatch.metadata" -}}
name: {{ include "stalewatch.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "stalewatch.labels" . | nindent 2 }}
{{- end }}

{{/* Helm reads 20261225 and true as a number and a Boolean, also where text is meant. Unlike toString, toJson prints no exponent. */}}
{{- define "stalewatch.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else if not (kindIs "invalid" .) }}{{ toJson . }}{{ end }}
{{- end }}

{{/* Takes a map. Returns it as JSON, with its numbers and Booleans as text. */}}
{{- define "stalewatch.texts" -}}
{{- $texts := dict }}
{{- range $key, $value := . }}{{ if not (kindIs "invalid" $value) }}{{ $_ := set $texts $key (include "stalewatch.text" $value) }}{{ end }}{{ end }}
{{- toJson $texts }}
{{- end }}

{{/* Takes a list of variables, tolerations or references. Returns it as JSON, with their names, keys and values as text. */}}
{{- define "stalewatch.entries" -}}
{{- $entries := list }}
{{- range . }}{{ $entries = append $entries (merge (include "stalewatch.texts" (pick . "name" "key" "value") | fromJson) (omit . "name" "key" "value")) }}{{ end }}
{{- toJson $entries }}
{{- end }}

{{/* The pod of a controller has its own values for the usual labels. */}}
{{- define "stalewatch.podSelector" -}}
{{- if eq .Values.mode "sidecar" -}}
stalewatch: {{ .Release.Name | quote }}
{{- else -}}
{{ include "stalewatch.selectorLabels" . }}
{{- end }}
{{- end }}

{{- define "stalewatch.serviceAccount" -}}
{{- $existing := include "stalewatch.text" .Values.serviceAccount.existing }}
{{- if eq .Values.mode "sidecar" -}}
{{ required "mode sidecar needs the service account of your controller: set serviceAccount.existing" $existing | toYaml }}
{{- else -}}
{{ $existing | default (include "stalewatch.name" .) | toYaml }}
{{- end }}
{{- end }}

{{/* The file of --config. Reviews of tokens need a cluster-wide permission, so mode namespace does without. */}}
{{- define "stalewatch.config" -}}
{{- $config := dict "metrics-secure" (ne .Values.mode "namespace") }}
{{- if eq .Values.mode "namespace" }}{{ $_ := set $config "namespace" .Release.Namespace }}{{ end }}
{{- if (.Values.logs | default dict).enabled }}{{ $_ := set $config "keep-logs" true }}{{ end }}
{{- $logs := (.Values.logs | default dict).controllers | default dict }}
{{- if $logs.enabled }}
{{- $_ := set $config "controller-logs" true }}
{{- $names := list }}
{{- range $logs.namespaces }}{{ $names = append $names (include "stalewatch.text" .) }}{{ end }}
{{- with $names }}{{ $_ := set $config "controller-logs-namespace" . }}{{ end }}
{{- end }}
{{- $config = mergeOverwrite $config .Values.config }}
{{- if .Values.controllers }}
{{- $paths := get $config "controllers" | default list }}
{{- $_ := set $config "controllers" (append (ternary $paths (list $paths) (kindIs "slice" $paths)) "/etc/stalewatch/controllers.yaml") }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* The other files in /etc/stalewatch. */}}
{{- define "stalewatch.files" -}}
{{- $files := include "stalewatch.texts" .Values.files | fromJson }}
{{- with .Values.controllers }}
{{- if hasKey $files "controllers.yaml" }}{{ fail "the value controllers creates controllers.yaml: give your entry of files another name" }}{{ end }}
{{- $_ := set $files "controllers.yaml" (toYaml .) }}
{{- end }}
{{- toJson $files }}
{{- end }}

{{/* Empty if /metrics uses plain HTTP without tokens. */}}
{{- define "stalewatch.secure" -}}
{{ if get (include "stalewatch.config" . | fromYaml) "metrics-secure" }}true{{ end }}
{{- end }}

{{/*
The resources of operators that the role covers, by API group, as JSON. Users can grant only what they hold, and the admin of a namespace
holds nothing for a type that is not installed. So if Helm knows the types of the cluster, a Role gets only those, and keeps what it has.
Without a cluster, Helm knows some API versions but no kinds.
*/}}
{{- define "stalewatch.operatorTypes" -}}
{{- $clusterWide := ne .Values.mode "namespace" }}
{{- $all := .Files.Get "operator-types.yaml" | fromYaml }}
{{- $wanted := .Values.rbac.apiGroups }}
{{- if not (kindIs "slice" $wanted) }}
  {{- $wanted = keys $all }}
  {{- if and (not $clusterWide) (include "stalewatch.knowsKinds" .) }}
    {{- $wanted = list }}
    {{- range .Capabilities.APIVersions }}{{ $wanted = append $wanted (splitList "/" . | first) }}{{ end }}
    {{- $role := lookup "rbac.authorization.k8s.io/v1" "Role" .Release.Namespace (include "stalewatch.name" .) }}
    {{- range $role.rules }}{{ $wanted = concat $wanted (.apiGroups | default list) }}{{ end }}
  {{- end }}
{{- end }}
{{- $types := dict }}
{{- range $group, $scopes := $all }}
  {{- $resources := $scopes.namespaced | default list }}
  {{- if $clusterWide }}{{ $resources = concat $resources ($scopes.clusterScoped | default list) }}{{ end }}
  {{- if and $resources (has $group $wanted) }}{{ $_ := set $types $group $resources }}{{ end }}
{{- end }}
{{- toJson $types }}
{{- end }}

{{/* Empty in `helm template`. Argo CD passes the kinds of its cluster, although it cannot look anything up. */}}
{{- define "stalewatch.knowsKinds" -}}
{{ if .Capabilities.APIVersions.Has "batch/v1/Job" }}true{{ end }}
{{- end }}

{{/*
The custom resources that can have a status, as a JSON list of group, resource and hasSubresource. Empty unless rbac.installedTypes is set
and Helm can look them up.
*/}}
{{- define "stalewatch.typesWithStatus" -}}
{{- $types := list }}
{{- if and .Values.rbac.installedTypes (ne .Values.mode "namespace") }}
  {{- range (lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "").items }}
    {{- $hasSubresource := false }}
    {{- $hasField := false }}
    {{- range .spec.versions }}
      {{- if .served }}
        {{- $schema := dig "schema" "openAPIV3Schema" dict . }}
        {{- if hasKey (.subresources | default dict) "status" }}{{ $hasSubresource = true }}{{ end }}
        {{- if or (hasKey ($schema.properties | default dict) "status") (get $schema "x-kubernetes-preserve-unknown-fields") }}{{ $hasField = true }}{{ end }}
      {{- end }}
    {{- end }}
    {{- if or $hasSubresource $hasField }}{{ $types = append $types (dict "group" .spec.group "resource" .spec.names.plural "hasSubresource" $hasSubresource) }}{{ end }}
  {{- end }}
{{- end }}
{{- toJson $types }}
{{- end }}

{{/* The installed custom resources that the role covers, by API group, as JSON. */}}
{{- define "stalewatch.installedTypes" -}}
{{- $types := dict }}
{{- range include "stalewatch.typesWithStatus" . | fromJsonArray }}
  {{- if or .hasSubresource $.Values.rbac.typesWithoutSubresource }}{{ $_ := set $types .group (append (get $types .group | default list) .resource) }}{{ end }}
{{- end }}
{{- toJson $types }}
{{- end }}

{{/* Takes rules, a group and a resource. Empty unless the rules grant list and watch. With a `*` in either name, one type that fits is enough. */}}
{{- define "stalewatch.covers" -}}
{{- $group := printf "^%s$" (regexQuoteMeta .group | replace "\\*" ".*") }}
{{- $verbs := list }}
{{- range .rules }}
  {{- $resources := .resources | default list }}
  {{- $hasGroup := false }}
  {{- range .apiGroups }}{{ if or (eq . "*") (regexMatch $group .) }}{{ $hasGroup = true }}{{ end }}{{ end }}
  {{- if and $hasGroup (not .resourceNames) (or (eq $.resource "*") (has $.resource $resources) (has "*" $resources)) }}
    {{- $verbs = concat $verbs (.verbs | default list) }}
  {{- end }}
{{- end }}
{{- if or (has "*" $verbs) (and (has "list" $verbs) (has "watch" $verbs)) }}true{{ end }}
{{- end }}

{{/* The name of the claim for the state directory. Empty without persistence. */}}
{{- define "stalewatch.claim" -}}
{{- $persistence := .Values.persistence | default dict }}
{{- $claim := include "stalewatch.text" $persistence.existingClaim | default (ternary (include "stalewatch.name" .) "" (not (not $persistence.enabled))) }}
{{- if and $claim (eq .Values.mode "sidecar") }}
{{- fail "a claim would tie the pods of your controller to one node: remove the values of persistence, or use mode cluster or namespace" }}
{{- end }}
{{- $claim }}
{{- end }}
