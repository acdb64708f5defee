// Command gated-peer is a controller with go/stalewatch, the default sync period and a known load, for the tests of
// `stalewatch tune`. Its two workers take 200 ms for each ConfigMap with the label order=true.
package main

import (
	"context"
	"flag"
	"log"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch"
)

const name = "orders"

func main() {
	address := flag.String("metrics-bind-address", "127.0.0.1:8080", "address of /metrics")
	namespace := flag.String("namespace", name, "namespace to cache")
	flag.Parse()
	ctrl.SetLogger(klog.Background())

	manager, err := stalewatch.NewManager(name, ctrl.GetConfigOrDie(), ctrl.Options{
		Cache:   cache.Options{DefaultNamespaces: map[string]cache.Config{*namespace: {}}},
		Metrics: server.Options{BindAddress: *address},
	})
	must(err)
	gate := stalewatch.NewGate(name, reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) {
		time.Sleep(200 * time.Millisecond)
		return ctrl.Result{}, nil
	}))
	isOrder := func(object client.Object) bool { return object.GetLabels()["order"] == "true" }
	must(ctrl.NewControllerManagedBy(manager).
		Named(name).
		For(&corev1.ConfigMap{}).
		WithEventFilter(predicate.NewPredicateFuncs(isOrder)).
		WithOptions(gate.Options(manager, controller.Options{MaxConcurrentReconciles: 2})).
		Complete(gate))
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
