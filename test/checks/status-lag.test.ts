// A Job's status lags behind each pod that ends. A dump can keep that moment, and reads Jobs and pods at different times.
import { expect, it } from "vitest";
import type { Job, Pod } from "../../src/library/kube/index.ts";
import { CREATED, job } from "../cluster/builders.ts";
import { findingAt, podOf, time } from "./scene.ts";

const TRACKED = ["batch.kubernetes.io/job-tracking"];
const SILENCE = { "stalewatch.dev/silence": "crash-loop=2099-01-01" };

function failedPod(seconds: number, finalizers: string[] = []): Pod {
  const name = `export-1-${seconds}`;
  const terminated = { exitCode: 75, finishedAt: time(seconds) };
  return podOf({
    metadata: { name, uid: name, finalizers },
    status: { phase: "Failed", containerStatuses: [{ name: "main", state: { terminated } }] },
  });
}

const first = failedPod(10);
const last = failedPod(30, TRACKED);

function lagAt(seconds: number, status: Job["status"], pods = [first, last], metadata = {}) {
  const subject = job({ metadata, status: { startTime: CREATED, ...status } });
  return findingAt({ job: subject, pods, events: [] }, 30, seconds);
}

const LAGS = [
  { check: "stale-status", status: { failed: 1, active: 1 } },
  { check: "uncounted-pods", status: { failed: 1, uncountedTerminatedPods: { failed: [last.metadata.uid] } } },
];

it.each(LAGS)("says why pods have failed while $check is pending", ({ check, status }) => {
  const finding = lagAt(40, status);
  expect(finding).toMatchObject({ check, state: "pending", cause: "Job controller", since: time(30) });
  expect(finding?.message).not.toContain("code 75");
  expect(finding?.evidence.at(-1)).toBe("2 pods have failed: Container main exited with code 75");
  expect(finding?.next.map(({ command }) => command).join("\n")).toContain("logs export-1-30 -c main");
});

it.each(LAGS)("reports only $check once it has lasted", ({ check, status }) => {
  const finding = lagAt(200, status);
  expect(finding).toMatchObject({ check, state: "stuck" });
  expect(finding?.evidence.join("\n")).not.toContain("code 75");
});

it.each(LAGS)("adds no silenced failures to $check", ({ check, status }) => {
  const finding = lagAt(40, status, [first, last], { annotations: SILENCE });
  expect(finding?.check).toBe(check);
  expect(finding?.evidence.join("\n")).not.toContain("code 75");
});

it("says why pods have failed if the Job counts a pod that is newer than the list of pods", () => {
  const finding = lagAt(40, { failed: 1, active: 1 }, [first]);
  expect(finding?.reason).toBe("PodsDeleted");
  expect(finding?.evidence.at(-1)).toBe("1 pod has failed: Container main exited with code 75");
});

function succeededPod(metadata = {}): Pod {
  const terminated = { exitCode: 0, finishedAt: time(3600) };
  return podOf({
    metadata: { name: "export-1-done", uid: "done", finalizers: TRACKED, ...metadata },
    status: { phase: "Succeeded", containerStatuses: [{ name: "main", state: { terminated } }] },
  });
}

function afterEndlessRetries(status: Job["status"], pods: Pod[]) {
  const subject = job({ spec: { backoffLimit: 2 ** 31 - 1 }, status: { startTime: CREATED, failed: 6, ...status } });
  return findingAt({ job: subject, pods, events: [] }, 3600, 3610);
}

it.each([
  { check: "stale-status", status: { active: 1 }, pods: [succeededPod()] },
  { check: "uncounted-pods", status: { uncountedTerminatedPods: { succeeded: ["done"] } }, pods: [] },
])("sees the success that ends endless retries while $check is pending", ({ check, status, pods }) => {
  const finding = afterEndlessRetries(status, pods);
  expect(finding).toMatchObject({ check, state: "pending" });
  expect(finding?.evidence.join("\n")).not.toContain("No pod has succeeded");
});

it.each([
  {
    what: "a deleted pod exits with 0",
    status: { active: 1 },
    pods: [succeededPod({ deletionTimestamp: time(3600) })],
  },
  { what: "the uncounted pod has failed", status: { uncountedTerminatedPods: { failed: ["done"] } }, pods: [] },
])("still warns of endless retries if $what", ({ status, pods }) => {
  const finding = afterEndlessRetries(status, pods);
  expect(finding).toMatchObject({ check: "crash-loop", state: "stuck" });
  expect(finding?.message).toContain("No pod has succeeded");
});
