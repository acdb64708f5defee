// Runs `stalewatch jobs -f FILE` as on a terminal. Prints the findings and the resources used. Argument: the file.
import { main, type Terminal } from "../../src/cli/index.ts";
import type { Finding } from "../../src/monitor/findings/index.ts";

export interface DumpResult {
  readonly objects: Readonly<Record<string, number>>;
  readonly findings: readonly Pick<Finding, "check" | "state">[];
  /** Number of progress updates. */
  readonly progress: number;
  readonly cpuSeconds: number;
  /** Maximum resident memory. */
  readonly peakBytes: number;
}

let answer = "";
let progress = 0;
const terminal: Terminal = {
  out: (text) => {
    answer += text;
  },
  err: (text) => {
    if (text.includes("Reading ")) progress += 1;
  },
  stdin: process.stdin,
  env: {},
  color: false,
  interactive: true,
  columns: 100,
};

const before = process.cpuUsage();
const code = await main(["jobs", "-f", process.argv[2] ?? "", "-o", "json"], { terminal });
if (code !== 0) throw new Error(`stalewatch jobs exited with code ${code}`);
const { user, system } = process.cpuUsage(before);
const cpuSeconds = (user + system) / 1e6;
const peakBytes = process.resourceUsage().maxRSS * 1_024;
const { objects, findings } = JSON.parse(answer) as Pick<DumpResult, "objects" | "findings">;
process.stdout.write(
  `${JSON.stringify({ objects, findings, progress, cpuSeconds, peakBytes } satisfies DumpResult)}\n`,
);
