import { promql, relabel } from "../promql.ts";
import { API_SERVER_UNREACHABLE } from "./api-server.ts";
import type { RuleGroup } from "./definition.ts";
import {
  CONTROLLER,
  CONTROLLER_DOWN,
  firing,
  KNOWN_PROGRAMS,
  NOT_ANSWERING,
  controllerAsProgram,
  PROCESS,
  PROGRAM_ALERTS,
} from "./programs.ts";

/** The controllers that Prometheus scrapes, except those of the sidecar, which StalewatchDown reports. */
const SCRAPED = `(controller_runtime_max_concurrent_reconciles unless on (cluster, job, instance) stalewatch_check_threshold_seconds)`;

const LEADER = "leader_election_master_status";
const KNOWN = "controller:stalewatch_known:group";
const EXPLAINED = "job:stalewatch_outage_explained:group";

/** Alerts if a program of the library or controller-runtime is down or has no leader, unless it is uninstalled or has no pods. */
export const availabilityRules: RuleGroup = {
  name: "stalewatch.availability",
  records: {
    [KNOWN]: `# The controllers and leases of each process but the sidecar. A process that is down exports nothing, so the rule
# reads its own last value for as long as the job has targets.
group by (${CONTROLLER}, name) (
  ${SCRAPED}
  or ${LEADER} and on (cluster, job, instance)
    ${SCRAPED}
  or last_over_time(${KNOWN}[1d]) and on (${PROCESS}) up
)`,
    [KNOWN_PROGRAMS]: promql`# The names that other alerts may have for the program of each controller: its job, or the controller itself.
group by (${CONTROLLER}, program) (
  ${controllerAsProgram(KNOWN)}
)`,
    [EXPLAINED]: promql`# The processes whose outage would be no news, because their lease or the API server has an alert.
group by (${PROCESS}) (
  ${KNOWN} and on (cluster, name) ${relabel(firing("StalewatchLeaderMissing"), ["name", "$1", "owner_name", "(.+)"])}
  or ${KNOWN}
    and on (cluster) ${firing(API_SERVER_UNREACHABLE, "critical")}
)`,
  },
  alerts: [
    {
      name: CONTROLLER_DOWN,
      severity: "critical",
      needsNoSidecar: true,
      // The value is the number of replicas that answer.
      expr: `sum by (${PROCESS}) (up and on (${PROCESS}) ${KNOWN})
and (max by (${PROCESS}) (${LEADER}) or max by (${PROCESS}) (up)) == 0`,
      coveredBy: [
        `(${EXPLAINED} or ${KNOWN_PROGRAMS} and on (cluster, program) (
  ${firing(NOT_ANSWERING, "warning|critical")}
  or ${PROGRAM_ALERTS}{severity!="info"}
))`,
        PROCESS,
      ],
      // Longer than a rollout, and than the sidecar needs to report the same program.
      for: "10m",
      when: "Prometheus can scrape no replica of a controller, or none is the leader",
      why: "It stays silent if even a warning has reported the program first, because that one knows the cause.",
      summary: "{{ $labels.job }} {{ if gt $value 0.0 }}has no leader{{ else }}is down{{ end }}",
      description:
        "{{ if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ else }}Prometheus can scrape none of its replicas.{{ end }} Changes to its objects have no effect until one works again.",
      next: "kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}",
    },
  ],
};
