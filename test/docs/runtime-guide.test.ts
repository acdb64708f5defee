import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { resources } from "stalewatch";
import { EmbeddedCluster, simulateJobs } from "stalewatch/testing";
import { guideSteps } from "./guide.ts";
import { codeBlocks, read, root } from "./markdown.ts";

const SOURCE = "--conditions=stalewatch-source";
const steps = guideSteps();
const tested = steps.filter(({ command }) => command === "node --test");
const folders: string[] = [];

afterAll(() => Promise.all(folders.map((folder) => rm(folder, { recursive: true }))));

/** Creates a folder with these files and with stalewatch installed. */
async function folderWith(files: ReadonlyMap<string, string>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "stalewatch-guide-"));
  folders.push(folder);
  await mkdir(join(folder, "node_modules"));
  await symlink(root, join(folder, "node_modules/stalewatch"));
  await writeFile(join(folder, "package.json"), '{ "type": "module" }');
  for (const [name, text] of files) await writeFile(join(folder, name), text);
  return folder;
}

async function runTests(files: ReadonlyMap<string, string>): Promise<{ code: number; output: string }> {
  const cwd = await folderWith(files);
  return new Promise((resolve) => {
    execFile(process.execPath, [SOURCE, "--test", "--test-reporter=tap"], { cwd }, (error, stdout, stderr) =>
      resolve({ code: error ? Number(error.code) : 0, output: stdout + stderr }),
    );
  });
}

/** Lets reconciles start although a cache is stale. */
function withoutConsistency(files: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const text = files.get("start.ts") ?? "";
  const gate = "StaleControllerConsistencyBackup=false";
  const changed = text.replace("jobs });", `jobs, featureGates: "${gate}" });`);
  expect(changed).not.toBe(text);
  return new Map([...files, ["start.ts", changed]]);
}

test("the guide runs its tests three times and the program once", () => {
  expect(steps.map(({ command }) => command)).toEqual(["node --test", "node main.ts", "node --test", "node --test"]);
});

test.each(tested.map((step, nth) => ({ nth: nth + 1, ...step })))("test run $nth succeeds", async ({ files }) => {
  const { code, output } = await runTests(files);
  expect(output).toMatch(/^# tests [1-9]/m);
  expect(output).toMatch(/^# fail 0$/m);
  expect(code).toBe(0);
});

test("the test with a stale cache fails if the feature gate is off", async () => {
  const { output } = await runTests(withoutConsistency(tested[0]?.files ?? new Map()));
  expect(output).toMatch(/^not ok .* creates one Job although the cache is stale$/m);
  expect(output).toMatch(/^# fail 1$/m);
});

test("LagGuard protects a deleted object even then, and the previous controller does not", async () => {
  const files = tested[2]?.files ?? new Map<string, string>();
  expect((await runTests(withoutConsistency(files))).output).toMatch(/^# fail 0$/m);
  const controller = tested[1]?.files.get("controller.ts") ?? "";
  const { output } = await runTests(new Map([...files, ["controller.ts", controller]]));
  expect(output).toContain("error: 'deleted too early'");
});

test("the controllers of the how-tos run", async () => {
  const named = codeBlocks(read("docs/how-to.md")).filter(({ file }) => file !== "");
  const files = new Map(named.map(({ file, text }) => [file, text]));
  for (const name of ["backup.ts", "start.ts"]) files.set(name, read(`examples/backup/${name}`));
  const check = `import { test } from "node:test";
    import { start } from "./start.ts";
    import { audit } from "./triggers.ts";
    import assert from "node:assert/strict";
    import { resources } from "stalewatch";
    import { site, sites } from "./conditions.ts";
    import { tls } from "./optional.ts";
    import { backups } from "./backup.ts";
    import { cleanup, removed } from "./finalizer.ts";
    import { poller } from "./intervals.ts";
    test("starts", (t) => start(t, audit));
    test("requeues", (t) => start(t, poller));
    test("cleans up before an object goes", async (t) => {
      const cluster = await start(t, cleanup);
      cluster.objects.create(backups, { metadata: { name: "a" }, spec: { image: "busybox" } });
      await cluster.settle({ advance: 1_000 });
      cluster.objects.delete(backups, "default/a");
      await cluster.settle({ advance: 1_000 });
      assert.deepEqual([removed, cluster.objects.list(backups)], [["a"], []]);
    });
    test("sets a condition", async (t) => {
      const cluster = await start(t, site);
      cluster.register({ ...sites, subresources: ["status"] });
      cluster.objects.create(sites, { metadata: { name: "a" }, spec: {} });
      await cluster.settle({ advance: 30_000 });
      assert.equal(cluster.objects.get(sites, "default/a").status.conditions[0].reason, "NoHost");
    });
    test("reconciles without the CRD", async (t) => {
      const cluster = await start(t, tls);
      cluster.objects.create(backups, { metadata: { name: "a" }, spec: { image: "busybox" } });
      await cluster.settle({ advance: 1_000 });
      assert.deepEqual(cluster.objects.list(resources.events).map(({ message }) => message), ["0 certificates"]);
    });`;
  const { output } = await runTests(files.set("triggers.test.ts", check));
  expect(output).toMatch(/^# pass 5$/m);
});

test("the program runs on a cluster and stops on SIGTERM", async () => {
  const files = steps.at(-1)?.files ?? new Map<string, string>();
  // Other processes may use the default ports.
  const ports = 'metricsBindAddress: "0", healthProbeBindAddress: "0"';
  const main = files.get("main.ts")?.replace("new Manager({", `new Manager({ ${ports},`) ?? "";
  expect(main).toContain(ports);
  const folder = await folderWith(new Map([...files, ["main.ts", main]]));
  await using cluster = await EmbeddedCluster.start({ http: true });
  const backups = { group: "example.com", version: "v1", kind: "Backup", resource: "backups" };
  cluster.register({ ...backups, subresources: ["status"] });
  const stopJobs = simulateJobs(cluster);
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, cluster.kubeconfig());
  const started = new Promise((resolve) => cluster.objects.onChange(resources.jobs, resolve));
  cluster.objects.create(backups, { metadata: { name: "photos" }, spec: { image: "registry.example/backup:v1" } });

  const env = { ...process.env, KUBECONFIG: kubeconfig };
  const program = spawn(process.execPath, [SOURCE, "main.ts"], {
    cwd: folder,
    env,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  program.stderr.on("data", (text) => (log += String(text)));
  const exited = once(program, "exit");
  await Promise.race([started, exited]);
  expect(program.exitCode, `the program is still running: ${log}`).toBeNull();
  expect(cluster.objects.list(resources.jobs)).toHaveLength(1);
  program.kill("SIGTERM");
  expect(await exited).toEqual([0, null]);
  const lease = cluster.objects.get(resources.leases, "default/backup-controller");
  expect(lease?.spec.holderIdentity, "the lease is released").toBe("");
  stopJobs();
});
