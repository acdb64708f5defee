// Describes what a run has done, in words that do not depend on UIDs, times and generated names.
import { recordsIn } from "../../runtime/base/index.ts";
import type { FactKind } from "./answer.ts";
import { fieldsAt, type WholeObject } from "./api.ts";
import { type Leaf, leavesOf, metadataKeysOf, regeneratedFields } from "./contents.ts";
import type { Problem } from "./limits.ts";
import type { Life, Mirror } from "./mirror.ts";
import { typeName } from "./paths.ts";
import type { Write } from "./recorder.ts";
import { isSimulated } from "./simulation.ts";
import { isFromSimulation } from "./workload-pods.ts";

/** A part of the scenario. Two samples may have the same name. */
export interface Step {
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
  readonly problem?: Problem;
  readonly step?: Step;
  /** The write of the program that is most to blame. Not compared. */
  readonly write?: Write | undefined;
}

interface WrittenLife {
  readonly life: Life;
  readonly writes: readonly Write[];
}

type Found = Omit<Fact, "kind">;

/** Copies of a sample compete, and either may win, so facts do not tell them apart. */
export const COPY_SUFFIXES: readonly string[] = ["-copy1", "-copy2"];

/** A copy of a sample that is deleted while the program creates its children. How far the program gets is chance. */
export interface ShortLife {
  readonly owner: string;
  /** The position in `writes` from which objects count as its children, and the one before which they do. */
  readonly from: number;
  readonly to: number;
}

export interface History {
  readonly mirror: Mirror;
  readonly writes: readonly Write[];
  readonly shortLives: readonly ShortLife[];
  /** Differs between runs in an existing cluster, and may be part of a name. */
  readonly namespace: string;
  /** What has ended the run early. */
  readonly problem?: Problem | undefined;
}

/** The fields in which programs without conditions say how far an object is. */
const PHASE_FIELDS: readonly string[] = ["phase", "state"];

const SUFFIX_LENGTH = 5;
/** What the API server assigns by chance: a UID, or the end of a generated name. */
const ASSIGNED = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[b-z2-9]{5}\b/g;

/** Describes each object that exists now. */
function inEachObject(
  history: History,
  describe: (life: Life) => readonly Found[],
  lives: readonly WrittenLife[] = livesOf(history),
): readonly Found[] {
  return lives.flatMap(({ life, writes }) => {
    if (life.removedAt !== undefined || isFromSimulation(life.object)) return [];
    const write = writes.findLast(({ actor }) => actor === "program");
    return describe(life).map((found) => ({ ...subjectOf(life, history), ...found, write }));
  });
}

export function findRemaining(history: History): readonly Found[] {
  return inEachObject(history, () => [{}]);
}

export function findStatuses(history: History): readonly Found[] {
  return inEachObject(history, (life) => statusesOf(life).map((status) => ({ status })));
}

export function findKeys(history: History): readonly Found[] {
  const describe = ({ object }: Life): readonly Found[] =>
    metadataKeysOf(object).map((key) => ({ field: neutral(key, history) }));
  return inEachObject(history, describe, createdLives(history));
}

export function findValues(history: History): readonly Found[] {
  const all = Array.from(history.mirror.lives.values(), ({ object }) => object.metadata);
  const assigned = new Set(
    all.flatMap((one) => (isGenerated(one) ? [one.uid, one.name.slice(-SUFFIX_LENGTH)] : [one.uid])),
  );
  const withoutAssigned = (text: string): string => text.replace(ASSIGNED, (part) => (assigned.has(part) ? "*" : part));
  const neutralLeaves = (object: WholeObject, parts: readonly string[]): readonly Leaf[] =>
    leavesOf(object, parts).map(({ field, value }) => ({
      field: neutral(field, history),
      value: neutral(withoutAssigned(value), history),
    }));
  const describe = ({ type, object, versions }: Life): readonly Found[] => {
    const status = isSimulated(typeName(type)) ? [] : ["status"];
    const courses = Map.groupBy(
      versions.flatMap((version) => neutralLeaves(version, status)),
      ({ field }) => field,
    );
    return neutralLeaves(object, ["spec", "data", ...status])
      .filter(({ field }) => !PHASE_FIELDS.some((name) => field === `status.${name}`))
      .map((leaf) => ({ ...leaf, course: courses.get(leaf.field)?.map(({ value }) => value) ?? [] }));
  };
  return inEachObject(history, describe, createdLives(history));
}

export function findReplaced(history: History): readonly Found[] {
  return createdLives(history).flatMap(({ life, writes }) =>
    life.versions.flatMap((after, index) => {
      const before = life.versions[index - 1];
      const write = writes.find(({ version }) => version === after.metadata.resourceVersion);
      const fields = before && write?.actor === "program" ? regeneratedFields(before, after) : [];
      return fields.map((field) => ({ ...subjectOf(life, history), field: neutral(field, history), write }));
    }),
  );
}

