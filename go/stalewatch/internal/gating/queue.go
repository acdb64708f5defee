// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"context"
	"sync"

	"github.com/go-logr/logr"
	"k8s.io/client-go/util/workqueue"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// WrapQueue returns a GatedQueue, unless the gate already has a controller. home may be nil.
func (g *Gate[request]) WrapQueue(
	home *coverage.Cluster, logger logr.Logger, queue workqueue.TypedRateLimitingInterface[request], hasPriorities bool,
) workqueue.TypedRateLimitingInterface[request] {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue != nil {
		logger.Error(g.errShared(), "A second controller uses a gate, and polls while an object waits")
		return queue
	}
	g.queue = queue
	// A program's own worker may finish a key without handling it.
	g.expectsCall.Store(home == nil || home.HasManager)
	g.attach(home)
	var events *triggers.Log
	if home != nil {
		events = &home.Events
	}
	g.Causes.Start(events, hasPriorities)
	return &GatedQueue[request]{
		TypedRateLimitingInterface: queue, gate: g, logger: logger, endFirstList: sync.OnceFunc(g.Causes.EndFirstList),
	}
}

// GatedQueue hands out only the requests that need not wait.
type GatedQueue[request comparable] struct {
	workqueue.TypedRateLimitingInterface[request]
	gate         *Gate[request]
	logger       logr.Logger
	endFirstList func()
}

func (q *GatedQueue[request]) Add(req request) {
	q.NoteAdd(req, false)
	q.TypedRateLimitingInterface.Add(req)
}

// NoteAdd is for an add without a delay.
func (q *GatedQueue[request]) NoteAdd(req request, isLowPriority bool) {
	q.gate.Causes.Add(req, isLowPriority, clock.Now())
}

func (q *GatedQueue[request]) Get() (request, bool) {
	req, _, isShutDown := q.Next(func() (request, int, bool) {
		req, isShutDown := q.TypedRateLimitingInterface.Get()
		return req, 0, isShutDown
	})
	return req, isShutDown
}

// Next calls get until a request may run. For the others it calls Done, but not Forget, so their backoff stays.
func (q *GatedQueue[request]) Next(get func() (request, int, bool)) (request, int, bool) {
	q.endFirstList()
	q.gate.awaitEarlierLeaders()
	for {
		req, priority, isShutDown := get()
		if isShutDown {
			return req, priority, true
		}
		if highest, isHeld := q.gate.hold(context.Background(), req, priority); !isHeld {
			q.gate.Causes.Take(req)
			return req, highest, false
		}
		q.Done(req)
	}
}

// Done notices a controller that has finished a request without the gate.
func (q *GatedQueue[request]) Done(req request) {
	if q.gate.expectsCall.CompareAndSwap(true, false) {
		q.logger.Error(nil, "The gate was not called, and protects nothing: pass it to Complete",
			"controller", q.gate.Name)
	}
	q.gate.Causes.Done(req)
	q.TypedRateLimitingInterface.Done(req)
}

func (q *GatedQueue[request]) ShutDown() {
	q.TypedRateLimitingInterface.ShutDown()
	q.gate.stop()
	q.gate.Causes.Stop()
}
