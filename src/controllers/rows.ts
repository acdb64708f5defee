import { compareText, omitUndefined, oneLine } from "../library/base/index.ts";
import { isOfKubernetes, keyOf } from "../library/kube/index.ts";
import { shortened } from "../cluster/findings/index.ts";
import { CONTROLLER_MANAGER, GARBAGE_COLLECTOR, type Profile } from "../cluster/profiles/index.ts";
import { linkKey, pluralOf, type UnreadableType, whyNotInNamespaces } from "../cluster/sources/index.ts";
import { mayBeController } from "./process/link.ts";
import { programOfManager, distinctWords } from "./process/names.ts";
import type { ControllerProcess } from "./process/processes.ts";
import type { ControllerObjects, QueryContext, ControllerRow } from "./row.ts";

/** The process of one type. */
interface TypeProcess {
  readonly objects: ControllerObjects;
  readonly process: ControllerProcess;
}

/**
 * Groups the objects into one row per controller, and finds each row's process.
 *
 * A profile names a type's controller, so Deployments get their own row although kube-controller-manager runs many
 * others. Without a profile, we only know the program: an operator that reconciles Widgets and Gadgets gets one row for
 * both, named after its workload. A process without any objects gets a row too, if it has stopped, has lost its types,
 * or has a role for some.
 */
export function buildRows(
  all: readonly ControllerObjects[],
  unreadable: readonly UnreadableType[],
  context: QueryContext,
): readonly ControllerRow[] {
  const rows = new Map<string, ControllerRow>();
  for (const [name, own] of Map.groupBy(all.filter(hasName).toSorted(requestedFirst), ({ controller }) => controller)) {
    const byType = own as [ControllerObjects];
    rows.set(name, { name, program: programName(byType[0]), byType, process: findProcess(byType, context) });
  }
  const named = [...rows.values()].flatMap(({ byType, process }) => byType.map((objects) => ({ objects, process })));
  const unnamed = all
    .filter((objects) => !hasName(objects))
    .toSorted((a, b) => compareText(pluralOf(a.waits.type), pluralOf(b.waits.type)))
    .map((objects) => ({ objects, process: findProcess([objects], context) }));
  const byGroup = Map.groupBy([...named.filter(isOfItsType), ...unnamed], ({ objects }) => objects.waits.type.group);
  for (const linked of unnamed) {
    const siblings = byGroup.get(linked.objects.waits.type.group) ?? [];
    addType(rows, linked.objects, borrowProcess(linked, siblings) ?? linked.process);
  }
  for (const objects of unreadable) addUnreadable(rows, objects, context);
  addWithoutObjects(rows, context);
  return [...rows.values()];
}

/** Adds a type whose list fails to the row that has its objects, or else to that of its workload. */
function addUnreadable(rows: Map<string, ControllerRow>, failure: UnreadableType, context: QueryContext): void {
  const row =
    rows.values().find(({ byType }) => byType.some(({ waits }) => pluralOf(waits.type) === pluralOf(failure.type))) ??
    rowOfUnreadable(rows, failure, context);
  if (row) rows.set(row.name, { ...row, unreadable: [...(row.unreadable ?? []), failure] });
}

function rowOfUnreadable(
  rows: ReadonlyMap<string, ControllerRow>,
  { type }: UnreadableType,
  { processes, namespaces }: QueryContext,
): ControllerRow | undefined {
  if (whyNotInNamespaces(type, namespaces)) return undefined;
  const clues = { type, controller: undefined, manager: undefined, reporters: () => [] };
  const process = processes.find({ clues, lastSeenAt: Number.NEGATIVE_INFINITY });
  const same = rows.values().find((row) => row.name === row.program && isSameProcess(row.process, process));
  const name = process.workload && freeName(process.workload.object.metadata.name, process, rows);
  if (same || name === undefined) return same;
  return rows.get(name) ?? { name, program: name, byType: [], process };
}

function addWithoutObjects(rows: Map<string, ControllerRow>, context: QueryContext): void {
  const known = new Set(rows.values().map(({ process }) => process.workload));
  const others = context.processes.others().map((process) => ({ process }));
  for (const { process } of others) known.add(process.workload);
  const withoutTypes = context.processes.withoutTypes().filter(({ process }) => !known.has(process.workload));
  const active = [...rows.values()].flatMap(({ byType, unreadable = [], process }) =>
    process.workload ? [...byType.map(({ waits }) => waits), ...unreadable].map(({ type }) => linkKey(type)) : [],
  );
  const byRole = context.processes
    .withRoles(new Set(active))
    .filter(({ process }) => !known.has(process.workload))
    .map(({ process, types }) => {
      const unchecked = context.unchecked.filter(({ type, reason }) => types.includes(type) && reason !== "skipped");
      return unchecked.length === types.length ? { process, unchecked } : { process, isWithoutObjects: true };
    });
  for (const other of [...others, ...withoutTypes, ...byRole]) {
    const { object } = other.process.workload;
    const name = rows.has(object.metadata.name) ? keyOf(object.metadata) : object.metadata.name;
    if (context.isSelected(object)) rows.set(name, { name, program: name, byType: [], ...other });
  }
}

/**
 * Whether this is the type's own controller. The garbage collector, or a controller that an object names, says nothing
 * about the type's program.
 */
function isOfItsType({ objects: { controller, waits } }: TypeProcess): boolean {
  return controller === waits.type.controller;
}

