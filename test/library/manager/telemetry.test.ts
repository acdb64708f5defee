import { Counter as ClientCounter, Registry } from "prom-client";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import {
  type Env,
  type LogFields,
  noopLog,
  noopMeter,
  noopTracer,
  type Span,
  type Tracer,
} from "../../../src/library/base/index.ts";
import { Controller, defineInterval } from "../../../src/library/controller/index.ts";
import { Manager, type ManagerOptions } from "../../../src/library/manager/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { type Run, runs } from "../controller/objects.ts";
import { promtool, promtoolMissing } from "../../alerting/promtool.ts";

let clock: VirtualClock;
let cluster: EmbeddedCluster;

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await EmbeddedCluster.start({ clock });
  cluster.register({ ...runs, subresources: ["status"] });
  cluster.objects.create(runs, { metadata: { name: "export", namespace: "shop" }, spec: { approved: true } });
});
afterEach(() => cluster[Symbol.asyncDispose]());

const anyPort = { metricsBindAddress: "127.0.0.1:0", healthProbeBindAddress: "127.0.0.1:0" };
const Poll = defineInterval({ name: "Poll", type: "wait", duration: "1m" });

interface Line {
  readonly message: string;
  readonly fields: LogFields | undefined;
}

interface RunningManager extends AsyncDisposable {
  readonly reconciled: readonly string[];
  readonly warnings: readonly Line[];
  get(listener: "metrics" | "health" | "status", path: string): Promise<{ status: number; text: string }>;
}

/** Starts a Manager with one controller, and waits until it has nothing to do. */
async function start(options: Partial<ManagerOptions> = {}): Promise<RunningManager> {
  const reconciled: string[] = [];
  const warnings: Line[] = [];
  const warn = (message: string, fields?: LogFields): void => void warnings.push({ message, fields });
  const log = { ...noopLog, warn, error: warn };
  const runner = new Controller<Run, "Poll">("runner", {
    for: runs,
    intervals: [Poll],
    reconcile: async ({ key, object, live, log }) => {
      await live.get(runs, object.metadata);
      log.info("Reconciled");
      reconciled.push(key);
    },
  });
  const manager = new Manager({
    controllers: [runner],
    cluster: cluster.connect(),
    ...anyPort,
    ...options,
    env: { clock, log, ...options.env },
  });
  const running = manager.run({ signal: new AbortController().signal });
  const urls = await manager.whenListening();
  await cluster.settle({ advance: 10_000 });
  return {
    reconciled,
    warnings,
    async get(listener, path) {
      const response = await fetch(`${urls[listener]}${path}`);
      return { status: response.status, text: await response.text() };
    },
    async [Symbol.asyncDispose]() {
      await manager[Symbol.asyncDispose]();
      await running;
    },
  };
}

