// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"sync"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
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

// Timer is a delayed add of a queue. The zero value means none.
type Timer struct {
	Interval *IntervalSeries
	Due      clock.Moment
}

type Requeue struct {
	Timer
	// First is the timer that will fire: this one, or an earlier one that has remained in the queue.
	First   Timer
	AskedBy *telemetry.Predecessor
}

// IntervalSeries has the counters of one interval.
type IntervalSeries struct {
	Name       string
	fired      prometheus.Counter
	superseded prometheus.Counter
	dropped    prometheus.Counter
	work       workSeries

	// The histograms start with the first requeue.
	firstUse sync.Once
	delay    prometheus.Observer
	lateness prometheus.Observer
}

// Intervals measures the requeues of one controller.
type Intervals struct {
	Controller string

	mu     sync.Mutex
	names  map[string]bool
	series map[string]*IntervalSeries
}

func (i *Intervals) Start(name string, after time.Duration, remaining Timer) *Requeue {
	if i.allows(name) {
		telemetry.RequeueInterval.WithLabelValues(i.Controller, name).Set(after.Seconds())
	} else {
		name = rangeOf(after)
	}
	series := i.createCounters(name)
	series.firstUse.Do(func() {
		series.delay = telemetry.RequeueDelay.WithLabelValues(i.Controller, name)
		series.lateness = telemetry.RequeueLateness.WithLabelValues(i.Controller, name)
	})
	series.delay.Observe(after.Seconds())
	now := clock.Now()
	// The sum overflows for the longest durations.
	asked := Timer{Interval: series, Due: max(now+after, after)}
	if remaining.Due != 0 && remaining.Due < asked.Due {
		return &Requeue{Timer: asked, First: remaining}
	}
	return &Requeue{Timer: asked, First: asked}
}

// createCounters lets the counters of an interval start at 0, because a rate misses the first increase of a new series.
func (i *Intervals) createCounters(name string) *IntervalSeries {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.series == nil {
		i.series = map[string]*IntervalSeries{}
	}
	series := i.series[name]
	if series == nil {
		series = &IntervalSeries{
			Name:       name,
			fired:      telemetry.Requeues.WithLabelValues(i.Controller, name, "fired"),
			superseded: telemetry.Requeues.WithLabelValues(i.Controller, name, "superseded"),
			dropped:    telemetry.Requeues.WithLabelValues(i.Controller, name, "dropped"),
			work:       newWorkSeries(i.Controller, CauseRequeue, name),
		}
		i.series[name] = series
	}
	return series
}

// CreateRanges does so for the intervals of plain requeues.
func (i *Intervals) CreateRanges() {
	for _, each := range ranges {
		i.createCounters(each.name)
	}
	i.createCounters(lastRange)
}

func (i *Intervals) allows(name string) bool {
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

// End is for the start of the next reconcile. ended may be nil.
func (i *Intervals) End(ended *Requeue, now clock.Moment) {
	if ended == nil {
		return
	}
	if now < ended.Due {
		ended.Interval.superseded.Inc()
		return
	}
	ended.Interval.fired.Inc()
	var span trace.SpanContext
	if ended.AskedBy != nil {
		span = ended.AskedBy.Span
	}
	telemetry.ObserveWithExemplar(ended.Interval.lateness, now-ended.Due, span)
}

// Drop is for the end of the controller. dropped may be nil.
func (i *Intervals) Drop(dropped *Requeue) {
	if dropped != nil {
		dropped.Interval.dropped.Inc()
	}
}
