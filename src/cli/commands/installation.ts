// Hides the differences between a clone, the package and the single executable.
import { existsSync, readFileSync } from "node:fs";
import { basename, delimiter, dirname } from "node:path";
import type * as Sea from "node:sea";
import { fileURLToPath } from "node:url";
import type { Terminal } from "../terminal.ts";

const sea: typeof Sea = process.getBuiltinModule("node:sea");

/** Returns where a user finds a file of the package. For the executable, that is its path in the repository. */
export function locationOf(path: string): string {
  return sea.isSea() ? path : fileURLToPath(new URL(`../../../${path}`, import.meta.url));
}

/** Returns a file of the package, such as `docs/runbooks/StalewatchDown.md`. */
export function readPackaged(path: string): string {
  return sea.isSea() ? sea.getAsset(path, "utf8") : readFileSync(locationOf(path), "utf8");
}

export function isClone(): boolean {
  return !sea.isSea() && existsSync(locationOf("src/cli/main.ts"));
}

/** Returns the words that start this program in another terminal. */
export function invocation(env: Terminal["env"]): readonly string[] {
  if (env["npm_command"] !== undefined && !sea.isSea()) return ["npx", "stalewatch"];
  const started = process.argv[1] ?? "stalewatch";
  const name = basename(started);
  const isInPath = name === started || env["PATH"]?.split(delimiter).includes(dirname(started));
  if (!isInPath) return [sea.isSea() ? process.execPath : started];
  return name === "kubectl-stalewatch" ? ["kubectl", "stalewatch"] : [name];
}
