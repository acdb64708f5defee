import { globSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";

test("the reference has every metric of the Go package", () => {
  const files = globSync("go/stalewatch/**/*.go").filter((file) => !file.endsWith("_test.go"));
  const source = files.map((file) => readFileSync(file, "utf8")).join("\n");
  const names = Array.from(source.matchAll(/\b(?:counter|gauge|histogram|NewDesc)\(\s*"(\w+)"/g), ([, name]) => name);
  const reference = readFileSync("docs/reference/metrics.md", "utf8");
  expect(names).toContain("stalewatch_stale_sync_timeouts_total");
  expect(names.filter((name) => !reference.includes(`| \`${name}\` |`))).toEqual([]);
});
