// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"time"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// staleness is what the program's own writes show about how far an informer is behind. The table's mutex guards it.
type staleness struct {
	// receivedUntil is the time of the newest write whose event has arrived.
	receivedUntil time.Time
	// listedUntil is a time before the last consistent list that the package has asked for.
	listedUntil    time.Time
	highestWritten uint64
	lateness       cachestate.Lateness
}

// noteReceived counts only a write that has changed its object, and whose very result is in the store.
func (s *staleness) noteReceived(received *Row, view healing.CacheView) {
	isResult := view.Cached != nil && apiserver.VersionOf(view.Cached) == received.version &&
		received.version > received.after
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

func (t *table) LastWritten() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.highestWritten
}

func (t *table) Lag(now time.Time) cachestate.CacheLag {
	t.mu.Lock()
	defer t.mu.Unlock()
	var lag cachestate.CacheLag
	for _, writes := range t.writes {
		for _, write := range writes {
			if write.isCertain {
				lag.Missing = max(lag.Missing, now.Sub(write.since))
			}
		}
	}
	t.lateness.Lagged(lag.Missing, now)
	lag.Late = t.lateness.Held(now)
	lag.HasWrites = t.highestWritten > 0 || lag.Missing > 0
	return lag
}
