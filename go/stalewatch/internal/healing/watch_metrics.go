// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "github.com/prometheus/client_golang/prometheus"

// The values of the label "change".
const (
	changeAdded   = "added"
	changeUpdated = "updated"
	changeDeleted = "deleted"
)

// The values of the label "purpose".
const (
	purposeCache = "cache"
	purposeHead  = "head"
)

// The reasons for the restart of a watch, besides failureLabels.
const (
	restartEnded      = "ended"
	restartEndedEarly = "ended_early"
	restartRelist     = "relist"
)

func seriesOf(cached *scope, of *prometheus.CounterVec, labels ...string) prometheus.Counter {
	return of.WithLabelValues(append([]string{cached.Group, cached.Version, cached.Resource}, labels...)...)
}

func (i *informer) count(of *prometheus.CounterVec, labels ...string) {
	if scope := i.scope.Load(); scope != nil {
		seriesOf(scope, of, labels...).Inc()
	}
}

// createCacheSeries lets the series of a type start at 0, because a rate misses the first increase of a new series.
func (g *group) createCacheSeries(cached *scope) {
	seriesOf(cached, watchRenewals, renewalQuiet)
	seriesOf(cached, watchRenewals, renewalMissedChanges)
	seriesOf(cached, relists, relistRewind)
	seriesOf(cached, relists, relistVerification)
	for _, label := range []string{restartEnded, restartEndedEarly, restartRelist} {
		seriesOf(cached, watchRestarts, label, purposeCache)
	}
	if g.auditEvery > 0 {
		for _, change := range []string{changeAdded, changeUpdated, changeDeleted} {
			seriesOf(cached, missedEvents, change)
		}
	}
	seriesOf(cached, listFailures, labelVersionTooLarge, purposeHead)
	for _, label := range failureLabels {
		seriesOf(cached, watchRestarts, label, purposeCache)
		seriesOf(cached, listFailures, label, purposeCache)
		seriesOf(cached, listFailures, label, purposeHead)
	}
}
