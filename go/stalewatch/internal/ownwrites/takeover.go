// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"sync"
	"time"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// A standby's informers are already running if the program has called IndexField. Suppose that the leader creates a Job
// and steps down. The new leader's cache may still lack that Job, and no response has told this process about it. So
// each informer that began before the election gets a write with an unknown outcome, and no gate starts until they are
// all seen. An informer that begins later lists the current state anyway.

// Election belongs to a manager with leader election.
type Election struct {
	mu     sync.Mutex
	hasWon bool
	// writes stand for those of earlier leaders.
	writes []*Row
}

// Win may only be called once the process leads. It returns the same writes each time.
func (e *Election) Win(home *healing.Group) []*Row {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.hasWon {
		return e.writes
	}
	e.hasWon = true
	for _, each := range healing.AllInformers.List() {
		own := tableOf(each)
		if each.Group.OfManager() == home && each.ReceivesWrites() && own.isRead() && !each.IsUnwatchable.Load() {
			rows := (&Row{table: own}).answer(unknownWrite(apiserver.Target{}))
			own.requestLookups(rows)
			e.writes = append(e.writes, rows...)
		}
	}
	return e.writes
}

func (e *Election) IsWon() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.hasWon
}

// AwaitSeen returns false if the context ends first.
func (w *Row) AwaitSeen(ctx context.Context, controller string) bool {
	slow := time.AfterFunc(readWaitLimit, func() {
		telemetry.LoggerFrom(ctx).Info("Waiting for a cache to receive the previous leader's writes",
			"resource", apiserver.ResourceName(w.Scope.GroupVersionResource))
	})
	defer slow.Stop()
	for {
		changed := w.nextChange(func(row *Row) bool { return row.state() < writeOverdue })
		if changed == nil {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
	w.ReportTimeout(ctx, controller)
	return true
}
