// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"reflect"
	"time"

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

// appendSyncPeriod adds the period of a cache.ByObject or a cache.Config. In controller-runtime 0.20, they have none.
func appendSyncPeriod(periods []time.Duration, options any) []time.Duration {
	if field := reflect.ValueOf(options).FieldByName("SyncPeriod"); field.IsValid() {
		if period, _ := field.Interface().(*time.Duration); period != nil {
			return append(periods, *period)
		}
	}
	return periods
}
