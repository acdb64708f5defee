// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// cause is why a reconcile runs. Of several, the first in this order counts.
type cause int

const (
	causeChange cause = iota
	causeFirstList
	causeRetry
	causeRequeue
	causeResync
	causeCount
)

var causeNames = [causeCount]string{"change", "first_list", "retry", "requeue", "resync"}

// trigger is the cause of one reconcile, and the time at which it made the request due.
type trigger struct {
	cause cause
	due   moment
	// interval is set for causeRequeue.
	interval *intervalSeries
	// event is set for a causeChange that a watch event explains.
	event blamedEvent
}

// adds is what a queue has received for one request since a worker last took it.
type adds struct {
	due [causeCount]moment
	// last gets its cause only with the next add or the reconcile, because an informer may call the controller's handler
	// before that of this package.
	last      moment
	isLastLow bool
	blamed    blamedEvent
	sources   sources
	// events is nil without a tracer provider.
	events *confirmedEvents
}

// causes finds the trigger of each reconcile of one controller.
type causes[request comparable] struct {
	// A queue may hold its own lock while it waits for this one.
	mu            sync.Mutex
	hasPriorities bool
	replays       *replays
	firstList     *replay
	// events is nil unless the gate knows its cluster.
	events *eventLog
	// nameOf returns false for a request that names no object.
	nameOf  func(request) (types.NamespacedName, bool)
	pending pendingEvents
	origins origins
	loops   writeLoops[request]
	// watched has the types that have enqueued a request, in the order of their bits in sources.
	watched []schema.GroupResource
	// Both maps are nil without the queue of Gate.Options.
	queued map[request]adds
	taken  map[request]adds
}

// start is for the creation of the queue. of may be nil.
func (c *causes[request]) start(of *eventLog, hasPriorities bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hasPriorities = hasPriorities
	c.replays = &replays{}
	if of != nil {
		c.replays = &of.replays
		c.events = of
		of.pending.Store(&c.pending, true)
	}
	c.firstList = c.replays.startFirstList()
	c.queued = map[request]adds{}
	c.taken = map[request]adds{}
}

// init must be called before any other method.
func (c *causes[request]) init(controller string, nameOf func(request) (types.NamespacedName, bool)) {
	c.nameOf = nameOf
	c.origins.controller = controller
	c.loops.gauge = writeLoopObjects.WithLabelValues(controller)
}

// endFirstList is for the start of the workers.
func (c *causes[request]) endFirstList() {
	c.replays.endFirstList(c.firstList, currentMoment())
}

func (c *causes[request]) stop() {
	if c.events != nil {
		c.events.pending.Delete(&c.pending)
	}
}

// add notes an add without a delay. isLow is for the priority that handlers give to an unchanged object.
func (c *causes[request]) add(req request, isLow bool, now moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	noted := c.settle(req, c.queued[req])
	noted.last = now
	noted.isLastLow = isLow
	named, isNamed := c.nameOf(req)
	if c.events != nil {
		delivered, isFound, isCertain := c.events.deliveries.find(named)
		if isCertain && delivered.scope != nil && (delivered.isListed || !noted.isLastLow) {
			noted.sources |= c.sourceOf(delivered.scope.GroupResource())
		}
		if isFound && !delivered.isListed && !noted.isLastLow {
			noted.blamed = c.origins.blame(noted.blamed, delivered, named)
			c.loops.enqueued(req, delivered.object)
		}
	}
	if isNamed && c.events != nil && hasTracerProvider() {
		if noted.events == nil {
			noted.events = &confirmedEvents{}
		}
		if !noted.isLastLow {
			c.pending.confirm(named, now, noted.events)
		}
	}
	c.queued[req] = noted
}

// sources is a set of the types whose events have enqueued a request. Each enqueues it again when it resyncs.
type sources uint64

// sourceOf returns the empty set from the 65th type on. The caller holds the mutex.
func (c *causes[request]) sourceOf(resource schema.GroupResource) sources {
	at := slices.Index(c.watched, resource)
	if at < 0 {
		at = len(c.watched)
		c.watched = append(c.watched, resource)
	}
	return 1 << at
}

func (c *causes[request]) sourcesOf(req request) sources {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.taken[req].sources
}

func (c *causes[request]) addRetry(req request, due moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.queued != nil {
		noted := c.queued[req]
		noted.due[causeRetry] = due
		c.queued[req] = noted
	}
}

// take hands the adds to a worker. Later ones belong to the next reconcile.
func (c *causes[request]) take(req request) {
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

func (c *causes[request]) done(req request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.taken, req)
}

// settle gives the last add its cause. The caller holds the mutex.
func (c *causes[request]) settle(req request, noted adds) adds {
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
			noted.events.addChange("add")
		} else if c.replays.isResynced(named.Name, noted.last) {
			noted.events.addChange("resync")
		}
	}
	if noted.due[found] == 0 {
		noted.due[found] = noted.last
	}
	noted.last = 0
	return noted
}

// peek returns a copy of what has made a request due. A skip takes nothing, so its adds are still queued.
func (c *causes[request]) peek(req request) ([causeCount]moment, confirmedEvents) {
	c.mu.Lock()
	defer c.mu.Unlock()
	noted, isTaken := c.taken[req]
	if !isTaken {
		noted = c.queued[req]
	}
	noted = c.settle(req, noted)
	if noted.events == nil {
		return noted.due, confirmedEvents{}
	}
	events := *noted.events
	events.changes = slices.Clone(events.changes)
	return noted.due, events
}

// triggerOf is for the start of a reconcile. asked is the requeue of the previous one, or nil, and hasFailed says that
// it needs a retry. triggerOf also returns the timer that remains in the queue: unlike the priority queue, the plain
// one keeps its earliest timer when an event comes first.
func (c *causes[request]) triggerOf(req request, asked *requeue, hasFailed bool, now moment) (trigger, timer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	noted := c.settle(req, c.taken[req])
	due := noted.due
	var first, remaining timer
	if asked != nil {
		first = asked.first
		due[causeRequeue] = first.due
	}
	if first.due > now && c.queued != nil && !c.hasPriorities {
		remaining = first
	}
	for each, at := range due {
		if at == 0 || at > now {
			continue
		}
		found := trigger{cause: cause(each), due: at}
		if found.cause == causeRequeue {
			found.interval = first.interval
		} else if found.cause == causeChange {
			found.event = noted.blamed
		}
		return found, remaining
	}
	// A custom queue may have a rate limiter of its own.
	if hasFailed && c.queued != nil {
		return trigger{cause: causeRetry, due: now}, remaining
	}
	return trigger{cause: causeChange, due: now}, remaining
}
