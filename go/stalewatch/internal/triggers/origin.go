// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// A queue isn't told which event caused an add. But a handler adds its requests before it returns, so the event is one
// of those that are being delivered at that moment. That also covers a handler that maps an event to any request.

// delivery is a change that an event handler is processing.
type delivery struct {
	// handler identifies the call.
	handler any
	scope   *apiserver.Scope
	object  metav1.Object
	// keepsSpec is true for an update that leaves the generation as it was.
	keepsSpec bool
	// isListed is true for an object of the first list, which isn't a change.
	isListed bool
}

// Deliveries has those of one manager, the oldest first.
type Deliveries struct {
	count   atomic.Int32
	mu      sync.Mutex
	current []delivery
}

// Begin notes the start of a call. old is nil unless it's an update. The result is nil for a resync.
func (d *Deliveries) Begin(handler any, from *apiserver.Scope, old, item any, isListed bool) *Deliveries {
	if tombstone, ok := item.(toolscache.DeletedFinalStateUnknown); ok {
		item = tombstone.Obj
	}
	object, isObject := item.(metav1.Object)
	if !isObject {
		return nil
	}
	started := delivery{handler: handler, scope: from, object: object, isListed: isListed}
	if before, isUpdate := old.(metav1.Object); isUpdate {
		if before.GetResourceVersion() == object.GetResourceVersion() {
			return nil
		}
		started.keepsSpec = object.GetGeneration() != 0 && object.GetGeneration() == before.GetGeneration()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.current = append(d.current, started)
	d.count.Add(1)
	return d
}

func (d *Deliveries) End(of any) {
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if at := slices.IndexFunc(d.current, func(each delivery) bool { return each.handler == of }); at >= 0 {
		d.current = slices.Delete(d.current, at, at+1)
		d.count.Add(-1)
	}
}

// find prefers an event of the requested object or of one that it owns, and otherwise takes the latest. isCertain is
// false if the request may have come from an event of another type.
func (d *Deliveries) find(request types.NamespacedName) (found delivery, isFound, isCertain bool) {
	if d.count.Load() == 0 {
		return delivery{}, false, false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.current) == 0 {
		return delivery{}, false, false
	}
	latest := d.current[len(d.current)-1]
	isCertain = true
	for _, each := range d.current {
		if each.hasName(request) || each.isOwnedBy(request) {
			return each, true, true
		}
		isCertain = isCertain && each.scope == latest.scope
	}
	return latest, true, isCertain
}

func (d delivery) hasName(request types.NamespacedName) bool {
	return d.object.GetName() == request.Name && d.object.GetNamespace() == request.Namespace
}

func (d delivery) isOwnedBy(request types.NamespacedName) bool {
	return slices.ContainsFunc(d.object.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		return owner.Name == request.Name
	})
}

// The values of the label "origin".
const (
	OriginOwnWrite = "own_write"
	// originSpec means that the reconciled object was created or deleted, or got a new generation.
	originSpec  = "spec"
	originEvent = "event"
)

// blamedEvent is the event that is blamed for a reconcile. Its scope is nil if there is none.
type blamedEvent struct {
	Scope   *apiserver.Scope
	version uint64
	isSpec  bool
}

// rememberedWrites is the least number of later writes for which a write is still recognized.
const rememberedWrites = 8192

type originKey struct {
	origin   string
	resource schema.GroupResource
}

type originSeries struct {
	reconciles prometheus.Counter
	seconds    prometheus.Counter
}

// Origins splits the changes of one controller by the event behind them, like origins.ts of the TypeScript library.
type Origins struct {
	controller string

	mu             sync.Mutex
	written        map[uint64]struct{}
	writtenEarlier map[uint64]struct{}
	series         map[originKey]originSeries
}

// Wrote is for a reconcile's write that has changed something.
func (o *Origins) Wrote(version uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.written == nil || len(o.written) >= rememberedWrites {
		o.writtenEarlier = o.written
		o.written = make(map[uint64]struct{}, len(o.writtenEarlier))
	}
	if version != 0 {
		o.written[version] = struct{}{}
	}
}

// isOwn needs the mutex.
func (o *Origins) isOwn(event blamedEvent) bool {
	_, isRecent := o.written[event.version]
	_, isEarlier := o.writtenEarlier[event.version]
	return isRecent || isEarlier
}

// blame keeps the first event that the controller didn't cause itself, or else its last write.
func (o *Origins) blame(earlier blamedEvent, next delivery, request types.NamespacedName) blamedEvent {
	if earlier.Scope != nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		if !o.isOwn(earlier) {
			return earlier
		}
	}
	isSpec := !next.keepsSpec && next.hasName(request) && !next.isOwnedBy(request)
	return blamedEvent{Scope: next.scope, version: apiserver.VersionOf(next.object), isSpec: isSpec}
}

// Count returns the origin. That is known only now, because an event often arrives before the response to its write.
func (o *Origins) Count(event blamedEvent, took time.Duration) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	key := originKey{origin: originEvent, resource: event.Scope.GroupResource()}
	if o.isOwn(event) {
		key.origin = OriginOwnWrite
	} else if event.isSpec {
		key.origin = originSpec
	}
	series, exists := o.series[key]
	if !exists {
		labels := []string{o.controller, key.origin, key.resource.Group, key.resource.Resource}
		series = originSeries{
			telemetry.ChangeReconciles.WithLabelValues(labels...),
			telemetry.ChangeSeconds.WithLabelValues(labels...),
		}
		if o.series == nil {
			o.series = map[originKey]originSeries{}
		}
		o.series[key] = series
	}
	series.reconciles.Inc()
	series.seconds.Add(took.Seconds())
	return key.origin
}
