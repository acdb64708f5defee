/** A search for the spans behind an alert. */
interface TraceSearch {
  readonly finds: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly minDuration?: string;
  /** How to read the result. */
  readonly hint: string;
}

const CONTROLLER = { "stalewatch.controller": "CONTROLLER" };
const STALE_CACHE: TraceSearch = {
  finds: "time spent waiting on a stale cache",
  tags: { "stalewatch.wait.reason": "stale_cache" },
  minDuration: "1s",
  hint: "`stalewatch.resource` tells you which cache it was. A wait only shows up once it's over.",
};
const LAST_RECONCILES: TraceSearch = {
  finds: "its most recent reconciles",
  tags: CONTROLLER,
  hint: "The newest trace shows when it was last working.",
};

export const traceSearches: Readonly<Record<string, TraceSearch>> = {
  StalewatchCacheLagging: STALE_CACHE,
  StalewatchCacheStalled: STALE_CACHE,
  StalewatchControllerDown: LAST_RECONCILES,
  StalewatchControllerGone: LAST_RECONCILES,
  StalewatchControllerRestarting: LAST_RECONCILES,
  StalewatchControllerNotAnswering: LAST_RECONCILES,
  StalewatchControllerStopped: LAST_RECONCILES,
  StalewatchLeaderMissing: LAST_RECONCILES,
  StalewatchQueueNotDraining: {
    finds: "time spent waiting for a worker",
    tags: { ...CONTROLLER, "stalewatch.wait.reason": "queue" },
    minDuration: "1s",
    hint: "The reconciles that ran during one of these waits show what was keeping the workers busy.",
  },
  StalewatchReconcileErrors: {
    finds: "failed reconciles",
    tags: { ...CONTROLLER, "stalewatch.outcome": "error" },
    hint: "Failures that aren't retried have the outcome `terminal_error` instead. In a retry, the `wait for retry` span is the backoff, and the reconcile links back to the failure.",
  },
  StalewatchStaleReads: {
    finds: "slow reconciles",
    tags: CONTROLLER,
    minDuration: "10s",
    hint: "A read that's waiting for the cache doesn't have its own span, so look for a gap.",
  },
  StalewatchStaleSkips: { ...STALE_CACHE, tags: { ...CONTROLLER, ...STALE_CACHE.tags } },
  StalewatchWatchFailing: STALE_CACHE,
  StalewatchWatchLagging: STALE_CACHE,
  StalewatchWatchStalled: STALE_CACHE,
  StalewatchWorkerHung: {
    finds: "earlier slow reconciles and waits",
    tags: CONTROLLER,
    minDuration: "10s",
    hint: "The stuck reconcile itself won't show up until it ends.",
  },
  StalewatchWriteLoop: {
    finds: "reconciles that wrote something",
    tags: { "stalewatch.outcome": "changed" },
    hint: "`stalewatch.triggered_by` shows which changes triggered each one.",
  },
};

const OPENING = "If the controller exports [traces](../traces.md)";

/** Returns a runbook with its search at the end of the section "Confirm". */
export function withTraceSearch(page: string, { finds, tags, minDuration, hint }: TraceSearch): string {
  const pairs = Object.entries(tags);
  const jaeger = pairs.map(([key, value]) => `${key}=${value}`).join(" ");
  const conditions = pairs.map(([key, value]) => `span.${key} = "${value}"`);
  if (minDuration) conditions.push(`duration > ${minDuration}`);
  const end = page.indexOf("## Fix\n");
  const start = page.includes(OPENING) ? page.indexOf(OPENING) : end;
  return `${page.slice(0, start)}${OPENING}, search for ${finds}:

- Jaeger: \`${jaeger}\`${minDuration ? `, with Min Duration \`${minDuration}\`` : ""}
- TraceQL: \`{ ${conditions.join(" && ")} }\`

${hint}
To see everything that happened to one object, search for just \`stalewatch.key=NAMESPACE/NAME\`.

${page.slice(end)}`;
}
