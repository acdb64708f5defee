import { expect } from "vitest";
import { median } from "../../../bench/benchmark.ts";
import { BuiltSidecar } from "../../../bench/load/built-sidecar.ts";
import { BusyCluster } from "../../../bench/load/busy-cluster.ts";
import { checkFindings, type ClusterSize } from "../../../bench/load/runs.ts";
import { renderTable } from "../../../src/cli/output.ts";
import { eventually, pause, samplesOf, usageOf } from "../../real/harness/index.ts";

const EVENTS_PER_SECOND = 1_000;
const READINGS = 30;

interface Reading {
  readonly minutes: number;
  /** Events that its caches contain. */
  readonly events: number;
  readonly cpuMsPerSecond: number;
  readonly longestBlockMs: number;
  readonly residentMib: number;
  /** After garbage collection. */
  readonly heapMib: number;
  readonly openFiles: number;
}

/** How much more the sidecar uses in the last sixth of the time than in the second sixth: medians as a ratio. */
interface Growth {
  readonly heap: number;
  readonly resident: number;
  readonly openFiles: number;
}

/**
 * Creates, updates and deletes Jobs and pods for this time, and prints what the sidecar uses. Fails if the sidecar misses an event, relists or
 * has wrong findings at the end.
 */
export async function soak(size: ClusterSize, seconds: number): Promise<Growth> {
  await using cluster = await BusyCluster.start(size);
  await using sidecar = await BuiltSidecar.start(cluster);
  const readings: Reading[] = [];
  try {
    for await (const reading of readingsOf(cluster, sidecar, seconds)) readings.push(reading);
  } finally {
    console.log(tableOf(readings));
  }
  expect(await cluster.changeRate(0)).toBeGreaterThan(seconds * EVENTS_PER_SECOND * 0.95);
  await eventually("the sidecar has evaluated all objects again", async () => {
    const { objects, findings } = await sidecar.jobs();
    checkFindings(findings, size);
    return objects["jobs"] === cluster.objects.jobs && objects["pods"] === cluster.objects.pods;
  });
  const relists = samplesOf(await scrape(sidecar), "stalewatch_relists_total");
  expect(relists.filter((count) => count > 0)).toEqual([]);

  const sixth = READINGS / 6;
  const growthOf = (value: (reading: Reading) => number): number =>
    median(readings.slice(-sixth).map(value)) / median(readings.slice(sixth, 2 * sixth).map(value));
  return {
    heap: growthOf(({ heapMib }) => heapMib),
    resident: growthOf(({ residentMib }) => residentMib),
    openFiles: growthOf(({ openFiles }) => openFiles),
  };
}

async function* readingsOf(
  cluster: BusyCluster,
  sidecar: BuiltSidecar,
  seconds: number,
): AsyncGenerator<Reading, void, void> {
  const firstVersion = versionOf(await scrape(sidecar));
  await sidecar.used();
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
    yield {
      minutes: (now - start) / 60_000,
      events: versionOf(page) - firstVersion,
      cpuMsPerSecond: ((cpuSeconds - before) * 1e6) / (now - from),
      longestBlockMs,
      residentMib: residentBytes / 2 ** 20,
      heapMib: heapBytes / 2 ** 20,
      openFiles,
    };
  }
}

async function scrape(sidecar: BuiltSidecar): Promise<string> {
  return (await fetch(sidecar.page)).text();
}

/** Each event has the next version. */
function versionOf(page: string): number {
  return Math.max(...samplesOf(page, "store_resource_version"));
}

function tableOf(readings: readonly Reading[]): string {
  const header = ["MINUTES", "EVENTS", "CPU MS/S", "LONGEST BLOCK MS", "RESIDENT MIB", "HEAP MIB", "OPEN FILES"];
  const rows = readings.map(({ minutes, ...rest }) => [
    minutes.toFixed(1),
    ...Object.values(rest).map((value) => value.toFixed()),
  ]);
  return renderTable(header, rows);
}
