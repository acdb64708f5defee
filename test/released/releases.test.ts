import { createHash } from "node:crypto";
import { lstatSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderOf } from "../cluster/sources/files.ts";
import { NAMES_FILE, readRelease, releases, RELEASES_FOLDER, writeNames } from "./releases.ts";
import { copyFiles, linkEqualFiles } from "./stored-files.ts";

// The counts and digests are those of test/released/RELEASE/names.json at commit 32c6dfb5.
test.each([
  ["1b75fa5", 2093, "c0e37d5eb220e837"],
  ["9d027f4", 4649, "4c5e549c4422e9b4"],
  ["0.2.0", 4982, "f9aae4323b9e284b"],
  ["0.3.0", 5159, "54cab87e3efec10b"],
  ["0.4.0", 5289, "299b05c30a156480"],
  ["0.5.0", 5407, "2860636cc18bf476"],
  ["0.6.0", 5535, "82e460f3cc697b4b"],
])("the list has all names of %s", (name, count, digest) => {
  const { names } = readRelease(join(RELEASES_FOLDER, name));
  const lines = Object.entries(names).flatMap(([part, entries]) => entries.map((entry) => `${part} ${entry}`));
  expect(lines).toHaveLength(count);
  expect(createHash("sha256").update(lines.toSorted().join("\n")).digest("hex").slice(0, 16)).toBe(digest);
});

test("a name stays promised to its releases if a later one lacks it", () => {
  const parent = folderOf({});
  const all = [["a", "b"], ["a"], ["a", "b", "c"]].map((flags, index) => {
    return { name: `v${index}`, folder: join(parent, `v${index}`), names: { flags } };
  });
  writeNames(parent, all);
  expect(releases(parent)).toEqual(all);
  expect(JSON.parse(readFileSync(join(parent, NAMES_FILE), "utf8"))).toMatchObject({
    names: { flags: { "since v0": ["a"], "v0 to v0": ["b"], "since v2": ["b", "c"] } },
  });
});

test.each(["since v9", "v0 to v9", "v1 to v0", "v0"])("the span %s is an error, and hides no name", (span) => {
  const list = { releases: ["v0", "v1"], names: { flags: { [span]: ["a"] } } };
  expect(() => releases(folderOf({ [NAMES_FILE]: JSON.stringify(list) }))).toThrow("has no release");
});

test("only an equal file becomes a link, and a write to its copy leaves the release alone", () => {
  const earlier = folderOf({ equal: "a", changed: "a" });
  const later = folderOf({ equal: "a", changed: "b" });
  linkEqualFiles(later, [earlier]);
  expect(lstatSync(join(later, "equal")).isSymbolicLink()).toBe(true);
  expect(readFileSync(join(later, "changed"), "utf8")).toBe("b");
  const copy = folderOf({});
  copyFiles(later, copy);
  expect(readFileSync(join(copy, "equal"), "utf8")).toBe("a");
  writeFileSync(join(copy, "equal"), "c");
  expect(readFileSync(join(earlier, "equal"), "utf8")).toBe("a");
});

test("no internal recording rule is promised", () => {
  expect(readFileSync(join(RELEASES_FOLDER, NAMES_FILE), "utf8")).not.toContain("stalewatch_internal_");
});
