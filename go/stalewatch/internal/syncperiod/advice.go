// SPDX-License-Identifier: Apache-2.0

package syncperiod

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// The TypeScript library exports the objects and their duration without "estimated", because it knows its resyncs.
// Here they are inferred from the objects that the controller has reconciled.
var (
	estimatedObjects = prometheus.NewDesc("stalewatch_sync_period_estimated_objects",
		"Number of cached objects that the controller has reconciled, and so expects from a resync.",
		[]string{"controller"}, nil)
	estimatedReconciles = prometheus.NewDesc("stalewatch_sync_period_estimated_reconciles",
		"Expected reconciles per sync period: one per object for each type that has enqueued it.",
		[]string{"controller"}, nil)
	estimatedSeconds = prometheus.NewDesc("stalewatch_sync_period_estimated_reconcile_seconds",
		"Mean duration of the last reconcile of each object that the controller expects from a resync.",
		[]string{"controller"}, nil)
	recommendedSeconds = prometheus.NewDesc("stalewatch_sync_period_recommended_seconds",
		"Recommended sync period. Absent without enough data, or if no period would help.", []string{"controller"}, nil)
)

func init() {
	telemetry.AddCollector(collectPeriods, telemetry.SyncPeriod)
	telemetry.AddCollector(collectResyncs, estimatedObjects, estimatedReconciles, estimatedSeconds, recommendedSeconds)
}

// resyncEstimates maps the name of a controller to the *Estimate of the last gate with that name.
var resyncEstimates sync.Map

// periodSetting identifies the controllers that share a period. A type with another period has a setting of its own.
type periodSetting struct {
	group   *healing.Group
	seconds float64
}

// sharedPeriods gives each controller that has a recommendation the longest one among those with the same setting.
func sharedPeriods(workloads map[string]workload) map[string]float64 {
	longest := map[periodSetting]float64{}
	for _, each := range workloads {
		longest[each.setting()] = max(longest[each.setting()], each.recommendedPeriod())
	}
	periods := map[string]float64{}
	for controller, each := range workloads {
		if each.recommendedPeriod() > 0 {
			periods[controller] = longest[each.setting()]
		}
	}
	return periods
}

func collectResyncs(out chan<- prometheus.Metric) {
	workloads := map[string]workload{}
	for key, estimate := range resyncEstimates.Range {
		controller := key.(string)
		measured, isKnown := estimate.(*Estimate).Workload(time.Now())
		if !isKnown {
			continue
		}
		out <- telemetry.GaugeValue(estimatedObjects, measured.Objects, controller)
		out <- telemetry.GaugeValue(estimatedReconciles, measured.reconciles, controller)
		if measured.Objects > 0 {
			out <- telemetry.GaugeValue(estimatedSeconds, measured.ReconcileSeconds, controller)
		}
		workloads[controller] = measured
	}
	for controller, period := range sharedPeriods(workloads) {
		out <- telemetry.GaugeValue(recommendedSeconds, period, controller)
	}
}

// workload is what the recommended period depends on.
type workload struct {
	Objects          float64
	ReconcileSeconds float64
	Workers          float64
	// ChangeLoad is the share of the workers' time that changes, requeues and retries take.
	ChangeLoad float64
	ErrorShare float64
	// SyncPeriodSeconds is 0 if resyncs are off.
	SyncPeriodSeconds float64
	HistorySeconds    float64

	// reconciles is the number per period, which exceeds Objects if the controller owns or watches other types.
	reconciles   float64
	group        *healing.Group
	dropsResyncs bool
}

func (w workload) setting() periodSetting {
	return periodSetting{w.group, w.SyncPeriodSeconds}
}

// periodsUntilResync is certain to have a resync: controller-runtime skips the first, and adds up to a tenth.
const periodsUntilResync = 2.2

