import { describe, expect, it } from "vitest";
import { type Finding, SharedCauses } from "../../src/cluster/findings/index.ts";
import { podTimeline } from "../../src/cluster/objects/index.ts";
import type { Pod } from "../../src/library/kube/index.ts";
import { CREATED, job } from "../cluster/builders.ts";
import { condition, eventAbout, findingAt, nodeNamed, podOf, type Scene, time } from "./scene.ts";

const about = (reason: string, first: number, message = "") => eventAbout("export-1-x", reason, { first, message });
const running = job({ status: { startTime: CREATED, active: 1 } });

function waiting(reason: string, more: Partial<Pod["status"]> = {}): Pod["status"] {
  return {
    phase: "Pending",
    startTime: CREATED,
    containerStatuses: [{ name: "main", state: { waiting: { reason } } }],
    ...more,
  };
}

function openIn(...events: ReturnType<typeof about>[]): string[] {
  return podTimeline(undefined, events).open.map(({ reason }) => reason);
}

describe("the story of a pod", () => {
  const mount = about("FailedMount", 10, 'volume "v": secret "tls" not found');

  it("ends an event with a later step, in any order of the input", () => {
    const pull = about("Pulling", 20, 'Pulling image "a"');
    expect([openIn(mount), openIn(mount, pull), openIn(pull, mount)]).toEqual([
      ["FailedMount"],
      ["Pulling"],
      ["Pulling"],
    ]);
  });

  it("ends a pull only with the result for its image", () => {
    const pull = about("Pulling", 20, 'Pulling image "a"');
    expect(openIn(pull, about("Pulled", 30, 'pulled image "a"'))).toEqual([]);
    expect(openIn(pull, about("Pulled", 30, 'pulled image "b"'))).toEqual(["Pulling"]);
  });

  it("quotes the message of an unknown runtime, and has no shared cause", () => {
    const events = [about("FailedCreatePodSandBox", 10, "hypervisor says no")];
    const found = findingAt({ job: running, pods: [podOf({ status: waiting("ContainerCreating") })], events }, 3_600);
    expect(found?.message).toBe("The pod's sandbox does not start: hypervisor says no");
    expect(found?.next[0]?.text).toContain("isn't clear from the message whether");
    expect(found?.cause).toBeUndefined();
  });

  it("ignores the events of an earlier pod with the same name", () => {
    const old = { ...mount, involvedObject: { ...mount.involvedObject, uid: "earlier" } };
    const scene = { job: running, pods: [podOf({ status: waiting("ContainerCreating") })] };
    expect(findingAt({ ...scene, events: [mount] }, 3_600)?.check).toBe("volume-mount");
    expect(findingAt({ ...scene, events: [old] }, 3_600)?.message).toContain("the cause is unknown");
  });

  it.each([
    [100, "was killed because it failed its liveness probe"],
    [50, "exited with code 137"],
  ])("blames a probe that has failed at second %d only if the kill follows it", (second, what) => {
    const status = {
      phase: "Failed",
      containerStatuses: [{ name: "main", state: { terminated: { exitCode: 137, finishedAt: time(105) } } }],
    };
    const events = [
      about("Unhealthy", second, "Liveness probe failed: refused"),
      about("Killing", 100, "Stopping container main"),
    ];
    const scene = { job: job({ status: { startTime: CREATED, failed: 1 } }), pods: [podOf({ status })], events };
    expect(findingAt(scene, 110)?.message).toContain(what);
  });
});

/** The node is lost at this second, and its pod is evicted five minutes later. */
function evictedAfter(lost: number): Scene {
  const conditions = [condition("DisruptionTarget", lost + 300, { reason: "DeletionByTaintManager" })];
  const pod = podOf({
    metadata: { deletionTimestamp: time(lost + 330) },
    status: waiting("ImagePullBackOff", { conditions }),
  });
  const node = {
    ...nodeNamed("worker-1", "Unknown"),
    status: { conditions: [condition("Ready", lost, { status: "Unknown" })] },
  };
  return { job: running, pods: [pod], nodes: [node] };
}

describe("a lost node", () => {
  it("ends no warning that the Job had before", () => {
    expect(findingAt(evictedAfter(600), 3_600)).toMatchObject({ check: "image-pull", since: time(0), state: "stuck" });
  });

  it("explains a Job whose problem was pending then", () => {
    expect(findingAt(evictedAfter(599), 3_600)).toMatchObject({
      reason: "NodeLost",
      since: time(599),
      cause: "node worker-1",
    });
  });
});

it.each([
  ["another", "node worker-1"],
  ["export-1", undefined],
])("a node is blamed only if a pod of the owner %s makes no progress too", (name, cause) => {
  const own = findingAt(
    { job: running, pods: [podOf({ status: waiting("ContainerCreating") })], events: [] },
    3_600,
  ) as Finding;
  const other = { ...own, owner: { kind: "Job", name } };
  expect(new SharedCauses([own, other]).link(own).cause).toBe(cause);
});

it.each([
  ["Indexed", "warning"],
  ["NonIndexed", "info"],
])("a quota that admits only some pods of a Job in mode %s is a finding of severity %s", (completionMode, severity) => {
  const subject = job({
    spec: { completionMode, completions: 3, parallelism: 3 },
    status: { startTime: CREATED, active: 1, ready: 1 },
  });
  const events = [eventAbout("export-1", "FailedCreate", { message: "exceeded quota: small", first: 1, last: 590 })];
  const found = findingAt({ job: subject, pods: [podOf()], events }, 600);
  expect(found).toMatchObject({ check: "quota-exceeded", severity });
  expect(found?.message).toMatch(/^Only 1 of 3 pods exist/);
});
