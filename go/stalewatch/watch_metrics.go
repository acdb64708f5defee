// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "github.com/prometheus/client_golang/prometheus"

var (
	watchRenewals = counter("stalewatch_watch_renewals_total",
		"Total quiet watches that were replaced, by whether the new watch delivered changes that the old one had missed.",
		"group", "version", "resource", "result")
	watchRestarts = counter("stalewatch_watch_restarts_total", "Total watch restarts by reason.",
		"group", "version", "resource", "reason", "purpose")
	listFailures = counter("stalewatch_list_failures_total", "Total failed list requests by reason.",
		"group", "version", "resource", "reason", "purpose")
	relists = counter("stalewatch_relists_total", "Total relists by reason.", "group", "version", "resource", "reason")

	missedEvents = counter("stalewatch_missed_watch_events_total",
		"Total changes that the watch missed and a relist found.", "group", "version", "resource", "change")
)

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

func (s *scope) series(of *prometheus.CounterVec, labels ...string) prometheus.Counter {
	return of.WithLabelValues(append([]string{s.Group, s.Version, s.Resource}, labels...)...)
}

func (i *informer) count(of *prometheus.CounterVec, labels ...string) {
	if scope := i.scope.Load(); scope != nil {
		scope.series(of, labels...).Inc()
	}
}

// createCacheSeries lets the series of a type start at 0, because a rate misses the first increase of a new series.
func (c *cluster) createCacheSeries(cached *scope) {
	cached.series(watchRenewals, renewalQuiet)
	cached.series(watchRenewals, renewalMissedChanges)
	cached.series(relists, relistRewind)
	cached.series(relists, relistVerification)
	for _, label := range []string{restartEnded, restartEndedEarly, restartRelist} {
		cached.series(watchRestarts, label, purposeCache)
	}
	if c.auditEvery > 0 {
		for _, change := range []string{changeAdded, changeUpdated, changeDeleted} {
			cached.series(missedEvents, change)
		}
	}
	cached.series(listFailures, labelVersionTooLarge, purposeHead)
	for _, label := range failureLabels {
		cached.series(watchRestarts, label, purposeCache)
		cached.series(listFailures, label, purposeCache)
		cached.series(listFailures, label, purposeHead)
	}
}
