// What `stalewatch jobs` says about objects in a dump that have no Job.
import { describe, expect, it } from "vitest";
import { memoryTerminal } from "./memory-terminal.ts";
import { runCommand } from "./run-command.ts";

const CREATED = "2026-01-02T03:00:00Z";

function ask(items: readonly object[], ...argv: string[]) {
  const terminal = memoryTerminal({}, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  return runCommand([...argv, "-f", "-", "--at", "2026-01-02T04:00:00Z"], terminal);
}

function metadata(name: string): object {
  return { name, namespace: "ml", uid: `uid-of-${name}`, resourceVersion: "1", creationTimestamp: CREATED };
}

function pod(exitCode: number, reason: string): object {
  const terminated = { exitCode, reason, startedAt: CREATED, finishedAt: "2026-01-02T03:01:00Z" };
  const status = {
    phase: exitCode === 0 ? "Succeeded" : "Failed",
    containerStatuses: [{ name: "main", state: { terminated } }],
  };
  const containers = [{ name: "main", resources: { limits: { cpu: 1, memory: "32Mi" } } }];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: metadata("task"),
    spec: { restartPolicy: "Never", containers },
    status,
  };
}

function warning(message: string): object {
  const involvedObject = {
    apiVersion: "jobset.x-k8s.io/v1alpha2",
    kind: "JobSet",
    namespace: "ml",
    name: "tune",
    uid: "uid-of-tune",
  };
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: metadata("tune.1"),
    type: "Warning",
    reason: "Failed",
    message,
    involvedObject,
    firstTimestamp: CREATED,
    lastTimestamp: CREATED,
  };
}

it("tells the story of a pod that has failed, and does not list it", async () => {
  const { code, out } = await ask([pod(137, "OOMKilled")], "jobs", "pod/task", "--exit-code");
  expect(out).toMatch(/ start [^]* exit [^]*Pod task has failed[^]*with a limit of 32Mi[^]*where the pod is defined/);
  expect(code).toBe(10);
  expect(JSON.parse((await ask([pod(137, "OOMKilled")], "jobs", "-o", "json")).out).findings).toEqual([]);
});

const DURING = "2026-01-02T03:00:30Z";
const AFTER = "2026-01-02T03:01:10Z";

/** A pod of the Job or other owner whose name is `owner`. */
function owned(name: string, owner: string, body: object, createdAt = CREATED, kind = "Job"): object {
  const ownerReferences = [{ apiVersion: "batch/v1", kind, name: owner, uid: `uid-of-${owner}`, controller: true }];
  return { ...body, metadata: { ...metadata(name), creationTimestamp: createdAt, ownerReferences } };
}

describe("a failed pod whose Job was not read", () => {
  const failed = pod(1, "Error");
  const succeeded = pod(0, "Completed");
  const running = { ...failed, status: { phase: "Running" } };
  const first = owned("a-bbbbb", "a", failed);
  const ofIndex = owned("a-0-bbbbb", "a", failed);
  const ofRun = owned("b-29455380-bbbbb", "b-29455380", failed);
  const run = (job: string, body: object): object => owned(`${job}-ccccc`, job, body, AFTER);

  it.each<[string, readonly object[], readonly string[]]>([
    ["alone", [first], ["a-bbbbb"]],
    ["with a retry that has succeeded", [first, owned("a-ccccc", "a", succeeded, AFTER)], []],
    ["with a retry that runs", [first, owned("a-ccccc", "a", running, AFTER)], []],
    ["with a retry that has failed", [first, owned("a-ccccc", "a", failed, AFTER)], ["a-ccccc"]],
    ["with a parallel pod that has succeeded", [first, owned("a-ccccc", "a", succeeded, DURING)], ["a-bbbbb"]],
    ["with a success of its index", [ofIndex, owned("a-0-ccccc", "a", succeeded, AFTER)], []],
    ["with a success of another index", [ofIndex, owned("a-1-ccccc", "a", succeeded, AFTER)], ["a-0-bbbbb"]],
    ["with a later run that has succeeded", [ofRun, run("b-29455381", succeeded)], []],
    ["with a later run in progress", [ofRun, run("b-29455381", running)], ["b-29455380-bbbbb"]],
    ["with an earlier run that has succeeded", [ofRun, run("b-29455379", succeeded)], ["b-29455380-bbbbb"]],
    ["with a success of another CronJob", [ofRun, run("c-29455381", succeeded)], ["b-29455380-bbbbb"]],
  ])("%s", async (_, pods, names) => {
    const { code, out } = await ask(pods, "jobs", "--exit-code");
    expect(out.match(/(?<=Pod\/)\S+(?= +warning .* job-failed )/g) ?? []).toEqual(names);
    expect(code).toBe(names.length > 0 ? 10 : 1);
  });

  it("gives a definite result for a named pod", async () => {
    expect((await ask([owned("a-bbbbb", "a", succeeded)], "jobs", "pod/a-bbbbb", "--exit-code")).code).toBe(0);
  });
});

