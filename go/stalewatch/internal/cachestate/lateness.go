// SPDX-License-Identifier: Apache-2.0

package cachestate

import "time"

// LagHolds is the time for which a cache counts as lagging after the last evidence.
const LagHolds = 2 * time.Minute

// Lateness remembers that writes reach a cache late. With a constant delay, the age of the oldest missing write falls
// whenever one arrives, however late, and an alert on it would flap. So a delay above LagBudget is remembered until a
// write arrives in time, or for LagHolds. A single delay is no pattern, and is also forgotten when the cache has caught
// up.
type Lateness struct {
	// rises counts how often the lag has risen above the budget since a write has arrived in time.
	rises       int
	isAbove     bool
	hasCaughtUp bool
	last        time.Duration
	lastAt      time.Time
}

// Lagged notes a lower bound of the lag. One within the budget shows no progress.
func (l *Lateness) Lagged(lag time.Duration, now time.Time) {
	wasAbove := l.isAbove
	l.isAbove = lag > LagBudget
	if !l.isAbove {
		return
	}
	if now.Sub(l.lastAt) > LagHolds {
		l.rises = 1
	} else if !wasAbove {
		l.rises++
	}
	l.hasCaughtUp = false
	l.last = lag
	l.lastAt = now
}

func (l *Lateness) Arrived(delay time.Duration, now time.Time) {
	l.Lagged(delay, now)
	if delay <= LagBudget {
		l.rises = 0
	}
}

func (l *Lateness) CaughtUp() {
	l.hasCaughtUp = true
	l.isAbove = false
}

// Held returns the last lag above the budget while the cache counts as lagging, and otherwise 0.
func (l *Lateness) Held(now time.Time) time.Duration {
	isPattern := l.rises > 1 || (l.rises == 1 && !l.hasCaughtUp)
	if !isPattern || now.Sub(l.lastAt) > LagHolds {
		return 0
	}
	return l.last
}
