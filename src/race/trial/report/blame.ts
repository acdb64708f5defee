// Finds the write that first caused a race, and the changes that the controller's cache lacked at that time.
//
// Suppose that a controller creates a Job, doesn't find it in its delayed cache, and creates another. The run then has
// a duplicate Job, and perhaps a wrong status as well. The report should point at the second create, and at the event
// for the first Job, which hadn't arrived yet. Nothing in a run records that link, so `findBlame` tries several
// guesses, best first.
import type { Deviation } from "../judge/baseline.ts";
import { DUPLICATE_QUOTE, type Fact } from "../play/facts/facts.ts";
import type { RunEvent, RunWrite } from "../play/recorder.ts";
import { isStaleWrite, lateEventOf, overtakersOf, unseenBy } from "../play/late-events.ts";
import { programWrites, type RunRecord } from "../play/run-record.ts";
import { TOUCH_FIELDS } from "../play/samples.ts";
import { subjectOf } from "./harm.ts";

/** A write of the program, which the API server may have refused, and the changes that its cache lacked at that time. */
export interface Blame {
  readonly write: RunWrite;
  readonly unseen: readonly RunEvent[];
}

/** Returns the write to blame, if any. `deviations` has the most harmful first, and `usual` the runs without the race. */
export function findBlame(
  deviations: readonly Deviation[],
  run: RunRecord,
  usual: readonly RunRecord[],
): Blame | undefined {
  const blame = (write: RunWrite): Blame => ({ write, unseen: unseenBy(write, run) });
  const isStale = (write: RunWrite): boolean => isStaleWrite(write, run);
  const [harm] = deviations;
  const until = endOfStep(harm?.fact, run);
  const controllerWrites = run.writes.filter(({ actor, sentAt }) => actor === "program" && sentAt < until);
  const overtaken = controllerWrites.filter((write) => overtakersOf(write, run).length > 0);
  // If the object changed again before the response to a write arrived, the controller may replace newer data with that
  // response. So blame those writes first.
  const [lateResponse] = overtaken.toSorted((a, b) => overtakersOf(b, run).length - overtakersOf(a, run).length);
  if (lateResponse) return blame(lateResponse);

  const traceWrites = (some: readonly Deviation[]): readonly RunWrite[] =>
    some.flatMap((deviation) => findSettingWrite(deviation, run) ?? []).filter(({ sentAt }) => sentAt < until);
  // An action may have led to the harm, whereas another state only follows from the same cause.
  const causes = deviations.filter((deviation) => deviation === harm || deviation.fact.step === undefined);
  const refused = run.conflicts.filter(({ sentAt }) => sentAt < until);
  // No write stands for something that's missing. Most likely, the controller didn't see an object that it had created.
  const lateCreates = controllerWrites.filter((write) => write.verb === "created" && lateEventOf(write, run));
  const missed = lateCreates.find(({ resource }) => deviations.some(({ fact }) => fact.resource === resource));
  // A write of the usual fields can still have a wrong value, or be refused.
  const traced =
    inOrder(traceWrites(causes)).find(isStale) ?? (harm && findConflict(harm.fact, refused, controllerWrites));
  const unusual = harm && (harm.fact.write || !missed) ? findUnusualWrite(harm.fact, run, usual) : undefined;
  const write = [
    inOrder([traced, unusual].filter((candidate) => candidate !== undefined))[0],
    inOrder(traceWrites(deviations)).find(isStale),
    missed,
    inOrder([...controllerWrites, ...refused]).findLast(isStale),
    lateCreates[0],
    traceWrites(deviations)[0],
  ].find((candidate) => candidate !== undefined);
  return write && blame(write);
}

/**
 * Returns the first stale write, in the step where the harm occurred, that no run without the race made in that step.
 */
