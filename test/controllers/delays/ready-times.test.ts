import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { controllersListing } from "../../../src/cli/tables/controllers.ts";
import { ReadyTimes } from "../../../src/controllers/delays/ready-times.ts";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { profiledType } from "../../../src/cluster/profiles/index.ts";
import { noopMeter } from "../../../src/library/base/index.ts";
import { defineResource } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
const type = profiledType(widgets);

const readyAt = (observedGeneration: number | undefined, status = "True") => ({
  conditions: [{ type: "Ready", status, observedGeneration }],
});

interface Step {
  readonly generation?: number;
  readonly status?: object;
  readonly spec?: object;
  readonly metadata?: object;
  readonly isListed?: true;
}

/** Plays one state of an object per second, and returns the measured time. */
function measured(...steps: readonly Step[]): number | undefined {
  const times = new ReadyTimes(noopMeter);
  const digests = steps.map(({ generation = 1, status, spec = {}, metadata }) =>
    type.digestOf({ metadata: { name: "a", uid: "a", generation, ...metadata }, spec, status }, []),
  );
  for (const [at, digest] of digests.entries())
    times.set(type, digest, digests[at - 1], { at: at * 1_000, isLive: !steps[at]?.isListed });
  const view = times.view(type);
  expect(view?.count ?? 1).toBe(1);
  return view?.usuallySeconds;
}

const second = (...conditions: object[]): Step => ({ generation: 2, status: { conditions: conditions.flat() } });

describe("the time until Ready", () => {
  const old: Step = { status: readyAt(1), isListed: true };
  const edited: Step = { generation: 2, status: readyAt(1) };
  const done: Step = { generation: 2, status: readyAt(2) };

  it.each<[string, Step[], number]>([
    ["a creation", [{}, { status: readyAt(1, "Unknown") }, { status: readyAt(1) }, { status: readyAt(1) }], 2],
    ["a change", [old, edited, edited, done], 2],
    ["a failure on the way", [old, edited, { generation: 2, status: readyAt(2, "False") }, done], 2],
    ["the last of two changes", [{}, { generation: 2 }, done], 1],
    ["a list in between", [old, edited, { ...edited, isListed: true }, done], 2],
    ["a type without generations", [{}, { status: { phase: "Pending", id: "a" } }, { status: { phase: "Ready" } }], 2],
    ["a ready field", [{}, { status: { ready: true } }], 1],
    ["an Available condition", [old, edited, second({ type: "Available", status: "True", observedGeneration: 2 })], 1],
    [
      "a Ready condition that lags behind the others",
      [old, edited, second(readyAt(1).conditions, { type: "Valid", status: "True", observedGeneration: 2 }), done],
      2,
    ],
    [
      "work that goes on beside Ready",
      [old, edited, second(readyAt(2).conditions, { type: "Reconciling", status: "True" }), done],
      2,
    ],
  ])("covers %s", (_, steps, seconds) => {
    expect(measured(...steps)).toBe(seconds);
  });

  it.each<[string, Step[]]>([
    ["the creation was listed", [{ isListed: true }, { status: readyAt(1) }]],
    ["the change was listed", [old, { ...edited, isListed: true }, done]],
    ["the result was listed", [old, edited, { ...done, isListed: true }]],
    ["the object arrives ready", [{ status: readyAt(1) }]],
    ["it recovers without a change", [old, { status: readyAt(1, "False") }, { status: readyAt(1) }]],
    ["it was paused", [old, edited, { ...edited, spec: { suspend: true } }, done]],
    ["it's being deleted", [old, edited, { ...done, metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }]],
  ])("isn't measured if %s", (_, steps) => {
    expect(measured(...steps)).toBeUndefined();
  });

  it("is measured for 300 types at most", () => {
    const times = new ReadyTimes(noopMeter);
    const [created, ready] = [undefined, readyAt(1)].map((status) =>
      type.digestOf({ metadata: { name: "a", uid: "a", generation: 1 }, status }, []),
    );
    const types = Array.from({ length: 301 }, (_, index) => ({ ...type, resource: `widgets${index}` }));
    for (const one of types) {
      times.set(one, created, undefined, { at: 0, isLive: true });
      times.set(one, ready, created, { at: 1, isLive: true });
    }
    expect(types.filter((one) => times.view(one))).toHaveLength(300);
  });
});

describe("a sidecar", () => {
  let cluster: EmbeddedCluster;
  let sidecar: Rig;

  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    cluster.register({ ...widgets, subresources: ["status"] });
    cluster.objects.create(widgets, { metadata: { namespace: "shop", name: "a" }, spec: { size: 1 } });
    cluster.objects.patch(widgets, "shop/a", { status: readyAt(1) });
    sidecar = await startSidecar(cluster, { probeIntervalMs: 0 });
  });
  afterEach(async () => {
    await sidecar.stop();
    await cluster[Symbol.asyncDispose]();
  });

  const exported = async () =>
    (await sidecar.get("metrics", "/metrics")).body.match(/^stalewatch_object_time_to_ready_seconds_(?:sum|count).*/gm);

  it("exports the time until Ready, and shows the usual value", async () => {
    const labels = '{resource="widgets.example.com",object_kind="Widget"}';
    const totals = (sum: number, count: number) =>
      [`sum${labels} ${sum}`, `count${labels} ${count}`].map((end) => `stalewatch_object_time_to_ready_seconds_${end}`);
    await cluster.settle({ advance: 60_000 });
    expect(await exported()).toBeNull();
    cluster.objects.patch(widgets, "shop/a", { spec: { size: 2 } });
    await cluster.settle({ advance: 40_000 });
    cluster.objects.patch(widgets, "shop/a", { status: readyAt(2) });
    await cluster.settle({ advance: 60_000 });
    expect(await exported()).toEqual(totals(40, 1));
    const report = await sidecar.json<ControllersReport>("/api/v1/controllers");
    const cellOf = (isForScripts: boolean) => {
      const { header, rows } = controllersListing(
        report,
        { namespaces: [], isWide: false, isForScripts },
        { color: false },
      );
      return rows[report.controllers.findIndex(({ readiness }) => readiness)]?.cells[header.indexOf("USUALLY")];
    };
    expect([cellOf(false), cellOf(true)]).toEqual(["40s, ready in 40s", "40s"]);
  });
});
