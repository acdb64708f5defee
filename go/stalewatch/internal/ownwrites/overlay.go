// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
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
	writtenAt moment
	// absentAt is since when the store has lacked the objects in gone, or 0.
	absentAt moment
	// doubtedAt is since when the store should have agreed with the entry, or 0. Usually it has lost an event.
	doubtedAt moment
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
	version := versionOf(cached)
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

// dropUndone is for a restore of etcd, whose version was head at that time. The relist settles the other entries.
func (o *overlay) dropUndone(head uint64, at moment) {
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

// highestVersion is one that etcd must have, unless it has been restored.
func (o *overlay) highestVersion() (highest uint64) {
	for _, each := range o.snapshot() {
		highest = max(highest, each.version)
	}
	return highest
}

// settleOverlay ends the key's entry once reads no longer need it.
func (t *table) settleOverlay(key string, view cacheView, now moment) {
	o := &t.overlay
	o.mu.Lock()
	defer o.mu.Unlock()
	e, exists := o.entries[key]
	if !exists || view.isBlocked {
		return
	}
	hasPassed := view.reached >= e.version
	hasArrived := e.isReachedBy(view.cached) || (view.cached == nil && e.object == nil && hasPassed)
	switch {
	case hasArrived && !e.hides(view.cached):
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
	if t.informer.isDead() || (e.doubtedAt != 0 && t.informer.audit.settles(e.doubtedAt, now)) {
		o.drop(key)
		return
	}
	if hasArrived {
		e.emptyAt(e.version)
	}
	o.put(key, e)
}
