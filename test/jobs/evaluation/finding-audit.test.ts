import { afterEach, beforeEach, expect, it } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { sleep, type Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { addJob } from "../rig.ts";

const MINUTE = 60_000;

let cluster: EmbeddedCluster;
let paths: string[];
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  paths = [];
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** `proxy` returns the path to request instead. */
function start(proxy = (path: string): Promise<string> => Promise.resolve(path)): Promise<Rig> {
  const inner = cluster.transport();
  const transport: Transport = {
    async exchange(request) {
      paths.push(decodeURIComponent(request.path));
      return await inner.exchange({ ...request, path: await proxy(request.path) });
    },
    close: () => inner.close(),
  };
  return startSidecar(cluster, { cluster: { ...cluster.connect(), transport } });
}

/** Returns the Jobs that have been read by their name, in order. */
function audited(): readonly string[] {
  return paths.flatMap((path) => /\/jobs\?.*metadata\.name=(export\w*)/.exec(path)?.[1] ?? []);
}

async function stuckJobs(sidecar: Rig): Promise<readonly string[]> {
  const { findings } = await sidecar.json<JobsReport>("/api/v1/jobs");
  return findings.filter(({ state }) => state === "stuck").map(({ object }) => object.name);
}

async function relists(sidecar: Rig): Promise<number> {
  const line = /^stalewatch_relists_total\{.*resource="jobs".*reason="verification".*\} (\d+)/m;
  return Number(line.exec((await sidecar.get("metrics", "/metrics")).body)?.[1]);
}

function complete(name: string): void {
  const at = new Date(cluster.clock.now()).toISOString();
  const conditions = [{ type: "Complete", status: "True", lastTransitionTime: at }];
  cluster.objects.patch(resources.jobs, `default/${name}`, {
    status: { succeeded: 1, completionTime: at, conditions },
  });
}

it.each([
  ["completed", () => complete("export")],
  ["was deleted", () => cluster.objects.delete(resources.jobs, "default/export")],
])("ends the finding of a Job if the watch has lost the event that it %s", async (_, change) => {
  await using sidecar = await start();
  addJob(cluster, "export");
  await cluster.settle({ advance: 20 * MINUTE });
  expect(await stuckJobs(sidecar)).toEqual(["export"]);
  cluster.faults.dropNext(resources.jobs, 1);
  change();
  addJob(cluster, "later");
  complete("later");
  await cluster.settle({ advance: 3 * MINUTE });
  expect([await stuckJobs(sidecar), await relists(sidecar)]).toEqual([[], 1]);
});

it("doesn't relist for an event that is only late", async () => {
  await using sidecar = await start();
  addJob(cluster, "export");
  await cluster.settle({ advance: 20 * MINUTE });
  cluster.faults.delay(resources.jobs, 70_000);
  complete("export");
  await cluster.settle({ advance: 3 * MINUTE });
  expect([await stuckJobs(sidecar), await relists(sidecar)]).toEqual([[], 0]);
});

it("reads the stuck Jobs in turn, two a minute, and no healthy one", async () => {
  await using sidecar = await start();
  addJob(cluster, "exported");
  complete("exported");
  await cluster.settle({ advance: 10 * MINUTE });
  expect(audited()).toEqual([]);
  for (const name of ["export1", "export2", "export3"]) addJob(cluster, name);
  await cluster.settle({ advance: 20 * MINUTE });
  paths.length = 0;
  await cluster.settle({ advance: 3 * MINUTE });
  expect(audited().toSorted()).toEqual(["export1", "export1", "export2", "export2", "export3", "export3"]);
  expect([(await stuckJobs(sidecar)).length, await relists(sidecar)]).toEqual([3, 0]);
});

it("reads a failed Job too", async () => {
  await using _ = await start();
  addJob(cluster, "export");
  const lastTransitionTime = new Date(cluster.clock.now()).toISOString();
  const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime }];
  cluster.objects.patch(resources.jobs, "default/export", { status: { failed: 1, conditions } });
  await cluster.settle({ advance: 2 * MINUTE });
  expect(audited()).toContain("export");
});

it("relists only once if the read keeps disagreeing with the list", async () => {
  await using sidecar = await start((path) => Promise.resolve(path.replace("export", "nothing")));
  addJob(cluster, "export");
  await cluster.settle({ advance: 25 * MINUTE });
  expect([await stuckJobs(sidecar), await relists(sidecar)]).toEqual([["export"], 1]);
});

it("doesn't ask for another list while a slow one is running", async () => {
  let isSlow = false;
  await using sidecar = await start(async (path) => {
    if (isSlow && /\/jobs\?.*(?:sendInitialEvents|limit=500)/.test(path)) await sleep(cluster.clock, 45_000, undefined);
    return path;
  });
  const names = ["export1", "export2"];
  for (const name of names) addJob(cluster, name);
  await cluster.settle({ advance: 20 * MINUTE });
  isSlow = true;
  cluster.faults.dropNext(resources.jobs, 2);
  for (const name of names) complete(name);
  addJob(cluster, "later");
  complete("later");
  await cluster.settle({ advance: 5 * MINUTE });
  expect([await stuckJobs(sidecar), await relists(sidecar)]).toEqual([[], 1]);
});
