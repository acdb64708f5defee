// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"errors"
	"time"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

func (i *Informer) Evidence(now time.Time) cachestate.Evidence {
	found := cachestate.Evidence{CacheLag: i.Lag(now), Handling: time.Duration(i.Handlers.longestCall.Load())}
	// Without a watch, it's normal for a write to be missing until the next list.
	if i.IsUnwatchable.Load() {
		found.Missing, found.Late = 0, 0
	}
	i.Health.addTo(&found, now)
	i.Progress.addTo(&found, now)
	if blocked := i.storeLock.BlockedFor(now); blocked >= cachestate.StalledAfter {
		found.Failure = cachestate.ReasonStopped
		found.Failing = blocked
	}
	if found.Running > cachestate.StalledAfter && !i.hasSynced() {
		found.Unsynced = found.Running
		found.Failure = i.Health.lastReason()
	}
	return found
}

// logState writes one line for each change of the reason. Only poll calls it.
func (i *Informer) logState(now time.Time) {
	found := i.Evidence(now)
	state, reason := found.Decide()
	scope := i.Scope.Load()
	if reason == i.loggedReason || scope == nil || i.isStopped.Load() || i.IsDormant.Load() {
		return
	}
	i.loggedReason = reason
	logger := i.Logger()
	if state == cachestate.StateOK {
		logger.Info("Cache has recovered")
		return
	}
	var err error
	// The error of a decoder or of the storage can quote the object.
	if found.Message != "" && scope.Resource != "secrets" {
		err = errors.New(found.Message)
	}
	logger.Error(err, "Cache is stale", "state", state, "reason", reason, "remedy", cachestate.RemedyOf(reason))
}

func (i *Informer) Lag(now time.Time) cachestate.CacheLag {
	lag := i.Writes.Lag(now)
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.isSynced.Load() {
		lag.Backlog = max(i.backlog.age(i.polledAt), i.pressure.age())
	}
	if !i.startedAt.IsZero() {
		lag.Unchanged = now.Sub(i.movedAt)
		lag.Running = now.Sub(i.startedAt)
	}
	return lag
}

// IsFailing is true from a failed list or watch until one works.
func (i *Informer) IsFailing() bool {
	return i.Health.lastReason() != ""
}
