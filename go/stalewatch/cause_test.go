// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func TestARealControllerShowsEachCause(t *testing.T) {
	for name, hasPriorities := range map[string]bool{"queue": false, "priority queue": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			period := 2 * time.Second
			o := start(t, setup{existing: []client.Object{secret("a")}, options: func(options *manager.Options) {
				options.Cache.SyncPeriod = &period
				options.Controller.UsePriorityQueue = &hasPriorities
			}})
			calls := 0
			gate := NewGate(o.name, reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
				switch calls++; calls {
				case 1:
					return reconcile.Result{}, errors.New("failed")
				case 2:
					return RequeueAfter(ctx, "Poll", time.Millisecond), nil
				}
				return reconcile.Result{}, nil
			}))
			o.Must(builder.ControllerManagedBy(o.manager).Named(o.name + "-real").For(&corev1.Secret{}).
				WithOptions(gate.Options(o.manager)).Complete(gate))
			const metric = "stalewatch_work_reconciles_total"
			for _, label := range []string{"first_list", "retry", "Poll", "resync"} {
				o.Eventually(label, func() bool { return o.metric(metric, label) > 0 })
			}
			before := o.metric(metric, "change")
			o.Must(o.direct().Create(context.Background(), secret("b")))
			o.Eventually("change", func() bool { return o.metric(metric, "change") > before })
		})
	}
}
