import { defineConfig, type ViteUserConfig } from "vitest/config";
import { projects } from "./projects.ts";
import { packedLibrary } from "../real/harness/packed-library.ts";
import { SlowestFirst } from "../slowest-first.ts";
import { sourceConditions } from "../../vitest.config.ts";

const config: ViteUserConfig = defineConfig({
  plugins: [packedLibrary],
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    globalSetup: ["test/real/harness/packed-product.ts"],
    fsModuleCache: false, // a cached file would import the package of an earlier run
    sequence: { sequencer: SlowestFirst },
    maxConcurrency: 10,
    testTimeout: 2 * 3_600_000,
    hookTimeout: 600_000, // some hooks install packages
    projects,
  },
});

export default config;
