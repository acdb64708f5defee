import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { Problems } from "../../../src/problems/index.ts";
import { AlertDecider } from "../../../src/jobs/alerts/decide.ts";
import { evaluatedTypes, OfflineEvaluation } from "../../../src/jobs/index.ts";
import { ClusterSnapshot } from "../../../src/cluster/objects/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { at, job } from "../../cluster/builders.ts";
import { condition, time } from "../../checks/scene.ts";

function heapUsed(): number {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  return process.memoryUsage().heapUsed;
}

it("memory stays bounded when 100,000 Jobs with unique names fail and are deleted", { timeout: 300_000 }, () => {
  const snapshot = new ClusterSnapshot();
  snapshot.declare(resources.pods);
  const types = evaluatedTypes([]).filter(({ resource }) => resource === resources.jobs);
  const evaluation = new OfflineEvaluation(snapshot, { types });
  const { findings } = evaluation;
  const decider = new AlertDecider({
    problems: new Problems(),
    workloads: findings.workloads,
    findJob: () => null,
    installedAt: () => 0,
    sinceMsOf: (one) => findings.sinceMsOf(one),
  });
  const heaps = new Map<number, number>();
  for (let index = 1; index <= 100_000; index++) {
    // All fail within a day, so that none expires. A program deletes every second one at once, and a person the others.
    const second = Math.floor(index / 2);
    const metadata = { name: `task-0${index}`, uid: `uid-${index}`, creationTimestamp: time(second - 60) };
    const conditions = [
      condition("Failed", index % 2 === 0 ? second : second - 30, { reason: "BackoffLimitExceeded" }),
    ];
    const failed = job({ metadata, status: { failed: 1, conditions } });
    snapshot.set(resources.jobs, failed);
    evaluation.apply([[resources.jobs, failed]], at(second));
    snapshot.delete(resources.jobs, failed.metadata);
    evaluation.apply([[resources.jobs, failed]], at(second));
    if (index % 10_000 !== 0) continue;
    decider.decide(findings.list(undefined), at(second));
    // The table of a WeakMap grows with the keys between two full collections, so they must come at fixed points.
    heaps.set(index, heapUsed());
  }
  expect(findings.list(undefined)).toHaveLength(2_000);
  expect(findings.workloads.all().length).toBeLessThanOrEqual(10_000);
  expect(findings.workloads.allRuns().length).toBeLessThanOrEqual(10_000);
  // 40 bytes for each further Job would exceed this.
  expect(heaps.get(100_000)! - heaps.get(50_000)!).toBeLessThan(2_000_000);
});
