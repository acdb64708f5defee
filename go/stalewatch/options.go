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
	g.core.needsElection.Store(*cmp.Or(options.NeedLeaderElection, mgr.GetControllerOptions().NeedLeaderElection, &yes))
	newQueue := options.NewQueue
	if newQueue == nil {
		newQueue = defaultQueue(mgr, options)
	}
	options.NewQueue = func(
		name string, limiter workqueue.TypedRateLimiter[request],
	) workqueue.TypedRateLimitingInterface[request] {
		if limiter != nil {
			limiter = notingLimiter[request]{TypedRateLimiter: limiter, causes: &g.core.causes}
		}
		queue := newQueue(name, limiter)
		prioritized, hasPriorities := queue.(priorityqueue.PriorityQueue[request])
		wrapped := g.core.wrapQueue(clusterOf(mgr), mgr.GetLogger(), queue, hasPriorities)
		// Event handlers ask a queue for its kind, so only a priority queue may look like one.
		if gated, isGated := wrapped.(*gatedQueue[request]); isGated && hasPriorities {
			return &gatedPriorityQueue[request]{gatedQueue: gated, prioritized: prioritized}
		}
		return wrapped
	}
	return options
}

// notingLimiter notes when each retry is due.
type notingLimiter[request comparable] struct {
	workqueue.TypedRateLimiter[request]
	causes *causes[request]
}

func (l notingLimiter[request]) When(req request) time.Duration {
	delay := l.TypedRateLimiter.When(req)
	l.causes.addRetry(req, currentMoment()+delay)
	return delay
}

type gatedPriorityQueue[request comparable] struct {
	*gatedQueue[request]
	prioritized priorityqueue.PriorityQueue[request]
}

var _ priorityqueue.PriorityQueue[string] = (*gatedPriorityQueue[string])(nil)

func (q *gatedPriorityQueue[request]) AddWithOpts(options priorityqueue.AddOpts, requests ...request) {
	if options.After <= 0 && !options.RateLimited {
		for _, req := range requests {
			q.noteAdd(req, priorityOf(options) == handler.LowPriority)
		}
	}
	q.prioritized.AddWithOpts(options, requests...)
}

func (q *gatedPriorityQueue[request]) GetWithPriority() (request, int, bool) {
	return q.next(q.prioritized.GetWithPriority)
}
