import { readFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { systemClock } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { memoryTerminal } from "../../cli/memory-terminal.ts";
import { fileOf, folderOf } from "../../cluster/sources/files.ts";
import { addJob, addPod, type PodDraft } from "../rig.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { kubeconfigText } from "../../library/kube/temporary-files.ts";
import { runCommand, stalewatch } from "../../cli/run-command.ts";

let cluster: EmbeddedCluster;
let sidecar: Rig;
let ownerReferences: object[];
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  const { name, uid } = cluster.objects.create(resources.cronJobs, {
    metadata: { name: "export" },
    spec: { schedule: "@yearly" },
  }).metadata;
  ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  sidecar = await startSidecar(cluster);
});
afterEach(async () => {
  await sidecar.stop();
  await cluster[Symbol.asyncDispose]();
});

const time = (agoMs = 0): string => `${new Date(cluster.clock.now() - agoMs).toISOString().slice(0, 19)}Z`;
const ended = (exitCode: number, more: object = {}): object => ({ terminated: { exitCode, ...more } });
const failedWith = (state: object, more: object = {}): PodDraft => ({
  status: { phase: "Failed", containerStatuses: [{ name: "main", state }], ...more },
});
const WITH_MESSAGE = failedWith(ended(3, { message: "wrong password hunter2\u001b[2J\n" }));

async function start(name: string, pod: PodDraft = {}): Promise<void> {
  const { uid } = addJob(cluster, name, { metadata: { ownerReferences }, status: { startTime: time(), active: 1 } });
  addPod(cluster, name, uid, pod);
  await cluster.settle({ advance: 1_000 });
}

async function finish(
  name: string,
  type = "Failed",
  { reason = "BackoffLimitExceeded", agoMs = 0 } = {},
): Promise<void> {
  const conditions = [{ type, status: "True", reason, lastTransitionTime: time(agoMs) }];
  cluster.objects.patch(resources.jobs, name, { status: { active: null, failed: 1, conditions } });
  await cluster.settle({ advance: 1_000 });
}

const report = (rig = sidecar): Promise<JobsReport> => rig.json("/api/v1/jobs");
const reported = async (rig = sidecar): Promise<string[]> =>
  (await report(rig)).findings.map(({ object, state, severity }) => `${object.name} ${state} ${severity}`);
const metrics = async (): Promise<string> => (await sidecar.get("metrics", "/metrics")).body;

const page = async (): Promise<string> =>
  (await sidecar.get("status", "/?finding=default/CronJob/export/job-failed")).body;

const jobs = (...argv: string[]) => stalewatch("jobs", ...argv);

/** Returns the line below the table. Like the command of an alert, it gives an address without a scheme. */
async function summary(): Promise<string | undefined> {
  const { out } = await jobs(`--sidecar=${new URL(sidecar.urls.status ?? "").host}`);
  return out.trimEnd().split("\n").at(-1);
}

