// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"math/rand/v2"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// watchTiming says when a watch works, and when it is replaced.
type watchTiming struct {
	tick time.Duration
	// settle is the time after which an open watch works, and has delivered what was waiting for it.
	settle time.Duration
	// quiet, plus up to jitter, is the time without a new version after which a watch is renewed. It is longer than the
	// usual minute between two bookmarks.
	quiet  time.Duration
	jitter time.Duration
	// probe is the timeout of the watch after a renewal. A watch may outlive its timeout by grace.
	probe time.Duration
	grace time.Duration
	// patience adds to grace once the cache has stalled. Otherwise a watch that is only very late would never deliver.
	patience time.Duration
}

var defaultTiming = watchTiming{
	tick:     time.Second,
	settle:   5 * time.Second,
	quiet:    70 * time.Second,
	jitter:   20 * time.Second,
	probe:    30 * time.Second,
	grace:    25 * time.Second,
	patience: 145 * time.Second,
}

const (
	// resumableFor leaves time for a probe within the 5 minutes of history that etcd keeps by default.
	resumableFor = 4 * time.Minute
	// replayTime is the time within which a new watch starts to deliver earlier changes.
	replayTime = 2 * time.Second
	// deadWatchesPerConnection spares the other requests on the connection if a new one has not helped.
	deadWatchesPerConnection = 3
)

// The values of the label "result" of stalewatch_watch_renewals_total.
const (
	renewalQuiet         = "quiet"
	renewalMissedChanges = "missed_changes"
)

// planWatch returns a watch that is yet to be opened, with the options for its request.
func (s *observedSource) planWatch(options metav1.ListOptions, now time.Time) *observedWatch {
	timing := s.informer.cluster.timing
	planned := &observedWatch{
		source:    s,
		informer:  s.informer,
		timing:    timing,
		options:   options,
		out:       make(chan watch.Event),
		ended:     make(chan struct{}),
		openedAt:  now,
		movedAt:   now,
		quiet:     timing.quiet + rand.N(timing.jitter+1),
		isListing: options.SendInitialEvents != nil && *options.SendInitialEvents,
		isRenewal: s.hasRenewed.Swap(false),
	}
	planned.isProbe = !planned.isListing && (planned.isRenewal || s.informer.health.deadInARow() > 0)
	if planned.isProbe {
		seconds := int64(timing.probe.Seconds())
		planned.options.TimeoutSeconds = &seconds
	}
	return planned
}

// renew returns true if the watch must be replaced.
func (w *observedWatch) renew(now time.Time) bool {
	silence := now.Sub(w.movedAt)
	isOverdue := w.timeout() > 0 && now.Sub(w.openedAt) >= w.timeout()+w.informer.grace() && silence >= w.timing.grace
	isQuiet := silence >= w.quiet && !w.isProbe && !w.isListing && w.source.canResume(now)
	if !isOverdue && !isQuiet {
		return false
	}
	if isOverdue && !w.hasDelivered {
		w.informer.health.noteDead()
		if w.informer.health.deadInARow()%deadWatchesPerConnection == 1 {
			w.informer.closeConnection()
		}
	}
	w.source.hasRenewed.Store(!w.isListing)
	return true
}

// grace is the time by which the current watch may outlive its timeout.
func (i *informer) grace() time.Duration {
	timing := i.cluster.timing
	if i.health.deadInARow() < stalledDeadWatches {
		return timing.grace
	}
	return timing.grace + timing.patience
}

// canResume is false if a new watch could cost a list. A type without a watch cache, such as Events, gets no bookmarks,
// so its version expires although the open watch works.
func (s *observedSource) canResume(now time.Time) bool {
	if s.hasExpired.Load() && s.hasShortHistory.Load() {
		return false
	}
	scope := s.informer.scope.Load()
	isEvent := scope != nil && scope.Resource == "events" && (scope.Group == "" || scope.Group == "events.k8s.io")
	expires := isEvent || s.hasExpired.Load()
	return !expires || now.Sub(s.informer.progress.current().movedAt) < resumableFor
}

// wasMissed says whether a change is older than the watch that delivers it. Timestamps are rounded down to seconds.
func (w *observedWatch) wasMissed(changed metav1.Object, now time.Time) bool {
	isNew := func(at *metav1.Time) bool { return at != nil && w.openedAt.Sub(at.Time) <= time.Second }
	isNewEntry := func(entry metav1.ManagedFieldsEntry) bool { return isNew(entry.Time) }
	created := changed.GetCreationTimestamp()
	return now.Sub(w.openedAt) <= replayTime &&
		!isNew(&created) && !slices.ContainsFunc(changed.GetManagedFields(), isNewEntry)
}

func (w *observedWatch) countRenewal(result string) {
	if w.isRenewal {
		w.isRenewal = false
		w.informer.count(watchRenewals, result)
	}
}
