import { describe, expect, it } from "vitest";
import { captfOwners } from "../../../src/cluster/objects/index.ts";
import { at } from "../../cluster/builders.ts";
import { findingAt, jobOf, evaluationAt, ownerObject, time, conditionAt } from "./scene.ts";

const MINUTE = 60;
const HOUR = 3_600;
const [cluster, machine] = captfOwners;
if (!cluster || !machine) throw new Error("captfOwners is empty");

const hourly = { drift: { intervalSeconds: HOUR } };
const checked = { lastDriftCheck: time(0) };
/** The interval plus 10% jitter. */
const due = HOUR + 6 * MINUTE;

function drift(end?: { type: "Complete" | "Failed"; at: number }) {
  return jobOf("captf-c-network-drift-a1", HOUR, end, {
    ownerReferences: [],
    labels: {
      "captf.infrastructure.cluster.x-k8s.io/owner-kind": "TerraformCluster",
      "captf.infrastructure.cluster.x-k8s.io/owner-name": "network",
      "captf.infrastructure.cluster.x-k8s.io/op": "drift",
    },
  });
}

function health(annotateMachine: boolean) {
  return { remediation: { annotateMachine, healthCheckIntervalSeconds: 300 } };
}

describe("run-overdue for owners", () => {
  it("counts from the latest time at which the run was due", () => {
    const found = (seconds: number) => findingAt(ownerObject(checked, {}, hourly), { rules: cluster }, seconds);
    expect(found(due - 1)).toBeUndefined();
    expect(found(due + 2 * MINUTE - 1)).toMatchObject({ check: "run-overdue", state: "pending" });
    expect(found(due + 2 * MINUTE)).toMatchObject({
      check: "run-overdue",
      reason: "ScheduleOverdue",
      severity: "warning",
      since: time(due),
      sinceSource: "status.lastDriftCheck + spec.drift.intervalSeconds + 10%",
    });
    expect(found(due + 2 * HOUR - 1)?.severity).toBe("warning");
    expect(found(due + 2 * HOUR)?.severity).toBe("warning");
    expect(evaluationAt(ownerObject(checked, {}, hourly), { rules: cluster }, 300).dueAt).toBe(at(due));
  });

  it("reports nothing while a Job does the work", () => {
    const object = ownerObject(checked, {}, hourly);
    expect(findingAt(object, { rules: cluster, jobs: [drift()] }, 9 * HOUR)).toBeUndefined();
    const jobs = [drift({ type: "Failed", at: HOUR + 60 })];
    expect(findingAt(object, { rules: cluster, jobs }, 9 * HOUR)?.reason).toBe("ScheduleOverdue");
  });

  it.each([
    ["is off", ownerObject(checked, {}, { drift: { intervalSeconds: 0 } })],
    ["has no interval of its own", ownerObject(checked, {}, {})],
    ["has never run", ownerObject({}, {}, hourly)],
    ["is paused", ownerObject(checked, { annotations: { "cluster.x-k8s.io/paused": "" } }, hourly)],
    ["is deleted", ownerObject(checked, { deletionTimestamp: time(5) }, hourly)],
    ["has an invalid time", ownerObject({ lastDriftCheck: "soon" }, {}, hourly)],
  ])("reports nothing about a schedule that %s", (_, object) => {
    expect(findingAt(object, { rules: cluster }, 9 * HOUR)).toBeUndefined();
  });

  it.each([
    ["spec.every", HOUR, "spec.every 3600"],
    ["spec.every", "1h", "spec.every 1h"],
    ["{.spec.every}", "60m0s", "{.spec.every} 60m0s"],
    ["1h", undefined, "every 1h"],
    ["3600", undefined, "every 3600"],
  ])("reads the interval %s with the value %j", (every, value, evidence) => {
    const rules = { ...cluster, schedules: [{ name: "sync", every, last: "status.lastDriftCheck", ops: [] }] };
    const object = ownerObject(checked, {}, { every: value });
    expect(findingAt(object, { rules }, due - 1)).toBeUndefined();
    expect(findingAt(object, { rules }, due + 2 * MINUTE)).toMatchObject({
      reason: "ScheduleOverdue",
      since: time(due),
      evidence: [`${evidence}, status.lastDriftCheck ${time(0)}`],
    });
  });

  it.each(["often", { hours: 1 }])("gives no all-clear for the interval %j", (intervalSeconds) => {
    const object = ownerObject(checked, {}, { drift: { intervalSeconds } });
    expect(findingAt(object, { rules: cluster }, HOUR)).toMatchObject({
      reason: "UnparseableSchedule",
      severity: "warning",
    });
  });

  it.each([
    ["spec.mode==auto", "auto", "ScheduleOverdue"],
    ["spec.mode==auto", "manual", undefined],
    ["spec.mode", "true", "ScheduleOverdue"],
    ["spec.mode", "false", undefined],
  ])("is enabled by %s with the value %s: %s", (enabledBy, mode, reason) => {
    const rules = { ...cluster, schedules: cluster.schedules.map((schedule) => ({ ...schedule, enabledBy })) };
    expect(findingAt(ownerObject(checked, {}, { ...hourly, mode }), { rules }, 9 * HOUR)?.reason).toBe(reason);
  });

  it("reports an owner that waits as queued", () => {
    const conditions = [conditionAt("DriftJobSucceeded", "Unknown", 5, { reason: "WaitingForRunLease" })];
    const found = findingAt(ownerObject({ ...checked, conditions }, {}, hourly), { rules: cluster }, 9 * HOUR);
    expect(found).toMatchObject({ check: "queued", state: "queued" });
  });

  it("considers the field that enables a schedule", () => {
    const status = { lastRefresh: time(0) };
    expect(findingAt(ownerObject(status, {}, health(true)), { rules: machine }, HOUR)?.message).toContain(
      "health check",
    );
    expect(findingAt(ownerObject(status, {}, health(false)), { rules: machine }, HOUR)).toBeUndefined();
  });
});

function waiting(status: string, reason: string) {
  return ownerObject({ conditions: [conditionAt("X", status, 5, { reason })] });
}

describe("queued for owners", () => {
  it.each([
    ["WaitingForRunLease", "GateRequeue"],
    ["StateLocked", "StateRequeue"],
    ["PlanAwaitingApproval", "RetryMax"],
  ])("reports an owner with the reason %s as queued, never as stuck", (reason, interval) => {
    for (const seconds of [5, HOUR, 100 * HOUR]) {
      expect(findingAt(waiting("Unknown", reason), { rules: cluster }, seconds)).toMatchObject({
        check: "queued",
        reason: "Waiting",
        state: "queued",
        severity: "info",
        since: time(5),
        message: `The owner is waiting (${reason}), and checks again after ${interval}`,
      });
    }
  });

  it.each([
    ["a condition that is True", "True", "StateLocked"],
    ["an unknown reason", "False", "constructor"],
  ])("reports nothing for %s", (_, status, reason) => {
    expect(findingAt(waiting(status, reason), { rules: cluster }, HOUR)).toBeUndefined();
  });
});
