// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// A queue does not learn which event has caused an add. But the package sees each event before any handler does, and
// knows the requests that it concerns: those of its object and of the owners. An add of such a request confirms it.

const (
	maxTriggeredBy = 8
	// These two bound the events that wait for an add.
	maxPendingRequests = 10_000
	maxPendingEvents   = 32
)

var changeNames = map[watch.EventType]string{watch.Added: "add", watch.Modified: "update", watch.Deleted: "delete"}

type namedEvent struct {
	change string
	// text is such as "update jobs.v1.batch shop/export".
	text string
	at   clock.Moment
}

// Announce must be called before the informer gets the event. scope may be nil.
func (l *Log) Announce(event watch.Event, scope *apiserver.Scope) {
	if !telemetry.HasTracerProvider() {
		return
	}
	object, isObject := event.Object.(metav1.Object)
	change := changeNames[event.Type]
	if !isObject || change == "" || scope == nil {
		return
	}
	text := change + " " + apiserver.ResourceName(scope.GroupVersionResource) + " " + apiserver.KeyOf(object)
	named := &namedEvent{change: change, text: text, at: clock.Now()}
	for pending := range l.pending.Range {
		pending.(*pendingEvents).note(object, named)
	}
}

// candidates are the events that may explain the adds of one request.
type candidates struct {
	events []*namedEvent
	// unmatched is the number of events, including those beyond the limit, less the number of adds.
	unmatched int
	omitted   int
	hasAdd    bool
}

// expire forgets the events that no handler has turned into an add in time.
func (c candidates) expire(now clock.Moment) candidates {
	for len(c.events) > 0 && now-c.events[0].at > handlerLag {
		if c.hasAdd || c.omitted > 0 {
			return candidates{}
		}
		c.events = c.events[1:]
		c.unmatched--
	}
	return c
}

// pendingEvents has the recent events that the queue of one controller has not confirmed.
type pendingEvents struct {
	mu        sync.Mutex
	byRequest map[types.NamespacedName]candidates
	sweptAt   clock.Moment
}

func (p *pendingEvents) note(object metav1.Object, event *namedEvent) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byRequest == nil {
		p.byRequest = map[types.NamespacedName]candidates{}
	}
	if event.at-p.sweptAt > handlerLag {
		p.sweptAt = event.at
		for name, each := range p.byRequest {
			if len(each.expire(event.at).events) == 0 {
				delete(p.byRequest, name)
			}
		}
	}
	p.noteFor(types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}, event)
	for _, owner := range object.GetOwnerReferences() {
		// A reference does not say whether the owner has a namespace.
		p.noteFor(types.NamespacedName{Namespace: object.GetNamespace(), Name: owner.Name}, event)
		p.noteFor(types.NamespacedName{Name: owner.Name}, event)
	}
}

// noteFor needs the mutex.
func (p *pendingEvents) noteFor(name types.NamespacedName, event *namedEvent) {
	found, isKnown := p.byRequest[name]
	if (!isKnown && len(p.byRequest) >= maxPendingRequests) || slices.Contains(found.events, event) {
		return
	}
	found = found.expire(event.at)
	found.unmatched++
	if len(found.events) < maxPendingEvents {
		found.events = append(found.events, event)
	} else {
		found.omitted++
	}
	p.byRequest[name] = found
}

// confirm is for an add. A predicate may have dropped any event, so different events count only when each has an add.
func (p *pendingEvents) confirm(name types.NamespacedName, now clock.Moment, into *ConfirmedEvents) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found := p.byRequest[name].expire(now)
	found.unmatched--
	differs := func(other *namedEvent) bool { return other.text != found.events[0].text }
	switch {
	case found.unmatched <= 0:
		for _, event := range found.events {
			into.add(event)
		}
		into.Omitted += found.omitted
		delete(p.byRequest, name)
		return
	case found.omitted == 0 && !slices.ContainsFunc(found.events, differs):
		into.add(found.events[0])
		found.events = found.events[1:]
	default:
		found.hasAdd = true
	}
	p.byRequest[name] = found
}

// dropAmbiguous is for the start of a reconcile, so that the next one does not name the events of this one.
func (p *pendingEvents) dropAmbiguous(name types.NamespacedName) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byRequest[name].hasAdd {
		delete(p.byRequest, name)
	}
}

// ConfirmedEvents are those that have triggered one reconcile.
type ConfirmedEvents struct {
	Changes []string
	Texts   []string
	Omitted int
}

func (c *ConfirmedEvents) add(event *namedEvent) {
	c.AddChange(event.change)
	if slices.Contains(c.Texts, event.text) {
		return
	}
	if len(c.Texts) < maxTriggeredBy {
		c.Texts = append(c.Texts, event.text)
	} else {
		c.Omitted++
	}
}

func (c *ConfirmedEvents) AddChange(change string) {
	if !slices.Contains(c.Changes, change) {
		c.Changes = append(c.Changes, change)
	}
}
