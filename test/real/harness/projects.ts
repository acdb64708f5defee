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

/**
 * Vitest starts shared clusters only if it runs a suite of the project `shared`. The suite's own file must call `sharedCluster`.
 * `options` apply to both projects.
 */
export function realProjects(options: object): TestProjectInlineConfiguration[] {
  const shared = realSuites(/\bsharedCluster\(/).map((suite) => `test/real/${suite}.test.ts`);
  // Vitest runs the setup of a project before that of the root. The package is installed only once.
  const globalSetup = ["test/real/harness/packed-product.ts", "test/real/harness/global-setup.ts"];
  return [
    { extends: true, test: { name: "shared", include: shared, globalSetup, ...options } },
    { extends: true, test: { name: "separate", include: ["test/real/*.test.ts"], exclude: shared, ...options } },
  ];
}
