// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"math"
	"slices"
	"sync/atomic"
	"time"

	"stalewatch.dev/go/stalewatch/internal/clock"
)

// maxMarks bounds the memory of a blocked store. With fewer marks, the backlog only seems shorter than it is.
const maxMarks = 600

// backlog follows the queue between an informer's watch and its store. The informer's mutex guards it.
type backlog struct {
	// marks has the positions of the watch that the store has yet to reach, the oldest first.
	marks []mark
	// stored is the last position that it has reached. It stands in for the version of a store that has none.
	stored uint64
	// handled is the version of the last change that the package's event handler has received.
	handled uint64
	// isBusy means that the handler has received a change since the last poll.
	isBusy bool
}

// mark is where the watch was at a poll.
type mark struct {
	version uint64
	// changed leaves out bookmarks, which no handler receives.
	changed uint64
	at      time.Time
}

func (b *backlog) noteHandled(version uint64) {
	b.isBusy = true
	b.handled = version
	// A Transform has removed the version, so all we can do is assume that the queue drains between two polls.
	if version == 0 {
		b.handled = math.MaxUint64
	}
}

// advance is for each poll. ofStore is the store's own version, or 0 before client-go 0.36. Without it, the store has
// reached a mark once the handler has that change, or has nothing left to do.
func (b *backlog) advance(watched mark, ofStore uint64, isBlocked bool) {
	for len(b.marks) > 0 && !isBlocked {
		oldest := b.marks[0]
		isReached := ofStore >= oldest.version || (ofStore == 0 && (b.handled >= oldest.changed || !b.isBusy))
		if !isReached {
			break
		}
		b.stored = oldest.version
		b.marks = b.marks[1:]
	}
	b.isBusy = false
	// After a restore of etcd, the store never reaches the earlier versions.
	b.marks = slices.DeleteFunc(b.marks, func(each mark) bool { return each.version > watched.version })
	isKnown := watched.version == b.stored || (len(b.marks) > 0 && b.marks[len(b.marks)-1].version == watched.version)
	if !isKnown && len(b.marks) < maxMarks {
		b.marks = append(b.marks, watched)
	}
}

// age is for how long the oldest waiting event has been in the queue, as far as the polls have seen.
func (b *backlog) age(polledAt time.Time) time.Duration {
	if len(b.marks) == 0 {
		return 0
	}
	return polledAt.Sub(b.marks[0].at)
}

// pressureHolds bridges the time in which client-go reads a batch of events, or the last ones.
const pressureHolds = 5 * time.Second

// pressure measures for how long the watch has to wait for the informer to take its events. When its queue is long,
// client-go stops reading, so most of a backlog waits in the network, where no version shows it.
type pressure struct {
	// total is the duration of all waits that have ended, and waitingSince the start of the current one, or 0.
	total        atomic.Int64
	waitingSince atomic.Int64

	// The informer's mutex guards the other fields. start is the last poll at which the watch was still free.
	start    sample
	last     sample
	waitedAt clock.Moment
}

// sample is for how long the watch had waited up to a poll.
type sample struct {
	at     clock.Moment
	waited time.Duration
}

func (p *pressure) beginWait(now clock.Moment) {
	p.waitingSince.Store(int64(now))
}

func (p *pressure) endWait(now clock.Moment) {
	p.total.Add(int64(now) - p.waitingSince.Swap(0))
}

// advance lets the pressure last while the watch waits most of the time.
func (p *pressure) advance(now clock.Moment) {
	current := sample{at: now, waited: time.Duration(p.total.Load())}
	if since := clock.Moment(p.waitingSince.Load()); since != 0 {
		current.waited += now - since
	}
	if current.shareSince(p.last) >= 0.1 {
		p.waitedAt = now
	}
	if current.shareSince(p.start) < 0.8 || now-p.waitedAt > pressureHolds {
		p.start = current
	}
	p.last = current
}

func (s sample) shareSince(earlier sample) float64 {
	return float64(s.waited-earlier.waited) / float64(max(1, s.at-earlier.at))
}

func (p *pressure) age() time.Duration {
	return p.last.at - p.start.at
}
