import { execFile } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { parsers } from "../parsers/parsers.ts";

const SECONDS = 600;
const seed = Date.now() % 2 ** 31;

// A process of its own limits the heap, and can be stopped in an endless loop.
it.concurrent.each(Object.keys(parsers))(
  `%s takes any bytes for ten minutes within a heap of 256 MiB (seed ${seed})`,
  async (name) => {
    const script = join(import.meta.dirname, "parsers", "fuzz.ts");
    const failedInput = join(tmpdir(), `stalewatch-fuzz-${name.replace(" ", "-")}`);
    const node = ["--max-old-space-size=256", "--conditions=stalewatch-source"];
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [...node, script, name, String(SECONDS), String(seed), failedInput],
      { timeout: 2 * SECONDS * 1_000 },
    );
    process.stdout.write(`${name}: ${stdout.trim()} inputs\n`);
    expect(Number(stdout)).toBeGreaterThan(1_000);
  },
);
