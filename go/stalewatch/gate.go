// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/gating"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
)

// Gate delays the reconcile of an object while a cache lacks what an earlier reconcile of that object has written. That
// takes a quarter of a second at most if reads show those writes anyway, and otherwise up to [Settings.MaxWait]. The
// object occupies no worker meanwhile. A new leader first waits for the writes of the previous one.
//
// A Gate belongs to one controller. Make it the controller's Reconciler, and create the controller with [Gate.Options].
type Gate[request comparable] struct {
	// MeasureOnly turns the gate off: each reconcile runs, and metrics and traces still show the waits that it would
	// have had. Its reads return just what the cache has. Set it before the manager starts.
	MeasureOnly bool

	core       *gating.Gate[request]
	reconciler reconcile.TypedReconciler[request]
}

// NewGate returns a gate around the reconciler. Give it the name of the controller, which by default is the kind in
// lower case, so that its metrics have the same label "controller" as those of controller-runtime.
func NewGate[request comparable](name string, reconciler reconcile.TypedReconciler[request]) *Gate[request] {
	registerMetrics()
	created := &Gate[request]{reconciler: reconciler}
	created.core = gating.New(name, gating.Framework[request]{
		NameOf:          nameOfRequest[request],
		AddWithPriority: addWithPriority[request],
		IsTerminal:      func(err error) bool { return errors.Is(err, reconcile.TerminalError(nil)) },
		IsMeasureOnly:   func() bool { return created.MeasureOnly },
	})
	return created
}

func nameOfRequest[request comparable](req request) (types.NamespacedName, bool) {
	named, isNamed := any(req).(reconcile.Request)
	return named.NamespacedName, isNamed
}

// String names the Source in the log of the controller.
func (g *Gate[request]) String() string {
	return "stalewatch gate: " + g.core.Name
}

// Start implements source.TypedSource, for a controller that cannot use [Gate.Options]. Pass the gate to
// WatchesRawSource then, so that it can enqueue an object when the cache has caught up. Such a controller sees each
// delayed reconcile as one that has done nothing, which loses the object's priority and can reset its backoff.
func (g *Gate[request]) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[request]) error {
	return g.core.StartAsSource(ctx, queue)
}

// Reconcile implements reconcile.TypedReconciler.
func (g *Gate[request]) Reconcile(ctx context.Context, req request) (result reconcile.Result, err error) {
	// A controller always passes a logger, but a test may call this directly.
	if _, err := logr.FromContext(ctx); err != nil {
		ctx = log.IntoContext(ctx, log.Log)
	}
	ended, err := g.core.Run(ctx, req, func(ctx context.Context) (gating.Result, error) {
		result, err = g.reconciler.Reconcile(ctx, req)
		return gating.Result{Requeue: result.Requeue, RequeueAfter: result.RequeueAfter}, err
	})
	result.Requeue, result.RequeueAfter = ended.Requeue, ended.RequeueAfter
	return result, err
}

// RequeueAfter returns a result that requeues the object, and gives its interval a name in metrics and traces, such as
// "DriftCheck". ctx is that of the reconcile.
//
// A plain RequeueAfter counts under the name of its range, such as "UpTo1m". So do the names of a controller after its
// first 32.
func RequeueAfter(ctx context.Context, interval string, after time.Duration) reconcile.Result {
	if current := ownwrites.RunFrom(ctx); current != nil {
		current.NameInterval(after, interval)
	}
	return reconcile.Result{RequeueAfter: after}
}
