import { expect, it } from "vitest";
import type { PromSeries } from "../../src/lag/targets/index.ts";
import { exportedNames, findQueues, type QueryOptions } from "../../src/tune/processes.ts";

const JOB = { namespace: "shop", job: "kubernetes-pods" };

function queue(name: string, target: PromSeries["labels"]): PromSeries {
  return { labels: { ...JOB, name, ...target }, samples: [[0, 1]] };
}

function answering(series: readonly PromSeries[]): QueryOptions {
  return { query: () => Promise.resolve(series), selector: "", historySeconds: 60 };
}

it("tells apart the workloads of one scrape job, and names them in a selector only if their queues have one name", async () => {
  const series = [
    queue("order", { pod: "orders-7d9f8b6c55-x2k4p" }),
    queue("order", { pod: "orders-7d9f8b6c55-b7tlm" }),
    queue("order", { pod: "orders-eu-0" }),
    queue("order", { service: "legacy" }),
    queue("invoice", { pod: "billing-0" }),
  ];
  const queues = await findQueues(answering(series));
  expect(queues.map(({ labels, selector }) => [labels["program"], selector.split(",").at(-1)])).toEqual([
    ["orders", 'pod=~"orders-[^-]+-[^-]+"'],
    ["orders-eu", 'pod=~"orders-eu-[^-]+"'],
    ["legacy", 'service="legacy"'],
    ["billing", 'job="kubernetes-pods"'],
  ]);
});

it("calls a program by the name that it exports", async () => {
  const info: PromSeries = { labels: { ...JOB, pod: "manager-0", program: "orders" }, samples: [[0, 1]] };
  const withName = await exportedNames(answering([info]));
  expect(["manager", "billing"].map((program) => withName({ ...JOB, program })["program"])).toEqual([
    "orders",
    "billing",
  ]);
});
