# Generated from src/monitor/mixin: npm run generate. Changes made here are lost.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: stalewatch
  labels:
    app.kubernetes.io/name: stalewatch
spec:
  groups:
    - name: stalewatch.jobs
      rules:
        # When the first sidecar started, for as long as one is scraped. The rule reads its own last value to
        # outlast restarts, and gives a sidecar that does not export its start a minute for its first list.
        - record: cluster:stalewatch_installed:timestamp
          expr: |-
            min by (cluster) (
              last_over_time(cluster:stalewatch_installed:timestamp[7d])
              or stalewatch_check_start_timestamp_seconds
              or group by (cluster) (stalewatch_check_threshold_seconds) * (time() + 60)
            )
            and on (cluster) last_over_time(stalewatch_check_threshold_seconds[3m])
        # The findings that a stale kube-controller-manager or a silent Kueue explains. Those have alerts of their
        # own.
        - record: cause:stalewatch_explained:group
          expr: |-
            group by (cluster, check, cause) (
              stalewatch_stuck_since_timestamp_seconds{cause=~".+ controller"} and on (cluster) max_over_time(
                stalewatch_cache_state{name="kube-controller-manager", resource=~"jobs|pods|cronjobs", state=~"lagging|stalled"}[10m]
              ) == 1
              or stalewatch_stuck_since_timestamp_seconds{check=~"kueue-suspended|kueue-quota-leak"} and on (cluster) last_over_time(
                stalewatch_controller_finding_since_timestamp_seconds{program="kueue", check="no-answer", severity!="info"}[10m]
              )
            )
        # Since when each owner of Jobs has had a problem that is a root cause. An effect stays out for 10 more
        # minutes, because it may outlast its cause. A problem stays while a new sidecar sees it, but does not know
        # its age.
        - record: owner:stalewatch_finding_since:min
          expr: |-
            min by (cluster, namespace, owner_kind, owner_name, check, resource, reason, severity, cause) (label_replace(
              (
                stalewatch_stuck_since_timestamp_seconds{severity!="info"}
                or stalewatch_failed_since_timestamp_seconds{severity!="info"}
              )
              unless on (cluster, namespace, owner_kind, owner_name, check)
                last_over_time(stalewatch_stuck_since_timestamp_seconds{caused_by!=""}[10m])
              # A finding of no-success that is no longer an effect has the check job-failed, but keeps its reason.
              unless on (cluster, namespace, owner_kind, owner_name, reason) last_over_time(
                stalewatch_stuck_since_timestamp_seconds{check="no-success", caused_by!="", caused_by!="job-failed"}[10m]
              )
              unless on (cluster, check, cause) cause:stalewatch_explained:group,
              "namespace", "$1", "namespace", "(.*)"
            ))
            or last_over_time(owner:stalewatch_finding_since:min[10m]) and on (cluster, namespace, owner_kind, owner_name, check)
              label_replace(stalewatch_finding_undated_info, "namespace", "$1", "namespace", "(.*)")
        # The problems from before the installation. One stays old while it lasts, even if later runs have it too,
        # and a new one stays new, even if a restarted sidecar dates it earlier.
        - record: owner:stalewatch_old_finding:group
          expr: |-
            group by (cluster, namespace, owner_kind, owner_name, check) (
              owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed"}
                < on (cluster) group_left () cluster:stalewatch_installed:timestamp
                unless on (cluster, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_new_finding_since:min[1h])
              or owner:stalewatch_finding_since:min
                and on (cluster, namespace, owner_kind, owner_name, check) last_over_time(owner:stalewatch_old_finding:group[1h])
            )
        # All other problems of Jobs. They wait for the time of the installation, which remote write may deliver
        # later.
        - record: owner:stalewatch_new_finding_since:min
          expr: |-
            owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed"}
            and on (cluster) cluster:stalewatch_installed:timestamp
            unless on (cluster, namespace, owner_kind, owner_name, check) owner:stalewatch_old_finding:group
        # Fires if a Job makes no progress. There is one alert for each owner and check, so the next run of a
        # CronJob raises no new one.
        - alert: StalewatchJobStuck
          expr: |-
            time() - min by (cluster, namespace, owner_kind, owner_name, check, severity) (
              owner:stalewatch_new_finding_since:min{resource=~"jobs|pods", check!="job-failed", cause=""}
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ .
              }}/{{ end }}{{ $labels.owner_name }} {{ if eq $labels.check "long-running" }}runs for long{{ else }}is
              stuck{{ end }}{{ with printf `time() * stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q,
              owner_name=%q, check=%q}` (or $labels.cluster "") (or $labels.namespace "") $labels.owner_kind
              $labels.owner_name $labels.check | query }}: {{ sortByLabel "name" . | first | label "message" }}{{ with
              first . }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{ else }}: {{
              $labels.check }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s"
              }} UTC){{ end }}{{ end }}
            description: >-
              It has {{ if eq $labels.check "long-running" }}run for {{ $value | humanizeDuration }}{{ else }}made no
              progress for {{ $value | humanizeDuration }}, and does not recover without help{{ end }}. Next: {{ range
              printf `topk(1, stalewatch_check_sidecar_info{cluster=%q} and on (job, instance)
              stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q})` (or
              $labels.cluster "") (or $labels.cluster "") (or $labels.namespace "") $labels.owner_kind
              $labels.owner_name $labels.check | query }}kubectl -n {{ .Labels.sidecar_namespace }} exec deploy/{{
              .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}
              --sidecar {{ .Labels.sidecar_address }}{{ else }}stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{
              end }}{{ end }}
        # Fires if the last run of a CronJob or another Job has failed, or keeps failing. There is one alert for
        # each owner, so retries, the next failed run and the deletion of a run raise no new one.
        - alert: StalewatchJobFailed
          expr: |-
            time() - min by (cluster, namespace, owner_kind, owner_name, check, severity) (
              owner:stalewatch_new_finding_since:min{check="job-failed"}
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ .
              }}/{{ end }}{{ $labels.owner_name }} has failed{{ with printf `time() *
              stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q}` (or
              $labels.cluster "") (or $labels.namespace "") $labels.owner_kind $labels.owner_name $labels.check | query
              }}: {{ sortByLabel "name" . | first | label "message" }}{{ with first . }} (as of {{ .Value |
              humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{ else }}: {{ $labels.check }}{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{ end }}
            description: >-
              It first failed {{ $value | humanizeDuration }} ago, and no run has succeeded since. If the Job is gone,
              see stalewatch explain StalewatchJobFailed. Next: {{ range printf `topk(1,
              stalewatch_check_sidecar_info{cluster=%q} and on (job, instance) stalewatch_finding_info{cluster=%q,
              namespace=%q, owner_kind=%q, owner_name=%q, check=%q})` (or $labels.cluster "") (or $labels.cluster "")
              (or $labels.namespace "") $labels.owner_kind $labels.owner_name $labels.check | query }}kubectl -n {{
              .Labels.sidecar_namespace }} exec deploy/{{ .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{
              with $labels.namespace }} -n {{ . }}{{ end }} --logs --sidecar {{ .Labels.sidecar_address }}{{ else
              }}stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }} --logs{{ end }}
        # Fires if a CronJob or another owner of Jobs is overdue or blocked. A cause that several owners share is
        # left to StalewatchJobsBlocked.
        - alert: StalewatchJobOwnerStuck
          expr: |-
            time() - min by (cluster, namespace, owner_kind, owner_name, check, severity) (
              owner:stalewatch_new_finding_since:min{resource!~"jobs|pods", cause=""}
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ .
              }}/{{ end }}{{ $labels.owner_name }} is stuck{{ with printf `time() * stalewatch_finding_info{cluster=%q,
              namespace=%q, owner_kind=%q, owner_name=%q, check=%q}` (or $labels.cluster "") (or $labels.namespace "")
              $labels.owner_kind $labels.owner_name $labels.check | query }}: {{ sortByLabel "name" . | first | label
              "message" }}{{ with first . }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{
              else }}: {{ $labels.check }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp |
              printf "%.16s" }} UTC){{ end }}{{ end }}
            description: >-
              This began {{ $value | humanizeDuration }} ago. Its Jobs do not start, or do not finish. Next: {{ range
              printf `topk(1, stalewatch_check_sidecar_info{cluster=%q} and on (job, instance)
              stalewatch_finding_info{cluster=%q, namespace=%q, owner_kind=%q, owner_name=%q, check=%q})` (or
              $labels.cluster "") (or $labels.cluster "") (or $labels.namespace "") $labels.owner_kind
              $labels.owner_name $labels.check | query }}kubectl -n {{ .Labels.sidecar_namespace }} exec deploy/{{
              .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{ end }}
              --sidecar {{ .Labels.sidecar_address }}{{ else }}stalewatch jobs{{ with $labels.namespace }} -n {{ . }}{{
              end }}{{ end }}
        # How many owners of Jobs each cause blocks. A warning counts per namespace, for its team, and a critical
        # cause or kube-scheduler once for the cluster.
        - record: cause:stalewatch_blocked_owners:count
          expr: |-
            count by (cluster, namespace, cause, severity) (label_replace(label_join(
              group by (cluster, namespace, owner_kind, owner_name, cause, severity) (
                owner:stalewatch_finding_since:min{reason!="LeaseNotRenewed", cause!=""}
                and on (cluster) cluster:stalewatch_installed:timestamp
                unless on (cluster, namespace, owner_kind, owner_name, check) owner:stalewatch_old_finding:group
              ),
              "scope", ",", "severity", "cause", "namespace"),
              "namespace", "", "scope", "critical,.*|[^,]*,scheduler default-scheduler,.*")
            )
        # The program behind the cause of each finding or lingering alert, so that no two alerts report the same
        # program.
        - record: cause:stalewatch_program:group
          expr: |-
            label_replace(label_replace(label_replace(label_replace(
              group by (cluster, cause) (owner:stalewatch_finding_since:min or ALERTS),
              "program", "$1", "cause", "scheduler (.+)"),
              "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
              "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
              "program", "kueue", "cause", "manager Kueue")
        # Fires if a quota, a webhook, a node, a scheduler or a stopped controller blocks Jobs. It stays silent if
        # the program behind the cause has first been reported for not answering, at least as severely.
        - alert: StalewatchJobsBlocked
          expr: |-
            max without (program) (
              cause:stalewatch_blocked_owners:count * on (cluster, cause) group_left (program) cause:stalewatch_program:group
              unless on (cluster, program, severity) (
                (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"}
                or label_replace(
                  min by (cluster, program) (ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"}),
                  "severity", "warning", "", ""))
                unless on (cluster, program)
                (cause:stalewatch_program:group and on (cluster, cause) ALERTS{alertname="StalewatchJobsBlocked", alertstate="firing"})
              )
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Jobs are blocked by {{ $labels.cause }}{{ with printf `time()
              * stalewatch_finding_info{cluster=%q, cause=%q, namespace=~%q}` (or $labels.cluster "") $labels.cause (or
              $labels.namespace ".*") | query }}{{ if not $labels.namespace }}, among them {{ sortByLabel "name" . |
              first | label "namespace" }}/{{ sortByLabel "name" . | first | label "name" }}{{ end }}: {{ sortByLabel
              "name" . | first | label "message" }}{{ with first . }} (as of {{ .Value | humanizeTimestamp | printf
              "%.16s" }} UTC){{ end }}{{ else }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp
              | printf "%.16s" }} UTC){{ end }}{{ end }}
            description: >-
              Affected Jobs and CronJobs: {{ $value }}. They raise no alerts of their own. Next: {{ range printf
              `topk(1, stalewatch_check_sidecar_info{cluster=%q} and on (job, instance)
              stalewatch_finding_info{cluster=%q, cause=%q, namespace=~%q})` (or $labels.cluster "") (or $labels.cluster
              "") $labels.cause (or $labels.namespace ".*") | query }}kubectl -n {{ .Labels.sidecar_namespace }} exec
              deploy/{{ .Labels.sidecar_name }} -c stalewatch -- stalewatch jobs{{ with $labels.namespace }} -n {{ .
              }}{{ end }} --sidecar {{ .Labels.sidecar_address }}{{ else }}stalewatch jobs{{ with $labels.namespace }}
              -n {{ . }}{{ end }}{{ end }}
        # Fires if no replica of a controller renews its lease. It also fires for a lease that expired before the
        # installation, because nothing works without a leader.
        - alert: StalewatchLeaderMissing
          expr: |-
            time() - min by (cluster, namespace, owner_name, severity) (
              owner:stalewatch_finding_since:min{reason="LeaseNotRenewed"}
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.namespace }}/{{ $labels.owner_name }} has no
              leader{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{
              end }}
            description: >-
              Its lease expired {{ $value | humanizeDuration }} ago. Its controllers do nothing until a replica acquires
              it.{{ if eq $labels.owner_name "kube-controller-manager" }}{{ range printf `count(group by (namespace,
              resource, name) (stalewatch_stuck_since_timestamp_seconds{cluster=%q, caused_by="stale-lock"}))` (or
              $labels.cluster "") | query }} Jobs and CronJobs that are waiting for a leader: {{ .Value }}.{{ end }}{{
              end }} Next: kubectl -n {{ $labels.namespace }} get pods
        # Fires if Jobs were stuck or had failed before Stalewatch was installed. They share one warning, so that an
        # installation causes no flood of alerts.
        - alert: StalewatchOldFindings
          expr: |-
            count by (cluster) (group without (check) (owner:stalewatch_old_finding:group))
          for: 5m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Jobs and CronJobs with problems from before Stalewatch was
              installed: {{ $value }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf
              "%.16s" }} UTC){{ end }}
            description: >-
              {{ with printf `count by (check) (owner:stalewatch_old_finding:group{cluster=%q})` (or $labels.cluster "")
              | query }}By check: {{ range $i, $_ := sortByLabel "check" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{
              .Value }} {{ .Labels.check }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}. {{ end }}They raise no
              alerts of their own. Next: {{ range printf `topk(1, stalewatch_check_sidecar_info{cluster=%q} and on (job,
              instance) stalewatch_finding_info{cluster=%q})` (or $labels.cluster "") (or $labels.cluster "") | query
              }}kubectl -n {{ .Labels.sidecar_namespace }} exec deploy/{{ .Labels.sidecar_name }} -c stalewatch --
              stalewatch jobs --sidecar {{ .Labels.sidecar_address }}{{ else }}stalewatch jobs{{ end }}
    - name: stalewatch.programs
      rules:
        # Internal. The program of each process: the name that it exports, or else its scrape job. The value is when
        # that was last seen. The name stays while the target is down, and otherwise for an hour.
        - record: instance:stalewatch_internal_program:timestamp
          expr: |-
            topk by (cluster, namespace, job, instance) (1, max by (cluster, namespace, job, instance, program) (
              (time() + 1) * group by (cluster, namespace, job, instance, program) (
                label_replace(stalewatch_program_info, "program", "$1", "exported_program", "(.+)")
              )
              or (time() + 1) * label_replace(group by (cluster, namespace, job, instance) (
                controller_runtime_max_concurrent_reconciles
                or controller_runtime_reconcile_total
                or leader_election_master_status
                or workqueue_depth
                or workqueue_adds_total
                or workqueue_work_duration_seconds_count
                or workqueue_longest_running_processor_seconds
                or controller_runtime_client_consistency_wait_duration_seconds_count
                or stale_sync_skips_total
                or stalewatch_own_cache_state
                or stalewatch_longest_stale_sync_wait_seconds
                or stalewatch_reconciles_total
                or stalewatch_list_failures_total
                or stalewatch_watch_restarts_total
                or stalewatch_relists_total
              ), "program", "$1", "job", "(.*)")
                unless on (cluster, namespace, job, instance) stalewatch_program_info
              or last_over_time(instance:stalewatch_internal_program:timestamp[1h]) > time() - 3900
              or last_over_time(instance:stalewatch_internal_program:timestamp[1h]) and on (cluster, namespace, job, instance) up == 0
            ))
        # Internal. In "target", the names that the sidecar may have for each program: its own, that of its job, its
        # lease, or with a lower rank one of its controllers. They stay while the program is down.
        - record: program:stalewatch_internal_alias:rank
          expr: |-
            max by (cluster, namespace, program, controller, target) (
              2 * group by (cluster, namespace, program, target) (
                label_replace(
                  instance:stalewatch_internal_program:timestamp{program=~"(.+)"} > time() - 300,
                  "target", "$1", "program", "(.+)")
                or label_replace(
                  instance:stalewatch_internal_program:timestamp{job=~"(?:.+/)?(.+?)(?:-metrics(?:-service)?)?"} > time() - 300,
                  "target", "$1", "job", "(?:.+/)?(.+?)(?:-metrics(?:-service)?)?")
                or label_replace(
                  instance:stalewatch_internal_program:timestamp{job=~"(.+)-controller-manager-metrics-service"} > time() - 300,
                  "target", "$1", "job", "(.+)-controller-manager-metrics-service")
                or label_replace(leader_election_master_status{name!=""}, "target", "Lease $1", "name", "(.+)")
                  * on (cluster, namespace, job, instance) group_left (program)
                  (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              )
              or group by (cluster, namespace, program, controller, target) (
                label_replace(
                  controller_runtime_max_concurrent_reconciles or label_replace(workqueue_depth, "controller", "$1", "name", "(.+)"),
                  "target", "$1", "controller", "(.+)")
                  * on (cluster, namespace, job, instance) group_left (program)
                  (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              )
              or last_over_time(program:stalewatch_internal_alias:rank[15m]) and on (cluster, namespace, program) program:stalewatch_internal_expected:group
            )
    - name: stalewatch.apiserver
      rules:
        # The types for which most consistent reads gave up on the watch cache after 3 s. It counts per replica of
        # the API server, because one can be stale while the others answer most reads.
        - record: resource:apiserver_late_reads:group
          expr: |-
            group by (cluster, resource) (
              (max by (cluster, instance, resource) (sum without (group, success, fallback) (
                increase(apiserver_watch_cache_consistent_read_total{fallback=~"true|skipped"}[2m])
                or 120 * rate(apiserver_watch_cache_consistent_read_total{fallback=~"true|skipped"}[5m]) and apiserver_watch_cache_consistent_read_total{fallback=~"true|skipped"}
              )) > 5)
              / max by (cluster, instance, resource) (sum without (group, success, fallback) (
                increase(apiserver_watch_cache_consistent_read_total[2m])
                or 120 * rate(apiserver_watch_cache_consistent_read_total[5m]) and apiserver_watch_cache_consistent_read_total
              ))
              > 0.5
            )
        # The types whose watch cache has failed a comparison with etcd. The counter appears with the value 1, which
        # is not an increase, so a new series counts too.
        - record: resource:apiserver_failed_checks:group
          expr: |-
            group by (cluster, resource) (
              increase(apiserver_storage_consistency_checks_total{status="failure"}[10m]) > 0
              or apiserver_storage_consistency_checks_total{status="failure"}
                unless last_over_time(apiserver_storage_consistency_checks_total[1h] offset 10m)
                and ignoring (status) apiserver_storage_consistency_checks_total offset 10m
            )
        # The types whose watch cache is stale, according to the sidecar or to the API server itself.
        - record: resource:apiserver_stale_cache:group
          expr: |-
            group by (cluster, resource, problem) (
              label_replace(
                stalewatch_cache_state{name="watch-cache", state="lagging"} == 1 or resource:apiserver_late_reads:group,
                "problem", "lags", "", "")
              or label_replace(resource:apiserver_failed_checks:group, "problem", "differs from etcd", "", "")
            )
        # Fires if the watch cache of the API server lags, or differs from etcd. That cache feeds all others, so
        # there is one alert for the cluster, whose value is the lag, or 1 if that is not known.
        - alert: StalewatchApiServerStale
          expr: |-
            max by (cluster) (
              stalewatch_cache_lag_lower_bound_seconds{name="watch-cache"} and on (cluster) resource:apiserver_stale_cache:group
              or resource:apiserver_stale_cache:group
            )
          for: 2m
          keep_firing_for: 20m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}The API server has a stale cache{{ with printf
              `max_over_time(resource:apiserver_stale_cache:group{cluster=%q}[2m])` (or $labels.cluster "") | query }}
              of {{ range $i, $_ := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource
              }}{{ if ne .Labels.problem "lags" }} ({{ .Labels.problem }}){{ end }}{{ else if eq $i 8 }} and more{{ end
              }}{{ end }}{{ end }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf
              "%.16s" }} UTC){{ end }}
            description: >-
              {{ if gt $value 1.0 }}Changes arrive at least {{ $value | humanizeDuration }} late. {{ end }}All
              controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch
              explain StalewatchApiServerStale
        # Fires if the sidecar gets no answers from the API server, or only server errors. One replica of the
        # sidecar that gets answers is enough to keep it silent.
        - alert: StalewatchApiServerUnreachable
          expr: |-
            min by (cluster) (stalewatch_api_server_unreachable_seconds) > 0
          for: 5m
          keep_firing_for: 10m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}The API server does not answer Stalewatch{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              Requests have failed for {{ $value | humanizeDuration }}. If the API server is down, no controller works
              and no Job starts. You get no alerts about Jobs or controllers until it answers. Next: kubectl get --raw
              '/readyz?verbose'
    - name: stalewatch.caches
      rules:
        # 1 while any cache of a target lags, and otherwise 0. The next rule counts how often that ends.
        - record: target:stalewatch_cache_lagging:max
          expr: |-
            max by (cluster, target) (stalewatch_cache_state{name!="watch-cache", state="lagging"})
        # A lag that has returned twice, so that pauses of up to 5 minutes do not restart "for" of the next alert.
        # Once that fires, it outlasts them by itself.
        - record: target:stalewatch_recurring_lag_seconds:max
          expr: |-
            max by (cluster, target) (floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m])))
            and on (cluster, target) max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1
            and on (cluster, target) resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 1
            unless on (cluster, target) ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}
        # Fires if the lag of a cache exceeds `--lag-budget`, all the time or again and again. It stays silent if
        # the program has first been reported for not answering, or for a late or stalled watch.
        - alert: StalewatchCacheLagging
          expr: |-
            max by (cluster, target) (
              floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m]))
                and ignoring (state) stalewatch_cache_state{name!="watch-cache", state="lagging"} == 1
              or target:stalewatch_recurring_lag_seconds:max
            )
            unless on (cluster, target) (
              (label_replace(
                ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity=~"warning|critical"},
                "target", "$1", "program", "(.+)")
              or (
                program:stalewatch_internal_alias:rank{target!=""}
                unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
                and on (cluster, namespace, program) (
                  ALERTS{alertname="StalewatchWatchStalled", alertstate="firing", severity="critical"}
                  or ALERTS{alertname="StalewatchWatchLagging", alertstate="firing", severity=~"warning|critical"}
                )
              ))
              unless on (cluster, target) ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}
            )
          for: 6m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ reReplaceAll "^self$" "Stalewatch" $labels.target }} has a
              stale cache{{ with printf `group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q,
              target=%q, state=~"lagging|stalled"}[5m]) == 1)` (or $labels.cluster "") $labels.target | query }} of {{
              range $i, $_ := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{
              else if eq $i 8 }} and more{{ end }}{{ end }}{{ end }}{{ range query "vector(time())" }} (as of {{ .Value
              | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              Changes arrive at least {{ $value | humanizeDuration }} late. Its controllers act on old objects, and may
              create a Job twice. Next: stalewatch explain StalewatchCacheLagging
        # A lag above the threshold of StalewatchCacheStalled, unless the API server itself is the cause.
        - record: target:stalewatch_high_lag_seconds:max
          expr: |-
            max by (cluster, target) (stalewatch_cache_lag_lower_bound_seconds > 300)
            unless on (cluster) stalewatch_cache_state{name="watch-cache", state="lagging"} == 1
        # The caches that the summary of the next alert names. With a high --lag-budget, the worst may still be
        # fresh.
        - record: cache:stalewatch_stalled:group
          expr: |-
            group by (cluster, target, resource) (
              max_over_time(stalewatch_cache_state{state=~"lagging|stalled|rewind"}[2m]) == 1
              or topk by (cluster, target) (1, stalewatch_cache_lag_lower_bound_seconds > 30)
            )
        # Fires if a cache receives no changes, lags by more than the threshold, or is from before a restore of
        # etcd. Its value is the lag, or -1 after a restore, and it stays silent if a critical alert has reported
        # the program first.
        - alert: StalewatchCacheStalled
          expr: |-
            max by (cluster, target) (
              target:stalewatch_high_lag_seconds:max
              or stalewatch_cache_lag_lower_bound_seconds and ignoring (state) stalewatch_cache_state{state="stalled"} == 1
              or -(stalewatch_cache_state{target!="self", state="rewind"} == 1)
            )
            unless on (cluster, target) (
              (label_replace(
                ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"},
                "target", "$1", "program", "(.+)")
              or (
                program:stalewatch_internal_alias:rank{target!=""}
                unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
                and on (cluster, namespace, program) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing", severity="critical"}
              ))
              unless on (cluster, target) ALERTS{alertname="StalewatchCacheStalled", alertstate="firing"}
            )
          for: 1m
          keep_firing_for: 15m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ reReplaceAll "^self$" "Stalewatch" $labels.target }} has a
              stalled cache{{ with printf `cache:stalewatch_stalled:group{cluster=%q, target=%q}` (or $labels.cluster
              "") $labels.target | query }} of {{ range $i, $_ := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i
              }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ end }}{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              It {{ if lt $value 0.0 }}predates a restore of etcd{{ else if $value }}has missed all changes for at least
              {{ $value | humanizeDuration }}{{ else }}has stopped moving{{ end }}. Controllers act on old objects,
              usually until a restart. Next: stalewatch explain StalewatchCacheStalled
        # Fires if a cache cannot complete its first list. It leaves the caches of Stalewatch itself to
        # StalewatchWatchFailing, and stays silent if StalewatchWatchStalled has fired first.
        - alert: StalewatchCacheNeverSynced
          expr: |-
            group by (cluster, target) (stalewatch_cache_state{target!="self", state="never_synced"} == 1)
            unless on (cluster, target) (
              (
                program:stalewatch_internal_alias:rank{target!=""}
                unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
                and on (cluster, namespace, program) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing", severity="critical"}
              )
              unless on (cluster, target) ALERTS{alertname="StalewatchCacheNeverSynced", alertstate="firing"}
            )
          for: 5m
          keep_firing_for: 10m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.target }} has never synced its cache{{ with printf
              `group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q, target=%q,
              state=~"never_synced"}[2m]) == 1)` (or $labels.cluster "") $labels.target | query }} of {{ range $i, $_ :=
              sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8
              }} and more{{ end }}{{ end }}{{ end }}{{ range query "vector(time())" }} (as of {{ .Value |
              humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor"
        # Fires if more lists or watches of a cache fail in 10 minutes than the threshold. It waits for longer than
        # that range, so that one restart of the API server raises no alert, and does not repeat a reason that has
        # paged.
        - alert: StalewatchWatchFailing
          expr: |-
            max by (cluster, namespace, job, program) (
              (
                sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > 5
                or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > 5
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            unless on (cluster) ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
            unless on (cluster, namespace, program) ALERTS{alertname="StalewatchControllerDown", severity="critical"}
            unless on (cluster, namespace, program) (
              last_over_time(ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}[10m])
              and on (cluster, namespace, program) (instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) last_over_time(stalewatch_own_cache_stale_info[10m]))
            )
          for: 15m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} cannot list or watch its resources{{ range query "vector(time())" }} (as of {{ .Value |
              humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              {{ $value | printf "%.0f" }} requests of one cache have failed in 10 minutes. The cache is stale or empty.
              Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.
        # Fires if a watch that looked healthy has missed changes. Only a relist for verification counts, because
        # any other follows a known gap, and it does not repeat a reason that has paged.
        - alert: StalewatchEventsLost
          expr: |-
            sum by (cluster, namespace, job, program) (
              max by (cluster, namespace, job, instance, group, version, resource, change) (
                increase(stalewatch_missed_watch_events_total[1h]) > 0
                and ignoring (change, reason) increase(stalewatch_relists_total{reason="verification"}[1h]) > 0
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            unless on (cluster, namespace, program) (
              last_over_time(ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}[1h])
              and on (cluster, namespace, program) (instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) last_over_time(stalewatch_own_cache_stale_info[1h]))
            )
          for: 1m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Watches of {{ $labels.program }}{{ with $labels.namespace }}
              in {{ . }}{{ end }} have lost events{{ range query "vector(time())" }} (as of {{ .Value |
              humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              A relist found {{ $value | printf "%.0f" }} changes that an open watch had not delivered. The cache is
              correct again. Other controllers may have lost events too, without noticing. Next: Check the API server,
              and each proxy before it.
    - name: stalewatch.answers
      rules:
        # Since when each controller has not answered, unless that is the effect of another finding.
        - record: controller:stalewatch_no_answer_since:min
          expr: |-
            min by (cluster, program, controller, severity) (
              stalewatch_controller_finding_since_timestamp_seconds{check="no-answer", caused_by="", severity!="info"}
            )
        # The same for each program. A critical alert stays critical while several objects wait, because a new
        # sidecar has less evidence and a backlog takes time.
        - record: program:stalewatch_no_answer_since:min
          expr: |-
            min by (cluster, program, severity) (
              label_replace(
                min by (cluster, program) (
                  (controller:stalewatch_no_answer_since:min unless on (cluster, controller) stalewatch_controller_waiting_objects == 1)
                  and on (cluster, program) ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing", severity="critical"}
                ),
                "severity", "critical", "", "")
              or controller:stalewatch_no_answer_since:min
            )
        # Internal. The severities of the other alerts for a program or one of its controllers, by the sidecar's
        # name for it.
        - record: target:stalewatch_internal_other_alerts:group
          expr: |-
            group by (cluster, program, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(
              group by (cluster, target, cause, severity) (ALERTS{alertname=~"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled", alertstate="firing"})
              or label_replace(
                group by (cluster, target) (
                  program:stalewatch_internal_alias:rank{target!=""}
                  unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
                  and (
                    program:stalewatch_internal_alias:rank and on (cluster, namespace, program) ALERTS{alertname=~"StalewatchControllerDown|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging", alertstate="firing", severity="critical"}
                    or program:stalewatch_internal_alias:rank == 2 and on (cluster, namespace, program) ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining", alertstate="firing", severity="critical"}
                    or program:stalewatch_internal_alias:rank and on (cluster, namespace, program, controller) ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining", alertstate="firing", severity="critical"}
                  )
                ),
                "severity", "critical", "", "")
              or label_replace(
                group by (cluster, target) (
                  program:stalewatch_internal_alias:rank{target!=""}
                  unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
                  and (
                    program:stalewatch_internal_alias:rank and on (cluster, namespace, program) ALERTS{alertname=~"StalewatchControllerDown|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging", alertstate="firing", severity="warning"}
                    or program:stalewatch_internal_alias:rank == 2 and on (cluster, namespace, program) ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining", alertstate="firing", severity="warning"}
                    or program:stalewatch_internal_alias:rank and on (cluster, namespace, program, controller) ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining", alertstate="firing", severity="warning"}
                  )
                ),
                "severity", "warning", "", ""),
              "program", "$1", "target", "(.+)"),
              "program", "$1", "cause", "scheduler (.+)"),
              "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
              "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
              "program", "kueue", "cause", "manager Kueue")
            )
        # Fires if a controller has no leader or no ready pod, or objects wait for it. It stays silent if an alert
        # of at least the same severity has reported the program first.
        - alert: StalewatchControllerNotAnswering
          expr: |-
            time() - min by (cluster, program, severity) (
              (
                program:stalewatch_no_answer_since:min{severity="critical"}
                or program:stalewatch_no_answer_since:min unless on (cluster, program) program:stalewatch_no_answer_since:min{severity="critical"}
              )
              unless on (cluster, program, severity) (
                (target:stalewatch_internal_other_alerts:group or label_replace(
                  min by (cluster, program) (target:stalewatch_internal_other_alerts:group{severity="critical"}),
                  "severity", "warning", "", ""))
                unless on (cluster, program, severity) ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"}
              )
            )
          for: 1m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }} does not answer{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              {{ with printf `group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q,
              check="no-answer"})` (or $labels.cluster "") (or $labels.program "") | query }}{{ range $i, $_ :=
              sortByLabel "controller" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.controller }}: {{
              .Labels.message }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}. {{ end }}This has lasted for {{ $value
              | humanizeDuration }} or more. Next: {{ range printf `topk(1, stalewatch_check_sidecar_info{cluster=%q}
              and on (job, instance) stalewatch_controller_finding_since_timestamp_seconds{cluster=%q, program=%q})` (or
              $labels.cluster "") (or $labels.cluster "") (or $labels.program "") | query }}kubectl -n {{
              .Labels.sidecar_namespace }} exec deploy/{{ .Labels.sidecar_name }} -c stalewatch -- stalewatch
              controllers{{ if match "^[0-9A-Za-z][-./:\\w]*$" $labels.program }} {{ $labels.program }}{{ end }}
              --sidecar {{ .Labels.sidecar_address }}{{ else }}stalewatch controllers{{ if match
              "^[0-9A-Za-z][-./:\\w]*$" $labels.program }} {{ $labels.program }}{{ end }}{{ end }}
        # Fires if an object is rewritten every second or more often. There is one alert for each program, because a
        # loop often affects many objects.
        - alert: StalewatchWriteLoop
          expr: |-
            time() - min by (cluster, program) (
              stalewatch_controller_finding_since_timestamp_seconds{check="write-loop", severity!="info"}
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}An object of {{ $labels.program }} is rewritten in a loop{{
              range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              {{ with printf `group by (controller, message) (stalewatch_controller_finding_info{cluster=%q, program=%q,
              check="write-loop"})` (or $labels.cluster "") (or $labels.program "") | query }}{{ range $i, $_ :=
              sortByLabel "controller" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.controller }}: {{
              .Labels.message }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}. {{ end }}This began {{ $value |
              humanizeDuration }} ago. Each write loads etcd and its watchers. Next: {{ range printf `topk(1,
              stalewatch_check_sidecar_info{cluster=%q} and on (job, instance)
              stalewatch_controller_finding_since_timestamp_seconds{cluster=%q, program=%q})` (or $labels.cluster "")
              (or $labels.cluster "") (or $labels.program "") | query }}kubectl -n {{ .Labels.sidecar_namespace }} exec
              deploy/{{ .Labels.sidecar_name }} -c stalewatch -- stalewatch controllers{{ if match
              "^[0-9A-Za-z][-./:\\w]*$" $labels.program }} {{ $labels.program }}{{ end }} --sidecar {{
              .Labels.sidecar_address }}{{ else }}stalewatch controllers{{ if match "^[0-9A-Za-z][-./:\\w]*$"
              $labels.program }} {{ $labels.program }}{{ end }}{{ end }}
    - name: stalewatch.availability
      rules:
        # Internal. The alerts that name a cause, for each program or controller. One of the sidecar counts only if
        # its name fits exactly one program of the cluster. The first alert keeps the others silent, unless they are
        # more severe.
        - record: program:stalewatch_internal_alerts:group
          expr: |-
            group by (cluster, namespace, program, controller, alertname, alertstate, severity) (
              ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors", severity!="info"}
              or group by (cluster, namespace, program, alertname, alertstate, severity) (
                ALERTS{alertname=~"StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging", severity!="info"}
              )
              or group by (cluster, target, alertname, alertstate, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
                ALERTS{alertname=~"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled|StalewatchCacheNeverSynced|StalewatchControllerNotAnswering", severity!="info"},
                "program", "$1", "target", "(.+)"),
                "program", "$1", "cause", "scheduler (.+)"),
                "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
                "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
                "program", "kueue", "cause", "manager Kueue"),
                "target", "$1", "program", "(.+)")
              ) * on (cluster, target) group_left (namespace, program, controller) topk by (cluster, target) (1,
                program:stalewatch_internal_alias:rank{target!=""}
                unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
              )
              or group by (cluster, namespace, program) (instance:stalewatch_internal_program:timestamp) * on (cluster) group_left (alertname, alertstate, severity) group by (cluster, alertname, alertstate, severity) (
                ALERTS{alertname="StalewatchApiServerStale", alertstate="firing", severity="critical"}
              )
            )
        # Internal. The programs that should run. One stays while it has a target, while its whole job is down, or
        # while a new target that has never answered may be its pod. One that pushes its metrics stays for 60
        # minutes.
        - record: program:stalewatch_internal_expected:group
          expr: |-
            group by (cluster, namespace, job, program) (
              group by (cluster, namespace, job, instance) (
                stalewatch_program_info
                or controller_runtime_max_concurrent_reconciles
                  unless on (cluster, job, instance) stalewatch_check_threshold_seconds
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              or last_over_time(program:stalewatch_internal_expected:group[1d])
                and on (cluster, namespace, job, program) (instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) up)
              or last_over_time(program:stalewatch_internal_expected:group[1d])
                and on (cluster, namespace, job) max by (cluster, namespace, job) (up) == 0
                unless on (cluster, namespace, job) (instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) up)
              or last_over_time(program:stalewatch_internal_expected:group[15m])
                and on (cluster, namespace, job) (up == 0 unless on (cluster, namespace, job, instance) instance:stalewatch_internal_program:timestamp unless up offset 1h)
                unless on (cluster, namespace, job, program) label_replace(group by (cluster, namespace, job) (stalewatch_program_info), "program", "$1", "job", "(.*)")
              or ALERTS{alertname="StalewatchControllerDown", alertstate="firing"}
                and on (cluster, namespace, job) (up == 0 unless on (cluster, namespace, job, instance) instance:stalewatch_internal_program:timestamp)
              or group by (cluster, namespace, job, instance) (
                last_over_time(stalewatch_program_info[60m])
                or last_over_time(controller_runtime_max_concurrent_reconciles[60m])
                  unless on (cluster, job, instance) last_over_time(stalewatch_check_threshold_seconds[60m])
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
                unless on (cluster, namespace, job) last_over_time(up[65m])
                unless on (cluster, namespace, job, program) (
                  label_replace(group by (cluster, namespace, job) (stalewatch_program_info), "program", "$1", "job", "(.*)")
                  unless on (cluster, namespace, job, program) last_over_time(stalewatch_program_info[60m])
                )
            )
        # Internal. The processes of those programs whose metrics arrive.
        - record: instance:stalewatch_internal_live:group
          expr: |-
            (group by (cluster, namespace, job, instance, program) (
              label_replace(stalewatch_program_info, "program", "$1", "exported_program", "(.+)")
            )
            or label_replace(group by (cluster, namespace, job, instance) (
              (up == 1 or controller_runtime_max_concurrent_reconciles or leader_election_master_status)
              unless on (cluster, namespace, job, instance) stalewatch_program_info
            ), "program", "$1", "job", "(.*)"))
            and on (cluster, namespace, job) instance:stalewatch_internal_program:timestamp
        # Internal. The processes that have restarted twice in 20 minutes, last within 5. Without a start time, each
        # series of failed scrapes counts as a restart.
        - record: instance:stalewatch_internal_crash_loop:group
          expr: |-
            group by (cluster, namespace, job, instance) (
              changes(process_start_time_seconds[20m]) > 1 and timestamp(process_start_time_seconds) - process_start_time_seconds < 300
              or resets(up[20m]) > 1 and min_over_time(up[5m]) == 0
                unless on (cluster, namespace, job, instance) process_start_time_seconds
            )
              * on (cluster, namespace, job, instance) group_left (program)
              (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
        # Fires if each replica of a program is down, in a crash loop, or not the leader. Its value is the number of
        # live replicas, or -1 in a crash loop, and it stays silent if even a warning has named the cause first.
        - alert: StalewatchControllerDown
          expr: |-
            (
              -group by (cluster, namespace, job, program) (instance:stalewatch_internal_crash_loop:group)
              or count by (cluster, namespace, job, program) (instance:stalewatch_internal_live:group)
              or 0 * group by (cluster, namespace, job, program) (program:stalewatch_internal_expected:group)
            )
            and on (cluster, namespace, job, program) (program:stalewatch_internal_expected:group)
            unless on (cluster, namespace, job, program) (
              (
                instance:stalewatch_internal_live:group and on (cluster, namespace, job, instance) leader_election_master_status == 1
                or instance:stalewatch_internal_live:group unless on (cluster, namespace, job, program)
                  (instance:stalewatch_internal_live:group and on (cluster, namespace, job, instance) last_over_time(leader_election_master_status[5m]))
              )
              unless on (cluster, namespace, job, instance) instance:stalewatch_internal_crash_loop:group
            )
            unless on (cluster, namespace, job, program) (
              instance:stalewatch_internal_live:group and on (cluster, namespace, job, instance) (
                leader_election_master_status and on (cluster, namespace, job, name)
                  (leader_election_master_status == 1 unless on (cluster, namespace, job, instance) instance:stalewatch_internal_crash_loop:group)
              )
            )
            unless on (cluster, namespace, program) (
              (
                program:stalewatch_internal_alerts:group{alertstate="firing", alertname!~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchApiServerStale"}
                or program:stalewatch_internal_expected:group and on (cluster) ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing", severity="critical"}
                or program:stalewatch_internal_alias:rank and on (cluster, namespace, target) label_replace(
                  ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"},
                  "target", "Lease $1", "owner_name", "(.+)")
                or program:stalewatch_internal_alias:rank and on (cluster, target) label_replace(
                  ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing", namespace="kube-system"},
                  "target", "Lease $1", "owner_name", "(.+)")
                or program:stalewatch_internal_alias:rank{namespace=""} and on (cluster, target) label_replace(
                  ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"},
                  "target", "Lease $1", "owner_name", "(.+)")
              )
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchControllerDown", alertstate="firing"}
            )
          for: 10m
          keep_firing_for: 10m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} {{ if gt $value 0.0 }}has no leader{{ else if lt $value 0.0 }}keeps crashing{{ else }}is
              down{{ end }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }}
              UTC){{ end }}
            description: >-
              {{ if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ else if lt $value 0.0 }}No
              replica stays up. Read why with kubectl logs --previous.{{ else }}Prometheus gets metrics from none of its
              replicas.{{ end }} Changes to its objects have no effect until one works again. Next: kubectl get pods {{
              with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}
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
        # Internal. The objects that wait for each controller, except in a standby, which may fill its queue and not
        # drain it. Without metrics of its lease, a standby is a replica that has finished nothing while another
        # has.
        - record: controller:stalewatch_internal_queue_depth:sum
          expr: |-
            sum by (cluster, namespace, job, program, controller) (max by (cluster, namespace, job, instance, program, controller) (
              sum without (priority) (label_replace(workqueue_depth, "controller", "$1", "name", "(.+)"))
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              unless on (cluster, namespace, job, instance) max by (cluster, namespace, job, instance) (leader_election_master_status) == 0
              unless on (cluster, namespace, job, instance, name) (
                (queue:workqueue_finished:total == 0)
                  * on (cluster, namespace, job, instance) group_left (program)
                  (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
                and on (cluster, namespace, program, name) (queue:workqueue_finished:total > 0)
                  * on (cluster, namespace, job, instance) group_left (program)
                  (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              )
            ))
        # Fires if objects wait, and no reconcile has finished for 10 minutes. A queue of client-go counts only once
        # it has finished something, because some never get a worker.
        - alert: StalewatchControllerStopped
          expr: |-
            controller:stalewatch_internal_queue_depth:sum > 0
            and max by (cluster, namespace, job, program, controller) (
              (
                increase(controller_runtime_reconcile_total[10m])
                or label_replace(increase(queue:workqueue_finished:total[10m]) and queue:workqueue_finished:total > 0, "controller", "$1", "name", "(.+)")
                  unless on (cluster, namespace, job, instance, controller) controller_runtime_reconcile_total
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) == 0
            unless on (cluster, namespace, program, controller) (
              program:stalewatch_internal_alerts:group{alertstate="firing", severity="critical"}
              unless on (cluster, namespace, program, controller) ALERTS{alertname="StalewatchControllerStopped", alertstate="firing"}
            )
            unless on (cluster, namespace, program) (
              (program:stalewatch_internal_alerts:group{alertstate="firing", severity="critical", controller=""}
              or ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"})
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchControllerStopped", alertstate="firing"}
            )
          for: 10m
          keep_firing_for: 10m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
              $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
              $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} has stopped working{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              {{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes. Next:
              Save its log, and restart the process.
        # Internal. Signs of a broken watch that need no reason from the library: how long a write has been missing,
        # or 1 if three watches have fallen silent, unless relists have already reported that as lost events.
        - record: cache:stalewatch_internal_watch_symptoms:max
          expr: |-
            max by (cluster, namespace, job, instance, group, resource) (
              stalewatch_longest_stale_sync_wait_seconds > 300
              or stalewatch_cache_missing_write_seconds > 300 and ignoring (state) stalewatch_own_cache_state{state="stalled"} == 1
              or group by (cluster, namespace, job, instance, group, resource) (stalewatch_longest_stale_sync_wait_seconds)
                and on (cluster, job, instance, group, resource) increase(stalewatch_watch_restarts_total{purpose="cache", reason="idle_timeout"}[15m]) > 2.5
                unless on (cluster, namespace, job, instance) (instance:stalewatch_internal_program:timestamp and on (cluster, namespace, program) (
                  ALERTS{alertname="StalewatchEventsLost", alertstate="firing"}
                  unless on (cluster, namespace, program) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
                ))
            )
        # Internal. The cache that the texts of the next alert name, with its latest reason. As a label of the
        # alert, a new reason would page again.
        - record: program:stalewatch_internal_named_cache:rank
          expr: |-
            topk by (cluster, namespace, program) (1, max by (cluster, namespace, job, program, resource, state, reason) (
              (
                4 * stalewatch_own_cache_stale_info{state!="lagging"}
                or 3 * last_over_time(stalewatch_own_cache_stale_info{state!="lagging"}[2m])
                or 2 * (max_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[2m]) == 1)
                or 1 - 1 / max_over_time(cache:stalewatch_internal_watch_symptoms:max[2m])
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ))
        # Fires if a program reports a cache as stalled or never synced, or has waited for its own write for longer
        # than the threshold. A state without a reason, or with one that often ends by itself, must have lasted for
        # minutes, and a raised threshold excuses a missing write up to that age.
        - alert: StalewatchWatchStalled
          expr: |-
            max by (cluster, namespace, job, program) (
              (
                (
                  stalewatch_own_cache_stale_info{state!="lagging"}
                    and (last_over_time(stalewatch_own_cache_stale_info[57s]) or count_over_time(stalewatch_own_cache_stale_info[5m]) > 1)
                    unless (
                      stalewatch_own_cache_stale_info{reason="silent"}
                      and on (cluster, namespace, job, instance, group, resource) stalewatch_cache_missing_write_seconds > 0
                      and on () vector(300) > 300
                    )
                  or cache:stalewatch_internal_watch_symptoms:max
                ) unless on (cluster, namespace, job, instance, group, resource)
                  last_over_time(stalewatch_own_cache_stale_info{reason=~"unreachable|server_error|listing"}[2m])
                or stalewatch_own_cache_state{state="stalled"} == 1
                  and min_over_time(stalewatch_own_cache_state{state="stalled"}[510s]) == 1
                  and last_over_time(stalewatch_own_cache_state{state="stalled"}[15m] offset 4m)
                  unless ignoring (state) stalewatch_cache_missing_write_seconds > 300 <= 300
                or stalewatch_own_cache_state{state="never_synced"} == 1
                  and stalewatch_own_cache_state{state="never_synced"} offset 4m == 1
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            unless on (cluster, namespace, program) (
              (program:stalewatch_internal_alerts:group{alertstate="firing", severity="critical"}
              or ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"}
              or instance:stalewatch_internal_program:timestamp and on (cluster) ALERTS{alertname="StalewatchApiServerStale", severity="critical"})
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
            )
          for: 1m
          keep_firing_for: 10m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} has {{ range printf `program:stalewatch_internal_named_cache:rank{cluster=%q, namespace=%q,
              program=%q}` (or $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}{{ if eq
              (or .Labels.state "") "never_synced" }}never synced its cache{{ else }}a stalled watch{{ end }}{{ with
              .Labels.resource }} of {{ . }}{{ end }}{{ with .Labels.reason }}: {{ . }}{{ end }}{{ else }}a stalled
              watch{{ end }}{{ range query "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }}
              UTC){{ end }}
            description: >-
              {{ $reason := "" }}{{ $type := "" }}{{ range printf
              `program:stalewatch_internal_named_cache:rank{cluster=%q, namespace=%q, program=%q}` (or $labels.cluster
              "") (or $labels.namespace "") (or $labels.program "") | query }}{{ $reason = or .Labels.reason "" }}{{
              $type = .Labels.resource }}{{ end }}{{ if gt $value 1.0 }}A write of the controller has not reached its
              cache for {{ $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ else
              }}The controller sees changes minutes late, or never.{{ end }} Next: {{ if eq $reason "forbidden" }}It
              lacks a permission. Grant list and watch to its ServiceAccount.{{ else if eq $reason "unauthorized" }}Its
              token is rejected. Check that its ServiceAccount exists, then replace the pod.{{ else if eq $reason
              "not_served" }}The type is not served. Install the CRD, or serve this version again.{{ else if eq $reason
              "undecodable" }}It cannot decode an object. Find the error in its log, and correct that object.{{ else if
              eq $reason "conversion" }}Objects cannot be converted. Repair the conversion webhook of the type.{{ else
              if eq $reason "throttled" }}Its requests get status 429. Raise the limit of its priority level, or of the
              proxy.{{ else if eq $reason "server_error" }}Its requests fail. Find the error in its log, and check the
              API server.{{ else if eq $reason "unreachable" }}Its requests get no response. Check the API server, DNS
              and NetworkPolicies.{{ else if eq $reason "silent" }}Its watches deliver nothing. Restart it, unless the
              API server's own cache is stuck. To tell, run kubectl get {{ $type }} -A --watch and change an object. If
              kubectl misses the change too, restart the API server instead.{{ else if eq $reason "rewound" }}The cache
              predates a restore of etcd. Restart the process.{{ else if eq $reason "stopped" }}Its informer has
              stopped. Save its log, and restart the process.{{ else if eq $reason "listing" }}The first list does not
              end. Check the number of objects, its CPU and the API server.{{ else }}Read its log. If lists or watches
              fail, fix that error. Otherwise restart the process.{{ end }}
        # Fires if one reconcile has run for longer than the threshold. It waits for longer than the last worker
        # needs to raise StalewatchControllerStopped.
        - alert: StalewatchWorkerHung
          expr: |-
            max by (cluster, namespace, job, program, controller) (
              label_replace(workqueue_longest_running_processor_seconds > 900, "controller", "$1", "name", "(.+)")
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            unless on (cluster, namespace, program, controller) (
              program:stalewatch_internal_alerts:group{alertstate="firing"}
              unless on (cluster, namespace, program, controller) ALERTS{alertname="StalewatchWorkerHung", alertstate="firing"}
            )
            unless on (cluster, namespace, program) (
              (program:stalewatch_internal_alerts:group{alertstate="firing", controller=""}
              or ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"})
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchWorkerHung", alertstate="firing"}
            )
          for: 10m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
              $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
              $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} has a hung worker{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the
              controller stops when all workers hang. Next: Find the unfinished reconcile in its log, then restart the
              process.
        # Internal. The programs whose workers spend much of their time in the client's rate limiter, where more
        # workers would only wait. The next alert then names that as the cause.
        - record: program:stalewatch_internal_throttled:ratio2h
          expr: |-
            sum by (cluster, namespace, job, program) (
              increase(rest_client_rate_limiter_duration_seconds_sum[2h])
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            / (sum by (cluster, namespace, job, program) (
              increase(workqueue_work_duration_seconds_sum[2h])
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) > 0)
            >= 0.2
        # Fires if more objects than the threshold were waiting in over half of the last 2 hours. The minutes that
        # another alert covers do not count, so that this one does not follow when that one ends.
        - alert: StalewatchQueueNotDraining
          expr: |-
            count_over_time((
              controller:stalewatch_internal_queue_depth:sum > 20
              unless on (cluster, namespace, program, controller) (
                program:stalewatch_internal_alerts:group{alertstate="firing"}
                unless on (cluster, namespace, program, controller) ALERTS{alertname="StalewatchQueueNotDraining", alertstate="firing"}
              )
              unless on (cluster, namespace, program) (
                (program:stalewatch_internal_alerts:group{alertstate="firing", controller=""}
                or ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"})
                unless on (cluster, namespace, program) ALERTS{alertname="StalewatchQueueNotDraining", alertstate="firing"}
              )
            )[2h:1m]) / 120 > 0.5
          for: 5m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }} of {{ $labels.program
              }}{{ with $labels.namespace }} in {{ . }}{{ end }} cannot drain its queue{{ range query "vector(time())"
              }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes are late. {{ if
              printf `program:stalewatch_internal_throttled:ratio2h{cluster=%q, namespace=%q, program=%q}` (or
              $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}The program is throttled:
              raise its client's rate limit.{{ else }}The sync period is too short, workers are too few, or requests are
              slow.{{ end }} Next: Find the limit in the dashboard Sync period, or in workqueue_work_duration_seconds.
        # Internal. The failed reconciles of each controller, without conflicts that a retry resolves. If the
        # program does not count those, all conflicts of its process are subtracted.
        - record: controller:stalewatch_internal_errors:increase15m
          expr: |-
            sum by (cluster, namespace, job, program, controller) (
              clamp_min(
                max by (cluster, namespace, job, instance, controller) (
                  sum without (result) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))
                  or sum without (result) (increase(controller_runtime_reconcile_total{result="error"}[15m]))
                ) - max by (cluster, namespace, job, instance, controller) (increase(stalewatch_reconcile_conflicts_total[15m]))
                or max by (cluster, namespace, job, instance, controller) (
                  sum without (result) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))
                  or sum without (result) (increase(controller_runtime_reconcile_total{result="error"}[15m]))
                ) - on (cluster, namespace, job, instance) group_left () max by (cluster, namespace, job, instance) (
                  sum without (method, host) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m]))
                )
                or max by (cluster, namespace, job, instance, controller) (
                  sum without (result) (increase(stalewatch_reconciles_total{result=~"error|terminal_error"}[15m]))
                  or sum without (result) (increase(controller_runtime_reconcile_total{result="error"}[15m]))
                ),
                0
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
        # Internal. All reconciles of each controller.
        - record: controller:stalewatch_internal_reconciles:increase15m
          expr: |-
            sum by (cluster, namespace, job, program, controller) (
              max by (cluster, namespace, job, instance, controller) (
                sum without (result) (increase(stalewatch_reconciles_total[15m]))
                or sum without (result) (increase(controller_runtime_reconcile_total[15m]))
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
        # Fires if a larger share of reconciles than the threshold fails, not counting conflicts that a retry
        # resolves, or none succeeds. An object is retried as rarely as every 1000 s, so the second part reads 18
        # minutes.
        - alert: StalewatchReconcileErrors
          expr: |-
            (
              (controller:stalewatch_internal_errors:increase15m > 5)
                / controller:stalewatch_internal_reconciles:increase15m > 0.1
              or group by (cluster, namespace, job, program, controller) (
                (increase(controller_runtime_reconcile_total{result="error"}[18m]) > 0)
                  * on (cluster, namespace, job, instance) group_left (program)
                  (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              )
              unless group by (cluster, namespace, job, program, controller) (
                (increase(controller_runtime_reconcile_total{result!="error"}[18m]) > 0)
                  * on (cluster, namespace, job, instance) group_left (program)
                  (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              )
            )
            unless on (cluster, namespace, program, controller) (
              program:stalewatch_internal_alerts:group{alertstate="firing"}
              unless on (cluster, namespace, program, controller) ALERTS{alertname="StalewatchReconcileErrors", alertstate="firing"}
            )
            unless on (cluster, namespace, program) (
              (program:stalewatch_internal_alerts:group{alertstate="firing", controller=""}
              or ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"})
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchReconcileErrors", alertstate="firing"}
            )
          for: 20m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
              $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
              $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} keeps failing{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              {{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect
              until a retry succeeds. Next: Find the error in its log.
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
        # Internal. The reconciles of each controller, skipped or not. Both counters are recorded, so their ratio
        # does not depend on the scrape interval.
        - record: controller:stalewatch_internal_attempts:total
          expr: |-
            label_replace(workqueue_adds_total, "controller", "$1", "name", "(.+)")
            or sum without (result) (controller_runtime_reconcile_total)
              unless on (cluster, namespace, job, instance, controller) label_replace(workqueue_adds_total, "controller", "$1", "name", "(.+)")
        # Internal. The share of skipped reconciles in three ranges. The shortest starts "for" while the next still
        # fills. Up to 10 skips in 15 minutes say nothing about a share.
        - record: controller:stalewatch_internal_skipped:ratio
          expr: |-
            (sum by (cluster, namespace, job, program, controller, range) (
              max by (cluster, namespace, job, instance, group, resource, controller, range) (
                label_replace(deriv(controller:stale_sync_skips:total[90s]) > 0 or rate(controller:stale_sync_skips:total[90s]), "range", "90s", "", "")
                or label_replace(rate(controller:stale_sync_skips:total[3m]), "range", "3m", "", "")
                or label_replace(rate(controller:stale_sync_skips:total[15m]), "range", "15m", "", "")
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) > 0)
            / (sum by (cluster, namespace, job, program, controller, range) (
              max by (cluster, namespace, job, instance, group, resource, controller, range) (
                label_replace(deriv(controller:stalewatch_internal_attempts:total[90s]) > 0 or rate(controller:stalewatch_internal_attempts:total[90s]), "range", "90s", "", "")
                or label_replace(rate(controller:stalewatch_internal_attempts:total[3m]), "range", "3m", "", "")
                or label_replace(rate(controller:stalewatch_internal_attempts:total[15m]), "range", "15m", "", "")
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) > 0)
            unless sum by (cluster, namespace, job, program, controller, range) (
              max by (cluster, namespace, job, instance, group, resource, controller, range) (
                label_replace(increase(controller:stale_sync_skips:total[15m]), "range", "15m", "", "")
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) <= 10
        # Internal. How late a controller's writes reach a cache for which it skips, or else how long it waits. It
        # is 0 if the sidecar finds the program's caches fresh, and absent if nothing measures them.
        - record: controller:stalewatch_internal_write_delay_seconds:max
          expr: |-
            max by (cluster, namespace, job, program, controller) (
              (
                ((
                  increase(stale_sync_wait_seconds_sum[3m]) / (increase(stale_sync_wait_seconds_count[3m]) > 0)
                    > max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
                  or max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
                )
                  unless on (cluster, job, instance) last_over_time(stalewatch_cache_late_write_seconds{name!~"client-node-.*"}[5m])
                  unless on (cluster, job, instance) last_over_time(stalewatch_cache_scope_info{name!~"client-node-.*"}[5m]))
                or 0 * (increase(controller:stale_sync_skips:total[3m]) > 0)
                  + on (cluster, namespace, job, instance, group, resource) group_left ()
                  max by (cluster, namespace, job, instance, group, resource) (max_over_time(stalewatch_cache_late_write_seconds[3m]))
                or 0 * stalewatch_longest_stale_sync_wait_seconds
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            or 0 * group by (cluster, namespace, job, program, controller) (
              controller:stale_sync_skips:total
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            and on (cluster, namespace, program) max by (cluster, namespace, program, resource) (
              max by (cluster, target, resource) (
                max_over_time(stalewatch_cache_state{state="fresh"}[5m])
                or label_replace(
                  max by (cluster, name, resource) (max_over_time(stalewatch_cache_state{state="fresh"}[5m])),
                  "target", "$1", "name", "(.+)")
              ) * on (cluster, target) group_left (namespace, program) group by (cluster, namespace, program, target) (
                program:stalewatch_internal_alias:rank{target!=""}
                unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
              )
            ) == 1
            unless on (cluster, namespace, job, program, controller) (group by (cluster, namespace, job, program, controller, resource) (
              controller:stale_sync_skips:total
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            and on (cluster, namespace, program, resource) max by (cluster, namespace, program, resource) (
              max by (cluster, target, resource) (
                max_over_time(stalewatch_cache_state{state="fresh"}[5m])
                or label_replace(
                  max by (cluster, name, resource) (max_over_time(stalewatch_cache_state{state="fresh"}[5m])),
                  "target", "$1", "name", "(.+)")
              ) * on (cluster, target) group_left (namespace, program) group by (cluster, namespace, program, target) (
                program:stalewatch_internal_alias:rank{target!=""}
                unless on (cluster, target) count by (cluster, target) (group by (cluster, namespace, program, target) (program:stalewatch_internal_alias:rank)) > 1
              )
            ) == 0)
        # Internal. The mean wait of the reads of controller-runtime for its cache, if they have waited for 30 s in
        # 3 minutes. With a native histogram, it is the median.
        - record: program:stalewatch_internal_read_wait_seconds:usual3m
          expr: |-
            (sum by (cluster, namespace, job, program) (
              max by (cluster, namespace, job, instance, operation, result) (
                increase(controller_runtime_client_consistency_wait_duration_seconds_sum[3m])
                or 180 * rate(controller_runtime_client_consistency_wait_duration_seconds_sum[5m]) and controller_runtime_client_consistency_wait_duration_seconds_sum
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) > 30)
            / (sum by (cluster, namespace, job, program) (
              max by (cluster, namespace, job, instance, operation, result) (
                increase(controller_runtime_client_consistency_wait_duration_seconds_count[3m])
                or 180 * rate(controller_runtime_client_consistency_wait_duration_seconds_count[5m]) and controller_runtime_client_consistency_wait_duration_seconds_count
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) > 0)
            or (max by (cluster, namespace, job, program) (
              histogram_quantile(0.5, sum by (cluster, namespace, job, instance) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m])))
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              and on (cluster, namespace, job, instance) histogram_quantile(1, sum by (cluster, namespace, job, instance) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m]))) > 30
            ))
        # Internal. The same for more than 10 reads in 15 minutes. With a native histogram, it counts the
        # reconciles.
        - record: program:stalewatch_internal_read_wait_seconds:usual15m
          expr: |-
            sum by (cluster, namespace, job, program) (
              max by (cluster, namespace, job, instance, operation, result) (
                increase(controller_runtime_client_consistency_wait_duration_seconds_sum[15m])
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            / (sum by (cluster, namespace, job, program) (
              max by (cluster, namespace, job, instance, operation, result) (
                increase(controller_runtime_client_consistency_wait_duration_seconds_count[15m])
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            ) > 10)
            or (max by (cluster, namespace, job, program) (
              histogram_quantile(0.5, sum by (cluster, namespace, job, instance) (increase(controller_runtime_client_consistency_wait_duration_seconds[15m])))
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
              and on (cluster, namespace, job, instance) sum without (controller, result) (increase(controller_runtime_reconcile_total[15m])) > 10
            ))
        # Fires if reconciles are skipped for a cache that receives the program's writes over 30 s late or, if
        # nothing measures the cache, a larger share of them than the threshold. A healthy controller also skips
        # whenever an event overtakes its own write, so time is the better sign.
        - alert: StalewatchStaleSkips
          expr: |-
            round(
              max by (cluster, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range="3m"}) and (
                controller:stalewatch_internal_write_delay_seconds:max > 30
                or max by (cluster, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range=~"90s|3m"}) > 0.55
                  and max by (cluster, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range="15m"})
                  unless controller:stalewatch_internal_write_delay_seconds:max
              )
              unless on (cluster, namespace, program) (
                program:stalewatch_internal_alerts:group{alertname="StalewatchCacheLagging", alertstate="pending"}
                or ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
                or instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) min_over_time(stalewatch_own_cache_state{state="stalled"}[270s]) == 1
              )
              or max by (cluster, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range="15m"}) > 0.55
                and count_over_time((max by (cluster, namespace, job, program, controller) (controller:stalewatch_internal_skipped:ratio{range="15m"}) > 0.55)[15m:1m]) >= 15
                unless controller:stalewatch_internal_write_delay_seconds:max,
              0.01
            )
            and on (cluster, namespace, program) (instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) controller:stale_sync_skips:total)
            unless on (cluster, namespace, program, controller) (
              program:stalewatch_internal_alerts:group{alertstate="firing"}
              unless on (cluster, namespace, program, controller) ALERTS{alertname="StalewatchStaleSkips", alertstate="firing"}
            )
            unless on (cluster, namespace, program) (
              (program:stalewatch_internal_alerts:group{alertstate="firing", controller=""}
              or ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"})
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchStaleSkips", alertstate="firing"}
            )
          for: 6m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} keeps waiting for its stale cache{{ range printf `topk(1, sum by (resource)
              (increase(controller:stale_sync_skips:total{controller=%q}[15m]) and on (cluster, namespace, job,
              instance) instance:stalewatch_internal_program:timestamp{cluster=%q, namespace=%q, program=%q}))` (or
              $labels.controller "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query
              }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ end }}{{ range query "vector(time())" }} (as of {{
              .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{ if $value }}{{ $value |
              humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.
              Next: Check its CPU, its network and the API server.
        # Fires if reads of controller-runtime wait longer for their cache than the threshold, on average. The long
        # range needs 16 minutes: longer than one slow moment lasts in it, but before StalewatchReconcileErrors.
        - alert: StalewatchStaleReads
          expr: |-
            round(
              program:stalewatch_internal_read_wait_seconds:usual3m > 0.25
              unless on (cluster, namespace, program) (
                program:stalewatch_internal_alerts:group{alertname="StalewatchCacheLagging", alertstate="pending"}
                or ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
                or instance:stalewatch_internal_program:timestamp and on (cluster, namespace, job, instance) min_over_time(stalewatch_own_cache_state{state="stalled"}[270s]) == 1
              )
              or program:stalewatch_internal_read_wait_seconds:usual15m > 0.25
                and count_over_time((program:stalewatch_internal_read_wait_seconds:usual15m > 0.25)[11m:1m]) >= 11,
              0.01
            )
            unless on (cluster, namespace, program) (
              program:stalewatch_internal_alerts:group{alertstate="firing"}
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchStaleReads", alertstate="firing"}
            )
          for: 6m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Reads of {{ $labels.program }}{{ with $labels.namespace }} in
              {{ . }}{{ end }} keep waiting for a stale cache{{ range query "vector(time())" }} (as of {{ .Value |
              humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest
              writes. Its work is delayed. Next: Check its CPU, its network and the API server.
        # Fires if a program reports a cache as lagging, all the time or again and again. It waits for longer than
        # StalewatchCacheLagging and StalewatchStaleSkips, and stays silent if another alert has reported the
        # program first.
        - alert: StalewatchWatchLagging
          expr: |-
            group by (cluster, namespace, job, program) (
              (
                max_over_time(stalewatch_own_cache_state{state="lagging"}[2m]) == 1
                  and ignoring (state) stalewatch_own_cache_state{state!="ok"} == 1
                or max_over_time(stalewatch_own_cache_state{state="lagging"}[3m]) == 1
                  and resets(stalewatch_own_cache_state{state="lagging"}[20m]) > 1
              )
                * on (cluster, namespace, job, instance) group_left (program)
                (topk by (cluster, namespace, job, instance) (1, instance:stalewatch_internal_program:timestamp) > bool 0)
            )
            unless on (cluster, namespace, program) (
              (program:stalewatch_internal_alerts:group{alertstate="firing"}
              or ALERTS{alertname=~"StalewatchWatchStalled|StalewatchStaleSkips|StalewatchStaleReads", alertstate="firing", severity=~"warning|critical"})
              unless on (cluster, namespace, program) ALERTS{alertname="StalewatchWatchLagging", alertstate="firing"}
            )
          for: 7m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} has a late watch{{ with printf `group by (resource)
              (max_over_time(stalewatch_own_cache_state{state="lagging"}[3m]) == 1 and on (cluster, namespace, job,
              instance) instance:stalewatch_internal_program:timestamp{cluster=%q, namespace=%q, program=%q})` (or
              $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }} of {{ range $i, $_ :=
              sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8
              }} and more{{ end }}{{ end }}{{ end }}{{ range query "vector(time())" }} (as of {{ .Value |
              humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              Changes reach the cache late. The controller waits for them, or acts on old objects. Next: Check its CPU,
              its network and the API server.
    - name: stalewatch.self
      rules:
        # Fires if no metrics of a cluster's sidecar have arrived for 3 minutes. It does not read `up`, because a
        # cluster that writes to a remote Prometheus may send nothing at all.
        - alert: StalewatchDown
          expr: |-
            group by (cluster) (last_over_time(cluster:stalewatch_installed:timestamp[1d]))
              unless on (cluster) cluster:stalewatch_installed:timestamp
            or absent_over_time(cluster:stalewatch_installed:timestamp[1d])
          for: 5m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch is not running or not scraped{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              You get no alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Next:
              kubectl get pods -A -l app.kubernetes.io/name=stalewatch
        # Fires if the sidecar cannot scrape a target. If the sidecar itself ends, the last value bridges the time
        # until StalewatchDown fires.
        - alert: StalewatchTargetDown
          expr: |-
            (
              max by (cluster, target) (stalewatch_target_up)
              or max by (cluster, target) (last_over_time(stalewatch_target_up[5m]))
            ) == 0
          for: 15m
          keep_firing_for: 5m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch cannot scrape {{ $labels.target }}{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              You get no alerts about stale caches of this target until the scrape works again. Next: stalewatch explain
              StalewatchTargetDown
        # Fires if there are more findings or CronJobs than `--max-series`. It waits for less than the range,
        # because the counter increases only once for a dropped finding.
        - alert: StalewatchSeriesDropped
          expr: |-
            sum by (cluster) (increase(stalewatch_series_dropped_total[15m])) > 0
          for: 5m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch exports only some objects{{ range query
              "vector(time())" }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              Stalewatch has reached the limit of --max-series. You get no alerts about the objects that it leaves out.
              Next: stalewatch jobs
        # Fires if a collector of the sidecar or of the TypeScript library keeps failing. The gauges of that
        # collector keep their last values, so nothing else shows it.
        - alert: StalewatchCollectorFailing
          expr: |-
            min by (cluster) (last_over_time(stalewatch_scrape_collector_success[3m])) == 0
          for: 5m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch exports old values{{ range query "vector(time())"
              }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}
            description: >-
              A collector fails at each scrape, so some alerts can neither start nor resolve. Next: Find the line
              Collector failed in the log of the process.
    - name: stalewatch.unused-by-alerts.controllers
      rules:
        # The controllers and leases of each process but the sidecar.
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
        # The alerts that fire for a program as a whole.
        - record: program:stalewatch_alerts:group
          expr: |-
            group by (cluster, program, severity) (label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
              group without (program) (ALERTS{alertname=~"StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled|StalewatchStaleReads|StalewatchWatchStalled|StalewatchWatchLagging", alertstate="firing"}),
              "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?"),
              "program", "$1", "target", "(.+)"),
              "program", "$1", "cause", "scheduler (.+)"),
              "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
              "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
              "program", "kueue", "cause", "manager Kueue")
            )
        # The pending and firing alerts about one controller.
        - record: controller:stalewatch_active_alerts:group
          expr: |-
            group by (alertname, cluster, namespace, job, controller, program, severity) (
              label_replace(
                group without (program) (ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining"}),
                "program", "$1", "job", "(?:.+/)?(.+?)(?:-metrics)?")
              or label_replace(
                group without (program) (ALERTS{alertname=~"StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors|StalewatchQueueNotDraining"}),
                "program", "$1", "controller", "(.+)")
            )
        # The alerts for a program or its controllers, except StalewatchControllerNotAnswering.
        - record: program:stalewatch_other_alerts:group
          expr: |-
            group by (cluster, program, severity) (
              program:stalewatch_alerts:group
              or controller:stalewatch_active_alerts:group
                and on (alertname, cluster, namespace, job, controller) ALERTS{alertstate="firing"}
              or label_replace(
                min by (cluster, program) (
                  controller:stalewatch_known_program:group
                  and on (cluster, namespace, job) ALERTS{alertname="StalewatchControllerDown", alertstate="firing", severity="critical"}
                ),
                "severity", "critical", "", "")
            )
        # The objects that wait for each controller, except in a standby.
        - record: controller:workqueue_depth:sum
          expr: |-
            sum by (cluster, namespace, job, controller) (
              label_replace(workqueue_depth, "controller", "$1", "name", "(.+)")
              unless on (cluster, job, instance) max without (name) (leader_election_master_status) == 0
              unless on (cluster, job, instance, name)
                (queue:workqueue_finished:total == 0 and on (cluster, namespace, job, name) queue:workqueue_finished:total > 0)
            )
        # The names that other alerts may have for the program of each queue: its job, or the controller itself.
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
        # The severities of the alerts that fire for a controller, its program or the API server.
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
        # The processes with a cache that stays stalled although it lacks no old write.
        - record: job:stalewatch_frozen_cache:group
          expr: |-
            group by (cluster, namespace, job) (
              min_over_time(stalewatch_own_cache_state{state="stalled"}[270s]) == 1
              unless ignoring (state) stalewatch_cache_missing_write_seconds > 300
            )
        # The processes in which three watches of a cache have fallen silent.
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
        # The programs whose workers spend much of their time in the client's rate limiter, where more workers would
        # only wait.
        - record: job:workqueue_throttled:ratio2h
          expr: |-
            sum by (cluster, namespace, job) (increase(rest_client_rate_limiter_duration_seconds_sum[2h]))
            / (sum by (cluster, namespace, job) (increase(workqueue_work_duration_seconds_sum[2h])) > 0)
            >= 0.2
        # The conflicts of each process.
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
        # The controllers in which nothing succeeds.
        - record: controller:reconcile_errors:only18m
          expr: |-
            sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total{result="error"}[18m]))
            / sum by (cluster, namespace, job, controller) (increase(controller_runtime_reconcile_total[18m])) == 1
            unless on (cluster, namespace, job) job:rest_client_conflicts:increase15m
    - name: stalewatch.unused-by-alerts.waits
      rules:
        # The skipped reconciles a minute ago.
        - record: controller:stale_sync_skips:offset1m
          expr: |-
            stale_sync_skips_total offset 1m
            or label_replace(capi_reconcile_stale_cache_skips_total offset 1m, "resource", "$1", "cached_kind", "(.+)")
            or label_replace(daemonset_controller_stale_sync_skips_total offset 1m, "controller", "daemonset", "", "")
            or label_replace(horizontal_pod_autoscaler_controller_stale_sync_skips_total offset 1m, "controller", "horizontalpodautoscaler", "", "")
            or label_replace(job_controller_stale_sync_skips_total offset 1m, "controller", "job", "", "")
            or label_replace(replicaset_controller_stale_sync_skips_total offset 1m, "controller", "replicaset", "", "")
            or label_replace(statefulset_controller_stale_sync_skips_total offset 1m, "controller", "statefulset", "", "")
        # The share of skipped reconciles in 15 minutes.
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
        # The share in 3 minutes.
        - record: controller:stale_sync_skips:ratio3m
          expr: |-
            (sum by (cluster, namespace, job, controller) (rate(controller:stale_sync_skips:total[3m])) > 0)
            / ((
              sum by (cluster, namespace, job, controller) (
                label_replace(rate(workqueue_adds_total[3m]), "controller", "$1", "name", "(.+)")
              )
              or sum by (cluster, namespace, job, controller) (rate(controller_runtime_reconcile_total[3m]))
            ) > 0)
        # The share in the last minute.
        - record: controller:stale_sync_skips:ratio1m
          expr: |-
            (sum by (cluster, namespace, job, controller) (controller:stale_sync_skips:total - controller:stale_sync_skips:offset1m) > 0)
            / ((
              sum by (cluster, namespace, job, controller) (
                label_replace(workqueue_adds_total - workqueue_adds_total offset 1m, "controller", "$1", "name", "(.+)")
              )
              or sum by (cluster, namespace, job, controller) (controller_runtime_reconcile_total - controller_runtime_reconcile_total offset 1m)
            ) > 0)
        # How long a controller waits for a cache: the higher of the mean and the longest scraped wait.
        - record: cache:stale_sync_wait_seconds:max3m
          expr: |-
            increase(stale_sync_wait_seconds_sum[3m]) / (increase(stale_sync_wait_seconds_count[3m]) > 0)
              > max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
            or max_over_time(stalewatch_longest_stale_sync_wait_seconds[3m])
        # How late the program's own writes reach a cache for which it skips, or else how long it waits.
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
        # 1 if the sidecar has found a cache fresh, in a range that bridges its restart.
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
        # The controllers with a cache that neither the sidecar calls fresh nor the library times.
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
        # The mean wait of more than 10 reads of controller-runtime for its cache.
        - record: job:consistency_wait_seconds:usual15m
          expr: |-
            sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[15m]))
            / (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[15m])) > 10)
            or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[15m])))
              and sum by (cluster, namespace, job) (increase(controller_runtime_reconcile_total[15m])) > 10)
        # The processes whose reads have waited for 30 s in 3 minutes, with the median of a native histogram.
        - record: job:consistency_wait_seconds:usual3m
          expr: |-
            0 * (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_sum[3m])) > 30)
            / (sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds_count[3m])) > 0)
            or (histogram_quantile(0.5, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m])))
              and histogram_quantile(1, sum by (cluster, namespace, job) (increase(controller_runtime_client_consistency_wait_duration_seconds[3m]))) > 30)
        # The waiting processes for which an alert that names the cause is pending.
        - record: job:stalewatch_cause_pending:group
          expr: |-
            group by (cluster, namespace, job) (
              (controller:stale_sync_skips:ratio3m or job:consistency_wait_seconds:usual3m)
                and on (cluster) ALERTS{alertname="StalewatchCacheLagging", alertstate="pending"}
              or ALERTS{alertname="StalewatchWatchStalled", alertstate="pending"}
            )
        # The controllers without a measured cache whose share has been high for 15 minutes.
        - record: controller:stale_sync_skips:lasting
          expr: |-
            count_over_time((controller:stale_sync_skips:ratio15m > 0.55)[15m:1m]) >= 15
            and controller:stalewatch_lag_unmeasured:group