// dropCheck has the result of the last search for resyncs, and the totals at that time.
type dropCheck struct {
	isDropping bool
	history    float64
	objects    int
	reconciles int
	busy       time.Duration
}

// dropsResyncs reports whether free workers have had far fewer reconciles than resyncs bring, as happens with a
// predicate. The caller holds the mutex.
func (e *Estimate) dropsResyncs(objects int, history, period float64) bool {
	before := e.drops
	seconds := history - before.history
	if period == 0 || seconds < periodsUntilResync*period {
		return before.isDropping
	}
	if before.history == 0 {
		// The first list is not a resync.
		before.objects = objects
		before.reconciles = objects
	}
	expected := float64(min(objects, before.objects)) * seconds / period
	isFree := e.running < e.workers && (e.busy-before.busy).Seconds() < 0.7*float64(e.workers)*seconds
	isDropping := isFree && float64(e.reconciles-before.reconciles) < 0.25*expected
	e.drops = dropCheck{isDropping, history, objects, e.reconciles, e.busy}
	return isDropping
}

func (e *Estimate) Workload(now time.Time) (workload, bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	cost, isKnown := e.cost()
	if !isKnown || e.reconciles == 0 {
		return workload{}, false
	}
	history := now.Sub(e.since).Seconds()
	period := e.period(e.group).Seconds()
	// The first list takes the place of the first resync, which controller-runtime skips.
	rounds := 1.0
	if period > 0 {
		rounds += max(0, history/period-1) * float64(cost.reconciles) / float64(max(1, cost.objects))
	}
	return workload{
		Objects:           float64(cost.objects),
		ReconcileSeconds:  cost.work.Seconds() / float64(max(1, cost.objects)),
		Workers:           float64(e.workers),
		ChangeLoad:        max(0, e.busy.Seconds()-rounds*cost.work.Seconds()) / (float64(e.workers) * history),
		ErrorShare:        float64(e.failures) / float64(e.reconciles),
		SyncPeriodSeconds: period,
		HistorySeconds:    history,
		reconciles:        float64(cost.reconciles),
		group:             e.group,
		dropsResyncs:      e.dropsResyncs(cost.objects, history, period),
	}, true
}

const (
	hour = 3600
	day  = 24 * hour
)

// usualPeriods are in seconds.
var usualPeriods = []float64{
	10, 15, 20, 30, 60, 120, 180, 300, 600, 900, 1200, 1800,
	hour, 2 * hour, 3 * hour, 4 * hour, 6 * hour, 8 * hour, 10 * hour, 12 * hour, day,
}

// recommendedPeriod returns seconds, or 0 if no period helps. It is the rule of `stalewatch tune` without any flag.
// The tests of both compare their answers with testdata/recommended-periods.json.
func (w workload) recommendedPeriod() float64 {
	// The workers may be 70 % busy, and a resync may take half of a period, which informers shorten by up to a tenth.
	free := 0.9 * min(0.7-w.ChangeLoad, (1-w.ChangeLoad)/2)
	work := max(w.Objects, w.reconciles) * w.ReconcileSeconds / (1 - w.ErrorShare) / w.Workers
	safe := max(work/free, w.ReconcileSeconds)
	if w.Objects == 0 || w.dropsResyncs || w.ErrorShare > 0.2 || free <= 0 || safe > day {
		return 0
	}
	// Resyncs are worth a fifth of the workers' time. A short history is a weak reason for a change.
	shortest := max(safe, min(work/0.2, day))
	doubt := 1.1
	if w.HistorySeconds < day {
		doubt = 1.5
	} else if w.HistorySeconds < 7*day {
		doubt = 1.2
	}
	today := w.SyncPeriodSeconds
	if today >= max(safe, shortest/doubt) && today <= day*doubt {
		return today
	}
	if today == 0 {
		today = Default.Seconds()
	}
	for _, usual := range usualPeriods {
		if usual >= max(shortest, today) {
			return usual
		}
	}
	return day
}
