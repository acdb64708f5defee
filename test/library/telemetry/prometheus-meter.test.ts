import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Log,
  type LogFields,
  type MetricDefinition,
  noopLog,
  type SpanContext,
} from "../../../src/library/base/index.ts";
import { PrometheusMeter, type PrometheusMeterOptions } from "../../../src/library/telemetry/index.ts";
import { ManualClock } from "./manual-clock.ts";

const OPENMETRICS = "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.2,*/*;q=0.1";

const reconciles: MetricDefinition<"controller" | "result"> = {
  name: "test_reconciles_total",
  type: "counter",
  help: "Total reconciles.",
  labels: { controller: "open", result: ["changed", "unchanged"] },
  stability: "BETA",
};
const lookups: MetricDefinition<"result"> = {
  ...reconciles,
  name: "test_lookups_total",
  labels: { result: ["success", "error"] },
};
const seconds: MetricDefinition<"controller"> = {
  name: "test_seconds",
  type: "histogram",
  help: "Duration of reconciles.",
  labels: { controller: "open" },
  buckets: [1e-8, 0.1, 1],
  stability: "ALPHA",
};
const depth: MetricDefinition<"controller"> = {
  name: "test_depth",
  type: "gauge",
  help: "Number of keys.",
  labels: { controller: "open" },
  stability: "ALPHA",
};
const stuck: MetricDefinition<"name"> = {
  name: "test_stuck_since_timestamp_seconds",
  type: "gauge",
  help: "Unix time.",
  labels: { name: "open" },
  stability: "ALPHA",
  perObject: true,
};
const sampled: SpanContext = { traceId: "a".repeat(32), spanId: "b".repeat(16), traceFlags: 1 };

function meterWith(options: PrometheusMeterOptions = {}): { meter: PrometheusMeter; warnings: LogFields[] } {
  const warnings: LogFields[] = [];
  const log: Log = { ...noopLog, warn: (_message, fields = {}) => void warnings.push(fields) };
  return { meter: new PrometheusMeter({ processMetrics: false, clock: new ManualClock(), log, ...options }), warnings };
}

async function page(meter: PrometheusMeter, accept?: string): Promise<string> {
  return (await meter.scrape(accept)).body.toString();
}

function samples(text: string, name: string): string[] {
  return text.split("\n").filter((line) => line.startsWith(name));
}

/** The sorted lines of the per-object family. */
async function stuckLines(meter: PrometheusMeter): Promise<string[]> {
  const lines = (await page(meter)).split("\n");
  return lines.filter((line) => line.includes(stuck.name) && !line.includes("dropped")).sort();
}

