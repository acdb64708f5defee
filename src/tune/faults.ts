// Collects the signs that a controller isn't working: alerts, restarts, and a queue from which nothing gets finished.
// library/tuning/faults.ts judges them.
import { CACHE_ALERTS, type Faults, RESTART_ALERT } from "../library/tuning/index.ts";
import { programId, type PromSeries, workloadOfTarget } from "../lag/targets/index.ts";
import { around, type SeriesReader } from "./reader.ts";
import { LONGEST_RUNNING, sameInstance, START_TIME } from "./series.ts";
import { allStepsOf, endOf, HOUR, type QueueScrape, sinceWorkerChange, total } from "./steps.ts";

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
  const leaders = await findLeaders(reader);
  const alerts = await readAlerts(reader);
  const isOfStandby = alerts.includes(RESTART_ALERT) && (await haveStayedUp(reader, leaders));
  return {
    alerts: alerts.filter((name) => name !== RESTART_ALERT || !isOfStandby),
    restarts: await readRestarts(reader, leaders.length > 0 ? leaders : reader.replicas, lives, points),
    stall: endedSecondsAgo === undefined ? await readStall(reader, lives) : undefined,
  };
}

/** Returns the replicas that hold a lease. While there is one, a standby that crashes doesn't interrupt any work. */
async function findLeaders(reader: SeriesReader): Promise<readonly PromSeries[]> {
  const leases = await reader.instant(reader.processMetric("leader_election_master_status"));
  const held = leases.filter(({ samples }) => samples[0]?.[1] === 1);
  return reader.replicas.filter((replica) => sameInstance(held, replica));
}

/** The restart alert ends this long after the last restart. */
const RESTART_ALERT_SECONDS = 2 * HOUR;

async function haveStayedUp(reader: SeriesReader, replicas: readonly PromSeries[]): Promise<boolean> {
  const starts = await reader.instant(reader.processMetric(START_TIME));
  const times = replicas.map((replica) => sameInstance(starts, replica)?.samples[0]?.[1] ?? Infinity);
  return times.length > 0 && Math.max(...times) < (reader.now ?? 0) - RESTART_ALERT_SECONDS;
}

async function readAlerts(reader: SeriesReader): Promise<readonly string[]> {
  const names = [...CACHE_ALERTS, RESTART_ALERT];
  const firing = await reader.foreign(`ALERTS{alertstate="firing",alertname=~"${names.join("|")}"}`);
  if (firing.length === 0) return [];
  const infos = await reader.instant(reader.processMetric("stalewatch_program_info"));
  const clusterLabels = reader.identity.filter((name) => name !== "namespace" && name !== "job");
  const own = firing.filter(({ labels: alert }) =>
    reader.replicas.some((replica) => {
      const { labels } = replica;
      // Prometheus renames the exported label if the target has one of that name.
      const info = sameInstance(infos, replica)?.labels ?? {};
      const workload = workloadOfTarget(labels) ?? info["exported_program"] ?? info["program"] ?? labels["job"] ?? "";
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
 * Counts the restarts of one pod at one address, so a rollout doesn't count. Neither does a restart that changed the
 * workers, which is what following our advice takes. A crash loop is over once the process has run for twice as long as
 * any before it.
 */
async function readRestarts(
  reader: SeriesReader,
  replicas: readonly PromSeries[],
  lives: Lives,
  points: number,
): Promise<Faults["restarts"]> {
  const current = new Set(sinceWorkerChange(lives));
  const changedAt = endOf(lives.filter((life) => !current.has(life)).flat());
  const perPod = (promql: string): string =>
    `max by (${reader.identity.join(", ")}, instance, pod) (${promql})${reader.window(points)}`;
  const histories = await reader.instant(around(reader.processMetric(START_TIME), perPod));
  for (const replica of replicas) {
    const ofPod = histories.filter(({ labels }) => labels["pod"] === replica.labels["pod"]);
    const samples = sameInstance(ofPod, replica)?.samples.filter(([atSeconds]) => atSeconds > changedAt) ?? [];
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
  if (await hasFreeWorker(reader, started[0] ?? [])) return undefined;
  return { seconds: Math.min(...stalls.map((seconds) => seconds ?? 0)), hasWorkers: started.length > 0 };
}

/** If some workers are free, each key only waits for the running reconcile of its own object. */
async function hasFreeWorker(reader: SeriesReader, life: readonly QueueScrape[]): Promise<boolean> {
  const { workers = 0, longestRunning = 0, atSeconds = 0, reconciles = 0 } = life.at(-1) ?? {};
  const active = await reader.gauge(reader.controllerMetric("controller_runtime_active_workers"));
  if (active !== undefined) return active > 0 && active < workers;
  // client-go doesn't export its workers. But if the only running reconcile has seen others finish, there's a second.
  const hasSecond = life.some((one) => one.atSeconds > atSeconds - longestRunning + 1 && one.reconciles < reconciles);
  const totalAge = await reader.gauge(reader.queueMetric("workqueue_unfinished_work_seconds"));
  const oldestAge = await reader.gauge(reader.queueMetric(LONGEST_RUNNING));
  return hasSecond && (totalAge ?? Infinity) <= (oldestAge ?? 0) + 1;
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
  const waited = last.atSeconds - (life[from]?.atSeconds ?? 0);
  // A standby's keys weren't waiting for it while another replica did the work.
  if (!hasWorkers(last)) return Math.min(waited, last.atSeconds - endOf(all.flat().filter(hasWorkers)));
  // The depth gauge can drift. If every key that was added has been reconciled, none is waiting.
  if (last.longestRunning === 0 && last.adds <= last.reconciles) return undefined;
  // The workers may only just have started, after a slow cache sync or a leader change.
  const seconds = Math.min(waited, last.longestRunning || Infinity);
  const recent = all.map((one) => allStepsOf(one.filter(({ atSeconds }) => atSeconds > last.atSeconds - HOUR)));
  const meanSeconds = total(recent.flat(), "workSeconds") / total(recent.flat(), "reconciles") || 0;
  // The age of the oldest reconcile only falls when that one has finished.
  const finished = recent.flatMap((steps) =>
    steps.map(({ longestRunning: age = 0 }, at) => ((steps[at + 1]?.longestRunning ?? age) < age ? age : 0)),
  );
  // A controller that rarely has work may not have finished any within the hour.
  const usualSeconds = Math.max(meanSeconds || last.workSeconds / last.reconciles || 0, ...finished);
  // Without any finished reconcile, even a short stall leaves nothing to size the controller from.
  return seconds >= (usualSeconds === 0 ? 0 : Math.max(MIN_STALL_SECONDS, STALL_DURATIONS * usualSeconds))
    ? seconds
    : undefined;
}
