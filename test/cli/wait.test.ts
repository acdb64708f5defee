import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import { waitAround, type WrappedCommand } from "../../src/cli/wait/command/around.ts";
import type { Child } from "../../src/cli/wait/command/child.ts";
import { scopeOf } from "../../src/cli/wait/command/programs.ts";
import type { WaitRequest } from "../../src/cli/wait/observer.ts";
import { waitForJobs } from "../../src/cli/wait/wait.ts";
import { resolveEnv, seededRandom, type Transport } from "../../src/runtime/base/index.ts";
import { resources } from "../../src/runtime/kube/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../src/testing/index.ts";
import { addJob, addPod } from "../monitor/jobs/rig.ts";
import { withLogs } from "../monitor/logs/kubelet.ts";
import { folderOf } from "../monitor/sources/files.ts";
import { memoryTerminal } from "./memory-terminal.ts";

const SECOND = 1_000;
const MINUTE = 60_000;

let cluster: EmbeddedCluster;

function now(): string {
  return new Date(cluster.clock.now()).toISOString().replace(/\.\d+Z$/, "Z");
}

function finish(name: string, type: "Complete" | "Failed"): void {
  const reason = type === "Failed" ? "BackoffLimitExceeded" : "CompletionsReached";
  const conditions = [{ type, status: "True", reason, lastTransitionTime: now() }];
  cluster.objects.patch(resources.jobs, `default/${name}`, { status: { conditions } });
}

function remove(name: string): void {
  cluster.objects.delete(resources.jobs, `default/${name}`);
}

/** A Job whose only container has this state. */
function jobWith(name: string, state: object, { phase = "Pending", spec = {}, metadata = {} } = {}): void {
  const { uid } = addJob(cluster, name, { metadata, spec, status: { startTime: now(), active: 1 } });
  const containerStatuses = [{ name: "main", image: "registry.example/a:1", state }];
  addPod(cluster, name, uid, { spec: { nodeName: "worker" }, status: { phase, startTime: now(), containerStatuses } });
}

function runningJob(name: string, more: { spec?: object; metadata?: object } = {}): void {
  jobWith(name, { running: { startedAt: now() } }, { phase: "Running", ...more });
}

function failPod(job: string): void {
  const containerStatuses = [
    { name: "main", state: { terminated: { exitCode: 3, reason: "Error", finishedAt: now() } } },
  ];
  cluster.objects.patch(resources.pods, `default/${job}-x`, { status: { phase: "Failed", containerStatuses } });
}

function rejectedJob(name: string, message: string): void {
  const { uid } = addJob(cluster, name, { status: { startTime: now() } });
  cluster.objects.create(resources.events, {
    metadata: { name: `${name}.1` },
    involvedObject: { kind: "Job", namespace: "default", name, uid },
    type: "Warning",
    reason: "FailedCreate",
    message: `Error creating: pods "${name}-x" is forbidden: ${message}`,
    firstTimestamp: now(),
    lastTimestamp: now(),
  });
}

const pull = (message: string) => () => jobWith("a", { waiting: { reason: "ErrImagePull", message } });
const notCreated = (error: string) => () =>
  jobWith("a", { waiting: { reason: "CreateContainerError", message: `container create failed: ${error}` } });
const quota = (used: number) => () =>
  rejectedJob("a", `exceeded quota: small, requested: cpu=2, used: cpu=${used}, limited: cpu=${used + 1}`);

async function restart(wait: { after(ms: number): Promise<unknown> }, meanwhile: () => void): Promise<void> {
  cluster.faults.unreachable(true);
  expect(await wait.after(MINUTE)).toBe("waiting");
  meanwhile();
  addJob(cluster, "other");
  cluster.compact();
  cluster.faults.unreachable(false);
}

/** Forbids each resource outside of the namespace. */
function inNamespace(): Transport {
  const transport = cluster.transport();
  cluster.forbid({ namespace: "forbidden" });
  const outside = /^\/(?:api\/v1|apis\/[^/]+\/[^/?]+)\/(?!namespaces\/default\/)/;
  return {
    exchange: (request) => {
      const path = outside.test(request.path) ? "/api/v1/namespaces/forbidden/pods" : request.path;
      return transport.exchange({ ...request, path });
    },
    close: () => transport.close(),
  };
}

function withLog(status: number): Transport {
  return withLogs(() => (status === 200 ? "step 1\nstep 2\n" : status), cluster.transport());
}

function badJob(metadata: object = {}, name = "a"): void {
  jobWith(name, { waiting: { reason: "InvalidImageName" } }, { metadata });
}

function hook(deletePolicy?: string) {
  const policy = deletePolicy === undefined ? {} : { "helm.sh/hook-delete-policy": deletePolicy };
  return { annotations: { "helm.sh/hook": "pre-upgrade", ...policy } };
}

