// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// Cause is why a reconcile runs. Of several, the first in this order counts.
type Cause int

const (
	causeChange Cause = iota
	causeFirstList
	CauseRetry
	CauseRequeue
	causeResync
	CauseCount
)

var causeNames = [CauseCount]string{"change", "first_list", "retry", "requeue", "resync"}

// Trigger is the cause of one reconcile, and the time at which it made the request due.
type Trigger struct {
	cause Cause
	due   clock.Moment
	// interval is set for CauseRequeue.
	interval *IntervalSeries
	// Event is set for a causeChange that a watch event explains.
	Event blamedEvent
}

// adds is what a queue has received for one request since a worker last took it.
type adds struct {
	due [CauseCount]clock.Moment
	// last gets its cause only with the next add or the reconcile, because an informer may call the controller's handler
	// before that of this package.
	last      clock.Moment
	isLastLow bool
	blamed    blamedEvent
	sources   Sources
	// events is nil without a tracer provider.
	events *ConfirmedEvents
}

// Causes finds the trigger of each reconcile of one controller.
type Causes[request comparable] struct {
	// A queue may hold its own lock while it waits for this one.
	mu            sync.Mutex
	hasPriorities bool
	replays       *replays
	firstList     *replay
	// events is nil unless the gate knows its cluster.
	events *Log
	// nameOf returns false for a request that names no object.
	nameOf  func(request) (types.NamespacedName, bool)
	pending pendingEvents
	Origins Origins
	Loops   writeLoops[request]
	// watched has the types that have enqueued a request, in the order of their bits in sources.
	watched []schema.GroupResource
	// Both maps are nil without the queue of Gate.Options.
	queued map[request]adds
	taken  map[request]adds
}

// Start is for the creation of the queue. of may be nil.
func (c *Causes[request]) Start(of *Log, hasPriorities bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hasPriorities = hasPriorities
	c.replays = &replays{}
	if of != nil {
		c.replays = &of.Replays
		c.events = of
		of.pending.Store(&c.pending, true)
	}
	c.firstList = c.replays.startFirstList()
	c.queued = map[request]adds{}
	c.taken = map[request]adds{}
}

// Init must be called before any other method.
func (c *Causes[request]) Init(controller string, nameOf func(request) (types.NamespacedName, bool)) {
	c.nameOf = nameOf
	c.Origins.controller = controller
	c.Loops.gauge = telemetry.WriteLoopObjects.WithLabelValues(controller)
}

// EndFirstList is for the start of the workers.
func (c *Causes[request]) EndFirstList() {
	c.replays.endFirstList(c.firstList, clock.Now())
}

func (c *Causes[request]) Stop() {
	if c.events != nil {
		c.events.pending.Delete(&c.pending)
	}
}

// Add notes an add without a delay. isLow is for the priority that handlers give to an unchanged object.
func (c *Causes[request]) Add(req request, isLow bool, now clock.Moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	noted := c.settle(req, c.queued[req])
	noted.last = now
	noted.isLastLow = isLow
	named, isNamed := c.nameOf(req)
	if c.events != nil {
		delivered, isFound, isCertain := c.events.Deliveries.find(named)
		if isCertain && delivered.scope != nil && (delivered.isListed || !noted.isLastLow) {
			noted.sources |= c.sourceOf(delivered.scope.GroupResource())
		}
		if isFound && !delivered.isListed && !noted.isLastLow {
			noted.blamed = c.Origins.blame(noted.blamed, delivered, named)
			c.Loops.enqueued(req, delivered.object)
		}
	}
	if isNamed && c.events != nil && telemetry.HasTracerProvider() {
		if noted.events == nil {
			noted.events = &ConfirmedEvents{}
		}
		if !noted.isLastLow {
			c.pending.confirm(named, now, noted.events)
		}
	}
	c.queued[req] = noted
}

// Sources is a set of the types whose events have enqueued a request. Each enqueues it again when it resyncs.
type Sources uint64

