// Finds the write of the program that is most to blame for a race, and builds the report's timeline of the events around it.
import type { RaceMoment } from "../result.ts";
import type { Deviation } from "../judge/baseline.ts";
import type { RunEvent, RunWrite } from "../play/recorder.ts";
import type { RunRecord } from "../play/run-record.ts";

interface Moment {
  readonly at: number;
  readonly text: string;
}

/** A write of the program, and the changes that its cache lacked at that time. */
export interface Blame {
  readonly write: RunWrite;
  readonly unseen: readonly RunEvent[];
}

const MAX_UNSEEN = 3;

/** Returns the write to blame, if any. Prefers one that was sent with a stale cache. `deviations` has the causes first. */
export function findBlame(deviations: readonly Deviation[], run: RunRecord): Blame | undefined {
  const blame = (write: RunWrite): Blame => ({ write, unseen: unseenBy(write, run) });
  // A wrong state cannot come from a later step.
  const until = run.stepEnds[deviations[0]?.fact.step?.position ?? -1] ?? Infinity;
  const ofProgram = run.writes.filter(({ actor, sentAt }) => actor === "program" && sentAt < until);
  const overtaken = ofProgram.filter((write) => overtakersOf(write, run).length > 0);
  // An answer that a newer change has overtaken does more harm than one that is only behind its own event.
  const [lateAnswer] = overtaken.toSorted((a, b) => overtakersOf(b, run).length - overtakersOf(a, run).length);
  if (lateAnswer) return blame(lateAnswer);
  const ofFacts = deviations.flatMap(({ fact }) => fact.write ?? []).map(blame);
  // A missing thing has no write. Then the program has most likely missed the object that lacks it.
  const lateCreates = ofProgram.filter((write) => write.verb === "created" && lateEventOf(write, run));
  const ofSubject = lateCreates.find((write) => deviations.some(({ fact }) => fact.resource === write.resource));
  const isExplained = ({ unseen }: Blame): boolean => unseen.length > 0;
  const fallback = ofSubject ? blame(ofSubject) : ofProgram.map(blame).findLast(isExplained);
  return ofFacts.find(isExplained) ?? fallback ?? lateCreates.map(blame)[0] ?? ofFacts[0];
}

/** Returns the changes that the delay still withheld when the write was sent, each once, although several watches may send it. */
function unseenBy(write: RunWrite, { events }: RunRecord): readonly RunEvent[] {
  const isOwnResult = ({ uid, version, arrivedAt }: RunEvent): boolean =>
    uid === write.uid && (version === write.version || arrivedAt >= write.sentAt);
  const unseen = events
    .filter(isLate)
    .filter((event) => event.arrivedAt <= write.answeredAt && event.deliveredAt > write.sentAt && !isOwnResult(event));
  return [...new Map(unseen.map((event) => [event.version, event])).values()];
}

/** Returns the changes of its object that the program has got before the late answer to a write. */
function overtakersOf(write: RunWrite, { events }: RunRecord): readonly RunEvent[] {
  const isBetween = (at: number): boolean => at >= write.sentAt && at < write.deliveredAt;
  const all = events.filter(({ uid, deliveredAt }) => uid === write.uid && isBetween(deliveredAt));
  return write.deliveredAt > write.answeredAt ? all : [];
}

function isLate({ arrivedAt, deliveredAt }: RunEvent): boolean {
  return deliveredAt > arrivedAt;
}

function lateEventOf(write: RunWrite, run: RunRecord): RunEvent | undefined {
  return run.events.find((event) => isLate(event) && writeBehind(event, run) === write);
}

/** Returns the write that has caused a watch event, or undefined for a change by the cluster. */
export function writeBehind(event: RunEvent, { writes }: RunRecord): RunWrite | undefined {
  const isSame = ({ verb, version }: RunWrite): boolean =>
    version === event.version || (verb === "deleted" && event.verb === "deleted");
  return writes.find((write) => write.uid === event.uid && isSame(write));
}

export function timelineOf({ write, unseen: all }: Blame, run: RunRecord): readonly RaceMoment[] {
  const own = all.filter((event) => writeBehind(event, run)?.actor === "program");
  const unseen = (own.length > 0 ? own : all).slice(0, MAX_UNSEEN);
  const before = unseen.map((event): Moment => {
    const cause = writeBehind(event, run);
    return { at: Math.min(cause?.sentAt ?? event.arrivedAt, write.sentAt), text: describeChange(event, run) };
  });
  const lacking = unseen.length > 0 ? `with ${unseen.length > 1 ? "those" : "that"} not yet delivered, ` : "";
  const late = unseen[0] ?? lateEventOf(write, run);
  const overtakers = overtakersOf(write, run).slice(0, MAX_UNSEEN);
  const moments: Moment[] = [
    ...before,
    ...triggerOf(write, before[0]?.at ?? write.sentAt, run),
    { at: write.sentAt, text: `${lacking}the program ${describeAction(write)}` },
    ...(late ? [{ at: late.deliveredAt, text: `the watch delivered ${late.resource}/${late.name}` }] : []),
    ...overtakers.map((event) => ({
      at: event.deliveredAt,
      text: `the watch delivered that ${describeChange(event, run)}`,
    })),
    ...(overtakers.length > 0 ? [{ at: write.deliveredAt, text: "the program got the answer to its write" }] : []),
  ];
  const startAt = Math.min(...moments.map(({ at }) => at));
  const sorted = moments.toSorted((a, b) => a.at - b.at);
  return sorted.map(({ at, text }) => ({ seconds: Math.round(at - startAt) / 1_000, text }));
}

/** The proxy does not see reconciles, so the last event before the write is taken to be what has set this one off. */
function triggerOf(write: RunWrite, since: number, run: RunRecord): readonly Moment[] {
  const between = run.events.filter(({ deliveredAt }) => deliveredAt > since && deliveredAt <= write.sentAt);
  const others = between.filter((event) => writeBehind(event, run) !== write);
  const last = others.toSorted((a, b) => a.deliveredAt - b.deliveredAt).at(-1);
  return last ? [{ at: last.deliveredAt, text: `an event set off a reconcile: ${describeChange(last, run)}` }] : [];
}

function describeChange(event: RunEvent, run: RunRecord): string {
  const cause = writeBehind(event, run);
  return cause ? `the ${cause.actor} ${describeAction(cause)}` : `the cluster ${describeAction(event)}`;
}

function describeAction({ verb, resource, name }: Pick<RunWrite, "verb" | "resource" | "name">): string {
  return `${verb} ${resource}/${name}`;
}
