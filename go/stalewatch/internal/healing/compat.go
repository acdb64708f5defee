// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"errors"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

// This file lets one source compile with client-go 0.32 and later, whose exported types differ.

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
