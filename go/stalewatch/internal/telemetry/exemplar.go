// SPDX-License-Identifier: Apache-2.0

package telemetry

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
)

// exemplarOf returns nil, which means no exemplar, for a span that is not exported.
func exemplarOf(span trace.SpanContext) prometheus.Labels {
	if !span.IsSampled() {
		return nil
	}
	return prometheus.Labels{"trace_id": span.TraceID().String(), "span_id": span.SpanID().String()}
}

func CountWithExemplar(counter prometheus.Counter, span trace.SpanContext) {
	counter.(prometheus.ExemplarAdder).AddWithExemplar(1, exemplarOf(span))
}

func ObserveWithExemplar(histogram prometheus.Observer, took time.Duration, span trace.SpanContext) {
	histogram.(prometheus.ExemplarObserver).ObserveWithExemplar(took.Seconds(), exemplarOf(span))
}
