import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { TestProjectInlineConfiguration } from "vitest/config";

const root = join(import.meta.dirname, "../../..");

/** Returns the names of the suites in test/real or test/long whose source matches. */
export function suitesIn(folder: "real" | "long", source: RegExp = /^/): string[] {
  return globSync(`test/${folder}/*.test.ts`, { cwd: root })
    .filter((path) => source.test(readFileSync(join(root, path), "utf8")))
    .map((path) => basename(path, ".test.ts"))
    .toSorted();
}

/**
 * Vitest starts the shared cluster only if it runs a suite of the project `shared`. The suite's own file must call `sharedCluster`.
 * `separate` are options for the other suites.
 */
export function projectsOf(folder: "real" | "long", separate: object = {}): TestProjectInlineConfiguration[] {
  const shared = suitesIn(folder, /\bsharedCluster\(/).map((suite) => `test/${folder}/${suite}.test.ts`);
  return [
    { extends: true, test: { name: "shared", include: shared, globalSetup: ["test/real/harness/global-setup.ts"] } },
    { extends: true, test: { name: "separate", include: [`test/${folder}/*.test.ts`], exclude: shared, ...separate } },
  ];
}
