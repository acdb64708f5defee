import { exactDuration, roundedDuration } from "../../runtime/base/index.ts";
import type { Recommendation, Work } from "../../runtime/tuning/index.ts";
import { renderTable } from "../output.ts";
import { percent } from "./load.ts";

/** Says how many objects stay queued, and how long a change waits today. Empty if that is not measured. */
export function describeWait(answer: Recommendation): string {
  const { starvedKeys, changeWaitSeconds, queueWaitSeconds } = answer;
  if (!starvedKeys || queueWaitSeconds === null) return describeMeanWait(answer);
  const others =
    changeWaitSeconds === null
      ? `The others wait ${waitText(queueWaitSeconds)}, on average.`
      : describeMeanWait(answer);
  return `About ${starvedKeys} objects stay in the queue, and have not got a worker. ${others}`;
}

function describeMeanWait({ changeWaitSeconds, queueWaitSeconds, work }: Recommendation): string {
  if (changeWaitSeconds !== null) return `A change waits ${waitText(changeWaitSeconds)} for a worker, on average.`;
  if (queueWaitSeconds === null) return "";
  const isCounted = work.some(({ busyWorkers }) => busyWorkers !== null);
  const changes = isCounted
    ? "The wait of a changed object was not measured."
    : "That includes resyncs and requeues, so a change may wait less.";
  return `A key waits ${waitText(queueWaitSeconds)} for a worker, on average. ${changes}`;
}

function waitText(seconds: number): string {
  return seconds < 0.001 ? "under 1ms" : roundedDuration(seconds);
}

/** A row for each cause and each interval. Empty if the program exports neither. */
export function renderWork({ work, load }: Recommendation): string {
  if (work.length === 0) return "";
  const row = ({ cause, interval, busyWorkers, reconcilesPerSecond, waitSeconds }: Work): readonly string[] => [
    interval ? `requeues: ${interval.name}` : cause,
    busyWorkers !== null && load?.workers ? percent(Math.min(1, busyWorkers / load.workers)) : "-",
    `${reconcilesPerSecond}`,
    interval ? roundedDuration(interval.seconds) : "-",
    waitSeconds === null ? "-" : waitText(waitSeconds),
  ];
  return `\n${renderTable(["CAUSE", "WORKERS' TIME", "PER SECOND", "EVERY", "LATE BY"], work.map(row))}`;
}

/** Such as "DriftCheck: 5m -> 20m". */
export function describeIntervals({ intervals }: Recommendation): string {
  const changes = intervals.map(({ cause, name, seconds, recommendedSeconds }) => {
    const before = seconds === null ? "at least" : `${roundedDuration(seconds)} ->`;
    return `${name ?? (cause === "resyncs" ? "period" : "RequeueAfter")}: ${before} ${exactDuration(recommendedSeconds)}`;
  });
  return changes.join(", ");
}
