// Command resync-peer is a controller-runtime controller with a known load, for the tests of `stalewatch tune`.
// It reconciles the ConfigMaps in the namespace "orders" of the cluster in KUBECONFIG.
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
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func main() {
	period := flag.Duration("sync-period", 10*time.Hour, "time between resyncs")
	work := flag.Duration("reconcile-time", time.Second, "duration of each reconcile")
	workers := flag.Int("workers", 1, "concurrent reconciles")
	address := flag.String("metrics-bind-address", "127.0.0.1:8080", "address of /metrics")
	flag.Parse()
	ctrl.SetLogger(klog.Background())

	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Cache:   cache.Options{SyncPeriod: period, DefaultNamespaces: map[string]cache.Config{"orders": {}}},
		Metrics: server.Options{BindAddress: *address},
	})
	must(err)
	sleep := reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) {
		time.Sleep(*work)
		return ctrl.Result{}, nil
	})
	options := controller.Options{MaxConcurrentReconciles: *workers}
	must(ctrl.NewControllerManagedBy(manager).Named("orders").For(&corev1.ConfigMap{}).WithOptions(options).Complete(sleep))
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
