// Why a cache is not `ok`, and what to do. The logs of both libraries, the alerts and the runbooks all come from this table, so run
// `npm run generate` after a change.

export interface Advice {
  /** Completes "The cache is stale, because". */
  readonly cause: string;
  /** The first step. Alerts have room for nothing else. */
  readonly step: string;
  /** The log and the runbook add this. */
  readonly details: string;
  /** The reason belongs to the state `lagging`. */
  readonly isLagging?: true;
}

export const STALE_REASONS = [
  "forbidden",
  "unauthorized",
  "not_served",
  "undecodable",
  "conversion",
  "throttled",
  "server_error",
  "unreachable",
  "silent",
  "rewound",
  "stopped",
  "late",
  "listing",
  // Only in Go.
  "backlog",
  "blocked_handler",
] as const;

export type StaleReason = (typeof STALE_REASONS)[number];

export const ADVICE: Readonly<Record<StaleReason, Advice>> = {
  forbidden: {
    cause: "it lacks a permission",
    step: "Grant list and watch to its ServiceAccount.",
    details: "A restart won't help.",
  },
  unauthorized: {
    cause: "it has no valid token",
    step: "Check that its ServiceAccount exists, then replace the pod.",
    details: "Outside a cluster, renew the kubeconfig, or fix its credential plugin.",
  },
  not_served: {
    cause: "the type is not served",
    step: "Install the CRD, or serve this version again.",
    details: "The version that the controller uses needs `served: true`. A restart won't help.",
  },
  undecodable: {
    cause: "it cannot decode an object",
    step: "Find the error in its log, and fix that object.",
    details:
      "In Go, a single object that doesn't match its Go type makes every list fail. A proxy that changes responses has the same effect.",
  },
  conversion: {
    cause: "objects cannot be converted",
    step: "Fix the type's conversion webhook.",
    details: "The CRD names it in `spec.conversion`. Check its pods, its Service and its certificate.",
  },
  throttled: {
    cause: "its requests get status 429",
    step: "Raise the limit of its priority level, or of the proxy.",
    details: "A FlowSchema assigns its ServiceAccount to a priority level.",
  },
  server_error: {
    cause: "its requests fail",
    step: "Find the error in its log, and check the API server.",
    details: "Also check etcd, and the APIService if the type is aggregated.",
  },
  unreachable: {
    cause: "its requests get no response",
    step: "Check the API server, DNS and NetworkPolicies.",
    details: "If the error is about a certificate, check whether the cluster's CA has changed.",
  },
  silent: {
    cause: "its watches deliver nothing",
    step: "Restart it, unless the API server's own cache is stuck.",
    details:
      "If other watches of the type are silent too, restart the API server instead. If the problem returns, look for a proxy that holds back responses.",
  },
  rewound: {
    cause: "the cache predates an etcd restore",
    step: "Restart the process.",
    details: "The TypeScript library and the Go package recover without a restart.",
  },
  stopped: {
    cause: "its informer has stopped",
    step: "Save its log, and restart the process.",
    details: "First take a goroutine dump, and look for a blocked Transform or index function.",
  },
  late: {
    cause: "changes reach it late",
    step: "Check its CPU, its network and the API server.",
    details:
      "If the process is at its CPU limit, raise the limit or cache fewer objects. If all of its caches lag, look for a proxy that buffers responses.",
    isLagging: true,
  },
  listing: {
    cause: "its first list does not finish",
    step: "Check the number of objects, its CPU and the API server.",
    details: "A namespace or a selector makes the cache smaller.",
  },
  backlog: {
    cause: "its store is behind its watch",
    step: "Check its CPU, and look for a slow Transform or index function.",
    details: "The API server is delivering on time. A CPU profile shows where the informer is busy.",
    isLagging: true,
  },
  blocked_handler: {
    cause: "an event handler is blocked",
    step: "Find it in a goroutine dump.",
    details:
      "The cache is fresh, but that handler's controller gets no events. Predicates and map functions run in the handler too.",
    isLagging: true,
  },
};

/** Returns the remedy in the log line "Cache is stale". */
export function remedyOf(reason: StaleReason): string {
  return `${ADVICE[reason].step} ${ADVICE[reason].details}`;
}
