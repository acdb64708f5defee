// npm run test:long runs the lanes `timed` and `patient`, npm run test:release all three, and npm run test:long -- LANE one.
// Other arguments go to Vitest, such as a folder or a suite.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setup as installPackage } from "../test/real/harness/packed-product.ts";

/**
 * Folders of test/long. Each gets its own Vitest, so that what its suites share runs only as long as they do.
 * The suites of `timed` assert how soon something happens. Those of `patient` tolerate a busy machine. Those of `alone` measure, or need both cores.
 */
const LANES: ReadonlyMap<string, readonly string[]> = new Map([
  ["timed", ["healthy", "faults", "delays"]],
  ["patient", ["control-plane", "packages", "node"]],
  ["alone", ["alone"]],
]);

/**
 * The order of the folders of `timed` and `patient`. The folders of a stage run at once: the first on every core, the second on half of them.
 * Only `healthy` leaves room for another folder.
 */
const STAGES: readonly (readonly string[])[] = [
  ["faults"],
  ["delays"],
  ["healthy", "control-plane"],
  ["packages"],
  ["node"],
];

const ROOT = join(import.meta.dirname, "..");
const VITEST = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--config", "test/long/vitest.config.ts"];

interface Result {
  readonly folder: string;
  readonly minutes: number;
  readonly hasPassed: boolean;
}

const args = process.argv.slice(2);
const [first = ""] = args;
const laneStages = LANES.get(first)?.map((folder) => [folder]);
if (args.length === 0) await runStages(STAGES, []);
else if (first === "all") await runStages([...STAGES, ["alone"]], args.slice(1));
else if (laneStages) await runStages(laneStages, args.slice(1));
else await runVitest(args);

async function runVitest(vitestArgs: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [...VITEST, ...vitestArgs], { cwd: ROOT, stdio: "inherit" });
  await once(child, "exit");
  process.exitCode = child.exitCode ?? 1;
}

/** Continues after a failure, and ends with the result of each folder. */
async function runStages(stages: readonly (readonly string[])[], vitestArgs: readonly string[]): Promise<void> {
  const removePackage = await installPackage();
  const cores = ownCores();
  // A build would take every core, whatever the priority of the process that has started it.
  const half = cores.slice(Math.floor(cores.length / 2));
  const results: Result[] = [];
  for (const folders of stages) {
    const running = folders.map((folder, index) => runFolder(folder, index === 0 ? cores : half, vitestArgs));
    results.push(...(await Promise.all(running)));
  }
  removePackage();
  for (const { folder, minutes, hasPassed } of results) {
    console.log(`${folder.padEnd(16)} ${minutes.toFixed(1).padStart(5)} min  ${hasPassed ? "passed" : "FAILED"}`);
  }
  process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
}

/** Returns the numbers of the cores on which this process may run. */
function ownCores(): number[] {
  const output = execFileSync("taskset", ["--pid", String(process.pid)], { encoding: "utf8" });
  const mask = BigInt(`0x${output.trim().split(" ").at(-1)}`);
  const bits = mask.toString(2).split("").toReversed();
  return bits.flatMap((bit, core) => (bit === "1" ? [core] : []));
}

async function runFolder(folder: string, cores: readonly number[], vitestArgs: readonly string[]): Promise<Result> {
  const start = performance.now();
  const command = [process.execPath, ...VITEST, `test/long/${folder}/`, ...vitestArgs];
  const child = spawn("taskset", ["--cpu-list", cores.join(), ...command], {
    cwd: ROOT,
    stdio: ["ignore", "pipe", "pipe"],
    // A lane that lacks a program fails instead of skipping suites.
    env: { ...process.env, STALEWATCH_REQUIRE_REAL: "1" },
  });
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on("line", (line) => console.log(`${folder} | ${line}`));
  }
  await once(child, "close");
  return { folder, minutes: (performance.now() - start) / 60_000, hasPassed: child.exitCode === 0 };
}
