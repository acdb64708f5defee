import { cpSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../real/chart/tools.ts";
import { buildCache, requireTool, type Tool } from "../../real/harness/index.ts";
import { ARCHITECTURE, pushImage, type RealNode } from "../../real/harness/node/index.ts";

/** Returns the path of files that scripts/ci/build-tools.sh has kept from the module of an operator. */
export function shipped(path: string): string {
  return join(buildCache, "bin", path);
}

/** Pushes an image with the name of the tool. The programs need the dynamic loader and the C library, as the shell does. */
export async function pushProgram(node: RealNode, tool: Tool, path: string): Promise<void> {
  const libraries = (await run("ldd", "/bin/sh")).match(/\/\S+/g) ?? [];
  const fill = (folder: string): void => {
    cpSync(realpathSync(requireTool(tool)), join(folder, path));
    for (const library of libraries) cpSync(realpathSync(library), join(folder, library));
  };
  await pushImage(`${node.registry}/${tool}:test`, fill, [`--set-platform=linux/${ARCHITECTURE}`, "--env=PATH=/bin"]);
}
