// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/locks"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

type (
	eventHandler = toolscache.ResourceEventHandler
	registration = toolscache.ResourceEventHandlerRegistration
)

// handlers are the program's event handlers of one informer. If one of them blocks, the store stays fresh, but its
// controller gets no more events.
type handlers struct {
	mu  sync.Mutex
	all map[registration]*timedHandler
	// longestCall is that of the last poll.
	longestCall atomic.Int64
	// informer is the one that calls them.
	informer *Informer
}

func (h *handlers) add(handler eventHandler, register func(eventHandler) (registration, error)) (registration, error) {
	timed := &timedHandler{next: handler, informer: h.informer}
	registered, err := register(timed)
	if err != nil {
		return registered, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.all == nil {
		h.all = map[registration]*timedHandler{}
	}
	h.all[registered] = timed
	return registered, nil
}

func (h *handlers) remove(registered registration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.all, registered)
}

// Poll finds the calls that were already running at an earlier poll. It returns true if any is running now.
func (h *handlers) Poll(now time.Time) (isHandling bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var longest time.Duration
	for _, each := range h.all {
		if steps := each.steps.Load(); steps != each.polledSteps || steps%2 == 0 {
			each.polledSteps = steps
			each.since = now
		}
		isHandling = isHandling || each.polledSteps%2 == 1
		longest = max(longest, now.Sub(each.since))
	}
	h.longestCall.Store(int64(longest))
	return isHandling
}

// timedHandler doesn't read the clock, because every event would pay for that.
type timedHandler struct {
	next     eventHandler
	informer *Informer
	// steps counts the starts and ends of calls, so it's odd during one.
	steps       atomic.Uint64
	polledSteps uint64
	since       time.Time
}

func (t *timedHandler) deliver(old, item any, isListed bool) *triggers.Deliveries {
	return t.informer.Group.Root().Events.Deliveries.Begin(t, t.informer.Scope.Load(), old, item, isListed)
}

func (t *timedHandler) OnAdd(object any, isInFirstList bool) {
	t.steps.Add(1)
	defer t.steps.Add(1)
	defer t.deliver(nil, object, isInFirstList).End(t)
	t.next.OnAdd(object, isInFirstList)
}

func (t *timedHandler) OnUpdate(old, object any) {
	t.steps.Add(1)
	defer t.steps.Add(1)
	defer t.deliver(old, object, false).End(t)
	t.next.OnUpdate(old, object)
}

func (t *timedHandler) OnDelete(object any) {
	t.steps.Add(1)
	defer t.steps.Add(1)
	defer t.deliver(nil, object, false).End(t)
	t.next.OnDelete(object)
}

// timedInformer times each handler that the program adds. See timeHandlers for the type parameter.
type timedInformer[options any] struct {
	toolscache.SharedIndexInformer
	handlers       *handlers
	addWithOptions func(eventHandler, options) (registration, error)
}

func (t *timedInformer[options]) AddIndexers(indexers toolscache.Indexers) error {
	t.handlers.informer.storeLock.IsHarmless.Store(false)
	return t.SharedIndexInformer.AddIndexers(indexers)
}

func (t *timedInformer[options]) AddEventHandler(handler eventHandler) (registration, error) {
	return t.handlers.add(handler, t.SharedIndexInformer.AddEventHandler)
}

func (t *timedInformer[options]) AddEventHandlerWithResyncPeriod(
	handler eventHandler, period time.Duration,
) (registration, error) {
	return t.handlers.add(handler, func(timed eventHandler) (registration, error) {
		return t.SharedIndexInformer.AddEventHandlerWithResyncPeriod(timed, period)
	})
}

func (t *timedInformer[options]) AddEventHandlerWithOptions(handler eventHandler, with options) (registration, error) {
	return t.handlers.add(handler, func(timed eventHandler) (registration, error) { return t.addWithOptions(timed, with) })
}

func (t *timedInformer[options]) RemoveEventHandler(registered registration) error {
	err := t.SharedIndexInformer.RemoveEventHandler(registered)
	if err == nil {
		t.handlers.remove(registered)
	}
	return err
}

// transform is the cache's Transform. client-go never calls it concurrently for one informer, so neither do we.
type transform struct {
	lock locks.Foreign
	mu   sync.Mutex
	// change is set before the informer starts, and may be nil.
	change toolscache.TransformFunc
}

// SetTransform is how controller-runtime passes on the Transform that its options select for this informer.
func (t *timedInformer[options]) SetTransform(change toolscache.TransformFunc) error {
	own := &t.handlers.informer.Transform
	var shared toolscache.TransformFunc
	if change != nil {
		shared = func(item any) (any, error) {
			own.mu.Lock()
			defer own.mu.Unlock()
			return change(item)
		}
	}
	err := t.SharedIndexInformer.SetTransform(shared)
	if err == nil {
		own.change = shared
	}
	return err
}

// Apply returns nil if the Transform fails, blocks, or returns another type.
func (t *transform) Apply(object apiserver.Object) apiserver.Object {
	if t.change == nil {
		return object
	}
	result, _ := locks.ReadBehind(&t.lock, locks.ReadLimit, func() apiserver.Object {
		// The informer is about to meet the same panic, and reports it.
		defer func() { _ = recover() }()
		if changed, err := t.change(object); err == nil && reflect.TypeOf(changed) == reflect.TypeOf(object) {
			return changed.(apiserver.Object)
		}
		return nil
	})
	return result
}
