// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// This file asks the API server about the writes that a response doesn't explain, if their events are late.
//
// Suppose that a reconcile evicts a Pod and then reads it. The response was only "Success", so after a short wait for
// the event, we list that Pod by name and put the result into the overlay (read_back.go). If a create has timed out
// instead, we find out what the store lacks, and the gate waits for that (unknown_writes.go).
//
// A late watch often means an overloaded API server. So each informer sends one list at a time, at a limited rate, and
// the writes that pile up meanwhile share the next one.

const (
	// An informer sends 20 lists a second at most, after a burst of 40. Every 50 objects count as another list.
	lookupGap      = 50 * time.Millisecond
	lookupBurst    = 40
	objectsPerList = 50
	// Beyond maxByName objects, one list of their namespace is faster than a list for each, however large it is.
	maxByName      = 10
	lookupPageSize = 500
)

// lookup is what the API server is asked about one write, and what it has said.
type lookup struct {
	// readsBack means that a list can make reads show the write. It's false again once that has been tried.
	readsBack bool
	// plannedAt is zero unless a request is planned or under way.
	plannedAt time.Time
	// isRefused means that the API server won't tell.
	isRefused bool
	// head is the version of a consistent read after the write, or 0. A store that has reached it has the write.
	head uint64
	// lacking is nil until a list has been compared with the store. It then has the version of each object that the
	// store was missing, or 0 for one that it must drop. In a quiet cluster, head may only come with the next bookmark.
	lacking map[string]uint64
}

// lookups is a table's queue, which its mutex guards.
type lookups struct {
	due       []*Row
	isRunning bool
	// paidAt is when the lists so far have been paid off.
	paidAt time.Time
}

// pause returns how long the next list has to wait.
func (l *lookups) pause(now time.Time) time.Duration {
	if !l.paidAt.After(now) {
		return 0
	}
	return l.paidAt.Sub(now) - (lookupBurst-1)*lookupGap
}

func (l *lookups) dropFinished() {
	l.due = slices.DeleteFunc(l.due, func(row *Row) bool {
		return row.state() >= writeShown || row.lookup.plannedAt.IsZero()
	})
}

// requestLookups is for the writes that a read or a reconcile is waiting for. It ignores those of other informers.
func (t *table) requestLookups(writes []*Row) {
	t.mu.Lock()
	defer t.mu.Unlock()
	isLate := sync.OnceValue(func() bool { return t.lacksWriteSince(time.Now().Add(-t.tracker.Limits.Event)) })
	for _, row := range writes {
		if row.table == t {
			t.planLookup(row, row.lookup.readsBack && isLate())
		}
	}
}

// planLookup gives the event a short time, unless the watch is known to be slower. The caller holds the mutex.
func (t *table) planLookup(row *Row, isLate bool) {
	isWanted := row.lookup.readsBack || (row.state() == writeUnknown && row.lookup.lacking == nil)
	if !isWanted || row.state() >= writeShown || row.lookup.isRefused || !row.lookup.plannedAt.IsZero() {
		return
	}
	delay := t.tracker.Limits.Event - time.Since(row.since)
	if isLate {
		delay = 0
	}
	t.lookUpAfter(row, delay)
}

func (t *table) lacksWriteSince(since time.Time) bool {
	for _, rows := range t.writes {
		if rows[0].isCertain && rows[0].since.Before(since) {
			return true
		}
	}
	return false
}

// lookUpAfter needs the mutex.
func (t *table) lookUpAfter(row *Row, delay time.Duration) {
	row.lookup.plannedAt = time.Now()
	time.AfterFunc(delay, func() {
		t.mu.Lock()
		t.lookups.due = append(t.lookups.due, row)
		isFirst := !t.lookups.isRunning
		t.lookups.isRunning = true
		t.mu.Unlock()
		if isFirst {
			t.runLookups()
		}
	})
}

func (t *table) runLookups() {
	for {
		t.mu.Lock()
		t.lookups.dropFinished()
		if len(t.lookups.due) == 0 {
			t.lookups.isRunning = false
			t.mu.Unlock()
			return
		}
		if pause := t.lookups.pause(time.Now()); pause > 0 {
			t.mu.Unlock()
			time.Sleep(pause)
			continue
		}
		next := t.nextBatch()
		t.mu.Unlock()
		if next.readsBack {
			t.readBack(next)
		} else {
			t.verify(next)
		}
	}
}