describe("health checks", () => {
  test("the Manager is ready when its caches have synced", async () => {
    cluster.faults.unreachable(true);
    await using manager = await start();
    expect(await manager.get("health", "/healthz")).toEqual({ status: 200, text: "ok\n" });
    const early = await manager.get("health", "/readyz");
    expect(early.status).toBe(500);
    expect(early.text).toMatch(
      /^\[\+\]ping ok\n\[\+\]shutdown ok\n\[-\]informer-sync failed: not synced: runs.v1.example.com \(/,
    );
    cluster.faults.unreachable(false);
    await cluster.settle({ advance: 60_000 });
    const text = "[+]ping ok\n[+]shutdown ok\n[+]informer-sync ok\nreadyz check passed\n";
    expect(await manager.get("health", "/readyz?verbose")).toEqual({ status: 200, text });
  });

  test("the Manager stays ready while its caches cannot be updated, and reports the cause", async () => {
    await using manager = await start();
    cluster.faults.failRequests({ status: 401 });
    cluster.faults.endWatches();
    await cluster.settle({ advance: 5_000 });
    const { status, text } = await manager.get("health", "/readyz?verbose");
    expect(status).toBe(200);
    expect(text).toMatch(/^\[\+\]informer-sync ok: not updated: .*renew the token or client certificate of this user/m);
  });

  test("a standby is ready", async () => {
    const leaderElection = { lease: { namespace: "default", name: "runner" } };
    await using leader = await start({ leaderElection: { ...leaderElection, identity: "first" } });
    const lines: [string, LogFields?][] = [];
    const log = { ...noopLog, info: (...line: [string, LogFields?]) => void lines.push(line) };
    await using standby = await start({ leaderElection, env: { log } });
    expect(lines).toContainEqual(["Waiting for lease", { lease: "default/runner", holder: "first" }]);
    expect([leader.reconciled, standby.reconciled]).toEqual([["shop/export"], []]);
    expect((await standby.get("health", "/readyz")).status).toBe(200);
  });

  test("the user's checks fail by throwing or rejecting", async () => {
    let isConnected = false;
    await using manager = await start({
      healthz: { disk: () => {} },
      readyz: {
        database: async () => {
          if (!isConnected) throw new Error("not connected");
        },
      },
    });
    expect((await manager.get("health", "/healthz/disk")).status).toBe(200);
    for (let probe = 0; probe < 2; probe += 1) {
      const { status, text } = await manager.get("health", "/readyz");
      expect([status, text]).toEqual([500, expect.stringContaining("[-]database failed: not connected\n")]);
    }
    isConnected = true;
    expect((await manager.get("health", "/readyz")).status).toBe(200);
    const fields = { check: "database", reason: "not connected" };
    expect(manager.warnings).toEqual([{ message: "Health check failed", fields }]);
  });

  test("a check that hangs fails within a second, and is not called again", async () => {
    const calls: PromiseWithResolvers<void>[] = [];
    let called = Promise.withResolvers<void>();
    const hang = (): Promise<void> => {
      const call = Promise.withResolvers<void>();
      calls.push(call);
      called.resolve();
      return call.promise;
    };
    await using manager = await start({ readyz: { hang } });
    const first = manager.get("health", "/readyz");
    await called.promise;
    await clock.advance(999);
    expect((await first).text).toContain("[-]hang failed: no result within 900ms\n");
    calls[0]?.resolve();
    called = Promise.withResolvers<void>();
    const second = manager.get("health", "/readyz");
    await called.promise;
    calls[1]?.resolve();
    expect((await second).status).toBe(200);
    expect(calls).toHaveLength(2);
    expect(manager.warnings.map(({ fields }) => fields?.["check"])).toEqual(["hang"]);
  });
});

describe("/metrics", () => {
  test("has the families of controllers, and series that start at 0", async () => {
    await using manager = await start({ leaderElection: { lease: { namespace: "default", name: "runner" } } });
    const { text } = await manager.get("metrics", "/metrics");
    for (const series of [
      /^stalewatch_build_info\{version="\d+\.\d+\.\d+",node_version="v.+"\} 1$/m,
      /^leader_election_master_status\{name="runner"\} 1$/m,
      /^rest_client_requests_total\{code="200",method="GET",host=".+"\} \d+$/m,
      /^workqueue_adds_total\{name="runner",controller="runner"\} 1$/m,
      /^controller_runtime_reconcile_total\{controller="runner",result="success"\} 1$/m,
      /^controller_runtime_reconcile_total\{controller="runner",result="error"\} 0$/m,
      /^informer_queued_items\{.*resource="runs"\} 0$/m,
      /^stale_sync_skips_total\{controller="runner",group="example.com",resource="runs"\} 0$/m,
      /^store_resource_version\{.*resource="runs"\} \d+$/m,
      /^requeues_total\{controller="runner",interval="Poll",outcome="fired"\} 0$/m,
      /^process_resident_memory_bytes \d+$/m,
    ]) {
      expect(text).toMatch(series);
    }
  });

  test("has no families that the process cannot fill", async () => {
    await using manager = await start();
    const { text } = await manager.get("metrics", "/metrics");
    expect(text).toContain("# TYPE workqueue_depth gauge");
    expect(text).not.toContain("leader_election_");
  });

  test.skipIf(promtoolMissing)("is clean to promtool", async () => {
    await using manager = await start();
    expect(promtool(["check", "metrics"], (await manager.get("metrics", "/metrics")).text)).toBe("");
  });

  test("includes the user's registries, without repeated metrics", async () => {
    const register = new Registry();
    new ClientCounter({ name: "orders_total", help: "Orders.", registers: [register] }).inc(3);
    new ClientCounter({ name: "workqueue_adds_total", help: "Own.", registers: [register] }).inc(7);
    // Before version 13, prom-client returned a string.
    const old = { contentType: "text/plain; version=0.0.4", metrics: () => "# TYPE carts gauge\ncarts 2\n" };
    await using manager = await start({ registries: [register, old] });
    await manager.get("metrics", "/metrics");
    const { text } = await manager.get("metrics", "/metrics");
    expect(text).toContain("\norders_total 3\n");
    expect(text).toContain("\ncarts 2\n");
    expect(text.match(/^# TYPE workqueue_adds_total/gm)).toHaveLength(1);
    const fields = { problem: "rename metrics that are already exported: workqueue_adds_total" };
    expect(manager.warnings).toEqual([{ message: "Skipping metrics of attached registry", fields }]);
  });

  test("has the metrics of the process and of the registries if the user has an own meter", async () => {
    const registries = [{ contentType: "text/plain", metrics: () => "# TYPE carts gauge\ncarts 2\n" }];
    await using manager = await start({ registries, env: { meter: noopMeter } });
    const { text } = await manager.get("metrics", "/metrics");
    expect(text).toContain("\ncarts 2\n");
    expect(text).toContain("\nprocess_resident_memory_bytes ");
    expect(text).not.toContain("workqueue_");
  });
});

describe("/api/v1", () => {
  test("has caches, queues and requeues, but no Jobs", async () => {
    await using manager = await start({ statusBindAddress: "127.0.0.1:0" });
    const responses = await Promise.all(
      ["caches", "queues", "requeues"].map((path) => manager.get("status", `/api/v1/${path}`)),
    );
    expect(responses.map(({ text }) => JSON.parse(text) as unknown)).toMatchObject([
      { caches: [{ resource: "runs", informer: { synced: true, objects: 1 } }] },
      { controllers: [{ controller: "runner", totals: { depth: 0, processing: 0, waiting: 0 } }] },
      {
        controllers: [
          { controller: "runner", intervals: expect.arrayContaining([expect.objectContaining({ name: "Poll" })]) },
        ],
      },
    ]);
    for (const path of ["/api/v1/cronjobs", "/api/v1/jobs"])
      expect((await manager.get("status", path)).status).toBe(404);
  });
});

function fail(): never {
  throw new Error("it broke");
}

function activating(activate: NonNullable<Span["activate"]>): Partial<Env> {
  return { tracer: { enabled: true, startSpan: () => ({ ...noopTracer.startSpan(""), activate }) } };
}

describe("a logger, meter or tracer of the user that fails", () => {
  test.each<[string, Partial<Env>]>([
    ["env.meter", { meter: { ...noopMeter, counter: fail } }],
    ["env.meter", { meter: { ...noopMeter, counter: () => ({ labels: () => ({ inc: fail }), remove() {} }) } }],
    ["env.tracer", { tracer: { ...noopTracer, enabled: true, startSpan: fail } }],
    ["env.tracer", activating(fail)],
    ["env.tracer", activating((run) => run().then(run).then(fail))],
  ])("%s: reconciles continue, and the problem is logged once", async (part, env) => {
    await using manager = await start({ env });
    expect(manager.reconciled).toEqual(["shop/export"]);
    expect(manager.warnings).toEqual([{ message: "Telemetry failed", fields: { part, problem: "it broke" } }]);
  });

  test("env.log: reconciles continue, and the problem is printed once", async () => {
    using printed = vi.spyOn(console, "error").mockImplementation(() => {});
    const log = { ...noopLog, info: fail, warn: () => Promise.reject(new Error("it broke too")) };
    await using manager = await start({ env: { log } });
    expect(manager.reconciled).toEqual(["shop/export"]);
    expect(printed.mock.calls).toEqual([["env.log failed, and may lose messages: it broke"]]);
  });

  test("a tracer gets its own spans back", async () => {
    const started = new Set<Span>();
    const parents = new Set<Span>();
    const startSpan = (_name: string, options: Parameters<Tracer["startSpan"]>[1] = {}): Span => {
      const span = { ...noopTracer.startSpan("") };
      started.add(span);
      if (options.parent) parents.add(options.parent);
      return span;
    };
    await using manager = await start({ env: { tracer: { enabled: true, startSpan } } });
    expect(manager.reconciled).toEqual(["shop/export"]);
    expect(parents.size).toBeGreaterThan(0);
    for (const parent of parents) expect(started).toContain(parent);
  });
});
