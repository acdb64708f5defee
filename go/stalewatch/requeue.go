// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"sync"
	"time"
	"unicode/utf8"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// RequeueAfter returns a result that requeues the object, and gives its interval a name in metrics and traces, such as
// "DriftCheck". ctx is that of the reconcile.
//
// A plain RequeueAfter counts under the name of its range, such as "UpTo1m". So do the names of a controller after its
// first 32.
func RequeueAfter(ctx context.Context, interval string, after time.Duration) reconcile.Result {
	if current := runFrom(ctx); current != nil {
		current.nameInterval(after, interval)
	}
	return reconcile.Result{RequeueAfter: after}
}

const maxNamedIntervals = 32

var ranges = []struct {
	name string
	upTo time.Duration
}{
	{"UpTo1s", time.Second},
	{"UpTo10s", 10 * time.Second},
	{"UpTo1m", time.Minute},
	{"UpTo10m", 10 * time.Minute},
	{"UpTo1h", time.Hour},
}

const lastRange = "Over1h"

func rangeOf(after time.Duration) string {
	for _, each := range ranges {
		if after <= each.upTo {
			return each.name
		}
	}
	return lastRange
}

type requeue struct {
	interval string
	due      time.Time
}

// intervals measures the requeues of one controller.
type intervals struct {
	controller string

	mu    sync.Mutex
	names map[string]bool
}

func (i *intervals) start(name string, after time.Duration) *requeue {
	if i.allows(name) {
		requeueInterval.WithLabelValues(i.controller, name).Set(after.Seconds())
	} else {
		name = rangeOf(after)
	}
	i.createCounters(name)
	requeueLateness.WithLabelValues(i.controller, name)
	requeueDelay.WithLabelValues(i.controller, name).Observe(after.Seconds())
	return &requeue{interval: name, due: time.Now().Add(after)}
}

// createCounters lets the counters of an interval start at 0, because a rate misses the first increase of a new series.
func (i *intervals) createCounters(name string) {
	for _, outcome := range []string{"fired", "superseded", "dropped"} {
		requeues.WithLabelValues(i.controller, name, outcome)
	}
}

func (i *intervals) allows(name string) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.names == nil {
		i.names = map[string]bool{}
	}
	if name != "" && utf8.ValidString(name) && len(i.names) < maxNamedIntervals {
		i.names[name] = true
	}
	return i.names[name]
}

// end is for the start of the next reconcile. ended may be nil.
func (i *intervals) end(ended *requeue, now time.Time) {
	if ended == nil {
		return
	}
	if now.Before(ended.due) {
		requeues.WithLabelValues(i.controller, ended.interval, "superseded").Inc()
		return
	}
	requeues.WithLabelValues(i.controller, ended.interval, "fired").Inc()
	requeueLateness.WithLabelValues(i.controller, ended.interval).Observe(now.Sub(ended.due).Seconds())
}

// drop is for the end of the controller. dropped may be nil.
func (i *intervals) drop(dropped *requeue) {
	if dropped != nil {
		requeues.WithLabelValues(i.controller, dropped.interval, "dropped").Inc()
	}
}
