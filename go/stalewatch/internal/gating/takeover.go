// SPDX-License-Identifier: Apache-2.0

package gating

import "github.com/go-logr/logr"

// awaitEarlierLeaders blocks the first time that a worker calls it, and the others with it. It returns false if the
// controller has stopped during the wait.
func (g *Gate[request]) awaitEarlierLeaders() bool {
	g.takeover.Do(func() {
		home := g.cluster.Load()
		if home == nil || home.Election == nil || g.framework.IsMeasureOnly() {
			return
		}
		// The manager starts its runnables all at once, so a controller can be faster than ours.
		if !g.NeedsElection.Load() && !home.Election.IsWon() {
			return
		}
		ctx := logr.NewContext(g.lifetime, home.Logger.WithValues("controller", g.Name))
		for _, row := range home.Election.Win(home.Group) {
			g.isBehindLeader = g.isBehindLeader || !row.AwaitSeen(ctx, g.Name)
		}
	})
	return !g.isBehindLeader
}
