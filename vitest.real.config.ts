import { defineConfig } from "vitest/config";
import { packedLibrary } from "./test/real/harness/packed-library.ts";
import { projectsOf } from "./test/real/harness/projects.ts";
import { ciKubernetesFolder } from "./test/real/harness/suites.ts";
import { sourceConditions } from "./vitest.config.ts";

// `test.env` would not reach the global setup.
process.env["KUBEBUILDER_ASSETS"] ??= ciKubernetesFolder;

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: [packedLibrary],
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    globalSetup: ["test/real/harness/packed-product.ts"],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 600_000, // some hooks install packages
    projects: [
      ...projectsOf("real"),
      { extends: true, test: { name: "node", include: ["test/real/node/*.test.ts"], maxConcurrency: 10 } },
    ],
  },
});

export default config;
