// Package cacheversions makes a controller-runtime program publish the resourceVersion and the scope of each cache, so that
// Stalewatch can measure its lag. It needs client-go 0.36 or later. Copy this file to internal/cacheversions/, and add to the
// manager's options:
//
//	Cache: cache.Options{NewInformer: cacheversions.NewInformer("my-operator", scheme)},
package cacheversions

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptrace"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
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
		kind, err := apiutil.GVKForObject(object, scheme)
		if err == nil && !features.FeatureGates().Enabled(features.AtomicFIFO) {
			err = fmt.Errorf("the store of %s has no version: enable the feature AtomicFIFO of client-go", kind.Kind)
		}
		if err != nil {
			log.Log.Error(err, "Cannot publish the version of a cache")
			return cache.NewSharedIndexInformer(source, object, resync, indexers)
		}
		watcher := &scopeWatcher{source: cache.ToWatcherWithContext(source)}
		observed := &cache.ListWatch{ListWithContextFunc: cache.ToListerWithContext(source).ListWithContext, WatchFuncWithContext: watcher.watch}
		informer := cache.NewSharedIndexInformer(cache.ToListWatcherWithWatchListSemantics(observed, source), object, resync, indexers)
		// Stalewatch finds the real plural, also for "networkpolicys".
		key := labels{name, kind.Group, kind.Version, strings.ToLower(kind.Kind) + "s"}
		for number := 2; ; number++ {
			if _, taken := informers.LoadOrStore(key, &published{informer, watcher}); !taken {
				return informer
			}
			key.name = fmt.Sprintf("%s-%d", name, number)
		}
	}
}

// scope says which objects a cache contains. An empty field means all.
type scope struct{ namespace, labelSelector, fieldSelector string }

// scopeWatcher reads the scope from the URL of a watch, because controller-runtime passes neither the namespace nor the selectors to
// NewInformer. The URL has the result of all options of the cache.
type scopeWatcher struct {
	source cache.WatcherWithContext
	first  sync.Once
	scope  atomic.Pointer[scope] // nil if unknown
}

func (w *scopeWatcher) watch(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	var path atomic.Pointer[string]
	trace := &httptrace.ClientTrace{WroteHeaderField: func(name string, values []string) {
		if name == ":path" {
			path.Store(&values[0])
		}
	}}
	events, err := w.source.WatchWithContext(httptrace.WithClientTrace(ctx, trace), options)
	if err != nil {
		return events, err
	}
	if sent := path.Load(); sent != nil {
		w.scope.Store(scopeOf(*sent))
	} else {
		w.first.Do(func() { w.scope.Store(scopeOf(w.canceledURL(ctx, options))) })
	}
	return events, nil
}

// canceledURL is for HTTP/1.1, whose trace has no path. The error of a watch that is canceled as it asks for a connection has the URL.
func (w *scopeWatcher) canceledURL(ctx context.Context, options metav1.ListOptions) string {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	trace := &httptrace.ClientTrace{GetConn: func(string) { cancel() }}
	events, err := w.source.WatchWithContext(httptrace.WithClientTrace(ctx, trace), options)
	if err == nil {
		events.Stop()
	}
	var failed *url.Error
	if !errors.As(err, &failed) {
		return ""
	}
	return failed.URL
}

var collectionPath = regexp.MustCompile(`/(?:api|apis/[^/]+)/[^/]+/(?:namespaces/([^/]+)/)?[^/]+$`)

// scopeOf returns nil unless the address is that of a watch, and has no parameter that may select objects in another way.
func scopeOf(address string) *scope {
	parsed, err := url.Parse(address)
	if err != nil {
		return nil
	}
	path := collectionPath.FindStringSubmatch(parsed.Path)
	query := parsed.Query()
	if path == nil || query.Get("watch") != "true" {
		return nil
	}
	for parameter := range query {
		switch parameter {
		case "watch", "labelSelector", "fieldSelector", "allowWatchBookmarks", "sendInitialEvents",
			"resourceVersion", "resourceVersionMatch", "timeout", "timeoutSeconds":
		default:
			return nil
		}
	}
	return &scope{path[1], query.Get("labelSelector"), query.Get("fieldSelector")}
}

type labels struct{ name, group, version, resource string }

type published struct {
	informer cache.SharedIndexInformer
	watcher  *scopeWatcher
}

var (
	informers sync.Map // from labels to *published
	gauge     = prometheus.NewDesc("informer_store_resource_version", "The last 15 digits of the resourceVersion of a cache.",
		[]string{"name", "group", "version", "resource"}, nil)
	scopeInfo = prometheus.NewDesc("stalewatch_cache_scope_info", "The namespace and the selectors of a cache. An empty label means all.",
		[]string{"name", "group", "version", "resource", "cache_namespace", "label_selector", "field_selector"}, nil)
)

func init() { metrics.Registry.MustRegister(collector{}) }

type collector struct{}

func (collector) Describe(out chan<- *prometheus.Desc) {
	out <- gauge
	out <- scopeInfo
}

func (collector) Collect(out chan<- prometheus.Metric) {
	for key, value := range informers.Range {
		of := key.(labels)
		informer := value.(*published).informer
		if informer.IsStopped() { // after RemoveInformer: it would look like a dead watch
			informers.CompareAndDelete(key, value)
			continue
		}
		// The version is empty before the first list, which gives 0. A float holds 15 digits exactly.
		version := informer.GetStore().LastStoreSyncResourceVersion()
		digits, _ := strconv.ParseFloat(version[max(0, len(version)-15):], 64)
		out <- prometheus.MustNewConstMetric(gauge, prometheus.GaugeValue, digits, of.name, of.group, of.version, of.resource)
		if known := value.(*published).watcher.scope.Load(); known != nil {
			out <- prometheus.MustNewConstMetric(scopeInfo, prometheus.GaugeValue, 1, of.name, of.group, of.version, of.resource,
				known.namespace, known.labelSelector, known.fieldSelector)
		}
	}
}
