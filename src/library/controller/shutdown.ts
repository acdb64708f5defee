import { endsWithin, type Env, formatDuration, StalewatchError } from "../base/index.ts";
import type { Runnables } from "./runnables.ts";
import type { RunningController } from "./running-controller.ts";

type StopSignal = "SIGINT" | "SIGTERM";

/** Maps each abort reason that `stopOnSignals` has created to the operating system signal that caused it. */
const received: WeakMap<object, StopSignal> = new WeakMap();

/** Returns a signal that aborts on the first SIGTERM or SIGINT. A second one ends the process immediately, as Node does by default. */
export function stopOnSignals(): AbortSignal {
  const controller = new AbortController();
  const stop = (name: StopSignal): void => {
    process.off("SIGTERM", stop);
    process.off("SIGINT", stop);
    const reason = new DOMException(`received ${name}`, "AbortError");
    received.set(reason, name);
    controller.abort(reason);
  };
  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);
  return controller.signal;
}

/** Undefined if the reason is not one of `stopOnSignals`. */
export function signalBehind(reason: unknown): StopSignal | undefined {
  return reason instanceof DOMException ? received.get(reason) : undefined;
}

/** How long aborted reconciles get to return. Pending Events then get the same time to be written. */
const GRACE_MS = 2_000;

export interface DrainOptions {
  readonly controllers: readonly RunningController[];
  readonly runnables: Runnables;
  /** Settles when all workers and runnables have ended. */
  readonly ended: Promise<unknown>;
  readonly timeoutMs: number;
  /** Aborts if the lease is lost. Then no reconcile may continue. */
  readonly lost?: AbortSignal | undefined;
  readonly env: Env;
}

/**
 * Shuts the controllers down in stages. Running reconciles get `timeoutMs` to finish, and are then aborted. If the
 * lease is lost, they're aborted at once, because another replica may already be writing. Rejects with `DRAIN_TIMEOUT`
 * if any are still running `GRACE_MS` later, typically because they ignore their signal.
 */
export async function drainControllers(options: DrainOptions): Promise<void> {
  const { controllers, runnables, ended, timeoutMs, lost, env } = options;
  const { clock, log } = env;
  for (const controller of controllers) controller.drain();
  const settled = Promise.allSettled([ended]);
  if (!(await endsWithin(settled, timeoutMs, clock, lost))) {
    const running = [...runningReconciles(controllers), ...runnables.running()].join(", ");
    const since = lost?.aborted
      ? `${formatDuration(GRACE_MS)} after the lease was lost`
      : `${formatDuration(timeoutMs)} after shutdown began`;
    const error = new StalewatchError(
      "DRAIN_TIMEOUT",
      `still running ${since}: ${running}`,
      "pass the signal to every call",
    );
    if (!lost?.aborted) log.warn("Aborting reconciles at shutdown", { running });
    for (const controller of controllers) controller.abort(lost?.aborted ? lost.reason : error);
    if (!(await endsWithin(settled, GRACE_MS, clock))) throw error;
  }
  const flushed = Promise.all(controllers.map((controller) => controller.flush()));
  if (!(await endsWithin(flushed, GRACE_MS, clock))) log.warn("Some Events were not written before shutdown");
}

/** Such as `orders (shop/a, shop/b)` and `runner (sweep)`. */
function runningReconciles(controllers: readonly RunningController[]): readonly string[] {
  return controllers.flatMap((controller) => {
    const { name, running, sweeping } = controller.status();
    const what = [...running.map(({ key }) => key), ...(sweeping ? ["sweep"] : [])];
    return what.length > 0 ? [`${name} (${what.join(", ")})`] : [];
  });
}
