import type { RequestListener } from "node:http";
import { gunzipSync } from "node:zlib";
import { request } from "undici";
import { describe, expect, it, onTestFinished } from "vitest";
import { defineInterval } from "../../../src/library/controller/index.ts";
import {
  type CachesReport,
  type CacheView,
  type QueuesReport,
  type RequeuesReport,
  statusApp,
} from "../../../src/library/status/index.ts";
import { healthApp, type HealthChecks, Listener, metricsApp } from "../../../src/library/server/index.ts";
import { DriftCheck } from "../../../src/library/patterns/index.ts";
import { sourcesOf, statusOf, testEnv, waitingKey } from "./env.ts";

async function serve(handler: RequestListener): Promise<string> {
  const listener = await Listener.open({ name: "test", setBy: "--test", address: "127.0.0.1:0", handler });
  if (!listener) throw new Error("not opened");
  onTestFinished(() => listener.close(0));
  return listener.url;
}

interface Reply {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  body: Buffer;
  text: string;
}

async function get(
  url: string,
  headers: Record<string, string> = {},
  method: "GET" | "HEAD" | "POST" = "GET",
): Promise<Reply> {
  const response = await request(url, { headers, method, reset: true });
  const body = Buffer.from(await response.body.arrayBuffer());
  return { status: response.statusCode, headers: response.headers, body, text: body.toString() };
}

describe("every app", () => {
  const failing = {
    contentType: () => "text/plain",
    scrape: () => Promise.reject(new Error("no page\nat secret/path.ts:1")),
  };

  it("logs an error and hides it from the client", async () => {
    const env = testEnv();
    const response = await get(`${await serve(metricsApp(failing, env))}/metrics`);
    expect(response.status).toBe(500);
    expect(JSON.parse(response.text)).toEqual({
      error: { code: "INTERNAL", message: "internal error: see the log" },
    });
    expect(env.lines).toEqual([
      {
        message: "HTTP request failed",
        fields: { listener: "metrics", path: "/metrics", error: "no page at secret/path.ts:1" },
      },
    ]);
  });

  it.each([
    ["GET", "/nothing", 404, "NOT_FOUND"],
    ["GET", "/", 404, "NOT_FOUND"],
    ["POST", "/metrics", 405, "METHOD_NOT_ALLOWED"],
  ] as const)("answers %s %s with %i", async (method, path, status, code) => {
    const response = await get(`${await serve(metricsApp(failing, testEnv()))}${path}`, {}, method);
    expect(response.status).toBe(status);
    expect(JSON.parse(response.text)).toMatchObject({ error: { code } });
  });

  it("rejects a path that cannot be decoded", async () => {
    const response = await get(`${await serve(healthApp({ healthz: [], readyz: [] }, testEnv()))}/readyz/%E0%A4%A`);
    expect(response.status).toBe(400);
    expect(JSON.parse(response.text)).toEqual({ error: { code: "BAD_REQUEST", message: "invalid request" } });
  });

  it("sends security headers and does not reveal its framework", async () => {
    const { headers } = await get(`${await serve(healthApp({ healthz: [], readyz: [] }, testEnv()))}/healthz`);
    expect(headers).toMatchObject({
      "cache-control": "no-store",
      "content-security-policy": "default-src 'none';frame-ancestors 'none'",
      "x-content-type-options": "nosniff",
      "x-frame-options": "SAMEORIGIN",
    });
    expect(headers).not.toHaveProperty("x-powered-by");
    expect(headers).not.toHaveProperty("strict-transport-security");
  });
});

describe("/metrics", () => {
  const page = Buffer.from("# TYPE a gauge\na 1\n".repeat(200));
  const accepted: (string | undefined)[] = [];
  const source = {
    contentType: () => "text/plain",
    scrape: async (accept: string | undefined) => {
      accepted.push(accept);
      return { contentType: "text/plain; version=0.0.4; charset=utf-8", body: page };
    },
  };

  it("sends the metrics with their content type", async () => {
    const response = await get(`${await serve(metricsApp(source, testEnv()))}/metrics`, { accept: "text/plain;q=0.5" });
    expect(accepted.at(-1)).toBe("text/plain;q=0.5");
    expect(response.headers["content-type"]).toBe("text/plain; version=0.0.4; charset=utf-8");
    expect(response.headers["vary"]).toMatch(/accept, accept-encoding/i);
    expect(response.headers).not.toHaveProperty("content-encoding");
    expect(response.body.equals(page)).toBe(true);
  });

  it("uses gzip if the scraper accepts it", async () => {
    const url = `${await serve(metricsApp(source, testEnv()))}/metrics`;
    const small = await get(url, { "accept-encoding": "gzip" });
    expect(small.headers["content-encoding"]).toBe("gzip");
    expect(gunzipSync(small.body).equals(page)).toBe(true);
    expect((await get(url, { "accept-encoding": "gzip, br" })).headers["content-encoding"]).toBe("gzip");
    const refused = await get(url, { "accept-encoding": "gzip;q=0, identity" });
    expect(refused.headers).not.toHaveProperty("content-encoding");
  });

  it("answers HEAD without a body", async () => {
    const response = await get(`${await serve(metricsApp(source, testEnv()))}/metrics`, {}, "HEAD");
    expect(response.status).toBe(200);
    expect(response.body).toHaveLength(0);
    expect(response.headers["content-length"]).toBe(String(page.length));
  });
});

