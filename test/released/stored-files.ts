import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";

/** Copies the content of a link, so that no write to the copy reaches a release. */
export function copyFiles(from: string, to: string): void {
  for (const file of filesIn(from)) {
    mkdirSync(dirname(join(to, file)), { recursive: true });
    copyFileSync(join(from, file), join(to, file));
  }
}

/** Replaces each file with a link to the first of the earlier folders that has the same. */
export function linkEqualFiles(folder: string, earlier: readonly string[]): void {
  for (const file of filesIn(folder)) {
    const path = join(folder, file);
    const candidates = earlier.map((other) => join(other, file)).filter(isFile);
    const original = candidates.find((candidate) => readFileSync(candidate).equals(readFileSync(path)));
    if (original === undefined) continue;
    rmSync(path);
    symlinkSync(relative(dirname(path), original), path);
  }
}

/** Throws for a broken link. */
function filesIn(folder: string): readonly string[] {
  return globSync("**", { cwd: folder }).filter((file) => statSync(join(folder, file)).isFile());
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}
