// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"sync"
	"time"
)

// A standby's informers are already running if the program has called IndexField. Suppose that the leader creates a Job
// and steps down. The new leader's cache may still lack that Job, and no response has told this process about it. So
// each informer that began before the election gets a write with an unknown outcome, and no gate starts until they are
// all seen. An informer that begins later lists the current state anyway.

// election belongs to a manager with leader election.
type election struct {
	mu     sync.Mutex
	hasWon bool
	// writes stand for those of earlier leaders.
	writes []*ownWrite
}

// win may only be called once the process leads. It returns the same writes each time.
func (e *election) win(home *group) []*ownWrite {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.hasWon {
		return e.writes
	}
	e.hasWon = true
	for _, each := range allInformers.list() {
		own := tableOf(each)
		if each.group.ofManager() == home && each.receivesWrites() && own.isRead() && !each.isUnwatchable.Load() {
			rows := (&ownWrite{table: own}).answer(unknownWrite(target{}))
			own.requestLookups(rows)
			e.writes = append(e.writes, rows...)
		}
	}
	return e.writes
}

func (e *election) isWon() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.hasWon
}

// awaitSeen returns false if the context ends first.
func (w *ownWrite) awaitSeen(ctx context.Context, controller string) bool {
	slow := time.AfterFunc(readWaitLimit, func() {
		loggerFrom(ctx).Info("Waiting for a cache to receive the previous leader's writes",
			"resource", resourceName(w.scope.GroupVersionResource))
	})
	defer slow.Stop()
	for {
		changed := w.nextChange(func(row *ownWrite) bool { return row.state() < writeOverdue })
		if changed == nil {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
	w.reportTimeout(ctx, controller)
	return true
}
