// Explains how the blamed write came about, both in one sentence and as a timeline.
//
// A typical timeline reads: the controller created a Job, an event triggered a reconcile, the controller created
// another Job, and only then did the watch deliver the first one. We only see requests and events, so the trigger is a
// guess.
import { formatDuration } from "../../../library/base/index.ts";
import { LAST_PATIENCE_MS } from "../play/limits.ts";
import type { RunEvent, RunWrite } from "../play/recorder.ts";
import type { RunRecord } from "../play/run-record.ts";
import { TOUCH_FIELDS } from "../play/samples.ts";
import type { RaceMoment } from "../result.ts";
import { lateEventOf, overtakersOf, writeBehind } from "../play/late-events.ts";
import type { Blame } from "./blame.ts";
import { listText } from "./differences.ts";
import { lineAt } from "./log-evidence.ts";

interface Moment {
  readonly at: number;
  readonly text: string;
}

/** The most events to list as unseen, or as having overtaken a response. */
const MAX_UNSEEN = 3;

/** Names the blamed write, and the change that the cache lacked. */
export function describeCause(blame: Blame, run: RunRecord): string {
  const { write } = blame;
  const action = `the controller ${describeAction(write)}`;
  const overtaker = overtakersOf(write, run).at(-1);
  if (overtaker)
    return `${action}, and before it got the response, its watch had already reported that ${describeChange(overtaker, run)}`;
  const [lacked] = pickUnseenChanges(blame, run);
  if (lacked) return `${action}, while its cache did not yet show that ${describeChange(lacked, run)}`;
  return lateEventOf(write, run) ? `${action}, and its cache did not reflect that for a while` : action;
}

export function timelineOf(blame: Blame, run: RunRecord): readonly RaceMoment[] {
  const { write } = blame;
  const unseen = pickUnseenChanges(blame, run).toSorted((a, b) => a.arrivedAt - b.arrivedAt);
  const before = unseen.map((event): Moment => {
    const cause = writeBehind(event, run);
    return { at: Math.min(cause?.sentAt ?? event.arrivedAt, write.sentAt), text: describeChange(event, run) };
  });
  const lacking = unseen.length > 0 ? `before ${unseen.length > 1 ? "those were" : "that was"} delivered, ` : "";
  const late = unseen[0] ?? lateEventOf(write, run);
  const overtakers = overtakersOf(write, run).slice(0, MAX_UNSEEN);
  const refused = refusalBefore(blame, run);
  const logged = lineAt(write, run.output);
  const moments: Moment[] = [
    ...before,
    ...guessTrigger(write, before[0]?.at ?? write.sentAt, run),
    ...(refused ? [{ at: refused.sentAt, text: `the controller ${describeAction(refused)}` }] : []),
    ...(logged ? [{ at: logged.at, text: `the controller logged: ${logged.text}` }] : []),
    { at: write.sentAt, text: `${lacking}the controller ${describeAction(write)}` },
    ...(late ? [{ at: late.deliveredAt, text: `the watch delivered ${late.resource}/${late.name}` }] : []),
    ...overtakers.map((event) => ({
      at: event.deliveredAt,
      text: `the watch reported that ${describeChange(event, run)}`,
    })),
    ...(write.refusal ? silenceAfter(write, run) : []),
    ...(overtakers.length > 0 ? [{ at: write.deliveredAt, text: "the controller got the response to its write" }] : []),
  ];
  const startAt = Math.min(...moments.map(({ at }) => at));
  const sorted = moments.toSorted((a, b) => a.at - b.at);
  return sorted.map(({ at, text }) => ({ seconds: Math.round(at - startAt) / 1_000, text }));
}

/**
 * Returns the unseen changes to show, preferring the program's own. Changes to an object whose write was rejected come
 * first, then creates and deletes.
 */
function pickUnseenChanges(blame: Blame, run: RunRecord): readonly RunEvent[] {
  const own = blame.unseen.filter((event) => writeBehind(event, run)?.actor === "program");
  const refused = blame.write.refusal ? blame.write : refusalBefore(blame, run);
  const rank = ({ verb, resource, name }: RunEvent): number =>
    (resource === refused?.resource && name === refused.name ? 0 : 2) + (verb === "changed" ? 1 : 0);
  return (own.length > 0 ? own : blame.unseen).toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_UNSEEN);
}

/**
 * Returns the last write that was rejected while the cache lacked the same changes. The blamed write may be a reaction
 * to it.
 */
function refusalBefore({ write, unseen }: Blame, { conflicts }: RunRecord): RunWrite | undefined {
  const since = Math.min(...unseen.map(({ arrivedAt }) => arrivedAt));
  return conflicts.findLast(
    (refused) => refused !== write && refused.sentAt >= since && refused.sentAt <= write.sentAt,
  );
}

/**
 * Notes if the program stopped writing for the whole long wait after a rejected write, which suggests a long backoff or
 * a lost retry.
 */
function silenceAfter(write: RunWrite, { writes, conflicts, stepEnds }: RunRecord): readonly Moment[] {
  const endAt = stepEnds.find((at) => at > write.sentAt) ?? write.sentAt;
  const sent = [...writes, ...conflicts].filter(({ actor, sentAt }) => actor === "program" && sentAt < endAt);
  const lastAt = Math.max(write.sentAt, ...sent.map(({ sentAt }) => sentAt));
  const text = `the controller sent its last write, and then did not write again for over ${formatDuration(LAST_PATIENCE_MS)}`;
  return endAt - lastAt > LAST_PATIENCE_MS ? [{ at: lastAt, text }] : [];
}

/**
 * Guesses which event triggered the write, because the proxy can't see reconciles: the deletion of the written object,
 * or else the last event before the write.
 */
function guessTrigger(write: RunWrite, since: number, run: RunRecord): readonly Moment[] {
  const between = run.events.filter(({ deliveredAt }) => deliveredAt > since && deliveredAt <= write.sentAt);
  const others = between.filter((event) => writeBehind(event, run) !== write);
  const deletion = others.find((event) => event.uid === write.uid && writeBehind(event, run)?.verb === "deleted");
  const last = deletion ?? others.toSorted((a, b) => a.deliveredAt - b.deliveredAt).at(-1);
  return last ? [{ at: last.deliveredAt, text: `an event triggered a reconcile: ${describeChange(last, run)}` }] : [];
}

function describeChange(event: RunEvent, run: RunRecord): string {
  const cause = writeBehind(event, run);
  if (!cause) return `the cluster ${describeAction(event)}`;
  return `the ${cause.actor === "program" ? "controller" : cause.actor} ${describeAction(cause)}`;
}

function describeAction(write: Pick<RunWrite, "verb" | "resource" | "name" | "fields" | "refusal">): string {
  const { verb, fields = [], refusal } = write;
  const object = `${write.resource}/${write.name}`;
  if (refusal === "AlreadyExists") return `tried to create ${object}, which already existed`;
  if (refusal === "Conflict") return `tried to write an old version of ${object}, and got a conflict`;
  if (fields.length === 0) return `${verb} ${object}`;
  return fields.every((field) => TOUCH_FIELDS.includes(field))
    ? `touched ${object}`
    : `${verb} ${object} (${listText(fields)})`;
}
