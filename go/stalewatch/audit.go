// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"
)

const (
	defaultAuditEvery = 10 * time.Minute
	// pagesPerInterval makes a larger cache wait longer, so that the average request rate doesn't grow with its size.
	pagesPerInterval = 10
	// checkedObjects limits the check of a quiet cache, which comes far more often than an audit.
	checkedObjects = 100
)

// audit decides when to compare a store with the API server, and what the differences prove:
//
//   - The store is past a change and still lacks it, twice in a row: its watch has lost an event.
//   - The watch doesn't move, and the store lacks a later change: the watch is behind.
//   - The API server's version is older than that of the watch: it has gone back.
type audit struct {
	isRunning atomic.Bool
	// verifiedAt is the start of the last audit without a difference, or nil.
	verifiedAt atomic.Pointer[time.Time]

	// Only the holder of isRunning uses the other fields.
	dueAt     time.Time
	checkedAt time.Time
	// pages is the number in the last audit.
	pages int
	// suspects are the differences of the last comparison that may be lost events.
	suspects map[string]difference
	// lost has those that a relist is meant to repair, until an audit has shown whether it did.
	lost map[string]difference
	// followsCount means that a different count has started the current audit.
	followsCount bool
	// restsUntil keeps a different count from starting an audit, because the last such audit found nothing.
	restsUntil time.Time
	hasGivenUp bool
}

// auditEvery is 0 if the informer isn't audited. It's still checked when quiet, by its version and its first object.
func (i *informer) auditEvery() time.Duration {
	if i.isExempt || i.audit.hasGivenUp {
		return 0
	}
	return i.cluster.auditEvery
}

// auditIfDue is for each tick of a watch, which counts as quiet after that time.
func (i *informer) auditIfDue(ctx context.Context, quiet time.Duration, now time.Time) {
	if i.scope.Load() == nil || !i.isSynced.Load() || i.audit.isRunning.Swap(true) {
		return
	}
	with, isDue := i.planAudit(quiet, now)
	if !isDue {
		i.audit.isRunning.Store(false)
		return
	}
	go func() {
		defer i.audit.isRunning.Store(false)
		// The audit outlasts the end of a watch.
		i.runAudit(context.WithoutCancel(ctx), with)
	}()
}

func (i *informer) planAudit(quiet time.Duration, now time.Time) (with listing, isDue bool) {
	audit := &i.audit
	every := i.auditEvery()
	if audit.dueAt.IsZero() {
		audit.planNext(every, now)
	}
	if i.progress.awaitsList() {
		// The store needs some time to take that list in.
		audit.suspects = nil
		if audit.lost != nil {
			audit.dueAt = now.Add(i.cluster.timing.secondLook)
		}
		return with, false
	}
	isQuiet := now.Sub(i.progress.current().movedAt) >= quiet
	if every > 0 && !now.Before(audit.dueAt) {
		// A comparison that succeeds sets another time.
		audit.planNext(every, now)
		// A quiet cache may be stuck at its version, which only the latest state shows.
		return listing{isExact: !isQuiet || len(audit.suspects) > 0}, true
	}
	if !isQuiet || now.Sub(audit.checkedAt) < quiet {
		return with, false
	}
	audit.checkedAt = now
	// With a selector, the API server may read all objects to fill one page.
	if scope := i.scope.Load(); every == 0 || !scope.labels.Empty() || !scope.fields.Empty() {
		return listing{firstPage: 1}, true
	}
	return listing{firstPage: checkedObjects}, true
}

func (a *audit) planNext(every time.Duration, now time.Time) {
	jitter := 0.75 + rand.Float64()/2
	a.dueAt = now.Add(time.Duration(float64(every) * max(1, float64(a.pages)/pagesPerInterval) * jitter))
}

// runAudit ignores a comparison that fails, because that proves nothing about the cache.
func (i *informer) runAudit(ctx context.Context, with listing) {
	before, startedAt := i.progress.current(), time.Now()
	found, err := i.compare(ctx, with)
	if with.isExact && err != nil && failureOf(err).refusesVersion() {
		found, err = i.compare(ctx, listing{})
	}
	switch {
	case errors.Is(err, errNotComparable):
	case err != nil:
		i.count(listFailures, failureOf(err).label, purposeHead)
	case found.listVersion > 0 && i.progress.current().lists == before.lists:
		i.judge(found, before, startedAt)
	}
}

// judge takes the position of the watch from before the comparison.
func (i *informer) judge(found comparison, before position, startedAt time.Time) {
	audit, every, now := &i.audit, i.auditEvery(), time.Now()
	watched := parseVersion(before.version)
	standsStill := i.progress.current() == before && found.storeVersion == watched
	// An exact list has the version of the store, which may be behind the watch.
	if found.listVersion < watched && found.listVersion != found.storeVersion {
		i.progress.noteCheck(before, true, false, now)
		return
	}
	var isBehind bool
	suspects, lost := map[string]difference{}, map[string]difference{}
	for key, each := range found.differences {
		// Without audits, an unlisted object may be one that a list doesn't remove either.
		isBehind = isBehind || (standsStill && !each.isLost && (each.listed > 0 || every > 0))
		if earlier := audit.suspects[key]; each.isLost && earlier.cached == each.cached && earlier.listed == each.listed {
			lost[key] = each
		} else if each.isLost || (standsStill && each.listed == 0) {
			suspects[key] = each
		}
	}
	i.progress.noteCheck(before, false, isBehind && !i.isExempt, now)
	switch {
	case every == 0:
	case len(lost) > 0:
		i.reportLost(lost)
	case len(suspects) > 0 && len(audit.suspects) == 0:
		audit.suspects = suspects
		audit.dueAt = now.Add(i.cluster.timing.secondLook)
	case found.isComplete:
		audit.suspects = suspects
		i.endAudit(found, startedAt, now)
	case found.hasOtherCount && standsStill && !now.Before(audit.restsUntil):
		audit.followsCount = true
		audit.dueAt = now
	}
}

func (i *informer) endAudit(found comparison, startedAt, now time.Time) {
	audit := &i.audit
	audit.pages = found.pages
	audit.planNext(i.auditEvery(), now)
	if len(audit.suspects) == 0 {
		// Only now is it certain that these were events, and not objects that the informer drops on purpose.
		for _, each := range audit.lost {
			i.count(missedEvents, each.change())
		}
		audit.lost = nil
	}
	if len(found.differences) == 0 && !i.progress.isBehind() {
		audit.verifiedAt.Store(&startedAt)
		if audit.followsCount {
			audit.restsUntil = now.Add(i.auditEvery() * time.Duration(found.pages) / pagesPerInterval)
		}
	}
	audit.followsCount = false
}

func (i *informer) reportLost(lost map[string]difference) {
	logger := i.logger().WithValues("object", slices.Min(slices.Collect(maps.Keys(lost))), "objects", len(lost))
	i.audit.hasGivenUp = i.audit.lost != nil
	i.progress.noteLost(!i.audit.hasGivenUp)
	if i.audit.hasGivenUp {
		logger.Error(nil, "No longer auditing cache, because a relist didn't help",
			"remedy", "If a Transform, a custom informer or a proxy drops this object on purpose, add its type to Exempt.")
		return
	}
	i.audit.lost = lost
	logger.Error(nil, "Cache has lost an event")
}