describe("/healthz and /readyz", () => {
  const checks: HealthChecks = {
    healthz: [{ name: "ping", check: () => ({ ok: true }) }],
    readyz: [
      { name: "listeners", check: () => ({ ok: true }) },
      { name: "caches", check: () => ({ ok: true, reason: "jobs.batch: no answer\nfor 41s" }) },
    ],
  };
  const failing: HealthChecks = {
    ...checks,
    readyz: [
      ...checks.readyz,
      { name: "sync", check: () => ({ ok: false, reason: "pods not listed yet" }) },
      {
        name: "broken",
        check: () => {
          throw new Error("no state");
        },
      },
    ],
  };

  it.each<[string, HealthChecks, string, number, string]>([
    ["returns ok", checks, "/readyz", 200, "ok\n"],
    ["returns ok", checks, "/healthz", 200, "ok\n"],
    [
      "shows a degraded cache without failing",
      checks,
      "/readyz?verbose",
      200,
      "[+]listeners ok\n[+]caches ok: jobs.batch: no answer for 41s\nreadyz check passed\n",
    ],
    [
      "fails and lists all checks",
      failing,
      "/readyz",
      500,
      "[+]listeners ok\n[+]caches ok: jobs.batch: no answer for 41s\n[-]sync failed: pods not listed yet\n[-]broken failed: no state\nreadyz check failed\n",
    ],
    ["skips excluded checks", failing, "/readyz?exclude=sync&exclude=broken", 200, "ok\n"],
    [
      "fails if another check than the excluded one fails",
      failing,
      "/readyz?exclude=sync",
      500,
      "[+]listeners ok\n[+]caches ok: jobs.batch: no answer for 41s\n[+]sync excluded: ok\n[-]broken failed: no state\nreadyz check failed\n",
    ],
    [
      "warns about an unknown excluded check",
      checks,
      "/healthz?verbose&exclude=pnig",
      200,
      "[+]ping ok\nwarn: unknown checks excluded: pnig\nhealthz check passed\n",
    ],
    ["runs a single check", failing, "/readyz/listeners", 200, "ok\n"],
    [
      "runs a single check that fails",
      failing,
      "/readyz/sync",
      500,
      "[-]sync failed: pods not listed yet\nreadyz check failed\n",
    ],
  ])("%s", async (_name, list, path, status, text) => {
    const response = await get(`${await serve(healthApp(list, testEnv()))}${path}`);
    expect([response.status, response.text]).toEqual([status, text]);
    expect(response.headers["content-type"]).toBe("text/plain; charset=utf-8");
  });

  it("returns 404 for an unknown check", async () => {
    expect((await get(`${await serve(healthApp(checks, testEnv()))}/readyz/sync`)).status).toBe(404);
  });
});

