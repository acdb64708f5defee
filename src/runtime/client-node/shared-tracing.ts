import { type Env, type Tracer, version } from "../base/index.ts";
import { type OpenTelemetry, startOpenTelemetry } from "../telemetry/index.ts";

const FLUSH_TIMEOUT_MS = 5_000;

export interface SharedTracing {
  readonly tracer: Tracer;
  /** The last release exports what remains, and stops the SDK. */
  release(): Promise<void>;
}

let shared: { readonly started: Promise<OpenTelemetry>; users: number } | undefined;

/** A process can register only one SDK, so it runs from the start of the first controller to the end of the last one. */
export async function shareTracing(serviceName: string, { clock, log }: Env): Promise<SharedTracing> {
  const own = (shared ??= { started: startOpenTelemetry({ serviceName, version, clock, log }), users: 0 });
  own.users += 1;
  const otel = await own.started;
  const release = async (): Promise<void> => {
    own.users -= 1;
    if (own.users > 0) return;
    shared = undefined;
    await otel.stop(FLUSH_TIMEOUT_MS);
  };
  return { tracer: otel.tracer, release };
}
