// SPDX-License-Identifier: Apache-2.0

// Package stalewatch keeps a controller of controller-runtime from acting on a cache that lacks its own writes. It also
// exports metrics about caches, waits and requeues, and an OpenTelemetry span for each reconcile.
//
// The manager's client writes to the API server, but reads from informers, which learn of the write a little later. A
// reconcile that starts in between misses what the previous one has done, and may for example create a second child.
// With this package, any cached read includes the writes that the process has completed. That reconcile also waits for
// the informers: briefly, or until they catch up if reads can't show a write. A cache that is proven stale lists again.
//
// Create the manager with [NewManager], and put a [Gate] around each Reconciler:
//
//	mgr, err := stalewatch.NewManager("my-operator", ctrl.GetConfigOrDie(), ctrl.Options{})
//
//	gate := stalewatch.NewGate("cronjob", r)
//	err = ctrl.NewControllerManagedBy(mgr).For(&v1.CronJob{}).WithOptions(gate.Options(mgr)).Complete(gate)
//
// Create a further cache with [NewCache], and another cluster with [NewCluster]. [LivenessCheck] lets the kubelet
// restart a controller that is stuck.
//
// A program that uses client-go without a manager wraps its rest.Config with [WrapConfig] instead, which makes all of
// its informers heal. [GateQueue] and [NewInformer] add the gate to its own work queue.
//
// Pass the context of the reconcile to each write: it tells the package which object must wait.
//
// To read the source, follow a write. transport.go sees its response, and write.go finds out what it has done.
// source.go and scope.go know which informers must receive it. Each has a table, own_writes.go, in which the write goes
// through the states of own_write.go. queue.go and hold.go keep the object from the workers, and staleness.go reports
// how far the cache is behind. covered_cache.go sees each read, and overlay.go corrects it with the responses. Where a
// response doesn't tell the result, lookup.go asks the API server, or read_wait.go makes the read wait.
//
// Then follow a watch. watch.go passes on its events, and renewal.go replaces it when it is quiet. health.go and
// progress.go keep the evidence, and audit.go adds to it by comparing the store with the API server. From that,
// state.go decides whether the cache is stale, and relist.go whether to list. poll.go finds what no event tells.
// relay.go feeds the same code from the HTTP requests of an informer that the package hasn't created.
//
// Depend on the module with a replace directive, or copy this folder into a program, together with the file LICENSE.
// [Version] names the release of Stalewatch that it comes from.
package stalewatch
