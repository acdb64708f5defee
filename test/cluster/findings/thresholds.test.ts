import { describe, expect, it } from "vitest";
import type { ThresholdRules } from "../../../src/cluster/findings/index.ts";
import { parseLabelSelector, resources } from "../../../src/library/kube/index.ts";
import { at, job, evaluateJob, meta } from "../builders.ts";
import { TestCluster } from "../test-cluster.ts";

const untouched = job({ metadata: { labels: { team: "data" } }, status: {} });
/** By default, job-ignored is critical after 60 s. */
const severityAt = (seconds: number, rules: ThresholdRules): string | undefined => {
  const { finding } = evaluateJob(untouched, [], at(seconds), rules);
  return finding?.state === "stuck" ? finding.severity : finding?.state;
};
const ages = { warningMs: 2_000, criticalMs: 4_000 };

describe("threshold rules", () => {
  it.each<[string, ThresholdRules, boolean]>([
    ["the check", [{ check: "job-ignored", ages }], true],
    ["another check", [{ check: "manager-inactive", ages }], false],
    ["the namespace", [{ check: "job-ignored", namespace: "shop", ages }], true],
    ["another namespace", [{ check: "job-ignored", namespace: "bank", ages }], false],
    ["the label", [{ check: "job-ignored", labels: parseLabelSelector("team=data"), ages }], true],
    ["another label", [{ check: "job-ignored", labels: parseLabelSelector("team=web"), ages }], false],
    [
      "the label and another namespace",
      [{ check: "job-ignored", namespace: "bank", labels: parseLabelSelector("team"), ages }],
      false,
    ],
  ])("apply only if they match: %s", (_, rules, holds) => {
    expect(severityAt(2, rules)).toBe(holds ? "warning" : "pending");
    expect(severityAt(4, rules)).toBe(holds ? "critical" : "pending");
  });

  it.each([
    ["warning: 5m", { warningMs: 300_000 }, ["pending", "pending", "critical"]],
    ["warning: never", { warningMs: Number.POSITIVE_INFINITY }, ["pending", "pending", "pending"]],
    ["critical: 5m", { criticalMs: 300_000 }, ["warning", "warning", "critical"]],
    ["critical: never", { criticalMs: Number.POSITIVE_INFINITY }, ["warning", "warning", "warning"]],
  ])("change a check that is critical by default with only %s", (_, ages, expected) => {
    expect([60, 299, 300].map((seconds) => severityAt(seconds, [{ check: "job-ignored", ages }]))).toEqual(expected);
  });

  it("override earlier rules", () => {
    const rules = [
      { check: "job-ignored", ages },
      { check: "job-ignored", namespace: "shop", ages: { warningMs: 3_000 } },
    ];
    expect(severityAt(2, rules)).toBe("pending");
    expect(severityAt(3, rules)).toBe("warning");
    expect(severityAt(4, rules)).toBe("critical");
  });

  it("match the labels of the controller if it is known", () => {
    const rules = [{ check: "job-ignored", labels: parseLabelSelector("tier=gold"), ages }];
    const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "export", uid: "uid-of-export", controller: true };
    const owned = job({ metadata: { ownerReferences: [owner] }, status: {} });
    const cluster = new TestCluster();
    const evaluation = (): string | undefined => evaluateJob(owned, cluster, at(2), rules).finding?.state;
    expect(evaluation()).toBe("pending");
    const cronJob = { metadata: meta("export", { labels: { tier: "gold" } }), spec: {}, status: {} };
    cluster.set(resources.cronJobs, cronJob);
    expect(evaluation()).toBe("stuck");
  });

  it("determine when the object is evaluated again", () => {
    expect(evaluateJob(untouched, [], at(0), [{ check: "job-ignored", ages }]).dueAt).toBe(at(2));
    const rules = [{ check: "job-ignored", ages: { warningMs: 40_000, criticalMs: 44_000 } }];
    const dueTimes = [40, 44].map((seconds) => evaluateJob(untouched, [], at(seconds), rules).dueAt);
    expect(dueTimes).toEqual([at(44), undefined]);
  });
});