describe("a failed Job", () => {
  const proxy = { initContainerStatuses: [{ name: "a-proxy", state: ended(143) }] };
  it.each<[string, string, PodDraft]>([
    ["OOMKilled", "Container main ran out of memory (exit code 137)", failedWith(ended(137, { reason: "OOMKilled" }))],
    ["Error", "Container main exited with code 137 (killed by SIGKILL)", failedWith(ended(137))],
    [
      "Error",
      "Container main exited with code 128 (it could not start)",
      failedWith(ended(128, { reason: "StartError" })),
    ],
    [
      "Evicted",
      "The pod was evicted: low on disk",
      failedWith(ended(137), { reason: "Evicted", message: "low on disk" }),
    ],
    ["PodFailed", "The pod failed with OutOfcpu", failedWith({}, { reason: "OutOfcpu" })],
    ["Error", "Init container a-proxy exited with code 143 (stopped by SIGTERM)", failedWith(ended(127), proxy)],
    [
      "Error",
      "Container main exited with code 127 (command not found)",
      { ...failedWith(ended(127), proxy), spec: { initContainers: [{ name: "a-proxy", restartPolicy: "Always" }] } },
    ],
  ])("has the reason %s: %s", async (reason, message, pod) => {
    await start("a", pod);
    await finish("a");
    expect((await report()).findings).toMatchObject([
      { check: "job-failed", reason, message, owner: { name: "export" } },
    ]);
  });

  it("is reported while the next run is in progress, until that has succeeded", async () => {
    await start("a", WITH_MESSAGE);
    await finish("a");
    await start("b");
    expect(await reported()).toEqual(["a failed warning"]);
    expect(await report()).toMatchObject({ healthy: 1, counts: { running: 1, failed: 1, stuck: 0 } });
    expect(await metrics()).toMatch(
      /^stalewatch_failed_since_timestamp_seconds\{check="job-failed",reason="Error",.*name="a"/m,
    );
    expect(await metrics()).not.toMatch(/^stalewatch_stuck_/m);
    await finish("b", "Complete");
    expect(await report()).toMatchObject({ findings: [], healthy: 1, counts: { succeeded: 1, failed: 1 } });
    expect(await metrics()).not.toMatch(/^stalewatch_failed_/m);
  });

  it("is dated by its failure on the page, and a streak by its start", async () => {
    await start("a", WITH_MESSAGE);
    await finish("a");
    expect(await page()).toMatch(/>failed <time.*?<\/time> ago/);
    expect(await page()).not.toContain("failing for");
    await start("b", WITH_MESSAGE);
    await finish("b");
    expect(await page()).toContain(">failing for <time");
  });

  it("is replaced by a later failure, but not by an earlier run that succeeds later", async () => {
    for (const name of ["a", "b", "c"]) await start(name);
    await finish("b");
    await finish("a", "Complete");
    expect(await reported()).toEqual(["b failed warning"]);
    await finish("c");
    expect(await reported()).toEqual(["c failed warning"]);
  });

  it("is no longer reported if only the CronJob's status shows a later success", async () => {
    await start("a");
    await finish("a");
    cluster.objects.patch(resources.cronJobs, "export", { status: { lastSuccessfulTime: time() } });
    await cluster.settle();
    expect(await reported()).toEqual([]);
  });

  it("of another owner is ended by a later run, but not by one that ran at the same time, or by other work", async () => {
    const { name, uid } = cluster.objects.create(resources.configMaps, { metadata: { name: "training" } }).metadata;
    ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name, uid, controller: true }];
    for (const job of ["run-1", "run-2"]) await start(job);
    await finish("run-1");
    await finish("run-2", "Complete");
    await start("other-work");
    await finish("other-work", "Complete");
    expect(await reported()).toEqual(["run-1 failed warning"]);
    await start("run-3");
    await finish("run-3", "Complete");
    expect(await reported()).toEqual([]);
  });

  it("is info after 24 hours only if its CronJob is suspended, and ends with its deletion", async () => {
    await start("a");
    await finish("a", "Failed", { agoMs: 24 * 3_600_000 - 2_000 });
    expect(await reported()).toEqual(["a failed warning"]);
    await cluster.settle({ advance: 1_000 });
    expect(await reported()).toEqual(["a failed warning"]);
    cluster.objects.patch(resources.cronJobs, "export", { spec: { suspend: true } });
    await cluster.settle();
    expect(await reported()).toEqual(["a failed info"]);
    cluster.objects.delete(resources.jobs, "a");
    await cluster.settle();
    expect(await reported()).toEqual([]);
  });

  it("keeps the exit code of a pod that was deleted before the Job failed", async () => {
    await start("a");
    cluster.objects.patch(resources.pods, "a-x", { status: WITH_MESSAGE.status });
    cluster.objects.delete(resources.pods, "a-x", { gracePeriodSeconds: 0 });
    await finish("a");
    const [finding] = (await report()).findings;
    expect(finding?.message).toContain("code 3");
    expect(finding?.next).toMatchObject([
      { command: "kubectl -n default describe job a" },
      { text: expect.stringContaining("--keep-logs") },
    ]);
    await using later = await startSidecar(cluster);
    expect((await report(later)).findings).toMatchObject([{ reason: "BackoffLimitExceeded" }]);
  });

  it("shows its termination message only in the API and the command, unless it is turned off", async () => {
    await using without = await startSidecar(cluster, { terminationMessages: false });
    await start("a", WITH_MESSAGE);
    await finish("a");
    const url = `--sidecar=${sidecar.urls.status}`;
    const { code, out } = await jobs(url, "--exit-code");
    expect(code).toBe(10);
    expect(out).toContain("code 3: wrong password hunter2\\x1b[2J\n");
    expect(await reported(without)).toEqual(["a failed warning"]);
    expect(await metrics()).toMatch(/^stalewatch_finding_info\{.*message="Container main exited with code 3"\} 1$/m);
    const others = [
      await metrics(),
      sidecar.lines,
      await report(without),
      await jobs(url, "--output=json", "--termination-messages=false"),
    ];
    expect(JSON.stringify(others)).not.toContain("hunter2");
  });
});

