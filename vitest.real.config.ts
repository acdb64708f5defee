import { defineConfig } from "vitest/config";
import { packedLibrary } from "./test/real/harness/packed-library.ts";
import { sourceConditions } from "./vitest.config.ts";

const filesOf = (names: readonly string[]): string[] => names.map((name) => `test/real/${name}.test.ts`);

/** Wait for minutes, in clusters of their own. They all run at the same time. */
const idle = filesOf(["first-alert", "no-false-alarm", "stuck-jobs", "scheduler", "secure-metrics", "tune"]);

/** Like `idle`, but later, so that fewer clusters start at once. */
const later = filesOf(["controller-alone", "tune-limits"]);

/** Runs alone. Next to other clusters, its Job controller falls a minute behind, which the sidecar rightly reports. */
const load = filesOf(["healthy-load"]);

/** Wait for the default thresholds, in clusters of their own. They all run at the same time. */
const controllers = filesOf([
  "client-node-example",
  "healthy-controllers",
  "healthy-go-controllers",
  "lag-proof-go",
  "late-api-server",
  "silent-controllers",
]);

/** Start four API servers, so they run after the other clusters. */
const ordinary = filesOf(["oldest-version", "ordinary-cluster"]);

/** Mostly wait too, but their alerts would fire if other clusters took all CPU time. */
const alerts = filesOf(["alerts", "other-prometheus"]);

/** Break or measure clusters of their own. */
const faults = filesOf([
  "chart",
  "contract",
  "failed-jobs",
  "lag-command",
  "outage",
  "reliability",
  "restore",
  "target-sources",
  "undecodable-history",
]);

/** Needs all caches to be fresh at once, which they are not while the clusters of `controllers` take all CPU time. */
const lag = filesOf(["lag-proof"]);

/** Need no cluster, and mostly compute. */
const packaging = filesOf(["client-node-versions", "connect", "install", "kubectl", "package", "released", "shells"]);

/** In CI, `packaging` gets only the CPU time that the clusters leave, so an installation can take ten times as long as alone. */
const COMPUTING_MS = 600_000;

/** Run in real time, so a low priority would make them time out. */
const browser = filesOf(["demo", "status-page", "status-page-memory"]);

/** Build dist/ again, so nothing else may pack the checkout at the same time. */
const release = filesOf(["release-files"]);

// .ci/run runs several projects side by side.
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
          name: "shared",
          include: ["test/real/**/*.test.ts"],
          exclude: [
            ...idle,
            ...later,
            ...load,
            ...controllers,
            ...ordinary,
            ...alerts,
            ...faults,
            ...lag,
            ...packaging,
            ...browser,
            ...release,
          ],
          globalSetup: ["test/real/harness/global-setup.ts"],
        },
      },
      { extends: true, test: { name: "idle", include: idle, fileParallelism: true, maxWorkers: idle.length } },
      { extends: true, test: { name: "later", include: later, fileParallelism: true, maxWorkers: later.length } },
      {
        extends: true,
        test: { name: "controllers", include: controllers, fileParallelism: true, maxWorkers: controllers.length },
      },
      {
        extends: true,
        test: { name: "ordinary", include: ordinary, fileParallelism: true, maxWorkers: ordinary.length },
      },
      { extends: true, test: { name: "alerts", include: alerts } },
      { extends: true, test: { name: "faults", include: faults } },
      { extends: true, test: { name: "load", include: load } },
      { extends: true, test: { name: "lag", include: lag } },
      {
        extends: true,
        test: { name: "packaging", include: packaging, testTimeout: COMPUTING_MS, hookTimeout: COMPUTING_MS },
      },
      {
        extends: true,
        test: { name: "release", include: release, testTimeout: COMPUTING_MS, hookTimeout: COMPUTING_MS },
      },
      { extends: true, test: { name: "browser", include: browser } },
    ],
  },
});

export default config;
