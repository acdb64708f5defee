// The sidecar knows a program by a name or a lease, and Prometheus by its namespace and scrape job. These rules give the sidecar's alerts
// the `program_id` of the program's own alerts, so that Alertmanager can tell that both are about the same program.
//
// For example, the sidecar may report "cert-manager", while Prometheus scrapes the job "cert-manager-metrics". We
// record every name that each program might go by, and match on those. A name is remembered for a day, so that a dead
// program still matches. One that fits several programs matches none.
import { targetProgramInfo } from "../../lag/targets/index.ts";
import { INSTANCE, LEADER, queueAsController, WORKERS } from "../definitions.ts";
import { copyLabel, promql, relabel } from "../promql.ts";
import type { RuleGroup } from "./definition.ts";
import { NAMES, withProgram } from "./identity.ts";
import { last } from "./lost-scrapes.ts";

const ALIASES = "alias:stalewatch_internal_name:rank";
const ALIAS_IDS = "alias:stalewatch_internal_id:rank";
const AMBIGUOUS = "alias:stalewatch_internal_ambiguous:count";
const LEASE_IDS = "lease:stalewatch_internal_id:timestamp";
const EXPORTED_IDS = "target:stalewatch_internal_id:info";

/** Prometheus Operator names a job after a Service, or NAMESPACE/NAME after a PodMonitor. Kubebuilder adds to the name of its project. */
const WORKLOAD_IN_JOB = "(?:.+/)?(.+?)(?:-metrics(?:-service)?)?";
const PROJECT_IN_JOB = "(.+)-controller-manager-metrics-service";

/** Selects only the series that match, because VictoriaMetrics 1.79 gives the others an empty label, which makes duplicates. */
function aliasFrom(label: string, pattern: string): string {
  return relabel(`${NAMES}{${label}=~"${pattern}"}`, ["alias", "$1", label, pattern]);
}

/** Has one series with the value 1 for each name that fits exactly one program. The name is in the `program` label. */
const PROGRAM_IDS: string = `topk by (cluster, program) (1, ${ALIAS_IDS}) ^ 0
unless on (cluster, program) ${AMBIGUOUS}`;

/** The same for the sidecar's targets, by the program that a target exports, or else by its own name. */
export const TARGET_IDS: string = promql`topk by (cluster, target) (1,
  2 * ${EXPORTED_IDS}
  or ${relabel(PROGRAM_IDS, copyLabel("program", "target"))}
) ^ 0`;

const LEASES: string = `group by (${INSTANCE}, name) (${LEADER}{name!=""})`;
const UNIQUE_LEASES: string = `${ALIAS_IDS}{program=~"Lease .+"} unless on (cluster, program) ${AMBIGUOUS}`;
const CONTROLLERS: string = `group by (${INSTANCE}, controller) (${WORKERS} or ${queueAsController("workqueue_depth")})`;

export const programIdRules: RuleGroup = {
  name: "stalewatch.program-ids",
  records: {
    [ALIASES]: promql`# The names that the sidecar may have for each program: its own name, its workload, its scrape job without the
# usual suffixes, its lease or, with a lower rank, the name of one of its controllers.
max by (cluster, program_id, controller, alias) (
  2 * group by (cluster, program_id, alias) (
    ${aliasFrom("program", "(.+)")}
    or ${aliasFrom("program_id", "(?:[^/]+/)?(.+)")}
    or ${aliasFrom("workload", "(.+)")}
    or ${aliasFrom("job", WORKLOAD_IN_JOB)}
    or ${aliasFrom("job", PROJECT_IN_JOB)}
    or ${withProgram(relabel(LEASES, ["alias", "Lease $1", "name", "(.+)"]))}
  )
  or ${withProgram(relabel(CONTROLLERS, ["alias", "$1", "controller", "(.+)"]))}
)`,
    [ALIAS_IDS]: promql`# The names of the last day with their program_id, so that a dead program keeps its names.
max by (cluster, program, program_id, controller) (
  ${relabel(`last_over_time(${ALIASES}[1d])`, copyLabel("alias", "program"))}
)`,
    [AMBIGUOUS]: `# The names that fit several programs of a cluster. If an operator runs in two namespaces, the sidecar's alert
# can't be matched with either, and gets a notification of its own.
count by (cluster, program) (group by (cluster, program, program_id) (${ALIAS_IDS})) > 1`,
    [EXPORTED_IDS]: promql`# The program_id for each target of the sidecar that exports the name of its program.
group by (cluster, target, program_id) (
  ${last(targetProgramInfo.name)} * on (cluster, program) group_left (program_id) (
    ${PROGRAM_IDS}
  )
)`,
    [LEASE_IDS]: promql`# The program_id for each lease: that of its candidates in the same namespace or, for a lease in kube-system, of
# the only program with a lease of that name. The value is the time, so that the latest program wins.
max by (cluster, namespace, owner_name, program_id) (
  time() * ${withProgram(relabel(LEASES, ["owner_name", "$1", "name", "(.+)"]))}
  or ${relabel(UNIQUE_LEASES, ["owner_name", "$1", "program", "Lease (.+)"], ["namespace", "kube-system", "", ""])}
)`,
  },
  alerts: [],
};

/** Where to find the `program_id` for one of the sidecar's names. */
interface IdSource {
  /** Has one series with the value 1 for each name that fits a program. */
  readonly ids: string;
  /** The labels to match, of which the last one has the name. */
  readonly on: readonly string[];
  readonly copied: string;
}

const ID_SOURCES: Readonly<Record<"target" | "program" | "controller" | "lease", IdSource>> = {
  target: { ids: TARGET_IDS, on: ["target"], copied: "program_id" },
  program: { ids: PROGRAM_IDS, on: ["program"], copied: "program_id" },
  controller: { ids: PROGRAM_IDS, on: ["program"], copied: "program_id, controller" },
  lease: {
    ids: `topk by (cluster, namespace, owner_name) (1, last_over_time(${LEASE_IDS}[1d])) > bool 0`,
    on: ["namespace", "owner_name"],
    copied: "program_id",
  },
};

/**
 * Adds `program_id` to an operand. A name that fits no scraped program is its own id, so that the sidecar's alerts about it still match
 * each other. `names` must select a series for each name that the operand can have.
 */
export function withProgramId(operand: string, kind: keyof typeof ID_SOURCES, names: string): string {
  const { ids, on, copied } = ID_SOURCES[kind];
  const labels = ["cluster", ...on].join(", ");
  const ownNames = relabel(`group by (${labels}) (${names})`, ["program_id", "$1", on.at(-1) ?? "", "(.+)"]);
  return promql`${operand}
* on (${labels}) group_left (${copied}) topk by (${labels}) (1,
  2 * (${ids})
  or ${ownNames}
) ^ 0`;
}
