import type { StaleReason } from "../../cache/index.ts";

/** What each reason says about a cache, and the first step that helps. */
export const REASON_TEXTS: Readonly<Record<StaleReason, { readonly message: string; readonly remedy: string }>> = {
  forbidden: {
    message: "its requests are forbidden",
    remedy: "allow list and watch of this type in the role of this program; a restart does not help",
  },
  unauthorized: {
    message: "it has no credentials that the API server accepts",
    remedy: "check that the ServiceAccount exists, then give this program a new token or client certificate",
  },
  not_served: {
    message: "the API server does not serve its type",
    remedy: "install the CustomResourceDefinition, or serve this version again; a restart does not help",
  },
  undecodable: {
    message: "it cannot decode the responses to its requests",
    remedy: "correct the object that the error names, or the proxy that changes the responses",
  },
  conversion: {
    message: "the conversion webhook of its type fails",
    remedy: "repair the conversion webhook that the CustomResourceDefinition names; a restart does not help",
  },
  throttled: {
    message: "its requests are throttled",
    remedy: "raise the limit for this program in API Priority and Fairness, or in the gateway before the API server",
  },
  server_error: {
    message: "the API server answers its requests with errors",
    remedy: "look for this error in the log of the API server",
  },
  unreachable: {
    message: "its requests get no response",
    remedy: "check that the API server is running, and that this program can reach it",
  },
  silent: {
    message: "its watches have delivered nothing",
    remedy:
      "check the proxies before the API server, and whether other watches of this type are silent too; if so, restart the API server",
  },
  rewound: {
    message: "the resourceVersion of the API server has gone back, as after a restore of etcd",
    remedy: "restart this program, unless the cache recovers by itself",
  },
  stopped: {
    message: "its informer does not run",
    remedy: 'call start() of the informer, and again after each "error" event',
  },
  late: {
    message: "changes reach it late",
    remedy: "check the CPU of this program and the load of the API server",
  },
  listing: {
    message: "its first list has not finished",
    remedy: "check the load of the API server, or narrow the cache with a namespace or a selector",
  },
};
