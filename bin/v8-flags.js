const LARGE_HEAP_BYTES = 48 * 2 ** 20;
const HEAP_INTERVAL_MS = 10_000;
const COMPACTION_DELAY_MS = 600_000;
const USUAL_MODULES = ["child_process", "crypto", "https", "zlib"];
/** What undici loads besides. Only `wait` is certain to need it, and so short that compiling these modules would matter. */
const UNDICI_MODULES = ["assert", "dns", "fs/promises", "http2", "perf_hooks", "stream/web", "tty", "worker_threads"];

/**
 * Call it before the commands are loaded. To measure the gain of a flag, remove it and run the benchmarks `small-cluster` and
 * `sidecar-load`.
 *
 * @param {string | undefined} command
 * @returns {void}
 */
export function configureV8(command) {
  // Node's precompiled code is valid only with the default flags.
  for (const name of [...USUAL_MODULES, ...(command === "wait" ? UNDICI_MODULES : [])])
    process.getBuiltinModule(`node:${name}`);
  const { setFlagsFromString } = process.getBuiltinModule("node:v8");
  if (command !== "run") {
    // Optimizing undici's HTTP parser takes 25 MB and 0.2 s of CPU. This delays it until there was a lot of traffic.
    setFlagsFromString("--wasm-tiering-budget=2000000000");
    return;
  }
  // The sidecar would use up any budget. Other commands need the optimizer, because they decompress xz with WebAssembly.
  // After its start, V8 no longer derives the other two flags from the first.
  setFlagsFromString("--liftoff-only --no-wasm-tier-up --no-wasm-dynamic-tiering");
  // The sidecar runs for long and creates little garbage. Node would reserve 16 MB for it, except in a small container.
  setFlagsFromString("--semi-space-growth-factor=1");
  // The young generation is so small that waking other threads to collect it costs more than they save.
  setFlagsFromString("--no-parallel-scavenge");
  // V8 would let the heap grow by 30 % or more during a list, and then mark all caches again after each few megabytes.
  setFlagsFromString("--heap-growing-percent=20");
  // V8 fixes the maximum at its start. Without this option, the young generation could grow to 128 MiB.
  if (/--max[-_]semi[-_]space[-_]size/.test(`${process.env.NODE_OPTIONS} ${process.execArgv.join(" ")}`))
    growWithCaches();
}

/**
 * Lets the young generation grow once the caches are large. Fewer objects then survive it, and full collections become rare.
 *
 * @returns {void}
 */
function growWithCaches() {
  const { getHeapStatistics, setFlagsFromString } = process.getBuiltinModule("node:v8");
  const timer = setInterval(() => {
    if (getHeapStatistics().used_heap_size < LARGE_HEAP_BYTES) return;
    setFlagsFromString("--semi-space-growth-factor=2");
    // During a lull in events, V8 would treat the process as idle, compact all caches and shrink the young generation again.
    setFlagsFromString(`--memory-reducer-delay-ms=${COMPACTION_DELAY_MS}`);
    clearInterval(timer);
  }, HEAP_INTERVAL_MS).unref();
}
