import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect } from "vitest";

/** Runs suites of test/real or test/long with the Kubernetes in KUBEBUILDER_ASSETS. Their global setup needs another process. */
export async function expectToPass(folder: "real" | "long", suites: readonly string[]): Promise<void> {
  const paths = suites.map((suite) => `test/${folder}/${suite}.test.ts`);
  const cwd = join(import.meta.dirname, "../../..");
  const env = { ...process.env, STALEWATCH_REQUIRE_REAL: "1" };
  const child = spawn("npm", ["run", `test:${folder}`, "--", ...paths], { cwd, env, stdio: "inherit" });
  expect(await once(child, "exit")).toEqual([0, null]);
}
