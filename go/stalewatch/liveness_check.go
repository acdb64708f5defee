// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"net/http"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/healing"
)

// LivenessCheck returns a check for the manager's AddHealthzCheck that fails only if a restart is the remedy: an event
// handler or a store is blocked, a cache stays frozen although a new watch delivers what it lacks, or a reconcile of a
// gated controller has run for longer than reconcileLimit. A limit of 0 allows reconciles of any length.
//
//	err = mgr.AddHealthzCheck("stalewatch", stalewatch.LivenessCheck(mgr, 30*time.Minute))
//
// An API server outage can cause the same symptoms in every operator at once. So the check fails only after the symptom
// has lasted for another 90 seconds, during which the API server has answered and all other caches have worked.
//
// Pass the manager that [NewManager] has returned. With any other, the check logs an error and always succeeds.
func LivenessCheck(mgr manager.Manager, reconcileLimit time.Duration) healthz.Checker {
	home := clusterOf(mgr)
	if home == nil {
		mgr.GetLogger().Error(nil, "The liveness check sees nothing: pass the manager that stalewatch.NewManager returned")
		return healthz.Ping
	}
	check := &healing.Liveness{Group: home.Group, Elected: mgr.Elected()}
	check.FindHungController = func() string { return home.FindHungController(reconcileLimit) }
	return func(*http.Request) error { return check.Evaluate(time.Now()) }
}
