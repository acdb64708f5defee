// Reduces a run to facts that can be compared with other runs, without UIDs, times or generated names.
//
// Suppose that one run creates the Job `backup-x7k2p`, and another creates `backup-9qzrt`. Both yield the fact "created
// jobs.batch `backup-*`", so the runs agree. A run with that fact twice has created a duplicate. Each `find…` function
// returns one kind of fact, for the table in kinds.ts.
import { recordsIn } from "../../../../library/base/index.ts";
import { isOfKubernetes } from "../../../../library/kube/index.ts";
import { type ObjectState, type RecordedSample, stateOf } from "./object-state.ts";
import type { FactKind } from "../../result.ts";
import { fieldsAt, type WholeObject } from "../../cluster/api.ts";
import { type LeafValue, leavesOf, metadataKeysOf, regeneratedFields } from "./contents.ts";
import type { RunProblem } from "../limits.ts";
import type { MirrorEntry, Mirror } from "../../cluster/mirror.ts";
import { typeName } from "../../cluster/paths.ts";
import type { RunEvent, RunWrite } from "../recorder.ts";
import { secretValueTest } from "./copied-secrets.ts";
import { isFromSimulation, isNeverCompared, isSimulated } from "../../simulation/index.ts";

/** A step of the scenario. `position` identifies it, because two samples may have the same name. */
export interface RunStep {
  readonly position: number;
  readonly name: string;
}

export interface Fact {
  readonly kind: FactKind;
  readonly resource?: string;
  /** A generated name ends in `*`. */
  readonly name?: string;
  /** Such as `Ready=True` or `phase=Failed`. */
  readonly status?: string;
  /** Such as `spec.replicas` or `label app`. Facts with a field are compared for the whole type, because objects may swap their roles. */
  readonly field?: string;
  readonly value?: string | undefined;
  /** All values that a field of the status has had, the oldest first. */
  readonly course?: readonly string[];
  /** Set if the value must not be printed, although the name of its field does not say so. */
  readonly isSecret?: true;
  /**
   * Set if the fact doesn't indicate a race: either we skip its field, or any controller with a stale cache may send
   * that write.
   */
  readonly isExcused?: true;
  /** For an object that remains: its whole state, and whether the scenario has created it. Not compared. */
  readonly state?: ObjectState;
  readonly isSample?: boolean;
  /** The children that were still there when their owner went. */
  readonly children?: readonly LeftChild[];
  /** Set if the scenario deleted that owner while its children were being created. */
  readonly isShortLived?: boolean;
  readonly problem?: RunProblem;
  readonly step?: RunStep;
  /** The program's write that most likely caused the fact. Not compared. */
  readonly write?: RunWrite | undefined;
}

/** The facts of a run. A run that has crashed or was stopped lacks those of its later steps. */
export interface RunFacts {
  readonly facts: readonly Fact[];
  /** The positions of the steps that the run has finished. Only their states are compared. */
  readonly finishedSteps: readonly number[];
}

export interface LeftChild {
  readonly resource: string;
  readonly name: string;
  /** Whether it has an owner reference, without which the garbage collector does not remove it. */
  readonly isOwned: boolean;
}

interface WrittenObject {
  readonly entry: MirrorEntry;
  readonly writes: readonly RunWrite[];
}

type FactBody = Omit<Fact, "kind">;

/**
 * A sample that we recreate, and delete while the program is creating its children. How far the program gets depends on
 * timing, so those children aren't compared.
 */
export interface ShortLife {
  readonly owner: string;
  /** Objects created by `writes.slice(from, to)` count as children of the sample. */
  readonly from: number;
  readonly to: number;
}

export interface RunState {
  readonly mirror: Mirror;
  readonly writes: readonly RunWrite[];
  readonly events: readonly RunEvent[];
  readonly shortLives: readonly ShortLife[];
  /** The namespace of the run. In an existing cluster it differs between runs, and names may contain it. */
  readonly namespace: string;
  /** What has ended the run early. */
  readonly problem?: RunProblem | undefined;
}