describe.each([
  ["TaskRun", false],
  ["Job", true],
])("the finding of a pod of a %s names a Job: %s", (kind, namesJob) => {
  const started = { running: { startedAt: CREATED } };
  const ended = { terminated: { exitCode: 0, reason: "Completed", startedAt: CREATED, finishedAt: CREATED } };
  const containers = [{ name: "main" }, { name: "istio-proxy" }];
  const withSidecar = [
    { name: "main", state: ended },
    { name: "istio-proxy", state: started },
  ];

  it.each<[string, object]>([
    ["an OOM kill", {}],
    ["an eviction", { status: { phase: "Failed", reason: "Evicted" } }],
    ["a shutdown of its node", { status: { phase: "Failed", reason: "NodeShutdown" } }],
    [
      "a sidecar",
      { spec: { restartPolicy: "Never", containers }, status: { phase: "Running", containerStatuses: withSidecar } },
    ],
    [
      "an init container",
      {
        spec: { initContainers: [{ name: "init" }], containers },
        status: { phase: "Pending", startTime: CREATED, initContainerStatuses: [{ name: "init", state: started }] },
      },
    ],
  ])("after %s", async (_, body) => {
    const { out } = await ask(
      [owned("task", "a", { ...pod(137, "OOMKilled"), ...body }, CREATED, kind)],
      "jobs",
      "pod/task",
    );
    const finding = out.slice(out.search(/^\w+: (?:Pod|Job) /m));
    expect(finding).toContain("Next:");
    expect(/Job|podFailurePolicy/.test(finding), finding).toBe(namesJob);
  });
});

it("finds no problem in a pod that has succeeded", async () => {
  const { code, out } = await ask([pod(0, "Completed")], "jobs", "po/task", "--exit-code");
  expect([code, out]).toEqual([0, expect.stringContaining("No problem found.")]);
});

it("fails for a pod that the dump lacks", async () => {
  expect((await ask([pod(0, "Completed")], "jobs", "pod/other")).code).toBe(1);
});

it.each([
  ['Job.batch "tune-0" is invalid: limits: Required value', true],
  ['Service "tune-0" is invalid: limits: Required value', false],
])("reports an owner whose event says %s: %s", async (message, isReported) => {
  const { out } = await ask([pod(0, "Completed"), warning(message)], "jobs");
  expect(/JobSet\/tune .* Job tune-0 cannot be created: limits: Required value/.test(out)).toBe(isReported);
});

it.each([
  [{ volumes: [{ name: "v", emptyDir: {} }] }, true],
  [{ volumes: [{ name: "v", persistentVolumeClaim: { claimName: "v" } }] }, false],
  [{ schedulingGroup: { podGroupName: "gang" } }, false],
])("a scheduler must react to a pod with %j: %s", async (spec, isOwed) => {
  const waiting = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: metadata("task"),
    spec: { schedulerName: "default-scheduler", ...spec },
    status: { phase: "Pending" },
  };
  expect((await ask([waiting], "controllers")).out.includes("No response to the creation")).toBe(isOwed);
});
