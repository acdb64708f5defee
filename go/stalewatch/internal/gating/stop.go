// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"context"

	"stalewatch.dev/go/stalewatch/internal/coverage"
)

// stop is for the end of the gate's controller.
func (g *Gate[request]) stop() {
	g.end()
	g.dropRequeues()
	g.releaseResources()
}

// stopWithManager is for a gate without a queue, which can't tell when its controller ends. cluster may be nil.
func (g *Gate[request]) stopWithManager(cluster *coverage.Cluster) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue == nil && cluster != nil {
		context.AfterFunc(cluster.Lifetime, g.stop)
	}
}

// dropRequeues counts the requeues that will never fire.
func (g *Gate[request]) dropRequeues() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for req, state := range g.objects {
		g.intervals.Drop(state.requeue)
		state.requeue = nil
		g.prune(req, state)
	}
}

// releaseResources ends the timers and gauges that refer to the gate, and through its reconciler to a whole cache. A
// reconcile that outlasts the controller may bring them back, so it calls this again.
func (g *Gate[request]) releaseResources() {
	g.running.stop()
	g.Causes.Loops.Stop()
	g.resyncs.Unexport(g.Name)
	if home := g.cluster.Load(); home != nil {
		home.RemoveController(g.Name, g)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for resource := range g.written {
		longestWaits.CompareAndDelete(waitKey{g.Name, resource}, g)
	}
}
