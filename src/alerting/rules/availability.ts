// Alerts when a program has no working replica.
//
// `up` alone isn't enough: a standby is up while nobody holds the lease, and a crashing pod is up between crashes. So
// each process gets a health score, and the alert fires if even the best one is below 3. A program that was scaled to
// zero also has no replicas, so another rule records which ones should be running.
import { crashLoops, INSTANCE, JOB, LEADER, PROGRAM_IN_JOB, PROGRAM_INFO, scraped, WORKERS } from "../definitions.ts";
import { promql } from "../promql.ts";
import { PROGRAM_CUT_OFF } from "./api-server-faults.ts";
import type { RuleGroup } from "./definition.ts";
import { ABOUT_PROGRAM, LAST_SEEN, NAMES, PROCESSES, PROGRAM_NAME } from "./identity.ts";
import { recent } from "./lost-scrapes.ts";

/**
 * How long a program without an `up` series counts as down after its last sample. After that, we assume that it was
 * removed.
 */
const VANISHED_MINUTES = 60;

const CRASHING = "instance:stalewatch_internal_crashing:group";
const HEALTH = "instance:stalewatch_internal_health:score";
const EXPECTED = "program:stalewatch_internal_expected:group";

/** Alerts if a program that uses a library or controller-runtime is down, keeps crashing or has no leader, unless it has no pods. */
export const availabilityRules: RuleGroup = {
  name: "stalewatch.availability",
  records: {
    [CRASHING]: `# The processes that have restarted twice in 20 minutes, most recently within the last 5. For a process that
# doesn't export its start time, repeated outages count as restarts.
${crashLoops(scraped())}`,
    [HEALTH]: `# Each process gets the score of the first branch that fits it: 3 if its lease has a working leader, 2 if it
# keeps crashing, 1 if it waits for a lease that nobody holds, and 3 if it runs without an election.
3 * ${NAMES} and on (${INSTANCE}) (
  ${LEADER} and on (${JOB}, name) (
    ${LEADER} == 1
    unless on (${INSTANCE}) ${CRASHING}
  )
)
or 2 * ${NAMES}
  and on (${INSTANCE}) ${CRASHING}
or 1 * ${NAMES}
  and on (${INSTANCE}) ${LEADER}
or 3 * ${NAMES}
  and on (${INSTANCE}) (${PROGRAM_INFO} or ${WORKERS})`,
    [EXPECTED]: promql`# The programs that should be running. In the order of the branches: the program still has a process, one of its
# targets is down or crashing, or all targets of its job are down, or of its workload in a shared job. It also counts
# for an hour if its job has a new target that has never responded, or if it pushes its metrics and so has no target. Without
# an exported name, that only holds while no known workload or library is left in its job. A program that was scaled to
# zero doesn't count.
group by (${ABOUT_PROGRAM}) (topk by (${PROGRAM_IN_JOB}) (1,
  ${LAST_SEEN}
    and on (${PROGRAM_IN_JOB}) ${NAMES}
  or ${LAST_SEEN}
    and on (${INSTANCE}) (up == 0 or ${CRASHING})
  or ${LAST_SEEN} and on (${JOB}, workload) (
    max by (${JOB}) (up) == 0
    or max by (${JOB}, workload) (${PROCESSES}{workload!=""}) == 0
  )
  or ${LAST_SEEN} > time() - ${VANISHED_MINUTES * 60}
    unless on (${JOB}) (
      last_over_time(up[${VANISHED_MINUTES + 5}m]) unless on (${JOB})
        (up == 0 unless on (${INSTANCE}) (up offset ${VANISHED_MINUTES}m or ${LAST_SEEN}))
    )
    unless on (${JOB}, exported) group by (${JOB}) (
      ${PROGRAM_INFO}
      or ${LAST_SEEN} and on (${JOB}, workload) ${PROCESSES}{workload!=""}
    )
))`,
  },
  alerts: [
    {
      name: "StalewatchControllerDown",
      severity: "critical",
      expr: `${EXPECTED} * on (${PROGRAM_IN_JOB}) group_left () max by (${PROGRAM_IN_JOB}) (
  ${recent(HEALTH)}
  or 0 * ${EXPECTED}
) < 3`,
      // Longer than a rollout, and than the sidecar needs to report the same program.
      for: "10m",
      heldBy: [PROGRAM_CUT_OFF],
      when: "every replica of a program is down, in a crash loop, or not the leader",
      why: "The value describes the healthiest replica: 2 if it keeps crashing, 1 if it isn't the leader, or 0 if Prometheus hasn't reached any replica for 150 s.",
      summary: `${PROGRAM_NAME} {{ if eq $value 2.0 }}keeps crashing{{ else if eq $value 1.0 }}has no leader{{ else }}is down{{ end }}`,
      description:
        "{{ if eq $value 2.0 }}No replica stays up. To see why, run kubectl logs POD --previous.{{ else if eq $value 1.0 }}No replica that Prometheus can scrape holds the lease.{{ else }}Prometheus can't scrape any of its replicas. If they're crashing, kubectl logs POD --previous shows why.{{ end }} Changes to its objects have no effect until a replica recovers.",
      next: "kubectl get pods {{ with $labels.namespace }}-n {{ . }}{{ else }}-A{{ end }}",
    },
  ],
};
