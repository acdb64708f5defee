import { compareText } from "../../library/base/index.ts";
import type { Digest, ManagerWrite } from "../../cluster/profiles/index.ts";
import { programOfManager } from "../process/names.ts";

/** An object that is rewritten every second, or more often. */
export interface WriteLoop {
  readonly object: Digest;
  /** Wall time in milliseconds. */
  readonly sinceMs: number;
  readonly writesPerSecond: number;
  /** From managedFields. Empty if the object has none. */
  readonly managers: readonly string[];
  /** Several programs overwrite the same part of the object. */
  readonly isFight: boolean;
}

/** Writes are counted in windows of this length, so a loop shows after this time. */
export const LOOP_WINDOW_MS = 10_000;
/**
 * How many writes per window make a loop. Retries, timers and Leases write less often. It's 9 and not 10, because one
 * write per second may just miss the end of a window.
 */
const MIN_WRITES = 9;
/** A field manager that wrote in fewer distinct seconds of a window is a bystander, and isn't named. */
const MIN_SECONDS = 3;

interface WriteWindow {
  object: Digest;
  readonly startedAt: number;
  /** The time of its first write according to managedFields. */
  readonly firstWrittenAt: number | undefined;
  writes: number;
  /** The seconds in which each manager has written. */
  readonly spec: Map<string, Set<number>>;
  readonly other: Map<string, Set<number>>;
  /** What the previous window has shown. */
  readonly loop: WriteLoop | undefined;
}

/**
 * Finds the objects of one type that are being rewritten in a loop.
 *
 * Suppose that two operators keep resetting each other's value for one field. We count each object's updates in
 * ten-second windows, and a full window with about one per second is a loop. Its managedFields show who's writing. A
 * loop ends with the first window that has fewer writes, and an object is forgotten two windows after its last one
 * began.
 */
export class WriteLoops {
  /** By UID, in the order of their starts. */
  readonly #windows: Map<string, WriteWindow> = new Map();

  /** Counts an update that a watch has delivered, unless it shows progress. `at` is wall time in milliseconds. */
  onWrite(object: Digest, old: Digest, at: number): void {
    const { uid } = object.metadata;
    for (const [other, { startedAt }] of this.#windows) {
      if (at - startedAt < 2 * LOOP_WINDOW_MS) break;
      this.#windows.delete(other);
    }
    if (object.progress !== old.progress && object.wanted === old.wanted) return;
    let window = this.#windows.get(uid);
    if (!window || at - window.startedAt >= LOOP_WINDOW_MS) {
      const loop = window && detectLoop(window);
      const firstWrittenAt = writtenAt(object);
      window = { object, startedAt: at, firstWrittenAt, writes: 0, spec: new Map(), other: new Map(), loop };
      this.#windows.delete(uid);
      this.#windows.set(uid, window);
    }
    window.object = object;
    window.writes += 1;
    addWrite(window.spec, object.specWrite);
    addWrite(window.other, object.otherWrite);
  }

  remove(uid: string): void {
    this.#windows.delete(uid);
  }

  at(now: number): readonly WriteLoop[] {
    return [...this.#windows.values()].flatMap((window) => {
      const ageMs = now - window.startedAt;
      if (ageMs >= 2 * LOOP_WINDOW_MS) return [];
      return (ageMs < LOOP_WINDOW_MS ? window.loop : detectLoop(window)) ?? [];
    });
  }
}

function addWrite(seconds: Map<string, Set<number>>, write: ManagerWrite | undefined): void {
  if (write?.at === undefined) return;
  for (const manager of write.managers.split("\n")) seconds.getOrInsertComputed(manager, () => new Set()).add(write.at);
}

/** Returns the latest time in the object's managedFields, if it has any. */
function writtenAt({ specWrite, otherWrite }: Digest): number | undefined {
  const times = [specWrite?.at, otherWrite?.at].filter((at) => at !== undefined);
  return times.length > 0 ? Math.max(...times) : undefined;
}

/**
 * Returns how long it took to make a window's writes. That can exceed the window, because a watch that catches up
 * delivers old writes all at once. The times come from the API servers, so clock skew between them can hide a slow loop.
 */
function writingMs({ object, firstWrittenAt }: WriteWindow): number {
  const lastWrittenAt = writtenAt(object);
  if (firstWrittenAt === undefined || lastWrittenAt === undefined) return LOOP_WINDOW_MS;
  return Math.max(LOOP_WINDOW_MS, lastWrittenAt - firstWrittenAt);
}

function detectLoop(window: WriteWindow): WriteLoop | undefined {
  const { object, startedAt, writes, spec, other, loop } = window;
  if (writes < MIN_WRITES * (writingMs(window) / LOOP_WINDOW_MS)) return undefined;
  // A controller that reacts to a loop of the spec is not part of it.
  const specWriters = frequentWriters(spec);
  const managers = specWriters.length > 0 ? specWriters : frequentWriters(other);
  const writesPerSecond = writes / (LOOP_WINDOW_MS / 1_000);
  const isFight = new Set(managers.map(programOfManager)).size > 1;
  return { object, sinceMs: loop?.sinceMs ?? startedAt, writesPerSecond, managers, isFight };
}

function frequentWriters(seconds: Map<string, Set<number>>): readonly string[] {
  return [...seconds].flatMap(([manager, { size }]) => (size >= MIN_SECONDS ? manager : [])).toSorted(compareText);
}
