import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { freezeDump } from "./dumps.ts";
import { observe, PARTS } from "./parts.ts";
import { freezeRecording } from "./recordings.ts";
import { releases, writeNames } from "./releases.ts";
import { freezeStateDir } from "./sidecar.ts";
import { copyFiles, linkEqualFiles } from "./stored-files.ts";
import { type Product, Workspace } from "./workspace.ts";

/**
 * Completes the folder of a release. The product writes the recording and the state directory. The latest release provides the settings
 * and the programs that the folder does not have yet. Leaves the folder as it was if it fails.
 */
export async function freeze(product: Product, folder: string): Promise<void> {
  const earlier = releases(dirname(folder));
  const latest = earlier.at(-1);
  if (!latest) throw new Error("there is no release to take the settings and the programs from");
  const temporary = mkdtempSync(join(tmpdir(), "stalewatch-draft-"));
  const draft = join(temporary, basename(folder));
  try {
    mkdirSync(draft);
    for (const name of ["config", "programs"]) {
      const sources = [latest.folder, folder].map((from) => join(from, name)).filter(existsSync);
      for (const source of sources) copyFiles(source, join(draft, name));
    }
    for (const store of [freezeRecording, freezeStateDir, freezeDump]) {
      using workspace = new Workspace(product, draft);
      await store(workspace, draft);
    }
    const names: Record<string, readonly string[]> = {};
    for (const part of PARTS) names[part] = await observe(product, draft, part);
    cpSync(draft, folder, { recursive: true });
    linkEqualFiles(
      folder,
      earlier.map((release) => release.folder),
    );
    writeNames(dirname(folder), [...earlier, { name: basename(folder), folder, names }]);
  } finally {
    rmSync(temporary, { recursive: true });
  }
}
