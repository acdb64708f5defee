import { diag, type DiagLogger, DiagLogLevel } from "@opentelemetry/api";
import type { Resource } from "@opentelemetry/resources";
import {
  BoundedMap,
  type Clock,
  endsWithin,
  isRecord,
  type Log,
  type LogFields,
  messageOf,
  noopLog,
  noopTracer,
  oneLine,
  parseJson,
  systemClock,
  type Tracer,
  withoutCredentials,
} from "../base/index.ts";
import { registeredTracer } from "./otel-api.ts";
import {
  type EnvironmentVariables,
  findIgnoredConfigFile,
  type InvalidSetting,
  type OtlpSettings,
  otlpSettings,
  type Signal,
} from "./otel-settings.ts";
import { OtelTracer } from "./otel-tracer.ts";
import type { PrometheusMeter } from "./prometheus-meter.ts";

export interface OpenTelemetryOptions {
  /** Decides what is exported. The SDK itself reads the variables of the process. */
  variables?: EnvironmentVariables;
  /** Replaces the export of traces. */
  tracer?: Tracer;
  /** Source of the exported metrics. */
  meter?: Pick<PrometheusMeter, "scrape">;
  /** Defaults to "stalewatch". The environment can set another name. */
  serviceName?: string;
  version?: string;
  clock?: Clock;
  log?: Log;
  /** Also exports reconciles that changed nothing (`--trace-noop`). Defaults to true. */
  keepNoop?: boolean;
}

export interface OpenTelemetry {
  readonly tracer: Tracer;
  /** Exports what remains and stops after `timeoutMs` at the latest. Never rejects: failures are logged. */
  stop(timeoutMs: number): Promise<void>;
}

/**
 * Exports traces and metrics over OTLP if the standard OTEL_* variables say so. Otherwise, loads no SDK. If the application has registered
 * its own SDK, that SDK gets the traces and stays running.
 */
export async function startOpenTelemetry(options: OpenTelemetryOptions = {}): Promise<OpenTelemetry> {
  const { variables = process.env, clock = systemClock, log = noopLog } = options;
  const warn = oncePerMinute(log, clock);
  const hasSdk = registeredTracer() !== undefined;
  const { traces, metrics } = readSettings({ ...options, variables }, hasSdk, warn);
  const isExporting = traces !== undefined || metrics !== undefined;
  const hasOurLog = isExporting && !hasSdk && registerLog(variables, warn);
  const stops = isExporting ? await startExports({ traces, metrics }, { ...options, clock }, warn) : [];
  return {
    tracer: options.tracer ?? tracerOf(options, clock),
    stop: async (timeoutMs) => {
      await Promise.all(stops.map((stop) => stop(timeoutMs)));
      if (hasOurLog) diag.disable();
    },
  };
}

/** Returns where we export each signal ourselves, and warns about the variables that we ignore. */
function readSettings(
  { variables, tracer, meter }: OpenTelemetryOptions & { variables: EnvironmentVariables },
  hasSdk: boolean,
  warn: Warn,
): Readonly<Record<Signal, OtlpSettings | undefined>> {
  const invalid = (setting: InvalidSetting): void =>
    warn(setting.problem, "Ignoring OpenTelemetry setting", { ...setting });
  const hasOwnTracing = hasSdk || Boolean(tracer);
  const traces = hasOwnTracing ? undefined : otlpSettings("traces", variables, invalid);
  const metrics = meter && otlpSettings("metrics", variables, invalid);
  // The application's own SDK may well read the file.
  const configFile = hasOwnTracing && !metrics ? undefined : findIgnoredConfigFile(variables);
  if (configFile) invalid(configFile);
  return { traces, metrics };
}

function tracerOf({ version, keepNoop = true }: OpenTelemetryOptions, clock: Clock): Tracer {
  const tracer = registeredTracer(version);
  return tracer ? new OtelTracer(tracer, clock, keepNoop) : noopTracer;
}

/** The API accepts registrations from only one of its versions. */
const SECOND_COPY: LogFields = {
  problem: "another version of @opentelemetry/api is in use in this process, and it has no tracer provider",
  remedy:
    "start your OpenTelemetry SDK with traces before the controllers, or install the version that `npm ls @opentelemetry/api` shows for stalewatch",
};