/** The `status` of a fact whose object says that a create has failed because its name was taken. */
export const DUPLICATE_QUOTE = "refused-duplicate";

/** The status fields in which programs without conditions report progress. */
const PHASE_FIELDS: readonly string[] = ["phase", "state"];

/** The number of random characters that the API server appends to a `generateName`. */
const SUFFIX_LENGTH = 5;
/** Matches what the API server assigns randomly: a UID, or the suffix of a generated name. */
const ASSIGNED = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[b-z2-9]{5}\b/g;

/** Returns the facts that `describe` finds in each object that still exists, except the pods of the simulation. */
function inEachObject(
  history: RunState,
  describe: (entry: MirrorEntry) => readonly FactBody[],
  entries: readonly WrittenObject[] = writtenObjects(history),
): readonly FactBody[] {
  return entries.flatMap(({ entry, writes }) => {
    if (entry.removedAt !== undefined || isFromSimulation(entry.object)) return [];
    const write = writes.findLast(({ actor }) => actor === "program");
    return describe(entry).map((found) => ({ ...subjectOf(entry, history), ...found, write }));
  });
}

export function findRemaining(history: RunState): readonly FactBody[] {
  const created = history.writes.filter(({ actor, verb }) => actor === "scenario" && verb === "created");
  const samples = new Set(created.map(({ uid }) => uid));
  return inEachObject(history, ({ object }) => [
    { state: stateOf(object), isSample: samples.has(object.metadata.uid) },
  ]);
}

export function findStatuses(history: RunState): readonly FactBody[] {
  return inEachObject(history, (entry) => extractStatuses(entry).map((status) => ({ status })));
}

export function findKeys(history: RunState): readonly FactBody[] {
  const describe = ({ object }: MirrorEntry): readonly FactBody[] =>
    metadataKeysOf(object).map((key) => ({ ...key, field: normalize(key.field, history) }));
  return inEachObject(history, describe, createdObjects(history));
}

export function findValues(history: RunState): readonly FactBody[] {
  const all = Array.from(history.mirror.entries.values(), ({ object }) => object.metadata);
  const assigned = new Set(
    all.flatMap((one) => (isGenerated(one) ? [one.uid, one.name.slice(-SUFFIX_LENGTH)] : [one.uid])),
  );
  const withoutAssigned = (text: string): string => text.replace(ASSIGNED, (part) => (assigned.has(part) ? "*" : part));
  const hasSecretValue = secretValueTest(history.mirror);
  const stableValues = (object: WholeObject, parts: readonly string[]): readonly LeafValue[] =>
    leavesOf(object, parts).map((leaf) => ({
      ...leaf,
      field: normalize(leaf.field, history),
      value: normalize(withoutAssigned(leaf.value), history),
      ...(hasSecretValue(leaf.value) && { isSecret: true }),
    }));
  const describe = ({ type, object, versions }: MirrorEntry): readonly FactBody[] => {
    const status = isSimulated(typeName(type)) ? [] : ["status"];
    const courses = Map.groupBy(
      versions.flatMap((version) => stableValues(version, status)).filter(({ isExcused }) => !isExcused),
      ({ field }) => field,
    );
    return stableValues(object, ["spec", "data", ...status])
      .filter(({ field }) => !PHASE_FIELDS.some((name) => field === `status.${name}`))
      .map((leaf) => ({ ...leaf, course: courses.get(leaf.field)?.map(({ value }) => value) ?? [] }));
  };
  return inEachObject(history, describe, createdObjects(history));
}

export function findReplaced(history: RunState): readonly FactBody[] {
  return createdObjects(history).flatMap(({ entry, writes }) =>
    entry.versions.flatMap((after, index) => {
      const before = entry.versions[index - 1];
      const write = writes.find(({ version }) => version === after.metadata.resourceVersion);
      const fields = before && write?.actor === "program" ? regeneratedFields(before, after) : [];
      return fields.map((field) => ({ ...subjectOf(entry, history), field: normalize(field, history), write }));
    }),
  );
}

