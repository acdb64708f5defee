// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"sync"
	"time"

	"k8s.io/klog/v2"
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
func (e *election) win(home *cluster) []*ownWrite {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.hasWon {
		return e.writes
	}
	e.hasWon = true
	for _, each := range allInformers.list() {
		isRead := each.isReadLive == nil || !each.isReadLive.Load()
		if each.cluster.ofManager() == home && each.receivesWrites() && isRead && !each.isUnwatchable.Load() {
			rows := (&ownWrite{informer: each}).answer(unknownWrite(target{}))
			each.requestLookups(rows)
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

// awaitEarlierLeaders blocks the first time that a worker calls it, and the others with it. It returns false if the
// controller has stopped during the wait.
func (g *Gate[request]) awaitEarlierLeaders() bool {
	g.takeover.Do(func() {
		home := g.cluster.Load()
		if home == nil || home.election == nil || g.MeasureOnly {
			return
		}
		// The manager starts its runnables all at once, so a controller can be faster than ours.
		if !g.needsElection.Load() && !home.election.isWon() {
			return
		}
		ctx := klog.NewContext(g.lifetime, home.logger.WithValues("controller", g.name))
		for _, row := range home.election.win(home) {
			g.isBehindLeader = g.isBehindLeader || !g.awaitSeen(ctx, row)
		}
	})
	return !g.isBehindLeader
}

func (g *Gate[request]) awaitSeen(ctx context.Context, row *ownWrite) bool {
	slow := time.AfterFunc(readWaitLimit, func() {
		klog.FromContext(ctx).Info("Waiting for a cache to receive the previous leader's writes",
			"resource", resourceName(row.scope.GroupVersionResource))
	})
	defer slow.Stop()
	for {
		changed := row.nextChange(func(w *ownWrite) bool { return w.state() < writeOverdue })
		if changed == nil {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
	reportTimeout(ctx, g.name, row)
	return true
}
