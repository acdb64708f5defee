import { describe, expect, it } from "vitest";
import { noopMeter } from "../../../src/library/base/index.ts";
import { type Finding, RootCauses } from "../../../src/cluster/findings/index.ts";
import { Findings } from "../../../src/jobs/evaluation/open-findings.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { at, evaluateJob, job, waitingPod } from "../builders.ts";

const base = evaluateJob(job(), [waitingPod("ContainerCreating")], at(3_600)).finding as Finding;

/** Returns the name of the object that explains each finding. */
function causesOf(...changes: readonly Partial<Finding>[]): (string | undefined)[] {
  const findings = new Findings({ meter: noopMeter });
  for (const [index, change] of changes.entries()) {
    const object = change.object ?? { ...base.object, name: `object-${index}` };
    findings.of(resources.jobs).set(`${object.namespace}/${object.name}`, { ...base, object, ...change });
  }
  return findings.list(undefined).map(({ causedBy }) => causedBy?.name);
}

describe("a pod that is not scheduled", () => {
  const object = { ...base.object, kind: "Lease", namespace: "kube-system", name: "kube-scheduler" };
  const leader = { check: "stale-lock", reason: "LeaseNotRenewed", object };

  it("follows from a missing leader of kube-scheduler, unless it has another scheduler", () => {
    expect(causesOf(leader, { cause: "scheduler default-scheduler" })).toEqual([undefined, "kube-scheduler"]);
    expect(causesOf(leader, { cause: "scheduler volcano" })).toEqual([undefined, undefined]);
  });

  it("follows from that leader also if it has a PodGroup", () => {
    expect(causesOf(leader, { reason: "PodGroupNotScheduled" })).toEqual([undefined, "kube-scheduler"]);
    expect(causesOf(leader, { reason: "SchedulingGated" })).toEqual([undefined, undefined]);
  });
});

describe("a finalizer that remains", () => {
  const object = { ...base.object, kind: "Lease", namespace: "kube-system", name: "kube-controller-manager" };
  const leader = { check: "stale-lock", reason: "LeaseNotRenewed", object };

  it.each([
    ["job-deletion-blocked", "ForegroundDeletion", object.name],
    ["job-deletion-blocked", "CustomFinalizer", undefined],
    ["tracking-finalizer", "JobFinished", object.name],
    ["tracking-finalizer", "JobNotFound", object.name],
  ])("follows from a missing leader only if that would remove it: %s, %s", (check, reason, cause) => {
    expect(causesOf(leader, { check, reason })).toEqual([undefined, cause]);
  });
});

describe("a run without a sandbox", () => {
  const owner = { kind: "CronJob", name: "backup" };
  const volume = { check: "volume-mount", reason: "FailedAttachVolume", owner };

  it("follows from the volume of another run of the same CronJob", () => {
    expect(causesOf(volume, { owner })).toEqual([undefined, "object-0"]);
    expect(causesOf(volume, { owner: { ...owner, name: "report" } })).toEqual([undefined, undefined]);
  });
});

describe("what waits for Kueue", () => {
  const lease = { ...base.object, kind: "Lease", namespace: "batch-system", name: "c1f6bfd2.kueue.x-k8s.io" };
  const leader = { check: "stale-lock", reason: "LeaseNotRenewed", object: lease };
  const object = { ...base.object, kind: "Controller", namespace: "", name: "kueue" };
  const silent = { check: "no-answer", reason: "NoLeader", severity: "warning", object } as const;
  const queued = { check: "queued", reason: "Queued", state: "queued", severity: "info" } as const;
  const causeOf = (root: Partial<Finding>, effect: Partial<Finding>): string | undefined =>
    new RootCauses([{ ...base, ...root }]).link({ ...base, ...effect }).causedBy?.name;

  it.each<Partial<Finding>>([
    queued,
    { check: "kueue-inadmissible", reason: "WorkloadMissing", cause: "manager Kueue" },
    { check: "kueue-suspended" },
    { check: "kueue-quota-leak" },
  ])("$check follows from its lease or its controller, but from no other", (effect) => {
    expect([causeOf(leader, effect), causeOf(silent, effect)]).toEqual([lease.name, "kueue"]);
    expect(causeOf({ ...leader, object: { ...lease, name: "other" } }, effect)).toBeUndefined();
    expect(causeOf({ ...silent, object: { ...object, name: "other" } }, effect)).toBeUndefined();
  });

  it("follows from a remark only if Kueue is scaled to zero", () => {
    expect(causeOf({ ...silent, severity: "info", cause: "scaled-to-zero" }, queued)).toBe("kueue");
    expect(causeOf({ ...silent, severity: "info" }, queued)).toBeUndefined();
  });

  it("does not include a Job whose queue is missing", () => {
    expect(causeOf(silent, { check: "kueue-inadmissible", reason: "QueueNotFound" })).toBeUndefined();
  });
});
