import { chmodSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { simulateJobs } from "../../../src/testing/index.ts";
import { addJob, addPod } from "../../jobs/rig.ts";
import { withLogs } from "../../cluster/logs/kubelet.ts";
import { fileOf, folderOf } from "../../cluster/sources/files.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import {
  cluster,
  failPod,
  finish,
  jobWith,
  MINUTE,
  now,
  pull,
  remove,
  runningJob,
  SECOND,
  start,
  useCluster,
} from "./wait-rig.ts";
import { runCommand } from "../run-command.ts";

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

const notCreated = (error: string) => () =>
  jobWith("a", { waiting: { reason: "CreateContainerError", message: `container create failed: ${error}` } });
const quota = (used: number) => () =>
  rejectedJob("a", `exceeded quota: small, requested: cpu=2, used: cpu=${used}, limited: cpu=${used + 1}`);

function kubectlThatRuns(script: string): string {
  const path = fileOf(`#!/bin/sh\n${script}\n`, "kubectl");
  chmodSync(path, 0o700);
  return path;
}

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

function run(line: string, terminal = memoryTerminal(), signal = new AbortController().signal) {
  const argv = ["wait", "--kubeconfig", fileOf(cluster.kubeconfig()), ...line.split(" ").filter(Boolean)];
  return runCommand(argv, terminal, signal);
}

describe("waiting for Jobs", () => {
  useCluster();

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

  it("masks a credential in the message of a condition", async () => {
    const conditions = [{ type: "Failed", status: "True", reason: "Failed", message: "rejected: password=hunter2" }];
    addJob(cluster, "a", { status: { conditions } });
    const wait = await start();
    expect(await wait.after(2 * SECOND)).toBe(10);
    expect(wait.steps()).toEqual([expect.stringContaining("rejected: password=")]);
    expect(wait.out()).not.toContain("hunter2");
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

    it("prints the excerpt of a failure before the Job has ended, once", async () => {
      const wait = await start(
        { logs: true },
        withLog("tar: a: Cannot stat\n\tat a.B.c(B.java:1)\nFATAL: no backup\n"),
      );
      runningJob("a");
      await wait.after(SECOND);
      failPod("a");
      cluster.objects.patch(resources.jobs, "default/a", { status: { active: 0, failed: 1 } });
      await wait.after(2 * SECOND);
      const excerpt = /\n {8}From its log:\n {10}tar: a: Cannot stat\n {10}FATAL: no backup\n/g;
      expect(wait.out().match(excerpt)).toHaveLength(1);
      finish("a", "Failed");
      expect(await wait.after(2 * SECOND)).toBe(10);
      expect(wait.out().match(excerpt)).toHaveLength(1);
    });

    it("explains a failed Job that Helm deletes at once, with its line", async () => {
      let response: string | number = "FATAL: no such table\n";
      const wait = await start(
        { logs: true },
        withLogs(() => response, cluster.transport()),
      );
      runningJob("a");
      await wait.after(SECOND);
      failPod("a");
      await wait.after(SECOND);
      response = 404;
      finish("a", "Failed");
      remove("a");
      expect(await wait.after(2 * SECOND)).toBe(10);
      expect(wait.out()).toMatch(/Why: .*code 3\. Its log says: FATAL: no such table\n[^]*default\/a \(deleted\)/);
    });
  });
});

