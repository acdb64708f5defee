{{/* Generated from src/monitor/mixin: npm run generate. Changes made here are lost. */}}
{{- define "stalewatch.generated.rules" -}}
generated: {
  "groups": [
    {
      "name": "stalewatch.jobs",
      {{- if $.ownerLabels }}
      "rules": [
        {
          "record": "cluster:stalewatch_installed:timestamp",
          "expr": "min by ({{ $.clusterLabel }}) (\n  last_over_time(cluster:stalewatch_installed:timestamp[7d])\n  or stalewatch_check_start_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  or group by ({{ $.clusterLabel }}) (stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) * (time() + 60)\n)\nand on ({{ $.clusterLabel }}) last_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])",
        },
        {
          "record": "cause:stalewatch_explained:group",
          "expr": "group by ({{ $.clusterLabel }}, check, cause) (\n  stalewatch_stuck_since_timestamp_seconds{cause=~\".+ controller\"{{ with $.selector }}, {{ . }}{{ end }}} and on ({{ $.clusterLabel }}) max_over_time(\n    stalewatch_cache_state{name=\"kube-controller-manager\", resource=~\"jobs|pods|cronjobs\", state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  ) == 1\n  or stalewatch_stuck_since_timestamp_seconds{check=~\"kueue-suspended|kueue-quota-leak\"{{ with $.selector }}, {{ . }}{{ end }}} and on ({{ $.clusterLabel }}) last_over_time(\n    stalewatch_controller_finding_since_timestamp_seconds{program=\"kueue\", check=\"no-answer\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  )\n)",
        },
        {
          "record": "owner:stalewatch_finding_since:min",
          "expr": "min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, resource, reason, severity, cause) (label_replace(\n  (\n    stalewatch_stuck_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n    or stalewatch_failed_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n  )\n  unless on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, check)\n    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[10m])\n  # A finding of no-success that is no longer an effect has the check job-failed, but keeps its reason.\n  unless on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, reason) last_over_time(\n    stalewatch_stuck_since_timestamp_seconds{check=\"no-success\", caused_by!=\"\", caused_by!=\"job-failed\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  )\n  unless on ({{ $.clusterLabel }}, check, cause) cause:stalewatch_explained:group,\n  \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\"\n))\nor last_over_time(owner:stalewatch_finding_since:min[10m]) and on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  label_replace(stalewatch_finding_undated_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")",
        },
        {
          "record": "owner:stalewatch_old_finding:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (\n  owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"}\n    < on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n    unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_new_finding_since:min[1h])\n  or owner:stalewatch_finding_since:min\n    and on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_old_finding:group[1h])\n)",
        },
        {
          "record": "owner:stalewatch_new_finding_since:min",
          "expr": "owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"}\nand on ({{ $.clusterLabel }}) cluster:stalewatch_installed:timestamp\nunless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) owner:stalewatch_old_finding:group",
        },
        {
          "record": "owner:stalewatch_exported_labels:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (\n  label_replace(stalewatch_finding_labels_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")\n)",
        },
        {
          "record": "owner:stalewatch_labels:timestamp",
          "expr": "clamp_max(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1,\n  sum by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (\n    label_replace(time() * owner:stalewatch_exported_labels:group, \"is_exported\", \"true\", \"\", \"\")\n    or topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, last_over_time(owner:stalewatch_labels:timestamp[15m]))\n    or 0 * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (last_over_time(owner:stalewatch_new_finding_since:min[5m]))\n  )\n), time())\nand on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_new_finding_since:min[5m])",
        },
        {
          "record": "cause:stalewatch_labels:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ join ", label_" $.ownerLabels }}) (label_replace(label_join(\n  last_over_time(owner:stalewatch_new_finding_since:min{cause!=\"\"}[5m])\n  * on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left (label_{{ join ", label_" $.ownerLabels }})\n  topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp),\n  \"scope\", \",\", \"severity\", \"cause\", \"namespace\"),\n  \"namespace\", \"\", \"scope\", \"critical,.*|[^,]*,scheduler default-scheduler,.*\")\n)",
        },
        {
          "alert": "StalewatchJobStuck",
          "expr": "(time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (\n  owner:stalewatch_new_finding_since:min{resource=~\"jobs|pods\", check!=\"job-failed\", cause=\"\"}\n)){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left ({{ $name }})\ntopk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1,\n  label_replace(\n    owner:stalewatch_labels:timestamp,\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\")\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n    ALERTS{alertname=\"StalewatchJobStuck\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or -group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (owner:stalewatch_labels:timestamp)\n) ^ 0{{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} {{ "{{" }} if eq $labels.check \"long-running\" }}runs for long{{ "{{" }} else }}is stuck{{ "{{" }} end }}{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}: {{ "{{" }} $labels.check }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- else }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchJobFailed",
          "expr": "(time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (\n  owner:stalewatch_new_finding_since:min{check=\"job-failed\"}\n)){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left ({{ $name }})\ntopk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1,\n  label_replace(\n    owner:stalewatch_labels:timestamp,\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\")\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n    ALERTS{alertname=\"StalewatchJobFailed\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or -group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (owner:stalewatch_labels:timestamp)\n) ^ 0{{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} has failed{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}: {{ "{{" }} $labels.check }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- else }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchJobOwnerStuck",
          "expr": "(time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (\n  owner:stalewatch_new_finding_since:min{resource!~\"jobs|pods\", cause=\"\"}\n)){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left ({{ $name }})\ntopk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1,\n  label_replace(\n    owner:stalewatch_labels:timestamp,\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\")\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n    ALERTS{alertname=\"StalewatchJobOwnerStuck\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or -group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (owner:stalewatch_labels:timestamp)\n) ^ 0{{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} is stuck{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}: {{ "{{" }} $labels.check }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- else }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "cause:stalewatch_blocked_owners:count",
          "expr": "count by ({{ $.clusterLabel }}, namespace, cause, severity) (label_replace(label_join(\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (\n    owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\", cause!=\"\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_installed:timestamp\n    unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) owner:stalewatch_old_finding:group\n  ),\n  \"scope\", \",\", \"severity\", \"cause\", \"namespace\"),\n  \"namespace\", \"\", \"scope\", \"critical,.*|[^,]*,scheduler default-scheduler,.*\")\n)",
        },
        {
          "record": "cause:stalewatch_program:group",
          "expr": "label_replace(label_replace(label_replace(label_replace(\n  group by ({{ $.clusterLabel }}, cause) (owner:stalewatch_finding_since:min or ALERTS),\n  \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n  \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n  \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n  \"program\", \"kueue\", \"cause\", \"manager Kueue\")",
        },
        {
          "alert": "StalewatchJobsBlocked",
          "expr": "(max without (program) (\n  cause:stalewatch_blocked_owners:count * on ({{ $.clusterLabel }}, cause) group_left (program) cause:stalewatch_program:group\n  unless on ({{ $.clusterLabel }}, program, severity) (\n    (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"}\n    or label_replace(\n      min by ({{ $.clusterLabel }}, program) (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}),\n      \"severity\", \"warning\", \"\", \"\"))\n    unless on ({{ $.clusterLabel }}, program)\n    (cause:stalewatch_program:group and on ({{ $.clusterLabel }}, cause) ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"})\n  )\n)){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, cause, severity) group_left ({{ $name }})\ntopk by ({{ $.clusterLabel }}, namespace, cause, severity) (1,\n  label_replace(\n    count by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ $name }}) (cause:stalewatch_labels:group)\n    == on ({{ $.clusterLabel }}, namespace, cause, severity) group_left () count by ({{ $.clusterLabel }}, namespace, cause, severity) (cause:stalewatch_labels:group),\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\")\n  unless on ({{ $.clusterLabel }}, namespace, cause)\n    ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or -group by ({{ $.clusterLabel }}, namespace, cause, severity) (cause:stalewatch_labels:group)\n) ^ 0{{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs are blocked by {{ "{{" }} $labels.cause }}{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q}` (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}{{ "{{" }} if not $labels.namespace }}, among them {{ "{{" }} sortByLabel \"name\" . | first | label \"{{ $.namespaceLabel }}\" }}/{{ "{{" }} sortByLabel \"name\" . | first | label \"name\" }}{{ "{{" }} end }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- else }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}",
            {{- else }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchLeaderMissing",
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_name, severity) (\n  owner:stalewatch_finding_since:min{reason=\"LeaseNotRenewed\"}\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.namespace }}/{{ "{{" }} $labels.owner_name }} has no leader{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock\nRunbook: {{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- else }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nRunbook: {{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- else }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchOldFindings",
          "expr": "count by ({{ $.clusterLabel }}) (group without (check) (owner:stalewatch_old_finding:group))",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs and CronJobs with problems from before Stalewatch was installed: {{ "{{" }} $value }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=stuck\nRunbook: {{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- else }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=stuck",
            {{- else }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=stuck",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
      {{- else }}
      "rules": [
        {
          "record": "cluster:stalewatch_installed:timestamp",
          "expr": "min by ({{ $.clusterLabel }}) (\n  last_over_time(cluster:stalewatch_installed:timestamp[7d])\n  or stalewatch_check_start_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  or group by ({{ $.clusterLabel }}) (stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) * (time() + 60)\n)\nand on ({{ $.clusterLabel }}) last_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])",
        },
        {
          "record": "cause:stalewatch_explained:group",
          "expr": "group by ({{ $.clusterLabel }}, check, cause) (\n  stalewatch_stuck_since_timestamp_seconds{cause=~\".+ controller\"{{ with $.selector }}, {{ . }}{{ end }}} and on ({{ $.clusterLabel }}) max_over_time(\n    stalewatch_cache_state{name=\"kube-controller-manager\", resource=~\"jobs|pods|cronjobs\", state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  ) == 1\n  or stalewatch_stuck_since_timestamp_seconds{check=~\"kueue-suspended|kueue-quota-leak\"{{ with $.selector }}, {{ . }}{{ end }}} and on ({{ $.clusterLabel }}) last_over_time(\n    stalewatch_controller_finding_since_timestamp_seconds{program=\"kueue\", check=\"no-answer\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  )\n)",
        },
        {
          "record": "owner:stalewatch_finding_since:min",
          "expr": "min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, resource, reason, severity, cause) (label_replace(\n  (\n    stalewatch_stuck_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n    or stalewatch_failed_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n  )\n  unless on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, check)\n    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[10m])\n  # A finding of no-success that is no longer an effect has the check job-failed, but keeps its reason.\n  unless on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, reason) last_over_time(\n    stalewatch_stuck_since_timestamp_seconds{check=\"no-success\", caused_by!=\"\", caused_by!=\"job-failed\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  )\n  unless on ({{ $.clusterLabel }}, check, cause) cause:stalewatch_explained:group,\n  \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\"\n))\nor last_over_time(owner:stalewatch_finding_since:min[10m]) and on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  label_replace(stalewatch_finding_undated_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")",
        },
        {
          "record": "owner:stalewatch_old_finding:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (\n  owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"}\n    < on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n    unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_new_finding_since:min[1h])\n  or owner:stalewatch_finding_since:min\n    and on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_old_finding:group[1h])\n)",
        },
        {
          "record": "owner:stalewatch_new_finding_since:min",
          "expr": "owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"}\nand on ({{ $.clusterLabel }}) cluster:stalewatch_installed:timestamp\nunless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) owner:stalewatch_old_finding:group",
        },
        {
          "alert": "StalewatchJobStuck",
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (\n  owner:stalewatch_new_finding_since:min{resource=~\"jobs|pods\", check!=\"job-failed\", cause=\"\"}\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} {{ "{{" }} if eq $labels.check \"long-running\" }}runs for long{{ "{{" }} else }}is stuck{{ "{{" }} end }}{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}: {{ "{{" }} $labels.check }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- else }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "It has {{ "{{" }} if eq $labels.check \"long-running\" }}run for {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help{{ "{{" }} end }}. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchJobFailed",
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (\n  owner:stalewatch_new_finding_since:min{check=\"job-failed\"}\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} has failed{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}: {{ "{{" }} $labels.check }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- else }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "It first failed {{ "{{" }} $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone, see stalewatch explain StalewatchJobFailed. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchJobOwnerStuck",
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (\n  owner:stalewatch_new_finding_since:min{resource!~\"jobs|pods\", cause=\"\"}\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} is stuck{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}: {{ "{{" }} $labels.check }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- else }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} $labels.check | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "cause:stalewatch_blocked_owners:count",
          "expr": "count by ({{ $.clusterLabel }}, namespace, cause, severity) (label_replace(label_join(\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (\n    owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\", cause!=\"\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_installed:timestamp\n    unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) owner:stalewatch_old_finding:group\n  ),\n  \"scope\", \",\", \"severity\", \"cause\", \"namespace\"),\n  \"namespace\", \"\", \"scope\", \"critical,.*|[^,]*,scheduler default-scheduler,.*\")\n)",
        },
        {
          "record": "cause:stalewatch_program:group",
          "expr": "label_replace(label_replace(label_replace(label_replace(\n  group by ({{ $.clusterLabel }}, cause) (owner:stalewatch_finding_since:min or ALERTS),\n  \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n  \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n  \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n  \"program\", \"kueue\", \"cause\", \"manager Kueue\")",
        },
        {
          "alert": "StalewatchJobsBlocked",
          "expr": "max without (program) (\n  cause:stalewatch_blocked_owners:count * on ({{ $.clusterLabel }}, cause) group_left (program) cause:stalewatch_program:group\n  unless on ({{ $.clusterLabel }}, program, severity) (\n    (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"}\n    or label_replace(\n      min by ({{ $.clusterLabel }}, program) (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}),\n      \"severity\", \"warning\", \"\", \"\"))\n    unless on ({{ $.clusterLabel }}, program)\n    (cause:stalewatch_program:group and on ({{ $.clusterLabel }}, cause) ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"})\n  )\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs are blocked by {{ "{{" }} $labels.cause }}{{ "{{" }} with printf `time() * stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q}` (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}{{ "{{" }} if not $labels.namespace }}, among them {{ "{{" }} sortByLabel \"name\" . | first | label \"{{ $.namespaceLabel }}\" }}/{{ "{{" }} sortByLabel \"name\" . | first | label \"name\" }}{{ "{{" }} end }}: {{ "{{" }} sortByLabel \"name\" . | first | label \"message\" }}{{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- else }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}",
            {{- else }}
            "description": "Affected Jobs and CronJobs: {{ "{{" }} $value }}. They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchLeaderMissing",
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_name, severity) (\n  owner:stalewatch_finding_since:min{reason=\"LeaseNotRenewed\"}\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.namespace }}/{{ "{{" }} $labels.owner_name }} has no leader{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock\nRunbook: {{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- else }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nRunbook: {{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- else }}
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires it.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} range printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` (or $labels.{{ $.clusterLabel }} \"\") | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} .Value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchOldFindings",
          "expr": "count by ({{ $.clusterLabel }}) (group without (check) (owner:stalewatch_old_finding:group))",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs and CronJobs with problems from before Stalewatch was installed: {{ "{{" }} $value }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=stuck\nRunbook: {{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- else }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=stuck",
            {{- else }}
            "description": "{{ "{{" }} with printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") | query }}By check: {{ "{{" }} range $i, $_ := sortByLabel \"check\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Value }} {{ "{{" }} .Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}They raise no alerts of their own. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch jobs{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=stuck",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
      {{- end }}
    },
    {
      "name": "stalewatch.programs",
      "rules": [
        {
          "record": "instance:stalewatch_internal_program:timestamp",
          "expr": "topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, max by ({{ $.clusterLabel }}, namespace, job, instance, program) (\n  (time() + 1) * group by ({{ $.clusterLabel }}, namespace, job, instance, program) (\n    label_replace(stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"program\", \"$1\", \"exported_program\", \"(.+)\")\n  )\n  or (time() + 1) * label_replace(group by ({{ $.clusterLabel }}, namespace, job, instance) (\n    controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or workqueue_work_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or workqueue_longest_running_processor_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stalewatch_own_cache_state{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stalewatch_reconciles_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stalewatch_list_failures_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stalewatch_watch_restarts_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or stalewatch_relists_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  ), \"program\", \"$1\", \"job\", \"(.*)\")\n    unless on ({{ $.clusterLabel }}, namespace, job, instance) stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  or last_over_time(instance:stalewatch_internal_program:timestamp[1h]) > time() - 3900\n  or last_over_time(instance:stalewatch_internal_program:timestamp[1h]) and on ({{ $.clusterLabel }}, namespace, job, instance) up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0\n))",
        },
        {
          "record": "program:stalewatch_internal_alias:rank",
          "expr": "max by ({{ $.clusterLabel }}, namespace, program, controller, target) (\n  2 * group by ({{ $.clusterLabel }}, namespace, program, target) (\n    label_replace(\n      instance:stalewatch_internal_program:timestamp{program=~\"(.+)\"} > time() - 300,\n      \"target\", \"$1\", \"program\", \"(.+)\")\n    or label_replace(\n      instance:stalewatch_internal_program:timestamp{job=~\"(?:.+/)?(.+?)(?:-metrics(?:-service)?)?\"} > time() - 300,\n      \"target\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics(?:-service)?)?\")\n    or label_replace(\n      instance:stalewatch_internal_program:timestamp{job=~\"(.+)-controller-manager-metrics-service\"} > time() - 300,\n      \"target\", \"$1\", \"job\", \"(.+)-controller-manager-metrics-service\")\n    or label_replace(leader_election_master_status{name!=\"\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}, \"target\", \"Lease $1\", \"name\", \"(.+)\")\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n      (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  )\n  or group by ({{ $.clusterLabel }}, namespace, program, controller, target) (\n    label_replace(\n      controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} or label_replace(workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\"),\n      \"target\", \"$1\", \"controller\", \"(.+)\")\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n      (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  )\n  or last_over_time(program:stalewatch_internal_alias:rank[15m]) and on ({{ $.clusterLabel }}, namespace, program) program:stalewatch_internal_expected:group\n)",
        },
      ],
    },
    {
      "name": "stalewatch.apiserver",
      "rules": [
        {
          "record": "resource:apiserver_late_reads:group",
          "expr": "group by ({{ $.clusterLabel }}, resource) (\n  (max by ({{ $.clusterLabel }}, instance, resource) (sum without (group, success, fallback) (\n    increase(apiserver_watch_cache_consistent_read_total{fallback=~\"true|skipped\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m])\n    or 120 * rate(apiserver_watch_cache_consistent_read_total{fallback=~\"true|skipped\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m]) and apiserver_watch_cache_consistent_read_total{fallback=~\"true|skipped\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}\n  )) > 5)\n  / max by ({{ $.clusterLabel }}, instance, resource) (sum without (group, success, fallback) (\n    increase(apiserver_watch_cache_consistent_read_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2m])\n    or 120 * rate(apiserver_watch_cache_consistent_read_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) and apiserver_watch_cache_consistent_read_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  ))\n  > 0.5\n)",
        },
        {
          "record": "resource:apiserver_failed_checks:group",
          "expr": "group by ({{ $.clusterLabel }}, resource) (\n  increase(apiserver_storage_consistency_checks_total{status=\"failure\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m]) > 0\n  or apiserver_storage_consistency_checks_total{status=\"failure\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}\n    unless last_over_time(apiserver_storage_consistency_checks_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[1h] offset 10m)\n    and ignoring (status) apiserver_storage_consistency_checks_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 10m\n)",
        },
        {
          "record": "resource:apiserver_stale_cache:group",
          "expr": "group by ({{ $.clusterLabel }}, resource, problem) (\n  label_replace(\n    stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1 or resource:apiserver_late_reads:group,\n    \"problem\", \"lags\", \"\", \"\")\n  or label_replace(resource:apiserver_failed_checks:group, \"problem\", \"differs from etcd\", \"\", \"\")\n)",
        },
        {
          "alert": "StalewatchApiServerStale",
          "expr": "max by ({{ $.clusterLabel }}) (\n  stalewatch_cache_lag_lower_bound_seconds{name=\"watch-cache\"{{ with $.selector }}, {{ . }}{{ end }}} and on ({{ $.clusterLabel }}) resource:apiserver_stale_cache:group\n  or resource:apiserver_stale_cache:group\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "20m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}The API server has a stale cache{{ "{{" }} with printf `max_over_time(resource:apiserver_stale_cache:group{{ "{" }}{{ $.clusterLabel }}=%q}[2m])` (or $labels.{{ $.clusterLabel }} \"\") | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} if ne .Labels.problem \"lags\" }} ({{ "{{" }} .Labels.problem }}){{ "{{" }} end }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch explain StalewatchApiServerStale\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerStale.md",
            {{- else }}
            "description": "{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch explain StalewatchApiServerStale\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerStale.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch explain StalewatchApiServerStale\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch explain StalewatchApiServerStale",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchApiServerStale.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchApiServerUnreachable",
          "expr": "min by ({{ $.clusterLabel }}) (stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) > 0",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}The API server does not answer Stalewatch{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, no controller works and no Job starts. You get no alerts about Jobs or controllers until it answers. Next: kubectl get --raw '/readyz?verbose'\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerUnreachable.md",
            {{- else }}
            "description": "Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, no controller works and no Job starts. You get no alerts about Jobs or controllers until it answers. Next: kubectl get --raw '/readyz?verbose'\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerUnreachable.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, no controller works and no Job starts. You get no alerts about Jobs or controllers until it answers. Next: kubectl get --raw '/readyz?verbose'\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, no controller works and no Job starts. You get no alerts about Jobs or controllers until it answers. Next: kubectl get --raw '/readyz?verbose'",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchApiServerUnreachable.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.caches",
      "rules": [
        {"record":"target:stalewatch_cache_lagging:max","expr":"max by ({{ $.clusterLabel }}, target) (stalewatch_cache_state{name!=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}})"},
        {
          "record": "target:stalewatch_recurring_lag_seconds:max",
          "expr": "max by ({{ $.clusterLabel }}, target) (floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])))\nand on ({{ $.clusterLabel }}, target) max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1\nand on ({{ $.clusterLabel }}, target) resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 1\nunless on ({{ $.clusterLabel }}, target) ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}",
        },
        {
          "alert": "StalewatchCacheLagging",
          "expr": "max by ({{ $.clusterLabel }}, target) (\n  floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m]))\n    and ignoring (state) stalewatch_cache_state{name!=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n  or target:stalewatch_recurring_lag_seconds:max\n)\nunless on ({{ $.clusterLabel }}, target) (\n  (label_replace(\n    ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=~\"warning|critical\"},\n    \"target\", \"$1\", \"program\", \"(.+)\")\n  or (\n    program:stalewatch_internal_alias:rank{target!=\"\"}\n    unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n    and on ({{ $.clusterLabel }}, namespace, program) (\n      ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\", severity=\"critical\"}\n      or ALERTS{alertname=\"StalewatchWatchLagging\", alertstate=\"firing\", severity=~\"warning|critical\"}\n    )\n  ))\n  unless on ({{ $.clusterLabel }}, target) ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}\n)",
          "for": "6m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} reReplaceAll \"^self$\" \"Stalewatch\" $labels.target }} has a stale cache{{ "{{" }} with printf `group by (resource) (max_over_time(stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"lagging|stalled\"}[5m]) == 1)` (or $labels.{{ $.clusterLabel }} \"\") $labels.target | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers act on old objects, and may create a Job twice. Next: stalewatch explain StalewatchCacheLagging\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchCacheLagging.md",
            {{- else }}
            "description": "Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers act on old objects, and may create a Job twice. Next: stalewatch explain StalewatchCacheLagging\nRunbook: {{ $.runbookUrl }}/StalewatchCacheLagging.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers act on old objects, and may create a Job twice. Next: stalewatch explain StalewatchCacheLagging\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers act on old objects, and may create a Job twice. Next: stalewatch explain StalewatchCacheLagging",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCacheLagging.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "target:stalewatch_high_lag_seconds:max",
          "expr": "max by ({{ $.clusterLabel }}, target) (stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} > 300)\nunless on ({{ $.clusterLabel }}) stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1",
        },
        {
          "record": "cache:stalewatch_stalled:group",
          "expr": "group by ({{ $.clusterLabel }}, target, resource) (\n  max_over_time(stalewatch_cache_state{state=~\"lagging|stalled|rewind\"{{ with $.selector }}, {{ . }}{{ end }}}[2m]) == 1\n  or topk by ({{ $.clusterLabel }}, target) (1, stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} > 30)\n)",
        },
        {
          "alert": "StalewatchCacheStalled",
          "expr": "max by ({{ $.clusterLabel }}, target) (\n  target:stalewatch_high_lag_seconds:max\n  or stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} and ignoring (state) stalewatch_cache_state{state=\"stalled\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n  or -(stalewatch_cache_state{target!=\"self\", state=\"rewind\"{{ with $.selector }}, {{ . }}{{ end }}} == 1)\n)\nunless on ({{ $.clusterLabel }}, target) (\n  (label_replace(\n    ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"},\n    \"target\", \"$1\", \"program\", \"(.+)\")\n  or (\n    program:stalewatch_internal_alias:rank{target!=\"\"}\n    unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n    and on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\", severity=\"critical\"}\n  ))\n  unless on ({{ $.clusterLabel }}, target) ALERTS{alertname=\"StalewatchCacheStalled\", alertstate=\"firing\"}\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "15m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} reReplaceAll \"^self$\" \"Stalewatch\" $labels.target }} has a stalled cache{{ "{{" }} with printf `cache:stalewatch_stalled:group{{ "{" }}{{ $.clusterLabel }}=%q, target=%q}` (or $labels.{{ $.clusterLabel }} \"\") $labels.target | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "It {{ "{{" }} if lt $value 0.0 }}predates a restore of etcd{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers act on old objects, usually until a restart. Next: stalewatch explain StalewatchCacheStalled\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchCacheStalled.md",
            {{- else }}
            "description": "It {{ "{{" }} if lt $value 0.0 }}predates a restore of etcd{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers act on old objects, usually until a restart. Next: stalewatch explain StalewatchCacheStalled\nRunbook: {{ $.runbookUrl }}/StalewatchCacheStalled.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "It {{ "{{" }} if lt $value 0.0 }}predates a restore of etcd{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers act on old objects, usually until a restart. Next: stalewatch explain StalewatchCacheStalled\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "It {{ "{{" }} if lt $value 0.0 }}predates a restore of etcd{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers act on old objects, usually until a restart. Next: stalewatch explain StalewatchCacheStalled",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCacheStalled.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchCacheNeverSynced",
          "expr": "group by ({{ $.clusterLabel }}, target) (stalewatch_cache_state{target!=\"self\", state=\"never_synced\"{{ with $.selector }}, {{ . }}{{ end }}} == 1)\nunless on ({{ $.clusterLabel }}, target) (\n  (\n    program:stalewatch_internal_alias:rank{target!=\"\"}\n    unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n    and on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\", severity=\"critical\"}\n  )\n  unless on ({{ $.clusterLabel }}, target) ALERTS{alertname=\"StalewatchCacheNeverSynced\", alertstate=\"firing\"}\n)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.target }} has never synced its cache{{ "{{" }} with printf `group by (resource) (max_over_time(stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"never_synced\"}[2m]) == 1)` (or $labels.{{ $.clusterLabel }} \"\") $labels.target | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchCacheNeverSynced.md",
            {{- else }}
            "description": "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor\nRunbook: {{ $.runbookUrl }}/StalewatchCacheNeverSynced.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCacheNeverSynced.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWatchFailing",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program) (\n  (\n    sum without (reason) (increase(stalewatch_list_failures_total{purpose=\"cache\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m])) > 5\n    or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose=\"cache\", reason!~\"ended|relist\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m])) > 5\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nunless on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchApiServerUnreachable\", alertstate=\"firing\", severity=\"critical\"}\nunless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchControllerDown\", severity=\"critical\"}\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  last_over_time(ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}[10m])\n  and on ({{ $.clusterLabel }}, namespace, program) (instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) last_over_time(stalewatch_own_cache_stale_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[10m]))\n)",
          "for": "15m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} cannot list or watch its resources{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} $value | printf \"%.0f\" }} requests of one cache have failed in 10 minutes. The cache is stale or empty. Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.\nRunbook: {{ $.runbookUrl }}/StalewatchWatchFailing.md",
            {{- else }}
            "description": "{{ "{{" }} $value | printf \"%.0f\" }} requests of one cache have failed in 10 minutes. The cache is stale or empty. Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWatchFailing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchEventsLost",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, group, version, resource, change) (\n    increase(stalewatch_missed_watch_events_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[1h]) > 0\n    and ignoring (change, reason) increase(stalewatch_relists_total{reason=\"verification\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[1h]) > 0\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  last_over_time(ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}[1h])\n  and on ({{ $.clusterLabel }}, namespace, program) (instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) last_over_time(stalewatch_own_cache_stale_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[1h]))\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Watches of {{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} have lost events{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "A relist found {{ "{{" }} $value | printf \"%.0f\" }} changes that an open watch had not delivered. The cache is correct again. Other controllers may have lost events too, without noticing. Next: Check the API server, and each proxy before it.\nRunbook: {{ $.runbookUrl }}/StalewatchEventsLost.md",
            {{- else }}
            "description": "A relist found {{ "{{" }} $value | printf \"%.0f\" }} changes that an open watch had not delivered. The cache is correct again. Other controllers may have lost events too, without noticing. Next: Check the API server, and each proxy before it.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchEventsLost.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.answers",
      "rules": [
        {
          "record": "controller:stalewatch_no_answer_since:min",
          "expr": "min by ({{ $.clusterLabel }}, program, controller, severity) (\n  stalewatch_controller_finding_since_timestamp_seconds{check=\"no-answer\", caused_by=\"\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n)",
        },
        {
          "record": "program:stalewatch_no_answer_since:min",
          "expr": "min by ({{ $.clusterLabel }}, program, severity) (\n  label_replace(\n    min by ({{ $.clusterLabel }}, program) (\n      (controller:stalewatch_no_answer_since:min unless on ({{ $.clusterLabel }}, controller) stalewatch_controller_waiting_objects{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} == 1)\n      and on ({{ $.clusterLabel }}, program) ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}\n    ),\n    \"severity\", \"critical\", \"\", \"\")\n  or controller:stalewatch_no_answer_since:min\n)",
        },
        {
          "record": "target:stalewatch_internal_other_alerts:group",
          "expr": "group by ({{ $.clusterLabel }}, program, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(\n  group by ({{ $.clusterLabel }}, target, cause, severity) (ALERTS{alertname=~\"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled\", alertstate=\"firing\"})\n  or label_replace(\n    group by ({{ $.clusterLabel }}, target) (\n      program:stalewatch_internal_alias:rank{target!=\"\"}\n      unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n      and (\n        program:stalewatch_internal_alias:rank and on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=~\"StalewatchControllerDown|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging\", alertstate=\"firing\", severity=\"critical\"}\n        or program:stalewatch_internal_alias:rank == 2 and on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\", alertstate=\"firing\", severity=\"critical\"}\n        or program:stalewatch_internal_alias:rank and on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\", alertstate=\"firing\", severity=\"critical\"}\n      )\n    ),\n    \"severity\", \"critical\", \"\", \"\")\n  or label_replace(\n    group by ({{ $.clusterLabel }}, target) (\n      program:stalewatch_internal_alias:rank{target!=\"\"}\n      unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n      and (\n        program:stalewatch_internal_alias:rank and on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=~\"StalewatchControllerDown|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging\", alertstate=\"firing\", severity=\"warning\"}\n        or program:stalewatch_internal_alias:rank == 2 and on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\", alertstate=\"firing\", severity=\"warning\"}\n        or program:stalewatch_internal_alias:rank and on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\", alertstate=\"firing\", severity=\"warning\"}\n      )\n    ),\n    \"severity\", \"warning\", \"\", \"\"),\n  \"program\", \"$1\", \"target\", \"(.+)\"),\n  \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n  \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n  \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n  \"program\", \"kueue\", \"cause\", \"manager Kueue\")\n)",
        },
        {
          "alert": "StalewatchControllerNotAnswering",
          "expr": "time() - min by ({{ $.clusterLabel }}, program, severity) (\n  (\n    program:stalewatch_no_answer_since:min{severity=\"critical\"}\n    or program:stalewatch_no_answer_since:min unless on ({{ $.clusterLabel }}, program) program:stalewatch_no_answer_since:min{severity=\"critical\"}\n  )\n  unless on ({{ $.clusterLabel }}, program, severity) (\n    (target:stalewatch_internal_other_alerts:group or label_replace(\n      min by ({{ $.clusterLabel }}, program) (target:stalewatch_internal_other_alerts:group{severity=\"critical\"}),\n      \"severity\", \"warning\", \"\", \"\"))\n    unless on ({{ $.clusterLabel }}, program, severity) ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"}\n  )\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }} does not answer{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This has lasted for {{ "{{" }} $value | humanizeDuration }} or more. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers\nRunbook: {{ $.runbookUrl }}/StalewatchControllerNotAnswering.md",
            {{- else }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This has lasted for {{ "{{" }} $value | humanizeDuration }} or more. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchControllerNotAnswering.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This has lasted for {{ "{{" }} $value | humanizeDuration }} or more. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers",
            {{- else }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This has lasted for {{ "{{" }} $value | humanizeDuration }} or more. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=controllers",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerNotAnswering.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWriteLoop",
          "expr": "time() - min by ({{ $.clusterLabel }}, program) (\n  stalewatch_controller_finding_since_timestamp_seconds{check=\"write-loop\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}An object of {{ "{{" }} $labels.program }} is rewritten in a loop{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"write-loop\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This began {{ "{{" }} $value | humanizeDuration }} ago. Each write loads etcd and its watchers. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers\nRunbook: {{ $.runbookUrl }}/StalewatchWriteLoop.md",
            {{- else }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"write-loop\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This began {{ "{{" }} $value | humanizeDuration }} ago. Each write loads etcd and its watchers. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchWriteLoop.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"write-loop\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This began {{ "{{" }} $value | humanizeDuration }} ago. Each write loads etcd and its watchers. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers",
            {{- else }}
            "description": "{{ "{{" }} with printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"write-loop\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}{{ "{{" }} range $i, $_ := sortByLabel \"controller\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.controller }}: {{ "{{" }} .Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This began {{ "{{" }} $value | humanizeDuration }} ago. Each write loads etcd and its watchers. Next: {{ "{{" }} range printf `topk(1, stalewatch_check_sidecar_info{{ "{" }}{{ $.clusterLabel }}=%q} and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") | query }}kubectl -n {{ "{{" }} .Labels.sidecar_namespace }} exec deploy/{{ "{{" }} .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }} --sidecar {{ "{{" }} .Labels.sidecar_address }}{{ "{{" }} else }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=controllers",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWriteLoop.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.availability",
      "rules": [
        {
          "record": "program:stalewatch_internal_alerts:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, program, controller, alertname, alertstate, severity) (\n  ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors\", severity!=\"info\"}\n  or group by ({{ $.clusterLabel }}, namespace, program, alertname, alertstate, severity) (\n    ALERTS{alertname=~\"StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging\", severity!=\"info\"}\n  )\n  or group by ({{ $.clusterLabel }}, target, alertname, alertstate, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(\n    ALERTS{alertname=~\"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled|StalewatchCacheNeverSynced|StalewatchControllerNotAnswering\", severity!=\"info\"},\n    \"program\", \"$1\", \"target\", \"(.+)\"),\n    \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n    \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n    \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n    \"program\", \"kueue\", \"cause\", \"manager Kueue\"),\n    \"target\", \"$1\", \"program\", \"(.+)\")\n  ) * on ({{ $.clusterLabel }}, target) group_left ({{ if ne $.clusterLabel "namespace" }}namespace, {{ end }}program, controller) topk by ({{ $.clusterLabel }}, target) (1,\n    program:stalewatch_internal_alias:rank{target!=\"\"}\n    unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n  )\n  or group by ({{ $.clusterLabel }}, namespace, program) (instance:stalewatch_internal_program:timestamp) * on ({{ $.clusterLabel }}) group_left (alertname, alertstate, severity) group by ({{ $.clusterLabel }}, alertname, alertstate, severity) (\n    ALERTS{alertname=\"StalewatchApiServerStale\", alertstate=\"firing\", severity=\"critical\"}\n  )\n)",
        },
        {
          "record": "program:stalewatch_internal_expected:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, program) (\n  group by ({{ $.clusterLabel }}, namespace, job, instance) (\n    stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n    or controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  or last_over_time(program:stalewatch_internal_expected:group[1d])\n    and on ({{ $.clusterLabel }}, namespace, job, program) (instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\n  or last_over_time(program:stalewatch_internal_expected:group[1d])\n    and on ({{ $.clusterLabel }}, namespace, job) max by ({{ $.clusterLabel }}, namespace, job) (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) == 0\n    unless on ({{ $.clusterLabel }}, namespace, job) (instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\n  or last_over_time(program:stalewatch_internal_expected:group[15m])\n    and on ({{ $.clusterLabel }}, namespace, job) (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0 unless on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:timestamp unless up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1h)\n    unless on ({{ $.clusterLabel }}, namespace, job, program) label_replace(group by ({{ $.clusterLabel }}, namespace, job) (stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}), \"program\", \"$1\", \"job\", \"(.*)\")\n  or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}, namespace, job) (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0 unless on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:timestamp)\n  or group by ({{ $.clusterLabel }}, namespace, job, instance) (\n    last_over_time(stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[60m])\n    or last_over_time(controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[60m])\n      unless on ({{ $.clusterLabel }}, job, instance) last_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[60m])\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n    unless on ({{ $.clusterLabel }}, namespace, job) last_over_time(up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[65m])\n    unless on ({{ $.clusterLabel }}, namespace, job, program) (\n      label_replace(group by ({{ $.clusterLabel }}, namespace, job) (stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}), \"program\", \"$1\", \"job\", \"(.*)\")\n      unless on ({{ $.clusterLabel }}, namespace, job, program) last_over_time(stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[60m])\n    )\n)",
        },
        {
          "record": "instance:stalewatch_internal_live:group",
          "expr": "(group by ({{ $.clusterLabel }}, namespace, job, instance, program) (\n  label_replace(stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"program\", \"$1\", \"exported_program\", \"(.+)\")\n)\nor label_replace(group by ({{ $.clusterLabel }}, namespace, job, instance) (\n  (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 1 or controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} or leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\n  unless on ({{ $.clusterLabel }}, namespace, job, instance) stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n), \"program\", \"$1\", \"job\", \"(.*)\"))\nand on ({{ $.clusterLabel }}, namespace, job) instance:stalewatch_internal_program:timestamp",
        },
        {
          "record": "instance:stalewatch_internal_crash_loop:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, instance) (\n  changes(process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[20m]) > 1 and timestamp(process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) - process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} < 300\n  or resets(up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[20m]) > 1 and min_over_time(up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) == 0\n    unless on ({{ $.clusterLabel }}, namespace, job, instance) process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n)\n  * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n  (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)",
        },
        {
          "alert": "StalewatchControllerDown",
          "expr": "(\n  -group by ({{ $.clusterLabel }}, namespace, job, program) (instance:stalewatch_internal_crash_loop:group)\n  or count by ({{ $.clusterLabel }}, namespace, job, program) (instance:stalewatch_internal_live:group)\n  or 0 * group by ({{ $.clusterLabel }}, namespace, job, program) (program:stalewatch_internal_expected:group)\n)\nand on ({{ $.clusterLabel }}, namespace, job, program) (program:stalewatch_internal_expected:group)\nunless on ({{ $.clusterLabel }}, namespace, job, program) (\n  (\n    instance:stalewatch_internal_live:group and on ({{ $.clusterLabel }}, namespace, job, instance) leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 1\n    or instance:stalewatch_internal_live:group unless on ({{ $.clusterLabel }}, namespace, job, program)\n      (instance:stalewatch_internal_live:group and on ({{ $.clusterLabel }}, namespace, job, instance) last_over_time(leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]))\n  )\n  unless on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_crash_loop:group\n)\nunless on ({{ $.clusterLabel }}, namespace, job, program) (\n  instance:stalewatch_internal_live:group and on ({{ $.clusterLabel }}, namespace, job, instance) (\n    leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} and on ({{ $.clusterLabel }}, namespace, job, name)\n      (leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 1 unless on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_crash_loop:group)\n  )\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (\n    program:stalewatch_internal_alerts:group{alertstate=\"firing\", alertname!~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchApiServerStale\"}\n    or program:stalewatch_internal_expected:group and on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchApiServerUnreachable\", alertstate=\"firing\", severity=\"critical\"}\n    or program:stalewatch_internal_alias:rank and on ({{ $.clusterLabel }}, namespace, target) label_replace(\n      ALERTS{alertname=\"StalewatchLeaderMissing\", alertstate=\"firing\"},\n      \"target\", \"Lease $1\", \"owner_name\", \"(.+)\")\n    or program:stalewatch_internal_alias:rank and on ({{ $.clusterLabel }}, target) label_replace(\n      ALERTS{alertname=\"StalewatchLeaderMissing\", alertstate=\"firing\", namespace=\"kube-system\"},\n      \"target\", \"Lease $1\", \"owner_name\", \"(.+)\")\n    or program:stalewatch_internal_alias:rank{namespace=\"\"} and on ({{ $.clusterLabel }}, target) label_replace(\n      ALERTS{alertname=\"StalewatchLeaderMissing\", alertstate=\"firing\"},\n      \"target\", \"Lease $1\", \"owner_name\", \"(.+)\")\n  )\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\"}\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} {{ "{{" }} if gt $value 0.0 }}has no leader{{ "{{" }} else if lt $value 0.0 }}keeps crashing{{ "{{" }} else }}is down{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ "{{" }} else if lt $value 0.0 }}No replica stays up. Read why with kubectl logs --previous.{{ "{{" }} else }}Prometheus gets metrics from none of its replicas.{{ "{{" }} end }} Changes to its objects have no effect until one works again. Next: kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchControllerDown.md",
            {{- else }}
            "description": "{{ "{{" }} if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ "{{" }} else if lt $value 0.0 }}No replica stays up. Read why with kubectl logs --previous.{{ "{{" }} else }}Prometheus gets metrics from none of its replicas.{{ "{{" }} end }} Changes to its objects have no effect until one works again. Next: kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerDown.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.controllers",
      "rules": [
        {
          "record": "queue:workqueue_finished:total",
          {{- if $.noNativeHistograms }}
          "expr": "workqueue_work_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}",
          {{- else }}
          "expr": "workqueue_work_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\nor (histogram_quantile(1, workqueue_work_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) * 0\n  + workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} - sum without (priority) (workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) >= 0)\nor (histogram_quantile(1, workqueue_work_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) < bool 0)",
          {{- end }}
        },
        {
          "record": "controller:stalewatch_internal_queue_depth:sum",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program, controller) (max by ({{ $.clusterLabel }}, namespace, job, instance, program, controller) (\n  sum without (priority) (label_replace(workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\"))\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  unless on ({{ $.clusterLabel }}, namespace, job, instance) max by ({{ $.clusterLabel }}, namespace, job, instance) (leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) == 0\n  unless on ({{ $.clusterLabel }}, namespace, job, instance, name) (\n    (queue:workqueue_finished:total == 0)\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n      (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n    and on ({{ $.clusterLabel }}, namespace, program, name) (queue:workqueue_finished:total > 0)\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n      (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  )\n))",
        },
        {
          "alert": "StalewatchControllerStopped",
          "expr": "controller:stalewatch_internal_queue_depth:sum > 0\nand max by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n  (\n    increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[10m])\n    or label_replace(increase(queue:workqueue_finished:total[10m]) and queue:workqueue_finished:total > 0, \"controller\", \"$1\", \"name\", \"(.+)\")\n      unless on ({{ $.clusterLabel }}, namespace, job, instance, controller) controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) == 0\nunless on ({{ $.clusterLabel }}, namespace, program, controller) (\n  program:stalewatch_internal_alerts:group{alertstate=\"firing\", severity=\"critical\"}\n  unless on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=\"StalewatchControllerStopped\", alertstate=\"firing\"}\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (program:stalewatch_internal_alerts:group{alertstate=\"firing\", severity=\"critical\", controller=\"\"}\n  or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"})\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchControllerStopped\", alertstate=\"firing\"}\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} if ne (or $labels.program \"\") (or $labels.controller \"\") }}{{ "{{" }} $labels.controller }}{{ "{{" }} if $labels.program }} of {{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has stopped working{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes. Next: Save its log, and restart the process.\nRunbook: {{ $.runbookUrl }}/StalewatchControllerStopped.md",
            {{- else }}
            "description": "{{ "{{" }} $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes. Next: Save its log, and restart the process.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerStopped.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "cache:stalewatch_internal_watch_symptoms:max",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, instance, group, resource) (\n  stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 300\n  or stalewatch_cache_missing_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 300 and ignoring (state) stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} == 1\n  or group by ({{ $.clusterLabel }}, namespace, job, instance, group, resource) (stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\n    and on ({{ $.clusterLabel }}, job, instance, group, resource) increase(stalewatch_watch_restarts_total{purpose=\"cache\", reason=\"idle_timeout\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]) > 2.5\n    unless on ({{ $.clusterLabel }}, namespace, job, instance) (instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, program) (\n      ALERTS{alertname=\"StalewatchEventsLost\", alertstate=\"firing\"}\n      unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}\n    ))\n)",
        },
        {
          "record": "program:stalewatch_internal_named_cache:rank",
          "expr": "topk by ({{ $.clusterLabel }}, namespace, program) (1, max by ({{ $.clusterLabel }}, namespace, job, program, resource, state, reason) (\n  (\n    4 * stalewatch_own_cache_stale_info{state!=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}\n    or 3 * last_over_time(stalewatch_own_cache_stale_info{state!=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m])\n    or 2 * (max_over_time(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m]) == 1)\n    or 1 - 1 / max_over_time(cache:stalewatch_internal_watch_symptoms:max[2m])\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n))",
        },
        {
          "alert": "StalewatchWatchStalled",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program) (\n  (\n    (\n      stalewatch_own_cache_stale_info{state!=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}\n        and (last_over_time(stalewatch_own_cache_stale_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[57s]) or count_over_time(stalewatch_own_cache_stale_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) > 1)\n        unless (\n          stalewatch_own_cache_stale_info{reason=\"silent\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}\n          and on ({{ $.clusterLabel }}, namespace, job, instance, group, resource) stalewatch_cache_missing_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 0\n          and on () vector(300) > 300\n        )\n      or cache:stalewatch_internal_watch_symptoms:max\n    ) unless on ({{ $.clusterLabel }}, namespace, job, instance, group, resource)\n      last_over_time(stalewatch_own_cache_stale_info{reason=~\"unreachable|server_error|listing\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m])\n    or stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} == 1\n      and min_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[510s]) == 1\n      and last_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m] offset 4m)\n      unless ignoring (state) stalewatch_cache_missing_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 300 <= 300\n    or stalewatch_own_cache_state{state=\"never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} == 1\n      and stalewatch_own_cache_state{state=\"never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} offset 4m == 1\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (program:stalewatch_internal_alerts:group{alertstate=\"firing\", severity=\"critical\"}\n  or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"}\n  or instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchApiServerStale\", severity=\"critical\"})\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has {{ "{{" }} range printf `program:stalewatch_internal_named_cache:rank{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}{{ "{{" }} if eq (or .Labels.state \"\") \"never_synced\" }}never synced its cache{{ "{{" }} else }}a stalled watch{{ "{{" }} end }}{{ "{{" }} with .Labels.resource }} of {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .Labels.reason }}: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} else }}a stalled watch{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} $reason := \"\" }}{{ "{{" }} $type := \"\" }}{{ "{{" }} range printf `program:stalewatch_internal_named_cache:rank{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}{{ "{{" }} $reason = or .Labels.reason \"\" }}{{ "{{" }} $type = .Labels.resource }}{{ "{{" }} end }}{{ "{{" }} if gt $value 1.0 }}A write of the controller has not reached its cache for {{ "{{" }} $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ "{{" }} else }}The controller sees changes minutes late, or never.{{ "{{" }} end }} Next: {{ "{{" }} if eq $reason \"forbidden\" }}It lacks a permission. Grant list and watch to its ServiceAccount.{{ "{{" }} else if eq $reason \"unauthorized\" }}Its token is rejected. Check that its ServiceAccount exists, then replace the pod.{{ "{{" }} else if eq $reason \"not_served\" }}The type is not served. Install the CRD, or serve this version again.{{ "{{" }} else if eq $reason \"undecodable\" }}It cannot decode an object. Find the error in its log, and correct that object.{{ "{{" }} else if eq $reason \"conversion\" }}Objects cannot be converted. Repair the conversion webhook of the type.{{ "{{" }} else if eq $reason \"throttled\" }}Its requests get status 429. Raise the limit of its priority level, or of the proxy.{{ "{{" }} else if eq $reason \"server_error\" }}Its requests fail. Find the error in its log, and check the API server.{{ "{{" }} else if eq $reason \"unreachable\" }}Its requests get no response. Check the API server, DNS and NetworkPolicies.{{ "{{" }} else if eq $reason \"silent\" }}Its watches deliver nothing. Restart it, unless the API server's own cache is stuck. To tell, run kubectl get {{ "{{" }} $type }} -A --watch and change an object. If kubectl misses the change too, restart the API server instead.{{ "{{" }} else if eq $reason \"rewound\" }}The cache predates a restore of etcd. Restart the process.{{ "{{" }} else if eq $reason \"stopped\" }}Its informer has stopped. Save its log, and restart the process.{{ "{{" }} else if eq $reason \"listing\" }}The first list does not end. Check the number of objects, its CPU and the API server.{{ "{{" }} else }}Read its log. If lists or watches fail, fix that error. Otherwise restart the process.{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchWatchStalled.md",
            {{- else }}
            "description": "{{ "{{" }} $reason := \"\" }}{{ "{{" }} $type := \"\" }}{{ "{{" }} range printf `program:stalewatch_internal_named_cache:rank{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}{{ "{{" }} $reason = or .Labels.reason \"\" }}{{ "{{" }} $type = .Labels.resource }}{{ "{{" }} end }}{{ "{{" }} if gt $value 1.0 }}A write of the controller has not reached its cache for {{ "{{" }} $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ "{{" }} else }}The controller sees changes minutes late, or never.{{ "{{" }} end }} Next: {{ "{{" }} if eq $reason \"forbidden\" }}It lacks a permission. Grant list and watch to its ServiceAccount.{{ "{{" }} else if eq $reason \"unauthorized\" }}Its token is rejected. Check that its ServiceAccount exists, then replace the pod.{{ "{{" }} else if eq $reason \"not_served\" }}The type is not served. Install the CRD, or serve this version again.{{ "{{" }} else if eq $reason \"undecodable\" }}It cannot decode an object. Find the error in its log, and correct that object.{{ "{{" }} else if eq $reason \"conversion\" }}Objects cannot be converted. Repair the conversion webhook of the type.{{ "{{" }} else if eq $reason \"throttled\" }}Its requests get status 429. Raise the limit of its priority level, or of the proxy.{{ "{{" }} else if eq $reason \"server_error\" }}Its requests fail. Find the error in its log, and check the API server.{{ "{{" }} else if eq $reason \"unreachable\" }}Its requests get no response. Check the API server, DNS and NetworkPolicies.{{ "{{" }} else if eq $reason \"silent\" }}Its watches deliver nothing. Restart it, unless the API server's own cache is stuck. To tell, run kubectl get {{ "{{" }} $type }} -A --watch and change an object. If kubectl misses the change too, restart the API server instead.{{ "{{" }} else if eq $reason \"rewound\" }}The cache predates a restore of etcd. Restart the process.{{ "{{" }} else if eq $reason \"stopped\" }}Its informer has stopped. Save its log, and restart the process.{{ "{{" }} else if eq $reason \"listing\" }}The first list does not end. Check the number of objects, its CPU and the API server.{{ "{{" }} else }}Read its log. If lists or watches fail, fix that error. Otherwise restart the process.{{ "{{" }} end }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWatchStalled.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWorkerHung",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n  label_replace(workqueue_longest_running_processor_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 900, \"controller\", \"$1\", \"name\", \"(.+)\")\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nunless on ({{ $.clusterLabel }}, namespace, program, controller) (\n  program:stalewatch_internal_alerts:group{alertstate=\"firing\"}\n  unless on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=\"StalewatchWorkerHung\", alertstate=\"firing\"}\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (program:stalewatch_internal_alerts:group{alertstate=\"firing\", controller=\"\"}\n  or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"})\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchWorkerHung\", alertstate=\"firing\"}\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} if ne (or $labels.program \"\") (or $labels.controller \"\") }}{{ "{{" }} $labels.controller }}{{ "{{" }} if $labels.program }} of {{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has a hung worker{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "One reconcile has run for {{ "{{" }} $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang. Next: Find the unfinished reconcile in its log, then restart the process.\nRunbook: {{ $.runbookUrl }}/StalewatchWorkerHung.md",
            {{- else }}
            "description": "One reconcile has run for {{ "{{" }} $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang. Next: Find the unfinished reconcile in its log, then restart the process.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWorkerHung.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "program:stalewatch_internal_throttled:ratio2h",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  increase(rest_client_rate_limiter_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2h])\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\n/ (sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  increase(workqueue_work_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2h])\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 0)\n>= 0.2",
        },
        {
          "alert": "StalewatchQueueNotDraining",
          "expr": "count_over_time((\n  controller:stalewatch_internal_queue_depth:sum > 20\n  unless on ({{ $.clusterLabel }}, namespace, program, controller) (\n    program:stalewatch_internal_alerts:group{alertstate=\"firing\"}\n    unless on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=\"StalewatchQueueNotDraining\", alertstate=\"firing\"}\n  )\n  unless on ({{ $.clusterLabel }}, namespace, program) (\n    (program:stalewatch_internal_alerts:group{alertstate=\"firing\", controller=\"\"}\n    or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"})\n    unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchQueueNotDraining\", alertstate=\"firing\"}\n  )\n)[2h:1m]) / 120 > 0.5",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} cannot drain its queue{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "The queue was deep in {{ "{{" }} $value | humanizePercentage }} of the last 2 hours, so changes are late. {{ "{{" }} if printf `program:stalewatch_internal_throttled:ratio2h{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}The program is throttled: raise its client's rate limit.{{ "{{" }} else }}The sync period is too short, workers are too few, or requests are slow.{{ "{{" }} end }} Next: Find the limit in the dashboard Sync period, or in workqueue_work_duration_seconds.\nRunbook: {{ $.runbookUrl }}/StalewatchQueueNotDraining.md",
            {{- else }}
            "description": "The queue was deep in {{ "{{" }} $value | humanizePercentage }} of the last 2 hours, so changes are late. {{ "{{" }} if printf `program:stalewatch_internal_throttled:ratio2h{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}The program is throttled: raise its client's rate limit.{{ "{{" }} else }}The sync period is too short, workers are too few, or requests are slow.{{ "{{" }} end }} Next: Find the limit in the dashboard Sync period, or in workqueue_work_duration_seconds.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchQueueNotDraining.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-sync-period?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "controller:stalewatch_internal_errors:increase15m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n  clamp_min(\n    max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n      sum without (result) (increase(stalewatch_reconciles_total{result=~\"error|terminal_error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n      or sum without (result) (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n    ) - max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (increase(stalewatch_reconcile_conflicts_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n    or max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n      sum without (result) (increase(stalewatch_reconciles_total{result=~\"error|terminal_error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n      or sum without (result) (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n    ) - on ({{ $.clusterLabel }}, namespace, job, instance) group_left () max by ({{ $.clusterLabel }}, namespace, job, instance) (\n      sum without (method, host) (increase(rest_client_requests_total{code=\"409\", method=~\"PUT|PATCH\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n    )\n    or max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n      sum without (result) (increase(stalewatch_reconciles_total{result=~\"error|terminal_error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n      or sum without (result) (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n    ),\n    0\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)",
        },
        {
          "record": "controller:stalewatch_internal_reconciles:increase15m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n    sum without (result) (increase(stalewatch_reconciles_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n    or sum without (result) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)",
        },
        {
          "alert": "StalewatchReconcileErrors",
          "expr": "(\n  (controller:stalewatch_internal_errors:increase15m > 5)\n    / controller:stalewatch_internal_reconciles:increase15m > 0.1\n  or group by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n    (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[18m]) > 0)\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n      (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  )\n  unless group by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n    (increase(controller_runtime_reconcile_total{result!=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[18m]) > 0)\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n      (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  )\n)\nunless on ({{ $.clusterLabel }}, namespace, program, controller) (\n  program:stalewatch_internal_alerts:group{alertstate=\"firing\"}\n  unless on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=\"StalewatchReconcileErrors\", alertstate=\"firing\"}\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (program:stalewatch_internal_alerts:group{alertstate=\"firing\", controller=\"\"}\n  or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"})\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchReconcileErrors\", alertstate=\"firing\"}\n)",
          "for": "20m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} if ne (or $labels.program \"\") (or $labels.controller \"\") }}{{ "{{" }} $labels.controller }}{{ "{{" }} if $labels.program }} of {{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keeps failing{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds. Next: Find the error in its log.\nRunbook: {{ $.runbookUrl }}/StalewatchReconcileErrors.md",
            {{- else }}
            "description": "{{ "{{" }} $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds. Next: Find the error in its log.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchReconcileErrors.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.waits",
      "rules": [
        {
          "record": "controller:stale_sync_skips:total",
          "expr": "stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\nor label_replace(capi_reconcile_stale_cache_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"resource\", \"$1\", \"cached_kind\", \"(.+)\")\nor label_replace(daemonset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"daemonset\", \"\", \"\")\nor label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"horizontalpodautoscaler\", \"\", \"\")\nor label_replace(job_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"job\", \"\", \"\")\nor label_replace(replicaset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"replicaset\", \"\", \"\")\nor label_replace(statefulset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"statefulset\", \"\", \"\")",
        },
        {
          "record": "controller:stalewatch_internal_attempts:total",
          "expr": "label_replace(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\")\nor sum without (result) (controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\n  unless on ({{ $.clusterLabel }}, namespace, job, instance, controller) label_replace(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\")",
        },
        {
          "record": "controller:stalewatch_internal_skipped:ratio",
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job, program, controller, range) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, group, resource, controller, range) (\n    label_replace(deriv(controller:stale_sync_skips:total[90s]) > 0 or rate(controller:stale_sync_skips:total[90s]), \"range\", \"90s\", \"\", \"\")\n    or label_replace(rate(controller:stale_sync_skips:total[3m]), \"range\", \"3m\", \"\", \"\")\n    or label_replace(rate(controller:stale_sync_skips:total[15m]), \"range\", \"15m\", \"\", \"\")\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 0)\n/ (sum by ({{ $.clusterLabel }}, namespace, job, program, controller, range) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, group, resource, controller, range) (\n    label_replace(deriv(controller:stalewatch_internal_attempts:total[90s]) > 0 or rate(controller:stalewatch_internal_attempts:total[90s]), \"range\", \"90s\", \"\", \"\")\n    or label_replace(rate(controller:stalewatch_internal_attempts:total[3m]), \"range\", \"3m\", \"\", \"\")\n    or label_replace(rate(controller:stalewatch_internal_attempts:total[15m]), \"range\", \"15m\", \"\", \"\")\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 0)\nunless sum by ({{ $.clusterLabel }}, namespace, job, program, controller, range) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, group, resource, controller, range) (\n    label_replace(increase(controller:stale_sync_skips:total[15m]), \"range\", \"15m\", \"\", \"\")\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) <= 10",
        },
        {
          "record": "controller:stalewatch_internal_write_delay_seconds:max",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n  (\n    ((\n      increase(stale_sync_wait_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]) / (increase(stale_sync_wait_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]) > 0)\n        > max_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\n      or max_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\n    )\n      unless on ({{ $.clusterLabel }}, job, instance) last_over_time(stalewatch_cache_late_write_seconds{name!~\"client-node-.*\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m])\n      unless on ({{ $.clusterLabel }}, job, instance) last_over_time(stalewatch_cache_scope_info{name!~\"client-node-.*\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m]))\n    or 0 * (increase(controller:stale_sync_skips:total[3m]) > 0)\n      + on ({{ $.clusterLabel }}, namespace, job, instance, group, resource) group_left ()\n      max by ({{ $.clusterLabel }}, namespace, job, instance, group, resource) (max_over_time(stalewatch_cache_late_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]))\n    or 0 * stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nor 0 * group by ({{ $.clusterLabel }}, namespace, job, program, controller) (\n  controller:stale_sync_skips:total\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nand on ({{ $.clusterLabel }}, namespace, program) max by ({{ $.clusterLabel }}, namespace, program, resource) (\n  max by ({{ $.clusterLabel }}, target, resource) (\n    max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n    or label_replace(\n      max by ({{ $.clusterLabel }}, name, resource) (max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])),\n      \"target\", \"$1\", \"name\", \"(.+)\")\n  ) * on ({{ $.clusterLabel }}, target) group_left ({{ if ne $.clusterLabel "namespace" }}namespace, {{ end }}program) group by ({{ $.clusterLabel }}, namespace, program, target) (\n    program:stalewatch_internal_alias:rank{target!=\"\"}\n    unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n  )\n) == 1\nunless on ({{ $.clusterLabel }}, namespace, job, program, controller) (group by ({{ $.clusterLabel }}, namespace, job, program, controller, resource) (\n  controller:stale_sync_skips:total\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nand on ({{ $.clusterLabel }}, namespace, program, resource) max by ({{ $.clusterLabel }}, namespace, program, resource) (\n  max by ({{ $.clusterLabel }}, target, resource) (\n    max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n    or label_replace(\n      max by ({{ $.clusterLabel }}, name, resource) (max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])),\n      \"target\", \"$1\", \"name\", \"(.+)\")\n  ) * on ({{ $.clusterLabel }}, target) group_left ({{ if ne $.clusterLabel "namespace" }}namespace, {{ end }}program) group by ({{ $.clusterLabel }}, namespace, program, target) (\n    program:stalewatch_internal_alias:rank{target!=\"\"}\n    unless on ({{ $.clusterLabel }}, target) count by ({{ $.clusterLabel }}, target) (group by ({{ $.clusterLabel }}, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1\n  )\n) == 0)",
        },
        {
          "record": "program:stalewatch_internal_read_wait_seconds:usual3m",
          {{- if $.noNativeHistograms }}
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\n    or 180 * rate(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) and controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 30)\n/ (sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\n    or 180 * rate(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) and controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 0)",
          {{- else }}
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\n    or 180 * rate(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) and controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 30)\n/ (sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\n    or 180 * rate(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) and controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 0)\nor (max by ({{ $.clusterLabel }}, namespace, job, program) (\n  histogram_quantile(0.5, sum by ({{ $.clusterLabel }}, namespace, job, instance) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])))\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  and on ({{ $.clusterLabel }}, namespace, job, instance) histogram_quantile(1, sum by ({{ $.clusterLabel }}, namespace, job, instance) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]))) > 30\n))",
          {{- end }}
        },
        {
          "record": "program:stalewatch_internal_read_wait_seconds:usual15m",
          {{- if $.noNativeHistograms }}
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\n/ (sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 10)",
          {{- else }}
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\n/ (sum by ({{ $.clusterLabel }}, namespace, job, program) (\n  max by ({{ $.clusterLabel }}, namespace, job, instance, operation, result) (\n    increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n) > 10)\nor (max by ({{ $.clusterLabel }}, namespace, job, program) (\n  histogram_quantile(0.5, sum by ({{ $.clusterLabel }}, namespace, job, instance) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])))\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n  and on ({{ $.clusterLabel }}, namespace, job, instance) sum without (controller, result) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10\n))",
          {{- end }}
        },
        {
          "alert": "StalewatchStaleSkips",
          "expr": "round(\n  max by ({{ $.clusterLabel }}, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range=\"3m\"}) and (\n    controller:stalewatch_internal_write_delay_seconds:max > 30\n    or max by ({{ $.clusterLabel }}, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range=~\"90s|3m\"}) > 0.55\n      and max by ({{ $.clusterLabel }}, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range=\"15m\"})\n      unless controller:stalewatch_internal_write_delay_seconds:max\n  )\n  unless on ({{ $.clusterLabel }}, namespace, program) (\n    program:stalewatch_internal_alerts:group{alertname=\"StalewatchCacheLagging\", alertstate=\"pending\"}\n    or ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"pending\"}\n    or instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) min_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[270s]) == 1\n  )\n  or max by ({{ $.clusterLabel }}, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range=\"15m\"}) > 0.55\n    and count_over_time((max by ({{ $.clusterLabel }}, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range=\"15m\"}) > 0.55)[15m:1m]) >= 15\n    unless controller:stalewatch_internal_write_delay_seconds:max,\n  0.01\n)\nand on ({{ $.clusterLabel }}, namespace, program) (instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) controller:stale_sync_skips:total)\nunless on ({{ $.clusterLabel }}, namespace, program, controller) (\n  program:stalewatch_internal_alerts:group{alertstate=\"firing\"}\n  unless on ({{ $.clusterLabel }}, namespace, program, controller) ALERTS{alertname=\"StalewatchStaleSkips\", alertstate=\"firing\"}\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (program:stalewatch_internal_alerts:group{alertstate=\"firing\", controller=\"\"}\n  or ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"})\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchStaleSkips\", alertstate=\"firing\"}\n)",
          "for": "6m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keeps waiting for its stale cache{{ "{{" }} range printf `topk(1, sum by (resource) (increase(controller:stale_sync_skips:total{controller=%q}[15m]) and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:timestamp{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}))` (or $labels.controller \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}{{ "{{" }} with .Labels.resource }} of {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "Its own writes reach the cache late. Controller {{ "{{" }} $labels.controller }} skips {{ "{{" }} if $value }}{{ "{{" }} $value | humanizePercentage }}{{ "{{" }} else }}some{{ "{{" }} end }} of its reconciles to wait for them, so its work is delayed. Next: Check its CPU, its network and the API server.\nRunbook: {{ $.runbookUrl }}/StalewatchStaleSkips.md",
            {{- else }}
            "description": "Its own writes reach the cache late. Controller {{ "{{" }} $labels.controller }} skips {{ "{{" }} if $value }}{{ "{{" }} $value | humanizePercentage }}{{ "{{" }} else }}some{{ "{{" }} end }} of its reconciles to wait for them, so its work is delayed. Next: Check its CPU, its network and the API server.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchStaleSkips.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchStaleReads",
          "expr": "round(\n  program:stalewatch_internal_read_wait_seconds:usual3m > 0.25\n  unless on ({{ $.clusterLabel }}, namespace, program) (\n    program:stalewatch_internal_alerts:group{alertname=\"StalewatchCacheLagging\", alertstate=\"pending\"}\n    or ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"pending\"}\n    or instance:stalewatch_internal_program:timestamp and on ({{ $.clusterLabel }}, namespace, job, instance) min_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[270s]) == 1\n  )\n  or program:stalewatch_internal_read_wait_seconds:usual15m > 0.25\n    and count_over_time((program:stalewatch_internal_read_wait_seconds:usual15m > 0.25)[11m:1m]) >= 11,\n  0.01\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  program:stalewatch_internal_alerts:group{alertstate=\"firing\"}\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchStaleReads\", alertstate=\"firing\"}\n)",
          "for": "6m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Reads of {{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keep waiting for a stale cache{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "A read waits {{ "{{" }} $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed. Next: Check its CPU, its network and the API server.\nRunbook: {{ $.runbookUrl }}/StalewatchStaleReads.md",
            {{- else }}
            "description": "A read waits {{ "{{" }} $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed. Next: Check its CPU, its network and the API server.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchStaleReads.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWatchLagging",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, program) (\n  (\n    max_over_time(stalewatch_own_cache_state{state=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m]) == 1\n      and ignoring (state) stalewatch_own_cache_state{state!=\"ok\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} == 1\n    or max_over_time(stalewatch_own_cache_state{state=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[3m]) == 1\n      and resets(stalewatch_own_cache_state{state=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[20m]) > 1\n  )\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program)\n    (topk by ({{ $.clusterLabel }}, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)\n)\nunless on ({{ $.clusterLabel }}, namespace, program) (\n  (program:stalewatch_internal_alerts:group{alertstate=\"firing\"}\n  or ALERTS{alertname=~\"StalewatchWatchStalled|StalewatchStaleSkips|StalewatchStaleReads\", alertstate=\"firing\", severity=~\"warning|critical\"})\n  unless on ({{ $.clusterLabel }}, namespace, program) ALERTS{alertname=\"StalewatchWatchLagging\", alertstate=\"firing\"}\n)",
          "for": "7m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has a late watch{{ "{{" }} with printf `group by (resource) (max_over_time(stalewatch_own_cache_state{state=\"lagging\"}[3m]) == 1 and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:timestamp{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "Changes reach the cache late. The controller waits for them, or acts on old objects. Next: Check its CPU, its network and the API server.\nRunbook: {{ $.runbookUrl }}/StalewatchWatchLagging.md",
            {{- else }}
            "description": "Changes reach the cache late. The controller waits for them, or acts on old objects. Next: Check its CPU, its network and the API server.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWatchLagging.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.self",
      "rules": [
        {
          "alert": "StalewatchDown",
          "expr": "group by ({{ $.clusterLabel }}) (last_over_time(cluster:stalewatch_installed:timestamp[1d]))\n  unless on ({{ $.clusterLabel }}) cluster:stalewatch_installed:timestamp\nor absent_over_time(cluster:stalewatch_installed:timestamp[1d])",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch is not running or not scraped{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "You get no alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch\nRunbook: {{ $.runbookUrl }}/StalewatchDown.md",
            {{- else }}
            "description": "You get no alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchDown.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchTargetDown",
          "expr": "(\n  max by ({{ $.clusterLabel }}, target) (stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }})\n  or max by ({{ $.clusterLabel }}, target) (last_over_time(stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m]))\n) == 0",
          "for": "15m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "5m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch cannot scrape {{ "{{" }} $labels.target }}{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "You get no alerts about stale caches of this target until the scrape works again. Next: stalewatch explain StalewatchTargetDown\nStatus: {{ $.statusUrl }}/?show=targets\nRunbook: {{ $.runbookUrl }}/StalewatchTargetDown.md",
            {{- else }}
            "description": "You get no alerts about stale caches of this target until the scrape works again. Next: stalewatch explain StalewatchTargetDown\nRunbook: {{ $.runbookUrl }}/StalewatchTargetDown.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "You get no alerts about stale caches of this target until the scrape works again. Next: stalewatch explain StalewatchTargetDown\nStatus: {{ $.statusUrl }}/?show=targets",
            {{- else }}
            "description": "You get no alerts about stale caches of this target until the scrape works again. Next: stalewatch explain StalewatchTargetDown",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=targets",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchTargetDown.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchSeriesDropped",
          "expr": "sum by ({{ $.clusterLabel }}) (increase(stalewatch_series_dropped_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 0",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch exports only some objects{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "Stalewatch has reached the limit of --max-series. You get no alerts about the objects that it leaves out. Next: stalewatch jobs\nRunbook: {{ $.runbookUrl }}/StalewatchSeriesDropped.md",
            {{- else }}
            "description": "Stalewatch has reached the limit of --max-series. You get no alerts about the objects that it leaves out. Next: stalewatch jobs",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchSeriesDropped.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchCollectorFailing",
          "expr": "min by ({{ $.clusterLabel }}) (last_over_time(stalewatch_scrape_collector_success{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])) == 0",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch exports old values{{ "{{" }} range query \"vector(time())\" }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "A collector fails at each scrape, so some alerts can neither start nor resolve. Next: Find the line Collector failed in the log of the process.\nRunbook: {{ $.runbookUrl }}/StalewatchCollectorFailing.md",
            {{- else }}
            "description": "A collector fails at each scrape, so some alerts can neither start nor resolve. Next: Find the line Collector failed in the log of the process.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCollectorFailing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.unused-by-alerts.controllers",
      "rules": [
        {
          "record": "controller:stalewatch_known:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, controller, name) (\n  (controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }})\n  or leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} and on ({{ $.clusterLabel }}, job, instance)\n    (controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }})\n  or last_over_time(controller:stalewatch_known:group[1d]) and on ({{ $.clusterLabel }}, namespace, job) up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n)",
        },
        {
          "record": "controller:stalewatch_known_program:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, controller, program) (\n  label_replace(\n    controller:stalewatch_known:group,\n    \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n  or label_replace(controller:stalewatch_known:group, \"program\", \"$1\", \"controller\", \"(.+)\")\n)",
        },
        {
          "record": "job:stalewatch_outage_explained:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job) (\n  controller:stalewatch_known:group and on ({{ $.clusterLabel }}, name) label_replace(\n    ALERTS{alertname=\"StalewatchLeaderMissing\", alertstate=\"firing\"},\n    \"name\", \"$1\", \"owner_name\", \"(.+)\")\n  or controller:stalewatch_known:group\n    and on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchApiServerUnreachable\", alertstate=\"firing\", severity=\"critical\"}\n)",
        },
        {
          "record": "program:stalewatch_alerts:group",
          "expr": "group by ({{ $.clusterLabel }}, program, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(\n  group without (program) (ALERTS{alertname=~\"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging\", alertstate=\"firing\"}),\n  \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\"),\n  \"program\", \"$1\", \"target\", \"(.+)\"),\n  \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n  \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n  \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n  \"program\", \"kueue\", \"cause\", \"manager Kueue\")\n)",
        },
        {
          "record": "controller:stalewatch_active_alerts:group",
          "expr": "group by (alertname, {{ $.clusterLabel }}, namespace, job, controller, program, severity) (\n  label_replace(\n    group without (program) (ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\"}),\n    \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n  or label_replace(\n    group without (program) (ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\"}),\n    \"program\", \"$1\", \"controller\", \"(.+)\")\n)",
        },
        {
          "record": "program:stalewatch_other_alerts:group",
          "expr": "group by ({{ $.clusterLabel }}, program, severity) (\n  program:stalewatch_alerts:group\n  or controller:stalewatch_active_alerts:group\n    and on (alertname, {{ $.clusterLabel }}, namespace, job, controller) ALERTS{alertstate=\"firing\"}\n  or label_replace(\n    min by ({{ $.clusterLabel }}, program) (\n      controller:stalewatch_known_program:group\n      and on ({{ $.clusterLabel }}, namespace, job) ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\", severity=\"critical\"}\n    ),\n    \"severity\", \"critical\", \"\", \"\")\n)",
        },
        {
          "record": "controller:workqueue_depth:sum",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, controller) (\n  label_replace(workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\")\n  unless on ({{ $.clusterLabel }}, job, instance) max without (name) (leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) == 0\n  unless on ({{ $.clusterLabel }}, job, instance, name)\n    (queue:workqueue_finished:total == 0 and on ({{ $.clusterLabel }}, namespace, job, name) queue:workqueue_finished:total > 0)\n)",
        },
        {
          "record": "controller:workqueue_program:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, controller, program, severity) (\n  label_replace(\n    label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n    or label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"controller\", \"(.+)\"), \"severity\", \"critical\", \"\", \"\")\n  or label_replace(\n    label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n    or label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"controller\", \"(.+)\"), \"severity\", \"warning\", \"\", \"\")\n)",
        },
        {
          "record": "controller:stalewatch_reported:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, controller, severity) (\n  ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors\", alertstate=\"firing\"}\n    unless ALERTS{severity=\"info\"}\n  or controller:workqueue_program:group and on ({{ $.clusterLabel }}, program, severity)\n    (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"} or program:stalewatch_alerts:group)\n  or controller:workqueue_program:group{severity=\"critical\"}\n    and on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchApiServerStale\", alertstate=\"firing\", severity=\"critical\"}\n)",
        },
        {
          "record": "job:stalewatch_frozen_cache:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job) (\n  min_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[270s]) == 1\n  unless ignoring (state) stalewatch_cache_missing_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 300\n)",
        },
        {
          "record": "job:stalewatch_silent_watches:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job) (\n  stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  and on ({{ $.clusterLabel }}, job, instance, group, resource) increase(stalewatch_watch_restarts_total{purpose=\"cache\", reason=\"idle_timeout\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]) > 2.5\n)\nunless on ({{ $.clusterLabel }}, namespace, job) (\n  ALERTS{alertname=\"StalewatchEventsLost\", alertstate=\"firing\"}\n  unless on ({{ $.clusterLabel }}, namespace, job) ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}\n)",
        },
        {
          "record": "job:stalewatch_worst_watch:max",
          "expr": "topk by ({{ $.clusterLabel }}, namespace, job) (1, max by ({{ $.clusterLabel }}, namespace, job, resource) (\n  (max_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m]) == 1) * Inf\n  or max_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2m]) > 300\n  or increase(stalewatch_watch_restarts_total{purpose=\"cache\", reason=\"idle_timeout\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]) > 0\n))",
        },
        {
          "record": "job:workqueue_throttled:ratio2h",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job) (increase(rest_client_rate_limiter_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2h]))\n/ (sum by ({{ $.clusterLabel }}, namespace, job) (increase(workqueue_work_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2h])) > 0)\n>= 0.2",
        },
        {
          "record": "job:rest_client_conflicts:increase15m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job) (increase(rest_client_requests_total{code=\"409\", method=~\"PUT|PATCH\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m])) > 0",
        },
        {
          "record": "controller:reconcile_errors:increase15m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))",
        },
        {
          "record": "controller:stalewatch_reconcile_errors:increase15m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(stalewatch_reconciles_total{result=~\"error|terminal_error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))",
        },
        {
          "record": "controller:reconciles:increase15m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(stalewatch_reconciles_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\nor sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))",
        },
        {
          "record": "controller:reconcile_errors:only18m",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[18m]))\n/ sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[18m])) == 1\nunless on ({{ $.clusterLabel }}, namespace, job) job:rest_client_conflicts:increase15m",
        },
      ],
    },
    {
      "name": "stalewatch.unused-by-alerts.waits",
      "rules": [
        {
          "record": "controller:stale_sync_skips:offset1m",
          "expr": "stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m\nor label_replace(capi_reconcile_stale_cache_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"resource\", \"$1\", \"cached_kind\", \"(.+)\")\nor label_replace(daemonset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"controller\", \"daemonset\", \"\", \"\")\nor label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"controller\", \"horizontalpodautoscaler\", \"\", \"\")\nor label_replace(job_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"controller\", \"job\", \"\", \"\")\nor label_replace(replicaset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"controller\", \"replicaset\", \"\", \"\")\nor label_replace(statefulset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"controller\", \"statefulset\", \"\", \"\")",
        },
        {
          "record": "controller:stale_sync_skips:ratio15m",
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job, controller) (rate(controller:stale_sync_skips:total[15m])) > 0)\n/ ((\n  sum by ({{ $.clusterLabel }}, namespace, job, controller) (\n    label_replace(rate(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]), \"controller\", \"$1\", \"name\", \"(.+)\")\n  )\n  or sum by ({{ $.clusterLabel }}, namespace, job, controller) (rate(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n) > 0)\nand sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller:stale_sync_skips:total[15m])) > 10",
        },
        {
          "record": "controller:stale_sync_skips:ratio3m",
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job, controller) (rate(controller:stale_sync_skips:total[3m])) > 0)\n/ ((\n  sum by ({{ $.clusterLabel }}, namespace, job, controller) (\n    label_replace(rate(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]), \"controller\", \"$1\", \"name\", \"(.+)\")\n  )\n  or sum by ({{ $.clusterLabel }}, namespace, job, controller) (rate(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]))\n) > 0)",
        },
        {
          "record": "controller:stale_sync_skips:ratio1m",
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job, controller) (controller:stale_sync_skips:total - controller:stale_sync_skips:offset1m) > 0)\n/ ((\n  sum by ({{ $.clusterLabel }}, namespace, job, controller) (\n    label_replace(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} - workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m, \"controller\", \"$1\", \"name\", \"(.+)\")\n  )\n  or sum by ({{ $.clusterLabel }}, namespace, job, controller) (controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} - controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1m)\n) > 0)",
        },
        {
          "record": "cache:stale_sync_wait_seconds:max3m",
          "expr": "increase(stale_sync_wait_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]) / (increase(stale_sync_wait_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]) > 0)\n  > max_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])\nor max_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])",
        },
        {
          "record": "controller:stalewatch_write_delay_seconds:max3m",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, controller) (\n  ((cache:stale_sync_wait_seconds:max3m)\n    unless on ({{ $.clusterLabel }}, job, instance) last_over_time(stalewatch_cache_late_write_seconds{name!~\"client-node-.*\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m])\n    unless on ({{ $.clusterLabel }}, job, instance) last_over_time(stalewatch_cache_scope_info{name!~\"client-node-.*\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m]))\n  or 0 * (increase(stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]) > 0)\n    + on ({{ $.clusterLabel }}, namespace, job, instance, group, resource) group_left ()\n    max by ({{ $.clusterLabel }}, namespace, job, instance, group, resource) (max_over_time(stalewatch_cache_late_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]))\n)",
        },
        {
          "record": "program:stalewatch_cache_fresh:max5m",
          "expr": "max by ({{ $.clusterLabel }}, program, resource) (\n  label_replace(\n    max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m]),\n    \"program\", \"$1\", \"target\", \"(.+)\")\n  or label_replace(\n    max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m]),\n    \"program\", \"$1\", \"name\", \"(.+)\")\n)",
        },
        {
          "record": "controller:stalewatch_lag_unmeasured:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, controller) (\n  label_replace(\n    controller:stale_sync_skips:total,\n    \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n    unless on ({{ $.clusterLabel }}, program) program:stalewatch_cache_fresh:max5m == 1\n  or label_replace(\n    controller:stale_sync_skips:total,\n    \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n    and on ({{ $.clusterLabel }}, program, resource) program:stalewatch_cache_fresh:max5m == 0\n)\nunless on ({{ $.clusterLabel }}, namespace, job, controller) stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}",
        },
        {
          "record": "job:consistency_wait_seconds:usual15m",
          {{- if $.noNativeHistograms }}
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n/ (sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)",
          {{- else }}
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n/ (sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)\nor (histogram_quantile(0.5, sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])))\n  and sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)",
          {{- end }}
        },
        {
          "record": "job:consistency_wait_seconds:usual3m",
          {{- if $.noNativeHistograms }}
          "expr": "0 * (sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])) > 30)\n/ (sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])) > 0)",
          {{- else }}
          "expr": "0 * (sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])) > 30)\n/ (sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])) > 0)\nor (histogram_quantile(0.5, sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m])))\n  and histogram_quantile(1, sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[3m]))) > 30)",
          {{- end }}
        },
        {
          "record": "job:stalewatch_cause_pending:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job) (\n  (controller:stale_sync_skips:ratio3m or job:consistency_wait_seconds:usual3m)\n    and on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"pending\"}\n  or ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"pending\"}\n)",
        },
        {"record":"controller:stale_sync_skips:lasting","expr":"count_over_time((controller:stale_sync_skips:ratio15m > 0.55)[15m:1m]) >= 15\nand controller:stalewatch_lag_unmeasured:group"},
      ],
    },
  ],
}
{{- end }}
{{/* Generated from src/monitor/mixin: npm run generate. Changes made here are lost. */}}
{{- define "stalewatch.generated.ruleComments" -}}
generated: {
  "StalewatchJobStuck": ["# Fires if a Job makes no progress. There is one alert for each owner and check, so the next run of a","# CronJob raises no new one."],
  "StalewatchJobFailed": ["# Fires if the last run of a CronJob or another Job has failed, or keeps failing. There is one alert for","# each owner, so retries, the next failed run and the deletion of a run raise no new one."],
  "StalewatchJobOwnerStuck": ["# Fires if a CronJob or another owner of Jobs is overdue or blocked. A cause that several owners share is","# left to StalewatchJobsBlocked."],
  "StalewatchJobsBlocked": [
    "# Fires if a quota, a webhook, a node, a scheduler or a stopped controller blocks Jobs. It stays silent if",
    "# the program behind the cause has first been reported for not answering, at least as severely.",
  ],
  "StalewatchLeaderMissing": ["# Fires if no replica of a controller renews its lease. It also fires for a lease that expired before the","# installation, because nothing works without a leader."],
  "StalewatchOldFindings": ["# Fires if Jobs were stuck or had failed before Stalewatch was installed. They share one warning, so that an","# installation causes no flood of alerts."],
  "StalewatchApiServerStale": ["# Fires if the watch cache of the API server lags, or differs from etcd. That cache feeds all others, so","# there is one alert for the cluster, whose value is the lag, or 1 if that is not known."],
  "StalewatchApiServerUnreachable": ["# Fires if the sidecar gets no answers from the API server, or only server errors. One replica of the","# sidecar that gets answers is enough to keep it silent."],
  "StalewatchCacheLagging": ["# Fires if the lag of a cache exceeds `--lag-budget`, all the time or again and again. It stays silent if","# the program has first been reported for not answering, or for a late or stalled watch."],
  "StalewatchCacheStalled": [
    "# Fires if a cache receives no changes, lags by more than the threshold, or is from before a restore of",
    "# etcd. Its value is the lag, or -1 after a restore, and it stays silent if a critical alert has reported",
    "# the program first.",
  ],
  "StalewatchCacheNeverSynced": ["# Fires if a cache cannot complete its first list. It leaves the caches of Stalewatch itself to","# StalewatchWatchFailing, and stays silent if StalewatchWatchStalled has fired first."],
  "StalewatchWatchFailing": [
    "# Fires if more lists or watches of a cache fail in 10 minutes than the threshold. It waits for longer than",
    "# that range, so that one restart of the API server raises no alert, and does not repeat a reason that has",
    "# paged.",
  ],
  "StalewatchEventsLost": ["# Fires if a watch that looked healthy has missed changes. Only a relist for verification counts, because","# any other follows a known gap, and it does not repeat a reason that has paged."],
  "StalewatchControllerNotAnswering": ["# Fires if a controller has no leader or no ready pod, or objects wait for it. It stays silent if an alert","# of at least the same severity has reported the program first."],
  "StalewatchWriteLoop": ["# Fires if an object is rewritten every second or more often. There is one alert for each program, because a","# loop often affects many objects."],
  "StalewatchControllerDown": [
    "# Fires if each replica of a program is down, in a crash loop, or not the leader. Its value is the number of",
    "# live replicas, or -1 in a crash loop, and it stays silent if even a warning has named the cause first.",
  ],
  "StalewatchControllerStopped": ["# Fires if objects wait, and no reconcile has finished for 10 minutes. A queue of client-go counts only once","# it has finished something, because some never get a worker."],
  "StalewatchWatchStalled": [
    "# Fires if a program reports a cache as stalled or never synced, or has waited for its own write for longer",
    "# than the threshold. A state without a reason, or with one that often ends by itself, must have lasted for",
    "# minutes, and a raised threshold excuses a missing write up to that age.",
  ],
  "StalewatchWorkerHung": ["# Fires if one reconcile has run for longer than the threshold. It waits for longer than the last worker","# needs to raise StalewatchControllerStopped."],
  "StalewatchQueueNotDraining": [
    "# Fires if more objects than the threshold were waiting in over half of the last 2 hours. The minutes that",
    "# another alert covers do not count, so that this one does not follow when that one ends.",
  ],
  "StalewatchReconcileErrors": [
    "# Fires if a larger share of reconciles than the threshold fails, not counting conflicts that a retry",
    "# resolves, or none succeeds. An object is retried as rarely as every 1000 s, so the second part reads 18",
    "# minutes.",
  ],
  "StalewatchStaleSkips": [
    "# Fires if reconciles are skipped for a cache that receives the program's writes over 30 s late or, if",
    "# nothing measures the cache, a larger share of them than the threshold. A healthy controller also skips",
    "# whenever an event overtakes its own write, so time is the better sign.",
  ],
  "StalewatchStaleReads": [
    "# Fires if reads of controller-runtime wait longer for their cache than the threshold, on average. The long",
    "# range needs 16 minutes: longer than one slow moment lasts in it, but before StalewatchReconcileErrors.",
  ],
  "StalewatchWatchLagging": [
    "# Fires if a program reports a cache as lagging, all the time or again and again. It waits for longer than",
    "# StalewatchCacheLagging and StalewatchStaleSkips, and stays silent if another alert has reported the",
    "# program first.",
  ],
  "StalewatchDown": ["# Fires if no metrics of a cluster's sidecar have arrived for 3 minutes. It does not read `up`, because a","# cluster that writes to a remote Prometheus may send nothing at all."],
  "StalewatchTargetDown": ["# Fires if the sidecar cannot scrape a target. If the sidecar itself ends, the last value bridges the time","# until StalewatchDown fires."],
  "StalewatchSeriesDropped": ["# Fires if there are more findings or CronJobs than `--max-series`. It waits for less than the range,","# because the counter increases only once for a dropped finding."],
  "StalewatchCollectorFailing": ["# Fires if a collector of the sidecar or of the TypeScript library keeps failing. The gauges of that","# collector keep their last values, so nothing else shows it."],
  "owner:stalewatch_exported_labels:group": ["# The labels of each owner that the sidecars export now. Replicas may disagree for a while."],
  "owner:stalewatch_labels:timestamp": [
    "# One set of labels for each owner, with the last time at which a sidecar exported it, or 0. The sum lets",
    "# the previous set win while any replica exports it, and it also stays while none exports another.",
  ],
  "cause:stalewatch_labels:group": ["# The labels of all owners that a cause blocks. It takes the newest, because without staleness markers the","# series from before a change stays for some minutes."],
  "cluster:stalewatch_installed:timestamp": [
    "# When the first sidecar started, for as long as one is scraped. The rule reads its own last value to",
    "# outlast restarts, and gives a sidecar that does not export its start a minute for its first list.",
  ],
  "cause:stalewatch_explained:group": ["# The findings that a stale kube-controller-manager or a silent Kueue explains. Those have alerts of their","# own."],
  "owner:stalewatch_finding_since:min": [
    "# Since when each owner of Jobs has had a problem that is a root cause. An effect stays out for 10 more",
    "# minutes, because it may outlast its cause. A problem stays while a new sidecar sees it, but does not know",
    "# its age.",
  ],
  "owner:stalewatch_old_finding:group": ["# The problems from before the installation. One stays old while it lasts, even if later runs have it too,","# and a new one stays new, even if a restarted sidecar dates it earlier."],
  "owner:stalewatch_new_finding_since:min": ["# All other problems of Jobs. They wait for the time of the installation, which remote write may deliver","# later."],
  "instance:stalewatch_internal_program:timestamp": [
    "# Internal. The program of each process: the name that it exports, or else its scrape job. The value is when",
    "# that was last seen. The name stays while the target is down, and otherwise for an hour.",
  ],
  "program:stalewatch_internal_alias:rank": [
    "# Internal. In \"target\", the names that the sidecar may have for each program: its own, that of its job, its",
    "# lease, or with a lower rank one of its controllers. They stay while the program is down.",
  ],
  "resource:apiserver_late_reads:group": ["# The types for which most consistent reads gave up on the watch cache after 3 s. It counts per replica of","# the API server, because one can be stale while the others answer most reads."],
  "resource:apiserver_failed_checks:group": ["# The types whose watch cache has failed a comparison with etcd. The counter appears with the value 1, which","# is not an increase, so a new series counts too."],
  "resource:apiserver_stale_cache:group": ["# The types whose watch cache is stale, according to the sidecar or to the API server itself."],
  "target:stalewatch_cache_lagging:max": ["# 1 while any cache of a target lags, and otherwise 0. The next rule counts how often that ends."],
  "target:stalewatch_recurring_lag_seconds:max": ["# A lag that has returned twice, so that pauses of up to 5 minutes do not restart \"for\" of the next alert.","# Once that fires, it outlasts them by itself."],
  "controller:stalewatch_no_answer_since:min": ["# Since when each controller has not answered, unless that is the effect of another finding."],
  "program:stalewatch_no_answer_since:min": ["# The same for each program. A critical alert stays critical while several objects wait, because a new","# sidecar has less evidence and a backlog takes time."],
  "target:stalewatch_internal_other_alerts:group": ["# Internal. The severities of the other alerts for a program or one of its controllers, by the sidecar's","# name for it."],
  "program:stalewatch_internal_alerts:group": [
    "# Internal. The alerts that name a cause, for each program or controller. One of the sidecar counts only if",
    "# its name fits exactly one program of the cluster. The first alert keeps the others silent, unless they are",
    "# more severe.",
  ],
  "program:stalewatch_internal_expected:group": [
    "# Internal. The programs that should run. One stays while it has a target, while its whole job is down, or",
    "# while a new target that has never answered may be its pod. One that pushes its metrics stays for 60",
    "# minutes.",
  ],
  "instance:stalewatch_internal_live:group": ["# Internal. The processes of those programs whose metrics arrive."],
  "instance:stalewatch_internal_crash_loop:group": ["# Internal. The processes that have restarted twice in 20 minutes, last within 5. Without a start time, each","# series of failed scrapes counts as a restart."],
  "queue:workqueue_finished:total": ["# The finished reconciles of each queue. With a native histogram, it counts the objects that workers have","# taken, or is 0 if none is finished."],
  "controller:stalewatch_internal_queue_depth:sum": [
    "# Internal. The objects that wait for each controller, except in a standby, which may fill its queue and not",
    "# drain it. Without metrics of its lease, a standby is a replica that has finished nothing while another",
    "# has.",
  ],
  "controller:stale_sync_skips:total": ["# The skipped reconciles of all known programs. kube-controller-manager has the controller in the name of","# the metric, which rate() would drop, so this records the counters."],
  "controller:stalewatch_internal_attempts:total": ["# Internal. The reconciles of each controller, skipped or not. Both counters are recorded, so their ratio","# does not depend on the scrape interval."],
  "controller:stalewatch_internal_skipped:ratio": ["# Internal. The share of skipped reconciles in three ranges. The shortest starts \"for\" while the next still","# fills. Up to 10 skips in 15 minutes say nothing about a share."],
  "controller:stalewatch_internal_write_delay_seconds:max": [
    "# Internal. How late a controller's writes reach a cache for which it skips, or else how long it waits. It",
    "# is 0 if the sidecar finds the program's caches fresh, and absent if nothing measures them.",
  ],
  "program:stalewatch_internal_read_wait_seconds:usual3m": ["# Internal. The mean wait of the reads of controller-runtime for its cache, if they have waited for 30 s in","# 3 minutes. With a native histogram, it is the median."],
  "program:stalewatch_internal_read_wait_seconds:usual15m": ["# Internal. The same for more than 10 reads in 15 minutes. With a native histogram, it counts the","# reconciles."],
  "controller:stalewatch_known:group": ["# The controllers and leases of each process but the sidecar."],
  "controller:stalewatch_known_program:group": ["# The names that other alerts may have for the program of each controller: its job, or the controller","# itself."],
  "job:stalewatch_outage_explained:group": ["# The processes whose outage would be no news, because their lease or the API server has an alert."],
  "program:stalewatch_alerts:group": ["# The alerts that fire for a program as a whole."],
  "controller:stalewatch_active_alerts:group": ["# The pending and firing alerts about one controller."],
  "program:stalewatch_other_alerts:group": ["# The alerts for a program or its controllers, except StalewatchControllerNotAnswering."],
  "controller:workqueue_depth:sum": ["# The objects that wait for each controller, except in a standby."],
  "controller:workqueue_program:group": ["# The names that other alerts may have for the program of each queue: its job, or the controller itself."],
  "controller:stalewatch_reported:group": ["# The severities of the alerts that fire for a controller, its program or the API server."],
  "job:stalewatch_frozen_cache:group": ["# The processes with a cache that stays stalled although it lacks no old write."],
  "job:stalewatch_silent_watches:group": ["# The processes in which three watches of a cache have fallen silent."],
  "job:stalewatch_worst_watch:max": ["# The worst cache of each process: one that calls itself stalled, or else the one with the longest wait, or","# else the one with the most silent watches."],
  "job:workqueue_throttled:ratio2h": ["# The programs whose workers spend much of their time in the client's rate limiter, where more workers would","# only wait."],
  "job:rest_client_conflicts:increase15m": ["# The conflicts of each process."],
  "controller:reconcile_errors:increase15m": ["# The failed reconciles of each controller, including conflicts."],
  "controller:stalewatch_reconcile_errors:increase15m": ["# The failed reconciles of a controller with either library, including conflicts."],
  "controller:reconciles:increase15m": ["# All reconciles of each controller."],
  "controller:reconcile_errors:only18m": ["# The controllers in which nothing succeeds."],
  "controller:stale_sync_skips:offset1m": ["# The skipped reconciles a minute ago."],
  "controller:stale_sync_skips:ratio15m": ["# The share of skipped reconciles in 15 minutes."],
  "controller:stale_sync_skips:ratio3m": ["# The share in 3 minutes."],
  "controller:stale_sync_skips:ratio1m": ["# The share in the last minute."],
  "cache:stale_sync_wait_seconds:max3m": ["# How long a controller waits for a cache: the higher of the mean and the longest scraped wait."],
  "controller:stalewatch_write_delay_seconds:max3m": ["# How late the program's own writes reach a cache for which it skips, or else how long it waits."],
  "program:stalewatch_cache_fresh:max5m": ["# 1 if the sidecar has found a cache fresh, in a range that bridges its restart."],
  "controller:stalewatch_lag_unmeasured:group": ["# The controllers with a cache that neither the sidecar calls fresh nor the library times."],
  "job:consistency_wait_seconds:usual15m": ["# The mean wait of more than 10 reads of controller-runtime for its cache."],
  "job:consistency_wait_seconds:usual3m": ["# The processes whose reads have waited for 30 s in 3 minutes, with the median of a native histogram."],
  "job:stalewatch_cause_pending:group": ["# The waiting processes for which an alert that names the cause is pending."],
  "controller:stale_sync_skips:lasting": ["# The controllers without a measured cache whose share has been high for 15 minutes."],
  "cause:stalewatch_blocked_owners:count": ["# How many owners of Jobs each cause blocks. A warning counts per namespace, for its team, and a critical","# cause or kube-scheduler once for the cluster."],
  "cause:stalewatch_program:group": ["# The program behind the cause of each finding or lingering alert, so that no two alerts report the same","# program."],
  "target:stalewatch_high_lag_seconds:max": ["# A lag above the threshold of StalewatchCacheStalled, unless the API server itself is the cause."],
  "cache:stalewatch_stalled:group": ["# The caches that the summary of the next alert names. With a high --lag-budget, the worst may still be","# fresh."],
  "cache:stalewatch_internal_watch_symptoms:max": [
    "# Internal. Signs of a broken watch that need no reason from the library: how long a write has been missing,",
    "# or 1 if three watches have fallen silent, unless relists have already reported that as lost events.",
  ],
  "program:stalewatch_internal_named_cache:rank": ["# Internal. The cache that the texts of the next alert name, with its latest reason. As a label of the","# alert, a new reason would page again."],
  "program:stalewatch_internal_throttled:ratio2h": ["# Internal. The programs whose workers spend much of their time in the client's rate limiter, where more","# workers would only wait. The next alert then names that as the cause."],
  "controller:stalewatch_internal_errors:increase15m": ["# Internal. The failed reconciles of each controller, without conflicts that a retry resolves. If the","# program does not count those, all conflicts of its process are subtracted."],
  "controller:stalewatch_internal_reconciles:increase15m": ["# Internal. All reconciles of each controller."],
}
{{- end }}
