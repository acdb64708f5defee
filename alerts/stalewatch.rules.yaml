# Generated from src/monitor/mixin: npm run generate. Changes made here are lost.
groups:
  - name: stalewatch.jobs
    rules:
      - record: cluster:stalewatch_installed:timestamp
        expr: |-
          min by (cluster) (
            last_over_time(cluster:stalewatch_installed:timestamp[7d])
            or
            stalewatch_check_start_timestamp_seconds
            or
            group by (cluster) (stalewatch_check_threshold_seconds) * (time() + 60)
          )
          and on (cluster)
          last_over_time(stalewatch_check_threshold_seconds[3m])
      - record: owner:stalewatch_finding_since:min
        expr: |-
          min by (cluster, namespace, owner_kind, owner_name, check, resource, reason, severity, cause) (
            label_replace(
              (stalewatch_stuck_since_timestamp_seconds{severity!="info"} or stalewatch_failed_since_timestamp_seconds{severity!="info"})
              unless on (cluster, namespace, owner_kind, owner_name, check)
              last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=""}[10m])
              unless (
                stalewatch_stuck_since_timestamp_seconds{cause=~".+ controller"}
                and on (cluster)
                max_over_time(stalewatch_cache_state{name="kube-controller-manager", resource=~"jobs|pods|cronjobs", state=~"lagging|stalled"}[10m]) == 1
              )
              unless (
                stalewatch_stuck_since_timestamp_seconds{check=~"kueue-suspended|kueue-quota-leak"}
                and on (cluster)
                last_over_time(stalewatch_controller_finding_since_timestamp_seconds{program="kueue", check="no-answer", severity!="info"}[10m])
              ),
              "namespace", "$1", "namespace", "(.*)"
            )
          )
      - record: owner:stalewatch_old_finding:group
        expr: |-
          group by (cluster, namespace, owner_kind, owner_name, check) (
            owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed"} < on (cluster) group_left () cluster:stalewatch_installed:timestamp
            unless on (cluster, namespace, owner_kind, owner_name, check)
            last_over_time(owner:stalewatch_new_finding_since:min[1h])
            or
            owner:stalewatch_finding_since:min and on (cluster, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_old_finding:group[1h])
          )
      - record: owner:stalewatch_new_finding_since:min
        expr: |-
          owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed"}
          and on (cluster)
          cluster:stalewatch_installed:timestamp
          unless on (cluster, namespace, owner_kind, owner_name, check)
          owner:stalewatch_old_finding:group
      - alert: StalewatchJobStuck
        expr: time() - min by (cluster, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{resource=~"jobs|pods", check!="job-failed", cause=""})
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: "{{ $labels.severity }}"
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.owner_name }} is stuck: {{ with printf `stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") | query }}{{ . | sortByLabel "name" | first | label "message" }}{{ else }}{{ $labels.check }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'It has made no progress for {{ $value | humanizeDuration }}, and does not recover without help.{{ if printf `stalewatch_stuck_since_timestamp_seconds{cluster=%q, namespace=%q, owner_name=%q, caused_by!=""}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_name "") | query }} Later runs are blocked or stuck too.{{ end }}{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchJobStuck", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}'
      - alert: StalewatchJobFailed
        expr: time() - min by (cluster, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{check="job-failed"})
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: "{{ $labels.severity }}"
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.owner_name }} has failed: {{ with printf `stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") | query }}{{ . | sortByLabel "name" | first | label "message" }}{{ else }}{{ $labels.check }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'It failed {{ $value | humanizeDuration }} ago, and no later run has succeeded.{{ with printf `stalewatch_failed_job_deleted_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") | query }} Job {{ . | sortByLabel "name" | first | label "name" }} is gone: its TTL has deleted it, and only the sidecar still knows it.{{ end }}{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchJobFailed", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: {{ with printf `stalewatch_check_start_timestamp_seconds{pod!="", namespace!=""} and on (cluster, job, instance) stalewatch_failed_job_deleted_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") | query }}{{ with . | sortByLabel "pod" | first }}kubectl -n {{ .Labels.namespace }} exec {{ .Labels.pod }} -c stalewatch -- {{ end }}{{ end }}stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }} --logs{{ if printf `stalewatch_failed_job_deleted_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") | query }} --sidecar 127.0.0.1:8083{{ end }}'
      - alert: StalewatchJobOwnerStuck
        expr: time() - min by (cluster, namespace, owner_kind, owner_name, check, severity) (owner:stalewatch_new_finding_since:min{resource!~"jobs|pods", cause=""})
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: "{{ $labels.severity }}"
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.owner_name }} is stuck: {{ with printf `stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") | query }}{{ . | sortByLabel "name" | first | label "message" }}{{ else }}{{ $labels.check }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'This began {{ $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchJobOwnerStuck", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}'
      - alert: StalewatchJobsBlocked
        expr: |-
          max without (program) (
          label_replace(label_replace(label_replace(label_replace(count by (cluster, cause, severity, namespace) (group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause!="", cause!="scheduler default-scheduler", severity="warning"}))
          or
          count by (cluster, cause, severity) (group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause!="", severity="critical"}) or group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cause="scheduler default-scheduler"})), "program", "$1", "cause", "scheduler (.+)"), "program", "kube-scheduler", "cause", "scheduler default-scheduler"), "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"), "program", "kueue", "cause", "manager Kueue")
          unless on (cluster, program, severity)
          ((ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"} or label_replace(min by (cluster, program) (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"}), "severity", "warning", "", "")) unless on (cluster, program) label_replace(label_replace(label_replace(label_replace(ALERTS{alertname="StalewatchJobsBlocked", alertstate="firing"}, "program", "$1", "cause", "scheduler (.+)"), "program", "kube-scheduler", "cause", "scheduler default-scheduler"), "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"), "program", "kueue", "cause", "manager Kueue"))
          )
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: "{{ $labels.severity }}"
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Jobs are blocked by {{ $labels.cause }}: {{ if $labels.namespace }}{{ with printf `stalewatch_finding_info{cluster=%q, cause=%q, namespace=%q}` (or $labels.cluster "") (or $labels.cause "") (or $labels.namespace "") | query }}{{ . | sortByLabel "name" | first | label "message" }}{{ else }}see the description{{ end }}{{ else }}{{ with printf `stalewatch_finding_info{cluster=%q, cause=%q}` (or $labels.cluster "") (or $labels.cause "") | query }}{{ . | sortByLabel "name" | first | label "message" }}{{ else }}see the description{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'Affected ({{ $value }}): {{ if $labels.namespace }}{{ range $i, $s := printf `(group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, severity="warning", namespace=%q})) or (last_over_time((group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, severity="warning", namespace=%q}))[1m:30s]) unless on () (group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, severity="warning", namespace=%q})))` (or $labels.cluster "") (or $labels.cause "") (or $labels.namespace "") (or $labels.cluster "") (or $labels.cause "") (or $labels.namespace "") (or $labels.cluster "") (or $labels.cause "") (or $labels.namespace "") | query | sortByLabel "owner_name" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.owner_kind }} {{ $s.Labels.namespace }}/{{ $s.Labels.owner_name }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ else }}{{ range $i, $s := printf `(group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, cause!="", severity="critical"}) or group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, cause="scheduler default-scheduler"})) or (last_over_time((group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, cause!="", severity="critical"}) or group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, cause="scheduler default-scheduler"}))[1m:30s]) unless on () (group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, cause!="", severity="critical"}) or group by (cluster, namespace, owner_kind, owner_name, cause, severity) (owner:stalewatch_new_finding_since:min{cluster=%q, cause=%q, cause="scheduler default-scheduler"})))` (or $labels.cluster "") (or $labels.cause "") (or $labels.cluster "") (or $labels.cause "") (or $labels.cluster "") (or $labels.cause "") (or $labels.cluster "") (or $labels.cause "") (or $labels.cluster "") (or $labels.cause "") (or $labels.cluster "") (or $labels.cause "") | query | sortByLabel "owner_name" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.owner_kind }} {{ $s.Labels.namespace }}/{{ $s.Labels.owner_name }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ end }}. They raise no alerts of their own.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchJobsBlocked", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}'
      - alert: StalewatchLeaderMissing
        expr: time() - min by (cluster, namespace, owner_name, severity) (owner:stalewatch_finding_since:min{reason="LeaseNotRenewed"})
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: "{{ $labels.severity }}"
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.namespace }}/{{ $labels.owner_name }} has no leader{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'Its lease expired {{ $value | humanizeDuration }} ago. The controllers of this program do nothing until a replica acquires the lease.{{ if eq $labels.owner_name "kube-controller-manager" }}{{ with printf `count(group by (namespace, resource, name) (stalewatch_stuck_since_timestamp_seconds{cluster=%q, caused_by="stale-lock"}))` (or $labels.cluster "") | query }} Jobs and CronJobs that are waiting for a leader: {{ . | first | value }}.{{ end }}{{ end }}{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchLeaderMissing", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: kubectl -n {{ $labels.namespace }} get pods'
      - alert: StalewatchOldFindings
        expr: count by (cluster) (group without (check) (owner:stalewatch_old_finding:group))
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Jobs and CronJobs with problems from before Stalewatch was installed: {{ $value }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'By check: {{ range $i, $s := printf `(count by (check) (owner:stalewatch_old_finding:group{cluster=%q})) or (last_over_time((count by (check) (owner:stalewatch_old_finding:group{cluster=%q}))[1m:30s]) unless on () (count by (check) (owner:stalewatch_old_finding:group{cluster=%q})))` (or $labels.cluster "") (or $labels.cluster "") (or $labels.cluster "") | query | sortByLabel "check" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Value }} {{ $s.Labels.check }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}. They raise no alerts of their own.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchOldFindings", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch jobs'
  - name: stalewatch.apiserver
    rules:
      - record: resource:apiserver_stale_cache:group
        expr: |-
          group by (cluster, resource, problem) (
            label_replace(stalewatch_cache_state{name="watch-cache", state="lagging"} == 1, "problem", "lags", "", "")
            or
            label_replace((sum by (cluster, instance, resource) (increase(apiserver_watch_cache_consistent_read_total{fallback=~"true|skipped"}[2m])) > 5) / sum by (cluster, instance, resource) (increase(apiserver_watch_cache_consistent_read_total[2m])) > 0.5, "problem", "lags", "", "")
            or
            label_replace(increase(apiserver_storage_consistency_checks_total{status="failure"}[10m]) > 0
            or
            (apiserver_storage_consistency_checks_total{status="failure"} unless last_over_time(apiserver_storage_consistency_checks_total[1h] offset 10m)) and ignoring (status) apiserver_storage_consistency_checks_total offset 10m, "problem", "differs from etcd", "", "")
          )
      - alert: StalewatchApiServerStale
        expr: group by (cluster) (resource:apiserver_stale_cache:group)
        for: 2m
        keep_firing_for: 20m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}The API server has a stale cache of {{ range $i, $s := printf `(group by (resource) (resource:apiserver_stale_cache:group{cluster=%q})) or (last_over_time((group by (resource) (resource:apiserver_stale_cache:group{cluster=%q}))[1m:30s]) unless on () (group by (resource) (resource:apiserver_stale_cache:group{cluster=%q})))` (or $labels.cluster "") (or $labels.cluster "") (or $labels.cluster "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'Its cache of {{ range $i, $s := printf `(resource:apiserver_stale_cache:group{cluster=%q}) or (last_over_time((resource:apiserver_stale_cache:group{cluster=%q})[1m:30s]) unless on () (resource:apiserver_stale_cache:group{cluster=%q}))` (or $labels.cluster "") (or $labels.cluster "") (or $labels.cluster "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }} {{ $s.Labels.problem }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}.{{ with printf `max(stalewatch_cache_lag_lower_bound_seconds{cluster=%q, name="watch-cache"})` (or $labels.cluster "") | query }} Changes arrive at least {{ . | first | value | humanizeDuration }} late.{{ end }} All controllers that watch these objects are affected, and restarting them does not help.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchApiServerStale", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchApiServerStale'
      - alert: StalewatchApiServerUnreachable
        expr: min by (cluster) (stalewatch_api_server_unreachable_seconds) > 0
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}The API server does not answer Stalewatch{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: "Requests have failed for {{ $value | humanizeDuration }}. If the API server is down, no controller works and no Job starts. You get no alerts about Jobs or controllers until it answers.{{ with query \"vector(time())\" }} {{ with printf `min(ALERTS_FOR_STATE{alertname=\"StalewatchApiServerUnreachable\", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster \"\") (or $labels.namespace \"\") (or $labels.owner_kind \"\") (or $labels.owner_name \"\") (or $labels.check \"\") (or $labels.cause \"\") (or $labels.program \"\") (or $labels.target \"\") (or $labels.job \"\") (or $labels.controller \"\") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll \":[^:]*$\" \"\" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll \":[^:]*$\" \"\" }} UTC.{{ end }} Next: kubectl get --raw '/readyz?verbose'"
  - name: stalewatch.caches
    rules:
      - record: target:stalewatch_cache_lagging:max
        expr: max by (cluster, target) (stalewatch_cache_state{name!="watch-cache", state="lagging"})
      - alert: StalewatchCacheLagging
        expr: |-
          max without (program) (
          label_replace(max by (cluster, target) (
            floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m])) and ignoring (state) stalewatch_cache_state{name!="watch-cache", state="lagging"} == 1
            or
            floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m]))
            and on (cluster, target)
            (max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1 and resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 1)
            unless on (cluster, target)
            ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}
          ), "program", "$1", "target", "(.+)")
          unless on (cluster, program)
          (((ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="warning"} or ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"}) or label_replace(ALERTS{alertname="StalewatchWatchStalled", alertstate="firing", severity="critical"}, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")) unless on (cluster, program) label_replace(ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}, "program", "$1", "target", "(.+)"))
          )
        for: 6m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ if eq $labels.target "self" }}Stalewatch{{ else }}{{ $labels.target }}{{ end }} has a stale cache of {{ range $i, $s := printf `(group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled"}[5m]) == 1)) or (last_over_time((group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled"}[5m]) == 1))[1m:30s]) unless on () (group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled"}[5m]) == 1)))` (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'Changes arrive at least {{ $value | humanizeDuration }} late. The controllers of this process act on old objects, so they may create a Job twice or do nothing.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchCacheLagging", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchCacheLagging'
      - alert: StalewatchCacheStalled
        expr: |-
          max without (program) (
          label_replace(max by (cluster, target) (
            stalewatch_cache_lag_lower_bound_seconds > 300 unless on (cluster) stalewatch_cache_state{name="watch-cache", state="lagging"} == 1
            or
            stalewatch_cache_lag_lower_bound_seconds and ignoring (state) stalewatch_cache_state{state="stalled"} == 1
            or
            stalewatch_cache_state{target!="self", state="rewind"} == 1
          ), "program", "$1", "target", "(.+)")
          unless on (cluster, program)
          ((ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"} or label_replace(ALERTS{alertname="StalewatchWatchStalled", alertstate="firing", severity="critical"}, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")) unless on (cluster, program) label_replace(ALERTS{alertname="StalewatchCacheStalled", alertstate="firing"}, "program", "$1", "target", "(.+)"))
          )
        for: 1m
        keep_firing_for: 15m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ if eq $labels.target "self" }}Stalewatch{{ else }}{{ $labels.target }}{{ end }} has a stalled cache of {{ range $i, $s := printf `(group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled|rewind"} == 1) or group by (resource) (topk(1, stalewatch_cache_lag_lower_bound_seconds{cluster=%q, target=%q} > 30))) or (last_over_time((group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled|rewind"} == 1) or group by (resource) (topk(1, stalewatch_cache_lag_lower_bound_seconds{cluster=%q, target=%q} > 30)))[1m:30s]) unless on () (group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled|rewind"} == 1) or group by (resource) (topk(1, stalewatch_cache_lag_lower_bound_seconds{cluster=%q, target=%q} > 30))))` (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ if printf `stalewatch_cache_state{cluster=%q, target=%q, state="rewind"} == 1` (or $labels.cluster "") (or $labels.target "") | query }}The cache may still contain changes that a restore of etcd has removed.{{ else if gt $value 0.0 }}The cache has missed all changes for at least {{ $value | humanizeDuration }}.{{ else }}The version of the cache has stopped moving, although objects of this type have changed.{{ end }} The controllers act on old objects, usually until the process restarts.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchCacheStalled", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchCacheStalled'
      - alert: StalewatchCacheNeverSynced
        expr: group by (cluster, target) (stalewatch_cache_state{target!="self", state="never_synced"} == 1)
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.target }} has never synced its cache of {{ range $i, $s := printf `(group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"never_synced"} == 1)) or (last_over_time((group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"never_synced"} == 1))[1m:30s]) unless on () (group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"never_synced"} == 1)))` (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") (or $labels.cluster "") (or $labels.target "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'Controllers that need the cache do nothing, often without an error.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchCacheNeverSynced", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch doctor'
      - alert: StalewatchWatchFailing
        expr: |-
          max by (cluster, namespace, job) (
            sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > 5
            or
            sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > 5
          )
          unless on (cluster)
          ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} cannot list or watch its resources{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ $value | printf "%.0f" }} requests of one cache have failed in 10 minutes. The cache is stale or empty. The log of the process has the error.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchWatchFailing", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchWatchFailing'
      - alert: StalewatchEventsLost
        expr: |-
          sum by (cluster, namespace, job) (
            increase(stalewatch_missed_watch_events_total[1h]) > 0
            and ignoring (change, reason)
            increase(stalewatch_relists_total{reason="verification"}[1h]) > 0
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Watches of {{ $labels.job }} have lost events{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'A relist found {{ $value | printf "%.0f" }} changes that an open watch had not delivered. The cache is correct again. Other controllers may have lost events too, without noticing.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchEventsLost", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchEventsLost'
  - name: stalewatch.answers
    rules:
      - record: controller:stalewatch_no_answer_since:min
        expr: min by (cluster, program, controller, severity) (stalewatch_controller_finding_since_timestamp_seconds{check="no-answer", caused_by="", severity!="info"})
      - record: program:stalewatch_no_answer_since:min
        expr: |-
          min by (cluster, program, severity) (
            label_replace(min by (cluster, program) ((controller:stalewatch_no_answer_since:min unless on (cluster, controller) stalewatch_controller_waiting_objects == 1)
            and on (cluster, program) ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"}), "severity", "critical", "", "")
            or
            controller:stalewatch_no_answer_since:min
          )
      - record: program:stalewatch_alerts:group
        expr: |-
          group by (cluster, program, severity) (
            label_replace(label_replace(label_replace(label_replace(ALERTS{alertname="StalewatchJobsBlocked", alertstate="firing"}, "program", "$1", "cause", "scheduler (.+)"), "program", "kube-scheduler", "cause", "scheduler default-scheduler"), "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"), "program", "kueue", "cause", "manager Kueue")
            or
            label_replace(ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}, "program", "$1", "target", "(.+)")
            or
            label_replace(ALERTS{alertname="StalewatchCacheStalled", alertstate="firing"}, "program", "$1", "target", "(.+)")
            or
            label_replace(ALERTS{alertname=~"StalewatchStaleReads|StalewatchWatchStalled", alertstate="firing"}, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
          )
      - record: program:stalewatch_other_alerts:group
        expr: |-
          group by (cluster, program, severity) (
            program:stalewatch_alerts:group
            or
            (label_replace(ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining", alertstate="firing"}, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") or label_replace(ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining", alertstate="firing"}, "program", "$1", "controller", "(.+)"))
            or
            (label_replace(controller:stalewatch_known:group * ignoring (controller, name, severity) group_left (severity) group by (cluster, namespace, job, severity) (
            ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"}
          ), "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") or label_replace(controller:stalewatch_known:group * ignoring (controller, name, severity) group_left (severity) group by (cluster, namespace, job, severity) (
            ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"}
          ), "program", "$1", "controller", "(.+)"))
          )
      - alert: StalewatchControllerNotAnswering
        expr: |-
          time() - min by (cluster, program, severity) (
            (program:stalewatch_no_answer_since:min{severity="critical"} or (program:stalewatch_no_answer_since:min unless on (cluster, program) program:stalewatch_no_answer_since:min{severity="critical"}))
            unless on (cluster, program, severity)
            (
              (program:stalewatch_other_alerts:group or label_replace(min by (cluster, program) (program:stalewatch_other_alerts:group{severity="critical"}), "severity", "warning", "", ""))
              unless on (cluster, program, severity) ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"}
            )
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: "{{ $labels.severity }}"
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }} does not answer{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ if printf `group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="no-answer"})` (or $labels.cluster "") (or $labels.program "") | query }}{{ range $i, $s := printf `(group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="no-answer"})) or (last_over_time((group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="no-answer"}))[1m:30s]) unless on () (group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="no-answer"})))` (or $labels.cluster "") (or $labels.program "") (or $labels.cluster "") (or $labels.program "") (or $labels.cluster "") (or $labels.program "") | query | sortByLabel "controller" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.controller }}: {{ $s.Labels.message }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}. {{ end }}This has lasted for {{ $value | humanizeDuration }} or more.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchControllerNotAnswering", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch controllers{{ if match "^[0-9A-Za-z][-./:_0-9A-Za-z]*$" $labels.program }} {{ $labels.program }}{{ end }}'
      - alert: StalewatchWriteLoop
        expr: time() - min by (cluster, program) (stalewatch_controller_finding_since_timestamp_seconds{check="write-loop", severity!="info"})
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}An object of {{ $labels.program }} is rewritten in a loop{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ if printf `group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="write-loop"})` (or $labels.cluster "") (or $labels.program "") | query }}{{ range $i, $s := printf `(group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="write-loop"})) or (last_over_time((group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="write-loop"}))[1m:30s]) unless on () (group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="write-loop"})))` (or $labels.cluster "") (or $labels.program "") (or $labels.cluster "") (or $labels.program "") (or $labels.cluster "") (or $labels.program "") | query | sortByLabel "controller" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.controller }}: {{ $s.Labels.message }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}. {{ end }}This began {{ $value | humanizeDuration }} ago. Each write puts load on etcd and on every client that watches the object.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchWriteLoop", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch controllers{{ if match "^[0-9A-Za-z][-./:_0-9A-Za-z]*$" $labels.program }} {{ $labels.program }}{{ end }}'
  - name: stalewatch.availability
    rules:
      - record: controller:stalewatch_known:group
        expr: |-
          group by (cluster, namespace, job, controller, name) (
            (controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)
            or
            leader_election_master_status and on (cluster, job, instance) (controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)
            or
            last_over_time(controller:stalewatch_known:group[1d]) and on (cluster, namespace, job) up
          )
      - alert: StalewatchControllerDown
        expr: |-
          sum by (cluster, namespace, job) (up and on (cluster, namespace, job) controller:stalewatch_known:group)
          and
          (max by (cluster, namespace, job) (leader_election_master_status) or max by (cluster, namespace, job) (up)) == 0
          unless on (cluster, namespace, job)
          ((
            (label_replace(controller:stalewatch_known:group, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") or label_replace(controller:stalewatch_known:group, "program", "$1", "controller", "(.+)"))
            and on (cluster, program) (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"} or ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="warning"} or program:stalewatch_alerts:group{severity!="info"})
            or
            controller:stalewatch_known:group and on (cluster, name) label_replace(ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"}, "name", "$1", "owner_name", "(.+)")
            or
            controller:stalewatch_known:group and on (cluster) ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
          ) unless on (cluster, namespace, job) ALERTS{alertname="StalewatchControllerDown", alertstate="firing"})
        for: 10m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} {{ if gt $value 0.0 }}has no leader{{ else }}is down{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ else }}Prometheus can scrape none of its replicas.{{ end }} Changes to its objects have no effect until one works again.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchControllerDown", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}'
  - name: stalewatch.controllers
    rules:
      - record: controller:stale_sync_skips:total
        expr: |-
          stale_sync_skips_total
          or
          label_replace(capi_reconcile_stale_cache_skips_total, "resource", "$1", "cached_kind", "(.+)")
          or
          label_replace(daemonset_controller_stale_sync_skips_total, "controller", "daemonset", "", "")
          or
          label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total, "controller", "horizontalpodautoscaler", "", "")
          or
          label_replace(job_controller_stale_sync_skips_total, "controller", "job", "", "")
          or
          label_replace(replicaset_controller_stale_sync_skips_total, "controller", "replicaset", "", "")
          or
          label_replace(statefulset_controller_stale_sync_skips_total, "controller", "statefulset", "", "")
      - record: controller:stale_sync_skips:ratio15m
        expr: |-
          (sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[15m])) > 0)
          /
          ((sum by (cluster, namespace, job, controller) (label_replace(rate(workqueue_adds_total[15m]), "controller", "$1", "name", "(.+)")) or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[15m]))) > 0)
          and
          sum by (cluster, namespace, job, controller) (increase(controller:stale_sync_skips:total[15m])) > 10
      - record: controller:stale_sync_skips:ratio3m
        expr: |-
          (sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[3m])) > 0)
          /
          ((sum by (cluster, namespace, job, controller) (label_replace(rate(workqueue_adds_total[3m]), "controller", "$1", "name", "(.+)")) or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[3m]))) > 0)
      - record: controller:stale_sync_skips:ratio1m
        expr: |-
          (sum by (cluster, namespace, job, controller) (stale_sync_skips_total - stale_sync_skips_total offset 1m
          or
          label_replace(capi_reconcile_stale_cache_skips_total - capi_reconcile_stale_cache_skips_total offset 1m, "resource", "$1", "cached_kind", "(.+)")
          or
          label_replace(daemonset_controller_stale_sync_skips_total - daemonset_controller_stale_sync_skips_total offset 1m, "controller", "daemonset", "", "")
          or
          label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total - horizontal_pod_autoscaler_controller_stale_sync_skips_total offset 1m, "controller", "horizontalpodautoscaler", "", "")
          or
          label_replace(job_controller_stale_sync_skips_total - job_controller_stale_sync_skips_total offset 1m, "controller", "job", "", "")
          or
          label_replace(replicaset_controller_stale_sync_skips_total - replicaset_controller_stale_sync_skips_total offset 1m, "controller", "replicaset", "", "")
          or
          label_replace(statefulset_controller_stale_sync_skips_total - statefulset_controller_stale_sync_skips_total offset 1m, "controller", "statefulset", "", "")) > 0)
          /
          ((sum by (cluster, namespace, job, controller) (label_replace(workqueue_adds_total - workqueue_adds_total offset 1m, "controller", "$1", "name", "(.+)")) or sum by (cluster, namespace, job, controller) (controller_runtime_reconcile_total - controller_runtime_reconcile_total offset 1m)) > 0)
      - record: controller:stalewatch_write_delay_seconds:max3m
        expr: |-
          max by (cluster, namespace, job, controller) (
            ((increase(stale_sync_wait_seconds_sum[3m]) / (increase(stale_sync_wait_seconds_count[3m]) > 0) > max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m]) or max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])) unless on (cluster, job, instance) last_over_time(stalewatch_cache_late_write_seconds{name!~"client-node-.*"}[5m]) unless on (cluster, job, instance) last_over_time(stalewatch_cache_scope_info{name!~"client-node-.*"}[5m]))
            or
            0 * (increase(stale_sync_skips_total[3m]) > 0) + on (cluster, namespace, job, instance, group, resource) group_left () max by (cluster, namespace, job, instance, group, resource) (max_over_time(stalewatch_cache_late_write_seconds[3m]))
          )
      - record: program:stalewatch_cache_fresh:max5m
        expr: |-
          max by (cluster, program, resource) (
            label_replace(max_over_time(stalewatch_cache_state{state="fresh"}[5m]), "program", "$1", "target", "(.+)")
            or
            label_replace(max_over_time(stalewatch_cache_state{state="fresh"}[5m]), "program", "$1", "name", "(.+)")
          )
      - record: controller:stalewatch_lag_unmeasured:group
        expr: |-
          group by (cluster, namespace, job, controller) (
            label_replace(controller:stale_sync_skips:total, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") unless on (cluster, program) program:stalewatch_cache_fresh:max5m == 1
            or
            label_replace(controller:stale_sync_skips:total, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") and on (cluster, program, resource) program:stalewatch_cache_fresh:max5m == 0
          )
          unless on (cluster, namespace, job, controller)
          stalewatch_longest_stale_sync_wait_seconds
      - record: job:consistency_wait_seconds:usual15m
        expr: |-
          sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[15m]))
          /
          (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[15m])) > 10) or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[15m]))) and sum by (cluster, namespace, job) (increase(controller_runtime_reconcile_total[15m])) > 10)
      - record: queue:workqueue_finished:total
        expr: workqueue_work_duration_seconds_count or (histogram_quantile(1, workqueue_work_duration_seconds) * 0 + workqueue_adds_total - sum without (priority) (workqueue_depth) >= 0) or (histogram_quantile(1, workqueue_work_duration_seconds) < bool 0)
      - record: controller:workqueue_depth:sum
        expr: |-
          sum by (cluster, namespace, job, controller) (
            label_replace(workqueue_depth, "controller", "$1", "name", "(.+)")
            unless on (cluster, job, instance)
            max without (name) (leader_election_master_status) == 0
            unless on (cluster, job, instance, name)
            (queue:workqueue_finished:total == 0 and on (cluster, namespace, job, name) queue:workqueue_finished:total > 0)
          )
      - record: job:rest_client_conflicts:increase15m
        expr: sum by (cluster, namespace, job) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])) > 0
      - record: controller:reconcile_errors:increase15m
        expr: sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[15m]))
      - record: controller:stalewatch_reported:group
        expr: |-
          group by (cluster, namespace, job, controller, severity) (
            ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors", alertstate="firing"} unless ALERTS{severity="info"}
            or
            label_replace((label_replace(controller:workqueue_depth:sum, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") or label_replace(controller:workqueue_depth:sum, "program", "$1", "controller", "(.+)")) and on (cluster, program) (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"} or program:stalewatch_alerts:group{severity="critical"}), "severity", "critical", "", "")
            or
            label_replace((label_replace(controller:workqueue_depth:sum, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?") or label_replace(controller:workqueue_depth:sum, "program", "$1", "controller", "(.+)")) and on (cluster, program) (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="warning"} or program:stalewatch_alerts:group{severity="warning"}), "severity", "warning", "", "")
            or
            label_replace(controller:workqueue_depth:sum and on (cluster) ALERTS{alertname="StalewatchApiServerStale", alertstate="firing", severity="critical"}, "severity", "critical", "", "")
          )
      - alert: StalewatchControllerStopped
        expr: |-
          (controller:workqueue_depth:sum > 0
          and
          (
            sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[10m]))
            or
            sum by (cluster, namespace, job, controller) (label_replace(increase(queue:workqueue_finished:total[10m]) and queue:workqueue_finished:total > 0, "controller", "$1", "name", "(.+)"))
          ) == 0)
          unless on (cluster, namespace, job, controller)
          (controller:stalewatch_reported:group{severity="critical"} unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchControllerStopped", alertstate="firing"})
        for: 10m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "") (or $labels.controller "") }} of {{ $labels.job }}{{ end }} has stopped working{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchControllerStopped", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchControllerStopped'
      - alert: StalewatchWatchStalled
        expr: |-
          (max by (cluster, namespace, job) (
            stalewatch_longest_stale_sync_wait_seconds > 300
            or
            stalewatch_cache_missing_write_seconds > 300 and ignoring (state) stalewatch_own_cache_state{state="stalled"} == 1
            or
            0 * (min_over_time(stalewatch_own_cache_state{state="stalled"}[270s]) == 1 unless ignoring (state) stalewatch_cache_missing_write_seconds > 300)
            or
            0 * (stalewatch_longest_stale_sync_wait_seconds and on (cluster, job, instance, group, resource) increase(stalewatch_watch_restarts_total{purpose="cache", reason="idle_timeout"}[15m]) > 2.5)
            unless on (cluster, namespace, job)
            (ALERTS{alertname="StalewatchEventsLost", alertstate="firing"} unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"})
          ))
          unless on (cluster, namespace, job)
          (controller:stalewatch_reported:group{severity="critical"} unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"})
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} has a stalled watch of {{ if gt $value 0.0 }}{{ range $i, $s := printf `(topk(1, stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="stalled"} == 1 or on () stalewatch_longest_stale_sync_wait_seconds{cluster=%q, namespace=%q, job=%q} > 0)) or (last_over_time((topk(1, stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="stalled"} == 1 or on () stalewatch_longest_stale_sync_wait_seconds{cluster=%q, namespace=%q, job=%q} > 0))[1m:30s]) unless on () (topk(1, stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="stalled"} == 1 or on () stalewatch_longest_stale_sync_wait_seconds{cluster=%q, namespace=%q, job=%q} > 0)))` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ else }}{{ range $i, $s := printf `(topk(1, stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="stalled"} == 1 or on () increase(stalewatch_watch_restarts_total{cluster=%q, namespace=%q, job=%q, purpose="cache", reason="idle_timeout"}[15m]))) or (last_over_time((topk(1, stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="stalled"} == 1 or on () increase(stalewatch_watch_restarts_total{cluster=%q, namespace=%q, job=%q, purpose="cache", reason="idle_timeout"}[15m])))[1m:30s]) unless on () (topk(1, stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="stalled"} == 1 or on () increase(stalewatch_watch_restarts_total{cluster=%q, namespace=%q, job=%q, purpose="cache", reason="idle_timeout"}[15m]))))` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ if gt $value 0.0 }}A write of the controller has not reached its cache for {{ $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ else }}One watch after another has received neither events nor bookmarks. The controller sees changes minutes late, or never.{{ end }}{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchWatchStalled", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchWatchStalled'
      - alert: StalewatchWorkerHung
        expr: |-
          (max by (cluster, namespace, job, controller) (label_replace(workqueue_longest_running_processor_seconds > 900, "controller", "$1", "name", "(.+)")))
          unless on (cluster, namespace, job, controller)
          (controller:stalewatch_reported:group unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchWorkerHung", alertstate="firing"})
        for: 10m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "") (or $labels.controller "") }} of {{ $labels.job }}{{ end }} has a hung worker{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchWorkerHung", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchWorkerHung'
      - alert: StalewatchQueueNotDraining
        expr: |-
          count_over_time(((controller:workqueue_depth:sum > 20)
          unless on (cluster, namespace, job, controller)
          (controller:stalewatch_reported:group unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchQueueNotDraining", alertstate="firing"}))[2h:1m]) / 120 > 0.5
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "") (or $labels.controller "") }} of {{ $labels.job }}{{ end }} cannot drain its queue{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: "The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes and requeues may be late. {{ with printf `clamp_max(sum(increase(rest_client_rate_limiter_duration_seconds_sum{cluster=%q, namespace=%q, job=%q}[2h])) / (sum(increase(workqueue_work_duration_seconds_sum{cluster=%q, namespace=%q, job=%q}[2h])) > 0), 1)` (or $labels.cluster \"\") (or $labels.namespace \"\") (or $labels.job \"\") (or $labels.cluster \"\") (or $labels.namespace \"\") (or $labels.job \"\") | query }}{{ if ge (. | first | value) 0.2 }}The program is throttled: its workers waited for the client's rate limiter for {{ . | first | value | humanizePercentage }} of their time. Raise that limit, because more workers would only wait.{{ else }}The sync period is too short, there are too few workers, or the API server is slow.{{ end }}{{ else }}The sync period is too short, there are too few workers, or requests are throttled or slow.{{ end }}{{ with query \"vector(time())\" }} {{ with printf `min(ALERTS_FOR_STATE{alertname=\"StalewatchQueueNotDraining\", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster \"\") (or $labels.namespace \"\") (or $labels.owner_kind \"\") (or $labels.owner_name \"\") (or $labels.check \"\") (or $labels.cause \"\") (or $labels.program \"\") (or $labels.target \"\") (or $labels.job \"\") (or $labels.controller \"\") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll \":[^:]*$\" \"\" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll \":[^:]*$\" \"\" }} UTC.{{ end }} Next: stalewatch tune {{ reReplaceAll \"(?s)^-.*|.*[^-./:_0-9A-Za-z].*\" \"INVALID_NAME\" $labels.controller }} --prometheus URL"
      - alert: StalewatchStaleSkips
        expr: |-
          (round(
            (controller:stale_sync_skips:ratio3m and controller:stalewatch_write_delay_seconds:max3m > 30
            or
            controller:stale_sync_skips:ratio3m and (controller:stale_sync_skips:ratio3m > 0.55 or controller:stale_sync_skips:ratio1m > 0.55)
            and controller:stale_sync_skips:ratio15m and controller:stalewatch_lag_unmeasured:group)
            unless on (cluster) ALERTS{alertname="StalewatchCacheLagging", alertstate="pending"}
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
            or
            controller:stale_sync_skips:ratio15m > 0.55 and count_over_time((controller:stale_sync_skips:ratio15m > 0.55)[15m:1m]) >= 15 and controller:stalewatch_lag_unmeasured:group,
            0.01
          ))
          unless on (cluster, namespace, job, controller)
          (controller:stalewatch_reported:group unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchStaleSkips", alertstate="firing"})
        for: 6m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} keeps waiting for its stale cache of {{ range $i, $s := printf `(topk(1, sum by (resource) (increase(controller:stale_sync_skips:total{cluster=%q, namespace=%q, job=%q, controller=%q}[15m])))) or (last_over_time((topk(1, sum by (resource) (increase(controller:stale_sync_skips:total{cluster=%q, namespace=%q, job=%q, controller=%q}[15m]))))[1m:30s]) unless on () (topk(1, sum by (resource) (increase(controller:stale_sync_skips:total{cluster=%q, namespace=%q, job=%q, controller=%q}[15m])))))` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.controller "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.controller "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.controller "") | query | sortByLabel "resource" }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ $s.Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ with printf `floor(controller:stalewatch_write_delay_seconds:max3m{cluster=%q, namespace=%q, job=%q, controller=%q}) > 0` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or $labels.controller "") | query }}Its own writes take {{ . | first | value | humanizeDuration }} or more to reach the cache. {{ else }}Its own writes reach the cache late. {{ end }}Controller {{ $labels.controller }} skips {{ if gt $value 0.0 }}{{ $value | humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchStaleSkips", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchStaleSkips'
      - alert: StalewatchStaleReads
        expr: |-
          (round(
            (((sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[3m])) > 30) / (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[3m])) > 0) or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m]))) and histogram_quantile(1, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m]))) > 30)) > 0.25)
            unless on (cluster) ALERTS{alertname="StalewatchCacheLagging", alertstate="pending"}
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
            or
            job:consistency_wait_seconds:usual15m > 0.25 and count_over_time((job:consistency_wait_seconds:usual15m > 0.25)[11m:1m]) >= 11,
            0.01
          ))
          unless on (cluster, namespace, job)
          (controller:stalewatch_reported:group unless on (cluster, namespace, job) ALERTS{alertname="StalewatchStaleReads", alertstate="firing"})
        for: 6m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Reads of {{ $labels.job }} keep waiting for a stale cache{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: "A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.{{ with query \"vector(time())\" }} {{ with printf `min(ALERTS_FOR_STATE{alertname=\"StalewatchStaleReads\", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster \"\") (or $labels.namespace \"\") (or $labels.owner_kind \"\") (or $labels.owner_name \"\") (or $labels.check \"\") (or $labels.cause \"\") (or $labels.program \"\") (or $labels.target \"\") (or $labels.job \"\") (or $labels.controller \"\") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll \":[^:]*$\" \"\" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll \":[^:]*$\" \"\" }} UTC.{{ end }} Next: stalewatch explain StalewatchStaleReads"
      - alert: StalewatchReconcileErrors
        expr: |-
          ((
            (
              sum by (cluster, namespace, job, controller) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))
              or
              (controller:reconcile_errors:increase15m - on (cluster, namespace, job) group_left () job:rest_client_conflicts:increase15m or controller:reconcile_errors:increase15m)
            ) > 5
          )
          /
          (sum by (cluster, namespace, job, controller) (increase(stalewatch_reconciles_total[15m])) or sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[15m])))
          > 0.1
          or
          sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[18m])) / sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[18m])) == 1
          unless on (cluster, namespace, job) job:rest_client_conflicts:increase15m)
          unless on (cluster, namespace, job, controller)
          (controller:stalewatch_reported:group unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchReconcileErrors", alertstate="firing"})
        for: 20m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "") (or $labels.controller "") }} of {{ $labels.job }}{{ end }} keeps failing{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: '{{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchReconcileErrors", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchReconcileErrors'
  - name: stalewatch.self
    rules:
      - alert: StalewatchDown
        expr: |-
          (
            group by (cluster) (last_over_time(cluster:stalewatch_installed:timestamp[1d]))
            unless on (cluster)
            cluster:stalewatch_installed:timestamp
          )
          or
          absent_over_time(cluster:stalewatch_installed:timestamp[1d])
        for: 5m
        keep_firing_for: 6m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch is not running or not scraped{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'You get no alerts about stuck Jobs or stale caches until Prometheus receives its metrics again.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchDown", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: kubectl get pods -A -l app.kubernetes.io/name=stalewatch'
      - alert: StalewatchTargetDown
        expr: |-
          (
            max by (cluster, target) (stalewatch_target_up)
            or
            max by (cluster, target) (last_over_time(stalewatch_target_up[5m]))
          ) == 0
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch cannot scrape {{ $labels.target }}{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'You get no alerts about stale caches of this target until the scrape works again.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchTargetDown", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch explain StalewatchTargetDown'
      - alert: StalewatchSeriesDropped
        expr: sum by (cluster) (increase(stalewatch_series_dropped_total[15m])) > 0
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch exports only some objects{{ with query "vector(time())" }} (as of {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC){{ end }}'
          description: 'Stalewatch has reached the limit of --max-series. You get no alerts about the objects that it leaves out.{{ with query "vector(time())" }} {{ with printf `min(ALERTS_FOR_STATE{alertname="StalewatchSeriesDropped", cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q, cause=%q, program=%q, target=%q, job=%q, controller=%q})` (or $labels.cluster "") (or $labels.namespace "") (or $labels.owner_kind "") (or $labels.owner_name "") (or $labels.check "") (or $labels.cause "") (or $labels.program "") (or $labels.target "") (or $labels.job "") (or $labels.controller "") | query }}First seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }}, last{{ else }}Last{{ end }} seen {{ . | first | value | humanizeTimestamp | reReplaceAll ":[^:]*$" "" }} UTC.{{ end }} Next: stalewatch jobs'
