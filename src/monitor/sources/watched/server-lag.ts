import { formatDuration } from "../../../runtime/base/index.ts";
import { WATCH_CACHE } from "../../../runtime/status/index.ts";
import { controllerCause, type Finding, schedulerCause } from "../../findings/index.ts";
import type { RemoteCacheStatus } from "../../lag/index.ts";

/** How far the API server's watch cache is behind etcd. Controllers receive each change that late, and so does Stalewatch. */
export interface ServerLag {
  /** 0 if it is not behind, and infinite if there is no upper bound. */
  readonly atMostMs: number;
  /** Set if the lag may exceed the budget. */
  readonly problem: string | undefined;
}

/** Takes the worst of these watch caches, because a controller reads several types. `now` is wall time in milliseconds. */
export function serverLagOf(watchCaches: readonly RemoteCacheStatus[], now: number): ServerLag {
  const lags = watchCaches.map(({ lag }) => lag);
  const atMostMs = Math.max(
    0,
    ...lags.map(({ upperBoundMs = Infinity, observedAt }) => upperBoundMs + now - observedAt),
  );
  if (lags.every(({ state }) => state === "fresh")) return { atMostMs, problem: undefined };
  const atLeastMs = Math.max(...lags.map(({ lowerBoundMs = 0 }) => lowerBoundMs));
  const howFar = atLeastMs < 1_000 ? "" : `at least ${formatDuration(atLeastMs)} `;
  return { atMostMs, problem: `the API server's watch cache is ${howFar}behind etcd` };
}

const CONTROLLER_CAUSES: ReadonlySet<string | undefined> = new Set(Object.values(controllerCause));

/** The finding says that a controller of kube-controller-manager does not act, or that a lease is not renewed. */
export function blamesController({ cause, object }: Finding): boolean {
  return CONTROLLER_CAUSES.has(cause) || object.kind === "Lease";
}

/**
 * Names the API server as the cause if its lag explains why a controller seems to do nothing. The change and the answer both pass through the
 * watch cache, so the answer may be missing for twice the lag.
 */
export function explainByServer(finding: Finding, { atMostMs }: ServerLag, now: number): Finding {
  const isSilence = blamesController(finding) || finding.cause?.startsWith(schedulerCause("")) === true;
  if (atMostMs === 0 || !isSilence || now - Date.parse(finding.since ?? "") > 2 * atMostMs) return finding;
  const { kind, name } = finding.object;
  return {
    ...finding,
    headline: `${kind} ${name} waits for the API server`,
    message: "The API server sends changes and their answers late",
    cause: "the API server",
    causedBy: { check: "lag", kind: "APIServer", namespace: "", name: WATCH_CACHE.name },
    next: [{ text: "Read how to confirm and fix it.", command: "stalewatch explain StalewatchApiServerStale" }],
  };
}
