import { exactDuration, roundedDuration } from "../../library/base/index.ts";
import type { LedgerEntry, Recommendation } from "../../library/tuning/index.ts";
import { renderTable } from "../output.ts";
import { either, percent } from "./load.ts";

/** Says how many objects stay queued, and how long a change waits today. Empty if that is not measured. */
export function describeWait(advice: Recommendation): string {
  const { starvedKeys, changeWaitSeconds, queueWaitSeconds } = advice;
  if (!starvedKeys || queueWaitSeconds === null) return describeMeanWait(advice);
  const others =
    changeWaitSeconds === null
      ? `The others wait ${waitText(queueWaitSeconds)}, on average.`
      : describeMeanWait(advice);
  return `About ${starvedKeys} objects stay in the queue without ever getting a worker. ${others}`;
}

function describeMeanWait({ changeWaitSeconds, queueWaitSeconds, work }: Recommendation): string {
  if (changeWaitSeconds !== null) return `A change waits ${waitText(changeWaitSeconds)} for a worker, on average.`;
  if (queueWaitSeconds === null) return "";
  const isCounted = work.some(({ busyWorkers }) => busyWorkers !== null);
  const changes = isCounted
    ? "The wait time for changed objects was not measured."
    : "That includes resyncs and requeues, so the wait for a change may be shorter.";
  return `A key waits ${waitText(queueWaitSeconds)} for a worker, on average. ${changes}`;
}

export function waitText(seconds: number): string {
  return seconds < 0.001 ? "under 1ms" : roundedDuration(seconds);
}

/** Such as "own writes: widgets.example.com" or "requeues or changes". */
export function causeName({ causes, name }: LedgerEntry): string {
  return name === null ? either(causes) : `${either(causes)}: ${name}`;
}

/** A row for each cause. Empty if no reconcile has ended. */
export function renderLedger({ ledger: { entries, isCounted, seconds }, load, inputs }: Recommendation): string {
  if (entries.length === 0) return "";
  const workers = load ? load.workers : inputs.workers?.value;
  const row = (entry: LedgerEntry): readonly string[] => [
    `${causeName(entry)}${entry.intervalSeconds ? `, every ${roundedDuration(entry.intervalSeconds)}` : ""}`,
    workers ? percent(Math.min(1, entry.busyWorkers / workers)) : "-",
    `${Number(entry.reconcilesPerSecond.toPrecision(2))}`,
    waitText(entry.busyWorkers / entry.reconcilesPerSecond),
    ...(isCounted ? [entry.waitSeconds === null ? "-" : waitText(entry.waitSeconds)] : []),
  ];
  const title = `${isCounted ? "CAUSE" : "LIKELY CAUSE"} (LAST ${roundedDuration(seconds)})`;
  return renderTable([title, "WORKER TIME", "PER SECOND", "TAKES", ...(isCounted ? ["WAITS"] : [])], entries.map(row));
}

/** Such as "DriftCheck: 5m -> 20m". */
export function describeIntervals({ intervals }: Recommendation): string {
  const changes = intervals.map(({ cause, name, seconds, recommendedSeconds, isGuess }) => {
    const before = seconds === null ? "at least" : `${roundedDuration(seconds)} ->`;
    return `${name ?? (cause === "resyncs" ? "period" : "RequeueAfter")}: ${before} ${exactDuration(recommendedSeconds)}${isGuess ? " (a guess)" : ""}`;
  });
  return changes.join(", ");
}
