import { describe, expect, test } from "vitest";
import { noopTracer } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { LagGuard, type LagGuardContext } from "../../../src/library/patterns/index.ts";
import { Rig, type RigOptions } from "../controller/rig.ts";
import {
  BLOCK_MOVE,
  MachineCluster,
  conventions,
  FINALIZER,
  type Machine,
  MachineController,
  type MachineControllerOptions,
  machines,
  RESTORE,
} from "./machines.ts";

const { jobs } = resources;
const GET_JOB = "GET /apis/batch/v1/namespaces/shop/jobs/j1";
const GET_LEASE = "GET /apis/coordination.k8s.io/v1/namespaces/shop/leases/captf-run-m";
const LIST_PODS = expect.stringContaining("GET /api/v1/namespaces/shop/pods?") as string;
const OWNER = { apiVersion: "cluster.x-k8s.io/v1beta1", kind: "Machine", name: "m", uid: "u", controller: true };

interface Scene extends AsyncDisposable {
  readonly rig: Rig;
  readonly cluster: MachineCluster;
  readonly machine: MachineController;
}

interface SceneOptions extends RigOptions, Pick<MachineControllerOptions, "noStateLeft"> {
  /** Of the machine. */
  metadata?: Partial<Machine["metadata"]>;
}

/** Creates the machine `m`, calls `prepare` and syncs the caches. Later Jobs do not reach the cache. */
async function scene(prepare?: (cluster: MachineCluster) => void, options: SceneOptions = {}): Promise<Scene> {
  const { metadata = {}, noStateLeft, ...rest } = options;
  const rig = await Rig.make(rest);
  const cluster = new MachineCluster(rig);
  cluster.machine("m", { metadata });
  prepare?.(cluster);
  const machine = new MachineController({ rig, ...(noStateLeft && { noStateLeft }) });
  await rig.run(machine.controller);
  await machine.idle();
  rig.cluster.faults.delay(jobs, 3_600_000);
  rig.takeRequests();
  return { rig, cluster, machine, [Symbol.asyncDispose]: () => rig[Symbol.asyncDispose]() };
}

function checks(rig: Rig): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const source of ["active_job", "run_lease"]) {
    for (const result of ["stale_cache", "not_found", "no_reference"]) {
      const count = rig.meter.value("stalewatch_lag_guard_checks_total", { controller: "machines", source, result });
      if (count) counts[`${source} ${result}`] = count;
    }
  }
  return counts;
}

