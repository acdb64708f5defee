import { expect, test, vi } from "vitest";
import { readOnlyMeter } from "../../../../src/jobs/evaluation/namespace-evaluators.ts";
import { type Clock, sleep } from "../../../../src/library/base/index.ts";
import { Controller, defineInterval, defineWatch, LOW_PRIORITY } from "../../../../src/library/controller/index.ts";
import { causeOf } from "../../../../src/library/controller/queue/cause.ts";
import type { QueueEntry, TriggerType } from "../../../../src/library/controller/queue/triggers.ts";
import { trackWork } from "../../../../src/library/controller/reconcile/work.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { runs } from "../objects.ts";
import { Rig } from "../rig.ts";

const Poll = defineInterval({ name: "Poll", type: "wait", duration: "10s" });

function work(rig: Rig, cause: string, interval = ""): (number | undefined)[] {
  return ["reconciles", "seconds", "wait_seconds"].map((name) =>
    rig.meter.value(`stalewatch_work_${name}_total`, { controller: "runner", cause, interval }),
  );
}

/** The triggers come at the times 0, 1 and so on. */
function entryOf(types: readonly TriggerType[], priority = 0): QueueEntry {
  const triggers = types.map((type, at) => ({ type, at }));
  return { key: "a", priority, triggers, moreTriggers: 0, addedAt: 0, readyAt: 0, queueMs: 0, requeue: undefined };
}

test("each reconcile counts under its cause, and waits from when that was due", async () => {
  await using rig = await Rig.make();
  rig.createRun("export");
  await rig.run(
    new Controller("runner", {
      for: runs,
      intervals: [Poll],
      async reconcile({ key, triggers, requeue, signal }) {
        await sleep(rig.clock, key === "shop/busy" ? 20_000 : 1_000, signal);
        if (triggers[0]?.type === "requeue") throw new Error("failed");
        return key === "shop/export" && triggers[0]?.type === "add" ? requeue.after(Poll) : undefined;
      },
    }),
  );
  expect(work(rig, "requeue", "Poll")).toEqual([0, 0, 0]);
  await rig.settle(5_000);
  rig.createRun("busy");
  await rig.settle();
  await rig.settle(60_000);
  expect(work(rig, "first_list")).toEqual([1, 1, 0]);
  expect(work(rig, "change")).toEqual([1, 20, 0]);
  expect(work(rig, "requeue", "Poll")).toEqual([1, 1, 14]);
  expect(work(rig, "retry")).toEqual([1, 1, 0]);
  expect(work(rig, "resync")).toEqual([0, 0, 0]);
});

test.each([
  [["resync"], LOW_PRIORITY, "resync", 0],
  [["resync", "update", "delete"], 0, "change", 1],
  [["add", "resync"], LOW_PRIORITY, "first_list", 0],
  [["add", "update"], 0, "change", 1],
  [["requeue", "resync"], 0, "requeue", 0],
  [["retry", "manual"], 0, "change", 1],
] as const)("%j with priority %d is a %s", (types, priority, type, dueAt) => {
  expect(causeOf(entryOf(types, priority), 0, undefined)).toMatchObject({ type, dueAt });
});

test("a skip passes its cause on, once", async () => {
  await using rig = await Rig.make();
  const tracker = trackWork("runner", rig.meter);
  tracker?.skipped("a", tracker.started(entryOf(["resync"]), 0));
  expect(tracker?.started(entryOf(["caught_up"]), 0).type).toBe("resync");
  expect(tracker?.started(entryOf(["caught_up"]), 0).type).toBe("change");
});

test("the sidecar's own controllers track no work", async () => {
  await using rig = await Rig.make();
  expect(trackWork("jobs", readOnlyMeter(rig.meter))).toBeUndefined();
});

function changes(rig: Rig, origin: string, resource = runs.resource): number | undefined {
  const group = resource === runs.resource ? runs.group : "";
  return rig.meter.value("stalewatch_change_reconciles_total", { controller: "runner", origin, group, resource });
}

/** Each reconcile takes a second, and writes the status that `statusAt` returns for its number. */
async function writing(rig: Rig, statusAt: (step: number) => object | undefined, stepMs = 1_000): Promise<void> {
  let step = 0;
  rig.createRun("export");
  await rig.run(
    new Controller("runner", {
      for: runs,
      async reconcile({ object, write, signal }) {
        await sleep(rig.clock, stepMs, signal);
        const status = statusAt((step += 1));
        if (status) await write.patchStatus(object, status);
      },
    }),
  );
}

function loops(rig: Rig): { objects: number | undefined; logged: unknown[] } {
  return {
    objects: rig.meter.value("stalewatch_write_loop_objects", { controller: "runner" }),
    logged: logged(rig, "Object is in a write loop"),
  };
}

function logged(rig: Rig, text: string): unknown[] {
  return rig.lines.filter(({ message }) => message === text).map((line) => line["object"]);
}

