import { expect, it } from "vitest";
import { causeInTarget } from "../../../src/controllers/process/target-metrics.ts";
import { parseTargetMetrics, ThrottlingDetector } from "../../../src/lag/targets/index.ts";

type Totals = readonly [work: number, waits: number];

function sample(name: string, labels: Record<string, string>, value: number) {
  return { name, labels: new Map(Object.entries(labels)), value };
}

function diagnosisAfter(scrapes: readonly Totals[]) {
  const throttling = new ThrottlingDetector();
  for (const [work, waits] of scrapes) {
    const samples = [
      sample("workqueue_work_duration_seconds_sum", { name: "deployment" }, work),
      ...["GET", "PUT"].map((verb) => sample("rest_client_rate_limiter_duration_seconds_sum", { verb }, waits / 2)),
    ];
    throttling.observe(parseTargetMetrics({ samples, types: new Map(), duplicates: 0, malformed: 0 }));
  }
  const [name, queue] = ["kube-controller-manager", "deployment"];
  return causeInTarget({ program: name, queue, group: "apps", resource: "deployments" }, [
    {
      name,
      queues: [{ name: queue, depth: 274, longestRunningSeconds: 1 }],
      caches: [],
      isThrottled: throttling.isThrottled,
    },
  ]);
}

it.each<[string, string, ...Totals[]]>([
  ["a fifth of the work is waiting", "Raise", [100, 20]],
  ["less is waiting", "Find", [100, 19]],
  ["there is too little work to tell", "Find", [9, 9]],
  ["the waits begin after a long life", "Raise", [9_000, 0], [9_010, 9]],
  ["the waits have ended", "Find", [100, 90], [110, 90]],
  ["a scrape is repeated", "Raise", [100, 90], [100, 90]],
  ["the process restarts", "Find", [100, 90], [1, 0]],
])("if %s, the step for a deep queue begins with %s", (_name, word, ...scrapes) => {
  const { cause, remark, next } = diagnosisAfter(scrapes) ?? expect.unreachable();
  expect([cause, next[0]?.text.split(" ")[0]]).toEqual(["deep-queue", word]);
  expect(remark.includes("rate limiter")).toBe(word === "Raise");
});
