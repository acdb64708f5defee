// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"slices"
	"sync"
	"time"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// stuckAfter is the same limit as in tune and the TypeScript library.
const stuckAfter = 5 * time.Minute

type runningReconcile struct {
	run      *ownwrites.Run
	since    clock.Moment
	isLogged bool
}

// runningReconciles logs each reconcile once that has run for too long, because no metric names its object. All
// reconciles of a controller share one timer.
type runningReconciles struct {
	limit time.Duration

	mu sync.Mutex
	// all has at most one entry for each worker.
	all []runningReconcile
	// timer is nil unless a check is due.
	timer *time.Timer
}

func (r *runningReconciles) add(started *ownwrites.Run, now clock.Moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, runningReconcile{run: started, since: now})
	if r.timer == nil {
		r.timer = time.AfterFunc(r.limit, r.check)
	}
}

func (r *runningReconciles) remove(ended *ownwrites.Run) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for at, each := range r.all {
		if each.run == ended {
			last := len(r.all) - 1
			r.all[at] = r.all[last]
			r.all[last] = runningReconcile{}
			r.all = r.all[:last]
			return
		}
	}
}

// stop keeps the timer while a reconcile is running, because that may be what holds up the shutdown.
func (r *runningReconciles) stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.all) == 0 && r.timer != nil && r.timer.Stop() {
		r.timer = nil
	}
}

func (r *runningReconciles) check() {
	now := clock.Now()
	// The logger that controller-runtime gives to a reconcile names its object.
	for _, each := range r.takeStuck(now) {
		telemetry.LoggerFrom(each.run).Error(nil, "Reconcile is stuck", "for", (now - each.since).Round(time.Second).String())
	}
}

func (r *runningReconciles) takeStuck(now clock.Moment) (stuck []runningReconcile) {
	r.mu.Lock()
	defer r.mu.Unlock()
	oldest := now
	for at, each := range r.all {
		if now-each.since < r.limit {
			oldest = min(oldest, each.since)
		} else if !each.isLogged {
			r.all[at].isLogged = true
			stuck = append(stuck, each)
		}
	}
	r.timer = nil
	if slices.ContainsFunc(r.all, func(each runningReconcile) bool { return !each.isLogged }) {
		r.timer = time.AfterFunc(oldest+r.limit-now, r.check)
	}
	return stuck
}

func (r *runningReconciles) longest(now clock.Moment) (longest time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, each := range r.all {
		longest = max(longest, now-each.since)
	}
	return longest
}
