// Collects the signs that a controller isn't working: alerts, restarts, and a queue from which nothing gets finished.
// library/tuning/faults.ts judges them.
import { CACHE_ALERTS, type Faults, RESTART_ALERT } from "../library/tuning/index.ts";
import { programId, workloadOfTarget } from "../lag/targets/index.ts";
import type { SeriesReader } from "./reader.ts";
import { allStepsOf, endOf, HOUR, type QueueScrape, total } from "./steps.ts";

type Lives = readonly (readonly QueueScrape[])[];

/** The kubelet waits up to five minutes before it restarts a container. One that has been gone for longer was removed. */
const BACKOFF_SECONDS = 360;

/** `endedSecondsAgo` is undefined if the controller is still scraped. */
export async function readFaults(
  reader: SeriesReader,
  lives: Lives,
  points: number,
  endedSecondsAgo: number | undefined,
): Promise<Faults> {
  if ((endedSecondsAgo ?? 0) > BACKOFF_SECONDS) return { alerts: [] };
  return {
    alerts: await readAlerts(reader),
    restarts: await readRestarts(reader, points),
    stall: endedSecondsAgo === undefined ? await readStall(reader, lives) : undefined,
  };
}

async function readAlerts(reader: SeriesReader): Promise<readonly string[]> {
  const names = [...CACHE_ALERTS, RESTART_ALERT];
  const firing = await reader.foreign(`ALERTS{alertstate="firing",alertname=~"${names.join("|")}"}`);
  if (firing.length === 0) return [];
  const [info] = await reader.instant(reader.processMetric("stalewatch_program_info"));
  const clusterLabels = reader.identity.filter((name) => name !== "namespace" && name !== "job");
  const own = firing.filter(({ labels: alert }) =>
    reader.replicas.some(({ labels }) => {
      const workload = workloadOfTarget(labels) ?? info?.labels["program"] ?? labels["job"] ?? "";
      const isInCluster = clusterLabels.every((name) => !alert[name] || alert[name] === labels[name]);
      return isInCluster && alert["program_id"] === programId(labels["namespace"] ?? "", workload);
    }),
  );
  return names.filter((name) => own.some(({ labels }) => labels["alertname"] === name));
}

/** This many restarts within this many seconds are a crash loop. */
const CRASH_LOOPS = [
  [3, HOUR],
  [2, 600],
] as const;

/**
 * Counts the restarts of one instance. A rollout replaces the pod and its address, so it doesn't count. A crash loop is
 * over once the process has run for twice as long as any before it.
 */
async function readRestarts(reader: SeriesReader, points: number): Promise<Faults["restarts"]> {
  const running = new Set(reader.replicas.map(({ labels }) => labels["instance"]));
  const histories = await reader.history(reader.processMetric("process_start_time_seconds"), points);
  for (const { samples } of histories.filter(({ labels }) => running.has(labels["instance"]))) {
    const now = samples.at(-1)?.[0] ?? 0;
    // The start time is derived from the boot time, which can shift by a second.
    const starts = samples.map(([, at]) => at).filter((at, nth, all) => nth === 0 || at > (all[nth - 1] ?? 0) + 2);
    for (const [least, within] of CRASH_LOOPS) {
      const recent = starts.slice(1).filter((at) => at > now - within);
      const longest = Math.max(...recent.slice(1).map((at, nth) => at - (recent[nth] ?? at)));
      if (recent.length >= least && now - Math.max(...recent) <= 2 * longest)
        return { count: recent.length, seconds: now - Math.min(...recent) };
    }
  }
  return undefined;
}

async function readStall(reader: SeriesReader, lives: Lives): Promise<Faults["stall"]> {
  // Prometheus repeats the last sample of a vanished process for five minutes, which would look like a stall.
  const scrapedAt = Math.max(...reader.replicas.map(({ samples }) => samples[0]?.[1] ?? 0));
  const end = endOf(lives.flatMap((life) => life.slice(-1)));
  const running = lives
    .filter((life) => life.at(-1)?.atSeconds === end)
    .map((life) => life.filter(({ atSeconds }) => atSeconds <= scrapedAt + reader.interval));
  // A standby may fill its queue without ever starting a worker.
  const started = running.filter((life) => hasWorkers(life.at(-1)));
  const stalls = (started.length > 0 ? started : running).map((life) => stallSecondsOf(life, lives));
  if (stalls.includes(undefined) || stalls.length === 0) return undefined;
  // If some workers are free, each key only waits for the running reconcile of its own object.
  const active = await reader.gauge(reader.controllerMetric("controller_runtime_active_workers"));
  if (active && active < (started[0]?.at(-1)?.workers ?? 0)) return undefined;
  return { seconds: Math.min(...stalls.map((seconds) => seconds ?? 0)), hasWorkers: started.length > 0 };
}

function hasWorkers(scrape: QueueScrape | undefined): boolean {
  return Boolean(scrape?.reconciles || scrape?.waits || scrape?.longestRunning);
}

/** A pause must last this many times as long as the reconciles that are known to finish. */
const STALL_DURATIONS = 3;
const MIN_STALL_SECONDS = 20;

/** Returns how long keys have waited without any reconcile finishing, unless that's usual for this controller. */
function stallSecondsOf(life: readonly QueueScrape[], all: Lives): number | undefined {
  const last = life.at(-1);
  if (!last || last.depth <= 0) return undefined;
  const from = life.findLastIndex(({ depth, reconciles }) => depth <= 0 || reconciles < last.reconciles) + 1;
  const seconds = last.atSeconds - (life[from]?.atSeconds ?? 0);
  if (!hasWorkers(last)) return seconds;
  const recent = all.map((one) => allStepsOf(one.filter(({ atSeconds }) => atSeconds > last.atSeconds - HOUR)));
  const meanSeconds = total(recent.flat(), "workSeconds") / total(recent.flat(), "reconciles") || 0;
  // The age of the oldest reconcile only falls when that one has finished.
  const finished = recent.flatMap((steps) =>
    steps.map(({ longestRunning: age = 0 }, at) => ((steps[at + 1]?.longestRunning ?? age) < age ? age : 0)),
  );
  const usualSeconds = Math.max(meanSeconds, ...finished);
  // Without any finished reconcile, even a short stall leaves nothing to size the controller from.
  return seconds >= (usualSeconds === 0 ? 0 : Math.max(MIN_STALL_SECONDS, STALL_DURATIONS * usualSeconds))
    ? seconds
    : undefined;
}
