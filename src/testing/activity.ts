import { type Clock, sleep, systemClock, VirtualClock } from "../library/base/index.ts";

/**
 * Tracks what the cluster and its clients are doing, so that `settle` knows when everything is idle.
 *
 * Suppose that a test creates an object, and its controller reacts by creating a Job. No timer is involved, so the
 * clock alone can't tell when that's over. We count open requests, clients that are still processing a chunk, and every
 * step in between.
 */
export class Activity {
  readonly #clock: Clock;
  #count = 0;
  #busyReaders = 0;
  #openRequests = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Increases with each event in the cluster. */
  get count(): number {
    return this.#count;
  }

  /** True while a client processes bytes that it has read. */
  get hasBusyReaders(): boolean {
    return this.#busyReaders > 0;
  }

  get isIdle(): boolean {
    return this.#busyReaders === 0 && this.#openRequests === 0;
  }

  /** Records activity that didn't come from a timer, and that the clock would otherwise miss. */
  note(): void {
    this.#count += 1;
    if (this.#clock instanceof VirtualClock) this.#clock.noteActivity();
  }

  countReader(by: 1 | -1): void {
    this.#busyReaders += by;
  }

  async duringRequest<T>(work: () => Promise<T>): Promise<T> {
    this.#openRequests += 1;
    this.note();
    try {
      return await work();
    } finally {
      this.#openRequests -= 1;
      this.note();
    }
  }
}

/** In real time, the cluster counts as idle after this long without activity. */
const QUIET_MS = 40;
const LOOK_EVERY_MS = 10;

/** Waits `advanceMs` of real time, and then until the cluster is idle. */
export async function settleInRealTime(activity: Activity, advanceMs: number): Promise<void> {
  if (advanceMs > 0) await sleep(systemClock, advanceMs);
  let seen = activity.count;
  let quietSince = systemClock.monotonic();
  for (;;) {
    await sleep(systemClock, LOOK_EVERY_MS);
    const now = systemClock.monotonic();
    if (activity.count !== seen || !activity.isIdle) {
      seen = activity.count;
      quietSince = now;
    } else if (now - quietSince >= QUIET_MS) return;
  }
}
