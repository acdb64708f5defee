// Finds objects that keep being reconciled only because of the controller's own writes. go/stalewatch/internal/triggers/loop.go follows
// the same rules.
//
// Suppose that every reconcile writes the current time to `status.lastChecked`. Each write triggers the next reconcile,
// which writes again. We call such a chain a streak. A healthy controller has streaks too, as when it steps through
// phases, so a streak only counts as a loop if it keeps returning to an earlier state (ignoring timestamps), or goes on
// for too long.
//
// A streak ends when a reconcile changes nothing or triggers nothing, or after five idle minutes.
import { createHash } from "node:crypto";
import type { Env, Gauge, MetricDefinition, Timer } from "../../base/index.ts";
import { type Resource, resourceName } from "../../kube/index.ts";

export const writeLoopObjects: MetricDefinition<"controller"> = {
  name: "stalewatch_write_loop_objects",
  type: "gauge",
  help: "Number of objects that keep being reconciled only because of the controller's own writes.",
  labels: { controller: "open" },
  stability: "ALPHA",
};

/** A streak is a loop once this many of its writes have led to a state that it had reached before. */
const MAX_REPEATS = 10;
/** A counter or a random value makes every state new, just as real steps do. Only its length and speed give such a loop away. */
const MAX_STEPS = 50;
/** A reconcile that only writes takes less than this, whereas one that saves its progress has done a batch of real work first. */
const FAST_STEP_MS = 2_000;
/**
 * How long a streak of at least `MAX_STEPS` may last. A slow one gets much longer, because it may be doing real work.
 */
const MAX_FAST_STEPS_MS = 5 * 60_000;
const MAX_SLOW_STEPS_MS = 60 * 60_000;
/** A streak whose last write triggered nothing is forgotten after this time. */
const IDLE_MS = 5 * 60_000;
/** The most objects that we keep per step in order to hash its state. */
const MAX_EVENTS = 16;

/** What may differ between two writes of the same state: versions, and times in RFC 3339 or since 1970. */
const VOLATILE = /(?:resourceVersion|[gG]eneration)":"?\d+|(\d{4}-\d\d-\d\d)[T ][\d:.]+|\b(\d{10})\d{0,9}\b/g;
/**
 * A time this close to now counts as "the current time". Two days are enough to compare just its date, in any time
 * zone.
 */
const NEAR_MS = 2 * 24 * 3_600_000;

/** Hashes objects without their versions and without the current time. Other times and large numbers, such as a byte count, may be progress. */
function hashState(objects: readonly unknown[], wallNow: number): string {
  const text = JSON.stringify(objects).replaceAll(VOLATILE, (match: string, date?: string, seconds?: string) => {
    if (date === undefined && seconds === undefined) return "";
    const at = date === undefined ? Number(seconds) * 1_000 : Date.parse(date);
    return Math.abs(at - wallNow) < NEAR_MS ? "" : match;
  });
  return createHash("sha256").update(text).digest("hex");
}

/** A chain of reconciles for one key, each of which was triggered by the previous one's write, and wrote again. */
interface Streak {
  readonly since: number;
  lastAt: number;
  steps: number;
  /** Like `steps`, but interruptions don't lower it. */
  allSteps: number;
  /** How many steps led to a state that's already in `states`. */
  repeats: number;
  /** The objects of the events since the last step. */
  events: unknown[];
  readonly states: Set<string>;
}

function isEndless({ since, lastAt, steps, allSteps }: Streak): boolean {
  const lastsMs = lastAt - since;
  const isFast = lastsMs < allSteps * FAST_STEP_MS;
  return steps >= MAX_STEPS && lastsMs >= (isFast ? MAX_FAST_STEPS_MS : MAX_SLOW_STEPS_MS);
}

export class WriteLoopDetector {
  readonly #controller: string;
  readonly #env: Env;
  readonly #gauge: Gauge;
  readonly #streaks: Map<string, Streak> = new Map();
  readonly #looping: Set<string> = new Set();
  /** When each key was last in a loop. One that pauses now and then is still logged only once. */
  readonly #logged: Map<string, number> = new Map();
  #timer: Timer | undefined;

  constructor(controller: string, env: Env) {
    this.#controller = controller;
    this.#env = env;
    this.#gauge = env.meter.gauge(writeLoopObjects).labels({ controller });
    this.#gauge.set(0);
  }

  get objects(): number {
    return this.#looping.size;
  }

  enqueued(key: string, object: unknown): void {
    const streak = this.#streaks.get(key);
    if (streak && streak.steps < MAX_STEPS && streak.events.length < MAX_EVENTS) streak.events.push(object);
  }

  /** A write to `resource` triggered a reconcile, which has written again. */
  continued(key: string, resource: Resource, now: number): void {
    const streak = this.#streaks.get(key) ?? this.#start(key, now);
    streak.steps += 1;
    streak.allSteps += 1;
    streak.lastAt = now;
    if (streak.events.length > 0) {
      const state = hashState(streak.events, this.#env.clock.now());
      if (streak.states.has(state)) streak.repeats += 1;
      // Interruptions can keep a streak alive forever, so limit the states that it remembers.
      if (streak.states.size >= MAX_STEPS) streak.states.clear();
      streak.states.add(state);
      streak.events = [];
    }
    if (streak.repeats >= MAX_REPEATS || isEndless(streak) || this.#looping.has(key))
      this.#report(key, resource, streak);
  }

  /**
   * Halves a streak because another client's change came in between. Such a change doesn't end a real loop, but many
   * short streaks must not add up to one.
   */
  interrupted(key: string): void {
    const streak = this.#streaks.get(key);
    if (!streak || this.#looping.has(key)) return;
    streak.steps >>= 1;
    streak.repeats >>= 1;
  }

  /** A reconcile has changed nothing, or the previous one has triggered nothing. */
  ended(key: string): void {
    if (this.#streaks.size > 0 && this.#streaks.delete(key) && this.#looping.delete(key)) this.#gauge.set(this.objects);
  }

  stop(): void {
    this.#timer?.cancel();
    for (const key of this.#streaks.keys()) this.ended(key);
  }

  #start(key: string, now: number): Streak {
    const streak: Streak = {
      since: now,
      lastAt: now,
      steps: 0,
      allSteps: 0,
      repeats: 0,
      events: [],
      states: new Set(),
    };
    this.#streaks.set(key, streak);
    this.#timer ??= this.#env.clock.setTimer(() => this.#forgetIdle(), IDLE_MS, { unref: true });
    return streak;
  }

  #report(key: string, resource: Resource, { steps, lastAt }: Streak): void {
    this.#looping.add(key);
    this.#gauge.set(this.objects);
    if (!this.#logged.has(key)) {
      this.#env.log.warn("Object is in a write loop", {
        controller: this.#controller,
        object: key,
        written: resourceName(resource),
        reconciles: steps,
        remedy: "write only when something other than a timestamp has changed, or filter the watch on generation",
      });
    }
    this.#logged.set(key, lastAt);
  }

  #forgetIdle(): void {
    const { clock } = this.#env;
    const limit = clock.monotonic() - IDLE_MS;
    for (const [key, { lastAt }] of this.#streaks) if (lastAt <= limit) this.ended(key);
    for (const [key, at] of this.#logged) if (at <= limit) this.#logged.delete(key);
    const isEmpty = this.#streaks.size + this.#logged.size === 0;
    this.#timer = isEmpty ? undefined : clock.setTimer(() => this.#forgetIdle(), IDLE_MS / 5, { unref: true });
  }
}
