import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { resolveEnv, type SpanOptions, type Tracer } from "../../../src/library/base/index.ts";
import { Informer } from "../../../src/library/cache/index.ts";
import type { CachesReport, DelayView } from "../../../src/library/status/index.ts";
import { Delays } from "../../../src/controllers/index.ts";
import {
  defineResource,
  type Job,
  KubeClient,
  type KubeObject,
  type Resource,
  resources,
} from "../../../src/library/kube/index.ts";
import { PrometheusMeter } from "../../../src/library/telemetry/index.ts";
import { EmbeddedCluster, simulateJobs } from "../../../src/testing/index.ts";
import { delayCacheWatches } from "../../lag/delayed-watches.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { trials } from "../../trials.ts";
import { WatchedSource } from "../../../src/cluster/sources/index.ts";
import { iso } from "../../jobs/cronjobs/scene.ts";
import { addJob } from "../../jobs/rig.ts";

interface Widget extends KubeObject {
  spec: { size: number };
  status?: { observedGeneration?: number };
}

const widgets = defineResource<Widget>({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });
const watchResources = [{ group: "example.com", version: "v1", resource: "widgets" }];
const cronJob = { apiVersion: "batch/v1", kind: "CronJob", name: "export", uid: "uid-of-export", controller: true };
const SCHEDULED_AT = "batch.kubernetes.io/cronjob-scheduled-timestamp";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

async function delays(sidecar: Rig): Promise<Record<string, DelayView>> {
  const report = await sidecar.json<CachesReport>("/api/v1/caches");
  return Object.fromEntries(report.delays.map((view) => [view.delay, view]));
}

async function counts(sidecar: Rig): Promise<Record<string, number>> {
  return Object.fromEntries(Object.values(await delays(sidecar)).map(({ delay, count }) => [delay, count]));
}

describe("the delays of Jobs", () => {
  it("are reported once per Job, in the API and as histograms", async () => {
    simulateJobs(cluster);
    await using sidecar = await startSidecar(cluster);
    expect(await delays(sidecar)).toEqual({});
    addJob(cluster, "a");
    await cluster.settle({ advance: 10_000 });
    const about = { group: "batch", version: "v1", resource: "jobs", count: 1 };
    const percentiles = {
      p50: expect.any(Object),
      p90: expect.any(Object),
      p99: { lowerBoundSeconds: 0, upperBoundSeconds: 1 },
    };
    const told = await delays(sidecar);
    expect(told).toEqual({
      job_start: { delay: "job_start", ...about, percentiles },
      job_completion: { delay: "job_completion", ...about, percentiles: expect.any(Object) },
    });
    // The end of the pod and the Job's may be of two seconds.
    expect(told["job_completion"]?.percentiles.p50.upperBoundSeconds).toBeLessThanOrEqual(2);
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain("stalewatch_job_start_delay_seconds_sum 1\n");
    expect(body).toContain('stalewatch_job_completion_delay_seconds_bucket{le="2"} 1\n');
  });

  it("are not counted again after a relist, a resync or a restart", async () => {
    simulateJobs(cluster);
    const early = await startSidecar(cluster, { syncPeriodMs: 30_000 });
    addJob(cluster, "a");
    await cluster.settle({ advance: 10_000 });
    cluster.faults.expire(resources.jobs);
    await cluster.settle({ advance: 120_000 });
    expect(await counts(early)).toEqual({ job_start: 1, job_completion: 1 });
    await early.stop();
    await using next = await startSidecar(cluster);
    await cluster.settle({ advance: 60_000 });
    expect(await counts(next)).toEqual({});
  });

  it("wait for a stale cache of pods", async () => {
    simulateJobs(cluster);
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5_000 });
    cluster.faults.delay(resources.pods, 20_000);
    addJob(cluster, "a");
    await cluster.settle({ advance: 10_000 });
    expect(await counts(sidecar)).toEqual({ job_start: 1 });
    await cluster.settle({ advance: 20_000 });
    const { job_completion } = await delays(sidecar);
    expect(job_completion).toMatchObject({ count: 1, percentiles: { p50: { lowerBoundSeconds: 0 } } });
    expect(job_completion?.percentiles.p50.upperBoundSeconds).toBeLessThanOrEqual(2);
  });

  it.each<[string, Job["spec"], Job["status"]]>([
    ["was suspended", { suspend: true }, { conditions: [{ type: "Suspended", status: "False" }] }],
    ["has another controller", { managedBy: "example.com/other" }, {}],
  ])("exclude the start of a Job that %s", async (_, spec, status) => {
    await using sidecar = await startSidecar(cluster);
    addJob(cluster, "plain");
    addJob(cluster, "special", { spec });
    await cluster.settle({ advance: 3_000 });
    const startTime = iso(cluster.clock.now());
    for (const [name, more] of [
      ["plain", {}],
      ["special", status],
    ] as const) {
      cluster.objects.update(resources.jobs, name, (job) => {
        Object.assign(job.status, { startTime, ...more });
      });
    }
    await cluster.settle({ advance: 1_000 });
    expect(await delays(sidecar)).toMatchObject({
      job_start: { count: 1, percentiles: { p99: { lowerBoundSeconds: 2, upperBoundSeconds: 4 } } },
    });
  });

  it.each([
    ["by its annotation", (due: number) => ({ name: "x", annotations: { [SCHEDULED_AT]: iso(due) } }), 0],
    ["by its name", (due: number) => ({ name: `export-${due / 60_000}` }), 60],
  ])("include the delay of a scheduled run: %s", async (_, metadataOf, blurSeconds) => {
    await using sidecar = await startSidecar(cluster);
    const due = Math.ceil(cluster.clock.now() / 60_000) * 60_000;
    await cluster.settle({ advance: due + 75_000 - cluster.clock.now() });
    addJob(cluster, "", { metadata: { ...metadataOf(due), ownerReferences: [cronJob] } });
    const byHand = { "cronjob.kubernetes.io/instantiate": "manual" };
    addJob(cluster, "by-hand", { metadata: { annotations: byHand, ownerReferences: [cronJob] } });
    await cluster.settle({ advance: 1_000 });
    const { cronjob_schedule } = await delays(sidecar);
    const p50 = { lowerBoundSeconds: 75 - blurSeconds, upperBoundSeconds: 76 };
    expect(cronjob_schedule).toMatchObject({ count: 1, percentiles: { p50 } });
  });
});

