import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { suitesIn } from "../real/harness/projects.ts";
import { codeSpans, read, root } from "./markdown.ts";

const table = /^\| after a change to \|.*?\n\n/ms.exec(read("CONTRIBUTING.md"))?.[0] ?? "";

function namesIn(column: number): string[] {
  const names = table.split("\n").flatMap((row) => codeSpans(row.split("|")[column] ?? ""));
  return [...new Set(names)].toSorted();
}

test("the table in CONTRIBUTING.md names every long suite, and no other", () => {
  expect(namesIn(2)).toEqual(suitesIn("long"));
});

test("each folder in that table exists", () => {
  expect(namesIn(1).filter((folder) => !existsSync(join(root, folder)))).toEqual([]);
});
