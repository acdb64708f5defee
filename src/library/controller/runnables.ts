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

/** The runnables that start and stop together. */
export class Runnables {
  readonly #waiting: Runnable[] = [];
  readonly #running: Set<Runnable> = new Set();
  #supervisor: Supervisor | undefined;

  /** Names of those that have started and not ended. */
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

/** Throws `BAD_MANAGER` for what only plain JavaScript can pass. */
export function requireRunnable(runnable: Runnable): void {
  if (typeof runnable?.run === "function" && typeof runnable.name === "string" && runnable.name !== "") return;
  const problem = `cannot add ${messageOf(runnable?.name || "a value without a name")} to the Manager`;
  throw new StalewatchError("BAD_MANAGER", problem, "pass an object with a name and a method run({ signal })");
}
