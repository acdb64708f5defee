// SPDX-License-Identifier: Apache-2.0

package locks

import (
	"sync/atomic"
	"time"
)

const (
	// ReadLimit is how long a write, a reconcile or a poll waits for a Foreign.
	ReadLimit = time.Second
	// ScrapeLimit is how long a scrape waits before it reports the last known value.
	ScrapeLimit = 250 * time.Millisecond
)

// Foreign is a lock inside client-go that the program's own code can hold forever: an index function runs under
// the lock of the store, and a Transform under that of the queue. If the package waited for it, one blocked informer
// would take down the metrics endpoint, all writes of its type, and the other controllers.
type Foreign struct {
	// blockedSince is the start of a read that has exceeded its limit and still waits, or nil.
	blockedSince atomic.Pointer[time.Time]
	// IsHarmless means that none of the program's code runs under it, so a read needs no goroutine of its own.
	IsHarmless atomic.Bool
}

func (l *Foreign) BlockedFor(now time.Time) time.Duration {
	if since := l.blockedSince.Load(); since != nil {
		return now.Sub(*since)
	}
	return 0
}

// ReadBehind calls a function that takes the lock once, and returns false if that needs longer than the limit. While
// such a call still waits, later ones fail at once.
func ReadBehind[value any](lock *Foreign, limit time.Duration, read func() value) (result value, isRead bool) {
	if lock.IsHarmless.Load() {
		return read(), true
	}
	began := time.Now()
	if lock.BlockedFor(began) >= limit {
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
