// tune against a Prometheus that is shared: it throttles, sits behind a prefix, and holds many clusters and controllers.
import type { RequestListener } from "node:http";
import { describe, expect, it } from "vitest";
import { connectPrometheus } from "../../../src/cli/clients/prometheus.ts";
import { type PromQuery, rankControllers, type Ranking } from "../../../src/tune/index.ts";
import { fakePrometheus, NOW, type Queue, samplesOf } from "../../tune/fake-prometheus.ts";
import { scrapes } from "../../tune/scrapes.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";
import { stalewatch } from "../run-command.ts";

const CALM = scrapes(200, () => ({ adds: 60 }));
const OVERLOADED = scrapes(200, () => ({ adds: 60, workSeconds: 30, depth: 3_000 }));
const orders = fakePrometheus([["orders", "shop", CALM]]);

async function tune(listener: RequestListener, ...args: string[]) {
  await using server = await LoopbackServer.start(listener);
  const { code, out, err } = await stalewatch("tune", `--prometheus=${server.url}`, ...args);
  return { code, out, err, queries: server.requests.length };
}

async function delaysAfter(status: number, failures: number, headers = {}, body = "") {
  const delays: number[] = [];
  const setTimer = (run: () => void, ms: number) => (delays.push(ms), queueMicrotask(run), { cancel() {} });
  await using server = await LoopbackServer.start((request, response) =>
    delays.length < failures ? response.writeHead(status, headers).end(body) : orders(request, response),
  );
  const retryClock = { now: () => 0, monotonic: () => 0, setTimer };
  await using connection = await connectPrometheus({ prometheus: server.url, retryClock });
  const error = await connection.query("up").then(() => undefined, String);
  return { delays, error };
}

describe("a query that fails", () => {
  it.each([429, 500, 502, 503])("with %i is retried with backoff, and then reported by its status", async (status) => {
    expect(await delaysAfter(status, 2)).toEqual({ delays: [500, 1_000], error: undefined });
    expect(await delaysAfter(status, 99)).toEqual({
      delays: [500, 1_000, 2_000, 4_000, 8_000],
      error: expect.stringContaining(`status ${status}`),
    });
  });

  it("waits as long as the server asks, up to 30 s", async () => {
    expect((await delaysAfter(429, 1, { "retry-after": "3" })).delays).toEqual([3_000]);
    expect((await delaysAfter(429, 1, { "retry-after": "3600" })).delays).toEqual([30_000]);
  });

  it.each([
    [404, "", "prefix"],
    [418, "", "status 418"],
    [503, '{"errorType":"timeout","error":"query timed out"}', "query timed out"],
  ])("with %i %s isn't retried", async (status, body, text) => {
    expect(await delaysAfter(status, 1, {}, body)).toEqual({ delays: [], error: expect.stringContaining(text) });
  });

  it("doesn't end the command", async () => {
    let count = 0;
    const throttling: RequestListener = (request, response) =>
      (count += 1) === 10 ? response.writeHead(429, { "retry-after": "0" }).end() : orders(request, response);
    expect(await tune(throttling)).toMatchObject({ code: 0, err: "" });
  });
});

const rankMany = (count: number) =>
  tune(
    fakePrometheus(Array.from({ length: count }, (_, at): Queue => [`c${at}`, `job${at}`, at ? CALM : OVERLOADED])),
    "-o",
    "json",
  );

it("sends as many queries for 30 controllers as for 2", async () => {
  const [few, many] = [await rankMany(2), await rankMany(30)];
  expect(many.queries).toBe(few.queries);
  const states = (JSON.parse(many.out) as Ranking).controllers.map(({ state }) => state);
  expect(states).toEqual(["overloaded", ...Array.from({ length: 29 }, () => "keeps-up")]);
});

