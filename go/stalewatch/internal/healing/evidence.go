// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"errors"
	"time"
)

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
	if reason == i.loggedReason || scope == nil || i.isStopped.Load() || i.isDormant.Load() {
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

func (i *informer) lag(now time.Time) cacheLag {
	lag := i.writes.lag(now)
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.isSynced.Load() {
		lag.backlog = max(i.backlog.age(i.polledAt), i.pressure.age())
	}
	if !i.startedAt.IsZero() {
		lag.unchanged = now.Sub(i.movedAt)
		lag.running = now.Sub(i.startedAt)
	}
	return lag
}

// isFailing is true from a failed list or watch until one works.
func (i *informer) isFailing() bool {
	return i.health.lastReason() != ""
}
