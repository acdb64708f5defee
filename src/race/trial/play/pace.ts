import { sleep } from "../../../library/base/index.ts";
import { MAX_CREATES, NO_REQUEST_MS, RunProblemError, slownessAfter, START_MS, STEP_MS } from "./limits.ts";
import type { Mirror } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import type { RunRecorder } from "./recorder.ts";
import { DEFAULT_SETTLE_MS, type StartedProgram, type TrialSetup } from "../setup.ts";
import { isFromSimulation } from "../simulation/index.ts";
import { workDoneOn } from "./work.ts";

export const POLL_MS = 200;
/** A step that lasts longer than this, and than twenty times the delay, continues without the delay. */
const LIFT_AFTER_MS = 20_000;
/** The program has started when it has begun no further watch for this long. */
const WATCHES_MS = 1_000;

/** How the program has continued its work after its writes had stopped. */
export interface Pauses {
  /** Zero if it has not continued. */
  readonly longestMs: number;
  /** Whether it has stopped for good. */
  readonly haveEnded: boolean;
}

/** Does all the waiting of a run: for the program to start, and for its writes to stop. Throws a `RunProblemError` to end the run. */
export class RunPacer {
  program: StartedProgram | undefined;
  /** The time from the start of the program to its first watch. */
  startMs = 0;
  /** The factor for the time limits, and for the quiet time: how long nothing must change for a step to end. */
  slowness: number;
  readonly #setup: TrialSetup;
  readonly #mirror: Mirror;
  readonly #recorder: RunRecorder;
  /** The time at which the program sees the latest change, with the delay included. */
  #activeUntil = 0;
  /** The same for the latest change that is more than a heartbeat. */
  #workedUntil = 0;

  /** The signal of `setup` must abort at the end of the run. */
  constructor(setup: TrialSetup, mirror: Mirror, recorder: RunRecorder, slowness: number) {
    this.#setup = setup;
    this.#mirror = mirror;
    this.#recorder = recorder;
    this.slowness = slowness;
    const written = new Set<string>();
    const work = new Map<string, string>();
    mirror.onChange((entry) => {
      const { uid } = entry.object.metadata;
      if (!written.has(uid) && !isFromSimulation(entry.object)) return;
      this.#noteChange(typeName(entry.type));
      const done = workDoneOn(entry);
      if (work.get(uid) !== done) this.#noteWork(typeName(entry.type));
      work.set(uid, done);
    });
    recorder.onWrite(({ uid, resource }) => {
      if (written.has(uid)) return;
      written.add(uid);
      this.#noteChange(resource);
      this.#noteWork(resource);
      // The mirror may have been faster than the response.
      const entry = mirror.entries.get(uid);
      if (entry) work.set(uid, workDoneOn(entry));
    });
  }

  now(): number {
    return this.#setup.clock.monotonic();
  }

