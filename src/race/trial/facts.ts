// Describes what a run has done, in words that do not depend on UIDs, times and generated names.
import { recordsIn } from "../../runtime/base/index.ts";
import { fieldsAt } from "./api.ts";
import type { Life, Mirror } from "./mirror.ts";
import { typeName } from "./paths.ts";
import type { Write } from "./recorder.ts";
import { isSimulated } from "./simulation.ts";
import { isFromSimulation } from "./workload-pods.ts";

/**
 * `remains` and `status` describe the end of a step. `owner-first`: the program has let an owner go while one of its children was at work.
 * `endless`: the program did not stop writing.
 */
export type FactKind = "created" | "deleted" | "remains" | "status" | "owner-first" | "crashed" | "endless";

export const STATE_KINDS: ReadonlySet<FactKind> = new Set<FactKind>(["remains", "status"]);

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
  readonly step?: Step;
  /** The write of the program that is most to blame. Not compared. */
  readonly write?: Write | undefined;
}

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
}

/** The fields in which programs without conditions say how far an object is. */
const PHASE_FIELDS: readonly string[] = ["phase", "state"];

/** The objects that exist now, and what the program says about them. */
export function stateOf(history: History, step: Step): readonly Fact[] {
  return livesOf(history).flatMap(({ life, writes }): readonly Fact[] => {
    if (life.removedAt !== undefined || isFromSimulation(life.object)) return [];
    const write = writes.findLast(({ actor }) => actor === "program");
    const subject = { ...subjectOf(life, history), step, write };
    return [
      { kind: "remains", ...subject },
      ...statusesOf(life).map((status): Fact => ({ kind: "status", status, ...subject })),
    ];
  });
}

/** Leaves out what is collected anyway: each controller whose cache still has a deleted owner restores its children. */
export function deedsOf(history: History): readonly Fact[] {
  const { mirror } = history;
  return livesOf(history).flatMap(({ life, writes }) => {
    const owners = mirror.ancestorsOf(life);
    const isForNobody = owners.some(({ removedAt }) => isBefore(removedAt, life.createdAt));
    const isCleanUp = owners.some(({ deletedAt }) => isBefore(deletedAt, life.deletedAt));
    const created = isForNobody ? undefined : writes.find(({ verb }) => verb === "created");
    const deleted = isCleanUp ? undefined : writes.find(({ verb }) => verb === "deleted");
    const facts: readonly Fact[] = [
      { kind: "created", ...subjectOf(life, history), write: created },
      { kind: "deleted", ...subjectOf(life, history), write: deleted },
    ];
    return facts.filter(({ write }) => write?.actor === "program");
  });
}

export function ownersThatWentFirst(history: History): readonly Fact[] {
  const { mirror, writes, shortLives } = history;
  const lives = [...mirror.lives.values()].filter(({ object }) => !isFromSimulation(object));
  return lives.flatMap((owner): readonly Fact[] => {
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
    return wentFirst ? [{ kind: "owner-first", ...subjectOf(owner, history), write }] : [];
  });
}

/** Only objects that the program or the scenario has written, in the order of their first write. */
function livesOf({ mirror, writes, shortLives }: History): readonly { life: Life; writes: readonly Write[] }[] {
  const leftOut = createdIn(shortLives, writes);
  return [...Map.groupBy(writes, ({ uid }) => uid)].flatMap(([uid, own]) => {
    const life = mirror.lives.get(uid);
    return life && !leftOut.has(uid) ? { life, writes: own } : [];
  });
}

function createdIn(shortLives: readonly ShortLife[], writes: readonly Write[]): ReadonlySet<string> {
  const during = shortLives.flatMap(({ from, to }) => writes.slice(from, to));
  return new Set(during.filter(({ verb }) => verb === "created").map(({ uid }) => uid));
}

function isBefore(first: bigint | undefined, second: bigint | undefined): boolean {
  return first !== undefined && second !== undefined && first < second;
}

function subjectOf({ type, object: { metadata } }: Life, { namespace }: History): Pick<Fact, "resource" | "name"> {
  const isGenerated = metadata.generateName !== undefined && metadata.name.length === metadata.generateName.length + 5;
  const name = isGenerated ? `${metadata.generateName}*` : metadata.name;
  return { resource: typeName(type), name: namespace === "default" ? name : name.replaceAll(namespace, "NAMESPACE") };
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
