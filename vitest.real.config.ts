import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { packedLibrary } from "./test/real/harness/packed-library.ts";
import { projectsOf } from "./test/real/harness/projects.ts";
import { buildCache } from "./test/real/harness/suites.ts";
import { CI_KUBERNETES } from "./test/real/harness/versions.ts";
import { sourceConditions } from "./vitest.config.ts";

// `test.env` would not reach the global setup.
process.env["KUBEBUILDER_ASSETS"] ??= join(buildCache, `kubernetes-${CI_KUBERNETES}/bin`);

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: [packedLibrary],
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    globalSetup: ["test/real/harness/packed-product.ts"],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 600_000, // some hooks install packages
    projects: projectsOf("real"),
  },
});

export default config;
