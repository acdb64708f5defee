package stalewatch

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
)

// spans is the provider of a test that passes it to otel.SetTracerProvider.
var spans = &spanRecorder{}

// spanRecorder spares the module a dependency on the SDK.
type spanRecorder struct {
	noop.TracerProvider
	mu      sync.Mutex
	started []*recordedSpan
}

type recordingTracer struct{ noop.Tracer }

type recordedSpan struct {
	noop.Span
	context     trace.SpanContext
	name        string
	root        *recordedSpan
	links       []trace.Link
	attributes  []attribute.KeyValue
	hasEnded    bool
	startConfig trace.SpanConfig
	endConfig   trace.SpanConfig
}

func (*spanRecorder) Tracer(string, ...trace.TracerOption) trace.Tracer {
	return recordingTracer{}
}

func (recordingTracer) Start(ctx context.Context, name string, options ...trace.SpanStartOption) (context.Context, trace.Span) {
	spans.mu.Lock()
	defer spans.mu.Unlock()
	config := trace.NewSpanStartConfig(options...)
	ids := trace.SpanContextConfig{TraceID: trace.TraceID{1}, TraceFlags: trace.FlagsSampled}
	binary.BigEndian.PutUint64(ids.SpanID[:], uint64(len(spans.started)+1))
	span := &recordedSpan{context: trace.NewSpanContext(ids), name: name, links: config.Links(), startConfig: config}
	span.root = span
	if parent, ok := trace.SpanFromContext(ctx).(*recordedSpan); ok && !config.NewRoot() {
		span.root = parent.root
	}
	spans.started = append(spans.started, span)
	return trace.ContextWithSpan(ctx, span), span
}

func (s *recordedSpan) IsRecording() bool { return true }

func (s *recordedSpan) SpanContext() trace.SpanContext { return s.context }

func (s *recordedSpan) SetAttributes(added ...attribute.KeyValue) {
	spans.mu.Lock()
	defer spans.mu.Unlock()
	s.attributes = append(s.attributes, added...)
}

func (s *recordedSpan) End(options ...trace.SpanEndOption) {
	spans.mu.Lock()
	defer spans.mu.Unlock()
	s.hasEnded = true
	s.endConfig = trace.NewSpanEndConfig(options...)
}

func spansOf(controller string) (found []recordedSpan) {
	spans.mu.Lock()
	defer spans.mu.Unlock()
	for _, span := range spans.started {
		if span.root.name == controller+" reconcile" {
			found = append(found, *span)
		}
	}
	return found
}

func (s *recordedSpan) value(key string) string {
	for _, each := range slices.Concat(s.attributes, s.startConfig.Attributes()) {
		if string(each.Key) == key {
			return each.Value.Emit()
		}
	}
	return ""
}
