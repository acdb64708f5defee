import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe, PARTS } from "./parts.ts";
import { freezeRecording } from "./recordings.ts";
import { type FrozenNames, NAMES_FILE, releases } from "./releases.ts";
import { freezeStateDir } from "./sidecar.ts";
import { type Product, Workspace } from "./workspace.ts";

/**
 * Creates the folder of a release. The product writes the recording and the state directory, and the latest release provides the settings
 * and the programs. Rejects if the folder exists. Leaves no folder if it fails.
 */
export async function freeze(product: Product, folder: string): Promise<void> {
  const latest = releases().at(-1);
  if (!latest) throw new Error("there is no release to take the settings and the programs from");
  mkdirSync(folder);
  try {
    for (const name of ["config", "programs"])
      cpSync(join(latest.folder, name), join(folder, name), { recursive: true });
    for (const store of [freezeRecording, freezeStateDir]) {
      using workspace = new Workspace(product, folder);
      await store(workspace, folder);
    }
    const names: Record<string, readonly string[]> = {};
    for (const part of PARTS) names[part] = await observe(product, folder, part);
    const frozen: FrozenNames = { frozenAt: new Date().toISOString(), names };
    writeFileSync(join(folder, NAMES_FILE), `${JSON.stringify(frozen, undefined, 2)}\n`);
  } catch (error) {
    rmSync(folder, { recursive: true });
    throw error;
  }
}