describe("PrometheusMeter formats", () => {
  it("uses OpenMetrics only if the Accept header names it, and repeats the response if nothing changed", async () => {
    const { meter } = meterWith();
    meter.counter(reconciles).labels({ controller: "jobs", result: "unchanged" }).inc(3);
    const first = await page(meter);
    const open = await page(meter, OPENMETRICS);
    expect(first).toContain("# TYPE test_reconciles_total counter\n");
    expect(open).toContain("# TYPE test_reconciles counter\n");
    expect(open.endsWith("\n# EOF\n")).toBe(true);
    for (const text of [first, open]) {
      expect(text).toContain('test_reconciles_total{controller="jobs",result="unchanged"} 3\n');
    }
    expect(await page(meter)).toBe(first);
    expect(await page(meter, OPENMETRICS)).toBe(open);
    expect((await meter.scrape(OPENMETRICS)).contentType).toBe(
      "application/openmetrics-text; version=1.0.0; charset=utf-8",
    );
  });

  it.each([
    [undefined, "text"],
    ["*/*", "text"],
    ["text/html,application/xhtml+xml;q=0.9,*/*;q=0.8", "text"],
    ["application/openmetrics-text;version=1.0.0;q=0.2,text/plain;q=0.5", "text"],
    ["application/openmetrics-text;version=2.0.0", "text"],
    ["application/openmetrics-text;version=1.0.0;q=0", "text"],
    [OPENMETRICS, "openmetrics"],
    ["application/openmetrics-text", "openmetrics"],
    ["application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6,text/plain;q=0.4", "openmetrics"],
  ])("answers Accept: %s with %s", async (accept, format) => {
    const { meter } = meterWith();
    const { contentType } = await meter.scrape(accept);
    expect(contentType.startsWith("application/openmetrics-text")).toBe(format === "openmetrics");
  });

  it("exports exemplars of sampled spans in OpenMetrics", async () => {
    const { meter } = meterWith();
    const histogram = meter.histogram(seconds);
    histogram.labels({ controller: "sampled" }).observe(0.5, sampled);
    histogram.labels({ controller: "unsampled" }).observe(0.5, { ...sampled, traceFlags: 0 });
    meter.counter(reconciles).labels({ controller: "jobs", result: "unchanged" }).inc(2, sampled);
    const open = await page(meter, OPENMETRICS);
    const exemplar = ` # {trace_id="${sampled.traceId}",span_id="${sampled.spanId}"}`;
    expect(open).toContain(`test_seconds_bucket{controller="sampled",le="1"} 1${exemplar} 0.5 `);
    expect(open).toContain(`test_reconciles_total{controller="jobs",result="unchanged"} 2${exemplar} 2 `);
    expect(open).toContain('test_seconds_bucket{controller="unsampled",le="1"} 1\n');
    expect(await page(meter)).not.toContain("trace_id");
  });

  it("formats bucket bounds as Go clients do", async () => {
    const { meter } = meterWith();
    meter.histogram(seconds).labels({ controller: "jobs" }).observe(2);
    expect(samples(await page(meter), "test_seconds")).toEqual([
      'test_seconds_bucket{controller="jobs",le="1e-08"} 0',
      'test_seconds_bucket{controller="jobs",le="0.1"} 0',
      'test_seconds_bucket{controller="jobs",le="1"} 0',
      'test_seconds_bucket{controller="jobs",le="+Inf"} 1',
      'test_seconds_sum{controller="jobs"} 2',
      'test_seconds_count{controller="jobs"} 1',
    ]);
  });
});

