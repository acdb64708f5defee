import { setTimeout as sleep } from "node:timers/promises";
import { usageOf } from "../../test/real/harness/process-usage.ts";
import { median } from "../benchmark.ts";
import type { BusyCluster } from "./busy-cluster.ts";
import { cpuMsOf, type Exporter, fullCollectionsOf, scrape, wakeUpsOf } from "./exporter.ts";

const SCRAPE_INTERVAL_SECONDS = 30;
/** Node compiles the code that runs often. */
const WARM_UP_SECONDS = 60;
/** Go collects garbage at least every two minutes. */
const WINDOW_SECONDS = 240;
const SCRAPES = 3;

export interface Load {
  readonly eventsPerSecond: number;
  /** False for a cluster in which a scrape of the peer uses a core for seconds, and would disturb the others. */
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
  readonly maximumResidentMib: number;
}

/** Measures processes from outside while all of them watch the same changes. Returns their usage in the same order. */
export async function usageSideBySide(
  cluster: BusyCluster,
  programs: readonly Exporter[],
  load: Load,
): Promise<Usage[]> {
  const { eventsPerSecond, scrapesMeanwhile } = load;
  const scraped = scrapesMeanwhile ? programs : [];
  await cluster.changeRate(eventsPerSecond);
  await scrapeFor(WARM_UP_SECONDS, scraped);

  const collectionsBefore = await Promise.all(programs.map(fullCollectionsOf));
  const eventsBefore = await cluster.changeRate(eventsPerSecond);
  const cpuBefore = programs.map(cpuMsOf);
  await scrapeFor(WINDOW_SECONDS, scraped);
  const cpuAfter = programs.map(cpuMsOf);
  const events = (await cluster.changeRate(eventsPerSecond)) - eventsBefore;
  const collections = await Promise.all(programs.map(fullCollectionsOf));

  const usages: Usage[] = [];
  for (const [index, program] of programs.entries()) {
    const cpuMs = (cpuAfter[index] ?? Number.NaN) - (cpuBefore[index] ?? Number.NaN);
    const scrapes = await measureScrapes(program, cpuMs / WINDOW_SECONDS);
    const missingCpuMsPerSecond = scrapesMeanwhile ? 0 : scrapes.cpuMs / SCRAPE_INTERVAL_SECONDS;
    usages.push({
      eventsPerSecond: events / WINDOW_SECONDS,
      cpuPerEventUs: (cpuMs * 1_000) / events,
      cpuMsPerSecond: cpuMs / WINDOW_SECONDS + missingCpuMsPerSecond,
      fullCollections: (collections[index] ?? Number.NaN) - (collectionsBefore[index] ?? Number.NaN),
      scrapeMs: scrapes.ms,
      maximumResidentMib: usageOf(program.pid).maximumResidentBytes / 2 ** 20,
    });
  }
  await cluster.changeRate(0);
  return usages;
}

/** Returns how often per second a process wakes up while nothing changes. */
export async function idleWakeUps(
  program: Exporter,
  { seconds, isScraped }: { readonly seconds: number; readonly isScraped: boolean },
): Promise<number> {
  const before = wakeUpsOf(program);
  await scrapeFor(seconds, isScraped ? [program] : []);
  return (wakeUpsOf(program) - before) / seconds;
}

/** Waits for whole intervals, each with a scrape in its middle. */
async function scrapeFor(seconds: number, programs: readonly Exporter[]): Promise<void> {
  const halfMs = SCRAPE_INTERVAL_SECONDS * 500;
  for (let passed = 0; passed < seconds; passed += SCRAPE_INTERVAL_SECONDS) {
    await sleep(halfMs);
    await Promise.all([sleep(halfMs), ...programs.map(scrape)]);
  }
}

/** Returns the median time of a scrape, and its mean CPU time without that of the events meanwhile. */
async function measureScrapes(program: Exporter, eventCpuMsPerSecond: number): Promise<{ ms: number; cpuMs: number }> {
  const times: number[] = [];
  let cpuMs = 0;
  while (times.length < SCRAPES) {
    await sleep(1_000);
    const before = cpuMsOf(program);
    const ms = await scrape(program);
    cpuMs += cpuMsOf(program) - before - (eventCpuMsPerSecond * ms) / 1_000;
    times.push(ms);
  }
  return { ms: median(times), cpuMs: cpuMs / SCRAPES };
}