/** Without an evaluation in between, so that a deletion can follow at once. */
function run(name: string, type: string, { ttl = 0, agoMs = 0 } = {}): void {
  const conditions = [{ type, status: "True", lastTransitionTime: time(agoMs) }];
  const draft = { metadata: { ownerReferences }, spec: { ttlSecondsAfterFinished: ttl } };
  const { uid } = addJob(cluster, name, draft);
  if (type === "Failed") addPod(cluster, name, uid, WITH_MESSAGE);
  cluster.objects.patch(resources.jobs, name, { status: { conditions } });
}

async function remove(name: string): Promise<void> {
  if (cluster.objects.get(resources.pods, `${name}-x`)) {
    cluster.objects.delete(resources.pods, `${name}-x`, { gracePeriodSeconds: 0 });
  }
  cluster.objects.delete(resources.jobs, name);
  await cluster.settle({ advance: 2_000 });
}

describe("a failed Job with a TTL", () => {
  const DAY_MS = 24 * 3_600_000;

  it("stays although it is gone at once, is replaced by a later failure, and ends with a success that is gone too", async () => {
    run("a", "Failed");
    await remove("a");
    expect((await report()).findings).toMatchObject([
      { message: "Container main exited with code 3", owner: { name: "export" } },
    ]);
    run("b", "Failed");
    await remove("b");
    expect(await reported()).toEqual(["b failed warning"]);
    run("c", "Complete");
    await remove("c");
    expect(await reported()).toEqual([]);
  });

  it("is marked as deleted from its removal until its end, and counts below the table", async () => {
    const mark =
      /^stalewatch_failed_job_deleted_info\{namespace="default",owner_kind="CronJob",owner_name="export",name="a"\} 1$/m;
    run("a", "Failed");
    await cluster.settle();
    expect(await metrics()).not.toMatch(mark);
    expect(await summary()).toBe("0 of 1 Job healthy, 1 failed.");

    await remove("a");
    expect(await metrics()).toMatch(mark);
    expect(await report()).toMatchObject({ findings: [{ deleted: true }], counts: { failed: 0 } });
    expect(await summary()).toBe("0 of 1 Job healthy, 1 failed (1 deleted).");

    const conditions = [{ type: "Failed", status: "True", lastTransitionTime: time() }];
    addJob(cluster, "alone", { status: { conditions } });
    await cluster.settle();
    expect(await summary()).toBe("0 of 2 Jobs healthy, 2 failed (1 deleted).");

    run("b", "Complete");
    await cluster.settle();
    expect(await metrics()).not.toMatch(mark);
  });

  it.each([
    [60, ["a failed warning"]],
    [30, []],
  ])("of 60 seconds that is deleted after %i leaves %j", async (seconds, expected) => {
    run("a", "Failed", { ttl: 60 });
    await cluster.settle({ advance: seconds * 1_000 });
    await remove("a");
    expect(await reported()).toEqual(expected);
  });

  it("stays while a finalizer delays its removal", async () => {
    run("a", "Failed");
    cluster.objects.patch(resources.jobs, "a", { metadata: { finalizers: ["example.com/archive"] } });
    await remove("a");
    expect(await reported()).toEqual(["a failed warning"]);
  });

  it("outlasts 24 hours with an owner, and ends when that is deleted", async () => {
    run("a", "Failed", { agoMs: DAY_MS - 5_000 });
    await remove("a");
    await cluster.settle({ advance: 5_000 });
    expect(await reported()).toEqual(["a failed warning"]);
    cluster.objects.delete(resources.cronJobs, "export");
    await cluster.settle();
    expect(await reported()).toEqual([]);
  });

  it("ends when its owner starts to be deleted", async () => {
    cluster.objects.patch(resources.cronJobs, "export", { metadata: { finalizers: ["example.com/cleanup"] } });
    run("a", "Failed");
    await remove("a");
    expect(await reported()).toEqual(["a failed warning"]);
    cluster.objects.delete(resources.cronJobs, "export");
    await cluster.settle();
    expect(await reported()).toEqual([]);
  });

  it("ends after 24 hours without an owner", async () => {
    ownerReferences = [];
    run("a", "Failed", { agoMs: DAY_MS - 5_000 });
    await remove("a");
    expect(await reported()).toEqual(["a failed warning"]);
    await cluster.settle({ advance: 5_000 });
    expect(await reported()).toEqual([]);
  });

  it("stays while a Job with the same name runs, until that succeeds", async () => {
    ownerReferences = [];
    run("a", "Failed");
    await remove("a");
    await start("a");
    expect(await reported()).toEqual(["a failed warning"]);
    await finish("a", "Complete");
    expect(await reported()).toEqual([]);
  });

  it.each(["before", "during"])(
    "survives a restart if it is removed %s it, without its termination message",
    async (when) => {
      const stateDir = folderOf({});
      const first = await startSidecar(cluster, { stateDir });
      run("a", "Failed");
      await (when === "before" ? remove("a") : cluster.settle());
      await first.stop();
      if (when === "during") await remove("a");
      expect(readFileSync(join(stateDir, "observed-states.json"), "utf8")).not.toContain("hunter2");
      await using second = await startSidecar(cluster, { stateDir });
      expect((await report(second)).findings).toMatchObject([
        { severity: "warning", message: "Container main exited with code 3" },
      ]);
    },
  );
});

