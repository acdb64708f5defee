// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// This file keeps an informer's table of the writes that its store lacks, and moves them through their states.
//
// Suppose that a reconcile creates a Job. The response goes into the overlay, so the write is shown. The gate holds the
// Job's owner for a moment, and the age of the row is the cache's lag. With the Job's event, the write is seen.

// table has the writes that one informer's store lacks.
type table struct {
	informer   *healing.Informer
	tracker    *Tracker
	cachedType cachedType
	// objectType is the pointer type of its objects.
	objectType reflect.Type
	// isOverlaid is false for a custom informer, because a response doesn't tell what that will store.
	isOverlaid bool
	// isReadLive is nil unless the type is in the client's DisableFor. See tracker.readLive.
	isReadLive *atomic.Bool
	// awaitedCount is the number of writes that a read may have to wait for, for reads that don't take the mutex.
	awaitedCount atomic.Int32
	readDelay    readDelay
	overlay      overlay

	mu sync.Mutex
	// writes has the rows by key, the oldest first.
	writes  map[string][]*Row
	lookups lookups
	staleness
}

// isRead is false if no reconcile can read from the informer.
func (t *table) isRead() bool {
	return t.isReadLive == nil || !t.isReadLive.Load()
}

// NoteStored spares most events the cost of their key.
func (t *table) NoteStored(object metav1.Object) {
	if !t.IsSettled() {
		t.check(apiserver.KeyOf(object), apiserver.VersionOf(object))
		t.checkNameless(object.GetNamespace())
	}
}

func (t *table) NoteRemoved(object metav1.Object) {
	if !t.IsSettled() {
		t.check(apiserver.KeyOf(object), 0)
		t.checkNameless(object.GetNamespace())
	}
}

func (t *table) IsSettled() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.writes) == 0 && t.overlay.count.Load() == 0
}

// CheckAll finds what no event tells: that a wait has reached its limit, or that a bookmark or a list has passed a
// write.
func (t *table) CheckAll(stored uint64) {
	t.mu.Lock()
	t.noteRelisted(t.informer.RelistedSince(stored), stored)
	keys := slices.Collect(maps.Keys(t.writes))
	for key := range t.overlay.snapshot() {
		if len(t.writes[key]) == 0 {
			keys = append(keys, key)
		}
	}
	t.mu.Unlock()
	for _, key := range keys {
		t.check(key, 0)
	}
}

// Recheck is for the writes that hold a request, because a store can be ahead of the events that its informer has
// delivered. It also asks the API server about those that a list can explain.
func Recheck(writes []*Row) {
	tables := map[*table]bool{}
	for _, row := range writes {
		row.table.check(row.key, 0)
		tables[row.table] = true
	}
	for each := range tables {
		each.requestLookups(writes)
	}
}

// beginWrite is for just before the request. Call endFlight after it.
func (t *table) beginWrite(written apiserver.Target) *Row {
	sent := &Row{table: t, flight: t.beginFlight(written)}
	sent.progress.Store(int32(writeSent))
	if written.Name != "" {
		sent.before = t.informer.Get(written.Key())
	}
	return sent
}

