package stalewatch

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// hasty keeps a watch for over a second, because client-go lists after a shorter one.
var hasty = healing.WatchTiming{
	Tick: 20 * time.Millisecond, Settle: 200 * time.Millisecond, Quiet: 1500 * time.Millisecond,
	Trial: 2 * time.Second, Grace: 2 * time.Second, Patience: time.Minute, ListIdle: time.Minute,
	SecondLook: 100 * time.Millisecond,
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
	return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
		if status := n.refusal.Load(); status != 0 {
			return &http.Response{StatusCode: int(status), Body: http.NoBody, Request: request}, nil
		}
		if !strings.HasSuffix(request.URL.Path, "/configmaps") {
			return next.RoundTrip(request)
		}
		query := request.URL.Query()
		if strings.Contains(request.Header.Get("Accept"), "PartialObjectMetadataList") {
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
	// The first list has probed the watch cache.
	faulty.checks.Store(0)
	return o, faulty
}

func (o *operator) expectToReceive(name string) {
	o.Helper()
	created := testkit.ConfigMap(name)
	o.Must(o.direct().Create(context.Background(), created))
	o.Eventually("the cache has "+name, func() bool {
		return o.Get(context.Background(), client.ObjectKeyFromObject(created), created) == nil
	})
}

func TestASilentConnectionIsReplacedWithoutAList(t *testing.T) {
	o, faulty := startFaulty(t, Settings{})
	lists := faulty.lists.Load()
	other, err := kubernetes.NewForConfigOrDie(o.manager.GetConfig()).CoreV1().Secrets(o.name).Watch(context.Background(), metav1.ListOptions{})
	o.Must(err)
	defer other.Stop()
	faulty.silenced.Store(faulty.connection.Load())
	o.expectToReceive("missed")
	o.ExpectLog("Moving to a new connection")
	o.Must(o.direct().Create(context.Background(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "a"}}))
	if event := testkit.Receive(t, other.ResultChan()); event.Type != watch.Added {
		t.Errorf("another request on the old connection was cut: %+v", event)
	}
	if faulty.lists.Load() != lists {
		t.Error("the package has caused a list")
	}
}

func TestAForbiddenReaderIsStalledUntilItMayWatch(t *testing.T) {
	o, faulty := startFaulty(t, Settings{})
	faulty.refusal.Store(http.StatusForbidden)
	// The open watch would outlast the permission.
	o.Must(faulty.connection.Load().(net.Conn).Close())
	o.Eventually("a request fails", o.informer().IsFailing)
	backdateFailure(o.informer())
	o.expectMetric(1, "stalewatch_own_cache_stale_info", cachestate.StateStalled, cachestate.ReasonForbidden)
	faulty.refusal.Store(0)
	o.Eventually("the cache is ok", func() bool { return o.metric("stalewatch_own_cache_stale_info") == -1 })
	o.ExpectLog("Cache is stale")
}
