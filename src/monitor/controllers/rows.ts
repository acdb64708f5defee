import { compareText, omitUndefined, oneLine } from "../../runtime/base/index.ts";
import { keyOf } from "../../runtime/kube/index.ts";
import { shortened } from "../findings/index.ts";
import { CONTROLLER_MANAGER, GARBAGE_COLLECTOR, isOfKubernetes, type Profile } from "../profiles/index.ts";
import { pluralOf } from "../sources/index.ts";
import { wordsOf } from "./process/names.ts";
import type { Process, Processes } from "./process/processes.ts";
import type { QueryContext, Row, ControllerObjects } from "./row.ts";

/** Groups byType into rows, and finds the process of each. Adds a row for each stopped process that no objects has. */
export function rowsOf(byType: readonly ControllerObjects[], { processes, isSelected }: QueryContext): readonly Row[] {
  const [named, unnamed] = [byType.filter(hasName), byType.filter((objects) => !hasName(objects))];
  const rows = new Map<string, Row>();
  for (const [name, own] of Map.groupBy(named.toSorted(byOrigin), ({ controller }) => controller)) {
    const process = processOf(own as [ControllerObjects], processes);
    rows.set(name, { name, program: programOf(own[0] as ControllerObjects), byType: own, process });
  }
  for (const objects of unnamed.toSorted((a, b) => compareText(pluralOf(a.waits.type), pluralOf(b.waits.type)))) {
    const process = processOf([objects], processes);
    // The row of a part of a program, such as the Deployment controller, does not take other types.
    const same = rows.values().find((row) => row.name === row.program && isSameProcess(row.process, process));
    const name = (objects.row = same?.name ?? nameOfProgram(objects, process));
    const row = rows.get(name) ?? { name, program: name, byType: [], process };
    rows.set(name, { ...row, byType: [...row.byType, objects] });
  }
  for (const process of processes.others()) {
    const { object } = process.workload;
    const name = rows.has(object.metadata.name) ? keyOf(object.metadata) : object.metadata.name;
    if (isSelected(object)) rows.set(name, { name, program: name, byType: [], process });
  }
  return [...rows.values()];
}

function hasName({ controller, waits: { type } }: ControllerObjects): boolean {
  return type.policy.isRequested || type.profile.controller !== undefined || controller !== type.controller;
}

function byOrigin(a: ControllerObjects, b: ControllerObjects): number {
  return Number(!a.waits.type.policy.isRequested) - Number(!b.waits.type.policy.isRequested);
}

/** An object can name another controller than that of the profile, such as a second scheduler. */
function namesOf({ controller, waits: { type } }: ControllerObjects): Pick<Profile, "program" | "lease" | "workload"> {
  if (controller === type.controller) return type.profile;
  return controller === GARBAGE_COLLECTOR ? CONTROLLER_MANAGER : { lease: controller, workload: controller };
}

function programOf(objects: ControllerObjects): string {
  return namesOf(objects).program ?? objects.controller;
}

function processOf(byType: readonly [ControllerObjects, ...ControllerObjects[]], processes: Processes): Process {
  const { controller, waits } = byType.find(({ waits: { stats } }) => stats.manager !== undefined) ?? byType[0];
  const { group, kind } = waits.type;
  const { program, ...names } = namesOf(byType[0]);
  // The kubelet writes the status of a pod, and a controller of Kubernetes has no other Lease than that of its program.
  const hasClues = controller === waits.type.controller && !(isOfKubernetes(group) && program !== undefined);
  return processes.of({
    ...omitUndefined({ lease: names.lease, workload: names.workload }),
    ...(hasClues && { clues: { group, kind, manager: waits.stats.manager } }),
    lastSeenAt: Math.max(
      ...byType.map(({ waits: all }) => Math.max(all.lastAnswerAt, all.lastRunAt, all.lastStatusAt)),
    ),
  });
}

function isSameProcess(a: Process, b: Process): boolean {
  const [ofA, ofB] = [a, b].map(({ workload, lease }) => (workload?.object ?? lease)?.metadata.uid);
  return ofA !== undefined && ofA === ofB;
}

/** Field managers are often just "manager", and Leases have a hash. */
function nameOfProgram({ waits: { type, stats } }: ControllerObjects, { workload, lease }: Process): string {
  const { manager = "" } = stats;
  if (workload) return workload.object.metadata.name;
  if (wordsOf(manager).length > 0 || lease?.metadata.name === manager) return shortened(oneLine(manager), 63);
  return isOfKubernetes(type.group) ? type.controller : type.group;
}
