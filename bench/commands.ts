import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Comparison, median } from "./benchmark.ts";

/** In `/proc/PID/stat`, after the name of the command: the user and system time of children that have ended, in ticks. */
const CHILD_TIMES: readonly number[] = [13, 14];
const TICK_MS = 10;

type CommandLine = readonly [string, ...string[]];

interface Run {
  readonly ms: number;
  readonly cpuMs: number;
  /** Maximum resident memory. Only Node reports it. */
  readonly mib: number;
}

export function medians(
  field: keyof Run,
  ours: readonly Run[],
  peer: readonly Run[],
): Pick<Comparison, "ours" | "peerValue"> {
  return { ours: medianOf(field, ours), peerValue: medianOf(field, peer) };
}

export function medianOf(field: keyof Run, runs: readonly Run[]): number {
  return median(runs.map((run) => run[field]));
}

export function node(...args: readonly string[]): CommandLine {
  return [process.execPath, "--require", join(import.meta.dirname, "clients/peak-memory.cjs"), ...args];
}

/** Returns the runs of each command. The commands take turns, so that other work on the machine slows them down alike. */
export function runInTurn(commands: readonly CommandLine[], runs: number): Run[][] {
  for (const line of commands) runCommand(line); // fills Node's compile cache and kubectl's discovery cache
  const rounds = Array.from({ length: runs }, () => commands.map(runCommand));
  return commands.map((_, at) => rounds.flatMap((round) => round[at] ?? []));
}

function runCommand([program, ...args]: CommandLine): Run {
  const cpuBefore = cpuMsOfChildren();
  const began = performance.now();
  const { status, output } = spawnSync(program, args, {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "inherit", "pipe"],
  });
  const ms = performance.now() - began;
  if (status !== 0) throw new Error(`${program} ${args.join(" ")} exited with code ${status}`);
  return { ms, cpuMs: cpuMsOfChildren() - cpuBefore, mib: Number(output[3]) / 1_024 };
}

function cpuMsOfChildren(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return CHILD_TIMES.reduce((sum, at) => sum + Number(fields[at]) * TICK_MS, 0);
}
