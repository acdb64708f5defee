// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"
)

// stuckAfter is the same limit as in tune and the TypeScript library.
const stuckAfter = 5 * time.Minute

type runningReconcile struct {
	run   *run
	since moment
}

// runningReconciles logs each reconcile once that has run for too long, because no metric names its object. All
// reconciles of a controller share one timer.
type runningReconciles struct {
	limit time.Duration

	mu sync.Mutex
	// unlogged has at most one entry for each worker.
	unlogged []runningReconcile
	// timer is nil unless a check is due.
	timer *time.Timer
}

func (r *runningReconciles) add(started *run, now moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unlogged = append(r.unlogged, runningReconcile{run: started, since: now})
	if r.timer == nil {
		r.timer = time.AfterFunc(r.limit, r.check)
	}
}

func (r *runningReconciles) remove(ended *run) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for at, each := range r.unlogged {
		if each.run == ended {
			last := len(r.unlogged) - 1
			r.unlogged[at] = r.unlogged[last]
			r.unlogged[last] = runningReconcile{}
			r.unlogged = r.unlogged[:last]
			return
		}
	}
}

// stop keeps the timer while a reconcile is running, because that may be what holds up the shutdown.
func (r *runningReconciles) stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.unlogged) == 0 && r.timer != nil && r.timer.Stop() {
		r.timer = nil
	}
}

func (r *runningReconciles) check() {
	now := currentMoment()
	// The logger that controller-runtime gives to a reconcile names its object.
	for _, each := range r.takeStuck(now) {
		log.FromContext(each.run).Error(nil, "Reconcile is stuck", "for", (now - each.since).Round(time.Second).String())
	}
}

func (r *runningReconciles) takeStuck(now moment) (stuck []runningReconcile) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var others []runningReconcile
	oldest := now
	for _, each := range r.unlogged {
		if now-each.since >= r.limit {
			stuck = append(stuck, each)
		} else {
			others = append(others, each)
			oldest = min(oldest, each.since)
		}
	}
	r.unlogged = others
	r.timer = nil
	if len(others) > 0 {
		r.timer = time.AfterFunc(oldest+r.limit-now, r.check)
	}
	return stuck
}
