// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"slices"
	"time"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Suppose that the Job cache stalls just after a reconcile has created a Job, and a user then deletes its owner. That
// user is waiting for the finalizer, and the reconcile would see the Job anyway, thanks to the overlay. So an object
// that is being deleted only waits briefly, and not at all for a cache that is known to be late.

// releaseIfDeleted stops waiting for the request's writes if they have held up a deletion for long enough. It returns
// the time after which that may be so, or 0.
func (g *Gate[request]) releaseIfDeleted(req request, writes []*missingWrite) (retryAfter time.Duration) {
	named, isNamed := any(req).(reconcile.Request)
	home := g.cluster.Load()
	if !isNamed || home == nil || len(writes) == 0 {
		return 0
	}
	for _, missing := range writes {
		if !missing.isOverlaid {
			return 0
		}
		if !missing.informer.readDelay.isLate() {
			retryAfter = max(retryAfter, home.limits.deletion-time.Since(missing.since))
		}
	}
	if retryAfter == 0 && home.isTerminating(toolscache.NamespacedNameAsObjectName(named.NamespacedName).String()) {
		for _, missing := range writes {
			missing.notify(nil)
			g.release(req, missing.scope.GroupResource(), missing)
		}
	}
	return retryAfter
}

// recheckDeletion is for a held request, which no event may bring back. The caller holds the mutex.
func (g *Gate[request]) recheckDeletion(req request, state *object, after time.Duration) {
	if state.recheck != nil {
		state.recheck.Stop()
	}
	state.recheck = time.AfterFunc(after, func() {
		g.mu.Lock()
		writes := slices.Clone(state.missing)
		g.mu.Unlock()
		g.releaseIfDeleted(req, writes)
	})
}

// isTerminating looks at every type, because a request doesn't name one. Mistaking a child of the same name for the
// object only costs a reconcile that could have been skipped.
func (c *cluster) isTerminating(key string) bool {
	return slices.ContainsFunc(allInformers.list(), func(each *informer) bool {
		if each.cluster.ofManager() != c {
			return false
		}
		shown := each.shownAt(key)
		return shown != nil && isTerminating(shown)
	})
}
