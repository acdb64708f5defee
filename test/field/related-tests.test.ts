// test/field/README.md names a related test for reports that no case reproduces. Vitest itself says whether that test runs.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { folderOf } from "../cluster/sources/files.ts";
import { promtoolMissing } from "../alerting/promtool.ts";
import { unrecordedCases } from "./unrecorded-cases.ts";

const root = join(import.meta.dirname, "../..");
const NEEDS_PROMTOOL = "test/alerting/rules/rules.test.ts";

/** Loads the files, and returns their tests with the names of their groups. Skipped tests are missing. */
async function testsIn(files: readonly string[]): Promise<readonly { file: string; name: string }[]> {
  const output = join(folderOf({}), "tests.json");
  const list = ["node_modules/vitest/vitest.mjs", "list", `--json=${output}`, "--no-static-parse"];
  await promisify(execFile)(process.execPath, [...list, ...new Set(files)], { cwd: root });
  return JSON.parse(readFileSync(output, "utf8")) as { file: string; name: string }[];
}

it("each related test is one that Vitest runs", async () => {
  const related = unrecordedCases
    .flatMap((one) => ("related" in one ? one.related : []))
    .filter(({ file }) => !(promtoolMissing && file === NEEDS_PROMTOOL));
  const tests = await testsIn(related.map(({ file }) => file));
  const missing = related.filter(({ file, name }) => {
    return !tests.some((test) => test.file === join(root, file) && test.name.includes(name));
  });
  expect(missing).toEqual([]);
});