describe("the exemplar of a delay", () => {
  const ids = { traceId: "0af7651916cd43dd8448eb211c80319c", spanId: "b7ad6b7169203331" };

  /** Runs one Job, and returns the scraped metrics and the spans. */
  async function measured(traceFlags: number): Promise<{ page: string; spans: (SpanOptions & { name: string })[] }> {
    const spans: (SpanOptions & { name: string; endTime?: number | undefined })[] = [];
    const tracer: Tracer = {
      enabled: true,
      startSpan(name, options) {
        const end = (endTime?: number): void => void spans.push({ name, ...options, endTime });
        return { context: { ...ids, traceFlags }, set() {}, link() {}, fail() {}, end };
      },
    };
    const { clock } = cluster;
    const meter = new PrometheusMeter({ clock });
    const env = resolveEnv({ clock, meter, tracer });
    const client = new KubeClient({ transport: cluster.transport(), env: resolveEnv({ clock }) });
    const kinds = [resources.jobs as Resource, resources.pods as Resource];
    const informers = kinds.map((resource) => new Informer({ client, resource, env: resolveEnv({ clock }) }));
    const options = { cluster: cluster.connect(), version: "test", lagBudgetMs: 1, targetIntervalMs: 1 };
    const source = new WatchedSource(options, resolveEnv({ clock }));
    for (const informer of informers) source.caches.add(informer);
    const delays = new Delays(source, { since: clock.now(), env });
    const stop = new AbortController();
    const running = informers.map((part) => part.run({ signal: stop.signal }));
    simulateJobs(cluster);
    await cluster.settle();
    addJob(cluster, "a");
    await cluster.settle({ advance: 10_000 });
    stop.abort();
    await Promise.all(running);
    expect(delays.views()).not.toEqual([]);
    const { body } = await meter.scrape("application/openmetrics-text;version=1.0.0");
    return { page: body.toString(), spans };
  }

  it("links to a span with the same duration and the name of the object", async () => {
    const { page, spans } = await measured(1);
    const bucket = 'stalewatch_job_completion_delay_seconds_bucket{le="2"} 1';
    expect(page).toContain(`${bucket} # {trace_id="${ids.traceId}",span_id="${ids.spanId}"} 2 `);
    const completedAt = cluster.objects.get(resources.jobs, "a")?.status.completionTime;
    const endTime = Date.parse(completedAt ?? "");
    // API times have whole seconds, so each bound adds one.
    const attributes = { "k8s.namespace.name": "default", "stalewatch.object.name": "a" };
    expect(spans.at(-1)).toEqual({ name: "delay job_completion", attributes, startTime: endTime - 1_000, endTime });
    expect(spans.map(({ name }) => name)).toEqual(["delay job_start", "delay job_completion"]);
  });

  it("is missing if the span is not sampled", async () => {
    const { page } = await measured(0);
    expect(page).toContain("stalewatch_job_start_delay_seconds_count 1");
    expect(page).not.toContain(ids.traceId);
  });
});