describe("the guard reads", () => {
  test("nothing for 10 000 idle objects", async () => {
    const names = Array.from({ length: 10_000 }, (_, nth) => `m${nth}`);
    await using idle = await scene((cluster) => names.forEach((name) => cluster.machine(name)));
    for (const name of names) idle.machine.controller.enqueue({ namespace: "shop", name });
    await idle.machine.start("m0");
    expect(idle.machine.results).toHaveLength(10_000);
    expect(new Set(idle.machine.results)).toEqual(new Set(["done"]));
    expect(idle.rig.takeRequests()).toEqual([]);
    expect(checks(idle.rig)).toEqual({ "active_job no_reference": 10_000 });
  });

  test("nothing if the cache contains a running Job", async () => {
    await using running = await scene((cluster) => {
      cluster.mark();
      cluster.job("j1");
    });
    await running.machine.start();
    expect(running.machine.results).toEqual(["ActiveJobRequeue"]);
    expect(running.rig.takeRequests()).toEqual([]);
    expect(checks(running.rig)).toEqual({});
  });

  test("the Job in the status if the cache lacks it, and nothing else if it exists", async () => {
    await using lag = await scene((cluster) => {
      cluster.nameActiveJob("j1");
      cluster.lease("j1");
    });
    lag.cluster.job("j1");
    await lag.machine.start();
    expect(lag.machine.results).toEqual(["LagRequeue"]);
    expect(lag.rig.takeRequests()).toEqual([GET_JOB]);
    expect(checks(lag.rig)).toEqual({ "active_job stale_cache": 1 });
  });

  test("only the lease if the cache shows that the Job has finished", async () => {
    await using finished = await scene((cluster) => {
      cluster.nameActiveJob("j1");
      cluster.job("j1");
      cluster.finish("j1");
    });
    await finished.machine.start();
    expect(finished.rig.takeRequests()).toEqual([
      GET_LEASE,
      "PATCH /apis/infrastructure.cluster.x-k8s.io/v1alpha1/namespaces/shop/terraformmachines/m/status?fieldManager=machines",
    ]);
  });

  test("the lease of a marked object, then its holder, which the span of the reconcile names", async () => {
    await using lag = await scene(
      (cluster) => {
        cluster.mark();
        cluster.lease("j1");
      },
      { traced: true },
    );
    lag.cluster.job("j1");
    await lag.machine.start();
    expect(lag.machine.results).toEqual(["LagRequeue"]);
    expect(lag.rig.takeRequests()).toEqual([GET_LEASE, GET_JOB]);
    expect(checks(lag.rig)).toEqual({ "active_job no_reference": 1, "run_lease stale_cache": 1 });
    const reconcile = lag.rig.tracer.reconciles("machines").at(-1);
    expect(reconcile?.attributes).toMatchObject({ "stalewatch.lag.source": "run_lease", "stalewatch.lag.job": "j1" });
  });

  test("the pods of a deleted holder, and keeps the finalizer while one is running", async () => {
    await using deleted = await scene(
      (cluster) => {
        cluster.delete();
        cluster.lease("j1", { secondsAgo: 61 });
        cluster.pod("j1");
      },
      { metadata: { ownerReferences: [OWNER] } },
    );
    await deleted.machine.start();
    expect(deleted.machine.results).toEqual(["LagRequeue"]);
    expect(deleted.rig.takeRequests()).toEqual([GET_LEASE, GET_JOB, LIST_PODS]);
    expect(deleted.cluster.marks()).toEqual(["finalizer"]);
  });
});

describe("the result", () => {
  test("changes as soon as the cache contains the Job", async () => {
    await using lag = await scene((cluster) => cluster.nameActiveJob("j1"));
    lag.cluster.job("j1");
    await lag.machine.start();
    lag.rig.cluster.faults.delay(jobs, 0);
    await lag.rig.settle(4_000);
    expect(lag.machine.results).toEqual(["LagRequeue"]);
    lag.machine.controller.enqueue({ namespace: "shop", name: "m" });
    await lag.rig.settle();
    expect(lag.machine.results).toEqual(["LagRequeue", "ActiveJobRequeue"]);
  });

  test("is checked again after 5 s, until the Job no longer exists", async () => {
    await using lag = await scene((cluster) => {
      cluster.mark();
      cluster.nameActiveJob("j1");
    });
    lag.cluster.job("j1");
    await lag.machine.start();
    await lag.rig.settle(5_000);
    expect(lag.machine.results).toEqual(["LagRequeue", "LagRequeue"]);
    expect(lag.cluster.marks()).toEqual(["block-move", "active job", "finalizer"]);
    lag.rig.cluster.objects.delete(jobs, "shop/j1");
    await lag.rig.settle(5_000);
    expect(lag.cluster.marks()).toEqual(["finalizer"]);
  });

  test("is counted once per lookup", async () => {
    await using lag = await scene((cluster) => {
      cluster.mark();
      cluster.nameActiveJob("j1");
    });
    lag.rig.cluster.faults.slowRequests({ match: { resource: "jobs" }, ms: 40 });
    await lag.machine.start();
    await lag.rig.settle(1_000);
    expect(checks(lag.rig)).toMatchObject({ "active_job not_found": 1, "run_lease no_reference": 1 });
  });
});

