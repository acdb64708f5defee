import { join } from "node:path";
import { expect, test } from "vitest";
import { folderOf } from "../../cluster/sources/files.ts";
import { root, run } from "../../real/installed-package.ts";

// The values depend on the machine.
test("a benchmark writes its figures in the documented format", async () => {
  const report = join(folderOf({}), "figures.json");
  await run("npm", ["run", "bench", "--", "--only", "reconcile-telemetry", "--json", report], root);
  const { stderr } = await run(process.execPath, ["scripts/ci/check-figures.ts", report], root);
  expect(stderr).toBe("");
});
