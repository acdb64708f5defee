import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";

/** docs/releases.md names this version. */
const OLDEST = "1.34.3";
const INSTALL_MS = 600_000;
const root = join(import.meta.dirname, "../..");

const SUITES = [
  { part: "the contract", files: ["contract"] },
  { part: "the sidecar and its checks", files: ["stuck-jobs"] },
  { part: "the library", files: ["cache", "projection", "read-your-writes", "election", "documented-controllers"] },
];

let assets: string;
beforeAll(() => {
  assets = execFileSync(join(root, "scripts/install-kubernetes.sh"), [OLDEST], { encoding: "utf8" }).trim();
}, INSTALL_MS);

// If a program were missing, the harness would use the newest version instead.
test.each(["kube-apiserver", "kube-controller-manager"])(`%s has version ${OLDEST}`, (program) => {
  expect(execFileSync(join(assets, program), ["--version"], { encoding: "utf8" })).toContain(`Kubernetes v${OLDEST}`);
});

// The suites need the global setup of test/real, so they run in another process.
test.each(SUITES)(`Kubernetes ${OLDEST} passes the tests of $part`, async ({ files }) => {
  const paths = files.map((file) => `test/real/${file}.test.ts`);
  const env = { ...process.env, KUBEBUILDER_ASSETS: assets, STALEWATCH_REQUIRE_REAL: "1" };
  const child = spawn("npm", ["run", "test:real", "--", ...paths], { cwd: root, env, stdio: "inherit" });
  expect(await once(child, "exit")).toEqual([0, null]);
});
