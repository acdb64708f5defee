// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"cmp"
	"context"
	"math"
	"strconv"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// writeState is how far a write has come for one informer. It only ever moves down this list.
type writeState int32

const (
	// writeSent has no response yet.
	writeSent writeState = iota
	// writeUnknown may never reach the informer, because it has no response or the selectors may exclude it. Only the
	// API server can tell.
	writeUnknown
	// writeAnswered must reach the informer, and reads lack it until then.
	writeAnswered
	// writeShown is in the overlay, so reads include it.
	writeShown
	// writeOverdue is missing after MaxWait. Nothing waits for it anymore, but it still shows how stale the cache is.
	writeOverdue
	// writeSeen has arrived or never will, and has left the table.
	writeSeen
)

// Row is a write as one informer sees it, and a row of that informer's table (table.go).
type Row struct {
	write
	table *table
	// progress is its writeState, which only changes under the table's mutex.
	progress atomic.Int32

	// Until the response, before is what the store had under the name in the URL, or nil. flight is nil unless the
	// write can enter the overlay.
	before metav1.Object
	flight *flight

	Scope *apiserver.Scope
	// since is the time of the response.
	since time.Time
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
	// isCertain means that the informer must receive an event, so that a delay is evidence of its lag.
	isCertain bool

	// The table's mutex guards the other fields.
	lookup lookup
	// hasTimedOut means that it was still holding its object when its limit ended.
	hasTimedOut bool
	onChange    func()
	// changed is nil unless someone is waiting for the next change.
	changed chan struct{}
}

func (w *Row) state() writeState {
	return writeState(w.progress.Load())
}

const UntilItChanges = time.Duration(math.MaxInt64)

// HoldsFor returns for how much longer the write holds back its object.
func (w *Row) HoldsFor(now time.Time) time.Duration {
	switch state, with := w.state(), w.table.tracker; {
	case state >= writeOverdue:
		return 0
	case state == writeShown && !with.WaitsForCache:
		return with.Limits.Hold - now.Sub(w.since)
	default:
		return UntilItChanges
	}
}

// isAwaited says whether a read may have to wait for the write. The caller holds the mutex.
func (w *Row) isAwaited() bool {
	state := w.state()
	return state == writeAnswered || (state == writeUnknown && w.lookup.readsBack)
}

// isExpected says whether later writes of the key only arrive after this one.
func (w *Row) isExpected() bool {
	state := w.state()
	return w.isCertain && state < writeOverdue
}

// Notify returns false if nothing has to wait for the write anymore. Otherwise, each change calls onChange, without a
// lock.
func (w *Row) Notify(onChange func()) bool {
	w.table.mu.Lock()
	defer w.table.mu.Unlock()
	if w.state() >= writeOverdue {
		return false
	}
	w.onChange = onChange
	if w.state() == writeUnknown {
		w.table.planLookup(w, false)
	}
	return true
}

// nextChange returns nil unless the condition holds, which it checks under the mutex. The channel is closed at the
// write's next change.
func (w *Row) nextChange(condition func(*Row) bool) <-chan struct{} {
	w.table.mu.Lock()
	defer w.table.mu.Unlock()
	if !condition(w) {
		return nil
	}
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	return w.changed
}

// mayBeSame allows for an empty UID, which a Transform or an eviction leaves.
func mayBeSame(one, other types.UID) bool {
	return one == "" || other == "" || one == other
}

// isShownBy says whether the informer has received the write.
func (w *Row) isShownBy(view healing.CacheView) bool {
	if w.isUnknown || view.IsBlocked {
		return false
	}
	isRemoved := w.isDeletion && mayBeSame(view.Removed.UID, w.uid) &&
		view.Removed.Version > w.after && view.Removed.Version >= w.version
	switch cached := view.Cached; {
	case cached == nil && w.isUnseen:
		return isRemoved
	case cached == nil:
		return !w.isSelected || view.Reached >= w.version
	// A Transform may have removed the object's version.
	case cmp.Or(apiserver.VersionOf(cached), view.Reached) < w.version:
		return false
	case w.shows == nil:
		return true
	case cached.GetUID() == "" || w.uid == "":
		return isRemoved || w.shows(cached)
	case cached.GetUID() != w.uid: // This is a successor, or a predecessor of an object that is unseen.
		return isRemoved || !w.isUnseen
	default:
		return w.shows(cached)
	}
}

// StartWaitSpan starts a child that ends after the skipped reconcile.
func (w *Row) StartWaitSpan(ctx context.Context, identity []attribute.KeyValue) trace.Span {
	_, span := telemetry.Tracer.Start(ctx, "wait for "+w.Scope.Resource)
	span.SetAttributes(identity...)
	span.SetAttributes(telemetry.WaitReason.String("stale_cache"))
	span.SetAttributes(attribute.String("stalewatch.resource", apiserver.ResourceName(w.Scope.GroupVersionResource)))
	if w.isDeletion {
		span.SetAttributes(attribute.String("stalewatch.wait.deleted_uid", string(w.uid)))
	} else if w.version > 0 {
		span.SetAttributes(attribute.String("stalewatch.wait.version", strconv.FormatUint(w.version, 10)))
	}
	return span
}

// ReportTimeout does nothing unless the write has ended a wait with its limit.
func (w *Row) ReportTimeout(ctx context.Context, controller string) {
	if w.state() < writeOverdue || !w.hasTimedOut {
		return
	}
	resource := w.Scope.GroupResource()
	waited := time.Since(w.since).Round(time.Second)
	logger := telemetry.LoggerFrom(ctx).WithValues("resource", resource.String(), "key", w.key, "waited", waited.String())
	if w.isCertain {
		telemetry.Timeouts.WithLabelValues(controller, resource.Group, resource.Resource, telemetry.WriteMissing).Inc()
		logger.Error(nil, "The cache still lacks a write, but the next reconcile no longer waits for it")
		return
	}
	telemetry.Timeouts.WithLabelValues(controller, resource.Group, resource.Resource, telemetry.WriteInDoubt).Inc()
	logger.Info("The cache may never receive a write, so the next reconcile no longer waits for it")
}
