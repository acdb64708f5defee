// npm run test:long runs both lanes at once, and npm run test:long -- LANE runs one. Other arguments go to Vitest, such as a folder or a suite.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, setPriority } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setup as installPackage } from "../test/real/harness/packed-product.ts";

/** Folders of test/long. Each gets its own Vitest, so that what its suites share runs only as long as they do. */
const LANES: ReadonlyMap<string, readonly string[]> = new Map([
  ["shared", ["control-plane", "node", "healthy"]],
  ["separate", ["faults", "delays", "packages"]],
]);

/** This folder would use every core, and so gets only those that the other lane leaves. */
const BUILDS = "packages";

const ROOT = join(import.meta.dirname, "..");
const VITEST = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--config", "vitest.long.config.ts"];

interface Result {
  readonly name: string;
  readonly minutes: number;
  readonly hasPassed: boolean;
}

const args = process.argv.slice(2);
const [first = ""] = args;
if (args.length === 0) await runLanes([...LANES.keys()], []);
else if (LANES.has(first)) await runLanes([first], args.slice(1));
else await runVitest(args);

async function runVitest(vitestArgs: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [...VITEST, ...vitestArgs], { cwd: ROOT, stdio: "inherit" });
  await once(child, "exit");
  process.exitCode = child.exitCode ?? 1;
}

async function runLanes(lanes: readonly string[], vitestArgs: readonly string[]): Promise<void> {
  const removePackage = await installPackage();
  const results = (await Promise.all(lanes.map((lane) => runLane(lane, vitestArgs)))).flat();
  removePackage();
  for (const { name, minutes, hasPassed } of results) {
    console.log(`${name.padEnd(16)} ${minutes.toFixed(1).padStart(5)} min  ${hasPassed ? "passed" : "FAILED"}`);
  }
  process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
}

/** Continues after a failure. Returns the result of the lane, and then those of its folders. */
async function runLane(lane: string, vitestArgs: readonly string[]): Promise<Result[]> {
  const folders: Result[] = [];
  for (const folder of LANES.get(lane) ?? []) folders.push(await runFolder(folder, vitestArgs));
  const minutes = folders.reduce((sum, folder) => sum + folder.minutes, 0);
  return [{ name: lane, minutes, hasPassed: folders.every(({ hasPassed }) => hasPassed) }, ...folders];
}

async function runFolder(folder: string, vitestArgs: readonly string[]): Promise<Result> {
  const start = performance.now();
  const child = spawn(process.execPath, [...VITEST, `test/long/${folder}/`, ...vitestArgs], {
    cwd: ROOT,
    stdio: ["ignore", "pipe", "pipe"],
    // A lane that lacks a program fails instead of skipping suites.
    env: { ...process.env, STALEWATCH_REQUIRE_REAL: "1" },
  });
  if (folder === BUILDS && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on("line", (line) => console.log(`${folder} | ${line}`));
  }
  await once(child, "close");
  return { name: `  ${folder}`, minutes: (performance.now() - start) / 60_000, hasPassed: child.exitCode === 0 };
}
