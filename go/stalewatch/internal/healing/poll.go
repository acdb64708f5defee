// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"sync"
	"sync/atomic"
	"time"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/locks"
)

// idlePolls is how many times longer an idle informer waits for its next poll. That poll still comes well before any
// state that it has to log, which takes 90 seconds of failures.
const idlePolls = 30

// poller decides when to poll an informer: once per period while anything is going on, and rarely otherwise. It starts
// with the first wake, and ends when a poll doesn't ask for another.
type poller struct {
	period time.Duration
	// poll is nil for an informer that isn't followed.
	poll func() (next nextPoll)
	// isWoken means that something has happened since the last poll began.
	isWoken atomic.Bool
	// isIdle means that the last poll saw the informer at rest, and nothing has woken it since.
	isIdle atomic.Bool

	mu    sync.Mutex
	timer *time.Timer
}

type nextPoll int

const (
	pollSoon nextPoll = iota
	pollRarely
	pollNever
)

// Wake is cheap enough to call for every event.
func (p *poller) Wake() {
	if p.isWoken.Load() || p.isWoken.Swap(true) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.poll == nil:
		p.isWoken.Store(false)
	case p.timer == nil:
		p.timer = time.AfterFunc(clock.UntilTick(p.period), p.run)
	case p.isIdle.Swap(false) && p.timer.Stop():
		p.timer.Reset(clock.UntilTick(p.period))
	}
}

func (p *poller) init(period time.Duration, poll func() nextPoll) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.period = period
	p.poll = poll
}

func (p *poller) run() {
	// What has woken the poller may not have reached the store yet, so it takes one more poll to be sure.
	wasWoken := p.isWoken.Swap(false)
	next := p.poll()
	p.mu.Lock()
	defer p.mu.Unlock()
	isIdle := next == pollRarely && !wasWoken && !p.isWoken.Load()
	p.isIdle.Store(isIdle)
	if isIdle {
		p.timer.Reset(clock.UntilTick(idlePolls * p.period))
	} else if next != pollNever {
		// A poll that ran late still gets a fair period, because an informer remembers removals for only two.
		p.timer.Reset(p.period/2 + clock.UntilTickAfter(p.period, p.period/2))
	}
}

// poll finds what no event tells: that a wait has reached its limit, that a bookmark or a new list has passed a write,
// and that the informer has stopped.
func (i *Informer) poll() nextPoll {
	seen := i.look(locks.ReadLimit)
	i.isSynced.Store(i.hasSynced())
	neverRan := i.Group.OfManager().HasEnded() && !i.isSynced.Load() && !i.hasSentRequest.Load()
	if seen.isStopped || neverRan {
		i.isStopped.Store(true)
		AllInformers.Remove(i)
	}
	// An informer that has synced without a call of its source has another one.
	if !i.hasAnswer.Load() && i.isSynced.Load() {
		i.revealing.Do(func() { go i.Source.revealScope() })
	}
	i.Writes.CheckAll(i.advance(seen, time.Now()))
	isHandling := i.Handlers.Poll(time.Now())
	i.logState(time.Now())
	switch {
	case i.isStopped.Load():
		return pollNever
	case isHandling || !i.isAtRest():
		return pollSoon
	default:
		return pollRarely
	}
}

// isAtRest is true if only a new event, write or request could change what a poll finds. Only poll calls it.
func (i *Informer) isAtRest() bool {
	// Without its watches, the package sees neither an informer's bookmarks nor its end.
	if !i.Source.hasWatched.Load() || !i.isSynced.Load() || i.loggedReason != "" || !i.Health.isWatching() {
		return false
	}
	if i.Progress.isBehind() || !i.Writes.IsSettled() {
		return false
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	return len(i.olderRemovals)+len(i.backlog.marks) == 0 && i.pressure.age() == 0
}
