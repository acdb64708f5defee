import { existsSync, readFileSync } from "node:fs";
import { version } from "../../runtime/base/index.ts";
import type { Command } from "./definition.ts";
import { EXIT } from "../errors.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";

export const command: Command<OutputSettings> = {
  flags: outputFlags,
  examples: ["stalewatch version -o json"],
  async run(settings, { terminal }) {
    const info = { version, node: process.version, commit: commit() };
    await print(terminal, settings, info, () => {
      return `stalewatch ${info.version}, Node ${info.node.slice(1)}, commit ${info.commit}\n`;
    });
    return EXIT.success;
  },
};

/** The build writes dist/commit. In a clone, Git knows the commit. */
function commit(): string {
  return read("../../commit") || checkedOutCommit() || "unknown";
}

function checkedOutCommit(): string {
  const head = read("../../../.git/HEAD");
  if (!head.startsWith("ref: ")) return head;
  const ref = head.slice("ref: ".length);
  const packed = read("../../../.git/packed-refs").split("\n");
  return read(`../../../.git/${ref}`) || (packed.find((line) => line.endsWith(` ${ref}`))?.split(" ")[0] ?? "");
}

function read(path: string): string {
  const url = new URL(path, import.meta.url);
  return existsSync(url) ? readFileSync(url, "utf8").trim() : "";
}
