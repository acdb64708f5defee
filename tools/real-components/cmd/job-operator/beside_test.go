package main

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"stalewatch.dev/go/stalewatch"
	"stalewatch.dev/tools/real-components/cmd/job-operator/cacheversions"
)

func TestCacheversionsWorksBesideThePackage(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	environment := &envtest.Environment{}
	config, err := environment.Start()
	check(err)
	t.Cleanup(func() { check(environment.Stop()) })
	options := ctrl.Options{Cache: cache.Options{NewInformer: cacheversions.NewInformer("orders", scheme.Scheme)}}
	options.Metrics.BindAddress = "0"
	manager, err := stalewatch.NewManager("orders", config, options)
	check(err)
	_, err = manager.GetCache().GetInformer(t.Context(), &corev1.ConfigMap{})
	check(err)
	go manager.Start(t.Context())
	manager.GetCache().WaitForCacheSync(t.Context())
	object := &corev1.ConfigMap{}
	object.Namespace = "default"
	object.Name = "a"
	check(manager.GetClient().Create(t.Context(), object))

	families, err := metrics.Registry.Gather()
	check(err)
	series := map[string]int{}
	for _, family := range families {
		series[family.GetName()] = len(family.GetMetric())
	}
	for name, expected := range map[string]int{
		"informer_store_resource_version":        1,
		"stalewatch_cache_scope_info":            1,
		"stalewatch_cache_missing_write_seconds": 1,
		"store_resource_version":                 0,
	} {
		if series[name] != expected {
			t.Errorf("%s has %d series, expected %d", name, series[name], expected)
		}
	}
}
