import { describe, expect, it } from "vitest";
import { noopMeter } from "../../../src/runtime/base/index.ts";
import type { Finding } from "../../../src/monitor/findings/index.ts";
import { Findings } from "../../../src/monitor/jobs/index.ts";
import { resources } from "../../../src/runtime/kube/index.ts";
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
});

describe("a run without a sandbox", () => {
  const owner = { kind: "CronJob", name: "backup" };
  const volume = { check: "volume-mount", reason: "FailedAttachVolume", owner };

  it("follows from the volume of another run of the same CronJob", () => {
    expect(causesOf(volume, { owner })).toEqual([undefined, "object-0"]);
    expect(causesOf(volume, { owner: { ...owner, name: "report" } })).toEqual([undefined, undefined]);
  });
});
