import { type Env, getOrCreate, type Tracer, version } from "../base/index.ts";
import {
  type ApplicationMeter,
  type OpenTelemetry,
  type OpenTelemetryOptions,
  startOpenTelemetry,
} from "../telemetry/index.ts";

const FLUSH_TIMEOUT_MS = 5_000;

export interface SharedTelemetry {
  readonly tracer: Tracer;
  /** The last release exports what remains, and stops the SDK. */
  release(): Promise<void>;
}

const running: Map<"traces" | ApplicationMeter, { readonly started: Promise<OpenTelemetry>; users: number }> =
  new Map();

/**
 * Exports over OTLP if the OTEL_* variables say so. A process can register only one SDK for traces, and controllers with one registry have
 * one meter, so each export runs from the start of its first controller to the end of its last one.
 */
export async function shareTelemetry(
  serviceName: string,
  { clock, log, meter, tracer: own }: Pick<Env, "clock" | "log"> & { meter: ApplicationMeter; tracer?: Tracer },
): Promise<SharedTelemetry> {
  const options = { serviceName, version, clock, log };
  const traces = own ? { tracer: own, release: () => Promise.resolve() } : await share("traces", options);
  const metrics = await share(meter, { ...options, meter, tracer: traces.tracer });
  return {
    tracer: traces.tracer,
    release: async () => void (await Promise.all([traces.release(), metrics.release()])),
  };
}

async function share(key: "traces" | ApplicationMeter, options: OpenTelemetryOptions): Promise<SharedTelemetry> {
  const shared = getOrCreate(running, key, () => ({ started: startOpenTelemetry(options), users: 0 }));
  shared.users += 1;
  const otel = await shared.started;
  const release = async (): Promise<void> => {
    shared.users -= 1;
    if (shared.users > 0) return;
    running.delete(key);
    await otel.stop(FLUSH_TIMEOUT_MS);
  };
  return { tracer: otel.tracer, release };
}
