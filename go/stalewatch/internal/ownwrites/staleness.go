// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "time"

// staleness is what the program's own writes show about how far an informer is behind. The table's mutex guards it.
type staleness struct {
	// receivedUntil is the time of the newest write whose event has arrived.
	receivedUntil time.Time
	// listedUntil is a time before the last consistent list that the package has asked for.
	listedUntil    time.Time
	highestWritten uint64
	lateness       lateness
}

// noteReceived counts only a write that has changed its object, and whose very result is in the store.
func (s *staleness) noteReceived(received *ownWrite, view cacheView) {
	isResult := view.cached != nil && versionOf(view.cached) == received.version && received.version > received.after
	if isResult && received.since.After(s.receivedUntil) {
		s.receivedUntil = received.since
	}
}

// noteRelisted gives up the writes before a consistent list that the store has taken in. One that the store still lacks
// then will never come, as after a restore of etcd.
func (s *staleness) noteRelisted(askedAt time.Time, stored uint64) {
	if askedAt.After(s.listedUntil) {
		s.listedUntil = askedAt
		s.highestWritten = min(s.highestWritten, stored)
	}
}

func (t *table) lastWritten() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.highestWritten
}

func (t *table) lag(now time.Time) cacheLag {
	t.mu.Lock()
	defer t.mu.Unlock()
	var lag cacheLag
	for _, writes := range t.writes {
		for _, write := range writes {
			if write.isCertain {
				lag.missing = max(lag.missing, now.Sub(write.since))
			}
		}
	}
	t.lateness.lagged(lag.missing, now)
	lag.late = t.lateness.held(now)
	lag.hasWrites = t.highestWritten > 0 || lag.missing > 0
	return lag
}
