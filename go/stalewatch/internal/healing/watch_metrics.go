// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// The values of the label "change".
const (
	changeAdded   = "added"
	changeUpdated = "updated"
	changeDeleted = "deleted"
)

// The values of the label "purpose".
const (
	PurposeCache = "cache"
	purposeHead  = "head"
)

// The reasons for the restart of a watch, besides FailureLabels.
const (
	restartEnded      = "ended"
	restartEndedEarly = "ended_early"
	restartRelist     = "relist"
)

func seriesOf(cached *apiserver.Scope, of *prometheus.CounterVec, labels ...string) prometheus.Counter {
	return of.WithLabelValues(append([]string{cached.Group, cached.Version, cached.Resource}, labels...)...)
}

func (i *Informer) Count(of *prometheus.CounterVec, labels ...string) {
	if scope := i.Scope.Load(); scope != nil {
		seriesOf(scope, of, labels...).Inc()
	}
}

// createCacheSeries lets the series of a type start at 0, because a rate misses the first increase of a new series.
func (g *Group) createCacheSeries(cached *apiserver.Scope) {
	seriesOf(cached, telemetry.WatchRenewals, renewalQuiet)
	seriesOf(cached, telemetry.WatchRenewals, renewalMissedChanges)
	seriesOf(cached, telemetry.Relists, relistRewind)
	seriesOf(cached, telemetry.Relists, relistVerification)
	for _, label := range []string{restartEnded, restartEndedEarly, restartRelist} {
		seriesOf(cached, telemetry.WatchRestarts, label, PurposeCache)
	}
	if g.AuditEvery > 0 {
		for _, change := range []string{changeAdded, changeUpdated, changeDeleted} {
			seriesOf(cached, telemetry.MissedEvents, change)
		}
	}
	seriesOf(cached, telemetry.ListFailures, cachestate.LabelVersionTooLarge, purposeHead)
	for _, label := range cachestate.FailureLabels {
		seriesOf(cached, telemetry.WatchRestarts, label, PurposeCache)
		seriesOf(cached, telemetry.ListFailures, label, PurposeCache)
		seriesOf(cached, telemetry.ListFailures, label, purposeHead)
	}
}
