package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// asking looks a write up at once, and never gives up.
var asking = testLimits{wait: time.Hour, doubt: time.Hour, check: 10 * time.Millisecond}

// lookupLog counts the package's own lists, and can reject them.
type lookupLog struct {
	count, status atomic.Int32
}

func (l *lookupLog) wrap(next http.RoundTripper) http.RoundTripper {
	return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
		if request.Method != http.MethodGet || !strings.HasSuffix(request.Header.Get("Accept"), "application/json") || request.URL.Query().Has("watch") {
			return next.RoundTrip(request)
		}
		l.count.Add(1)
		if status := l.status.Load(); status != 0 {
			return apiserver.JSONResponse(request, int(status)), nil
		}
		return next.RoundTrip(request)
	})
}

func startAsking(t *testing.T, with setup) (*operator, *lookupLog) {
	lookups := &lookupLog{}
	with.limits, with.wrap = asking, lookups.wrap
	o := start(t, with)
	lookups.count.Store(0)
	o.hold()
	return o, lookups
}

// expectRun allows for a skip, if a lookup is still under way.
func (o *operator) expectRun() {
	o.Helper()
	if o.isSkipped("owner") {
		o.expectWake()
	}
}

// expectHeld waits until the API server has said that the cache lacks something.
func (o *operator) expectHeld() {
	o.Helper()
	followed := o.informer()
	o.Eventually("a list has found a difference", func() bool {
		return hasRow(followed, func(row *ownwrites.Row) bool { return testkit.FieldAt(row, "lookup.lacking").Len() > 0 })
	})
}

func TestAWriteThatReadsShowHoldsItsObjectOnlyBriefly(t *testing.T) {
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form, limits: testLimits{wait: time.Hour, hold: ownwrites.ShortHold, check: time.Hour}})
		o.hold()
		o.write(o.createChild)
		seen := make(chan string, 1)
		o.next <- func(ctx context.Context) (reconcile.Result, error) {
			seen <- o.names(ctx, &corev1.ConfigMapList{})
			return reconcile.Result{}, nil
		}
		o.expectRun()
		if names := testkit.Receive(t, seen); names != "child" {
			t.Errorf("the next reconcile sees %q", names)
		}
		o.expectSkip(false)
		o.expectNothingKept()
		o.expectMetric(0, "stalewatch_stale_sync_timeouts_total")
		expectState(t, o.informer(), time.Now().Add(cachestate.LagBudget+time.Second), cachestate.StateLagging)
	})
}

func TestAWriteThatReadsMayMissHoldsItsObjectUntilItArrives(t *testing.T) {
	type ownCache struct{ cache.Cache }
	for name, each := range map[string]writeCase{
		"WaitForCache":      {setup{settings: Settings{WaitForCache: true}}, create(testkit.ConfigMap("a"))},
		"a custom informer": {setup{options: withOwnInformers}, create(testkit.ConfigMap("a"))},
		"a poorer form":     {setup{cached: []client.Object{unstructuredMap("")}}, create(testkit.ConfigMap("a"))},
		"a type of cache": {setup{options: func(options *manager.Options) {
			options.NewCache = func(config *rest.Config, options cache.Options) (cache.Cache, error) {
				created, err := cache.New(config, options)
				return ownCache{created}, err
			}
		}}, create(testkit.ConfigMap("a"))},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, lookups := startAsking(t, each.setup)
			o.write(func(ctx context.Context) error { return each.send(ctx, o) })
			o.expectSkip(true)
			o.release()
			o.expectWake()
			if count := lookups.count.Load(); count > 0 {
				t.Error("lists:", count)
			}
		})
	}
}

func bind(ctx context.Context, o *operator) error {
	binding := &corev1.Binding{ObjectMeta: pod().ObjectMeta, Target: corev1.ObjectReference{Name: "node"}}
	return o.SubResource("binding").Create(ctx, pod(), binding)
}

func deleteAll(ctx context.Context, o *operator) error {
	return o.DeleteAllOf(ctx, &corev1.ConfigMap{})
}

