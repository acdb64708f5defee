import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { SlowestFirst } from "./test/slowest-first.ts";
import { trials } from "./test/trials.ts";

export const sourceConditions: string[] = ["stalewatch-source", "node"];

/** They measure the heap, count the steps or handle the signals of the process, so each needs its own. The others share workers, which halves the total time. */
const ISOLATED = [
  "test/monitor/sources/linear-cost.test.ts",
  "test/monitor/lag/head-table.test.ts",
  "test/runtime/controller/stop-on-signals.test.ts",
];

const config: ReturnType<typeof defineConfig> = defineConfig({
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    setupFiles: ["test/setup.ts"],
    sequence: { sequencer: SlowestFirst },
    // Files share workers, so a patch that a test leaves behind would reach the next file.
    restoreMocks: true,
    unstubEnvs: true,
    unstubGlobals: true,
    // Many tests start a process from the source. Without the cache, each of them strips the types again.
    env: { NODE_COMPILE_CACHE: join(tmpdir(), "node-compile-cache") },
    maxWorkers: availableParallelism() + 1, // some tests wait for timers or processes
    // Tests must pass on a busy machine. A test that hangs is the only reason to time out.
    testTimeout: trials({ quick: 120_000, full: 1_200_000 }),
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    projects: [
      {
        extends: true,
        test: {
          name: "shared",
          include: ["test/**/*.test.ts"],
          exclude: ["test/real/**", "test/long/**", "test/weekly/**", ...ISOLATED],
          isolate: false,
        },
      },
      { extends: true, test: { name: "isolated", include: ISOLATED } },
      {
        extends: true,
        test: {
          name: "types",
          typecheck: {
            enabled: true,
            only: true,
            include: ["test/**/*.test-d.ts"],
            tsconfig: "tsconfig.type-tests.json",
          },
        },
      },
    ],
  },
});

export default config;
