// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"math"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/clock"
)

// Each handler of an informer has its own goroutine, so that of a controller can be ahead of ours or behind it.
const (
	handlerLead = 20 * time.Millisecond
	handlerLag  = 250 * time.Millisecond
)

// maxResyncs is the number of past resyncs that can explain an add.
const maxResyncs = 128

// maxChanged bounds the memory of a controller whose workers never start.
const maxChanged = 10_000

// replay is a time in which informers hand out objects that have not changed: a first list or a resync.
type replay struct {
	from  clock.Moment
	until clock.Moment
	// changed has the names of the objects that did change meanwhile, and those of their owners. It has no namespaces,
	// because a reference does not say whether the owner has one.
	changed map[string]bool
}

func (r *replay) explains(name string, added clock.Moment) bool {
	return r.from <= added && added <= r.until && !r.changed[name]
}

// replays has those of one manager.
type replays struct {
	mu   sync.Mutex
	open []*replay
	// resyncs has the oldest first. Those of several informers are one if they overlap.
	resyncs []*replay
}

func (r *replays) startFirstList() *replay {
	r.mu.Lock()
	defer r.mu.Unlock()
	started := &replay{until: math.MaxInt64, changed: map[string]bool{}}
	r.open = append(r.open, started)
	return started
}

// endFirstList is for the start of the workers. controller-runtime 0.20 does not wait for its handlers before that.
func (r *replays) endFirstList(list *replay, now clock.Moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	list.until = now + handlerLag
}

func (r *replays) NoteResync(now clock.Moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if count := len(r.resyncs); count > 0 && now <= r.resyncs[count-1].until {
		r.resyncs[count-1].until = now + handlerLag
		return
	}
	started := &replay{from: now - handlerLead, until: now + handlerLag, changed: map[string]bool{}}
	r.closeEnded(now)
	r.open = append(r.open, started)
	r.resyncs = append(r.resyncs[max(0, len(r.resyncs)+1-maxResyncs):], started)
}

func (r *replays) NoteChange(object metav1.Object, now clock.Moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeEnded(now)
	for _, each := range r.open {
		if len(each.changed) >= maxChanged {
			continue
		}
		each.changed[object.GetName()] = true
		for _, owner := range object.GetOwnerReferences() {
			each.changed[owner.Name] = true
		}
	}
}

// closeEnded needs the mutex.
func (r *replays) closeEnded(now clock.Moment) {
	r.open = slices.DeleteFunc(r.open, func(each *replay) bool { return each.until < now })
}

func (r *replays) isListed(list *replay, name string, added clock.Moment) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return list.explains(name, added)
}

func (r *replays) isResynced(name string, added clock.Moment) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, each := range slices.Backward(r.resyncs) {
		if each.from <= added {
			return each.explains(name, added)
		}
	}
	return false
}