func TestAReadShowsWhatAListHasFound(t *testing.T) {
	scale := func(ctx context.Context, o *operator) error {
		scaled := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: 3}}
		return o.SubResource("scale").Update(ctx, replicaSet(), client.WithSubResourceBody(scaled))
	}
	unscheduled := selecting(cache.Config{FieldSelector: fields.OneTermEqualSelector("spec.nodeName", "")}, pod())
	unscheduled.cached = []client.Object{&corev1.Pod{}}
	in := func(form client.Object) setup {
		return setup{existing: []client.Object{guarded()}, cached: []client.Object{form}}
	}
	for name, each := range map[string]struct {
		writeCase
		expected string
	}{
		"a scale":                          {writeCase{existing(replicaSet()), scale}, "3 replicas"},
		"an eviction":                      {writeCase{existing(pod()), evict(nil)}, "nothing"},
		"a graceful eviction":              {writeCase{existing(scheduledPod()), evict(nil)}, "terminating"},
		"a binding":                        {writeCase{existing(pod()), bind}, "on node"},
		"a binding out of the selector":    {writeCase{unscheduled, bind}, "nothing"},
		"a collection":                     {writeCase{existing(testkit.ConfigMap("a"), testkit.ConfigMap("b")), deleteAll}, "nothing"},
		"a collection with a finalizer":    {writeCase{existing(guarded(), testkit.ConfigMap("b")), deleteAll}, "terminating"},
		"a collection, unstructured":       {writeCase{in(unstructuredMap("")), deleteAll}, "terminating"},
		"a collection, with only metadata": {writeCase{in(onlyMetadata()), deleteAll}, "terminating"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, lookups := startAsking(t, each.setup)
			o.write(func(ctx context.Context) error { return each.send(ctx, o) })
			o.expectRun()
			shown := each.cached[0].DeepCopyObject().(client.Object)
			err := o.manager.GetCache().Get(context.Background(), o.request("a").NamespacedName, shown)
			if actual := summaryOf(shown, err); actual != each.expected || lookups.count.Load() != 1 {
				t.Errorf("after %d lists, a read shows %s", lookups.count.Load(), actual)
			}
			o.release()
			o.Eventually("the table is empty", func() bool {
				return !hasRow(o.informer(), func(*ownwrites.Row) bool { return true })
			})
		})
	}
}

func summaryOf(object client.Object, err error) string {
	if err != nil {
		return "nothing"
	}
	if isBeingDeleted(object) {
		return "terminating"
	}
	switch typed := object.(type) {
	case *appsv1.ReplicaSet:
		return fmt.Sprint(*typed.Spec.Replicas, " replicas")
	case *corev1.Pod:
		return "on " + typed.Spec.NodeName
	default:
		return "unchanged"
	}
}

func TestAReadAsksForTheListItselfEvenIfTheCacheIsLate(t *testing.T) {
	o, lookups := startAsking(t, existing(testkit.ConfigMap("a"), testkit.ConfigMap("b")))
	o.makeLate()
	o.Must(deleteAll(context.Background(), o))
	if lookups.count.Load() != 0 {
		t.Error("it lists although nothing is waiting")
	}
	o.Eventually("a List is empty", func() bool { return o.names(context.Background(), &corev1.ConfigMapList{}) == "" })
	if count := lookups.count.Load(); count != 1 {
		t.Error("lists:", count)
	}
}

func TestAnEventInTimeSavesTheList(t *testing.T) {
	t.Parallel()
	lookups := &lookupLog{}
	with := existing(scheduledPod())
	with.wrap = lookups.wrap
	o := start(t, with)
	lookups.count.Store(0)
	o.write(func(ctx context.Context) error { return evict(nil)(ctx, o) })
	o.expectRun()
	// No kubelet removes the pod, so the event that marks it as deleted has to be enough.
	o.expectNames("a†", &corev1.PodList{})
	if lookups.count.Load() != 0 {
		t.Error("it has listed")
	}
}

