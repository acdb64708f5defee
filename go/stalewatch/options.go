// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/gating"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// Options returns the options for the gate's controller. Their queue keeps an object from the workers while it must
// wait, so that the wait changes neither its backoff nor its priority.
//
// If the controller has options of its own, pass them as own. All are kept, and the queue is the one that they and the
// manager select. As with the builder's WithOptions, only the last ones count.
//
//	WithOptions(gate.Options(mgr, controller.Options{MaxConcurrentReconciles: 4})).Complete(gate)
//
// If a later WithOptions replaces the result, the gate still delays reconciles, but logs an error and polls.
func (g *Gate[request]) Options(
	mgr manager.Manager, own ...controller.TypedOptions[request],
) controller.TypedOptions[request] {
	var options controller.TypedOptions[request]
	if len(own) > 0 {
		options = own[len(own)-1]
	}
	yes := true
	g.core.NeedsElection.Store(*cmp.Or(options.NeedLeaderElection, mgr.GetControllerOptions().NeedLeaderElection, &yes))
	newQueue := options.NewQueue
	if newQueue == nil {
		newQueue = defaultQueue(mgr, options)
	}
	options.NewQueue = func(
		name string, limiter workqueue.TypedRateLimiter[request],
	) workqueue.TypedRateLimitingInterface[request] {
		if limiter != nil {
			limiter = notingLimiter[request]{TypedRateLimiter: limiter, causes: &g.core.Causes}
		}
		queue := newQueue(name, limiter)
		prioritized, hasPriorities := queue.(priorityqueue.PriorityQueue[request])
		wrapped := g.core.WrapQueue(clusterOf(mgr), mgr.GetLogger(), queue, hasPriorities)
		// Event handlers ask a queue for its kind, so only a priority queue may look like one.
		if gated, isGated := wrapped.(*gating.GatedQueue[request]); isGated && hasPriorities {
			return &gatedPriorityQueue[request]{GatedQueue: gated, prioritized: prioritized}
		}
		return wrapped
	}
	return options
}

// notingLimiter notes when each retry is due.
type notingLimiter[request comparable] struct {
	workqueue.TypedRateLimiter[request]
	causes *triggers.Causes[request]
}

func (l notingLimiter[request]) When(req request) time.Duration {
	delay := l.TypedRateLimiter.When(req)
	l.causes.AddRetry(req, clock.Now()+delay)
	return delay
}

type gatedPriorityQueue[request comparable] struct {
	*gating.GatedQueue[request]
	prioritized priorityqueue.PriorityQueue[request]
}

var _ priorityqueue.PriorityQueue[string] = (*gatedPriorityQueue[string])(nil)

func (q *gatedPriorityQueue[request]) AddWithOpts(options priorityqueue.AddOpts, requests ...request) {
	if options.After <= 0 && !options.RateLimited {
		for _, req := range requests {
			q.NoteAdd(req, priorityOf(options) == handler.LowPriority)
		}
	}
	q.prioritized.AddWithOpts(options, requests...)
}

func (q *gatedPriorityQueue[request]) GetWithPriority() (request, int, bool) {
	return q.Next(q.prioritized.GetWithPriority)
}
