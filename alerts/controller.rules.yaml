# Generated from src/monitor/mixin: npm run generate. Changes made here are lost.
groups:
  - name: stalewatch.caches
    rules:
      # Fires if more lists or watches of a cache fail in 10 minutes than the threshold. It waits for longer than
      # that range, so that one restart of the API server raises no alert, and does not repeat a reason that has
      # paged.
      - alert: StalewatchWatchFailing
        expr: |-
          max by (cluster, namespace, job) (
            sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > 5
            or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > 5
          )
          unless on (cluster) ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
          unless on (cluster, namespace, job) (
            last_over_time(ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}[10m])
            and on (cluster, namespace, job) last_over_time(stalewatch_own_cache_stale_info[10m])
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} cannot list or watch its resources{{ range
            query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            {{ $value | printf "%.0f" }} requests of one cache have failed in 10 minutes. The cache is stale or empty.
            The log of the process has the error. Next: stalewatch explain StalewatchWatchFailing
      # Fires if a watch that looked healthy has missed changes. Only a relist for verification counts, because
      # any other follows a known gap, and it does not repeat a reason that has paged.
      - alert: StalewatchEventsLost
        expr: |-
          sum by (cluster, namespace, job) (
            increase(stalewatch_missed_watch_events_total[1h]) > 0
            and ignoring (change, reason) increase(stalewatch_relists_total{reason="verification"}[1h]) > 0
          )
          unless on (cluster, namespace, job) (
            last_over_time(ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}[1h])
            and on (cluster, namespace, job) last_over_time(stalewatch_own_cache_stale_info[1h])
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Watches of {{ $labels.job }} have lost events{{ range query
            "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            A relist found {{ $value | printf "%.0f" }} changes that an open watch had not delivered. The cache is
            correct again. Other controllers may have lost events too, without noticing. Next: stalewatch explain
            StalewatchEventsLost
  - name: stalewatch.answers
    rules:
      # The alerts that fire for a program as a whole, so that no second alert reports it. Each names the program
      # in its scrape job, its target or its cause.
      - record: program:stalewatch_alerts:group
        expr: |-
          group by (cluster, program, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
            ALERTS{alertname=~"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging", alertstate="firing"},
            "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?"),
            "program", "$1", "target", "(.+)"),
            "program", "$1", "cause", "scheduler (.+)"),
            "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
            "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
            "program", "kueue", "cause", "manager Kueue")
          )
  - name: stalewatch.availability
    rules:
      # The controllers and leases of each process but the sidecar. A process that is down exports nothing, so the
      # rule reads its own last value for as long as the job has targets.
      - record: controller:stalewatch_known:group
        expr: |-
          group by (cluster, namespace, job, controller, name) (
            (controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)
            or leader_election_master_status and on (cluster, job, instance)
              (controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)
            or last_over_time(controller:stalewatch_known:group[1d]) and on (cluster, namespace, job) up
          )
      # The names that other alerts may have for the program of each controller: its job, or the controller
      # itself.
      - record: controller:stalewatch_known_program:group
        expr: |-
          group by (cluster, namespace, job, controller, program) (
            label_replace(
              controller:stalewatch_known:group,
              "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
            or label_replace(controller:stalewatch_known:group, "program", "$1", "controller", "(.+)")
          )
      # The processes whose outage would be no news, because their lease or the API server has an alert.
      - record: job:stalewatch_outage_explained:group
        expr: |-
          group by (cluster, namespace, job) (
            controller:stalewatch_known:group and on (cluster, name) label_replace(
              ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"},
              "name", "$1", "owner_name", "(.+)")
            or controller:stalewatch_known:group
              and on (cluster) ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
          )
      # Fires if Prometheus can scrape no replica of a controller, or none is the leader. It stays silent if even
      # a warning has reported the program first, because that one knows the cause.
      - alert: StalewatchControllerDown
        expr: |-
          sum by (cluster, namespace, job) (up and on (cluster, namespace, job) controller:stalewatch_known:group)
          and (max by (cluster, namespace, job) (leader_election_master_status) or max by (cluster, namespace, job) (up)) == 0
          unless on (cluster, namespace, job) (
            (job:stalewatch_outage_explained:group or controller:stalewatch_known_program:group and on (cluster, program) (
              ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity=~"warning|critical"}
              or program:stalewatch_alerts:group{severity!="info"}
            ))
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchControllerDown", alertstate="firing"}
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} {{ if gt $value 0.0 }}has no leader{{ else
            }}is down{{ end }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s"
            }} UTC){{ end }}
          description: >-
            {{ if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ else }}Prometheus can scrape
            none of its replicas.{{ end }} Changes to its objects have no effect until one works again. Next: kubectl
            get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}
  - name: stalewatch.controllers
    rules:
      # The finished reconciles of each queue. With a native histogram, it counts the objects that workers have
      # taken, or is 0 if none is finished.
      - record: queue:workqueue_finished:total
        expr: |-
          workqueue_work_duration_seconds_count
          or (histogram_quantile(1, workqueue_work_duration_seconds) * 0
            + workqueue_adds_total - sum without (priority) (workqueue_depth) >= 0)
          or (histogram_quantile(1, workqueue_work_duration_seconds) < bool 0)
      # The objects that wait for each controller, except in a standby, which may fill its queue and not drain it.
      # Without metrics of its lease, a standby is a replica that has finished nothing while another has.
      - record: controller:workqueue_depth:sum
        expr: |-
          sum by (cluster, namespace, job, controller) (
            label_replace(workqueue_depth, "controller", "$1", "name", "(.+)")
            unless on (cluster, job, instance) max without (name) (leader_election_master_status) == 0
            unless on (cluster, job, instance, name)
              (queue:workqueue_finished:total == 0 and on (cluster, namespace, job, name) queue:workqueue_finished:total > 0)
          )
      # The names that other alerts may have for the program of each queue: its job, or the controller itself.
      # Each comes with both severities, so that the next rule can match them.
      - record: controller:workqueue_program:group
        expr: |-
          group by (cluster, namespace, job, controller, program, severity) (
            label_replace(
              label_replace(controller:workqueue_depth:sum, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
              or label_replace(controller:workqueue_depth:sum, "program", "$1", "controller", "(.+)"), "severity", "critical", "", "")
            or label_replace(
              label_replace(controller:workqueue_depth:sum, "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
              or label_replace(controller:workqueue_depth:sum, "program", "$1", "controller", "(.+)"), "severity", "warning", "", "")
          )
      # The severities of the alerts that fire for a controller, its program or the API server. The first alert
      # keeps the others silent, unless they are more severe.
      - record: controller:stalewatch_reported:group
        expr: |-
          group by (cluster, namespace, job, controller, severity) (
            ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors", alertstate="firing"}
              unless ALERTS{severity="info"}
            or controller:workqueue_program:group and on (cluster, program, severity)
              (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"} or program:stalewatch_alerts:group)
            or controller:workqueue_program:group{severity="critical"}
              and on (cluster) ALERTS{alertname="StalewatchApiServerStale", alertstate="firing", severity="critical"}
          )
      # Fires if objects wait, and no reconcile has finished for 10 minutes. A queue of client-go counts only once
      # it has finished something, because some never get a worker.
      - alert: StalewatchControllerStopped
        expr: |-
          controller:workqueue_depth:sum > 0
          and (
            sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[10m]))
            or sum by (cluster, namespace, job, controller) (
              label_replace(increase(queue:workqueue_finished:total[10m]) and queue:workqueue_finished:total > 0, "controller", "$1", "name", "(.+)")
            )
          ) == 0
          unless on (cluster, namespace, job, controller) (
            controller:stalewatch_reported:group{severity="critical"}
            unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchControllerStopped", alertstate="firing"}
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "")
            (or $labels.controller "") }} of {{ $labels.job }}{{ end }} has stopped working{{ range query
            "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            {{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes. Next:
            stalewatch explain StalewatchControllerStopped
      # The processes with a cache that stays stalled although it lacks no old write. The range ends when a
      # missing write would have reached the default threshold, so such a write alone never counts here.
      - record: job:stalewatch_frozen_cache:group
        expr: |-
          group by (cluster, namespace, job) (
            min_over_time(stalewatch_own_cache_state{state="stalled"}[270s]) == 1
            unless ignoring (state) stalewatch_cache_missing_write_seconds > 300
          )
      # The processes in which three watches of a cache have fallen silent, so that a new one does not help.
      # Relists may already have reported that as lost events.
      - record: job:stalewatch_silent_watches:group
        expr: |-
          group by (cluster, namespace, job) (
            stalewatch_longest_stale_sync_wait_seconds
            and on (cluster, job, instance, group, resource) increase(stalewatch_watch_restarts_total{purpose="cache", reason="idle_timeout"}[15m]) > 2.5
          )
          unless on (cluster, namespace, job) (
            ALERTS{alertname="StalewatchEventsLost", alertstate="firing"}
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
          )
      # The worst cache of each process: one that calls itself stalled, or else the one with the longest wait, or
      # else the one with the most silent watches.
      - record: job:stalewatch_worst_watch:max
        expr: |-
          topk by (cluster, namespace, job) (1, max by (cluster, namespace, job, resource) (
            (max_over_time(stalewatch_own_cache_state{state="stalled"}[2m]) == 1) * Inf
            or max_over_time(stalewatch_longest_stale_sync_wait_seconds[2m]) > 300
            or increase(stalewatch_watch_restarts_total{purpose="cache", reason="idle_timeout"}[15m]) > 0
          ))
      # Internal. The processes with any sign of a broken watch, with or without a reason. The value is how long a
      # write has been missing, or 1.
      - record: job:stalewatch_internal_suspect_watch:max
        expr: |-
          max by (cluster, namespace, job) (
            stalewatch_longest_stale_sync_wait_seconds > 300
            or stalewatch_cache_missing_write_seconds > 300 and ignoring (state) stalewatch_own_cache_state{state="stalled"} == 1
            or stalewatch_own_cache_state{state="never_synced"} == 1
            or job:stalewatch_frozen_cache:group
            or job:stalewatch_silent_watches:group
          )
          unless on (cluster, namespace, job) (
            (
              controller:stalewatch_reported:group{severity="critical"}
              or label_replace(stalewatch_own_cache_state{state="never_synced"} == 1, "target", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
                and on (cluster, target) ALERTS{alertname="StalewatchCacheNeverSynced", alertstate="firing", severity="critical"}
            )
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
          )
      # Internal. The cache that the texts of the next alert name, with its latest reason. As a label of the
      # alert, a new reason would page again. The value is a rank.
      - record: job:stalewatch_internal_named_cache:max
        expr: |-
          topk by (cluster, namespace, job) (1, max by (cluster, namespace, job, resource, state, reason) (
            3 * stalewatch_own_cache_stale_info{state!="lagging"}
            or 2 * last_over_time(stalewatch_own_cache_stale_info{state!="lagging"}[2m])
            or max_over_time(stalewatch_own_cache_state{state="never_synced"}[2m]) == 1
            or clamp_max(job:stalewatch_worst_watch:max, 0)
          ))
      # Fires if a program reports a cache as stalled or never synced, or has waited for its own write for longer
      # than the threshold. It waits at least 4 more minutes without a reason, for a reason that often ends by
      # itself, while the API server is suspected, or if a raised threshold allows for the missing write.
      - alert: StalewatchWatchStalled
        expr: |-
          max by (cluster, namespace, job) (
            stalewatch_own_cache_stale_info{state!="lagging"}
              unless ignoring (state, reason) last_over_time(stalewatch_own_cache_stale_info{reason=~"unreachable|server_error|listing"}[2m])
              unless on (cluster) ALERTS{alertname="StalewatchApiServerStale"}
              unless (
                stalewatch_own_cache_stale_info{reason="silent"}
                and ignoring (state, reason) stalewatch_cache_missing_write_seconds > 0
                and on () vector(300) > 300
              )
            or job:stalewatch_internal_suspect_watch:max and on (cluster, namespace, job) (
              job:stalewatch_internal_suspect_watch:max offset 2m
              and job:stalewatch_internal_suspect_watch:max offset 3m
              and job:stalewatch_internal_suspect_watch:max offset 4m
              or ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
            )
          )
          unless on (cluster, namespace, job) (
            (
              controller:stalewatch_reported:group{severity="critical"}
              or label_replace(stalewatch_own_cache_state{state="never_synced"} == 1, "target", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
                and on (cluster, target) ALERTS{alertname="StalewatchCacheNeverSynced", alertstate="firing", severity="critical"}
            )
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} has {{ range printf
            `job:stalewatch_internal_named_cache:max{cluster=%q, namespace=%q, job=%q}` (or $labels.cluster "") (or
            $labels.namespace "") (or $labels.job "") | query }}{{ if eq (or .Labels.state "") "never_synced" }}never
            synced its cache{{ else }}a stalled watch{{ end }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ with
            .Labels.reason }}: {{ . }}{{ end }}{{ else }}a stalled watch{{ end }}{{ range query "vector(time())" }} (as
            of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            {{ $reason := "" }}{{ $type := "" }}{{ range printf `job:stalewatch_internal_named_cache:max{cluster=%q,
            namespace=%q, job=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") | query }}{{
            $reason = or .Labels.reason "" }}{{ $type = .Labels.resource }}{{ end }}{{ if gt $value 1.0 }}A write of the
            controller has not reached its cache for {{ $value | humanizeDuration }}. The controller waits for it, or
            acts on old objects.{{ else }}The controller sees changes minutes late, or never.{{ end }} Next: {{ if eq
            $reason "forbidden" }}It may not read the type. Grant list and watch to its ServiceAccount.{{ else if eq
            $reason "unauthorized" }}Its token is rejected. Check that its ServiceAccount exists, then replace the
            pod.{{ else if eq $reason "not_served" }}The type is not served. Install the CRD, or serve this version
            again.{{ else if eq $reason "undecodable" }}It cannot decode an object. Find the error in its log, and
            correct that object.{{ else if eq $reason "conversion" }}Objects cannot be converted. Repair the conversion
            webhook of the type.{{ else if eq $reason "throttled" }}Its requests get status 429. Raise the limit of its
            priority level, or of the proxy.{{ else if eq $reason "server_error" }}Its requests fail. Find the error in
            its log, and check the API server.{{ else if eq $reason "unreachable" }}Its requests get no response. Check
            the API server, DNS and NetworkPolicies.{{ else if eq $reason "silent" }}Its watches deliver nothing.
            Restart it, unless the API server's own cache is stuck. To tell, run kubectl get {{ $type }} -A --watch and
            change an object. If kubectl misses the change too, restart the API server instead.{{ else if eq $reason
            "rewound" }}The cache predates a restore of etcd. Restart the process.{{ else if eq $reason "stopped" }}Its
            informer has stopped. Save its log, and restart the process.{{ else if eq $reason "listing" }}The first list
            does not end. Check the number of objects, its CPU and the API server.{{ else }}Read its log. If lists or
            watches fail, fix that error. Otherwise restart the process.{{ end }}
      # Fires if one reconcile has run for longer than the threshold. It waits for longer than the last worker
      # needs to raise StalewatchControllerStopped.
      - alert: StalewatchWorkerHung
        expr: |-
          max by (cluster, namespace, job, controller) (
            label_replace(workqueue_longest_running_processor_seconds > 900, "controller", "$1", "name", "(.+)")
          )
          unless on (cluster, namespace, job, controller) (
            controller:stalewatch_reported:group
            unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchWorkerHung", alertstate="firing"}
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "")
            (or $labels.controller "") }} of {{ $labels.job }}{{ end }} has a hung worker{{ range query "vector(time())"
            }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the
            controller stops when all workers hang. Next: stalewatch explain StalewatchWorkerHung
      # The programs whose workers spend much of their time in the client's rate limiter, where more workers would
      # only wait. The next alert then names that as the cause.
      - record: job:workqueue_throttled:ratio2h
        expr: |-
          sum by (cluster, namespace, job) (increase(rest_client_rate_limiter_duration_seconds_sum[2h]))
          / (sum by (cluster, namespace, job) (increase(workqueue_work_duration_seconds_sum[2h])) > 0)
          >= 0.2
      # Fires if more objects than the threshold were waiting in over half of the last 2 hours. The minutes that
      # another alert covers do not count, so that this one does not follow when that one ends.
      - alert: StalewatchQueueNotDraining
        expr: |-
          count_over_time((
            controller:workqueue_depth:sum > 20
            unless on (cluster, namespace, job, controller) (
              controller:stalewatch_reported:group
              unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchQueueNotDraining", alertstate="firing"}
            )
          )[2h:1m]) / 120 > 0.5
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }} of {{ $labels.job }} cannot
            drain its queue{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }}
            UTC){{ end }}
          description: >-
            The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes are late. {{ if
            printf `job:workqueue_throttled:ratio2h{cluster=%q, namespace=%q, job=%q}` (or $labels.cluster "") (or
            $labels.namespace "") (or $labels.job "") | query }}The program is throttled: raise its client's rate
            limit.{{ else }}The sync period is too short, workers are too few, or requests are slow.{{ end }} Next:
            stalewatch tune {{ reReplaceAll "(?s)^-.*|.*[^-./:_0-9A-Za-z].*" "INVALID_NAME" $labels.controller }}
            --prometheus URL
      # The conflicts of each process. controller-runtime counts them as errors, but they are normal.
      - record: job:rest_client_conflicts:increase15m
        expr: |-
          sum by (cluster, namespace, job) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])) > 0
      # The failed reconciles of each controller, including conflicts.
      - record: controller:reconcile_errors:increase15m
        expr: |-
          sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[15m]))
      # The failed reconciles of a controller with either library, including conflicts.
      - record: controller:stalewatch_reconcile_errors:increase15m
        expr: |-
          sum by (cluster, namespace, job, controller) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))
      # All reconciles of each controller.
      - record: controller:reconciles:increase15m
        expr: |-
          sum by (cluster, namespace, job, controller) (increase(stalewatch_reconciles_total[15m]))
          or sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[15m]))
      # The controllers in which nothing succeeds. With few objects they have few errors, because an object is
      # retried as rarely as every 1000 s.
      - record: controller:reconcile_errors:only18m
        expr: |-
          sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[18m]))
          / sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[18m])) == 1
          unless on (cluster, namespace, job) job:rest_client_conflicts:increase15m
      # Fires if a larger share of reconciles than the threshold fails. It stays silent if another alert has
      # reported the controller first.
      - alert: StalewatchReconcileErrors
        expr: |-
          (
            ((
              controller:stalewatch_reconcile_errors:increase15m
              or controller:reconcile_errors:increase15m - on (cluster, namespace, job) group_left () job:rest_client_conflicts:increase15m
              or controller:reconcile_errors:increase15m
            ) > 5)
            / controller:reconciles:increase15m > 0.1
            or controller:reconcile_errors:only18m
          )
          unless on (cluster, namespace, job, controller) (
            controller:stalewatch_reported:group
            unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchReconcileErrors", alertstate="firing"}
          )
        for: 20m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }}{{ if ne (or $labels.job "")
            (or $labels.controller "") }} of {{ $labels.job }}{{ end }} keeps failing{{ range query "vector(time())" }}
            (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            {{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect
            until a retry succeeds. Next: stalewatch explain StalewatchReconcileErrors
  - name: stalewatch.waits
    rules:
      # The skipped reconciles of all known programs. kube-controller-manager has the controller in the name of
      # the metric, which rate() would drop, so this records the counters.
      - record: controller:stale_sync_skips:total
        expr: |-
          stale_sync_skips_total
          or label_replace(capi_reconcile_stale_cache_skips_total, "resource", "$1", "cached_kind", "(.+)")
          or label_replace(daemonset_controller_stale_sync_skips_total, "controller", "daemonset", "", "")
          or label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total, "controller", "horizontalpodautoscaler", "", "")
          or label_replace(job_controller_stale_sync_skips_total, "controller", "job", "", "")
          or label_replace(replicaset_controller_stale_sync_skips_total, "controller", "replicaset", "", "")
          or label_replace(statefulset_controller_stale_sync_skips_total, "controller", "statefulset", "", "")
      # The same a minute ago. It reads the scraped counters, because vmalert stores a recorded one too late.
      - record: controller:stale_sync_skips:offset1m
        expr: |-
          stale_sync_skips_total offset 1m
          or label_replace(capi_reconcile_stale_cache_skips_total offset 1m, "resource", "$1", "cached_kind", "(.+)")
          or label_replace(daemonset_controller_stale_sync_skips_total offset 1m, "controller", "daemonset", "", "")
          or label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total offset 1m, "controller", "horizontalpodautoscaler", "", "")
          or label_replace(job_controller_stale_sync_skips_total offset 1m, "controller", "job", "", "")
          or label_replace(replicaset_controller_stale_sync_skips_total offset 1m, "controller", "replicaset", "", "")
          or label_replace(statefulset_controller_stale_sync_skips_total offset 1m, "controller", "statefulset", "", "")
      # The share of skipped reconciles in 15 minutes. Up to 10 skips say nothing about a share.
      - record: controller:stale_sync_skips:ratio15m
        expr: |-
          (sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[15m])) > 0)
          / ((
            sum by (cluster, namespace, job, controller) (
              label_replace(rate(workqueue_adds_total[15m]), "controller", "$1", "name", "(.+)")
            )
            or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[15m]))
          ) > 0)
          and sum by (cluster, namespace, job, controller) (increase(controller:stale_sync_skips:total[15m])) > 10
      # The share in 3 minutes, which finds a lasting lag soon and forgets a burst before the alert fires.
      - record: controller:stale_sync_skips:ratio3m
        expr: |-
          (sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[3m])) > 0)
          / ((
            sum by (cluster, namespace, job, controller) (
              label_replace(rate(workqueue_adds_total[3m]), "controller", "$1", "name", "(.+)")
            )
            or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[3m]))
          ) > 0)
      # The share in the last minute, which starts "for" while the range of 3 minutes still fills.
      - record: controller:stale_sync_skips:ratio1m
        expr: |-
          (sum by (cluster, namespace, job, controller) (controller:stale_sync_skips:total - controller:stale_sync_skips:offset1m) > 0)
          / ((
            sum by (cluster, namespace, job, controller) (
              label_replace(workqueue_adds_total - workqueue_adds_total offset 1m, "controller", "$1", "name", "(.+)")
            )
            or sum by (cluster, namespace, job, controller) (controller_runtime_reconcile_total - controller_runtime_reconcile_total offset 1m)
          ) > 0)
      # How long a controller waits for a cache: the higher of the mean and the longest scraped wait. Scrapes miss
      # the end of a wait, and the mean includes short ones.
      - record: cache:stale_sync_wait_seconds:max3m
        expr: |-
          increase(stale_sync_wait_seconds_sum[3m]) / (increase(stale_sync_wait_seconds_count[3m]) > 0)
            > max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
          or max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
      # How late the program's own writes reach a cache for which it skips, or else how long it waits. It needs
      # skips, because the last delay outlasts a burst.
      - record: controller:stalewatch_write_delay_seconds:max3m
        expr: |-
          max by (cluster, namespace, job, controller) (
            ((cache:stale_sync_wait_seconds:max3m)
              unless on (cluster, job, instance) last_over_time(stalewatch_cache_late_write_seconds{name!~"client-node-.*"}[5m])
              unless on (cluster, job, instance) last_over_time(stalewatch_cache_scope_info{name!~"client-node-.*"}[5m]))
            or 0 * (increase(stale_sync_skips_total[3m]) > 0)
              + on (cluster, namespace, job, instance, group, resource) group_left ()
              max by (cluster, namespace, job, instance, group, resource) (max_over_time(stalewatch_cache_late_write_seconds[3m]))
          )
      # 1 if the sidecar has found a cache fresh, in a range that bridges its restart. The program has the name of
      # the target, or of the informer as in kube-controller-manager.
      - record: program:stalewatch_cache_fresh:max5m
        expr: |-
          max by (cluster, program, resource) (
            label_replace(
              max_over_time(stalewatch_cache_state{state="fresh"}[5m]),
              "program", "$1", "target", "(.+)")
            or label_replace(
              max_over_time(stalewatch_cache_state{state="fresh"}[5m]),
              "program", "$1", "name", "(.+)")
          )
      # The controllers with a cache that neither the sidecar calls fresh nor the library times. The state of the
      # whole program counts if it has no cache of that name, because Cluster API names kinds instead of
      # resources.
      - record: controller:stalewatch_lag_unmeasured:group
        expr: |-
          group by (cluster, namespace, job, controller) (
            label_replace(
              controller:stale_sync_skips:total,
              "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
              unless on (cluster, program) program:stalewatch_cache_fresh:max5m == 1
            or label_replace(
              controller:stale_sync_skips:total,
              "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
              and on (cluster, program, resource) program:stalewatch_cache_fresh:max5m == 0
          )
          unless on (cluster, namespace, job, controller) stalewatch_longest_stale_sync_wait_seconds
      # The mean wait of more than 10 reads of controller-runtime for its cache. With a native histogram, the
      # median replaces the mean, and the number of reconciles that of the reads.
      - record: job:consistency_wait_seconds:usual15m
        expr: |-
          sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[15m]))
          / (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[15m])) > 10)
          or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[15m])))
            and sum by (cluster, namespace, job) (increase(controller_runtime_reconcile_total[15m])) > 10)
      # The processes whose reads have waited for 30 s in 3 minutes, with the median of a native histogram. It is
      # 0 for a classic one, whose mean the alert computes itself.
      - record: job:consistency_wait_seconds:usual3m
        expr: |-
          0 * (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[3m])) > 30)
          / (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[3m])) > 0)
          or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m])))
            and histogram_quantile(1, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m]))) > 30)
      # The waiting processes for which an alert that names the cause is pending. That one fires later, and would
      # be a second notification.
      - record: job:stalewatch_cause_pending:group
        expr: |-
          group by (cluster, namespace, job) (
            (controller:stale_sync_skips:ratio3m or job:consistency_wait_seconds:usual3m)
              and on (cluster) ALERTS{alertname="StalewatchCacheLagging", alertstate="pending"}
            or ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
            or job:stalewatch_internal_suspect_watch:max unless job:stalewatch_internal_suspect_watch:max offset 4m
          )
      # The controllers without a measured cache whose share has been high for 15 minutes. This finds recurring
      # waits.
      - record: controller:stale_sync_skips:lasting
        expr: |-
          count_over_time((controller:stale_sync_skips:ratio15m > 0.55)[15m:1m]) >= 15
          and controller:stalewatch_lag_unmeasured:group
      # Fires if reconciles are skipped for a cache that receives the program's writes over 30 s late or, if
      # nothing measures the cache, a larger share of them than the threshold. A healthy controller also skips
      # whenever an event overtakes its own write, so time is the better sign.
      - alert: StalewatchStaleSkips
        expr: |-
          round(
            controller:stale_sync_skips:ratio3m and (
              controller:stalewatch_write_delay_seconds:max3m > 30
              or (controller:stale_sync_skips:ratio3m > 0.55 or controller:stale_sync_skips:ratio1m > 0.55)
              and controller:stale_sync_skips:ratio15m and controller:stalewatch_lag_unmeasured:group
            )
            unless on (cluster, namespace, job) job:stalewatch_cause_pending:group
            or controller:stale_sync_skips:ratio15m > 0.55 and controller:stale_sync_skips:lasting,
            0.01
          )
          unless on (cluster, namespace, job, controller) (
            controller:stalewatch_reported:group
            unless on (cluster, namespace, job, controller) ALERTS{alertname="StalewatchStaleSkips", alertstate="firing"}
          )
        for: 6m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} keeps waiting for its stale cache{{ range
            printf `topk(1, sum by (resource) (increase(controller:stale_sync_skips:total{cluster=%q, namespace=%q,
            job=%q, controller=%q}[15m])))` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") (or
            $labels.controller "") | query }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ end }}{{ range query
            "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{ if $value }}{{ $value |
            humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.
            Next: stalewatch explain StalewatchStaleSkips
      # Fires if reads of controller-runtime wait longer for their cache than the threshold, on average. The long
      # range needs 16 minutes: longer than one slow moment lasts in it, but before StalewatchReconcileErrors.
      - alert: StalewatchStaleReads
        expr: |-
          round(
            ((sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[3m])) > 30)
            / (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[3m])) > 0)
            or job:consistency_wait_seconds:usual3m) > 0.25
            unless on (cluster, namespace, job) job:stalewatch_cause_pending:group
            or job:consistency_wait_seconds:usual15m > 0.25
            and count_over_time((job:consistency_wait_seconds:usual15m > 0.25)[11m:1m]) >= 11,
            0.01
          )
          unless on (cluster, namespace, job) (
            controller:stalewatch_reported:group
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchStaleReads", alertstate="firing"}
          )
        for: 6m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Reads of {{ $labels.job }} keep waiting for a stale cache{{
            range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest
            writes. Its work is delayed. Next: stalewatch explain StalewatchStaleReads
      # Fires if a program reports a cache as lagging. It waits for longer than StalewatchCacheLagging and
      # StalewatchStaleSkips, and stays silent if another alert has reported the program first.
      - alert: StalewatchWatchLagging
        expr: |-
          group by (cluster, namespace, job) (
            max_over_time(stalewatch_own_cache_state{state="lagging"}[2m]) == 1
            and ignoring (state) stalewatch_own_cache_state{state!="ok"} == 1
          )
          unless on (cluster, namespace, job) (
            (controller:stalewatch_reported:group or ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"})
            unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchLagging", alertstate="firing"}
          )
        for: 7m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.job }} has a late watch{{ with printf `group by
            (resource) (max_over_time(stalewatch_own_cache_state{cluster=%q, namespace=%q, job=%q, state="lagging"}[3m])
            == 1)` (or $labels.cluster "") (or $labels.namespace "") (or $labels.job "") | query }} of {{ range $i, $_
            := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8
            }} and more{{ end }}{{ end }}{{ end }}{{ range query "vector(time())" }} (as of {{ .Value |
            humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
          description: >-
            Changes reach the cache late. The controller waits for them, or acts on old objects. Next: Check its CPU,
            its network and the API server.
