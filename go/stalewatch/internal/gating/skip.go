// SPDX-License-Identifier: Apache-2.0

package gating

import "time"

// This file is for a controller that lacks the queue of Gate.Options. It calls Reconcile for an object that must wait,
// and the gate has to return some result.

// pollInterval is the time after which a gate without any queue looks at a waiting object again.
const pollInterval = 250 * time.Millisecond

// backoff mirrors the rate limiter of the controller for one object.
type backoff struct {
	// failures counts the reconciles in a row that have run, and have failed or returned Requeue.
	failures int
	// attempts is what the rate limiter has counted, which includes skips.
	attempts int
	// errors counts the reconciles in a row that have failed.
	errors int
}

func (b *backoff) fail() {
	b.failures++
	b.attempts++
}

// skip says whether a skip should count as an attempt. No result leaves the rate limiter alone: Requeue doubles the
// backoff, and success resets it. Doubling keeps a failing object from retrying at full speed, but many skips would
// delay it for minutes. So the attempts may exceed the real failures by one, and a further skip resets them.
func (b *backoff) skip() (isAttempt bool) {
	if b.attempts == 0 || b.attempts > b.failures {
		b.attempts = 0
		return false
	}
	b.attempts++
	return true
}

// resultOfSkip drops no RequeueAfter: the reconcile that follows the wait asks for its own.
func (g *Gate[request]) resultOfSkip(req request) Result {
	g.mu.Lock()
	defer g.mu.Unlock()
	if state := g.objects[req]; state != nil && state.retries.skip() {
		return Result{Requeue: true}
	}
	if !g.isSource {
		return Result{RequeueAfter: pollInterval}
	}
	return Result{}
}
