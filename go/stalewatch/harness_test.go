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
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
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
)

// patience only catches hangs.
const patience = time.Minute

var (
	serverConfig *rest.Config
	live         client.Client
	spans        = &spanRecorder{}
	operators    atomic.Int32
	never        = limits{wait: time.Hour, doubt: time.Hour, hold: time.Hour, event: time.Hour, check: time.Hour}
	polling      = limits{wait: time.Hour, doubt: time.Hour, hold: time.Hour, event: time.Hour, check: 10 * time.Millisecond}
)

// TestMain needs etcd and kube-apiserver, as envtest does.
func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	otel.SetTracerProvider(spans)
	environment := &envtest.Environment{ControlPlaneStartTimeout: 2 * patience, ControlPlaneStopTimeout: patience}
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

type roundTripper func(*http.Request) (*http.Response, error)

func (send roundTripper) RoundTrip(request *http.Request) (*http.Response, error) {
	return send(request)
}

func (n *network) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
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
	*testing.T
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

	logMu sync.Mutex
	log   []string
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
	limits limits
	// existing objects are created first.
	existing []client.Object
	// cached defaults to ConfigMaps.
	cached      []client.Object
	answer      func(*http.Response) (*http.Response, error)
	measureOnly bool
	form        form
	exempt      []client.Object
	settings    Settings
	timing      watchTiming
	// wrap goes between the package and the network.
	wrap    func(http.RoundTripper) http.RoundTripper
	options func(*manager.Options)
}

func start(t *testing.T, with setup) *operator {
	t.Helper()
	o := &operator{T: t, name: fmt.Sprintf("test-%d", operators.Add(1)), next: make(chan work, 1), ended: make(chan bool, 1000), release: func() {}}
	o.answer = with.answer
	o.must(live.Create(context.Background(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: o.name}}))
	for _, object := range with.existing {
		o.must(client.NewNamespacedClient(live, o.name).Create(context.Background(), object))
	}
	o.createManager(with)
	ctx, cancel := context.WithCancel(context.Background())
	if with.cached == nil {
		with.cached = []client.Object{&corev1.ConfigMap{}}
	}
	for _, object := range with.cached {
		_, err := o.manager.GetCache().GetInformer(ctx, object)
		o.must(err)
	}
	started := o.createController(with)
	stopped := make(chan error, 1)
	go func() { stopped <- o.manager.Start(ctx) }()
	o.stop = sync.OnceFunc(func() {
		o.release()
		cancel()
		o.must(receive(t, stopped))
	})
	t.Cleanup(o.stop)
	o.queue = receive(t, started)
	return o
}

func (o *operator) createManager(with setup) {
	options := manager.Options{Metrics: server.Options{BindAddress: "0"}, Logger: o.logger()}
	options.Cache = cache.Options{DefaultNamespaces: map[string]cache.Config{o.name: {}}}
	if with.cache != nil {
		options.Cache = with.cache(o.name)
	}
	if with.limits == (limits{}) {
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
	var err error
	o.manager, err = with.settings.newManager(o.name, config, options, with.limits)
	o.must(err)
	clusterOf(o.manager).timing = cmp.Or(with.timing, defaultTiming)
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
	o.must(err)
	if with.form == asSource || with.form == inQueueAndAsSource {
		o.must(created.Watch(o.gate))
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

func (o *operator) logger() logr.Logger {
	return funcr.New(o.addToLog, funcr.Options{})
}

func (o *operator) addToLog(_, line string) {
	o.logMu.Lock()
	defer o.logMu.Unlock()
	o.log = append(o.log, line)
}

func (o *operator) hasLogged(text string) bool {
	o.logMu.Lock()
	defer o.logMu.Unlock()
	return slices.ContainsFunc(o.log, func(line string) bool { return strings.Contains(line, text) })
}

func (o *operator) expectLog(text string) {
	o.Helper()
	if !o.hasLogged(text) {
		o.logMu.Lock()
		defer o.logMu.Unlock()
		o.Fatalf("the log lacks %q: %q", text, o.log)
	}
}

func (o *operator) must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func receive[value any](t *testing.T, from <-chan value) value {
	t.Helper()
	select {
	case received := <-from:
		return received
	case <-time.After(patience):
		t.Fatal("nothing has happened")
		panic("unreachable")
	}
}

func (o *operator) eventually(what string, isTrue func() bool) {
	o.Helper()
	for deadline := time.Now().Add(patience); !isTrue(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			o.Fatal("still not true: ", what)
		}
	}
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
func (o *operator) informer() *informer {
	all := allInformers.list()
	return all[slices.IndexFunc(all, func(each *informer) bool { return each.cluster.name == o.name })]
}

// direct bypasses the manager.
func (o *operator) direct() client.Client {
	return client.NewNamespacedClient(live, o.name)
}

// isSkipped enqueues an object, and waits for its reconcile.
func (o *operator) isSkipped(name string) bool {
	o.Helper()
	o.queue.Add(o.request(name))
	return receive(o.T, o.ended)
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
	o.must(err)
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
	if receive(o.T, o.ended) {
		o.Fatal("the gate has woken the object, and skipped it again")
	}
}

// metric is sumOf for the series of this operator.
func (o *operator) metric(name string, values ...string) float64 {
	return sumOf(o.T, name, append([]string{o.name}, values...)...)
}

// sumOf sums the series that have all these values of labels. A histogram gives its count, and no series gives -1.
func sumOf(t *testing.T, name string, values ...string) float64 {
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sum := -1.0
	for _, family := range families {
		for _, series := range family.GetMetric() {
			var own []string
			for _, label := range series.GetLabel() {
				own = append(own, label.GetValue())
			}
			isForeign := func(value string) bool { return !slices.Contains(own, value) }
			if family.GetName() == name && !slices.ContainsFunc(values, isForeign) {
				sum = max(sum, 0) + series.GetCounter().GetValue() + series.GetGauge().GetValue() + float64(series.GetHistogram().GetSampleCount())
			}
		}
	}
	return sum
}

func (o *operator) expectMetric(expected float64, name string, values ...string) {
	o.Helper()
	if actual := o.metric(name, values...); actual != expected {
		o.Fatalf("%s%v is %v, expected %v", name, values, actual, expected)
	}
}

func configMap(name string, labels ...string) *corev1.ConfigMap {
	object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{}}}
	for _, label := range labels {
		object.Labels[label] = "yes"
	}
	return object
}

func (o *operator) createChild(ctx context.Context) error {
	return o.Create(ctx, configMap("child"))
}
