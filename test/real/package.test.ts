import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { InstalledPackage, root, run } from "./installed-package.ts";
import { expectTraces, openTelemetry } from "./traced-application.ts";

const { dependencies } = manifest;

/** Tests the package as users install it, without development dependencies. */
describe("the npm package", () => {
  let installed: InstalledPackage;
  let folder: string;

  beforeAll(async () => {
    installed = await InstalledPackage.copy();
    ({ folder } = installed);
  });
  afterAll(() => installed?.[Symbol.asyncDispose]());

  test("prints its version", async () => {
    const { version } = JSON.parse(await readFile(join(root, "package.json"), "utf8")) as { version: string };
    const { stdout } = await run("npx", ["--no-install", "stalewatch", "version"], folder);
    expect(stdout).toMatch(/^stalewatch (\S+), Node [\d.]+, commit [0-9a-f]{40}\n$/);
    expect(stdout).toContain(` ${version},`);
  });

  test("has no source that a copy of the repository would ignore", async () => {
    expect((await run("git", ["ls-files", "--cached", "--ignored", "--exclude-standard"], root)).stdout).toBe("");
  });

  test("installs fewer than 200 packages and 150 MB", async () => {
    const packages = (await run("npm", ["ls", "--all", "--parseable"], folder)).stdout.trim().split("\n").slice(1);
    const megabytes = Number.parseInt((await run("du", ["-sm", "node_modules"], folder)).stdout);
    console.log(`npm install stalewatch: ${packages.length} packages, ${megabytes} MB`);
    expect(packages.length).toBeLessThan(200);
    expect(megabytes).toBeLessThan(150);
  });

  // Adds to the shared folder, so it follows the test of the size.
  test("traces each reconcile in an application with the newest OpenTelemetry API and its own SDK", async () => {
    await installed.install(
      ...openTelemetry(dependencies["@opentelemetry/api"], dependencies["@opentelemetry/sdk-node"]),
    );
    await expectTraces(installed, "own SDK");
  });

  test("loads only the command line to print its version, so that it starts quickly", async () => {
    const script = `
      import { registerHooks } from "node:module";
      const loaded = [];
      registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
      process.on("exit", () => console.error(loaded.join("\\n")));`;
    await installed.write("loaded.mjs", script);
    const bin = join(folder, "node_modules/stalewatch/bin/stalewatch.js");
    const { stderr } = await run(process.execPath, ["--import", "./loaded.mjs", bin, "version"], folder);
    const packages = [...stderr.matchAll(/\/node_modules\/([^/]+)\//g)].map(([, name]) => name);
    expect(new Set(packages)).toEqual(new Set(["stalewatch"]));
    expect(packages.length).toBeLessThan(10);
  });

  test.each(["program.mts", "program.cts"])("type-checks a user's %s", async (file) => {
    const program = `
      import { Controller, resources } from "stalewatch";
      import { InformerController, type InformerSource, type ApplicationRegistry } from "stalewatch/client-node";
      declare const jobs: InformerSource, registry: ApplicationRegistry;
      new Controller("x", { for: resources.jobs, reconcile() {} });
      new InformerController("y", { for: jobs, reconcile() {}, registry });`;
    await installed.write(file, program);
    const types = ["--typeRoots", join(root, "node_modules/@types"), "--types", "node"];
    const options = ["--noEmit", "--strict", "--module", "nodenext", "--lib", "es2024,esnext.disposable", ...types];
    const { stdout } = await run(join(root, "node_modules/.bin/tsc"), [...options, file], folder);
    expect(stdout).toBe("");
  });

  test("has no problems according to publint", async () => {
    const { stdout } = await run(join(root, "node_modules/.bin/publint"), ["--strict", installed.tarball], folder);
    expect(stdout).toContain("All good");
  });
});
