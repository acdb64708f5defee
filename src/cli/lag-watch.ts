// Decides how long `stalewatch lag` measures, and shows its progress.
//
// Suppose that after the default 30 s, a cache is still `unknown`, but its lag bounds are growing. It may be stale, and
// more time would tell. If a person is at the terminal and hasn't chosen a duration, we carry on for up to two minutes
// in all. Scripts always get the planned duration.
import { type Clock, formatDuration, pause, pluralize } from "../library/base/index.ts";
import type { CacheView } from "../library/status/index.ts";
import { showProgress, type Terminal } from "./terminal.ts";

export const DEFAULT_WATCH_MS = 30_000;
export const LONGEST_WATCH_MS = 120_000;
const PROGRESS_INTERVAL_MS = 500;

export interface LagWatch {
  readonly caches: () => readonly CacheView[];
  /** Undefined if the user has not set a time. */
  readonly forMs: number | undefined;
  /** Whether the cache has no upper bound yet, and may get one with time. */
  readonly awaitsBound: (cache: CacheView) => boolean;
  readonly terminal: Terminal;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Waits until the time is up or the user interrupts the command. Returns how long it waited, in milliseconds. */
export async function watchLag({ caches, forMs, awaitsBound, terminal, clock, signal }: LagWatch): Promise<number> {
  const startedAt = clock.monotonic();
  const plannedMs = forMs ?? DEFAULT_WATCH_MS;
  const mayExtend = forMs === undefined && terminal.interactive && terminal.isOutputTerminal === true;
  const first = new Map<string, CacheView>();
  if (!terminal.interactive) terminal.err(`Measuring for ${formatDuration(plannedMs)}\n`);
  for (;;) {
    const views = caches();
    const undecided = views.filter(
      (cache) => (hasGrown(cache, first) && cache.state === "unknown") || awaitsBound(cache),
    );
    const elapsedMs = clock.monotonic() - startedAt;
    const isExtended = mayExtend && elapsedMs >= plannedMs && undecided.length > 0;
    const leftMs = (isExtended ? LONGEST_WATCH_MS : plannedMs) - elapsedMs;
    if (leftMs <= 0) break;
    const left = formatDuration(Math.ceil(leftMs / 1_000) * 1_000);
    const known = views.filter(({ state }) => state !== "unknown" && state !== "never_synced").length;
    const progress = isExtended
      ? `Measuring for up to ${left} more: ${pluralize(undecided.length, "cache")} may be stale (Ctrl-C shows the result)`
      : `Measuring for ${left}: ${known} of ${views.length} caches known`;
    // A line that wraps cannot be replaced.
    showProgress(terminal, progress.slice(0, terminal.columns - 1));
    if (!(await pause(clock, Math.min(leftMs, PROGRESS_INTERVAL_MS), signal))) break;
  }
  showProgress(terminal, "");
  return clock.monotonic() - startedAt;
}

/** Whether either bound has grown since the cache first had bounds. Records that first view in `first`. */
function hasGrown(cache: CacheView, first: Map<string, CacheView>): boolean {
  const { target, name, group, resource, lagLowerBoundSeconds: lower, lagUpperBoundSeconds: upper } = cache;
  if (lower === null) return false;
  const before = first.getOrInsertComputed(JSON.stringify([target, name, group, resource]), () => cache);
  return lower > (before.lagLowerBoundSeconds ?? 0) || (upper ?? 0) > (before.lagUpperBoundSeconds ?? 0);
}
