package stalewatch

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// hasty keeps a watch for over a second, because client-go lists after a shorter one.
var hasty = watchTiming{
	tick: 20 * time.Millisecond, settle: 200 * time.Millisecond, quiet: 1500 * time.Millisecond,
	probe: 2 * time.Second, grace: 2 * time.Second,
}

// idleSource has listed at version 10, and opens these events as its watch.
func idleSource(now time.Time, events watch.Interface) *observedSource {
	idle := idleInformer()
	idle.cluster.timing = defaultTiming
	idle.cluster.renews = true
	idle.isFollowed.Store(true)
	idle.progress.endList("10", now)
	observeSource(idle, &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) { return events, nil }})
	return idle.source
}

func TestWhenAWatchIsRenewed(t *testing.T) {
	now := time.Now()
	nothing := func(*observedWatch) {}
	ofEvents := func(w *observedWatch) { w.informer.scope.Load().Resource = "events" }
	expire := func(w *observedWatch) {
		w.isRenewal = true
		w.noteError(statusError(410, ""))
	}
	for name, each := range map[string]struct {
		prepare  func(*observedWatch)
		after    time.Duration
		expected bool
	}{
		"too soon":       {nothing, 69 * time.Second, false},
		"quiet":          {nothing, 90 * time.Second, true},
		"quiet for long": {nothing, resumableFor, true},
		"turned off":     {func(w *observedWatch) { w.informer.cluster.renews = false }, resumableFor, false},
		"initial events": {func(w *observedWatch) { w.isListing = true }, resumableFor, false},
		"recent Events":  {ofEvents, resumableFor - time.Second, true},
		"old Events":     {ofEvents, resumableFor, false},
		"expired before": {expire, resumableFor, false},
		"expired early":  {expire, 90 * time.Second, false},
		"expired late": {func(w *observedWatch) {
			w.informer.progress.endList("9", now.Add(-resumableFor))
			expire(w)
			w.informer.progress.endList("10", now)
		}, 90 * time.Second, true},
		"a bookmark since": {func(w *observedWatch) {
			expire(w)
			w.noteEvent(watch.Event{Type: watch.Bookmark, Object: withVersion("", "10")}, now)
		}, resumableFor, true},
	} {
		planned := idleSource(now, nil).planWatch(metav1.ListOptions{}, now)
		each.prepare(planned)
		if actual := planned.tick(context.Background(), now.Add(each.after)); actual != each.expected {
			t.Errorf("%s: renewed is %v", name, actual)
		}
	}
}

func TestTwoDeadWatchesProveSilenceExceptOnAMock(t *testing.T) {
	for honorsTimeouts, expected := range map[bool]string{true: reasonSilent, false: ""} {
		now := time.Now()
		source := idleSource(now, nil)
		source.informer.health.noteAlive(honorsTimeouts)
		for _, lasts := range []time.Duration{90 * time.Second, 55 * time.Second, 55 * time.Second} {
			expectReason(t, source.informer, now, "")
			source.planWatch(metav1.ListOptions{}, now).renew(now.Add(lasts))
		}
		// Another informer closes the connection.
		source.planWatch(metav1.ListOptions{}, now).noteEnd(now.Add(10 * time.Second))
		expectReason(t, source.informer, now, expected)
		source.planWatch(metav1.ListOptions{}, now).noteEnd(now.Add(30 * time.Second))
		expectReason(t, source.informer, now, "")
	}
}

func TestALateWatchGetsTimeToDeliver(t *testing.T) {
	now := time.Now()
	source := idleSource(now, nil)
	source.hasRenewed.Store(true)
	for dead, limit := range []time.Duration{55 * time.Second, 55 * time.Second, 200 * time.Second} {
		probe := source.planWatch(metav1.ListOptions{}, now)
		if probe.renew(now.Add(limit-time.Second)) || !probe.renew(now.Add(limit)) {
			t.Errorf("after %d dead watches, the next does not end after %v", dead, limit)
		}
	}
}

func TestWhatEndsAndProlongsAFailure(t *testing.T) {
	now := time.Now()
	add := func(w *observedWatch) {
		w.noteEvent(watch.Event{Type: watch.Added, Object: withVersion("a", "11")}, now)
	}
	reject := func(w *observedWatch) { w.noteError(statusError(422, "")) }
	for name, each := range map[string]struct {
		isListing bool
		then      func(*observedWatch)
		expected  string
	}{
		"an event":            {false, add, ""},
		"an initial event":    {true, add, reasonUndecodable},
		"a refused watch":     {false, reject, reasonServerError},
		"a refused WatchList": {true, reject, reasonUndecodable},
		"an empty watch":      {false, func(w *observedWatch) { w.noteEnd(now) }, reasonUndecodable},
		"a young watch":       {false, func(w *observedWatch) { w.tick(context.Background(), now) }, reasonUndecodable},
		"a settled watch":     {false, func(w *observedWatch) { w.tick(context.Background(), now.Add(w.timing.settle)) }, ""},
	} {
		source := idleSource(now, nil)
		source.informer.health.fail(failure{reason: reasonUndecodable}, now)
		each.then(source.planWatch(metav1.ListOptions{SendInitialEvents: &each.isListing}, now))
		if actual := source.informer.health.lastReason(); actual != each.expected {
			t.Errorf("after %s: %q", name, actual)
		}
	}
}

