package stalewatch

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlcluster "sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// startSecond lets the manager run the cache, and fills it with ConfigMaps.
func (o *operator) startSecond(second cache.Cache, err error) {
	o.Helper()
	o.Must(err)
	o.Must(o.manager.Add(second))
	if !second.WaitForCacheSync(context.Background()) {
		o.Fatal("the cache hasn't started")
	}
	_, err = second.GetInformer(context.Background(), &corev1.ConfigMap{})
	o.Must(err)
}

func (o *operator) inOwnNamespace() cache.Options {
	return cache.Options{DefaultNamespaces: map[string]cache.Config{o.name: {}}}
}

func TestTheGateWaitsForASecondCacheOfItsCluster(t *testing.T) {
	for name, create := range map[string]func(*operator, cache.Options) (cache.Cache, error){
		"plain": func(o *operator, options cache.Options) (cache.Cache, error) {
			return cache.New(o.manager.GetConfig(), options)
		},
		"the manager's configuration": func(o *operator, options cache.Options) (cache.Cache, error) {
			return NewCache(o.manager, o.name+"-second", o.manager.GetConfig(), options)
		},
		"the manager's HTTP client": func(o *operator, options cache.Options) (cache.Cache, error) {
			options.HTTPClient = o.manager.GetHTTPClient()
			return NewCache(o.manager, o.name+"-second", serverConfig, options)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, setup{cached: []client.Object{&corev1.Secret{}}})
			o.startSecond(create(o, o.inOwnNamespace()))
			isCovered := name != "plain"
			o.hold()
			o.write(o.createChild)
			o.expectSkip(isCovered)
			if (sumOf(t, "store_resource_version", o.name+"-second") > 0) != isCovered {
				t.Error("only a covered cache has a version")
			}
			if o.release(); isCovered {
				o.expectWake()
			}
		})
	}
}

func TestTheTransportOfAManagerIsWrappedOnce(t *testing.T) {
	o := start(t, setup{})
	home := clusterOf(o.manager)
	own := o.manager.GetHTTPClient().Transport
	isWrapped := func(host string) bool {
		further := &coverage.Cluster{Group: &healing.Group{Home: home.Group, Host: host}}
		return further.WrapClient(&http.Client{Transport: own}).Transport != own
	}
	if isWrapped(home.Host) || !isWrapped("remote") {
		t.Error("only another cluster needs its own transport")
	}
}

// remoteConfig reaches the same API server under a path, so that it looks like another cluster.
func remoteConfig(wrap func(http.RoundTripper) http.RoundTripper) *rest.Config {
	config := rest.CopyConfig(serverConfig)
	config.Host = strings.TrimSuffix(config.Host, "/") + "/remote"
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
			request = request.Clone(request.Context())
			request.URL.Path = strings.TrimPrefix(request.URL.Path, "/remote")
			return next.RoundTrip(request)
		})
	})
	config.Wrap(wrap)
	return config
}

func TestAnotherClusterHasItsOwnWritesAndAudits(t *testing.T) {
	t.Parallel()
	o := start(t, setup{
		cached: []client.Object{&corev1.Secret{}}, limits: polling, timing: auditing,
		settings: Settings{AuditEvery: time.Second},
	})
	period := time.Hour
	// These are the cache options that Cluster API's ClusterCache accepts.
	remote, err := NewCluster(o.manager, o.name+"-remote", remoteConfig(o.wrap), func(options *ctrlcluster.Options) {
		options.Cache.SyncPeriod = &period
		options.Cache.DefaultTransform = cache.TransformStripManagedFields()
		options.Cache.ByObject = map[client.Object]cache.ByObject{&corev1.ConfigMap{}: {Namespaces: map[string]cache.Config{o.name: {}}}}
	})
	o.Must(err)
	o.startSecond(remote.GetCache(), nil)
	o.Eventually("it's audited", func() bool {
		return sumOf(t, "stalewatch_cache_verified_timestamp_seconds", o.name+"-remote") > 0
	})
	if sumOf(t, "store_resource_version", o.name+"-remote") != -1 {
		t.Error("the version of another cluster is exported")
	}
	o.hold()
	o.write(o.createChild)
	o.expectSkip(false)
	o.write(func(ctx context.Context) error {
		return client.NewNamespacedClient(remote.GetClient(), o.name).Create(ctx, testkit.ConfigMap("remote"))
	})
	o.expectSkip(true)
	o.release()
	o.expectWake()
}

func TestAFurtherCacheNeedsTheManagerOfThePackage(t *testing.T) {
	var foreign struct{ manager.Manager }
	_, cacheErr := NewCache(foreign, "a", serverConfig, cache.Options{})
	_, clusterErr := NewCluster(foreign, "a", serverConfig)
	for _, err := range []error{cacheErr, clusterErr} {
		if err == nil || !strings.Contains(err.Error(), "stalewatch.NewManager") {
			t.Errorf("got %v", err)
		}
	}
}
