import { messageOf, StalewatchError, type Supervisor } from "../base/index.ts";

/** A background task of a Manager. It starts after the caches have synced. */
export interface Runnable {
  /** Appears in errors. */
  readonly name: string;
  /** With `leaderElection`, also runs on replicas that do not hold the lease. Defaults to false. */
  readonly everyReplica?: boolean;
  /** Called once. Must end soon after the signal aborts, and may end earlier. If it rejects, the Manager stops and rejects with that error. */
  run(options: { readonly signal: AbortSignal }): Promise<void>;
}

/**
 * Background tasks that start and stop together. Those added before `start` wait for it, and later ones start at once.
 */
export class Runnables {
  readonly #waiting: Runnable[] = [];
  readonly #running: Set<Runnable> = new Set();
  #supervisor: Supervisor | undefined;

  /** Returns the names of the tasks that are still running. */
  running(): readonly string[] {
    return Array.from(this.#running, ({ name }) => name);
  }

  add(runnable: Runnable): void {
    if (!this.#supervisor) return void this.#waiting.push(runnable);
    this.#supervisor.start(async (signal) => {
      this.#running.add(runnable);
      try {
        await runnable.run({ signal });
      } finally {
        this.#running.delete(runnable);
      }
    });
  }

  /** Also starts those that are added later. */
  start(supervisor: Supervisor): void {
    this.#supervisor = supervisor;
    for (const runnable of this.#waiting.splice(0)) this.add(runnable);
  }
}

/** Throws `BAD_MANAGER` if the value isn't a Runnable, which can happen in plain JavaScript. */
export function requireRunnable(runnable: Runnable): void {
  if (typeof runnable?.run === "function" && typeof runnable.name === "string" && runnable.name !== "") return;
  const problem = `cannot add ${messageOf(runnable?.name || "a value without a name")} to the Manager`;
  throw new StalewatchError("BAD_MANAGER", problem, "pass an object with a name and a method run({ signal })");
}
