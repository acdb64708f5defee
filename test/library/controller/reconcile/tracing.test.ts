import { describe, expect, test } from "vitest";
import { Controller, defineInterval } from "../../../../src/library/controller/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { jobFor, runs } from "../objects.ts";
import type { RecordedSpan } from "../recording.ts";
import { Rig } from "../rig.ts";

const { jobs, configMaps } = resources;
const Approval = defineInterval({ name: "Approval", type: "wait", duration: "10m" });

/** Sorted IDs of the spans that a span links to. */
function links(span: RecordedSpan | undefined): string[] {
  return (span?.links ?? []).map(({ spanId }) => spanId).sort();
}

function ids(spans: readonly RecordedSpan[]): string[] {
  return spans.map(({ context }) => context.spanId).sort();
}

describe("the span of a reconcile", () => {
  test("links to the reconciles whose writes triggered it", async () => {
    await using rig = await Rig.make({ traced: true });
    rig.createRun("export");
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    const runner = new Controller("runner", { for: runs, reconcile: () => held });
    const labeler = new Controller("labeler", {
      for: configMaps,
      concurrency: 3,
      async reconcile({ object, write }) {
        const body = { metadata: { labels: { [object.metadata.name]: "yes" } } };
        await write.patch(runs, { namespace: "shop", name: "export" }, { type: "merge", body });
      },
    });
    await rig.run(runner, labeler);
    for (const name of ["a", "b", "c"])
      rig.cluster.objects.create(configMaps, { metadata: { name, namespace: "shop" } });
    await rig.settle();
    release();
    await rig.settle();
    const [first, second, ...others] = rig.tracer.reconciles("runner");
    expect(links(first)).toEqual([]);
    const writers = rig.tracer.reconciles("labeler");
    expect(writers).toHaveLength(3);
    expect(links(second)).toEqual(ids(writers));
    expect(others).toEqual([]);
  });

  test("links to a context whose fields are inherited, as the getters of a class are", async () => {
    await using rig = await Rig.make({ traced: true });
    const startSpan = rig.tracer.startSpan.bind(rig.tracer);
    rig.tracer.startSpan = (name, options) => {
      const span = startSpan(name, options);
      return { ...span, context: Object.create(span.context ?? null) as typeof span.context };
    };
    const runner = new Controller("runner", {
      for: runs,
      async reconcile({ object: run, write }) {
        if (!run.status?.phase) await write.patchStatus(run, { phase: "Started" });
      },
    });
    await rig.run(runner);
    rig.createRun("export");
    await rig.settle();
    const [first, second] = rig.tracer.reconciles("runner");
    expect(second?.links).toMatchObject([first?.context]);
  });

  test("links to reconciles of the same and of other controllers", async () => {
    await using rig = await Rig.make({ traced: true });
    const runner = new Controller("runner", {
      for: runs,
      async reconcile({ object: run, write }) {
        if (run.status?.phase) return;
        await write.create(jobs, jobFor(run));
        await write.patchStatus(run, { phase: "Started" });
      },
    });
    const watcher = new Controller("watcher", { for: jobs, reconcile: () => {} });
    await rig.run(runner, watcher);
    rig.createRun("export");
    await rig.settle();
    const [first, second] = rig.tracer.reconciles("runner");
    expect(links(first)).toEqual([]);
    expect(links(second)).toEqual([first?.context.spanId]);
    expect(rig.tracer.reconciles("watcher").map(links)).toEqual([[first?.context.spanId]]);
  });

  test("links to the traceparent annotation of the object", async () => {
    await using rig = await Rig.make({ traced: true });
    await rig.run(new Controller("runner", { for: runs, reconcile: () => {} }));
    const [traceId, spanId] = ["4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"];
    rig.createRun("named", { annotations: { "tracing.k8s.io/traceparent": `00-${traceId}-${spanId}-01` } });
    rig.createRun("invalid", { annotations: { "tracing.k8s.io/traceparent": `00-${traceId}-0000000000000000-01` } });
    await rig.settle();
    expect(rig.tracer.reconciles("runner").map((span) => span.links)).toEqual([
      [{ traceId, spanId, traceFlags: 1, attributes: { "stalewatch.link.reason": "traceparent" } }],
      [],
    ]);
  });

  test("links to the reconcile that requeued it or failed", async () => {
    await using rig = await Rig.make({ traced: true });
    let calls = 0;
    const runner = new Controller("runner", {
      for: runs,
      intervals: [Approval],
      reconcile({ requeue }) {
        calls += 1;
        if (calls === 1) throw new Error("not yet");
        return calls === 2 ? requeue.after(Approval) : undefined;
      },
    });
    await rig.run(runner);
    rig.createRun("export");
    await rig.settle(601_000);
    const [failed, requeued, last] = rig.tracer.reconciles("runner");
    expect(failed?.errors).toHaveLength(1);
    expect(links(requeued)).toEqual([failed?.context.spanId]);
    expect(links(last)).toEqual([requeued?.context.spanId]);
    expect(last?.attributes).toMatchObject({ "stalewatch.triggers": ["requeue(Approval)"] });
  });

  test("links to the skipped reconcile before it", async () => {
    await using rig = await Rig.make({ traced: true });
    const runner = new Controller("runner", {
      for: runs,
      owns: [jobs],
      async reconcile({ object: run, cached, write }) {
        if (cached(jobs).ownedBy(run).length > 0) return;
        await write.create(jobs, jobFor(run));
        await write.patchStatus(run, { phase: "Started" });
      },
    });
    await rig.run(runner);
    rig.cluster.faults.delay(jobs, 200);
    rig.createRun("export");
    await rig.settle(1_000);
    const [first, skipped, last, ...others] = rig.tracer.reconciles("runner");
    expect(others).toEqual([]);
    expect(skipped?.attributes).toMatchObject({
      "stalewatch.outcome": "skipped",
      "stalewatch.stale": ["jobs.v1.batch"],
    });
    expect(links(skipped)).toEqual([first?.context.spanId]);
    expect(links(last)).toEqual(ids([first, skipped].flatMap((span) => span ?? [])));
    const wait = rig.tracer.spans.find(({ name }) => name === "wait for jobs");
    expect(wait).toMatchObject({ parent: skipped?.context, ended: true });
  });

  test("has attributes, and a child span for each request", async () => {
    await using rig = await Rig.make({ traced: true });
    const runner = new Controller("runner", {
      for: runs,
      intervals: [Approval],
      async reconcile({ object: run, live, write, requeue }) {
        await live.get(runs, run.metadata);
        for await (const _ of live.list(jobs, { namespace: "shop" }));
        await write.patchStatus(run, { phase: "Waiting" });
        await write.delete(jobs, { namespace: "shop", name: "absent" }).catch(() => {});
        return requeue.after(Approval, 90_000);
      },
    });
    await rig.run(runner);
    const run = rig.createRun("export");
    await rig.settle();
    const [span] = rig.tracer.reconciles("runner");
    expect(span).toMatchObject({ kind: "consumer", parent: undefined, ended: true });
    expect(span?.attributes).toEqual({
      "stalewatch.controller": "runner",
      "stalewatch.resource": "runs.v1.example.com",
      "stalewatch.object.name": "export",
      "stalewatch.object.uid": run.metadata.uid,
      "k8s.namespace.name": "shop",
      "stalewatch.key": "shop/export",
      "stalewatch.triggers": ["add"],
      "stalewatch.triggered_by": ["add runs.v1.example.com shop/export"],
      "stalewatch.queue.wait_seconds": 0,
      "stalewatch.queue.priority": 0,
      "stalewatch.store.version": run.metadata.resourceVersion,
      "stalewatch.outcome": "changed",
      "stalewatch.requeue.interval": "Approval",
      "stalewatch.requeue.delay_seconds": 90,
      "stalewatch.stale": undefined,
    });
    const calls = rig.tracer.spans.filter(({ parent }) => parent?.spanId === span?.context.spanId);
    expect(calls.map(({ name, kind, errors, ended }) => [name, kind, errors.length, ended])).toEqual([
      ["get runs", "client", 0, true],
      ["list jobs", "client", 0, true],
      ["patch runs", "client", 0, true],
      ["delete jobs", "client", 1, true],
    ]);
  });

  test("uses the attributes of the OpenTelemetry conventions", async () => {
    await using rig = await Rig.make({ traced: true });
    await rig.run(new Controller("watcher", { for: jobs, reconcile: () => {} }));
    const draft = jobFor({ metadata: { name: "x", uid: "", resourceVersion: "" }, spec: { approved: true } });
    rig.cluster.objects.create(jobs, { ...draft, metadata: { name: "export-1", namespace: "shop" } });
    await rig.settle();
    expect(rig.tracer.reconciles("watcher")[0]?.attributes).toMatchObject({
      "k8s.namespace.name": "shop",
      "k8s.job.name": "export-1",
      "k8s.job.uid": expect.any(String) as unknown,
    });
  });
});
