import { context, diag, logs, propagation, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import type { Resource } from "@opentelemetry/resources";
import {
  AggregationTemporality,
  InstrumentType,
  MeterProvider,
  PeriodicExportingMetricReader,
  type PushMetricExporter,
} from "@opentelemetry/sdk-metrics";
import { ConsoleSpanExporter, SimpleSpanProcessor, type SpanExporter, TracerProvider } from "@opentelemetry/sdk-trace";
import { type Clock, omitUndefined } from "../base/index.ts";
import { registeredTracer } from "./otel-api.ts";
import { Deltas } from "./otel-deltas.ts";
import { ScrapeProducer } from "./otel-metrics.ts";
import {
  type ExporterOptions,
  exporterOptions,
  inBatches,
  selectedPropagator,
  selectedSampler,
  spanLimits,
} from "./otel-options.ts";
import { ownNamespace } from "./otel-resource.ts";
import type { OtlpSettings } from "./otel-settings.ts";
import type { PrometheusMeter } from "./prometheus-meter.ts";

type Loaders<E> = Readonly<Record<OtlpSettings["protocol"], () => Promise<new (options: ExporterOptions) => E>>>;

const traceExporters: Loaders<Required<SpanExporter>> = {
  "http/protobuf": async () => (await import("@opentelemetry/exporter-trace-otlp-proto")).OTLPTraceExporter,
  "http/json": async () => (await import("@opentelemetry/exporter-trace-otlp-http")).OTLPTraceExporter,
  grpc: async () => (await import("@opentelemetry/exporter-trace-otlp-grpc")).OTLPTraceExporter,
};

const metricExporters: Loaders<PushMetricExporter> = {
  "http/protobuf": async () => (await import("@opentelemetry/exporter-metrics-otlp-proto")).OTLPMetricExporter,
  "http/json": async () => (await import("@opentelemetry/exporter-metrics-otlp-http")).OTLPMetricExporter,
  grpc: async () => (await import("@opentelemetry/exporter-metrics-otlp-grpc")).OTLPMetricExporter,
};

/** Exports one signal. `shutdown` exports what remains. */
interface Exporting {
  shutdown(): Promise<void>;
}

interface ExportOptions extends OtlpSettings {
  readonly resource: Resource;
  /** Called for each failed export. */
  readonly failed: (error: unknown) => void;
}

/** Registers a global tracer provider. Rejects if the exporter cannot be loaded. The exporter reads its headers from the environment. */
export async function exportTraces({
  protocol,
  resource,
  failed,
  toCollector,
  toConsole,
}: ExportOptions): Promise<Exporting> {
  const TraceExporter = toCollector ? await traceExporters[protocol]() : undefined;
  const options = {
    resource,
    spanProcessors: [
      ...(TraceExporter ? [inBatches(reporting(new TraceExporter(exporterOptions("TRACES")), failed))] : []),
      ...(toConsole ? [new SimpleSpanProcessor({ exporter: new ConsoleSpanExporter() })] : []),
    ],
    spanLimits: spanLimits(),
    ...omitUndefined({ sampler: selectedSampler() }),
  };
  // NodeSDK imports the exporters of all protocols, and those for gRPC fail to load in some bundles.
  const node = await import("@opentelemetry/sdk-node").catch(() => undefined);
  const onlyTraces = { autoDetectResources: false, metricReaders: [], logRecordProcessors: [] };
  const sdk = node && new node.NodeSDK({ ...options, ...onlyTraces, textMapPropagator: selectedPropagator() });
  sdk?.start();
  const running = sdk ?? withoutNodeSdk(new TracerProvider(options));
  // If the API has refused the SDK, everything that is registered belongs to the application.
  const registered = registeredTracer() ? [trace, context, propagation, logs] : [];
  return {
    shutdown() {
      for (const api of registered) api.disable();
      return running.shutdown();
    },
  };
}

/** Registers the parts of NodeSDK that traces need. */
function withoutNodeSdk(provider: TracerProvider): Exporting {
  const propagator = selectedPropagator();
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  if (propagator) propagation.setGlobalPropagator(propagator);
  trace.setGlobalTracerProvider(provider);
  return provider;
}

/** About 1 MB. Collectors reject gRPC messages above 4 MB by default. */
const MAX_POINTS = 10_000;

/** Exports all metrics of the meter periodically. */
export async function exportMetrics(
  options: ExportOptions,
  meter: Pick<PrometheusMeter, "scrape">,
  clock: Clock,
): Promise<Exporting> {
  const { protocol, resource, failed } = options;
  const intervalMs = exportInterval();
  const MetricExporter = await metricExporters[protocol]();
  const exporter = new MetricExporter(exporterOptions("METRICS"));
  // The exporter reads OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE, but the SDK applies it only to its own instruments.
  const wantsDeltas = exporter.selectAggregationTemporality?.(InstrumentType.COUNTER) === AggregationTemporality.DELTA;
  const reader = new PeriodicExportingMetricReader({
    exporter: reporting(exporter, failed),
    metricProducers: [new ScrapeProducer(meter, clock, wantsDeltas ? new Deltas() : undefined, ownNamespace())],
    exportIntervalMillis: intervalMs,
    exportTimeoutMillis: intervalMs,
    maxExportBatchSize: MAX_POINTS,
  });
  return new MeterProvider({ resource, readers: [reader] });
}

/** The SDK reads this variable only for readers that it creates itself, which cannot have other sources. */
function exportInterval(): number {
  const text = process.env["OTEL_METRIC_EXPORT_INTERVAL"]?.trim() || "60000";
  const intervalMs = Number(text);
  if (intervalMs > 0 && intervalMs < 2 ** 31) return intervalMs;
  diag.warn("OTEL_METRIC_EXPORT_INTERVAL is not a number of milliseconds. Using 60000.");
  return 60_000;
}

interface Exporter<Items> {
  export(items: Items, done: (result: { code: number; error?: Error }) => void): void;
  forceFlush(): Promise<void>;
  shutdown(): Promise<void>;
}

/** Hides failures from the SDK and calls `failed` instead. The SDK would log them as JSON, without the endpoint. */
function reporting<Items>(exporter: Exporter<Items>, failed: ExportOptions["failed"]): Exporter<Items> {
  return {
    export(items, done) {
      exporter.export(items, ({ code, error }) => {
        if (code !== SUCCESS) failed(error);
        done({ code: SUCCESS });
      });
    },
    forceFlush: () => exporter.forceFlush(),
    shutdown: () => exporter.shutdown(),
  };
}

const SUCCESS = 0;
