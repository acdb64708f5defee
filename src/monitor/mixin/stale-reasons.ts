import type { StaleReason } from "../../runtime/cache/index.ts";

/** What each reason of a stale cache means, and the first step. Alerts and the table "Problems" show both. */
export const ADVICE: Readonly<Record<StaleReason, readonly [cause: string, step: string]>> = {
  forbidden: ["It lacks a permission.", "Grant list and watch to its ServiceAccount."],
  unauthorized: ["Its token is rejected.", "Check that its ServiceAccount exists, then replace the pod."],
  not_served: ["The type is not served.", "Install the CRD, or serve this version again."],
  undecodable: ["It cannot decode an object.", "Find the error in its log, and correct that object."],
  conversion: ["Objects cannot be converted.", "Repair the conversion webhook of the type."],
  throttled: ["Its requests get status 429.", "Raise the limit of its priority level, or of the proxy."],
  server_error: ["Its requests fail.", "Find the error in its log, and check the API server."],
  unreachable: ["Its requests get no response.", "Check the API server, DNS and NetworkPolicies."],
  silent: ["Its watches deliver nothing.", "Restart it, unless the API server's own cache is stuck."],
  rewound: ["The cache predates a restore of etcd.", "Restart the process."],
  stopped: ["Its informer has stopped.", "Save its log, and restart the process."],
  late: ["Changes reach the cache late.", "Check its CPU, its network and the API server."],
  listing: ["The first list does not end.", "Check the number of objects, its CPU and the API server."],
};
