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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// fakeInformer never runs: a test fills its store, which has no version.
type fakeInformer struct {
	toolscache.SharedIndexInformer
	store    toolscache.Store
	isSynced bool
}

func (f *fakeInformer) GetStore() toolscache.Store { return f.store }

func (f *fakeInformer) HasSynced() bool { return f.isSynced }

type storeWithoutVersion struct{ toolscache.Store }

func (storeWithoutVersion) LastStoreSyncResourceVersion() string { return "" }

// idleInformer selects the label gold.
func idleInformer() *informer {
	store := storeWithoutVersion{toolscache.NewStore(toolscache.MetaNamespaceKeyFunc)}
	idle := &informer{
		cluster: &cluster{policy: policy{limits: limits{wait: defaultMaxWait, doubt: maxDoubt}}},
		shared:  &fakeInformer{store: store, isSynced: true},
		writes:  map[string][]*ownWrite{},
	}
	idle.audit = newAudit(idle)
	idle.startedAt = time.Now()
	idle.movedAt = idle.startedAt
	idle.scope.Store(&scope{labels: labels.SelectorFromSet(labels.Set{"gold": "yes"}), fields: fields.Everything()})
	return idle
}

func withVersion(name, version string, labels ...string) *corev1.ConfigMap {
	object := configMap(name, labels...)
	object.ResourceVersion = version
	return object
}

// put stores an object, but delivers no event.
func (i *informer) put(t *testing.T, object *corev1.ConfigMap) {
	if err := i.shared.GetStore().Add(object); err != nil {
		t.Fatal(err)
	}
}

// await takes the response to a write that can't enter the overlay.
func (i *informer) await(writes []write, before metav1.Object) []*ownWrite {
	return (&ownWrite{informer: i, before: before}).answer(writes)
}

func (i *informer) awaitUpdate(object *corev1.ConfigMap) []*ownWrite {
	return i.await([]write{writeOf(object, false)}, nil)
}

func TestAWriteBehindAMissingCreateOutlastsIt(t *testing.T) {
	idle := idleInformer()
	missing := append(idle.awaitUpdate(withVersion("a", "10", "gold")), idle.awaitUpdate(withVersion("a", "11"))...)
	idle.put(t, withVersion("a", "10", "gold"))
	idle.check("a", 10)
	if len(missing) != 2 || missing[0].state() != writeSeen || missing[1].state() == writeSeen {
		t.Fatal("only the create must have arrived")
	}
}

func TestAnOldObjectOutranksTheVersionOfItsCache(t *testing.T) {
	written := &ownWrite{write: writeOf(withVersion("a", "11"), false), isSelected: true}
	if written.isShownBy(cacheView{cached: withVersion("a", "10"), reached: 12}) {
		t.Error("the object is older than the write")
	}
	if !written.isShownBy(cacheView{cached: withVersion("a", ""), reached: 12}) {
		t.Error("without a version of the object, that of the cache decides")
	}
}

func TestAnEventBeforeTheResponseEndsTheWait(t *testing.T) {
	for removed, waits := range map[string]int{"a": 0, "another": 1} {
		idle := idleInformer()
		idle.onRemoval(withVersion(removed, "11", "gold"))
		idle.advance(snapshot{}, time.Now())
		if missing := idle.await([]write{writeOf(withVersion("a", "11", "gold"), true)}, nil); len(missing) != waits {
			t.Errorf("after the removal of %s, %d writes are missing", removed, len(missing))
		}
	}
}

func TestRemovalsAreForgottenOnceTheVersionCoversThem(t *testing.T) {
	idle := idleInformer()
	idle.onRemoval(withVersion("a", "11", "gold"))
	idle.advance(snapshot{watched: "11"}, time.Now())
	idle.advance(snapshot{watched: "11"}, time.Now())
	if view := idle.view("a", 0); view.removed.version != 0 || view.reached != 11 {
		t.Errorf("the view is %+v", view)
	}
}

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
	o.must(live.Create(ctx, definition))
	o.eventually("both versions are served", func() bool {
		_, errOld := o.manager.GetCache().GetInformer(ctx, gadget("v1", ""))
		return errOld == nil && o.Create(ctx, gadget("v2", "a"), client.DryRunAll) == nil
	})
	o.must(live.Patch(ctx, definition, client.RawPatch(types.JSONPatchType, []byte(`[{"op":"replace","path":"/spec/versions/0/served","value":false}]`))))
	o.eventually("the informer gets 404", func() bool {
		return clusterOf(o.manager).informersFor(target{GroupVersionResource: gadget("v1", "").GroupVersionKind().GroupVersion().WithResource("gadgets"), namespace: o.name})[0].isUnserved.Load()
	})
	o.write(func(ctx context.Context) error { return o.Create(ctx, gadget("v2", "a")) })
	o.expectSkip(false)
	o.expectMetric(1, "stalewatch_own_cache_state", "gadgets", stateOK)
}

func TestAWriteProvesThatItsVersionIsServedAgain(t *testing.T) {
	o := start(t, setup{})
	o.write(func(ctx context.Context) error { return o.Create(ctx, configMap("first")) })
	o.expectNothingKept()
	o.hold()
	o.informer().isUnserved.Store(true)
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
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			query := request.URL.Query()
			if isProbe := strings.Contains(query.Get("fieldSelector"), probedName); !isProbe && query.Has("limit") && query.Get("limit") != "500" {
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
				return roundTripper(func(request *http.Request) (*http.Response, error) {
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
			return roundTripper(func(request *http.Request) (*http.Response, error) {
				if request.URL.Query().Get("resourceVersion") == scopeOnlyVersion {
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
	o.eventually("the informer is followed", followed.hasAnswer.Load)
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.release()
	o.expectWake()
	o.stop()
	o.eventually("the informer is forgotten", func() bool { return !slices.Contains(allInformers.list(), followed) })
}