// answer takes what the request has done, and returns a row for each write that the store lacks.
func (sent *Row) answer(writes []write) []*Row {
	t, before, inFlight := sent.table, sent.before, sent.flight
	sent.before, sent.flight = nil, nil
	isShown := len(writes) == 1 && t.overlayWrite(inFlight, writes[0], before)
	// A response without a UID is about the object that reads showed, which may be a successor of the store's.
	aimedAt := before
	if inFlight != nil {
		aimedAt = inFlight.entry.resolve(before)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.informer.IsDead() {
		return nil
	}
	t.informer.Poller.Wake()
	var added []*Row
	for index, done := range writes {
		row := sent
		if index > 0 {
			row = &Row{table: t}
		}
		row.write = done
		row.lookup.readsBack = done.lacksResult && inFlight != nil
		if row.uid == "" && aimedAt != nil {
			row.uid = aimedAt.GetUID()
		}
		view := t.informer.View(done.key, 0)
		t.settleOverlay(done.key, view, clock.Now())
		state := t.expect(row, before, view.Cached, isShown)
		// A write that changes nothing returns an old version, which shows no progress.
		isProgress := done.version > t.highestWritten && row.isSelected && row.isCertain
		t.highestWritten = max(t.highestWritten, done.version)
		if slices.ContainsFunc(t.writes[done.key], (*Row).isExpected) || !row.isShownBy(view) {
			t.writes[done.key] = append(t.writes[done.key], row)
			t.change(row, func() { row.progress.Store(int32(state)) })
			added = append(added, row)
			continue
		}
		row.progress.Store(int32(writeSeen))
		t.noteReceived(row, view)
		if isProgress && len(t.writes) == 0 {
			t.lateness.Arrived(0, row.since)
			t.readDelay.noteArrival(0)
		}
	}
	return added
}

// expect works out what the write means for this informer. The caller holds the mutex.
func (t *table) expect(row *Row, before, cached metav1.Object, isShown bool) writeState {
	row.Scope, row.since = t.informer.Scope.Load(), time.Now()
	pending, _ := t.overlay.lookUp(row.key)
	match := t.matchOf(row, pending, isShown)
	if before != nil {
		row.after = apiserver.VersionOf(before)
	}
	followsOther := false
	for _, earlier := range t.writes[row.key] {
		if earlier.isExpected() {
			row.after, followsOther = max(row.after, earlier.version), true
		}
	}
	isTarget := func(object metav1.Object) bool { return object != nil && mayBeSame(object.GetUID(), row.uid) }
	if row.version == 0 && row.shows != nil && !followsOther && !isTarget(before) && !isTarget(cached) {
		// If selectors can explain the absence of a deleted object, they are far more likely than a late event.
		row.isUnseen = !row.isDeletion || row.Scope.AlwaysHolds(row.key)
	}
	row.isSelected = match != apiserver.NoMatch
	row.isCertain = !row.isUnknown && !row.mayNotShow && !row.isUnseen &&
		(cached != nil || match != apiserver.PossibleMatch)
	// Only waiting reads need the objects, and a stalled cache can be missing minutes' worth of writes.
	if !isShown && t.tracker.DelaysReads && (row.lookup.readsBack || !t.readDelay.isLate()) {
		t.keepCandidates(row, pending.resolve(cached))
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
func (t *table) matchOf(row *Row, pending entry, isShown bool) apiserver.Match {
	if row.object == nil {
		// A Scale has no labels.
		if row.version > 0 && row.Scope.AlwaysHolds(row.key) {
			return apiserver.CertainMatch
		}
		return apiserver.NoMatch
	}
	// The overlay has seen more than the metadata.
	switch found := row.Scope.Matches(row.object); {
	case found != apiserver.PossibleMatch || !isShown:
		return found
	case pending.object != nil:
		return apiserver.CertainMatch
	default:
		return apiserver.NoMatch
	}
}

func (t *table) keepCandidates(row *Row, shown metav1.Object) {
	switch previous := shown.(type) {
	case *candidate:
		row.previous = previous
	case apiserver.Object:
		row.previous = &candidate{Object: previous}
	}
	// A read-back replaces a response that isn't the result.
	if result := t.decodeResponse(row.write); result != nil && !row.lacksResult {
		row.result = &candidate{Object: result}
	}
}

// change applies a change to a row of the table, and wakes the reads that wait for it. The caller holds the mutex, and
// calls the result without it, unless that is nil.
func (t *table) change(row *Row, apply func()) (onChange func()) {
	wasAwaited := row.isAwaited()
	apply()
	if isAwaited := row.isAwaited(); isAwaited && !wasAwaited {
		t.awaitedCount.Add(1)
	} else if wasAwaited && !isAwaited {
		t.awaitedCount.Add(-1)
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
func (t *table) check(key string, seen uint64) {
	callAll(t.endWaits(key, seen, time.Now()))
}

func callAll(callbacks []func()) {
	for _, each := range callbacks {
		if each != nil {
			each()
		}
	}
}

// endWaits returns the callbacks of the writes that it has changed.
func (t *table) endWaits(key string, seen uint64, now time.Time) (callbacks []func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	rows := t.writes[key]
	if _, isOverlaid := t.overlay.lookUp(key); !isOverlaid && len(rows) == 0 {
		return nil
	}
	view := t.informer.View(key, seen)
	t.settleOverlay(key, view, clock.Of(now))
	followsOther, hasOverdue := false, false
	remaining := rows[:0]
	for _, row := range rows {
		next := t.nextState(row, view, followsOther, now)
		// The oldest overdue write of a key says all about the lag.
		if next == writeOverdue && (hasOverdue || !row.isCertain) {
			next = writeSeen
		}
		if next != row.state() {
			callbacks = append(callbacks, t.change(row, func() { row.progress.Store(int32(next)) }))
		}
		if next != writeSeen {
			remaining = append(remaining, row)
		}
		followsOther, hasOverdue = followsOther || row.isExpected(), hasOverdue || next == writeOverdue
	}
	clear(rows[len(remaining):])
	if len(remaining) > 0 {
		t.writes[key] = remaining
	} else {
		delete(t.writes, key)
	}
	if len(t.writes) == 0 {
		t.lateness.CaughtUp()
	}
	return callbacks
}

// nextState also notes how late the write is. If it follows another one that's still missing, such as a create, the
// absence of the object says nothing about it. The caller holds the mutex.
func (t *table) nextState(row *Row, view healing.CacheView, followsOther bool, now time.Time) writeState {
	state, age := row.state(), now.Sub(row.since)
	switch {
	case !followsOther && row.isShownBy(view), t.hasWhatWasListed(&row.lookup, view):
		if state != writeOverdue {
			t.noteReceived(row, view)
		}
		if row.isCertain {
			t.lateness.Arrived(age, now)
			t.readDelay.noteArrival(age)
		}
		return writeSeen
	case t.informer.IsDead(), row.since.Before(t.listedUntil):
		return writeSeen
	case state == writeOverdue && row.since.Before(t.receivedUntil):
		// Events are in order, so a write that a later one has overtaken went elsewhere, or has left no trace.
		return writeSeen
	case state == writeOverdue:
		return state
	case age >= t.tracker.Limits.of(row):
		row.hasTimedOut = row.HoldsFor(now) == UntilItChanges
		return writeOverdue
	default:
		if row.isCertain {
			t.readDelay.noteMissing(age)
		}
		return state
	}
}
