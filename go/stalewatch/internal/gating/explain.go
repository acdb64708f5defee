// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"context"
	"slices"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// minWait is the shortest wait before a reconcile that gets a span.
const minWait = 10 * time.Millisecond

// startSpan starts the trace of a reconcile, with its triggers and the waits before it. A reconcile can have several
// causes, so it has no parent. state may be nil. The caller holds the mutex.
func (g *Gate[request]) startSpan(
	ctx context.Context, req request, state *object, now clock.Moment,
) (context.Context, trace.Span) {
	if now < g.untracedUntil && !telemetry.HasTracerProvider() {
		return ctx, telemetry.NoSpan
	}
	if state == nil {
		state = &object{}
	}
	ctx, span := telemetry.Tracer.Start(ctx, g.spanName, reconcileOptions(state.previous)...)
	if !span.IsRecording() {
		// An eBPF agent can attach at any time, and sets no provider.
		if !span.SpanContext().IsValid() {
			g.untracedUntil = now + time.Second
		}
		return ctx, span
	}
	telemetry.HasRecorded.Store(true)
	identity := telemetry.IdentityOf(g.Name, req)
	span.SetAttributes(identity...)
	ctx = g.describeReconcile(ctx, span, req)
	due, events := g.Causes.Peek(req)
	if state.requeue != nil {
		due[triggers.CauseRequeue] = state.requeue.First.Due
	}
	var earliest clock.Moment
	for each, at := range due {
		if at == 0 || at > now {
			continue
		}
		if earliest == 0 || at < earliest {
			earliest = at
		}
		switch triggers.Cause(each) {
		case triggers.CauseRetry:
			events.AddChange("retry")
		case triggers.CauseRequeue:
			events.AddChange("requeue(" + state.requeue.First.Interval.Name + ")")
		}
	}
	if state.previous.Is(telemetry.LinkSkip) {
		// The trace of the first skip has all waits until then.
		if earliest = state.previous.EndedAt; earliest != 0 {
			events.AddChange("caught_up")
		}
	}
	setTriggers(span, events)
	if earliest == 0 {
		return ctx, span
	}
	if state.previous.Is(telemetry.LinkRetry) {
		count := attribute.Int("stalewatch.retry.count", state.retries.failures)
		recordWait(ctx, "wait for retry", state.previous.EndedAt, earliest,
			identity, telemetry.WaitReason.String("backoff"), count)
	}
	recordWait(ctx, "wait in queue", earliest, now, identity, telemetry.WaitReason.String("queue"))
	return ctx, span
}

func setTriggers(span trace.Span, events triggers.ConfirmedEvents) {
	if len(events.Changes) > 0 {
		span.SetAttributes(attribute.StringSlice("stalewatch.triggers", events.Changes))
	}
	if len(events.Texts) > 0 {
		span.SetAttributes(attribute.StringSlice("stalewatch.triggered_by", events.Texts))
	}
	if events.Omitted > 0 {
		span.SetAttributes(attribute.Int("stalewatch.triggered_by_omitted", events.Omitted))
	}
}

func recordWait(
	ctx context.Context, name string, from, until clock.Moment, identity []attribute.KeyValue, own ...attribute.KeyValue,
) {
	if until-from < minWait {
		return
	}
	// The wall clock may have been set since the start of the process.
	now := time.Now()
	origin := now.Add(-clock.Of(now))
	_, span := telemetry.Tracer.Start(ctx, name, trace.WithTimestamp(origin.Add(from)))
	span.SetAttributes(slices.Concat(identity, own)...)
	span.End(trace.WithTimestamp(origin.Add(until)))
}
