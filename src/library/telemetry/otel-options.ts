// Options for the SDK from the OTEL_* variables. The specification ignores the case of their values, and the SDK does not.
import { readFileSync } from "node:fs";
import type { AgentOptions } from "node:https";
import { diag, type TextMapPropagator } from "@opentelemetry/api";
import {
  CompositePropagator,
  getNumberFromEnv,
  getStringFromEnv,
  getStringListFromEnv,
  W3CBaggagePropagator,
  W3CTraceContextPropagator,
} from "@opentelemetry/core";
import { CompressionAlgorithm } from "@opentelemetry/otlp-exporter-base";
import { B3InjectEncoding, B3Propagator } from "@opentelemetry/propagator-b3";
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  BatchSpanProcessor,
  ParentBasedSampler,
  type Sampler,
  type SpanExporter,
  type SpanLimits,
  type SpanProcessor,
  TraceIdRatioBasedSampler,
} from "@opentelemetry/sdk-trace";
import { omitUndefined } from "../base/index.ts";

const MAX_INTEGER = 2 ** 31 - 1;

/** A resync ends two spans per object faster than they are exported. The SDK's default of 2,048 would lose most of them. */
const MAX_QUEUED_SPANS = 16_384;

export interface ExporterOptions {
  readonly concurrencyLimit: number;
  readonly timeoutMillis?: number;
  readonly compression?: CompressionAlgorithm;
  readonly httpAgentOptions: AgentOptions;
}

const COMPRESSIONS: ReadonlyMap<string, CompressionAlgorithm> = new Map([
  ["gzip", CompressionAlgorithm.GZIP],
  ["none", CompressionAlgorithm.NONE],
]);

type Signal = "TRACES" | "METRICS";

export function exporterOptions(signal: Signal): ExporterOptions {
  const valueOf = (name: string): string =>
    lowerCase(`OTEL_EXPORTER_OTLP_${signal}_${name}`) || lowerCase(`OTEL_EXPORTER_OTLP_${name}`);
  const compression = COMPRESSIONS.get(valueOf("COMPRESSION"));
  return {
    // A shutdown sends all queued batches concurrently, and a full queue has more than the default of 30.
    concurrencyLimit: 64,
    // An exporter retries until its timeout, and keeps the process alive that long. The default of 10 s is longer than a shutdown may take.
    ...(valueOf("TIMEOUT") === "" && { timeoutMillis: 5_000 }),
    ...omitUndefined({ compression }),
    httpAgentOptions: directConnection(signal),
  };
}

/**
 * The SDK would use HTTP_PROXY and HTTPS_PROXY, even for a collector on localhost or in the cluster. Options for the agent replace
 * all of the SDK's, so they have to include the TLS files.
 */
function directConnection(signal: Signal): AgentOptions {
  const read = (name: string): Buffer | undefined =>
    readFileIn(`OTEL_EXPORTER_OTLP_${signal}_${name}`, `OTEL_EXPORTER_OTLP_${name}`);
  const tls = { ca: read("CERTIFICATE"), cert: read("CLIENT_CERTIFICATE"), key: read("CLIENT_KEY") };
  return { keepAlive: true, proxyEnv: undefined, ...tls };
}

/** Reads the file in the first variable that is set. */
function readFileIn(...variables: readonly string[]): Buffer | undefined {
  const path = variables.map(getStringFromEnv).find((value) => value !== undefined);
  try {
    return path === undefined ? undefined : readFileSync(path);
  } catch {
    return undefined; // The SDK tries to read it too, and warns.
  }
}

const SAMPLERS: ReadonlyMap<string, () => Sampler> = new Map<string, () => Sampler>([
  ["always_on", () => new AlwaysOnSampler()],
  ["always_off", () => new AlwaysOffSampler()],
  ["traceidratio", () => new TraceIdRatioBasedSampler(numberIn("OTEL_TRACES_SAMPLER_ARG", 0, 1) ?? 1)],
]);

/** Returns undefined for the default, and for an unknown name. */
export function selectedSampler(): Sampler | undefined {
  const name = lowerCase("OTEL_TRACES_SAMPLER");
  const root = SAMPLERS.get(name.replace(/^parentbased_/, ""))?.();
  return root && name.startsWith("parentbased_") ? new ParentBasedSampler({ root }) : root;
}

const PROPAGATORS: ReadonlyMap<string, () => TextMapPropagator> = new Map<string, () => TextMapPropagator>([
  ["tracecontext", () => new W3CTraceContextPropagator()],
  ["baggage", () => new W3CBaggagePropagator()],
  ["b3", () => new B3Propagator()],
  ["b3multi", () => new B3Propagator({ injectEncoding: B3InjectEncoding.MULTI_HEADER })],
]);

/** Returns null for none. */
export function selectedPropagator(): TextMapPropagator | null {
  const listed = getStringListFromEnv("OTEL_PROPAGATORS") ?? ["tracecontext", "baggage"];
  const names = new Set(listed.map((name) => name.toLowerCase()));
  if (names.has("none")) return null;
  const propagators = [...names].flatMap((name) => PROPAGATORS.get(name)?.() ?? []);
  if (propagators.length < names.size) {
    diag.warn(`OTEL_PROPAGATORS has an unknown propagator. Use ${[...PROPAGATORS.keys()].join(", ")} or none.`);
  }
  return propagators.length === 0 ? null : new CompositePropagator({ propagators });
}

/** The SDK reads these variables only for processors that it creates itself. */
export function inBatches(exporter: SpanExporter): SpanProcessor {
  const options = omitUndefined({
    maxQueueSize: numberIn("OTEL_BSP_MAX_QUEUE_SIZE", 1, MAX_INTEGER) ?? MAX_QUEUED_SPANS,
    maxExportBatchSize: numberIn("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1, MAX_INTEGER),
    scheduledDelayMillis: numberIn("OTEL_BSP_SCHEDULE_DELAY", 1, MAX_INTEGER),
    exportTimeoutMillis: numberIn("OTEL_BSP_EXPORT_TIMEOUT", 1, MAX_INTEGER),
  });
  return new BatchSpanProcessor({ exporter, ...options });
}

export function spanLimits(): SpanLimits {
  return omitUndefined({
    attributeCountLimit: limitOf("SPAN_ATTRIBUTE_COUNT") ?? limitOf("ATTRIBUTE_COUNT"),
    attributeValueLengthLimit: limitOf("SPAN_ATTRIBUTE_VALUE_LENGTH") ?? limitOf("ATTRIBUTE_VALUE_LENGTH"),
    eventCountLimit: limitOf("SPAN_EVENT_COUNT"),
    linkCountLimit: limitOf("SPAN_LINK_COUNT"),
    attributePerEventCountLimit: limitOf("EVENT_ATTRIBUTE_COUNT") ?? limitOf("SPAN_ATTRIBUTE_PER_EVENT_COUNT"),
    attributePerLinkCountLimit: limitOf("LINK_ATTRIBUTE_COUNT") ?? limitOf("SPAN_ATTRIBUTE_PER_LINK_COUNT"),
  });
}

function limitOf(name: string): number | undefined {
  return getNumberFromEnv(`OTEL_${name}_LIMIT`);
}

function numberIn(variable: string, min: number, max: number): number | undefined {
  const value = getNumberFromEnv(variable);
  if (value === undefined || (value >= min && value <= max)) return value;
  diag.warn(`${variable} is not a number from ${min} to ${max}. Using the default.`);
  return undefined;
}

function lowerCase(variable: string): string {
  return process.env[variable]?.trim().toLowerCase() ?? "";
}
