// Explains how the blamed write came about, both in one sentence and as a timeline.
//
// A typical timeline reads: the controller created a Job, the watch reported a change to its owner, the controller
// created another Job, and only then did the watch deliver the first one.
import type { RunEvent, RunWrite } from "../play/recorder.ts";
import type { RunRecord } from "../play/run-record.ts";
import { TOUCH_FIELDS } from "../play/samples.ts";
import type { RaceMoment } from "../result.ts";
import { writeBehind } from "../play/late-events.ts";
import type { Blame } from "./blame.ts";
import { listText } from "./differences.ts";
import { lineAt } from "./log-evidence.ts";

interface Moment {
  readonly at: number;
  readonly text: string;
}

/** The most events to list as unseen. */
const MAX_UNSEEN = 3;

/** Names the blamed write, and what the cache lacked. Of several changes, we can't tell which one mattered. */
export function describeCause(blame: Blame, run: RunRecord): string {
  const action = `the controller ${describeAction(blame.write)}`;
  const [lacked, ...others] = unseenChanges(blame, run);
  if (!lacked) return action;
  const change = others.length > 0 ? `several changes` : `that ${describeChange(lacked, run)}`;
  return `${action}, while its cache did not yet show ${change}`;
}

export function timelineOf(blame: Blame, run: RunRecord): readonly RaceMoment[] {
  const { write } = blame;
  const unseen = unseenChanges(blame, run)
    .slice(0, MAX_UNSEEN)
    .toSorted((a, b) => a.arrivedAt - b.arrivedAt);
  const before = unseen.map((event): Moment => {
    const cause = writeBehind(event, run);
    return { at: Math.min(cause?.sentAt ?? event.arrivedAt, write.sentAt), text: describeChange(event, run) };
  });
  const lacking = unseen.length > 0 ? `before ${unseen.length > 1 ? "those were" : "that was"} delivered, ` : "";
  const [late] = unseen;
  const refused = refusalBefore(blame, run);
  const logged = lineAt(write, run.output);
  const moments: Moment[] = [
    ...before,
    ...lastEventBefore(write, before[0]?.at ?? write.sentAt, run),
    ...(refused ? [{ at: refused.sentAt, text: `the controller ${describeAction(refused)}` }] : []),
    ...(logged ? [{ at: logged.at, text: `the controller logged: ${logged.text}` }] : []),
    { at: write.sentAt, text: `${lacking}the controller ${describeAction(write)}` },
    ...(late ? [{ at: late.deliveredAt, text: `the watch delivered ${late.resource}/${late.name}` }] : []),
  ];
  const startAt = Math.min(...moments.map(({ at }) => at));
  const sorted = moments.toSorted((a, b) => a.at - b.at);
  return sorted.map(({ at, text }) => ({ seconds: Math.round(at - startAt) / 1_000, text }));
}

/**
 * Returns the program's own unseen changes, or else those of others. Changes to an object whose write was rejected come
 * first, then creates and deletes.
 */
function unseenChanges(blame: Blame, run: RunRecord): readonly RunEvent[] {
  const own = blame.unseen.filter((event) => writeBehind(event, run)?.actor === "program");
  const refused = refusalBefore(blame, run);
  const rank = ({ verb, resource, name }: RunEvent): number =>
    (resource === refused?.resource && name === refused.name ? 0 : 2) + (verb === "changed" ? 1 : 0);
  return (own.length > 0 ? own : blame.unseen).toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Returns the last write that was rejected while the cache lacked the same changes. The blamed write may be a reaction
 * to it.
 */
function refusalBefore({ write, unseen }: Blame, { conflicts }: RunRecord): RunWrite | undefined {
  const since = Math.min(...unseen.map(({ arrivedAt }) => arrivedAt));
  return conflicts.findLast((refused) => refused.sentAt >= since && refused.sentAt <= write.sentAt);
}

/** Returns the event that reported the deletion of the written object, or else the last event before the write. */
function lastEventBefore(write: RunWrite, since: number, run: RunRecord): readonly Moment[] {
  const between = run.events.filter(({ deliveredAt }) => deliveredAt > since && deliveredAt <= write.sentAt);
  const others = between.filter((event) => writeBehind(event, run) !== write);
  const deletion = others.find((event) => event.uid === write.uid && writeBehind(event, run)?.verb === "deleted");
  const last = deletion ?? others.toSorted((a, b) => a.deliveredAt - b.deliveredAt).at(-1);
  return last ? [{ at: last.deliveredAt, text: `the watch reported that ${describeChange(last, run)}` }] : [];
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
