// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "time"

// staleness is what the program's own writes show about how far an informer is behind. The informer's mutex guards it.
type staleness struct {
	// receivedUntil is the time of the newest write whose event has arrived.
	receivedUntil time.Time
	// listedUntil is a time before the last consistent list that the package has asked for.
	listedUntil    time.Time
	highestWritten uint64
	lateness       lateness
	startedAt      time.Time
	// version is that of the store at the last poll, and movedAt the time at which it has last changed.
	version uint64
	movedAt time.Time
}

func (s *staleness) noteVersion(version uint64, now time.Time) {
	if version != s.version {
		s.version = version
		s.movedAt = now
	}
}

// noteReceived counts only a write that has changed its object, and whose very result is in the store.
func (s *staleness) noteReceived(received *ownWrite, view cacheView) {
	isResult := view.cached != nil && versionOf(view.cached) == received.version && received.version > received.after
	if isResult && received.since.After(s.receivedUntil) {
		s.receivedUntil = received.since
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

func (i *informer) lag(now time.Time) cacheLag {
	i.mu.Lock()
	defer i.mu.Unlock()
	var lag cacheLag
	for _, writes := range i.writes {
		for _, write := range writes {
			if write.isCertain {
				lag.missing = max(lag.missing, now.Sub(write.since))
			}
		}
	}
	i.lateness.lagged(lag.missing, now)
	lag.late = i.lateness.held(now)
	if i.isSynced.Load() {
		lag.backlog = max(i.backlog.age(i.polledAt), i.pressure.age())
	}
	lag.hasWrites = i.highestWritten > 0 || lag.missing > 0
	if !i.startedAt.IsZero() {
		lag.unchanged = now.Sub(i.movedAt)
		lag.running = now.Sub(i.startedAt)
	}
	return lag
}
