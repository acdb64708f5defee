import { setTimeout as sleep } from "node:timers/promises";
import { usageOf } from "../../test/real/harness/process-usage.ts";
import { median } from "../benchmark.ts";
import type { BusyCluster, Progress } from "./busy-cluster.ts";
import { cpuMsOf, type Exporter, fullCollectionsOf, probe, scrape, wakeUpsOf } from "./exporter.ts";

const SCRAPE_INTERVAL_SECONDS = 30;
/** The default of the kubelet, which neither the chart nor kube-state-metrics changes. */
const PROBE_INTERVAL_SECONDS = 10;
const MIN_SCRAPES = 3;
/** A full garbage collection falls into some scrapes, and costs more than several of them. So the mean needs many. */
const SCRAPING_MS = 20_000;
/** With more, a quick run takes over a third longer than planned, and may no longer fit into the time for which the sidecar holds it. */
const MAX_MEAN_LATE_MS = 150;

export interface Load {
  readonly eventsPerSecond: number;
  /** Node compiles the code that runs often. A multiple of the scrape interval. */
  readonly warmUpSeconds: number;
  /** A multiple of two minutes, because Go collects garbage at least that often. */
  readonly windowSeconds: number;
  /** False for a cluster in which a scrape of the peer uses a core for seconds, and would disturb the others. There are no probes then either. */
  readonly scrapesMeanwhile: boolean;
}

/** What one program has used. */
export interface Usage {
  /** Less than planned if the machine is too busy. */
  readonly eventsPerSecond: number;
  /** Includes the scrapes that ran meanwhile. */
  readonly cpuPerEventUs: number;
  /** With one scrape per interval. */
  readonly cpuMsPerSecond: number;
  readonly fullCollections: number;
  readonly scrapeMs: number;
  readonly scrapeCpuMs: number;
  readonly maximumResidentMib: number;
}

export interface SideBySide {
  /** In the order of the programs. */
  readonly usages: readonly Usage[];
  /** Says how the simulated API server fell behind during the window, if it did. */
  readonly problem: string | undefined;
}

/** Measures processes from outside while all of them watch the same changes. The changes go on afterwards. */
export async function usageSideBySide(
  cluster: BusyCluster,
  programs: readonly Exporter[],
  load: Load,
): Promise<SideBySide> {
  const { eventsPerSecond, warmUpSeconds, windowSeconds, scrapesMeanwhile } = load;
  const scraped = scrapesMeanwhile ? programs : [];
  await cluster.changeRate(eventsPerSecond);
  await scrapeAndProbeFor(warmUpSeconds, scraped);

  const collectionsBefore = await Promise.all(programs.map(fullCollectionsOf));
  const before = await cluster.progress();
  const cpuBefore = programs.map(cpuMsOf);
  await scrapeAndProbeFor(windowSeconds, scraped);
  const cpuAfter = programs.map(cpuMsOf);
  const after = await cluster.progress();
  const events = after.events - before.events;
  const collections = await Promise.all(programs.map(fullCollectionsOf));

  const usages: Usage[] = [];
  for (const [index, program] of programs.entries()) {
    const cpuMs = (cpuAfter[index] ?? Number.NaN) - (cpuBefore[index] ?? Number.NaN);
    const scrapes = await measureScrapes(program, cpuMs / windowSeconds);
    const missingCpuMsPerSecond = scrapesMeanwhile ? 0 : scrapes.cpuMs / SCRAPE_INTERVAL_SECONDS;
    usages.push({
      eventsPerSecond: events / windowSeconds,
      cpuPerEventUs: (cpuMs * 1_000) / events,
      cpuMsPerSecond: cpuMs / windowSeconds + missingCpuMsPerSecond,
      fullCollections: (collections[index] ?? Number.NaN) - (collectionsBefore[index] ?? Number.NaN),
      scrapeMs: scrapes.ms,
      scrapeCpuMs: scrapes.cpuMs,
      maximumResidentMib: usageOf(program.pid).maximumResidentBytes / 2 ** 20,
    });
  }
  return { usages, problem: problemBetween(before, after) };
}

function problemBetween(before: Progress, after: Progress): string | undefined {
  const omittedRuns = after.omittedRuns - before.omittedRuns;
  if (omittedRuns > 0) return `the simulated API server omitted ${omittedRuns} runs`;
  const lateMs = (after.lateMs - before.lateMs) / (after.steps - before.steps);
  if (lateMs <= MAX_MEAN_LATE_MS) return undefined;
  return `the simulated API server took its steps ${lateMs.toFixed()} ms late on average`;
}

/** Returns how often per second a process wakes up while nothing changes and nobody asks it. */
export async function idleWakeUps(program: Exporter, seconds: number): Promise<number> {
  const before = wakeUpsOf(program);
  await sleep(seconds * 1_000);
  return (wakeUpsOf(program) - before) / seconds;
}

/** The two probes of a program have their own times, as with the kubelet. */
async function scrapeAndProbeFor(seconds: number, programs: readonly Exporter[]): Promise<void> {
  const scrapes = programs.map((program) => repeat(seconds, SCRAPE_INTERVAL_SECONDS, 1 / 2, () => scrape(program)));
  const probes = programs.flatMap((program) =>
    program.probes.map((url, index) => repeat(seconds, PROBE_INTERVAL_SECONDS, (index + 1) / 3, () => probe(url))),
  );
  await Promise.all([sleep(seconds * 1_000), ...scrapes, ...probes]);
}

/** Calls the action once per interval, after the share `phase` of it. */
async function repeat(seconds: number, interval: number, phase: number, action: () => Promise<unknown>): Promise<void> {
  const start = performance.now();
  for (let due = interval * phase; due < seconds; due += interval) {
    await sleep(Math.max(0, start + due * 1_000 - performance.now()));
    await action();
  }
}

/** Returns the median time of a scrape, and its mean CPU time without that of the events meanwhile. */
async function measureScrapes(program: Exporter, eventCpuMsPerSecond: number): Promise<{ ms: number; cpuMs: number }> {
  const times: number[] = [];
  let cpuMs = 0;
  const end = performance.now() + SCRAPING_MS;
  while (times.length < MIN_SCRAPES || performance.now() < end) {
    await sleep(1_000);
    const before = cpuMsOf(program);
    const ms = await scrape(program);
    cpuMs += cpuMsOf(program) - before - (eventCpuMsPerSecond * ms) / 1_000;
    times.push(ms);
  }
  return { ms: median(times), cpuMs: cpuMs / times.length };
}
