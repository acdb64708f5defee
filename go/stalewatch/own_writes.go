// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file keeps an informer's table of the writes that its store lacks, and moves them through their states.
//
// Suppose that a reconcile creates a Job. The response goes into the overlay, so the write is shown. The gate holds the
// Job's owner for a moment, and the age of the row is the cache's lag. With the Job's event, the write is seen.

// beginWrite is for just before the request. Call endFlight after it.
func (i *informer) beginWrite(written target) *ownWrite {
	sent := &ownWrite{informer: i, flight: i.beginFlight(written)}
	sent.progress.Store(int32(writeSent))
	if written.name != "" {
		sent.before = i.get(written.key())
	}
	return sent
}

// answer takes what the request has done, and returns a row for each write that the store lacks.
func (sent *ownWrite) answer(writes []write) []*ownWrite {
	i, before, inFlight := sent.informer, sent.before, sent.flight
	sent.before, sent.flight = nil, nil
	isShown := len(writes) == 1 && i.overlayWrite(inFlight, writes[0], before)
	// A response without a UID is about the object that reads showed, which may be a successor of the store's.
	aimedAt := before
	if inFlight != nil {
		aimedAt = inFlight.entry.resolve(before)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.isDead() {
		return nil
	}
	i.poller.wake()
	var added []*ownWrite
	for index, done := range writes {
		row := sent
		if index > 0 {
			row = &ownWrite{informer: i}
		}
		row.write = done
		row.lookup.readsBack = done.lacksResult && inFlight != nil
		if row.uid == "" && aimedAt != nil {
			row.uid = aimedAt.GetUID()
		}
		view := i.view(done.key, 0)
		i.settleOverlay(done.key, view, currentMoment())
		state := i.expect(row, before, view.cached, isShown)
		// A write that changes nothing returns an old version, which shows no progress.
		isProgress := done.version > i.highestWritten && row.isSelected && row.isCertain
		i.highestWritten = max(i.highestWritten, done.version)
		if slices.ContainsFunc(i.writes[done.key], (*ownWrite).isExpected) || !row.isShownBy(view) {
			i.writes[done.key] = append(i.writes[done.key], row)
			i.change(row, func() { row.progress.Store(int32(state)) })
			added = append(added, row)
			continue
		}
		row.progress.Store(int32(writeSeen))
		i.noteReceived(row, view)
		if isProgress && len(i.writes) == 0 {
			i.lateness.arrived(0, row.since)
			i.readDelay.noteArrival(0)
		}
	}
	return added
}

// expect works out what the write means for this informer. The caller holds the mutex.
func (i *informer) expect(row *ownWrite, before, cached metav1.Object, isShown bool) writeState {
	row.scope, row.since = i.scope.Load(), time.Now()
	pending, _ := i.overlay.lookUp(row.key)
	match := i.matchOf(row, pending, isShown)
	if before != nil {
		row.after = versionOf(before)
	}
	followsOther := false
	for _, earlier := range i.writes[row.key] {
		if earlier.isExpected() {
			row.after, followsOther = max(row.after, earlier.version), true
		}
	}
	isTarget := func(object metav1.Object) bool { return object != nil && mayBeSame(object.GetUID(), row.uid) }
	if row.version == 0 && row.shows != nil && !followsOther && !isTarget(before) && !isTarget(cached) {
		// If selectors can explain the absence of a deleted object, they are far more likely than a late event.
		row.isUnseen = !row.isDeletion || row.scope.alwaysHolds(row.key)
	}
	row.isSelected = match != noMatch
	row.isCertain = !row.isUnknown && !row.mayNotShow && !row.isUnseen && (cached != nil || match != possibleMatch)
	// Only waiting reads need the objects, and a stalled cache can be missing minutes' worth of writes.
	if !isShown && i.cluster.delaysReads && (row.lookup.readsBack || !i.readDelay.isLate()) {
		i.keepCandidates(row, pending.resolve(cached))
	} else {
		row.object = nil
	}
	row.body = nil
	switch {
	case isShown:
		return writeShown
	case row.isCertain:
		return writeAnswered
	default:
		return writeUnknown
	}
}

// matchOf says whether the informer's selectors let the result of the write in.
func (i *informer) matchOf(row *ownWrite, pending entry, isShown bool) match {
	if row.object == nil {
		// A Scale has no labels.
		if row.version > 0 && row.scope.alwaysHolds(row.key) {
			return certainMatch
		}
		return noMatch
	}
	// The overlay has seen more than the metadata.
	switch found := row.scope.matches(row.object); {
	case found != possibleMatch || !isShown:
		return found
	case pending.object != nil:
		return certainMatch
	default:
		return noMatch
	}
}

func (i *informer) keepCandidates(row *ownWrite, shown metav1.Object) {
	switch previous := shown.(type) {
	case *candidate:
		row.previous = previous
	case client.Object:
		row.previous = &candidate{Object: previous}
	}
	// A read-back replaces a response that isn't the result.
	if result := i.decodeResponse(row.write); result != nil && !row.lacksResult {
		row.result = &candidate{Object: result}
	}
}

// change applies a change to a row of the table, and wakes the reads that wait for it. The caller holds the mutex, and
// calls the result without it, unless that is nil.
func (i *informer) change(row *ownWrite, apply func()) (onChange func()) {
	wasAwaited := row.isAwaited()
	apply()
	if isAwaited := row.isAwaited(); isAwaited && !wasAwaited {
		i.awaitedCount.Add(1)
	} else if wasAwaited && !isAwaited {
		i.awaitedCount.Add(-1)
	}
	if row.changed != nil {
		close(row.changed)
		row.changed = nil
	}
	onChange = row.onChange
	if row.state() >= writeOverdue {
		row.onChange = nil
	}
	return onChange
}

// check ends the writes of a key that have arrived, cannot come, or have reached their limit. seen is the version of
// an event for that key, or 0.
func (i *informer) check(key string, seen uint64) {
	callAll(i.endWaits(key, seen, time.Now()))
}

func callAll(callbacks []func()) {
	for _, each := range callbacks {
		if each != nil {
			each()
		}
	}
}

// endWaits returns the callbacks of the writes that it has changed.
func (i *informer) endWaits(key string, seen uint64, now time.Time) (callbacks []func()) {
	i.mu.Lock()
	defer i.mu.Unlock()
	rows := i.writes[key]
	if _, isOverlaid := i.overlay.lookUp(key); !isOverlaid && len(rows) == 0 {
		return nil
	}
	view := i.view(key, seen)
	i.settleOverlay(key, view, now.Sub(processStart))
	followsOther, hasOverdue := false, false
	remaining := rows[:0]
	for _, row := range rows {
		next := i.nextState(row, view, followsOther, now)
		// The oldest overdue write of a key says all about the lag.
		if next == writeOverdue && (hasOverdue || !row.isCertain) {
			next = writeSeen
		}
		if next != row.state() {
			callbacks = append(callbacks, i.change(row, func() { row.progress.Store(int32(next)) }))
		}
		if next != writeSeen {
			remaining = append(remaining, row)
		}
		followsOther, hasOverdue = followsOther || row.isExpected(), hasOverdue || next == writeOverdue
	}
	clear(rows[len(remaining):])
	if len(remaining) > 0 {
		i.writes[key] = remaining
	} else {
		delete(i.writes, key)
	}
	if len(i.writes) == 0 {
		i.lateness.caughtUp()
	}
	return callbacks
}

// nextState also notes how late the write is. If it follows another one that's still missing, such as a create, the
// absence of the object says nothing about it. The caller holds the mutex.
func (i *informer) nextState(row *ownWrite, view cacheView, followsOther bool, now time.Time) writeState {
	state, age := row.state(), now.Sub(row.since)
	switch {
	case !followsOther && row.isShownBy(view), i.hasWhatWasListed(&row.lookup, view):
		if state != writeOverdue {
			i.noteReceived(row, view)
		}
		if row.isCertain {
			i.lateness.arrived(age, now)
			i.readDelay.noteArrival(age)
		}
		return writeSeen
	case i.isDead(), row.since.Before(i.listedUntil):
		return writeSeen
	case state == writeOverdue && row.since.Before(i.receivedUntil):
		// Events are in order, so a write that a later one has overtaken went elsewhere, or has left no trace.
		return writeSeen
	case state == writeOverdue:
		return state
	case age >= i.cluster.limits.of(row):
		row.hasTimedOut = row.holdsFor(now) == untilItChanges
		return writeOverdue
	default:
		if row.isCertain {
			i.readDelay.noteMissing(age)
		}
		return state
	}
}
