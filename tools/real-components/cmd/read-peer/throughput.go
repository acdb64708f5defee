package main

import (
	"context"
	"flag"
	"fmt"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

var readsAll = flag.Bool("reads-all", false, "list by a label that every child has, instead of by the owner's index")

const (
	// warmUp covers the one wait after which a late cache is known to be late.
	warmUp   = 3 * time.Second
	measured = 8 * time.Second
	owners   = 100_000
	workers  = 4
	// externalCall stands for the part of a reconcile that isn't Kubernetes, so that the API server isn't the limit.
	externalCall = 20 * time.Millisecond
)

// measureThroughput returns the reconciles per second of a controller that always has work. As in Kubebuilder's
// tutorial, each reconcile lists the children of its owner by an index, and creates one.
func measureThroughput(ctx context.Context) float64 {
	mgr := newManager(func(*ctrl.Options) {})
	must(mgr.GetFieldIndexer().IndexField(ctx, &corev1.ConfigMap{}, "owner", func(object client.Object) []string {
		return []string{object.(*corev1.ConfigMap).Data["owner"]}
	}))
	started := make(chan struct{})
	building := ctrl.NewControllerManagedBy(mgr).WatchesRawSource(source.Func(
		func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			for index := range owners {
				queue.Add(reconcile.Request{NamespacedName: client.ObjectKey{Name: fmt.Sprint("owner-", index)}})
			}
			close(started)
			return nil
		}))
	var reconciles atomic.Int64
	complete(mgr, "busy", building, workers, func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		var selector client.ListOption = client.MatchingFields{"owner": req.Name}
		if *readsAll {
			selector = client.MatchingLabels{"app": "mine"}
		}
		must(mgr.GetClient().List(ctx, &corev1.ConfigMapList{}, client.InNamespace(*namespace), selector))
		time.Sleep(externalCall)
		child := typed(req.Name).(*corev1.ConfigMap)
		child.Data = map[string]string{"owner": req.Name}
		must(mgr.GetClient().Create(ctx, child))
		reconciles.Add(1)
		return reconcile.Result{}, nil
	})
	go func() { must(mgr.Start(ctx)) }()
	<-started
	time.Sleep(warmUp)
	before := reconciles.Load()
	time.Sleep(measured)
	return float64(reconciles.Load()-before) / measured.Seconds()
}
