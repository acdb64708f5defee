{{/* Takes a label selector. Returns it as a JSON list of expressions. */}}
{{- define "stalewatch.expressions" -}}
{{- $all := list }}
{{- range $key, $value := .matchLabels }}
{{- $all = append $all (dict "key" $key "operator" "In" "values" (list $value)) }}
{{- end }}
{{- concat $all (.matchExpressions | default list) | default list | toJson }}
{{- end }}

{{/* Takes `expressions` and `labels`. Returns the expressions that the labels do not meet as text, which is empty if they meet all. */}}
{{- define "stalewatch.unmet" -}}
{{- $unmet := list }}
{{- range .expressions }}
{{- $values := .values | default list }}
{{- $exists := hasKey $.labels .key }}
{{- $in := and $exists (has (get $.labels .key) $values) }}
{{- if and (eq .operator "In") (not $in) }}{{ $unmet = append $unmet (printf "%s=%s" .key (join "|" $values)) }}
{{- else if and (eq .operator "NotIn") $in }}{{ $unmet = append $unmet (printf "%s!=%s" .key (join "|" $values)) }}
{{- else if and (eq .operator "Exists") (not $exists) }}{{ $unmet = append $unmet .key }}
{{- else if and (eq .operator "DoesNotExist") $exists }}{{ $unmet = append $unmet (printf "!%s" .key) }}
{{- end }}
{{- end }}
{{- join "," $unmet }}
{{- end }}

{{/*
Makes `prometheus` select `object` by adding to its `labels`, unless they are `fixed` or would no longer meet its `expressions`, which
are those of each Prometheus that selects it already. Returns what the user must change if that is not possible, and otherwise nothing.
The object's `field` is the start of the names of its selectors, such as "rule". Its `namespace` defaults to that of the release.
*/}}
{{- define "stalewatch.select" -}}
{{- $object := .object }}
{{- $spec := .prometheus.spec }}
{{- $namespace := $object.namespace | default .root.Release.Namespace }}
{{- $changes := list }}

{{- /* An empty selector matches everything. An unset one matches no object, and only the namespace of the Prometheus. */}}
{{- $field := printf "%sNamespaceSelector" $object.field }}
{{- if not (hasKey $spec $field) }}
  {{- if ne .prometheus.metadata.namespace $namespace }}{{ $changes = append $changes (printf "set its %s" $field) }}{{ end }}
{{- else if get $spec $field }}
  {{- /* Helm creates a new namespace only after it has rendered the chart. */}}
  {{- $labels := dict "kubernetes.io/metadata.name" $namespace }}
  {{- range (lookup "v1" "Namespace" "" "").items }}
    {{- if eq .metadata.name $namespace }}{{ $labels = .metadata.labels }}{{ end }}
  {{- end }}
  {{- with include "stalewatch.unmet" (dict "labels" $labels "expressions" (include "stalewatch.expressions" (get $spec $field) | fromJsonArray)) }}
    {{- $changes = append $changes (printf "label namespace %s to match %s" $namespace .) }}
  {{- end }}
{{- end }}

{{- $field = printf "%sSelector" $object.field }}
{{- if not (hasKey $spec $field) }}{{ $changes = append $changes (printf "set its %s" $field) }}{{ end }}
{{- $expressions := include "stalewatch.expressions" (get $spec $field | default dict) | fromJsonArray }}
{{- $labels := deepCopy $object.labels }}
{{- range $expressions }}
  {{- if and (not $object.fixed) (not (hasKey $labels .key)) (has .operator (list "In" "Exists")) }}
    {{- $_ := set $labels .key (first (.values | default (list "true"))) }}
  {{- end }}
{{- end }}
{{- $all := concat $object.expressions $expressions }}
{{- if include "stalewatch.unmet" (dict "labels" $labels "expressions" $all) }}
  {{- $unmet := include "stalewatch.unmet" (dict "labels" $object.labels "expressions" $expressions) }}
  {{- $changes = append $changes (printf "set monitoring.labels to match %s" $unmet) }}
{{- end }}

{{- if not $changes }}
  {{- $_ := set $object "labels" $labels }}
  {{- $_ = set $object "expressions" $all }}
{{- end }}
{{- join " and " $changes }}
{{- end }}
