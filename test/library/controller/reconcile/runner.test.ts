import { describe, expect, test } from "vitest";
import { StalewatchError } from "../../../../src/library/base/index.ts";
import {
  Controller,
  type ControllerOptions,
  defineInterval,
  LagRequeue,
  type ReconcileContext,
  Requeue,
  TerminalError,
} from "../../../../src/library/controller/index.ts";
import { defineResource, ApiError, isConflict, resources } from "../../../../src/library/kube/index.ts";
import { jobFor, type Run, runs } from "../objects.ts";
import type { LogLine } from "../recording.ts";
import { Rig } from "../rig.ts";

const { jobs, configMaps } = resources;
const nodes = defineResource({ group: "", version: "v1", kind: "Node", resource: "nodes", namespaced: false });
const Approval = defineInterval({ name: "Approval", type: "wait", duration: "10m" });
const own = { controller: "runner" };

type Options = ControllerOptions<Run, "Approval">;
type Reconcile = (context: ReconcileContext<Run, "Approval">, rig: Rig) => ReturnType<Options["reconcile"]>;

/** Creates one Run and one controller, and waits for the first reconcile. */
async function afterFirstReconcile(reconcile: Reconcile, more: Partial<Options> = {}): Promise<Rig> {
  const rig = await Rig.make();
  rig.createRun("export");
  const options: Options = {
    for: runs,
    owns: [jobs],
    intervals: [Approval],
    reconcile: (context) => reconcile(context, rig),
    ...more,
  };
  await rig.run(new Controller("runner", options));
  return rig;
}

function results(rig: Rig): Record<string, number | undefined> {
  const result = (name: string): number | undefined =>
    rig.meter.value("controller_runtime_reconcile_total", { ...own, result: name });
  return { success: result("success"), error: result("error"), requeue_after: result("requeue_after") };
}

function errorLines(rig: Rig): LogLine[] {
  return rig.lines.filter(({ level }) => level === "error");
}

test("now() returns the wall time of the Manager's clock", async () => {
  const differences: number[] = [];
  await using rig = await afterFirstReconcile(async ({ now }, { clock }) => {
    differences.push(now() - clock.now());
    clock.shiftWall(3_600_000);
    differences.push(now() - clock.now());
  });
  expect(differences).toEqual([0, 0]);
  expect(rig.status.reconciles.unchanged).toBe(1);
});

describe("the outcome", () => {
  test("is unchanged without writes", async () => {
    await using rig = await afterFirstReconcile(() => {});
    expect(rig.status.reconciles).toEqual({ changed: 0, unchanged: 1, skipped: 0, error: 0, terminal_error: 0 });
    expect(results(rig)).toEqual({ success: 1, error: 0, requeue_after: 0 });
  });

  test.each<[string, (context: ReconcileContext<Run>) => Promise<unknown>]>([
    ["a create", ({ write, object }) => write.create(jobs, jobFor(object))],
    ["a patch", ({ write, object }) => write.patchStatus(object, { phase: "Done" })],
    ["a delete", ({ write, object }) => write.delete(runs, object.metadata)],
    [
      "an update of a live object",
      async ({ write, live, object }) => {
        const fresh = await live.get(runs, object.metadata);
        fresh.metadata.labels = { touched: "yes" };
        return write.update(runs, fresh);
      },
    ],
  ])("is changed after %s", async (_, act) => {
    let calls = 0;
    await using rig = await afterFirstReconcile(async (context) => {
      calls += 1;
      if (calls === 1) await act(context);
    });
    expect(rig.status.reconciles.changed).toBe(1);
    expect(rig.status.lastError).toBeUndefined();
  });

  test.each<[string, (context: ReconcileContext<Run>) => Promise<unknown>]>([
    [
      "a patch without a change",
      ({ write, object }) => write.patch(runs, object.metadata, { type: "merge", body: { spec: { approved: true } } }),
    ],
    ["a dry run", ({ write, object }) => write.patchStatus(object, { phase: "Done" }, { dryRun: true })],
    [
      "an update without a change",
      async ({ write, live, object }) => write.update(runs, await live.get(runs, object.metadata)),
    ],
    ["a live read", ({ live, object }) => live.get(runs, object.metadata)],
  ])("is unchanged after %s", async (_, act) => {
    await using rig = await afterFirstReconcile(async (context) => void (await act(context)));
    expect(rig.status.reconciles).toEqual({ changed: 0, unchanged: 1, skipped: 0, error: 0, terminal_error: 0 });
  });

  test("is changed once if a second reconcile repeats the patch", async () => {
    await using rig = await afterFirstReconcile(async ({ write, object }) => {
      await write.patchStatus(object, { phase: "Done" });
      await write.patchStatus(object, { phase: "Done" });
    });
    expect(rig.status.reconciles).toMatchObject({ changed: 1, unchanged: 1 });
  });
});