/** Like Prometheus, this drops the label if a query aggregates without it. */
function rank(label: string, clusterLabel?: string) {
  const query: PromQuery = (promql, at = NOW) => {
    const isKept = !promql.startsWith("sum by") || promql.includes(label);
    const all = Object.entries({ staging: CALM, prod: OVERLOADED }).map(([name, history]) => ({
      labels: { name: "orders", job: "shop", instance: "a", ...(isKept && { [label]: name }) },
      samples: samplesOf(promql, at, history),
    }));
    return Promise.resolve(all.filter(({ samples }) => samples.length > 0));
  };
  return rankControllers({}, { query, selector: "", historySeconds: NOW, clusterLabel });
}

describe("two clusters with the same job and instance", () => {
  it.each([
    ["cluster", undefined],
    ["k8s_cluster_name", undefined],
    ["site", "site"],
  ])("stay apart by %s", async (label, flag) => {
    expect((await rank(label, flag)).controllers).toMatchObject([
      { labels: { [label]: "prod" }, state: "overloaded" },
      { labels: { [label]: "staging" }, state: "keeps-up" },
    ]);
  });

  it("get no verdict if only an unknown label tells them apart", async () => {
    expect((await rank("site")).controllers).toMatchObject([
      { state: null, missing: [expect.stringContaining("--cluster-label site")] },
    ]);
  });
});

const responding =
  (status: number, body: object): RequestListener =>
  (request, response) =>
    request.url?.includes("cloud") ? response.writeHead(status).end(JSON.stringify(body)) : orders(request, response);
const values = (valueAt: (at: number) => number) => CALM.map(({ atSeconds }, at) => [atSeconds, `${valueAt(at)}`]);

describe("--calls-query", () => {
  it.each([
    ["cloud_total", (at: number) => 60 * at],
    ["cloud_total", (at: number) => 60 * (1 + (at % 50))],
    ["sum(rate(cloud_total[2m]))", () => 2],
  ])("reads %s, even across restarts", async (expression, valueAt) => {
    const result = [{ metric: {}, values: values(valueAt) }];
    const { out } = await tune(
      responding(200, { data: { result } }),
      "orders",
      `--calls-query=${expression}`,
      "-o",
      "json",
    );
    expect(JSON.parse(out)).toMatchObject({ calls: { source: expression, perSecond: 2, perHour: 7_200 } });
  });

  it.each([
    ["cloud{", 400, { errorType: "bad_data", error: "parse error" }, 1, "'cloud{' is invalid (parse error)"],
    ["cloud_total", 200, { data: { result: [] } }, 1, "'cloud_total' returns nothing"],
    ["increase(cloud_total[1h])", 200, {}, 2, "'increase(cloud_total[1h])'"],
  ])("quotes %s if it's unusable", async (expression, status, body, code, text) => {
    expect(await tune(responding(status, body), "orders", `--calls-query=${expression}`)).toMatchObject({
      code,
      err: expect.stringContaining(text),
    });
  });

  it("needs a controller and Prometheus", async () => {
    expect((await tune(orders, "--calls-query=a")).code).toBe(2);
    expect((await stalewatch("tune", "orders", "--calls-query=a")).code).toBe(2);
  });
});

// A resync makes 3,000 calls within 45 s.
const plan = (budget: string) =>
  stalewatch(
    "tune",
    "--objects=3000",
    "--reconcile-time=300ms",
    "--workers=20",
    "--sync-period=10h",
    `--call-budget=${budget}`,
    "-o",
    "json",
  );

describe("--call-budget", () => {
  it.each([
    ["5", 5, "missed"],
    ["100/s", 100, "met"],
    ["300/min", 5, "missed"],
    ["1500/5m", 5, "missed"],
    ["18000/h", 5, "met"],
    ["432000/day", 5, "met"],
  ])("%s is %d per second, and is %s at the peak", async (budget, target, result) => {
    expect(JSON.parse((await plan(budget)).out)).toMatchObject({ goals: [{ name: "call-budget", target, result }] });
  });

  it.each(["/h", "5/", "5/0s", "5/week", "-1/h"])("refuses %s", async (budget) => {
    expect((await plan(budget)).code).toBe(2);
  });
});
