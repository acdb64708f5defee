// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// workSeries counts the work for one cause, or for one interval.
type workSeries struct {
	reconciles  prometheus.Counter
	seconds     prometheus.Counter
	waitSeconds prometheus.Counter
}

func newWorkSeries(controller string, of Cause, interval string) workSeries {
	return workSeries{
		reconciles:  telemetry.WorkReconciles.WithLabelValues(controller, causeNames[of], interval),
		seconds:     telemetry.WorkSeconds.WithLabelValues(controller, causeNames[of], interval),
		waitSeconds: telemetry.WorkWaitSeconds.WithLabelValues(controller, causeNames[of], interval),
	}
}

// WorkCounters lacks CauseRequeue, whose series belong to the intervals.
type WorkCounters [CauseCount]workSeries

func NewWorkCounters(controller string) *WorkCounters {
	var counters WorkCounters
	for each := range CauseCount {
		if each != CauseRequeue {
			counters[each] = newWorkSeries(controller, each, "")
		}
	}
	return &counters
}

func (c *WorkCounters) Record(of Trigger, started, ended clock.Moment) {
	series := &c[of.cause]
	if of.cause == CauseRequeue {
		series = &of.interval.work
	}
	series.reconciles.Inc()
	series.seconds.Add((ended - started).Seconds())
	series.waitSeconds.Add((started - of.due).Seconds())
}