function addType(rows: Map<string, ControllerRow>, objects: ControllerObjects, process: ControllerProcess): void {
  // The row of a part of a program, such as the Deployment controller, does not take other types.
  const same = rows.values().find((row) => row.name === row.program && isSameProcess(row.process, process));
  const name = same?.name ?? freeName(nameOfProgram(objects, process), process, rows);
  const row: ControllerRow = rows.get(name) ?? { name, program: name, byType: [], process };
  const isBetter = rateProcess(process) > rateProcess(row.process);
  objects.row = name;
  const guessed = [...(row.guessed ?? []), ...(process.link?.isGuess ? [pluralOf(objects.waits.type)] : [])];
  rows.set(name, { ...row, guessed, byType: [...row.byType, objects], process: isBetter ? process : row.process });
}

/** Returns NAMESPACE/NAME if the name is taken. Workloads in several namespaces may be called `controller-manager`. */
function freeName(name: string, { workload }: ControllerProcess, rows: ReadonlyMap<string, ControllerRow>): string {
  return workload && rows.get(name)?.process.workload ? keyOf(workload.object.metadata) : name;
}

/**
 * Borrows a better-known process from another type. Types in one group belong to the same program if their status has
 * the same field manager.
 */
function borrowProcess(
  { objects, process }: TypeProcess,
  siblings: readonly TypeProcess[],
): ControllerProcess | undefined {
  const { type, stats } = objects.waits;
  if (stats.manager === undefined || isOfKubernetes(type.group)) return undefined;
  const writer = programOfManager(stats.manager);
  const candidates = process.link?.candidates ?? [];
  const better = siblings.filter(({ objects: { waits }, process: other }) => {
    if (programOfManager(waits.stats.manager ?? "") !== writer || rateProcess(other) <= rateProcess(process))
      return false;
    const { workload } = other;
    return !workload || (mayBeController(workload, type) && (candidates.length === 0 || candidates.includes(workload)));
  });
  const first = better[0]?.process;
  return first && better.every((other) => isSameProcess(other.process, first)) ? first : undefined;
}

const CERTAINTY = { unknown: 0, guess: 1, known: 2 };

function rateProcess({ workload, lease, link, isNamed }: ControllerProcess): number {
  if (!workload && !lease) return CERTAINTY.unknown;
  return !isNamed && (link?.isGuess || !workload) ? CERTAINTY.guess : CERTAINTY.known;
}

function hasName({ controller, waits: { type } }: ControllerObjects): boolean {
  return type.policy.isRequested || type.profile.controller !== undefined || controller !== type.controller;
}

function requestedFirst(a: ControllerObjects, b: ControllerObjects): number {
  return Number(b.waits.type.policy.isRequested) - Number(a.waits.type.policy.isRequested);
}

/** Returns the names under which to look for the process. Objects can name another controller than the profile, such as a scheduler. */
function processNames({
  controller,
  waits: { type },
}: ControllerObjects): Pick<Profile, "program" | "lease" | "workload"> {
  if (controller === type.controller) return type.profile;
  return controller === GARBAGE_COLLECTOR ? CONTROLLER_MANAGER : { lease: controller, workload: controller };
}

function programName(objects: ControllerObjects): string {
  return processNames(objects).program ?? objects.controller;
}

function findProcess(
  byType: readonly [ControllerObjects, ...ControllerObjects[]],
  context: QueryContext,
): ControllerProcess {
  const { controller, waits } = byType.find((objects) => objects.waits.stats.manager !== undefined) ?? byType[0];
  const { type, stats } = waits;
  const { program, ...names } = processNames(byType[0]);
  // The kubelet writes the status of a pod, and a controller of Kubernetes has no other Lease than that of its program.
  const hasClues = controller === type.controller && !(isOfKubernetes(type.group) && program !== undefined);
  // A list of Events is expensive, so only a type with a problem gets one.
  const reporters = (): readonly string[] => {
    const events = waits.at(context.now).length > 0 ? context.details.events(type).items : [];
    return [...new Set(events.flatMap((event) => event.reportingComponent || event.source?.component || []))];
  };
  const seenAt = byType.map((objects) =>
    Math.max(objects.waits.lastReconcileAt, objects.waits.lastRunAt, objects.waits.lastStatusAt),
  );
  return context.processes.find({
    ...omitUndefined({ lease: names.lease, workload: names.workload }),
    isNamedByUser: type.origin === "user" && controller === type.controller,
    ...(hasClues && { clues: { type, controller: type.profile.controller, manager: stats.manager, reporters } }),
    lastSeenAt: Math.max(...seenAt),
  });
}

function isSameProcess(a: ControllerProcess, b: ControllerProcess): boolean {
  return uidOf(a) !== undefined && uidOf(a) === uidOf(b);
}

function uidOf({ workload, lease }: ControllerProcess): string | undefined {
  return (workload?.object ?? lease)?.metadata.uid;
}

function nameOfProgram(objects: ControllerObjects, { workload, lease }: ControllerProcess): string {
  return workload?.object.metadata.name ?? nameWithoutWorkload(objects, lease?.metadata.name);
}

/**
 * Names a row whose workload is unknown. It falls back on the API group, because field managers are often just
 * "manager", and Lease names contain a hash.
 */
function nameWithoutWorkload({ waits: { type, stats } }: ControllerObjects, lease?: string): string {
  const { manager = "" } = stats;
  if (distinctWords(manager).length > 0 || lease === manager) return shortened(oneLine(manager), 63);
  return isOfKubernetes(type.group) ? type.controller : type.group;
}

/** The other names by which a row is known, and which it has when less is known about its process. */
export function aliasesOf({ name, program, byType, process }: ControllerRow): readonly string[] {
  const unnamed = byType.filter((objects) => !hasName(objects));
  const names = unnamed.flatMap((objects) => [nameWithoutWorkload(objects), objects.waits.stats.manager ?? []].flat());
  const all = new Set([...names, ...(process.workload ? [process.workload.object.metadata.name] : [])]);
  return [...all]
    .filter((alias) => alias !== name && alias !== program)
    .map(oneLine)
    .toSorted(compareText);
}
