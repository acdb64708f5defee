// SPDX-License-Identifier: Apache-2.0

package gating

import (
	"context"
	"slices"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// object is what the gate keeps between two reconciles of a request.
type object struct {
	// missing has the rows of the informers' tables that may hold the request.
	missing []*ownwrites.Row
	// waits has an entry for each type from the first skip until the last write of that type has arrived.
	waits    map[schema.GroupResource]wait
	requeue  *triggers.Requeue
	previous *telemetry.Predecessor
	retries  backoff
	// isHeld means that the request has left the queue without a reconcile. The gate must add it again, with priority.
	isHeld   bool
	priority int
	// timer is nil unless the request is waiting for a write that reads show.
	timer *time.Timer
}

type wait struct {
	since time.Time
	span  trace.Span
}

// startWaits returns the types whose caches lack a write. It starts a wait for each that has none yet, as a child of
// the span in ctx.
func (o *object) startWaits(ctx context.Context, identity []attribute.KeyValue) []schema.GroupResource {
	var stale []schema.GroupResource
	var scopes []*apiserver.Scope
	for _, missing := range slices.Backward(o.missing) {
		scope := missing.Scope
		resource := scope.GroupResource()
		if slices.Contains(stale, resource) {
			continue
		}
		stale = append(stale, resource)
		scopes = append(scopes, scope)
		if o.waits == nil {
			o.waits = map[schema.GroupResource]wait{}
		}
		if _, isWaiting := o.waits[resource]; !isWaiting {
			o.waits[resource] = wait{since: time.Now(), span: missing.StartWaitSpan(ctx, identity)}
		}
	}
	setStale(ctx, scopes)
	return stale
}
