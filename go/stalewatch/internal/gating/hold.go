// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// follow makes later reconciles of the request wait for the writes. ctx is that of the reconcile that has sent them.
func (g *Gate[request]) follow(
	ctx context.Context, req request, resource schema.GroupResource, writes []*ownwrites.Row,
) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.written[resource] {
		g.written[resource] = true
		createWaitSeries(g.Name, resource, g)
	}
	for _, row := range writes {
		onChange := func() {
			row.ReportTimeout(ctx, g.Name)
			g.mu.Lock()
			defer g.mu.Unlock()
			g.release(req)
		}
		if row.Notify(onChange) {
			state := g.stateOf(req)
			state.missing = append(state.missing, row)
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
	ownwrites.Recheck(writes)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.release(req)
	state := g.objects[req]
	if state == nil || len(state.missing) == 0 || g.framework.IsMeasureOnly() {
		return highest, false
	}
	ctx, span := g.startSpan(ctx, req, state, clock.Now())
	defer span.End()
	for _, resource := range state.startWaits(ctx, telemetry.IdentityOf(g.Name, req)) {
		skips := telemetry.Skips.WithLabelValues(g.Name, resource.Group, resource.Resource)
		telemetry.CountWithExemplar(skips, span.SpanContext())
	}
	g.outcomes.record(span, outcomeSkipped, nil)
	state.previous = telemetry.NewPredecessor(span, telemetry.LinkSkip, 0)
	state.isHeld = true
	state.priority = highest
	g.releaseLater(req, state)
	return highest, true
}

// takeBack ends an earlier hold, so that a write that arrives now does not cause a second reconcile. It returns the
// higher of both priorities, and the writes that still hold the request.
func (g *Gate[request]) takeBack(req request, priority int) (int, []*ownwrites.Row) {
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
	g.release(req)
	return priority, slices.Clone(state.missing)
}

// release forgets the writes that no longer hold the request. If it's held and none is left, release enqueues it. The
// caller holds the mutex.
func (g *Gate[request]) release(req request) {
	state := g.objects[req]
	if state == nil || len(state.missing) == 0 {
		return
	}
	now := time.Now()
	state.missing = slices.DeleteFunc(state.missing, func(row *ownwrites.Row) bool { return row.HoldsFor(now) <= 0 })
	for resource, wait := range state.waits {
		isOfResource := func(row *ownwrites.Row) bool { return row.Scope.GroupResource() == resource }
		if !slices.ContainsFunc(state.missing, isOfResource) {
			delete(state.waits, resource)
			histogram := telemetry.WaitSeconds.WithLabelValues(g.Name, resource.Group, resource.Resource)
			telemetry.ObserveWithExemplar(histogram, now.Sub(wait.since), wait.span.SpanContext())
			wait.span.End()
		}
	}
	g.releaseLater(req, state)
	if state.previous.Is(telemetry.LinkSkip) && len(state.missing) == 0 {
		state.previous.EndedAt = clock.Now()
	}
	if state.isHeld && len(state.missing) == 0 {
		state.isHeld = false
		if g.queue != nil {
			g.framework.AddWithPriority(g.queue, req, state.priority)
		}
	}
	g.prune(req, state)
}

// releaseLater ends a wait for writes that reads show, because no event may come for a long time. The caller holds the
// mutex.
func (g *Gate[request]) releaseLater(req request, state *object) {
	if state.timer != nil {
		state.timer.Stop()
		state.timer = nil
	}
	if len(state.waits) == 0 {
		return
	}
	now, longest, isLimited := time.Now(), time.Duration(0), false
	for _, row := range state.missing {
		if remaining := row.HoldsFor(now); remaining != ownwrites.UntilItChanges {
			longest, isLimited = max(longest, remaining), true
		}
	}
	if isLimited {
		state.timer = time.AfterFunc(longest, func() {
			g.mu.Lock()
			defer g.mu.Unlock()
			g.release(req)
		})
	}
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
