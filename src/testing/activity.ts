import { type Clock, sleep, systemClock, VirtualClock } from "../library/base/index.ts";

/** Counts requests and reads in progress, so that `settle` knows when the cluster is idle. */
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

  /** Records an event that no timer announces. */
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

/** Without activity for this long, connections count as idle. */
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