describe("the cleanup", () => {
  test("sends no patch for missing marks", async () => {
    await using marked = await scene((cluster) => cluster.mark());
    await marked.machine.start();
    const calls = marked.rig.takeRequests();
    expect(calls.map((call) => call.split("?")[0])).toEqual([
      GET_LEASE,
      "PATCH /apis/infrastructure.cluster.x-k8s.io/v1alpha1/namespaces/shop/terraformmachines/m",
    ]);
    expect(marked.cluster.marks()).toEqual(["finalizer"]);
  });

  test("removes two marks in one reconcile", async () => {
    await using marked = await scene((cluster) => {
      cluster.mark();
      cluster.nameActiveJob("j1");
    });
    await marked.machine.start();
    expect(marked.machine.results[0]).toBe("done");
    expect(marked.cluster.marks()).toEqual(["finalizer"]);
  });

  test("stops with LagRequeue if the object has changed", async () => {
    await using marked = await scene((cluster) => {
      cluster.mark();
      cluster.nameActiveJob("j1");
    });
    marked.rig.cluster.faults.delay(machines, 60_000);
    marked.rig.cluster.faults.slowRequests({ match: { resource: "terraformmachines", verb: "patch" }, ms: 100 });
    await marked.machine.start();
    marked.rig.cluster.objects.patch(machines, "shop/m", { metadata: { labels: { touched: "yes" } } });
    await marked.rig.settle(100);
    expect(marked.machine.results[0]).toBe("LagRequeue");
    expect(marked.rig.takeRequests().filter((call) => call.startsWith("PATCH"))).toHaveLength(1);
    expect(marked.cluster.marks()).toEqual(["block-move", "active job", "finalizer"]);
  });

  test("ignores a deleted object", async () => {
    await using marked = await scene((cluster) => cluster.mark(), { metadata: { finalizers: [] } });
    marked.rig.cluster.faults.delay(machines, 60_000);
    marked.cluster.delete();
    await marked.machine.start();
    expect(marked.machine.results).toEqual(["done"]);
  });

  test("does not remove the finalizer of an object that is not being deleted", async () => {
    await using alive = await scene();
    const { cleanup } = await alive.machine.guard.check(contextOf(alive.rig));
    await expect(cleanup?.removeFinalizer(FINALIZER)).rejects.toMatchObject({
      code: "NOT_DELETING",
      message: expect.stringContaining("terraformmachines.v1alpha1.infrastructure.cluster.x-k8s.io shop/m"),
    });
    expect(alive.cluster.marks()).toEqual(["finalizer"]);
  });

  test("rejects removeFinalizerWithoutOwner for an object with an owner", async () => {
    await using owned = await scene((cluster) => cluster.delete(), { metadata: { ownerReferences: [OWNER] } });
    const { cleanup } = await owned.machine.guard.check(contextOf(owned.rig));
    const removed = cleanup?.removeFinalizerWithoutOwner(FINALIZER, () => Promise.resolve(true));
    await expect(removed).rejects.toMatchObject({ code: "HAS_OWNER" });
    expect(owned.cluster.marks()).toEqual(["finalizer"]);
  });

  test("sends no more patches after a conflict", async () => {
    await using marked = await scene((cluster) => {
      cluster.mark();
      cluster.mark(RESTORE);
    });
    const { cleanup } = await marked.machine.guard.check(contextOf(marked.rig));
    marked.cluster.nameActiveJob("j1");
    marked.rig.takeRequests();
    const [first, second, third] = [
      await cleanup?.removeAnnotations(BLOCK_MOVE),
      await cleanup?.removeAnnotations(RESTORE),
      await cleanup?.removeAnnotations("never-there"),
    ];
    expect(first?.interval.name).toBe("LagRequeue");
    expect([second, third]).toEqual([first, first]);
    expect(marked.rig.takeRequests()).toHaveLength(1);
  });
});

describe("a deleted object without an owner", () => {
  test("keeps its finalizer until no state is left", async () => {
    const requests: string[][] = [];
    let stateLeft = true;
    let theRig: Rig | undefined;
    await using ownerless = await scene(
      (cluster) => {
        cluster.delete();
        theRig = cluster.rig;
      },
      {
        noStateLeft: () => {
          requests.push(theRig?.takeRequests() ?? []);
          return Promise.resolve(!stateLeft);
        },
      },
    );
    await ownerless.machine.start();
    expect(ownerless.machine.results).toEqual(["GateRequeue"]);
    expect(requests).toEqual([[GET_LEASE]]);
    expect(ownerless.cluster.marks()).toEqual(["finalizer"]);
    stateLeft = false;
    await ownerless.rig.settle(30_000);
    expect(ownerless.rig.cluster.objects.get(machines, "shop/m")).toBeUndefined();
  });
});

