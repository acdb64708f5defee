// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"cmp"
	"sync"
	"time"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// health knows whether an informer has a working watch.
type health struct {
	mu sync.Mutex
	// last is the latest failure since a watch has worked. Only the time from the first failure to the latest is proven:
	// the fault may have ended during client-go's backoff.
	last    cachestate.Failure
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

func (h *health) fail(failed cachestate.Failure, now time.Time) {
	if failed.Reason == "" {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.last.Reason == "" {
		h.firstAt = now
	}
	h.lastAt = now
	// While a conversion webhook fails, only some of the API server's errors name it.
	isVague := failed.Reason == cachestate.ReasonThrottled || failed.Reason == cachestate.ReasonServerError
	if !isVague || h.last.Reason != cachestate.ReasonConversion {
		h.last = failed
	}
}

func (h *health) FailUntilAccepted(failed cachestate.Failure, now time.Time) {
	h.mu.Lock()
	h.isRejected = true
	h.mu.Unlock()
	h.fail(failed, now)
}

func (h *health) NoteAccepted() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.isRejected = false
}

// endFailure needs the mutex.
func (h *health) endFailure() {
	if !h.isRejected {
		h.last = cachestate.Failure{}
	}
}

func (h *health) lastReason() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.last.Reason
}

// isWatching is true while an open watch is waiting for changes.
func (h *health) isWatching() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.last.Reason == "" && h.overdueReason == ""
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

func (h *health) addTo(found *cachestate.Evidence, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.last.Reason != "" {
		found.Failure = h.last.Reason
		found.Failing = h.lastAt.Sub(h.firstAt)
		found.Message = h.last.Message
	}
	if overdue := now.Sub(h.dueAt); h.overdueReason != "" && overdue >= cachestate.StalledAfter {
		found.Failure = cmp.Or(found.Failure, h.overdueReason)
		found.Failing = max(found.Failing, overdue)
	}
	if h.honorsTimeouts {
		found.DeadWatches = h.deadWatches
	}
}