describe("/api/v1", () => {
  const nothing = sourcesOf();
  const cache: CacheView = {
    target: "self",
    name: "stalewatch",
    group: "batch",
    version: "v1",
    resource: "jobs",
    storeResourceVersion: "1234",
    headResourceVersion: null,
    state: "unknown",
    lagLowerBoundSeconds: null,
    lagUpperBoundSeconds: null,
    unsyncedSeconds: null,
    eventsBehind: null,
    observedAt: null,
    confirmedBy: null,
    confirmedSecondsAgo: null,
    message: "no watch measures it",
    history: [],
  };
  const now = testEnv().clock.monotonic();
  const queue = {
    name: "jobs",
    queue: { depth: 42, depthByPriority: { [-100]: 40, 0: 2 } },
    running: [
      { key: "shop/b", startedAt: now - 500 },
      { key: "shop/a", startedAt: now - 61_000 },
    ],
    waiting: [
      waitingKey("shop/d", now - 1_000, now + 59_000, "ActiveJobRequeue"),
      waitingKey("shop/c", now - 9_000, now - 250),
    ],
  };

  it("returns caches", async () => {
    const app = statusApp(statusOf({ ...nothing, caches: () => [cache] }), testEnv());
    const response = await get(`${await serve(app)}/api/v1/caches`);
    expect(response.headers["content-type"]).toBe("application/json; charset=utf-8");
    expect(JSON.parse(response.text) as CachesReport).toEqual({
      at: "2026-01-02T03:04:05.000Z",
      delays: [],
      lateRequeues: [],
      caches: [cache],
    });
  });

  it.each([
    ["", false],
    ["?all", true],
    ["?all=true", true],
    ["?all=false", false],
  ])("gives %j to the route of a part", async (query, all) => {
    const app = statusApp(statusOf(nothing, testEnv(), { jobs: (passed) => passed }), testEnv());
    const response = await get(`${await serve(app)}/api/v1/jobs${query}`);
    expect(JSON.parse(response.text)).toEqual({
      at: "2026-01-02T03:04:05.000Z",
      limit: 500,
      all,
      logs: false,
      namespaces: [],
    });
  });

  it("returns queues with ready, processed and waiting keys", async () => {
    const app = statusApp(statusOf(sourcesOf(queue)), testEnv());
    const response = await get(`${await serve(app)}/api/v1/queues`);
    expect(JSON.parse(response.text) as QueuesReport).toEqual({
      at: "2026-01-02T03:04:05.000Z",
      controllers: [
        {
          controller: "jobs",
          totals: { depth: 42, processing: 2, waiting: 2 },
          depthByPriority: [
            { priority: 0, depth: 2 },
            { priority: -100, depth: 40 },
          ],
          processing: [
            { key: "shop/a", since: "2026-01-02T03:03:04.000Z", ageSeconds: 61 },
            { key: "shop/b", since: "2026-01-02T03:04:04.500Z", ageSeconds: 0.5 },
          ],
          waiting: [
            {
              key: "shop/c",
              interval: null,
              since: "2026-01-02T03:03:56.000Z",
              dueAt: "2026-01-02T03:04:04.750Z",
              dueInSeconds: -0.25,
            },
            {
              key: "shop/d",
              interval: "ActiveJobRequeue",
              since: "2026-01-02T03:04:04.000Z",
              dueAt: "2026-01-02T03:05:04.000Z",
              dueInSeconds: 59,
            },
          ],
        },
      ],
    });
  });

  it("limits the lists, but not the totals", async () => {
    const app = statusApp(statusOf(sourcesOf(queue)), testEnv());
    const response = JSON.parse((await get(`${await serve(app)}/api/v1/queues?limit=1`)).text) as QueuesReport;
    expect(response.controllers[0]?.totals).toEqual({ depth: 42, processing: 2, waiting: 2 });
    expect(response.controllers[0]?.processing.map(({ key }) => key)).toEqual(["shop/a"]);
    expect(response.controllers[0]?.waiting.map(({ key }) => key)).toEqual(["shop/c"]);
  });

  const Approval = defineInterval({ name: "Approval", type: "wait", duration: "90s", source: "flag --approval" });
  const requeues = {
    name: "runner",
    intervals: [
      {
        interval: Approval,
        requested: 9,
        fired: 4,
        superseded: 2,
        dropped: 1,
        recoveredTriggers: 1,
        lateness: { mean: 12.4, max: 40 },
      },
      {
        interval: DriftCheck,
        requested: 0,
        fired: 0,
        superseded: 0,
        dropped: 0,
        recoveredTriggers: 0,
        lateness: { mean: 0, max: 0 },
      },
    ],
    recoveredTriggers: { resync: 2, requeue: 1 },
    waiting: queue.waiting,
    due: [],
  };

  it("returns the requeues of each controller by interval", async () => {
    const app = statusApp(statusOf(sourcesOf(requeues)), testEnv());
    const response = await get(`${await serve(app)}/api/v1/requeues?limit=1`);
    expect(JSON.parse(response.text) as RequeuesReport).toEqual({
      at: "2026-01-02T03:04:05.000Z",
      lateRequeues: [],
      controllers: [
        {
          controller: "runner",
          intervals: [
            {
              name: "Approval",
              type: "wait",
              seconds: 90,
              source: "flag --approval",
              requeues: { requested: 9, fired: 4, superseded: 2, dropped: 1, waiting: 2, recoveredTriggers: 1 },
              latenessSeconds: { mean: 0.012, max: 0.04 },
            },
            {
              name: "DriftCheck",
              type: "schedule",
              seconds: 1_800,
              source: "compiled in",
              requeues: { requested: 0, fired: 0, superseded: 0, dropped: 0, waiting: 0, recoveredTriggers: 0 },
              latenessSeconds: null,
            },
          ],
          recoveredTriggers: { resync: 2, requeue: 1 },
          totals: { waiting: 2 },
          waiting: [
            {
              key: "shop/c",
              interval: null,
              since: "2026-01-02T03:03:56.000Z",
              dueAt: "2026-01-02T03:04:04.750Z",
              dueInSeconds: -0.25,
            },
          ],
        },
      ],
    });
  });

  it.each(["limit=-1", "limit=1.5", "limit=x", "limit=10001", "limit="])("rejects ?%s", async (query) => {
    const url = await serve(statusApp(statusOf(sourcesOf(queue)), testEnv()));
    for (const path of ["queues", "requeues"]) {
      const response = await get(`${url}/api/v1/${path}?${query}`);
      expect(response.status).toBe(400);
      expect(JSON.parse(response.text)).toMatchObject({ error: { code: "BAD_QUERY" } });
    }
  });
});
