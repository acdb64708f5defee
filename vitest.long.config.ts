import { defineConfig } from "vitest/config";
import { sourceConditions } from "./vitest.config.ts";

const config: ReturnType<typeof defineConfig> = defineConfig({
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    include: ["test/long/**/*.test.ts"],
    globalSetup: ["test/real/harness/packed-product.ts"],
    fileParallelism: false,
    maxConcurrency: 10,
    testTimeout: 2 * 3_600_000,
    hookTimeout: 120_000,
  },
});

export default config;
