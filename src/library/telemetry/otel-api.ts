// The OpenTelemetry API through which spans reach whichever SDK is registered.
//
// Copies of the API share one registration, but a copy ignores the registration of an older one. Our SDK requires the newest API, which
// would ignore the SDK of an application that has an older one. Version 1.0 ignores none. A peer dependency cannot do this: no release of
// the SDK accepts both 1.9 and 1.10, so npm would report a conflict for one of them.
import type { Tracer } from "@opentelemetry/api";
import { ProxyTracer, trace } from "opentelemetry-api-oldest";

export { context, ROOT_CONTEXT, trace } from "opentelemetry-api-oldest";

/** Returns undefined if no SDK is registered: only then, the API returns a proxy. */
export function registeredTracer(version?: string): Tracer | undefined {
  const tracer = trace.getTracer("stalewatch", version);
  return tracer instanceof ProxyTracer ? undefined : (tracer as unknown as Tracer);
}
