import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { TestProjectInlineConfiguration } from "vitest/config";

const root = join(import.meta.dirname, "../../..");

/** Returns the names of the suites in test/real whose source matches. */
export function realSuites(source: RegExp): string[] {
  return globSync("test/real/*.test.ts", { cwd: root })
    .filter((path) => source.test(readFileSync(join(root, path), "utf8")))
    .map((path) => basename(path, ".test.ts"))
    .toSorted();
}

/** About half of the suites mostly wait, so four keep the two cores of CI busy. */
const WITH_OWN_CLUSTER = { maxWorkers: 4, sequence: { groupOrder: 1 } };
/** Each worker needs a cluster. */
const WITH_SHARED_CLUSTER = { maxWorkers: 3, sequence: { groupOrder: 2 } };

/** Vitest starts shared clusters only if it runs a suite of the project `shared`. The suite's own file must call `sharedCluster`. */
export function realProjects(): TestProjectInlineConfiguration[] {
  const shared = realSuites(/\bsharedCluster\(/).map((suite) => `test/real/${suite}.test.ts`);
  // Vitest runs the setup of a project before that of the root. The package is installed only once.
  const globalSetup = ["test/real/harness/packed-product.ts", "test/real/harness/global-setup.ts"];
  return [
    { extends: true, test: { name: "shared", include: shared, globalSetup, ...WITH_SHARED_CLUSTER } },
    {
      extends: true,
      test: { name: "separate", include: ["test/real/*.test.ts"], exclude: shared, ...WITH_OWN_CLUSTER },
    },
    {
      extends: true,
      test: { name: "node", include: ["test/real/node/*.test.ts"], maxConcurrency: 10, ...WITH_OWN_CLUSTER },
    },
  ];
}
