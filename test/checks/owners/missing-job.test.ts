import { describe, expect, it } from "vitest";
import { evaluateObject } from "../../../src/jobs/evaluation/evaluate-object.ts";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import { type OwnerObject, ownerResource } from "../../../src/cluster/objects/index.ts";
import { ownerOrder } from "../../../src/checks/index.ts";
import { type Job, resources } from "../../../src/library/kube/index.ts";
import { at } from "../../cluster/builders.ts";
import { CONFIGURATION, jobOf, ownerObject, time, conditionAt } from "./scene.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";

const rules = { ...CONFIGURATION, activeJob: "status.activeJob" };
const conditions = [conditionAt("Ready", "False", 5, { reason: "Applying" })];
const waiting = ownerObject({ activeJob: "network-apply", conditions });

/** Evaluates at each of these seconds after `CREATED`, and returns the last finding. */
function findingAfter(object: OwnerObject, jobs: readonly Job[], ...seconds: readonly number[]): Finding | undefined {
  const cluster = new TestCluster();
  cluster.declare(resources.jobs);
  for (const job of jobs) cluster.set(resources.jobs, job);
  const subject = { resource: ownerResource(rules), object, order: ownerOrder(rules) };
  return seconds.map((second) => evaluateObject(subject, cluster, at(second)).finding).at(-1);
}

describe("missing-job", () => {
  it("counts from the first evaluation without the Job", () => {
    expect(findingAfter(waiting, [], 60, 179)).toMatchObject({ check: "missing-job", state: "pending" });
    expect(findingAfter(waiting, [], 60, 180)).toMatchObject({
      check: "missing-job",
      reason: "ActiveJobNotFound",
      state: "stuck",
      severity: "warning",
      since: time(60),
      sinceSource: "observed",
      message: "Job shop/network-apply does not exist",
    });
    expect(findingAfter(waiting, [], 60, 659)?.severity).toBe("warning");
    expect(findingAfter(waiting, [], 60, 660)?.severity).toBe("warning");
  });

  it.each<[string, OwnerObject, readonly Job[]]>([
    ["the Job exists", waiting, [jobOf("network-apply", 10)]],
    ["the owner has no active Job", ownerObject({ conditions }), []],
    ["the owner is paused", ownerObject({ activeJob: "network-apply", conditions }, {}, { paused: true }), []],
    [
      "observedGeneration is out of date",
      ownerObject({ activeJob: "a", observedGeneration: 1 }, { generation: 2 }),
      [],
    ],
  ])("reports nothing if %s", (_, object, jobs) => {
    expect(findingAfter(object, jobs, 60, 86_400)).toBeUndefined();
  });

  it("reports nothing if the Jobs are not known", () => {
    const subject = { resource: ownerResource(rules), object: waiting, order: ownerOrder(rules) };
    expect(evaluateObject(subject, new TestCluster(), at(86_400)).finding).toBeUndefined();
  });
});
