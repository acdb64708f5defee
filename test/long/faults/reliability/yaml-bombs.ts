import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { packedProduct } from "../../../real/harness/index.ts";

/** Prints the maximum resident memory in KiB. */
const atExit = "process.on('exit',()=>console.error('maxRSS='+process.resourceUsage().maxRSS))";

const bombs: Readonly<Record<string, string>> = {
  aliases: `a0: &a0 [x]\n${Array.from({ length: 30 }, (_, at) => `a${at + 1}: &a${at + 1} [${`*a${at},`.repeat(10)}]\n`).join("")}`,
  nesting: "[".repeat(1_000_000),
  // Files with settings cannot be larger.
  "less-nesting": "[".repeat(128 * 1_024),
};

/** Each reads a file, whose path follows. */
const commands = [
  ["jobs", "-f"],
  ["run", "--config"],
  ["run", "--kubeconfig"],
  ["run", "--thresholds"],
  ["run", "--owners"],
] as const;

/** Lets each command read each bomb. Returns their maximum memory in bytes, or Infinity if one does not exit by itself. */
export async function readYamlBombs(): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "stalewatch-bombs-"));
  let maximum = 0;
  for (const [name, content] of Object.entries(bombs)) {
    const file = join(directory, `${name}.yaml`);
    writeFileSync(file, content);
    for (const command of commands) maximum = Math.max(maximum, await memoryOf([...command, file]));
  }
  rmSync(directory, { recursive: true });
  return maximum;
}

async function memoryOf(args: readonly string[]): Promise<number> {
  const argv = [`--import=data:text/javascript,${atExit}`, packedProduct().bin, ...args];
  const child = spawn(process.execPath, argv, { stdio: ["ignore", "ignore", "pipe"], timeout: 30_000 });
  const output = await text(child.stderr);
  const [, kibibytes = "Infinity"] = /maxRSS=(\d+)/.exec(output) ?? [];
  return Number(kibibytes) * 1_024;
}
