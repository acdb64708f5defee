import { defineConfig } from "vitest/config";
import { packedLibrary } from "./test/real/harness/packed-library.ts";
import { sourceConditions } from "./vitest.config.ts";

/** Mostly wait, in clusters of their own: `--project idle` runs them beside the others. */
const idle = [
  "test/real/no-false-alarm.test.ts",
  "test/real/healthy-load.test.ts",
  "test/real/stuck-jobs.test.ts",
  "test/real/secure-metrics.test.ts",
  "test/real/tune.test.ts",
];

/** Mostly wait too, but their alerts would fire if other clusters took all CPU time. */
const alerts = ["test/real/alerts.test.ts", "test/real/other-prometheus.test.ts"];

/** Chromium needs both cores, so it does not run while the idle clusters start. */
const browser = ["test/real/status-page.test.ts"];

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: [packedLibrary],
  resolve: { conditions: sourceConditions },
  ssr: { resolve: { conditions: sourceConditions } },
  test: {
    globalSetup: ["test/real/harness/packed-product.ts"],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 120_000,
    projects: [
      {
        extends: true,
        test: {
          name: "busy",
          include: ["test/real/**/*.test.ts"],
          exclude: [...idle, ...alerts, ...browser],
          globalSetup: ["test/real/harness/global-setup.ts"],
        },
      },
      { extends: true, test: { name: "idle", include: idle, fileParallelism: true, maxWorkers: idle.length } },
      { extends: true, test: { name: "alerts", include: alerts } },
      { extends: true, test: { name: "browser", include: browser } },
    ],
  },
});

export default config;
