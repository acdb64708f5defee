// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// missingWrite is a write that one informer lacks.
type missingWrite struct {
	write
	informer *informer
	scope    *scope
	since    time.Time
	// previous is what reads showed when the response arrived, and result is the object in the response. Each is nil if
	// it's unknown, or if no read waits for the write.
	previous *candidate
	result   *candidate
	// after is a version that the object is known to have had before the write, or 0.
	after uint64
	// isSelected means that the informer's selectors may match the object, so that its absence proves nothing.
	isSelected bool
	// isUnseen means that the write has no version, and that the informer has yet to receive even the object itself.
	isUnseen bool
	// isCertain means that the informer must receive an event. Any other write is in doubt, and has a short limit.
	isCertain bool

	// These change under the mutex of the informer, and only until the wait has ended.
	hasEnded    bool
	hasTimedOut bool
	onEnd       func()
	// ended is nil until a read waits.
	ended chan struct{}
}

// cacheView is what an informer knows of one key.
type cacheView struct {
	// cached is nil if the store lacks the key.
	cached metav1.Object
	// reached is a version up to which the store has all changes of the key.
	reached uint64
	// removed is zero unless the key has recently left the store.
	removed removal
	// isBlocked means that the store can't be read, so cached says nothing.
	isBlocked bool
}

// removal is the event with which an object has left a store.
type removal struct {
	uid     types.UID
	version uint64
}

// mayBeSame allows for an empty UID, which a Transform or an eviction leaves.
func mayBeSame(one, other types.UID) bool {
	return one == "" || other == "" || one == other
}

// isShownBy says whether the informer has received the write.
func (m *missingWrite) isShownBy(view cacheView) bool {
	if m.isUnknown || view.isBlocked {
		return false
	}
	isRemoved := m.isDeletion && mayBeSame(view.removed.uid, m.uid) &&
		view.removed.version > m.after && view.removed.version >= m.version
	switch cached := view.cached; {
	case cached == nil && m.isUnseen:
		return isRemoved
	case cached == nil:
		return !m.isSelected || view.reached >= m.version
	case cmp.Or(versionOf(cached), view.reached) < m.version: // A Transform may have removed the object's version.
		return false
	case m.shows == nil:
		return true
	case cached.GetUID() == "" || m.uid == "":
		return isRemoved || m.shows(cached)
	case cached.GetUID() != m.uid: // This is a successor, or a predecessor of an object that is unseen.
		return isRemoved || !m.isUnseen
	default:
		return m.shows(cached)
	}
}

// notify returns false if the wait has already ended. Otherwise, onEnd is called once, without a lock.
func (m *missingWrite) notify(onEnd func()) bool {
	m.informer.mu.Lock()
	defer m.informer.mu.Unlock()
	if !m.hasEnded {
		m.onEnd = onEnd
	}
	return !m.hasEnded
}

// whenEnded returns a channel that is closed once the wait has ended.
func (m *missingWrite) whenEnded() <-chan struct{} {
	m.informer.mu.Lock()
	defer m.informer.mu.Unlock()
	if m.ended == nil {
		m.ended = make(chan struct{})
		if m.hasEnded {
			close(m.ended)
		}
	}
	return m.ended
}

// await returns those writes of one request that the store lacks, and follows them. before is what the store had under
// the name in the URL when the request was sent, or nil.
func (i *informer) await(writes []write, before metav1.Object) []*missingWrite {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.isDead() {
		return nil
	}
	i.poller.wake()
	var added []*missingWrite
	for _, write := range writes {
		view := i.view(write.key, 0)
		i.settleOverlay(write.key, view, currentMoment())
		missing := i.expect(write, before, view.cached)
		// A write that changes nothing returns an old version, which shows no progress.
		isProgress := write.version > i.highestWritten && missing.isSelected && missing.isCertain
		i.highestWritten = max(i.highestWritten, write.version)
		if len(i.missing[write.key]) > 0 || !missing.isShownBy(view) {
			i.missing[write.key] = append(i.missing[write.key], missing)
			if !missing.isOverlaid {
				i.awaitedCount.Add(1)
			}
			added = append(added, missing)
			continue
		}
		i.noteReceived(missing, view)
		if isProgress && len(i.missing) == 0 && len(i.overdue) == 0 {
			i.lateness.arrived(0, missing.since)
			i.readDelay.noteArrival(0)
		}
	}
	return added
}

