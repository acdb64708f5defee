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
// Pass the context of the reconcile to each write: it tells the package which object must wait.
//
// A program that uses client-go without a manager imports the clientgo package instead.
//
// This package only adapts controller-runtime. The work happens in the internal packages, and coverage is the one that
// puts them together, so start reading there.
//
// [Version] names the release of Stalewatch that the module comes from.
package stalewatch
