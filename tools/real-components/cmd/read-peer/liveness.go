package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"stalewatch.dev/go/stalewatch"
)

// runWithLiveness reacts to the names of ConfigMaps:
//
//   - An update of "block" blocks the event handler for good.
//   - "poll" reads from the API server every second, and doesn't return until that works.
//   - "secrets" reads a Secret from the cache, which blocks for as long as the informer can't sync.
func runWithLiveness(ctx context.Context) {
	mgr := newManager(func(options *ctrl.Options) { options.HealthProbeBindAddress = ":8081" })
	must(mgr.AddHealthzCheck("stalewatch", stalewatch.LivenessCheck(mgr, 20*time.Second)))
	blocks := predicate.Funcs{UpdateFunc: func(update event.UpdateEvent) bool {
		if update.ObjectNew.GetName() == "block" {
			<-ctx.Done()
		}
		return true
	}}
	building := ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}, builder.WithPredicates(blocks))
	complete(mgr, "probed", building, 2, func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		fmt.Println("reconciling", req.Name)
		switch req.Name {
		case "poll":
			for mgr.GetAPIReader().Get(ctx, req.NamespacedName, &corev1.ConfigMap{}) != nil && ctx.Err() == nil {
				time.Sleep(time.Second)
			}
			return reconcile.Result{RequeueAfter: time.Second}, nil
		case "secrets":
			return reconcile.Result{}, client.IgnoreNotFound(mgr.GetClient().Get(ctx, req.NamespacedName, &corev1.Secret{}))
		}
		return reconcile.Result{}, nil
	})
	must(mgr.Start(ctx))
}
