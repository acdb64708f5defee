import { pluralize } from "../../library/base/index.ts";
import type { Limit, Load, WorkerTime } from "../../library/tuning/index.ts";

export const LIMITS: Readonly<Record<Limit, string>> = {
  "rate-limiter": "rate limiter",
  "api-server": "API server",
  cpu: "CPU",
  cache: "cache",
  errors: "errors",
  workers: "workers",
  period: "period",
  external: "elsewhere",
  "call-budget": "call budget",
  "own-writes": "own writes",
  events: "events",
  requeues: "requeues",
  "first-list": "first list",
  resyncs: "resyncs",
  "slow-reconciles": "slow reconciles",
  "not-started": "not started",
  "stuck-workers": "stuck workers",
  restarts: "restarts",
};

/** No sentence if nothing is known. */
export function describeWorkerTime(time: WorkerTime | null): readonly string[] {
  const shares = Object.entries({
    ...(time?.cache !== undefined && { cache: time.cache }),
    "rate limiter": time?.rateLimiter,
    "API server": time?.apiServer,
    CPU: time?.cpu,
  });
  const known = shares.flatMap(([name, share]) => (typeof share === "number" ? [{ name, share }] : []));
  if (known.length === 0) return [];
  const rest = Math.max(
    0,
    known.reduce((left, { share }) => left - share, 1),
  );
  const parts = [
    ...known,
    { name: known.length < shares.length ? "not measured" : "other", share: Number(rest.toFixed(3)) },
  ];
  return [`Time in reconciles: ${parts.map(({ name, share }) => `${percent(share)} ${name}`).join("; ")}.`];
}

/** Sentences about how busy a controller is, and why. */
export function describeLoad(load: Load): readonly string[] {
  const { workers, utilization, busyWorkers, reconcilesPerSecond, errorShare, parts, isBacklogged } = load;
  const busy =
    workers === null || utilization === null
      ? `On average, ${Number(busyWorkers.toFixed(2))} of an unknown number of workers are busy (--workers).`
      : `${pluralize(workers, "worker")} ${workers === 1 ? "is" : "are"} busy ${percent(utilization)} of the time.`;
  const hanging =
    load.hangingWorkers > 0
      ? `At least ${pluralize(load.hangingWorkers, "reconcile")} ${load.hangingWorkers === 1 ? "hangs" : "hang"}. `
      : "";
  const headroom = `${busy} ${hanging}${isBacklogged ? "The queue is hardly ever empty. " : ""}Headroom: ${headroomOf(load)}.`;
  if (parts.length === 0) return [headroom, "No reconciles have finished."];
  return [
    headroom,
    `There are ${reconcilesPerSecond} reconciles per second, and ${errorShare === null ? "an unknown share" : percent(errorShare)} fail.`,
  ];
}

export function headroomOf({ headroom, workers, isBacklogged }: Load): string {
  return `${workers === null && !isBacklogged && headroom < 1 ? "≥" : ""}${Math.floor(headroom * 100 + 1e-9)}%`;
}

export function either(causes: readonly string[]): string {
  return [causes.slice(0, -1).join(", "), causes.at(-1)].filter(Boolean).join(" or ");
}

export function percent(share: number): string {
  return share > 0 && share < 0.005 ? "<1%" : `${Math.round(share * 100)}%`;
}
