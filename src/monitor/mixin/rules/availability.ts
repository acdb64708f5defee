import {
  controllerProcesses,
  crashLoops,
  downPrograms,
  INSTANCE,
  JOB,
  jobAsName,
  LEADER,
  liveProcesses,
  PROGRAM,
  PROGRAM_IN_JOB,
  PROGRAM_INFO,
  pushingPrograms,
  VANISHED_MINUTES,
} from "../definitions.ts";
import { promql, relabel } from "../promql.ts";
import { API_SERVER_UNREACHABLE } from "./api-server.ts";
import type { RuleGroup } from "./definition.ts";
import {
  ALIASES,
  EXPECTED,
  LEASE_ALIAS,
  NAMES,
  PROGRAM_NAME,
  recorded,
  reported,
  reportedRecords,
  withProgram,
} from "./identity.ts";
import { CAUSES, CONTROLLER_DOWN, firing } from "./programs.ts";

const LIVE = "instance:stalewatch_internal_live:group";
const CRASHING = "instance:stalewatch_internal_crash_loop:group";

const WITH_TARGET = `(${NAMES} and on (${INSTANCE}) up)`;
const NEVER_SCRAPED = `up == 0 unless on (${INSTANCE}) ${NAMES}`;
/** A program that has begun to export a name no longer runs under that of its scrape job. */
const FORMER_NAMES = jobAsName(`group by (${JOB}) (${PROGRAM_INFO})`);

/** During a rollout, the holder of a lease may export another name than its standby. */
const WITH_LEADER = `(
  ${LIVE} and on (${INSTANCE}) (
    ${LEADER} and on (${JOB}, name)
      (${LEADER} == 1 unless on (${INSTANCE}) ${CRASHING})
  )
)`;

function expiredLeases(matchers: string = ""): string {
  return relabel(`ALERTS{alertname="StalewatchLeaderMissing", alertstate="firing"${matchers}}`, [
    "target",
    LEASE_ALIAS,
    "owner_name",
    "(.+)",
  ]);
}

/** A lease in another namespace belongs to another installation, unless that is kube-system. */
const EXPLAINED = promql`(
  ${reported(`alertname!~"${CAUSES}|StalewatchApiServerStale"`)}
  or ${EXPECTED} and on (cluster) ${firing(API_SERVER_UNREACHABLE, "critical")}
  or ${ALIASES} and on (cluster, namespace, target) ${expiredLeases()}
  or ${ALIASES} and on (cluster, target) ${expiredLeases(', namespace="kube-system"')}
  or ${ALIASES}{namespace=""} and on (cluster, target) ${expiredLeases()}
)`;

/** Alerts if a program of a library or controller-runtime is down, keeps crashing or has no leader, unless it has no pods. */
export const availabilityRules: RuleGroup = {
  name: "stalewatch.availability",
  records: {
    ...reportedRecords,
    [EXPECTED]: promql`# Internal. The programs that should run. One stays while it has a target, while its whole job is down, or while a
# new target that has never answered may be its pod. One that pushes its metrics stays for ${VANISHED_MINUTES} minutes.
group by (${PROGRAM_IN_JOB}) (
  ${withProgram(controllerProcesses(recorded))}
  or last_over_time(${EXPECTED}[1d])
    and on (${PROGRAM_IN_JOB}) ${WITH_TARGET}
  or last_over_time(${EXPECTED}[1d])
    and on (${JOB}) max by (${JOB}) (up) == 0
    unless on (${JOB}) ${WITH_TARGET}
  or last_over_time(${EXPECTED}[15m])
    and on (${JOB}) (${NEVER_SCRAPED} unless up offset 1h)
    unless on (${PROGRAM_IN_JOB}) ${FORMER_NAMES}
  or ${firing(CONTROLLER_DOWN)}
    and on (${JOB}) (${NEVER_SCRAPED})
  or ${pushingPrograms(recorded)}
)`,
    [LIVE]: `# Internal. The processes of those programs whose metrics arrive.
${liveProcesses(recorded)}
and on (${JOB}) ${NAMES}`,
    [CRASHING]: `# Internal. The processes that have restarted twice in 20 minutes, last within 5. Without a start time, each
# series of failed scrapes counts as a restart.
${withProgram(crashLoops(recorded))}`,
  },
  alerts: [
    {
      name: CONTROLLER_DOWN,
      severity: "critical",
      needsNoSidecar: true,
      expr: `${downPrograms(recorded, { expected: EXPECTED, live: LIVE, crashing: CRASHING })}
unless on (${PROGRAM_IN_JOB}) ${WITH_LEADER}`,
      coveredBy: [[EXPLAINED, PROGRAM]],
      // Longer than a rollout, and than the sidecar needs to report the same program.
      for: "10m",
      when: "each replica of a program is down, in a crash loop, or not the leader",
      why: "Its value is the number of live replicas, or -1 in a crash loop, and it stays silent if even a warning has named the cause first.",
      summary: `${PROGRAM_NAME} {{ if gt $value 0.0 }}has no leader{{ else if lt $value 0.0 }}keeps crashing{{ else }}is down{{ end }}`,
      description:
        "{{ if gt $value 0.0 }}No replica that Prometheus can scrape holds the lease.{{ else if lt $value 0.0 }}No replica stays up. Read why with kubectl logs --previous.{{ else }}Prometheus gets metrics from none of its replicas.{{ end }} Changes to its objects have no effect until one works again.",
      next: "kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}",
    },
  ],
};
