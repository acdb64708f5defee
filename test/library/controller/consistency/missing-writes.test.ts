import { describe, expect, it, vi } from "vitest";
import { Controller, type ReconcileWriter, writeEvidenceOf } from "../../../../src/library/controller/index.ts";
import { resources, type Scope } from "../../../../src/library/kube/index.ts";
import { Manager } from "../../../../src/library/manager/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { delayCacheWatches } from "../../../lag/delayed-watches.ts";

const { configMaps } = resources;
const OLD = { namespace: "shop", name: "old" };
const BY_FIELD = { fieldSelector: "metadata.namespace=shop" };
const BY_LABEL = { labelSelector: "tier=gold" };

type Write = (write: ReconcileWriter) => Promise<unknown>;

const create: Write = (write) => write.create(configMaps, { metadata: { name: "new" } });
const relabel: Write = (write) =>
  write.patch(configMaps, OLD, { type: "merge", body: { metadata: { labels: { tier: "iron" } } } });
const keep: Write = (write) =>
  write.patch(configMaps, OLD, { type: "merge", body: { metadata: { labels: { tier: "gold" } } } });
const remove: Write = (write) => write.delete(configMaps, OLD);

/** Returns for how many seconds the cache has lacked a write, 40 s after it. */
async function missingSeconds(act: Write, scope: Scope, delayMs: number, featureGates: string = ""): Promise<number> {
  await using cluster = await EmbeddedCluster.start();
  cluster.objects.create(configMaps, { metadata: { ...OLD, labels: { tier: "gold" } } });
  cluster.objects.create(resources.leases, { metadata: OLD });
  let delay = 0;
  let writes = 0;
  const controller = new Controller("runner", {
    for: resources.leases,
    watches: [{ on: { resource: configMaps, scope }, map: () => [] }],
    async reconcile({ write }) {
      delay = delayMs;
      await act(write);
      writes += 1;
    },
  });
  const transport = delayCacheWatches(cluster.transport(), cluster.clock, () => delay);
  const connection = { ...cluster.connect(), transport };
  const env = { clock: cluster.clock };
  const attach = vi.spyOn(controller, "attach");
  await using manager = new Manager({ controllers: [controller], cluster: connection, featureGates, env });
  void manager.run({ signal: new AbortController().signal });
  await cluster.settle({ advance: 40_000 });
  expect(writes).toBe(1);
  const cache = attach.mock.lastCall![0].cacheOf(configMaps, scope);
  return Math.round((writeEvidenceOf(cache)?.missingMs ?? 0) / 1_000);
}

describe("a write that its cache lacks", () => {
  it.each([
    ["creates an object", create, {}],
    ["creates an object that a field selector includes", create, BY_FIELD],
    ["changes an object of a cache with a field selector", relabel, BY_FIELD],
    ["moves an object out of the label selector", relabel, BY_LABEL],
    ["deletes an object", remove, BY_FIELD],
  ])("is a lower bound of the lag if it %s", async (_, act, scope) => {
    expect(await missingSeconds(act, scope, 45_000)).toBe(40);
    expect(await missingSeconds(act, scope, 0)).toBe(0);
  });

  it.each([
    ["changes nothing", keep, {}],
    ["creates an object outside the label selector", create, BY_LABEL],
    ["creates an object outside the field selector", create, { fieldSelector: "metadata.name=old" }],
  ])("proves nothing if it %s", async (_, act, scope) => {
    expect(await missingSeconds(act, scope, 45_000)).toBe(0);
  });

  it("counts although the gate is off", async () => {
    expect(await missingSeconds(create, {}, 45_000, "StaleControllerConsistencyLease=false")).toBe(40);
  });
});