/**
 * Returns the program's creates. Those for an owner that's already gone are excused, because any controller with a
 * stale cache sends them.
 */
export function findCreated(history: RunState): readonly FactBody[] {
  return findWrites(history, "created", (owner, entry) => isBefore(owner.removedAt, entry.createdAt));
}

export function findDeleted(history: RunState): readonly FactBody[] {
  return findWrites(history, "deleted", (owner, entry) => isBefore(owner.deletedAt, entry.deletedAt));
}

function findWrites(
  history: RunState,
  verb: RunWrite["verb"],
  excuses: (owner: MirrorEntry, entry: MirrorEntry) => boolean,
): FactBody[] {
  const { mirror, shortLives } = history;
  const duringShortLives = createdIn(shortLives, history.writes);
  const isShortLived = ({ object }: MirrorEntry): boolean =>
    shortLives.some(({ owner }) => owner === object.metadata.uid);
  return writtenObjects({ ...history, shortLives: [] }).flatMap(({ entry, writes }) => {
    const write = writes.find((each) => each.verb === verb);
    if (write?.actor !== "program") return [];
    const owners = mirror.ancestorsOf(entry);
    const isDuringShortLife = duringShortLives.has(write.uid);
    if (isDuringShortLife && owners.some(isShortLived)) return [];
    const isExcused = isDuringShortLife || owners.some((owner) => excuses(owner, entry));
    return { ...subjectOf(entry, history), write, ...(isExcused && { isExcused }) };
  });
}

/** Returns the state of each object of the scenario that is custom, or whose status the program may write. */
export function sampleStates(history: RunState): readonly RecordedSample[] {
  return writtenObjects(history).flatMap(({ entry, writes }) => {
    const state = stateOf(entry.object);
    const isSample = writes[0]?.actor === "scenario" && entry.removedAt === undefined;
    const hasReaction = state.status.length > 0 && writes.some(({ actor }) => actor === "program");
    return isSample && (hasReaction || !isOfKubernetes(entry.type.group))
      ? { ...subjectOf(entry, history), ...state }
      : [];
  });
}

export function endOfRun(problem: RunProblem, writes: readonly RunWrite[]): FactBody {
  return { problem, write: writes.findLast(({ actor }) => actor === "program") };
}

/** Returns the owners whose finalizer the program removed while a child was neither finished nor being deleted. */
export function findOwnersThatWentFirst(history: RunState): readonly FactBody[] {
  const { mirror, writes, shortLives } = history;
  const entries = [...mirror.entries.values()].filter((one) => !isFromSimulation(one.object) && !isNeverCompared(one));
  const unawaited = unawaitedTypes(history);
  return entries.flatMap((owner): readonly FactBody[] => {
    const { uid } = owner.object.metadata;
    const write = writes.findLast((each) => each.uid === uid && each.actor === "program");
    if (!owner.hadFinalizer || owner.removedAt === undefined || !write) return [];
    const shortLife = shortLives.find((each) => each.owner === uid);
    const adopted = createdIn(shortLife ? [shortLife] : [], writes);
    const isAdopted = ({ object }: MirrorEntry): boolean => adopted.has(object.metadata.uid);
    // Grandchildren don't count, because they're removed with their own parent.
    const isChild = (entry: MirrorEntry): boolean =>
      mirror.ownersOf(entry).includes(owner) || (isAdopted(entry) && !mirror.ownersOf(entry).some(isAdopted));
    const wasAtWork = ({ createdAt, endedAt }: MirrorEntry): boolean =>
      isBefore(createdAt, owner.removedAt) && !isBefore(endedAt, owner.removedAt);
    const isCollected = (entry: MirrorEntry): boolean =>
      unawaited.has(typeName(entry.type)) && mirror.ownersOf(entry).includes(owner) && entry.removedAt !== undefined;
    const children = entries
      .filter((entry) => entry !== owner && isChild(entry) && wasAtWork(entry) && !isCollected(entry))
      .map((entry) => ({
        ...subjectOf(entry, history),
        isOwned: Boolean(entry.object.metadata.ownerReferences?.length),
      }));
    return children.length > 0
      ? [{ ...subjectOf(owner, history), children, write, isShortLived: shortLife !== undefined }]
      : [];
  });
}

