// SPDX-License-Identifier: Apache-2.0

package syncperiod

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// period returns the sync period of the controller's type. While that could be one of several, it prefers the cache's
// default, and then the shortest. The caller holds the mutex.
func (e *Estimate) period(of *healing.Group) time.Duration {
	byVotes := map[int][]time.Duration{}
	most := 0
	for _, each := range healing.AllInformers.List() {
		if scope := each.Scope.Load(); each.Group == of && scope != nil {
			votes := e.votes[scope.GroupResource()]
			byVotes[votes] = append(byVotes[votes], each.SyncPeriod)
			most = max(most, votes)
		}
	}
	if periods := byVotes[most]; len(periods) > 0 && !slices.Contains(periods, of.SyncPeriod) {
		return slices.Min(periods)
	}
	return of.SyncPeriod
}

// syncPeriods maps the name of a controller to the periodSource of the last running gate with that name.
var syncPeriods sync.Map

type periodSource struct {
	estimate *Estimate
	group    *healing.Group
}

func (e *Estimate) ExportPeriod(controller string, of *healing.Group) {
	syncPeriods.Store(controller, periodSource{e, of})
}

// Unexport leaves the series of a later gate with the same name alone.
func (e *Estimate) Unexport(controller string) {
	if source, isExported := syncPeriods.Load(controller); isExported && source.(periodSource).estimate == e {
		syncPeriods.CompareAndDelete(controller, source)
	}
	resyncEstimates.CompareAndDelete(controller, e)
}

func (s periodSource) period() time.Duration {
	s.estimate.mu.Lock()
	defer s.estimate.mu.Unlock()
	return s.estimate.period(s.group)
}

func collectPeriods(out chan<- prometheus.Metric) {
	for controller, source := range syncPeriods.Range {
		out <- telemetry.GaugeValue(telemetry.SyncPeriod, source.(periodSource).period().Seconds(), controller.(string))
	}
}

// Default is that of controller-runtime.
const Default = 10 * time.Hour
