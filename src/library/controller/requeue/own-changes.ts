import { isDeepStrictEqual } from "node:util";
import { isRecord } from "../../base/index.ts";
import type { InformerEvent } from "../../cache/index.ts";
import type { KubeObject } from "../../kube/index.ts";
import { type Sent, setsField } from "../reconcile/revisions.ts";

type Event = InformerEvent<KubeObject>;
type Writes = ReadonlyMap<string, Sent>;

interface FailingKey {
  /** What the last reconcile has written to the object, by resulting version. */
  readonly writes: Writes;
  /** Set while the next reconcile runs, because an event often arrives before the response to its write. */
  held?: { readonly event: Event; readonly enqueue: () => void }[];
}

/** The API server changes these with every write. */
const BOOKKEEPING: ReadonlySet<string> = new Set(["resourceVersion", "managedFields"]);

/**
 * Keeps a failed reconcile from triggering the next one through its own writes.
 *
 * Suppose that a reconcile writes the time of its failure to the status, and then throws. The event for that write
 * would enqueue the key at once and cancel the retry's backoff, so the controller would fail in a busy loop. We
 * therefore remember what a failed reconcile wrote, and drop the events that only show those writes. A key is forgotten
 * as soon as a reconcile succeeds, or fails without writing to its object.
 */
export class OwnChanges {
  readonly #failing: Map<string, FailingKey> = new Map();

  /** Calls `enqueue`, at the latest when the running reconcile ends, unless a failed reconcile has caused the event. */
  filter(key: string, event: Event, enqueue: () => void): void {
    const failing = this.#failing.get(key);
    if (failing?.held) failing.held.push({ event, enqueue });
    else if (!failing || !isCausedBy(event, failing.writes)) enqueue();
  }

  started(key: string): void {
    const failing = this.#failing.get(key);
    if (failing) failing.held = [];
  }

  /** `writes` is undefined unless the reconcile has failed after a write to its object. */
  ended(key: string, writes: Writes | undefined): void {
    const before = this.#failing.get(key);
    if (writes) this.#failing.set(key, { writes });
    else if (before) this.#failing.delete(key);
    if (before?.held) for (const { event, enqueue } of before.held) this.filter(key, event, enqueue);
  }
}

/**
 * Whether an event shows nothing but one of these writes. Matching the version isn't enough, because a write that
 * changes nothing returns the version of someone else's change.
 */
function isCausedBy(event: Event, writes: Writes): boolean {
  const sent = writes.get(event.object.metadata.resourceVersion);
  if (!sent || event.type !== "update" || event.cause !== "watch") return false;
  return changedFields(event.old, event.object).every(([section, before, after]) => {
    const fields = changedFields(before, after).map(([field]) => field);
    if (fields.length === 0) return setsField(sent, section, undefined);
    if (section !== "metadata") return fields.every((field) => setsField(sent, section, field));
    // A cache may keep no more of the spec than the generation. Without the subresource, the status counts as a part of it.
    const raisesGeneration = ["spec", "status"].some((part) => !sent.subresource && setsField(sent, part, undefined));
    return fields.every(
      (field) =>
        BOOKKEEPING.has(field) || (field === "generation" ? raisesGeneration : setsField(sent, section, field)),
    );
  });
}

function changedFields(before: unknown, after: unknown): [name: string, before: unknown, after: unknown][] {
  const [old, next] = [isRecord(before) ? before : {}, isRecord(after) ? after : {}];
  return Object.keys({ ...old, ...next })
    .filter((name) => !isDeepStrictEqual(old[name], next[name]))
    .map((name) => [name, old[name], next[name]]);
}