describe("the delay of observedGeneration", () => {
  const ref = { namespace: "shop", name: "a" };

  beforeEach(() => {
    cluster.register({ ...widgets, subresources: ["status"] });
    cluster.objects.create(widgets, { metadata: { ...ref }, spec: { size: 1 } });
  });

  function observe(): void {
    cluster.objects.update(widgets, ref, (widget) => {
      widget.status = { observedGeneration: widget.metadata.generation ?? 0 };
    });
  }

  function change(): void {
    cluster.objects.update(widgets, ref, (widget) => void (widget.spec.size += 1));
  }

  it("is between its bounds for any lag of the watches", async () => {
    const wait = fc.integer({ min: 0, max: 40_000 });
    // Delays are not measured if the watch of the head is silent for longer.
    const late = fc.integer({ min: 0, max: 25_000 });
    await fc.assert(
      fc.property(wait, late, wait, fc.boolean(), async (delayMs, lateness, before, lateHead) => {
        await using other = await EmbeddedCluster.start();
        other.register({ ...widgets, subresources: ["status"] });
        const make = (size: number, observed: number) =>
          other.objects.update(widgets, ref, (widget) => {
            widget.spec.size = size;
            widget.status = { observedGeneration: observed };
          });
        other.objects.create(widgets, { metadata: { ...ref }, spec: { size: 1 } });
        make(1, 1);
        let lateMs = 0;
        const transport = delayCacheWatches(other.transport(), other.clock, () => lateMs);
        await using sidecar = await startSidecar(other, { watchResources, cluster: { server: "embedded", transport } });
        await other.settle({ advance: 30_000 + before });
        if (lateHead) other.faults.delay(widgets, lateness);
        else lateMs = lateness;
        make(2, 1);
        await other.settle({ advance: delayMs });
        make(2, 2);
        await other.settle({ advance: 120_000 });
        const { observed_generation } = await delays(sidecar);
        expect(observed_generation?.count).toBe(1);
        const { lowerBoundSeconds = NaN, upperBoundSeconds = NaN } = observed_generation?.percentiles.p50 ?? {};
        expect(lowerBoundSeconds).toBeLessThanOrEqual(delayMs / 1_000);
        expect(upperBoundSeconds).toBeGreaterThanOrEqual(delayMs / 1_000);
        // Two probes are up to 15 s apart, plus 2 s.
        if (lateness === 0) expect(upperBoundSeconds).toBeLessThanOrEqual(delayMs / 1_000 + 18);
      }),
      { numRuns: trials({ quick: 6, full: 25 }) },
    );
  });

  it("is reported per resource type", async () => {
    observe();
    await using sidecar = await startSidecar(cluster, { watchResources });
    await cluster.settle({ advance: 30_000 });
    change();
    await cluster.settle({ advance: 1_000 });
    change(); // while the first one is pending
    await cluster.settle({ advance: 49_000 });
    observe();
    await cluster.settle({ advance: 1_000 });
    const { observed_generation } = await delays(sidecar);
    expect(observed_generation).toMatchObject({ group: "example.com", resource: "widgets", count: 1 });
    const { lowerBoundSeconds = 0, upperBoundSeconds = 0 } = observed_generation?.percentiles.p99 ?? {};
    expect(lowerBoundSeconds).toBeGreaterThan(30);
    expect(lowerBoundSeconds).toBeLessThanOrEqual(50);
    expect(upperBoundSeconds).toBeGreaterThanOrEqual(50);
    const labels = '{group="example.com",version="v1",resource="widgets"}';
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain(`stalewatch_observed_generation_delay_seconds_sum${labels} ${upperBoundSeconds}\n`);
  });

  it.each([
    ["has never reported it", () => {}, {}],
    ["is not probed", observe, { probeIntervalMs: 0 }],
  ])("is not reported for a type that %s", async (_, first, more) => {
    first();
    await using sidecar = await startSidecar(cluster, { watchResources, ...more });
    await cluster.settle({ advance: 30_000 });
    change();
    await cluster.settle({ advance: 5_000 });
    observe();
    await cluster.settle({ advance: 5_000 });
    expect(await counts(sidecar)).toEqual({});
  });
});
