// Relates the writes of a run to its watch events: what the program had not yet seen when it wrote.
import type { RunEvent, RunWrite } from "./recorder.ts";
import { startOfSamples, type RunRecord } from "./run-record.ts";

/** Whether the program has sent the write while an event was held. */
export function isStaleWrite(write: RunWrite, run: RunRecord): boolean {
  return write.actor === "program" && unseenBy(write, run).length > 0;
}

/** Returns the changes that the delay still withheld when the write was sent, each once, although several watches may send it. */
export function unseenBy(write: RunWrite, run: RunRecord): readonly RunEvent[] {
  // A change before the samples, as of the pod of the installation, is not a cause.
  const from = startOfSamples(run);
  const events = run.events.filter((event) => event.arrivedAt >= from || writeBehind(event, run));
  const isOwnResult = ({ uid, version, arrivedAt }: RunEvent): boolean =>
    uid === write.uid && (version === write.version || arrivedAt >= write.sentAt);
  const unseen = events
    .filter(isLate)
    .filter((event) => event.arrivedAt <= write.respondedAt && event.deliveredAt > write.sentAt && !isOwnResult(event));
  return [...new Map(unseen.map((event) => [event.version, event])).values()];
}

/** Returns the changes of its object that the program has got before the late response to a write. */
export function overtakersOf(write: RunWrite, { events }: RunRecord): readonly RunEvent[] {
  const isBetween = (at: number): boolean => at >= write.sentAt && at < write.deliveredAt;
  const all = events.filter(({ uid, deliveredAt }) => uid === write.uid && isBetween(deliveredAt));
  return write.deliveredAt > write.respondedAt ? all : [];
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
