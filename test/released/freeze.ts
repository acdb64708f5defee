import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { observe, PARTS } from "./parts.ts";
import { freezeRecording } from "./recordings.ts";
import { EXPECTED_FILE, releases } from "./releases.ts";
import { freezeStateDir } from "./sidecar.ts";
import { type Product, Workspace } from "./workspace.ts";

/**
 * Completes the folder of a release. The product writes the recording and the state directory. The latest release provides the settings
 * that the folder does not have yet. Leaves the folder as it was if it fails.
 */
export async function freeze(product: Product, folder: string): Promise<void> {
  const latest = releases(dirname(folder)).at(-1);
  if (!latest) throw new Error("there is no release to take the settings from");
  const temporary = mkdtempSync(join(tmpdir(), "stalewatch-draft-"));
  const draft = join(temporary, basename(folder));
  try {
    const sources = [latest.folder, folder].map((from) => join(from, "config")).filter(existsSync);
    mkdirSync(join(draft, "config"), { recursive: true });
    // Many files are links into earlier releases. A copy of a link would let the next source overwrite such a release.
    for (const source of sources)
      for (const file of readdirSync(source)) copyFileSync(join(source, file), join(draft, "config", file));
    for (const store of [freezeRecording, freezeStateDir]) {
      using workspace = new Workspace(product, draft);
      await store(workspace, draft);
    }
    const expected: Record<string, readonly string[]> = {};
    for (const part of PARTS) expected[part] = await observe(product, draft, part);
    writeFileSync(join(draft, EXPECTED_FILE), `${JSON.stringify(expected, undefined, 2)}\n`);
    cpSync(draft, folder, { recursive: true });
  } finally {
    rmSync(temporary, { recursive: true });
  }
}
