import { type Clock, endsWithin } from "../../../library/base/index.ts";

const WORKERS = 8;
/** A task that takes longer than this lets the next one start. */
const SLOW_MS = 1_000;
/** The limit including slow tasks. It leaves some of the client's 32 connections to other requests. */
const MAX_RUNNING = 24;

/** Runs a task for each item, several at a time, so that slow ones do not block the others. A task must not reject. */
export async function runInParallel<T>(
  items: readonly T[],
  clock: Clock,
  task: (item: T) => Promise<void>,
): Promise<void> {
  const left = items.values();
  const running = new Set<Promise<void>>();
  const work = async (): Promise<void> => {
    for (const item of left) {
      while (running.size >= MAX_RUNNING) await Promise.race(running);
      const done: Promise<void> = task(item).finally(() => running.delete(done));
      running.add(done);
      await endsWithin(done, SLOW_MS, clock);
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  await Promise.all(running);
}
