// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// This file makes a cached read wait for a write that the overlay can't show.
//
// Suppose that a reconcile updates a Widget in v2, and then lists the Widgets in v1. Only the watch can tell what that
// version looks like. Each Get and List therefore first looks among such writes for those that could change its result.

// readWaitLimit bounds the waits of one reconcile, or of one read outside a reconcile. A healthy watch takes
// milliseconds, so a write that is missing for longer also marks its cache as late.
const readWaitLimit = 2 * time.Second

// The values of the label "result" of stalewatch_read_waits_total.
const (
	readCaughtUp  = "caught_up"
	readGaveUp    = "gave_up"
	readCacheLate = "cache_late"
)

// readDelay remembers that writes take too long to reach an informer for reads to wait for them. That ends when a write
// arrives in time, or LagHolds after the last one that didn't.
type readDelay struct {
	lateUntil atomic.Int64
}

func (d *readDelay) noteArrival(delay time.Duration) {
	if delay <= readWaitLimit {
		d.lateUntil.Store(0)
	}
	d.noteMissing(delay)
}

func (d *readDelay) noteMissing(age time.Duration) {
	if age > readWaitLimit {
		d.lateUntil.Store(int64(clock.Now() + cachestate.LagHolds))
	}
}

func (d *readDelay) isLate() bool {
	return clock.Now() < clock.Moment(d.lateUntil.Load())
}

// awaitWrites returns once the store has the writes that could affect the read, or has had its time. The read goes
// ahead in either case.
func (t *table) awaitWrites(ctx context.Context, read cachedRead, readBegan time.Time) {
	current := RunFrom(ctx)
	// A goroutine that outlives its reconcile would otherwise use up one budget for good.
	if current != nil && !current.isRunning() {
		current = nil
	}
	writes := read.affectingWrites(t)
	if len(writes) == 0 || (current == nil && healing.IsInEventHandler()) {
		return
	}
	t.awaitReadBack(ctx, writes)
	writes = slices.DeleteFunc(writes, func(row *Row) bool { return row.state() != writeAnswered })
	if len(writes) == 0 {
		return
	}
	if t.readDelay.isLate() || t.informer.IsFailing() {
		t.countRead(current, readCacheLate)
		return
	}
	began := time.Now()
	span := telemetry.NoSpan
	if current != nil && trace.SpanFromContext(ctx).IsRecording() {
		span = writes[0].StartWaitSpan(ctx, telemetry.IdentityOf(current.Controller, current.Request))
	}
	deadline := readBegan.Add(readWaitLimit)
	if current != nil {
		deadline = began.Add(readWaitLimit - time.Duration(current.ReadWait.Load()))
	}
	result := t.awaitAll(ctx, writes, deadline)
	if current != nil {
		current.ReadWait.Add(int64(time.Since(began)))
	}
	span.End()
	t.countRead(current, result)
}

func (t *table) awaitAll(ctx context.Context, writes []*Row, deadline time.Time) string {
	for _, missing := range writes {
		limit := missing.since.Add(readWaitLimit)
		if deadline.Before(limit) {
			limit = deadline
		}
		if awaitChange(ctx, missing.nextChange((*Row).isAwaited), limit); missing.state() == writeAnswered {
			t.readDelay.noteMissing(time.Since(missing.since))
			return readGaveUp
		}
	}
	return readCaughtUp
}

// awaitChange returns at once for nil.
func awaitChange(ctx context.Context, changed <-chan struct{}, deadline time.Time) {
	if changed == nil {
		return
	}
	timer := time.NewTimer(time.Until(deadline))
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C:
	case <-ctx.Done():
	}
}

func (t *table) countRead(current *Run, result string) {
	cached := t.informer.Scope.Load()
	telemetry.ReadWaits.WithLabelValues(current.controllerName(), cached.Group, cached.Resource, result).Inc()
}
