package stalewatch

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"stalewatch.dev/go/stalewatch/clientgo"
	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/frames"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

var configMaps = corev1.SchemeGroupVersion.WithResource("configmaps")

// program uses client-go without a manager, in a namespace of its own.
type program struct {
	*operator
	faulty    faultyNetwork
	config    *rest.Config
	clientset *kubernetes.Clientset
	done      <-chan struct{}
	// dropsEvents makes watches lose what they receive.
	dropsEvents atomic.Bool
	dropped     atomic.Int32
	// ignoresWatch leaves the next watch without an answer, and refuses streamed lists until then.
	ignoresWatch atomic.Bool
}

func startProgram(t *testing.T, settings clientgo.Settings) *program {
	t.Parallel()
	p := &program{operator: &operator{Tester: &testkit.Tester{T: t}, name: fmt.Sprintf("test-%d", operators.Add(1)), release: func() {}}}
	p.Must(live.Create(context.Background(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: p.name}}))
	config := rest.CopyConfig(serverConfig)
	config.Dial = (&net.Dialer{}).DialContext
	config.Wrap(p.wrap)
	config.Wrap(p.faulty.wrap)
	config.Wrap(p.dropEvents)
	p.config = settings.WrapConfig(p.name, config, metrics.Registry)
	covered := coverage.ClusterBehind(p.config)
	covered.Timing, covered.Logger = hasty, p.Logger()
	polling.apply(&covered.Policy, &covered.Writes.Policy)
	p.clientset = kubernetes.NewForConfigOrDie(p.config)
	ctx, cancel := context.WithCancel(context.Background())
	p.done, p.stop = ctx.Done(), cancel
	t.Cleanup(func() {
		p.release()
		cancel()
	})
	return p
}

type readerFunc func([]byte) (int, error)

func (read readerFunc) Read(buffer []byte) (int, error) {
	return read(buffer)
}

func (p *program) dropEvents(next http.RoundTripper) http.RoundTripper {
	return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
		if query := request.URL.Query(); query.Has("sendInitialEvents") && p.ignoresWatch.Load() {
			return &http.Response{StatusCode: http.StatusBadRequest, Body: http.NoBody, Request: request}, nil
		} else if query.Has("watch") && p.ignoresWatch.Swap(false) {
			<-request.Context().Done()
			return nil, request.Context().Err()
		}
		response, err := next.RoundTrip(request)
		if err != nil || !request.URL.Query().Has("watch") || response.StatusCode != http.StatusOK {
			return response, err
		}
		events := *testkit.PointerAt[*bufio.Scanner](frames.NewDecoder(response.Body, strings.Contains(response.Header.Get("Content-Type"), "protobuf")), "scanner")
		var unread []byte
		response.Body = struct {
			io.Reader
			io.Closer
		}{readerFunc(func(buffer []byte) (int, error) {
			for len(unread) == 0 {
				if !events.Scan() {
					return 0, io.EOF
				}
				if unread = events.Bytes(); p.dropsEvents.Load() && strings.Contains(string(unread), "lost") {
					unread = nil
					p.dropped.Add(1)
				}
			}
			count := copy(buffer, unread)
			unread = unread[count:]
			return count, nil
		}), response.Body}
		return response, nil
	})
}

func (p *program) source() *toolscache.ListWatch {
	return toolscache.NewListWatchFromClient(p.clientset.CoreV1().RESTClient(), "configmaps", p.name, fields.Everything())
}

func (p *program) run(informer toolscache.SharedIndexInformer) toolscache.Store {
	go informer.Run(p.done)
	return informer.GetStore()
}

func (p *program) runSource(source toolscache.ListerWatcher) toolscache.Store {
	return p.run(toolscache.NewSharedIndexInformer(source, &corev1.ConfigMap{}, 0, nil))
}

func (p *program) create(name string) *corev1.ConfigMap {
	created := testkit.ConfigMap(name)
	p.Must(p.direct().Create(context.Background(), created))
	return created
}

func (p *program) expectKeys(store toolscache.Store, names ...string) {
	p.Helper()
	p.Eventually(fmt.Sprint("the store has ", names), func() bool {
		keys := strings.ReplaceAll(strings.Join(slices.Sorted(slices.Values(store.ListKeys())), " "), p.name+"/", "")
		return keys == strings.Join(names, " ")
	})
}

