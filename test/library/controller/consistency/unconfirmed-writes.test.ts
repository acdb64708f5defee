import { describe, expect, test } from "vitest";
import { Controller, type ControllerOptions } from "../../../../src/library/controller/index.ts";
import { isNotFound, isTransient, resources } from "../../../../src/library/kube/index.ts";
import { jobFor, type Run, runs } from "../objects.ts";
import { Rig } from "../rig.ts";

const { jobs } = resources;
const OFF = "StaleControllerConsistencyRun=false";
const stale = { controller: "runner", group: "batch", resource: "jobs" };

/** Creates a Job with a generated name for each Run, unless the cache contains one. */
function runner(more: Partial<ControllerOptions<Run, never>> = {}): Controller<Run> {
  return new Controller("runner", {
    for: runs,
    owns: [jobs],
    async reconcile({ object: run, cached, write }) {
      if (cached(jobs).ownedBy(run).length === 0) await write.create(jobs, jobFor(run));
    },
    ...more,
  });
}

function ownersOf(rig: Rig): (string | undefined)[] {
  return rig.jobs().map(({ metadata }) => metadata.ownerReferences?.[0]?.name);
}

/** Number of consistent reads of Jobs since the last call. */
function reads(rig: Rig): number {
  return rig.takeRequests().filter((request) => /^GET .*\/jobs\?limit=1&/.test(request)).length;
}

async function children(owners: number, featureGates: string): Promise<Rig> {
  const rig = await Rig.make({ featureGates });
  await rig.run(runner({ concurrency: 4 }));
  rig.cluster.faults.delay(jobs, 500);
  rig.cluster.faults.loseAnswers({ match: { verb: "create", resource: "jobs" }, times: owners });
  for (let nth = 0; nth < owners; nth++) rig.createRun(`run-${nth}`);
  await rig.settle(60_000);
  return rig;
}

describe("after a create without a response, while the cache is stale,", () => {
  test("each owner gets exactly one child, because the key waits for a consistent read", async () => {
    await using rig = await children(100, "");
    expect(ownersOf(rig)).toHaveLength(100);
    expect(new Set(ownersOf(rig)).size).toBe(100);
    expect(rig.status.reconciles.error).toBe(100);
    expect(reads(rig)).toBe(100);
    expect(rig.meter.observed("stale_sync_wait_seconds", stale)).toHaveLength(100);
  });

  test("owners get duplicates if the feature gate is off", async () => {
    await using rig = await children(100, OFF);
    expect(ownersOf(rig).length).toBeGreaterThan(100);
    expect(reads(rig)).toBe(0);
  });
});

describe("the API server is read after a write", () => {
  interface Case {
    /** Affects the first create. */
    readonly fault: (rig: Rig) => void;
    readonly options?: Partial<ControllerOptions<Run, never>>;
  }

  async function firstCreate({ fault, options = {} }: Case): Promise<Rig> {
    const rig = await Rig.make();
    await rig.run(runner(options));
    rig.cluster.faults.delay(jobs, 500);
    fault(rig);
    rig.createRun("export");
    await rig.settle(120_000);
    return rig;
  }

  const create = { verb: "create", resource: "jobs" } as const;

  test.each<[string, Case]>([
    ["without a response", { fault: ({ cluster }) => cluster.faults.loseAnswers({ match: create, times: 1 }) }],
    [
      "with a server error",
      { fault: ({ cluster }) => cluster.faults.failRequests({ match: create, status: 500, times: 1 }) },
    ],
    [
      "that exceeded reconcileTimeout",
      {
        fault: ({ cluster }) => cluster.faults.slowRequests({ match: create, ms: 20_000, times: 1 }),
        options: { reconcileTimeout: "10s" },
      },
    ],
    [
      "whose second attempt was rejected",
      {
        fault: ({ cluster, clock }) => {
          cluster.faults.failRequests({ match: create, status: 429, retryAfter: 1, times: 1 });
          clock.setTimer(() => cluster.faults.failRequests({ match: create, status: 409, times: 1 }), 500);
        },
      },
    ],
  ])("%s", async (_, faulty) => {
    await using rig = await firstCreate(faulty);
    expect(reads(rig)).toBe(1);
    expect(rig.status.reconciles.error).toBe(1);
  });

  test.each<[string, Case, number]>([
    ["with a response", { fault: () => {} }, 0],
    [
      "that was rejected",
      { fault: ({ cluster }) => cluster.faults.failRequests({ match: create, status: 403, times: 1 }) },
      0,
    ],
    [
      "that was never sent",
      {
        fault: ({ cluster, clock }) => {
          cluster.faults.unreachable(true);
          cluster.objects.create(runs, { metadata: { name: "unseen", namespace: "shop" }, spec: { approved: true } });
          clock.setTimer(() => cluster.faults.unreachable(false), 1_000);
        },
      },
      1, // by the cache, when it reconnects
    ],
  ])("but not %s", async (_, faulty, expectedReads) => {
    await using rig = await firstCreate(faulty);
    expect(reads(rig)).toBe(expectedReads);
    expect(ownersOf(rig)).toContain("export");
    expect(new Set(ownersOf(rig)).size).toBe(rig.jobs().length);
  });

  test("again and again until it responds", async () => {
    const failing = { verb: "list", resource: "jobs" } as const;
    await using rig = await firstCreate({
      fault: ({ cluster }) => {
        cluster.faults.loseAnswers({ match: create, times: 1 });
        cluster.faults.failRequests({ match: failing, status: 500, times: 5 });
      },
    });
    expect(ownersOf(rig)).toEqual(["export"]);
    expect(rig.status.reconciles.error).toBe(6);
    expect(reads(rig)).toBe(6);
  });

  test("even if the reconcile ignored the error", async () => {
    await using rig = await Rig.make();
    await rig.run(
      runner({
        async reconcile({ object: run, cached, write }) {
          if (cached(jobs).ownedBy(run).length > 0) return;
          await write.create(jobs, jobFor(run)).catch((error: unknown) => {
            if (!isTransient(error)) throw error;
          });
        },
      }),
    );
    rig.cluster.faults.delay(jobs, 500);
    rig.cluster.faults.loseAnswers({ match: create, times: 1 });
    rig.createRun("export");
    await rig.settle();
    rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { touched: "yes" } } });
    await rig.settle();
    expect(rig.status.reconciles).toMatchObject({ changed: 1, error: 0, skipped: 1 });
    await rig.settle(120_000);
    expect(ownersOf(rig)).toEqual(["export"]);
  });

  test("but not for a deleted object", async () => {
    await using rig = await Rig.make();
    await rig.run(runner());
    rig.cluster.faults.loseAnswers({ match: create, times: 1 });
    rig.cluster.faults.failRequests({ match: { verb: "list", resource: "jobs" }, status: 500, times: 1 });
    rig.createRun("export");
    await rig.settle(5);
    rig.cluster.objects.delete(runs, "shop/export");
    await rig.settle(120_000);
    rig.createRun("export");
    await rig.settle();
    expect(reads(rig)).toBe(1);
  });
});

