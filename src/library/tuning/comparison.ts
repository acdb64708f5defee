// Judges whether a controller's last rollout helped.
//
// Suppose that it went from four workers to two, and changes now wait less. That's no credit to the setting if a third
// as many changes arrive. So a result only stands if the load can't explain it, and if a setting that we know to have
// changed could have had that effect. All comparisons here return 1 for better, -1 for worse, and 0 for no clear change.
import { MAX_ERROR_SHARE } from "./load.ts";
import { MAX_LOAD } from "./model.ts";

/** The averages over whole sync periods and requeue intervals, on one side of a rollout. Unknown values are null. */
export interface Side {
  readonly seconds: number;
  readonly waitSeconds: number | null;
  readonly workers: number | null;
  readonly busyWorkers: number;
  readonly reconcilesPerSecond: number;
  /** The process's calls to the API server. */
  readonly callsPerSecond: number | null;
  readonly errorShare: number;
  /** Too low while the queue is full, because a key that is already waiting isn't added again. */
  readonly changesPerSecond: number | null;
  /** The most keys that were added between two scrapes, apart from resyncs. */
  readonly largestBurst: number;
  readonly objects: number | null;
}

/** A setting that differs between the two sides. It's a guess if we inferred its values from bursts. */
export interface ChangedSetting {
  readonly setting: "workers" | "sync-period" | "requeue-interval";
  readonly name: string | null;
  readonly from: number;
  readonly to: number;
  readonly isGuess: boolean;
}

export interface Rollout {
  readonly secondsAgo: number;
  readonly settings: readonly ChangedSetting[];
  readonly before: Side | null;
  /** The first hours of the new process, and its latest ones. */
  readonly after: Side | null;
  readonly latest: Side | null;
  /** Until `after` can be measured, or 0. */
  readonly secondsLeft: number;
}

export interface Comparison extends Omit<Rollout, "latest"> {
  readonly result: "better" | "worse" | "same" | "too-early" | "unclear";
  /** Why it's unclear: a side is too `short`, the signs are `mixed`, the load moved, or no changed setting explains it. */
  readonly doubt: "short" | "mixed" | "objects" | "changes" | "work" | "unexplained" | null;
}

export function compare({ secondsAgo, settings, before, after, secondsLeft }: Rollout): Comparison {
  const rollout = { secondsAgo, settings, before, after, secondsLeft };
  if (before && secondsLeft > 0) return { ...rollout, result: "too-early", doubt: null };
  if (!before || !after) return { ...rollout, result: "unclear", doubt: "short" };
  const trend = findTrend(before, after);
  const doubt = trend === undefined ? "mixed" : findDoubt(before, after, settings, trend);
  return { ...rollout, result: doubt ? "unclear" : trend ? (trend > 0 ? "better" : "worse") : "same", doubt };
}

/** Smaller differences between two runs with the same settings are common. */
const CLEARLY = 1.3;

/** Compares two values of which less is better. They must differ by the `factor`, and by more than `least`. */
function fall(before: number | null, after: number | null, least = 0, factor: number = CLEARLY): number {
  if (before === null || after === null || Math.abs(before - after) <= least) return 0;
  return Math.max(before, after) >= factor * Math.min(before, after) ? Math.sign(before - after) : 0;
}

/** Failures, the wait and a lack of headroom come first. Only if they're the same does the cost decide. Undefined if the signs disagree. */
function findTrend(before: Side, after: Side): number | undefined {
  const failures = Number(before.errorShare > MAX_ERROR_SHARE) - Number(after.errorShare > MAX_ERROR_SHARE);
  if (failures !== 0 && fall(before.errorShare, after.errorShare) !== 0) return failures;
  const [was = 0, is = 0] = [before, after].map(({ busyWorkers, workers }) => busyWorkers / (workers ?? Infinity));
  const areFull = Math.min(was, is) > 0.95;
  const service = [
    // The wait varies a lot by chance.
    fall(before.waitSeconds, after.waitSeconds, 1, 2),
    Math.max(was, is) > MAX_LOAD + 0.05 && Math.min(was, is) > 0 ? fall(was, is, 0.15, 1) : 0,
    areFull ? -fall(before.reconcilesPerSecond, after.reconcilesPerSecond) : 0,
  ];
  const cost = [
    fall(before.busyWorkers, after.busyWorkers, 0.05 * Math.min(before.workers ?? 1, after.workers ?? 1)),
    fall(before.callsPerSecond, after.callsPerSecond, 1),
  ];
  const signs = new Set((service.some(Boolean) || areFull ? service : cost).filter(Boolean));
  return signs.size > 1 ? undefined : ([...signs][0] ?? 0);
}

/** A load that moved the other way doesn't explain the trend, so it raises no doubt. */
function findDoubt(before: Side, after: Side, settings: readonly ChangedSetting[], trend: number): Comparison["doubt"] {
  const explains = (moved: number): boolean => moved !== 0 && moved !== -trend;
  const rate = (name: "changesPerSecond" | "reconcilesPerSecond"): number => {
    const deviation = Math.sqrt((before[name] ?? 0) / before.seconds + (after[name] ?? 0) / after.seconds);
    return fall(before[name], after[name], 3 * deviation, 1.2);
  };
  if (explains(fall(before.objects, after.objects, 5, 1.2))) return "objects";
  if (explains(rate("changesPerSecond"))) return "changes";
  if (trend === 0) return null;
  const rhythms = settings.filter(({ setting }) => setting !== "workers");
  const isAccountedFor = settings.length === 0 && before.changesPerSecond !== null && after.changesPerSecond !== null;
  const moved = [
    isAccountedFor ? 0 : rate("reconcilesPerSecond"),
    fall(before.largestBurst, after.largestBurst, 20, 2),
  ];
  // Without a setting to blame, more work is simply worse.
  if (rhythms.length === 0 && (trend > 0 || settings.length > 0) && moved.some(explains)) return "work";
  const fails = after.errorShare > MAX_ERROR_SHARE && trend < 0;
  const isExplained = settings.some((setting) => effectOf(setting, before, after) === trend);
  return settings.length === 0 || isExplained || fails ? null : "unexplained";
}

/** A longer period helps. More workers only do if they can finish more reconciles, instead of getting in each other's way. */
function effectOf({ setting, from, to }: ChangedSetting, before: Side, after: Side): number {
  if (setting !== "workers") return (to || Infinity) > (from || Infinity) ? 1 : -1;
  const perWorker = [before, after].map(({ reconcilesPerSecond, busyWorkers }) => reconcilesPerSecond / busyWorkers);
  return -fall(from * (perWorker[0] ?? 0), to * (perWorker[1] ?? 0), 0, 1.1);
}
