#!/usr/bin/env node
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`error: Node ${process.versions.node} is not supported: use Node 26, as in npx -p node@26 stalewatch`);
  process.exit(2);
}
// An import would call all getters of these modules, which load many others.
const { existsSync } = process.getBuiltinModule("node:fs");
const module = process.getBuiltinModule("node:module");

const source = new URL("../src/cli/main.ts", import.meta.url); // only in a clone; the package has dist
const isClone = existsSync(source);
const bundle = new URL("../dist/cli/main.cjs", import.meta.url);
if (!isClone && !existsSync(bundle)) {
  console.error("error: this package was not built: install it from Git without --ignore-scripts, or use npm pack URL");
  process.exit(2);
}
if (process.argv[2] !== "version") (await import("./v8-flags.js")).configureV8(process.argv[2]);
// The cache halves the startup time, and takes 6 MiB for as long as the process runs.
if (process.argv[2] !== "run") module.enableCompileCache();
const { main } = isClone ? await import(source) : module.createRequire(import.meta.url)("../dist/cli/main.cjs");
process.exitCode = await main(process.argv.slice(2));
