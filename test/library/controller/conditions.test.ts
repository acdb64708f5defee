import { expect, test } from "vitest";
import {
  type ConditionUpdate,
  Controller,
  defineResource,
  type ObjectWithConditions,
  type ReconcileContext,
  resources,
  setConditions,
} from "stalewatch";
import type { RecordingWriter } from "../../../src/library/controller/reconcile/writer.ts";
import { rejectionOf } from "../../../src/library/client-node/rejection.ts";
import { Rig } from "./rig.ts";

const runs = defineResource<ObjectWithConditions>({
  group: "example.com",
  version: "v1",
  kind: "Run",
  resource: "runs",
});
const READY: ConditionUpdate = { type: "Ready", status: "True", reason: "Done" };

async function start(rig: Rig, reconcile: (context: ReconcileContext<ObjectWithConditions>) => Promise<unknown>) {
  const controller = new Controller("runner", {
    for: runs,
    reconcile: async (context) => void (await reconcile(context)),
  });
  rig.createRun("a");
  await rig.run(controller);
  return { controller, conditions: () => rig.cluster.objects.get(runs, "shop/a")?.status?.conditions };
}

const timeOf = ({ clock }: Rig): string => `${new Date(clock.now()).toISOString().slice(0, 19)}Z`;

test("the transition time follows only the status, and nothing is written without a change", async () => {
  await using rig = await Rig.make();
  let update = READY;
  const first = { ...READY, message: "", observedGeneration: 1, lastTransitionTime: timeOf(rig) };
  const { controller, conditions } = await start(rig, (context) => setConditions(context, update));
  expect(conditions()).toEqual([first]);
  const reconcileWith = async (next: ConditionUpdate): Promise<number> => {
    await rig.settle(60_000);
    rig.takeRequests();
    update = next;
    controller.enqueue("shop/a");
    await rig.settle();
    return rig.takeRequests().length;
  };
  expect(await reconcileWith(READY)).toBe(0);
  expect(await reconcileWith({ ...READY, reason: "Again" })).toBe(1);
  expect(await reconcileWith({ ...READY, reason: "Again", message: "twice" })).toBe(1);
  rig.cluster.objects.patch(runs, "shop/a", { spec: { approved: false } });
  await rig.settle();
  expect(conditions()).toEqual([{ ...first, reason: "Again", message: "twice", observedGeneration: 2 }]);
  expect(await reconcileWith({ ...READY, status: "False" })).toBe(1);
  expect(conditions()).toEqual([{ ...first, status: "False", observedGeneration: 2, lastTransitionTime: timeOf(rig) }]);
});

test("a second call of a reconcile builds on the first", async () => {
  await using rig = await Rig.make();
  const results: boolean[] = [];
  const { conditions } = await start(rig, async (context) => {
    results.push(await setConditions(context, READY, { ...READY, type: "Synced" }));
    results.push(await setConditions(context, { ...READY, type: "Stored" }));
  });
  expect(conditions()?.map(({ type }) => type)).toEqual(["Ready", "Synced", "Stored"]);
  expect(results).toEqual([true, true, false, false]);
});

test("a call builds on an earlier write of the status, and keeps its conditions", async () => {
  await using rig = await Rig.make();
  const other = { type: "Approved", status: "True" } as const;
  const { conditions } = await start(rig, async (context) => {
    if (context.object.status) return;
    await context.write.patchStatus(context.object, { conditions: [other] });
    await setConditions(context, READY);
  });
  expect(rig.status.lastError).toBeUndefined();
  expect(conditions()).toEqual([other, expect.objectContaining(READY)]);
});

test("a condition that the cache does not have yet is kept", async () => {
  await using rig = await Rig.make();
  const other = { type: "Approved", status: "True" };
  const { conditions } = await start(rig, async (context) => {
    const { metadata, status } = context.object;
    const patch = { type: "merge", body: { status: { conditions: [other] } } } as const;
    if (!status) await rig.client.patch(runs, metadata, patch, { subresource: "status" });
    await setConditions(context, READY);
  });
  await rig.settle(1_000);
  expect(conditions()).toEqual([other, expect.objectContaining(READY)]);
});

test.each([{ ...READY, status: true }, { ...READY, reason: "" }, [READY]].map((bad) => ({ bad })))(
  "$bad is rejected",
  async ({ bad }) => {
    await using rig = await Rig.make();
    const { conditions } = await start(rig, (context) => setConditions(context, bad as never));
    expect(rig.status.lastError?.message).toContain("invalid arguments to setConditions");
    expect(conditions()).toBeUndefined();
  },
);

test("a condition and an Event omit what a webhook has returned to another client about a Secret", async () => {
  await using rig = await Rig.make();
  const message = 'admission webhook "a" denied the request: made-up-value is weak';
  const resource = defineResource({ group: "", version: "v1", kind: "Secret", resource: "secrets" });
  const write = { verb: "patch", resource, ref: { namespace: "shop", name: "a" } } as const;
  const { conditions } = await start(rig, async (context) => {
    const send = () => Promise.reject(rejectionOf(write, 403, [{ message }]));
    await Promise.allSettled([(context.write as RecordingWriter<ObjectWithConditions>).record(write, send)]);
    context.event("Warning", "NotSaved", message);
    await setConditions(context, { ...READY, message });
  });
  await rig.settle();
  expect(conditions()?.[0]?.message).toContain("denied the request [redacted] (403");
  expect(rig.cluster.objects.list(resources.events)[0]?.message).toContain("denied the request [redacted] (403");
});
