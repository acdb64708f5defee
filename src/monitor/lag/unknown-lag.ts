import { formatDuration } from "../../runtime/base/index.ts";
import { MISSED_BOOKMARKS_MS } from "./bookmarks.ts";
import type { LagBounds } from "./bounds.ts";
import type { HeadWatch } from "./head-watch.ts";

/** What is known about a cache whose bounds are neither below nor above the budget. Milliseconds. */
export interface UnknownLag extends Pick<LagBounds, "lowerBoundMs" | "upperBoundMs"> {
  readonly head: Pick<HeadWatch, "table"> & Partial<Pick<HeadWatch, "probeIntervalMs" | "readFailure">>;
  readonly lagBudgetMs: number;
  /** When the cache was observed, monotonic. */
  readonly at: number;
  /** The API server's watch cache was behind. */
  readonly isServerBehind: boolean;
  /** For a cache of unknown scope: for how long it has lacked an event of its type, and for how much of that time it has not moved. */
  readonly unselected: { readonly lacksMs: number; readonly stillMs: number } | undefined;
}

/** The upper bound of a healthy cache exceeds the probe interval by at most this. */
const CONFIRMATION_MS = 3_000;

/** Returns why the state is "unknown". Gives advice only if following it changes that. */
export function explainUnknown(lag: UnknownLag): string {
  const { head, lowerBoundMs, upperBoundMs, unselected } = lag;
  if (lag.isServerBehind) return "the API server's watch cache is behind etcd, which delays all watches";
  if (unselected && unselected.lacksMs > 0) {
    const mayBeDead = unselected.stillMs >= MISSED_BOOKMARKS_MS;
    const doubt = mayBeDead ? "its watch is dead or selectors exclude them" : "selectors may exclude them";
    const changes = `it lacks changes of the last ${formatDuration(unselected.lacksMs)}`;
    return `${changes}, and ${doubt}: if it caches all objects, scrape it as a target with scope: all`;
  }
  if (!head.table.keepsReads) return "no upper bound, because --probe-interval is 0";
  if (upperBoundMs === undefined) return "no upper bound yet: the cache is older than Stalewatch's watch";
  const upper = formatDuration(upperBoundMs);
  return lowerBoundMs > 0
    ? `the lag is between ${formatDuration(lowerBoundMs)} and ${upper}, which may exceed --lag-budget`
    : `the lag may be up to ${upper}: ${whyUnconfirmed(lag)}`;
}

function whyUnconfirmed({ head: { table, probeIntervalMs = 0, readFailure }, lagBudgetMs, at }: UnknownLag): string {
  if (readFailure !== undefined) return `consistent reads fail: ${readFailure}`;
  if (lagBudgetMs <= CONFIRMATION_MS) return "set --lag-budget at least 3s above --probe-interval";
  if (probeIntervalMs + CONFIRMATION_MS > lagBudgetMs) return "set --probe-interval at least 3s below --lag-budget";
  if (at - table.lastReadAt > lagBudgetMs) return "the API server answers consistent reads too slowly";
  return table.position < table.newest
    ? "Stalewatch's own watch is late, or receives no bookmarks"
    : "Stalewatch's own watch was late or interrupted";
}
