// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "time"

// lagHolds is the time for which a cache counts as lagging after the last evidence.
const lagHolds = 2 * time.Minute

// lateness remembers that writes reach a cache late. With a constant delay, the age of the oldest missing write falls
// whenever one arrives, however late, and an alert on it would flap. So a delay above lagBudget is remembered until a
// write arrives in time, or for lagHolds. A single delay is no pattern, and is also forgotten when the cache has caught
// up.
type lateness struct {
	// rises counts how often the lag has risen above the budget since a write has arrived in time.
	rises       int
	isAbove     bool
	hasCaughtUp bool
	last        time.Duration
	lastAt      time.Time
}

// lagged notes a lower bound of the lag. One within the budget shows no progress.
func (l *lateness) lagged(lag time.Duration, now time.Time) {
	wasAbove := l.isAbove
	l.isAbove = lag > lagBudget
	if !l.isAbove {
		return
	}
	if now.Sub(l.lastAt) > lagHolds {
		l.rises = 1
	} else if !wasAbove {
		l.rises++
	}
	l.hasCaughtUp = false
	l.last = lag
	l.lastAt = now
}

func (l *lateness) arrived(delay time.Duration, now time.Time) {
	l.lagged(delay, now)
	if delay <= lagBudget {
		l.rises = 0
	}
}

func (l *lateness) caughtUp() {
	l.hasCaughtUp = true
	l.isAbove = false
}

// held returns the last lag above the budget while the cache counts as lagging, and otherwise 0.
func (l *lateness) held(now time.Time) time.Duration {
	isPattern := l.rises > 1 || (l.rises == 1 && !l.hasCaughtUp)
	if !isPattern || now.Sub(l.lastAt) > lagHolds {
		return 0
	}
	return l.last
}
