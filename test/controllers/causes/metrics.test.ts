// What the Prometheus metrics of a controller's pods show.
import { describe, expect, it } from "vitest";
import {
  evidenceInMetrics,
  factsInMetrics,
  failingReconciles,
  longHungWorker,
} from "../../../src/controllers/causes/metrics.ts";
import {
  type MetricSample,
  metricsOfWorkload,
  type ProgramMetrics,
  readProgramMetrics,
} from "../../../src/controllers/causes/program-metrics.ts";
import { ago, commandsOf, factsOf, metricsOf, NOW, processOf, RESTART, SAVE_LOG, workload } from "./facts.ts";

type Metrics = Partial<ProgramMetrics>;

const queue = (value: number, name = "widget", pod = "pod-1"): MetricSample => ({ labels: { name, pod }, value });
const requests = (value: number, code: string): MetricSample => ({ labels: { code }, value });
const reconciles = (value: number, result: string, controller = "widget"): MetricSample => ({
  labels: { controller, result },
  value,
});
const measured = (metrics: Metrics): Parameters<typeof evidenceInMetrics>[0] => ({
  metrics: metricsOf(metrics),
  workload: workload(),
  pods: {},
});

describe("the evidence for waiting objects of the queue `widget`", () => {
  const DEEP = "deep-queue: its work queue widget is deep";
  const FAILING = "api-errors: its requests to the API server fail";

  it.each<[string, Metrics, string?]>([
    ["no metrics", {}],
    ["a worker that is busy for 59s", { longestSeconds: [queue(59)] }],
    [
      "a worker that is busy for 60s",
      { longestSeconds: [queue(1), queue(60), queue(2)] },
      "hung-worker: a worker on its widget queue is stuck",
    ],
    ["a busy worker of another queue", { longestSeconds: [queue(0), queue(60, "gadget")] }],
    [
      "a busy worker, if no queue has that name",
      { longestSeconds: [queue(60, "gadget")] },
      "hung-worker: a worker on its gadget queue is stuck",
    ],
    ["a depth of 9", { depth: [queue(9)] }],
    ["a depth of 10", { depth: [queue(10)] }, DEEP],
    [
      "a depth that was lower",
      { depth: [queue(10)], earlierDepth: [queue(0, "gadget"), queue(9)] },
      "deep-queue: its work queue widget is growing",
    ],
    ["a depth that was the same", { depth: [queue(10)], earlierDepth: [queue(10)] }, DEEP],
    ["a depth that was lower in another queue", { depth: [queue(10)], earlierDepth: [queue(9, "gadget")] }, DEEP],
    [
      "a depth that was lower in another pod",
      { depth: [queue(10)], earlierDepth: [queue(9, "widget", "pod-2")] },
      DEEP,
    ],
    ["two 403s and two 500s", { requests: [requests(2, "403"), requests(2, "500"), requests(9, "404")] }],
    [
      "three 403s",
      { requests: [requests(3, "403"), requests(9, "500")] },
      "forbidden: the API server rejects its requests with 403, so it may lack a permission",
    ],
    ["three server errors", { requests: [requests(1, "500"), requests(1.9, "503")] }, FAILING],
    ["three requests without a response", { requests: [requests(3, "<error>")] }, FAILING],
  ])("with %s", (_, metrics, expected) => {
    const found = evidenceInMetrics(measured(metrics), "widget", NOW);
    expect(found.map(({ explanation }) => `${explanation?.cause}: ${explanation?.text}`)).toEqual(
      expected ? [expected] : [],
    );
  });

  it.each([
    ["three of five", [reconciles(3, "error"), reconciles(2, "success")], "reconcile-errors"],
    ["three of six", [reconciles(3, "error"), reconciles(3, "success")], undefined],
    ["two of two", [reconciles(2, "error")], undefined],
    ["those of another controller", [reconciles(3, "error", "gadget")], undefined],
  ])("if %s reconciles fail", (_, samples, cause) => {
    expect(failingReconciles(measured({ reconciles: samples }), "widget")?.cause).toBe(cause);
  });
});

const busy = (seconds: number): ProgramMetrics => metricsOf({ longestSeconds: [queue(seconds)] });

describe("a worker, while nothing waits", () => {
  it("raises a finding after an hour", () => {
    const [found] = longHungWorker(factsOf({ metrics: busy(3_600) }), NOW);
    expect(found).toMatchObject({ kind: "hung-worker", alone: { reason: "WorkerHangs", since: ago("1h") } });
    expect(commandsOf(found?.explanation)).toEqual([SAVE_LOG, RESTART]);
  });

  it.each([
    ["a second earlier", { metrics: busy(3_599) }],
    ["without its metric", { metrics: metricsOf() }],
    ["without Prometheus", {}],
    ["without a workload", { metrics: busy(3_600), process: processOf({ workload: undefined }) }],
  ])("raises none %s", (_, program) => {
    expect(longHungWorker(factsOf(program), NOW)).toEqual([]);
  });
});

describe("the summary of the metrics", () => {
  const ALL = metricsOf({
    longestSeconds: [queue(1)],
    depth: [queue(1)],
    reconciles: [reconciles(2, "error"), reconciles(5, "success")],
    requests: [requests(1, "403"), requests(2, "500"), requests(4, "200")],
  });

  it("has one line per metric", () => {
    expect(factsInMetrics(ALL)).toEqual([
      "A worker on queue widget has been busy for 1s",
      "Its deepest work queue is widget, with a depth of 1",
      "In the last 10 minutes, 2 of 7 reconciles failed",
      "In the last 10 minutes, 1 of 7 requests got a 403, and 2 got a 5xx or no response",
    ]);
  });

  it.each<[Metrics, string]>([
    [{ longestSeconds: [queue(0.9)] }, "No reconcile has been running for a second or more"],
    [{ depth: [queue(0)] }, "Its work queues are empty"],
    [{ earlierDepth: [queue(0)] }, "Its deepest work queue is widget, with a depth of 1, and is growing"],
  ])("with %j says: %s", (metrics, line) => {
    expect(factsInMetrics({ ...ALL, ...metrics })).toContain(line);
  });

  it("names the metrics that are missing", () => {
    const names =
      "workqueue_longest_running_processor_seconds, workqueue_depth, controller_runtime_reconcile_total, rest_client_requests_total";
    expect(factsInMetrics(metricsOf())).toEqual([
      `Not checked: Prometheus has no ${names} with namespace and pod labels that match its pods`,
    ]);
  });
});

it.each([
  ["", 'pod!=""'],
  ['cluster="a"', 'pod!="",cluster="a"'],
])("queries the pods that match the selector %j, and takes the last sample", async (selector, matchers) => {
  const samples = [
    [1, 5],
    [2, 7],
  ] as const;
  const { depth } = await readProgramMetrics(async (query) => [{ labels: { query }, samples }], selector);
  expect(depth).toEqual([
    { labels: { query: `sum by (namespace, pod, name) (workqueue_depth{${matchers}})` }, value: 7 },
  ]);
});

it("gives a workload only the samples of its own pods", () => {
  const own = { namespace: "ops", pod: "widget-operator-6f8d9c7b5-x2x4z" };
  const depth = [own, { ...own, namespace: "shop" }, { ...own, pod: "other-6f8d9c7b5-x2x4z" }].map((labels) => ({
    labels,
    value: 1,
  }));
  expect(metricsOfWorkload(metricsOf({ depth }), workload()).depth).toEqual([{ labels: own, value: 1 }]);
});
