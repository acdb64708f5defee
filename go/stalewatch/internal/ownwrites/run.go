// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// Run is one call of a Reconciler. It is also its context, and so reaches the transport.
type Run struct {
	context.Context
	Controller string
	Follow     func(schema.GroupResource, []*Row)
	Origins    *triggers.Origins
	// Request is nil unless the reconcile is traced.
	Request       any
	IsMeasureOnly bool
	// ReadWait is how long its reads have waited so far.
	ReadWait atomic.Int64
	// CorrectedReads counts those whose result the overlay has changed.
	CorrectedReads atomic.Int64
	// HasChanged means that a write has succeeded, and is not known to have left its object as it was.
	HasChanged atomic.Bool

	mu       sync.Mutex
	hasEnded bool
	// named has the names that RequeueAfter has given to durations.
	named map[time.Duration]string
}

type runKey struct{}

func (r *Run) Value(key any) any {
	if key == (runKey{}) {
		return r
	}
	return r.Context.Value(key)
}

// String keeps a log of the context from reading the fields.
func (r *Run) String() string {
	return "reconcile of " + r.Controller
}

// RunFrom returns nil outside of a reconcile.
func RunFrom(ctx context.Context) *Run {
	current, _ := ctx.Value(runKey{}).(*Run)
	return current
}

// controllerName is empty for nil.
func (r *Run) controllerName() string {
	if r == nil {
		return ""
	}
	return r.Controller
}

// adopt makes the next reconcile wait for the writes. After the end of this reconcile it refuses, and returns false: a
// goroutine that keeps writing could otherwise block the object for good.
func (r *Run) adopt(resource schema.GroupResource, writes []*Row) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.hasEnded {
		r.Follow(resource, writes)
	}
	return !r.hasEnded
}

func (r *Run) isRunning() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.hasEnded
}

func (r *Run) End() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hasEnded = true
}

func (r *Run) NameInterval(after time.Duration, name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.named == nil {
		r.named = map[time.Duration]string{}
	}
	r.named[after] = name
}

// IntervalOf is empty if the duration has no name.
func (r *Run) IntervalOf(after time.Duration) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.named[after]
}
