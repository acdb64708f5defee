// Gives the sidecar's series the `program_id` that the rules derive from a pod's name, so that Alertmanager can tell that an
// alert from each is about the same operator.
import type { DeepReadonly, Lease } from "../../library/kube/index.ts";
import { controlPlaneId, programId } from "../../lag/targets/index.ts";
import { causeLabel } from "../../cluster/findings/index.ts";
import type { ControllerView } from "../report.ts";
import { electionsAmong } from "./elections.ts";
import type { AppsWorkload, Workloads } from "./workloads.ts";

/** What the alerts need to know about programs, whether or not they have a row. */
export interface ProgramStates {
  readonly leases: readonly { readonly namespace: string; readonly name: string; readonly id: string }[];
  /** The ids of the programs that were scaled to zero or deleted. */
  readonly removed: readonly string[];
}

/** If the workload is unknown or just a guess, the id is the program's name, which matches no scraped program. */
export function programIdOf({ program, workload }: ControllerView): string {
  if (workload && !workload.isGuess) return programId(workload.namespace, workload.name);
  return controlPlaneId(program) ?? causeLabel(program);
}

/** Also follows each workload that holds a Lease, so that it's remembered after its deletion. */
export function programStates(leases: readonly DeepReadonly<Lease>[], workloads: Workloads): ProgramStates {
  const elections = electionsAmong(leases, workloads);
  for (const { workload } of elections) if (workload) workloads.follow(workload);
  return {
    leases: elections.flatMap(({ lease: { metadata }, workload }) => {
      const id = workload ? idOfWorkload(workload) : controlPlaneId(metadata.name);
      return id === undefined ? [] : { namespace: metadata.namespace ?? "", name: metadata.name, id };
    }),
    removed: workloads.removed().map(idOfWorkload),
  };
}

function idOfWorkload({ object: { metadata } }: AppsWorkload): string {
  return programId(metadata.namespace ?? "", metadata.name);
}
