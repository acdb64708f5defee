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
          "expr": "min by ({{ $.clusterLabel }}) (\n  last_over_time(cluster:stalewatch_installed:timestamp[7d])\n  or\n  stalewatch_check_start_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  or\n  group by ({{ $.clusterLabel }}) (stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) * (time() + 60)\n)\nand on ({{ $.clusterLabel }})\nlast_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])",
        },
        {
          "record": "owner:stalewatch_finding_since:min",
          "expr": "min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, resource, reason, severity, cause) (\n  label_replace(\n    (stalewatch_stuck_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}} or stalewatch_failed_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}})\n    unless on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, check)\n    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[10m])\n    unless (\n      stalewatch_stuck_since_timestamp_seconds{cause=~\".+ controller\"{{ with $.selector }}, {{ . }}{{ end }}}\n      and on ({{ $.clusterLabel }})\n      max_over_time(stalewatch_cache_state{name=\"kube-controller-manager\", resource=~\"jobs|pods|cronjobs\", state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]) == 1\n    )\n    unless (\n      stalewatch_stuck_since_timestamp_seconds{check=~\"kueue-suspended|kueue-quota-leak\"{{ with $.selector }}, {{ . }}{{ end }}}\n      and on ({{ $.clusterLabel }})\n      last_over_time(stalewatch_controller_finding_since_timestamp_seconds{program=\"kueue\", check=\"no-answer\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[10m])\n    ),\n    \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\"\n  )\n)",
        },
        {
          "record": "owner:stalewatch_old_finding:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (\n  owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"} < on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  last_over_time(owner:stalewatch_new_finding_since:min[1h])\n  or\n  owner:stalewatch_finding_since:min and on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_old_finding:group[1h])\n)",
        },
        {
          "record": "owner:stalewatch_new_finding_since:min",
          "expr": "owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"}\nand on ({{ $.clusterLabel }})\ncluster:stalewatch_installed:timestamp\nunless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\nowner:stalewatch_old_finding:group",
        },
        {
          "record": "owner:stalewatch_labels:timestamp",
          "expr": "topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1,\n  time() * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (label_replace(stalewatch_finding_labels_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")) and topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (last_over_time(owner:stalewatch_labels:timestamp[15m])))\n  or\n  time() * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (label_replace(stalewatch_finding_labels_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")) unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (time() * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (label_replace(stalewatch_finding_labels_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")) and topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (last_over_time(owner:stalewatch_labels:timestamp[15m]))))\n  or\n  topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (last_over_time(owner:stalewatch_labels:timestamp[15m]))) unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) time() * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (label_replace(stalewatch_finding_labels_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\"))\n  or\n  0 * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (last_over_time(owner:stalewatch_new_finding_since:min{check!=\"\"}[5m])) unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (time() * group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (label_replace(stalewatch_finding_labels_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}, \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")) or topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, label_{{ join ", label_" $.ownerLabels }}) (last_over_time(owner:stalewatch_labels:timestamp[15m]))))\n)\nand on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\ngroup by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (last_over_time(owner:stalewatch_new_finding_since:min{check!=\"\"}[5m]))",
        },
        {
          "record": "cause:stalewatch_labels:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ join ", label_" $.ownerLabels }}) ((last_over_time(owner:stalewatch_new_finding_since:min{cause!=\"\", cause!~\"scheduler default-scheduler|manager Kueue\", severity=\"warning\"}[5m])) * on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left (label_{{ join ", label_" $.ownerLabels }}) topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp))\nor\ngroup by ({{ $.clusterLabel }}, cause, severity, label_{{ join ", label_" $.ownerLabels }}) ((last_over_time(owner:stalewatch_new_finding_since:min{cause!=\"\", severity=\"critical\"}[5m]) or last_over_time(owner:stalewatch_new_finding_since:min{cause=~\"scheduler default-scheduler|manager Kueue\"}[5m])) * on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left (label_{{ join ", label_" $.ownerLabels }}) topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp))",
        },
        {
          "alert": "StalewatchJobStuck",
          "expr": "(time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{resource=~\"jobs|pods\", check!=\"job-failed\", cause=\"\"})){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left ({{ $name }}) (\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, {{ $name }}) (label_replace(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp), \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  ALERTS{alertname=\"StalewatchJobStuck\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (owner:stalewatch_labels:timestamp) unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, {{ $name }}) (label_replace(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp), \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  ALERTS{alertname=\"StalewatchJobStuck\", alertstate=\"firing\", {{ $name }}=\"\"})\n){{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} is stuck: {{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_kind $labels.owner_name $labels.check | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}{{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            "description": "It has made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help.{{ "{{" }} if printf `stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_name=%q, caused_by!=\"\"}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_name | query }} Later runs are blocked or stuck too.{{ "{{" }} end }} Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}",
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
          "expr": "(time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{check=\"job-failed\"})){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left ({{ $name }}) (\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, {{ $name }}) (label_replace(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp), \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  ALERTS{alertname=\"StalewatchJobFailed\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (owner:stalewatch_labels:timestamp) unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, {{ $name }}) (label_replace(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp), \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  ALERTS{alertname=\"StalewatchJobFailed\", alertstate=\"firing\", {{ $name }}=\"\"})\n){{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} has failed: {{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_kind $labels.owner_name $labels.check | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}{{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            "description": "It failed {{ "{{" }} $value | humanizeDuration }} ago, and no later run has succeeded. Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs",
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
          "expr": "(time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{resource!~\"jobs|pods\", cause=\"\"})){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) group_left ({{ $name }}) (\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, {{ $name }}) (label_replace(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp), \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  ALERTS{alertname=\"StalewatchJobOwnerStuck\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or\n  group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (owner:stalewatch_labels:timestamp) unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, {{ $name }}) (label_replace(topk by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (1, owner:stalewatch_labels:timestamp), \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  ALERTS{alertname=\"StalewatchJobOwnerStuck\", alertstate=\"firing\", {{ $name }}=\"\"})\n){{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} is stuck: {{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_kind $labels.owner_name $labels.check | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}{{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}",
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
          "alert": "StalewatchJobsBlocked",
          "expr": "(max without (program) (\nlabel_replace(label_replace(label_replace(label_replace(count by ({{ $.clusterLabel }}, cause, severity, namespace) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause!=\"\", cause!~\"scheduler default-scheduler|manager Kueue\", severity=\"warning\"}))\nor\ncount by ({{ $.clusterLabel }}, cause, severity) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause!=\"\", severity=\"critical\"}) or group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause=~\"scheduler default-scheduler|manager Kueue\"})), \"program\", \"$1\", \"cause\", \"scheduler (.+)\"), \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"), \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"), \"program\", \"kueue\", \"cause\", \"manager Kueue\")\nunless on ({{ $.clusterLabel }}, program, severity)\n((ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"} or label_replace(min by ({{ $.clusterLabel }}, program) (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}), \"severity\", \"warning\", \"\", \"\")) unless on ({{ $.clusterLabel }}, program) label_replace(label_replace(label_replace(label_replace(ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}, \"program\", \"$1\", \"cause\", \"scheduler (.+)\"), \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"), \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"), \"program\", \"kueue\", \"cause\", \"manager Kueue\"))\n)){{ range $name := $.ownerLabels }}\n* on ({{ $.clusterLabel }}, namespace, cause, severity) group_left ({{ $name }}) (\n  group by ({{ $.clusterLabel }}, namespace, cause, severity, {{ $name }}) (label_replace(group by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ $name }}) (cause:stalewatch_labels:group) and on ({{ $.clusterLabel }}, namespace, cause, severity) count by ({{ $.clusterLabel }}, namespace, cause, severity) (group by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ $name }}) (cause:stalewatch_labels:group)) == 1, \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, cause)\n  ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\", {{ $name }}=\"\"}\n  or\n  group by ({{ $.clusterLabel }}, namespace, cause, severity) (cause:stalewatch_labels:group) unless on ({{ $.clusterLabel }}, namespace, cause, severity) (group by ({{ $.clusterLabel }}, namespace, cause, severity, {{ $name }}) (label_replace(group by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ $name }}) (cause:stalewatch_labels:group) and on ({{ $.clusterLabel }}, namespace, cause, severity) count by ({{ $.clusterLabel }}, namespace, cause, severity) (group by ({{ $.clusterLabel }}, namespace, cause, severity, label_{{ $name }}) (cause:stalewatch_labels:group)) == 1, \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.*)\"))\n  unless on ({{ $.clusterLabel }}, namespace, cause)\n  ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\", {{ $name }}=\"\"})\n){{ end }}",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs are blocked by {{ "{{" }} $labels.cause }}: {{ "{{" }} if $labels.namespace }}{{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=%q}` $labels.{{ $.clusterLabel }} $labels.cause $labels.namespace | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}see the description{{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q}` $labels.{{ $.clusterLabel }} $labels.cause | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}see the description{{ "{{" }} end }}{{ "{{" }} end }}",
            "description": "Affected ({{ "{{" }} $value }}): {{ "{{" }} if $labels.namespace }}{{ "{{" }} range $i, $s := printf `group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, severity=\"warning\", namespace=%q})` $labels.{{ $.clusterLabel }} $labels.cause $labels.namespace | query | sortByLabel \"owner_name\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.owner_kind }} {{ "{{" }} $s.Labels.namespace }}/{{ "{{" }} $s.Labels.owner_name }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} range $i, $s := printf `group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, cause!=\"\", severity=\"critical\"}) or group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, cause=~\"scheduler default-scheduler|manager Kueue\"})` $labels.{{ $.clusterLabel }} $labels.cause $labels.{{ $.clusterLabel }} $labels.cause | query | sortByLabel \"owner_name\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.owner_kind }} {{ "{{" }} $s.Labels.namespace }}/{{ "{{" }} $s.Labels.owner_name }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}. They raise no alerts of their own. Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}",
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
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_name, severity) (owner:stalewatch_finding_since:min{reason=\"LeaseNotRenewed\"})",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.namespace }}/{{ "{{" }} $labels.owner_name }} has no leader",
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. The controllers of this program do nothing until a replica acquires the lease.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} with printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` $labels.{{ $.clusterLabel }} | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} . | first | value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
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
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs and CronJobs with problems from before Stalewatch was installed: {{ "{{" }} $value }}",
            "description": "By check: {{ "{{" }} range $i, $s := printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` $labels.{{ $.clusterLabel }} | query | sortByLabel \"check\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Value }} {{ "{{" }} $s.Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. They raise no alerts of their own. Next: stalewatch jobs",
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
          "expr": "min by ({{ $.clusterLabel }}) (\n  last_over_time(cluster:stalewatch_installed:timestamp[7d])\n  or\n  stalewatch_check_start_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  or\n  group by ({{ $.clusterLabel }}) (stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) * (time() + 60)\n)\nand on ({{ $.clusterLabel }})\nlast_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])",
        },
        {
          "record": "owner:stalewatch_finding_since:min",
          "expr": "min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, resource, reason, severity, cause) (\n  label_replace(\n    (stalewatch_stuck_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}} or stalewatch_failed_since_timestamp_seconds{severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}})\n    unless on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, check)\n    last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[10m])\n    unless (\n      stalewatch_stuck_since_timestamp_seconds{cause=~\".+ controller\"{{ with $.selector }}, {{ . }}{{ end }}}\n      and on ({{ $.clusterLabel }})\n      max_over_time(stalewatch_cache_state{name=\"kube-controller-manager\", resource=~\"jobs|pods|cronjobs\", state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]) == 1\n    )\n    unless (\n      stalewatch_stuck_since_timestamp_seconds{check=~\"kueue-suspended|kueue-quota-leak\"{{ with $.selector }}, {{ . }}{{ end }}}\n      and on ({{ $.clusterLabel }})\n      last_over_time(stalewatch_controller_finding_since_timestamp_seconds{program=\"kueue\", check=\"no-answer\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[10m])\n    ),\n    \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\"\n  )\n)",
        },
        {
          "record": "owner:stalewatch_old_finding:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) (\n  owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"} < on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n  unless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\n  last_over_time(owner:stalewatch_new_finding_since:min[1h])\n  or\n  owner:stalewatch_finding_since:min and on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_old_finding:group[1h])\n)",
        },
        {
          "record": "owner:stalewatch_new_finding_since:min",
          "expr": "owner:stalewatch_finding_since:min{reason!=\"LeaseNotRenewed\"}\nand on ({{ $.clusterLabel }})\ncluster:stalewatch_installed:timestamp\nunless on ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check)\nowner:stalewatch_old_finding:group",
        },
        {
          "alert": "StalewatchJobStuck",
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{resource=~\"jobs|pods\", check!=\"job-failed\", cause=\"\"})",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} is stuck: {{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_kind $labels.owner_name $labels.check | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}{{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            "description": "It has made no progress for {{ "{{" }} $value | humanizeDuration }}, and does not recover without help.{{ "{{" }} if printf `stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_name=%q, caused_by!=\"\"}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_name | query }} Later runs are blocked or stuck too.{{ "{{" }} end }} Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}",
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
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{check=\"job-failed\"})",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} has failed: {{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_kind $labels.owner_name $labels.check | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}{{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            "description": "It failed {{ "{{" }} $value | humanizeDuration }} ago, and no later run has succeeded. Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs",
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
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{resource!~\"jobs|pods\", cause=\"\"})",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }} is stuck: {{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, check=%q}` $labels.{{ $.clusterLabel }} $labels.namespace $labels.owner_kind $labels.owner_name $labels.check | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}{{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            "description": "This began {{ "{{" }} $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}",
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
          "alert": "StalewatchJobsBlocked",
          "expr": "max without (program) (\nlabel_replace(label_replace(label_replace(label_replace(count by ({{ $.clusterLabel }}, cause, severity, namespace) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause!=\"\", cause!~\"scheduler default-scheduler|manager Kueue\", severity=\"warning\"}))\nor\ncount by ({{ $.clusterLabel }}, cause, severity) (group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause!=\"\", severity=\"critical\"}) or group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause=~\"scheduler default-scheduler|manager Kueue\"})), \"program\", \"$1\", \"cause\", \"scheduler (.+)\"), \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"), \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"), \"program\", \"kueue\", \"cause\", \"manager Kueue\")\nunless on ({{ $.clusterLabel }}, program, severity)\n((ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"} or label_replace(min by ({{ $.clusterLabel }}, program) (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}), \"severity\", \"warning\", \"\", \"\")) unless on ({{ $.clusterLabel }}, program) label_replace(label_replace(label_replace(label_replace(ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}, \"program\", \"$1\", \"cause\", \"scheduler (.+)\"), \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"), \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"), \"program\", \"kueue\", \"cause\", \"manager Kueue\"))\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs are blocked by {{ "{{" }} $labels.cause }}: {{ "{{" }} if $labels.namespace }}{{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=%q}` $labels.{{ $.clusterLabel }} $labels.cause $labels.namespace | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}see the description{{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} with printf `stalewatch_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q}` $labels.{{ $.clusterLabel }} $labels.cause | query }}{{ "{{" }} . | sortByLabel \"name\" | first | label \"message\" }}{{ "{{" }} else }}see the description{{ "{{" }} end }}{{ "{{" }} end }}",
            "description": "Affected ({{ "{{" }} $value }}): {{ "{{" }} if $labels.namespace }}{{ "{{" }} range $i, $s := printf `group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, severity=\"warning\", namespace=%q})` $labels.{{ $.clusterLabel }} $labels.cause $labels.namespace | query | sortByLabel \"owner_name\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.owner_kind }} {{ "{{" }} $s.Labels.namespace }}/{{ "{{" }} $s.Labels.owner_name }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} range $i, $s := printf `group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, cause!=\"\", severity=\"critical\"}) or group by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, cause=~\"scheduler default-scheduler|manager Kueue\"})` $labels.{{ $.clusterLabel }} $labels.cause $labels.{{ $.clusterLabel }} $labels.cause | query | sortByLabel \"owner_name\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.owner_kind }} {{ "{{" }} $s.Labels.namespace }}/{{ "{{" }} $s.Labels.owner_name }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}. They raise no alerts of their own. Next: stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}",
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
          "expr": "time() - min by ({{ $.clusterLabel }}, namespace, owner_name, severity) (owner:stalewatch_finding_since:min{reason=\"LeaseNotRenewed\"})",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.namespace }}/{{ "{{" }} $labels.owner_name }} has no leader",
            "description": "Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. The controllers of this program do nothing until a replica acquires the lease.{{ "{{" }} if eq $labels.owner_name \"kube-controller-manager\" }}{{ "{{" }} with printf `count(group by ({{ $.namespaceLabel }}, resource, name) (stalewatch_stuck_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, caused_by=\"stale-lock\"}))` $labels.{{ $.clusterLabel }} | query }} Jobs and CronJobs that are waiting for a leader: {{ "{{" }} . | first | value }}.{{ "{{" }} end }}{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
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
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs and CronJobs with problems from before Stalewatch was installed: {{ "{{" }} $value }}",
            "description": "By check: {{ "{{" }} range $i, $s := printf `count by (check) (owner:stalewatch_old_finding:group{{ "{" }}{{ $.clusterLabel }}=%q})` $labels.{{ $.clusterLabel }} | query | sortByLabel \"check\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Value }} {{ "{{" }} $s.Labels.check }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. They raise no alerts of their own. Next: stalewatch jobs",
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
      "name": "stalewatch.apiserver",
      "rules": [
        {
          "record": "resource:apiserver_stale_cache:group",
          "expr": "group by ({{ $.clusterLabel }}, resource, problem) (\n  label_replace(stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1, \"problem\", \"lags\", \"\", \"\")\n  or\n  label_replace((sum by ({{ $.clusterLabel }}, instance, resource) (increase(apiserver_watch_cache_consistent_read_total{fallback=~\"true|skipped\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m])) > 5) / sum by ({{ $.clusterLabel }}, instance, resource) (increase(apiserver_watch_cache_consistent_read_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2m])) > 0.5, \"problem\", \"lags\", \"\", \"\")\n  or\n  label_replace(increase(apiserver_storage_consistency_checks_total{status=\"failure\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m]) > 0\n  or\n  (apiserver_storage_consistency_checks_total{status=\"failure\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} unless last_over_time(apiserver_storage_consistency_checks_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[1h] offset 10m)) and ignoring (status) apiserver_storage_consistency_checks_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 10m, \"problem\", \"differs from etcd\", \"\", \"\")\n)",
        },
        {
          "alert": "StalewatchApiServerStale",
          "expr": "group by ({{ $.clusterLabel }}) (resource:apiserver_stale_cache:group)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "20m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}The API server has a stale cache of {{ "{{" }} range $i, $s := printf `group by (resource) (resource:apiserver_stale_cache:group{{ "{" }}{{ $.clusterLabel }}=%q})` $labels.{{ $.clusterLabel }} | query | sortByLabel \"resource\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}",
            "description": "Its cache of {{ "{{" }} range $i, $s := printf `resource:apiserver_stale_cache:group{{ "{" }}{{ $.clusterLabel }}=%q}` $labels.{{ $.clusterLabel }} | query | sortByLabel \"resource\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.resource }} {{ "{{" }} $s.Labels.problem }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}.{{ "{{" }} with printf `max(stalewatch_cache_lag_lower_bound_seconds{{ "{" }}{{ $.clusterLabel }}=%q, name=\"watch-cache\"})` $labels.{{ $.clusterLabel }} | query }} Changes arrive at least {{ "{{" }} . | first | value | humanizeDuration }} late.{{ "{{" }} end }} All controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch explain StalewatchApiServerStale",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchApiServerStale.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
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
          "alert": "StalewatchCacheLagging",
          "expr": "max without (program) (\nlabel_replace(max by ({{ $.clusterLabel }}, target) (\n  stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} and ignoring (state) stalewatch_cache_state{name!=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n  or\n  max_over_time(stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])\n  and on ({{ $.clusterLabel }}, target)\n  (max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1 and resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 0)\n  unless on ({{ $.clusterLabel }}, target)\n  ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}\n), \"program\", \"$1\", \"target\", \"(.+)\")\nunless on ({{ $.clusterLabel }}, program)\n((ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"warning\"} or ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}) unless on ({{ $.clusterLabel }}, program) label_replace(ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}, \"program\", \"$1\", \"target\", \"(.+)\"))\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} if eq $labels.target \"self\" }}Stalewatch{{ "{{" }} else }}{{ "{{" }} $labels.target }}{{ "{{" }} end }} has a stale cache of {{ "{{" }} range $i, $s := printf `group by (resource) (max_over_time(stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"lagging|stalled\"}[5m]) == 1)` $labels.{{ $.clusterLabel }} $labels.target | query | sortByLabel \"resource\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}",
            "description": "Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. The controllers of this process act on old objects, so they may create a Job twice or do nothing. Next: stalewatch explain StalewatchCacheLagging",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCacheLagging.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchCacheStalled",
          "expr": "max without (program) (\nlabel_replace(max by ({{ $.clusterLabel }}, target) (\n  stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} > 300 unless on ({{ $.clusterLabel }}) stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n  or\n  stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} and ignoring (state) stalewatch_cache_state{state=\"stalled\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n  or\n  stalewatch_cache_state{target!=\"self\", state=\"rewind\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n), \"program\", \"$1\", \"target\", \"(.+)\")\nunless on ({{ $.clusterLabel }}, program)\n(ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"} unless on ({{ $.clusterLabel }}, program) label_replace(ALERTS{alertname=\"StalewatchCacheStalled\", alertstate=\"firing\"}, \"program\", \"$1\", \"target\", \"(.+)\"))\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "15m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} if eq $labels.target \"self\" }}Stalewatch{{ "{{" }} else }}{{ "{{" }} $labels.target }}{{ "{{" }} end }} has a stalled cache of {{ "{{" }} range $i, $s := printf `group by (resource) (stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"lagging|stalled|rewind\"} == 1)` $labels.{{ $.clusterLabel }} $labels.target | query | sortByLabel \"resource\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}",
            "description": "{{ "{{" }} if printf `stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=\"rewind\"} == 1` $labels.{{ $.clusterLabel }} $labels.target | query }}The cache may still contain changes that a restore of etcd has removed.{{ "{{" }} else if gt $value 0.0 }}The cache has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}.{{ "{{" }} else }}The version of the cache has stopped moving, although objects of this type have changed.{{ "{{" }} end }} The controllers act on old objects, usually until the process restarts. Next: stalewatch explain StalewatchCacheStalled",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCacheStalled.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchCacheNeverSynced",
          "expr": "group by ({{ $.clusterLabel }}, target) (stalewatch_cache_state{target!=\"self\", state=\"never_synced\"{{ with $.selector }}, {{ . }}{{ end }}} == 1)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.target }} has never synced its cache of {{ "{{" }} range $i, $s := printf `group by (resource) (stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"never_synced\"} == 1)` $labels.{{ $.clusterLabel }} $labels.target | query | sortByLabel \"resource\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}",
            "description": "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=caches",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchCacheNeverSynced.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWatchFailing",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job) (\n  sum without (reason) (increase(stalewatch_list_failures_total{purpose=\"cache\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m])) > 5\n  or\n  sum without (reason) (increase(stalewatch_watch_restarts_total{purpose=\"cache\", reason!~\"ended|relist\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m])) > 5\n)",
          "for": "15m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.job }} cannot list or watch its resources",
            "description": "{{ "{{" }} $value | printf \"%.0f\" }} requests of one cache have failed in 10 minutes. The cache is stale or empty. The log of the process has the error. Next: stalewatch explain StalewatchWatchFailing",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWatchFailing.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchEventsLost",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job) (\n  increase(stalewatch_missed_watch_events_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[1h]) > 0\n  and ignoring (change, reason)\n  increase(stalewatch_relists_total{reason=\"verification\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[1h]) > 0\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Watches of {{ "{{" }} $labels.job }} have lost events",
            "description": "A relist found {{ "{{" }} $value | printf \"%.0f\" }} changes that an open watch had not delivered. The cache is correct again. Other controllers may have lost events too, without noticing. Next: stalewatch explain StalewatchEventsLost",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchEventsLost.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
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
          "expr": "min by ({{ $.clusterLabel }}, program, controller, severity) (stalewatch_controller_finding_since_timestamp_seconds{check=\"no-answer\", caused_by=\"\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}})",
        },
        {
          "record": "program:stalewatch_no_answer_since:min",
          "expr": "min by ({{ $.clusterLabel }}, program, severity) (\n  label_replace(min by ({{ $.clusterLabel }}, program) ((controller:stalewatch_no_answer_since:min unless on ({{ $.clusterLabel }}, controller) stalewatch_controller_waiting_objects{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} == 1)\n  and on ({{ $.clusterLabel }}, program) ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"}), \"severity\", \"critical\", \"\", \"\")\n  or\n  controller:stalewatch_no_answer_since:min\n)",
        },
        {
          "record": "program:stalewatch_alerts:group",
          "expr": "group by ({{ $.clusterLabel }}, program, severity) (\n  label_replace(label_replace(label_replace(label_replace(ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}, \"program\", \"$1\", \"cause\", \"scheduler (.+)\"), \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"), \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"), \"program\", \"kueue\", \"cause\", \"manager Kueue\")\n  or\n  label_replace(ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}, \"program\", \"$1\", \"target\", \"(.+)\")\n  or\n  label_replace(ALERTS{alertname=\"StalewatchCacheStalled\", alertstate=\"firing\"}, \"program\", \"$1\", \"target\", \"(.+)\")\n  or\n  label_replace(ALERTS{alertname=\"StalewatchStaleReads\", alertstate=\"firing\"}, \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\")\n)",
        },
        {
          "record": "program:stalewatch_other_alerts:group",
          "expr": "group by ({{ $.clusterLabel }}, program, severity) (\n  program:stalewatch_alerts:group\n  or\n  (label_replace(ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\", alertstate=\"firing\"}, \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\") or label_replace(ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining\", alertstate=\"firing\"}, \"program\", \"$1\", \"controller\", \"(.+)\"))\n)",
        },
        {
          "alert": "StalewatchControllerNotAnswering",
          "expr": "time() - min by ({{ $.clusterLabel }}, program, severity) (\n  (program:stalewatch_no_answer_since:min{severity=\"critical\"} or (program:stalewatch_no_answer_since:min unless on ({{ $.clusterLabel }}, program) program:stalewatch_no_answer_since:min{severity=\"critical\"}))\n  unless on ({{ $.clusterLabel }}, program, severity)\n  (\n    (program:stalewatch_other_alerts:group or label_replace(min by ({{ $.clusterLabel }}, program) (program:stalewatch_other_alerts:group{severity=\"critical\"}), \"severity\", \"warning\", \"\", \"\"))\n    unless on ({{ $.clusterLabel }}, program, severity) ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"}\n  )\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }} does not answer",
            "description": "{{ "{{" }} if printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"})` $labels.{{ $.clusterLabel }} $labels.program | query }}{{ "{{" }} range $i, $s := printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"})` $labels.{{ $.clusterLabel }} $labels.program | query | sortByLabel \"controller\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.controller }}: {{ "{{" }} $s.Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This has lasted for {{ "{{" }} $value | humanizeDuration }} or more. Next: stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:_0-9A-Za-z]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=controllers",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerNotAnswering.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWriteLoop",
          "expr": "time() - min by ({{ $.clusterLabel }}, program) (stalewatch_controller_finding_since_timestamp_seconds{check=\"write-loop\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}})",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}An object of {{ "{{" }} $labels.program }} is rewritten in a loop",
            "description": "{{ "{{" }} if printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"write-loop\"})` $labels.{{ $.clusterLabel }} $labels.program | query }}{{ "{{" }} range $i, $s := printf `group by (controller, message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"write-loop\"})` $labels.{{ $.clusterLabel }} $labels.program | query | sortByLabel \"controller\" }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} $s.Labels.controller }}: {{ "{{" }} $s.Labels.message }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}. {{ "{{" }} end }}This began {{ "{{" }} $value | humanizeDuration }} ago. Each write puts load on etcd and on every client that watches the object. Next: stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:_0-9A-Za-z]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=controllers",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWriteLoop.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
    {
      "name": "stalewatch.controllers",
      "rules": [
        {
          "record": "controller:stale_sync_skips:total",
          "expr": "stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\nor\nlabel_replace(capi_reconcile_stale_cache_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"resource\", \"$1\", \"cached_kind\", \"(.+)\")\nor\nlabel_replace(daemonset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"daemonset\", \"\", \"\")\nor\nlabel_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"horizontalpodautoscaler\", \"\", \"\")\nor\nlabel_replace(job_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"job\", \"\", \"\")\nor\nlabel_replace(replicaset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"replicaset\", \"\", \"\")\nor\nlabel_replace(statefulset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"statefulset\", \"\", \"\")",
        },
        {
          "record": "queue:workqueue_finished:total",
          {{- if $.noNativeHistograms }}
          "expr": "workqueue_work_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}",
          {{- else }}
          "expr": "workqueue_work_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} or histogram_count(workqueue_work_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})",
          {{- end }}
        },
        {
          "record": "controller:workqueue_depth:sum",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, controller) (\n  label_replace(workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\")\n  unless on ({{ $.clusterLabel }}, job, instance)\n  max without (name) (leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) == 0\n  unless on ({{ $.clusterLabel }}, job, instance, name)\n  (queue:workqueue_finished:total == 0 and on ({{ $.clusterLabel }}, namespace, job, name) queue:workqueue_finished:total > 0)\n)",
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
          "record": "controller:stalewatch_reported:group",
          "expr": "group by ({{ $.clusterLabel }}, namespace, job, controller, severity) (\n  ALERTS{alertname=~\"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors\", alertstate=\"firing\"} unless ALERTS{severity=\"info\"}\n  or\n  label_replace((label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\") or label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"controller\", \"(.+)\")) and on ({{ $.clusterLabel }}, program) (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"critical\"} or program:stalewatch_alerts:group{severity=\"critical\"}), \"severity\", \"critical\", \"\", \"\")\n  or\n  label_replace((label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"job\", \"(?:.+/)?(.+?)(?:-metrics)?\") or label_replace(controller:workqueue_depth:sum, \"program\", \"$1\", \"controller\", \"(.+)\")) and on ({{ $.clusterLabel }}, program) (ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\", severity=\"warning\"} or program:stalewatch_alerts:group{severity=\"warning\"}), \"severity\", \"warning\", \"\", \"\")\n  or\n  label_replace(controller:workqueue_depth:sum and on ({{ $.clusterLabel }}) ALERTS{alertname=\"StalewatchApiServerStale\", alertstate=\"firing\", severity=\"critical\"}, \"severity\", \"critical\", \"\", \"\")\n)",
        },
        {
          "alert": "StalewatchControllerStopped",
          "expr": "(controller:workqueue_depth:sum > 0\nand\n(\n  sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[10m]))\n  or\n  sum by ({{ $.clusterLabel }}, namespace, job, controller) (label_replace(increase(queue:workqueue_finished:total[10m]) and queue:workqueue_finished:total > 0, \"controller\", \"$1\", \"name\", \"(.+)\"))\n) == 0)\nunless on ({{ $.clusterLabel }}, namespace, job, controller)\n(controller:stalewatch_reported:group{severity=\"critical\"} unless on ({{ $.clusterLabel }}, namespace, job, controller) ALERTS{alertname=\"StalewatchControllerStopped\", alertstate=\"firing\"})",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.job }} has stopped working",
            "description": "{{ "{{" }} $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes. Next: stalewatch explain StalewatchControllerStopped",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerStopped.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWorkerHung",
          "expr": "(max by ({{ $.clusterLabel }}, namespace, job, controller) (label_replace(workqueue_longest_running_processor_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 900, \"controller\", \"$1\", \"name\", \"(.+)\")))\nunless on ({{ $.clusterLabel }}, namespace, job, controller)\n(controller:stalewatch_reported:group unless on ({{ $.clusterLabel }}, namespace, job, controller) ALERTS{alertname=\"StalewatchWorkerHung\", alertstate=\"firing\"})",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.job }} has a hung worker",
            "description": "One reconcile has run for {{ "{{" }} $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang. Next: stalewatch explain StalewatchWorkerHung",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWorkerHung.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchQueueNotDraining",
          "expr": "count_over_time(((controller:workqueue_depth:sum > 20)\nunless on ({{ $.clusterLabel }}, namespace, job, controller)\n(controller:stalewatch_reported:group unless on ({{ $.clusterLabel }}, namespace, job, controller) ALERTS{alertname=\"StalewatchQueueNotDraining\", alertstate=\"firing\"}))[2h:1m]) / 120 > 0.5",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.job }} cannot drain its queue",
            "description": "The queue was deep in {{ "{{" }} $value | humanizePercentage }} of the last 2 hours, so changes and requeues may be late. The sync period is too short, or there are too few workers. Next: stalewatch tune {{ "{{" }} reReplaceAll \"(?s)^-.*|.*[^-./:_0-9A-Za-z].*\" \"INVALID_NAME\" $labels.controller }} --prometheus URL",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchQueueNotDraining.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-sync-period?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchStaleSkips",
          "expr": "((sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller:stale_sync_skips:total[15m])) > 10)\n/\n(sum by ({{ $.clusterLabel }}, namespace, job, controller) (label_replace(increase(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]), \"controller\", \"$1\", \"name\", \"(.+)\")) or sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])))\n> 0.2)\nunless on ({{ $.clusterLabel }}, namespace, job, controller)\n(controller:stalewatch_reported:group unless on ({{ $.clusterLabel }}, namespace, job, controller) ALERTS{alertname=\"StalewatchStaleSkips\", alertstate=\"firing\"})",
          "for": "20m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.job }} keeps waiting for a stale cache",
            "description": "{{ "{{" }} $value | humanizePercentage }} of its reconciles are skipped, because a cache does not yet contain the controller's latest writes. Its work is delayed. Next: stalewatch explain StalewatchStaleSkips",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchStaleSkips.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchStaleReads",
          {{- if $.noNativeHistograms }}
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n/\n(sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)\n> 0.25)\nunless on ({{ $.clusterLabel }}, namespace, job)\n(controller:stalewatch_reported:group unless on ({{ $.clusterLabel }}, namespace, job) ALERTS{alertname=\"StalewatchStaleReads\", alertstate=\"firing\"})",
          {{- else }}
          "expr": "(sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]) or histogram_sum(increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])))\n/\n(sum by ({{ $.clusterLabel }}, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]) or histogram_count(increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))) > 10)\n> 0.25)\nunless on ({{ $.clusterLabel }}, namespace, job)\n(controller:stalewatch_reported:group unless on ({{ $.clusterLabel }}, namespace, job) ALERTS{alertname=\"StalewatchStaleReads\", alertstate=\"firing\"})",
          {{- end }}
          "for": "16m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Reads of {{ "{{" }} $labels.job }} keep waiting for a stale cache",
            "description": "A read waits {{ "{{" }} $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed. Next: stalewatch explain StalewatchStaleReads",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchStaleReads.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchReconcileErrors",
          "expr": "((\n  (\n    sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(stalewatch_reconciles_total{result=~\"error|terminal_error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]))\n    or\n    (controller:reconcile_errors:increase15m - on ({{ $.clusterLabel }}, namespace, job) group_left () job:rest_client_conflicts:increase15m or controller:reconcile_errors:increase15m)\n  ) > 5\n)\n/\n(sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(stalewatch_reconciles_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) or sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])))\n> 0.1\nor\nsum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[18m])) / sum by ({{ $.clusterLabel }}, namespace, job, controller) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[18m])) == 1\nunless on ({{ $.clusterLabel }}, namespace, job) job:rest_client_conflicts:increase15m)\nunless on ({{ $.clusterLabel }}, namespace, job, controller)\n(controller:stalewatch_reported:group unless on ({{ $.clusterLabel }}, namespace, job, controller) ALERTS{alertname=\"StalewatchReconcileErrors\", alertstate=\"firing\"})",
          "for": "20m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.job }} keeps failing",
            "description": "{{ "{{" }} $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds. Next: stalewatch explain StalewatchReconcileErrors",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchReconcileErrors.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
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
          "expr": "(\n  group by ({{ $.clusterLabel }}) (last_over_time(cluster:stalewatch_installed:timestamp[1d]))\n  unless on ({{ $.clusterLabel }})\n  cluster:stalewatch_installed:timestamp\n)\nor\nabsent_over_time(cluster:stalewatch_installed:timestamp[1d])",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch is not running or not scraped",
            "description": "You get no alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchDown.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchTargetDown",
          "expr": "(\n  max by ({{ $.clusterLabel }}, target) (stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }})\n  or\n  max by ({{ $.clusterLabel }}, target) (last_over_time(stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m]))\n) == 0",
          "for": "15m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "5m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch cannot scrape {{ "{{" }} $labels.target }}",
            "description": "You get no alerts about stale caches of this target until the scrape works again. Next: stalewatch explain StalewatchTargetDown",
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=targets",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchTargetDown.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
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
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch exports only some objects",
            "description": "Stalewatch has reached the limit of --max-series. You get no alerts about the objects that it leaves out. Next: stalewatch jobs",
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchSeriesDropped.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-jobs?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
      ],
    },
  ],
}
{{- end }}
