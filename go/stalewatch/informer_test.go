package stalewatch

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestNoReconcileWaitsForAVersionThatIsNoLongerServed(t *testing.T) {
	definition := &unstructured.Unstructured{}
	group := "g" + strconv.Itoa(int(operators.Add(1))) + ".example.com"
	const schema = `"schema":{"openAPIV3Schema":{"type":"object"}}`
	ctx := context.Background()
	if err := definition.UnmarshalJSON([]byte(`{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
		"metadata":{"name":"gadgets.` + group + `"},"spec":{"group":"` + group + `","scope":"Namespaced",
		"names":{"plural":"gadgets","kind":"Gadget"},"versions":[
		{"name":"v1","served":true,"storage":false,` + schema + `},{"name":"v2","served":true,"storage":true,` + schema + `}]}}`)); err != nil {
		t.Fatal(err)
	}
	gadget := func(version, name string) *unstructured.Unstructured {
		object := unstructuredMap(name)
		object.SetAPIVersion(group + "/" + version)
		object.SetKind("Gadget")
		return object
	}
	o := start(t, setup{limits: polling})
	o.Must(live.Create(ctx, definition))
	o.Eventually("both versions are served", func() bool {
		_, errOld := o.manager.GetCache().GetInformer(ctx, gadget("v1", ""))
		return errOld == nil && o.Create(ctx, gadget("v2", "a"), client.DryRunAll) == nil
	})
	o.Must(live.Patch(ctx, definition, client.RawPatch(types.JSONPatchType, []byte(`[{"op":"replace","path":"/spec/versions/0/served","value":false}]`))))
	o.Eventually("the informer gets 404", func() bool {
		return slices.ContainsFunc(healing.AllInformers.List(), func(each *healing.Informer) bool { return each.Group.Name == o.name && each.IsUnserved.Load() })
	})
	o.write(func(ctx context.Context) error { return o.Create(ctx, gadget("v2", "a")) })
	o.expectSkip(false)
	o.expectMetric(1, "stalewatch_own_cache_state", "gadgets", cachestate.StateOK)
}

func TestAWriteProvesThatItsVersionIsServedAgain(t *testing.T) {
	o := start(t, setup{})
	o.write(func(ctx context.Context) error { return o.Create(ctx, testkit.ConfigMap("first")) })
	o.expectNothingKept()
	o.hold()
	o.informer().IsUnserved.Store(true)
	o.write(o.createChild)
	o.expectSkip(true)
}

// lockedInformer blocks each call that takes the lock of a real one.
type lockedInformer struct {
	toolscache.SharedIndexInformer
	lock *sync.RWMutex
}

func (l lockedInformer) IsStopped() bool {
	l.lock.RLock()
	defer l.lock.RUnlock()
	return l.SharedIndexInformer.IsStopped()
}

func (l lockedInformer) HasSynced() bool {
	l.lock.RLock()
	defer l.lock.RUnlock()
	return l.SharedIndexInformer.HasSynced()
}

func (l lockedInformer) LastSyncResourceVersion() string {
	l.lock.RLock()
	defer l.lock.RUnlock()
	return l.SharedIndexInformer.LastSyncResourceVersion()
}

func TestNoWriteAndNoEventNeedsTheLockOfAnInformer(t *testing.T) {
	var lock sync.RWMutex
	o := start(t, setup{limits: polling, options: func(options *manager.Options) {
		options.Cache.NewInformer = func(source toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
			return lockedInformer{toolscache.NewSharedIndexInformer(source, example, resync, indexers), &lock}
		}
	}})
	lock.Lock()
	defer lock.Unlock()
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.release()
	o.expectWake()
}

func TestTheInformersRequestsReachTheServerUnchanged(t *testing.T) {
	var watches atomic.Int32
	o := start(t, setup{wrap: func(next http.RoundTripper) http.RoundTripper {
		return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
			query := request.URL.Query()
			if isProbe := strings.Contains(query.Get("fieldSelector"), "stalewatch-test"); !isProbe && query.Has("limit") && query.Get("limit") != "500" {
				t.Error("the page size has changed:", request.URL)
			}
			if query.Has("watch") && !query.Has("timeoutSeconds") {
				t.Error("no reflector has sent", request.URL)
			}
			if query.Has("watch") {
				watches.Add(1)
			}
			return next.RoundTrip(request)
		})
	}})
	o.write(o.createChild)
	o.expectNothingKept()
	if watches.Load() == 0 {
		t.Error("the test has seen no watch")
	}
}

func TestACacheWithItsOwnConfigurationIsNotWaitedFor(t *testing.T) {
	var requests atomic.Int32
	o := start(t, setup{options: func(options *manager.Options) {
		options.NewCache = func(_ *rest.Config, options cache.Options) (cache.Cache, error) {
			own := rest.CopyConfig(serverConfig)
			own.Wrap(func(next http.RoundTripper) http.RoundTripper {
				return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
					// A reflector gives each watch a timeout.
					if query := request.URL.Query(); query.Has("watch") && !query.Has("timeoutSeconds") {
						requests.Add(1)
					}
					return next.RoundTrip(request)
				})
			})
			options.HTTPClient = nil
			return cache.New(own, options)
		}
	}})
	o.write(o.createChild)
	o.expectSkip(false)
	o.expectMetric(-1, "stale_sync_skips_total")
	if requests.Load() > 0 {
		t.Error("the package has sent a request of its own")
	}
}

func TestAnInformerWithItsOwnSourceIsFollowedAndFreed(t *testing.T) {
	var clients atomic.Pointer[kubernetes.Clientset]
	own := &toolscache.ListWatch{
		ListFunc: func(options metav1.ListOptions) (runtime.Object, error) {
			return clients.Load().CoreV1().ConfigMaps("").List(context.Background(), options)
		},
		WatchFunc: func(options metav1.ListOptions) (watch.Interface, error) {
			return clients.Load().CoreV1().ConfigMaps("").Watch(context.Background(), options)
		},
	}
	o := start(t, setup{
		limits: polling,
		wrap: func(next http.RoundTripper) http.RoundTripper {
			return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
				if request.URL.Query().Get("resourceVersion") == "stalewatch-scope" {
					t.Error("the package has sent a request:", request.URL)
				}
				return next.RoundTrip(request)
			})
		},
		options: func(options *manager.Options) {
			options.NewCache = func(config *rest.Config, options cache.Options) (cache.Cache, error) {
				clients.Store(kubernetes.NewForConfigOrDie(config))
				return cache.New(config, options)
			}
			options.Cache.NewInformer = func(
				_ toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers,
			) toolscache.SharedIndexInformer {
				return toolscache.NewSharedIndexInformer(own, example, resync, indexers)
			}
		},
	})
	followed := o.informer()
	o.Eventually("the informer is followed", followed.ReceivesWrites)
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.release()
	o.expectWake()
	o.stop()
	o.Eventually("the informer is forgotten", func() bool { return !slices.Contains(healing.AllInformers.List(), followed) })
}
