import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, pause, sampleOf } from "../../../real/harness/index.ts";
import { type Fault, FaultBed } from "./fault-bed.ts";
import { faults } from "./faults.ts";
import { printTable, type Table } from "./table.ts";

const GOAL = { seconds: 30, logLines: 10 };
/** Waits this long for a recovery, and then for late log lines. */
const LIMIT_SECONDS = 180;
const LATE_SECONDS = 10;

interface Result {
  /** From the end of the fault until all caches equal fresh lists. Infinity if that took longer than LIMIT_SECONDS. */
  readonly seconds: number;
  readonly logLines: readonly string[];
  readonly memoryBytes: number;
}

async function measure(bed: FaultBed, fault: Fault): Promise<Result> {
  await bed.prepare(fault);
  const before = bed.logLines().length;
  const over = new AbortController();
  const changing = bed.changes.run(over.signal);
  await fault.begin(bed);
  await pause((fault.seconds ?? 20) * 1_000);
  await fault.end(bed);
  const ended = performance.now();
  over.abort();
  await changing;
  await bed.changes.once();
  const seconds = await bed.recovered(LIMIT_SECONDS).then(
    () => (performance.now() - ended) / 1_000,
    (error: unknown) => {
      console.error(fault.name, error);
      return Infinity;
    },
  );
  await pause(LATE_SECONDS * 1_000);
  const { sidecar } = bed.sidecar;
  return {
    seconds,
    logLines: bed.logLines().slice(before),
    memoryBytes: sampleOf(await sidecar.metrics(), "process_resident_memory_bytes"),
  };
}

/** Defines one test per fault. Prints a table of the results. */
export function faultMatrix(): void {
  describeReal("caches after a fault", clusterTools, () => {
    const table: Table = [["fault", "recovery", "log lines", "memory", "goals met"]];
    let bed: FaultBed;
    beforeAll(async () => {
      bed = await FaultBed.start();
    });
    afterAll(async () => {
      await bed?.[Symbol.asyncDispose]();
      printTable(table);
    });

    test.each(faults)("$name", async (fault) => {
      const { seconds, logLines, memoryBytes } = await measure(bed, fault);
      const isMet = seconds <= GOAL.seconds && logLines.length <= GOAL.logLines;
      const time = seconds === Infinity ? `more than ${LIMIT_SECONDS} s` : `${seconds.toFixed(1)} s`;
      const memory = `${Math.round(memoryBytes / 1_000_000)} MB`;
      table.push([fault.name, time, String(logLines.length), memory, isMet ? "yes" : "NO"]);
      expect.soft(seconds).toBeLessThanOrEqual(GOAL.seconds);
      expect.soft(logLines.length, logLines.slice(0, 30).join("\n")).toBeLessThanOrEqual(GOAL.logLines);
    });
  });
}
