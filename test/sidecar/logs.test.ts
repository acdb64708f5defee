import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { defineResource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster, type FaultControl } from "../../src/testing/index.ts";
import { FakeTarget } from "./fake-target.ts";
import { type Line, type Rig, startSidecar } from "./rig.ts";
import { trials } from "../trials.ts";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "registry.example/a:1" }] } };
/** More than the ten that a line names. */
const TYPES = trials({ quick: 12, full: 55 });
/** The sidecar caches four types for its checks, and three more for their profiles. */
const WATCHED = TYPES + 7;
const types = Array.from({ length: TYPES }, (_, index) =>
  defineResource({ group: "example.com", version: "v1", kind: `Kind${index}`, resource: `kind${index}s` }),
);

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

function addJobs(prefix: string, count: number): void {
  for (let index = 0; index < count; index += 1) {
    cluster.objects.create(resources.jobs, {
      metadata: { name: `${prefix}-${index}`, namespace: "shop" },
      spec: { template },
    });
  }
}

/** Starts a sidecar with a target that caches many resource types. */
async function startWithTarget(): Promise<Rig> {
  for (const type of types) cluster.register(type);
  const target = new FakeTarget(cluster.clock);
  for (const { group, resource } of types) target.store({ group, resource, value: cluster.currentVersion() });
  const sidecar = await startSidecar(cluster, { targets: [target.as("kcm")] });
  await cluster.settle({ advance: 60_000 });
  return sidecar;
}

async function linesDuring(sidecar: Rig, action: () => Promise<unknown>): Promise<readonly Line[]> {
  const before = sidecar.lines.length;
  await action();
  return sidecar.lines.slice(before);
}

describe("an outage of the API server", () => {
  it("is one line when it begins and one when it ends, for all caches and head watches", async () => {
    await using sidecar = await startWithTarget();
    const begin = await linesDuring(sidecar, async () => {
      cluster.faults.unreachable(true);
      await cluster.settle({ advance: 60_000 });
    });
    expect(begin).toEqual([
      {
        level: "warn",
        message: "Cannot watch resource types",
        // The Lease cache fails only at its next list.
        fields: { count: WATCHED - 1, reason: "unreachable", error: expect.stringContaining("ECONNREFUSED") as string },
      },
    ]);
    const end = await linesDuring(sidecar, async () => {
      cluster.faults.unreachable(false);
      await cluster.settle({ advance: 180_000 });
    });
    expect(end).toEqual([
      {
        level: "info",
        message: "Watching resource types again",
        fields: { count: WATCHED, after: expect.stringMatching(/^(1m\d+s|2m)$/) as string },
      },
    ]);
  });

  it("is one line when it ends, although the API server was reachable for a moment before", async () => {
    await using sidecar = await startWithTarget();
    const lines = await linesDuring(sidecar, async () => {
      for (const [unreachable, ms] of [
        [true, 60_000],
        [false, 2_000],
        [true, 180_000],
        [false, 180_000],
      ] as const) {
        cluster.faults.unreachable(unreachable);
        await cluster.settle({ advance: ms });
      }
    });
    expect(lines.filter(({ message }) => message === "Watching resource types again")).toHaveLength(1);
  });

  it.each<[string, (faults: FaultControl) => void]>([
    ["a restart that keeps the history", (faults) => faults.breakWatches()],
    ["a restart that loses the history", (faults) => faults.expire()],
    ["errors with status 503", (faults) => void faults.failRequests({ status: 503, times: 300 })],
  ])("takes at most four lines: %s", async (_, fail) => {
    await using sidecar = await startWithTarget();
    const lines = await linesDuring(sidecar, async () => {
      fail(cluster.faults);
      await cluster.settle({ advance: 300_000 });
    });
    expect(lines.length).toBeLessThanOrEqual(4);
  });

  it("is also one line if the API server rejects the token, although open watches continue", async () => {
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 30_000 });
    const lines = await linesDuring(sidecar, async () => {
      cluster.faults.failRequests({ status: 401 });
      await cluster.settle({ advance: 300_000 });
    });
    expect(lines).toMatchObject([{ message: "Cannot watch resource types", fields: { reason: "unauthorized" } }]);
  });

  it("does not hide that another resource type becomes forbidden", async () => {
    await using sidecar = await startWithTarget();
    cluster.faults.unreachable(true);
    await cluster.settle({ advance: 60_000 });
    const lines = await linesDuring(sidecar, async () => {
      cluster.forbid({ resource: "cronjobs" });
      cluster.faults.unreachable(false);
      await cluster.settle({ advance: 180_000 });
    });
    expect(lines.filter(({ level }) => level === "warn")).toEqual([
      {
        level: "warn",
        message: "Cannot watch resource types",
        fields: {
          count: 1,
          resources: ["cronjobs.v1.batch"],
          reason: "forbidden",
          error: expect.stringContaining('resources: ["cronjobs"]') as string,
        },
      },
    ]);
  });
});

describe("findings", () => {
  it("that appear together share a line with their numbers, and a single one has its own", async () => {
    addJobs("export", 500);
    await using sidecar = await startSidecar(cluster);
    const together = await linesDuring(sidecar, () => cluster.settle({ advance: 100_000 }));
    expect(together).toEqual([
      {
        level: "warn",
        message: "Objects are stuck",
        fields: { count: 500, checks: ["500 job-ignored critical"], remedy: "run stalewatch jobs to list them" },
      },
    ]);
    addJobs("single", 1);
    const single = await linesDuring(sidecar, () => cluster.settle({ advance: 70_000 }));
    expect(single).toEqual([
      {
        level: "warn",
        message: "Object is stuck",
        fields: expect.objectContaining({ key: "shop/single-0", check: "job-ignored", severity: "critical" }) as object,
      },
    ]);
  });

  it("are logged at shutdown at the latest", async () => {
    addJobs("export", 1);
    const sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 60_000 });
    await sidecar.stop();
    expect(sidecar.lines.map(({ fields }) => fields["key"])).toContain("shop/export-0");
  });
});
