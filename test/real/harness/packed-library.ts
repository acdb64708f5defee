// The real suites import the library by its paths in src/, which have the types. What runs is the installed package.
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { Plugin } from "vite";
import { packedProduct } from "./packed-product.ts";

const source = join(import.meta.dirname, "../../../src");

/** Returns the installed file that was built from this one. The package has no such file for code that only the commands use. */
export function installedFileOf(file: string): string | undefined {
  if (!file.startsWith(`${source}/`)) return undefined;
  const built = relative(source, file).replace(/\.ts$/, ".js");
  const installed = join(packedProduct().project, "node_modules/stalewatch/dist", built);
  return existsSync(installed) ? installed : undefined;
}

/** Redirects the imports of the suites. */
export const packedLibrary: Plugin = {
  name: "packed-library",
  enforce: "pre",
  async resolveId(id, importer, options) {
    const resolved = await this.resolve(id, importer, options);
    return (resolved && installedFileOf(resolved.id)) ?? resolved;
  },
};

/** Node's option that redirects the imports of a program that a suite starts. */
export const WITH_PACKED_LIBRARY: string = `--import=${new URL("packed-library-hook.ts", import.meta.url).href}`;
