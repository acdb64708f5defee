// Usage: fuzz.ts PARSER SECONDS SEED FILE. Tries inputs for that long, and prints their number. FILE keeps an input that fails.
import * as fc from "fast-check";
import { writeFileSync } from "node:fs";
import { parsers } from "../../parsers/parsers.ts";
import { anyBytes } from "../../parsers/property.ts";

const [name = "", seconds, seed, file = ""] = process.argv.slice(2);
const parser = parsers[name];
if (!parser) throw new Error(`unknown parser ${name}`);

/** Above the size from which a page of JSON is split before it is parsed. */
const MAX_REPEATED = 6 * 2 ** 20;
/** A parser that needs quadratic time exceeds this by far. */
const MAX_CPU = { baseMs: 1_000, msPerKiB: 10 };

async function limited<T>(bytes: Buffer, run: () => Promise<T>): Promise<T> {
  const before = process.threadCpuUsage();
  const result = await run();
  const ms = process.threadCpuUsage(before).user / 1_000;
  if (ms > MAX_CPU.baseMs + (MAX_CPU.msPerKiB * bytes.length) / 1_024)
    throw new Error(`${bytes.length} bytes took ${ms} ms`);
  return result;
}

const { failed, numRuns, counterexample, errorInstance } = await fc.check(anyBytes(parser, MAX_REPEATED, limited), {
  seed: Number(seed),
  numRuns: Number.MAX_SAFE_INTEGER,
  interruptAfterTimeLimit: Number(seconds) * 1_000,
  endOnFailure: true,
});
if (counterexample) writeFileSync(file, counterexample[0]);
if (failed) throw errorInstance;
process.stdout.write(`${numRuns}\n`);
