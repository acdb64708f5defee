import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Benchmark, compare, type Comparison, limit } from "./benchmark.ts";
import { Child } from "./child.ts";
import type { DumpResult } from "./clients/jobs-of-dump.ts";
import { DUMPED_JOBS, type DumpFormat, writeDump } from "./load/dump-file.ts";
import { type GrowingInput, growingInputs, MOST_GROWTH } from "./load/growing-inputs.ts";
import { checkFindings, LARGE } from "./load/runs.ts";

/** Less than the size of the files. Node itself needs about 150 MiB. */
const MOST_RESIDENT_MIB = 512;
/** The peers only parse the file, all at once. The command also splits it into objects and evaluates them, which weighs more beside native code. */
const PARSERS: Readonly<Record<DumpFormat, Pick<Comparison, "peer" | "goal">>> = {
  json: { peer: "JSON.parse", goal: 5 },
  yaml: { peer: "js-yaml", goal: 2 },
};

/** Reads a dump of 50,000 Jobs, 200 of them stuck, with `stalewatch jobs -f`. Also measures how the cost of files grows. */
export const dump: Benchmark = {
  name: "dump",
  async run() {
    const folder = mkdtempSync(join(tmpdir(), "stalewatch-bench-"));
    try {
      const figures = [...(await figuresOf("json", folder)), ...(await figuresOf("yaml", folder))];
      for (const input of growingInputs) figures.push(await growthOf(input, folder));
      return figures;
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
};

async function figuresOf(format: DumpFormat, folder: string): Promise<readonly Comparison[]> {
  const path = join(folder, `jobs.${format}`);
  await writeDump(path, format, Date.now());
  await using reader = Child.script("clients/jobs-of-dump.ts", path);
  const { objects, findings, progress, cpuSeconds, peakBytes } = await reader.next<DumpResult>();
  if (objects["jobs"] !== DUMPED_JOBS) throw new Error(`read ${objects["jobs"]} of ${DUMPED_JOBS} Jobs`);
  if (progress === 0) throw new Error("jobs -f showed no progress");
  checkFindings(findings, LARGE);
  const megabytes = Math.round(statSync(path).size / 1e6);
  const what = `jobs -f of ${DUMPED_JOBS / 1_000},000 Jobs, ${megabytes} MB of ${format.toUpperCase()}`;
  await using parser = Child.script("clients/parse-dump.ts", format, path);
  const peerValue = await parser.next<number>();
  return [
    compare({ name: `${what}: CPU`, unit: "s", ours: cpuSeconds, peerValue, ...PARSERS[format] }),
    limit(`${what}: resident memory`, "MiB", peakBytes / 2 ** 20, MOST_RESIDENT_MIB),
  ];
}

const SMALL_SIZE = 1_000;

async function growthOf(input: GrowingInput, folder: string): Promise<Comparison> {
  const path = join(folder, "input");
  const cpuSecondsOf = async (size: number): Promise<number> => {
    writeFileSync(path, input.textOf(size));
    await using command = Child.script("clients/cpu-of-command.ts", ...input.command, path);
    return await command.next<number>();
  };
  const small = await cpuSecondsOf(SMALL_SIZE);
  const large = await cpuSecondsOf(10 * SMALL_SIZE);
  return limit(`${input.name}: CPU for ten times the input`, "times", large / small, MOST_GROWTH);
}