func TestAWriteThatCannotBeReadBackWaitsForTheWatch(t *testing.T) {
	t.Parallel()
	o, lookups := startAsking(t, existing(pod()))
	lookups.status.Store(http.StatusInternalServerError)
	o.write(func(ctx context.Context) error { return evict(nil)(ctx, o) })
	o.expectSkip(true)
	o.Eventually("the list has failed", func() bool { return o.HasLogged("Cannot read a write back") })
	o.expectSkip(true)
	o.release()
	if o.expectWake(); lookups.count.Load() != 1 {
		t.Error("lists:", lookups.count.Load())
	}
}

func answerOnce(change func(*http.Response) (*http.Response, error)) setup {
	var isDone atomic.Bool
	return setup{answer: func(response *http.Response) (*http.Response, error) {
		if isDone.Swap(true) {
			return response, nil
		}
		return change(response)
	}}
}

func withStatus(status int) setup {
	return answerOnce(func(response *http.Response) (*http.Response, error) {
		response.StatusCode = status
		return response, nil
	})
}

func TestAnUnknownOutcomeHoldsItsObjectUntilTheCacheHasIt(t *testing.T) {
	lost := errors.New("connection lost")
	having := func(with setup, object client.Object) setup {
		with.existing = []client.Object{object}
		return with
	}
	byField := selecting(cache.Config{FieldSelector: fields.OneTermEqualSelector("spec.hostNetwork", "false")})
	byField.cached = []client.Object{&corev1.Pod{}}
	for name, each := range map[string]writeCase{
		"no response": {answerOnce(func(*http.Response) (*http.Response, error) { return nil, lost }), create(testkit.ConfigMap("a"))},
		"a broken body": {answerOnce(func(response *http.Response) (*http.Response, error) {
			response.Body = io.NopCloser(iotest.ErrReader(lost))
			return response, nil
		}), create(testkit.ConfigMap("a"))},
		"a timeout of a create":                {withStatus(http.StatusGatewayTimeout), create(testkit.ConfigMap("a"))},
		"a timeout of a patch":                 {having(withStatus(http.StatusGatewayTimeout), testkit.ConfigMap("a")), patch(`{"data":{"a":"b"}}`)},
		"a timeout of a delete":                {having(withStatus(http.StatusGatewayTimeout), testkit.ConfigMap("a")), remove(testkit.ConfigMap("a"))},
		"a collection that is refused halfway": {having(withStatus(http.StatusForbidden), testkit.ConfigMap("a")), deleteAll},
		"a field that the response lacks":      {byField, create(pod())},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, _ := startAsking(t, each.setup)
			o.write(func(ctx context.Context) error {
				if err := each.send(ctx, o); (err == nil) != (o.answer == nil) {
					return errors.Join(errors.New("the client must get the error of the network, and no other"), err)
				}
				return nil
			})
			o.expectHeld()
			o.expectSkip(true)
			expectState(t, o.informer(), time.Now().Add(time.Minute), cachestate.StateOK)
			o.release()
			o.expectWake()
		})
	}
}

func TestAnUnknownOutcomeThatChangedNothingNeedsNoEvent(t *testing.T) {
	with := withStatus(http.StatusGatewayTimeout)
	with.existing = []client.Object{testkit.ConfigMap("a")}
	o, lookups := startAsking(t, with)
	lookups.status.Store(http.StatusServiceUnavailable)
	o.write(func(ctx context.Context) error {
		_ = o.Create(ctx, testkit.ConfigMap("a"))
		return nil
	})
	o.Eventually("it has asked again", func() bool { return lookups.count.Load() > 1 })
	o.expectSkip(true)
	lookups.status.Store(0)
	o.expectWake()
}

func TestAnUnknownOutcomeHasALimit(t *testing.T) {
	for status, limit := range map[int32]testLimits{
		0:                    {wait: time.Second, doubt: time.Hour, check: 10 * time.Millisecond},
		http.StatusForbidden: {wait: time.Hour, doubt: time.Second, check: 10 * time.Millisecond},
	} {
		lookups, with := &lookupLog{}, withStatus(http.StatusGatewayTimeout)
		with.limits, with.wrap = limit, lookups.wrap
		o := start(t, with)
		lookups.status.Store(status)
		o.hold()
		o.write(func(ctx context.Context) error {
			_ = o.createChild(ctx)
			return nil
		})
		o.expectRun()
		o.Eventually("the limit is reported", func() bool { return o.HasLogged("may never receive") })
		o.expectMetric(1, "stalewatch_stale_sync_timeouts_total", telemetry.WriteInDoubt)
	}
}

