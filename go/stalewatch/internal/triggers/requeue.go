// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"sync"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
)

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

// timer is a delayed add of a queue. The zero value means none.
type timer struct {
	interval *intervalSeries
	due      moment
}

type requeue struct {
	timer
	// first is the timer that will fire: this one, or an earlier one that has remained in the queue.
	first   timer
	askedBy *predecessor
}

// intervalSeries has the counters of one interval.
type intervalSeries struct {
	name       string
	fired      prometheus.Counter
	superseded prometheus.Counter
	dropped    prometheus.Counter
	work       workSeries

	// The histograms start with the first requeue.
	firstUse sync.Once
	delay    prometheus.Observer
	lateness prometheus.Observer
}

// intervals measures the requeues of one controller.
type intervals struct {
	controller string

	mu     sync.Mutex
	names  map[string]bool
	series map[string]*intervalSeries
}

func (i *intervals) start(name string, after time.Duration, remaining timer) *requeue {
	if i.allows(name) {
		requeueInterval.WithLabelValues(i.controller, name).Set(after.Seconds())
	} else {
		name = rangeOf(after)
	}
	series := i.createCounters(name)
	series.firstUse.Do(func() {
		series.delay = requeueDelay.WithLabelValues(i.controller, name)
		series.lateness = requeueLateness.WithLabelValues(i.controller, name)
	})
	series.delay.Observe(after.Seconds())
	now := currentMoment()
	// The sum overflows for the longest durations.
	asked := timer{interval: series, due: max(now+after, after)}
	if remaining.due != 0 && remaining.due < asked.due {
		return &requeue{timer: asked, first: remaining}
	}
	return &requeue{timer: asked, first: asked}
}

// createCounters lets the counters of an interval start at 0, because a rate misses the first increase of a new series.
func (i *intervals) createCounters(name string) *intervalSeries {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.series == nil {
		i.series = map[string]*intervalSeries{}
	}
	series := i.series[name]
	if series == nil {
		series = &intervalSeries{
			name:       name,
			fired:      requeues.WithLabelValues(i.controller, name, "fired"),
			superseded: requeues.WithLabelValues(i.controller, name, "superseded"),
			dropped:    requeues.WithLabelValues(i.controller, name, "dropped"),
			work:       newWorkSeries(i.controller, causeRequeue, name),
		}
		i.series[name] = series
	}
	return series
}

// createRanges does so for the intervals of plain requeues.
func (i *intervals) createRanges() {
	for _, each := range ranges {
		i.createCounters(each.name)
	}
	i.createCounters(lastRange)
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
func (i *intervals) end(ended *requeue, now moment) {
	if ended == nil {
		return
	}
	if now < ended.due {
		ended.interval.superseded.Inc()
		return
	}
	ended.interval.fired.Inc()
	var span trace.SpanContext
	if ended.askedBy != nil {
		span = ended.askedBy.span
	}
	observeWithExemplar(ended.interval.lateness, now-ended.due, span)
}

// drop is for the end of the controller. dropped may be nil.
func (i *intervals) drop(dropped *requeue) {
	if dropped != nil {
		dropped.interval.dropped.Inc()
	}
}
