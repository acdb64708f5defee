import { describe, expect, it } from "vitest";
import { captfOwners, ownerResource } from "../../../src/cluster/objects/index.ts";
import { CREATED } from "../../cluster/builders.ts";
import { CONFIGURATION, findingAt, jobOf, ownerObject, time, conditionAt } from "./scene.ts";

const MINUTE = 60;
const HOUR = 3_600;
const failed = jobOf("network-apply", 10, { type: "Failed", at: HOUR });
const complete = jobOf("network-apply", 10, { type: "Complete", at: HOUR });
const provisioning = ownerObject({ conditions: [conditionAt("Ready", "False", 5, { reason: "Provisioning" })] });
const ready = ownerObject({ conditions: [conditionAt("Ready", "True", 5)] });

function provisioningAt(seconds: number) {
  return findingAt(provisioning, { jobs: [failed] }, seconds);
}

function conflicting(seconds: number) {
  return ownerObject({
    conditions: [
      conditionAt("Synced", "False", seconds, { reason: "ReconcileError" }),
      conditionAt("Ready", "True", 5),
    ],
  });
}

describe("owner-status", () => {
  it("counts from the end of the Job", () => {
    expect(provisioningAt(HOUR + 5 * MINUTE - 1)).toMatchObject({ check: "owner-status", state: "pending" });
    expect(provisioningAt(HOUR + 5 * MINUTE)).toMatchObject({
      check: "owner-status",
      reason: "ProgressingWithFailedJob",
      severity: "warning",
      since: time(HOUR),
      sinceSource: "Job condition Failed",
      object: { apiVersion: "terraform.example.com/v1", kind: "Configuration", name: "network" },
      owner: { kind: "Configuration", name: "network" },
    });
    expect(provisioningAt(HOUR + 30 * MINUTE - 1)?.severity).toBe("warning");
    expect(provisioningAt(HOUR + 30 * MINUTE)?.severity).toBe("warning");
  });

  it.each([
    [
      "an owner that reports the failure",
      ownerObject({ conditions: [conditionAt("Ready", "False", HOUR + 30, { reason: "ApplyFailed" })] }),
    ],
    [
      "an owner whose status changed after the Job had finished",
      ownerObject({ conditions: [conditionAt("Ready", "False", HOUR + 1, { reason: "Provisioning" })] }),
    ],
    [
      "an owner whose observedGeneration is out of date",
      {
        ...provisioning,
        metadata: { ...provisioning.metadata, generation: 2 },
        status: { observedGeneration: 1, conditions: [conditionAt("Ready", "True", 5)] },
      },
    ],
    ["an owner without a status", ownerObject({})],
  ])("reports nothing about %s", (_, object) => {
    expect(findingAt(object, { jobs: [failed] }, 9 * HOUR)).toBeUndefined();
  });

  it("ignores failed Jobs if a newer one has succeeded or runs", () => {
    const again = jobOf("network-apply-2", HOUR + 1, { type: "Complete", at: HOUR + 60 });
    expect(findingAt(ready, { jobs: [failed, again] }, 9 * HOUR)).toBeUndefined();
    expect(findingAt(ready, { jobs: [again, failed] }, 9 * HOUR)).toBeUndefined();
    expect(findingAt(ready, { jobs: [failed, jobOf("network-apply-2", HOUR + 1)] }, 9 * HOUR)).toBeUndefined();
    const old = jobOf("network-apply-0", 1, { type: "Complete", at: 5 });
    expect(findingAt(ready, { jobs: [old, failed] }, 9 * HOUR)).toMatchObject({
      reason: "ReadyWithFailedJob",
      since: time(HOUR),
    });
  });

  it("reports an owner that ignores a completed Job", () => {
    expect(findingAt(provisioning, { jobs: [complete] }, 9 * HOUR)).toMatchObject({
      reason: "ProgressingWithCompletedJob",
      since: time(HOUR),
    });
    const broken = ownerObject({ conditions: [conditionAt("Ready", "False", 5, { reason: "ApplyFailed" })] });
    expect(findingAt(broken, { jobs: [complete] }, 9 * HOUR)).toMatchObject({ reason: "FailedWithCompletedJob" });
    expect(findingAt(ready, { jobs: [complete] }, 9 * HOUR)).toBeUndefined();
  });

  it("uses the phase if there are no conditions", () => {
    const rules = { ...CONFIGURATION, phase: "status.apply.state" };
    const owner = ownerObject({ apply: { state: "ProvisioningAndChecking" } });
    expect(findingAt(owner, { rules, jobs: [failed] }, 9 * HOUR)).toMatchObject({
      check: "owner-status",
      since: time(HOUR),
    });
    expect(findingAt(owner, { jobs: [failed] }, 9 * HOUR)).toBeUndefined();
  });

  it("reports conflicting conditions without a Job", () => {
    expect(findingAt(conflicting(HOUR), {}, HOUR + 20)).toMatchObject({ state: "pending" });
    expect(findingAt(conflicting(HOUR), {}, HOUR + 5 * MINUTE)).toMatchObject({
      reason: "ConflictingConditions",
      since: time(HOUR),
      sinceSource: "condition Synced",
    });
    expect(
      findingAt(
        ownerObject({ conditions: [conditionAt("Synced", "True", HOUR), conditionAt("Ready", "True", 5)] }),
        {},
        9 * HOUR,
      ),
    ).toBeUndefined();
  });

  it.each([
    [{ conditions: "none" }],
    [
      {
        conditions: [
          null,
          7,
          {},
          { type: "Ready" },
          { type: "Ready", status: "True", lastTransitionTime: 5 },
          { type: "Ready", status: "False", message: 7, reason: [] },
        ],
      },
    ],
    [{ conditions: { __proto__: null }, phase: ["Provisioning"] }],
    ["all is well"],
    [null],
  ])("ignores the invalid status %j", (status) => {
    expect(() => findingAt(ownerObject(status), { jobs: [failed] }, 9 * HOUR)).not.toThrow();
  });

  it("caches only the fields that it needs", () => {
    expect(ownerResource(CONFIGURATION).keep).toEqual([
      "status.conditions",
      "status.observedGeneration",
      "spec.paused",
      "status.phase",
    ]);
  });
});

