import { formatDuration } from "../library/base/index.ts";
import { MISSED_BOOKMARKS_MS } from "./bookmarks.ts";
import type { LagBounds } from "./bounds.ts";
import type { HeadWatch } from "./head-watch.ts";
import type { LagStatus } from "./lag-status.ts";
import { UNCONFIRMED } from "./follows-reads.ts";
import { END_GRACE_MS } from "./watch-liveness.ts";

// Names the state of a cache whose bounds prove nothing. For example, an idle type is only probed every 90 s, so a
// healthy cache's lag may be anywhere from 0 to 90 s, against a budget of 30 s. If our watch would have seen any
// change, that cache is "following". If anything suggests otherwise, it's "unknown", with the reason.

/** What is known about a cache whose bounds prove neither that it is fresh nor that it is lagging. Milliseconds. */
export interface UnprovenLag extends Pick<LagBounds, "lowerBoundMs" | "upperBoundMs"> {
  readonly head: Pick<HeadWatch, "table"> &
    Partial<Pick<HeadWatch, "probeIntervalMs" | "readFailure" | "isUnconfirmed" | "liveness">>;
  readonly lagBudgetMs: number;
  readonly version: bigint;
  /** When the observation of the cache began, monotonic. */
  readonly at: number;
  /** Whether the API server's watch cache was behind etcd. */
  readonly isServerBehind: boolean;
  /** For a cache of unknown scope: for how long it has lacked an event of its type, and for how much of that time it has not moved. */
  readonly unselected: { readonly lacksMs: number; readonly stillMs: number } | undefined;
}

/** With a fixed probe interval, the upper bound of a healthy cache exceeds it by at most this. */
const CONFIRMATION_MS = 3_000;
/** Probes on demand are further apart only if the API server does not respond to them. */
const LONGEST_PAUSE_MS = 150_000;

/** Returns "following" (probably healthy) if nothing suggests a lag and only the proof is missing, or else "unknown" with the reason. */
export function unprovenState(lag: UnprovenLag): Pick<LagStatus, "state" | "message"> {
  const message = explainUnprovenLag(lag);
  if (message !== undefined) return { state: "unknown", message };
  return { state: "following", message: lag.head.isUnconfirmed ? UNCONFIRMED : undefined };
}

/** Returns why the cache may be stale, or undefined. The text gives advice only if following it changes the state. */
function explainUnprovenLag(lag: UnprovenLag): string | undefined {
  const { head, lowerBoundMs, upperBoundMs, unselected, lagBudgetMs } = lag;
  if (lag.isServerBehind) return "the API server's watch cache is behind etcd, which delays all watches";
  // Even a healthy cache lacks a change for a moment.
  const toleratedMs = lagBudgetMs / 2;
  if (unselected && unselected.lacksMs > toleratedMs) {
    const mayBeDead = unselected.stillMs >= MISSED_BOOKMARKS_MS;
    const causes = mayBeDead ? "its watch is dead or selectors exclude them" : "selectors may exclude them";
    const changes = `it is missing changes from the last ${formatDuration(unselected.lacksMs)}`;
    return `${changes}, and ${causes}: export its scope (docs/targets.md#scope), or use --target NAME:all=URL if it caches all objects`;
  }
  if (!head.table.keepsReads) return "no upper bound, because --probe-interval is 0";
  const isCovered = wouldSeeChanges(lag);
  const problem = findProbeProblem(lag);
  if (isCovered && lowerBoundMs <= toleratedMs && problem === undefined) return undefined;
  if (upperBoundMs === undefined) {
    const tooEarly =
      "no upper bound yet: the cache is older than Stalewatch's watch, so wait, or run lag with a longer --for";
    return (isCovered ? problem : undefined) ?? tooEarly;
  }
  const upper = formatDuration(upperBoundMs);
  return lowerBoundMs > 0
    ? `the lag is between ${formatDuration(lowerBoundMs)} and ${upper}, which may exceed --lag-budget`
    : `the lag may be up to ${upper}: ${problem ?? "Stalewatch's own watch was interrupted"}`;
}

/** Whether every change that the cache lacks would be in the table, with a time. */
function wouldSeeChanges({ head: { table, liveness }, version, at, upperBoundMs }: UnprovenLag): boolean {
  const view = table.view();
  if (!view || !liveness || at < view.beganAt || version < view.start) return false;
  const lacksOldChange =
    upperBoundMs === undefined && view.points.some(({ last, events }) => events > 0 && last > version);
  return liveness.covers(version) && !lacksOldChange;
}

function findProbeProblem({ head, lagBudgetMs, at }: UnprovenLag): string | undefined {
  const { table, probeIntervalMs, readFailure, liveness } = head;
  if (readFailure !== undefined) return `consistent reads fail: ${readFailure}`;
  if (lagBudgetMs <= CONFIRMATION_MS) return "set --lag-budget at least 3s above --probe-interval";
  if ((probeIntervalMs ?? 0) + CONFIRMATION_MS > lagBudgetMs)
    return "set --probe-interval at least 3s below --lag-budget";
  if ((liveness?.overdueMs ?? 0) > END_GRACE_MS) return "Stalewatch's own watch is late";
  const pauseMs = probeIntervalMs === undefined ? LONGEST_PAUSE_MS : lagBudgetMs;
  return at - table.lastReadAt > pauseMs ? "the API server is serving consistent reads too slowly" : undefined;
}
