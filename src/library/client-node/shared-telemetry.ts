import { type Env, type Tracer, version } from "../base/index.ts";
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
 * Starts the OTLP export if the OTEL_* variables ask for it, and shares it between controllers.
 *
 * A process can only register one tracing SDK, and controllers with the same registry have the same meter. So if two
 * controllers run in one process, the first one starts each export, and the last one to stop ends it.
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
  const shared = running.getOrInsertComputed(key, () => ({ started: startOpenTelemetry(options), users: 0 }));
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
