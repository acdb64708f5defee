// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "github.com/go-logr/logr"

// awaitEarlierLeaders blocks the first time that a worker calls it, and the others with it. It returns false if the
// controller has stopped during the wait.
func (g *gate[request]) awaitEarlierLeaders() bool {
	g.takeover.Do(func() {
		home := g.cluster.Load()
		if home == nil || home.election == nil || g.framework.isMeasureOnly() {
			return
		}
		// The manager starts its runnables all at once, so a controller can be faster than ours.
		if !g.needsElection.Load() && !home.election.isWon() {
			return
		}
		ctx := logr.NewContext(g.lifetime, home.logger.WithValues("controller", g.name))
		for _, row := range home.election.win(home.group) {
			g.isBehindLeader = g.isBehindLeader || !row.awaitSeen(ctx, g.name)
		}
	})
	return !g.isBehindLeader
}
