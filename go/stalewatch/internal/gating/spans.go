// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"context"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

var rootOptions = []trace.SpanStartOption{trace.WithNewRoot(), trace.WithSpanKind(trace.SpanKindConsumer)}

func reconcileOptions(previous *telemetry.Predecessor) []trace.SpanStartOption {
	if previous == nil {
		return rootOptions
	}
	reason := []attribute.KeyValue{attribute.String("stalewatch.link.reason", previous.Reason)}
	return append(slices.Clip(rootOptions), trace.WithLinks(trace.Link{SpanContext: previous.Span, Attributes: reason}))
}

// describeReconcile names the object in the span, and the span in the log.
func (g *Gate[request]) describeReconcile(ctx context.Context, span trace.Span, req request) context.Context {
	if named, ok := g.framework.NameOf(req); ok {
		telemetry.SetObject(span, named.Namespace, named.Name)
	} else if name, ok := any(req).(toolscache.ObjectName); ok {
		telemetry.SetObject(span, name.Namespace, name.Name)
	} else if text, ok := telemetry.TextOf(req); ok {
		telemetry.SetObject(span, "", text)
	}
	ids := span.SpanContext()
	logger := telemetry.LoggerFrom(ctx).WithValues("trace_id", ids.TraceID().String(), "span_id", ids.SpanID().String())
	return logr.NewContext(ctx, logger)
}

// setOutcome leaves out the text of an error, which may quote a Secret.
func setOutcome(span trace.Span, outcome string, err error) {
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(attribute.String("stalewatch.outcome", outcome))
	if err != nil {
		telemetry.SetError(span, telemetry.ErrorType(err))
	}
}

func setRequeue(span trace.Span, interval string, after time.Duration) {
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(
		attribute.String("stalewatch.requeue.interval", interval),
		attribute.Float64("stalewatch.requeue.delay_seconds", after.Seconds()),
	)
}

func setCorrectedReads(span trace.Span, count int64) {
	if count > 0 && span.IsRecording() {
		span.SetAttributes(attribute.Int64("stalewatch.corrected_reads", count))
	}
}

func setStale(ctx context.Context, scopes []*apiserver.Scope) {
	names := make([]string, 0, len(scopes))
	for _, scope := range scopes {
		names = append(names, apiserver.ResourceName(scope.GroupVersionResource))
	}
	if len(names) > 0 {
		trace.SpanFromContext(ctx).SetAttributes(attribute.StringSlice("stalewatch.stale", names))
	}
}
