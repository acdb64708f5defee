import { API_SERVER_UNREACHABLE } from "./api-server.ts";
import type { RuleGroup } from "./definition.ts";
import {
  CONTROLLER,
  CONTROLLER_DOWN,
  firing,
  KNOWN_CONTROLLERS,
  NOT_ANSWERING,
  controllerAsProgram,
  PROCESS,
  PROGRAM_ALERTS,
} from "./programs.ts";

/** The controllers that Prometheus scrapes, except those of the sidecar, which StalewatchDown reports. */
const SCRAPED = `(controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)`;

const LEADER = "leader_election_master_status";

/** The controllers that another alert covers. A warning counts too: the sidecar knows the cause, and this alert would add nothing. */
const REPORTED = `${controllerAsProgram(KNOWN_CONTROLLERS)}
  and on (cluster, program) (${firing(NOT_ANSWERING, "critical")} or ${firing(NOT_ANSWERING, "warning")} or ${PROGRAM_ALERTS}{severity!="info"})
  or
  ${KNOWN_CONTROLLERS} and on (cluster, name) label_replace(${firing("StalewatchLeaderMissing")}, "name", "$1", "owner_name", "(.+)")
  or
  ${KNOWN_CONTROLLERS} and on (cluster) ${firing(API_SERVER_UNREACHABLE, "critical")}`;

/** Alerts if a program of the library or controller-runtime is down or has no leader, unless it is uninstalled or has no pods. */
export const availabilityRules: RuleGroup = {
  name: "stalewatch.availability",
  records: {
    // A process that is down exports nothing, so the rule reads its own last value for as long as the job has targets.
    [KNOWN_CONTROLLERS]: `group by (${CONTROLLER}, name) (
  ${SCRAPED}
  or
  ${LEADER} and on (cluster, job, instance) ${SCRAPED}
  or
  last_over_time(${KNOWN_CONTROLLERS}[1d]) and on (${PROCESS}) up
)`,
  },
  alerts: [
    {
      name: CONTROLLER_DOWN,
      severity: "critical",
      needsNoSidecar: true,
      // The value is the number of replicas that answer.
      expr: `sum by (${PROCESS}) (up and on (${PROCESS}) ${KNOWN_CONTROLLERS})
and
(max by (${PROCESS}) (${LEADER}) or max by (${PROCESS}) (up)) == 0
unless on (${PROCESS})
((
  ${REPORTED}
) unless on (${PROCESS}) ${firing(CONTROLLER_DOWN)})`,
      // Longer than a rollout, and than the sidecar needs to report the same program.
      for: "10m",
      when: "Prometheus can scrape no replica of a controller, or none is the leader",
      summary: "{{ $labels.job }} {{ if gt $value 0.0 }}has no leader{{ else }}is down{{ end }}",
      description:
        "{{ if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ else }}Prometheus can scrape none of its replicas.{{ end }} Changes to its objects have no effect until one works again.",
      next: "kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}",
      dashboard: "controllers",
    },
  ],
};
