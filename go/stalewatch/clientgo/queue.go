// SPDX-License-Identifier: Apache-2.0

package clientgo

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"

	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/gating"
)

// GateQueue puts the gate around a client-go controller with its own work queue. Use the queue and the function that it
// returns in place of the originals:
//
//	c.queue, c.sync = clientgo.GateQueue("foo", config, queue, c.syncHandler)
//
// The queue holds a key back until the informers from [NewInformer] contain what the last call for that key has
// written, and counts that as a skip. Each call of the function is a reconcile in metrics and traces. Pass its context
// to each write, and build the clients from the configuration, which must come from [WrapConfig].
func GateQueue[key comparable](
	name string,
	config *rest.Config,
	queue workqueue.TypedRateLimitingInterface[key],
	handle func(context.Context, key) error,
) (workqueue.TypedRateLimitingInterface[key], func(context.Context, key) error) {
	covered := coverage.ClusterBehind(config)
	if covered == nil {
		klog.Background().Error(errNotWrapped, "Stalewatch cannot gate a queue", "controller", name)
		return queue, handle
	}
	core := gating.New(name, gating.Framework[key]{
		// A key is only a name to the program, and its queue has no priorities.
		NameOf:          func(key) (types.NamespacedName, bool) { return types.NamespacedName{}, false },
		AddWithPriority: func(to workqueue.TypedRateLimitingInterface[key], item key, _ int) { to.Add(item) },
		IsTerminal:      func(error) bool { return false },
		IsMeasureOnly:   func() bool { return false },
	})
	gated := &ownQueue[key]{TypedRateLimitingInterface: core.WrapQueue(covered, covered.Logger, queue, false), gate: core}
	return gated, func(ctx context.Context, item key) error {
		_, err := core.Run(covered.IntoContext(ctx), item, func(ctx context.Context) (gating.Result, error) {
			return gating.Result{}, handle(ctx, item)
		})
		return err
	}
}

// ownQueue covers the calls that only a program's own worker loop makes.
type ownQueue[key comparable] struct {
	workqueue.TypedRateLimitingInterface[key]
	gate *gating.Gate[key]
}

// Forget is also how a worker gives up on a failing key, and then no retry would clear its state.
func (q *ownQueue[key]) Forget(item key) {
	q.TypedRateLimitingInterface.Forget(item)
	q.gate.GiveUp(item)
}

func (q *ownQueue[key]) ShutDownWithDrain() {
	q.TypedRateLimitingInterface.ShutDownWithDrain()
	q.ShutDown()
}
