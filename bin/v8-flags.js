/**
 * Call it before the commands are loaded. To measure the gain of a flag, remove it and run the benchmarks `start`, `small-cluster` and
 * `sidecar-load`.
 *
 * @param {string | undefined} command
 * @returns {void}
 */
export function configureV8(command) {
  // Node's precompiled code is valid only with the default flags.
  for (const name of ["child_process", "crypto", "https", "zlib"]) process.getBuiltinModule(`node:${name}`);
  const { setFlagsFromString } = process.getBuiltinModule("node:v8");
  // Optimizing undici's HTTP parser takes 25 MB and 0.2 s of CPU. This delays it until there was a lot of traffic.
  setFlagsFromString("--wasm-tiering-budget=2000000000");
  if (command !== "run") return;
  // The sidecar runs for long and creates little garbage. Node would reserve 16 MB for it, except in a small container.
  setFlagsFromString("--semi-space-growth-factor=1");
  // V8 would let the heap grow by 30 % or more during a list, and then mark all caches again after each few megabytes.
  setFlagsFromString("--heap-growing-percent=20");
}
