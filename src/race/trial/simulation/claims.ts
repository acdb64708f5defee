// Simulates the controllers of volumes.
import { fieldsAt } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import { type SimulatedController, type SimulatedCluster, START_MS } from "./controller.ts";

/** Binds each claim with the capacity that it asks for, also when it asks for more. */
export function claimController(simulation: SimulatedCluster): SimulatedController {
  const bind = async (claim: MirrorEntry): Promise<void> => {
    if (!(await simulation.pause(START_MS)) || claim.deletedAt !== undefined) return;
    const { accessModes } = fieldsAt(claim.object, "spec");
    await simulation.writeStatus(claim.type, claim.object, {
      phase: "Bound",
      accessModes,
      capacity: requestsOf(claim),
    });
  };
  return (entry) => {
    if (typeName(entry.type) === "persistentvolumeclaims")
      simulation.once(`${entry.object.metadata.uid} ${JSON.stringify(requestsOf(entry))}`, () => bind(entry));
  };
}

function requestsOf({ object }: MirrorEntry): unknown {
  return fieldsAt(fieldsAt(object, "spec"), "resources")["requests"];
}