// expect works out what the write means for this informer. The caller holds the mutex.
func (i *informer) expect(write write, before, cached metav1.Object) *missingWrite {
	missing := &missingWrite{write: write, informer: i, scope: i.scope.Load(), since: time.Now()}
	match := noMatch
	if write.object != nil {
		match = missing.scope.matches(write.object)
	}
	if before != nil {
		missing.after = versionOf(before)
		// By now, the store may hold a successor with the same name.
		missing.uid = cmp.Or(write.uid, before.GetUID())
	}
	earlier := i.missing[write.key]
	for _, each := range earlier {
		missing.after = max(missing.after, each.version)
	}
	isTarget := func(object metav1.Object) bool { return object != nil && mayBeSame(object.GetUID(), missing.uid) }
	if write.version == 0 && write.shows != nil && len(earlier) == 0 && !isTarget(before) && !isTarget(cached) {
		// If selectors can explain the absence of a deleted object, they are far more likely than a late event.
		missing.isUnseen = !write.isDeletion || missing.scope.alwaysHolds(write.key)
	}
	missing.isSelected = match != noMatch
	isInDoubt := write.isUnknown || write.mayNotShow || missing.isUnseen || (cached == nil && match == possibleMatch)
	missing.isCertain = !isInDoubt
	// Only waiting reads need the objects, and a stalled cache can be missing minutes' worth of writes.
	missing.body = nil
	if write.isOverlaid || i.readDelay.isLate() || !i.cluster.delaysReads {
		missing.object = nil
		return missing
	}
	pending, _ := i.overlay.lookUp(write.key)
	switch shown := pending.resolve(cached).(type) {
	case *candidate:
		missing.previous = shown
	case client.Object:
		missing.previous = &candidate{Object: shown}
	}
	if result := i.decodeResponse(write); result != nil {
		missing.result = &candidate{Object: result}
	}
	return missing
}

// check ends the waits for the writes of a key that have arrived, cannot come, or have reached their limit. seen is
// the version of an event for that key, or 0.
func (i *informer) check(key string, seen uint64) {
	for _, onEnd := range i.endWaits(key, seen, time.Now()) {
		if onEnd != nil {
			onEnd()
		}
	}
}

// endWaits returns the callbacks of the waits that it has ended.
func (i *informer) endWaits(key string, seen uint64, now time.Time) []func() {
	i.mu.Lock()
	defer i.mu.Unlock()
	if _, isOverlaid := i.overlay.lookUp(key); !isOverlaid && len(i.missing[key]) == 0 && i.overdue[key] == nil {
		return nil
	}
	view := i.view(key, seen)
	i.settleOverlay(key, view, now.Sub(processStart))
	i.checkOverdue(key, view, now)
	var callbacks []func()
	var remaining []*missingWrite
	for _, missing := range i.missing[key] {
		age := now.Sub(missing.since)
		switch {
		case len(remaining) == 0 && missing.isShownBy(view):
			i.noteReceived(missing, view)
			if missing.isCertain {
				i.lateness.arrived(age, now)
				i.readDelay.noteArrival(age)
			}
		case i.isDead(), missing.since.Before(i.listedUntil):
		case age < i.cluster.limits.of(missing):
			remaining = append(remaining, missing)
			if missing.isCertain {
				i.readDelay.noteMissing(age)
			}
			continue
		default:
			missing.hasTimedOut = true
			i.noteOverdue(missing)
		}
		callbacks = append(callbacks, missing.onEnd)
		missing.onEnd = nil
		missing.hasEnded = true
		if !missing.isOverlaid {
			i.awaitedCount.Add(-1)
		}
		if missing.ended != nil {
			close(missing.ended)
		}
	}
	i.missing[key] = remaining
	if len(remaining) == 0 {
		delete(i.missing, key)
	}
	if len(i.missing) == 0 && len(i.overdue) == 0 {
		i.lateness.caughtUp()
	}
	return callbacks
}
