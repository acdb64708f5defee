// SPDX-License-Identifier: Apache-2.0

// Package healing follows an informer's lists and watches, and repairs its cache.
//
// source.go sees each request. watch.go passes on the events of a watch, and renewal.go replaces one that is quiet.
// health.go and progress.go keep the evidence, and audit.go adds to it by comparing the store with the API server. From
// that, relist.go decides whether to list, and cache_metrics.go exports the state. poll.go finds what no event tells.
package healing
