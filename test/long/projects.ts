import type { TestProjectInlineConfiguration } from "vitest/config";

/** Vitest runs the setup of a project before that of the root. The package is installed only once. */
const INSTALL_PACKAGE = "test/real/harness/packed-product.ts";

/** Says what the suites of each folder share, and how many run at once. scripts/test-long.ts puts the folders into lanes. */
export const projects: TestProjectInlineConfiguration[] = [
  {
    extends: true,
    test: {
      name: "control-plane",
      include: ["test/long/control-plane/*.test.ts"],
      globalSetup: [INSTALL_PACKAGE, "test/long/control-plane/global-setup.ts"],
      maxWorkers: 3,
      sequence: { groupOrder: 10 },
    },
  },
  {
    extends: true,
    test: {
      name: "node",
      include: ["test/long/node/*.test.ts"],
      exclude: ["test/long/node/{lost,abandoned}-node.test.ts"],
      globalSetup: [INSTALL_PACKAGE, "test/long/node/global-setup.ts"],
      maxWorkers: 4,
      sequence: { groupOrder: 20 },
    },
  },
  {
    extends: true,
    test: {
      name: "node-last",
      include: ["test/long/node/{lost,abandoned}-node.test.ts"],
      globalSetup: [INSTALL_PACKAGE, "test/long/node/global-setup.ts"],
      maxWorkers: 2,
      sequence: { groupOrder: 21 },
    },
  },
  {
    extends: true,
    test: {
      name: "healthy",
      include: ["test/long/healthy/*.test.ts"],
      maxWorkers: 2, // the short suite runs while the ordinary cluster is idle
      sequence: { groupOrder: 30 },
    },
  },
  {
    extends: true,
    test: {
      name: "faults",
      include: ["test/long/faults/*.test.ts"],
      maxWorkers: 3,
      sequence: { groupOrder: 40 },
    },
  },
  {
    extends: true,
    test: {
      name: "delays",
      include: ["test/long/delays/*.test.ts"],
      maxWorkers: 3, // `one-verdict` needs one of them until the end
      maxConcurrency: 5,
      sequence: { groupOrder: 50 },
    },
  },
  {
    extends: true,
    test: {
      name: "packages",
      include: ["test/long/packages/*.test.ts"],
      maxWorkers: 2,
      sequence: { groupOrder: 60 },
    },
  },
  {
    extends: true,
    test: {
      name: "alone",
      include: ["test/long/alone/*.test.ts"],
      maxWorkers: 1,
      sequence: { groupOrder: 70 },
    },
  },
];