function findUnusualWrite(harm: Fact, run: RunRecord, usual: readonly RunRecord[]): RunWrite | undefined {
  if (usual.length === 0) return undefined;
  const usualGroups = usual.map(groupWrites);
  const surplus = [...groupWrites(run)].flatMap(([key, writes]) =>
    writes.slice(Math.max(...usualGroups.map((groups) => groups.get(key)?.length ?? 0))),
  );
  const stale = inOrder(surplus).filter((write) => isStaleWrite(write, run));
  // Actions are counted for the whole run, so the write of their fact may be a rightful one of a later step.
  const action = stale.find(({ verb, resource }) => verb === harm.kind && resource === harm.resource) ?? harm.write;
  const step = harm.step?.position ?? (action && stepOf(action, run));
  return stale.find((write) => stepOf(write, run) === step);
}

/** Groups the writes that do the same in one step. Names do not count, because they may be generated. */
function groupWrites(run: RunRecord): ReadonlyMap<string, readonly RunWrite[]> {
  // A program may copy each touch to its children.
  const work = programWrites(run).filter(({ fields }) => !fields?.every((field) => TOUCH_FIELDS.includes(field)));
  return Map.groupBy(work, (write) =>
    JSON.stringify([stepOf(write, run), write.verb, write.resource, write.fields?.toSorted()]),
  );
}

function stepOf({ sentAt }: RunWrite, { stepEnds }: RunRecord): number {
  return stepEnds.filter((endAt) => endAt <= sentAt).length;
}

/** A wrong state cannot come from a later step. */
function endOfStep(fact: Fact | undefined, run: RunRecord): number {
  return run.stepEnds[fact?.step?.position ?? -1] ?? Infinity;
}

function inOrder(writes: readonly RunWrite[]): readonly RunWrite[] {
  return writes.toSorted((a, b) => a.sentAt - b.sentAt);
}

/** Returns the action itself, or the write that has given a state the value that it has kept. Later writes of the object do not count. */
function findSettingWrite(deviation: Deviation, run: RunRecord): RunWrite | undefined {
  const { fact } = deviation;
  if (fact.step === undefined) return fact.write;
  const field = fieldOf(fact);
  const uid = (fact.write ?? subjectOf(deviation, run)?.write)?.uid;
  if (field === undefined) return undefined;
  const until = endOfStep(fact, run);
  const own = run.writes.filter((write) => write.uid === uid && write.actor === "program" && write.sentAt < until);
  const sets = (changed: string): boolean =>
    `${field}.`.startsWith(`${changed}.`) || (field === "status" && changed.startsWith("status."));
  const create = field.startsWith("status") ? undefined : own.find(({ verb }) => verb === "created");
  return own.findLast(({ fields }) => fields?.some(sets)) ?? (fact.write && create);
}

/** Returns the field of a state as a write names it. Whether an object remains is in no field. */
function fieldOf({ kind, status = "", field = "" }: Fact): string | undefined {
  if (kind === "value") return field.replace(/\[\].*/, "");
  if (kind === "key") return field.replace(/^(\w+) /, "metadata.$1s.");
  if (kind !== "status") return undefined;
  if (status === DUPLICATE_QUOTE) return "status";
  const [name] = status.split("=");
  return /^(?:phase|state)=/.test(status) ? `status.${name}` : `status.conditions[${name}]`;
}

/**
 * Returns the last write to an object in a wrong state, if that write got a conflict and was never retried
 * successfully.
 */
function findConflict(fact: Fact, refused: readonly RunWrite[], accepted: readonly RunWrite[]): RunWrite | undefined {
  const isSame = ({ resource, name, subresource }: RunWrite): boolean =>
    resource === fact.resource && name === fact.name && (fact.kind !== "key" || subresource === undefined);
  const last = fact.step && inOrder([...refused, ...accepted].filter(isSame)).at(-1);
  // AlreadyExists doesn't count, because it's correct not to retry such a create.
  return last?.refusal === "Conflict" ? last : undefined;
}
