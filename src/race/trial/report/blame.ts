// Finds the write of the program that has first caused a race, and the changes that its cache lacked then.
import type { Deviation } from "../judge/baseline.ts";
import { DUPLICATE_QUOTE, type Fact } from "../play/facts/facts.ts";
import type { RunEvent, RunWrite } from "../play/recorder.ts";
import { startOfSamples, type RunRecord } from "../play/run-record.ts";
import { subjectOf } from "./harm.ts";

/** A write of the program, which the API server may have refused, and the changes that its cache lacked at that time. */
export interface Blame {
  readonly write: RunWrite;
  readonly unseen: readonly RunEvent[];
}

/** Returns the write to blame, if any. Prefers one that was sent with a stale cache. `deviations` has the most harmful first. */
export function findBlame(deviations: readonly Deviation[], run: RunRecord): Blame | undefined {
  const blame = (write: RunWrite): Blame => ({ write, unseen: unseenBy(write, run) });
  const isStale = (write: RunWrite): boolean => unseenBy(write, run).length > 0;
  const [harm] = deviations;
  const until = endOfStep(harm?.fact, run);
  const ofProgram = run.writes.filter(({ actor, sentAt }) => actor === "program" && sentAt < until);
  const overtaken = ofProgram.filter((write) => overtakersOf(write, run).length > 0);
  // An answer that a newer change has overtaken does more harm than one that is only behind its own event.
  const [lateAnswer] = overtaken.toSorted((a, b) => overtakersOf(b, run).length - overtakersOf(a, run).length);
  if (lateAnswer) return blame(lateAnswer);

  const writesOf = (some: readonly Deviation[]): readonly RunWrite[] =>
    some.flatMap((deviation) => writeThatSet(deviation, run) ?? []).filter(({ sentAt }) => sentAt < until);
  // An action may have led to the harm, whereas another state only follows from the same cause.
  const causes = deviations.filter((deviation) => deviation === harm || deviation.fact.step === undefined);
  const refused = run.conflicts.filter(({ sentAt }) => sentAt < until);
  // A missing thing has no write. Then the program has most likely missed the object that lacks it.
  const lateCreates = ofProgram.filter((write) => write.verb === "created" && lateEventOf(write, run));
  const write = [
    inOrder(writesOf(causes)).find(isStale),
    harm && lastRefusalFor(harm.fact, refused, ofProgram),
    inOrder(writesOf(deviations)).find(isStale),
    lateCreates.find(({ resource }) => deviations.some(({ fact }) => fact.resource === resource)),
    inOrder([...ofProgram, ...refused]).findLast(isStale),
    lateCreates[0],
    writesOf(deviations)[0],
  ].find((candidate) => candidate !== undefined);
  return write && blame(write);
}

/** A wrong state cannot come from a later step. */
function endOfStep(fact: Fact | undefined, run: RunRecord): number {
  return run.stepEnds[fact?.step?.position ?? -1] ?? Infinity;
}

function inOrder(writes: readonly RunWrite[]): readonly RunWrite[] {
  return writes.toSorted((a, b) => a.sentAt - b.sentAt);
}

/** Returns the action itself, or the write that has given a state the value that it has kept. Later writes of the object do not count. */
function writeThatSet(deviation: Deviation, run: RunRecord): RunWrite | undefined {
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

/** Returns the conflict of an object with a wrong state, if the program has not got one through afterwards. */
function lastRefusalFor(fact: Fact, refused: readonly RunWrite[], accepted: readonly RunWrite[]): RunWrite | undefined {
  const isSame = ({ resource, name, subresource }: RunWrite): boolean =>
    resource === fact.resource && name === fact.name && (fact.kind !== "key" || subresource === undefined);
  const last = fact.step && inOrder([...refused, ...accepted].filter(isSame)).at(-1);
  // A duplicate of an object that exists is rightly not tried again.
  return last?.refusal === "Conflict" ? last : undefined;
}

/** Returns the changes that the delay still withheld when the write was sent, each once, although several watches may send it. */
function unseenBy(write: RunWrite, run: RunRecord): readonly RunEvent[] {
  // A change before the samples, as of the pod of the installation, is not a cause.
  const from = startOfSamples(run);
  const events = run.events.filter((event) => event.arrivedAt >= from || writeBehind(event, run));
  const isOwnResult = ({ uid, version, arrivedAt }: RunEvent): boolean =>
    uid === write.uid && (version === write.version || arrivedAt >= write.sentAt);
  const unseen = events
    .filter(isLate)
    .filter((event) => event.arrivedAt <= write.answeredAt && event.deliveredAt > write.sentAt && !isOwnResult(event));
  return [...new Map(unseen.map((event) => [event.version, event])).values()];
}

/** Returns the changes of its object that the program has got before the late answer to a write. */
export function overtakersOf(write: RunWrite, { events }: RunRecord): readonly RunEvent[] {
  const isBetween = (at: number): boolean => at >= write.sentAt && at < write.deliveredAt;
  const all = events.filter(({ uid, deliveredAt }) => uid === write.uid && isBetween(deliveredAt));
  return write.deliveredAt > write.answeredAt ? all : [];
}

function isLate({ arrivedAt, deliveredAt }: RunEvent): boolean {
  return deliveredAt > arrivedAt;
}

export function lateEventOf(write: RunWrite, run: RunRecord): RunEvent | undefined {
  return run.events.find((event) => isLate(event) && writeBehind(event, run) === write);
}

/** Returns the write that has caused a watch event, or undefined for a change by the cluster. */
export function writeBehind(event: RunEvent, { writes }: RunRecord): RunWrite | undefined {
  const isSame = ({ verb, version }: RunWrite): boolean =>
    version === event.version || (verb === "deleted" && event.verb === "deleted");
  return writes.find((write) => write.uid === event.uid && isSame(write));
}
