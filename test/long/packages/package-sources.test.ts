import { chmodSync, existsSync, globSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusterTools, describeReal, packedProduct, RealCluster } from "../../real/harness/index.ts";
import { FAILED_JOB_ROW, namespaceWithFailedJob } from "./installation/failed-job.ts";
import { Machine, NODE_20, pin, type Shell } from "./installation/machine.ts";
import { loadEntryPoints, loads } from "./installation/programs.ts";

const machine = new Machine();
let node20: string;

beforeAll(async () => {
  node20 = await machine.installNode(NODE_20);
});
afterAll(() => machine[Symbol.dispose]());

/** test/long/packages/node-versions.test.ts covers the installation in a project. */
describeReal("other ways to install with Node 20", clusterTools, () => {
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
    const shell = machine
      .shell()
      .withPath(node20)
      .with({ npm_config_cache: machine.emptyFolder(), KUBECONFIG: kubeconfig });
    expect(await shell.output("npx", "--yes", source(), "jobs", "--all")).toMatch(FAILED_JOB_ROW);
    expect(await shell.output("npx", "--yes", source(), "demo", "--for", "1s")).toContain("TerraformRun");
  });

  test("npm pack URL creates a tarball for a global installation", async () => {
    const prefix = machine.emptyFolder();
    const shell = machine.shell().withPath(node20).withPath(join(prefix, "bin"));
    const tarball = (await shell.output("npm", "pack", "--silent", url)).trim();
    await shell.output("npm", "install", "-g", "--prefix", prefix, `./${tarball}`);
    expect(await shell.output("stalewatch", "demo", "--for", "1s")).toContain("TerraformRun");
    expect(await shell.output("kubectl-stalewatch", "version")).toMatch(/commit [0-9a-f]{40}/);
  });

  test("a global installation from Git fails and names npm pack", async () => {
    const prefix = machine.emptyFolder();
    const result = await machine.shell().withPath(node20).run("npm", "install", "-g", "--prefix", prefix, url);
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining("npm pack URL") });
    expect(globSync("bin/*", { cwd: prefix })).toEqual([]);
  });

  test("the commands explain an installation from Git with --ignore-scripts", async () => {
    const shell = machine.project().withPath(node20);
    await shell.output("npm", "install", "--ignore-scripts", url);
    const result = await shell.run("node_modules/.bin/stalewatch", "version");
    expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining("without --ignore-scripts") });
  });

  test("a clone runs the commands without a build or a download", async () => {
    const cache = machine.emptyFolder();
    const shell = machine.shell().withPath(node20).with({ XDG_CACHE_HOME: cache });
    await shell.output("git", "clone", url.replace("git+", ""), ".");
    await shell.output("npm", "ci");
    const npx = shell.with({ npm_config_cache: machine.emptyFolder() });
    expect(await npx.output("npx", "stalewatch", "version")).toContain(`Node ${pin.version},`);
    expect(await shell.output("node", "bin/stalewatch.js", "version")).toContain(`Node ${pin.version},`);
    expect(existsSync(join(shell.folder, "dist"))).toBe(false);
    expect(existsSync(join(cache, "stalewatch"))).toBe(false);
  });
});

describe("the cache of the pinned Node", () => {
  const PROGRAM = `${pin.name}-${pin.version}`;
  let shell: Shell;

  beforeAll(() => {
    shell = machine.shell().withPath(join(packedProduct().project, "node_modules/.bin")).withPath(node20);
  });

  test("concurrent starts replace a damaged program and remove an abandoned download", async () => {
    const cache = machine.emptyFolder();
    const folder = join(cache, "stalewatch/node");
    mkdirSync(join(folder, "download-killed"), { recursive: true, mode: 0o700 });
    utimesSync(join(folder, "download-killed"), 0, 0);
    writeFileSync(join(folder, PROGRAM), "", { mode: 0o755 });
    const start = (): Promise<string> => shell.with({ XDG_CACHE_HOME: cache }).output("stalewatch", "version");
    for (const version of await Promise.all([start(), start()])) expect(version).toContain(`Node ${pin.version},`);
    expect(readdirSync(folder)).toEqual([PROGRAM]);
  });

  test("uses the temporary folder if it cannot create its cache", async () => {
    const temporary = machine.emptyFolder();
    const homeless = shell.with({ XDG_CACHE_HOME: "/dev/null", npm_config_cache: "/dev/null", TMPDIR: temporary });
    expect(await homeless.output("stalewatch", "version")).toContain(`Node ${pin.version},`);
    const folder = join(temporary, `stalewatch-node-${process.getuid?.()}`);
    expect(readdirSync(folder)).toEqual([PROGRAM]);

    // Another user could have replaced the program.
    chmodSync(folder, 0o777);
    const refused = await homeless.run("stalewatch", "version");
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("belongs only to this user") });
  });
});

test.each([
  { node: "18.19.0", commands: pin.version, library: "UNSUPPORTED_NODE" },
  { node: "20.0.0", commands: pin.version, library: "UNSUPPORTED_NODE" },
  { node: "22.19.0", commands: "22.19.0", library: "loaded" },
  { node: "25.0.0", commands: pin.version, library: "loaded" },
])("with Node $node, the commands use $commands and the library reports $library", async (expected) => {
  const { project, bin } = packedProduct();
  const shell = machine.shell(project).withPath(await machine.installNode(expected.node));
  expect(await shell.output("node", bin, "version")).toContain(`Node ${expected.commands},`);
  const results = (await loadEntryPoints(shell)).map((result) => result.split(" ")[0]);
  expect(results).toEqual(loads.map(() => expected.library));
});
