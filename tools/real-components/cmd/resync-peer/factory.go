package main

import (
	"context"
	"net/http"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics/legacyregistry"
	_ "k8s.io/component-base/metrics/prometheus/clientgo/fifo"
)

// serveFactory caches all ConfigMaps without controller-runtime. It contains the lines that docs/targets.md shows for a client-go factory.
func serveFactory(ctx context.Context, client kubernetes.Interface, address string) error {
	name, err := cache.NewInformerName("orders")
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithInformerName(name))
	http.Handle("/metrics", legacyregistry.Handler())

	factory.Core().V1().ConfigMaps().Informer()
	factory.Start(ctx.Done())
	return http.ListenAndServe(address, nil)
}
