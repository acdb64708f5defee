// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

const (
	// These two bound the memory of a stalled cache. Beyond them, reads wait for a write instead.
	maxOverlayEntries = 10_000
	maxOverlayBytes   = 32 << 20
	// maxGone is enough, because a name is only deleted again after a create, whose version hides the earlier objects.
	maxGone = 8
	// goneHolds is how long a deleted object stays hidden after it has left the store, unless an event has proved that to
	// be final. With a selector, it may only have stopped matching, and come back once more before its deletion arrives.
	goneHolds = 2 * time.Minute
)

// overlay has the results of the process's writes that one informer's store may still lack.
//
// Suppose that a reconcile updates a status and then gets the object again, while the watch is a second late. The
// response to the update contained the object, so the read returns that instead of the older one in the store. The
// entry ends when the store has caught up. The store itself never changes, so event handlers see what they always do.
//
// overlay_writes.go adds entries, overlay_watch.go keeps them from hiding later changes, and overlay_read.go applies
// them.
type overlay struct {
	// count is the number of entries, for reads that don't take the mutex.
	count atomic.Int32

	mu      sync.RWMutex
	entries map[string]entry
	bytes   int
	flights []*flight
	// hasListed is false until the informer's first list has ended, and listing is nil except during a later one.
	hasListed bool
	listing   *relisting
}

// entry is what is known about one key. A copy of it stays valid, because nothing that it points to is ever changed.
type entry struct {
	// object is what the store will hold at version, or nil for nothing.
	version uint64
	object  *candidate
	size    int
	// gone has the objects that no longer exist. A delete's response has no version, and the name may be used again.
	gone      []types.UID
	writtenAt clock.Moment
	// absentAt is since when the store has lacked the objects in gone, or 0.
	absentAt clock.Moment
	// doubtedAt is since when the store should have agreed with the entry, or 0. Usually it has lost an event.
	doubtedAt clock.Moment
}

// resolve returns what a read shows if the store has this object. Both may be nil.
func (e entry) resolve(cached metav1.Object) metav1.Object {
	shown := cached
	if !e.isReachedBy(cached) {
		shown = nil
		if e.object != nil {
			shown = e.object
		}
	}
	if e.hides(shown) {
		return nil
	}
	return shown
}

// isReachedBy is also true for an object whose version a Transform has removed, because that can't be compared.
func (e entry) isReachedBy(cached metav1.Object) bool {
	if cached == nil {
		return false
	}
	version := apiserver.VersionOf(cached)
	return version == 0 || version >= e.version
}

func (e entry) hides(object metav1.Object) bool {
	return object != nil && slices.Contains(e.gone, object.GetUID())
}

// emptyAt records that the store holds nothing under the key at this version.
func (e *entry) emptyAt(version uint64) {
	if version >= e.version {
		e.version, e.object, e.size = version, nil, 0
	}
}

// put needs the mutex.
func (o *overlay) put(key string, changed entry) {
	if o.entries == nil {
		o.entries = map[string]entry{}
	}
	o.bytes += changed.size - o.entries[key].size
	o.entries[key] = changed
	o.count.Store(int32(len(o.entries)))
}

// drop needs the mutex.
func (o *overlay) drop(key string) {
	o.bytes -= o.entries[key].size
	delete(o.entries, key)
	o.count.Store(int32(len(o.entries)))
	// A map never shrinks, and each List copies it.
	if len(o.entries) == 0 {
		o.entries = nil
	}
}

// DropUndone is for a restore of etcd, whose version was head at that time. The relist settles the other entries.
func (o *overlay) DropUndone(head uint64, at clock.Moment) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for key, each := range o.entries {
		if each.version > head && each.writtenAt < at {
			o.drop(key)
		}
	}
}

func (o *overlay) lookUp(key string) (entry, bool) {
	o.mu.RLock()
	defer o.mu.RUnlock()
	found, exists := o.entries[key]
	return found, exists
}

func (o *overlay) snapshot() map[string]entry {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return maps.Clone(o.entries)
}

// HighestVersion is one that etcd must have, unless it has been restored.
func (o *overlay) HighestVersion() (highest uint64) {
	for _, each := range o.snapshot() {
		highest = max(highest, each.version)
	}
	return highest
}

// settleOverlay ends the key's entry once reads no longer need it.
func (t *table) settleOverlay(key string, view healing.CacheView, now clock.Moment) {
	o := &t.overlay
	o.mu.Lock()
	defer o.mu.Unlock()
	e, exists := o.entries[key]
	if !exists || view.IsBlocked {
		return
	}
	hasPassed := view.Reached >= e.version
	hasArrived := e.isReachedBy(view.Cached) || (view.Cached == nil && e.object == nil && hasPassed)
	switch {
	case hasArrived && !e.hides(view.Cached):
		e.doubtedAt = 0
		if e.absentAt == 0 {
			e.absentAt = now
		}
		if len(e.gone) == 0 || now-e.absentAt >= goneHolds {
			o.drop(key)
			return
		}
	case !hasArrived && hasPassed && e.doubtedAt == 0:
		e.doubtedAt = now
	default:
		e.absentAt = 0
	}
	if t.informer.IsDead() || (e.doubtedAt != 0 && t.informer.Audit.Settles(e.doubtedAt, now)) {
		o.drop(key)
		return
	}
	if hasArrived {
		e.emptyAt(e.version)
	}
	o.put(key, e)
}
