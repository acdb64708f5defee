import { describe, expect, it } from "vitest";
import { measureWithPrometheus, type PromQuery, type Ranking } from "../../../src/tune/index.ts";
import type { Measurement } from "../../../src/library/tuning/index.ts";
import { fakePrometheus, NOW, type Queue, samplesOf } from "../../tune/fake-prometheus.ts";
import { scrapes } from "../../tune/scrapes.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";
import { stalewatch } from "../run-command.ts";

const QUEUES: readonly Queue[] = [
  ["gone", "shop", scrapes(150, () => ({ adds: 300 }))],
  ["mail", "shop", scrapes(200, () => ({ adds: 60, errors: 40 }))],
  ["orders", "new", scrapes(200, () => ({ adds: 120 })).slice(-10)],
  // 3,000 keys of 50 ms every two minutes.
  [
    "orders",
    "shop",
    scrapes(200, (at) => ({
      adds: at === 0 ? 3_000 : at % 4 ? 0 : 2_400,
      reconciles: 600,
      depth: 2_400 - 600 * (at % 4),
    })),
  ],
];

async function tune(...args: string[]): Promise<{ code: number; text: string }> {
  await using server = await LoopbackServer.start(fakePrometheus(QUEUES));
  const { code, out, err } = await stalewatch("tune", `--prometheus=${server.url}`, ...args);
  return { code, text: out + err };
}

it("starts with a summary, and has a row only for the controllers that need a change", async () => {
  const { code, text } = await tune();
  expect(text.split("\n", 6).map((line) => line.split(/ {2,}/))).toEqual([
    ["2 of 4 controllers need a change, and 1 could not be evaluated."],
    [""],
    ["CONTROLLER", "PROGRAM", "LIMIT", "WAIT", "HEADROOM", "ERRORS", "CALLS", "LOAD", "PERIOD", "REQUEUE", "ADVICE"],
    [
      "orders",
      "shop",
      "period",
      "-",
      expect.stringMatching(/^-\d\d%$/),
      "0%",
      "-",
      "resyncs",
      "2m",
      "-",
      "period: 2m -> 15m (a guess)",
    ],
    ["mail", "shop", "errors", "-", "90%", "67%", "-", "retries", "-", "-", "fix the errors"],
    [""],
  ]);
  expect(text).not.toContain("SyncPeriod: ");
  expect((await tune("--sync-period=2m", "--external-drift=false")).text).toMatch(
    /Set:\n {2}orders \(shop\):\n {4}SyncPeriod: .*15 \* time.Minute/,
  );
  expect(text).toMatch(/gone: not scraped for 25m[^]*1 controller keeps up, with a headroom of 80%/);
  expect(code).toBe(0);
});

it("has the labels and the whole recommendation in JSON", async () => {
  const { controllers } = JSON.parse((await tune("-o", "json")).text) as Ranking;
  expect(controllers[0]).toMatchObject({ controller: "orders", labels: { job: "shop" }, recommendedSeconds: 900 });
});

it.each([
  ["shop", { recommendedSeconds: 900, periodDecidedBy: "orders" }],
  ["other", { recommendedSeconds: 120, decision: "keep" }],
])(
  "gives a light controller in the process %s the same period by its name as in the ranking",
  async (job, expected) => {
    const light = scrapes(200, (at) => ({ adds: at % 4 ? 0 : 200 }));
    await using server = await LoopbackServer.start(
      fakePrometheus([...QUEUES, ["light", job, light], ["DynamicClientCertificate", job, light]]),
    );
    const flags = [`--prometheus=${server.url}`, "-o", "json"];
    const { controllers, leftOut } = JSON.parse((await stalewatch("tune", ...flags)).out) as Ranking;
    expect(controllers.find(({ controller }) => controller === "light")).toMatchObject(expected);
    expect(JSON.parse((await stalewatch("tune", "light", ...flags)).out)).toMatchObject(expected);
    expect(leftOut).toEqual(["DynamicClientCertificate"]);
  },
);

