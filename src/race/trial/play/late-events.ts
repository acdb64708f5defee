// Works out what the program hadn't seen yet when it made a write.
//
// Suppose that it creates a Job at 0 s, the event is held back until 2 s, and it creates another Job at 0.3 s. The
// first Job's event is then "unseen" by the second write, which is the evidence that the report shows.
//
// All times come from the recorder, which sits between the program and the API server:
// - `sentAt`: a write reached the recorder.
// - `respondedAt`: the API server's response to it did.
// - `arrivedAt`: a watch event reached the recorder.
// - `deliveredAt`: the recorder passed the event or the response on. Without a delay, that's `arrivedAt` or
//   `respondedAt`.
import type { RunEvent, RunWrite } from "./recorder.ts";
import { startOfSamples, type RunRecord } from "./run-record.ts";

/** Whether the program made this write while an event was held back. */
export function isStaleWrite(write: RunWrite, run: RunRecord): boolean {
  return write.actor === "program" && unseenBy(write, run).length > 0;
}

/**
 * Returns the changes that were held back at any time between the write's `sentAt` and `respondedAt`. That includes an
 * event that only arrived while the write was in flight, because its change may have been committed first. Each change
 * appears once, even if several watches carry it.
 */
export function unseenBy(write: RunWrite, run: RunRecord): readonly RunEvent[] {
  // Ignore changes from before the samples, such as the installation's own pod starting.
  const from = startOfSamples(run);
  const events = run.events.filter((event) => event.arrivedAt >= from || writeBehind(event, run));
  // A write can't have missed its own effect. That's the event with the version that it returned, or any event for the
  // same object that arrived after it was sent, because a deletion's event may have another version than its response.
  const isOwnResult = ({ uid, version, arrivedAt }: RunEvent): boolean =>
    uid === write.uid && (version === write.version || arrivedAt >= write.sentAt);
  const unseen = events
    .filter(isLate)
    .filter((event) => event.arrivedAt <= write.respondedAt && event.deliveredAt > write.sentAt && !isOwnResult(event));
  return [...new Map(unseen.map((event) => [event.version, event])).values()];
}

function isLate({ arrivedAt, deliveredAt }: RunEvent): boolean {
  return deliveredAt > arrivedAt;
}

/** Returns the write that caused a watch event, or undefined if the cluster made the change. */
export function writeBehind(event: RunEvent, { writes }: RunRecord): RunWrite | undefined {
  const isSame = ({ verb, version }: RunWrite): boolean =>
    version === event.version || (verb === "deleted" && event.verb === "deleted");
  return writes.find((write) => write.uid === event.uid && isSame(write));
}
