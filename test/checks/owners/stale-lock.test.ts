import { describe, expect, it } from "vitest";
import { evaluateObject } from "../../../src/jobs/evaluation/evaluate-object.ts";
import { ownerOrder } from "../../../src/checks/index.ts";
import { ownerResource } from "../../../src/cluster/objects/index.ts";
import { type Pod, resources } from "../../../src/library/kube/index.ts";
import { at, meta } from "../../cluster/builders.ts";
import { CONFIGURATION, ownerObject, time, conditionAt } from "./scene.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";

const MINUTE = 60;
const HOUR = 3_600;

function lockedBy(created: string) {
  const message = `error acquiring the state lock: Lock Info: ID: 7b2c Who: runner@network-tf-runner Version: 1.8 Created: ${created} Info:`;
  return ownerObject({
    conditions: [conditionAt("StateLocked", "True", HOUR, { reason: "TFExecPlanFailed", message })],
  });
}

/** At `CREATED`. */
const locked = lockedBy("2026-01-02 03:04:05.123456 +0000 UTC");

function runner(started: number, phase = "Running"): Pod {
  return { metadata: meta("network-tf-runner"), spec: {}, status: { phase, startTime: time(started) } };
}

function findingAt(object: ReturnType<typeof lockedBy>, pods: readonly Pod[] | undefined, seconds: number) {
  const cluster = new TestCluster();
  if (pods) cluster.declare(resources.pods);
  for (const pod of pods ?? []) cluster.set(resources.pods, pod);
  const subject = { resource: ownerResource(CONFIGURATION), object, order: ownerOrder(CONFIGURATION) };
  return evaluateObject(subject, cluster, at(seconds)).finding;
}

describe("stale-lock for owners with a locked state", () => {
  it("counts from the start of the pod that replaced the lock holder", () => {
    expect(findingAt(locked, [runner(HOUR)], HOUR + 10 * MINUTE - 1)).toMatchObject({
      check: "stale-lock",
      state: "pending",
    });
    expect(findingAt(locked, [runner(HOUR)], HOUR + 10 * MINUTE)).toMatchObject({
      check: "stale-lock",
      reason: "HolderRestarted",
      severity: "warning",
      since: time(HOUR),
      sinceSource: "pod status.startTime",
      owner: { kind: "Configuration", name: "network" },
    });
    expect(findingAt(locked, [runner(HOUR)], 2 * HOUR)?.severity).toBe("warning");
  });

  it("reports nothing while the lock holder runs", () => {
    expect(findingAt(locked, [runner(-5)], 9 * HOUR)).toBeUndefined();
  });

  it("counts from the time of the lock if the pod does not exist", () => {
    expect(findingAt(locked, [], HOUR)).toMatchObject({
      reason: "HolderNotFound",
      since: time(0),
      sinceSource: "lock: Created",
    });
  });

  it("reports nothing if the pods are not known", () => {
    expect(findingAt(locked, undefined, 9 * HOUR)).toBeUndefined();
  });

  it("counts from the condition if the time of the lock is invalid", () => {
    expect(findingAt(lockedBy("yesterday"), [], 2 * HOUR)).toMatchObject({
      since: time(HOUR),
      sinceSource: "condition StateLocked",
    });
  });

  it("searches only the first 4,000 characters of a condition, which limits the time", () => {
    const lockEndingAt = (length: number) => {
      const [typeAndReason, lock] = ["StateLocked TFExecPlanFailed ", " Who: runner@x"];
      const message = lock.padStart(length - typeAndReason.length, ".");
      return ownerObject({
        conditions: [conditionAt("StateLocked", "True", HOUR, { reason: "TFExecPlanFailed", message })],
      });
    };
    expect(findingAt(lockEndingAt(4_000), [], 9 * HOUR)).toMatchObject({
      reason: "HolderNotFound",
      message: expect.stringContaining("pod x,"),
    });
    expect(findingAt(lockEndingAt(4_001), [], 9 * HOUR)).toBeUndefined();
  });

  it("reports nothing for a long message that only resembles a lock", () => {
    const message = `StateLocked Who: ${"@".repeat(100_000)} Created: ${"2026-01-02 ".repeat(10_000)}`;
    expect(
      findingAt(ownerObject({ conditions: [conditionAt("Ready", "False", 5, { message })] }), [], 9 * HOUR),
    ).toBeUndefined();
  });
});
