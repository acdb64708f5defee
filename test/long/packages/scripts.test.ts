import { readdirSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { version } from "../../../src/runtime/base/index.ts";
import { folderOf } from "../../monitor/sources/files.ts";
import { reserveDist } from "../../real/harness/locks.ts";
import { requireTool } from "../../real/harness/suites.ts";
import { root, run } from "../../real/installed-package.ts";

test("the files of a release are built", async () => {
  const folder = join(folderOf({}), "release");
  await using _dist = await reserveDist();
  const path = `PATH=${[dirname(requireTool("helm")), process.env["PATH"]].join(delimiter)}`;
  await run("env", [path, "scripts/release-files.sh", `v${version}`, "registry.example.com/stalewatch", folder], root);
  expect(readdirSync(folder).join(" ")).toContain(`stalewatch-${version}.tgz`);
});

// The values depend on the machine.
test("a benchmark writes its figures in the documented format", async () => {
  const report = join(folderOf({}), "figures.json");
  await run("npm", ["run", "bench", "--", "--only", "reconcile-telemetry", "--json", report], root);
  const { stderr } = await run(process.execPath, ["scripts/ci/check-figures.ts", report], root);
  expect(stderr).toBe("");
});
