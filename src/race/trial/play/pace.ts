// Decides when a program has started, and when it has finished reacting to a step.
//
// We can't see reconciles from outside, so we wait for silence instead. Suppose that the program creates a Job while
// Job events are delayed by 2 s. It can't react before it sees that Job, so the quiet time only starts 2 s after the
// write. Only objects that this run has written or simulated count as activity. Each run has its own pacer.
import { sleep } from "../../../library/base/index.ts";
import { MAX_CREATES, NO_REQUEST_MS, RunProblemError, slownessAfter, START_MS, STEP_MS } from "./limits.ts";
import type { Mirror } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import type { RunRecorder } from "./recorder.ts";
import { DEFAULT_SETTLE_MS, type StartedProgram, type TrialSetup } from "../setup.ts";
import { isFromSimulation } from "../simulation/index.ts";
import { workDoneOn } from "./work.ts";

export const POLL_MS = 200;
/** If the writes haven't stopped after this long, or 20 times the delay if that's longer, we lift the delay. */
const LIFT_AFTER_MS = 20_000;
/** Startup is complete once the program has gone this long without watching a new type. */
const WATCHES_MS = 1_000;

/** Whether the program resumed its work after its writes had stopped, as it does after a `RequeueAfter`. */
export interface Pauses {
  /** The longest pause after which it resumed, or zero if it never did. */
  readonly longestMs: number;
  /** Whether it has stopped for good. */
  readonly haveEnded: boolean;
}

/** Does all the waiting of a run: for the program to start, and for its writes to stop. Throws a `RunProblemError` to end the run. */
export class RunPacer {
  program: StartedProgram | undefined;
  /** The time from the start of the program to its first watch. */
  startMs = 0;
  /**
   * Stretches the time limits on a slow machine, and also the quiet time, which is how long nothing must change for a
   * step to end.
   */
  slowness: number;
  readonly #setup: TrialSetup;
  readonly #mirror: Mirror;
  readonly #recorder: RunRecorder;
  /** When the program gets to see the latest change, including the delay. */
  #activeUntil = 0;
  /** Like `#activeUntil`, but ignores changes that look like a heartbeat (see work.ts). */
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
      // The mirror may have seen the object before the response arrived.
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
    // If the program restarts meanwhile, it loses its watches, and we have to wait again.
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
    // A watch that streams the initial list is delayed too. Runs without a delay wait just as long, so that the
    // program's timers are at the same point in every run.
    const waitMs = Math.max(this.slowness * WATCHES_MS, this.#setup.delayMs);
    await this.until(() => this.now() - recorder.lastWatchAt >= waitMs, START_MS + waitMs);
    // It may have registered a webhook meanwhile.
    await this.#awaitWebhooks(factor * START_MS);
  }

  /**
   * Waits until the writes stop, and lifts the delay if they don't. A problem that only lasts while events are late
   * isn't a race.
   */
  async settle(notBefore = 0): Promise<void> {
    const { settleMs } = this.#setup;
    if (await this.awaitQuiet(notBefore)) return;
    const wasLifted = this.#recorder.isDelayLifted;
    this.#recorder.isDelayLifted = true;
    const limitMs = this.slowness * STEP_MS + (settleMs ?? 0);
    // Use the normal quiet time here. With the longer one for slow machines, a timer could look like endless work.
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

  /**
   * Waits until the program has done no work for `pauseMs`, settling each time that it resumes. Gives up after
   * `limitMs`.
   */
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
