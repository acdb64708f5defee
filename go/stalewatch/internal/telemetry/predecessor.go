// SPDX-License-Identifier: Apache-2.0

package telemetry

import (
	"go.opentelemetry.io/otel/trace"

	"stalewatch.dev/go/stalewatch/internal/clock"
)

// The values of stalewatch.link.reason.
const (
	LinkRequeue = "requeue"
	LinkRetry   = "retry"
	LinkSkip    = "skip"
)

// Predecessor is a traced reconcile that was skipped, has failed or has asked for a requeue.
type Predecessor struct {
	Span   trace.SpanContext
	Reason string
	// EndedAt is, for a skip, when the caches caught up, and 0 until then.
	EndedAt clock.Moment
}

// NewPredecessor returns nil without a tracer provider.
func NewPredecessor(span trace.Span, reason string, endedAt clock.Moment) *Predecessor {
	if ids := span.SpanContext(); ids.IsValid() {
		return &Predecessor{Span: ids, Reason: reason, EndedAt: endedAt}
	}
	return nil
}

func (p *Predecessor) Is(reason string) bool {
	return p != nil && p.Reason == reason
}
