import { describe, expect, it } from "vitest";
import { type Finding, SharedCauses } from "../../../src/cluster/findings/index.ts";
import { CREATED, job } from "../builders.ts";
import { condition, eventAbout, findingAt, podOf, type Scene, time } from "../../checks/scene.ts";

const ACTIVE = job({ status: { startTime: CREATED, active: 1 } });
const CREATING = {
  phase: "Pending",
  containerStatuses: [{ name: "main", state: { waiting: { reason: "ContainerCreating" } } }],
};

const sandbox = (message: string): Scene => ({
  job: ACTIVE,
  pods: [podOf({ status: CREATING })],
  events: [eventAbout("export-1-x", "FailedCreatePodSandBox", { first: 10, message })],
});

function scheduling(message: string): Scene {
  const conditions = message
    ? [condition("PodScheduled", 0, { status: "False", reason: "SchedulerError", message })]
    : [];
  return { job: ACTIVE, pods: [{ ...podOf(), spec: {}, status: { phase: "Pending", conditions } }], events: [] };
}

function denial(why: string): Scene {
  const message = `Error creating: admission webhook "rules.example.com" denied the request: ${why}`;
  const events = [eventAbout("export-1", "FailedCreate", { first: 1, last: 3_590, message })];
  return { job: job({ status: { startTime: CREATED } }), events };
}

/** The causes of the Jobs shop/export and bank/sync, with one scene each. */
function causesOf(...scenes: readonly Scene[]): readonly (string | undefined)[] {
  const findings = scenes.map((scene, index): Finding => {
    const finding = findingAt(scene, 3_600) as Finding;
    expect(finding.state).toBe("stuck");
    const [namespace, name] = index === 0 ? ["shop", "export"] : ["bank", "sync"];
    return { ...finding, object: { ...finding.object, namespace, name }, owner: { kind: "Job", name } };
  });
  const shared = new SharedCauses(findings);
  return findings.map((finding) => shared.link(finding).cause);
}

const NO_ADDRESS = "failed to setup network for sandbox: no IP addresses available in range set";
const NONE = [undefined, undefined];

const ofCriO = (namespace: string, pod: string, id: string): string =>
  `Failed to create pod sandbox: failed to create pod network sandbox k8s_${pod}_${namespace}_${id}_0(${id.repeat(30)}): ` +
  `plugin type="bridge" failed (add): dial tcp 192.0.2.1:${id}: i/o timeout for pod ${namespace}_${pod}`;

describe("a node", () => {
  it.each([
    [NO_ADDRESS, NO_ADDRESS],
    [ofCriO("shop", "export-bcdfg", "4711"), ofCriO("bank", "sync-hjklm", "31337")],
  ])("is the cause if the messages agree: %s", (one, other) => {
    expect(causesOf(sandbox(one), sandbox(other))).toEqual(["node worker-1", "node worker-1"]);
  });

  it("is not the cause if they differ", () => {
    expect(causesOf(sandbox(NO_ADDRESS), sandbox("hypervisor says no"))).toEqual(NONE);
  });

  it.each([
    "prepare dynamic resources: ResourceClaim not created yet",
    "can't set `spec.hostUsers: false`, runtime does not support it",
    'secret "vpn" not found',
    'no runtime for "kata" is configured',
  ])("is not the cause if both say %s", (message) => {
    expect(causesOf(sandbox(message), sandbox(message))).toEqual(NONE);
  });

  it.each([
    ["pod a is not allowed to use ResourceClaim a-gpu", "get resourceclaims"],
    ["driver gpu.example.com is not registered", "spec.nodeName=worker-1"],
  ])("after %j, leaves the first step to: %s", (message, command) => {
    const events = [eventAbout("export-1-x", "FailedPrepareDynamicResources", { first: 10, message })];
    expect(findingAt({ ...sandbox(""), events }, 3_600)?.next[0]?.command).toContain(command);
  });

  it.each([
    [{ deletionTimestamp: time(30) }, "worker-1"],
    [{}, undefined],
  ])("is suspected of keeping a deleted Job only if its pod is deleted too: %j", (metadata, node) => {
    const deleted = job({ metadata: { deletionTimestamp: time(0), finalizers: ["foregroundDeletion"] } });
    expect(findingAt({ job: deleted, pods: [podOf({ metadata })] }, 3_600)?.node).toBe(node);
  });
});

describe("a scheduler", () => {
  const SCHEDULER = "scheduler default-scheduler";
  const EXTENDER = 'Post "http://extender/filter": connection refused';
  const OWN = 'running PreFilter plugin "NodeAffinity": values[0]: Invalid value: "a b"';

  it.each([
    [[""], [SCHEDULER]],
    [[EXTENDER], [undefined]],
    [
      [EXTENDER, EXTENDER],
      [SCHEDULER, SCHEDULER],
    ],
    [[EXTENDER, "internal error"], NONE],
    [[OWN, OWN], NONE],
  ])("that has responded %j gives the causes %j", (messages, causes) => {
    expect(causesOf(...messages.map(scheduling))).toEqual(causes);
  });
});

describe("a webhook", () => {
  const WEBHOOK = "webhook rules.example.com";

  it.each([
    [["set a team"], [WEBHOOK]],
    [
      ["set a team", "set a team"],
      [WEBHOOK, WEBHOOK],
    ],
    [["set a team", "pin the image"], NONE],
  ])("that denies with %j gives the causes %j", (messages, causes) => {
    expect(causesOf(...messages.map(denial))).toEqual(causes);
  });
});

it("compares the shared texts of findings, however their messages are worded", () => {
  const finding = findingAt(sandbox(NO_ADDRESS), 3_600) as Finding;
  const other = { ...finding, owner: { kind: "Job", name: "sync" } };
  const causeWith = (changes: Partial<Finding>) =>
    new SharedCauses([finding, { ...other, ...changes }]).link(finding).cause;
  expect(causeWith({ message: "Other words: with a colon. Also: more" })).toBe("node worker-1");
  expect(causeWith({ sharedText: "hypervisor says no" })).toBeUndefined();
});
