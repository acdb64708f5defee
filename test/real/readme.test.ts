// Runs the commands of the README as printed, in a shell, with the packed product and its default ports.
import { exec } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { codeBlocks, codeSpans, read } from "../docs/markdown.ts";
import {
  clusterTools,
  Daemon,
  describeReal,
  eventually,
  packedProduct,
  Prometheus,
  requireTool,
  reserveDefaultPorts,
  sharedCluster,
} from "./harness/index.ts";
import { createJob } from "./jobs.ts";

const blocks = codeBlocks(read("README.md"));
const printed = [
  ...blocks
    .filter(({ language }) => language === "sh")
    .flatMap(({ text }) => text.replaceAll("\\\n", "").trimEnd().split("\n")),
  ...codeSpans(read("README.md")).filter((span) => span.startsWith("stalewatch ")), // the table of tools
];

const RUN_ELSEWHERE = [
  "npm ci && npm run demo", // .ci/run
  "npm install ../stalewatch/", // installs the packed product
  "npm ci && npm run executable", // test/long/packages/release-files.test.ts
  'export PATH="$PWD/release:$PATH"',
  "npm ci && npm test", // .ci/run
  "stalewatch race", // test/real/race-trials.ts
];

/** Rejects unless the exit code is 0. */
async function shellOutput(line: string, cwd: string, env: Record<string, string>): Promise<string> {
  const { stdout } = await promisify(exec)(line, { cwd, env: { ...process.env, ...env }, maxBuffer: 2 ** 24 });
  return stdout;
}

describeReal("the commands of the README", [...clusterTools, "kubectl", "prometheus"], () => {
  const used = new Set<string>();
  const running = new AsyncDisposableStack();
  let namespace: string;
  let directory: string;
  let env: Record<string, string>;
  let prometheus: Prometheus;

  beforeAll(async () => {
    running.use(await reserveDefaultPorts());
    const access = sharedCluster();
    namespace = await access.namespace("readme-commands");
    directory = join(packedProduct().project, namespace);
    mkdirSync(directory);
    symlinkSync(requireTool("kubectl"), join(directory, "kubectl"));
    symlinkSync(packedProduct().bin, join(directory, "stalewatch"));
    writeFileSync(join(directory, "controller.mts"), blocks.find(({ file }) => file === "controller.mts")?.text ?? "");
    const PATH = [directory, dirname(process.execPath), process.env["PATH"]].join(delimiter);
    env = { PATH, KUBECONFIG: access.kubeconfig({ namespace }) };
    prometheus = running.use(await Prometheus.start({ targets: ["localhost:8443"] }));
  });
  afterAll(() => running.disposeAsync());

  function lineOf(start: string): string {
    const line = printed.find((one) => `${one} `.startsWith(`${start} `) && !used.has(one));
    if (line === undefined) throw new Error(`the README has no command "${start}"`);
    used.add(line);
    return line.replace("http://localhost:9090", prometheus.url);
  }

  function run(start: string, more: Record<string, string> = {}): Promise<string> {
    return shellOutput(lineOf(start), directory, { ...env, ...more });
  }

  function serve(start: string): Daemon {
    // The shell starts more processes, so SIGTERM must reach a whole process group.
    const args = ["-c", `trap 'trap - TERM; kill 0' TERM; ${lineOf(start)} & wait`];
    return new Daemon({ name: start.replaceAll(" ", "-"), command: "setsid", args: ["sh", ...args], directory, env });
  }

  test("the controller creates a Job, and serves metrics", async () => {
    const controller = serve("node controller.mts");
    running.defer(() => controller.kill("SIGTERM"));
    await controller.whenReady(async () => (await fetch("http://localhost:8443/metrics")).ok);
    await run("kubectl create configmap");
    await run("kubectl label configmap");
    await eventually("the Job", async () => (await shellOutput("kubectl get jobs -o name", directory, env)) !== "");
    expect(await run("curl")).toMatch(/^stale_sync_skips_total\{/m);
  });

  test.each([
    ["stalewatch jobs", /of \d+ Jobs? healthy/],
    ["stalewatch cronjobs", /LAST SUCCESS|No CronJobs/],
    ["stalewatch controllers", /^job +\w+/m],
    ["stalewatch doctor", /^ok /m],
  ])("%s prints the expected output", async (command, expected) => {
    expect(await run(command)).toMatch(expected);
  });

  test("the dump from docs/files.md has the Job", async () => {
    const [commands] = codeBlocks(read("docs/files.md"));
    expect(await shellOutput(`set -e\n${commands?.text}`, directory, env)).toMatch(/of \d+ Jobs? healthy/);
  });

  test("lag shows the caches, and run serves the page", async () => {
    const sidecar = serve("stalewatch run");
    running.defer(() => sidecar.kill("SIGTERM"));
    expect(await run("stalewatch lag", { STALEWATCH_FOR: "5s" })).toMatch(/^No stale caches found: \d+ fresh/m);
    await sidecar.whenReady(async () => (await fetch("http://localhost:8083")).ok);
    expect(await (await fetch("http://localhost:8083")).text()).toContain("shop");
  });

  test("wait says why a Job has failed", async () => {
    await createJob(sharedCluster(), namespace, "migrate", { activeDeadlineSeconds: 1 });
    await expect(run("stalewatch wait")).rejects.toMatchObject({
      code: 10,
      stdout: expect.stringContaining("DeadlineExceeded"),
    });
  });

  test("tune lists the controller", async () => {
    const line = lineOf("stalewatch tune");
    await shellOutput(line, directory, env);
    // The table names a healthy controller only if there is a remark about it.
    expect(await shellOutput(line.replace(" tune ", " tune -o json "), directory, env)).toContain('"runner"');
  });

  test("no command is left out", () => {
    const others = printed.filter((line) => !used.has(line));
    expect(others.map((line) => RUN_ELSEWHERE.find((start) => line.startsWith(start)) ?? line)).toEqual(RUN_ELSEWHERE);
  });
});