describe("PrometheusMeter families", () => {
  it("exports all families of the catalog, and starts counters without open labels at 0", async () => {
    const { meter } = meterWith({ catalog: [reconciles, lookups, seconds, depth, stuck] });
    const text = await page(meter);
    for (const { name, type } of [reconciles, lookups, seconds, depth, stuck])
      expect(text).toContain(`# TYPE ${name} ${type}\n`);
    expect(text).toContain("# HELP test_reconciles_total [BETA] Total reconciles.\n");
    expect(samples(text, "test_")).toEqual([
      'test_lookups_total{result="success"} 0',
      'test_lookups_total{result="error"} 0',
    ]);
  });

  it("returns the same series for the same name, and rejects another type", () => {
    const { meter } = meterWith();
    const labels = { controller: "jobs" };
    expect(meter.gauge(depth).labels(labels)).toBe(meter.gauge({ ...depth }).labels(labels));
    expect(() => meter.counter({ ...depth, type: "counter" })).toThrow(/test_depth is a gauge, not a counter/);
  });

  it("counts unknown values of a closed label as other and logs the first", async () => {
    const { meter, warnings } = meterWith();
    for (let i = 0; i < 3; i++)
      meter
        .counter(lookups)
        .labels({ result: `unknown-${i}` })
        .inc();
    expect(samples(await page(meter), "test_lookups_total")).toEqual([
      'test_lookups_total{result="success"} 0',
      'test_lookups_total{result="error"} 0',
      'test_lookups_total{result="other"} 3',
    ]);
    expect(warnings).toHaveLength(1);
  });

  it("ignores invalid values and logs the first of each metric", async () => {
    const { meter, warnings } = meterWith();
    const counter = meter.counter(reconciles).labels({ controller: "jobs", result: "unchanged" });
    const histogram = meter.histogram(seconds).labels({ controller: "jobs" });
    const gauge = meter.gauge(depth).labels({ controller: "jobs" });
    counter.inc(-1);
    counter.inc(Number.NaN);
    histogram.observe(Number.NaN);
    gauge.set(7);
    gauge.set(Number.NaN);
    expect(samples(await page(meter), "test_reconciles_total")).toEqual([
      'test_reconciles_total{controller="jobs",result="unchanged"} 0',
    ]);
    expect(samples(await page(meter), "test_seconds")).toEqual([]);
    expect(samples(await page(meter), "test_depth")).toEqual(['test_depth{controller="jobs"} 7']);
    expect(warnings).toHaveLength(3);
  });

  it("logs what prom-client rejects instead of throwing", async () => {
    const { meter, warnings } = meterWith();
    for (const name of ["test_valid", "test-invalid"])
      meter
        .gauge({ ...depth, name })
        .labels({ controller: "jobs" })
        .set(1);
    meter
      .histogram(seconds)
      .labels({ controller: "jobs" })
      .observe(1, { ...sampled, traceId: "a".repeat(200) });
    const text = await page(meter);
    expect(text).toContain('test_valid{controller="jobs"} 1\n');
    expect(text).not.toContain("test-invalid");
    expect(warnings.map(({ metric }) => metric)).toEqual(["test-invalid", "test_seconds"]);
  });

  it("exports a gauge without labels only once it is used", async () => {
    const { meter } = meterWith();
    const family = meter.gauge({ ...depth, labels: {} });
    expect(samples(await page(meter), "test_depth")).toEqual([]);
    family.labels({});
    expect(samples(await page(meter), "test_depth")).toEqual(["test_depth 0"]);
  });

  it("no longer exports a removed series, even if a caller updates it", async () => {
    const { meter } = meterWith();
    const held = meter.gauge(depth).labels({ controller: "gone" });
    held.set(1);
    meter.gauge(depth).labels({ controller: "here" }).add(2);
    meter.gauge(depth).remove({ controller: "gone" });
    meter.gauge(depth).remove({ controller: "never" });
    held.set(5);
    expect(samples(await page(meter), "test_depth")).toEqual(['test_depth{controller="here"} 2']);
  });

  it.each([undefined, OPENMETRICS])("shows each change since the last scrape with Accept %s", async (accept) => {
    const { meter } = meterWith();
    const [gauges, histograms, labels] = [meter.gauge(depth), meter.histogram(seconds), { controller: "a" }];
    const values = async (): Promise<readonly string[]> =>
      (await page(meter, accept)).match(/(?<=^test_(?:depth|seconds_count)\S+ ).*/gm) ?? [];
    expect(await values()).toEqual([]);
    const gauge = gauges.labels(labels);
    expect(await values()).toEqual(["0"]);
    gauge.set(7);
    histograms.labels(labels).observe(1);
    expect(await values()).toEqual(["7", "1"]);
    gauges.remove(labels);
    histograms.remove(labels);
    expect(await values()).toEqual([]);
  });

  it("updates gauges before each scrape, even if one update fails", async () => {
    const { meter, warnings } = meterWith();
    let keys = 0;
    meter.onCollect(() => {
      throw new Error("no queue");
    });
    const stop = meter.onCollect(() =>
      meter
        .gauge(depth)
        .labels({ controller: "jobs" })
        .set((keys += 1)),
    );
    expect(samples(await page(meter), "test_depth")).toEqual(['test_depth{controller="jobs"} 1']);
    expect(samples(await page(meter), "test_depth")).toEqual(['test_depth{controller="jobs"} 2']);
    stop();
    expect(samples(await page(meter), "test_depth")).toEqual(['test_depth{controller="jobs"} 2']);
    expect(warnings).toEqual([{ collector: "application", problem: "no queue", remedy: expect.any(String) }]);
  });

  it("exports its version and metrics of the process, all with numbers", async () => {
    const meter = new PrometheusMeter({ version: "1.2.3" });
    const text = await page(meter);
    expect(text).toContain(`stalewatch_build_info{version="1.2.3",node_version="${process.version}"} 1\n`);
    expect(samples(text, "process_cpu_seconds_total")).toHaveLength(1);
    expect(samples(text, "nodejs_heap_size_used_bytes")).toHaveLength(1);
    expect(text).not.toMatch(/ nan$/im);
  });
});

