// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"math"
	"slices"
	"time"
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
