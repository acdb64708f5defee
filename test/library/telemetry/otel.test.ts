import { execFileSync } from "node:child_process";
import { context, logs, propagation, trace } from "@opentelemetry/api";
import { NodeSDK } from "@opentelemetry/sdk-node";
import { diag as olderDiag } from "opentelemetry-api-oldest";
import { afterEach, describe, expect, it, vi } from "vitest";
import { type Log, type LogFields, noopLog, noopTracer, type SpanContext } from "../../../src/library/base/index.ts";
import {
  type OpenTelemetry,
  otlpSettings,
  PrometheusMeter,
  startOpenTelemetry,
} from "../../../src/library/telemetry/index.ts";
import { ManualClock } from "./manual-clock.ts";
import { startEndpoint } from "./otlp-endpoint.ts";
import { OtlpReceiver, type ReceivedSpan } from "./otlp-receiver.ts";

const cause = (digit: string): SpanContext => ({ traceId: digit.repeat(32), spanId: digit.repeat(16), traceFlags: 1 });

afterEach(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});

async function traced(
  options: { keepNoop?: boolean; serviceName?: string; log?: Log } = {},
): Promise<{ receiver: OtlpReceiver; tracing: OpenTelemetry; clock: ManualClock }> {
  const receiver = await startEndpoint();
  const clock = new ManualClock();
  return { receiver, tracing: await startOpenTelemetry({ version: "1.2.3", clock, ...options }), clock };
}

function attribute(span: ReceivedSpan | undefined, key: string): unknown {
  return Object.values(span?.attributes.find((attribute) => attribute.key === key)?.value ?? {})[0];
}

function lastedMs(span: ReceivedSpan | undefined): number {
  return Number(BigInt(span?.endTimeUnixNano ?? 0) - BigInt(span?.startTimeUnixNano ?? 0)) / 1e6;
}

