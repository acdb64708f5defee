import { defineConfig } from "vitest/config";
import { packedLibrary } from "./test/real/harness/packed-library.ts";
import { realProjects } from "./test/real/harness/projects.ts";
import { ciKubernetesFolder } from "./test/real/harness/suites.ts";
import { SlowestFirst } from "./test/slowest-first.ts";
import { sourceConditions } from "./vitest.config.ts";

// `test.env` would not reach the global setup.
process.env["KUBEBUILDER_ASSETS"] ??= ciKubernetesFolder;

/** About half of the suites mostly wait, so three keep the two cores of CI busy. More would starve each other. */
const THREE_AT_ONCE = { fileParallelism: true, maxWorkers: 3, sequence: { groupOrder: 1 } };

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: [packedLibrary],
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    globalSetup: ["test/real/harness/packed-product.ts"],
    fsModuleCache: false, // a cached file would import the package of an earlier run
    fileParallelism: false,
    sequence: { sequencer: SlowestFirst },
    testTimeout: 120_000,
    hookTimeout: 600_000, // some hooks install packages
    projects: [
      ...realProjects(THREE_AT_ONCE),
      {
        extends: true,
        test: {
          name: "node",
          include: ["test/real/node/*.test.ts"],
          maxConcurrency: 10,
          ...THREE_AT_ONCE,
        },
      },
    ],
  },
});

export default config;
