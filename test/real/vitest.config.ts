import { defineConfig } from "vitest/config";
import { packedLibrary } from "./harness/packed-library.ts";
import { realProjects } from "./harness/projects.ts";
import { ciKubernetesFolder } from "./harness/suites.ts";
import { SlowestFirst } from "../slowest-first.ts";
import { compileCache, sourceConditions } from "../../vitest.config.ts";

// `test.env` would not reach the global setup.
process.env["KUBEBUILDER_ASSETS"] ??= ciKubernetesFolder;

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: [packedLibrary],
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    globalSetup: ["test/real/harness/packed-product.ts"],
    fsModuleCache: false, // a cached file would import the package of an earlier run
    env: { NODE_COMPILE_CACHE: compileCache },
    sequence: { sequencer: SlowestFirst },
    testTimeout: 120_000,
    hookTimeout: 600_000, // some hooks install packages
    projects: realProjects(),
  },
});

export default config;
