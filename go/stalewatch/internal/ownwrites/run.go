// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// run is one call of a Reconciler. It is also its context, and so reaches the transport.
type run struct {
	context.Context
	controller string
	follow     func(schema.GroupResource, []*ownWrite)
	origins    *origins
	// request is nil unless the reconcile is traced.
	request       any
	isMeasureOnly bool
	// readWait is how long its reads have waited so far.
	readWait atomic.Int64
	// correctedReads counts those whose result the overlay has changed.
	correctedReads atomic.Int64
	// hasChanged means that a write has succeeded, and is not known to have left its object as it was.
	hasChanged atomic.Bool

	mu       sync.Mutex
	hasEnded bool
	// named has the names that RequeueAfter has given to durations.
	named map[time.Duration]string
}

type runKey struct{}

func (r *run) Value(key any) any {
	if key == (runKey{}) {
		return r
	}
	return r.Context.Value(key)
}

// String keeps a log of the context from reading the fields.
func (r *run) String() string {
	return "reconcile of " + r.controller
}

// runFrom returns nil outside of a reconcile.
func runFrom(ctx context.Context) *run {
	current, _ := ctx.Value(runKey{}).(*run)
	return current
}

// controllerName is empty for nil.
func (r *run) controllerName() string {
	if r == nil {
		return ""
	}
	return r.controller
}

// adopt makes the next reconcile wait for the writes. After the end of this reconcile it refuses, and returns false: a
// goroutine that keeps writing could otherwise block the object for good.
func (r *run) adopt(resource schema.GroupResource, writes []*ownWrite) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.hasEnded {
		r.follow(resource, writes)
	}
	return !r.hasEnded
}

func (r *run) isRunning() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.hasEnded
}

func (r *run) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hasEnded = true
}

func (r *run) nameInterval(after time.Duration, name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.named == nil {
		r.named = map[time.Duration]string{}
	}
	r.named[after] = name
}

// intervalOf is empty if the duration has no name.
func (r *run) intervalOf(after time.Duration) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.named[after]
}
