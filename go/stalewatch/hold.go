// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// follow makes later reconciles of the request wait for the writes. ctx is that of the reconcile that has sent them.
func (g *Gate[request]) follow(
	ctx context.Context, req request, resource schema.GroupResource, writes []*missingWrite,
) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.written[resource] {
		g.written[resource] = true
		createWaitSeries(g.name, resource, g)
	}
	for _, missing := range writes {
		onEnd := func() {
			if missing.hasTimedOut {
				reportTimeout(ctx, g.name, missing)
			}
			g.release(req, resource, missing)
		}
		if missing.notify(onEnd) {
			state := g.stateOf(req)
			state.missing = append(state.missing, missing)
		}
	}
}

// hold decides about a request that has just left the queue. If it must wait, the gate counts a skip, and enqueues it
// again later. hold also returns the highest priority with which the request has left the queue during its wait.
func (g *Gate[request]) hold(ctx context.Context, req request, priority int) (highest int, isHeld bool) {
	highest, writes := g.takeBack(req, priority)
	if len(writes) == 0 {
		return highest, false
	}
	// A store can be ahead of the events that its informer has delivered.
	for _, missing := range writes {
		missing.informer.check(missing.key, 0)
	}

	_, writes = g.takeBack(req, priority)
	recheckAfter := g.releaseIfDeleted(req, writes)

	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	if state == nil || len(state.missing) == 0 || g.MeasureOnly {
		return highest, false
	}
	if recheckAfter > 0 {
		g.recheckDeletion(req, state, recheckAfter)
	}
	ctx, span := g.startSpan(ctx, req, state, currentMoment())
	defer span.End()
	for _, resource := range state.startWaits(ctx, identityOf(g.name, req)) {
		countWithExemplar(skips.WithLabelValues(g.name, resource.Group, resource.Resource), span.SpanContext())
	}
	g.outcomes.record(span, outcomeSkipped, nil)
	state.previous = newPredecessor(span, linkSkip, 0)
	state.isHeld = true
	state.priority = highest
	return highest, true
}

// takeBack ends an earlier hold, so that a write that arrives now does not cause a second reconcile. It returns the
// higher of both priorities, and the writes that are still missing.
func (g *Gate[request]) takeBack(req request, priority int) (int, []*missingWrite) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	if state == nil {
		return priority, nil
	}
	if state.isHeld {
		priority = max(priority, state.priority)
		state.isHeld = false
	}
	return priority, slices.Clone(state.missing)
}

// release forgets a write. If it was the last one of an object that is held, release enqueues the object.
func (g *Gate[request]) release(req request, resource schema.GroupResource, ended *missingWrite) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	// A deletion may have released the write just as it arrived.
	if state == nil || !slices.Contains(state.missing, ended) {
		return
	}
	state.missing = slices.DeleteFunc(state.missing, func(other *missingWrite) bool { return other == ended })
	isOfType := func(other *missingWrite) bool { return other.scope.GroupResource() == resource }
	if wait, isWaiting := state.waits[resource]; isWaiting && !slices.ContainsFunc(state.missing, isOfType) {
		delete(state.waits, resource)
		histogram := waitSeconds.WithLabelValues(g.name, resource.Group, resource.Resource)
		observeWithExemplar(histogram, time.Since(wait.since), wait.span.SpanContext())
		wait.span.End()
	}
	if state.recheck != nil && len(state.missing) == 0 {
		state.recheck.Stop()
	}
	if state.previous.is(linkSkip) && len(state.missing) == 0 {
		state.previous.endedAt = currentMoment()
	}
	if state.isHeld && len(state.missing) == 0 {
		state.isHeld = false
		if g.queue != nil {
			addWithPriority(g.queue, req, state.priority)
		}
	}
	g.prune(req, state)
}

func (g *Gate[request]) longestWait(resource schema.GroupResource) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	var longest time.Duration
	for _, state := range g.objects {
		if wait, isWaiting := state.waits[resource]; isWaiting {
			longest = max(longest, time.Since(wait.since))
		}
	}
	return longest
}

func reportTimeout(ctx context.Context, controller string, missing *missingWrite) {
	resource := missing.scope.GroupResource()
	waited := time.Since(missing.since).Round(time.Second)
	logger := log.FromContext(ctx, "resource", resource.String(), "key", missing.key, "waited", waited.String())
	if missing.isCertain {
		timeouts.WithLabelValues(controller, resource.Group, resource.Resource, writeMissing).Inc()
		logger.Error(nil, "The cache still lacks a write, but the next reconcile no longer waits for it")
		return
	}
	timeouts.WithLabelValues(controller, resource.Group, resource.Resource, writeInDoubt).Inc()
	logger.Info("The cache may never receive a write, so the next reconcile no longer waits for it")
}
