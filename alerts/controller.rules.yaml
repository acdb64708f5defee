# Generated from src/monitor/mixin: npm run generate. Changes made here are lost.
groups:
  - name: stalewatch.caches
    rules:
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