func (p *program) awaitMetric(expected float64, name string, values ...string) {
	p.Helper()
	p.Eventually(fmt.Sprint(name, values, " is ", expected), func() bool { return p.metric(name, values...) == expected })
}

func (p *program) expectLastingFailure(reason string) {
	p.Helper()
	p.Eventually("it has a state", func() bool { return p.metric("stalewatch_own_cache_state") == 1 })
	p.Eventually("it fails as "+reason, func() bool { return p.informer().Evidence(time.Now()).Failure == reason })
	backdateFailure(p.informer())
	p.awaitMetric(1, "stalewatch_own_cache_stale_info", reason)
}

// inEachInformer covers JSON and protobuf too.
func inEachInformer(t *testing.T, settings clientgo.Settings, test func(p *program, start func() toolscache.Store)) {
	for name, create := range map[string]func(*program) toolscache.Store{
		"typed factory": func(p *program) toolscache.Store {
			factory := informers.NewSharedInformerFactoryWithOptions(p.clientset, 0, informers.WithNamespace(p.name))
			defer factory.Start(p.done)
			return factory.Core().V1().ConfigMaps().Informer().GetStore()
		},
		"dynamic factory": func(p *program) toolscache.Store {
			factory := dynamicinformer.NewFilteredDynamicSharedInformerFactory(dynamic.NewForConfigOrDie(p.config), 0, p.name, nil)
			defer factory.Start(p.done)
			return factory.ForResource(configMaps).Informer().GetStore()
		},
		"metadata factory": func(p *program) toolscache.Store {
			factory := metadatainformer.NewFilteredSharedInformerFactory(metadata.NewForConfigOrDie(p.config), 0, p.name, nil)
			defer factory.Start(p.done)
			return factory.ForResource(configMaps).Informer().GetStore()
		},
		"single informer": func(p *program) toolscache.Store {
			options := toolscache.InformerOptions{ListerWatcher: p.source(), ObjectType: &corev1.ConfigMap{}, Handler: toolscache.ResourceEventHandlerFuncs{}}
			store, informer := toolscache.NewInformerWithOptions(options)
			go informer.Run(p.done)
			return store
		},
		"NewInformer": func(p *program) toolscache.Store {
			return p.run(clientgo.NewInformer(p.config, p.source(), &corev1.ConfigMap{}, 0, nil))
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := startProgram(t, settings)
			test(p, func() toolscache.Store { return create(p) })
		})
	}
}

func TestAnInformerExportsItsCacheUntilItStops(t *testing.T) {
	inEachInformer(t, clientgo.Settings{AuditEvery: 100 * time.Millisecond}, func(p *program, start func() toolscache.Store) {
		first := p.create("a")
		store := start()
		p.expectKeys(store, "a")
		p.create("b")
		p.Must(p.direct().Delete(context.Background(), first))
		last := p.create("c")
		p.expectKeys(store, "b", "c")
		p.awaitMetric(2, "stalewatch_cache_objects")
		p.Eventually("it has the last version", func() bool { return p.metric("store_resource_version") >= float64(apiserver.VersionOf(last)) })
		changedAt := float64(time.Now().UnixMilli()) / 1000
		p.Eventually("an audit agrees", func() bool { return p.metric("stalewatch_cache_verified_timestamp_seconds") > changedAt })
		p.expectMetric(1, "stalewatch_own_cache_state", cachestate.StateOK)
		p.expectMetric(1, "stalewatch_informers", "true")
		p.expectMetric(0, "stalewatch_informers", "false")
		if listsOf(p.informer()) != 1 {
			p.Error("a healthy informer has listed again")
		}
		p.stop()
		p.awaitMetric(-1, "stalewatch_own_cache_state")
	})
}

func TestAnInformerReplacesItsFrozenWatch(t *testing.T) {
	inEachInformer(t, clientgo.Settings{}, func(p *program, start func() toolscache.Store) {
		store := start()
		p.Eventually("it watches", func() bool { return p.faulty.connection.Load() != nil })
		p.create("a")
		p.expectKeys(store, "a")
		p.faulty.silenced.Store(p.faulty.connection.Load())
		p.create("missed")
		p.expectKeys(store, "a", "missed")
	})
}

