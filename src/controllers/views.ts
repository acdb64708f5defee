// Converts waits, write loops, workloads and delays into their JSON form in report.ts.
import { oneLine } from "../library/base/index.ts";
import { ageSeconds, rfc3339 } from "../cluster/findings/index.ts";
import type { ObjectName } from "../cluster/findings/page/index.ts";
import { type Digest, FIRST_SEEN, type Wait } from "../cluster/profiles/index.ts";
import type { ControllerView, LoopView, StatusAndWhy, WaitingObjectView } from "./report.ts";
import type { DelayAccount } from "./delays/delay-account.ts";
import type { WriteLoop } from "./followed/write-loops.ts";
import type { ControllerProcess } from "./process/processes.ts";

/** A controller is `ok` for this long after its last reconcile, and then `idle`. */
const OK_FOR_MS = 3_600_000;

interface StatusInputs {
  /** Why its objects are not known. */
  readonly problem: string | undefined;
  readonly isPending: boolean;
  readonly lastReconcileAt: number;
  readonly now: number;
}

/** The status of a controller without a finding. */
export function baseStatus({ problem, isPending, lastReconcileAt, now }: StatusInputs): StatusAndWhy {
  if (problem !== undefined) return { status: "unknown", why: `${problem.charAt(0).toUpperCase()}${problem.slice(1)}` };
  if (isPending) return { status: "pending", why: "Objects are waiting, but are still below the threshold" };
  if (now - lastReconcileAt <= OK_FOR_MS) return { status: "ok", why: "" };
  return { status: "idle", why: "Nothing has needed reconciling in the last hour" };
}

export function timeOrNull(ms: number): string | null {
  return Number.isFinite(ms) ? rfc3339(ms) : null;
}

export function workloadView({ workload, link }: ControllerProcess): ControllerView["workload"] {
  return workload ? { ...objectName(workload.kind, workload.object), isGuess: link?.isGuess ?? false } : null;
}

function objectName(kind: string, { metadata: { namespace = "", name } }: Digest): ObjectName {
  return { kind, namespace, name };
}

/** `isOnce`: Stalewatch has not watched the object, so the time at which it first saw it says nothing. */
export function waitingObject(kind: string, wait: Wait, now: number, isOnce: boolean): WaitingObjectView {
  const { object, reason, detail, sinceMs, earliestMs, source } = wait;
  const isKnown = !isOnce || source !== FIRST_SEEN;
  return {
    ...objectName(kind, object),
    reason,
    ...(detail !== undefined && { detail: oneLine(detail) }),
    since: isKnown ? rfc3339(sinceMs) : null,
    sinceSource: source,
    ageSeconds: isKnown ? ageSeconds(sinceMs, now) : null,
    ageUpperBoundSeconds: earliestMs === undefined ? null : Math.ceil(Math.max(0, now - earliestMs) / 1_000),
  };
}

export function loopView(
  kind: string,
  { object, sinceMs, isFight, writesPerSecond, managers }: WriteLoop,
  now: number,
): LoopView {
  const reason = isFight ? "WriterFight" : "WriteLoop";
  return {
    ...objectName(kind, object),
    reason,
    since: rfc3339(sinceMs),
    ageSeconds: ageSeconds(sinceMs, now),
    writesPerSecond,
    managers,
  };
}

export function responseView(account: DelayAccount | undefined): ControllerView["response"] {
  const durations = account?.view();
  return account && durations ? { ...durations, usuallySeconds: Math.round(account.usualMs()) / 1_000 } : null;
}
