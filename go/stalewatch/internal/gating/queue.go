// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"sync"

	"github.com/go-logr/logr"
	"k8s.io/client-go/util/workqueue"
)

// wrapQueue returns a gatedQueue, unless the gate already has a controller. home may be nil.
func (g *gate[request]) wrapQueue(
	home *cluster, logger logr.Logger, queue workqueue.TypedRateLimitingInterface[request], hasPriorities bool,
) workqueue.TypedRateLimitingInterface[request] {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue != nil {
		logger.Error(g.errShared(), "A second controller uses a gate, and polls while an object waits")
		return queue
	}
	g.queue = queue
	// A program's own worker may finish a key without handling it.
	g.expectsCall.Store(home == nil || home.hasManager)
	g.attach(home)
	var events *eventLog
	if home != nil {
		events = &home.events
	}
	g.causes.start(events, hasPriorities)
	return &gatedQueue[request]{
		TypedRateLimitingInterface: queue, gate: g, logger: logger, endFirstList: sync.OnceFunc(g.causes.endFirstList),
	}
}

// gatedQueue hands out only the requests that need not wait.
type gatedQueue[request comparable] struct {
	workqueue.TypedRateLimitingInterface[request]
	gate         *gate[request]
	logger       logr.Logger
	endFirstList func()
}

func (q *gatedQueue[request]) Add(req request) {
	q.noteAdd(req, false)
	q.TypedRateLimitingInterface.Add(req)
}

// noteAdd is for an add without a delay.
func (q *gatedQueue[request]) noteAdd(req request, isLowPriority bool) {
	q.gate.causes.add(req, isLowPriority, currentMoment())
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
