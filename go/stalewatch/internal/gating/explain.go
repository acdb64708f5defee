// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"slices"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
)

// minWait is the shortest wait before a reconcile that gets a span.
const minWait = 10 * time.Millisecond

// startSpan starts the trace of a reconcile, with its triggers and the waits before it. A reconcile can have several
// causes, so it has no parent. state may be nil. The caller holds the mutex.
func (g *gate[request]) startSpan(
	ctx context.Context, req request, state *object, now moment,
) (context.Context, trace.Span) {
	if now < g.untracedUntil && !hasTracerProvider() {
		return ctx, noSpan
	}
	if state == nil {
		state = &object{}
	}
	ctx, span := tracer.Start(ctx, g.spanName, reconcileOptions(state.previous)...)
	if !span.IsRecording() {
		// An eBPF agent can attach at any time, and sets no provider.
		if !span.SpanContext().IsValid() {
			g.untracedUntil = now + time.Second
		}
		return ctx, span
	}
	hasRecorded.Store(true)
	identity := identityOf(g.name, req)
	span.SetAttributes(identity...)
	ctx = g.describeReconcile(ctx, span, req)
	due, events := g.causes.peek(req)
	if state.requeue != nil {
		due[causeRequeue] = state.requeue.first.due
	}
	var earliest moment
	for each, at := range due {
		if at == 0 || at > now {
			continue
		}
		if earliest == 0 || at < earliest {
			earliest = at
		}
		switch cause(each) {
		case causeRetry:
			events.addChange("retry")
		case causeRequeue:
			events.addChange("requeue(" + state.requeue.first.interval.name + ")")
		}
	}
	if state.previous.is(linkSkip) {
		// The trace of the first skip has all waits until then.
		if earliest = state.previous.endedAt; earliest != 0 {
			events.addChange("caught_up")
		}
	}
	setTriggers(span, events)
	if earliest == 0 {
		return ctx, span
	}
	if state.previous.is(linkRetry) {
		count := attribute.Int("stalewatch.retry.count", state.retries.failures)
		recordWait(ctx, "wait for retry", state.previous.endedAt, earliest, identity, waitReason.String("backoff"), count)
	}
	recordWait(ctx, "wait in queue", earliest, now, identity, waitReason.String("queue"))
	return ctx, span
}

func setTriggers(span trace.Span, events confirmedEvents) {
	if len(events.changes) > 0 {
		span.SetAttributes(attribute.StringSlice("stalewatch.triggers", events.changes))
	}
	if len(events.texts) > 0 {
		span.SetAttributes(attribute.StringSlice("stalewatch.triggered_by", events.texts))
	}
	if events.omitted > 0 {
		span.SetAttributes(attribute.Int("stalewatch.triggered_by_omitted", events.omitted))
	}
}

func recordWait(
	ctx context.Context, name string, from, until moment, identity []attribute.KeyValue, own ...attribute.KeyValue,
) {
	if until-from < minWait {
		return
	}
	// The wall clock may have been set since the start of the process.
	now := time.Now()
	origin := now.Add(-momentOf(now))
	_, span := tracer.Start(ctx, name, trace.WithTimestamp(origin.Add(from)))
	span.SetAttributes(slices.Concat(identity, own)...)
	span.End(trace.WithTimestamp(origin.Add(until)))
}