func TestAnInformerReplacesAWatchThatGetsNoHeaders(t *testing.T) {
	inEachInformer(t, clientgo.Settings{}, func(p *program, start func() toolscache.Store) {
		p.ignoresWatch.Store(true)
		start()
		p.Eventually("a watch is ignored", func() bool { return !p.ignoresWatch.Load() })
		p.create("missed")
		p.awaitMetric(1, "stalewatch_cache_objects")
		if listsOf(p.informer()) != 1 {
			p.Error("it has listed again")
		}
	})
}

func TestAnInformerRelistsAfterALostEvent(t *testing.T) {
	settings := clientgo.Settings{AuditEvery: 100 * time.Millisecond, DisableWatchRenewal: true}
	inEachInformer(t, settings, func(p *program, start func() toolscache.Store) {
		ghost := p.create("lost-delete")
		store := start()
		p.expectKeys(store, "lost-delete")
		p.dropsEvents.Store(true)
		p.Must(p.direct().Delete(context.Background(), ghost))
		p.Eventually("the event is lost", func() bool { return p.dropped.Load() == 1 })
		p.create("next")
		p.expectKeys(store, "next")
		p.ExpectLog("Relisting stale cache")
		p.awaitMetric(1, "stalewatch_cache_objects")
	})
}

func TestARefusedInformerReportsWhyAndKeepsTrying(t *testing.T) {
	for status, reason := range map[int32]string{http.StatusForbidden: cachestate.ReasonForbidden, http.StatusNotFound: cachestate.ReasonNotServed} {
		t.Run(reason, func(t *testing.T) {
			p := startProgram(t, clientgo.Settings{})
			p.create("a")
			p.faulty.refusal.Store(status)
			store := p.runSource(p.source())
			p.expectLastingFailure(reason)
			p.faulty.refusal.Store(0)
			p.expectKeys(store, "a")
			p.awaitMetric(-1, "stalewatch_own_cache_stale_info")
		})
	}
}

// pickySource fails like a client that can't decode the objects, until it's repaired.
func pickySource(next *toolscache.ListWatch, isRepaired *atomic.Bool) *toolscache.ListWatch {
	picky := errors.New("cannot decode")
	return &toolscache.ListWatch{
		ListFunc: func(options metav1.ListOptions) (runtime.Object, error) {
			if list, err := next.List(options); err != nil || isRepaired.Load() {
				return list, err
			}
			return nil, picky
		},
		WatchFunc: func(options metav1.ListOptions) (watch.Interface, error) {
			if !isRepaired.Load() {
				return nil, picky
			}
			return next.Watch(options)
		},
	}
}

func TestAListThatClientGoRejectsIsUndecodable(t *testing.T) {
	p := startProgram(t, clientgo.Settings{})
	p.create("a")
	var isRepaired atomic.Bool
	store := p.runSource(pickySource(p.source(), &isRepaired))
	p.expectLastingFailure(cachestate.ReasonUndecodable)
	p.expectMetric(0, "stalewatch_cache_objects")
	isRepaired.Store(true)
	p.expectKeys(store, "a")
	p.awaitMetric(-1, "stalewatch_own_cache_stale_info")
}

// withoutStreaming makes a newer client-go use the ListFunc.
func withoutStreaming(next toolscache.WatchFunc) toolscache.WatchFunc {
	return func(options metav1.ListOptions) (watch.Interface, error) {
		if options.SendInitialEvents != nil {
			return nil, healing.ErrNoWatchList
		}
		return next(options)
	}
}

func TestAListAndAWatchThatDifferAreBothNamed(t *testing.T) {
	p := startProgram(t, clientgo.Settings{})
	secrets := toolscache.NewListWatchFromClient(p.clientset.CoreV1().RESTClient(), "secrets", p.name, fields.Everything())
	p.runSource(&toolscache.ListWatch{ListFunc: p.source().List, WatchFunc: withoutStreaming(secrets.Watch)})
	both := fmt.Sprintf(`"list"="/api/v1/namespaces/%[1]s/configmaps" "watch"="/api/v1/namespaces/%[1]s/secrets"`, p.name)
	p.Eventually("both are logged", func() bool { return p.HasLogged(both) })
	p.expectMetric(-1, "stalewatch_own_cache_state")
}