describe("the guard", () => {
  test.each([
    ["the lease", { resource: "leases" }, 500],
    ["the holder", { resource: "jobs", verb: "get" }, 403],
    ["its pods", { resource: "pods" }, 403],
  ] as const)("fails if it cannot read %s, and nothing is removed", async (_, match, status) => {
    await using failing = await scene((cluster) => {
      cluster.mark();
      cluster.lease("j1", { secondsAgo: 61 });
    });
    const fault = failing.rig.cluster.faults.failRequests({ match, status });
    await failing.machine.start();
    expect(failing.machine.results).toEqual([]);
    expect(fault.hits).toBeGreaterThan(0);
    expect(failing.cluster.marks()).toEqual(["block-move", "finalizer"]);
    fault.stop();
    await failing.rig.settle(60_000);
    expect(failing.cluster.marks()).toEqual(["finalizer"]);
  });

  test.each(["../j1", "a,b=c", "J1", "x".repeat(64), ".."])(
    "treats the holder %j, which is not a valid Job name, as missing",
    async (holder) => {
      await using odd = await scene((cluster) => {
        cluster.delete();
        cluster.lease(holder, { secondsAgo: 55 });
      });
      await odd.machine.start();
      expect(odd.machine.results).toEqual(["LagRequeue"]);
      expect(odd.rig.takeRequests()).toEqual([GET_LEASE]);
      await odd.rig.settle(10_000);
      expect(odd.rig.cluster.objects.get(machines, "shop/m")).toBeUndefined();
    },
  );

  test("treats a Job with an undecodable status as running", async () => {
    await using odd = await scene((cluster) => {
      cluster.mark();
      cluster.job("j1");
      cluster.finish("j1");
    });
    const context = contextOf(odd.rig, { undecodable: () => "status.active is not a number" });
    expect(await odd.machine.guard.check(context)).toMatchObject({ result: "running", job: "j1" });
    expect(await odd.machine.guard.check(contextOf(odd.rig))).toMatchObject({ result: "no_reference" });
  });

  test("requires owner labels", async () => {
    await using odd = await scene();
    const guard = new LagGuard({
      controller: "machines",
      resource: machines,
      conventions: { ...conventions, ownerLabels: () => ({}) },
    });
    await expect(guard.check(contextOf(odd.rig))).rejects.toMatchObject({ code: "BAD_CONVENTIONS" });
  });

  test("relies on the status if there are no run leases", async () => {
    const { runLease: _, ...leaseless } = conventions;
    await using odd = await scene((cluster) => {
      cluster.mark();
      cluster.lease("j1");
    });
    const guard = new LagGuard({ controller: "machines", resource: machines, conventions: leaseless });
    expect(await guard.check(contextOf(odd.rig))).toMatchObject({ result: "no_reference" });
    expect(odd.rig.takeRequests()).toEqual([]);
  });
});

/** A context with the current objects of the API server. */
function contextOf(rig: Rig, more: { undecodable?: () => string } = {}): LagGuardContext<Machine> {
  const object = rig.cluster.objects.get(machines, "shop/m");
  if (!object) throw new Error("there is no machine");
  const lister = {
    byIndex: () => [],
    byLabel: (label: string, value: string) => rig.jobs().filter(({ metadata }) => metadata.labels?.[label] === value),
    undecodable: more.undecodable ?? (() => undefined),
  };
  const cached = (() => lister) as unknown as LagGuardContext<Machine>["cached"];
  const { clock, meter, client } = rig;
  const span = noopTracer.startSpan("reconcile");
  return { object, cached, live: client, write: client, now: () => clock.now(), span, meter };
}
