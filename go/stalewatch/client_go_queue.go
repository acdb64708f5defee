// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// GateQueue puts a [Gate] around a client-go controller with its own work queue. Use the queue and the function that it
// returns in place of the originals:
//
//	c.queue, c.sync = stalewatch.GateQueue("foo", config, queue, c.syncHandler)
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
	covered := clusterBehind(config)
	if covered == nil {
		klog.Background().Error(errNotWrapped, "Stalewatch cannot gate a queue", "controller", name)
		return queue, handle
	}
	gate := newGate(name, reconcile.TypedFunc[key](func(ctx context.Context, item key) (reconcile.Result, error) {
		return reconcile.Result{}, handle(ctx, item)
	}))
	gated := &ownQueue[key]{TypedRateLimitingInterface: gate.wrapQueue(covered, covered.logger, queue), gate: gate}
	return gated, func(ctx context.Context, item key) error {
		// Without a logger in the context, the gate would use controller-runtime's, which such a program never sets.
		ctx = klog.NewContext(ctx, klog.FromContext(ctx))
		_, err := gate.Reconcile(context.WithValue(ctx, clusterKey{}, covered), item)
		return err
	}
}

// ownQueue covers the calls that only a program's own worker loop makes.
type ownQueue[key comparable] struct {
	workqueue.TypedRateLimitingInterface[key]
	gate *Gate[key]
}

// Forget is also how a worker gives up on a failing key, and then no retry would clear its state.
func (q *ownQueue[key]) Forget(item key) {
	q.TypedRateLimitingInterface.Forget(item)
	q.gate.mu.Lock()
	defer q.gate.mu.Unlock()
	if state := q.gate.objects[item]; state != nil && state.retries.failures > 0 {
		state.retries, state.previous = backoff{}, nil
		q.gate.prune(item, state)
	}
}

func (q *ownQueue[key]) ShutDownWithDrain() {
	q.TypedRateLimitingInterface.ShutDownWithDrain()
	q.ShutDown()
}
