package testkit

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
)

// Spans is the provider of a test that passes it to otel.SetTracerProvider.
var Spans = &spanRecorder{}

// spanRecorder spares the module a dependency on the SDK.
type spanRecorder struct {
	noop.TracerProvider
	Mu      sync.Mutex
	Started []*RecordedSpan
}

type recordingTracer struct{ noop.Tracer }

type RecordedSpan struct {
	noop.Span
	Context     trace.SpanContext
	Name        string
	Root        *RecordedSpan
	Links       []trace.Link
	Attributes  []attribute.KeyValue
	HasEnded    bool
	StartConfig trace.SpanConfig
	EndConfig   trace.SpanConfig
}

func (*spanRecorder) Tracer(string, ...trace.TracerOption) trace.Tracer {
	return recordingTracer{}
}

func (recordingTracer) Start(
	ctx context.Context, name string, options ...trace.SpanStartOption,
) (context.Context, trace.Span) {
	Spans.Mu.Lock()
	defer Spans.Mu.Unlock()
	config := trace.NewSpanStartConfig(options...)
	ids := trace.SpanContextConfig{TraceID: trace.TraceID{1}, TraceFlags: trace.FlagsSampled}
	binary.BigEndian.PutUint64(ids.SpanID[:], uint64(len(Spans.Started)+1))
	span := &RecordedSpan{Context: trace.NewSpanContext(ids), Name: name, Links: config.Links(), StartConfig: config}
	span.Root = span
	if parent, ok := trace.SpanFromContext(ctx).(*RecordedSpan); ok && !config.NewRoot() {
		span.Root = parent.Root
	}
	Spans.Started = append(Spans.Started, span)
	return trace.ContextWithSpan(ctx, span), span
}

func (s *RecordedSpan) IsRecording() bool { return true }

func (s *RecordedSpan) SpanContext() trace.SpanContext { return s.Context }

func (s *RecordedSpan) SetAttributes(added ...attribute.KeyValue) {
	Spans.Mu.Lock()
	defer Spans.Mu.Unlock()
	s.Attributes = append(s.Attributes, added...)
}

func (s *RecordedSpan) End(options ...trace.SpanEndOption) {
	Spans.Mu.Lock()
	defer Spans.Mu.Unlock()
	s.HasEnded = true
	s.EndConfig = trace.NewSpanEndConfig(options...)
}

func SpansOf(controller string) (found []RecordedSpan) {
	Spans.Mu.Lock()
	defer Spans.Mu.Unlock()
	for _, span := range Spans.Started {
		if span.Root.Name == controller+" reconcile" {
			found = append(found, *span)
		}
	}
	return found
}

func (s *RecordedSpan) Value(key string) string {
	for _, each := range slices.Concat(s.Attributes, s.StartConfig.Attributes()) {
		if string(each.Key) == key {
			return each.Value.Emit()
		}
	}
	return ""
}
