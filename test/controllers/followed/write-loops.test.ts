import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { defineResource, KubeClient } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { widgetRow } from "../small-dumps.ts";

const MINUTE = 60_000;
const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
const metadata = { namespace: "shop", name: "a" };

let cluster: EmbeddedCluster;
let client: KubeClient;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  cluster.register({ ...widgets, subresources: ["status"] });
  cluster.objects.create(widgets, { metadata, spec: { size: 0 } });
  await writeStatus({ observedGeneration: 1 });
  await advance(MINUTE);
});
afterEach(() => cluster[Symbol.asyncDispose]());

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
const resize = (size: number): void => void cluster.objects.patch(widgets, "shop/a", { spec: { size } });

async function writeStatus(status: object): Promise<void> {
  await client.patch(
    widgets,
    metadata,
    { type: "merge", body: { status } },
    { subresource: "status", fieldManager: "sprocketd" },
  );
}

const rowOf = async (sidecar: Rig) => widgetRow(await sidecar.json("/api/v1/controllers"));

describe("an object of a type without a profile", () => {
  it.each([
    [1_000, ["sprocketd"], "WriteLoop"],
    [2_000, ["sprocketd"], undefined],
    [1_000, ["sprocketd-trigger", "sprocketd-readiness"], "WriteLoop"],
    [1_000, ["sprocketd-trigger", "gearbox-readiness"], "WriterFight"],
  ])("that is written every %i ms by %j in turn has the finding %s", async (everyMs, managers, reason) => {
    await using sidecar = await startSidecar(cluster);
    for (let turn = 0; turn * everyMs < 45_000; turn += 1) {
      const live = await client.get(widgets, metadata);
      live.metadata.annotations = { turn: String(turn) };
      await client.update(widgets, live, { fieldManager: managers[turn % managers.length] as string });
      await advance(everyMs);
    }
    expect(await rowOf(sidecar)).toMatchObject(
      reason === undefined
        ? { finding: null, loops: [] }
        : { status: "warning", finding: { reason }, loops: [{ managers: managers.toSorted() }] },
    );
  });

  it.each([
    ["checkedAt", "WriteLoop"],
    ["bytesDone", undefined],
  ])("whose status.%s changes every second has the finding %s", async (key, reason) => {
    await using sidecar = await startSidecar(cluster);
    for (let second = 0; second < 45; second += 1) {
      await writeStatus({ [key]: second });
      await advance(1_000);
    }
    expect(await rowOf(sidecar)).toMatchObject({ finding: reason === undefined ? null : { reason } });
  });

  it.each([
    [
      "a refusal",
      'User "system:serviceaccount:ops:sprocketd" cannot create resource "services" in API group "" in the namespace "shop"',
      "RequestRefused",
    ],
    ["another error", "the database is down", "WriteLoop"],
  ])("whose status flips between %s and a new attempt keeps one reason", async (_, message, expected) => {
    await using sidecar = await startSidecar(cluster);
    const reasons = new Set<string | undefined>();
    for (let second = 0; second < 120; second += 1) {
      const lastTransitionTime = `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
      const attempt = second % 2 === 0 ? { reason: "ReconcileError", message } : { reason: "Reconciling" };
      await writeStatus({ conditions: [{ type: "Ready", status: "False", lastTransitionTime, ...attempt }] });
      await advance(1_000);
      if (second >= 60 && second % 5 === 0) reasons.add((await rowOf(sidecar))?.finding?.reason);
    }
    expect([...reasons]).toEqual([expected]);
  });

  it.each([
    [1, "warning", 12],
    [2, "ok", 0],
  ])(
    "that was changed 12m ago and again just now, with generation %i of 3 acknowledged, is %s and has waited %im",
    async (observedGeneration, status, minutes) => {
      await using sidecar = await startSidecar(cluster);
      resize(1);
      await advance(1_000);
      await writeStatus({ observedGeneration });
      await advance(12 * MINUTE);
      resize(2);
      await advance(1_000);
      const row = await rowOf(sidecar);
      const ages = row?.waitingObjects.map(({ ageSeconds }) => Math.floor((ageSeconds ?? Number.NaN) / 60));
      expect([row?.status, ages]).toEqual([status, [minutes]]);
    },
  );

  it.each([
    ["12m ago", true, "warning"],
    ["never", false, undefined],
  ])(
    "whose status was written without an acknowledgement, and that was changed again %s",
    async (_, isChanged, severity) => {
      await using sidecar = await startSidecar(cluster);
      resize(1);
      await advance(1_000);
      await writeStatus({ size: 1 });
      await advance(MINUTE);
      if (isChanged) resize(2);
      await advance(12 * MINUTE);
      expect(await rowOf(sidecar)).toMatchObject({ finding: severity === undefined ? null : { severity } });
    },
  );
});