func TestAWatchThatIgnoresItsOptionsIsLeftAlone(t *testing.T) {
	p := startProgram(t, clientgo.Settings{})
	ignoring := func(metav1.ListOptions) (watch.Interface, error) { return p.source().Watch(metav1.ListOptions{}) }
	store := p.runSource(&toolscache.ListWatch{ListFunc: p.source().List, WatchFunc: withoutStreaming(ignoring)})
	p.Eventually("it says so", func() bool { return p.HasLogged("Cannot follow a watch") })
	p.create("a")
	p.expectKeys(store, "a")
	p.awaitMetric(-1, "stalewatch_own_cache_state")
}

func TestAListInPagesWithAFixedVersionStillHeals(t *testing.T) {
	p := startProgram(t, clientgo.Settings{AuditEvery: 100 * time.Millisecond, DisableWatchRenewal: true})
	p.create("a")
	p.create("b")
	store := p.runSource(&toolscache.ListWatch{WatchFunc: withoutStreaming(p.source().Watch), ListFunc: func(options metav1.ListOptions) (runtime.Object, error) {
		options.ResourceVersion, options.Limit = apiserver.AnyVersion, 1
		return p.source().List(options)
	}})
	p.expectKeys(store, "a", "b")
	p.dropsEvents.Store(true)
	p.create("lost")
	p.create("next")
	p.expectKeys(store, "a", "b", "lost", "next")
	p.awaitMetric(4, "stalewatch_cache_objects")
}

func TestOnlyInformersAreFollowedAndEachByItself(t *testing.T) {
	p := startProgram(t, clientgo.Settings{})
	p.create("a")
	list, err := p.source().List(metav1.ListOptions{ResourceVersion: apiserver.AnyVersion, Limit: 500})
	p.Must(err)
	events, err := p.source().Watch(metav1.ListOptions{ResourceVersion: list.(*corev1.ConfigMapList).ResourceVersion, AllowWatchBookmarks: true})
	p.Must(err)
	defer events.Stop()
	p.expectMetric(-1, "stalewatch_own_cache_state")
	p.runSource(p.source())
	p.runSource(p.source())
	p.awaitMetric(1, "stalewatch_cache_objects")
	p.Eventually("the second has a name", func() bool { return sumOf(t, "stalewatch_cache_objects", p.name+"-2") == 1 })
}

// fromAnotherGoroutine hides the reflector from the transport, as a fork of it would.
func fromAnotherGoroutine(next *toolscache.ListWatch) *toolscache.ListWatch {
	return &toolscache.ListWatch{ListFunc: next.List, WatchFunc: func(options metav1.ListOptions) (events watch.Interface, err error) {
		var sending sync.WaitGroup
		sending.Go(func() { events, err = next.Watch(options) })
		sending.Wait()
		return events, err
	}}
}

func TestAnInformerThatIsNotRecognizedIsCountedAndLogged(t *testing.T) {
	p := startProgram(t, clientgo.Settings{})
	p.runSource(p.source())
	p.awaitMetric(1, "stalewatch_informers", "true")
	timeout := int64(300)
	for _, ofNoInformer := range []metav1.ListOptions{{AllowWatchBookmarks: true}, {TimeoutSeconds: &timeout}} {
		events, err := p.source().Watch(ofNoInformer)
		p.Must(err)
		defer events.Stop()
	}
	p.expectMetric(0, "stalewatch_informers", "false")

	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	hidden := toolscache.NewSharedIndexInformer(fromAnotherGoroutine(p.source()), &corev1.ConfigMap{}, 0, nil)
	go hidden.Run(ctx.Done())
	p.awaitMetric(1, "stalewatch_informers", "false")
	p.ExpectLog("An informer isn't covered")
	p.create("a")
	p.expectKeys(hidden.GetStore(), "a")
	stop()
	p.awaitMetric(0, "stalewatch_informers", "false")
}

func TestWrapConfigUsesTheGivenRegistererAndSurvivesBadArguments(t *testing.T) {
	registry := prometheus.NewRegistry()
	wrapped := clientgo.WrapConfig("own", serverConfig, registry)
	if families, err := registry.Gather(); err != nil || len(families) == 0 {
		t.Errorf("the registry has %d metrics: %v", len(families), err)
	}
	later := rest.CopyConfig(wrapped)
	later.Wrap((&network{}).wrap)
	if coverage.ClusterBehind(serverConfig) != nil || coverage.ClusterBehind(later) == nil || clientgo.WrapConfig("own", later, nil) != later {
		t.Error("only the result and its copies must be wrapped, and only once")
	}
	if clientgo.WrapConfig("", serverConfig, nil) != serverConfig || clientgo.WrapConfig("own", nil, nil) != nil {
		t.Error("invalid arguments must leave the configuration alone")
	}
}