const lookups = async (): Promise<unknown> => /^stalewatch_lookups_total.*"events".*$/m.exec(await metrics())?.[0];

describe("the events of a deleted pod", () => {
  it("explain a failed Job, also after they expire", async () => {
    addJob(cluster, "a", { status: { startTime: time() } });
    cluster.objects.create(resources.events, {
      metadata: { name: "down" },
      involvedObject: { kind: "Pod", namespace: "default", name: "a-znqk9" },
      reason: "ScaleDown",
      message: "deleting pod for node scale down",
      firstTimestamp: time(),
    });
    await finish("a");
    const expected = [{ reason: "Evicted", message: "The pod was evicted: deleting pod for node scale down" }];
    expect((await report()).findings).toMatchObject(expected);
    cluster.objects.delete(resources.events, "down");
    await cluster.settle({ advance: 180_000 });
    const before = await lookups();
    await cluster.settle({ advance: 180_000 });
    expect((await report()).findings).toMatchObject(expected);
    expect(before).toBeDefined();
    expect(await lookups()).toBe(before);
  });
});

async function forward(path: string, response: ServerResponse): Promise<void> {
  const { status, headers, body } = await cluster
    .transport()
    .exchange({ method: "GET", path, headers: {}, pool: "requests" });
  response.writeHead(status, headers);
  for await (const chunk of body) response.write(chunk);
  response.end();
}

