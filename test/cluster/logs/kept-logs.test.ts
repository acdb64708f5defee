import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { runCommand } from "../../cli/run-command.ts";
import { addJob, addPod } from "../../jobs/rig.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { folderOf } from "../sources/files.ts";
import { type LogReply, type Logs, withLogs } from "./kubelet.ts";

const LINE = "FATAL: <b>marker</b> is missing";

let cluster: EmbeddedCluster;
let sidecar: Rig;
let transport: Logs;
let response: LogReply;
let stateDir: string;

async function start(keepLogs = true): Promise<void> {
  transport = withLogs(() => response, cluster.transport());
  stateDir = folderOf({});
  sidecar = await startSidecar(cluster, { cluster: { server: "embedded", transport }, keepLogs, stateDir });
}

beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  response = `starting\n${LINE}\n`;
});
afterEach(async () => {
  await sidecar.stop();
  await cluster[Symbol.asyncDispose]();
});

const now = (): string => `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
const second = (): Promise<unknown> => cluster.settle({ advance: 1_000 });

function run(name: string, metadata: object = {}): void {
  const { uid } = addJob(cluster, name, {
    spec: { ttlSecondsAfterFinished: 0 },
    status: { startTime: now(), active: 1 },
  });
  const containerStatuses = [{ name: "main", state: { running: { startedAt: now() } } }];
  addPod(cluster, name, uid, { metadata, status: { phase: "Running", containerStatuses } });
}

function crash(name: string, exitCode = 1): void {
  const containerStatuses = [{ name: "main", state: { terminated: { exitCode, finishedAt: now() } } }];
  cluster.objects.patch(resources.pods, `${name}-x`, { status: { containerStatuses } });
}

async function failAndRemove(name: string, reason = "BackoffLimitExceeded"): Promise<void> {
  cluster.objects.patch(resources.pods, `${name}-x`, { metadata: { finalizers: null } });
  if (cluster.objects.list(resources.pods).length > 0) cluster.objects.delete(resources.pods, `${name}-x`);
  const conditions = [{ type: "Failed", status: "True", reason, lastTransitionTime: now() }];
  cluster.objects.patch(resources.jobs, name, { status: { active: null, failed: 1, conditions } });
  await second();
  cluster.objects.delete(resources.jobs, name);
  await second();
}

async function jobs(isOutputTerminal: boolean, ...flags: string[]): Promise<string> {
  const argv = ["jobs", `--sidecar=${sidecar.urls.status}`, ...flags];
  const { out, err } = await runCommand(argv, { ...memoryTerminal(), isOutputTerminal });
  return err + out;
}

const findings = async (): Promise<JobsReport["findings"]> =>
  (await sidecar.json<JobsReport>("/api/v1/jobs?all&logs")).findings;

async function failed({ keepLogs = true, reason = "BackoffLimitExceeded" } = {}): Promise<void> {
  await start(keepLogs);
  run("a");
  crash("a");
  await second();
  await failAndRemove("a", reason);
}

describe("a sidecar with --keep-logs", () => {
  it("shows the line after the pod and its Job are gone, on a terminal and on request", async () => {
    await failed();
    expect(await jobs(true)).toContain(`code 1. Its log says: ${LINE}\n`);
    expect(await jobs(true)).toContain("Next: Read the end of the log, which was saved");
    expect(await jobs(true)).toContain(`From its log:\n  starting\n  ${LINE}\n`);
    expect(await jobs(true)).not.toContain("Log of");
    expect(await jobs(true, "a")).toContain("Log of default/a-x, container main:\n  starting\n");
    expect(await jobs(false, "--logs")).toContain(`\n  starting\n  ${LINE}\n`);
    expect(await jobs(false, "--logs", "-o=json")).toContain("marker");
    for (const text of [
      await jobs(false),
      await jobs(true, "--no-logs"),
      await jobs(true, "-o=json"),
      await jobs(true, "-o=yaml"),
    ]) {
      expect(text).toContain("exited with code 1");
      expect(text).not.toContain("marker");
    }
  });

  it.each([true, false])("tells a script whether the log was kept: %s", async (keepLogs) => {
    await failed({ keepLogs });
    expect((await jobs(false)).includes("was saved before its pod was deleted")).toBe(keepLogs);
  });

  it("shows it as text on the page, and nowhere else", async () => {
    await failed();
    const page = (await sidecar.get("status", "/?finding=default/Job/a/job-failed")).body;
    expect(page).toContain("FATAL: &#60;b&#62;marker");
    expect(page).toContain("<span>starting</span><span>FATAL");
    expect(page).not.toContain("<b>marker");
    expect((await sidecar.get("status", "/")).body).toContain('<pre class="log"><span>starting</span><span>FATAL');
    const others = [
      (await sidecar.get("metrics", "/metrics")).body,
      (await sidecar.get("status", "/api/v1/jobs")).body,
    ];
    await sidecar.stop();
    const files = readdirSync(stateDir).map((name) => readFileSync(join(stateDir, name), "utf8"));
    for (const text of [...others, files.join(""), JSON.stringify(sidecar.lines)]) {
      expect(text).toMatch(/job-failed|BackoffLimitExceeded|Watching cluster/);
      expect(text).not.toContain("marker");
    }
  });

  it("keeps the excerpt and the last lines within one limit", async () => {
    response = Array.from("abcdefghijklmnopqrst", (letter) => `${`${letter} `.repeat(200)}.\n`).join("");
    await failed();
    const { excerpt = [], lines = [] } = (await findings())[0]?.log ?? {};
    expect([excerpt.length, lines.length]).toEqual([5, 6]);
    expect([...excerpt, ...lines].join("").length).toBeLessThanOrEqual(4_096);
  });

  it("is the only one that reads logs", async () => {
    await failed({ keepLogs: false });
    expect(transport.paths).toEqual([]);
    expect(await jobs(false, "--logs")).toMatch(/^note: the sidecar is not keeping logs/);
  });

  it("saves the last line of a container that a deadline stops, and does not call it the cause", async () => {
    await start();
    run("a", { finalizers: ["batch.kubernetes.io/job-tracking"] });
    await second();
    expect(transport.paths).toEqual([]);
    cluster.objects.delete(resources.pods, "a-x");
    await second();
    await failAndRemove("a", "DeadlineExceeded");
    expect(await jobs(true)).toContain(`deadline. Its log ends with: ${LINE}`);
  });

  it.each([
    ["BackoffLimitExceeded", true],
    ["DeadlineExceeded", false],
  ])("after %s, calls the error of an earlier attempt the cause: %s", async (reason, isCause) => {
    await failed({ reason });
    expect((await findings())[0]?.log?.line).toEqual({ text: LINE, isCause });
  });

  it("says that it has not kept the log of a container that runs", async () => {
    await start();
    const { uid } = addJob(cluster, "a", { status: { startTime: now(), active: 1 } });
    const initContainerStatuses = [{ name: "init", state: { running: { startedAt: now() } } }];
    addPod(cluster, "a", uid, { spec: { nodeName: "worker" }, status: { phase: "Pending", initContainerStatuses } });
    await second();
    expect(await jobs(false, "--all", "--logs")).toContain(
      "note: no log for Job default/a: the sidecar did not keep it",
    );
  });

  it.each([
    [404, "it was deleted before Stalewatch could save it"],
    [403, "reading it requires permission to get pods/log"],
  ])("names status %d", async (status, why) => {
    response = status;
    await failed();
    expect(await jobs(true)).toContain(`note: no log for Job default/a: ${why}\n`);
  });

  it.each([
    [1, LINE],
    [2, undefined],
  ])("after a lost race for exit code %d, has this line of an earlier run with code 1: %s", async (exitCode, text) => {
    await start();
    run("a");
    crash("a");
    await second();
    response = 404;
    crash("a", exitCode);
    await second();
    await failAndRemove("a");
    expect(transport.paths).toHaveLength(2);
    expect((await findings())[0]?.log?.line?.text).toBe(text);
  });

  it("limits its requests and each log if many Jobs fail at once", async () => {
    await start();
    response = `${"x".repeat(900)}\n`.repeat(30) + LINE;
    for (let index = 0; index < 200; index++) run(`j${index}`);
    for (let index = 0; index < 200; index++) crash(`j${index}`);
    await cluster.settle({ advance: 10_000 });
    expect(transport.paths.length).toBeGreaterThanOrEqual(60);
    expect(transport.paths.length).toBeLessThanOrEqual(80);
    await cluster.settle({ advance: 65_000 });
    expect(transport.paths).toHaveLength(200);
    await failAndRemove("j0");
    const { lines = [] } = (await findings()).find(({ object }) => object.name === "j0")?.log ?? {};
    expect([lines.length, lines.at(-1)]).toEqual([5, LINE]);
  });
});
