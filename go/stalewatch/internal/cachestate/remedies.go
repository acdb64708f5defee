// SPDX-License-Identifier: Apache-2.0

// Code generated from src/library/cache/stale-reasons.ts by npm run generate. DO NOT EDIT.

package cachestate

// RemedyOf returns the remedy in the log line "Cache is stale".
func RemedyOf(reason string) string {
	switch reason {
	case "forbidden":
		return "Grant list and watch to its ServiceAccount. A restart won't help."
	case "unauthorized":
		return "Check that its ServiceAccount exists, then replace the pod. Outside a cluster, renew the kubeconfig, or fix its credential plugin."
	case "not_served":
		return "Install the CRD, or serve this version again. The version that the controller uses needs `served: true`. A restart won't help."
	case "undecodable":
		return "Find the error in its log, and fix that object. In Go, a single object that doesn't match its Go type makes every list fail. A proxy that changes responses has the same effect."
	case "conversion":
		return "Fix the type's conversion webhook. The CRD names it in `spec.conversion`. Check its pods, its Service and its certificate."
	case "throttled":
		return "Raise the limit of its priority level, or of the proxy. A FlowSchema assigns its ServiceAccount to a priority level."
	case "server_error":
		return "Find the error in its log, and check the API server. Also check etcd, and the APIService if the type is aggregated."
	case "unreachable":
		return "Check the API server, DNS and NetworkPolicies. If the error is about a certificate, check whether the cluster's CA has changed."
	case "silent":
		return "Restart it, unless the API server's own cache is stuck. If other watches of the type are silent too, restart the API server instead. If the problem returns, look for a proxy that holds back responses."
	case "rewound":
		return "Restart the process. The TypeScript library and the Go package recover without a restart."
	case "stopped":
		return "Save its log, and restart the process. First take a goroutine dump, and look for a blocked Transform or index function."
	case "late":
		return "Check its CPU, its network and the API server. If the process is at its CPU limit, raise the limit or cache fewer objects. If all of its caches lag, look for a proxy that buffers responses."
	case "listing":
		return "Check the number of objects, its CPU and the API server. A namespace or a selector makes the cache smaller."
	case "backlog":
		return "Check its CPU, and look for a slow Transform or index function. The API server is delivering on time. A CPU profile shows where the informer is busy."
	case "blocked_handler":
		return "Find it in a goroutine dump. The cache is fresh, but that handler's controller gets no events. Predicates and map functions run in the handler too."
	}
	return ""
}
