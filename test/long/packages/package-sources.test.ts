import { existsSync, globSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { codeBlocks, read } from "../../docs/markdown.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  packedProduct,
  RealCluster,
  requireTool,
  reserveDefaultPorts,
} from "../../real/harness/index.ts";
import { FAILED_JOB_ROW, namespaceWithFailedJob } from "./installation/failed-job.ts";
import { Machine, type Shell } from "./installation/machine.ts";
import { loadEntryPoints, loads, runController } from "./installation/programs.ts";

const machine = new Machine();
afterAll(() => machine[Symbol.dispose]());

describe.each([
  ["a tarball", () => Promise.resolve(packedProduct().tarball)],
  ["a Git URL", () => machine.gitUrl()],
])("the package, installed in a project from %s", (_, source) => {
  let shell: Shell;

  beforeAll(async () => {
    const project = machine.project();
    await project.output("npm", "install", await source());
    shell = project.withPath(join(project.folder, "node_modules/.bin"));
  });

  test.each(["stalewatch", "kubectl-stalewatch"])("runs the demo as %s", async (command) => {
    const result = await shell.run(command, "demo", "--for", "1s");
    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining("TerraformRun"), stderr: "" });
  });

  test("runs a controller", async () => {
    expect(await runController(shell)).toContain("default/one\n");
  });

  test("loads every entry point", async () => {
    expect(await loadEntryPoints(shell)).toEqual(loads.map(() => "loaded"));
  });
});

describeReal("other ways to install", [...clusterTools, "kubectl"], () => {
  let url: string;
  let cluster: RealCluster;
  let kubeconfig: string;

  beforeAll(async () => {
    url = await machine.gitUrl();
    cluster = await RealCluster.start();
    kubeconfig = cluster.kubeconfig({ namespace: await namespaceWithFailedJob(cluster) });
  });
  afterAll(() => cluster.stop());

  test.each([
    ["a tarball", () => `file:${packedProduct().tarball}`],
    ["a Git URL", () => url],
  ])("npx runs jobs and the demo from %s", async (_, source) => {
    const shell = machine.shell().with({ npm_config_cache: machine.emptyFolder(), KUBECONFIG: kubeconfig });
    expect(await shell.output("npx", "--yes", source(), "jobs", "--all")).toMatch(FAILED_JOB_ROW);
    expect(await shell.output("npx", "--yes", source(), "demo", "--for", "1s")).toContain("TerraformRun");
  });

  test.each([
    ["a tarball", () => packedProduct().tarball],
    ["a Git URL", () => url],
  ])("the README's controller works with the package from %s", async (_, source) => {
    await using _ports = await reserveDefaultPorts();
    const env = { KUBECONFIG: cluster.kubeconfig({ namespace: await cluster.namespace("readme") }) };
    const shell = machine
      .project()
      .with(env)
      .withPath(dirname(requireTool("kubectl")));
    const blocks = codeBlocks(read("README.md"));
    const blockWith = (words: string) => blocks.find(({ text }) => text.includes(words))?.text ?? "";
    writeFileSync(join(shell.folder, "controller.mts"), blockWith("new Manager"));
    await shell.output("npm", "install", source());
    const command = { command: process.execPath, args: ["controller.mts"] };
    await using controller = new Daemon({ name: "controller", ...command, directory: shell.folder, env });
    await controller.whenReady(async () => (await fetch("http://localhost:8443/metrics")).ok);
    expect(await shell.output("sh", "-ec", blockWith("kubectl create configmap"))).toContain("store_resource_version");
    await expect.poll(() => shell.output("kubectl", "get", "jobs", "-o=name"), { timeout: 60_000 }).toMatch(/hello-/);
  });

  test("npm pack URL creates a tarball for a global installation", async () => {
    const prefix = machine.emptyFolder();
    const shell = machine.shell().withPath(join(prefix, "bin"));
    const tarball = (await shell.output("npm", "pack", "--silent", url)).trim();
    await shell.output("npm", "install", "-g", "--prefix", prefix, `./${tarball}`);
    expect(await shell.output("stalewatch", "demo", "--for", "1s")).toContain("TerraformRun");
    expect(await shell.output("kubectl-stalewatch", "version")).toMatch(/commit [0-9a-f]{40}/);
  });

  test("a global installation from Git fails and names npm pack", async () => {
    const prefix = machine.emptyFolder();
    const result = await machine.shell().run("npm", "install", "-g", "--prefix", prefix, url);
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining("npm pack URL") });
    expect(globSync("bin/*", { cwd: prefix })).toEqual([]);
  });

  test("the commands explain an installation from Git with --ignore-scripts", async () => {
    const shell = machine.project();
    await shell.output("npm", "install", "--ignore-scripts", url);
    const result = await shell.run("node_modules/.bin/stalewatch", "version");
    expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining("without --ignore-scripts") });
  });

  test("a clone runs the commands without a build", async () => {
    const shell = machine.shell();
    await shell.output("git", "clone", url.replace("git+", ""), ".");
    await shell.output("npm", "ci");
    const npx = shell.with({ npm_config_cache: machine.emptyFolder() });
    expect(await npx.output("npx", "stalewatch", "version")).toContain("Node 26.");
    expect(await shell.output("node", "bin/stalewatch.js", "version")).toContain("Node 26.");
    expect(existsSync(join(shell.folder, "dist"))).toBe(false);
  });
});