describe("startOpenTelemetry", () => {
  it.each([
    [{}, false],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:4318" }, true],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "" }, false],
    [{ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "http://c:4318" }, true],
    [{ OTEL_TRACES_EXPORTER: "otlp" }, true],
    [{ OTEL_TRACES_EXPORTER: "none", OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:4318" }, false],
    [{ OTEL_SDK_DISABLED: "true", OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:4318" }, false],
    [{ OTEL_SDK_DISABLED: "false", OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:4318" }, true],
  ])("is wanted with %j: %s", (variables, wanted) => {
    expect(otlpSettings("traces", variables) !== undefined).toBe(wanted);
  });

  it("does nothing and loads no SDK without an endpoint", async () => {
    expect((await startOpenTelemetry({ variables: {} })).tracer).toBe(noopTracer);
    const script = `
      import { registerHooks } from "node:module";
      const loaded = [];
      registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
      const { startOpenTelemetry } = await import("./src/library/telemetry/index.ts");
      await startOpenTelemetry();
      console.log(loaded.filter((url) => url.includes("@opentelemetry/sdk-")).length);`;
    await using receiver = await OtlpReceiver.start();
    const count = (variables: object): string =>
      execFileSync(process.execPath, ["--input-type=module", "-e", script], {
        env: { ...process.env, ...variables },
      }).toString();
    expect(count({ OTEL_EXPORTER_OTLP_ENDPOINT: "" })).toBe("0\n");
    expect(Number(count({ OTEL_EXPORTER_OTLP_ENDPOINT: receiver.url }))).toBeGreaterThan(0);
  });

  it("exports a reconcile with its links, attributes and children, and only traces", async () => {
    const { receiver, tracing, clock } = await traced();
    const root = tracing.tracer.startSpan("reconcile jobs", {
      kind: "consumer",
      links: [cause("1"), cause("2")],
      attributes: { "k8s.namespace.name": "shop", "stalewatch.triggers": ["add", "requeue"], absent: undefined },
    });
    root.link(cause("3"));
    const read = tracing.tracer.startSpan("GET jobs", { kind: "client", parent: root });
    clock.advance(40);
    read.fail(new Error("forbidden"));
    read.end();
    clock.advance(60);
    root.set({ "stalewatch.outcome": "changed" });
    root.end();
    root.end();
    await tracing.stop(5_000);

    expect(receiver.paths).toEqual(["/v1/traces"]);
    expect(receiver.resource["service.name"]).toBe("stalewatch");
    const [received] = receiver.named("reconcile jobs");
    const [child] = receiver.named("GET jobs");
    expect(receiver.spans).toHaveLength(2);
    expect(received?.kind).toBe(5);
    expect(child?.kind).toBe(3);
    expect(received?.parentSpanId).toBeFalsy();
    expect(child?.parentSpanId).toBe(received?.spanId);
    expect(received?.links?.map(({ traceId }) => traceId)).toEqual([1, 2, 3].map((digit) => String(digit).repeat(32)));
    expect(attribute(received, "k8s.namespace.name")).toBe("shop");
    expect(attribute(received, "absent")).toBeUndefined();
    expect(child?.status).toEqual({ code: 2, message: "Error" });
    expect([lastedMs(received), lastedMs(child)]).toEqual([100, 40]);
    expect(received?.startTimeUnixNano).toBe("1767323045000000000");
  });

  it.each<[string, Record<string, string>, string]>([
    ["shop-watch", { OTEL_SERVICE_NAME: "shop-watch", OTEL_RESOURCE_ATTRIBUTES: "service.name=ignored" }, "shop-watch"],
    ["from-attributes", { OTEL_RESOURCE_ATTRIBUTES: "service.name=from-attributes" }, "from-attributes"],
    ["runner", {}, "runner"],
  ])("uses the service name %s with %j", async (_name, variables, name) => {
    for (const [variable, value] of Object.entries(variables)) vi.stubEnv(variable, value);
    const { receiver, tracing } = await traced({ serviceName: "runner" });
    tracing.tracer.startSpan("reconcile jobs").end();
    await tracing.stop(5_000);
    expect(receiver.resource["service.name"]).toBe(name);
  });

  it("ends a reconcile no earlier than its last child", async () => {
    const { receiver, tracing, clock } = await traced();
    const wholeMs = clock.now();
    const root = tracing.tracer.startSpan("reconcile jobs");
    const child = tracing.tracer.startSpan("GET jobs", { parent: root });
    clock.advance(0.5);
    child.end();
    root.end(wholeMs);
    await tracing.stop(5_000);
    expect(receiver.spans.map(lastedMs)).toEqual([0.5, 0.5]);
  });

  it("describes the process without its arguments and its user", async () => {
    vi.stubEnv("OTEL_RESOURCE_ATTRIBUTES", "k8s.namespace.name=shop,k8s.pod.name=orders-0");
    const { receiver, tracing } = await traced();
    tracing.tracer.startSpan("reconcile jobs").end();
    await tracing.stop(5_000);
    const keys = Object.keys(receiver.resource).filter((key) => !key.startsWith("telemetry.sdk."));
    expect(keys.sort()).toEqual([
      "host.arch",
      "host.id",
      "host.name",
      "k8s.namespace.name",
      "k8s.pod.name",
      "os.type",
      "os.version",
      "process.pid",
      "process.runtime.name",
      "process.runtime.version",
      "service.instance.id",
      "service.name",
    ]);
  });
});

describe("OTEL_TRACES_EXPORTER", () => {
  it.each([
    ["console", 1, 0],
    ["otlp,console", 1, 1],
    ["OTLP,Console", 1, 1],
    ["otlp", 0, 1],
    ["none,console", 0, 0],
  ])("%s prints %i spans and sends %i", async (exporters, printed, sent) => {
    using print = vi.spyOn(console, "dir").mockReturnValue();
    vi.stubEnv("OTEL_TRACES_EXPORTER", exporters);
    const { receiver, tracing } = await traced();
    tracing.tracer.startSpan("reconcile jobs").end();
    await expect.poll(() => print.mock.calls.length).toBe(printed);
    await tracing.stop(5_000);
    expect(receiver.spans).toHaveLength(sent);
  });

  it("otlp,console logs why a collector rejects spans", async () => {
    using _print = vi.spyOn(console, "dir").mockReturnValue();
    vi.stubEnv("OTEL_TRACES_EXPORTER", "otlp,console");
    vi.stubEnv("OTEL_BSP_SCHEDULE_DELAY", "1");
    const warnings: unknown[] = [];
    const { receiver, tracing } = await traced({ log: { ...noopLog, warn: (...line) => void warnings.push(line) } });
    receiver.status = 400;
    tracing.tracer.startSpan("reconcile jobs").end();
    await expect
      .poll(() => warnings)
      .toMatchObject([["OTLP export failed", { endpoint: receiver.url, problem: "HTTP 400 Bad Request" }]]);
    await tracing.stop(5_000);
  });
});

describe("the case of a value is ignored", () => {
  it.each(["otlp", "otlp,console"])("in the protocol, with the exporters %s", async (exporters) => {
    using _print = vi.spyOn(console, "dir").mockReturnValue();
    const receiver = await startEndpoint();
    vi.stubEnv("OTEL_EXPORTER_OTLP_PROTOCOL", "HTTP/JSON");
    vi.stubEnv("OTEL_EXPORTER_OTLP_COMPRESSION", "GZIP");
    vi.stubEnv("OTEL_TRACES_EXPORTER", exporters);
    const tracing = await startOpenTelemetry();
    tracing.tracer.startSpan("reconcile jobs").end();
    await tracing.stop(5_000);
    expect(receiver.headers).toMatchObject([{ "content-type": "application/json", "content-encoding": "gzip" }]);
  });

  it("without a change to the variables of the process", async () => {
    vi.stubEnv("OTEL_TRACES_SAMPLER", "SOMETIMES");
    const whileStarting: unknown[] = [];
    const log = { ...noopLog, warn: () => void whileStarting.push(process.env["OTEL_TRACES_SAMPLER"]) };
    const { tracing } = await traced({ log });
    await tracing.stop(5_000);
    expect(whileStarting).toEqual(["SOMETIMES"]);
  });

  it.each([
    ["", ["traceparent", "tracestate", "baggage"]],
    ["B3,Baggage", ["b3", "baggage"]],
    ["B3,None", []],
  ])("in the propagators %j", async (propagators, headers) => {
    vi.stubEnv("OTEL_PROPAGATORS", propagators);
    const { tracing } = await traced();
    const fields = propagation.fields();
    await tracing.stop(5_000);
    expect(fields).toEqual(headers);
  });

  it.each([
    ["ALWAYS_ON", 1],
    ["ALWAYS_OFF", 0],
    ["ParentBased_Always_On", 1],
    ["ParentBased_Always_Off", 0],
    ["TraceIdRatio", 0],
    ["ParentBased_TraceIdRatio", 0],
  ])("in the sampler %s", async (sampler, exported) => {
    vi.stubEnv("OTEL_TRACES_SAMPLER_ARG", "0");
    vi.stubEnv("OTEL_TRACES_SAMPLER", sampler);
    const { receiver, tracing } = await traced();
    tracing.tracer.startSpan("reconcile jobs").end();
    await tracing.stop(5_000);
    expect(receiver.spans).toHaveLength(exported);
  });
});

describe("a second copy of the OpenTelemetry API", () => {
  it("is reported once if it keeps our SDK from registering, and keeps what it has registered", async () => {
    // The copy that registers first owns this object for the life of the process.
    vi.stubGlobal(Symbol.for("opentelemetry.js.api.1"), undefined);
    const logger = { error: vi.fn(), warn: vi.fn(), info: vi.fn(), debug: vi.fn(), verbose: vi.fn() };
    olderDiag.setLogger(logger);
    const warnings: unknown[] = [];
    const { tracing } = await traced({ log: { ...noopLog, warn: (...line) => void warnings.push(line) } });
    expect(tracing.tracer).toBe(noopTracer);
    await tracing.stop(5_000);
    const problem = expect.stringContaining("another version of @opentelemetry/api") as string;
    expect(warnings).toEqual([["Reconciles are not traced", { problem, remedy: expect.any(String) as string }]]);
    olderDiag.warn("still registered");
    expect(logger.warn).toHaveBeenCalledWith("still registered");
  });
});

describe("an application with its own OpenTelemetry SDK", () => {
  it("exports the reconciles with that SDK, which keeps running", async () => {
    const receiver = await startEndpoint();
    const sdk = new NodeSDK({ serviceName: "shop", metricReaders: [], logRecordProcessors: [] });
    sdk.start();
    try {
      const tracing = await startOpenTelemetry({ serviceName: "runner" });
      tracing.tracer.startSpan("reconcile").end();
      await tracing.stop(5_000);
      expect(receiver.paths).toEqual([]);
      trace.getTracer("shop").startSpan("request").end();
      await sdk.shutdown();
      expect(receiver.spans.map(({ name }) => name)).toEqual(["reconcile", "request"]);
      expect(receiver.resource["service.name"]).toBe("shop");
    } finally {
      for (const api of [trace, context, propagation, logs]) api.disable();
    }
  });
});

/** Exports one span with a URL that contains credentials. Returns all warnings. */
async function failing(endpoint: string, timeoutMs: number): Promise<Parameters<Log["warn"]>[]> {
  vi.stubEnv(
    "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT",
    `${endpoint.replace("//", "//user:secret@")}/v1/traces?token=secret`,
  );
  vi.stubEnv("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json");
  const warnings: Parameters<Log["warn"]>[] = [];
  const tracing = await startOpenTelemetry({ log: { ...noopLog, warn: (...line) => void warnings.push(line) } });
  tracing.tracer.startSpan("reconcile jobs").end();
  await tracing.stop(timeoutMs);
  return warnings;
}

describe("a collector that fails", () => {
  const remedy =
    "check that a collector accepts traces over http/json there, or change OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";

  it("is logged if it rejects the spans", async () => {
    await using receiver = await OtlpReceiver.start();
    receiver.status = 401;
    const endpoint = receiver.url;
    expect(await failing(endpoint, 5_000)).toEqual([
      ["OTLP export failed", { endpoint, problem: "HTTP 401 Unauthorized", remedy }],
    ]);
  });

  it("is logged if it does not respond before the end of the shutdown", async () => {
    await using receiver = await OtlpReceiver.start();
    receiver.mute = true;
    const endpoint = receiver.url;
    expect(await failing(endpoint, 10)).toEqual([
      ["OTLP export failed", { endpoint, problem: "timed out at shutdown", remedy }],
    ]);
  });

  it("is logged if it is down", async () => {
    const receiver = await OtlpReceiver.start();
    const endpoint = receiver.url;
    await receiver[Symbol.asyncDispose]();
    vi.stubEnv("OTEL_EXPORTER_OTLP_TIMEOUT", "100"); // less than the delay of the first retry
    const problem = `connect ECONNREFUSED ${new URL(endpoint).host}`;
    expect(await failing(endpoint, 5_000)).toEqual([["OTLP export failed", { endpoint, problem, remedy }]]);
  });

  it("is logged once per minute", async () => {
    const receiver = await startEndpoint();
    receiver.status = 400;
    vi.stubEnv("OTEL_BSP_SCHEDULE_DELAY", "1");
    const clock = new ManualClock();
    let warnings = 0;
    const tracing = await startOpenTelemetry({ clock, log: { ...noopLog, warn: () => void (warnings += 1) } });
    const exportSpan = async (): Promise<void> => {
      const before = receiver.paths.length;
      tracing.tracer.startSpan("reconcile jobs").end();
      await expect.poll(() => receiver.paths.length).toBe(before + 1);
    };
    await exportSpan();
    await expect.poll(() => warnings).toBe(1);
    await exportSpan();
    clock.advance(60_000);
    await exportSpan();
    await tracing.stop(5_000);
    expect(warnings).toBe(2);
  });
});

describe("invalid OTEL_* variables", () => {
  it.each<[Record<string, string>, string, boolean]>([
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "collector:4318" }, "OTEL_EXPORTER_OTLP_ENDPOINT is not a URL", false],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "collector" }, "OTEL_EXPORTER_OTLP_ENDPOINT is not a URL", false],
    [
      { OTEL_TRACES_EXPORTER: "otlp", OTEL_EXPORTER_OTLP_HEADERS: "Authorization: Basic c2VjcmV0==" },
      "OTEL_EXPORTER_OTLP_HEADERS is malformed",
      false,
    ],
    [{ OTEL_TRACES_EXPORTER: "jaeger" }, "OTEL_TRACES_EXPORTER has an unknown exporter", false],
    [
      { OTEL_TRACES_EXPORTER: "otlp", OTEL_EXPORTER_OTLP_PROTOCOL: "http" },
      "OTEL_EXPORTER_OTLP_PROTOCOL is not a protocol",
      true,
    ],
  ])("are logged and do not end the start: %j", async (variables, problem, enabled) => {
    await using receiver = await OtlpReceiver.start();
    vi.stubEnv("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.url);
    const warnings: LogFields[] = [];
    const log = { ...noopLog, warn: (_message: string, fields: LogFields = {}) => void warnings.push(fields) };
    const { tracer, stop } = await startOpenTelemetry({ variables, log });
    expect(tracer.enabled).toBe(enabled);
    await stop(5_000);
    expect(warnings).toEqual([{ problem, remedy: expect.any(String) as string }]);
  });

  it.each([
    ["OTEL_TRACES_SAMPLER", "sometimes"],
    ["OTEL_PROPAGATORS", "b3,pigeon"],
    ["OTEL_BSP_MAX_QUEUE_SIZE", "0"],
    ["OTEL_METRIC_EXPORT_INTERVAL", "1m"],
  ])("are logged if the SDK reads them: %s=%s", async (variable, value) => {
    await startEndpoint();
    vi.stubEnv(variable, value);
    const warnings: LogFields[] = [];
    const log = { ...noopLog, warn: (_message: string, fields: LogFields = {}) => void warnings.push(fields) };
    const variables = { ...process.env, OTEL_METRICS_EXPORTER: "otlp" };
    const { stop } = await startOpenTelemetry({
      variables,
      log,
      meter: new PrometheusMeter({ processMetrics: false }),
    });
    await stop(5_000);
    expect(warnings).toEqual([{ problem: expect.stringContaining(variable) as string }]);
  });
});

describe("a reconcile that changed nothing", () => {
  it.each<[string, { outcome?: string; ms?: number; fail?: boolean; failChild?: boolean; keepNoop?: boolean }, number]>(
    [
      ["not exported", { outcome: "unchanged" }, 0],
      ["exported if something changed", { outcome: "changed" }, 2],
      ["exported without an outcome", {}, 2],
      ["exported if it is slow", { outcome: "unchanged", ms: 1_000 }, 2],
      ["exported if it failed", { outcome: "unchanged", fail: true }, 2],
      ["exported if a child failed", { outcome: "unchanged", failChild: true }, 2],
      ["exported with keepNoop", { outcome: "unchanged", keepNoop: true }, 2],
    ],
  )("is %s", async (_name, { outcome, ms = 999, fail, failChild, keepNoop = false }, exported) => {
    const { receiver, tracing, clock } = await traced({ keepNoop });
    const root = tracing.tracer.startSpan("reconcile");
    const child = tracing.tracer.startSpan("read", { parent: root });
    if (failChild) child.fail(new Error("no"));
    child.end();
    clock.advance(ms);
    if (fail) root.fail(new Error("no"));
    root.set({ "stalewatch.outcome": outcome });
    root.end();
    expect(root.context === undefined).toBe(exported === 0);
    await tracing.stop(5_000);
    expect(receiver.spans).toHaveLength(exported);
  });

  it("is exported if it has too many children to hold", async () => {
    const { receiver, tracing } = await traced({ keepNoop: false });
    const root = tracing.tracer.startSpan("reconcile");
    for (let i = 0; i < 300; i++) tracing.tracer.startSpan("read", { parent: root }).end();
    root.set({ "stalewatch.outcome": "unchanged" });
    root.end();
    await tracing.stop(5_000);
    expect(receiver.spans).toHaveLength(301);
  });
});