/** Deletes the Job of a Run while the cache of Jobs is stale, then triggers more reconciles. */
async function deleting(featureGates: string, finalizers: string[] = []): Promise<{ rig: Rig; responses: string[] }> {
  const rig = await Rig.make({ featureGates });
  const responses: string[] = [];
  await rig.run(
    runner({
      async reconcile({ object: run, cached, write }) {
        const children = cached(jobs).ownedBy(run);
        if (run.spec.approved && children.length === 0) {
          const draft = jobFor(run);
          await write.create(jobs, { ...draft, metadata: { ...draft.metadata, finalizers } });
        }
        if (run.spec.approved) return;
        for (const { metadata } of children) {
          if (metadata.deletionTimestamp) continue;
          try {
            const left = await write.delete(jobs, metadata, { propagationPolicy: "Background" });
            responses.push(left ? "terminating" : "deleted");
          } catch (error) {
            if (!isNotFound(error)) throw error;
            responses.push("not found");
          }
        }
      },
    }),
  );
  rig.createRun("export");
  await rig.settle(1_000);
  expect(rig.jobs()).toHaveLength(1);
  rig.cluster.faults.delay(jobs, 500);
  for (const touch of ["first", "second", "third"]) {
    rig.cluster.objects.patch(runs, "shop/export", {
      metadata: { labels: { touch } },
      spec: { approved: false },
    });
    await rig.settle(10);
  }
  await rig.settle(10_000);
  return { rig, responses };
}

describe("a delete", () => {
  test("holds the next reconcile for a quarter of a second", async () => {
    const { rig, responses } = await deleting("");
    await using _ = rig;
    expect(responses).toEqual(["deleted"]);
    expect(rig.status.reconciles.skipped).toBe(2);
    expect(rig.status.waitingForCache).toBe(0);
    expect(rig.meter.observed("stale_sync_wait_seconds", stale)).toEqual([0.24]);
    expect(reads(rig)).toBe(0);
  });

  test("is repeated if the feature gate is off", async () => {
    const { rig, responses } = await deleting(OFF);
    await using _ = rig;
    expect(responses).toEqual(["deleted", "not found", "not found"]);
  });

  test("of an object with a finalizer isn't repeated either", async () => {
    const { rig, responses } = await deleting("", ["example.com/hold"]);
    await using _ = rig;
    expect(responses).toEqual(["terminating"]);
    expect(rig.jobs()).toHaveLength(1);
    expect(rig.status.waitingForCache).toBe(0);
  });
});

describe("a cache that has lost an event", () => {
  test.each([true, false])("is relisted once after 90 s, with waitForCache: %s", async (waitForCache) => {
    await using rig = await Rig.make();
    await rig.run(runner({ waitForCache }));
    rig.cluster.faults.withholdBookmarks(jobs);
    rig.cluster.faults.dropNext(jobs, 2);
    for (const name of ["one", "two"]) {
      rig.createRun(name);
      await rig.settle();
      rig.cluster.objects.patch(runs, `shop/${name}`, { metadata: { labels: { touched: "yes" } } });
      await rig.settle();
    }
    await rig.settle(89_000);
    expect(rig.status.waitingForCache).toBe(waitForCache ? 2 : 0);
    expect(rig.meter.total("stalewatch_relists_total", { resource: "jobs" })).toBe(0);
    await rig.settle(10_000);
    expect(
      rig.meter.value("stalewatch_relists_total", {
        group: "batch",
        version: "v1",
        resource: "jobs",
        reason: "verification",
      }),
    ).toBe(1);
    expect(rig.status.waitingForCache).toBe(0);
    expect(ownersOf(rig)).toEqual(["one", "two"]);
    expect(rig.lines.map(({ message }) => message)).toContain("Relisting stale cache");
  });
});