func TestAnOwnQueueHoldsAKeyUntilItsWriteIsInTheStore(t *testing.T) {
	p := startProgram(t, clientgo.Settings{DisableWatchRenewal: true})
	factory := informers.NewSharedInformerFactory(p.clientset, 0)
	factory.InformerFor(&corev1.ConfigMap{}, func(_ kubernetes.Interface, resync time.Duration) toolscache.SharedIndexInformer {
		return clientgo.NewInformer(p.config, p.source(), &corev1.ConfigMap{}, resync, toolscache.Indexers{toolscache.NamespaceIndex: toolscache.MetaNamespaceIndexFunc})
	})
	children := factory.Core().V1().ConfigMaps().Lister().ConfigMaps(p.name)
	factory.Start(p.done)
	factory.WaitForCacheSync(p.done)
	plain := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	queue, handle := clientgo.GateQueue(p.name, p.config, plain, func(ctx context.Context, _ string) error {
		_, err := children.Get("child")
		if err != nil {
			_, err = p.clientset.CoreV1().ConfigMaps(p.name).Create(ctx, testkit.ConfigMap("child"), metav1.CreateOptions{})
		}
		return err
	})
	defer queue.ShutDownWithDrain()
	results := make(chan error, 2)
	go func() {
		for key, isShutDown := queue.Get(); !isShutDown; key, isShutDown = queue.Get() {
			err := handle(context.Background(), key)
			queue.Done(key)
			results <- err
		}
	}()

	p.hold()
	queue.Add("shop/owner")
	p.Must(testkit.Receive(t, results))
	queue.Add("shop/owner")
	p.awaitMetric(1, "stale_sync_skips_total", "configmaps")
	p.release()
	// Without the wait, this would be AlreadyExists.
	p.Must(testkit.Receive(t, results))

	testkit.Spans.Mu.Lock()
	defer testkit.Spans.Mu.Unlock()
	var names []string
	for _, span := range testkit.Spans.Started {
		if span.Root != nil && span.Root.Name == p.name+" reconcile" && strings.Contains(fmt.Sprint(span.Root.Attributes), "shop/owner") {
			names = append(names, span.Name)
		}
	}
	if !slices.Contains(names, "create configmaps") || !slices.Contains(names, "wait for configmaps") {
		t.Errorf("the traces have %q", names)
	}
}

func TestAnOwnQueueCountsAWaitThatItGivesUp(t *testing.T) {
	p := startProgram(t, clientgo.Settings{DisableWatchRenewal: true})
	coverage.ClusterBehind(p.config).Writes.Limits.Wait = time.Second
	store := p.run(clientgo.NewInformer(p.config, p.source(), &corev1.ConfigMap{}, 0, toolscache.Indexers{}))
	p.create("first")
	p.expectKeys(store, "first")
	plain := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	queue, handle := clientgo.GateQueue(p.name, p.config, plain, func(ctx context.Context, _ string) error {
		_, err := p.clientset.CoreV1().ConfigMaps(p.name).Create(ctx, testkit.ConfigMap("child"), metav1.CreateOptions{})
		return err
	})
	defer queue.ShutDown()

	p.hold()
	p.Must(handle(context.Background(), "shop/owner"))
	queue.Add("shop/owner")
	key, _ := queue.Get()
	queue.Done(key)
	p.expectKeys(store, "first")
	p.awaitMetric(1, "stalewatch_stale_sync_timeouts_total", "configmaps", "missing")
}

func TestAKeyThatAWorkerGivesUpOnLeavesNothingBehind(t *testing.T) {
	p := startProgram(t, clientgo.Settings{})
	plain := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	failed := errors.New("failed")
	queue, handle := clientgo.GateQueue(p.name, p.config, plain, func(context.Context, string) error { return failed })
	defer queue.ShutDown()
	if err := handle(context.Background(), "key"); err != failed {
		t.Errorf("the error is %v", err)
	}
	queue.Forget("key")
	if left := testkit.FieldAt(queue, "gate.objects").Len(); left > 0 {
		t.Errorf("the gate keeps %d keys", left)
	}
}
