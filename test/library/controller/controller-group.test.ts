import { describe, expect, test } from "vitest";
import {
  Controller,
  type ControllerOptions,
  defineInterval,
  ControllerGroup,
  type ControllerGroupOptions,
  TerminalError,
} from "../../../src/library/controller/index.ts";
import { defineResource, type ObjectMeta, type Resource, resources } from "../../../src/library/kube/index.ts";
import { jobFor, type Run, runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const { jobs } = resources;

interface FullJob {
  metadata: ObjectMeta;
  spec: { template: { spec: { containers: { image: string }[] } } };
}

/** Keeps all fields, unlike `resources.jobs`. */
const fullJobs = defineResource<FullJob>({ group: "batch", version: "v1", kind: "Job", resource: "jobs" });

function idle(name: string, more: Partial<ControllerOptions<Run, string>> = {}): Controller<Run, string> {
  return new Controller<Run, string>(name, { for: runs, reconcile: () => {}, ...more });
}

function managerWith(options: Partial<ControllerGroupOptions>): () => ControllerGroup {
  return () => new ControllerGroup({ controllers: [idle("runner")], ...options });
}

describe("a group of controllers", () => {
  test("syncs all caches before the first reconcile, and shares them", async () => {
    await using rig = await Rig.make();
    const draft = jobFor(rig.createRun("export"));
    rig.cluster.objects.create(jobs, { ...draft, metadata: { name: "there", namespace: "shop" } });
    rig.cluster.faults.slowRequests({ match: { resource: "jobs" }, ms: 5_000, times: 1 });
    const seen: number[] = [];
    const first = new Controller("first", {
      for: runs,
      owns: [jobs],
      reconcile: ({ cached }) => void seen.push(cached(jobs).list().length),
    });
    await rig.run(first, idle("second"));
    expect(rig.manager.status()).toMatchObject({
      state: "syncing",
      controllers: [{ reconciles: { unchanged: 0 } }, {}],
    });
    await rig.settle(5_000);
    expect(seen).toEqual([1]);
    expect(rig.manager.status().state).toBe("running");
    expect(rig.manager.status().caches.map(({ resource }) => resource.resource)).toEqual(["runs", "jobs"]);
    expect(rig.cluster.openWatches(runs)).toBe(1);
  });

  test("caches the fields of each declaration of a resource type, and waits for own writes", async () => {
    await using rig = await Rig.make();
    rig.cluster.objects.create(jobs, {
      ...jobFor(rig.createRun("export")),
      metadata: { name: "a", namespace: "shop" },
    });
    const seen: unknown[] = [];
    const templates = new Controller<FullJob>("templates", {
      for: fullJobs,
      async reconcile({ object, write }) {
        seen.push([object.spec.template.spec.containers[0]?.image, object.metadata.labels?.["seen"]]);
        if (seen.length > 1) return;
        rig.cluster.faults.delay(jobs, 500);
        await write.patch(fullJobs, object.metadata, {
          type: "merge",
          body: { metadata: { labels: { seen: "yes" } } },
        });
        templates.enqueue(object.metadata);
      },
    });
    await rig.run(idle("runner", { owns: [jobs] }), templates);
    await rig.settle(5_000);
    expect(seen[0]).toEqual(["busybox", undefined]);
    expect(seen.slice(1)).toEqual(seen.slice(1).map(() => ["busybox", "yes"]));
    expect(seen.length).toBeGreaterThan(1);
    const caches = rig.manager.status().caches.filter(({ resource }) => resource.resource === "jobs");
    expect(caches.map(({ name }) => name)).toEqual(["stalewatch", "stalewatch:*"]);
  });

  test("can run another independent controller later", async () => {
    await using rig = await Rig.make({ independent: true });
    rig.createRun("export");
    const seen: string[] = [];
    const note = (name: string, owns: readonly Resource[] = []): Controller<Run, string> =>
      idle(name, { owns, reconcile: ({ key }) => void seen.push(`${name} ${key}`) });
    await rig.run(note("first"));
    rig.manager.add(note("second", [jobs]));
    await rig.settle();
    expect(seen).toEqual(["first shop/export", "second shop/export"]);
    expect(rig.cluster.openWatches(runs)).toBe(1);
    expect(rig.manager.status().controllers.map(({ name }) => name)).toEqual(["first", "second"]);
    expect(() => rig.manager.add(idle("second"))).toThrow(/two controllers have the name second/);
    rig.stop.abort();
    await rig.settle();
    await rig.ended;
    expect(() => rig.manager.add(idle("third"))).toThrow(/cannot add a controller to a Manager that is stopping/);
  });

  test("rejects another controller if it is not independent, or if its name is taken", () => {
    expect(() => new ControllerGroup({ controllers: [idle("runner")] }).add(idle("other"))).toThrow(
      /set the independent option/,
    );
    const manager = new ControllerGroup({ controllers: [idle("runner")], independent: true });
    manager.add(idle("other"));
    expect(() => manager.add(idle("other"))).toThrow(/two controllers have the name other/);
  });

  test.each([
    { independent: false, reconciled: [] },
    { independent: true, reconciled: ["shop/export"] },
  ])("waits for the caches of all controllers unless they are independent: $independent", async (given) => {
    const { independent, reconciled } = given;
    await using rig = await Rig.make({ independent });
    rig.cluster.forbid({ resource: "jobs" });
    rig.createRun("export");
    const seen: string[] = [];
    const first = idle("first", { reconcile: ({ key }) => void seen.push(key) });
    await rig.run(first, idle("second", { owns: [jobs], reconcile: () => void seen.push("second") }));
    expect(seen).toEqual(reconciled);
    rig.stop.abort();
    await rig.settle();
    await rig.ended;
    expect(rig.manager.status().state).toBe("stopped");
  });

  test("finishes reconciles in progress at shutdown, then stops its caches", async () => {
    await using rig = await Rig.make();
    rig.createRun("first");
    rig.createRun("second");
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    const started: string[] = [];
    const runner = new Controller("runner", {
      for: runs,
      async reconcile({ object, write, key, signal, event }) {
        started.push(key);
        await held;
        expect(signal.aborted).toBe(false);
        event("Normal", "Finished", "in time");
        await write.patchStatus(object, { phase: "Done" });
      },
    });
    await rig.run(runner);
    rig.stop.abort();
    await rig.settle(29_000);
    expect(rig.manager.status().state).toBe("draining");
    expect(rig.cluster.openWatches(runs)).toBe(1);
    release();
    await rig.settle();
    await rig.ended;
    expect(started).toEqual(["shop/first"]);
    expect(rig.cluster.objects.get(runs, "shop/first")?.status).toEqual({ phase: "Done" });
    expect(rig.cluster.objects.list(resources.events).map(({ reason }) => reason)).toEqual(["Finished"]);
    expect(rig.cluster.openWatches()).toBe(0);
    expect(rig.manager.status().state).toBe("stopped");
  });

  test("aborts reconciles after the shutdown timeout, and rejects their writes", async () => {
    await using rig = await Rig.make({ shutdownTimeoutMs: 10_000 });
    rig.createRun("export");
    const errors: string[] = [];
    const runner = new Controller("runner", {
      for: runs,
      async reconcile({ object, write, signal }) {
        await new Promise((resolve) => signal.addEventListener("abort", resolve));
        await write.patchStatus(object, { phase: "Late" }).catch((thrown: Error) => void errors.push(thrown.message));
      },
    });
    await rig.run(runner);
    rig.stop.abort();
    await rig.settle(9_999);
    expect(errors).toEqual([]);
    await rig.settle(1);
    await rig.ended;
    expect(errors).toEqual([expect.stringContaining("after its reconcile ended (the signal has aborted)")]);
    expect(rig.cluster.objects.get(runs, "shop/export")?.status).toBeUndefined();
  });

  test("rejects if a reconcile ignores its signal, and names it", async () => {
    await using rig = await Rig.make({ shutdownTimeoutMs: 10_000 });
    rig.createRun("export");
    await rig.run(idle("runner", { reconcile: () => new Promise(() => {}) }));
    rig.stop.abort();
    await rig.settle(12_000);
    await expect(rig.ended).rejects.toThrow("still running 10s after shutdown began: runner (shop/export)");
    expect(rig.cluster.openWatches()).toBe(0);
  });

  test("rejects if a cache does not sync in time, and names it", async () => {
    await using rig = await Rig.make();
    rig.cluster.forbid({ resource: "jobs" });
    await rig.run(idle("runner", { owns: [jobs] }));
    await rig.settle(119_999);
    expect(rig.manager.status().state).toBe("syncing");
    await rig.settle(1);
    await expect(rig.ended).rejects.toThrow(/^caches did not sync within 2m: jobs.v1.batch \(.*forbidden/);
    await expect(rig.ended).rejects.toMatchObject({
      remedy: expect.stringContaining("grant list and watch") as string,
    });
    expect(rig.cluster.openWatches()).toBe(0);
  });

  test("can be stopped before its caches have synced", async () => {
    await using rig = await Rig.make();
    rig.cluster.forbid({ resource: "jobs" });
    await rig.run(idle("runner", { owns: [jobs] }));
    rig.stop.abort();
    await expect(rig.ended).resolves.toBeUndefined();
    expect(rig.manager.status().state).toBe("stopped");
  });

  test("cannot run twice", async () => {
    await using rig = await Rig.make();
    rig.createRun("export");
    await rig.run(idle("runner"));
    await expect(rig.manager.run({ signal: rig.stop.signal, client: rig.client })).rejects.toThrow(
      "cannot run Manager twice",
    );
    rig.stop.abort();
    await rig.ended;
    expect(rig.cluster.openWatches()).toBe(0);
    expect(rig.clock.waitingTimers).toBe(0);
  });
});

describe("invalid options", () => {
  const Approval = defineInterval({ name: "Approval", type: "wait", duration: "10m" });
  const other = defineInterval({ name: "Approval", type: "wait", duration: "5m" });

  test("independent controllers with leader election", () => {
    const leaderElection = { lease: { name: "runner", namespace: "shop" } };
    expect(managerWith({ independent: true, leaderElection })).toThrow("independent controllers cannot share a lease");
  });

  test("two controllers with the same name", () => {
    expect(managerWith({ controllers: [idle("a"), idle("a")] })).toThrow("two controllers have the name a");
  });
  test("two intervals with the same name in different controllers", () => {
    const controllers = [idle("a", { intervals: [Approval] }), idle("b", { intervals: [other] })];
    expect(managerWith({ controllers })).toThrow("two intervals have the name Approval");
    expect(
      managerWith({ controllers: [idle("a", { intervals: [Approval] }), idle("b", { intervals: [Approval] })] }),
    ).not.toThrow();
  });
  test("an unknown feature gate", () => {
    expect(managerWith({ featureGates: "StaleControllerConsistencyRum=false" })).toThrow(
      'unknown feature gate "StaleControllerConsistencyRum": did you mean StaleControllerConsistencyRun?',
    );
  });
  test.each([[-1], ["-5m"], [Number.NaN]])("a sync period of %s", (syncPeriod) => {
    expect(managerWith({ syncPeriod })).toThrow(`invalid sync period ${syncPeriod}`);
  });
  test("the name, concurrency or timeout of a controller", () => {
    expect(() => idle("A controller")).toThrow('invalid controller name "A controller"');
    expect(() => idle("a", { concurrency: 0 })).toThrow("controller a has concurrency 0");
    expect(() => idle("a", { reconcileTimeout: "0s" })).toThrow("controller a has reconcileTimeout 0s");
  });
  test.each([
    [{ for: runs }, "controller a has no reconcile function"],
    [{ reconcile: () => {} }, "controller a has no resource type"],
    [{ for: runs, reconciler: () => {} }, "controller a has an unknown option reconciler: did you mean reconcile?"],
    [{ for: runs, reconcile: () => {}, own: [] }, "controller a has an unknown option own: did you mean owns?"],
    [{ for: runs, reconcile: () => {}, syncPeriod: "1m" }, "unknown option syncPeriod: pass it to the Manager instead"],
  ])("a controller without a type checker: %o", (options: object, message) => {
    expect(() => new Controller("a", options as ControllerOptions<Run, never>)).toThrow(message);
  });
  test("one resource type with two scopes", async () => {
    await using rig = await Rig.make();
    const scoped = { resource: runs, scope: { namespace: "shop" } };
    await rig.run(idle("runner", { owns: [scoped] }));
    await expect(rig.ended).rejects.toThrow("controller runner uses runs.v1.example.com with two scopes");
  });
  test.each([
    ["owns", { owns: [jobs, fullJobs] }],
    ["cached", { owns: [jobs], reconcile: ({ cached }) => void cached(fullJobs).list() }],
  ] satisfies [string, Partial<ControllerOptions<Run, string>>][])(
    "a second declaration of a resource type in %s that keeps other fields",
    async (_, options) => {
      await using rig = await Rig.make();
      rig.createRun("export");
      await rig.run(idle("runner", options));
      const message = "controller runner uses two declarations of jobs.v1.batch, which keep different fields";
      if (options.owns.length > 1) await expect(rig.ended).rejects.toThrow(message);
      else expect(rig.lines).toContainEqual(expect.objectContaining({ error: expect.stringContaining(message) }));
    },
  );
  test("a controller that has run before", async () => {
    await using rig = await Rig.make();
    const runner = idle("runner");
    await rig.run(runner);
    const again = new ControllerGroup({ controllers: [runner] });
    await expect(again.run({ signal: rig.stop.signal, client: rig.client })).rejects.toThrow(
      "cannot run controller runner twice",
    );
  });
});

test("a TerminalError has a remedy and a cause", () => {
  const cause = new Error("too many bytes");
  const error = new TerminalError("the input is too large", { remedy: "make it smaller", cause });
  expect(error).toMatchObject({ code: "TERMINAL", message: "the input is too large: make it smaller", cause });
});
