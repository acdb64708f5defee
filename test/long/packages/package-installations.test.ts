// Each test needs an installation of its own. test/real/package.test.ts has those that share one.
import { dirname } from "node:path";
import { expect, test } from "vitest";
import { folderOf } from "../../cluster/sources/files.ts";
import { packedProduct, requireTool } from "../../real/harness/index.ts";
import { InstalledPackage, run } from "../../real/installed-package.ts";
import { expectTraces, openTelemetry } from "../../real/traced-application.ts";

test("the package is a plugin of kubectl after npm install -g", async () => {
  const prefix = folderOf({});
  const options = ["-g", "--prefix", prefix, "--no-audit", "--prefer-offline"];
  await run("npm", ["install", ...options, packedProduct().tarball], prefix);
  const path = `PATH=${prefix}/bin:${dirname(process.execPath)}`;
  const { stdout } = await run("env", [path, requireTool("kubectl"), "stalewatch", "rules"], prefix);
  expect(stdout).toContain("alert: StalewatchJobStuck");
});

test("the package traces each reconcile in an application with the OpenTelemetry API 1.9, with and without its own SDK", async () => {
  await using application = await InstalledPackage.create(...openTelemetry("1.9.0", "0.223.3"));
  await expectTraces(application, "own SDK");
  await expectTraces(application, "API only");
});