it.each([
  [false, /^Read the failed container's log/],
  [true, /run the Job again while a sidecar with --keep-logs is watching/],
])("a failed Job whose pod is deleted (%s) has the first step %s", async (isDeleted, step) => {
  await start("a", failedWith(ended(3)));
  cluster.objects.patch(resources.jobs, "a", { spec: { backoffLimit: 0 } });
  await finish("a");
  if (isDeleted) cluster.objects.delete(resources.pods, "a-x");
  await cluster.settle({ advance: 1_000 });
  expect((await report()).findings[0]?.next[0]?.text).toMatch(step);
});

describe("stalewatch jobs", () => {
  it.each([
    ["reads no log for a pipe", [], 200, /--tail=50\n\n0 of 1/],
    [
      "reads the log on a terminal",
      ["TERMINAL"],
      200,
      /--tail=50\n\nJob default\/a\. From its log:\n {2}first\n {2}last\n/,
    ],
    ["prints the log with --logs", ["--logs"], 200, /Log of default\/a-x, container main:\n {2}first\n {2}last\n/],
    ["says so if it may not read the log", ["--logs"], 403, /^note: .* permission to get pods\/log\n[^]*job-failed/],
  ])("%s", async (_, flags, logStatus, expected) => {
    await start("a", WITH_MESSAGE);
    await finish("a");
    // The embedded API server has no logs.
    await using server = await LoopbackServer.start(({ url: path = "" }, response) => {
      if (path.includes("/pods/a-x/log?container=main"))
        return void response.writeHead(logStatus).end("first\n\u001b[2Jlast\n");
      return void forward(path, response);
    });
    const kubeconfig = fileOf(kubeconfigText({ server: server.url, cluster: { "insecure-skip-tls-verify": true } }));
    const terminal = { ...memoryTerminal(), isOutputTerminal: flags.includes("TERMINAL") };
    // The command reads the real clock, by which a yearly run is overdue. This day never comes.
    cluster.objects.patch(resources.cronJobs, "export", { spec: { schedule: "0 0 30 2 *" } });
    const argv = ["jobs", `--kubeconfig=${kubeconfig}`, "--request-timeout=2m"];
    const { out, err } = await runCommand([...argv, ...flags.filter((flag) => flag !== "TERMINAL")], terminal);
    expect(err + out).toMatch(expected);
    expect(server.requests.filter(({ path }) => path.includes("/log"))).toHaveLength(flags.length);
    expect(err).not.toContain("--sidecar");
  });

  it.each([
    [["--logs"], true],
    [[], false],
  ])("with %j and no problem to show, points to the sidecar: %s", async (flags, pointsToSidecar) => {
    await using server = await LoopbackServer.start((request, response) => void forward(request.url ?? "", response));
    const kubeconfig = fileOf(kubeconfigText({ server: server.url, cluster: { "insecure-skip-tls-verify": true } }));
    const argv = ["jobs", `--kubeconfig=${kubeconfig}`, "--request-timeout=2m", "--namespace=billing", ...flags];
    const { out, err } = await runCommand(argv, memoryTerminal());
    expect(out).toBe("No Jobs found in namespace billing.\n");
    expect(err.includes("only the sidecar remembers Jobs that were deleted")).toBe(pointsToSidecar);
  });
});

const selected = (team: string): Promise<JobsReport> => sidecar.json(`/api/v1/jobs?selector=team%3D${team}`);

it("a selector finds a failed Job that its TTL has removed", async () => {
  const metadata = { ownerReferences, labels: { team: "a" } };
  addJob(cluster, "a", { metadata, spec: { ttlSecondsAfterFinished: 0 }, status: { startTime: time() } });
  await finish("a");
  cluster.objects.delete(resources.jobs, "a");
  await cluster.settle({ advance: 1_000 });
  expect((await selected("a")).findings).toMatchObject([{ check: "job-failed" }]);
  expect((await selected("b")).findings).toEqual([]);
});

it("a Job is unknown while its finding waits for Events", async () => {
  cluster.faults.slowRequests({ match: { resource: "events" }, ms: 5_000 });
  addJob(cluster, "a", { status: { startTime: time(3_600_000) } });
  await cluster.settle({ advance: 1_000 });
  expect(await report()).toMatchObject({ findings: [], healthy: 0, counts: { unknown: 1 } });
  // The command waits for most of its timeout. Let that pass for the command alone, so the Events stay late.
  let waitedMs = 0;
  vi.spyOn(systemClock, "monotonic").mockImplementation(() => waitedMs);
  vi.spyOn(systemClock, "setTimer").mockImplementation((run, delayMs) => {
    waitedMs += delayMs;
    const immediate = setImmediate(run);
    return { cancel: () => clearImmediate(immediate) };
  });
  expect(await jobs(`--sidecar=${sidecar.urls.status}`)).toMatchObject({
    err: expect.stringContaining("Job default/a is still being evaluated") as string,
  });
  await cluster.settle({ advance: 6_000 });
  expect(await sidecar.json("/api/v1/jobs?all")).toMatchObject({
    findings: [{ object: { name: "a" } }],
    counts: { unknown: 0 },
    unread: [],
  });
});

/** Each pause of the command passes in the time of the cluster, after `meanwhile`. */
async function jobsWithExitCode(argv: readonly string[] = [], meanwhile = (): void => {}) {
  vi.spyOn(systemClock, "monotonic").mockImplementation(() => cluster.clock.monotonic());
  vi.spyOn(systemClock, "setTimer").mockImplementation((run, advance) => {
    meanwhile();
    void cluster.settle({ advance }).then(run);
    return cluster.clock.setTimer(() => {}, advance);
  });
  const from = cluster.clock.now();
  const result = await jobs("--exit-code", `--sidecar=${sidecar.urls.status}`, ...argv);
  return { ...result, hasWaited: cluster.clock.now() > from };
}

const addJobWithoutPod = (name: string) =>
  addJob(cluster, name, { metadata: { ownerReferences }, status: { startTime: time(3_600_000) } });

describe.for([
  { created: "before", afterMs: 0, unknown: 1 },
  { created: "after", afterMs: 2_000, unknown: 0 },
])("while Events are read for a Job from $created the first evaluation, --exit-code", ({ afterMs, unknown }) => {
  let uid: string;
  beforeEach(async () => {
    addPod(cluster, "first", addJob(cluster, "first", { status: { startTime: time(), active: 1 } }).uid);
    await cluster.settle({ advance: afterMs });
    cluster.faults.slowRequests({ match: { resource: "events" }, ms: 8_000 });
    ({ uid } = addJobWithoutPod("a"));
    await cluster.settle({ advance: 1_000 });
  });

  it.for([[], ["-n", "default"], ["a"], ["cronjob/export"]].map((argv) => ({ argv })))(
    "waits for the finding with $argv",
    async ({ argv }) => {
      const evaluating = [{ namespace: "default", name: "a", uid }];
      expect(await report()).toMatchObject({ findings: [], counts: { unknown }, evaluating });
      expect(await jobsWithExitCode(argv)).toMatchObject({ code: 10, hasWaited: true });
      expect((await report()).findings).toMatchObject([{ object: { name: "a" } }]);
    },
  );

  it("exits with 0 if the Job recovers, although the lookup of another has begun", async () => {
    const recover = vi.fn<() => void>().mockImplementationOnce(() => {
      addPod(cluster, "a", uid);
      cluster.objects.patch(resources.jobs, "a", { status: { active: 1 } });
      addJobWithoutPod("b");
    });
    expect(await jobsWithExitCode([], recover)).toMatchObject({ code: 0, hasWaited: true });
    expect((await report()).evaluating).toMatchObject([{ name: "b" }]);
  });

  it("exits with 1 if the lookup outlasts the timeout", async () => {
    expect(await jobsWithExitCode(["--request-timeout=8s"])).toMatchObject({
      code: 1,
      err: expect.stringContaining("Job default/a is still being evaluated") as string,
    });
  });

  it("does not wait for a Job that is not selected", async () => {
    expect(await jobsWithExitCode(["-n", "shop"])).toMatchObject({ code: 0, hasWaited: false });
    expect(await jobsWithExitCode(["first"])).toMatchObject({ hasWaited: false });
  });
});
