// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"sync/atomic"
	"time"
)

const (
	// readLimit is how long a write, a reconcile or a poll waits for a foreignLock.
	readLimit = time.Second
	// scrapeLimit is how long a scrape waits before it reports the last known value.
	scrapeLimit = 250 * time.Millisecond
)

// foreignLock is a lock inside client-go that the program's own code can hold forever: an index function runs under
// the lock of the store, and a Transform under that of the queue. If the package waited for it, one blocked informer
// would take down the metrics endpoint, all writes of its type, and the other controllers.
type foreignLock struct {
	// blockedSince is the start of a read that has exceeded its limit and still waits, or nil.
	blockedSince atomic.Pointer[time.Time]
	// isHarmless means that none of the program's code runs under it, so a read needs no goroutine of its own.
	isHarmless atomic.Bool
}

func (l *foreignLock) blockedFor(now time.Time) time.Duration {
	if since := l.blockedSince.Load(); since != nil {
		return now.Sub(*since)
	}
	return 0
}

// readBehind calls a function that takes the lock once, and returns false if that needs longer than the limit. While
// such a call still waits, later ones fail at once.
func readBehind[value any](lock *foreignLock, limit time.Duration, read func() value) (result value, isRead bool) {
	if lock.isHarmless.Load() {
		return read(), true
	}
	began := time.Now()
	if lock.blockedFor(began) >= limit {
		return result, false
	}
	done := make(chan value, 1)
	go func() { done <- read() }()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case result = <-done:
		return result, true
	case <-timer.C:
	}
	if since := began; lock.blockedSince.CompareAndSwap(nil, &since) {
		go func() {
			<-done
			lock.blockedSince.Store(nil)
		}()
	}
	return result, false
}
