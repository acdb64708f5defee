import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../released/workspace.ts";

const exec = promisify(execFile);

/** Writes the files of a tag or commit into a new folder, with its dependencies. The commands run from there as in a clone. */
export async function buildRelease(revision: string, folder: string): Promise<void> {
  const archive = `${folder}.tar`;
  try {
    await exec("git", ["archive", "--output", archive, revision], { cwd: root });
  } catch (cause) {
    throw new Error(`cannot read ${revision} from Git: fetch the history with git fetch --unshallow --tags`, { cause });
  }
  mkdirSync(folder);
  await exec("tar", ["-xf", archive, "-C", folder]);
  const installed = new Set(lockedPackagesIn(root));
  if (lockedPackagesIn(folder).every((locked) => installed.has(locked))) {
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  } else {
    await exec("npm", ["ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"], { cwd: folder });
  }
}

function lockedPackagesIn(folder: string): readonly string[] {
  const { packages } = JSON.parse(readFileSync(join(folder, "package-lock.json"), "utf8")) as {
    packages: Record<string, { version?: string }>;
  };
  return Object.entries(packages)
    .filter(([path]) => path.startsWith("node_modules/"))
    .map(([path, { version }]) => `${path}@${version}`);
}
