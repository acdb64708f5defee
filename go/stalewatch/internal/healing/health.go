// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"sync"
	"time"
)

// health knows whether an informer has a working watch.
type health struct {
	mu sync.Mutex
	// last is the latest failure since a watch has worked. Only the time from the first failure to the latest is proven:
	// the fault may have ended during client-go's backoff.
	last    failure
	firstAt time.Time
	lastAt  time.Time
	// overdueReason applies if the informer's next step, which is due at dueAt, does not come. It is empty while an open
	// watch waits for changes, which may take any time.
	overdueReason string
	dueAt         time.Time
	// isRejected means that client-go has rejected a relayed list. Until it accepts one, a working watch proves nothing.
	isRejected bool
	// deadWatches counts those in a row that have delivered nothing, and have outlived their own timeout.
	deadWatches int
	// honorsTimeouts means that the API server has sent a bookmark, or has ended a watch in time. A mock does neither.
	honorsTimeouts bool
}

func (h *health) fail(failed failure, now time.Time) {
	if failed.reason == "" {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.last.reason == "" {
		h.firstAt = now
	}
	h.lastAt = now
	// While a conversion webhook fails, only some of the API server's errors name it.
	isVague := failed.reason == reasonThrottled || failed.reason == reasonServerError
	if !isVague || h.last.reason != reasonConversion {
		h.last = failed
	}
}

func (h *health) failUntilAccepted(failed failure, now time.Time) {
	h.mu.Lock()
	h.isRejected = true
	h.mu.Unlock()
	h.fail(failed, now)
}

func (h *health) noteAccepted() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.isRejected = false
}

// endFailure needs the mutex.
func (h *health) endFailure() {
	if !h.isRejected {
		h.last = failure{}
	}
}

func (h *health) lastReason() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.last.reason
}

// isWatching is true while an open watch is waiting for changes.
func (h *health) isWatching() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.last.reason == "" && h.overdueReason == ""
}

func (h *health) hasFailedSince(since time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.lastAt.After(since)
}

func (h *health) expectStep(overdueReason string, dueAt time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.overdueReason = overdueReason
	h.dueAt = dueAt
}

// noteOpen is for a watch that has stayed open without an error.
func (h *health) noteOpen() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.endFailure()
}

// noteAlive is for a watch that has delivered an event, or has ended at its timeout.
func (h *health) noteAlive(honorsTimeouts bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.endFailure()
	h.deadWatches = 0
	h.honorsTimeouts = h.honorsTimeouts || honorsTimeouts
}

// noteDead returns the number of dead watches in a row.
func (h *health) noteDead() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.deadWatches++
	return h.deadWatches
}

func (h *health) deadInARow() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.deadWatches
}

func (h *health) addTo(found *evidence, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.last.reason != "" {
		found.failure = h.last.reason
		found.failing = h.lastAt.Sub(h.firstAt)
		found.message = h.last.message
	}
	if overdue := now.Sub(h.dueAt); h.overdueReason != "" && overdue >= stalledAfter {
		found.failure = cmp.Or(found.failure, h.overdueReason)
		found.failing = max(found.failing, overdue)
	}
	if h.honorsTimeouts {
		found.deadWatches = h.deadWatches
	}
}
