// HTTP listeners with TLS and access control, for metrics and health checks.
// Start with endpoints.ts.
export { reviewLimits, reviewTypes } from "./authorizer.ts";
export * from "./endpoints.ts";
/** @internal Left out of the declarations, because users do not have the types of Express. */
export { createApp, queryValues, sendError } from "./express.ts";
export { type CheckResult, healthApp, type HealthCheck, type HealthChecks, standardChecks } from "./health-app.ts";
export { isLoopback, Listener, type ListenerOptions, parseBindAddress } from "./listener.ts";
export type { AppEnv } from "./api.ts";
export { type KeyPair, ClientAuthority, selfSignedPair } from "./self-signed.ts";
export { metricsApp } from "./metrics-app.ts";
/** @internal For the same reason. */
export { Pages } from "./response-cache.ts";
