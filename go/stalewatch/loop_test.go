// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/testkit"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

const changesMetric = "stalewatch_change_reconciles_total"

func TestOnlyWritesThatGetNowhereAreALoop(t *testing.T) {
	const steps = 30
	for name, isLoop := range map[string]bool{"timestamp": true, "steps": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, setup{existing: []client.Object{secret("a")}})
			var calls atomic.Int64
			gate := NewGate(o.name, reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
				object := &corev1.Secret{}
				if err := o.manager.GetClient().Get(ctx, req.NamespacedName, object); err != nil {
					return reconcile.Result{}, err
				}
				object.Annotations = map[string]string{"checked": time.Now().Format(time.RFC3339Nano)}
				if step := calls.Add(1); step > steps {
					<-ctx.Done()
				} else if !isLoop {
					object.Annotations["step"] = strconv.FormatInt(step, 10)
				}
				return reconcile.Result{}, o.manager.GetClient().Update(ctx, object)
			}))
			o.Must(builder.ControllerManagedBy(o.manager).Named(o.name + "-real").For(&corev1.Secret{}).
				WithOptions(gate.Options(o.manager)).Complete(gate))
			o.Eventually("all steps", func() bool { return calls.Load() > steps })
			if own := o.metric(changesMetric, triggers.OriginOwnWrite, "secrets"); own < steps-3 {
				t.Errorf("%v reconciles count as own writes", own)
			}
			hasLoop := o.metric("stalewatch_write_loop_objects") == 1
			if isLogged := o.HasLogged("Object is in a write loop"); hasLoop != isLoop || isLogged != isLoop {
				t.Errorf("counted: %v, logged: %v", hasLoop, isLogged)
			}
		})
	}
}

func TestAMappedEventCountsUnderItsType(t *testing.T) {
	t.Parallel()
	o := start(t, setup{existing: []client.Object{secret("a")}})
	gate := NewGate(o.name, idleReconciler)
	toA := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
		return []reconcile.Request{o.request("a")}
	})
	o.Must(builder.ControllerManagedBy(o.manager).Named(o.name+"-real").For(&corev1.Secret{}).
		Watches(&corev1.ConfigMap{}, toA).WithOptions(gate.Options(o.manager)).Complete(gate))
	o.Eventually("first list", func() bool { return o.metric("stalewatch_work_reconciles_total", "first_list") > 0 })
	created := 0
	o.Eventually("event", func() bool {
		created++
		o.Must(o.direct().Create(context.Background(), testkit.ConfigMap("noise-"+strconv.Itoa(created))))
		return o.metric(changesMetric, "event", "configmaps") > 0
	})
	o.Must(o.direct().Create(context.Background(), secret("b")))
	o.Eventually("spec", func() bool { return o.metric(changesMetric, "spec", "secrets") > 0 })
	if o.metric(changesMetric, triggers.OriginOwnWrite) > 0 {
		t.Error("a change by another client counts as an own write")
	}
}
