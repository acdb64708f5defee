import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { usageOf } from "../../test/real/harness/process-usage.ts";
import { median } from "../benchmark.ts";
import type { BusyCluster } from "./busy-cluster.ts";

/** Common interval between two scrapes. */
export const WINDOW_SECONDS = 30;
/** Node compiles code that runs often. */
const WARM_UP_MS = 10_000;
const SCRAPES = 5;
const BETWEEN_SCRAPES_MS = 1_000;

/** What an exporter uses. */
export interface ExporterUsage {
  readonly cpuPerEventUs: number;
  /** CPU time of WINDOW_SECONDS with one scrape. */
  readonly cpuWithScrapeSeconds: number;
  readonly scrapeMs: number;
  readonly maximumResidentBytes: number;
}

/** A process that watches the cluster, and the URL of its metrics. */
export interface Exporter {
  readonly pid: number;
  readonly page: string;
}

/** Measures a process from outside while the cluster changes. */
export async function usageUnderLoad(
  cluster: BusyCluster,
  { pid, page }: Exporter,
  eventsPerSecond: number,
): Promise<ExporterUsage> {
  await cluster.changeRate(eventsPerSecond);
  await sleep(WARM_UP_MS);
  const began = usageOf(pid).cpuSeconds;
  const from = await cluster.changeRate(eventsPerSecond);
  await sleep(WINDOW_SECONDS * 1_000);
  const events = (await cluster.changeRate(0)) - from;
  const eventsCpu = usageOf(pid).cpuSeconds - began;

  const times: number[] = [];
  let scrapesCpu = 0;
  for (let round = 0; round < SCRAPES; round += 1) {
    await cluster.changeRate(eventsPerSecond);
    await sleep(BETWEEN_SCRAPES_MS);
    await cluster.changeRate(0);
    const before = usageOf(pid).cpuSeconds;
    times.push(await millisecondsOf(page));
    scrapesCpu += usageOf(pid).cpuSeconds - before;
  }
  return {
    cpuPerEventUs: (eventsCpu * 1e6) / events,
    cpuWithScrapeSeconds: eventsCpu + scrapesCpu / SCRAPES,
    scrapeMs: median(times),
    maximumResidentBytes: usageOf(pid).maximumResidentBytes,
  };
}

/** Time from the request to the last byte. */
function millisecondsOf(url: string): Promise<number> {
  const start = performance.now();
  return new Promise((resolve, reject) => {
    get(url, (response) => {
      response.resume().once("end", () => resolve(performance.now() - start));
    }).once("error", reject);
  });
}