describe("stalewatch wait", () => {
  useCluster({ http: true });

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
    ["-n shop", JSON.stringify({ kind: "JobList", apiVersion: "batch/v1", items: [{ metadata: { name: "a" } }] })],
    ["-f -", `${manifest}spec:\n  args: [\n    a,\n  ]\n`],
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
    ["-n other", manifest, "wait supports only one namespace, but got other and shop"],
    ["", manifest.replace("name: a", "generateName: a-"), "for generateName, use kubectl create"],
    ["", "configmap/x created", "no Job in standard input"],
    ["", "PASSWORD=hunter2", "error: line 1 of standard input does not name a Job"],
    ["", `${manifest}spec: {{ .Values.hunter2 }}`, "error: standard input is a template"],
    ["-n other", manifest.replace("shop", "no"), "but got other and no"],
    ["", "kind: [hunter2", "error: standard input is neither YAML nor JSON"],
  ])("rejects %j with the input %j", async (line, input, message) => {
    const { code, err } = await run(line, memoryTerminal({}, input));
    expect([code, err]).toEqual([2, expect.stringContaining(message)]);
    expect(err).not.toContain("hunter2");
  });

  /** Adds Jobs that have succeeded. Returns a manifest in which only `a` has a namespace, unlike `b` and `c`. */
  function mixedManifest(jobs: string): string {
    const status = { conditions: [{ type: "Complete", status: "True" }] };
    for (const key of jobs.split(" ")) {
      const [namespace = "", name = ""] = key.split("/");
      addJob(cluster, name, { metadata: { namespace }, status });
    }
    const others = ["b", "c"].map((name) => `---\nkind: Job\napiVersion: batch/v1\nmetadata: {name: ${name}}\n`);
    return fileOf(manifest.replace("shop", jobs.slice(0, jobs.indexOf("/"))) + others.join(""));
  }

  it.each([
    ["", "shop/a shop/b shop/c"],
    ["", "shop/a shop/b shop/c default/a"],
    ["", "default/a default/b default/c"],
    ["-- KUBECTL apply", "shop/a shop/b shop/c"],
    ["-n shop", "shop/a shop/b shop/c default/c"],
    ["-- KUBECTL apply -n shop", "shop/a shop/b shop/c default/c"],
  ])("with %j, finds the Jobs without a namespace among %s", async (line, jobs) => {
    const result = await run(`-f ${mixedManifest(jobs)} ${line.replace("KUBECTL", kubectlThatRuns("true"))}`);
    expect(result).toMatchObject({ code: 0, err: "" });
  });

  it.each(["shop/a shop/b", "shop/a shop/b default/c", "shop/a shop/b shop/c default/c"])(
    "refuses a Job without a namespace that is not only with the others: %s",
    async (jobs) => {
      const { code, err } = await run(`-f ${mixedManifest(jobs)} --timeout 0`);
      expect(code).toBe(2);
      expect(err).toContain("shop and default, because the manifest for Job c does not specify one");
    },
  );

  it("says so if it may not look for a Job without a namespace in the default one", async () => {
    const file = mixedManifest("shop/a shop/b shop/c");
    cluster.forbid({ namespace: "default" });
    const err = "note: you cannot list Jobs in default: waiting for those in shop\n";
    expect(await run(`-f ${file}`)).toMatchObject({ code: 0, err });
  });

  it("does not take an older Job for one without a namespace that kubectl has created elsewhere", async () => {
    const kubectl = kubectlThatRuns("echo job.batch/c created");
    const { code, err } = await run(`-f ${mixedManifest("shop/a shop/b shop/c")} -- ${kubectl} apply`);
    expect([code, err]).toEqual([1, expect.stringContaining("kubectl reported the Job c")]);
  });

  it("prints the output of kubectl, and exits with 1 if it never sees the Job in it", async () => {
    const kubectl = kubectlThatRuns("echo job.batch/a created");
    expect(await run(`job/a -- ${kubectl} apply -f .`)).toEqual({
      code: 1,
      out: "job.batch/a created\n",
      err: expect.stringMatching(/^error: kubectl reported the Job a, .* with -n\n$/) as string,
    });
  });

  it("leaves kubectl its standard output if no Job is named", async () => {
    const kubectl = kubectlThatRuns("printf ' '");
    expect(await run(`-- ${kubectl} apply -f .`)).toMatchObject({ code: 0, out: "" });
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
    ["a -n x,y", "wait supports only one namespace"],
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
