package stalewatch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

var (
	serverConfig *rest.Config
	live         client.Client
	operators    atomic.Int32
	never        = testLimits{wait: time.Hour, doubt: time.Hour, hold: time.Hour, event: time.Hour, check: time.Hour}
	polling      = testLimits{wait: time.Hour, doubt: time.Hour, hold: time.Hour, event: time.Hour, check: 10 * time.Millisecond}
)

// testLimits has those of waits, and the time between two polls.
type testLimits struct {
	wait, doubt, hold, event, check time.Duration
}

func (l testLimits) apply(polls *healing.Policy, waits *ownwrites.Policy) {
	polls.PollPeriod = l.check
	waits.Limits = ownwrites.Limits{Wait: l.wait, Doubt: l.doubt, Hold: l.hold, Event: l.event}
}

// TestMain needs etcd and kube-apiserver, as envtest does.
func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	otel.SetTracerProvider(testkit.Spans)
	environment := &envtest.Environment{ControlPlaneStartTimeout: 2 * testkit.Patience, ControlPlaneStopTimeout: testkit.Patience}
	var err error
	if serverConfig, err = environment.Start(); err == nil {
		live, err = client.New(serverConfig, client.Options{})
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "cannot start the control plane: set KUBEBUILDER_ASSETS:", err)
		os.Exit(1)
	}
	code := m.Run()
	if err := environment.Stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// network can hold the events of watches, and change the responses to writes.
type network struct {
	held    sync.RWMutex
	watches sync.Map
	answer  func(*http.Response) (*http.Response, error)
}

func (n *network) wrap(next http.RoundTripper) http.RoundTripper {
	return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
		response, err := next.RoundTrip(request)
		if err == nil && request.URL.Query().Has("watch") {
			n.watches.Store(request.URL.Path, true)
			response.Body = heldBody{response.Body, n}
		}
		if err == nil && request.Method != http.MethodGet && n.answer != nil {
			return n.answer(response)
		}
		return response, err
	})
}

type heldBody struct {
	io.ReadCloser
	network *network
}

func (b heldBody) Read(buffer []byte) (int, error) {
	count, err := b.ReadCloser.Read(buffer)
	b.network.held.RLock()
	defer b.network.held.RUnlock()
	return count, err
}

type work func(ctx context.Context) (reconcile.Result, error)

// operator is a real manager with one controller, in a namespace of its own. Its name is also that of both.
type operator struct {
	*testkit.Tester
	client.Client
	network
	name    string
	manager manager.Manager
	gate    *Gate[reconcile.Request]
	queue   workqueue.TypedRateLimitingInterface[reconcile.Request]
	stop    func()
	release func()
	// next has the work of the next reconcile that runs.
	next chan work
	// ended says of each reconcile whether it was skipped.
	ended chan bool
	// priorities has that of each request that has left a priority queue.
	priorities chan int
}

// form is how the gate is attached to its controller.
type form string

const (
	inQueue            form = ""
	inPriorityQueue    form = "priority queue"
	asSource           form = "source"
	inQueueAndAsSource form = "queue and source"
	withoutQueue       form = "options replaced"
)

// inEachForm runs a test with each form in which the gate can enqueue an object.
func inEachForm(t *testing.T, test func(*testing.T, form)) {
	for _, each := range []form{inQueue, inPriorityQueue, asSource, inQueueAndAsSource} {
		t.Run(cmp.Or(string(each), "queue"), func(t *testing.T) {
			t.Parallel()
			test(t, each)
		})
	}
}

type setup struct {
	cache  func(namespace string) cache.Options
	limits testLimits
	// existing objects are created first.
	existing []client.Object
	// cached defaults to ConfigMaps.
	cached      []client.Object
	answer      func(*http.Response) (*http.Response, error)
	measureOnly bool
	form        form
	exempt      []client.Object
	settings    Settings
	timing      healing.WatchTiming
	// wrap goes between the package and the network.
	wrap    func(http.RoundTripper) http.RoundTripper
	options func(*manager.Options)
}