/** Leaves out what is collected anyway: each controller whose cache still has a deleted owner restores its children. */
export function findCreated(history: History): readonly Found[] {
  return findDeeds(history, "created", (owner, life) => isBefore(owner.removedAt, life.createdAt));
}

export function findDeleted(history: History): readonly Found[] {
  return findDeeds(history, "deleted", (owner, life) => isBefore(owner.deletedAt, life.deletedAt));
}

function findDeeds(history: History, verb: Write["verb"], excuses: (owner: Life, life: Life) => boolean): Found[] {
  return livesOf(history).flatMap(({ life, writes }) => {
    const write = writes.find((each) => each.verb === verb);
    const isExcused = history.mirror.ancestorsOf(life).some((owner) => excuses(owner, life));
    return write?.actor === "program" && !isExcused ? { ...subjectOf(life, history), write } : [];
  });
}

export function endOfRun(problem: Problem, writes: readonly Write[]): Found {
  return { problem, write: writes.findLast(({ actor }) => actor === "program") };
}

export function findOwnersThatWentFirst(history: History): readonly Found[] {
  const { mirror, writes, shortLives } = history;
  const lives = [...mirror.lives.values()].filter(({ object }) => !isFromSimulation(object));
  return lives.flatMap((owner): readonly Found[] => {
    const { uid } = owner.object.metadata;
    const write = writes.findLast((each) => each.uid === uid && each.actor === "program");
    if (!owner.hadFinalizer || owner.removedAt === undefined || !write) return [];
    const shortLife = shortLives.find((each) => each.owner === uid);
    const adopted = createdIn(shortLife ? [shortLife] : [], writes);
    const isChild = (life: Life): boolean =>
      adopted.has(life.object.metadata.uid) || mirror.ownersOf(life).includes(owner);
    const wasAtWork = ({ createdAt, endedAt }: Life): boolean =>
      isBefore(createdAt, owner.removedAt) && !isBefore(endedAt, owner.removedAt);
    const wentFirst = lives.some((life) => life !== owner && isChild(life) && wasAtWork(life));
    return wentFirst ? [{ ...subjectOf(owner, history), write }] : [];
  });
}

/** Only objects that the program or the scenario has written, in the order of their first write. */
function livesOf({ mirror, writes, shortLives }: History): readonly WrittenLife[] {
  const leftOut = createdIn(shortLives, writes);
  return [...Map.groupBy(writes, ({ uid }) => uid)].flatMap(([uid, own]) => {
    const life = mirror.lives.get(uid);
    return life && !leftOut.has(uid) ? { life, writes: own } : [];
  });
}

/** Leaves out objects that were there before, such as those of the installation: when the program first writes to these is chance. */
function createdLives(history: History): readonly WrittenLife[] {
  return livesOf(history).filter(({ writes }) => writes.some(({ verb }) => verb === "created"));
}

function createdIn(shortLives: readonly ShortLife[], writes: readonly Write[]): ReadonlySet<string> {
  const during = shortLives.flatMap(({ from, to }) => writes.slice(from, to));
  return new Set(during.filter(({ verb }) => verb === "created").map(({ uid }) => uid));
}

function isBefore(first: bigint | undefined, second: bigint | undefined): boolean {
  return first !== undefined && second !== undefined && first < second;
}

function subjectOf({ type, object: { metadata } }: Life, history: History): Pick<Fact, "resource" | "name"> {
  const name = isGenerated(metadata) ? `${metadata.generateName}*` : metadata.name;
  return { resource: typeName(type), name: neutral(name, history) };
}

function isGenerated({ name, generateName }: WholeObject["metadata"]): boolean {
  return generateName !== undefined && name.length === generateName.length + SUFFIX_LENGTH;
}

/** Returns the text without the namespace of the run, and without the number of a copy. */
function neutral(text: string, { namespace }: History): string {
  const ofAnyCopy = COPY_SUFFIXES.reduce((rest, suffix) => rest.replaceAll(suffix, "-copy"), text);
  return namespace === "default" ? ofAnyCopy : ofAnyCopy.replaceAll(namespace, "NAMESPACE");
}

/** A condition that is false means the same as one that was never set. Reasons often tell the way, and not the result. */
function statusesOf({ type, object }: Life): readonly string[] {
  if (isSimulated(typeName(type))) return [];
  const status = fieldsAt(object, "status");
  const conditions = recordsIn(status["conditions"]).filter((condition) => condition["status"] === "True");
  const phases = PHASE_FIELDS.flatMap((field) =>
    typeof status[field] === "string" ? `${field}=${status[field]}` : [],
  );
  return [...conditions.map((condition) => `${String(condition["type"])}=True`), ...phases];
}
