import { version } from "../../library/base/index.ts";
import type { Command } from "./definition.ts";
import { isClone, readPackaged } from "./installation.ts";
import { EXIT } from "../errors.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";

export const command: Command<OutputSettings> = {
  flags: outputFlags,
  examples: ["stalewatch version -o json"],
  async run(settings, { terminal }) {
    const info = { version, node: process.version, commit: await commit() };
    await print(terminal, settings, info, () => {
      return `stalewatch ${info.version}, Node ${info.node.slice(1)}, commit ${info.commit}\n`;
    });
    return EXIT.success;
  },
};

/** The build writes dist/commit. In a clone, Git knows the commit. */
async function commit(): Promise<string> {
  if (!isClone()) return readPackaged("dist/commit").trim() || "unknown";
  const { spawnSync } = await import("node:child_process");
  const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD"], { cwd: import.meta.dirname, encoding: "utf8" });
  return status === 0 ? stdout.trim() : "unknown";
}
