// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "github.com/prometheus/client_golang/prometheus"

// workSeries counts the work for one cause, or for one interval.
type workSeries struct {
	reconciles  prometheus.Counter
	seconds     prometheus.Counter
	waitSeconds prometheus.Counter
}

func newWorkSeries(controller string, of cause, interval string) workSeries {
	return workSeries{
		reconciles:  workReconciles.WithLabelValues(controller, causeNames[of], interval),
		seconds:     workSeconds.WithLabelValues(controller, causeNames[of], interval),
		waitSeconds: workWaitSeconds.WithLabelValues(controller, causeNames[of], interval),
	}
}

// workCounters lacks causeRequeue, whose series belong to the intervals.
type workCounters [causeCount]workSeries

func newWorkCounters(controller string) *workCounters {
	var counters workCounters
	for each := range causeCount {
		if each != causeRequeue {
			counters[each] = newWorkSeries(controller, each, "")
		}
	}
	return &counters
}

func (c *workCounters) record(of trigger, started, ended moment) {
	series := &c[of.cause]
	if of.cause == causeRequeue {
		series = &of.interval.work
	}
	series.reconciles.Inc()
	series.seconds.Add((ended - started).Seconds())
	series.waitSeconds.Add((started - of.due).Seconds())
}
