import type { Clock } from "../../library/base/index.ts";
import { byPriority, type ProblemTable } from "../../problems/index.ts";
import type { ObservedStates } from "../evaluation/observed-states.ts";
import type { SavedState } from "./format.ts";

/** About 2 MB of each. A CronJob has four states. */
const MAX_STATES = 20_000;
const MAX_PROBLEMS = 10_000;
const MAX_RUN_RECORDS = 2_000;

/** A part of the evaluation whose memory is saved. */
interface StateOwner {
  /** Returns its share of the state. Records of runs have the most recently used one last. */
  current(): Partial<SavedState>;
  /** Takes over its share of what another process has saved, except for what it knows better. */
  adopt?(saved: SavedState): void;
}

/** The state, and how many entries had to be left out of it. */
export interface LimitedState {
  readonly state: SavedState;
  readonly dropped: number;
}

/**
 * Connects the table of problems and the evaluation's memory to the places where they're saved, so that a restart
 * doesn't reset findings and alerts.
 *
 * Suppose that a Job has made no progress for 25 minutes when the sidecar restarts. The API has no timestamp for that,
 * so its age would start again at zero. Such a state is saved as a UID, a time, and hashes of its name and its value
 * (the token). The saved time only counts if the first evaluation after the restart finds the same object in the same
 * state. A state that ended and began again meanwhile has another token, and starts at zero.
 */
export class SavedStates {
  readonly #owners: StateOwner[] = [];
  /** Saved states of objects that have not been evaluated yet, by UID. */
  readonly #earlier: Map<string, ObservedStates> = new Map();
  readonly #table: ProblemTable;
  readonly #clock: Clock;

  constructor(table: ProblemTable, clock: Clock) {
    this.#table = table;
    this.#clock = clock;
  }

  /** Call this before a store is opened. */
  add(owner: StateOwner): void {
    this.#owners.push(owner);
  }

  adopt(saved: SavedState): void {
    this.#table.restore(saved.problems, this.#clock.now());
    for (const states of saved.states) if (!this.#earlier.has(states.uid)) this.#earlier.set(states.uid, states);
    for (const owner of this.#owners) owner.adopt?.(saved);
  }

  /** Returns the saved states of an object once: if its first evaluation does not find them, they have ended. */
  take(uid: string): ObservedStates | undefined {
    const states = this.#earlier.get(uid);
    this.#earlier.delete(uid);
    return states;
  }

  current(): LimitedState {
    const parts = this.#owners.map((owner) => owner.current());
    const observed = parts.flatMap((part) => part.states ?? []);
    if (this.#earlier.size > 0) for (const { uid } of observed) this.#earlier.delete(uid);
    // Above the limit, the states of objects that no longer exist are dropped first.
    const all = [...observed, ...this.#earlier.values()];
    let room = MAX_STATES;
    const states = all.filter(({ states: { size } }) => size <= room && (room -= size) >= 0);
    const runs = parts.flatMap((part) => part.runs ?? []);
    const table = this.#table.save();
    const problems = table.length > MAX_PROBLEMS ? byPriority(table).slice(0, MAX_PROBLEMS) : table;
    return {
      state: {
        installedMs: parts.find((part) => part.installedMs !== undefined)?.installedMs,
        problems,
        states,
        failures: parts.flatMap((part) => part.failures ?? []),
        workloads: parts.flatMap((part) => part.workloads ?? []),
        runs: runs.slice(-MAX_RUN_RECORDS),
      },
      dropped: table.length - problems.length + all.length - states.length + Math.max(0, runs.length - MAX_RUN_RECORDS),
    };
  }
}
