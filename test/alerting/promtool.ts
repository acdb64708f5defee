import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const found = spawnSync("promtool", ["--version"]).status === 0;

/** True if promtool is not installed and tests may skip it. STALEWATCH_REQUIRE_REAL=1 makes them fail instead. */
export const promtoolMissing: boolean = !found && process.env["STALEWATCH_REQUIRE_REAL"] !== "1";
if (promtoolMissing) console.warn("promtool is not installed: skipping its tests");

/** Returns the problems that promtool reports; "" if there are none. */
export function promtool(args: readonly string[], input = ""): string {
  const { status, stdout, stderr, error } = spawnSync("promtool", args, {
    input,
    encoding: "utf8",
    maxBuffer: 64 << 20,
  });
  if (error) throw error;
  return status === 0 ? "" : `${stdout}${stderr}`;
}

/** Runs promtool on a file with this text. Its path is the last argument. The other files are in the same directory. */
export function promtoolOn(
  text: string,
  args: readonly string[],
  otherFiles: Readonly<Record<string, string>> = {},
): string {
  const directory = mkdtempSync(join(tmpdir(), "stalewatch-promtool-"));
  try {
    const path = join(directory, "file.yaml");
    writeFileSync(path, text);
    for (const [name, content] of Object.entries(otherFiles)) writeFileSync(join(directory, name), content);
    return promtool([...args, path]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