/** Returns a function per signal that exports what remains, within a time limit. A signal that cannot start is only logged. */
async function startExports(
  { traces, metrics }: Readonly<Record<Signal, OtlpSettings | undefined>>,
  { meter, clock, serviceName = "stalewatch" }: OpenTelemetryOptions & { clock: Clock },
  warn: Warn,
): Promise<OpenTelemetry["stop"][]> {
  const stops: OpenTelemetry["stop"][] = [];
  let resource: Resource | undefined;
  const start = async (signal: Signal, settings: OtlpSettings): Promise<void> => {
    const failed = failureLog(signal, settings, warn);
    try {
      const sdk = await import("./otel-sdk.ts");
      const { processResource } = await import("./otel-resource.ts");
      resource ??= processResource(serviceName);
      const options = { ...settings, resource, failed };
      const running = await (signal === "metrics" && meter
        ? sdk.exportMetrics(options, meter, clock)
        : sdk.exportTraces(options));
      stops.push(async (timeoutMs) => {
        const ended = await endsWithin(running.shutdown().catch(failed), timeoutMs, clock);
        if (!ended) failed(new Error("timed out at shutdown"));
      });
      if (signal === "traces" && !registeredTracer()) warn(signal, "Reconciles are not traced", SECOND_COPY);
    } catch (error) {
      warn(signal, "Cannot start OTLP export", {
        signal,
        protocol: settings.protocol,
        problem: messageOf(error),
        remedy: BUNDLE_REMEDY,
      });
    }
  };
  if (traces) await start("traces", traces);
  if (metrics) await start("metrics", metrics);
  return stops;
}

/** An exporter without a collector fails every few seconds. */
const REPEAT_AFTER_MS = 60_000;

type Warn = (key: string, message: string, fields: LogFields) => void;

/** Logs one warning per key and minute. */
function oncePerMinute(log: Log, clock: Clock): Warn {
  const logged = new BoundedMap<string, number>(100);
  return (key, message, fields) => {
    const now = clock.monotonic();
    if (now - (logged.get(key) ?? Number.NEGATIVE_INFINITY) < REPEAT_AFTER_MS) return;
    logged.set(key, now);
    log.warn(message, fields);
  };
}

const BUNDLE_REMEDY = "set another OTEL_EXPORTER_OTLP_PROTOCOL, or keep stalewatch out of your bundle";
/**
 * The gRPC exporters only load their client at the first export. An ES module bundle then can't find it, and a CommonJS
 * bundle has no `import.meta.url` to search from, which Node reports as an invalid argument.
 */
const LOAD_ERRORS: ReadonlySet<unknown> = new Set(["MODULE_NOT_FOUND", "ERR_INVALID_ARG_VALUE"]);

/** Logs failed exports. Signals with the same endpoint share a line. */
function failureLog(
  signal: Signal,
  { endpoint, protocol, variable }: OtlpSettings,
  warn: Warn,
): (error: unknown) => void {
  const usual = `check that a collector accepts ${signal} over ${protocol} there, or change ${variable}`;
  return (error) => {
    const isUnloadable =
      protocol === "grpc" && error instanceof Error && "code" in error && LOAD_ERRORS.has(error.code);
    const remedy = isUnloadable ? BUNDLE_REMEDY : usual;
    warn(endpoint, "OTLP export failed", { endpoint, problem: problemOf(error), remedy });
  };
}

/** An AggregateError has one error per address of the host. The code of an HTTP exporter's error is the status. */
function problemOf(error: unknown): string {
  const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const isStatus = first instanceof Error && "code" in first && Number(first.code) >= 400;
  return isStatus ? `HTTP ${String(first.code)} ${oneLine(first.message)}` : messageOf(first);
}

/** Returns whether the SDK now uses our log. With OTEL_LOG_LEVEL, it has its own. */
function registerLog(variables: EnvironmentVariables, warn: Warn): boolean {
  return !variables["OTEL_LOG_LEVEL"] && diag.setLogger(sdkLogger(warn), DiagLogLevel.WARN);
}

/** Logs the warnings and errors of the SDK, such as invalid settings. Numbers in them may change all the time. */
function sdkLogger(warn: Warn): DiagLogger {
  const log = (message: string): void => {
    const problem = withoutCredentials(oneLine(withoutStack(message))).slice(0, 500);
    warn(problem.replaceAll(/\d+/g, "0"), "OpenTelemetry problem", { problem });
  };
  return { error: log, warn: log, info: ignore, debug: ignore, verbose: ignore };
}

/** The SDK writes an exception as JSON, with its stack. */
function withoutStack(text: string): string {
  const json = parseJson(text);
  return isRecord(json) && typeof json["message"] === "string" ? json["message"] : text;
}

function ignore(): void {}