/**
 * Returns the child types that the program deletes without waiting for them, before it releases their owner. Missing
 * such a child is harmless, because the garbage collector then does exactly what the program would have done.
 */
function unawaitedTypes({ mirror, writes, events }: RunState): ReadonlySet<string> {
  const ownWrites = writes.filter(({ actor }) => actor === "program");
  const isUnawaited = (deletion: RunWrite): boolean => {
    const child = mirror.entries.get(deletion.uid);
    const seen = events.find(({ uid, verb }) => uid === deletion.uid && verb === "deleted");
    const gone = child ? mirror.ownersOf(child).filter(({ removedAt }) => removedAt !== undefined) : [];
    const releases = gone.flatMap(({ object }) => ownWrites.findLast(({ uid }) => uid === object.metadata.uid) ?? []);
    return releases.some(({ sentAt }) => seen !== undefined && sentAt >= deletion.sentAt && sentAt < seen.deliveredAt);
  };
  const deletions = ownWrites.filter(({ verb }) => verb === "deleted");
  return new Set(deletions.filter(isUnawaited).map(({ resource }) => resource));
}

/** Returns the objects that the program or the scenario has written, in the order of their first write, without those of a short life. */
function writtenObjects({ mirror, writes, shortLives }: RunState): readonly WrittenObject[] {
  const leftOut = createdIn(shortLives, writes);
  return [...Map.groupBy(writes, ({ uid }) => uid)].flatMap(([uid, own]) => {
    const entry = mirror.entries.get(uid);
    return entry && !leftOut.has(uid) && !isNeverCompared(entry) ? { entry, writes: own } : [];
  });
}

/**
 * Returns the objects that this run created. We leave out older ones, such as the installation's, because the time of
 * the program's first write to them varies.
 */
function createdObjects(history: RunState): readonly WrittenObject[] {
  return writtenObjects(history).filter(({ writes }) => writes.some(({ verb }) => verb === "created"));
}

function createdIn(shortLives: readonly ShortLife[], writes: readonly RunWrite[]): ReadonlySet<string> {
  const during = shortLives.flatMap(({ from, to }) => writes.slice(from, to));
  return new Set(during.filter(({ verb }) => verb === "created").map(({ uid }) => uid));
}

function isBefore(first: bigint | undefined, second: bigint | undefined): boolean {
  return first !== undefined && second !== undefined && first < second;
}

function subjectOf({ type, object: { metadata } }: MirrorEntry, history: RunState): Omit<LeftChild, "isOwned"> {
  const name = isGenerated(metadata) ? `${metadata.generateName}*` : metadata.name;
  return { resource: typeName(type), name: normalize(name, history) };
}

function isGenerated({ name, generateName }: WholeObject["metadata"]): boolean {
  return generateName !== undefined && name.length === generateName.length + SUFFIX_LENGTH;
}

/** Returns the text without the namespace of the run. */
function normalize(text: string, { namespace }: RunState): string {
  return namespace === "default" ? text : text.replaceAll(namespace, "NAMESPACE");
}

/**
 * Returns the true conditions and the phase. We treat a false condition as unset, and ignore reasons, because they
 * often depend on how the result was reached.
 */
function extractStatuses({ type, object }: MirrorEntry): readonly string[] {
  if (isSimulated(typeName(type))) return [];
  const status = fieldsAt(object, "status");
  const conditions = recordsIn(status["conditions"]).filter((condition) => condition["status"] === "True");
  const phases = PHASE_FIELDS.flatMap((field) =>
    typeof status[field] === "string" ? `${field}=${status[field]}` : [],
  );
  // A sample that fails in every run may fail for a different reason under a delay, so note a duplicate separately.
  const quotes = /" already exists/.test(stateOf(object).message) ? [DUPLICATE_QUOTE] : [];
  return [...conditions.map((condition) => `${String(condition["type"])}=True`), ...phases, ...quotes];
}
