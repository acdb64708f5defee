import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { freezeDump } from "./dumps.ts";
import { observe, PARTS } from "./parts.ts";
import { freezeRecording } from "./recordings.ts";
import { type FrozenNames, NAMES_FILE, releases } from "./releases.ts";
import { freezeStateDir } from "./sidecar.ts";
import { type Product, Workspace } from "./workspace.ts";

/**
 * Completes the folder of a release. The product writes the recording and the state directory. The latest release provides the settings
 * and the programs that the folder does not have yet. Leaves the folder as it was if it fails.
 */
export async function freeze(product: Product, folder: string): Promise<void> {
  const latest = releases().at(-1);
  if (!latest) throw new Error("there is no release to take the settings and the programs from");
  const temporary = mkdtempSync(join(tmpdir(), "stalewatch-draft-"));
  const draft = join(temporary, basename(folder));
  try {
    mkdirSync(draft);
    for (const name of ["config", "programs"]) {
      const sources = [latest.folder, folder].map((from) => join(from, name)).filter(existsSync);
      for (const source of sources) cpSync(source, join(draft, name), { recursive: true });
    }
    for (const store of [freezeRecording, freezeStateDir, freezeDump]) {
      using workspace = new Workspace(product, draft);
      await store(workspace, draft);
    }
    const names: Record<string, readonly string[]> = {};
    for (const part of PARTS) names[part] = await observe(product, draft, part);
    const frozen: FrozenNames = { frozenAt: new Date().toISOString(), names };
    writeFileSync(join(draft, NAMES_FILE), `${JSON.stringify(frozen, undefined, 2)}\n`);
    cpSync(draft, folder, { recursive: true });
  } finally {
    rmSync(temporary, { recursive: true });
  }
}