function fakeChild() {
  const { promise: ended, resolve } = Promise.withResolvers<number>();
  let isRunning = true;
  return {
    name: "helm",
    ended,
    stops: 0,
    stop() {
      if (isRunning) this.stops++;
    },
    exit(code: number) {
      isRunning = false;
      resolve(code);
    },
  };
}

async function run(line: string, terminal = memoryTerminal(), signal = new AbortController().signal) {
  const kubeconfig = join(folderOf({ kubeconfig: cluster.kubeconfig() }), "kubeconfig");
  const code = await main(["wait", "--kubeconfig", kubeconfig, ...line.split(" ").filter(Boolean)], {
    terminal,
    signal,
  });
  return { code, out: terminal.stdout(), err: terminal.stderr() };
}

describe("waiting for Jobs", () => {
  const stops: AbortController[] = [];
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
  });
  afterEach(async () => {
    for (const stop of stops.splice(0)) stop.abort();
    await cluster.settle({ advance: SECOND });
    await cluster[Symbol.asyncDispose]();
  });

  /** Resolves after the first look. */
  async function start(
    request: Partial<WaitRequest> = {},
    transport: Transport = cluster.transport(),
    child?: Child,
    command: Partial<WrappedCommand> = {},
  ) {
    const [terminal, stop] = [memoryTerminal(), new AbortController()];
    stops.push(stop);
    let result: number | string = "waiting";
    const defaults = {
      namespace: "default",
      names: ["a"],
      requestTimeoutMs: 30 * SECOND,
      failFast: false,
      logs: false,
    };
    const env = resolveEnv({ clock: cluster.clock, random: seededRandom(1) });
    const context = { cluster: { server: "embedded", transport }, terminal, signal: stop.signal, env };
    const waiting = child
      ? waitAround({ ...command, start: () => Promise.resolve(child) }, { ...defaults, names: [], ...request }, context)
      : waitForJobs({ ...defaults, ...request }, context);
    waiting.then(
      (code) => (result = code),
      (error: unknown) => (result = String(error)),
    );
    await cluster.settle({ advance: SECOND });
    return {
      out: () => terminal.stdout(),
      err: () => terminal.stderr(),
      steps: () => Array.from(terminal.stdout().matchAll(/^\d\S* +job\/(.*)$/gm), ([, step]) => step),
      /** The exit code, or "waiting". */
      async after(ms: number) {
        await cluster.settle({ advance: ms });
        return result;
      },
    };
  }

  it("prints each step of a Job that is not created yet, and ends at its success", async () => {
    const wait = await start();
    expect(await wait.after(MINUTE)).toBe("waiting");
    const { uid } = addJob(cluster, "a");
    await wait.after(SECOND);
    addPod(cluster, "a", uid, { status: { phase: "Pending" } });
    await wait.after(SECOND);
    cluster.objects.patch(resources.pods, "default/a-x", {
      spec: { nodeName: "worker" },
      status: { phase: "Running" },
    });
    expect(await wait.after(SECOND)).toBe("waiting");
    finish("a", "Complete");
    expect(await wait.after(SECOND)).toBe(0);
    expect(wait.steps()).toEqual([
      "a: not created yet",
      "a: waiting for a pod to be created",
      "a: waiting for a node",
      "a: running",
      "a: succeeded",
    ]);
    expect(wait.err()).toBe("");
  });

  it("counts the completions of a parallel Job", async () => {
    simulateJobs(cluster);
    const wait = await start();
    addJob(cluster, "a", { fate: "succeeds 5s", spec: { completions: 4, parallelism: 2 } });
    expect(await wait.after(MINUTE)).toBe(0);
    expect(wait.steps()).toContain("a: running (2 of 4 completions)");
  });

  it("says how old a result is that was there before", async () => {
    addJob(cluster, "a");
    finish("a", "Complete");
    await cluster.settle({ advance: 90 * MINUTE });
    const wait = await start();
    expect([await wait.after(0), wait.steps()]).toEqual([0, ["a: succeeded 1h30m ago"]]);
  });

  it("waits through a retry, and ends at the failure with its finding", async () => {
    simulateJobs(cluster);
    addJob(cluster, "a", { fate: "fails 2s", spec: { backoffLimit: 1 } });
    const wait = await start({ failFast: true });
    expect(await wait.after(5 * SECOND)).toBe("waiting");
    expect(await wait.after(MINUTE)).toBe(10);
    expect(wait.steps()).toContainEqual(expect.stringContaining("a: running (1 failed pod)"));
    expect(wait.out()).toMatch(/Check: +job-failed[^]*Next:\n +1\. [^]*\nJob default\/a has failed\.\n$/);
  });

  it("waits for the pod that explains a failure", async () => {
    runningJob("a");
    const wait = await start();
    cluster.faults.delay(resources.pods, 3 * SECOND);
    failPod("a");
    finish("a", "Failed");
    expect(await wait.after(5 * SECOND)).toBe(10);
    expect(wait.out()).toMatch(/Why: .*code 3/);
  });

  it.each([
    ["Complete", 0, /succeeded\n$/],
    ["Failed", 10, /Why: .*code 3[^]*removed by its TTL/],
  ] as const)("sees the result %s that a TTL of 0 removes at once", async (type, code, out) => {
    const wait = await start();
    runningJob("a", { spec: { ttlSecondsAfterFinished: 0 } });
    if (type === "Failed") failPod("a");
    finish("a", type);
    remove("a");
    expect(await wait.after(2 * SECOND)).toBe(code);
    expect(wait.out()).toMatch(out);
  });

  it("cannot tell the result of a deleted Job, and does not take that of its successor", async () => {
    runningJob("a");
    const wait = await start();
    remove("a");
    addJob(cluster, "a");
    finish("a", "Complete");
    expect(await wait.after(2 * SECOND)).toBe(1);
    expect(wait.out()).toMatch(/\nJob default\/a was deleted before it finished\.\n$/);
  });

  it("waits for all names, and for no other Job", async () => {
    for (const name of ["a", "b", "other"]) runningJob(name);
    addJob(cluster, "b", {
      metadata: { namespace: "other" },
      status: { conditions: [{ type: "Failed", status: "True" }] },
    });
    const wait = await start({ names: ["a", "b"] });
    finish("a", "Complete");
    finish("other", "Failed");
    remove("a");
    expect(await wait.after(MINUTE)).toBe("waiting");
    finish("b", "Complete");
    expect(await wait.after(SECOND)).toBe(0);
  });

  it("ends at the first failure among several Jobs", async () => {
    for (const name of ["a", "b", "c"]) runningJob(name);
    const wait = await start({ names: ["a", "b", "c"] });
    failPod("b");
    finish("b", "Failed");
    expect(await wait.after(2 * SECOND)).toBe(10);
    expect(wait.out()).toMatch(/\nJob default\/b has failed; 2 Jobs have not finished yet\.\n$/);
  });

  it("waits for a first Job with the labels, and for those that join it", async () => {
    const metadata = { labels: { release: "7" } };
    runningJob("other");
    const wait = await start({ names: [], selector: "release=7" });
    expect(await wait.after(MINUTE)).toBe("waiting");
    expect(wait.err()).toBe("note: no Job in namespace default matches release=7 yet\n");
    runningJob("a", { metadata });
    await wait.after(SECOND);
    runningJob("b", { metadata });
    finish("a", "Complete");
    expect(await wait.after(MINUTE)).toBe("waiting");
    finish("b", "Complete");
    expect(await wait.after(SECOND)).toBe(0);
    expect(wait.out()).not.toContain("other");
  });

  describe("at the timeout", () => {
    it.each([
      ["image-pull-fails", 10, /Check: +image-pull[^]*Next:[^]*Job default\/a is blocked\.\n$/],
      ["unschedulable", 10, /Check: +unschedulable/],
      ["over-quota", 10, /Check: +quota-exceeded/],
      ["runs-on", 1, /running\n\nTimed out after 1m: Job default\/a has not finished yet\.\n$/],
    ])("reports a Job that %s, before any threshold", async (fate, code, out) => {
      simulateJobs(cluster);
      addJob(cluster, "a", { fate });
      const wait = await start({ timeoutMs: MINUTE });
      expect(await wait.after(58 * SECOND)).toBe("waiting");
      expect(await wait.after(3 * SECOND)).toBe(code);
      expect(wait.out()).toMatch(out);
    });

    it.each([
      [{}, "Job default/a was not found."],
      [{ names: [], selector: "a=b" }, "found no Job with these labels in namespace default."],
    ])("cannot tell about a Job that never appears: %j", async (request, summary) => {
      const wait = await start({ ...request, timeoutMs: 0 });
      expect(await wait.after(SECOND)).toBe(1);
      expect(wait.out()).toContain(summary);
    });
  });

  describe("with --fail-fast", () => {
    const config = { reason: "CreateContainerConfigError", message: 'secret "db" not found' };

    it.each([
      ["a command that the image lacks, with crun", 0, notCreated("executable file `migrat` not found in $PATH")],
      ["the same with runc", 0, notCreated('unable to start container process: exec: "/a": stat /a: no such file')],
      ["another error of the runtime", 300, notCreated("context deadline exceeded")],
      ["a missing image", 0, pull("registry.example/a:1: not found")],
      ["an image for another platform", 0, pull("no match for platform in manifest")],
      ["an invalid image name", 0, () => jobWith("a", { waiting: { reason: "InvalidImageName" } })],
      ["a refused pull", 30, pull("401 Unauthorized")],
      ["a missing Secret", 30, () => jobWith("a", { waiting: config })],
      ["a missing ServiceAccount", 30, () => rejectedJob("a", "error looking up service account default/x: not found")],
      ["Pod Security", 30, () => rejectedJob("a", 'violates PodSecurity "restricted:latest": privileged')],
      ["a quota that no pod fits", 30, quota(0)],
      ["a quota that needs limits", 30, () => rejectedJob("a", "failed quota: small: must specify limits.cpu")],
      ["a full quota", 300, quota(4)],
      ["a rate limit", 600, pull("toomanyrequests")],
    ])("ends at %s after %d s", async (_, seconds, create) => {
      const [fast, patient] = [await start({ failFast: true }), await start()];
      create();
      if (seconds > 0) expect(await fast.after((seconds - 2) * SECOND)).toBe("waiting");
      expect(await fast.after(5 * SECOND)).toBe(10);
      expect(fast.out()).toMatch(/Next:[^]*\nJob default\/a is blocked\.\n$/);
      expect(await patient.after(0)).toBe("waiting");
    });

    it("counts 30 s from the error, even if a long pull has made it a warning", async () => {
      jobWith("a", { waiting: { reason: "ContainerCreating" } });
      const wait = await start({
        failFast: true,
        thresholds: [{ check: "container-config", ages: { warningMs: 20 * SECOND } }],
      });
      await wait.after(40 * SECOND);
      const containerStatuses = [{ name: "main", state: { waiting: config } }];
      cluster.objects.patch(resources.pods, "default/a-x", { status: { containerStatuses } });
      expect(await wait.after(28 * SECOND)).toBe("waiting");
      expect(await wait.after(5 * SECOND)).toBe(10);
    });

    it.each([
      ["a layer that is not found", pull("rpc error: code = NotFound desc = failed to copy: content not found")],
      [
        "a late cache of the kubelet",
        () => jobWith("a", { waiting: { ...config, message: "failed to sync secret cache" } }),
      ],
    ])("waits for the next attempt after %s", async (_, create) => {
      const wait = await start({ failFast: true });
      create();
      expect(await wait.after(40 * SECOND)).toBe("waiting");
    });
  });

  describe("while the API server restarts", () => {
    it("keeps waiting, and says so once", async () => {
      runningJob("a");
      const wait = await start();
      await restart(wait, () => {});
      expect(await wait.after(2 * MINUTE)).toBe("waiting");
      // A cache may recover later than the API server, which has a note of its own.
      expect(wait.err().match(/^(?:warning: .*|note: the API server .*)/gm)).toEqual([
        expect.stringMatching(/^warning: still waiting: the API server /),
        "note: the API server is available again",
      ]);
      finish("a", "Complete");
      expect(await wait.after(SECOND)).toBe(0);
    });

    it.each([
      ["succeeds", () => finish("a", "Complete"), 0, "a: succeeded"],
      ["fails", () => finish("a", "Failed"), 10, "a: failed"],
      ["is removed", () => remove("a"), 1, "its result is unknown"],
      ["is replaced", () => [remove("a"), addJob(cluster, "a"), finish("a", "Complete")], 1, "its result is unknown"],
    ])("reports a Job that %s meanwhile", async (_, change, code, out) => {
      runningJob("a");
      const wait = await start();
      await restart(wait, change);
      expect(await wait.after(2 * MINUTE)).toBe(code);
      expect(wait.out()).toContain(out);
    });

    it("does not call a Job stuck that it cannot see", async () => {
      jobWith("a", { waiting: { reason: "ErrImagePull" } });
      const wait = await start({ timeoutMs: MINUTE });
      cluster.faults.unreachable(true);
      expect(await wait.after(2 * MINUTE)).toBe(1);
      expect(wait.out()).toContain("Job default/a could not be read.");
    });
  });

  describe("with few permissions", () => {
    it("needs only its namespace", async () => {
      simulateJobs(cluster);
      addJob(cluster, "a", { fate: "over-quota" });
      const wait = await start({ timeoutMs: MINUTE }, inNamespace());
      expect(await wait.after(61 * SECOND)).toBe(10);
      expect([wait.out(), wait.err()]).toEqual([expect.stringContaining("quota-exceeded"), ""]);
    });

    it.each(["events", "leases", "cronjobs", "pods"])("has the result and a note without %s", async (resource) => {
      cluster.forbid({ resource });
      addJob(cluster, "a");
      const wait = await start({}, inNamespace());
      finish("a", "Failed");
      expect(await wait.after(2 * SECOND)).toBe(10);
      expect(wait.out()).toContain("a: failed: BackoffLimitExceeded");
      expect(wait.err()).toMatch(new RegExp(`^note: .*${resource}.*\\n$`));
    });
  });

  describe("with --logs", () => {
    it.each([
      ["has failed", 10],
      ["still runs at the timeout", 1],
    ])("prints the last lines of a container that %s", async (_, code) => {
      runningJob("a");
      const wait = await start({ logs: true, timeoutMs: MINUTE }, withLog(200));
      if (code === 10) failPod("a");
      if (code === 10) finish("a", "Failed");
      expect(await wait.after(MINUTE)).toBe(code);
      expect(wait.out().split("Log of default/a-x, container main:\n  step 1\n  step 2\n")).toHaveLength(2);
    });

    it("keeps its exit code if the log is forbidden", async () => {
      runningJob("a");
      const wait = await start({ logs: true }, withLog(403));
      failPod("a");
      finish("a", "Failed");
      expect(await wait.after(2 * SECOND)).toBe(10);
      expect(wait.out()).toMatch(/No log: .*permission to get pods\/log\n/);
    });

    it("explains a failed Job that Helm deletes at once, with its line", async () => {
      let answer: string | number = "FATAL: no such table\n";
      const wait = await start(
        { logs: true },
        withLogs(() => answer, cluster.transport()),
      );
      runningJob("a");
      await wait.after(SECOND);
      failPod("a");
      await wait.after(SECOND);
      answer = 404;
      finish("a", "Failed");
      remove("a");
      expect(await wait.after(2 * SECOND)).toBe(10);
      expect(wait.out()).toMatch(/Why: .*code 3 .* Its log says: FATAL: no such table\n[^]*default\/a \(deleted\)/);
    });
  });

  describe("around a command", () => {
    it("ends with the command and its code, and reports only the Jobs that it may have started", async () => {
      jobWith("old", { waiting: { reason: "InvalidImageName" } });
      runningJob("hook");
      finish("hook", "Failed");
      const helm = fakeChild();
      const wait = await start({ failFast: true }, undefined, helm);
      const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name: "c", uid: "c", controller: true }];
      jobWith("scheduled", { waiting: { reason: "InvalidImageName" } }, { metadata: { ownerReferences } });
      remove("hook");
      addJob(cluster, "hook");
      expect(await wait.after(5 * SECOND)).toBe("waiting");
      finish("hook", "Complete");
      expect(await wait.after(5 * SECOND)).toBe("waiting");
      expect(helm.stops).toBe(0);
      helm.exit(3);
      expect(await wait.after(SECOND)).toBe(3);
      expect(wait.steps()).toEqual(["hook: waiting for a pod to be created", "hook: succeeded"]);
    });

    it.each([
      [true, 1, 10],
      [false, 0, 1],
    ])(
      "with --fail-fast=%s, stops the command %d times at a missing image, and waits for it",
      async (failFast, stops, code) => {
        const helm = fakeChild();
        const wait = await start({ failFast }, undefined, helm);
        pull("manifest unknown")();
        expect([await wait.after(MINUTE), helm.stops]).toEqual(["waiting", stops]);
        helm.exit(1);
        expect(await wait.after(SECOND)).toBe(code);
        expect(wait.out()).toMatch(/Check: +image-pull[^]*Job default\/a is blocked\.\n$/);
      },
    );

    it.each([
      [3, 0, 1],
      [7, 1, 10],
    ])("gives a command that needs %d s the time to notice a failed Job", async (seconds, stops, code) => {
      const helm = fakeChild();
      const wait = await start({ failFast: true }, undefined, helm);
      runningJob("a");
      failPod("a");
      finish("a", "Failed");
      expect([await wait.after(seconds * SECOND), helm.stops]).toEqual(["waiting", stops]);
      helm.exit(1);
      expect(await wait.after(SECOND)).toBe(code);
      expect(wait.out()).toMatch(/Why: .*code 3/);
    });

    it("stops the command at the timeout, and does not exit with 0", async () => {
      const helm = fakeChild();
      const wait = await start({ timeoutMs: 5 * SECOND }, undefined, helm);
      expect([await wait.after(6 * SECOND), helm.stops]).toEqual(["waiting", 1]);
      helm.exit(0);
      expect(await wait.after(SECOND)).toBe(1);
      expect(wait.err()).toMatch(/timed out: sending SIGTERM to helm[^]*saw no new Job in namespace default/);
    });

    async function around(line: string, request: Partial<WaitRequest> = {}, more: Partial<WrappedCommand> = {}) {
      const child = fakeChild();
      const { helm, kubeconfig: connection = {} } = scopeOf(line.split(" "), {}) ?? {};
      const wait = await start({ failFast: true, ...request }, undefined, child, { helm, connection, ...more });
      return { ...wait, child };
    }

    const UPGRADE = "helm upgrade shop ./chart";
    const instance = (name: string) => ({ labels: { "app.kubernetes.io/instance": name } });
    const owned = (kind: string) => ({
      ownerReferences: [{ apiVersion: "x/v1", kind, name: "o", uid: "o", controller: true }],
    });
    const manualRun = { ...owned("CronJob"), annotations: { "cronjob.kubernetes.io/instantiate": "manual" } };

    it.each([
      [UPGRADE, {}],
      [UPGRADE, instance("shop")],
      [UPGRADE, { labels: { release: "shop" } }],
      [UPGRADE, { labels: { ...instance("shop").labels, release: "prometheus" } }],
      [UPGRADE, { ...instance("shop-db"), annotations: { "meta.helm.sh/release-name": "shop" } }],
      ["helm install --generate-name ./chart", instance("chart-1")],
      ["./deploy.sh", instance("billing")],
      ["kubectl create job a --from=cronjob/o", manualRun],
    ])("stops %s for a Job with %j", async (line, metadata) => {
      const wait = await around(line);
      badJob(metadata);
      await wait.after(5 * SECOND);
      expect(wait.child.stops).toBe(1);
    });

    it.each([
      [UPGRADE, instance("billing"), "release billing"],
      [UPGRADE, { labels: { release: "billing" } }, "release billing"],
      [UPGRADE, { annotations: { "meta.helm.sh/release-name": "billing" } }, "release billing"],
      [UPGRADE, { annotations: { "argocd.argoproj.io/tracking-id": "x" } }, "Argo CD"],
      [UPGRADE, owned("ScaledJob"), "ScaledJob o"],
      [UPGRADE, manualRun, "CronJob o"],
      ["./deploy.sh", owned("ScaledJob"), "ScaledJob o"],
    ])("lets %s finish despite a Job with %j", async (line, metadata, party) => {
      const wait = await around(line);
      badJob(metadata);
      expect([await wait.after(10 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
      wait.child.exit(0);
      expect(await wait.after(SECOND)).toBe(0);
      expect(wait.steps()).toContainEqual(expect.stringMatching(new RegExp(`^a \\(of ${party}\\): .*Image`)));
      expect(wait.out()).not.toContain("is blocked");
    });

    it("reads the release from the pod, if the Job has no such label", async () => {
      const wait = await around(UPGRADE);
      badJob();
      cluster.objects.patch(resources.pods, "default/a-x", { metadata: instance("billing") });
      await wait.after(10 * SECOND);
      expect(wait.child.stops).toBe(0);
    });

    it("explains the Job of an operator if the command fails, and stops for it if it is named", async () => {
      const [unnamed, named] = [await around(UPGRADE), await around(UPGRADE, { names: ["a"] })];
      badJob(owned("Database"));
      await named.after(10 * SECOND);
      expect([unnamed.child.stops, named.child.stops]).toEqual([0, 1]);
      unnamed.child.exit(1);
      expect(await unnamed.after(SECOND)).toBe(1);
      expect(unnamed.out()).toMatch(/Check: +image-pull/);
    });

    it.each([
      ["embedded", 1],
      ["https://other", 0],
    ])("stops a command that uses the API server %s %d times", async (server, stops) => {
      const wait = await around(UPGRADE, {}, { server });
      badJob();
      await wait.after(5 * SECOND);
      expect(wait.child.stops).toBe(stops);
    });

    it.each([
      [
        "helm rollback shop 3",
        /pending-rollback.*\n +helm -n default history shop\n.*\n +helm -n default rollback shop 3 --no-hooks\n$/,
      ],
      [
        "helm --kube-context prod delete shop",
        /uninstalling[^]*helm -n default uninstall shop --no-hooks --kube-context=prod\n$/,
      ],
      ["helm test shop", /is blocked\.\n$/],
      ["helm secrets upgrade shop ./chart", /is blocked\.\n$/],
    ])("prints the cause at once, and lets %s end", async (line, end) => {
      const wait = await around(line, { timeoutMs: 20 * SECOND });
      badJob(hook());
      await wait.after(2 * SECOND);
      expect(wait.out()).toMatch(/Check: +image-pull/);
      expect([await wait.after(30 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
      wait.child.exit(1);
      expect(await wait.after(2 * SECOND)).toBe(1);
      expect(wait.out()).toMatch(end);
      expect(wait.out().split("Check:")).toHaveLength(2);
    });

    it("lets a rollback finish after the timeout", async () => {
      const wait = await around("helm rollback shop", { timeoutMs: 5 * SECOND });
      expect([await wait.after(10 * SECOND), wait.child.stops]).toEqual(["waiting", 0]);
      wait.child.exit(0);
      expect(await wait.after(SECOND)).toBe(0);
    });

    it.each([
      ["a hook without before-hook-creation", hook("hook-succeeded,hook-failed"), false, true],
      ["the same, which Helm has deleted", hook("hook-succeeded,hook-failed"), true, false],
      ["a hook with before-hook-creation", hook("hook-failed, before-hook-creation"), false, false],
      ["a hook with the default policy", hook(), false, false],
      ["a hook with a generated name", { ...hook("hook-failed"), generateName: "a" }, false, false],
      ["a Job of the release", { annotations: { "meta.helm.sh/release-name": "shop" } }, false, true],
    ])("says whether to delete %s", async (_, metadata, isDeleted, blocks) => {
      const wait = await around(`${UPGRADE} --kube-context prod`);
      badJob(metadata);
      await wait.after(10 * SECOND);
      if (isDeleted) remove("a");
      wait.child.exit(1);
      expect(await wait.after(2 * SECOND)).toBe(10);
      expect(wait.out().endsWith("     kubectl -n default delete job a --context=prod\n")).toBe(blocks);
    });

    it("says to delete an earlier hook that has succeeded, but none of another release", async () => {
      const wait = await around(UPGRADE);
      runningJob("first", { metadata: hook("hook-succeeded") });
      finish("first", "Complete");
      badJob({ ...hook("hook-succeeded"), ...instance("billing") }, "other");
      badJob(hook());
      await wait.after(5 * SECOND);
      wait.child.exit(1);
      await wait.after(2 * SECOND);
      expect(wait.out().match(/delete job \w+$/gm)).toEqual(["delete job first"]);
    });

    it("quotes the log of a hook that crashes at once, and stops nothing", async () => {
      const child = fakeChild();
      const transport = withLogs(() => "FATAL: no such table\n", cluster.transport());
      const wait = await start({ failFast: true, logs: true }, transport, child);
      runningJob("a");
      failPod("a");
      cluster.objects.patch(resources.jobs, "default/a", { status: { active: 0, failed: 1 } });
      await wait.after(SECOND);
      expect(wait.steps().at(-1)).toMatch(/code 3.* Its log says: FATAL: no such table$/);
      expect([await wait.after(10 * SECOND), child.stops]).toEqual(["waiting", 0]);
    });

    it("says how to wait for the Jobs that still run", async () => {
      const wait = await around("kubectl apply -f .");
      for (const name of ["a", "b", "c"]) runningJob(name);
      finish("b", "Complete");
      wait.child.exit(0);
      expect(await wait.after(SECOND)).toBe(0);
      expect(wait.err()).toMatch(/^note: .*: stalewatch wait job\/a job\/c -n default\n$/);
    });

    describe("that succeeds before its named Job", () => {
      const apply = (request: Partial<WaitRequest> = {}) => around("kubectl apply -f .", { names: ["a"], ...request });

      it.each([
        ["new", "Complete", 0],
        ["new", "Failed", 10],
        ["older", "Complete", 0],
        ["older", "Failed", 10],
      ] as const)("goes on until the %s Job is %s", async (age, result, code) => {
        if (age === "older") runningJob("a");
        const wait = await apply();
        if (age === "new") runningJob("a");
        wait.child.exit(0);
        expect(await wait.after(10 * SECOND)).toBe("waiting");
        if (result === "Failed") failPod("a");
        finish("a", result);
        expect(await wait.after(2 * SECOND)).toBe(code);
      });

      it("does not take the success of the Job that a late watch still shows", async () => {
        runningJob("a");
        finish("a", "Complete");
        const wait = await apply();
        cluster.faults.delay(resources.jobs, 5 * SECOND);
        remove("a");
        addJob(cluster, "a");
        wait.child.exit(0);
        expect(await wait.after(20 * SECOND)).toBe("waiting");
        finish("a", "Failed");
        expect(await wait.after(20 * SECOND)).toBe(10);
      });

      it("ends at the timeout", async () => {
        const wait = await apply({ timeoutMs: 5 * SECOND });
        runningJob("a");
        wait.child.exit(0);
        expect(await wait.after(10 * SECOND)).toBe(1);
      });

      it.each([
        ["was never created", () => {}],
        ["was deleted by the command", () => [runningJob("a"), remove("a")]],
      ])("ends with a note if the Job %s", async (_, meanwhile) => {
        const wait = await apply();
        meanwhile();
        wait.child.exit(0);
        expect(await wait.after(2 * SECOND)).toBe(0);
        expect(wait.err()).toContain("there is no Job default/a to wait for");
      });

      it("ends at once if the command fails", async () => {
        const wait = await apply();
        runningJob("a");
        wait.child.exit(3);
        expect(await wait.after(2 * SECOND)).toBe(3);
      });
    });
  });
});

describe("stalewatch wait", () => {
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start({ http: true });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  it.each(["job/a job.batch/b", "a b a", "job a b", "jobs -l release=7"])("selects Jobs with %s", async (line) => {
    for (const name of ["a", "b"]) addJob(cluster, name, { metadata: { labels: { release: "7" } } });
    for (const name of ["a", "b"]) finish(name, "Complete");
    const out = expect.stringMatching(/^\S+ +job\/a: succeeded\n\S+ +job\/b: succeeded\n$/) as string;
    expect(await run(line)).toEqual({ code: 0, out, err: "" });
  });

  const manifest =
    "kind: Secret\napiVersion: v1\n---\nkind: Job\napiVersion: batch/v1\nmetadata: {name: a, namespace: shop}\n";
  const created = "configmap/x unchanged\njob.batch/a created\n";

  it.each([
    ["--for=condition=Complete job/a -n shop", ""],
    ["-n shop configmap/x unchanged job.batch/a created", ""],
    ["-n shop", created],
    ["-n shop -", "configmap/x\njob.batch/a\n"],
    ["-n shop", "a\r\n"],
    ["-f -", manifest],
    ["-f FILE", ""],
    [
      "",
      JSON.stringify({
        kind: "List",
        items: [{ kind: "Job", apiVersion: "batch/v1", metadata: { name: "a", namespace: "shop" } }],
      }),
    ],
    ["-n shop -- job/a", ""],
    ["-n shop", "job.batch/a patched (no change)\njob.batch/old pruned\n"],
    ["-n shop job.batch/old pruned job.batch/a not labeled configmap/x annotated", ""],
  ])("takes %j with the input %j", async (line, input) => {
    const conditions = [{ type: "Complete", status: "True" }];
    addJob(cluster, "a", { metadata: { namespace: "shop" }, status: { conditions } });
    const file = join(folderOf({ "job.yaml": manifest }), "job.yaml");
    const out = expect.stringMatching(/^\S+ +job\/a: succeeded\n$/) as string;
    expect(await run(line.replace("FILE", file), memoryTerminal({}, input))).toEqual({ code: 0, out, err: "" });
  });

  it.each([
    ["-n other", manifest, "wait reads one namespace, but got other and shop"],
    ["", manifest.replace("name: a", "generateName: a-"), "for generateName, use kubectl create"],
    ["", "configmap/x created", "no Job in standard input"],
    ["", "PASSWORD=hunter2", "error: line 1 of standard input names no Job"],
    ["", "kind: [hunter2", "error: standard input is neither YAML nor JSON"],
  ])("rejects %j with the input %j", async (line, input, message) => {
    const { code, err } = await run(line, memoryTerminal({}, input));
    expect([code, err]).toEqual([2, expect.stringContaining(message)]);
    expect(err).not.toContain("hunter2");
  });

  it("exits with the code of its command", async () => {
    expect(await run(`-- ${process.execPath} -e process.exit(7)`)).toMatchObject({ code: 7, out: "" });
  });

  it.each(["a", "sync"])("waits for the Job %s after --, whether or not a program has that name", async (name) => {
    addJob(cluster, name, { status: { conditions: [{ type: "Complete", status: "True" }] } });
    const out = expect.stringContaining(`job/${name}: succeeded`) as string;
    expect(await run(`-- ${name}`)).toMatchObject({ code: 0, out });
  });

  it.each([
    ["--timeout 0 -- migrate", 1],
    ["-- migrate", 127],
    ["--timeout 0 -- migrate now", 127],
  ])("exits from %j with %d if there is neither a Job nor a program", async (line, code) => {
    expect(await run(line)).toMatchObject({ code });
  });

  it("takes a verb of kubectl as a name where kubectl has not written it", async () => {
    expect((await run("job/a patched --timeout 0")).out).toContain("job/patched: not created yet");
  });

  it("exits with 127 if the command does not exist", async () => {
    const err = expect.stringMatching(/^error: cannot run no-such-program: command not found/) as string;
    expect(await run("-- no-such-program upgrade")).toEqual({ code: 127, out: "", err });
  });

  it.each([
    ["a --for=delete", "use condition=complete"],
    ["-f missing.yaml", "cannot read missing.yaml"],
    ["", "no Job"],
    ["job", "no Job"],
    ["job/", "is not the name of a Job"],
    ["cronjob/a", "is not the name of a Job"],
    ["job/Migrate", "is not the name of a Job"],
    ["a -l b=c", "--selector cannot be used with a name"],
    ["a -n x,y", "wait reads one namespace"],
    ["a --timeout soon", "invalid --timeout"],
  ])("rejects %j", async (line, message) => {
    expect(await run(line)).toEqual({ code: 2, out: "", err: expect.stringContaining(message) as string });
  });

  it("fails at once if it may not list Jobs", async () => {
    cluster.forbid({ resource: "jobs", namespace: "shop" });
    expect(await run("a -n shop")).toMatchObject({
      code: 1,
      err: expect.stringMatching(/^error: list jobs/) as string,
    });
  });

  it("does not exit with 0 if it is interrupted", async () => {
    const [terminal, stop] = [memoryTerminal(), new AbortController()];
    const running = run("-l a=b", terminal, stop.signal);
    await terminal.whenErr(/no Job in namespace/);
    stop.abort();
    expect(await running).toMatchObject({ code: 130 });
  });
});
