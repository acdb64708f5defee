import { expect, test } from "vitest";
import { endOf, isMarkedNotReady } from "../../../src/monitor/objects/pod/pod.ts";
import { entriesOfStatus } from "../../../src/monitor/objects/pod/entries.ts";
import { withoutRepeatedConditions } from "../../../src/monitor/sources/watched/cached-pod.ts";
import type { Pod } from "../../../src/runtime/kube/index.ts";

const at = (second: number) => `2026-01-01T00:00:0${second}Z`;
const terminated = { exitCode: 0, startedAt: at(3), finishedAt: at(4) };

/** As a kubelet leaves it. */
function podWith(status: Partial<Pod["status"]> = {}): Pod {
  const conditions = [
    { type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI", lastTransitionTime: at(4) },
    { type: "PodReadyToStartContainers", status: "False", lastTransitionTime: at(6) },
    { type: "Initialized", status: "True", reason: "PodCompleted", lastTransitionTime: at(2) },
    { type: "Ready", status: "False", reason: "PodCompleted", lastTransitionTime: at(5) },
    { type: "ContainersReady", status: "False", reason: "PodCompleted", lastTransitionTime: at(5) },
    { type: "PodScheduled", status: "True", lastTransitionTime: at(1) },
  ];
  return {
    metadata: { name: "a", namespace: "shop", uid: "1", resourceVersion: "1", creationTimestamp: at(0) },
    spec: { nodeName: "node-1" },
    status: { phase: "Succeeded", conditions, containerStatuses: [{ name: "main", state: { terminated } }], ...status },
  };
}

test("a pod that has succeeded keeps the conditions that tell its story", () => {
  const pod = podWith();
  const cached = withoutRepeatedConditions(pod);
  expect(cached.status.conditions?.map(({ type }) => type)).toEqual(["DisruptionTarget", "PodScheduled"]);
  for (const read of [entriesOfStatus, endOf, isMarkedNotReady]) expect(read(cached)).toEqual(read(pod));
});

test.each([
  ["has failed", { phase: "Failed" }],
  ["runs", { phase: "Running" }],
  ["has no containers in its status", { containerStatuses: [] }],
  ["has a container without an end", { containerStatuses: [{ name: "main", state: { terminated: { exitCode: 0 } } }] }],
])("a pod that %s keeps all", (_, status) => {
  const pod = podWith(status);
  expect(withoutRepeatedConditions(pod)).toBe(pod);
});
