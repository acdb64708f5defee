import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildCommand } from "./built-sidecar.ts";

const root = join(import.meta.dirname, "../..");

/** Returns why this commit cannot be built, or undefined. */
export function missingCommit(commit: string): string | undefined {
  const { status } = spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root });
  return status === 0 ? undefined : `commit ${commit} is missing: use a clone with the whole history`;
}

/** Builds a commit in this folder, with the dependencies of this checkout. Returns the path of the command. */
export function buildCommit(commit: string, folder: string): string {
  const checkout = mkdtempSync(join(tmpdir(), "stalewatch-commit-"));
  try {
    const archive = join(checkout, "commit.tar");
    execFileSync("git", ["archive", `--output=${archive}`, commit], { cwd: root });
    execFileSync("tar", ["-xf", archive], { cwd: checkout });
    symlinkSync(join(root, "node_modules"), join(checkout, "node_modules"));
    return buildCommand(folder, checkout);
  } finally {
    rmSync(checkout, { recursive: true });
  }
}
