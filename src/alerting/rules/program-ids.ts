// The sidecar exports `program_id` on a controller's findings. Its other series only name a target, a Lease or a program, so
// they get the id from a series of the sidecar that has both.
import { promql, relabel } from "../promql.ts";
import { last } from "./lost-scrapes.ts";

/** Has the `program_id` of each target whose workload the sidecar knows. */
export const TARGET_IDS: string = last('stalewatch_target_program_info{program_id!=""}');

interface IdSource {
  readonly ids: string;
  /** The labels to match, of which the last one has the name. */
  readonly on: readonly string[];
}

const ID_SOURCES: Readonly<Record<"target" | "program" | "lease", IdSource>> = {
  target: { ids: TARGET_IDS, on: ["target"] },
  program: { ids: last('stalewatch_controller_status{status="ok", program_id!=""}'), on: ["program"] },
  lease: {
    ids: relabel(last("stalewatch_controller_lease_info"), ["namespace", "$1", "object_namespace", "(.*)"]),
    on: ["namespace", "owner_name"],
  },
};

/**
 * Adds `program_id` to an operand. A name whose workload is unknown is its own id, so that the sidecar's alerts about it still match
 * each other. `names` must select a series for each name that the operand can have.
 */
export function withProgramId(operand: string, kind: keyof typeof ID_SOURCES, names: string): string {
  const { ids, on } = ID_SOURCES[kind];
  const labels = ["cluster", ...on].join(", ");
  const ownNames = relabel(`group by (${labels}) (${names})`, ["program_id", "$1", on.at(-1) ?? "", "(.+)"]);
  return promql`${operand}
* on (${labels}) group_left (program_id) topk by (${labels}) (1,
  2 + ${ids}
  or ${ownNames}
) ^ 0`;
}
