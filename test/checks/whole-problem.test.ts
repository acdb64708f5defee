// Two problems of one Job, the history of its failures, and what was in force.
import { describe, expect, it } from "vitest";
import { parseLogLine } from "../../src/formats/log-lines/index.ts";
import { stepsForCause } from "../../src/cluster/objects/index.ts";
import type { Event, Job, Pod } from "../../src/library/kube/index.ts";
import { CREATED, job, waitingPod } from "../cluster/builders.ts";
import { condition, endedPod, eventAbout, findingAt, podOf, time } from "./scene.ts";

const INDEXED = { completionMode: "Indexed", completions: 3, parallelism: 3 };
const named = (name: string): { metadata: { name: string; uid: string } } => ({ metadata: { name, uid: name } });

function unplaced(since: number, message = "0/1 nodes are available: 1 Insufficient example.com/tpu."): Pod {
  const conditions = [condition("PodScheduled", since, { status: "False", reason: "Unschedulable", message })];
  return podOf({ spec: { nodeName: "" }, status: { phase: "Pending", conditions } });
}

describe("a Job with two problems", () => {
  const DENIED = 'Error creating: admission webhook "followers.example.com" denied the request: no leader';
  const FAILED = 'Error creating: failed calling webhook "followers.example.com": EOF';

  it.each([
    ["its cause first, before that reaches its threshold", DENIED, 0, 400, /^No node fits.*tpu\. Also: Only 1 of 3/],
    [
      "its cause first while it is pending, on which `wait` can end",
      DENIED,
      0,
      70,
      /^No node fits.*tpu\. Also: Only 1 of 3/,
    ],
    ["only the rejection if the other is pending and later", DENIED, 300, 400, /^Only 1 of 3[^]*no leader$/],
    ["both once they are old", FAILED, 0, 1_000, /^Only 1 of 3 .*EOF\. Also: No node fits/],
  ])("has %s", (_, message, since, now, expected) => {
    const events = [eventAbout("export-1", "FailedCreate", { message, first: 1, last: now })];
    const finding = findingAt({ job: job({ spec: INDEXED }), pods: [unplaced(since)], events }, now);
    expect(finding).toMatchObject({ check: "admission-denied", message: expect.stringMatching(expected) });
    expect(finding?.next[0]?.text.includes("tpu")).toBe(finding?.message.startsWith("No node"));
  });

  it("is not hidden by a quota that only makes its pods take turns", () => {
    const message = "Error creating: exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1";
    const events = [eventAbout("export-1", "FailedCreate", { message, first: 1, last: 1_000 })];
    const scene = { job: job({ spec: { parallelism: 3, completions: 3 } }), events };
    expect(findingAt({ ...scene, pods: [podOf()] }, 1_000)).toMatchObject({ severity: "info" });
    expect(findingAt({ ...scene, pods: [unplaced(0)] }, 1_000)).toMatchObject({
      check: "unschedulable",
      severity: "warning",
      message: expect.stringContaining("Also: Only 1 of 3"),
    });
  });

  it("names the problems of different pods", () => {
    const pods = [waitingPod("CreateContainerConfigError", named("other")), unplaced(0)];
    const scene = { job: job({ spec: INDEXED, status: { startTime: CREATED, active: 3 } }), pods, events: [] };
    expect(findingAt(scene, 2_000)?.message).toMatch(/\. Also: No node fits/);
    const waiting = { reason: "CreateContainerConfigError", message: "no such key" };
    const status = { containerStatuses: [{ name: "main", state: { waiting } }] };
    const starting = [
      waitingPod("InvalidImageName"),
      waitingPod("CreateContainerConfigError", { ...named("other"), status }),
    ];
    expect(findingAt({ ...scene, pods: starting }, 2_000)?.message).toMatch(/^Image .*\. Also: Container /);
  });
});

it.each([
  ["one index", [1, 1, 1, 1, 1, 1], "stuck", /^6 pods have failed for index 1/],
  [
    "each of three indexes",
    [0, 1, 2].flatMap((index) => Array<number>(6).fill(index)),
    "stuck",
    /^18 pods have failed: /,
  ],
  ["two indexes", [1, 1, 1, 1, 1, 2], "pending", /^6 pods have failed: /],
])("six failures of %s", (_, indexes, state, message) => {
  const pods = indexes.map((index, run) =>
    endedPod(1_800 + run, { phase: "Failed", ...named(`export-1-${index}-bbb${10 + run}`) }),
  );
  const object = job({
    spec: { ...INDEXED, backoffLimit: 20 },
    status: { startTime: CREATED, failed: indexes.length },
  });
  expect(findingAt({ job: object, pods }, 1_900)).toMatchObject({ state, message: expect.stringMatching(message) });
});