describe("PrometheusMeter per-object families", () => {
  it("stops at the maximum, counts dropped series, and accepts new ones after a removal", async () => {
    const { meter } = meterWith({ maxSeries: 2 });
    const family = meter.gauge(stuck);
    for (const name of ["a", "b", "c"]) family.labels({ name }).set(1);
    expect(samples(await page(meter), stuck.name)).toEqual([`${stuck.name}{name="a"} 1`, `${stuck.name}{name="b"} 1`]);
    expect(await page(meter)).toContain(`stalewatch_series_dropped_total{family="${stuck.name}"} 1\n`);
    family.remove({ name: "a" });
    family.labels({ name: "c" }).set(3);
    expect(samples(await page(meter), stuck.name)).toEqual([`${stuck.name}{name="b"} 1`, `${stuck.name}{name="c"} 3`]);
  });

  it("exports the same series as a plain gauge after any changes", async () => {
    const name = fc.string({ unit: "grapheme", maxLength: 6 });
    const step = fc.record({ name, remove: fc.boolean(), value: fc.double({ noNaN: true }) });
    const plain: MetricDefinition<"name"> = {
      name: stuck.name,
      type: "gauge",
      help: "Unix time.",
      labels: stuck.labels,
      stability: "ALPHA",
    };
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
        const cached = meterWith().meter;
        const rendered = meterWith().meter;
        for (const [meter, definition] of [
          [cached, stuck],
          [rendered, plain],
        ] as const) {
          const family = meter.gauge(definition);
          for (const [at, step] of steps.entries()) {
            if (step.remove) family.remove({ name: step.name });
            else family.labels({ name: step.name }).set(step.value);
            if (at % 7 === 0) await meter.scrape();
          }
        }
        expect(await stuckLines(cached)).toEqual(await stuckLines(rendered));
      }),
      { numRuns: 200 },
    );
  });
});

describe("PrometheusMeter histograms", () => {
  it("appear with their first observation", async () => {
    const { meter } = meterWith();
    const series = meter.histogram(seconds).labels({ controller: "jobs" });
    expect(samples(await page(meter), "test_seconds")).toEqual([]);
    series.observe(0.5);
    expect(samples(await page(meter), "test_seconds_count")).toEqual(['test_seconds_count{controller="jobs"} 1']);
  });
});

describe("PrometheusMeter attached registries", () => {
  const text = "text/plain; version=0.0.4; charset=utf-8";
  const own = "# HELP app_jobs Jobs.\n# TYPE app_jobs gauge\napp_jobs 4\n";

  it("adds their metrics to a scrape in the text format", async () => {
    const { meter } = meterWith();
    meter.attach({ contentType: text, metrics: async () => own });
    const scrape = await meter.scrape(text);
    expect(scrape.contentType).toBe(text);
    expect(scrape.body.toString().endsWith(own)).toBe(true);
  });

  it("ends with a single EOF marker in OpenMetrics", async () => {
    const { meter } = meterWith();
    meter.attach({
      contentType: "application/openmetrics-text; version=1.0.0; charset=utf-8",
      metrics: () => `${own}# EOF\n`,
    });
    expect((await page(meter)).endsWith(`${own}# EOF\n`)).toBe(true);
    expect((await page(meter)).match(/# EOF/g)).toHaveLength(1);
  });

  it("rejects an unknown format, and one that differs from the first registry", () => {
    const { meter } = meterWith();
    expect(() => meter.attach({ contentType: "application/json", metrics: () => "" })).toThrow(/application\/json/);
    meter.attach({ contentType: text, metrics: () => "" });
    expect(() => meter.attach({ contentType: "application/openmetrics-text", metrics: () => "" })).toThrow(
      /application\/openmetrics-text/,
    );
  });

  it("skips a repeated family, a registry that fails and a registry that times out", async () => {
    const clock = new ManualClock();
    const { meter, warnings } = meterWith({ clock });
    meter.gauge(depth).labels({ controller: "jobs" }).set(1);
    meter.attach({ contentType: text, metrics: () => `# TYPE test_depth gauge\ntest_depth 9\n${own}` });
    meter.attach({ contentType: text, metrics: () => Promise.reject(new Error("registry broke")) });
    meter.attach({ contentType: text, metrics: () => new Promise(() => {}) });
    const scrape = page(meter);
    while (clock.pending === 0) await new Promise(setImmediate);
    clock.advance(5_000);
    const result = await scrape;
    expect(samples(result, "test_depth")).toEqual(['test_depth{controller="jobs"} 1']);
    expect(result).toContain(own);
    expect(warnings.map(({ problem }) => problem)).toEqual([
      "rename metrics that are already exported: test_depth",
      "registry broke",
      "timed out after 5 s",
    ]);
  });
});
