// SPDX-License-Identifier: Apache-2.0

package cachestate

import (
	"cmp"
	"time"
)

const (
	// LagBudget is the delay up to which a cache counts as fresh.
	LagBudget = 30 * time.Second
	// StalledAfter outlasts a restart of the API server, and client-go's longest backoff of one minute.
	StalledAfter = 90 * time.Second
	// StalledDeadWatches gives a new connection one chance.
	StalledDeadWatches = 2
)

// The values of the label "state" of stalewatch_own_cache_state.
const (
	StateOK          = "ok"
	StateLagging     = "lagging"
	StateStalled     = "stalled"
	StateNeverSynced = "never_synced"
)

var CacheStates = []string{StateOK, StateLagging, StateStalled, StateNeverSynced}

// The values of the label "reason" of stalewatch_own_cache_stale_info.
const (
	ReasonForbidden      = "forbidden"
	ReasonUnauthorized   = "unauthorized"
	ReasonNotServed      = "not_served"
	ReasonUndecodable    = "undecodable"
	ReasonConversion     = "conversion"
	ReasonThrottled      = "throttled"
	ReasonServerError    = "server_error"
	ReasonUnreachable    = "unreachable"
	ReasonSilent         = "silent"
	reasonRewound        = "rewound"
	ReasonStopped        = "stopped"
	reasonLate           = "late"
	ReasonListing        = "listing"
	ReasonBacklog        = "backlog"
	ReasonBlockedHandler = "blocked_handler"
)

// Evidence is all that the state of a cache depends on.
type Evidence struct {
	CacheLag
	// Unsynced is the time for which the informer has run without completing its first list.
	Unsynced time.Duration
	// Failure is the reason why no watch works, or empty. failing is the time for which that is proven.
	Failure string
	Failing time.Duration
	// Message is the text of the last error, for the log.
	Message     string
	DeadWatches int
	IsRewound   bool
	// Handling is the time for which an event handler has been in one call.
	Handling time.Duration
}

// Decide is the same rule as in the TypeScript library, whose store and handlers can't fall behind its watch. The tests
// of both read testdata/cache-states.json.
func (e Evidence) Decide() (state, reason string) {
	switch {
	case e.Unsynced > StalledAfter:
		return StateNeverSynced, cmp.Or(e.Failure, ReasonListing)
	case e.Failing >= StalledAfter:
		return StateStalled, e.Failure
	case e.IsRewound:
		return StateStalled, reasonRewound
	case min(e.Backlog, e.Unchanged) >= StalledAfter:
		return StateStalled, ReasonStopped
	case e.DeadWatches >= StalledDeadWatches:
		return StateStalled, cmp.Or(e.Failure, ReasonSilent)
	case e.Backlog > LagBudget:
		return StateLagging, ReasonBacklog
	case min(e.Missing, e.Unchanged) >= StalledAfter:
		return StateStalled, cmp.Or(e.Failure, ReasonSilent)
	case max(e.Missing, e.Late) > LagBudget:
		return StateLagging, cmp.Or(e.Failure, reasonLate)
	case e.Handling > LagBudget:
		return StateLagging, ReasonBlockedHandler
	default:
		return StateOK, ""
	}
}

// CacheLag is the part of the evidence that comes from the program's writes.
type CacheLag struct {
	// HasWrites is false until the program has written something that concerns the cache.
	HasWrites bool
	// Missing is the age of the oldest write that the store must receive.
	Missing time.Duration
	// Late is the last delay above the budget, for as long as lateness holds it.
	Late time.Duration
	// Unchanged is the time for which the version of the store has stood still.
	Unchanged time.Duration
	// Backlog is the time for which an event has been waiting between the watch and the store.
	Backlog time.Duration
	// Running is the time since the informer's first request.
	Running time.Duration
}
