// What `stalewatch jobs` says about objects in a dump that have no Job.
import { expect, it } from "vitest";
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
  expect(out).toMatch(/ start [^]* exit [^]*Pod task has failed[^]*with a limit of 32Mi[^]*where the pod comes from/);
  expect(code).toBe(10);
  expect((await ask([pod(137, "OOMKilled")], "jobs", "--exit-code")).code).toBe(0);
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
])("a scheduler owes an answer to a pod with %j: %s", async (spec, isOwed) => {
  const waiting = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: metadata("task"),
    spec: { schedulerName: "default-scheduler", ...spec },
    status: { phase: "Pending" },
  };
  expect((await ask([waiting], "controllers")).out.includes("No answer to the creation")).toBe(isOwed);
});
