# Generated from src/alerting: npm run generate. Changes made here are lost.
# These rules work with any Alertmanager. If you load inhibitions.yaml too, a cause also hides its symptoms.
# Gauges are read with last_over_time, so that a lost scrape doesn't restart "for".
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: stalewatch
  labels:
    app.kubernetes.io/name: stalewatch
spec:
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
    - name: stalewatch.sidecar
      rules:
        # The clusters with a sidecar that is being scraped, and isn't still loading its saved state.
        - record: cluster:stalewatch_internal_watched:group
          expr: |-
            group by (cluster) (
              last_over_time(stalewatch_check_threshold_seconds[150s])
              unless on (cluster, job, instance) last_over_time(stalewatch_state_loaded[150s]) == 0
            )
        # The clusters that have been without such a sidecar for less than a day. Rules select their own alerts in
        # ALERTS to keep them firing meanwhile, with a value of -2. They do the same while a fault of the API server
        # holds them back.
        - record: cluster:stalewatch_internal_unwatched:group
          expr: |-
            last_over_time(cluster:stalewatch_internal_watched:group[1d])
            unless on (cluster) cluster:stalewatch_internal_watched:group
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
                (
                  stalewatch_cache_state{name="watch-cache", state="lagging"}
                  or last_over_time(stalewatch_cache_state{name="watch-cache", state="lagging"}[150s])
                    unless on (cluster, job, instance) stalewatch_check_threshold_seconds
                ) == 1 or resource:apiserver_late_reads:group,
                "problem", "lags", "", "")
              or label_replace(resource:apiserver_failed_checks:group, "problem", "differs from etcd", "", "")
            )
        # Fires if the API server's watch cache is lagging or doesn't match etcd. The watch cache feeds every other
        # cache, so there is one alert per cluster. Its value is the lag, or 1 if the lag is unknown.
        - alert: StalewatchApiServerStale
          expr: |-
            max by (cluster) (
              max by (cluster) (
                stalewatch_cache_lag_lower_bound_seconds{name="watch-cache"} and on (cluster) resource:apiserver_stale_cache:group
                or resource:apiserver_stale_cache:group
              )
              or -2 * ALERTS{alertname="StalewatchApiServerStale", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}The API server has a stale cache{{ with printf
              `max_over_time(resource:apiserver_stale_cache:group{cluster=%q}[2m])` (or $labels.cluster "") | query }}
              of {{ range $i, $_ := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource
              }}{{ if ne .Labels.problem "lags" }} ({{ .Labels.problem }}){{ end }}{{ else if eq $i 8 }} and more{{ end
              }}{{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ if gt $value 1.0 }}Changes arrive at least {{ $value | humanizeDuration }} late.
              {{ end }}All controllers that watch these objects are affected, and restarting them does not help.{{ else
              }}This can't be checked right now, so the alert stays open.{{ end }} Next: stalewatch explain
              StalewatchApiServerStale
        # Since when the sidecar has been cut off, once StalewatchApiServerUnreachable has paged for it.
        - record: cluster:stalewatch_internal_cut_off:timestamp
          expr: |-
            time() - (min by (cluster) (last_over_time(stalewatch_api_server_unreachable_seconds[5m])) > 300)
        # The same, if the sidecar isn't the only one: another process reports failed requests, and none reports a
        # success.
        - record: cluster:stalewatch_internal_outage:timestamp
          expr: |-
            cluster:stalewatch_internal_cut_off:timestamp
            and on (cluster) (
              (stalewatch_own_cache_stale_info{reason=~"unreachable|server_error"} or rate(rest_client_requests_total{code=~"<error>|5.."}[3m]) > 0)
              unless on (cluster, job) stalewatch_api_server_unreachable_seconds
            )
            unless on (cluster) rate(rest_client_requests_total{code=~"2.."}[3m]) > 0
        # The clusters in which the sidecar has seen the API server lag for long enough that
        # StalewatchApiServerStale has paged.
        - record: cluster:stalewatch_internal_behind:group
          expr: |-
            group by (cluster) (min_over_time(stalewatch_cache_state{name="watch-cache", state="lagging"}[150s]) == 1)
        # The clusters whose API server has paged for a fault that affects every program. Their alerts wait until
        # it's over.
        - record: cluster:stalewatch_internal_api_fault:group
          expr: |-
            cluster:stalewatch_internal_outage:timestamp or cluster:stalewatch_internal_behind:group
        # The clusters in which one of these faults has lasted for a day, after which it no longer keeps alerts
        # firing.
        - record: cluster:stalewatch_internal_day_long_fault:count
          expr: |-
            count_over_time((cluster:stalewatch_internal_cut_off:timestamp or cluster:stalewatch_internal_behind:group)[1d:5m]) >= 288
        # Fires if the API server isn't responding to the sidecar, or only returns server errors. It doesn't fire as
        # long as at least one sidecar replica gets responses.
        - alert: StalewatchApiServerUnreachable
          expr: |-
            max by (cluster) (
              min by (cluster) (last_over_time(stalewatch_api_server_unreachable_seconds[5m])) > 0
              or -2 * ALERTS{alertname="StalewatchApiServerUnreachable", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 5m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: "{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch cannot reach the API server"
            description: >-
              {{ if ne $value -2.0 }}Requests have failed for {{ $value | humanizeDuration }}. If the API server is
              down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it
              affects, wait until it responds.{{ else }}This can't be checked right now, so the alert stays open.{{ end
              }} Next: kubectl get --raw '/readyz?verbose'
    - name: stalewatch.jobs
      rules:
        # When the first sidecar started, for as long as one is scraped. A sidecar without a state directory forgets
        # that when it restarts, so the rule keeps its own last value. The last line caps that time if its clock is
        # ahead.
        - record: cluster:stalewatch_installed:timestamp
          expr: |-
            min by (cluster) (
              last_over_time(cluster:stalewatch_installed:timestamp[7d])
              or stalewatch_installed_timestamp_seconds
              or group by (cluster) (stalewatch_check_threshold_seconds) * (time() + 60)
            )
            and on (cluster) last_over_time(stalewatch_check_threshold_seconds[3m])
        # The findings that a stale kube-controller-manager or a silent Kueue explains. Those have alerts of their
        # own. The next rule outlasts a restart of the sidecar, so this one has to as well.
        - record: cause:stalewatch_explained:group
          expr: |-
            group by (cluster, check, cause) (
              last_over_time(stalewatch_finding_alert_since_timestamp_seconds{cause=~".+ controller"}[1h]) and on (cluster) max_over_time(
                stalewatch_cache_state{name="kube-controller-manager", resource=~"jobs|pods|cronjobs", state=~"lagging|stalled"}[10m]
              ) == 1
              or last_over_time(stalewatch_finding_alert_since_timestamp_seconds{check=~"kueue-suspended|kueue-quota-leak"}[1h]) and on (cluster) last_over_time(
                stalewatch_controller_finding_since_timestamp_seconds{program="kueue", check="no-answer", severity!="info"}[10m]
              )
            )
        # The alert that the sidecar has chosen for each workload, if the trouble began after the installation. An
        # alert continues while a restarted sidecar sees its problem, but has lost its age.
        - record: owner:stalewatch_internal_alert_since:min
          expr: |-
            label_replace(
              min by (cluster, namespace, owner_kind, owner_name, work_name, alert, alert_namespace, check, severity, cause, covered_by, sidecar) (
                (
                  stalewatch_finding_alert_since_timestamp_seconds
                  or last_over_time(stalewatch_finding_alert_since_timestamp_seconds[150s])
                    unless on (cluster, job, instance) stalewatch_check_threshold_seconds
                )
                or last_over_time(stalewatch_finding_alert_since_timestamp_seconds[1h])
                  and on (cluster, namespace, owner_kind, owner_name, check) stalewatch_finding_undated_info
              ),
              "namespace", "$1", "namespace", "(.+)")
            >= on (cluster) group_left () cluster:stalewatch_installed:timestamp
            unless on (cluster, check, cause) cause:stalewatch_explained:group
        # The workloads and the types of failing objects whose trouble began before the installation.
        - record: owner:stalewatch_internal_old:group
          expr: |-
            group by (cluster, namespace, owner_kind, owner_name, work_name, sidecar) (
              (last_over_time(stalewatch_finding_alert_since_timestamp_seconds[150s]) or label_replace(last_over_time(stalewatch_object_alert_since_timestamp_seconds[150s]), "owner_name", "$1", "resource", "(.+)"))
              < on (cluster) group_left () cluster:stalewatch_installed:timestamp
            )
        # How many workloads each cause blocks, with the program behind that cause. A warning counts per namespace,
        # for its team, and a critical cause or kube-scheduler once for the cluster.
        - record: cause:stalewatch_internal_blocked_owners:count
          expr: |-
            label_replace(label_replace(label_replace(label_replace(
              sum by (cluster, namespace, cause, severity, sidecar) (
                label_replace(
                  count by (cluster, alert_namespace, cause, severity, sidecar) (owner:stalewatch_internal_alert_since:min{alert="StalewatchJobsBlocked"}),
                  "namespace", "$1", "alert_namespace", "(.+)")
              ),
              "program", "$1", "cause", "scheduler (.+)"),
              "program", "kube-scheduler", "cause", "scheduler default-scheduler"),
              "program", "kube-controller-manager", "cause", "Job controller|CronJob controller|TTL controller"),
              "program", "kueue", "cause", "manager Kueue")
        # Fires if a Job isn't making progress. It keeps firing if the Job goes on to fail, or if its replacement
        # has a problem too.
        - alert: StalewatchJobStuck
          expr: |-
            max by (cluster, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (
              time() - min by (cluster, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (
                owner:stalewatch_internal_alert_since:min{alert="StalewatchJobStuck", covered_by=""}
              )
              or -2 * ALERTS{alertname="StalewatchJobStuck", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ with printf `topk(1,
              max_over_time(timestamp(stalewatch_finding_alert_info{cluster=%q, namespace=%q, owner_kind=%q,
              owner_name=%q, work_name=%q, check=%q})[150s:30s]))` (or $labels.cluster "") (or $labels.namespace "")
              $labels.owner_kind $labels.owner_name (or $labels.work_name "") $labels.check | query }}{{ with . | first
              }}{{ with .Labels }}{{ .subject }} {{ .state }}: {{ .message }}{{ with .log_line }}. Its log says: {{ .
              }}{{ end }}{{ with .first_message }}. First cause: {{ . }}{{ end }}{{ with .change }}. {{ . }}{{ end }}{{
              with .job_name }}. Job: {{ . }}{{ end }}{{ end }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }}
              UTC){{ end }}{{ else }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{
              $labels.owner_name }}{{ with $labels.work_name }} ({{ . }}){{ end }} is stuck: {{ $labels.check }}{{ end
              }}
            description: >-
              {{ if ne $value -2.0 }}This began {{ $value | humanizeDuration }} ago.{{ else }}This can't be checked
              right now, so the alert stays open.{{ end }} Next: {{ with $labels.sidecar }}kubectl -n {{ reReplaceAll
              "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch jobs{{ with $labels.namespace }} -n
              {{ . }}{{ end }}{{ with $labels.sidecar }} --sidecar http://127.0.0.1:{{ reReplaceAll ".+:" "" . }}{{ end
              }}
        # Fires if the last run of a CronJob or another Job has failed, or keeps failing. Work that runs again
        # within half an hour only alerts once it keeps failing. Retrying or failing again doesn't raise a new
        # alert.
        - alert: StalewatchJobFailed
          expr: |-
            max by (cluster, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (
              time() - min by (cluster, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (
                owner:stalewatch_internal_alert_since:min{alert="StalewatchJobFailed", covered_by=""}
              )
              or -2 * ALERTS{alertname="StalewatchJobFailed", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ with printf `topk(1,
              max_over_time(timestamp(stalewatch_finding_alert_info{cluster=%q, namespace=%q, owner_kind=%q,
              owner_name=%q, work_name=%q, check=%q})[150s:30s]))` (or $labels.cluster "") (or $labels.namespace "")
              $labels.owner_kind $labels.owner_name (or $labels.work_name "") $labels.check | query }}{{ with . | first
              }}{{ with .Labels }}{{ .subject }} {{ .state }}: {{ .message }}{{ with .log_line }}. Its log says: {{ .
              }}{{ end }}{{ with .first_message }}. First cause: {{ . }}{{ end }}{{ with .change }}. {{ . }}{{ end }}{{
              with .job_name }}. Job: {{ . }}{{ end }}{{ end }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }}
              UTC){{ end }}{{ else }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{
              $labels.owner_name }}{{ with $labels.work_name }} ({{ . }}){{ end }} has failed: {{ $labels.check }}{{ end
              }}
            description: >-
              {{ if ne $value -2.0 }}This began {{ $value | humanizeDuration }} ago.{{ else }}This can't be checked
              right now, so the alert stays open.{{ end }} Next: {{ with $labels.sidecar }}kubectl -n {{ reReplaceAll
              "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch jobs{{ with $labels.namespace }} -n
              {{ . }}{{ end }} --logs{{ with $labels.sidecar }} --sidecar http://127.0.0.1:{{ reReplaceAll ".+:" "" .
              }}{{ end }}
        # Fires if a CronJob or another object that owns Jobs is overdue or blocked. StalewatchJobsBlocked covers
        # causes that several owners share.
        - alert: StalewatchJobOwnerStuck
          expr: |-
            max by (cluster, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (
              time() - min by (cluster, namespace, owner_kind, owner_name, work_name, check, severity, sidecar) (
                owner:stalewatch_internal_alert_since:min{alert="StalewatchJobOwnerStuck", covered_by=""}
              )
              or -2 * ALERTS{alertname="StalewatchJobOwnerStuck", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ with printf `topk(1,
              max_over_time(timestamp(stalewatch_finding_alert_info{cluster=%q, namespace=%q, owner_kind=%q,
              owner_name=%q, work_name=%q, check=%q})[150s:30s]))` (or $labels.cluster "") (or $labels.namespace "")
              $labels.owner_kind $labels.owner_name (or $labels.work_name "") $labels.check | query }}{{ with . | first
              }}{{ with .Labels }}{{ .subject }} {{ .state }}: {{ .message }}{{ with .log_line }}. Its log says: {{ .
              }}{{ end }}{{ with .first_message }}. First cause: {{ . }}{{ end }}{{ with .change }}. {{ . }}{{ end }}{{
              with .job_name }}. Job: {{ . }}{{ end }}{{ end }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }}
              UTC){{ end }}{{ else }}{{ $labels.owner_kind }} {{ with $labels.namespace }}{{ . }}/{{ end }}{{
              $labels.owner_name }}{{ with $labels.work_name }} ({{ . }}){{ end }} is stuck: {{ $labels.check }}{{ end
              }}
            description: >-
              {{ if ne $value -2.0 }}This began {{ $value | humanizeDuration }} ago.{{ else }}This can't be checked
              right now, so the alert stays open.{{ end }} Next: {{ with $labels.sidecar }}kubectl -n {{ reReplaceAll
              "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch jobs{{ with $labels.namespace }} -n
              {{ . }}{{ end }}{{ with $labels.sidecar }} --sidecar http://127.0.0.1:{{ reReplaceAll ".+:" "" . }}{{ end
              }}
        # Fires if a quota, a webhook, a node, a scheduler or a stopped controller is blocking Jobs. If the cause is
        # a controller or a scheduler, the alert carries that component's program_id label.
        - alert: StalewatchJobsBlocked
          expr: |-
            max by (cluster, namespace, cause, severity, sidecar, program_id) (
              max without (program) (
                cause:stalewatch_internal_blocked_owners:count{cause=~"scheduler (.+)|scheduler default-scheduler|Job controller|CronJob controller|TTL controller|manager Kueue"}
                * on (cluster, program) group_left (program_id) topk by (cluster, program) (1,
                  2 + last_over_time(stalewatch_controller_status{status="ok", program_id!=""}[5m])
                  or label_replace(
                    group by (cluster, program) (cause:stalewatch_internal_blocked_owners:count),
                    "program_id", "$1", "program", "(.+)")
                ) ^ 0
                or cause:stalewatch_internal_blocked_owners:count{cause!~"scheduler (.+)|scheduler default-scheduler|Job controller|CronJob controller|TTL controller|manager Kueue"}
              )
              unless on (cluster, cause) (
                (cause:stalewatch_internal_blocked_owners:count{cause=~".+ controller|scheduler .+"} and on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m]))
                unless on (cluster, cause) ALERTS{alertname="StalewatchJobsBlocked", alertstate="firing"}
              )
              or -2 * ALERTS{alertname="StalewatchJobsBlocked", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Jobs are blocked by {{ $labels.cause }}{{ with printf
              `max_over_time(timestamp(stalewatch_finding_alert_info{cluster=%q, cause=%q, namespace=~%q})[150s:30s])`
              (or $labels.cluster "") $labels.cause (or $labels.namespace ".*") | query }}{{ with sortByLabel
              "owner_name" . | first }}{{ with .Labels }}{{ if not $labels.namespace }}, among them {{ .subject }}{{ end
              }}: {{ .message }}{{ end }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{ end
              }}
            description: >-
              {{ if ne $value -2.0 }}Affected Jobs and CronJobs: {{ $value }}. They won't alert individually.{{ else
              }}This can't be checked right now, so the alert stays open.{{ end }} Next: {{ with $labels.sidecar
              }}kubectl -n {{ reReplaceAll "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch jobs{{
              with $labels.namespace }} -n {{ . }}{{ end }}{{ with $labels.sidecar }} --sidecar http://127.0.0.1:{{
              reReplaceAll ".+:" "" . }}{{ end }}
        # Since when each lease has been expired.
        - record: lease:stalewatch_internal_expired_since:min
          expr: |-
            min by (cluster, namespace, owner_name, severity) (label_replace(
              (
                stalewatch_stuck_since_timestamp_seconds{reason="LeaseNotRenewed", severity!="info"}
                or last_over_time(stalewatch_stuck_since_timestamp_seconds{reason="LeaseNotRenewed", severity!="info"}[150s])
                  unless on (cluster, job, instance) stalewatch_check_threshold_seconds
              ),
              "namespace", "$1", "namespace", "(.*)"
            ))
        # Fires if none of a controller's replicas is renewing its lease. It fires even if the lease expired before
        # Stalewatch was installed, because the controller is still without a leader.
        - alert: StalewatchLeaderMissing
          expr: |-
            max by (cluster, namespace, owner_name, severity, program_id) (
              (time() - min by (cluster, namespace, owner_name, severity) (lease:stalewatch_internal_expired_since:min))
              * on (cluster, namespace, owner_name) group_left (program_id) topk by (cluster, namespace, owner_name) (1,
                2 + label_replace(
                  last_over_time(stalewatch_controller_lease_info[5m]),
                  "namespace", "$1", "namespace", "(.*)")
                or label_replace(
                  group by (cluster, namespace, owner_name) (lease:stalewatch_internal_expired_since:min),
                  "program_id", "$1", "owner_name", "(.+)")
              ) ^ 0
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"}
                and on (cluster) (
                  last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 2m
          keep_firing_for: 6m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.namespace }}/{{ $labels.owner_name }} has no
              leader{{ range printf `topk(1, stalewatch_controller_finding_info{cluster=%q, program_id=%q,
              check="no-answer", message!~"(.*: )?Lease [^ ]+ has no leader"})` (or $labels.cluster "") (or
              $labels.program_id "") | query }}: {{ reReplaceAll "(.*?): (.*)" "$2. $1" .Labels.message }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}Its lease expired {{ $value | humanizeDuration }} ago. Its controllers won't do
              anything until a replica acquires the lease.{{ else }}This can't be checked right now, so the alert stays
              open.{{ end }} Next: kubectl -n {{ $labels.namespace }} get pods
        # Fires if Jobs were stuck or had failed, or custom objects were failing, before Stalewatch was installed.
        # They share one warning, so that installing Stalewatch doesn't cause a flood of alerts.
        - alert: StalewatchOldFindings
          expr: |-
            max by (cluster, sidecar) (
              count by (cluster, sidecar) (owner:stalewatch_internal_old:group)
              or -2 * ALERTS{alertname="StalewatchOldFindings", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 5m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Workloads and types with problems from before Stalewatch was
              installed{{ if ne $value -2.0 }}: {{ $value }}{{ end }}{{ with printf `time() *
              owner:stalewatch_internal_old:group{cluster=%q}` (or $labels.cluster "") | query }} ({{ range $i, $_ :=
              sortByLabel "owner_name" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ with .Labels.namespace }}{{ . }}/{{
              end }}{{ .Labels.owner_name }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}){{ with first . }} (as of
              {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}They won't alert individually until they have recovered. For failing objects,
              replace jobs with controllers in the following command.{{ else }}This can't be checked right now, so the
              alert stays open.{{ end }} Next: {{ with $labels.sidecar }}kubectl -n {{ reReplaceAll "/(.+):.+" " exec
              deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch jobs{{ with $labels.sidecar }} --sidecar
              http://127.0.0.1:{{ reReplaceAll ".+:" "" . }}{{ end }}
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
    - name: stalewatch.caches
      rules:
        # 1 if the sidecar has recently found a program's cache fresh, and otherwise 0. StalewatchStaleSkips reads
        # it.
        - record: cache:stalewatch_internal_fresh:max5m
          expr: |-
            max by (cluster, program_id, resource) (
              max_over_time(stalewatch_cache_state{state="fresh"}[5m])
                * on (cluster, target) group_left (program_id) topk by (cluster, target) (1, last_over_time(stalewatch_target_program_info{program_id!=""}[5m]))
            )
        # 1 while any cache of a target lags, and otherwise 0.
        - record: target:stalewatch_cache_lagging:max
          expr: |-
            max by (cluster, target) (
              stalewatch_cache_state{name!="watch-cache", state="lagging"}
              or last_over_time(stalewatch_cache_state{name!="watch-cache", state="lagging"}[150s])
                unless on (cluster, job, instance) stalewatch_check_threshold_seconds
            )
        # The caches that have been stale for 2 minutes.
        - record: cache:stalewatch_internal_stale:group
          expr: |-
            group by (cluster, target, group, resource) (min_over_time(stalewatch_cache_state{state=~"lagging|stalled"}[2m]) == 1)
        # 1 while such a cache is stale, and 0 once it has recovered. Only those of the past day are recorded,
        # because the next rule reads a whole day. Caches without an upper bound on their lag, such as those of a
        # forbidden type, can never be shown to have recovered.
        - record: cache:stalewatch_internal_measured_stale:max
          expr: |-
            max by (cluster, target, group, resource) (
              stalewatch_cache_state{state=~"lagging|stalled"} and ignoring (state) stalewatch_cache_lag_upper_bound_seconds
              and on (cluster, target, group, resource) last_over_time(cache:stalewatch_internal_stale:group[1d])
            )
        # The targets with a cache that was stale when last measured, and whose lag has no upper bound now. A new
        # sidecar has none until the cache has caught up with its start. Their alerts keep firing. If the target
        # doesn't answer, StalewatchTargetDown takes over.
        - record: target:stalewatch_internal_unmeasured:group
          expr: |-
            group by (cluster, target) (
              stalewatch_cache_state{state=~"unknown|lagging"} == 1
              and on (cluster, target, group, resource) last_over_time(cache:stalewatch_internal_measured_stale:max[1d]) == 1
              unless on (cluster, target, group, resource) stalewatch_cache_lag_upper_bound_seconds
              unless on (cluster, target) max_over_time(stalewatch_target_up[15m]) == 0
            )
        # Fires if a cache's lag exceeds `--lag-budget`, continuously or repeatedly. Once the lag has recurred
        # twice, recoveries of up to 5 minutes no longer reset the alert's timer.
        - alert: StalewatchCacheLagging
          expr: |-
            max by (cluster, target, program_id) (
              max by (cluster, target) (floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m])))
              * on (cluster, target) group_left (program_id) topk by (cluster, target) (1,
                2 + last_over_time(stalewatch_target_program_info{program_id!=""}[5m])
                or label_replace(
                  group by (cluster, target) (target:stalewatch_cache_lagging:max),
                  "program_id", "$1", "target", "(.+)")
              ) ^ 0
              and on (cluster, target) (
                target:stalewatch_cache_lagging:max == 1
                or max_over_time(target:stalewatch_cache_lagging:max[5m]) == 1
                  and on (cluster, target) resets(target:stalewatch_cache_lagging:max[30m] offset 5m) > 1
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
              unless on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
              or -2 * ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}
                and on (cluster) (
                  last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
                  or last_over_time(cluster:stalewatch_internal_behind:group[3m])
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
              or -2 * ALERTS{alertname="StalewatchCacheLagging", alertstate="firing"}
                and on (cluster, target) target:stalewatch_internal_unmeasured:group
            )
          for: 6m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ reReplaceAll "^self$" "Stalewatch" $labels.target }} has a
              stale cache{{ with printf `group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q,
              target=%q, state=~"lagging|stalled"}[5m]) == 1)` (or $labels.cluster "") $labels.target | query }} of {{
              range $i, $_ := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{
              else if eq $i 8 }} and more{{ end }}{{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}Changes arrive at least {{ $value | humanizeDuration }} late. Its controllers are
              acting on stale objects, and may create a Job twice.{{ else }}This can't be checked right now, so the
              alert stays open.{{ end }} Next: stalewatch explain StalewatchCacheLagging
        # A lag above the threshold of StalewatchCacheStalled, unless the API server itself is the cause.
        - record: target:stalewatch_high_lag_seconds:max
          expr: |-
            max by (cluster, target) (
              stalewatch_cache_lag_lower_bound_seconds
              or last_over_time(stalewatch_cache_lag_lower_bound_seconds[150s])
                unless on (cluster, job, instance) stalewatch_check_threshold_seconds
            ) > 300
            unless on (cluster) (
              stalewatch_cache_state{name="watch-cache", state="lagging"}
              or last_over_time(stalewatch_cache_state{name="watch-cache", state="lagging"}[150s])
                unless on (cluster, job, instance) stalewatch_check_threshold_seconds
            ) == 1
        # The caches that the summary of the next alert names. With a high --lag-budget, the worst may still be
        # fresh.
        - record: cache:stalewatch_stalled:group
          expr: |-
            group by (cluster, target, resource) (
              max_over_time(stalewatch_cache_state{state=~"lagging|stalled|rewind"}[2m]) == 1
              or topk by (cluster, target) (1, stalewatch_cache_lag_lower_bound_seconds > 30)
            )
        # Fires if a cache stops receiving changes, lags by more than the threshold, or predates an etcd restore.
        # Its value is the lag, or -1 after a restore.
        - alert: StalewatchCacheStalled
          expr: |-
            max by (cluster, target, program_id) (
              max by (cluster, target) (
                target:stalewatch_high_lag_seconds:max
                or last_over_time(stalewatch_cache_lag_lower_bound_seconds[5m]) and ignoring (state) (
                  stalewatch_cache_state{state="stalled"}
                  or last_over_time(stalewatch_cache_state{state="stalled"}[150s])
                    unless on (cluster, job, instance) stalewatch_check_threshold_seconds
                ) == 1
                or -((
                  stalewatch_cache_state{target!="self", state="rewind"}
                  or last_over_time(stalewatch_cache_state{target!="self", state="rewind"}[150s])
                    unless on (cluster, job, instance) stalewatch_check_threshold_seconds
                ) == 1)
              )
              * on (cluster, target) group_left (program_id) topk by (cluster, target) (1,
                2 + last_over_time(stalewatch_target_program_info{program_id!=""}[5m])
                or label_replace(
                  group by (cluster, target) (last_over_time(stalewatch_cache_state[5m])),
                  "program_id", "$1", "target", "(.+)")
              ) ^ 0
              unless on (cluster) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
              unless on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
              unless on (cluster) (
                stalewatch_cache_lag_lower_bound_seconds{name="watch-cache"} > 60
                and on (cluster) stalewatch_cache_state{name="watch-cache", state="lagging"} == 1
                unless on (cluster) max_over_time(stalewatch_cache_state{name="watch-cache", state="lagging"}[10m] offset 5m) == 1
              )
              or -2 * ALERTS{alertname="StalewatchCacheStalled", alertstate="firing"}
                and on (cluster) (
                  last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
                  or last_over_time(cluster:stalewatch_internal_behind:group[3m])
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
              or -2 * ALERTS{alertname="StalewatchCacheStalled", alertstate="firing"}
                and on (cluster, target) target:stalewatch_internal_unmeasured:group
            )
          for: 1m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ reReplaceAll "^self$" "Stalewatch" $labels.target }} has a
              stalled cache{{ with printf `cache:stalewatch_stalled:group{cluster=%q, target=%q}` (or $labels.cluster
              "") $labels.target | query }} of {{ range $i, $_ := sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i
              }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8 }} and more{{ end }}{{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}It {{ if lt $value 0.0 }}predates an etcd restore{{ else if $value }}has missed all
              changes for at least {{ $value | humanizeDuration }}{{ else }}has stopped moving{{ end }}. Controllers
              will act on stale objects, usually until they are restarted.{{ else }}This can't be checked right now, so
              the alert stays open.{{ end }} Next: stalewatch explain StalewatchCacheStalled
        # Fires if a cache cannot complete its first list. StalewatchWatchFailing covers the sidecar's own caches
        # instead.
        - alert: StalewatchCacheNeverSynced
          expr: |-
            max by (cluster, target, program_id) (
              group by (cluster, target) ((
                stalewatch_cache_state{target!="self", state="never_synced"}
                or last_over_time(stalewatch_cache_state{target!="self", state="never_synced"}[150s])
                  unless on (cluster, job, instance) stalewatch_check_threshold_seconds
              ) == 1)
              * on (cluster, target) group_left (program_id) topk by (cluster, target) (1,
                2 + last_over_time(stalewatch_target_program_info{program_id!=""}[5m])
                or label_replace(
                  group by (cluster, target) (last_over_time(stalewatch_cache_state[5m])),
                  "program_id", "$1", "target", "(.+)")
              ) ^ 0
              unless on (cluster) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
              unless on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
              or -2 * ALERTS{alertname="StalewatchCacheNeverSynced", alertstate="firing"}
                and on (cluster) (
                  last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
                  or last_over_time(cluster:stalewatch_internal_behind:group[3m])
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 5m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.target }} has never synced its cache{{ with printf
              `group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q, target=%q,
              state=~"never_synced"}[2m]) == 1)` (or $labels.cluster "") $labels.target | query }} of {{ range $i, $_ :=
              sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8
              }} and more{{ end }}{{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}Controllers that need the cache do nothing, often without an error.{{ else }}This
              can't be checked right now, so the alert stays open.{{ end }} Next: stalewatch doctor
    - name: stalewatch.answers
      rules:
        # Where each sidecar runs, as in ops/stalewatch:8083, if it knows. That stays the same when its pod is
        # replaced.
        - record: job:stalewatch_internal_sidecar:info
          expr: |-
            topk by (cluster, namespace, job) (1,
              label_join(label_join(
                label_replace(
                  last_over_time(stalewatch_check_sidecar_info{sidecar_address=~"http://127.0.0.1:.+"}[1h]),
                  "sidecar", "$1", "sidecar_address", ".*:([0-9]+).*"),
                "sidecar", ":", "sidecar_name", "sidecar"),
                "sidecar", "/", "sidecar_namespace", "sidecar")
              or -last_over_time(stalewatch_controller_finding_since_timestamp_seconds[5m])
            ) ^ 0
        # Since when each controller has not answered, unless that is the effect of another finding.
        - record: controller:stalewatch_no_answer_since:min
          expr: |-
            min by (cluster, program, program_id, controller, severity, sidecar) (
              (
                stalewatch_controller_finding_since_timestamp_seconds{check="no-answer", caused_by="", severity!="info"}
                or last_over_time(stalewatch_controller_finding_since_timestamp_seconds{check="no-answer", caused_by="", severity!="info"}[150s])
                  unless on (cluster, job, instance) stalewatch_check_threshold_seconds
              )
              * on (cluster, namespace, job) group_left (sidecar) job:stalewatch_internal_sidecar:info
            )
        # Since when the sidecar has seen a write loop in each program.
        - record: program:stalewatch_internal_looping_since:min
          expr: |-
            min by (cluster, program, program_id, sidecar) (
              (
                stalewatch_controller_finding_since_timestamp_seconds{check="write-loop", severity!="info"}
                or last_over_time(stalewatch_controller_finding_since_timestamp_seconds{check="write-loop", severity!="info"}[150s])
                  unless on (cluster, job, instance) stalewatch_check_threshold_seconds
              )
              * on (cluster, namespace, job) group_left (sidecar) job:stalewatch_internal_sidecar:info
            )
        # Fires if a controller has no leader or no ready pod, or isn't responding to waiting objects. There is one
        # alert per program, at the highest severity among its controllers.
        - alert: StalewatchControllerNotAnswering
          expr: |-
            max by (cluster, program, program_id, severity, sidecar) (
              time() - min by (cluster, program, program_id, severity, sidecar) (
                controller:stalewatch_no_answer_since:min{severity="critical"}
                or controller:stalewatch_no_answer_since:min unless on (cluster, program) controller:stalewatch_no_answer_since:min{severity="critical"}
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchControllerNotAnswering", alertstate="firing"}
                and on (cluster) (
                  last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 1m
          keep_firing_for: 6m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with printf `time() * group by
              (message) (stalewatch_controller_finding_info{cluster=%q, program=%q, check="no-answer"} unless on
              (controller, check) stalewatch_controller_finding_since_timestamp_seconds{cluster=%q, severity="info"})`
              (or $labels.cluster "") (or $labels.program "") (or $labels.cluster "") | query }}{{ $count := len . }}{{
              with sortByLabel "message" . | first }}: {{ reReplaceAll "(.*?): (.*)" "$2. $1" .Labels.message }}{{ if gt
              $count 1 }}, among other problems{{ end }} (as of {{ .Value | humanizeTimestamp | printf "%.16s" }} UTC){{
              end }}{{ else }} is not reconciling its objects{{ end }}
            description: >-
              {{ if ne $value -2.0 }}Changes to the affected objects have no effect. This has lasted for {{ $value |
              humanizeDuration }} or more.{{ else }}This can't be checked right now, so the alert stays open.{{ end }}
              Next: {{ with $labels.sidecar }}kubectl -n {{ reReplaceAll "/(.+):.+" " exec deploy/$1" . }} -c stalewatch
              -- {{ end }}stalewatch controllers{{ if match "^[0-9A-Za-z][-./:\\w]*$" $labels.program }} {{
              $labels.program }}{{ end }}{{ with $labels.sidecar }} --sidecar http://127.0.0.1:{{ reReplaceAll ".+:" ""
              . }}{{ end }}
    - name: stalewatch.objects
      rules:
        # Fires if objects have been failing for an hour or are overdue, or the latest runs of a schedule have
        # failed. There is one alert per type, namespace and team. With evidence against their operator,
        # StalewatchControllerNotAnswering fires instead.
        - alert: StalewatchObjectsFailing
          expr: |-
            max by (cluster, namespace, resource, object_kind, owners, severity, sidecar) (
              time() - (
              max by (cluster, namespace, resource, object_kind, owners, severity, sidecar) (
                label_replace(
                  (
                    stalewatch_object_alert_since_timestamp_seconds
                    or last_over_time(stalewatch_object_alert_since_timestamp_seconds[150s])
                      unless on (cluster, job, instance) stalewatch_check_threshold_seconds
                  ),
                  "namespace", "$1", "namespace", "(.*)")
              )
              >= on (cluster) group_left () cluster:stalewatch_installed:timestamp
              )
              or -2 * ALERTS{alertname="StalewatchObjectsFailing", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 6m
          labels:
            severity: "{{ $labels.severity }}"
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.object_kind }} objects are failing{{ with
              $labels.namespace }} in {{ . }}{{ end }}{{ with printf `time() * stalewatch_object_alert_info{cluster=%q,
              namespace=~%q, resource=%q, owners=%q}` (or $labels.cluster "") (or $labels.namespace ".*") (or
              $labels.resource "") (or $labels.owners "") | query }}{{ with first . }}: {{ .Labels.objects }} (as of {{
              .Value | humanizeTimestamp | printf "%.16s" }} UTC){{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}The newest failure began {{ $value | humanizeDuration }} ago.{{ else }}This can't
              be checked right now, so the alert stays open.{{ end }} Next: {{ with $labels.sidecar }}kubectl -n {{
              reReplaceAll "/(.+):.+" " exec deploy/$1" . }} -c stalewatch -- {{ end }}stalewatch controllers {{
              $labels.resource }}{{ with $labels.namespace }} -n {{ . }}{{ end }}{{ with $labels.sidecar }} --sidecar
              http://127.0.0.1:{{ reReplaceAll ".+:" "" . }}{{ end }}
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
              max by (cluster, namespace, job, program, program_id) (
                last_over_time(instance:stalewatch_internal_health:score[150s])
                  and on (cluster, job, program_id, program) instance:stalewatch_internal_expected:timestamp
                or 0 * instance:stalewatch_internal_expected:timestamp
              ) < 3
              unless on (cluster, program_id) (
                instance:stalewatch_internal_known:timestamp
                > on (cluster) group_left () (last_over_time(cluster:stalewatch_internal_outage:timestamp[3m]) - 180)
              )
              or -2 * ALERTS{alertname="StalewatchControllerDown", alertstate="firing"}
                and on (cluster, program_id) (
                  instance:stalewatch_internal_known:timestamp
                  > on (cluster) group_left () (last_over_time(cluster:stalewatch_internal_outage:timestamp[3m]) - 180)
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 10m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} {{ if eq $value 2.0 }}keeps crashing{{ else if eq $value 1.0 }}has no leader{{ else }}is
              down{{ end }}{{ range printf `topk(1, stalewatch_controller_finding_info{cluster=%q, program_id=%q,
              check="no-answer"})` (or $labels.cluster "") (or $labels.program_id "") | query }}: {{ reReplaceAll
              "(.*?): (.*)" "$2. $1" .Labels.message }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ if eq $value 2.0 }}No replica stays up.{{ else if eq $value 1.0 }}No replica
              that Prometheus can scrape holds the lease.{{ else }}Prometheus can't scrape any of its replicas.{{ end }}
              Until one recovers, changes to its objects have no effect.{{ else }}This can't be checked right now, so
              the alert stays open.{{ end }} Next: For the cause and the fix, run stalewatch controllers {{ reReplaceAll
              ".*/" "" $labels.program_id }}. Or start with kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{
              else }}-A{{ end }}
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
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} keeps restarting{{ range printf `topk(1, stalewatch_controller_finding_info{cluster=%q,
              program_id=%q, check="no-answer"})` (or $labels.cluster "") (or $labels.program_id "") | query }}: {{
              reReplaceAll "(.*?): (.*)" "$2. $1" .Labels.message }}{{ end }}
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
            max by (cluster, namespace, job, program, program_id) (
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
              unless on (cluster) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])
              unless on (cluster, program_id) last_over_time(stalewatch_controller_removed_info[1h])
              or -2 * ALERTS{alertname="StalewatchControllerGone", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 10m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} has disappeared{{ range printf `topk(1, stalewatch_controller_finding_info{cluster=%q,
              program_id=%q, check="no-answer"})` (or $labels.cluster "") (or $labels.program_id "") | query }}: {{
              reReplaceAll "(.*?): (.*)" "$2. $1" .Labels.message }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}Prometheus no longer finds it. It may have been removed or scaled to zero on
              purpose. If not, check whether its pod can be created and scheduled. This alert ends after an hour, unless
              kube-state-metrics shows that it still wants a pod.{{ else }}This can't be checked right now, so the alert
              stays open.{{ end }} Next: kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}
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
            max by (cluster, namespace, job, program, program_id, controller) (
              sum by (cluster, namespace, job, program, program_id, controller) (queue:stalewatch_internal_depth:sum)
              and on (cluster, job, program, program_id, controller) controller:stalewatch_internal_idle:max
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchControllerStopped", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 10m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
              $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
              $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} has stopped working{{ range printf
              `topk(1, stalewatch_controller_finding_info{cluster=%q, program_id=%q, check="no-answer"})` (or
              $labels.cluster "") (or $labels.program_id "") | query }}: {{ reReplaceAll "(.*?): (.*)" "$2. $1"
              .Labels.message }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ $value }} objects are waiting, and no reconciles are finishing. The controller
              isn't acting on any changes.{{ else }}This can't be checked right now, so the alert stays open.{{ end }}
              Next: For the cause and the fix, run stalewatch controllers {{ reReplaceAll ".*/" "" $labels.program_id
              }}. If that finds nothing, save the log and restart the process.
        # Fires if one reconcile has run for longer than the threshold. By default, the alert fires 25 minutes after
        # the reconcile began.
        - alert: StalewatchWorkerHung
          expr: |-
            max by (cluster, namespace, job, program, program_id, controller) (
              max by (cluster, namespace, job, program, program_id, controller) (
                label_replace(last_over_time(workqueue_longest_running_processor_seconds[5m]), "controller", "$1", "name", "(.+)")
                  * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
              ) > 900
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchWorkerHung", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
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
              {{ if ne $value -2.0 }}One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object
              have no effect, and the controller stops once all workers are stuck.{{ else }}This can't be checked right
              now, so the alert stays open.{{ end }} Next: Find the unfinished reconcile in its log, then restart the
              process.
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
              max by (cluster, namespace, job, program, program_id, controller) (
                queue:stalewatch_internal_depth:sum > 20 / 10
                  and on (cluster, namespace, job, instance, name) (queue:stalewatch_internal_fill:ratio and max_over_time(queue:stalewatch_internal_fill:ratio[2m]) > 0.8)
                or last_over_time(controller:stalewatch_internal_deep:sum[4m])
                  and count_over_time(controller:stalewatch_internal_deep:sum[2h:1m]) > 60
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchQueueNotDraining", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 8m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ $labels.controller }} of {{ $labels.program
              }}{{ with $labels.namespace }} in {{ . }}{{ end }} cannot drain its queue{{ if printf `sum by (cluster,
              namespace, job, instance) (rate(rest_client_rate_limiter_duration_seconds_sum[10m])) > 0.2 * sum by
              (cluster, namespace, job, instance) (rate(workqueue_work_duration_seconds_sum[10m])) and on (cluster,
              namespace, job, instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q}`
              (or $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}: its client's rate
              limit is too low{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ $value }} objects are waiting. The workers can't catch up, so changes are late.
              Common causes are too few workers, a short sync period, and slow or throttled requests.{{ else }}This
              can't be checked right now, so the alert stays open.{{ end }} Next: Run stalewatch tune --prometheus URL,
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
            max by (cluster, namespace, job, program, program_id, controller) (
              (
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
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchReconcileErrors", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 22m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Controller {{ if ne (or $labels.program "") (or
              $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}{{
              $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }} keeps failing{{ range printf `topk(1,
              stalewatch_controller_finding_info{cluster=%q, program_id=%q, check="no-answer"} unless on (controller,
              check) stalewatch_controller_finding_since_timestamp_seconds{cluster=%q, severity="info"})` (or
              $labels.cluster "") (or $labels.program_id "") (or $labels.cluster "") | query }}: {{ reReplaceAll "(.*?):
              (.*)" "$2. $1" .Labels.message }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ $value | humanizePercentage }} of its reconciles are failing. Changes to the
              affected objects have no effect until a retry succeeds.{{ else }}This can't be checked right now, so the
              alert stays open.{{ end }} Next: Find the error in its log.
    - name: stalewatch.write-loops
      rules:
        # Fires if a controller keeps reconciling an object only because of its own writes, or the sidecar sees an
        # object being rewritten at least once a second. A loop often affects many objects, so there is one alert
        # per controller (or per program, if the sidecar detected the loop).
        - alert: StalewatchWriteLoop
          expr: |-
            max by (cluster, namespace, job, program, program_id, controller, sidecar) (
              max by (cluster, namespace, job, program, program_id, controller) (
                last_over_time(stalewatch_write_loop_objects[5m])
                  * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
              ) > 0
              or time() - program:stalewatch_internal_looping_since:min
              or -2 * ALERTS{alertname="StalewatchWriteLoop", alertstate="firing", controller=""}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 2m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}An object managed by {{ $labels.program }} is in a write
              loop{{ range printf `topk(1, stalewatch_controller_finding_info{cluster=%q, program_id=%q,
              check="write-loop"})` (or $labels.cluster "") (or $labels.program_id "") | query }}: {{ reReplaceAll
              "(.*?): (.*)" "$2. $1" .Labels.message }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ with $labels.controller }}Controller {{ . }} keeps triggering itself.{{ else
              }}This began {{ $value | humanizeDuration }} ago.{{ end }} Each write adds load on etcd and on every
              watcher.{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next: {{ with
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
              unless on (cluster) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])
              unless on (cluster, program_id) (
                (
                  instance:stalewatch_internal_program:info and on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
                  unless on (cluster, program_id) (instance:stalewatch_internal_program:info and on (cluster, namespace, job, instance)
                    stalewatch_own_cache_stale_info{reason=~"forbidden|unauthorized|not_served|undecodable|conversion|stopped|blocked_handler"})
                )
                unless on (cluster, program_id) ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
              )
              unless on (cluster) (
                stalewatch_cache_lag_lower_bound_seconds{name="watch-cache"} > 60
                and on (cluster) stalewatch_cache_state{name="watch-cache", state="lagging"} == 1
                unless on (cluster) max_over_time(stalewatch_cache_state{name="watch-cache", state="lagging"}[10m] offset 5m) == 1
              )
              or -2 * ALERTS{alertname="StalewatchWatchStalled", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_outage:timestamp[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 1m
          keep_firing_for: 6m
          labels:
            severity: critical
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} has {{ range printf `topk(1, cache:stalewatch_internal_worst:rank and on (cluster, namespace,
              job, instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q})` (or
              $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }}{{ if eq (or .Labels.state
              "") "never_synced" }}never synced its cache{{ else }}a stalled watch{{ end }}{{ with .Labels.resource }}
              of {{ . }}{{ end }}{{ $type := .Labels.resource }}{{ with .Labels.reason }}: {{ . }}. {{ if eq .
              "forbidden" }}It lacks a permission. Grant list and watch to its ServiceAccount.{{ else if eq .
              "unauthorized" }}It has no valid token. Check that its ServiceAccount exists, then replace the pod.{{ else
              if eq . "not_served" }}The type is not served. Install the CRD, or serve this version again.{{ else if eq
              . "undecodable" }}It cannot decode an object. Find the error in its log, and fix that object.{{ else if eq
              . "conversion" }}Objects cannot be converted. Fix the type's conversion webhook.{{ else if eq .
              "throttled" }}Its requests get status 429. Raise the limit of its priority level, or of the proxy.{{ else
              if eq . "server_error" }}Its requests fail. Find the error in its log, and check the API server.{{ else if
              eq . "unreachable" }}Its requests get no response. Check the API server, DNS and NetworkPolicies.{{ else
              if eq . "silent" }}Its watches deliver nothing. Restart it, unless the API server's own cache is stuck. To
              find out, run kubectl get {{ $type }} -A --watch and change an object. If kubectl misses the change too,
              restart the API server instead.{{ else if eq . "rewound" }}The cache predates an etcd restore. Restart the
              process.{{ else if eq . "stopped" }}Its informer has stopped. Save its log, and restart the process.{{
              else if eq . "listing" }}Its first list does not finish. Check the number of objects, its CPU and the API
              server.{{ end }}{{ end }}{{ else }}a stalled watch{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ if gt $value 1.0 }}One of the controller's writes has not reached its cache for
              {{ $value | humanizeDuration }}. The controller is waiting for it, or acting on stale objects.{{ else
              }}The controller sees changes minutes late, or never.{{ end }}{{ else }}This can't be checked right now,
              so the alert stays open.{{ end }} Next: Unless the summary names a fix, look for list or watch errors in
              its log. If there are none, restart the process.
        # Fires if a program reports a cache as lagging, continuously or repeatedly. The condition clears as soon as
        # the cache is ok, unless it has already recovered and lagged again within 20 minutes.
        - alert: StalewatchWatchLagging
          expr: |-
            max by (cluster, namespace, job, program, program_id) (
              group by (cluster, namespace, job, program, program_id) (
                (
                  max_over_time(stalewatch_own_cache_state{state="lagging"}[4m]) == 1 unless ignoring (state) (
                    last_over_time(stalewatch_own_cache_state{state="ok"}[5m]) == 1
                    unless ignoring (state) resets(stalewatch_own_cache_state{state="lagging"}[20m]) > 1
                  )
                )
                  * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchWatchLagging", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 7m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} has a late watch{{ with printf `group by (resource)
              (max_over_time(stalewatch_own_cache_state{state="lagging"}[5m]) == 1 and on (cluster, namespace, job,
              instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q})` (or
              $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query }} of {{ range $i, $_ :=
              sortByLabel "resource" . }}{{ if lt $i 8 }}{{ if $i }}, {{ end }}{{ .Labels.resource }}{{ else if eq $i 8
              }} and more{{ end }}{{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}The controller is waiting for changes, or acting on stale objects. Its log has the
              reason.{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next: Check its CPU,
              its network and the API server.
        # Fires if a cache's lists or watches fail more times in 10 minutes than the threshold allows. The alert
        # waits longer than that 10-minute window before firing, so that a single API server restart doesn't trigger
        # it. Failures stop counting as soon as a cache recovers from a stall of over two minutes, unless it has
        # already recovered once within 20 minutes.
        - alert: StalewatchWatchFailing
          expr: |-
            max by (cluster, namespace, job, program, program_id) (
              max by (cluster, namespace, job, program, program_id) (
                ((
                  sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > 5
                  or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > 5
                ) unless on (cluster, namespace, job, instance, resource)
                  (resets(stalewatch_own_cache_state{state=~"stalled|never_synced"}[20m]) == 1 and avg_over_time(stalewatch_own_cache_state{state=~"stalled|never_synced"}[20m]) > 0.1))
                  * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              unless on (cluster, namespace, job) (
                (stalewatch_api_server_unreachable_seconds and on (cluster) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m]))
                unless on (cluster, namespace, job) ALERTS{alertname="StalewatchWatchFailing", alertstate="firing"}
              )
              or -2 * ALERTS{alertname="StalewatchWatchFailing", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 15m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} cannot list or watch its resources
            description: >-
              {{ if ne $value -2.0 }}{{ $value | printf "%.0f" }} requests for one cache have failed in 10 minutes. The
              cache is stale or empty.{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next:
              Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.
        # Fires if a recent relist found changes that a healthy-looking watch had missed. Only relists that verify
        # the cache count, because all other relists happen after a known gap in the watch.
        - alert: StalewatchEventsLost
          expr: |-
            max by (cluster, namespace, job, program, program_id) (
              sum by (cluster, namespace, job, program, program_id) (
                max by (cluster, namespace, job, instance, group, version, resource, change) (
                  increase(stalewatch_missed_watch_events_total[15m]) > 0
                  and ignoring (change, reason) increase(stalewatch_relists_total{reason="verification"}[15m]) > 0
                )
                  * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
              or -2 * ALERTS{alertname="StalewatchEventsLost", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 1m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Watches of {{ $labels.program }}{{ with $labels.namespace }}
              in {{ . }}{{ end }} have lost events
            description: >-
              {{ if ne $value -2.0 }}A relist found changes that an open watch had not delivered ({{ $value | printf
              "%.0f" }} in total). The cache is correct again. Other controllers may have lost events too, without
              noticing.{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next: Check the API
              server and any proxy in front of it.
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
            max by (cluster, namespace, job, program, program_id, controller) (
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
                  unless on (cluster, program_id) (
                    cache:stalewatch_internal_fresh:max5m == 1
                    unless on (cluster, program_id) (cache:stalewatch_internal_fresh:max5m == 0 and on (cluster, resource) controller:stale_sync_skips:total)
                  )
              ), 0.01)
              unless on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
              or -2 * ALERTS{alertname="StalewatchStaleSkips", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_behind:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 6m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}{{ $labels.program }}{{ with $labels.namespace }} in {{ .
              }}{{ end }} keeps waiting for its stale cache{{ range printf `topk(1, sum by (resource)
              (increase(controller:stale_sync_skips:total{controller=%q}[15m]) and on (cluster, namespace, job,
              instance) instance:stalewatch_internal_program:info{cluster=%q, namespace=%q, program=%q}))` (or
              $labels.controller "") (or $labels.cluster "") (or $labels.namespace "") (or $labels.program "") | query
              }}{{ with .Labels.resource }} of {{ . }}{{ end }}{{ end }}
            description: >-
              {{ if ne $value -2.0 }}Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{
              if $value }}{{ $value | humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them,
              so its work is delayed.{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next:
              Check its CPU, its network and the API server.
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
              max by (cluster, namespace, job, program, program_id) (
                (
                  instance:stalewatch_internal_read_wait:mean4m > 0.25
                  or instance:stalewatch_internal_read_wait:mean15m > 0.25
                    and instance:stalewatch_internal_read_wait:mean15m offset 9m > 0.25
                    unless max_over_time(count_over_time((instance:stalewatch_internal_read_wait:mean4m > 0.25)[450s:1m])[15m:1m]) >= 8
                )
                  * on (cluster, namespace, job, instance) group_left (program, program_id) instance:stalewatch_internal_program:info
              )
              unless on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
              or -2 * ALERTS{alertname="StalewatchStaleReads", alertstate="firing"}
                and on (cluster) last_over_time(cluster:stalewatch_internal_api_fault:group[3m])
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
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
              {{ if ne $value -2.0 }}A read waits {{ $value | humanizeDuration }} on average until the cache contains
              the program's latest writes. Its work is delayed.{{ else }}This can't be checked right now, so the alert
              stays open.{{ end }} Next: Check its CPU, its network and the API server.
    - name: stalewatch.self
      rules:
        # Fires if no metrics have arrived from a cluster's sidecar for 3 minutes. The rule doesn't use `up`,
        # because a cluster that remote-writes its metrics may stop sending anything at all.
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
            summary: "{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch is not running or not scraped"
            description: >-
              You won't get alerts about stuck Jobs or stale caches until Prometheus receives its metrics again. Those
              that are already firing stay open for up to a day. Next: kubectl get pods -A -l
              app.kubernetes.io/name=stalewatch
        # Fires if the sidecar cannot scrape a target. If the sidecar itself stops, the rule keeps using the last
        # value until StalewatchDown fires.
        - alert: StalewatchTargetDown
          expr: |-
            max by (cluster, target) (
              (
                max by (cluster, target) (stalewatch_target_up)
                or max by (cluster, target) (last_over_time(stalewatch_target_up[5m]))
              ) == 0
              unless on (cluster) last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
              or -2 * ALERTS{alertname="StalewatchTargetDown", alertstate="firing"}
                and on (cluster) (
                  last_over_time(cluster:stalewatch_internal_cut_off:timestamp[3m])
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 15m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: "{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch cannot scrape {{ $labels.target }}"
            description: >-
              {{ if ne $value -2.0 }}You won't get alerts about this target's stale caches until the scrape works
              again.{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next: stalewatch
              explain StalewatchTargetDown
        # Fires if there are more findings or CronJobs than `--max-series`. The `for` duration is shorter than the
        # query window, because the counter only increases once per dropped finding.
        - alert: StalewatchSeriesDropped
          expr: |-
            max by (cluster) (
              sum by (cluster) (increase(stalewatch_series_dropped_total[15m])) > 0
              or -2 * ALERTS{alertname="StalewatchSeriesDropped", alertstate="firing"}
                and on (cluster) cluster:stalewatch_internal_unwatched:group
            )
          for: 5m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: "{{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch is leaving objects out of its metrics"
            description: >-
              {{ if ne $value -2.0 }}Stalewatch has reached the limit of --max-series. You won't get alerts about the
              objects that it leaves out.{{ else }}This can't be checked right now, so the alert stays open.{{ end }}
              Next: stalewatch jobs
    - name: stalewatch.collectors
      rules:
        # The stores in which saving the sidecar's state keeps failing. The sidecar retries at least once a minute,
        # except that it only tries a forbidden or missing ConfigMap every 10 minutes.
        - record: store:stalewatch_internal_failed_saves:count
          expr: |-
            sum by (cluster, store) (increase(stalewatch_state_save_errors_total[15m])) > 10
              and sum by (cluster, store) (increase(stalewatch_state_save_errors_total[3m])) > 0
            or sum by (cluster, store) (increase(stalewatch_state_save_errors_total[15m])) > 0
              and sum by (cluster, store) (increase(stalewatch_state_save_errors_total[15m] offset 15m)) > 0 < 5
              and sum by (cluster, store) (increase(stalewatch_state_save_errors_total[15m] offset 30m)) > 0
        # Fires if a collector in the sidecar or the TypeScript library keeps failing, or the sidecar keeps failing
        # to save its state. That collector's gauges keep their last values, and a lost state only shows after the
        # next restart, so neither would be visible otherwise.
        - alert: StalewatchCollectorFailing
          expr: |-
            max by (cluster, store) (
              (
                min by (cluster) (last_over_time(stalewatch_scrape_collector_success[3m])) == 0
                or max by (cluster, store) (store:stalewatch_internal_failed_saves:count)
              )
              unless on (cluster, store) label_replace(max_over_time(stalewatch_api_server_unreachable_seconds[15m]) > 0, "store", "configmap", "", "")
              or -2 * ALERTS{alertname="StalewatchCollectorFailing", alertstate="firing", store!=""}
                and on (cluster) (
                  max_over_time(stalewatch_api_server_unreachable_seconds[15m]) > 0
                  or cluster:stalewatch_internal_unwatched:group
                )
                unless on (cluster) cluster:stalewatch_internal_day_long_fault:count
            )
          for: 5m
          keep_firing_for: 6m
          labels:
            severity: warning
          annotations:
            summary: >-
              {{ with $labels.cluster }}[{{ . }}] {{ end }}Stalewatch {{ with $labels.store }}cannot save its state to
              its {{ . }}{{ else }}is exporting old values{{ end }}
            description: >-
              {{ if ne $value -2.0 }}{{ if $labels.store }}After a restart, it may forget open alerts and how long
              problems have lasted.{{ else }}A collector is failing on every scrape, so some alerts can neither fire nor
              resolve.{{ end }}{{ else }}This can't be checked right now, so the alert stays open.{{ end }} Next: Search
              the process log for {{ if $labels.store }}Cannot save state{{ else }}Collector failed{{ end }}.
