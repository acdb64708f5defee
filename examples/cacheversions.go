// Package cacheversions makes a controller-runtime program publish the resourceVersion of each cache, so that Stalewatch can
// measure its lag. It needs client-go 0.36 or later. Copy this file to internal/cacheversions/, and add to the manager's options:
//
//	Cache: cache.Options{NewInformer: cacheversions.NewInformer("my-operator", scheme)},
package cacheversions

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/features"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// NewInformer returns a value for the option NewInformer of the manager's cache. A resource type has several informers if it is cached in
// several namespaces, or also as unstructured objects or as metadata. They are published as NAME, NAME-2, NAME-3 and so on.
func NewInformer(name string, scheme *runtime.Scheme) func(cache.ListerWatcher, runtime.Object, time.Duration, cache.Indexers) cache.SharedIndexInformer {
	return func(source cache.ListerWatcher, object runtime.Object, resync time.Duration, indexers cache.Indexers) cache.SharedIndexInformer {
		informer := cache.NewSharedIndexInformer(source, object, resync, indexers)
		kind, err := apiutil.GVKForObject(object, scheme)
		if err == nil && !features.FeatureGates().Enabled(features.AtomicFIFO) {
			err = fmt.Errorf("the store of %s has no version: enable the feature AtomicFIFO of client-go", kind.Kind)
		}
		if err != nil {
			log.Log.Error(err, "Cannot publish the version of a cache")
			return informer
		}
		// Stalewatch finds the real plural, also for "networkpolicys".
		key := labels{name, kind.Group, kind.Version, strings.ToLower(kind.Kind) + "s"}
		for number := 2; ; number++ {
			if _, taken := informers.LoadOrStore(key, informer); !taken {
				return informer
			}
			key.name = fmt.Sprintf("%s-%d", name, number)
		}
	}
}

type labels struct{ name, group, version, resource string }

var (
	informers sync.Map // from labels to cache.SharedIndexInformer
	gauge     = prometheus.NewDesc("informer_store_resource_version", "The last 15 digits of the resourceVersion of a cache.",
		[]string{"name", "group", "version", "resource"}, nil)
)

func init() { metrics.Registry.MustRegister(collector{}) }

type collector struct{}

func (collector) Describe(out chan<- *prometheus.Desc) { out <- gauge }

func (collector) Collect(out chan<- prometheus.Metric) {
	for key, value := range informers.Range {
		of, informer := key.(labels), value.(cache.SharedIndexInformer)
		if informer.IsStopped() { // after RemoveInformer: it would look like a dead watch
			informers.CompareAndDelete(key, value)
			continue
		}
		// The version is empty before the first list, which gives 0. A float holds 15 digits exactly.
		version := informer.GetStore().LastStoreSyncResourceVersion()
		digits, _ := strconv.ParseFloat(version[max(0, len(version)-15):], 64)
		out <- prometheus.MustNewConstMetric(gauge, prometheus.GaugeValue, digits, of.name, of.group, of.version, of.resource)
	}
}