/** When the virtual clock starts. */
const START = Date.UTC(2026, 0, 1);
const timeOf = (step: number): string => new Date(START + step * 1_000).toISOString();
const LOOP = { objects: 1, logged: ["shop/export"] };
const QUIET = { objects: 0, logged: [] };

test.each([
  ["a timestamp", 20, LOOP, (step: number) => ({ at: timeOf(step) })],
  ["milliseconds since 1970", 20, LOOP, (step: number) => ({ at: START + step })],
  ["a byte count", 20, QUIET, (step: number) => ({ copied: step * 2 ** 30 })],
  ["a cursor in the past", 20, QUIET, (step: number) => ({ until: timeOf((step - 100) * 86_400) })],
  ["two phases in turn", 20, LOOP, (step: number) => ({ phase: step % 2 ? "Pending" : "Ready" })],
  ["a counter", 310, LOOP, (step: number) => ({ step })],
  ["200 real steps", 200, QUIET, (step: number) => ({ step, at: timeOf(step) })],
])("a controller that writes %s for %i s has %j", async (_, seconds, expected, statusAt) => {
  await using rig = await Rig.make();
  await writing(rig, statusAt);
  await rig.settle(seconds * 1_000);
  expect(loops(rig)).toEqual(expected);
  expect(changes(rig, "own_write")).toBeGreaterThan(seconds - 3);
});

test.each([
  [55, QUIET],
  [65, LOOP],
])("a controller that saves its progress after each slow batch for %i minutes has %j", async (minutes, expected) => {
  await using rig = await Rig.make();
  await writing(rig, (step) => ({ step }), 5_000);
  await rig.settle(minutes * 60_000);
  expect(loops(rig)).toEqual(expected);
});

test("a loop outlasts a user's change, and ends with the first reconcile that writes nothing", async () => {
  await using rig = await Rig.make();
  await writing(rig, (step) => (step < 30 ? { at: timeOf(step) } : undefined));
  await rig.settle(20_500);
  rig.cluster.objects.patch(runs, "shop/export", { spec: { edited: true } });
  await rig.settle(2_000);
  expect([loops(rig), changes(rig, "spec")]).toEqual([LOOP, 1]);
  await rig.settle(20_000);
  expect(loops(rig)).toEqual({ ...LOOP, objects: 0 });
});

test("a write after each change of a user is no loop, even if the reconcile after it writes elsewhere", async () => {
  await using rig = await Rig.make();
  rig.createRun("export");
  let step = 0;
  await rig.run(
    new Controller("runner", {
      for: runs,
      async reconcile({ object, write }) {
        step += 1;
        if (step % 2) await write.patchStatus(object, { at: timeOf(step) });
        else await write.create(resources.configMaps, { metadata: { name: `log-${step}` } });
      },
    }),
  );
  for (let edit = 0; edit < 30; edit += 1) {
    rig.cluster.objects.patch(runs, "shop/export", { metadata: { annotations: { at: timeOf(edit) } } });
    await rig.settle(1_000);
  }
  expect([loops(rig), changes(rig, "own_write")]).toEqual([QUIET, 31]);
});

test("another client's change counts under the resource type of its event", async () => {
  await using rig = await Rig.make();
  rig.createRun("export");
  const watches = [defineWatch(resources.configMaps, () => [{ namespace: "shop", name: "export" }])];
  await rig.run(new Controller("runner", { for: runs, watches, reconcile() {} }));
  rig.cluster.objects.create(resources.configMaps, { metadata: { name: "lock", namespace: "shop" } });
  await rig.settle();
  rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { seen: "yes" } } });
  await rig.settle();
  expect([changes(rig, "event", "configmaps"), changes(rig, "event"), changes(rig, "spec")]).toEqual([1, 1, undefined]);
});

test("a reconcile is logged once when it has run for five minutes", async () => {
  await using rig = await Rig.make();
  rig.createRun("slow");
  rig.createRun("stuck");
  await rig.run(
    new Controller("runner", {
      for: runs,
      reconcile: ({ key, signal }) => sleep(rig.clock, key === "shop/slow" ? 299_000 : 900_000, signal),
    }),
  );
  await rig.settle(598_000);
  expect(logged(rig, "Reconcile is stuck")).toEqual([]);
  await rig.settle(700_000);
  expect(logged(rig, "Reconcile is stuck")).toEqual(["shop/stuck"]);
});

test("the timers that look for loops and stuck reconciles don't keep the process alive", async () => {
  await using rig = await Rig.make();
  rig.createRun("export");
  const setTimer = vi.spyOn(rig.clock as Clock, "setTimer");
  let step = 0;
  await rig.run(
    new Controller("hanging", {
      for: runs,
      async reconcile({ object, write }) {
        step += 1;
        await (step < 3 ? write.patchStatus(object, { step }) : new Promise(() => {}));
      },
    }),
  );
  const options = setTimer.mock.calls.filter(([, delayMs]) => delayMs === 5 * 60_000).map((call) => call[2]);
  expect(options).toEqual([{ unref: true }, { unref: true }]);
});
