// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "context"

// stop is for the end of the gate's controller.
func (g *gate[request]) stop() {
	g.end()
	g.dropRequeues()
	g.releaseResources()
}

// stopWithManager is for a gate without a queue, which can't tell when its controller ends. cluster may be nil.
func (g *gate[request]) stopWithManager(cluster *cluster) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue == nil && cluster != nil {
		context.AfterFunc(cluster.lifetime, g.stop)
	}
}

// dropRequeues counts the requeues that will never fire.
func (g *gate[request]) dropRequeues() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for req, state := range g.objects {
		g.intervals.drop(state.requeue)
		state.requeue = nil
		g.prune(req, state)
	}
}

// releaseResources ends the timers and gauges that refer to the gate, and through its reconciler to a whole cache. A
// reconcile that outlasts the controller may bring them back, so it calls this again.
func (g *gate[request]) releaseResources() {
	g.running.stop()
	g.causes.loops.stop()
	g.resyncs.unexport(g.name)
	if home := g.cluster.Load(); home != nil {
		home.removeController(g.name, g)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for resource := range g.written {
		longestWaits.CompareAndDelete(waitKey{g.name, resource}, g)
	}
}
