# Generated from src/alerting: npm run generate. Changes made here are lost.
# These rules work with any Alertmanager. If you load inhibitions.yaml too, a cause also hides its symptoms.
# Gauges are read with last_over_time, so that a lost scrape doesn't restart "for".
groups:
  - name: stalewatch.programs
    rules:
      # The program of each process that runs controllers, and of each target that is down. program_id is the
      # namespace and the workload, which comes from the pod's name. Without a pod, it's the Service, the exported
      # name or the job. program is the name that a Stalewatch library exports, or else the same as in the id.
      # topk keeps one series per process.
      - record: instance:stalewatch_internal_program:info
        expr: |-
          label_replace(label_join(label_replace(label_replace(label_replace(label_replace(
            topk by (cluster, namespace, job, instance) (1,
              2 * group by (cluster, namespace, job, instance, service, pod, exported) (label_replace(label_replace(
                stalewatch_program_info
                or last_over_time(stalewatch_program_info[1h]) and on (cluster, namespace, job, instance, pod) up == 0,
                "exported", "$1", "program", "(.*)"),
                "exported", "$1", "exported_program", "(.+)"))
              or group by (cluster, namespace, job, instance, service, pod) (
                leader_election_master_status
                or controller_runtime_max_concurrent_reconciles
                or controller_runtime_reconcile_total
                or workqueue_depth
                or workqueue_adds_total
                or workqueue_longest_running_processor_seconds
                or stalewatch_own_cache_state
                or up == 0
              )
            ) ^ 0,
            "program", "$1", "job", "(.*)"),
            "program", "$1", "exported", "(.+)"),
            "program", "$1", "service", "(.+)"),
            "program", "$1$2$3", "pod", "(.+)-[^-aeiouy]{6,10}-[^-aeiouy]{5}|((?:kube|cloud)-(?:apiserver|controller-manager|scheduler))-.+|(.+?)(?:(?:-[0-9]+){4}|-[0-9]+|-[^-aeiouy]{5,15})"),
            "program_id", "/", "namespace", "program"),
            "program", "$1", "exported", "(.+)")
      # The processes that the dashboards show. That leaves out the sidecar, the kubelet, which only has queues
      # for its certificates and logs, and the API server, unless it also runs the Kubernetes controllers, as in
      # k3s.
      - record: instance:stalewatch_internal_listed:info
        expr: |-
          instance:stalewatch_internal_program:info
          and on (cluster, namespace, job, instance) (
            last_over_time(workqueue_adds_total{name!~"(Dynamic(CA|Client|Serving)|RequestHeaderAuth|kubelet_).+"}[5m])
            or leader_election_master_status
            or stalewatch_program_info
            or stalewatch_own_cache_state
          )
          unless on (cluster, job, instance) (
            last_over_time(stalewatch_check_threshold_seconds{check="job-failed"}[5m])
            or last_over_time(workqueue_adds_total{name="autoregister"}[5m])
              unless ignoring (name) last_over_time(workqueue_adds_total{name="deployment"}[5m])
          )
  - name: stalewatch.availability
    rules:
      # The processes that use controller-runtime or a Stalewatch library, except the sidecar. The value is the
      # time.
      - record: instance:stalewatch_internal_operator:timestamp
        expr: |-
          time() * instance:stalewatch_internal_program:info
          and on (cluster, namespace, job, instance)
            (stalewatch_program_info or controller_runtime_max_concurrent_reconciles or stalewatch_own_cache_state)
          unless on (cluster, namespace, job, instance) stalewatch_check_threshold_seconds
      # The processes that have restarted twice in 30 minutes, most recently within the last 5. For a process that
      # doesn't export its start time, two outages in 20 minutes count instead.
      - record: instance:stalewatch_internal_crashing:group
        expr: |-
          changes(process_start_time_seconds[30m]) > 1 and timestamp(process_start_time_seconds) - process_start_time_seconds < 300
          or up and resets(up[20m]) > 1 and avg_over_time(up[5m]) < 0.6
            unless on (cluster, namespace, job, instance) process_start_time_seconds
      # When each operator process was last seen, under its latest name. It's forgotten a day after the next rule
      # drops it.
      - record: instance:stalewatch_internal_known:timestamp
        expr: |-
          topk by (cluster, namespace, job, instance) (1,
            last_over_time(instance:stalewatch_internal_operator:timestamp[1h])
            or last_over_time(instance:stalewatch_internal_expected:timestamp[1d])
          )
      # The operator processes that should be running: those that are still a target, and the last one of a
      # workload whose new pods have never worked. A dead target exports no name, so the last two branches have to
      # guess. For an hour, a named program that has vanished is expected if there's a new target that is down,
      # and either its workload still exists or a target is only named after the job. Without a pod label, it then
      # stays expected while all targets of its job are down.
      - record: instance:stalewatch_internal_expected:timestamp
        expr: |-
          instance:stalewatch_internal_known:timestamp
            and on (cluster, job, program_id, instance) instance:stalewatch_internal_program:info
          or instance:stalewatch_internal_known:timestamp
            and on (cluster, namespace, job, instance, pod) (up == 0 or instance:stalewatch_internal_crashing:group)
          or topk by (cluster, job, program_id) (1, instance:stalewatch_internal_known:timestamp)
            and on (cluster, job, program_id) instance:stalewatch_internal_program:info
            unless on (cluster, job, program_id) instance:stalewatch_internal_operator:timestamp
          or instance:stalewatch_internal_known:timestamp{exported!=""} > time() - 3600
            and on (cluster, namespace, job) (up == 0 unless up offset 1h)
            and on (cluster, program_id) (
              instance:stalewatch_internal_program:info
              or label_join(instance:stalewatch_internal_known:timestamp, "program", "", "job") and on (cluster, job, program) instance:stalewatch_internal_program:info
            )
            unless on (cluster, namespace, job, program) instance:stalewatch_internal_operator:timestamp
          or instance:stalewatch_internal_expected:timestamp{pod=""} < time() - 600
            and on (cluster, namespace, job) max by (cluster, namespace, job) (up) == 0
      # Each process gets the score of the first branch that fits it: 3 if its lease has a working leader, 2 if it
      # keeps crashing, 1 if it waits for a lease that nobody holds, and 3 if it runs without an election.
      - record: instance:stalewatch_internal_health:score
        expr: |-
          3 * instance:stalewatch_internal_program:info and on (cluster, namespace, job, instance) (
            leader_election_master_status and on (cluster, namespace, job, name) (
              leader_election_master_status == 1
              unless on (cluster, namespace, job, instance) instance:stalewatch_internal_crashing:group
            )
          )
          or 2 * instance:stalewatch_internal_program:info
            and on (cluster, namespace, job, instance) instance:stalewatch_internal_crashing:group
          or instance:stalewatch_internal_program:info
            and on (cluster, namespace, job, instance) leader_election_master_status
          or 3 * instance:stalewatch_internal_operator:timestamp ^ 0
      # Fires if every replica of a program is down, in a crash loop, or not the leader. The value describes the
      # healthiest replica: 2 if it keeps crashing, 1 if it isn't the leader, or 0 if Prometheus hasn't reached
      # any replica for 150 s.
      - alert: StalewatchControllerDown
        expr: |-
          max by (cluster, namespace, job, program, program_id) (
            last_over_time(instance:stalewatch_internal_health:score[150s])
              and on (cluster, job, program_id, program) instance:stalewatch_internal_expected:timestamp
            or 0 * instance:stalewatch_internal_expected:timestamp
          ) < 3
        for: 10m
        keep_firing_for: 6m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} {{ if eq $value 2.0 }}keeps crashing{{ else if eq $value 1.0 }}has no leader{{ else }}is down{{ end
            }}
          description: >-
            {{ if eq $value 2.0 }}No replica stays up.{{ else if eq $value 1.0 }}No replica that Prometheus can scrape
            holds the lease.{{ else }}Prometheus can't scrape any of its replicas.{{ end }} Until one recovers, changes
            to its objects have no effect. Next: For the cause and the fix, run stalewatch controllers {{ reReplaceAll
            ".*/" "" $labels.program_id }}. Or start with kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else
            }}-A{{ end }}
      # The start time of each operator process that restarted 5 to 15 minutes ago, unless the sidecar has just
      # lost the API server too. A burst of crashes counts once, because only its last start lasts for 5 minutes.
      # It's negated so that resets() can count the restarts, because in VictoriaMetrics changes() also counts the
      # first sample.
      - record: instance:stalewatch_internal_restart:timestamp
        expr: |-
          -max by (cluster, namespace, job, instance, pod) (
            process_start_time_seconds > min_over_time(process_start_time_seconds[30m])
            and timestamp(process_start_time_seconds) - process_start_time_seconds > 300 < 900
            and on (cluster, namespace, job, instance) (
              instance:stalewatch_internal_program:info and on (cluster, job, program_id) instance:stalewatch_internal_operator:timestamp
            )
          )
          unless on (cluster) max_over_time(stalewatch_api_server_unreachable_seconds[25m]) > 0
      # Fires if an operator's process has restarted as many times in 6 hours as the threshold, most recently
      # within 2 hours. It catches crashes that are too far apart for StalewatchControllerDown, and ends when the
      # pod is replaced.
      - alert: StalewatchControllerRestarting
        expr: |-
          max by (cluster, namespace, job, program, program_id) (
            (resets(instance:stalewatch_internal_restart:timestamp[6h]) + 1 and last_over_time(instance:stalewatch_internal_restart:timestamp[2h]))
              * on (cluster, namespace, job, instance, pod) group_left (program, program_id) instance:stalewatch_internal_program:info
          ) >= 3
        for: 1m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} keeps restarting
          description: >-
            It has restarted {{ $value }} times in 6 hours, and each restart interrupts its work. Common causes are a
            memory leak and a lost lease. To see why, run kubectl logs POD --previous. Next: kubectl get pods {{ with
            $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}
      # The workloads that want a pod and have none available, if kube-state-metrics is scraped.
      - record: workload:stalewatch_internal_without_pods:replicas
        expr: |-
          label_join(label_join(
            kube_deployment_spec_replicas > 0 and kube_deployment_status_replicas_available == 0
            or kube_statefulset_replicas > 0 and kube_statefulset_status_replicas_ready == 0,
            "program", "", "deployment", "statefulset"),
            "program_id", "/", "namespace", "program")
      # Fires if an operator's scrape targets have disappeared, unless the sidecar knows that it was scaled to
      # zero or deleted. A pod that can't be scheduled has no address, and so no target. An operator isn't gone
      # while its workload, its name or its target is still there. The operator may have been removed on purpose,
      # so the alert ends after an hour, unless kube-state-metrics shows that its workload still wants a pod.
      - alert: StalewatchControllerGone
        expr: |-
          group by (cluster, namespace, job, program, program_id) (
            (
              last_over_time(instance:stalewatch_internal_expected:timestamp[1h])
              or last_over_time(ALERTS{alertname="StalewatchControllerGone"}[1h])
                and on (cluster, program_id) workload:stalewatch_internal_without_pods:replicas
            )
            unless on (cluster, program_id) (instance:stalewatch_internal_program:info or instance:stalewatch_internal_expected:timestamp)
            unless on (cluster, namespace, program) instance:stalewatch_internal_program:info
            unless on (cluster, namespace, job, instance, pod) up
          )
        for: 10m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} has disappeared
          description: >-
            Prometheus no longer finds it. It may have been removed or scaled to zero on purpose. If not, check whether
            its pod can be created and scheduled. This alert ends after an hour, unless kube-state-metrics shows that it
            still wants a pod. Next: kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}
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
      # The objects that are waiting in each queue, except in a standby, which may fill its queue without draining
      # it. A standby is a replica that doesn't hold the lease, or that has finished nothing while another of the
      # same name has.
      - record: queue:stalewatch_internal_depth:sum
        expr: |-
          max by (cluster, namespace, job, instance, name, controller) (
            label_replace(sum without (priority) (last_over_time(workqueue_depth[5m])), "controller", "$1", "name", "(.+)")
          )
            * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info > 0
          unless on (cluster, namespace, job, instance)
            max by (cluster, namespace, job, instance) (last_over_time(leader_election_master_status[5m])) == 0
          unless on (cluster, namespace, job, instance, name) (
            queue:workqueue_finished:total
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info == 0
            and on (cluster, program, program_id, name) queue:workqueue_finished:total
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info > 0
          )
      # The controllers in which no replica has finished a reconcile in 10 minutes. A client-go queue only counts
      # once it has finished something, because some never get a worker.
      - record: controller:stalewatch_internal_idle:max
        expr: |-
          max by (cluster, job, program, program_id, controller) ((
            increase(controller_runtime_reconcile_total[10m])
            or label_replace(increase(queue:workqueue_finished:total[10m]), "controller", "$1", "name", "(.+)")
              and ignoring (controller) last_over_time(queue:workqueue_finished:total[5m]) > 0
          )
            * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          ) == 0
      # Fires if objects are waiting, and no reconcile has finished for 10 minutes. By default, the alert fires 20
      # minutes after the last reconcile.
      - alert: StalewatchControllerStopped
        expr: |-
          sum by (cluster, namespace, job, program, program_id, controller) (queue:stalewatch_internal_depth:sum)
          and on (cluster, job, program, program_id, controller) controller:stalewatch_internal_idle:max
        for: 10m
        keep_firing_for: 6m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
            $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
            $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} has stopped working
          description: >-
            {{ $value }} objects are waiting, and no reconciles are finishing. The controller isn't acting on any
            changes. Next: For the cause and the fix, run stalewatch controllers {{ reReplaceAll ".*/" ""
            $labels.program_id }}. If that finds nothing, save the log and restart the process.
      # Fires if one reconcile has run for longer than the threshold. By default, the alert fires 25 minutes after
      # the reconcile began.
      - alert: StalewatchWorkerHung
        expr: |-
          max by (cluster, namespace, job, program, program_id, controller) (
            label_replace(last_over_time(workqueue_longest_running_processor_seconds[5m]), "controller", "$1", "name", "(.+)")
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          ) > 900
        for: 10m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
            $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
            $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} has a hung worker
          description: >-
            One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the
            controller stops once all workers are stuck. Next: Find the unfinished reconcile in its log, then restart
            the process.
      # How fast objects arrive in a queue compared with how fast they finish, if that's over 0.6 and the workers
      # are over 80% busy. A start, a resync or a bulk change adds its objects only once. client-go doesn't export
      # its number of workers, so there objects must wait for over 30 s on average instead. Unlike rate(), deriv()
      # doesn't drop after a lost scrape.
      - record: queue:stalewatch_internal_fill:ratio
        expr: |-
          rate(workqueue_adds_total[6m]) / rate(workqueue_work_duration_seconds_count[6m]) > 0.6
          and ignoring (controller) (
            label_replace(deriv(workqueue_work_duration_seconds_sum[6m]), "controller", "$1", "name", "(.+)")
              / ignoring (name) group_left () last_over_time(controller_runtime_max_concurrent_reconciles[5m]) > 0.8
            or rate(workqueue_queue_duration_seconds_sum[6m]) / rate(workqueue_queue_duration_seconds_count[6m]) > 30
              unless on (cluster, namespace, job, instance) last_over_time(controller_runtime_max_concurrent_reconciles[5m])
          )
      # The controllers for which more objects are waiting than the threshold of the next alert. The backlog of a
      # stopped controller doesn't count, or that alert would follow its repair.
      - record: controller:stalewatch_internal_deep:sum
        expr: |-
          sum by (cluster, namespace, job, program, program_id, controller) (queue:stalewatch_internal_depth:sum) > 20
          unless on (cluster, program, program_id, controller) controller:stalewatch_internal_idle:max
      # Fires if the queue keeps refilling to over a tenth of the threshold while the workers are busy, or has
      # been above the threshold for more than half of the last 2 hours. A queue that already holds most objects
      # ignores their changes, so arrivals come in waves, and may drop to 60% of the rate of reconciles for up to
      # 2 minutes. The second condition catches a long sync period, which only refills the queue in bursts.
      - alert: StalewatchQueueNotDraining
        expr: |-
          max by (cluster, namespace, job, program, program_id, controller) (
            queue:stalewatch_internal_depth:sum > 20 / 10
              and on (cluster, namespace, job, instance, name) (queue:stalewatch_internal_fill:ratio and max_over_time(queue:stalewatch_internal_fill:ratio[2m]) > 0.8)
            or last_over_time(controller:stalewatch_internal_deep:sum[4m])
              and count_over_time(controller:stalewatch_internal_deep:sum[2h:1m]) > 60
          )
        for: 8m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }} of {{ $labels.program }}{{
            with $labels.namespace }} in {{ . }}{{ end }} cannot drain its queue{{ if printf `sum by (cluster,
            namespace, job, instance) (rate(rest_client_rate_limiter_duration_seconds_sum[10m])) > 0.2 * sum by
            (cluster, namespace, job, instance) (rate(workqueue_work_duration_seconds_sum[10m])) and on (cluster,
            namespace, job, instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q}`
            (or $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}: its client's rate
            limit is too low{{ end }}
          description: >-
            {{ $value }} objects are waiting. The workers can't catch up, so changes are late. Common causes are too few
            workers, a short sync period, and slow or throttled requests. Next: Run stalewatch tune --prometheus URL,
            port-forwarding if needed.
      # The reconciles of each process and controller, by result. A library's counter comes first, because it
      # tells terminal errors apart.
      - record: result:stalewatch_internal_done:sum15m
        expr: |-
          max by (cluster, namespace, job, instance, controller, result) (
            increase(stalewatch_reconciles_total[15m])
            or increase(controller_runtime_reconcile_total[15m])
              unless ignoring (result) increase(stalewatch_reconciles_total[15m])
          )
            * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info > 0
      # 1 while a controller's errors continue at a quarter of their recent rate or more, and 0 once they have
      # stopped. The next alert ignores steady errors that have stopped for the first time, so that it ends soon
      # after a repair.
      - record: controller:stalewatch_internal_failing:bool
        expr: |-
          increase(controller_runtime_reconcile_total{result="error"}[3m]) > bool (increase(controller_runtime_reconcile_total{result="error"}[15m]) > 0) / 20
      # Fires if more than five reconciles have failed in 15 minutes and their share exceeds the threshold, or
      # every reconcile is failing. The share excludes conflicts that a retry resolves. If the program doesn't
      # count those separately, all of its conflicts are excluded. Retries of a failing object can be up to 1000 s
      # apart, so the second condition looks back an extra 4 minutes.
      - alert: StalewatchReconcileErrors
        expr: |-
          (sum by (cluster, namespace, job, program, program_id, controller) (clamp_min(
            result:stalewatch_internal_done:sum15m{result="error"} - on (cluster, namespace, job, instance, controller) group_left ()
              max by (cluster, namespace, job, instance, controller) (increase(stalewatch_reconcile_conflicts_total[15m]))
            or result:stalewatch_internal_done:sum15m{result="error"} - on (cluster, namespace, job, instance) group_left ()
              max by (cluster, namespace, job, instance) (sum without (method, host) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])))
            or result:stalewatch_internal_done:sum15m{result=~".*error"},
            0
          ) unless on (cluster, namespace, job, instance, controller) (
            controller:stalewatch_internal_failing:bool == 0
            and resets(controller:stalewatch_internal_failing:bool[75m]) == 1
            and sum_over_time(controller:stalewatch_internal_failing:bool[25m:1m]) >= 10 + 8 * max_over_time(controller:stalewatch_internal_failing:bool[3m])
          )) > 5)
          / sum by (cluster, namespace, job, program, program_id, controller) (result:stalewatch_internal_done:sum15m) > 0.1
          or group by (cluster, namespace, job, program, program_id, controller)
            (max_over_time(result:stalewatch_internal_done:sum15m{result=~".*error"}[4m]))
          unless on (cluster, job, program, program_id, controller)
            result:stalewatch_internal_done:sum15m{result!~".*error"}
        for: 22m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
            $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
            $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} keeps failing
          description: >-
            {{ $value | humanizePercentage }} of its reconciles are failing. Changes to the affected objects have no
            effect until a retry succeeds. Next: Find the error in its log.
  - name: stalewatch.write-loops
    rules:
      # Fires if a controller keeps reconciling an object only because of its own writes, or the sidecar sees an
      # object being rewritten at least once a second. A loop often affects many objects, so there is one alert
      # per controller (or per program, if the sidecar detected the loop).
      - alert: StalewatchWriteLoop
        expr: |-
          max by (cluster, namespace, job, program, program_id, controller) (
            last_over_time(stalewatch_write_loop_objects[5m])
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          ) > 0
        for: 2m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}An object managed by {{ $labels.program }} is in a write loop
          description: >-
            {{ with $labels.controller }}Controller {{ . }} keeps triggering itself.{{ else }}This began {{ $value |
            humanizeDuration }} ago.{{ end }} Each write adds load on etcd and on every watcher. Next: {{ with
            $labels.controller }}Search its log for "write loop".{{ else }}{{ with $labels.sidecar }}kubectl -n {{
            reReplaceAll "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch controllers{{ if match
            "^[0-9A-Za-z][-./:\\w]*$" $labels.program }} {{ $labels.program }}{{ end }}{{ with $labels.sidecar }}
            --sidecar http://127.0.0.1:{{ reReplaceAll ".+:" "" . }}{{ end }}{{ end }}
  - name: stalewatch.watches
    rules:
      # The caches that the text of the next alert can name, with their latest reason. If these were labels of the
      # alert, a new reason would page again.
      - record: cache:stalewatch_internal_worst:rank
        expr: |-
          3 * stalewatch_own_cache_stale_info{state!="lagging"}
          or 2 * last_over_time(stalewatch_own_cache_stale_info{state!="lagging"}[2m])
          or max_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[2m]) == 1
          or 0 * (max_over_time(stalewatch_longest_stale_sync_wait_seconds[2m]) > 300)
      # Fires if a program reports a cache as stalled or never synced, or has waited for its own write for longer
      # than the threshold. The library decides what is stalled. A failed scrape is only bridged once the stall
      # has lasted 3 minutes, because a crashing process may show it just once. If the reason often clears on its
      # own, as after an API server restart, the state must first last for several minutes, in a process that
      # Prometheus already knew 4 minutes ago.
      - alert: StalewatchWatchStalled
        expr: |-
          max by (cluster, namespace, job, program, program_id) (
            (
              (
                last_over_time(stalewatch_longest_stale_sync_wait_seconds[5m]) > 300
                or (stalewatch_own_cache_state{state=~"stalled|never_synced"} == 1 or min_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[3m]) == 1 and last_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[150s]))
              ) unless on (cluster, namespace, job, instance, resource) (
                last_over_time(stalewatch_own_cache_stale_info{reason=~"unreachable|server_error|listing"}[3m])
                unless on (cluster, namespace, job, instance, resource) (
                  (min_over_time(stalewatch_own_cache_state{state="stalled"}[510s]) == 1 or min_over_time(stalewatch_own_cache_state{state="never_synced"}[270s]) == 1)
                  and last_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[15m] offset 4m)
                )
              )
            )
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          )
        for: 1m
        keep_firing_for: 6m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} has {{ range printf `topk(1, cache:stalewatch_internal_worst:rank and on (cluster, namespace, job,
            instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q})` (or
            $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}{{ if eq (or .Labels.state
            "") "never_synced" }}never synced its cache{{ else }}a stalled watch{{ end }}{{ with .Labels.resource }} of
            {{ . }}{{ end }}{{ $type := .Labels.resource }}{{ with .Labels.reason }}: {{ . }}. {{ if eq . "forbidden"
            }}It lacks a permission. Grant list and watch to its ServiceAccount.{{ else if eq . "unauthorized" }}It has
            no valid token. Check that its ServiceAccount exists, then replace the pod.{{ else if eq . "not_served"
            }}The type is not served. Install the CRD, or serve this version again.{{ else if eq . "undecodable" }}It
            cannot decode an object. Find the error in its log, and fix that object.{{ else if eq . "conversion"
            }}Objects cannot be converted. Fix the type's conversion webhook.{{ else if eq . "throttled" }}Its requests
            get status 429. Raise the limit of its priority level, or of the proxy.{{ else if eq . "server_error" }}Its
            requests fail. Find the error in its log, and check the API server.{{ else if eq . "unreachable" }}Its
            requests get no response. Check the API server, DNS and NetworkPolicies.{{ else if eq . "silent" }}Its
            watches deliver nothing. Restart it, unless the API server's own cache is stuck. To find out, run kubectl
            get {{ $type }} -A --watch and change an object. If kubectl misses the change too, restart the API server
            instead.{{ else if eq . "rewound" }}The cache predates an etcd restore. Restart the process.{{ else if eq .
            "stopped" }}Its informer has stopped. Save its log, and restart the process.{{ else if eq . "listing" }}Its
            first list does not finish. Check the number of objects, its CPU and the API server.{{ end }}{{ end }}{{
            else }}a stalled watch{{ end }}
          description: >-
            {{ if gt $value 1.0 }}One of the controller's writes has not reached its cache for {{ $value |
            humanizeDuration }}. The controller is waiting for it, or acting on stale objects.{{ else }}The controller
            sees changes minutes late, or never.{{ end }} Next: Unless the summary names a fix, look for list or watch
            errors in its log. If there are none, restart the process.
      # Fires if a program reports a cache as lagging, continuously or repeatedly. The condition clears as soon as
      # the cache is ok, unless it has already recovered and lagged again within 20 minutes.
      - alert: StalewatchWatchLagging
        expr: |-
          group by (cluster, namespace, job, program, program_id) (
            (
              max_over_time(stalewatch_own_cache_state{state="lagging"}[4m]) == 1 unless ignoring (state) (
                last_over_time(stalewatch_own_cache_state{state="ok"}[5m]) == 1
                unless ignoring (state) resets(stalewatch_own_cache_state{state="lagging"}[20m]) > 1
              )
            )
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          )
        for: 7m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} has a late watch{{ with printf `group by (resource)
            (max_over_time(stalewatch_own_cache_state{state="lagging"}[5m]) == 1 and on (cluster, namespace, job,
            instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q})` (or
            $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }} of {{ range $i, $_ :=
            sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8 }}
            and more{{ end }}{{ end }}{{ end }}
          description: >-
            The controller is waiting for changes, or acting on stale objects. Its log has the reason. Next: Check its
            CPU, its network and the API server.
      # Fires if a cache's lists or watches fail more times in 10 minutes than the threshold allows. The alert
      # waits longer than that 10-minute window before firing, so that a single API server restart doesn't trigger
      # it. Failures stop counting as soon as a cache recovers from a stall of over two minutes, unless it has
      # already recovered once within 20 minutes.
      - alert: StalewatchWatchFailing
        expr: |-
          max by (cluster, namespace, job, program, program_id) (
            ((
              sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > 5
              or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > 5
            ) unless on (cluster, namespace, job, instance, resource)
              (resets(stalewatch_own_cache_state{state=~"stalled|never_synced"}[20m]) == 1 and avg_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[20m]) > 0.1))
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          )
        for: 15m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} cannot list or watch its resources
          description: >-
            {{ $value | printf "%.0f" }} requests for one cache have failed in 10 minutes. The cache is stale or empty.
            Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.
      # Fires if a recent relist found changes that a healthy-looking watch had missed. Only relists that verify
      # the cache count, because all other relists happen after a known gap in the watch.
      - alert: StalewatchEventsLost
        expr: |-
          sum by (cluster, namespace, job, program, program_id) (
            max by (cluster, namespace, job, instance, group, version, resource, change) (
              increase(stalewatch_missed_watch_events_total[15m]) > 0
              and ignoring (change, reason) increase(stalewatch_relists_total{reason="verification"}[15m]) > 0
            )
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          )
        for: 1m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Watches of {{ $labels.program }}{{ with $labels.namespace }} in
            {{ . }}{{ end }} have lost events
          description: >-
            A relist found changes that an open watch had not delivered ({{ $value | printf "%.0f" }} in total). The
            cache is correct again. Other controllers may have lost events too, without noticing. Next: Check the API
            server and any proxy in front of it.
  - name: stalewatch.skips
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
  - name: stalewatch.waits
    rules:
      # The reconciles of each controller, skipped or not. Both counters are recorded, so their ratio doesn't
      # depend on the scrape interval.
      - record: controller:stalewatch_internal_attempts:total
        expr: |-
          max by (cluster, namespace, job, instance, controller) (
            label_replace(workqueue_adds_total, "controller", "$1", "name", "(.+)")
            or sum without (result) (controller_runtime_reconcile_total)
          )
      # The share of skipped reconciles in 3 minutes.
      - record: controller:stalewatch_internal_skipped:ratio3m
        expr: |-
          (sum without (group, resource, cached_kind) (increase(controller:stale_sync_skips:total[3m])) > 0)
          / on (cluster, namespace, job, instance, controller) group_left () (increase(controller:stalewatch_internal_attempts:total[3m]) > 0)
      # The share in 15 minutes, if more than 10 reconciles were skipped. A Stalewatch library measures the lag
      # instead.
      - record: controller:stalewatch_internal_skipped:ratio15m
        expr: |-
          (sum without (group, resource, cached_kind) (increase(controller:stale_sync_skips:total[15m])) > 10)
          / on (cluster, namespace, job, instance, controller) group_left () (increase(controller:stalewatch_internal_attempts:total[15m]) > 0)
          unless on (cluster, namespace, job, instance, controller) last_over_time(stalewatch_longest_stale_sync_wait_seconds[5m])
      # Fires if reconciles are skipped because the program's writes reach a cache more than 30 s late, or the
      # share of skipped reconciles exceeds the threshold and the cache's lag isn't measured. Even a healthy
      # controller skips a reconcile when another event arrives before its own write does. The share is therefore
      # ignored if the controller uses a Stalewatch library, or if the sidecar reports its caches as fresh.
      - alert: StalewatchStaleSkips
        expr: |-
          round(max by (cluster, namespace, job, program, program_id, controller) (
            (controller:stalewatch_internal_skipped:ratio3m and on (cluster, namespace, job, instance, controller) (
              increase(stale_sync_skips_total[5m]) > 0
              and on (cluster, namespace, job, instance, resource) last_over_time(stalewatch_cache_late_write_seconds[5m]) > 30
            ))
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
            or (
              controller:stalewatch_internal_skipped:ratio3m > 0.55
                and controller:stalewatch_internal_skipped:ratio15m
              or controller:stalewatch_internal_skipped:ratio15m > 0.55
                and controller:stalewatch_internal_skipped:ratio15m offset 14m > 0.55
                unless max_over_time(count_over_time((controller:stalewatch_internal_skipped:ratio3m > 0.55)[450s:1m])[15m:1m]) >= 8
            )
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          ), 0.01)
        for: 6m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{
            end }} keeps waiting for its stale cache{{ range printf `topk(1, sum by (resource)
            (increase(controller:stale_sync_skips:total{controller=%q}[15m]) and on (cluster, namespace, job, instance)
            instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q}))` (or $labels.controller
            "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}{{ with
            .Labels.resource }} of {{ . }}{{ end }}{{ end }}
          description: >-
            Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{ if $value }}{{ $value |
            humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.
            Next: Check its CPU, its network and the API server.
      # How long controller-runtime's reads wait for the cache on average, if they have waited for over 30 s in
      # the last 4 minutes. With a native histogram, it is the median.
      - record: instance:stalewatch_internal_read_wait:mean4m
        expr: |-
          (sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[4m])) > 30)
          / sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[4m]))
          or (histogram_quantile(0.5, sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds[4m])))
            and histogram_quantile(1, sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds[4m]))) > 30)
      # The same for 15 minutes with more than 10 reads. With a native histogram, it counts reconciles instead of
      # reads.
      - record: instance:stalewatch_internal_read_wait:mean15m
        expr: |-
          sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[15m]))
          / (sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[15m])) > 10)
          or (histogram_quantile(0.5, sum without (operation, result) (increase(controller_runtime_client_consistency_wait_duration_seconds[15m])))
            and sum without (controller, result) (increase(controller_runtime_reconcile_total[15m])) > 10)
      # Fires if the average time that controller-runtime's reads wait for the cache exceeds the threshold. The
      # second half of the expression catches intermittent waits. It takes 9 minutes longer to fire, so that a
      # single spike doesn't count.
      - alert: StalewatchStaleReads
        expr: |-
          max by (cluster, namespace, job, program, program_id) (
            (
              instance:stalewatch_internal_read_wait:mean4m > 0.25
              or instance:stalewatch_internal_read_wait:mean15m > 0.25
                and instance:stalewatch_internal_read_wait:mean15m offset 9m > 0.25
                unless max_over_time(count_over_time((instance:stalewatch_internal_read_wait:mean4m > 0.25)[450s:1m])[15m:1m]) >= 8
            )
              * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
          )
        for: 7m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Reads by {{ $labels.program }}{{ with $labels.namespace }} in
            {{ . }}{{ end }} keep waiting for a stale cache
          description: >-
            A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest
            writes. Its work is delayed. Next: Check its CPU, its network and the API server.
  - name: stalewatch.collectors
    rules:
      # Fires if a collector in the sidecar or the TypeScript library keeps failing, or the sidecar keeps failing
      # to save its state. That collector's gauges keep their last values, and a lost state only shows after the
      # next restart, so neither would be visible otherwise.
      - alert: StalewatchCollectorFailing
        expr: |-
          min by (cluster) (last_over_time(stalewatch_scrape_collector_success[3m])) == 0
        for: 5m
        keep_firing_for: 6m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch {{ with $labels.store }}cannot save its state to its
            {{ . }}{{ else }}is exporting old values{{ end }}
          description: >-
            {{ if $labels.store }}After a restart, it may forget open alerts and how long problems have lasted.{{ else
            }}A collector is failing on every scrape, so some alerts can neither fire nor resolve.{{ end }} Next: Search
            the process log for {{ if $labels.store }}Cannot save state{{ else }}Collector failed{{ end }}.