// startStandby has a synced cache, but runs no controller until the test makes it the leader.
func startStandby(t *testing.T, with setup, options controller.Options) (o *operator, lookups *lookupLog, lead func() <-chan string) {
	with.existing = []client.Object{testkit.ConfigMap("old")}
	o, lookups = startAsking(t, with)
	// The operator's own controller must not take part.
	o.expectSkip(false)
	clusterOf(o.manager).Election = &ownwrites.Election{}
	seen := make(chan string, 1)
	gate := NewGate(o.name+"-leader", reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
		seen <- o.names(ctx, &corev1.ConfigMapList{})
		return reconcile.Result{}, nil
	}))
	return o, lookups, sync.OnceValue(func() <-chan string {
		queue := gate.Options(o.manager, options).NewQueue("leader", nil)
		t.Cleanup(queue.ShutDown)
		queue.Add(o.request("owner"))
		go func() {
			if request, isOver := queue.Get(); !isOver {
				_, _ = gate.Reconcile(context.Background(), request)
			}
		}()
		return seen
	})
}

func TestANewLeaderWaitsForTheWritesOfThePreviousOne(t *testing.T) {
	for expected, send := range map[string]func(*operator) error{
		"new old": func(o *operator) error { return o.direct().Create(context.Background(), testkit.ConfigMap("new")) },
		"":        func(o *operator) error { return o.direct().Delete(context.Background(), testkit.ConfigMap("old")) },
	} {
		o, _, lead := startStandby(t, setup{}, controller.Options{})
		o.Must(send(o))
		lead()
		o.expectHeld()
		o.release()
		if names := testkit.Receive(t, lead()); names != expected {
			t.Errorf("it sees %q, expected %q", names, expected)
		}
	}
}

func TestANewLeaderWithACurrentCacheNeedsNoEvent(t *testing.T) {
	o, _, lead := startStandby(t, setup{}, controller.Options{})
	o.Must(o.direct().Create(context.Background(), pod()))
	testkit.Receive(t, lead())
}

func TestANewLeaderWhoseCacheHasNoVersionsWaitsOnlyForMissingObjects(t *testing.T) {
	unversioned := selecting(cache.Config{Transform: func(item any) (any, error) {
		item.(client.Object).SetResourceVersion("")
		return item, nil
	}})
	o, _, lead := startStandby(t, unversioned, controller.Options{})
	o.Must(o.direct().Create(context.Background(), pod()))
	testkit.Receive(t, lead())

	o, _, lead = startStandby(t, unversioned, controller.Options{})
	o.Must(o.direct().Create(context.Background(), testkit.ConfigMap("new")))
	lead()
	o.expectHeld()
}

func TestAControllerThatRunsOnStandbyWaitsForNoLeader(t *testing.T) {
	o, lookups, lead := startStandby(t, setup{}, controller.Options{NeedLeaderElection: new(bool)})
	o.Must(o.direct().Create(context.Background(), testkit.ConfigMap("new")))
	if names := testkit.Receive(t, lead()); names != "old" || lookups.count.Load() > 0 {
		t.Errorf("it sees %q after %d lists", names, lookups.count.Load())
	}
}

func TestAManagerNotesItsElection(t *testing.T) {
	t.Parallel()
	o := start(t, setup{limits: asking, options: func(options *manager.Options) {
		options.LeaderElection, options.LeaderElectionID = true, "leader"
		for options.LeaderElectionNamespace = range options.Cache.DefaultNamespaces {
		}
	}})
	o.expectSkip(false)
	if won := clusterOf(o.manager).Election; len(won.Win(nil)) > 1 || !won.IsWon() {
		t.Errorf("the election is %+v", won)
	}
}