it.each([
  ["BackoffLimitExceeded", /^5 earlier Jobs with this name failed .* BackoffLimitExceeded$/],
  ["SuccessfulCreate", /^The Job keeps being deleted and recreated/],
])("a Job whose predecessors have the event %s", (reason, message) => {
  const events = [0, 100, 200, 300, 400].map((first): Event => {
    const event = eventAbout(`earlier-${first}`, reason, { first });
    return { ...event, involvedObject: { ...event.involvedObject, kind: "Job", name: "export-1" } };
  });
  const object = job({ metadata: { creationTimestamp: time(500) }, status: { startTime: time(500), active: 1 } });
  expect(findingAt({ job: object, pods: [podOf()], events }, 700)?.message).toMatch(message);
});

it.each([
  ["one after the other", 100, /^No success in 2 runs: /, 50],
  ["side by side", 10, /^A container kept crashing/, 150],
])("two failed Jobs of one workload that have run %s", (_, created, message, since) => {
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Backup", name: "b", uid: "b", controller: true }];
  const failed = (name: string, from: number, until: number): Job =>
    job({
      metadata: { name: `b-${name}`, generateName: "b-", uid: name, ownerReferences, creationTimestamp: time(from) },
      status: { startTime: time(from), conditions: [condition("Failed", until, { reason: "BackoffLimitExceeded" })] },
    });
  const finding = findingAt({ job: failed("second", created, 150), jobs: [failed("first", 0, 50)], events: [] }, 200);
  expect(finding).toMatchObject({ message: expect.stringMatching(message), since: time(since) });
});

it.each([
  [{ limits: { memory: "32Mi" } }, "32Mi"],
  [undefined, "1Gi"],
])("a container with the resources %j in its status ran out of memory at %s", (resources, limit) => {
  const state = { terminated: { exitCode: 137, reason: "OOMKilled", finishedAt: time(10) } };
  const pod = podOf({
    spec: { containers: [{ name: "main", resources: { limits: { memory: "1Gi" } } }] },
    status: { phase: "Failed", containerStatuses: [{ name: "main", state, ...(resources && { resources }) }] },
  });
  const object = job({ status: { startTime: CREATED, conditions: [condition("Failed", 11)] } });
  expect(findingAt({ job: object, pods: [pod] }, 20)?.message).toContain(`with a limit of ${limit}`);
});

it.each([
  [{ schedulingGroup: {} }, "PodGroupNotScheduled", undefined],
  [{}, "PodNotScheduled", "scheduler default-scheduler"],
  [{ schedulingGroup: {}, schedulerName: "batch" }, "PodNotScheduled", "scheduler batch"],
])("a pod with %j that no scheduler has handled is %s", (spec, reason, cause) => {
  const pod = { ...podOf(), spec: { containers: [{ name: "main" }], ...spec }, status: { phase: "Pending" } };
  const finding = findingAt({ job: job(), pods: [pod], events: [] }, 1_000);
  expect([finding?.reason, finding?.cause]).toEqual([reason, cause]);
});

describe("an object that does not exist", () => {
  it.each([
    ["gadgets.example.com", /^If the pod refers to gadgets.example.com fast, create it/],
    ["volumeattachments.storage.k8s.io", /^Read the kubelet's full message/],
    ["nodes", /^Read the kubelet's full message/],
  ])("of the type %s", (type, text) => {
    const said = { reason: "FailedCreatePodSandBox", message: `failed: ${type} "fast" not found` };
    expect(stepsForCause(said, { pod: podOf() })[0]?.text).toMatch(text);
  });

  it.each([
    [
      'resourceclaimtemplate.resource.k8s.io "gpus" not found',
      /^The pod needs an object that does not exist/,
      undefined,
    ],
    ["the request has timed out", /^Scheduler default-scheduler has not/, "scheduler default-scheduler"],
  ])("keeps the scheduler from trying: %s", (message, expected, cause) => {
    const pod = { ...podOf(), spec: { containers: [{ name: "main" }] }, status: { phase: "Pending" } };
    const events = [eventAbout("export-1-x", "FailedResourceClaimCreation", { message })];
    const finding = findingAt({ job: job(), pods: [pod], events }, 1_000);
    expect([finding?.message, finding?.cause]).toEqual([expect.stringMatching(expected), cause]);
  });

  it("is named by the scheduler", () => {
    const pod = unplaced(0, 'podgroup.scheduling.x-k8s.io "train" not found');
    expect(findingAt({ job: job(), pods: [pod], events: [] }, 1_000)?.message).toMatch(/^The pod needs an object/);
  });
});

it.each([
  ['Error: unknown log level "TRACE"', undefined],
  ["cannot parse the level DEBUG", undefined],
  ["[main] com.example.Importer DEBUG cannot parse the level", "info"],
])("the level of %s is %s", (line, level) => {
  expect(parseLogLine(line).level).toBe(level);
});
