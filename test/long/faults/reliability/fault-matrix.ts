import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, pause, RealCluster, sampleOf } from "../../../real/harness/index.ts";
import { Changes, createWidgets } from "./changes.ts";
import { FaultBed } from "./fault-bed.ts";
import { rounds } from "./faults.ts";
import { printTable, type Table } from "./table.ts";

const GOAL = { seconds: 30, logLines: 10 };
/** Waits this long for a recovery, and then for late log lines. */
const LIMIT_SECONDS = 180;
const LATE_SECONDS = 10;

interface EndedFault {
  readonly bed: FaultBed;
  readonly endedAt: number;
  readonly earlierLogLines: number;
}

async function runFault(bed: FaultBed): Promise<EndedFault> {
  const { fault } = bed;
  const earlierLogLines = bed.logLines().length;
  try {
    await fault.begin(bed);
    await pause((fault.seconds ?? 20) * 1_000);
  } finally {
    await fault.end(bed);
  }
  return { bed, earlierLogLines, endedAt: performance.now() };
}

/** Measures from the end of the fault until all caches equal fresh lists. Returns a row of the table. */
async function expectRecovery({ bed, endedAt, earlierLogLines }: EndedFault): Promise<readonly string[]> {
  const { fault } = bed;
  const seconds = await bed.recovered(LIMIT_SECONDS).then(
    (last) => {
      console.log(`${fault.name}: last to recover: ${last || "nothing"}`);
      return (performance.now() - endedAt) / 1_000;
    },
    (error: unknown) => {
      console.error(fault.name, error);
      return Infinity;
    },
  );
  await pause(LATE_SECONDS * 1_000);
  const logLines = bed.logLines().slice(earlierLogLines);
  expect.soft(seconds, fault.name).toBeLessThanOrEqual(GOAL.seconds);
  expect.soft(logLines.length, [fault.name, ...logLines.slice(0, 30)].join("\n")).toBeLessThanOrEqual(GOAL.logLines);
  const isMet = seconds <= GOAL.seconds && logLines.length <= GOAL.logLines;
  const time = seconds === Infinity ? `more than ${LIMIT_SECONDS} s` : `${seconds.toFixed(1)} s`;
  const memoryBytes = sampleOf(await bed.sidecar.sidecar.metrics(), "process_resident_memory_bytes");
  return [fault.name, time, String(logLines.length), `${Math.round(memoryBytes / 1_000_000)} MB`, isMet ? "yes" : "NO"];
}

/** Defines one test per round of faults. Prints a table of the results. */
export function faultMatrix(): void {
  describeReal("caches after a fault", clusterTools, () => {
    const table: Table = [["fault", "recovery", "log lines", "memory", "goals met"]];
    let cluster: RealCluster;
    let changes: Changes;
    beforeAll(async () => {
      cluster = await RealCluster.start();
      changes = new Changes(cluster);
      await createWidgets(cluster);
    });
    afterAll(async () => {
      await cluster?.stop();
      printTable(table);
    });

    for (const faults of rounds) {
      test(faults.map(({ name }) => name).join("; "), async () => {
        // A sidecar that has seen the unanswered Jobs of the last round may log them during this one.
        await changes.whenAnswered();
        await using stack = new AsyncDisposableStack();
        const beds = faults.map((fault) => stack.use(new FaultBed(cluster, fault)));
        for (const bed of beds) {
          await bed.start();
          await bed.fault.prepare?.(bed);
        }
        await changes.once();
        await changes.whenAnswered();
        for (const bed of beds) await bed.recovered(120);

        const over = new AbortController();
        const changing = changes.run(over.signal);
        const ended = await Promise.all(beds.map(runFault)).finally(() => over.abort());
        await changing;
        await changes.once();
        table.push(...(await Promise.all(ended.map(expectRecovery))));
        for (const bed of beds) await bed.fault.verify?.(bed);
      });
    }
  });
}
