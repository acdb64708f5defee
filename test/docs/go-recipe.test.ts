import { execFileSync } from "node:child_process";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { codeBlocks, read } from "./markdown.ts";

const PEER = "tools/real-components/cmd/resync-peer";

test("the Go program of the real tests contains the recipe, and every Go line of the docs", () => {
  expect(read(`${PEER}/cacheversions/cacheversions.go`)).toBe(read("examples/cacheversions.go"));
  const [option, factory, clientMetrics] = codeBlocks(read("docs/targets.md")).filter(
    ({ language }) => language === "go",
  );
  const [call] = /cacheversions\.NewInformer\("orders", scheme/.exec(option?.text ?? "") ?? [];
  expect(read(`${PEER}/main.go`)).toContain(call);
  expect(read(`${PEER}/main.go`)).toContain(clientMetrics?.text.trim());
  const lines = factory?.text.split("\n").map((line) => line.trim());
  expect(
    read(`${PEER}/factory.go`)
      .split("\n")
      .map((line) => line.trim()),
  ).toEqual(expect.arrayContaining(lines!));
});

test("fleet-operator contains every Go line of the guide to the package", () => {
  const folder = "tools/real-components/cmd/fleet-operator";
  const source = `${read(`${folder}/main.go`)}${read(`${folder}/tracing.go`)}`;
  const blocks = codeBlocks(read("docs/go.md")).filter(({ language }) => language === "go");
  const lines = blocks.flatMap(({ text }) => text.split("\n").map((line) => line.trim()));
  expect(blocks).toHaveLength(3);
  expect(lines.filter((line) => !source.includes(line))).toEqual([]);
});

test("the guide names the two versions of controller-runtime that are tested", () => {
  const [oldest, newest] = ["go/stalewatch", "tools/real-components"].map(
    (module) => /controller-runtime v(\d+\.\d+)/.exec(read(`${module}/go.mod`))?.[1],
  );
  expect(read("docs/go.md")).toContain(`tested with controller-runtime ${oldest} and ${newest}.`);
});

test("the guide's commands copy the module, with its license and its version, under the project's own import path", () => {
  const parent = mkdtempSync(join(tmpdir(), "stalewatch-go-copy-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const project = join(parent, "operator");
  mkdirSync(project);
  symlinkSync(resolve("."), join(parent, "stalewatch"));
  const commands = codeBlocks(read("docs/go.md")).find(({ text }) => text.startsWith("mkdir"))?.text ?? "";
  execFileSync("sh", ["-ec", `go() { echo example.test/operator; }\n${commands}`], { cwd: project });

  const copy = join(project, "internal/stalewatch");
  const sources = globSync("**/*.go", { cwd: "go/stalewatch" }).filter((file) => !/_test\.go$|testkit/.test(file));
  const copied = globSync("**/*", { cwd: copy }).filter((file) => statSync(join(copy, file)).isFile());
  expect(copied.toSorted()).toEqual([...sources, "LICENSE"].toSorted());
  for (const file of sources) {
    const original = read(`go/stalewatch/${file}`);
    expect(original).toMatch(/^\/\/ SPDX-License-Identifier: Apache-2.0\n/);
    const expected = original.replaceAll("stalewatch.dev/go/", "example.test/operator/internal/");
    expect(readFileSync(join(copy, file), "utf8")).toBe(expected);
  }
  expect(read("go/stalewatch/LICENSE")).toBe(read("LICENSE"));
  const { version } = JSON.parse(read("package.json"));
  expect(read("go/stalewatch/internal/telemetry/release.go")).toContain(`const Version = "${version}"`);
});
