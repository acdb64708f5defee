import { compareText, omitUndefined, oneLine } from "../../runtime/base/index.ts";
import { keyOf } from "../../runtime/kube/index.ts";
import { shortened } from "../findings/index.ts";
import { CONTROLLER_MANAGER, GARBAGE_COLLECTOR, isOfKubernetes, type Profile } from "../profiles/index.ts";
import { pluralOf } from "../sources/index.ts";
import { wordsOf } from "./process/names.ts";
import type { Process, Processes } from "./process/processes.ts";
import type { QueryContext, Row, Share } from "./share.ts";

/** Groups shares into rows, and finds the process of each. Adds a row for each stopped process that no share has. */
export function rowsOf(shares: readonly Share[], { processes, isSelected }: QueryContext): readonly Row[] {
  const [named, unnamed] = [shares.filter(hasName), shares.filter((share) => !hasName(share))];
  const rows = new Map<string, Row>();
  for (const [name, own] of Map.groupBy(named.toSorted(byOrigin), ({ controller }) => controller)) {
    const process = processOf(own as [Share], processes);
    rows.set(name, { name, program: programOf(own[0] as Share), shares: own, process });
  }
  for (const share of unnamed.toSorted((a, b) => compareText(pluralOf(a.waits.type), pluralOf(b.waits.type)))) {
    const process = processOf([share], processes);
    // The row of a part of a program, such as the Deployment controller, does not take other types.
    const same = rows.values().find((row) => row.name === row.program && isSameProcess(row.process, process));
    const name = (share.row = same?.name ?? nameOfProgram(share, process));
    const row = rows.get(name) ?? { name, program: name, shares: [], process };
    rows.set(name, { ...row, shares: [...row.shares, share] });
  }
  for (const process of processes.others()) {
    const { object } = process.workload;
    const name = rows.has(object.metadata.name) ? keyOf(object.metadata) : object.metadata.name;
    if (isSelected(object)) rows.set(name, { name, program: name, shares: [], process });
  }
  return [...rows.values()];
}

function hasName({ controller, waits: { type } }: Share): boolean {
  return type.origin !== "found" || type.profile.controller !== undefined || controller !== type.controller;
}

function byOrigin(a: Share, b: Share): number {
  return Number(a.waits.type.origin === "found") - Number(b.waits.type.origin === "found");
}

/** An object can name another controller than that of the profile, such as a second scheduler. */
function namesOf({ controller, waits: { type } }: Share): Pick<Profile, "program" | "lease" | "workload"> {
  if (controller === type.controller) return type.profile;
  return controller === GARBAGE_COLLECTOR ? CONTROLLER_MANAGER : { lease: controller, workload: controller };
}

function programOf(share: Share): string {
  return namesOf(share).program ?? share.controller;
}

function processOf(shares: readonly [Share, ...Share[]], processes: Processes): Process {
  const { controller, waits } = shares.find(({ waits: { habits } }) => habits.manager !== undefined) ?? shares[0];
  const { group, kind } = waits.type;
  const { program, ...names } = namesOf(shares[0]);
  // The kubelet writes the status of a pod, and a controller of Kubernetes has no other Lease than that of its program.
  const hasClues = controller === waits.type.controller && !(isOfKubernetes(group) && program !== undefined);
  return processes.of({
    ...omitUndefined({ lease: names.lease, workload: names.workload }),
    ...(hasClues && { clues: { group, kind, manager: waits.habits.manager } }),
    lastSeenAt: Math.max(
      ...shares.map(({ waits: all }) => Math.max(all.lastAnswerAt, all.lastRunAt, all.lastStatusAt)),
    ),
  });
}

function isSameProcess(a: Process, b: Process): boolean {
  const [ofA, ofB] = [a, b].map(({ workload, lease }) => (workload?.object ?? lease)?.metadata.uid);
  return ofA !== undefined && ofA === ofB;
}

/** Field managers are often just "manager", and Leases have a hash. */
function nameOfProgram({ waits: { type, habits } }: Share, { workload, lease }: Process): string {
  const { manager = "" } = habits;
  if (workload) return workload.object.metadata.name;
  if (wordsOf(manager).length > 0 || lease?.metadata.name === manager) return shortened(oneLine(manager), 63);
  return isOfKubernetes(type.group) ? type.controller : type.group;
}
