import type { V1Deployment, V1LimitRange } from "@kubernetes/client-node";
import { expectTypeOf, test } from "vitest";
import {
  Controller,
  defineInterval,
  defineResource,
  defineWatch,
  type DeepReadonly,
  type FromModel,
  type Job,
  type Lister,
  type Live,
  type ReconcileContext,
  type Requeue,
  resources,
} from "stalewatch";
import { type Run, runs } from "./objects.ts";

const { jobs, configMaps } = resources;
const Approval = defineInterval({ name: "Approval", type: "wait", duration: "10m" });
const Elsewhere = defineInterval({ name: "Elsewhere", type: "wait", duration: "1m" });

/** Accepts the context of any controller for Runs, whatever its intervals. */
function noteOf({ object }: ReconcileContext<Run>): string | undefined {
  return object.status?.note;
}

test("types of objects and intervals are inferred", () => {
  void new Controller("runner", {
    for: runs,
    owns: [jobs],
    watches: [
      defineWatch(configMaps, (map) => [{ namespace: map.metadata.namespace ?? "", name: map.data?.["run"] ?? "" }]),
    ],
    intervals: [Approval],
    async reconcile(context) {
      const { object: run, cached, live, write, requeue } = context;
      expectTypeOf(run).toEqualTypeOf<DeepReadonly<Run>>();
      expectTypeOf(cached(jobs)).toEqualTypeOf<Lister<Job>>();
      expectTypeOf(requeue.after(Approval)).toEqualTypeOf<Requeue>();
      expectTypeOf(noteOf(context)).toEqualTypeOf<string | undefined>();

      // @ts-expect-error -- an interval that the controller does not declare
      requeue.after(Elsewhere);
      // @ts-expect-error -- cached objects are shared and must not change
      run.spec.approved = true;
      // @ts-expect-error -- a cached object may lack fields, which an update would delete
      await write.update(runs, run);
      // @ts-expect-error -- the status has no such field
      await write.patchStatus(run, { fase: "Done" });

      await write.patchStatus(run, { phase: "Done", note: null });
      const fresh = await live.get(runs, run.metadata);
      expectTypeOf(fresh).toEqualTypeOf<Live<Run>>();
      await write.update(runs, fresh);
      return requeue.after(Approval);
    },
  });
});

test("reconcile cannot return a number", () => {
  void new Controller("runner", { for: runs, reconcile: () => undefined });
  // @ts-expect-error -- return requeue.after(interval)
  void new Controller("runner", { for: runs, reconcile: () => 30 });
});

test("a cached model of client-node has the types of its JSON", () => {
  const deployments = defineResource<V1Deployment>({
    group: "apps",
    version: "v1",
    kind: "Deployment",
    resource: "deployments",
  });
  void new Controller("runner", {
    for: runs,
    owns: [deployments],
    reconcile({ cached }) {
      const condition = cached(deployments).get("shop/web")?.status?.conditions?.[0];
      expectTypeOf(condition?.lastUpdateTime).toEqualTypeOf<string | undefined>();
    },
  });
  expectTypeOf<NonNullable<FromModel<V1LimitRange>["spec"]>["limits"][number]>().toHaveProperty("default");
});