function labels(op: string, name = "network") {
  return {
    "captf.infrastructure.cluster.x-k8s.io/owner-kind": "TerraformCluster",
    "captf.infrastructure.cluster.x-k8s.io/owner-name": name,
    "captf.infrastructure.cluster.x-k8s.io/op": op,
  };
}

describe("owner-status with the rules captf", () => {
  const [rules] = captfOwners;
  if (!rules) throw new Error("captfOwners is empty");
  const apply = jobOf(
    "captf-c-network-apply-a1",
    10,
    { type: "Failed", at: HOUR },
    { ownerReferences: [], labels: labels("apply") },
  );

  it("finds Jobs by their labels, and ignores operations that Ready does not report", () => {
    expect(findingAt(ready, { rules, jobs: [apply] }, 9 * HOUR)).toMatchObject({
      check: "owner-status",
      reason: "ReadyWithFailedJob",
    });
    const drift = { ...apply, metadata: { ...apply.metadata, labels: labels("drift") } };
    expect(findingAt(ready, { rules, jobs: [drift] }, 9 * HOUR)).toBeUndefined();
    const other = { ...apply, metadata: { ...apply.metadata, labels: labels("apply", "other") } };
    expect(findingAt(ready, { rules, jobs: [other] }, 9 * HOUR)).toBeUndefined();
  });

  it("reports a finished Job that the owner waits for", () => {
    const busy = ownerObject({
      conditions: [conditionAt("Ready", "True", 5)],
      activeJob: { name: "captf-c-network-apply-a1" },
    });
    const done = {
      ...apply,
      status: { conditions: [{ type: "Complete", status: "True", lastTransitionTime: time(HOUR) }] },
    };
    expect(findingAt(busy, { rules, jobs: [done] }, HOUR + 5 * MINUTE)).toMatchObject({
      reason: "ActiveJobFinished",
      since: time(HOUR),
    });
    const running = { ...apply, status: { startTime: CREATED, active: 1 } };
    expect(findingAt(busy, { rules, jobs: [running] }, 9 * HOUR)).toBeUndefined();
  });

  it("finds Jobs of an owner with a long name by their owner references", () => {
    const long = ownerObject({ conditions: [conditionAt("Ready", "True", 5)] }, { name: "n".repeat(64) });
    const owned = { ...failed, metadata: { ...failed.metadata, labels: labels("apply", "0123456789abcdef") } };
    expect(
      findingAt(
        long,
        {
          rules,
          jobs: [
            {
              ...owned,
              metadata: {
                ...owned.metadata,
                ownerReferences: [
                  { apiVersion: "x/v1", kind: "TerraformCluster", name: "n", uid: long.metadata.uid, controller: true },
                ],
              },
            },
          ],
        },
        9 * HOUR,
      )?.check,
    ).toBe("owner-status");
  });
});
