// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// period returns the sync period of the controller's type. While that could be one of several, it prefers the cache's
// default, and then the shortest. The caller holds the mutex.
func (e *resyncEstimate) period(of *group) time.Duration {
	byVotes := map[int][]time.Duration{}
	most := 0
	for _, each := range allInformers.list() {
		if scope := each.scope.Load(); each.group == of && scope != nil {
			votes := e.votes[scope.GroupResource()]
			byVotes[votes] = append(byVotes[votes], each.syncPeriod)
			most = max(most, votes)
		}
	}
	if periods := byVotes[most]; len(periods) > 0 && !slices.Contains(periods, of.syncPeriod) {
		return slices.Min(periods)
	}
	return of.syncPeriod
}

// syncPeriods maps the name of a controller to the periodSource of the last running gate with that name.
var syncPeriods sync.Map

type periodSource struct {
	estimate *resyncEstimate
	group    *group
}

func (e *resyncEstimate) exportPeriod(controller string, of *group) {
	syncPeriods.Store(controller, periodSource{e, of})
}

// unexport leaves the series of a later gate with the same name alone.
func (e *resyncEstimate) unexport(controller string) {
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
		out <- gaugeValue(syncPeriod, source.(periodSource).period().Seconds(), controller.(string))
	}
}

// defaultSyncPeriod is that of controller-runtime.
const defaultSyncPeriod = 10 * time.Hour