// batch has the writes that one list is for.
type batch struct {
	rows      []*Row
	readsBack bool
	// scope keeps the informer's selectors, because they decide what it will hold, and a permission can depend on them.
	scope *apiserver.Scope
	// needsHead means that the API server's version may make the list unnecessary.
	needsHead bool
}

// covers says whether the list is about the key, apart from the informer's own selectors.
func (b batch) covers(key string) bool {
	namespace, name, _ := toolscache.SplitMetaNamespaceKey(key)
	only, isByName := b.scope.Fields.RequiresExactMatch(apiserver.NameField)
	return (b.scope.Namespace == "" || b.scope.Namespace == namespace) && (!isByName || name == only)
}

// nextBatch adds the writes of the same namespace to the first one that is due. The caller holds the mutex.
func (t *table) nextBatch() batch {
	first := t.lookups.due[0]
	namespace, name, _ := toolscache.SplitMetaNamespaceKey(first.key)
	narrowed := *t.informer.Scope.Load()
	if namespace != "" {
		narrowed.Namespace = namespace
	}
	next := batch{readsBack: first.lookup.readsBack, scope: &narrowed, needsHead: name == "" && first.lookup.head == 0}
	isWanted := func(row *Row) bool {
		isDue := row.lookup.readsBack || !row.lookup.plannedAt.IsZero()
		return isDue && row.lookup.readsBack == next.readsBack && row.state() < writeShown
	}
	keys := 0
	for key, rows := range t.writes {
		if other, _, _ := toolscache.SplitMetaNamespaceKey(key); other == namespace && slices.ContainsFunc(rows, isWanted) {
			next.rows, keys = append(next.rows, rows...), keys+1
		}
	}
	if name != "" && keys <= max(1, min(maxByName, int(t.informer.Objects.Load())/objectsPerList)) {
		next.rows, next.scope = slices.Clone(t.writes[first.key]), narrowed.With(apiserver.NameField, name)
	}
	next.rows = slices.DeleteFunc(next.rows, func(row *Row) bool { return !isWanted(row) })
	return next
}

// listAll calls list for each page, which returns its metadata and the number of its objects.
func (t *table) listAll(
	list func(context.Context, metav1.ListOptions) (metav1.ListMeta, int, error),
) (uint64, error) {
	options := metav1.ListOptions{Limit: lookupPageSize}
	for {
		page, objects, err := list(t.informer.Group.OfManager().Lifetime, options)
		t.payForList(objects)
		if options.Continue = page.Continue; err != nil || page.Continue == "" {
			return apiserver.ParseVersion(page.ResourceVersion), err
		}
	}
}

func (t *table) payForList(objects int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now := time.Now(); t.lookups.paidAt.Before(now) {
		t.lookups.paidAt = now
	}
	t.lookups.paidAt = t.lookups.paidAt.Add(time.Duration(1+objects/objectsPerList) * lookupGap)
}

// finishBatch calls apply for each write under the mutex, and then checks whether they have arrived.
func (t *table) finishBatch(done batch, apply func(*Row)) {
	callbacks := make([]func(), 0, len(done.rows))
	t.mu.Lock()
	for _, row := range done.rows {
		row.lookup.plannedAt = time.Time{}
	}
	t.lookups.dropFinished()
	for _, row := range done.rows {
		if row.state() < writeShown {
			callbacks = append(callbacks, t.change(row, func() { apply(row) }))
		}
	}
	t.mu.Unlock()
	callAll(callbacks)
	for _, row := range done.rows {
		t.check(row.key, 0)
	}
}

// hasWhatWasListed says whether the store has caught up with a lookup. The caller holds the mutex.
func (t *table) hasWhatWasListed(with *lookup, view healing.CacheView) bool {
	if with.head == 0 || view.IsBlocked {
		return false
	}
	if view.Reached >= with.head {
		return true
	}
	for key, version := range with.lacking {
		if current := t.informer.View(key, 0); current.IsBlocked || !isAsListed(current.Cached, version, with.head) {
			return false
		}
		delete(with.lacking, key)
	}
	return with.lacking != nil
}

// isAsListed compares what a store has with the version that a list at head has, which is 0 for no object. If a
// Transform has removed the cached object's version, only its presence can be compared.
func isAsListed(cached metav1.Object, listed, head uint64) bool {
	if listed == 0 {
		return cached == nil || apiserver.VersionOf(cached) > head
	}
	return entry{version: listed}.isReachedBy(cached)
}
