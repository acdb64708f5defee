#!/usr/bin/env node
// An import would call all getters of these modules, which load many others.
const builtIn = (name) => process.getBuiltinModule?.(name);
const module = builtIn("node:module");

const source = new URL("../src/cli/main.ts", import.meta.url); // only in a clone; the package has dist
const isClone = builtIn("node:fs")?.existsSync(source);
const [major, minor] = process.versions.node.split(".").map(Number);
// Node 22 does not support `await using`, which only the build replaces.
if (!(major === 24 || major >= 26 || (major === 22 && minor >= 19 && !isClone))) {
  await (await import("./pinned-node.js")).runWithPinnedNode();
  console.error(`error: Node ${process.versions.node} is not supported: use Node 24, as in npx -p node@24 stalewatch`);
  process.exit(2);
}
const bundle = new URL("../dist/cli/main.cjs", import.meta.url);
if (!isClone && !builtIn("node:fs").existsSync(bundle)) {
  console.error("error: this package was not built: install it from Git without --ignore-scripts, or use npm pack URL");
  process.exit(2);
}
if (process.argv[2] !== "version") (await import("./v8-flags.js")).configureV8(process.argv[2]);
// The cache halves the startup time, and takes 6 MiB for as long as the process runs.
if (process.argv[2] !== "run") module.enableCompileCache?.();
const { main } = isClone ? await import(source) : module.createRequire(import.meta.url)("../dist/cli/main.cjs");
process.exitCode = await main(process.argv.slice(2));