func start(t *testing.T, with setup) *operator {
	t.Helper()
	o := &operator{Tester: &testkit.Tester{T: t}, name: fmt.Sprintf("test-%d", operators.Add(1)), next: make(chan work, 1), ended: make(chan bool, 1000), release: func() {}}
	o.answer = with.answer
	o.Must(live.Create(context.Background(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.name}}))
	for _, object := range with.existing {
		o.Must(client.NewNamespacedClient(live, o.name).Create(context.Background(), object))
	}
	o.createManager(with)
	ctx, cancel := context.WithCancel(context.Background())
	if with.cached == nil {
		with.cached = []client.Object{&corev1.ConfigMap{}}
	}
	for _, object := range with.cached {
		_, err := o.manager.GetCache().GetInformer(ctx, object)
		o.Must(err)
	}
	started := o.createController(with)
	stopped := make(chan error, 1)
	go func() { stopped <- o.manager.Start(ctx) }()
	o.stop = sync.OnceFunc(func() {
		o.release()
		cancel()
		o.Must(testkit.Receive(t, stopped))
	})
	t.Cleanup(o.stop)
	o.queue = testkit.Receive(t, started)
	return o
}

func (o *operator) createManager(with setup) {
	options := manager.Options{Metrics: server.Options{BindAddress: "0"}, Logger: o.Logger()}
	options.Cache = cache.Options{DefaultNamespaces: map[string]cache.Config{o.name: {}}}
	if with.cache != nil {
		options.Cache = with.cache(o.name)
	}
	if with.limits == (testLimits{}) {
		with.limits = never
	}
	config := rest.CopyConfig(serverConfig)
	if with.timing == hasty {
		// The operator may retire its connection, and so gets one of its own.
		config.Dial = (&net.Dialer{}).DialContext
	}
	config.Wrap(o.wrap)
	config.Wrap(with.wrap)
	// The workers of the priority queue of controller-runtime 0.20 never end.
	options.GracefulShutdownTimeout = new(time.Duration)
	if with.options != nil {
		with.options(&options)
	}
	with.settings.Exempt = with.exempt
	chosen, err := with.settings.policy(options.Logger)
	o.Must(err)
	with.limits.apply(&chosen.Healing, &chosen.Writes)
	chosen.Healing.Timing = cmp.Or(with.timing, chosen.Healing.Timing)
	o.manager, err = newManager(o.name, config, options, chosen)
	o.Must(err)
	o.Client = client.NewNamespacedClient(o.manager.GetClient(), o.name)
}

// spiedQueue reports each request that has left the queue, whether or not the gate has let it run.
type spiedQueue struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request]
	onDone func()
}

func (q spiedQueue) Done(request reconcile.Request) {
	q.TypedRateLimitingInterface.Done(request)
	q.onDone()
}

// spiedPriorityQueue does the same for the other kind.
type spiedPriorityQueue struct {
	priorityqueue.PriorityQueue[reconcile.Request]
	onDone     func()
	priorities chan int
}

func (q spiedPriorityQueue) GetWithPriority() (reconcile.Request, int, bool) {
	request, priority, isShutDown := q.PriorityQueue.GetWithPriority()
	q.priorities <- priority
	return request, priority, isShutDown
}

func (q spiedPriorityQueue) Done(request reconcile.Request) {
	q.PriorityQueue.Done(request)
	q.onDone()
}

type (
	requestQueue   = workqueue.TypedRateLimitingInterface[reconcile.Request]
	requestLimiter = workqueue.TypedRateLimiter[reconcile.Request]
)

func (o *operator) createController(with setup) <-chan requestQueue {
	hasRun := false
	o.gate = NewGate(o.name, reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
		hasRun = true
		select {
		case do := <-o.next:
			return do(ctx)
		default:
			return reconcile.Result{}, nil
		}
	}))
	o.gate.MeasureOnly = with.measureOnly
	onDone := func() {
		o.ended <- !hasRun
		hasRun = false
	}
	o.priorities = make(chan int, 1000)
	options := controller.Options{
		Reconciler:     o.gate,
		RateLimiter:    workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](time.Hour, time.Hour),
		LogConstructor: func(*reconcile.Request) logr.Logger { return o.manager.GetLogger() },
		NewQueue: func(name string, limiter requestLimiter) requestQueue {
			if with.form != inPriorityQueue {
				return spiedQueue{workqueue.NewTypedRateLimitingQueue(limiter), onDone}
			}
			useLimiter := func(options *priorityqueue.Opts[reconcile.Request]) { options.RateLimiter = limiter }
			return spiedPriorityQueue{priorityqueue.New(name, useLimiter), onDone, o.priorities}
		},
	}
	if with.form != asSource && with.form != withoutQueue {
		options = o.gate.Options(o.manager, options)
	}
	created, err := controller.New(o.name, o.manager, options)
	o.Must(err)
	if with.form == asSource || with.form == inQueueAndAsSource {
		o.Must(created.Watch(o.gate))
	}
	return queueOf(o.T, created)
}

