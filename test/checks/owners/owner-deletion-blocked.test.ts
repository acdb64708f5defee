import { describe, expect, it } from "vitest";
import { captfOwners } from "../../../src/cluster/objects/index.ts";
import { findingAt, jobOf, ownerObject, time, conditionAt } from "./scene.ts";

const MINUTE = 60;
const HOUR = 3_600;
const DELETED = 10;
const deleting = ownerObject({}, { deletionTimestamp: time(DELETED), finalizers: ["example.com/destroy"] });
const apply = jobOf("network-apply", 1, { type: "Complete", at: 5 });

function deletingAt(seconds: number) {
  return findingAt(deleting, { jobs: [apply] }, seconds);
}

describe("owner-deletion-blocked", () => {
  it("counts from the deletion if there is no destroy Job", () => {
    expect(deletingAt(DELETED + 15 * MINUTE - 1)).toMatchObject({ check: "owner-deletion-blocked", state: "pending" });
    expect(deletingAt(DELETED + 15 * MINUTE)).toMatchObject({
      check: "owner-deletion-blocked",
      reason: "DestroyJobNotFound",
      severity: "warning",
      since: time(DELETED),
      sinceSource: "metadata.deletionTimestamp",
    });
    expect(deletingAt(DELETED + 2 * HOUR - 1)?.severity).toBe("warning");
    expect(deletingAt(DELETED + 2 * HOUR)?.severity).toBe("warning");
  });

  it("reports nothing while a destroy Job runs", () => {
    expect(findingAt(deleting, { jobs: [apply, jobOf("network-destroy", 20)] }, 9 * HOUR)).toBeUndefined();
    expect(findingAt(deleting, { jobs: [apply, jobOf("network-x", 20)] }, 9 * HOUR)).toBeUndefined();
  });

  it("counts from the failure of the newest destroy Job", () => {
    const failures = [1, 2, 3].map((n) => jobOf(`network-destroy-${n}`, n * 100, { type: "Failed", at: n * 100 + 50 }));
    expect(findingAt(deleting, { jobs: [apply, ...failures] }, HOUR)).toMatchObject({
      reason: "DestroyJobFailed",
      since: time(350),
    });
    expect(findingAt(deleting, { jobs: [...failures, jobOf("network-destroy-4", 400)] }, HOUR)).toBeUndefined();
  });

  it("reports a finalizer that remains after the Job has completed", () => {
    const done = jobOf("network-destroy", 20, { type: "Complete", at: 60 });
    expect(findingAt(deleting, { jobs: [done] }, HOUR)).toMatchObject({
      reason: "FinalizerNotRemoved",
      since: time(60),
    });
  });

  it("reports a terminating namespace as the cause", () => {
    expect(findingAt(deleting, { jobs: [apply], namespaceDeleted: 5 }, HOUR)).toMatchObject({
      reason: "NamespaceTerminating",
      since: time(DELETED),
      cause: "namespace shop",
    });
    const running = jobOf("network-destroy", 20);
    expect(findingAt(deleting, { jobs: [apply, running], namespaceDeleted: 30 }, 9 * HOUR)).toBeUndefined();
  });

  it("names a Job that still runs", () => {
    const found = findingAt(deleting, { jobs: [jobOf("network-apply", 1)] }, HOUR);
    expect(found?.message).toBe("There is no destroy Job, and Job shop/network-apply is still running");
  });

  it.each([
    ["without a finalizer", ownerObject({}, { deletionTimestamp: time(DELETED) })],
    ["that is not deleted", ownerObject({}, { finalizers: ["example.com/destroy"] })],
  ])("reports nothing about an owner %s", (_, object) => {
    expect(findingAt(object, { jobs: [apply] }, 9 * HOUR)).toBeUndefined();
  });

  it.each([
    ["example.com/", "DestroyJobNotFound"],
    ["*.com/*", "DestroyJobNotFound"],
    ["*.org/*", undefined],
  ])("with the finalizers %s reports %s", (pattern, reason) => {
    const [rules] = captfOwners.map((usual) => ({ ...usual, finalizers: [pattern] }));
    if (!rules) throw new Error("captfOwners is empty");
    expect(findingAt(deleting, { rules }, HOUR)?.reason).toBe(reason);
  });

  it("reports an owner without Jobs only if its rules name the finalizer", () => {
    expect(findingAt(deleting, {}, 9 * HOUR)).toBeUndefined();
    const [rules] = captfOwners;
    if (!rules) throw new Error("captfOwners is empty");
    const finalizers = ["terraformcluster.infrastructure.cluster.x-k8s.io"];
    const locked = { conditions: [conditionAt("StateReadable", "False", 5, { reason: "StateLocked" })] };
    const found = findingAt(ownerObject(locked, { deletionTimestamp: time(DELETED), finalizers }), { rules }, HOUR);
    expect(found).toMatchObject({ check: "owner-deletion-blocked", reason: "DestroyJobNotFound" });
    expect(found?.evidence).toContain("waits: StateLocked, next check after StateRequeue");
    expect(
      findingAt(ownerObject({}, { deletionTimestamp: time(DELETED), finalizers: ["other/one"] }), { rules }, HOUR),
    ).toBeUndefined();
  });
});
