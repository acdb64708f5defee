// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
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

// cacheLag is the part of the evidence that comes from the program's writes.
type cacheLag struct {
	// hasWrites is false until the program has written something that concerns the cache.
	hasWrites bool
	// missing is the age of the oldest write that the store must receive.
	missing time.Duration
	// late is the last delay above the budget, for as long as lateness holds it.
	late time.Duration
	// unchanged is the time for which the version of the store has stood still.
	unchanged time.Duration
	// backlog is the time for which an event has been waiting between the watch and the store.
	backlog time.Duration
	// running is the time since the informer's first request.
	running time.Duration
}