describe("a failed reconcile", () => {
  test("is retried with growing delays until it succeeds", async () => {
    const at: number[] = [];
    await using rig = await afterFirstReconcile((_, { clock }) => {
      at.push(clock.monotonic());
      if (at.length < 5) throw new StalewatchError("FLAKY", "not yet");
    });
    await rig.settle(1_000);
    expect(at.map((time, nth) => time - (at[nth - 1] ?? time))).toEqual([0, 5, 10, 20, 40]);
    expect(results(rig)).toEqual({ success: 1, error: 4, requeue_after: 0 });
    expect(rig.meter.value("controller_runtime_reconcile_errors_total", own)).toBe(4);
    expect(rig.meter.value("controller_runtime_reconcile_panics_total", own)).toBe(0);
    expect(rig.meter.value("workqueue_retries_total", { ...own, name: "runner" })).toBe(4);
    expect(rig.meter.value("stalewatch_reconcile_triggers_total", { ...own, trigger: "retry" })).toBe(4);
    expect(rig.status.lastError).toMatchObject({ key: "shop/export", message: "not yet" });
  });

  test("is logged on one line per attempt, with the origin of a bug", async () => {
    const errors = [new StalewatchError("FLAKY", "not yet"), new TypeError("x is undefined")];
    await using rig = await afterFirstReconcile(() => {
      const error = errors.shift();
      if (error) throw error;
    });
    await rig.settle(1_000);
    const names = {
      level: "error",
      message: "Reconciler error",
      object: "shop/export",
      resource: "runs.v1.example.com",
    };
    expect(errorLines(rig)).toEqual([
      { ...names, ...own, error: "not yet", attempt: 1, retryIn: "5ms" },
      {
        ...names,
        ...own,
        error: "x is undefined",
        thrownAt: expect.stringMatching(/^test\/library\/controller\/reconcile\/runner\.test\.ts:\d+:\d+$/) as unknown,
        attempt: 2,
        retryIn: "10ms",
      },
    ]);
  });

  const terminal = new TerminalError("the input is too large", { remedy: "make it smaller" });
  test.each([
    ["a TerminalError", terminal],
    ["an error that it caused", new Error("cannot start", { cause: new Error("no Job", { cause: terminal }) })],
    ["several errors with one", new AggregateError([new Error("other"), terminal], "cannot start")],
  ])("is not retried after %s until the next event", async (_, error) => {
    await using rig = await afterFirstReconcile(() => {
      throw error;
    });
    await rig.settle(10_000);
    expect(rig.status.reconciles).toMatchObject({ terminal_error: 1, error: 0 });
    expect(errorLines(rig)).toMatchObject([{ attempt: 1, retryIn: "never (TerminalError)" }]);
    expect(rig.meter.value("controller_runtime_terminal_reconcile_errors_total", own)).toBe(1);
    expect(rig.meter.value("controller_runtime_reconcile_errors_total", own)).toBe(1);
    rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: false } });
    await rig.settle();
    expect(rig.status.reconciles.terminal_error).toBe(2);
  });

  test.each<[string, unknown, number]>([
    ["a TypeError", new TypeError("x is undefined"), 1],
    ["a thrown string", "boom", 1],
    ["a TypeError of fetch", new TypeError("fetch failed", { cause: new Error("reset") }), 0],
    ["any other error", new Error("not ready"), 0],
  ])("with %s (%o) counts as %i panics, and is retried", async (_, thrown, panics) => {
    let calls = 0;
    await using rig = await afterFirstReconcile(() => {
      calls += 1;
      if (calls === 1) throw thrown;
    });
    await rig.settle(1_000);
    expect(rig.meter.value("controller_runtime_reconcile_panics_total", own)).toBe(panics);
    expect(rig.meter.value("controller_runtime_reconcile_errors_total", own)).toBe(1);
    expect(calls).toBe(2);
  });

  test("is retried after a conflict with the new version of the object", async () => {
    const conflicts: boolean[] = [];
    await using rig = await afterFirstReconcile(async ({ write, object }, { cluster }) => {
      if (object.status?.phase) return;
      if (conflicts.length === 0) cluster.objects.patch(runs, "shop/export", { status: { note: "theirs" } });
      try {
        const { resourceVersion } = object.metadata;
        await write.patchStatus(object, { phase: "Done" }, { resourceVersion });
      } catch (thrown) {
        conflicts.push(isConflict(thrown));
        throw thrown;
      }
    });
    await rig.settle(1_000);
    expect(conflicts).toEqual([true]);
    expect(rig.cluster.objects.get(runs, "shop/export")?.status).toEqual({ note: "theirs", phase: "Done" });
    expect(rig.lines.map(({ level, message }) => `${level} ${message}`)).toContain("info Reconcile conflict");
  });

  const conflict = new ApiError({ status: 409, reason: "Conflict", message: "rejected" });
  const body = { kind: "Status", reason: "Conflict" };
  test.each<[string, number, Error]>([
    ["a conflict", 5, conflict],
    ["AlreadyExists", 0, new ApiError({ status: 409, reason: "AlreadyExists", message: "rejected" })],
    ["an error that a conflict caused", 5, new Error("cannot save", { cause: conflict })],
    ["a TerminalError that a conflict caused", 0, new TerminalError("cannot save", { cause: conflict })],
    ["a conflict of client-node 0.x", 5, Object.assign(new Error("failed"), { body })],
    ["its AlreadyExists", 0, Object.assign(new Error("failed"), { body: { ...body, reason: "AlreadyExists" } })],
    ["a conflict of another API", 0, Object.assign(new Error("failed"), { body: { ...body, kind: "Order" } })],
  ])("with %s counts %i passing conflicts for each series of failures", async (_, conflicts, error) => {
    let calls = 0;
    await using rig = await afterFirstReconcile(() => {
      calls += 1;
      if (calls % 8 > 0) throw error;
    });
    await rig.settle(10_000);
    expect(rig.meter.value("stalewatch_reconcile_conflicts_total", own)).toBe(conflicts);
    rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: false } });
    await rig.settle(10_000);
    expect(rig.meter.value("stalewatch_reconcile_conflicts_total", own)).toBe(2 * conflicts);
  });

  test("has its signal aborted after reconcileTimeout", async () => {
    let calls = 0;
    await using rig = await afterFirstReconcile(
      ({ signal }) => {
        calls += 1;
        if (calls > 1) return undefined;
        return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason as Error)));
      },
      { reconcileTimeout: "30s" },
    );
    await rig.settle(29_999);
    expect(rig.status.running).toMatchObject([{ key: "shop/export" }]);
    await rig.settle(1);
    expect(rig.meter.value("controller_runtime_reconcile_timeouts_total", own)).toBe(1);
    expect(rig.status.lastError?.message).toBe(
      "reconcile took longer than 30s: pass the signal to every call, or increase reconcileTimeout",
    );
    await rig.settle(1_000);
    expect(calls).toBe(2);
  });

  test.each<[string, Reconcile, RegExp]>([
    ["returns a number", () => 30 as unknown as undefined, /returned a number: return requeue.after\(interval\)/],
    [
      "uses an interval that it does not declare",
      () => Requeue.after(defineInterval({ name: "Other", type: "wait", duration: "1s" })),
      /does not declare the interval Other/,
    ],
    [
      "uses a negative delay",
      ({ requeue }) => requeue.after(Approval, -1),
      /invalid delay of -1 ms for interval Approval/,
    ],
    [
      "reads a resource type that is not cached",
      ({ cached }) => void cached(configMaps),
      /has no cache for configmaps.v1/,
    ],
    [
      "creates a cluster-scoped object with an owner",
      async ({ write }) => void (await write.create(nodes, { metadata: { name: "node" } })),
      /runs.v1.example.com shop\/export cannot own an object of nodes.v1, which has no namespace/,
    ],
    [
      "updates a cached object",
      async ({ write, object }) => void (await write.update(runs, object as never)),
      /cannot update runs.v1.example.com with an object from a cache or a copy/,
    ],
  ])("results from a reconcile that %s", async (_, reconcile, message) => {
    await using rig = await afterFirstReconcile(reconcile);
    expect(rig.status.lastError?.message).toMatch(message);
    expect(rig.jobs()).toEqual([]);
  });
});

