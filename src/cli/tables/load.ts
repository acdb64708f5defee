import { pluralize } from "../../runtime/base/index.ts";
import type { Cause, Load } from "../../runtime/tuning/index.ts";

/** Sentences about how busy a controller is, and why. */
export function describeLoad(load: Load): readonly string[] {
  const { workers, utilization, busyWorkers, reconcilesPerSecond, errorShare, parts, largest, isBacklogged } = load;
  const busy =
    workers === null || utilization === null
      ? `On average, ${Number(busyWorkers.toFixed(2))} of an unknown number of workers are busy (--workers).`
      : `${pluralize(workers, "worker")} ${workers === 1 ? "is" : "are"} busy ${percent(utilization)} of the time.`;
  const headroom = `${busy} ${isBacklogged ? "The queue is hardly ever empty. " : ""}Headroom: ${headroomOf(load)}.`;
  if (parts.length === 0) return [headroom, "No reconcile has ended."];
  const split = parts.map(({ causes, share }) => `${percent(share)} ${either(causes)}`).join("; ");
  const isUnclear = parts.some(({ causes }) => causes.length > 1);
  return [
    headroom,
    `There are ${reconcilesPerSecond} reconciles per second, and ${errorShare === null ? "an unknown share" : percent(errorShare)} fail.`,
    `${largest ? `The largest cause is ${largest}` : "The largest cause is not known"}: ${split}.${isUnclear ? ' The metrics cannot distinguish causes that are joined by "or".' : ""}`,
  ];
}

export function headroomOf({ headroom, workers, isBacklogged }: Load): string {
  return `${workers === null && !isBacklogged && headroom < 1 ? "≥" : ""}${Math.floor(headroom * 100 + 1e-9)}%`;
}

export function either(causes: readonly Cause[]): string {
  return [causes.slice(0, -1).join(", "), causes.at(-1)].filter(Boolean).join(" or ");
}

export function percent(share: number): string {
  return share > 0 && share < 0.005 ? "<1%" : `${Math.round(share * 100)}%`;
}
