// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "go.opentelemetry.io/otel/trace"

// The values of stalewatch.link.reason.
const (
	linkRequeue = "requeue"
	linkRetry   = "retry"
	linkSkip    = "skip"
)

// predecessor is a traced reconcile that was skipped, has failed or has asked for a requeue.
type predecessor struct {
	span   trace.SpanContext
	reason string
	// endedAt is, for a skip, when the caches caught up, and 0 until then.
	endedAt moment
}

// newPredecessor returns nil without a tracer provider.
func newPredecessor(span trace.Span, reason string, endedAt moment) *predecessor {
	if ids := span.SpanContext(); ids.IsValid() {
		return &predecessor{span: ids, reason: reason, endedAt: endedAt}
	}
	return nil
}

func (p *predecessor) is(reason string) bool {
	return p != nil && p.reason == reason
}