  /** Waits until the program has opened its watches and serves its webhooks. Each further `attempt` to start it gets more time. */
  async awaitStart(attempt: number): Promise<void> {
    const factor = this.slowness * attempt;
    // A program that is started again has lost its watches.
    do await this.#awaitProcess(factor);
    while (this.#recorder.watched.size === 0);
    this.program?.stopRestarts?.();
    this.#recorder.noteChangesFromNow();
  }

  async #awaitProcess(factor: number): Promise<void> {
    const recorder = this.#recorder;
    const startedAt = this.now();
    if (!(await this.until(() => recorder.headers !== undefined, factor * NO_REQUEST_MS)))
      throw new RunProblemError({ kind: "silent", limitMs: factor * NO_REQUEST_MS });
    if (!(await this.until(() => recorder.watched.size > 0, factor * START_MS)))
      throw new RunProblemError({ kind: "unwatched", limitMs: factor * START_MS });
    this.startMs = this.now() - startedAt;
    this.slowness = Math.max(this.slowness, slownessAfter(this.startMs));
    await this.#awaitWebhooks(factor * START_MS);
    // A watch that starts with the list is late too. Runs without a delay wait as long, so that timers are at the same point.
    const waitMs = Math.max(this.slowness * WATCHES_MS, this.#setup.delayMs);
    await this.until(() => this.now() - recorder.lastWatchAt >= waitMs, START_MS + waitMs);
    // It may have registered a webhook meanwhile.
    await this.#awaitWebhooks(factor * START_MS);
  }

  /** Waits until the writes stop, and lifts the delay if they do not: what is wrong only while events are late is not a race. */
  async settle(notBefore = 0): Promise<void> {
    const { settleMs } = this.#setup;
    if (await this.awaitQuiet(notBefore)) return;
    const wasLifted = this.#recorder.isDelayLifted;
    this.#recorder.isDelayLifted = true;
    const limitMs = this.slowness * STEP_MS + (settleMs ?? 0);
    // The longer quiet time of a slow machine must not make a timer look like endless work.
    if (!(await this.until(() => this.#isQuietFor(settleMs ?? DEFAULT_SETTLE_MS), limitMs)))
      throw new RunProblemError({ kind: "restless", limitMs });
    this.#recorder.isDelayLifted = wasLifted;
  }

  /** Waits until nothing has changed for the quiet time. Returns false if the writes continue for longer than a step usually takes. */
  awaitQuiet(notBefore = 0): Promise<boolean> {
    const { delayMs, settleMs } = this.#setup;
    const earliestEnd = Math.max(notBefore, this.now() + POLL_MS);
    const quietMs = settleMs ?? this.slowness * DEFAULT_SETTLE_MS;
    const limitMs = Math.max(notBefore - this.now(), this.slowness * LIFT_AFTER_MS, 20 * delayMs, 2 * quietMs);
    return this.until(() => this.now() >= earliestEnd && this.#isQuietFor(quietMs), limitMs);
  }

  /** Waits until the program has done no work for `pauseMs`, and settles after each further piece. Gives up after `limitMs`. */
  async outlastPauses(pauseMs: number, limitMs: number, onPause: () => void): Promise<Pauses> {
    const deadline = this.now() + limitMs;
    let longestMs = 0;
    while (this.now() < deadline) {
      const pausedAt = this.#workedUntil;
      onPause();
      if (!(await this.until(() => this.#workedUntil > pausedAt, pausedAt + pauseMs - this.now())))
        return { longestMs, haveEnded: true };
      longestMs = Math.max(longestMs, this.now() - pausedAt);
      await this.settle();
    }
    return { longestMs, haveEnded: false };
  }

  /** Whether the program has seen all changes, and has not written for this share of the quiet time. */
  isQuietForShare(share: number): boolean {
    return this.#isQuietFor(share * (this.#setup.settleMs ?? DEFAULT_SETTLE_MS));
  }

  /** Polls until `isDone`, or returns false after `limitMs`. Throws if the program has ended or has created too many objects. */
  async until(isDone: () => boolean, limitMs: number, everyMs: number = POLL_MS): Promise<boolean> {
    const deadline = this.now() + limitMs;
    for (; ; await sleep(this.#setup.clock, everyMs, this.#setup.signal)) {
      const end = this.program?.end;
      if (this.#mirror.failure !== undefined) throw this.#mirror.failure;
      if (end) throw new RunProblemError({ kind: "ended", text: end.text });
      if (this.#recorder.creates >= MAX_CREATES) throw new RunProblemError({ kind: "prolific" });
      if (isDone()) return true;
      if (this.now() >= deadline) return false;
    }
  }

  async #awaitWebhooks(limitMs: number): Promise<void> {
    const deadline = this.now() + limitMs;
    for (;;) {
      const text = await this.program?.silentWebhook?.();
      if (text === undefined) return;
      if (this.now() >= deadline) throw new RunProblemError({ kind: "webhook", limitMs, text });
      await this.until(() => false, POLL_MS);
    }
  }

  #isQuietFor(ms: number): boolean {
    return this.#recorder.writesInProgress === 0 && this.now() >= this.#activeUntil + ms;
  }

  #noteWork(resource: string): void {
    this.#workedUntil = Math.max(this.#workedUntil, this.now() + this.#recorder.delayOf(resource));
  }

  #noteChange(resource: string): void {
    this.#activeUntil = Math.max(this.#activeUntil, this.now() + this.#recorder.delayOf(resource));
  }
}