// queueOf receives the queue when the controller starts.
func queueOf(t *testing.T, of controller.Controller) <-chan requestQueue {
	started := make(chan requestQueue, 1)
	err := of.Watch(source.Func(func(_ context.Context, queue requestQueue) error {
		started <- queue
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	return started
}

// hold keeps all events back until release.
func (o *operator) hold() {
	o.held.Lock()
	o.release = sync.OnceFunc(o.held.Unlock)
}

func (o *operator) request(name string) reconcile.Request {
	return reconcile.Request{NamespacedName: client.ObjectKey{Namespace: o.name, Name: name}}
}

// informer returns the first one of the manager.
func (o *operator) informer() *healing.Informer {
	all := healing.AllInformers.List()
	return all[slices.IndexFunc(all, func(each *healing.Informer) bool { return each.Group.Name == o.name })]
}

// eachRow calls visit under the lock, for each write that the informer lacks.
func eachRow(of *healing.Informer, visit func(*ownwrites.Row)) {
	defer testkit.LockOf(of.Writes)()
	for _, rows := range *testkit.PointerAt[map[string][]*ownwrites.Row](of.Writes, "writes") {
		for _, row := range rows {
			visit(row)
		}
	}
}

func hasRow(of *healing.Informer, isWanted func(*ownwrites.Row) bool) (isFound bool) {
	eachRow(of, func(row *ownwrites.Row) { isFound = isFound || isWanted(row) })
	return isFound
}

func overlaidIn(of *healing.Informer) int32 {
	return testkit.PointerAt[atomic.Int32](of.Writes, "overlay.count").Load()
}

func listsOf(of *healing.Informer) int {
	defer testkit.LockOf(&of.Progress)()
	return *testkit.PointerAt[int](&of.Progress, "lists")
}

func verifiedAtOf(of *healing.Informer) *atomic.Pointer[time.Time] {
	return testkit.PointerAt[atomic.Pointer[time.Time]](of.Audit, "verifiedAt")
}

// backdateFailure moves the start of a failure back, instead of waiting for 90 seconds.
func backdateFailure(of *healing.Informer) {
	defer testkit.LockOf(&of.Health)()
	firstAt := testkit.PointerAt[time.Time](&of.Health, "firstAt")
	*firstAt = firstAt.Add(-cachestate.StalledAfter)
}

// direct bypasses the manager.
func (o *operator) direct() client.Client {
	return client.NewNamespacedClient(live, o.name)
}

// isSkipped enqueues an object, and waits for its reconcile.
func (o *operator) isSkipped(name string) bool {
	o.Helper()
	o.queue.Add(o.request(name))
	return testkit.Receive(o.T, o.ended)
}

// reconcile runs the work as a reconcile of the object "owner".
func (o *operator) reconcile(do work) {
	o.Helper()
	o.next <- do
	if o.isSkipped("owner") {
		o.Fatal("the reconcile was skipped")
	}
}

func (o *operator) write(send func(context.Context) error) {
	o.Helper()
	var err error
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		err = send(ctx)
		return reconcile.Result{}, nil
	})
	o.Must(err)
}

func (o *operator) expectSkip(expected bool) {
	o.Helper()
	if actual := o.isSkipped("owner"); actual != expected {
		o.Fatalf("skipped: %v, expected %v", actual, expected)
	}
}

// expectWake waits for a reconcile that the test has not enqueued.
func (o *operator) expectWake() {
	o.Helper()
	if testkit.Receive(o.T, o.ended) {
		o.Fatal("the gate has woken the object, and skipped it again")
	}
}

func sumOf(t *testing.T, name string, values ...string) float64 {
	return testkit.SumIn(t, metrics.Registry, name, values...)
}

// metric is sumOf for the series of this operator.
func (o *operator) metric(name string, values ...string) float64 {
	return sumOf(o.T, name, append([]string{o.name}, values...)...)
}

func (o *operator) expectMetric(expected float64, name string, values ...string) {
	o.Helper()
	if actual := o.metric(name, values...); actual != expected {
		o.Fatalf("%s%v is %v, expected %v", name, values, actual, expected)
	}
}

func (o *operator) createChild(ctx context.Context) error {
	return o.Create(ctx, testkit.ConfigMap("child"))
}

func isBeingDeleted(object metav1.Object) bool {
	return object.GetDeletionTimestamp() != nil
}
