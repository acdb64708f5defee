import type { MetricDefinition } from "../base/index.ts";

const latencyBuckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60];
const sizeBuckets = [64, 256, 512, 1024, 4096, 16384, 65536, 262144, 1048576, 4194304, 16777216];
const methods = ["GET", "POST", "PUT", "PATCH", "DELETE"] as const;

function histogram(name: string, help: string, buckets: readonly number[]): MetricDefinition<"verb" | "host"> {
  return { name, type: "histogram", help, labels: { verb: methods, host: "open" }, buckets, stability: "ALPHA" };
}

export const requestsTotal: MetricDefinition<"code" | "method" | "host"> = {
  name: "rest_client_requests_total",
  type: "counter",
  help: "Total HTTP requests to the API server by status code, method and host. Each attempt counts. The code is <error> if there was no response.",
  labels: { code: "open", method: methods, host: "open" },
  stability: "ALPHA",
};

export const requestDurationSeconds: MetricDefinition<"verb" | "host"> = histogram(
  "rest_client_request_duration_seconds",
  "API request latency, including client-side waits and retries but not watches.",
  latencyBuckets,
);

export const rateLimiterDurationSeconds: MetricDefinition<"verb" | "host"> = histogram(
  "rest_client_rate_limiter_duration_seconds",
  "Time that requests waited for the client-side rate limiter.",
  latencyBuckets,
);

export const requestSizeBytes: MetricDefinition<"verb" | "host"> = histogram(
  "rest_client_request_size_bytes",
  "Size of request bodies.",
  sizeBuckets,
);

export const responseSizeBytes: MetricDefinition<"verb" | "host"> = histogram(
  "rest_client_response_size_bytes",
  "Size of response bodies after decompression, excluding watches.",
  sizeBuckets,
);

export const requestRetriesTotal: MetricDefinition<"code" | "verb" | "host"> = {
  name: "rest_client_request_retries_total",
  type: "counter",
  help: "Total retries that the API server requested, by status code.",
  labels: { code: "open", verb: methods, host: "open" },
  stability: "ALPHA",
};

export const invalidObjectsTotal: MetricDefinition<"group" | "version" | "resource" | "reason"> = {
  name: "stalewatch_invalid_objects_total",
  type: "counter",
  help: "Total objects and bookmarks that could not be cached, by reason.",
  labels: {
    group: "open",
    version: "open",
    resource: "open",
    reason: ["decode_error", "transform_error", "invalid_resource_version"],
  },
  stability: "ALPHA",
};

export const kubeMetrics: readonly MetricDefinition[] = [
  requestsTotal,
  requestDurationSeconds,
  rateLimiterDurationSeconds,
  requestSizeBytes,
  responseSizeBytes,
  requestRetriesTotal,
  invalidObjectsTotal,
];
