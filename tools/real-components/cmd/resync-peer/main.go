// Command resync-peer is a controller-runtime controller with a known load, for the tests of `stalewatch tune`.
// It reconciles the ConfigMaps in the namespace "orders" of the cluster in KUBECONFIG, and publishes the versions of its caches with
// examples/cacheversions.go.
package main

import (
	"context"
	"flag"
	"log"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	ctrlmanager "sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/tools/real-components/cmd/resync-peer/cacheversions"
)

func main() {
	period := flag.Duration("sync-period", 10*time.Hour, "time between resyncs")
	work := flag.Duration("reconcile-time", time.Second, "duration of each reconcile, without its requests")
	workers := flag.Int("workers", 1, "concurrent reconciles")
	calls := flag.Int("api-calls", 0, "requests to the API server in each reconcile")
	qps := flag.Float64("kube-api-qps", -1, "requests per second; negative for no limit")
	burst := flag.Int("kube-api-burst", 10, "requests that may exceed the limit")
	address := flag.String("metrics-bind-address", "127.0.0.1:8080", "address of /metrics")
	namespaces := flag.String("namespaces", "orders", "namespaces to cache, separated by commas; empty for all")
	selector := flag.String("selector", "", "labels of the objects to cache")
	fieldSelector := flag.String("field-selector", "", "fields of the ConfigMaps to cache")
	moreInformers := flag.Bool("more-informers", false, "also cache ConfigMaps as unstructured objects and as metadata, and remove an informer")
	factory := flag.Bool("factory", false, "only cache all ConfigMaps, with a factory of client-go")
	flag.Parse()
	ctrl.SetLogger(klog.Background())
	if *factory {
		log.Fatal(serveFactory(context.Background(), kubernetes.NewForConfigOrDie(ctrl.GetConfigOrDie()), *address))
	}

	selected, err := labels.Parse(*selector)
	must(err)
	byObject := map[client.Object]cache.ByObject{}
	if *fieldSelector != "" {
		byObject[&corev1.ConfigMap{}] = cache.ByObject{Field: fields.ParseSelectorOrDie(*fieldSelector)}
	}
	cached := map[string]cache.Config{}
	for namespace := range strings.SplitSeq(*namespaces, ",") {
		cached[namespace] = cache.Config{}
	}
	metrics.RegisterRESTClientMetrics(metrics.MetricRateLimiterLatency, metrics.MetricRequestLatency)
	config := ctrl.GetConfigOrDie()
	config.QPS, config.Burst = float32(*qps), *burst
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Cache: cache.Options{
			SyncPeriod:           period,
			DefaultNamespaces:    cached,
			DefaultLabelSelector: selected,
			ByObject:             byObject,
			NewInformer:          cacheversions.NewInformer("orders", scheme.Scheme),
		},
		Metrics: server.Options{BindAddress: *address},
	})
	must(err)
	reconciler := reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		for range *calls {
			if err := manager.GetAPIReader().Get(ctx, request.NamespacedName, &corev1.ConfigMap{}); err != nil {
				return ctrl.Result{}, client.IgnoreNotFound(err)
			}
		}
		time.Sleep(*work)
		return ctrl.Result{}, nil
	})
	options := controller.Options{MaxConcurrentReconciles: *workers}
	must(ctrl.NewControllerManagedBy(manager).Named("orders").For(&corev1.ConfigMap{}).WithOptions(options).Complete(reconciler))
	if *moreInformers {
		must(manager.Add(ctrlmanager.RunnableFunc(func(ctx context.Context) error { return addInformers(ctx, manager.GetCache()) })))
	}
	must(manager.Start(ctrl.SetupSignalHandler()))
}

// addInformers caches ConfigMaps in their two other forms. It also caches Services, and removes that informer again.
func addInformers(ctx context.Context, informers cache.Informers) error {
	forms := []client.Object{&unstructured.Unstructured{}, &metav1.PartialObjectMetadata{}}
	for _, form := range forms {
		form.GetObjectKind().SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	}
	for _, object := range append(forms, &corev1.Service{}) {
		if _, err := informers.GetInformer(ctx, object); err != nil {
			return err
		}
	}
	return informers.RemoveInformer(ctx, &corev1.Service{})
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
