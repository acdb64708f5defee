import { cpSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../real/chart/tools.ts";
import { buildCache, requireTool, type Tool } from "../../../real/harness/index.ts";
import { ARCHITECTURE, pushImage, type NodeAccess } from "../../../real/harness/node/index.ts";

/** Returns the path of files that scripts/ci/build-tools.sh has kept from the module of an operator. */
export function shipped(path: string): string {
  return join(buildCache, "bin", path);
}

/** Pushes an image with the name of the tool, its libraries, and these other files or folders of this machine. */
export async function pushProgram(
  node: NodeAccess,
  tool: Tool,
  path: string,
  ...others: readonly string[]
): Promise<void> {
  // ldd does not name the loader of a program that needs no library.
  const libraries = new Set(
    `${await run("ldd", "/bin/sh")}${await run("ldd", requireTool(tool)).catch(() => "")}`.match(/\/\S+/g),
  );
  const fill = (folder: string): void => {
    cpSync(realpathSync(requireTool(tool)), join(folder, path));
    for (const file of [...libraries, ...others]) cpSync(realpathSync(file), join(folder, file), { recursive: true });
  };
  await pushImage(`${node.registry}/${tool}:test`, fill, [
    `--set-platform=linux/${ARCHITECTURE}`,
    "--env=PATH=/bin",
    `--entrypoint=/${path}`,
  ]);
}