describe("a requeue", () => {
  test("triggers a reconcile when it is due", async () => {
    const triggers: (string | undefined)[][] = [];
    await using rig = await afterFirstReconcile((context) => {
      triggers.push(context.triggers.map(({ type, interval }) => `${type}:${interval}`));
      return triggers.length === 1 ? context.requeue.after(Approval) : undefined;
    });
    expect(results(rig)).toEqual({ success: 0, error: 0, requeue_after: 1 });
    await rig.settle(599_999);
    expect(triggers).toHaveLength(1);
    await rig.settle(1);
    expect(triggers).toEqual([["add:undefined"], ["requeue:Approval"]]);
    const labels = { ...own, interval: "Approval" };
    expect(rig.meter.value("requeues_total", { ...labels, outcome: "fired" })).toBe(1);
    expect(rig.meter.observed("requeue_lateness_seconds", labels)).toEqual([0]);
  });

  test("resets the number of failures", async () => {
    let calls = 0;
    await using rig = await afterFirstReconcile(({ requeue }) => {
      calls += 1;
      if (calls % 3 !== 0) throw new Error("not yet");
      return requeue.after(LagRequeue);
    });
    await rig.settle(5_200);
    const retries = errorLines(rig).map(({ attempt, retryIn }) => `${String(attempt)} ${String(retryIn)}`);
    expect(retries).toEqual(["1 5ms", "2 10ms", "1 5ms", "2 10ms"]);
  });
});