func TestOnlyAnOldChangeAtTheStartWasMissed(t *testing.T) {
	now := time.Now()
	opened := &observedWatch{openedAt: now}
	updated := func(at time.Time) metav1.Object {
		return &metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{Time: &metav1.Time{Time: at}}}}
	}
	old := updated(now.Add(-time.Minute))
	if !opened.wasMissed(old, now) || opened.wasMissed(old, now.Add(2*replayTime)) || opened.wasMissed(updated(now), now) {
		t.Error("only the first change was missed")
	}
}

func TestAnInformerThatTakesNoEventsHasStopped(t *testing.T) {
	o := &operator{T: t}
	events := watch.NewFake()
	source := idleSource(time.Now(), events)
	opened, err := source.WatchWithContext(context.Background(), metav1.ListOptions{})
	o.must(err)
	later := time.Now().Add(time.Hour)
	events.Add(withVersion("a", "11"))
	o.eventually("it has stopped", func() bool { return source.informer.evidence(later).failure == reasonStopped })
	receive(t, opened.ResultChan())
	o.eventually("it runs", func() bool { return source.informer.evidence(later).failure == "" })
	opened.Stop()
	expectReason(t, source.informer, time.Now().Add(time.Minute), "")
	expectReason(t, source.informer, later, reasonStopped)
	o.eventually("the request has ended", events.IsStopped)
}

// faultyNetwork can silence each watch on one connection, and refuse new requests.
type faultyNetwork struct {
	connection atomic.Value
	silenced   atomic.Value
	refusal    atomic.Int32
	lists      atomic.Int32
	checks     atomic.Int32
	lastList   atomic.Value
}

func (n *faultyNetwork) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if status := n.refusal.Load(); status != 0 {
			return &http.Response{StatusCode: int(status), Body: http.NoBody, Request: request}, nil
		}
		query := request.URL.Query()
		if query.Get("limit") == "1" {
			n.checks.Add(1)
		} else if !query.Has("watch") || query.Has("sendInitialEvents") {
			n.lastList.Store(request.URL.RawQuery)
			n.lists.Add(1)
		}
		var used net.Conn
		trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { used = got.Conn }}
		response, err := next.RoundTrip(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
		if err == nil && query.Has("watch") {
			n.connection.Store(used)
			response.Body = silencedBody{response.Body, func() bool { return n.silenced.Load() == used }, make(chan struct{})}
		}
		return response, err
	})
}

type silencedBody struct {
	io.ReadCloser
	isSilent func() bool
	closed   chan struct{}
}

func (b silencedBody) Read(buffer []byte) (int, error) {
	count, err := b.ReadCloser.Read(buffer)
	if b.isSilent() {
		<-b.closed
		return 0, io.EOF
	}
	return count, err
}

func (b silencedBody) Close() error {
	close(b.closed)
	return b.ReadCloser.Close()
}

func startFaulty(t *testing.T, settings Settings) (*operator, *faultyNetwork) {
	t.Parallel()
	faulty := &faultyNetwork{}
	o := start(t, setup{limits: polling, timing: hasty, settings: settings, wrap: faulty.wrap})
	o.expectToReceive("first")
	return o, faulty
}

func (o *operator) expectToReceive(name string) {
	o.Helper()
	created := configMap(name)
	o.must(o.direct().Create(context.Background(), created))
	o.eventually("the cache has "+name, func() bool {
		return o.Get(context.Background(), client.ObjectKeyFromObject(created), created) == nil
	})
}

func TestASilentConnectionIsReplacedWithoutAList(t *testing.T) {
	o, faulty := startFaulty(t, Settings{})
	lists := faulty.lists.Load()
	faulty.silenced.Store(faulty.connection.Load())
	o.expectToReceive("missed")
	o.expectLog("Closing the connection")
	if faulty.lists.Load() != lists || faulty.checks.Load() > 0 {
		t.Error("the package has caused a list")
	}
}

func TestAForbiddenReaderIsStalledUntilItMayWatch(t *testing.T) {
	o, faulty := startFaulty(t, Settings{})
	faulty.refusal.Store(http.StatusForbidden)
	health := &o.informer().health
	o.eventually("a request fails", func() bool { return health.lastReason() != "" })
	health.mu.Lock()
	health.firstAt = health.firstAt.Add(-stalledAfter)
	health.mu.Unlock()
	o.expectMetric(1, "stalewatch_own_cache_stale_info", stateStalled, reasonForbidden)
	faulty.refusal.Store(0)
	o.eventually("the cache is ok", func() bool { return o.metric("stalewatch_own_cache_stale_info") == -1 })
	o.expectLog("Cache is stale")
}
