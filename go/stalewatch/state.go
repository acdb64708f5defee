// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"errors"
	"time"
)

const (
	// lagBudget is the delay up to which a cache counts as fresh.
	lagBudget = 30 * time.Second
	// stalledAfter outlasts a restart of the API server, and client-go's longest backoff of one minute.
	stalledAfter = 90 * time.Second
	// stalledDeadWatches gives a new connection one chance.
	stalledDeadWatches = 2
)

// The values of the label "state" of stalewatch_own_cache_state.
const (
	stateOK          = "ok"
	stateLagging     = "lagging"
	stateStalled     = "stalled"
	stateNeverSynced = "never_synced"
)

var cacheStates = []string{stateOK, stateLagging, stateStalled, stateNeverSynced}

// The values of the label "reason" of stalewatch_own_cache_stale_info.
const (
	reasonForbidden      = "forbidden"
	reasonUnauthorized   = "unauthorized"
	reasonNotServed      = "not_served"
	reasonUndecodable    = "undecodable"
	reasonConversion     = "conversion"
	reasonThrottled      = "throttled"
	reasonServerError    = "server_error"
	reasonUnreachable    = "unreachable"
	reasonSilent         = "silent"
	reasonRewound        = "rewound"
	reasonStopped        = "stopped"
	reasonLate           = "late"
	reasonListing        = "listing"
	reasonBacklog        = "backlog"
	reasonBlockedHandler = "blocked_handler"
)

// evidence is all that the state of a cache depends on.
type evidence struct {
	cacheLag
	// unsynced is the time for which the informer has run without completing its first list.
	unsynced time.Duration
	// failure is the reason why no watch works, or empty. failing is the time for which that is proven.
	failure string
	failing time.Duration
	// message is the text of the last error, for the log.
	message     string
	deadWatches int
	isRewound   bool
	// handling is the time for which an event handler has been in one call.
	handling time.Duration
}

// decide is the same rule as in the TypeScript library, whose store and handlers can't fall behind its watch. The tests
// of both read testdata/cache-states.json.
func (e evidence) decide() (state, reason string) {
	switch {
	case e.unsynced > stalledAfter:
		return stateNeverSynced, cmp.Or(e.failure, reasonListing)
	case e.failing >= stalledAfter:
		return stateStalled, e.failure
	case e.isRewound:
		return stateStalled, reasonRewound
	case min(e.backlog, e.unchanged) >= stalledAfter:
		return stateStalled, reasonStopped
	case e.deadWatches >= stalledDeadWatches:
		return stateStalled, cmp.Or(e.failure, reasonSilent)
	case e.backlog > lagBudget:
		return stateLagging, reasonBacklog
	case min(e.missing, e.unchanged) >= stalledAfter:
		return stateStalled, cmp.Or(e.failure, reasonSilent)
	case max(e.missing, e.late) > lagBudget:
		return stateLagging, cmp.Or(e.failure, reasonLate)
	case e.handling > lagBudget:
		return stateLagging, reasonBlockedHandler
	default:
		return stateOK, ""
	}
}

func (i *informer) evidence(now time.Time) evidence {
	found := evidence{cacheLag: i.lag(now), handling: time.Duration(i.handlers.longestCall.Load())}
	// Without a watch, it's normal for a write to be missing until the next list.
	if i.isUnwatchable.Load() {
		found.missing, found.late = 0, 0
	}
	i.health.addTo(&found, now)
	i.progress.addTo(&found, now)
	if blocked := i.storeLock.blockedFor(now); blocked >= stalledAfter {
		found.failure = reasonStopped
		found.failing = blocked
	}
	if found.running > stalledAfter && !i.hasSynced() {
		found.unsynced = found.running
		found.failure = i.health.lastReason()
	}
	return found
}

// logState writes one line for each change of the reason. Only poll calls it.
func (i *informer) logState(now time.Time) {
	found := i.evidence(now)
	state, reason := found.decide()
	scope := i.scope.Load()
	if reason == i.loggedReason || scope == nil || i.isStopped.Load() || i.relay.isHidden() {
		return
	}
	i.loggedReason = reason
	logger := i.logger()
	if state == stateOK {
		logger.Info("Cache has recovered")
		return
	}
	var err error
	// The error of a decoder or of the storage can quote the object.
	if found.message != "" && scope.Resource != "secrets" {
		err = errors.New(found.message)
	}
	logger.Error(err, "Cache is stale", "state", state, "reason", reason, "remedy", remedyOf(reason))
}
