import { existsSync } from "node:fs";
import { matchesIn, namesAfter } from "./names-in.ts";
import { JOB_SPEC } from "./scene.ts";
import { PACKAGE, type Workspace } from "./workspace.ts";

const UNKNOWN_FLAG = "--no-such-flag";

/** Executables, commands, flags and default ports. Tries promised names that the help does not list, because they may be deprecated. */
export async function commands(workspace: Workspace, promised: readonly string[]): Promise<readonly string[]> {
  const { bin } = JSON.parse(workspace.read(`${PACKAGE}/package.json`)) as { bin: Record<string, string> };
  const installed = Object.keys(bin).filter((name) => existsSync(workspace.path(`node_modules/.bin/${name}`)));
  const names = installed.map((name) => `executable ${name}`);
  const list = await workspace.stalewatchOutput("--help");
  for (const command of new Set([...matchesIn(list, /^ {2}([a-z-]+) {2}/gm), ...namesAfter("command ", promised)])) {
    const { code, stdout: help } = await workspace.stalewatch(command, "--help");
    if (code !== 0 || !/^Usage: \S+ (?!COMMAND)/.test(help)) continue;
    const flags = [...matchesIn(help, /^ {2}(?:-\w, )?(--[a-z-]+)/gm), ...matchesIn(help, /^ {2}(-\w),/gm)];
    for (const flag of namesAfter(`flag ${command} `, promised)) {
      if (!flags.includes(flag) && (await accepts(workspace, command, flag))) flags.push(flag);
    }
    names.push(`command ${command}`, ...flags.map((flag) => `flag ${command} ${flag}`));
    if (command === "run") names.push(...defaultPortsIn(help).map((port) => `default port ${port}`));
  }
  return names;
}

/** Leaves out the ports of examples. */
function defaultPortsIn(help: string): readonly string[] {
  return matchesIn(matchesIn(help, /\(defaults\s+to\s([^)]*)\)/g).join(" "), /:(8\d{3})\b/g);
}

/** The error names the first unknown flag. The last one keeps the command from starting. */
async function accepts(workspace: Workspace, command: string, flag: string): Promise<boolean> {
  const { stderr } = await workspace.stalewatch(command, flag, "x", UNKNOWN_FLAG);
  return stderr.includes(UNKNOWN_FLAG);
}

/** Exit codes of a success, of a finding, of a failure and of a wrong command line. */
export async function exitCodes(workspace: Workspace): Promise<readonly string[]> {
  const metadata = { name: "ignored", namespace: "shop", uid: "u", creationTimestamp: "2026-01-01T00:00:00Z" };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata, spec: JOB_SPEC, status: {} };
  workspace.write("dump.json", JSON.stringify(job));
  const jobs = ["jobs", "-f", "dump.json", "--at", "2026-01-01T06:00:00Z"];
  const names: string[] = [];
  for (const args of [jobs, [...jobs, "--exit-code"], ["jobs", "-f", "missing.json"], ["jobs", UNKNOWN_FLAG]]) {
    names.push(`${args.join(" ")}: ${(await workspace.stalewatch(...args)).code}`);
  }
  return names;
}
