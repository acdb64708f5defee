import { context, diag, logs, propagation, trace } from "@opentelemetry/api";
import { OTLPMetricExporter as GrpcMetricExporter } from "@opentelemetry/exporter-metrics-otlp-grpc";
import { OTLPMetricExporter as JsonMetricExporter } from "@opentelemetry/exporter-metrics-otlp-http";
import { OTLPMetricExporter as ProtobufMetricExporter } from "@opentelemetry/exporter-metrics-otlp-proto";
import { OTLPTraceExporter as GrpcTraceExporter } from "@opentelemetry/exporter-trace-otlp-grpc";
import { OTLPTraceExporter as JsonTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { OTLPTraceExporter as ProtobufTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import {
  defaultResource,
  detectResources,
  envDetector,
  hostDetector,
  osDetector,
  type Resource,
  resourceFromAttributes,
  serviceInstanceIdDetector,
} from "@opentelemetry/resources";
import {
  AggregationTemporality,
  InstrumentType,
  MeterProvider,
  PeriodicExportingMetricReader,
  type PushMetricExporter,
} from "@opentelemetry/sdk-metrics";
import { NodeSDK } from "@opentelemetry/sdk-node";
import { ConsoleSpanExporter, SimpleSpanProcessor } from "@opentelemetry/sdk-trace";
import { type Clock, omitUndefined } from "../base/index.ts";
import { podNamespace } from "../kube/index.ts";
import { registeredTracer } from "./otel-api.ts";
import { Deltas } from "./otel-deltas.ts";
import { ScrapeProducer } from "./otel-metrics.ts";
import {
  type ExporterOptions,
  exporterOptions,
  inBatches,
  selectedPropagator,
  selectedSampler,
} from "./otel-options.ts";
import type { OtlpSettings } from "./otel-settings.ts";
import type { PrometheusMeter } from "./prometheus-meter.ts";

type Protocol = OtlpSettings["protocol"];

const traceExporters: Readonly<Record<Protocol, new (options: ExporterOptions) => GrpcTraceExporter>> = {
  "http/protobuf": ProtobufTraceExporter,
  "http/json": JsonTraceExporter,
  grpc: GrpcTraceExporter,
};

const metricExporters: Readonly<Record<Protocol, new (options: ExporterOptions) => PushMetricExporter>> = {
  "http/protobuf": ProtobufMetricExporter,
  "http/json": JsonMetricExporter,
  grpc: GrpcMetricExporter,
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

/** Registers a global tracer provider. The SDK reads headers and limits from the environment. */
export function exportTraces({ protocol, resource, failed, toCollector, toConsole }: ExportOptions): Exporting {
  const sdk = new NodeSDK({
    resource,
    autoDetectResources: false,
    spanProcessors: [
      ...(toCollector ? [inBatches(reporting(new traceExporters[protocol](exporterOptions("TRACES")), failed))] : []),
      ...(toConsole ? [new SimpleSpanProcessor({ exporter: new ConsoleSpanExporter() })] : []),
    ],
    ...omitUndefined({ sampler: selectedSampler() }),
    textMapPropagator: selectedPropagator(),
    metricReaders: [],
    logRecordProcessors: [],
  });
  sdk.start();
  // If the API has refused the SDK, everything that is registered belongs to the application.
  const registered = registeredTracer() ? [trace, context, propagation, logs] : [];
  return {
    shutdown() {
      for (const api of registered) api.disable();
      return sdk.shutdown();
    },
  };
}

/** About 1 MB. Collectors reject gRPC messages above 4 MB by default. */
const MAX_POINTS = 10_000;

/** Exports all metrics of the meter periodically. */
export function exportMetrics(options: ExportOptions, meter: Pick<PrometheusMeter, "scrape">, clock: Clock): Exporting {
  const { protocol, resource, failed } = options;
  const intervalMs = exportInterval();
  const exporter = new metricExporters[protocol](exporterOptions("METRICS"));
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

function ownNamespace(): string | undefined {
  const configured = detectResources({ detectors: [envDetector] }).attributes["k8s.namespace.name"];
  try {
    return configured?.toString() ?? podNamespace();
  } catch {
    diag.warn("Cannot read the namespace of the pod. Set k8s.namespace.name in OTEL_RESOURCE_ATTRIBUTES.");
    return undefined;
  }
}

/** The SDK reads this variable only for readers that it creates itself, which cannot have other sources. */
function exportInterval(): number {
  const text = process.env["OTEL_METRIC_EXPORT_INTERVAL"]?.trim() || "60000";
  const intervalMs = Number(text);
  if (intervalMs > 0 && intervalMs < 2 ** 31) return intervalMs;
  diag.warn("OTEL_METRIC_EXPORT_INTERVAL is not a number of milliseconds. Using 60000.");
  return 60_000;
}

/** Describes this process. Leaves out its arguments and its user, which the SDK would add: arguments can contain tokens. */
export function processResource(serviceName: string): Resource {
  const attributes = {
    "service.name": serviceName,
    "process.pid": process.pid,
    "process.runtime.name": "nodejs",
    "process.runtime.version": process.versions.node,
  };
  const detectors = [serviceInstanceIdDetector, hostDetector, osDetector, envDetector];
  return defaultResource().merge(resourceFromAttributes(attributes)).merge(detectResources({ detectors }));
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