describe("after a reconcile", () => {
  test("writes are rejected", async () => {
    let patch: (() => Promise<unknown>) | undefined;
    await using rig = await afterFirstReconcile(({ write, object }) => {
      patch = () => write.patchStatus(object, { phase: "Late" });
    });
    await expect(patch?.()).rejects.toThrow(
      "write by controller runner for shop/export after its reconcile ended (the reconcile function has returned)",
    );
    expect(rig.cluster.objects.get(runs, "shop/export")?.status).toBeUndefined();
  });
});

type AnyFunction = (...args: unknown[]) => Promise<unknown>;
/** The context as plain JavaScript sees it. */
type PlainContext = Record<"write" | "live", Record<string, AnyFunction>> & { cached: AnyFunction; object: Run };
const PATCH = 'call patch(resource, object.metadata, { type: "merge", body })';

test("a write is not sent if its beforeSend is async", async () => {
  const options: object = { beforeSend: () => Promise.reject(new Error("the lease has expired")) };
  await using rig = await afterFirstReconcile(async ({ write, object }) => {
    await write.patchStatus(object, { phase: "Done" }, options);
  });
  expect(rig.status.lastError?.message).toContain("the function returned a promise");
  expect(rig.cluster.objects.get(runs, "shop/export")?.status).toBeUndefined();
});

describe("without a type checker", () => {
  test.each<[string, (context: PlainContext) => unknown, string]>([
    ["patch(object, body)", ({ write, object }) => write["patch"]?.(object, { metadata: {} }), PATCH],
    ["patch(resource, object, patch)", ({ write, object }) => write["patch"]?.(runs, object, { body: {} }), PATCH],
    [
      "patch(resource, object.metadata, body)",
      ({ write, object }) => write["patch"]?.(runs, object.metadata, { spec: {} }),
      PATCH,
    ],
    ["create(draft)", ({ write, object }) => write["create"]?.(object), "call create(resource, "],
    ["update(object)", ({ write, object }) => write["update"]?.(object), "call update(resource, object)"],
    ["delete(object)", ({ write, object }) => write["delete"]?.(object), "call delete(resource, object.metadata)"],
    ["patchStatus(status)", ({ write }) => write["patchStatus"]?.({ phase: "Done" }), "call patchStatus(object, "],
    ["live.get(name)", ({ live }) => live["get"]?.("export"), "call get(resource, object.metadata)"],
    ["cached(plural)", ({ cached }) => cached("runs"), "call cached(resource)"],
  ])("%s explains the correct call", async (_, call, remedy) => {
    let message = "";
    await using rig = await afterFirstReconcile(async (context) => {
      try {
        await call(context as unknown as PlainContext);
      } catch (error) {
        message = (error as Error).message;
      }
    });
    expect(message).toContain(remedy);
    expect(rig.status.reconciles).toMatchObject({ unchanged: 1 });
  });
});

describe("a resync", () => {
  test("of 10 000 unchanged objects sends no requests", async () => {
    await using rig = await Rig.make({ syncPeriod: "10m", auditEvery: 0 });
    for (let nth = 0; nth < 10_000; nth++) rig.createRun(`run-${nth}`);
    let seen = 0;
    await rig.run(
      new Controller("runner", {
        for: runs,
        owns: [jobs],
        reconcile: ({ object, cached }) => {
          seen += cached(jobs).ownedBy(object).length === 0 ? 1 : 0;
        },
      }),
    );
    expect(seen).toBe(10_000);
    rig.takeRequests();
    await rig.settle(11 * 60_000);
    expect(
      rig.meter.value("stalewatch_reconcile_triggers_total", { ...own, trigger: "resync" }),
    ).toBeGreaterThanOrEqual(9_900);
    // Except for the consistent reads of the caches.
    expect(rig.takeRequests().filter((request) => !/\?limit=1\b/.test(request))).toEqual([]);
  });
});

describe("a deleted object", () => {
  test("is reported to onDeleted, not to reconcile", async () => {
    const deleted: unknown[] = [];
    let calls = 0;
    await using rig = await afterFirstReconcile(() => void (calls += 1), {
      onDeleted: (ref) => void deleted.push(ref),
    });
    rig.cluster.objects.delete(runs, "shop/export");
    await rig.settle();
    expect(deleted).toEqual([{ namespace: "shop", name: "export" }]);
    expect(calls).toBe(1);
    expect(rig.status.reconciles).toMatchObject({ unchanged: 2 });
  });
});
