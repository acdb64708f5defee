{{/* Generated from src/alerting: npm run generate. Changes made here are lost. */}}
{{- define "stalewatch.generated.rules" -}}
generated: {
  "groups": [
    {
      "name": "stalewatch.programs",
      "rules": [
        {
          "record": "instance:stalewatch_internal_program:info",
          "expr": "label_replace(label_join(label_replace(label_replace(label_replace(label_replace(\n  topk by ({{ $.clusterLabel }}, namespace, job, instance) (1,\n    2 * group by ({{ $.clusterLabel }}, namespace, job, instance, service, pod, exported) (label_replace(label_replace(\n      stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or last_over_time(stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[1h]) and on ({{ $.clusterLabel }}, namespace, job, instance, pod) up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0,\n      \"exported\", \"$1\", \"program\", \"(.*)\"),\n      \"exported\", \"$1\", \"exported_program\", \"(.+)\"))\n    or group by ({{ $.clusterLabel }}, namespace, job, instance, service, pod) (\n      leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or workqueue_longest_running_processor_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or stalewatch_own_cache_state{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n      or up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0\n    )\n  ) ^ 0,\n  \"program\", \"$1\", \"job\", \"(.*)\"),\n  \"program\", \"$1\", \"exported\", \"(.+)\"),\n  \"program\", \"$1\", \"service\", \"(.+)\"),\n  \"program\", \"$1$2$3\", \"pod\", \"(.+)-[^-aeiouy]{6,10}-[^-aeiouy]{5}|((?:kube|cloud)-(?:apiserver|controller-manager|scheduler))-.+|(.+?)(?:(?:-[0-9]+){4}|-[0-9]+|-[^-aeiouy]{5,15})\"),\n  \"program_id\", \"/\", \"namespace\", \"program\"),\n  \"program\", \"$1\", \"exported\", \"(.+)\")",
        },
        {
          "record": "instance:stalewatch_internal_listed:info",
          "expr": "instance:stalewatch_internal_program:info\nand on ({{ $.clusterLabel }}, namespace, job, instance) (\n  last_over_time(workqueue_adds_total{name!~\"(Dynamic(CA|Client|Serving)|RequestHeaderAuth|kubelet_).+\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m])\n  or leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  or stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  or stalewatch_own_cache_state{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n)\nunless on ({{ $.clusterLabel }}, job, instance) (\n  last_over_time(stalewatch_check_threshold_seconds{check=\"job-failed\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n  or last_over_time(workqueue_adds_total{name=\"autoregister\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m])\n    unless ignoring (name) last_over_time(workqueue_adds_total{name=\"deployment\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m])\n)",
        },
      ],
    },
    {
      "name": "stalewatch.sidecar",
      "rules": [
        {
          "record": "cluster:stalewatch_internal_watched:group",
          "expr": "group by ({{ $.clusterLabel }}) (\n  last_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s])\n  unless on ({{ $.clusterLabel }}, job, instance) last_over_time(stalewatch_state_loaded{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s]) == 0\n)",
        },
        {
          "record": "cluster:stalewatch_internal_unwatched:group",
          "expr": "last_over_time(cluster:stalewatch_internal_watched:group[1d])\nunless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_watched:group",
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
          "expr": "group by ({{ $.clusterLabel }}, resource, problem) (\n  label_replace(\n    (\n      stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}\n      or last_over_time(stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n        unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n    ) == 1 or resource:apiserver_late_reads:group,\n    \"problem\", \"lags\", \"\", \"\")\n  or label_replace(resource:apiserver_failed_checks:group, \"problem\", \"differs from etcd\", \"\", \"\")\n)",
        },
        {
          "alert": "StalewatchApiServerStale",
          "expr": "max by ({{ $.clusterLabel }}) (\n  max by ({{ $.clusterLabel }}) (\n    stalewatch_cache_lag_lower_bound_seconds{name=\"watch-cache\"{{ with $.selector }}, {{ . }}{{ end }}} and on ({{ $.clusterLabel }}) resource:apiserver_stale_cache:group\n    or resource:apiserver_stale_cache:group\n  )\n  or -2 * ALERTS{alertname=\"StalewatchApiServerStale\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}The API server has a stale cache{{ "{{" }} with printf `max_over_time(resource:apiserver_stale_cache:group{{ "{" }}{{ $.clusterLabel }}=%q}[2m])` (or $labels.{{ $.clusterLabel }} \"\") | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} if ne .Labels.problem \"lags\" }} ({{ "{{" }} .Labels.problem }}){{ "{{" }} end }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchApiServerStale\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerStale.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchApiServerStale\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerStale.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchApiServerStale\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if gt $value 1.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. {{ "{{" }} end }}All controllers that watch these objects are affected, and restarting them does not help.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchApiServerStale",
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
          "record": "cluster:stalewatch_internal_cut_off:timestamp",
          "expr": "time() - (min by ({{ $.clusterLabel }}) (last_over_time(stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])) > 300)",
        },
        {
          "record": "cluster:stalewatch_internal_outage:timestamp",
          "expr": "cluster:stalewatch_internal_cut_off:timestamp\nand on ({{ $.clusterLabel }}) (\n  (stalewatch_own_cache_stale_info{reason=~\"unreachable|server_error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} or rate(rest_client_requests_total{code=~\"<error>|5..\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[3m]) > 0)\n  unless on ({{ $.clusterLabel }}, job) stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n)\nunless on ({{ $.clusterLabel }}) rate(rest_client_requests_total{code=~\"2..\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[3m]) > 0",
        },
        {
          "record": "cluster:stalewatch_internal_behind:group",
          "expr": "group by ({{ $.clusterLabel }}) (min_over_time(stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}[150s]) == 1)",
        },
        {"record":"cluster:stalewatch_internal_api_fault:group","expr":"cluster:stalewatch_internal_outage:timestamp or cluster:stalewatch_internal_behind:group"},
        {"record":"cluster:stalewatch_internal_day_long_fault:count","expr":"count_over_time((cluster:stalewatch_internal_cut_off:timestamp or cluster:stalewatch_internal_behind:group)[1d:5m]) >= 288"},
        {
          "alert": "StalewatchApiServerUnreachable",
          "expr": "max by ({{ $.clusterLabel }}) (\n  min by ({{ $.clusterLabel }}) (last_over_time(stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])) > 0\n  or -2 * ALERTS{alertname=\"StalewatchApiServerUnreachable\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch cannot reach the API server",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it affects, wait until it responds.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl get --raw '/readyz?verbose'\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerUnreachable.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it affects, wait until it responds.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl get --raw '/readyz?verbose'\nRunbook: {{ $.runbookUrl }}/StalewatchApiServerUnreachable.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it affects, wait until it responds.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl get --raw '/readyz?verbose'\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Requests have failed for {{ "{{" }} $value | humanizeDuration }}. If the API server is down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it affects, wait until it responds.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl get --raw '/readyz?verbose'",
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
      "name": "stalewatch.jobs",
      "rules": [
        {
          "record": "cluster:stalewatch_installed:timestamp",
          "expr": "min by ({{ $.clusterLabel }}) (\n  last_over_time(cluster:stalewatch_installed:timestamp[7d])\n  or stalewatch_installed_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  or group by ({{ $.clusterLabel }}) (stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}) * (time() + 60)\n)\nand on ({{ $.clusterLabel }}) last_over_time(stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])",
        },
        {
          "record": "cause:stalewatch_explained:group",
          "expr": "group by ({{ $.clusterLabel }}, check, cause) (\n  last_over_time(stalewatch_finding_alert_since_timestamp_seconds{cause=~\".+ controller\"{{ with $.selector }}, {{ . }}{{ end }}}[1h]) and on ({{ $.clusterLabel }}) max_over_time(\n    stalewatch_cache_state{name=\"kube-controller-manager\", resource=~\"jobs|pods|cronjobs\", state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  ) == 1\n  or last_over_time(stalewatch_finding_alert_since_timestamp_seconds{check=~\"kueue-suspended|kueue-quota-leak\"{{ with $.selector }}, {{ . }}{{ end }}}[1h]) and on ({{ $.clusterLabel }}) last_over_time(\n    stalewatch_controller_finding_since_timestamp_seconds{program=\"kueue\", check=\"no-answer\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[10m]\n  )\n)",
        },
        {
          "record": "owner:stalewatch_internal_alert_since:min",
          {{- if $.ownerLabels }}
          "expr": "label_replace(\n  min by ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, work_name, alert, alert_namespace, check, severity, cause, covered_by, sidecar, label_{{ join ", label_" $.ownerLabels }}) (\n    (\n      stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n      or last_over_time(stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s])\n        unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n    )\n    or last_over_time(stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[1h])\n      and on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, check) stalewatch_finding_undated_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  ),\n  \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.+)\")\n>= on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\nunless on ({{ $.clusterLabel }}, check, cause) cause:stalewatch_explained:group",
          {{- else }}
          "expr": "label_replace(\n  min by ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, work_name, alert, alert_namespace, check, severity, cause, covered_by, sidecar) (\n    (\n      stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n      or last_over_time(stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s])\n        unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n    )\n    or last_over_time(stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[1h])\n      and on ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, check) stalewatch_finding_undated_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  ),\n  \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.+)\")\n>= on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\nunless on ({{ $.clusterLabel }}, check, cause) cause:stalewatch_explained:group",
          {{- end }}
        },
        {
          "record": "owner:stalewatch_internal_old:group",
          "expr": "group by ({{ $.clusterLabel }}, {{ $.namespaceLabel }}, owner_kind, owner_name, work_name, sidecar) (\n  (last_over_time(stalewatch_finding_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s]) or label_replace(last_over_time(stalewatch_object_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s]), \"owner_name\", \"$1\", \"resource\", \"(.+)\"))\n  < on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n)",
        },
        {
          "record": "cause:stalewatch_internal_blocked_owners:count",
          {{- if $.ownerLabels }}
          "expr": "label_replace(label_replace(label_replace(label_replace(\n  sum by ({{ $.clusterLabel }}, namespace, cause, severity, sidecar, label_{{ join ", label_" $.ownerLabels }}) (\n    label_replace(\n      count by ({{ $.clusterLabel }}, alert_namespace, cause, severity, sidecar, label_{{ join ", label_" $.ownerLabels }}) (owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobsBlocked\"}),\n      \"namespace\", \"$1\", \"alert_namespace\", \"(.+)\")\n  ),\n  \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n  \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n  \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n  \"program\", \"kueue\", \"cause\", \"manager Kueue\")",
          {{- else }}
          "expr": "label_replace(label_replace(label_replace(label_replace(\n  sum by ({{ $.clusterLabel }}, namespace, cause, severity, sidecar) (\n    label_replace(\n      count by ({{ $.clusterLabel }}, alert_namespace, cause, severity, sidecar) (owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobsBlocked\"}),\n      \"namespace\", \"$1\", \"alert_namespace\", \"(.+)\")\n  ),\n  \"program\", \"$1\", \"cause\", \"scheduler (.+)\"),\n  \"program\", \"kube-scheduler\", \"cause\", \"scheduler default-scheduler\"),\n  \"program\", \"kube-controller-manager\", \"cause\", \"Job controller|CronJob controller|TTL controller\"),\n  \"program\", \"kueue\", \"cause\", \"manager Kueue\")",
          {{- end }}
        },
        {
          "alert": "StalewatchJobStuck",
          {{- if $.ownerLabels }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar{{ range $name := $.ownerLabels }}, {{ $name }}{{ end }}) (\n  time() - max without (label_{{ join ", label_" $.ownerLabels }}) ({{ range $name := $.ownerLabels }}label_replace({{ end }}\n    min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar, label_{{ join ", label_" $.ownerLabels }}) (\n      owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobStuck\", covered_by=\"\"}\n    ){{ range $name := $.ownerLabels }},\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.+)\"){{ end }})\n  or -2 * ALERTS{alertname=\"StalewatchJobStuck\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- else }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (\n  time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (\n    owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobStuck\", covered_by=\"\"}\n  )\n  or -2 * ALERTS{alertname=\"StalewatchJobStuck\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- end }}
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} with printf `topk(1, max_over_time(timestamp(stalewatch_finding_alert_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, work_name=%q, check=%q})[150s:30s]))` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name (or $labels.work_name \"\") $labels.check | query }}{{ "{{" }} with . | first }}{{ "{{" }} with .Labels }}{{ "{{" }} .subject }} {{ "{{" }} .state }}: {{ "{{" }} .message }}{{ "{{" }} with .log_line }}. Its log says: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .first_message }}. First cause: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .change }}. {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .job_name }}. Job: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }}{{ "{{" }} with $labels.work_name }} ({{ "{{" }} . }}){{ "{{" }} end }} is stuck: {{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobStuck.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}",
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
          {{- if $.ownerLabels }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar{{ range $name := $.ownerLabels }}, {{ $name }}{{ end }}) (\n  time() - max without (label_{{ join ", label_" $.ownerLabels }}) ({{ range $name := $.ownerLabels }}label_replace({{ end }}\n    min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar, label_{{ join ", label_" $.ownerLabels }}) (\n      owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobFailed\", covered_by=\"\"}\n    ){{ range $name := $.ownerLabels }},\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.+)\"){{ end }})\n  or -2 * ALERTS{alertname=\"StalewatchJobFailed\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- else }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (\n  time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (\n    owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobFailed\", covered_by=\"\"}\n  )\n  or -2 * ALERTS{alertname=\"StalewatchJobFailed\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- end }}
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} with printf `topk(1, max_over_time(timestamp(stalewatch_finding_alert_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, work_name=%q, check=%q})[150s:30s]))` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name (or $labels.work_name \"\") $labels.check | query }}{{ "{{" }} with . | first }}{{ "{{" }} with .Labels }}{{ "{{" }} .subject }} {{ "{{" }} .state }}: {{ "{{" }} .message }}{{ "{{" }} with .log_line }}. Its log says: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .first_message }}. First cause: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .change }}. {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .job_name }}. Job: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }}{{ "{{" }} with $labels.work_name }} ({{ "{{" }} . }}){{ "{{" }} end }} has failed: {{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobFailed.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }} --logs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}",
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
          {{- if $.ownerLabels }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar{{ range $name := $.ownerLabels }}, {{ $name }}{{ end }}) (\n  time() - max without (label_{{ join ", label_" $.ownerLabels }}) ({{ range $name := $.ownerLabels }}label_replace({{ end }}\n    min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar, label_{{ join ", label_" $.ownerLabels }}) (\n      owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobOwnerStuck\", covered_by=\"\"}\n    ){{ range $name := $.ownerLabels }},\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.+)\"){{ end }})\n  or -2 * ALERTS{alertname=\"StalewatchJobOwnerStuck\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- else }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (\n  time() - min by ({{ $.clusterLabel }}, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (\n    owner:stalewatch_internal_alert_since:min{alert=\"StalewatchJobOwnerStuck\", covered_by=\"\"}\n  )\n  or -2 * ALERTS{alertname=\"StalewatchJobOwnerStuck\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- end }}
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} with printf `topk(1, max_over_time(timestamp(stalewatch_finding_alert_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=%q, owner_kind=%q, owner_name=%q, work_name=%q, check=%q})[150s:30s]))` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") $labels.owner_kind $labels.owner_name (or $labels.work_name \"\") $labels.check | query }}{{ "{{" }} with . | first }}{{ "{{" }} with .Labels }}{{ "{{" }} .subject }} {{ "{{" }} .state }}: {{ "{{" }} .message }}{{ "{{" }} with .log_line }}. Its log says: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .first_message }}. First cause: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .change }}. {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with .job_name }}. Job: {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }}{{ "{{" }} $labels.owner_kind }} {{ "{{" }} with $labels.namespace }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} $labels.owner_name }}{{ "{{" }} with $labels.work_name }} ({{ "{{" }} . }}){{ "{{" }} end }} is stuck: {{ "{{" }} $labels.check }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobOwnerStuck.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace | urlquery }}/{{ "{{" }} $labels.owner_kind | urlquery }}/{{ "{{" }} $labels.owner_name | urlquery }}/{{ "{{" }} with $labels.work_name }}{{ "{{" }} . | urlquery }}/{{ "{{" }} end }}{{ "{{" }} $labels.check | urlquery }}",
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
          {{- if $.ownerLabels }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, cause, severity, sidecar, program_id{{ range $name := $.ownerLabels }}, {{ $name }}{{ end }}) (\n  max without (label_{{ join ", label_" $.ownerLabels }}) ({{ range $name := $.ownerLabels }}label_replace({{ end }}\n    max without (program) (\n      cause:stalewatch_internal_blocked_owners:count{cause=~\"scheduler (.+)|scheduler default-scheduler|Job controller|CronJob controller|TTL controller|manager Kueue\"}\n      * on ({{ $.clusterLabel }}, program) group_left (program_id) topk by ({{ $.clusterLabel }}, program) (1,\n        2 + last_over_time(stalewatch_controller_status{status=\"ok\", program_id!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n        or label_replace(\n          group by ({{ $.clusterLabel }}, program) (cause:stalewatch_internal_blocked_owners:count),\n          \"program_id\", \"$1\", \"program\", \"(.+)\")\n      ) ^ 0\n      or cause:stalewatch_internal_blocked_owners:count{cause!~\"scheduler (.+)|scheduler default-scheduler|Job controller|CronJob controller|TTL controller|manager Kueue\"}\n    ){{ range $name := $.ownerLabels }},\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.+)\"){{ end }})\n  unless on ({{ $.clusterLabel }}, cause) (\n    (cause:stalewatch_internal_blocked_owners:count{cause=~\".+ controller|scheduler .+\"} and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m]))\n    unless on ({{ $.clusterLabel }}, cause) ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}\n  )\n  or -2 * ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- else }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, cause, severity, sidecar, program_id) (\n  max without (program) (\n    cause:stalewatch_internal_blocked_owners:count{cause=~\"scheduler (.+)|scheduler default-scheduler|Job controller|CronJob controller|TTL controller|manager Kueue\"}\n    * on ({{ $.clusterLabel }}, program) group_left (program_id) topk by ({{ $.clusterLabel }}, program) (1,\n      2 + last_over_time(stalewatch_controller_status{status=\"ok\", program_id!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n      or label_replace(\n        group by ({{ $.clusterLabel }}, program) (cause:stalewatch_internal_blocked_owners:count),\n        \"program_id\", \"$1\", \"program\", \"(.+)\")\n    ) ^ 0\n    or cause:stalewatch_internal_blocked_owners:count{cause!~\"scheduler (.+)|scheduler default-scheduler|Job controller|CronJob controller|TTL controller|manager Kueue\"}\n  )\n  unless on ({{ $.clusterLabel }}, cause) (\n    (cause:stalewatch_internal_blocked_owners:count{cause=~\".+ controller|scheduler .+\"} and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m]))\n    unless on ({{ $.clusterLabel }}, cause) ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}\n  )\n  or -2 * ALERTS{alertname=\"StalewatchJobsBlocked\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- end }}
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "10m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Jobs are blocked by {{ "{{" }} $labels.cause }}{{ "{{" }} with printf `max_over_time(timestamp(stalewatch_finding_alert_info{{ "{" }}{{ $.clusterLabel }}=%q, cause=%q, {{ $.namespaceLabel }}=~%q})[150s:30s])` (or $labels.{{ $.clusterLabel }} \"\") $labels.cause (or $labels.namespace \".*\") | query }}{{ "{{" }} with sortByLabel \"owner_name\" . | first }}{{ "{{" }} with .Labels }}{{ "{{" }} if not $labels.namespace }}, among them {{ "{{" }} .subject }}{{ "{{" }} end }}: {{ "{{" }} .message }}{{ "{{" }} end }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Affected Jobs and CronJobs: {{ "{{" }} $value }}. They won't alert individually.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Affected Jobs and CronJobs: {{ "{{" }} $value }}. They won't alert individually.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchJobsBlocked.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Affected Jobs and CronJobs: {{ "{{" }} $value }}. They won't alert individually.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?finding=cause/{{ "{{" }} $labels.cause | urlquery }}",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Affected Jobs and CronJobs: {{ "{{" }} $value }}. They won't alert individually.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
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
          "record": "lease:stalewatch_internal_expired_since:min",
          "expr": "min by ({{ $.clusterLabel }}, namespace, owner_name, severity) (label_replace(\n  (\n    stalewatch_stuck_since_timestamp_seconds{reason=\"LeaseNotRenewed\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n    or last_over_time(stalewatch_stuck_since_timestamp_seconds{reason=\"LeaseNotRenewed\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n      unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  ),\n  \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\"\n))",
        },
        {
          "alert": "StalewatchLeaderMissing",
          "expr": "max by ({{ $.clusterLabel }}, namespace, owner_name, severity, program_id) (\n  (time() - min by ({{ $.clusterLabel }}, namespace, owner_name, severity) (lease:stalewatch_internal_expired_since:min))\n  * on ({{ $.clusterLabel }}, namespace, owner_name) group_left (program_id) topk by ({{ $.clusterLabel }}, namespace, owner_name) (1,\n    2 + label_replace(\n      last_over_time(stalewatch_controller_lease_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m]),\n      \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")\n    or label_replace(\n      group by ({{ $.clusterLabel }}, namespace, owner_name) (lease:stalewatch_internal_expired_since:min),\n      \"program_id\", \"$1\", \"owner_name\", \"(.+)\")\n  ) ^ 0\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchLeaderMissing\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) (\n      last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.namespace }}/{{ "{{" }} $labels.owner_name }} has no leader{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"no-answer\", message!~\"(.*: )?Lease [^ ]+ has no leader\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers won't do anything until a replica acquires the lease.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock\nRunbook: {{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers won't do anything until a replica acquires the lease.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nRunbook: {{ $.runbookUrl }}/StalewatchLeaderMissing.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers won't do anything until a replica acquires the lease.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods\nStatus: {{ $.statusUrl }}/?finding={{ "{{" }} $labels.namespace }}/Lease/{{ "{{" }} $labels.owner_name }}/stale-lock",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Its lease expired {{ "{{" }} $value | humanizeDuration }} ago. Its controllers won't do anything until a replica acquires the lease.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl -n {{ "{{" }} $labels.namespace }} get pods",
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
          "expr": "max by ({{ $.clusterLabel }}, sidecar) (\n  count by ({{ $.clusterLabel }}, sidecar) (owner:stalewatch_internal_old:group)\n  or -2 * ALERTS{alertname=\"StalewatchOldFindings\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Workloads and types with problems from before Stalewatch was installed{{ "{{" }} if ne $value -2.0 }}: {{ "{{" }} $value }}{{ "{{" }} end }}{{ "{{" }} with printf `time() * owner:stalewatch_internal_old:group{{ "{" }}{{ $.clusterLabel }}=%q}` (or $labels.{{ $.clusterLabel }} \"\") | query }} ({{ "{{" }} range $i, $_ := sortByLabel \"owner_name\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} with .Labels.{{ $.namespaceLabel }} }}{{ "{{" }} . }}/{{ "{{" }} end }}{{ "{{" }} .Labels.owner_name }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}){{ "{{" }} with first . }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}They won't alert individually until they have recovered. For failing objects, replace jobs with controllers in the following command.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=stuck\nRunbook: {{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}They won't alert individually until they have recovered. For failing objects, replace jobs with controllers in the following command.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchOldFindings.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}They won't alert individually until they have recovered. For failing objects, replace jobs with controllers in the following command.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=stuck",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}They won't alert individually until they have recovered. For failing objects, replace jobs with controllers in the following command.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch jobs{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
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
    },
    {
      "name": "stalewatch.skips",
      "rules": [
        {
          "record": "controller:stale_sync_skips:total",
          "expr": "stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\nor label_replace(capi_reconcile_stale_cache_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"resource\", \"$1\", \"cached_kind\", \"(.+)\")\nor label_replace(daemonset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"daemonset\", \"\", \"\")\nor label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"horizontalpodautoscaler\", \"\", \"\")\nor label_replace(job_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"job\", \"\", \"\")\nor label_replace(replicaset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"replicaset\", \"\", \"\")\nor label_replace(statefulset_controller_stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"statefulset\", \"\", \"\")",
        },
      ],
    },
    {
      "name": "stalewatch.caches",
      "rules": [
        {
          "record": "cache:stalewatch_internal_fresh:max5m",
          "expr": "max by ({{ $.clusterLabel }}, program_id, resource) (\n  max_over_time(stalewatch_cache_state{state=\"fresh\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n    * on ({{ $.clusterLabel }}, target) group_left (program_id) topk by ({{ $.clusterLabel }}, target) (1, last_over_time(stalewatch_target_program_info{program_id!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[5m]))\n)",
        },
        {
          "record": "target:stalewatch_cache_lagging:max",
          "expr": "max by ({{ $.clusterLabel }}, target) (\n  stalewatch_cache_state{name!=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}\n  or last_over_time(stalewatch_cache_state{name!=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n    unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n)",
        },
        {
          "record": "cache:stalewatch_internal_stale:group",
          "expr": "group by ({{ $.clusterLabel }}, target, group, resource) (min_over_time(stalewatch_cache_state{state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[2m]) == 1)",
        },
        {
          "record": "cache:stalewatch_internal_measured_stale:max",
          "expr": "max by ({{ $.clusterLabel }}, target, group, resource) (\n  stalewatch_cache_state{state=~\"lagging|stalled\"{{ with $.selector }}, {{ . }}{{ end }}} and ignoring (state) stalewatch_cache_lag_upper_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  and on ({{ $.clusterLabel }}, target, group, resource) last_over_time(cache:stalewatch_internal_stale:group[1d])\n)",
        },
        {
          "record": "target:stalewatch_internal_unmeasured:group",
          "expr": "group by ({{ $.clusterLabel }}, target) (\n  stalewatch_cache_state{state=~\"unknown|lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n  and on ({{ $.clusterLabel }}, target, group, resource) last_over_time(cache:stalewatch_internal_measured_stale:max[1d]) == 1\n  unless on ({{ $.clusterLabel }}, target, group, resource) stalewatch_cache_lag_upper_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  unless on ({{ $.clusterLabel }}, target) max_over_time(stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m]) == 0\n)",
        },
        {
          "alert": "StalewatchCacheLagging",
          "expr": "max by ({{ $.clusterLabel }}, target, program_id) (\n  max by ({{ $.clusterLabel }}, target) (floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])))\n  * on ({{ $.clusterLabel }}, target) group_left (program_id) topk by ({{ $.clusterLabel }}, target) (1,\n    2 + last_over_time(stalewatch_target_program_info{program_id!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n    or label_replace(\n      group by ({{ $.clusterLabel }}, target) (target:stalewatch_cache_lagging:max),\n      \"program_id\", \"$1\", \"target\", \"(.+)\")\n  ) ^ 0\n  and on ({{ $.clusterLabel }}, target) (\n    target:stalewatch_cache_lagging:max == 1\n    or max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1\n      and on ({{ $.clusterLabel }}, target) resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 1\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) (\n      last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n      or last_over_time(cluster:stalewatch_internal_behind:group[3m])\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n  or -2 * ALERTS{alertname=\"StalewatchCacheLagging\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}, target) target:stalewatch_internal_unmeasured:group\n)",
          "for": "6m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} reReplaceAll \"^self$\" \"Stalewatch\" $labels.target }} has a stale cache{{ "{{" }} with printf `group by (resource) (max_over_time(stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"lagging|stalled\"}[5m]) == 1)` (or $labels.{{ $.clusterLabel }} \"\") $labels.target | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers are acting on stale objects, and may create a Job twice.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheLagging\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchCacheLagging.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers are acting on stale objects, and may create a Job twice.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheLagging\nRunbook: {{ $.runbookUrl }}/StalewatchCacheLagging.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers are acting on stale objects, and may create a Job twice.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheLagging\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes arrive at least {{ "{{" }} $value | humanizeDuration }} late. Its controllers are acting on stale objects, and may create a Job twice.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheLagging",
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
          "expr": "max by ({{ $.clusterLabel }}, target) (\n  stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  or last_over_time(stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s])\n    unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n) > 300\nunless on ({{ $.clusterLabel }}) (\n  stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}\n  or last_over_time(stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n    unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n) == 1",
        },
        {
          "record": "cache:stalewatch_stalled:group",
          "expr": "group by ({{ $.clusterLabel }}, target, resource) (\n  max_over_time(stalewatch_cache_state{state=~\"lagging|stalled|rewind\"{{ with $.selector }}, {{ . }}{{ end }}}[2m]) == 1\n  or topk by ({{ $.clusterLabel }}, target) (1, stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} > 30)\n)",
        },
        {
          "alert": "StalewatchCacheStalled",
          "expr": "max by ({{ $.clusterLabel }}, target, program_id) (\n  max by ({{ $.clusterLabel }}, target) (\n    target:stalewatch_high_lag_seconds:max\n    or last_over_time(stalewatch_cache_lag_lower_bound_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m]) and ignoring (state) (\n      stalewatch_cache_state{state=\"stalled\"{{ with $.selector }}, {{ . }}{{ end }}}\n      or last_over_time(stalewatch_cache_state{state=\"stalled\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n        unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n    ) == 1\n    or -((\n      stalewatch_cache_state{target!=\"self\", state=\"rewind\"{{ with $.selector }}, {{ . }}{{ end }}}\n      or last_over_time(stalewatch_cache_state{target!=\"self\", state=\"rewind\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n        unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n    ) == 1)\n  )\n  * on ({{ $.clusterLabel }}, target) group_left (program_id) topk by ({{ $.clusterLabel }}, target) (1,\n    2 + last_over_time(stalewatch_target_program_info{program_id!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n    or label_replace(\n      group by ({{ $.clusterLabel }}, target) (last_over_time(stalewatch_cache_state{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])),\n      \"program_id\", \"$1\", \"target\", \"(.+)\")\n  ) ^ 0\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n  unless on ({{ $.clusterLabel }}) (\n    stalewatch_cache_lag_lower_bound_seconds{name=\"watch-cache\"{{ with $.selector }}, {{ . }}{{ end }}} > 60\n    and on ({{ $.clusterLabel }}) stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n    unless on ({{ $.clusterLabel }}) max_over_time(stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}[10m] offset 5m) == 1\n  )\n  or -2 * ALERTS{alertname=\"StalewatchCacheStalled\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) (\n      last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n      or last_over_time(cluster:stalewatch_internal_behind:group[3m])\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n  or -2 * ALERTS{alertname=\"StalewatchCacheStalled\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}, target) target:stalewatch_internal_unmeasured:group\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} reReplaceAll \"^self$\" \"Stalewatch\" $labels.target }} has a stalled cache{{ "{{" }} with printf `cache:stalewatch_stalled:group{{ "{" }}{{ $.clusterLabel }}=%q, target=%q}` (or $labels.{{ $.clusterLabel }} \"\") $labels.target | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}It {{ "{{" }} if lt $value 0.0 }}predates an etcd restore{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers will act on stale objects, usually until they are restarted.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheStalled\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchCacheStalled.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}It {{ "{{" }} if lt $value 0.0 }}predates an etcd restore{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers will act on stale objects, usually until they are restarted.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheStalled\nRunbook: {{ $.runbookUrl }}/StalewatchCacheStalled.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}It {{ "{{" }} if lt $value 0.0 }}predates an etcd restore{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers will act on stale objects, usually until they are restarted.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheStalled\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}It {{ "{{" }} if lt $value 0.0 }}predates an etcd restore{{ "{{" }} else if $value }}has missed all changes for at least {{ "{{" }} $value | humanizeDuration }}{{ "{{" }} else }}has stopped moving{{ "{{" }} end }}. Controllers will act on stale objects, usually until they are restarted.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchCacheStalled",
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
          "expr": "max by ({{ $.clusterLabel }}, target, program_id) (\n  group by ({{ $.clusterLabel }}, target) ((\n    stalewatch_cache_state{target!=\"self\", state=\"never_synced\"{{ with $.selector }}, {{ . }}{{ end }}}\n    or last_over_time(stalewatch_cache_state{target!=\"self\", state=\"never_synced\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n      unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  ) == 1)\n  * on ({{ $.clusterLabel }}, target) group_left (program_id) topk by ({{ $.clusterLabel }}, target) (1,\n    2 + last_over_time(stalewatch_target_program_info{program_id!=\"\"{{ with $.selector }}, {{ . }}{{ end }}}[5m])\n    or label_replace(\n      group by ({{ $.clusterLabel }}, target) (last_over_time(stalewatch_cache_state{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])),\n      \"program_id\", \"$1\", \"target\", \"(.+)\")\n  ) ^ 0\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchCacheNeverSynced\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) (\n      last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n      or last_over_time(cluster:stalewatch_internal_behind:group[3m])\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.target }} has never synced its cache{{ "{{" }} with printf `group by (resource) (max_over_time(stalewatch_cache_state{{ "{" }}{{ $.clusterLabel }}=%q, target=%q, state=~\"never_synced\"}[2m]) == 1)` (or $labels.{{ $.clusterLabel }} \"\") $labels.target | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Controllers that need the cache do nothing, often without an error.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch doctor\nStatus: {{ $.statusUrl }}/?show=caches\nRunbook: {{ $.runbookUrl }}/StalewatchCacheNeverSynced.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Controllers that need the cache do nothing, often without an error.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch doctor\nRunbook: {{ $.runbookUrl }}/StalewatchCacheNeverSynced.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Controllers that need the cache do nothing, often without an error.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch doctor\nStatus: {{ $.statusUrl }}/?show=caches",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Controllers that need the cache do nothing, often without an error.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch doctor",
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
      ],
    },
    {
      "name": "stalewatch.answers",
      "rules": [
        {
          "record": "job:stalewatch_internal_sidecar:info",
          "expr": "topk by ({{ $.clusterLabel }}, namespace, job) (1,\n  label_join(label_join(\n    label_replace(\n      last_over_time(stalewatch_check_sidecar_info{sidecar_address=~\"http://127.0.0.1:.+\"{{ with $.selector }}, {{ . }}{{ end }}}[1h]),\n      \"sidecar\", \"$1\", \"sidecar_address\", \".*:([0-9]+).*\"),\n    \"sidecar\", \":\", \"sidecar_name\", \"sidecar\"),\n    \"sidecar\", \"/\", \"sidecar_namespace\", \"sidecar\")\n  or -last_over_time(stalewatch_controller_finding_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m])\n) ^ 0",
        },
        {
          "record": "controller:stalewatch_no_answer_since:min",
          "expr": "min by ({{ $.clusterLabel }}, program, program_id, controller, severity, sidecar) (\n  (\n    stalewatch_controller_finding_since_timestamp_seconds{check=\"no-answer\", caused_by=\"\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n    or last_over_time(stalewatch_controller_finding_since_timestamp_seconds{check=\"no-answer\", caused_by=\"\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n      unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  )\n  * on ({{ $.clusterLabel }}, namespace, job) group_left (sidecar) job:stalewatch_internal_sidecar:info\n)",
        },
        {
          "record": "program:stalewatch_internal_looping_since:min",
          "expr": "min by ({{ $.clusterLabel }}, program, program_id, sidecar) (\n  (\n    stalewatch_controller_finding_since_timestamp_seconds{check=\"write-loop\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}\n    or last_over_time(stalewatch_controller_finding_since_timestamp_seconds{check=\"write-loop\", severity!=\"info\"{{ with $.selector }}, {{ . }}{{ end }}}[150s])\n      unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n  )\n  * on ({{ $.clusterLabel }}, namespace, job) group_left (sidecar) job:stalewatch_internal_sidecar:info\n)",
        },
        {
          "alert": "StalewatchControllerNotAnswering",
          "expr": "max by ({{ $.clusterLabel }}, program, program_id, severity, sidecar) (\n  time() - min by ({{ $.clusterLabel }}, program, program_id, severity, sidecar) (\n    controller:stalewatch_no_answer_since:min{severity=\"critical\"}\n    or controller:stalewatch_no_answer_since:min unless on ({{ $.clusterLabel }}, program) controller:stalewatch_no_answer_since:min{severity=\"critical\"}\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchControllerNotAnswering\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) (\n      last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with printf `time() * group by (message) (stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program=%q, check=\"no-answer\"} unless on (controller, check) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, severity=\"info\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}{{ "{{" }} $count := len . }}{{ "{{" }} with sortByLabel \"message\" . | first }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} if gt $count 1 }}, among other problems{{ "{{" }} end }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} else }} is not reconciling its objects{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes to the affected objects have no effect. This has lasted for {{ "{{" }} $value | humanizeDuration }} or more.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers\nRunbook: {{ $.runbookUrl }}/StalewatchControllerNotAnswering.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes to the affected objects have no effect. This has lasted for {{ "{{" }} $value | humanizeDuration }} or more.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchControllerNotAnswering.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes to the affected objects have no effect. This has lasted for {{ "{{" }} $value | humanizeDuration }} or more.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Changes to the affected objects have no effect. This has lasted for {{ "{{" }} $value | humanizeDuration }} or more.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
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
      ],
    },
    {
      "name": "stalewatch.objects",
      "rules": [
        {
          "alert": "StalewatchObjectsFailing",
          {{- if $.ownerLabels }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, resource, object_kind, owners, severity, sidecar{{ range $name := $.ownerLabels }}, {{ $name }}{{ end }}) (\n  time() - (\n  max without (label_{{ join ", label_" $.ownerLabels }}) ({{ range $name := $.ownerLabels }}label_replace({{ end }}\n    max by ({{ $.clusterLabel }}, namespace, resource, object_kind, owners, severity, sidecar, label_{{ join ", label_" $.ownerLabels }}) (\n      label_replace(\n        (\n          stalewatch_object_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n          or last_over_time(stalewatch_object_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s])\n            unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n        ),\n        \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")\n    ){{ range $name := $.ownerLabels }},\n    \"{{ $name }}\", \"$1\", \"label_{{ $name }}\", \"(.+)\"){{ end }})\n  >= on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n  )\n  or -2 * ALERTS{alertname=\"StalewatchObjectsFailing\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- else }}
          "expr": "max by ({{ $.clusterLabel }}, namespace, resource, object_kind, owners, severity, sidecar) (\n  time() - (\n  max by ({{ $.clusterLabel }}, namespace, resource, object_kind, owners, severity, sidecar) (\n    label_replace(\n      (\n        stalewatch_object_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n        or last_over_time(stalewatch_object_alert_since_timestamp_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[150s])\n          unless on ({{ $.clusterLabel }}, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}\n      ),\n      \"namespace\", \"$1\", \"{{ $.namespaceLabel }}\", \"(.*)\")\n  )\n  >= on ({{ $.clusterLabel }}) group_left () cluster:stalewatch_installed:timestamp\n  )\n  or -2 * ALERTS{alertname=\"StalewatchObjectsFailing\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          {{- end }}
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"{{ "{{" }} $labels.severity }}"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.object_kind }} objects are failing{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with printf `time() * stalewatch_object_alert_info{{ "{" }}{{ $.clusterLabel }}=%q, {{ $.namespaceLabel }}=~%q, resource=%q, owners=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \".*\") (or $labels.resource \"\") (or $labels.owners \"\") | query }}{{ "{{" }} with first . }}: {{ "{{" }} .Labels.objects }} (as of {{ "{{" }} .Value | humanizeTimestamp | printf \"%.16s\" }} UTC){{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}The newest failure began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers {{ "{{" }} $labels.resource }}{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=objects{{ "{{" }} with $labels.namespace }}&namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchObjectsFailing.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}The newest failure began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers {{ "{{" }} $labels.resource }}{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchObjectsFailing.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}The newest failure began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers {{ "{{" }} $labels.resource }}{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=objects{{ "{{" }} with $labels.namespace }}&namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}The newest failure began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers {{ "{{" }} $labels.resource }}{{ "{{" }} with $labels.namespace }} -n {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}",
            {{- end }}
            {{- end }}
            {{- if $.statusUrl }}
            "status_url": "{{ $.statusUrl }}/?show=objects{{ "{{" }} with $labels.namespace }}&namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchObjectsFailing.md",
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
          "record": "instance:stalewatch_internal_operator:timestamp",
          "expr": "time() * instance:stalewatch_internal_program:info\nand on ({{ $.clusterLabel }}, namespace, job, instance)\n  (stalewatch_program_info{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} or controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} or stalewatch_own_cache_state{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\nunless on ({{ $.clusterLabel }}, namespace, job, instance) stalewatch_check_threshold_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}",
        },
        {
          "record": "instance:stalewatch_internal_crashing:group",
          "expr": "changes(process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[30m]) > 1 and timestamp(process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) - process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} < 300\nor up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} and resets(up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[20m]) > 1 and avg_over_time(up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) < 0.6\n  unless on ({{ $.clusterLabel }}, namespace, job, instance) process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}",
        },
        {
          "record": "instance:stalewatch_internal_known:timestamp",
          "expr": "topk by ({{ $.clusterLabel }}, namespace, job, instance) (1,\n  last_over_time(instance:stalewatch_internal_operator:timestamp[1h])\n  or last_over_time(instance:stalewatch_internal_expected:timestamp[1d])\n)",
        },
        {
          "record": "instance:stalewatch_internal_expected:timestamp",
          "expr": "instance:stalewatch_internal_known:timestamp\n  and on ({{ $.clusterLabel }}, job, program_id, instance) instance:stalewatch_internal_program:info\nor instance:stalewatch_internal_known:timestamp\n  and on ({{ $.clusterLabel }}, namespace, job, instance, pod) (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0 or instance:stalewatch_internal_crashing:group)\nor topk by ({{ $.clusterLabel }}, job, program_id) (1, instance:stalewatch_internal_known:timestamp)\n  and on ({{ $.clusterLabel }}, job, program_id) instance:stalewatch_internal_program:info\n  unless on ({{ $.clusterLabel }}, job, program_id) instance:stalewatch_internal_operator:timestamp\nor instance:stalewatch_internal_known:timestamp{exported!=\"\"} > time() - 3600\n  and on ({{ $.clusterLabel }}, namespace, job) (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 0 unless up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} offset 1h)\n  and on ({{ $.clusterLabel }}, program_id) (\n    instance:stalewatch_internal_program:info\n    or label_join(instance:stalewatch_internal_known:timestamp, \"program\", \"\", \"job\") and on ({{ $.clusterLabel }}, job, program) instance:stalewatch_internal_program:info\n  )\n  unless on ({{ $.clusterLabel }}, namespace, job, program) instance:stalewatch_internal_operator:timestamp\nor instance:stalewatch_internal_expected:timestamp{pod=\"\"} < time() - 600\n  and on ({{ $.clusterLabel }}, namespace, job) max by ({{ $.clusterLabel }}, namespace, job) (up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) == 0",
        },
        {
          "record": "instance:stalewatch_internal_health:score",
          "expr": "3 * instance:stalewatch_internal_program:info and on ({{ $.clusterLabel }}, namespace, job, instance) (\n  leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} and on ({{ $.clusterLabel }}, namespace, job, name) (\n    leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} == 1\n    unless on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_crashing:group\n  )\n)\nor 2 * instance:stalewatch_internal_program:info\n  and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_crashing:group\nor instance:stalewatch_internal_program:info\n  and on ({{ $.clusterLabel }}, namespace, job, instance) leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\nor 3 * instance:stalewatch_internal_operator:timestamp ^ 0",
        },
        {
          "alert": "StalewatchControllerDown",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    last_over_time(instance:stalewatch_internal_health:score[150s])\n      and on ({{ $.clusterLabel }}, job, program_id, program) instance:stalewatch_internal_expected:timestamp\n    or 0 * instance:stalewatch_internal_expected:timestamp\n  ) < 3\n  unless on ({{ $.clusterLabel }}, program_id) (\n    instance:stalewatch_internal_known:timestamp\n    > on ({{ $.clusterLabel }}) group_left () (last_over_time(cluster:stalewatch_internal_outage:timestamp[3m]) - 180)\n  )\n  or -2 * ALERTS{alertname=\"StalewatchControllerDown\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}, program_id) (\n      instance:stalewatch_internal_known:timestamp\n      > on ({{ $.clusterLabel }}) group_left () (last_over_time(cluster:stalewatch_internal_outage:timestamp[3m]) - 180)\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} {{ "{{" }} if eq $value 2.0 }}keeps crashing{{ "{{" }} else if eq $value 1.0 }}has no leader{{ "{{" }} else }}is down{{ "{{" }} end }}{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if eq $value 2.0 }}No replica stays up.{{ "{{" }} else if eq $value 1.0 }}No replica that Prometheus can scrape holds the lease.{{ "{{" }} else }}Prometheus can't scrape any of its replicas.{{ "{{" }} end }} Until one recovers, changes to its objects have no effect.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: For the cause and the fix, run stalewatch controllers {{ "{{" }} reReplaceAll \".*/\" \"\" $labels.program_id }}. Or start with kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchControllerDown.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if eq $value 2.0 }}No replica stays up.{{ "{{" }} else if eq $value 1.0 }}No replica that Prometheus can scrape holds the lease.{{ "{{" }} else }}Prometheus can't scrape any of its replicas.{{ "{{" }} end }} Until one recovers, changes to its objects have no effect.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: For the cause and the fix, run stalewatch controllers {{ "{{" }} reReplaceAll \".*/\" \"\" $labels.program_id }}. Or start with kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerDown.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "instance:stalewatch_internal_restart:timestamp",
          "expr": "-max by ({{ $.clusterLabel }}, namespace, job, instance, pod) (\n  process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > min_over_time(process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[30m])\n  and timestamp(process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}) - process_start_time_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }} > 300 < 900\n  and on ({{ $.clusterLabel }}, namespace, job, instance) (\n    instance:stalewatch_internal_program:info and on ({{ $.clusterLabel }}, job, program_id) instance:stalewatch_internal_operator:timestamp\n  )\n)\nunless on ({{ $.clusterLabel }}) max_over_time(stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[25m]) > 0",
        },
        {
          "alert": "StalewatchControllerRestarting",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  (resets(instance:stalewatch_internal_restart:timestamp[6h]) + 1 and last_over_time(instance:stalewatch_internal_restart:timestamp[2h]))\n    * on ({{ $.clusterLabel }}, namespace, job, instance, pod) group_left (program, program_id) instance:stalewatch_internal_program:info\n) >= 3",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keeps restarting{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "It has restarted {{ "{{" }} $value }} times in 6 hours, and each restart interrupts its work. Common causes are a memory leak and a lost lease. To see why, run kubectl logs POD --previous. Next: kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchControllerRestarting.md",
            {{- else }}
            "description": "It has restarted {{ "{{" }} $value }} times in 6 hours, and each restart interrupts its work. Common causes are a memory leak and a lost lease. To see why, run kubectl logs POD --previous. Next: kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerRestarting.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "record": "workload:stalewatch_internal_without_pods:replicas",
          "expr": "label_join(label_join(\n  kube_deployment_spec_replicas > 0 and kube_deployment_status_replicas_available == 0\n  or kube_statefulset_replicas > 0 and kube_statefulset_status_replicas_ready == 0,\n  \"program\", \"\", \"deployment\", \"statefulset\"),\n  \"program_id\", \"/\", \"namespace\", \"program\")",
        },
        {
          "alert": "StalewatchControllerGone",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  group by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    (\n      last_over_time(instance:stalewatch_internal_expected:timestamp[1h])\n      or last_over_time(ALERTS{alertname=\"StalewatchControllerGone\"}[1h])\n        and on ({{ $.clusterLabel }}, program_id) workload:stalewatch_internal_without_pods:replicas\n    )\n    unless on ({{ $.clusterLabel }}, program_id) (instance:stalewatch_internal_program:info or instance:stalewatch_internal_expected:timestamp)\n    unless on ({{ $.clusterLabel }}, namespace, program) instance:stalewatch_internal_program:info\n    unless on ({{ $.clusterLabel }}, namespace, job, instance, pod) up{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])\n  unless on ({{ $.clusterLabel }}, program_id) last_over_time(stalewatch_controller_removed_info{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[1h])\n  or -2 * ALERTS{alertname=\"StalewatchControllerGone\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has disappeared{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Prometheus no longer finds it. It may have been removed or scaled to zero on purpose. If not, check whether its pod can be created and scheduled. This alert ends after an hour, unless kube-state-metrics shows that it still wants a pod.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchControllerGone.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Prometheus no longer finds it. It may have been removed or scaled to zero on purpose. If not, check whether its pod can be created and scheduled. This alert ends after an hour, unless kube-state-metrics shows that it still wants a pod.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: kubectl get pods {{ "{{" }} with $labels.namespace }}-n {{ "{{" }} . }}{{ "{{" }} else }}-A{{ "{{" }} end }}",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchControllerGone.md",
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
          "record": "queue:stalewatch_internal_depth:sum",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, instance, name, controller) (\n  label_replace(sum without (priority) (last_over_time(workqueue_depth{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m])), \"controller\", \"$1\", \"name\", \"(.+)\")\n)\n  * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info > 0\nunless on ({{ $.clusterLabel }}, namespace, job, instance)\n  max by ({{ $.clusterLabel }}, namespace, job, instance) (last_over_time(leader_election_master_status{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m])) == 0\nunless on ({{ $.clusterLabel }}, namespace, job, instance, name) (\n  queue:workqueue_finished:total\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info == 0\n  and on ({{ $.clusterLabel }}, program, program_id, name) queue:workqueue_finished:total\n    * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info > 0\n)",
        },
        {
          "record": "controller:stalewatch_internal_idle:max",
          "expr": "max by ({{ $.clusterLabel }}, job, program, program_id, controller) ((\n  increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[10m])\n  or label_replace(increase(queue:workqueue_finished:total[10m]), \"controller\", \"$1\", \"name\", \"(.+)\")\n    and ignoring (controller) last_over_time(queue:workqueue_finished:total[5m]) > 0\n)\n  * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n) == 0",
        },
        {
          "alert": "StalewatchControllerStopped",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n  sum by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (queue:stalewatch_internal_depth:sum)\n  and on ({{ $.clusterLabel }}, job, program, program_id, controller) controller:stalewatch_internal_idle:max\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchControllerStopped\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} if ne (or $labels.program \"\") (or $labels.controller \"\") }}{{ "{{" }} $labels.controller }}{{ "{{" }} if $labels.program }} of {{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has stopped working{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"no-answer\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value }} objects are waiting, and no reconciles are finishing. The controller isn't acting on any changes.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: For the cause and the fix, run stalewatch controllers {{ "{{" }} reReplaceAll \".*/\" \"\" $labels.program_id }}. If that finds nothing, save the log and restart the process.\nRunbook: {{ $.runbookUrl }}/StalewatchControllerStopped.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value }} objects are waiting, and no reconciles are finishing. The controller isn't acting on any changes.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: For the cause and the fix, run stalewatch controllers {{ "{{" }} reReplaceAll \".*/\" \"\" $labels.program_id }}. If that finds nothing, save the log and restart the process.",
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
          "alert": "StalewatchWorkerHung",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n    label_replace(last_over_time(workqueue_longest_running_processor_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]), \"controller\", \"$1\", \"name\", \"(.+)\")\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  ) > 900\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchWorkerHung\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "10m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} if ne (or $labels.program \"\") (or $labels.controller \"\") }}{{ "{{" }} $labels.controller }}{{ "{{" }} if $labels.program }} of {{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has a hung worker",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}One reconcile has run for {{ "{{" }} $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops once all workers are stuck.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Find the unfinished reconcile in its log, then restart the process.\nRunbook: {{ $.runbookUrl }}/StalewatchWorkerHung.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}One reconcile has run for {{ "{{" }} $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops once all workers are stuck.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Find the unfinished reconcile in its log, then restart the process.",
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
          "record": "queue:stalewatch_internal_fill:ratio",
          "expr": "rate(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[6m]) / rate(workqueue_work_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[6m]) > 0.6\nand ignoring (controller) (\n  label_replace(deriv(workqueue_work_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[6m]), \"controller\", \"$1\", \"name\", \"(.+)\")\n    / ignoring (name) group_left () last_over_time(controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) > 0.8\n  or rate(workqueue_queue_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[6m]) / rate(workqueue_queue_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[6m]) > 30\n    unless on ({{ $.clusterLabel }}, namespace, job, instance) last_over_time(controller_runtime_max_concurrent_reconciles{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m])\n)",
        },
        {
          "record": "controller:stalewatch_internal_deep:sum",
          "expr": "sum by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (queue:stalewatch_internal_depth:sum) > 20\nunless on ({{ $.clusterLabel }}, program, program_id, controller) controller:stalewatch_internal_idle:max",
        },
        {
          "alert": "StalewatchQueueNotDraining",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n    queue:stalewatch_internal_depth:sum > 20 / 10\n      and on ({{ $.clusterLabel }}, namespace, job, instance, name) (queue:stalewatch_internal_fill:ratio and max_over_time(queue:stalewatch_internal_fill:ratio[2m]) > 0.8)\n    or last_over_time(controller:stalewatch_internal_deep:sum[4m])\n      and count_over_time(controller:stalewatch_internal_deep:sum[2h:1m]) > 60\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchQueueNotDraining\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "8m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} $labels.controller }} of {{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} cannot drain its queue{{ "{{" }} if printf `sum by ({{ $.clusterLabel }}, namespace, job, instance) (rate(rest_client_rate_limiter_duration_seconds_sum[10m])) > 0.2 * sum by ({{ $.clusterLabel }}, namespace, job, instance) (rate(workqueue_work_duration_seconds_sum[10m])) and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:info{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}: its client's rate limit is too low{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value }} objects are waiting. The workers can't catch up, so changes are late. Common causes are too few workers, a short sync period, and slow or throttled requests.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Run stalewatch tune --prometheus URL, port-forwarding if needed.\nRunbook: {{ $.runbookUrl }}/StalewatchQueueNotDraining.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value }} objects are waiting. The workers can't catch up, so changes are late. Common causes are too few workers, a short sync period, and slow or throttled requests.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Run stalewatch tune --prometheus URL, port-forwarding if needed.",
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
          "record": "result:stalewatch_internal_done:sum15m",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, instance, controller, result) (\n  increase(stalewatch_reconciles_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n  or increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n    unless ignoring (result) increase(stalewatch_reconciles_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])\n)\n  * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info > 0",
        },
        {
          "record": "controller:stalewatch_internal_failing:bool",
          "expr": "increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[3m]) > bool (increase(controller_runtime_reconcile_total{result=\"error\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]) > 0) / 20",
        },
        {
          "alert": "StalewatchReconcileErrors",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n  (\n    (sum by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (clamp_min(\n      result:stalewatch_internal_done:sum15m{result=\"error\"} - on ({{ $.clusterLabel }}, namespace, job, instance, controller) group_left ()\n        max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (increase(stalewatch_reconcile_conflicts_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n      or result:stalewatch_internal_done:sum15m{result=\"error\"} - on ({{ $.clusterLabel }}, namespace, job, instance) group_left ()\n        max by ({{ $.clusterLabel }}, namespace, job, instance) (sum without (method, host) (increase(rest_client_requests_total{code=\"409\", method=~\"PUT|PATCH\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m])))\n      or result:stalewatch_internal_done:sum15m{result=~\".*error\"},\n      0\n    ) unless on ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n      controller:stalewatch_internal_failing:bool == 0\n      and resets(controller:stalewatch_internal_failing:bool[75m]) == 1\n      and sum_over_time(controller:stalewatch_internal_failing:bool[25m:1m]) >= 10 + 8 * max_over_time(controller:stalewatch_internal_failing:bool[3m])\n    )) > 5)\n    / sum by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (result:stalewatch_internal_done:sum15m) > 0.1\n    or group by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller)\n      (max_over_time(result:stalewatch_internal_done:sum15m{result=~\".*error\"}[4m]))\n    unless on ({{ $.clusterLabel }}, job, program, program_id, controller)\n      result:stalewatch_internal_done:sum15m{result!~\".*error\"}\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchReconcileErrors\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "22m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Controller {{ "{{" }} if ne (or $labels.program \"\") (or $labels.controller \"\") }}{{ "{{" }} $labels.controller }}{{ "{{" }} if $labels.program }} of {{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keeps failing{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"no-answer\"} unless on (controller, check) stalewatch_controller_finding_since_timestamp_seconds{{ "{" }}{{ $.clusterLabel }}=%q, severity=\"info\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") (or $labels.{{ $.clusterLabel }} \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value | humanizePercentage }} of its reconciles are failing. Changes to the affected objects have no effect until a retry succeeds.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Find the error in its log.\nRunbook: {{ $.runbookUrl }}/StalewatchReconcileErrors.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value | humanizePercentage }} of its reconciles are failing. Changes to the affected objects have no effect until a retry succeeds.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Find the error in its log.",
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
      "name": "stalewatch.write-loops",
      "rules": [
        {
          "alert": "StalewatchWriteLoop",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller, sidecar) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n    last_over_time(stalewatch_write_loop_objects{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m])\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  ) > 0\n  or time() - program:stalewatch_internal_looping_since:min\n  or -2 * ALERTS{alertname=\"StalewatchWriteLoop\", alertstate=\"firing\", controller=\"\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          "for": "2m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}An object managed by {{ "{{" }} $labels.program }} is in a write loop{{ "{{" }} range printf `topk(1, stalewatch_controller_finding_info{{ "{" }}{{ $.clusterLabel }}=%q, program_id=%q, check=\"write-loop\"})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.program_id \"\") | query }}: {{ "{{" }} reReplaceAll \"(.*?): (.*)\" \"$2. $1\" .Labels.message }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} with $labels.controller }}Controller {{ "{{" }} . }} keeps triggering itself.{{ "{{" }} else }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} end }} Each write adds load on etcd and on every watcher.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.controller }}Search its log for \"write loop\".{{ "{{" }} else }}{{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers\nRunbook: {{ $.runbookUrl }}/StalewatchWriteLoop.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} with $labels.controller }}Controller {{ "{{" }} . }} keeps triggering itself.{{ "{{" }} else }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} end }} Each write adds load on etcd and on every watcher.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.controller }}Search its log for \"write loop\".{{ "{{" }} else }}{{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}{{ "{{" }} end }}\nRunbook: {{ $.runbookUrl }}/StalewatchWriteLoop.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} with $labels.controller }}Controller {{ "{{" }} . }} keeps triggering itself.{{ "{{" }} else }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} end }} Each write adds load on etcd and on every watcher.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.controller }}Search its log for \"write loop\".{{ "{{" }} else }}{{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}{{ "{{" }} end }}\nStatus: {{ $.statusUrl }}/?show=controllers",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} with $labels.controller }}Controller {{ "{{" }} . }} keeps triggering itself.{{ "{{" }} else }}This began {{ "{{" }} $value | humanizeDuration }} ago.{{ "{{" }} end }} Each write adds load on etcd and on every watcher.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: {{ "{{" }} with $labels.controller }}Search its log for \"write loop\".{{ "{{" }} else }}{{ "{{" }} with $labels.sidecar }}kubectl -n {{ "{{" }} reReplaceAll \"/(.+):.+\" \" exec deploy/$1\" . }} -c stalewatch -- {{ "{{" }} end }}stalewatch controllers{{ "{{" }} if match \"^[0-9A-Za-z][-./:\\\\w]*$\" $labels.program }} {{ "{{" }} $labels.program }}{{ "{{" }} end }}{{ "{{" }} with $labels.sidecar }} --sidecar http://127.0.0.1:{{ "{{" }} reReplaceAll \".+:\" \"\" . }}{{ "{{" }} end }}{{ "{{" }} end }}",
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
      "name": "stalewatch.watches",
      "rules": [
        {
          "record": "cache:stalewatch_internal_worst:rank",
          "expr": "3 * stalewatch_own_cache_stale_info{state!=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}\nor 2 * last_over_time(stalewatch_own_cache_stale_info{state!=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m])\nor max_over_time(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[2m]) == 1\nor 0 * (max_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[2m]) > 300)",
        },
        {
          "alert": "StalewatchWatchStalled",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    (\n      (\n        last_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) > 300\n        or (stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}} == 1 or min_over_time(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[3m]) == 1 and last_over_time(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[150s]))\n      ) unless on ({{ $.clusterLabel }}, namespace, job, instance, resource) (\n        last_over_time(stalewatch_own_cache_stale_info{reason=~\"unreachable|server_error|listing\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[3m])\n        unless on ({{ $.clusterLabel }}, namespace, job, instance, resource) (\n          (min_over_time(stalewatch_own_cache_state{state=\"stalled\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[510s]) == 1 or min_over_time(stalewatch_own_cache_state{state=\"never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[270s]) == 1)\n          and last_over_time(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m] offset 4m)\n        )\n      )\n    )\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])\n  unless on ({{ $.clusterLabel }}, program_id) (\n    (\n      instance:stalewatch_internal_program:info and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n      unless on ({{ $.clusterLabel }}, program_id) (instance:stalewatch_internal_program:info and on ({{ $.clusterLabel }}, namespace, job, instance)\n        stalewatch_own_cache_stale_info{reason=~\"forbidden|unauthorized|not_served|undecodable|conversion|stopped|blocked_handler\"{{ with $.controllerSelector }}, {{ . }}{{ end }}})\n    )\n    unless on ({{ $.clusterLabel }}, program_id) ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}\n  )\n  unless on ({{ $.clusterLabel }}) (\n    stalewatch_cache_lag_lower_bound_seconds{name=\"watch-cache\"{{ with $.selector }}, {{ . }}{{ end }}} > 60\n    and on ({{ $.clusterLabel }}) stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}} == 1\n    unless on ({{ $.clusterLabel }}) max_over_time(stalewatch_cache_state{name=\"watch-cache\", state=\"lagging\"{{ with $.selector }}, {{ . }}{{ end }}}[10m] offset 5m) == 1\n  )\n  or -2 * ALERTS{alertname=\"StalewatchWatchStalled\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"critical"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has {{ "{{" }} range printf `topk(1, cache:stalewatch_internal_worst:rank and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:info{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}{{ "{{" }} if eq (or .Labels.state \"\") \"never_synced\" }}never synced its cache{{ "{{" }} else }}a stalled watch{{ "{{" }} end }}{{ "{{" }} with .Labels.resource }} of {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} $type := .Labels.resource }}{{ "{{" }} with .Labels.reason }}: {{ "{{" }} . }}. {{ "{{" }} if eq . \"forbidden\" }}It lacks a permission. Grant list and watch to its ServiceAccount.{{ "{{" }} else if eq . \"unauthorized\" }}It has no valid token. Check that its ServiceAccount exists, then replace the pod.{{ "{{" }} else if eq . \"not_served\" }}The type is not served. Install the CRD, or serve this version again.{{ "{{" }} else if eq . \"undecodable\" }}It cannot decode an object. Find the error in its log, and fix that object.{{ "{{" }} else if eq . \"conversion\" }}Objects cannot be converted. Fix the type's conversion webhook.{{ "{{" }} else if eq . \"throttled\" }}Its requests get status 429. Raise the limit of its priority level, or of the proxy.{{ "{{" }} else if eq . \"server_error\" }}Its requests fail. Find the error in its log, and check the API server.{{ "{{" }} else if eq . \"unreachable\" }}Its requests get no response. Check the API server, DNS and NetworkPolicies.{{ "{{" }} else if eq . \"silent\" }}Its watches deliver nothing. Restart it, unless the API server's own cache is stuck. To find out, run kubectl get {{ "{{" }} $type }} -A --watch and change an object. If kubectl misses the change too, restart the API server instead.{{ "{{" }} else if eq . \"rewound\" }}The cache predates an etcd restore. Restart the process.{{ "{{" }} else if eq . \"stopped\" }}Its informer has stopped. Save its log, and restart the process.{{ "{{" }} else if eq . \"listing\" }}Its first list does not finish. Check the number of objects, its CPU and the API server.{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} else }}a stalled watch{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if gt $value 1.0 }}One of the controller's writes has not reached its cache for {{ "{{" }} $value | humanizeDuration }}. The controller is waiting for it, or acting on stale objects.{{ "{{" }} else }}The controller sees changes minutes late, or never.{{ "{{" }} end }}{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Unless the summary names a fix, look for list or watch errors in its log. If there are none, restart the process.\nRunbook: {{ $.runbookUrl }}/StalewatchWatchStalled.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if gt $value 1.0 }}One of the controller's writes has not reached its cache for {{ "{{" }} $value | humanizeDuration }}. The controller is waiting for it, or acting on stale objects.{{ "{{" }} else }}The controller sees changes minutes late, or never.{{ "{{" }} end }}{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Unless the summary names a fix, look for list or watch errors in its log. If there are none, restart the process.",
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
          "alert": "StalewatchWatchLagging",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  group by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    (\n      max_over_time(stalewatch_own_cache_state{state=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[4m]) == 1 unless ignoring (state) (\n        last_over_time(stalewatch_own_cache_state{state=\"ok\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[5m]) == 1\n        unless ignoring (state) resets(stalewatch_own_cache_state{state=\"lagging\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[20m]) > 1\n      )\n    )\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchWatchLagging\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "7m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} has a late watch{{ "{{" }} with printf `group by (resource) (max_over_time(stalewatch_own_cache_state{state=\"lagging\"}[5m]) == 1 and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:info{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q})` (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }} of {{ "{{" }} range $i, $_ := sortByLabel \"resource\" . }}{{ "{{" }} if lt $i 8 }}{{ "{{" }} if $i }}, {{ "{{" }} end }}{{ "{{" }} .Labels.resource }}{{ "{{" }} else if eq $i 8 }} and more{{ "{{" }} end }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}The controller is waiting for changes, or acting on stale objects. Its log has the reason.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check its CPU, its network and the API server.\nRunbook: {{ $.runbookUrl }}/StalewatchWatchLagging.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}The controller is waiting for changes, or acting on stale objects. Its log has the reason.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check its CPU, its network and the API server.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchWatchLagging.md",
            {{- end }}
            {{- if $.grafanaUrl }}
            "dashboard_url": "{{ $.grafanaUrl }}/d/stalewatch-controllers?from=now-3h&to=now{{ "{{" }} with $labels.{{ $.clusterLabel }} }}&var-cluster={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with $labels.controller }}&var-controller={{ "{{" }} . | urlquery }}{{ "{{" }} end }}{{ "{{" }} with and $labels.job $labels.namespace }}&var-namespace={{ "{{" }} . | urlquery }}{{ "{{" }} end }}",
            {{- end }}
          },
        },
        {
          "alert": "StalewatchWatchFailing",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    ((\n      sum without (reason) (increase(stalewatch_list_failures_total{purpose=\"cache\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m])) > 5\n      or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose=\"cache\", reason!~\"ended|relist\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[10m])) > 5\n    ) unless on ({{ $.clusterLabel }}, namespace, job, instance, resource)\n      (resets(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[20m]) == 1 and avg_over_time(stalewatch_own_cache_state{state=~\"stalled|never_synced\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[20m]) > 0.1))\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  unless on ({{ $.clusterLabel }}, namespace, job) (\n    (stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }} and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m]))\n    unless on ({{ $.clusterLabel }}, namespace, job) ALERTS{alertname=\"StalewatchWatchFailing\", alertstate=\"firing\"}\n  )\n  or -2 * ALERTS{alertname=\"StalewatchWatchFailing\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "15m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} cannot list or watch its resources",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value | printf \"%.0f\" }} requests for one cache have failed in 10 minutes. The cache is stale or empty.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.\nRunbook: {{ $.runbookUrl }}/StalewatchWatchFailing.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} $value | printf \"%.0f\" }} requests for one cache have failed in 10 minutes. The cache is stale or empty.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.",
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
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  sum by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    max by ({{ $.clusterLabel }}, namespace, job, instance, group, version, resource, change) (\n      increase(stalewatch_missed_watch_events_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]) > 0\n      and ignoring (change, reason) increase(stalewatch_relists_total{reason=\"verification\"{{ with $.controllerSelector }}, {{ . }}{{ end }}}[15m]) > 0\n    )\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchEventsLost\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "1m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Watches of {{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} have lost events",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}A relist found changes that an open watch had not delivered ({{ "{{" }} $value | printf \"%.0f\" }} in total). The cache is correct again. Other controllers may have lost events too, without noticing.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check the API server and any proxy in front of it.\nRunbook: {{ $.runbookUrl }}/StalewatchEventsLost.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}A relist found changes that an open watch had not delivered ({{ "{{" }} $value | printf \"%.0f\" }} in total). The cache is correct again. Other controllers may have lost events too, without noticing.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check the API server and any proxy in front of it.",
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
      "name": "stalewatch.waits",
      "rules": [
        {
          "record": "controller:stalewatch_internal_attempts:total",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n  label_replace(workqueue_adds_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}, \"controller\", \"$1\", \"name\", \"(.+)\")\n  or sum without (result) (controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }})\n)",
        },
        {
          "record": "controller:stalewatch_internal_skipped:ratio3m",
          "expr": "(sum without (group, resource, cached_kind) (increase(controller:stale_sync_skips:total[3m])) > 0)\n/ on ({{ $.clusterLabel }}, namespace, job, instance, controller) group_left () (increase(controller:stalewatch_internal_attempts:total[3m]) > 0)",
        },
        {
          "record": "controller:stalewatch_internal_skipped:ratio15m",
          "expr": "(sum without (group, resource, cached_kind) (increase(controller:stale_sync_skips:total[15m])) > 10)\n/ on ({{ $.clusterLabel }}, namespace, job, instance, controller) group_left () (increase(controller:stalewatch_internal_attempts:total[15m]) > 0)\nunless on ({{ $.clusterLabel }}, namespace, job, instance, controller) last_over_time(stalewatch_longest_stale_sync_wait_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m])",
        },
        {
          "alert": "StalewatchStaleSkips",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n  round(max by ({{ $.clusterLabel }}, namespace, job, program, program_id, controller) (\n    (controller:stalewatch_internal_skipped:ratio3m and on ({{ $.clusterLabel }}, namespace, job, instance, controller) (\n      increase(stale_sync_skips_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) > 0\n      and on ({{ $.clusterLabel }}, namespace, job, instance, resource) last_over_time(stalewatch_cache_late_write_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[5m]) > 30\n    ))\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n    or (\n      controller:stalewatch_internal_skipped:ratio3m > 0.55\n        and controller:stalewatch_internal_skipped:ratio15m\n      or controller:stalewatch_internal_skipped:ratio15m > 0.55\n        and controller:stalewatch_internal_skipped:ratio15m offset 14m > 0.55\n        unless max_over_time(count_over_time((controller:stalewatch_internal_skipped:ratio3m > 0.55)[450s:1m])[15m:1m]) >= 8\n    )\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n      unless on ({{ $.clusterLabel }}, program_id) (\n        cache:stalewatch_internal_fresh:max5m == 1\n        unless on ({{ $.clusterLabel }}, program_id) (cache:stalewatch_internal_fresh:max5m == 0 and on ({{ $.clusterLabel }}, resource) controller:stale_sync_skips:total)\n      )\n  ), 0.01)\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchStaleSkips\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_behind:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "6m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}{{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keeps waiting for its stale cache{{ "{{" }} range printf `topk(1, sum by (resource) (increase(controller:stale_sync_skips:total{controller=%q}[15m]) and on ({{ $.clusterLabel }}, namespace, job, instance) instance:stalewatch_internal_program:info{{ "{" }}{{ $.clusterLabel }}=%q, namespace=%q, program=%q}))` (or $labels.controller \"\") (or $labels.{{ $.clusterLabel }} \"\") (or $labels.namespace \"\") (or $labels.program \"\") | query }}{{ "{{" }} with .Labels.resource }} of {{ "{{" }} . }}{{ "{{" }} end }}{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Its own writes reach the cache late. Controller {{ "{{" }} $labels.controller }} skips {{ "{{" }} if $value }}{{ "{{" }} $value | humanizePercentage }}{{ "{{" }} else }}some{{ "{{" }} end }} of its reconciles to wait for them, so its work is delayed.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check its CPU, its network and the API server.\nRunbook: {{ $.runbookUrl }}/StalewatchStaleSkips.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Its own writes reach the cache late. Controller {{ "{{" }} $labels.controller }} skips {{ "{{" }} if $value }}{{ "{{" }} $value | humanizePercentage }}{{ "{{" }} else }}some{{ "{{" }} end }} of its reconciles to wait for them, so its work is delayed.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check its CPU, its network and the API server.",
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
          "record": "instance:stalewatch_internal_read_wait:mean4m",
          {{- if $.noNativeHistograms }}
          "expr": "(sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[4m])) > 30)\n/ sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[4m]))",
          {{- else }}
          "expr": "(sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[4m])) > 30)\n/ sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[4m]))\nor (histogram_quantile(0.5, sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[4m])))\n  and histogram_quantile(1, sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[4m]))) > 30)",
          {{- end }}
        },
        {
          "record": "instance:stalewatch_internal_read_wait:mean15m",
          {{- if $.noNativeHistograms }}
          "expr": "sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n/ (sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)",
          {{- else }}
          "expr": "sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m]))\n/ (sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_count{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)\nor (histogram_quantile(0.5, sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])))\n  and sum without (controller, result) (increase(controller_runtime_reconcile_total{{ with $.controllerSelector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10)",
          {{- end }}
        },
        {
          "alert": "StalewatchStaleReads",
          "expr": "max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n  max by ({{ $.clusterLabel }}, namespace, job, program, program_id) (\n    (\n      instance:stalewatch_internal_read_wait:mean4m > 0.25\n      or instance:stalewatch_internal_read_wait:mean15m > 0.25\n        and instance:stalewatch_internal_read_wait:mean15m offset 9m > 0.25\n        unless max_over_time(count_over_time((instance:stalewatch_internal_read_wait:mean4m > 0.25)[450s:1m])[15m:1m]) >= 8\n    )\n      * on ({{ $.clusterLabel }}, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info\n  )\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n  or -2 * ALERTS{alertname=\"StalewatchStaleReads\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "7m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Reads by {{ "{{" }} $labels.program }}{{ "{{" }} with $labels.namespace }} in {{ "{{" }} . }}{{ "{{" }} end }} keep waiting for a stale cache",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}A read waits {{ "{{" }} $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check its CPU, its network and the API server.\nRunbook: {{ $.runbookUrl }}/StalewatchStaleReads.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}A read waits {{ "{{" }} $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Check its CPU, its network and the API server.",
            {{- end }}
            {{- if $.runbookUrl }}
            "runbook_url": "{{ $.runbookUrl }}/StalewatchStaleReads.md",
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
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch is not running or not scraped",
            {{- if $.runbookUrl }}
            "description": "You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those that are already firing stay open for up to a day. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch\nRunbook: {{ $.runbookUrl }}/StalewatchDown.md",
            {{- else }}
            "description": "You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those that are already firing stay open for up to a day. Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch",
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
          "expr": "max by ({{ $.clusterLabel }}, target) (\n  (\n    max by ({{ $.clusterLabel }}, target) (stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }})\n    or max by ({{ $.clusterLabel }}, target) (last_over_time(stalewatch_target_up{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[5m]))\n  ) == 0\n  unless on ({{ $.clusterLabel }}) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n  or -2 * ALERTS{alertname=\"StalewatchTargetDown\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) (\n      last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "15m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch cannot scrape {{ "{{" }} $labels.target }}",
            {{- if $.runbookUrl }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}You won't get alerts about this target's stale caches until the scrape works again.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchTargetDown\nStatus: {{ $.statusUrl }}/?show=targets\nRunbook: {{ $.runbookUrl }}/StalewatchTargetDown.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}You won't get alerts about this target's stale caches until the scrape works again.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchTargetDown\nRunbook: {{ $.runbookUrl }}/StalewatchTargetDown.md",
            {{- end }}
            {{- else }}
            {{- if $.statusUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}You won't get alerts about this target's stale caches until the scrape works again.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchTargetDown\nStatus: {{ $.statusUrl }}/?show=targets",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}You won't get alerts about this target's stale caches until the scrape works again.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch explain StalewatchTargetDown",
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
          "expr": "max by ({{ $.clusterLabel }}) (\n  sum by ({{ $.clusterLabel }}) (increase(stalewatch_series_dropped_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 0\n  or -2 * ALERTS{alertname=\"StalewatchSeriesDropped\", alertstate=\"firing\"}\n    and on ({{ $.clusterLabel }}) cluster:stalewatch_internal_unwatched:group\n)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch is leaving objects out of its metrics",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Stalewatch has reached the limit of --max-series. You won't get alerts about the objects that it leaves out.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch jobs\nRunbook: {{ $.runbookUrl }}/StalewatchSeriesDropped.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}Stalewatch has reached the limit of --max-series. You won't get alerts about the objects that it leaves out.{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: stalewatch jobs",
            {{- end }}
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
    {
      "name": "stalewatch.collectors",
      "rules": [
        {
          "record": "store:stalewatch_internal_failed_saves:count",
          "expr": "sum by ({{ $.clusterLabel }}, store) (increase(stalewatch_state_save_errors_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 10\n  and sum by ({{ $.clusterLabel }}, store) (increase(stalewatch_state_save_errors_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])) > 0\nor sum by ({{ $.clusterLabel }}, store) (increase(stalewatch_state_save_errors_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m])) > 0\n  and sum by ({{ $.clusterLabel }}, store) (increase(stalewatch_state_save_errors_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m] offset 15m)) > 0 < 5\n  and sum by ({{ $.clusterLabel }}, store) (increase(stalewatch_state_save_errors_total{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m] offset 30m)) > 0",
        },
        {
          "alert": "StalewatchCollectorFailing",
          "expr": "max by ({{ $.clusterLabel }}, store) (\n  (\n    min by ({{ $.clusterLabel }}) (last_over_time(stalewatch_scrape_collector_success{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[3m])) == 0\n    or max by ({{ $.clusterLabel }}, store) (store:stalewatch_internal_failed_saves:count)\n  )\n  unless on ({{ $.clusterLabel }}, store) label_replace(max_over_time(stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m]) > 0, \"store\", \"configmap\", \"\", \"\")\n  or -2 * ALERTS{alertname=\"StalewatchCollectorFailing\", alertstate=\"firing\", store!=\"\"}\n    and on ({{ $.clusterLabel }}) (\n      max_over_time(stalewatch_api_server_unreachable_seconds{{ with $.selector }}{{ printf "{%s}" . }}{{ end }}[15m]) > 0\n      or cluster:stalewatch_internal_unwatched:group\n    )\n    unless on ({{ $.clusterLabel }}) cluster:stalewatch_internal_day_long_fault:count\n)",
          "for": "5m",
          {{- if not $.noKeepFiringFor }}
          "keep_firing_for": "6m",
          {{- end }}
          "labels": {"severity":"warning"},
          "annotations": {
            "summary": "{{ "{{" }} with $labels.{{ $.clusterLabel }} }}[{{ "{{" }} . }}] {{ "{{" }} end }}Stalewatch {{ "{{" }} with $labels.store }}cannot save its state to its {{ "{{" }} . }}{{ "{{" }} else }}is exporting old values{{ "{{" }} end }}",
            {{- if $.runbookUrl }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if $labels.store }}After a restart, it may forget open alerts and how long problems have lasted.{{ "{{" }} else }}A collector is failing on every scrape, so some alerts can neither fire nor resolve.{{ "{{" }} end }}{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Search the process log for {{ "{{" }} if $labels.store }}Cannot save state{{ "{{" }} else }}Collector failed{{ "{{" }} end }}.\nRunbook: {{ $.runbookUrl }}/StalewatchCollectorFailing.md",
            {{- else }}
            "description": "{{ "{{" }} if ne $value -2.0 }}{{ "{{" }} if $labels.store }}After a restart, it may forget open alerts and how long problems have lasted.{{ "{{" }} else }}A collector is failing on every scrape, so some alerts can neither fire nor resolve.{{ "{{" }} end }}{{ "{{" }} else }}This can't be checked right now, so the alert stays open.{{ "{{" }} end }} Next: Search the process log for {{ "{{" }} if $labels.store }}Cannot save state{{ "{{" }} else }}Collector failed{{ "{{" }} end }}.",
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
  ],
}
{{- end }}
{{/* Generated from src/alerting: npm run generate. Changes made here are lost. */}}
{{- define "stalewatch.generated.ruleComments" -}}
generated: {
  "StalewatchApiServerStale": [
    "# Fires if the API server's watch cache is lagging or doesn't match etcd. The watch cache feeds every other",
    "# cache, so there is one alert per cluster. Its value is the lag, or 1 if the lag is unknown.",
  ],
  "StalewatchApiServerUnreachable": ["# Fires if the API server isn't responding to the sidecar, or only returns server errors. It doesn't fire as","# long as at least one sidecar replica gets responses."],
  "StalewatchJobStuck": ["# Fires if a Job isn't making progress. It keeps firing if the Job goes on to fail, or if its replacement","# has a problem too."],
  "StalewatchJobFailed": [
    "# Fires if the last run of a CronJob or another Job has failed, or keeps failing. Work that runs again",
    "# within half an hour only alerts once it keeps failing. Retrying or failing again doesn't raise a new",
    "# alert.",
  ],
  "StalewatchJobOwnerStuck": ["# Fires if a CronJob or another object that owns Jobs is overdue or blocked. StalewatchJobsBlocked covers","# causes that several owners share."],
  "StalewatchJobsBlocked": ["# Fires if a quota, a webhook, a node, a scheduler or a stopped controller is blocking Jobs. If the cause is","# a controller or a scheduler, the alert carries that component's program_id label."],
  "StalewatchLeaderMissing": ["# Fires if none of a controller's replicas is renewing its lease. It fires even if the lease expired before","# Stalewatch was installed, because the controller is still without a leader."],
  "StalewatchOldFindings": [
    "# Fires if Jobs were stuck or had failed, or custom objects were failing, before Stalewatch was installed.",
    "# They share one warning, so that installing Stalewatch doesn't cause a flood of alerts.",
  ],
  "StalewatchCacheLagging": ["# Fires if a cache's lag exceeds `--lag-budget`, continuously or repeatedly. Once the lag has recurred","# twice, recoveries of up to 5 minutes no longer reset the alert's timer."],
  "StalewatchCacheStalled": ["# Fires if a cache stops receiving changes, lags by more than the threshold, or predates an etcd restore.","# Its value is the lag, or -1 after a restore."],
  "StalewatchCacheNeverSynced": ["# Fires if a cache cannot complete its first list. StalewatchWatchFailing covers the sidecar's own caches","# instead."],
  "StalewatchControllerNotAnswering": ["# Fires if a controller has no leader or no ready pod, or isn't responding to waiting objects. There is one","# alert per program, at the highest severity among its controllers."],
  "StalewatchObjectsFailing": [
    "# Fires if objects have been failing for an hour or are overdue, or the latest runs of a schedule have",
    "# failed. There is one alert per type, namespace and team. With evidence against their operator,",
    "# StalewatchControllerNotAnswering fires instead.",
  ],
  "StalewatchControllerDown": [
    "# Fires if every replica of a program is down, in a crash loop, or not the leader. The value describes the",
    "# healthiest replica: 2 if it keeps crashing, 1 if it isn't the leader, or 0 if Prometheus hasn't reached",
    "# any replica for 150 s.",
  ],
  "StalewatchControllerRestarting": [
    "# Fires if an operator's process has restarted as many times in 6 hours as the threshold, most recently",
    "# within 2 hours. It catches crashes that are too far apart for StalewatchControllerDown, and ends when the",
    "# pod is replaced.",
  ],
  "StalewatchControllerGone": [
    "# Fires if an operator's scrape targets have disappeared, unless the sidecar knows that it was scaled to",
    "# zero or deleted. A pod that can't be scheduled has no address, and so no target. An operator isn't gone",
    "# while its workload, its name or its target is still there. The operator may have been removed on purpose,",
    "# so the alert ends after an hour, unless kube-state-metrics shows that its workload still wants a pod.",
  ],
  "StalewatchControllerStopped": ["# Fires if objects are waiting, and no reconcile has finished for 10 minutes. By default, the alert fires 20","# minutes after the last reconcile."],
  "StalewatchWorkerHung": ["# Fires if one reconcile has run for longer than the threshold. By default, the alert fires 25 minutes after","# the reconcile began."],
  "StalewatchQueueNotDraining": [
    "# Fires if the queue keeps refilling to over a tenth of the threshold while the workers are busy, or has",
    "# been above the threshold for more than half of the last 2 hours. A queue that already holds most objects",
    "# ignores their changes, so arrivals come in waves, and may drop to 60% of the rate of reconciles for up to",
    "# 2 minutes. The second condition catches a long sync period, which only refills the queue in bursts.",
  ],
  "StalewatchReconcileErrors": [
    "# Fires if more than five reconciles have failed in 15 minutes and their share exceeds the threshold, or",
    "# every reconcile is failing. The share excludes conflicts that a retry resolves. If the program doesn't",
    "# count those separately, all of its conflicts are excluded. Retries of a failing object can be up to 1000 s",
    "# apart, so the second condition looks back an extra 4 minutes.",
  ],
  "StalewatchWriteLoop": [
    "# Fires if a controller keeps reconciling an object only because of its own writes, or the sidecar sees an",
    "# object being rewritten at least once a second. A loop often affects many objects, so there is one alert",
    "# per controller (or per program, if the sidecar detected the loop).",
  ],
  "StalewatchWatchStalled": [
    "# Fires if a program reports a cache as stalled or never synced, or has waited for its own write for longer",
    "# than the threshold. The library decides what is stalled. A failed scrape is only bridged once the stall",
    "# has lasted 3 minutes, because a crashing process may show it just once. If the reason often clears on its",
    "# own, as after an API server restart, the state must first last for several minutes, in a process that",
    "# Prometheus already knew 4 minutes ago.",
  ],
  "StalewatchWatchLagging": [
    "# Fires if a program reports a cache as lagging, continuously or repeatedly. The condition clears as soon as",
    "# the cache is ok, unless it has already recovered and lagged again within 20 minutes.",
  ],
  "StalewatchWatchFailing": [
    "# Fires if a cache's lists or watches fail more times in 10 minutes than the threshold allows. The alert",
    "# waits longer than that 10-minute window before firing, so that a single API server restart doesn't trigger",
    "# it. Failures stop counting as soon as a cache recovers from a stall of over two minutes, unless it has",
    "# already recovered once within 20 minutes.",
  ],
  "StalewatchEventsLost": ["# Fires if a recent relist found changes that a healthy-looking watch had missed. Only relists that verify","# the cache count, because all other relists happen after a known gap in the watch."],
  "StalewatchStaleSkips": [
    "# Fires if reconciles are skipped because the program's writes reach a cache more than 30 s late, or the",
    "# share of skipped reconciles exceeds the threshold and the cache's lag isn't measured. Even a healthy",
    "# controller skips a reconcile when another event arrives before its own write does. The share is therefore",
    "# ignored if the controller uses a Stalewatch library, or if the sidecar reports its caches as fresh.",
  ],
  "StalewatchStaleReads": [
    "# Fires if the average time that controller-runtime's reads wait for the cache exceeds the threshold. The",
    "# second half of the expression catches intermittent waits. It takes 9 minutes longer to fire, so that a",
    "# single spike doesn't count.",
  ],
  "StalewatchDown": ["# Fires if no metrics have arrived from a cluster's sidecar for 3 minutes. The rule doesn't use `up`,","# because a cluster that remote-writes its metrics may stop sending anything at all."],
  "StalewatchTargetDown": ["# Fires if the sidecar cannot scrape a target. If the sidecar itself stops, the rule keeps using the last","# value until StalewatchDown fires."],
  "StalewatchSeriesDropped": ["# Fires if there are more findings or CronJobs than `--max-series`. The `for` duration is shorter than the","# query window, because the counter only increases once per dropped finding."],
  "StalewatchCollectorFailing": [
    "# Fires if a collector in the sidecar or the TypeScript library keeps failing, or the sidecar keeps failing",
    "# to save its state. That collector's gauges keep their last values, and a lost state only shows after the",
    "# next restart, so neither would be visible otherwise.",
  ],
  "instance:stalewatch_internal_program:info": [
    "# The program of each process that runs controllers, and of each target that is down. program_id is the",
    "# namespace and the workload, which comes from the pod's name. Without a pod, it's the Service, the exported",
    "# name or the job. program is the name that a Stalewatch library exports, or else the same as in the id.",
    "# topk keeps one series per process.",
  ],
  "instance:stalewatch_internal_listed:info": [
    "# The processes that the dashboards show. That leaves out the sidecar, the kubelet, which only has queues",
    "# for its certificates and logs, and the API server, unless it also runs the Kubernetes controllers, as in",
    "# k3s.",
  ],
  "cluster:stalewatch_internal_watched:group": ["# The clusters with a sidecar that is being scraped, and isn't still loading its saved state."],
  "cluster:stalewatch_internal_unwatched:group": [
    "# The clusters that have been without such a sidecar for less than a day. Rules select their own alerts in",
    "# ALERTS to keep them firing meanwhile, with a value of -2. They do the same while a fault of the API server",
    "# holds them back.",
  ],
  "resource:apiserver_late_reads:group": ["# The types for which most consistent reads gave up on the watch cache after 3 s. It counts per replica of","# the API server, because one can be stale while the others answer most reads."],
  "resource:apiserver_failed_checks:group": ["# The types whose watch cache has failed a comparison with etcd. The counter appears with the value 1, which","# is not an increase, so a new series counts too."],
  "resource:apiserver_stale_cache:group": ["# The types whose watch cache is stale, according to the sidecar or to the API server itself."],
  "cluster:stalewatch_installed:timestamp": [
    "# When the first sidecar started, for as long as one is scraped. A sidecar without a state directory forgets",
    "# that when it restarts, so the rule keeps its own last value. The last line caps that time if its clock is",
    "# ahead.",
  ],
  "cause:stalewatch_explained:group": ["# The findings that a stale kube-controller-manager or a silent Kueue explains. Those have alerts of their","# own. The next rule outlasts a restart of the sidecar, so this one has to as well."],
  "owner:stalewatch_internal_alert_since:min": ["# The alert that the sidecar has chosen for each workload, if the trouble began after the installation. An","# alert continues while a restarted sidecar sees its problem, but has lost its age."],
  "owner:stalewatch_internal_old:group": ["# The workloads and the types of failing objects whose trouble began before the installation."],
  "cause:stalewatch_internal_blocked_owners:count": ["# How many workloads each cause blocks, with the program behind that cause. A warning counts per namespace,","# for its team, and a critical cause or kube-scheduler once for the cluster."],
  "controller:stale_sync_skips:total": ["# The skipped reconciles of all known programs. kube-controller-manager has the controller in the name of","# the metric, which rate() would drop, so this records the counters."],
  "cache:stalewatch_internal_fresh:max5m": ["# 1 if the sidecar has recently found a program's cache fresh, and otherwise 0. StalewatchStaleSkips reads","# it."],
  "target:stalewatch_cache_lagging:max": ["# 1 while any cache of a target lags, and otherwise 0."],
  "cache:stalewatch_internal_stale:group": ["# The caches that have been stale for 2 minutes."],
  "cache:stalewatch_internal_measured_stale:max": [
    "# 1 while such a cache is stale, and 0 once it has recovered. Only those of the past day are recorded,",
    "# because the next rule reads a whole day. Caches without an upper bound on their lag, such as those of a",
    "# forbidden type, can never be shown to have recovered.",
  ],
  "target:stalewatch_internal_unmeasured:group": [
    "# The targets with a cache that was stale when last measured, and whose lag has no upper bound now. A new",
    "# sidecar has none until the cache has caught up with its start. Their alerts keep firing. If the target",
    "# doesn't answer, StalewatchTargetDown takes over.",
  ],
  "job:stalewatch_internal_sidecar:info": ["# Where each sidecar runs, as in ops/stalewatch:8083, if it knows. That stays the same when its pod is","# replaced."],
  "controller:stalewatch_no_answer_since:min": ["# Since when each controller has not answered, unless that is the effect of another finding."],
  "program:stalewatch_internal_looping_since:min": ["# Since when the sidecar has seen a write loop in each program."],
  "instance:stalewatch_internal_operator:timestamp": ["# The processes that use controller-runtime or a Stalewatch library, except the sidecar. The value is the","# time."],
  "instance:stalewatch_internal_crashing:group": ["# The processes that have restarted twice in 30 minutes, most recently within the last 5. For a process that","# doesn't export its start time, two outages in 20 minutes count instead."],
  "instance:stalewatch_internal_known:timestamp": ["# When each operator process was last seen, under its latest name. It's forgotten a day after the next rule","# drops it."],
  "instance:stalewatch_internal_expected:timestamp": [
    "# The operator processes that should be running: those that are still a target, and the last one of a",
    "# workload whose new pods have never worked. A dead target exports no name, so the last two branches have to",
    "# guess. For an hour, a named program that has vanished is expected if there's a new target that is down,",
    "# and either its workload still exists or a target is only named after the job. Without a pod label, it then",
    "# stays expected while all targets of its job are down.",
  ],
  "queue:workqueue_finished:total": ["# The finished reconciles of each queue. With a native histogram, it counts the objects that workers have","# taken, or is 0 if none is finished."],
  "queue:stalewatch_internal_depth:sum": [
    "# The objects that are waiting in each queue, except in a standby, which may fill its queue without draining",
    "# it. A standby is a replica that doesn't hold the lease, or that has finished nothing while another of the",
    "# same name has.",
  ],
  "cluster:stalewatch_internal_cut_off:timestamp": ["# Since when the sidecar has been cut off, once StalewatchApiServerUnreachable has paged for it."],
  "cluster:stalewatch_internal_outage:timestamp": ["# The same, if the sidecar isn't the only one: another process reports failed requests, and none reports a","# success."],
  "cluster:stalewatch_internal_behind:group": ["# The clusters in which the sidecar has seen the API server lag for long enough that","# StalewatchApiServerStale has paged."],
  "cluster:stalewatch_internal_api_fault:group": ["# The clusters whose API server has paged for a fault that affects every program. Their alerts wait until","# it's over."],
  "cluster:stalewatch_internal_day_long_fault:count": ["# The clusters in which one of these faults has lasted for a day, after which it no longer keeps alerts","# firing."],
  "lease:stalewatch_internal_expired_since:min": ["# Since when each lease has been expired."],
  "target:stalewatch_high_lag_seconds:max": ["# A lag above the threshold of StalewatchCacheStalled, unless the API server itself is the cause."],
  "cache:stalewatch_stalled:group": ["# The caches that the summary of the next alert names. With a high --lag-budget, the worst may still be","# fresh."],
  "instance:stalewatch_internal_health:score": [
    "# Each process gets the score of the first branch that fits it: 3 if its lease has a working leader, 2 if it",
    "# keeps crashing, 1 if it waits for a lease that nobody holds, and 3 if it runs without an election.",
  ],
  "instance:stalewatch_internal_restart:timestamp": [
    "# The start time of each operator process that restarted 5 to 15 minutes ago, unless the sidecar has just",
    "# lost the API server too. A burst of crashes counts once, because only its last start lasts for 5 minutes.",
    "# It's negated so that resets() can count the restarts, because in VictoriaMetrics changes() also counts the",
    "# first sample.",
  ],
  "workload:stalewatch_internal_without_pods:replicas": ["# The workloads that want a pod and have none available, if kube-state-metrics is scraped."],
  "controller:stalewatch_internal_idle:max": ["# The controllers in which no replica has finished a reconcile in 10 minutes. A client-go queue only counts","# once it has finished something, because some never get a worker."],
  "queue:stalewatch_internal_fill:ratio": [
    "# How fast objects arrive in a queue compared with how fast they finish, if that's over 0.6 and the workers",
    "# are over 80% busy. A start, a resync or a bulk change adds its objects only once. client-go doesn't export",
    "# its number of workers, so there objects must wait for over 30 s on average instead. Unlike rate(), deriv()",
    "# doesn't drop after a lost scrape.",
  ],
  "controller:stalewatch_internal_deep:sum": ["# The controllers for which more objects are waiting than the threshold of the next alert. The backlog of a","# stopped controller doesn't count, or that alert would follow its repair."],
  "result:stalewatch_internal_done:sum15m": ["# The reconciles of each process and controller, by result. A library's counter comes first, because it","# tells terminal errors apart."],
  "controller:stalewatch_internal_failing:bool": [
    "# 1 while a controller's errors continue at a quarter of their recent rate or more, and 0 once they have",
    "# stopped. The next alert ignores steady errors that have stopped for the first time, so that it ends soon",
    "# after a repair.",
  ],
  "cache:stalewatch_internal_worst:rank": ["# The caches that the text of the next alert can name, with their latest reason. If these were labels of the","# alert, a new reason would page again."],
  "controller:stalewatch_internal_attempts:total": ["# The reconciles of each controller, skipped or not. Both counters are recorded, so their ratio doesn't","# depend on the scrape interval."],
  "controller:stalewatch_internal_skipped:ratio3m": ["# The share of skipped reconciles in 3 minutes."],
  "controller:stalewatch_internal_skipped:ratio15m": ["# The share in 15 minutes, if more than 10 reconciles were skipped. A Stalewatch library measures the lag","# instead."],
  "instance:stalewatch_internal_read_wait:mean4m": ["# How long controller-runtime's reads wait for the cache on average, if they have waited for over 30 s in","# the last 4 minutes. With a native histogram, it is the median."],
  "instance:stalewatch_internal_read_wait:mean15m": ["# The same for 15 minutes with more than 10 reads. With a native histogram, it counts reconciles instead of","# reads."],
  "store:stalewatch_internal_failed_saves:count": ["# The stores in which saving the sidecar's state keeps failing. The sidecar retries at least once a minute,","# except that it only tries a forbidden or missing ConfigMap every 10 minutes."],
}
{{- end }}
