// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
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
	g.needsElection.Store(*cmp.Or(options.NeedLeaderElection, mgr.GetControllerOptions().NeedLeaderElection, &yes))
	newQueue := options.NewQueue
	if newQueue == nil {
		newQueue = defaultQueue(mgr, options)
	}
	options.NewQueue = func(
		name string, limiter workqueue.TypedRateLimiter[request],
	) workqueue.TypedRateLimitingInterface[request] {
		if limiter != nil {
			limiter = notingLimiter[request]{TypedRateLimiter: limiter, causes: &g.causes}
		}
		return g.wrapQueue(clusterOf(mgr), mgr.GetLogger(), newQueue(name, limiter))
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

// wrapQueue returns a priority queue only for a priority queue, because event handlers ask a queue for its kind.
func (g *Gate[request]) wrapQueue(
	home *cluster, logger logr.Logger, queue workqueue.TypedRateLimitingInterface[request],
) workqueue.TypedRateLimitingInterface[request] {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue != nil {
		logger.Error(g.errShared(), "A second controller uses a gate, and polls while an object waits")
		return queue
	}
	g.queue = queue
	// A program's own worker may finish a key without handling it.
	g.expectsCall.Store(home == nil || home.relays == nil)
	g.attach(home)
	gated := gatedQueue[request]{TypedRateLimitingInterface: queue, gate: g, logger: logger}
	prioritized, hasPriorities := queue.(priorityqueue.PriorityQueue[request])
	g.causes.start(home, hasPriorities)
	gated.endFirstList = sync.OnceFunc(func() { g.causes.replays.endFirstList(g.causes.firstList, currentMoment()) })
	if hasPriorities {
		return &gatedPriorityQueue[request]{gatedQueue: gated, prioritized: prioritized}
	}
	return &gated
}

// gatedQueue hands out only the requests that need not wait.
type gatedQueue[request comparable] struct {
	workqueue.TypedRateLimitingInterface[request]
	gate         *Gate[request]
	logger       logr.Logger
	endFirstList func()
}

func (q *gatedQueue[request]) Add(req request) {
	q.gate.causes.add(req, 0, currentMoment())
	q.TypedRateLimitingInterface.Add(req)
}

func (q *gatedQueue[request]) Get() (request, bool) {
	req, _, isShutDown := q.next(func() (request, int, bool) {
		req, isShutDown := q.TypedRateLimitingInterface.Get()
		return req, 0, isShutDown
	})
	return req, isShutDown
}

// next calls get until a request may run. For the others it calls Done, but not Forget, so their backoff stays.
func (q *gatedQueue[request]) next(get func() (request, int, bool)) (request, int, bool) {
	q.endFirstList()
	q.gate.awaitEarlierLeaders()
	for {
		req, priority, isShutDown := get()
		if isShutDown {
			return req, priority, true
		}
		if highest, isHeld := q.gate.hold(context.Background(), req, priority); !isHeld {
			q.gate.causes.take(req)
			return req, highest, false
		}
		q.Done(req)
	}
}

// Done notices a controller that has finished a request without the gate.
func (q *gatedQueue[request]) Done(req request) {
	if q.gate.expectsCall.CompareAndSwap(true, false) {
		q.logger.Error(nil, "The gate was not called, and protects nothing: pass it to Complete",
			"controller", q.gate.name)
	}
	q.gate.causes.done(req)
	q.TypedRateLimitingInterface.Done(req)
}

func (q *gatedQueue[request]) ShutDown() {
	q.TypedRateLimitingInterface.ShutDown()
	q.gate.stop()
	q.gate.causes.stop()
}

type gatedPriorityQueue[request comparable] struct {
	gatedQueue[request]
	prioritized priorityqueue.PriorityQueue[request]
}

var _ priorityqueue.PriorityQueue[string] = (*gatedPriorityQueue[string])(nil)

func (q *gatedPriorityQueue[request]) AddWithOpts(options priorityqueue.AddOpts, requests ...request) {
	if options.After <= 0 && !options.RateLimited {
		for _, req := range requests {
			q.gate.causes.add(req, priorityOf(options), currentMoment())
		}
	}
	q.prioritized.AddWithOpts(options, requests...)
}

func (q *gatedPriorityQueue[request]) GetWithPriority() (request, int, bool) {
	return q.next(q.prioritized.GetWithPriority)
}
