import { expect } from "vitest";
import { median } from "../../../../bench/benchmark.ts";
import { BuiltSidecar } from "../../../../bench/load/built-sidecar.ts";
import { BusyCluster } from "../../../../bench/load/busy-cluster.ts";
import { checkFindings, type ClusterSize } from "../../../../bench/load/runs.ts";
import { renderTable } from "../../../../src/cli/output.ts";
import { eventually, pause, samplesOf, usageOf } from "../../../real/harness/index.ts";

const EVENTS_PER_SECOND = 1_000;
const READINGS = 30;
/** Until then, each CronJob has had five new runs. */
const FILLING_READINGS = 11;
const READINGS_PER_PRINT = 2;
const RELISTED_TYPES: readonly string[] = ["jobs", "pods", "cronjobs"];
const RELIST_MS = 600_000;

interface Reading {
  readonly minutes: number;
  /** Events that its caches contain. */
  readonly events: number;
  /** The history of a CronJob starts with five runs, and grows until it has ten. */
  readonly newRunsPerCronJob: number;
  /** How late the simulated API server took its steps since the last reading, on average. */
  readonly serverLateMs: number;
  readonly cpuMsPerSecond: number;
  readonly longestBlockMs: number;
  readonly residentMib: number;
  /** After garbage collection. */
  readonly heapMib: number;
  /** Since the last reading. A leak keeps it above zero, while a bounded structure lets it fall to zero. */
  readonly heapBytesPerEvent: number;
  readonly openFiles: number;
}

/** How much more the sidecar uses in the last sixth of the time than in the sixth after it has filled its history: medians as a ratio. */
interface Growth {
  readonly heap: number;
  readonly resident: number;
  readonly openFiles: number;
}

/**
 * Creates, updates and deletes Jobs and pods for this time, and prints what the sidecar uses. Fails if the sidecar misses an event, relists or
 * has wrong findings at the end, or if a forced relist then does not fit into its heap.
 */
export async function soak(size: ClusterSize, seconds: number): Promise<Growth> {
  await using cluster = await BusyCluster.start(size);
  await using sidecar = await BuiltSidecar.start(cluster);
  const readings: Reading[] = [];
  try {
    for await (const reading of readingsOf(cluster, sidecar, seconds)) {
      readings.push(reading);
      // The whole table follows only after an hour.
      if (readings.length % READINGS_PER_PRINT === 0) console.log(tableOf(readings.slice(-READINGS_PER_PRINT)));
    }
  } finally {
    console.log(tableOf(readings));
  }
  expect(await cluster.changeRate(0)).toBeGreaterThan(seconds * EVENTS_PER_SECOND * 0.95);
  await untilEvaluated(cluster, sidecar);
  const relists = samplesOf(await scrape(sidecar), "stalewatch_relists_total");
  expect(relists.filter((count) => count > 0)).toEqual([]);
  await relist(cluster, sidecar);
  await untilEvaluated(cluster, sidecar);

  const sixth = READINGS / 6;
  const growthOf = (value: (reading: Reading) => number): number =>
    median(readings.slice(-sixth).map(value)) /
    median(readings.slice(FILLING_READINGS, FILLING_READINGS + sixth).map(value));
  return {
    heap: growthOf(({ heapMib }) => heapMib),
    resident: growthOf(({ residentMib }) => residentMib),
    openFiles: growthOf(({ openFiles }) => openFiles),
  };
}

async function untilEvaluated(cluster: BusyCluster, sidecar: BuiltSidecar): Promise<void> {
  await eventually("the sidecar has evaluated all objects again", async () => {
    const { objects, findings } = await sidecar.jobs();
    checkFindings(findings, cluster.size);
    return objects["jobs"] === cluster.objects.jobs && objects["pods"] === cluster.objects.pods;
  });
}

async function relist(cluster: BusyCluster, sidecar: BuiltSidecar): Promise<void> {
  await cluster.forceRelists();
  const hasRelisted = async (): Promise<boolean> => {
    const page = await scrape(sidecar);
    const countsOf = (resource: string): number[] =>
      samplesOf(page, "stalewatch_relists_total", { resource, reason: "expired" });
    return RELISTED_TYPES.every((resource) => countsOf(resource).some((count) => count > 0));
  };
  await eventually("the sidecar has listed its types again", hasRelisted, { timeoutMs: RELIST_MS, everyMs: 10_000 });
  const { maximumResidentBytes } = usageOf(sidecar.pid);
  console.log(`maximum resident memory after the relist: ${Math.round(maximumResidentBytes / 2 ** 20)} MiB`);
}

async function* readingsOf(
  cluster: BusyCluster,
  sidecar: BuiltSidecar,
  seconds: number,
): AsyncGenerator<Reading, void, void> {
  const firstVersion = versionOf(await scrape(sidecar));
  let last = { heapBytes: (await sidecar.used()).heapBytes, server: await cluster.progress() };
  await cluster.changeRate(EVENTS_PER_SECOND);
  const start = performance.now();
  for (let at = 1; at <= READINGS; at += 1) {
    const from = performance.now();
    const before = usageOf(sidecar.pid).cpuSeconds;
    await pause(start + (at * seconds * 1_000) / READINGS - from);
    const page = await scrape(sidecar);
    const { cpuSeconds, residentBytes, openFiles } = usageOf(sidecar.pid);
    const now = performance.now();
    const { longestBlockMs, heapBytes } = await sidecar.used();
    const server = await cluster.progress();
    yield {
      minutes: (now - start) / 60_000,
      events: versionOf(page) - firstVersion,
      newRunsPerCronJob: server.runs / cluster.size.cronJobs,
      serverLateMs: (server.lateMs - last.server.lateMs) / (server.steps - last.server.steps),
      cpuMsPerSecond: ((cpuSeconds - before) * 1e6) / (now - from),
      longestBlockMs,
      residentMib: residentBytes / 2 ** 20,
      heapMib: heapBytes / 2 ** 20,
      heapBytesPerEvent: (heapBytes - last.heapBytes) / (server.events - last.server.events),
      openFiles,
    };
    last = { heapBytes, server };
  }
}

async function scrape(sidecar: BuiltSidecar): Promise<string> {
  return (await fetch(sidecar.page)).text();
}

/** Each event has the next version. */
function versionOf(page: string): number {
  return Math.max(...samplesOf(page, "store_resource_version"));
}

const COLUMNS: readonly (readonly [header: string, field: keyof Reading, decimals: number])[] = [
  ["MINUTES", "minutes", 1],
  ["EVENTS", "events", 0],
  ["NEW RUNS/CRONJOB", "newRunsPerCronJob", 1],
  ["SERVER LATE MS", "serverLateMs", 0],
  ["CPU MS/S", "cpuMsPerSecond", 0],
  ["LONGEST BLOCK MS", "longestBlockMs", 0],
  ["RESIDENT MIB", "residentMib", 0],
  ["HEAP MIB", "heapMib", 1],
  ["HEAP BYTES/EVENT", "heapBytesPerEvent", 1],
  ["OPEN FILES", "openFiles", 0],
];

function tableOf(readings: readonly Reading[]): string {
  const headers = COLUMNS.map(([header]) => header);
  const rows = readings.map((reading) => COLUMNS.map(([, field, decimals]) => reading[field].toFixed(decimals)));
  return renderTable(headers, rows);
}
