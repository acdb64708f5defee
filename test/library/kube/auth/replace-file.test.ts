import { chmodSync, linkSync, readdirSync, readFileSync, statSync } from "node:fs";
import { expect, it } from "vitest";
import { replaceFile } from "../../../../src/library/kube/auth/replace-file.ts";
import { TemporaryFiles } from "../temporary-files.ts";

it.each(["short", "a text that is longer"])("overwrites a file that cannot be replaced with %j", async (text) => {
  using files = new TemporaryFiles();
  // Unlike the mode of a folder, this also stops root from creating the temporary file.
  const name = "x".repeat(240);
  const file = files.write(name, "the old text");
  const { ino } = statSync(file);
  await replaceFile(file, Buffer.from(text));
  expect([readFileSync(file, "utf8"), statSync(file).ino]).toEqual([text, ino]);
  expect(readdirSync(files.directory)).toEqual([name]);
});

it("keeps hard links together", async () => {
  using files = new TemporaryFiles();
  const file = files.write("config", "old");
  linkSync(file, `${file}2`);
  await replaceFile(file, Buffer.from("new"));
  expect(readFileSync(`${file}2`, "utf8")).toBe("new");
});

it("leaves a read-only file read-only", async () => {
  using files = new TemporaryFiles();
  const file = files.write("config", "old");
  chmodSync(file, 0o400);
  await replaceFile(file, Buffer.from("new"));
  expect([readFileSync(file, "utf8"), statSync(file).mode & 0o777]).toEqual(["new", 0o400]);
});
