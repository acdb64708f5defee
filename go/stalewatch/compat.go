// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// This file lets one source compile with controller-runtime 0.20 and later, whose exported types differ.

// defaultQueue returns what controller-runtime uses if the options have no NewQueue. It does not export that function.
func defaultQueue[request comparable](
	mgr manager.Manager, options controller.TypedOptions[request],
) func(string, workqueue.TypedRateLimiter[request]) workqueue.TypedRateLimitingInterface[request] {
	return func(
		name string, limiter workqueue.TypedRateLimiter[request],
	) workqueue.TypedRateLimitingInterface[request] {
		if !usesPriorityQueue(mgr, options) {
			config := workqueue.TypedRateLimitingQueueConfig[request]{Name: name}
			return workqueue.NewTypedRateLimitingQueueWithConfig(limiter, config)
		}
		return priorityqueue.New(name, func(queue *priorityqueue.Opts[request]) {
			queue.Log = mgr.GetLogger().WithValues("controller", name)
			queue.RateLimiter = limiter
		})
	}
}

func usesPriorityQueue[request comparable](mgr manager.Manager, options controller.TypedOptions[request]) bool {
	// A single controller has this option since 0.21.
	var ofController *bool
	if field := reflect.ValueOf(options).FieldByName("UsePriorityQueue"); field.IsValid() {
		ofController, _ = field.Interface().(*bool)
	}
	// The priority queue is the default since 0.23, which is also the first version with this method.
	_, isDefault := reflect.TypeFor[manager.Manager]().MethodByName("GetConverterRegistry")
	return *cmp.Or(ofController, mgr.GetControllerOptions().UsePriorityQueue, &isDefault)
}

// addWithPriority ignores the priority if the queue has none.
func addWithPriority[request comparable](
	queue workqueue.TypedRateLimitingInterface[request], req request, priority int,
) {
	prioritized, ok := queue.(priorityqueue.PriorityQueue[request])
	if !ok {
		queue.Add(req)
		return
	}
	var options priorityqueue.AddOpts
	// The field is a pointer since 0.22.
	switch field := any(&options.Priority).(type) {
	case *int:
		*field = priority
	case **int:
		*field = &priority
	}
	prioritized.AddWithOpts(options, req)
}

func priorityOf(options priorityqueue.AddOpts) int {
	switch field := any(options.Priority).(type) {
	case int:
		return field
	case *int:
		if field != nil {
			return *field
		}
	}
	return 0
}

// contextSource is the source of an informer since client-go 0.33, which controller-runtime 0.21 uses.
type contextSource interface {
	ListWithContext(context.Context, metav1.ListOptions) (runtime.Object, error)
	WatchWithContext(context.Context, metav1.ListOptions) (watch.Interface, error)
}

// sourceWithoutContext gives an older source the same methods.
type sourceWithoutContext struct{ toolscache.ListerWatcher }

func (s sourceWithoutContext) ListWithContext(_ context.Context, options metav1.ListOptions) (runtime.Object, error) {
	return s.List(options)
}

func (s sourceWithoutContext) WatchWithContext(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
	return s.Watch(options)
}

// toListWatch returns the type that controller-runtime passes to NewInformer, which a program may rely on.
func toListWatch(source contextSource) *toolscache.ListWatch {
	converted := &toolscache.ListWatch{
		ListFunc: func(options metav1.ListOptions) (runtime.Object, error) {
			return source.ListWithContext(context.Background(), options)
		},
		WatchFunc: func(options metav1.ListOptions) (watch.Interface, error) {
			return source.WatchWithContext(context.Background(), options)
		},
	}
	fields := reflect.ValueOf(converted).Elem()
	if list := fields.FieldByName("ListWithContextFunc"); list.IsValid() {
		list.Set(reflect.ValueOf(source.ListWithContext))
		fields.FieldByName("WatchFuncWithContext").Set(reflect.ValueOf(source.WatchWithContext))
	}
	return converted
}

// appendSyncPeriod adds the period of a cache.ByObject or a cache.Config. In controller-runtime 0.20, they have none.
func appendSyncPeriod(periods []time.Duration, options any) []time.Duration {
	if field := reflect.ValueOf(options).FieldByName("SyncPeriod"); field.IsValid() {
		if period, _ := field.Interface().(*time.Duration); period != nil {
			return append(periods, *period)
		}
	}
	return periods
}

// storeVersion returns the resourceVersion up to which a store has all changes. It is empty before client-go 0.36.
func storeVersion(store readableStore) string {
	if versioned, ok := store.(interface{ LastStoreSyncResourceVersion() string }); ok {
		return versioned.LastStoreSyncResourceVersion()
	}
	return ""
}

// timeHandlers wraps the informer in a timedInformer. Since client-go 0.33, handlers are added with a method whose
// options have a new type, which this source can't name. So the compiler infers it: the selector below finds the
// informer's method if there is one, and otherwise the stand-in, which is embedded one level deeper.
func timeHandlers(shared toolscache.SharedIndexInformer, timed *handlers) toolscache.SharedIndexInformer {
	type deeper struct{ withoutHandlerOptions }
	either := struct {
		toolscache.SharedIndexInformer
		deeper
	}{SharedIndexInformer: shared}
	return newTimedInformer(shared, timed, either.AddEventHandlerWithOptions).(toolscache.SharedIndexInformer)
}

func newTimedInformer[options any](
	shared toolscache.SharedIndexInformer, timed *handlers, add func(eventHandler, options) (registration, error),
) any {
	return &timedInformer[options]{SharedIndexInformer: shared, handlers: timed, addWithOptions: add}
}

type withoutHandlerOptions struct{}

func (withoutHandlerOptions) AddEventHandlerWithOptions(eventHandler, struct{}) (registration, error) {
	return nil, errors.ErrUnsupported
}
