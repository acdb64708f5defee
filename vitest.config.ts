import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig, type TestProjectConfiguration, type ViteUserConfigFnObject } from "vitest/config";
import { parseCLI } from "vitest/node";
import { SLOW_FILES } from "./test/slow-files.ts";
import { SlowestFirst } from "./test/slowest-first.ts";
import { isFullRun, trials } from "./test/trials.ts";

export const sourceConditions: string[] = ["stalewatch-source", "node"];

/** Without the cache, each worker and each process that a test starts would strip the types and compile the modules again. */
export const compileCache: string = join(tmpdir(), "node-compile-cache");

/** They depend on the heap, the steps, the signals or the modules of the process, so each needs its own. The others share workers, which halves the total time. */
const ISOLATED = [
  "test/cluster/sources/recording/linear-cost.test.ts",
  "test/jobs/alerts/many-failures.test.ts",
  "test/lag/head-table.test.ts",
  "test/library/client-node/recorded-writes.test.ts",
  "test/library/client-node/unrecorded-writes.test.ts",
  "test/library/controller/stop-on-signals.test.ts",
];

type Selection = "quick" | "slow" | "all";

/** `npm test` includes the slow files if it is given a path or the name of a test, or runs all trials. So does a plain `vitest`. */
function selectionOf(mode: string): Selection {
  if (mode === "slow") return mode;
  if (mode !== "quick" || isFullRun) return "all";
  const { filter, options } = parseCLI(["vitest", ...process.argv.slice(2)]);
  return filter.length > 0 || options.testNamePattern !== undefined ? "all" : "quick";
}

function projectsOf(selection: Selection): TestProjectConfiguration[] {
  const list = selection === "slow" ? SLOW_FILES : undefined;
  const include = list ? [...list] : ["test/**/*.test.ts"];
  const tooSlow = selection === "quick" ? SLOW_FILES : [];
  const exclude = ["test/real/**", "test/long/**", ...tooSlow];
  const isolated = ISOLATED.filter((file) => list?.includes(file) ?? true);
  const projects: TestProjectConfiguration[] = [
    { extends: true, test: { name: "shared", include, exclude: [...exclude, ...ISOLATED], isolate: false } },
    { extends: true, test: { name: "isolated", include: isolated, exclude } },
  ];
  if (selection === "quick") return projects;
  const typecheck = {
    enabled: true,
    only: true,
    include: ["test/**/*.test-d.ts"],
    tsconfig: "tsconfig.type-tests.json",
  };
  return [...projects, { extends: true, test: { name: "types", typecheck } }];
}

const config: ViteUserConfigFnObject = defineConfig(({ mode }) => ({
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    // Node runs the source itself, which is faster than Vite's runner. So `vi.mock` and `vi.resetModules` do not work.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    setupFiles: ["test/setup.ts"],
    sequence: { sequencer: SlowestFirst },
    // Files share workers, so a patch that a test leaves behind would reach the next file.
    restoreMocks: true,
    unstubEnvs: true,
    unstubGlobals: true,
    env: {
      NODE_COMPILE_CACHE: compileCache,
      GOGC: "400", // promtool is faster if it collects less garbage
    },
    maxWorkers: availableParallelism() + 1, // some tests wait for timers or processes
    // Tests must pass on a busy machine. A test that hangs is the only reason to time out.
    testTimeout: trials({ quick: 120_000, full: 1_200_000 }),
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    projects: projectsOf(selectionOf(mode)),
  },
}));

export default config;
