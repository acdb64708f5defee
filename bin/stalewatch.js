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
if (process.argv[2] !== "version") configureV8(process.argv[2]);
module.enableCompileCache?.(); // halves the startup time
const { main } = isClone ? await import(source) : module.createRequire(import.meta.url)("../dist/cli/main.cjs");
process.exitCode = await main(process.argv.slice(2));

/** Saves memory. To measure the gain of a flag, remove it and run the benchmarks `start` and `small-cluster`. */
function configureV8(command) {
  // Node's precompiled code is valid only with the default flags.
  for (const name of ["child_process", "crypto", "https", "zlib"]) builtIn(`node:${name}`);
  const { setFlagsFromString } = builtIn("node:v8");
  // Optimizing undici's HTTP parser takes 25 MB and 0.2 s of CPU. This delays it until there was a lot of traffic.
  setFlagsFromString("--wasm-tiering-budget=2000000000");
  if (command !== "run") return;
  // The sidecar runs for long and creates little garbage. Node would reserve 16 MB for it, except in a small container.
  setFlagsFromString("--semi-space-growth-factor=1");
}