// sourceOf returns the empty set from the 65th type on. The caller holds the mutex.
func (c *Causes[request]) sourceOf(resource schema.GroupResource) Sources {
	at := slices.Index(c.watched, resource)
	if at < 0 {
		at = len(c.watched)
		c.watched = append(c.watched, resource)
	}
	return 1 << at
}

func (c *Causes[request]) SourcesOf(req request) Sources {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.taken[req].sources
}

func (c *Causes[request]) AddRetry(req request, due clock.Moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.queued != nil {
		noted := c.queued[req]
		noted.due[CauseRetry] = due
		c.queued[req] = noted
	}
}

// Take hands the adds to a worker. Later ones belong to the next reconcile.
func (c *Causes[request]) Take(req request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if noted, ok := c.queued[req]; ok {
		c.taken[req] = noted
		delete(c.queued, req)
		if noted.events != nil {
			named, _ := c.nameOf(req)
			c.pending.dropAmbiguous(named)
		}
	}
}

func (c *Causes[request]) Done(req request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.taken, req)
}

// settle gives the last add its cause. The caller holds the mutex.
func (c *Causes[request]) settle(req request, noted adds) adds {
	if noted.last == 0 {
		return noted
	}
	named, isNamed := c.nameOf(req)
	found := causeChange
	switch {
	case isNamed && c.replays.isListed(c.firstList, named.Name, noted.last):
		found = causeFirstList
	case isNamed && noted.isLastLow:
		found = causeResync
	case isNamed && !c.hasPriorities && c.replays.isResynced(named.Name, noted.last):
		found = causeResync
	}
	// Timing alone is enough for metrics. A trace also needs the priority that handlers give to an unchanged object.
	if noted.events != nil && noted.isLastLow {
		if found == causeFirstList {
			noted.events.AddChange("add")
		} else if c.replays.isResynced(named.Name, noted.last) {
			noted.events.AddChange("resync")
		}
	}
	if noted.due[found] == 0 {
		noted.due[found] = noted.last
	}
	noted.last = 0
	return noted
}

// Peek returns a copy of what has made a request due. A skip takes nothing, so its adds are still queued.
func (c *Causes[request]) Peek(req request) ([CauseCount]clock.Moment, ConfirmedEvents) {
	c.mu.Lock()
	defer c.mu.Unlock()
	noted, isTaken := c.taken[req]
	if !isTaken {
		noted = c.queued[req]
	}
	noted = c.settle(req, noted)
	if noted.events == nil {
		return noted.due, ConfirmedEvents{}
	}
	events := *noted.events
	events.Changes = slices.Clone(events.Changes)
	return noted.due, events
}

// TriggerOf is for the start of a reconcile. asked is the requeue of the previous one, or nil, and hasFailed says that
// it needs a retry. TriggerOf also returns the timer that remains in the queue: unlike the priority queue, the plain
// one keeps its earliest timer when an event comes first.
func (c *Causes[request]) TriggerOf(req request, asked *Requeue, hasFailed bool, now clock.Moment) (Trigger, Timer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	noted := c.settle(req, c.taken[req])
	due := noted.due
	var first, remaining Timer
	if asked != nil {
		first = asked.First
		due[CauseRequeue] = first.Due
	}
	if first.Due > now && c.queued != nil && !c.hasPriorities {
		remaining = first
	}
	for each, at := range due {
		if at == 0 || at > now {
			continue
		}
		found := Trigger{cause: Cause(each), due: at}
		switch found.cause {
		case CauseRequeue:
			found.interval = first.Interval
		case causeChange:
			found.Event = noted.blamed
		}
		return found, remaining
	}
	// A custom queue may have a rate limiter of its own.
	if hasFailed && c.queued != nil {
		return Trigger{cause: CauseRetry, due: now}, remaining
	}
	return Trigger{cause: causeChange, due: now}, remaining
}