it("describes a controller that is no longer scraped from its history", async () => {
  const { text } = await tune("gone");
  expect(text).toMatch(/The last scrape was 25m ago[^]*busy 50% of the time/);
  expect(text).not.toContain("Have Prometheus scrape");
});

it.each([
  ['--prometheus-selector=job="other"', 1, /nothing matches[^]*--prometheus-selector/],
  ["--objects=5", 2, /name the controller that --objects applies to/],
  ["--sync-period=10h", 0, /orders \(shop\): --sync-period is 10h, but the history shows a resync every\s+2m/],
])("with %s exits with %i and prints %s", async (flag, code, text) => {
  expect(await tune(flag)).toEqual({ code, text: expect.stringMatching(text) });
});

describe("a metric that ends before the others", () => {
  const history = scrapes(200, () => ({ adds: 600, errors: 60 }));

  /** The metric is in the first 50 scrapes. With `isNative`, a native histogram follows it. */
  function measure(ended: string, isNative = false): Promise<Measurement> {
    const query: PromQuery = (promql, at = NOW) => {
      const part = promql.includes("work_duration_seconds{") && (promql.includes("histogram_sum") ? "sum" : "count");
      const samples = part
        ? samplesOf(`sum (workqueue_work_duration_seconds_${part}{})`, at, isNative ? history.slice(50) : [])
        : samplesOf(promql, at, promql.includes(ended) ? history.slice(0, 50) : history);
      return Promise.resolve(samples.length > 0 ? [{ labels: {}, samples }] : []);
    };
    return measureWithPrometheus("orders", {}, { query, selector: "", historySeconds: NOW });
  }

  it.each(["workqueue_work_duration_seconds", "workqueue_depth"])("is missing if it is %s", async (metric) => {
    const { load, missing } = await measure(metric);
    expect({ load, missing }).toEqual({ load: undefined, missing: [{ reason: "metric", name: metric }] });
  });

  it("is continued by a native histogram", async () => {
    const { load, inputs } = await measure("workqueue_work_duration_seconds", true);
    expect([load?.busyWorkers, inputs.historySeconds?.value]).toEqual([1, 4_500]);
  });

  it("does not mean that nothing fails", async () => {
    expect((await measure("controller_runtime_reconcile_errors_total")).load?.errorShare).toBeNull();
  });
});

it.each([
  ["5m", true],
  ["1h", false],
])("with 5m of scrapes and --history=%s, suggests a longer history: %s", async (history, isSuggested) => {
  const { text } = await tune("orders", '--prometheus-selector=job="new"', `--history=${history}`, "-o", "json");
  expect(text).toContain("Try again in 55m");
  expect(text.includes("increase --history")).toBe(isSuggested);
});

it("prints a command that works for each controller of a name, and no secret", async () => {
  await using server = await LoopbackServer.start(fakePrometheus(QUEUES));
  const flags = [
    "--objects=3001",
    "--reconcile-time=45ms",
    "--sync-period=125s",
    "--priority-queue=false",
    "--external-drift",
    "--prometheus-header=key=hunter2",
  ];
  const { out } = await stalewatch("tune", "orders", `--prometheus=${server.url}?key=hunter2`, ...flags);
  const commands = out.match(/(?<=^ {2}stalewatch ).*/gm) ?? [];
  expect(commands).toEqual([expect.stringContaining(`'job="new"'`), expect.stringContaining(`'job="shop"'`)]);
  expect(out).not.toContain("hunter2");
  const again = await stalewatch(...(commands[1] ?? "").replaceAll("'", "").split(" "), "-o", "json");
  expect(JSON.parse(again.out)).toMatchObject({
    missing: [],
    syncPeriodSeconds: 125,
    inputs: { objects: { value: 3_001 }, priorityQueue: { value: false } },
  });
});
