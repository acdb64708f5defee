package stalewatch

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Gate skips the reconcile of an object while a cache lacks what an earlier reconcile of that object has written, for at most five
// minutes. It holds no worker meanwhile.
//
// A Gate is both the Reconciler and a Source of one controller. As a Source, it enqueues the object when the cache has caught up.
type Gate[request comparable] struct {
	// MeasureOnly turns the gate off: each reconcile runs, and metrics and traces still show the waits that it would have had. Set it
	// before the manager starts.
	MeasureOnly bool

	name       string
	reconciler reconcile.TypedReconciler[request]
	outcomes   outcomeCounters
	intervals  intervals
	checkSetup sync.Once

	mu    sync.Mutex
	queue workqueue.TypedRateLimitingInterface[request]
	// objects has only those for which something is outstanding.
	objects map[request]*object
	// written has each cached type that the controller has written.
	written map[schema.GroupResource]bool
}

// NewGate returns a gate around the reconciler. Give it the name of the controller, which by default is the kind in lower case, so that
// its metrics have the same label "controller" as those of controller-runtime.
func NewGate[request comparable](name string, reconciler reconcile.TypedReconciler[request]) *Gate[request] {
	registerMetrics()
	return &Gate[request]{
		name:       name,
		reconciler: reconciler,
		outcomes:   newOutcomeCounters(name),
		intervals:  intervals{controller: name},
		objects:    map[request]*object{},
		written:    map[schema.GroupResource]bool{},
	}
}

// String names the Source in the log of the controller.
func (g *Gate[request]) String() string {
	return "stalewatch gate: " + g.name
}

// Start implements source.TypedSource.
func (g *Gate[request]) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[request]) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue != nil {
		return errors.New("the gate " + g.name + " already belongs to a controller: create one for each")
	}
	g.queue = queue
	if cluster := clusterFrom(ctx); cluster != nil {
		syncPeriod.WithLabelValues(g.name).Set(cluster.syncPeriod.Seconds())
	}
	// A controller that has not requeued yet exports the counter too.
	g.intervals.createCounters(rangeOf(time.Minute))
	context.AfterFunc(ctx, g.dropRequeues)
	return nil
}

// Reconcile implements reconcile.TypedReconciler.
func (g *Gate[request]) Reconcile(ctx context.Context, req request) (result reconcile.Result, err error) {
	g.checkSetup.Do(func() { g.logMissingSetup(ctx) })
	ctx, span := startReconcileSpan(ctx, g.name, req, g.refresh(req))
	defer span.End()
	if isSkipped, skip := g.admit(ctx, req); isSkipped {
		g.outcomes.record(span, outcomeSkipped, nil)
		return skip, nil
	}

	current := &run{controller: g.name}
	current.follow = func(resource schema.GroupResource, writes []*missingWrite) { g.follow(ctx, req, resource, writes) }
	// A panic leaves this error in place, and continues to the controller.
	err = errPanic
	defer func() {
		current.end()
		g.finish(req, span, current, result, err)
	}()
	return g.reconciler.Reconcile(context.WithValue(ctx, runKey{}, current), req)
}

var errPanic = errors.New("the reconcile has panicked")

func (g *Gate[request]) logMissingSetup(ctx context.Context) {
	if cluster := clusterFrom(ctx); cluster == nil {
		log.FromContext(ctx).Error(nil, "The gate sees no writes: create the manager with stalewatch.NewManager")
	} else if !cluster.hasInformer.Load() {
		log.FromContext(ctx).Info("The gate knows no informer yet: a NewCache of the manager must keep the option NewInformer")
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue == nil {
		log.FromContext(ctx).Error(nil, "The gate cannot wake a skipped object, and polls instead: pass it to WatchesRawSource")
	}
}

// refresh reads the stores, which may be ahead of their events. It returns the span to link to.
func (g *Gate[request]) refresh(req request) trace.SpanContext {
	g.mu.Lock()
	state := g.objects[req]
	if state == nil {
		g.mu.Unlock()
		return trace.SpanContext{}
	}
	writes := slices.Clone(state.missing)
	previous := state.previous
	g.mu.Unlock()
	for _, missing := range writes {
		missing.informer.check(missing.key, 0)
	}
	return previous
}

// admit decides whether the reconcile is skipped, and with which result.
func (g *Gate[request]) admit(ctx context.Context, req request) (bool, reconcile.Result) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	if state == nil {
		return false, reconcile.Result{}
	}
	stale := state.startWaits(ctx)
	if len(stale) == 0 || g.MeasureOnly {
		g.intervals.end(state.requeue, time.Now())
		state.requeue = nil
		state.previous = trace.SpanContext{}
		g.prune(req, state)
		return false, reconcile.Result{}
	}
	for _, resource := range stale {
		skips.WithLabelValues(g.name, resource.Group, resource.Resource).Inc()
	}
	state.previous = trace.SpanContextFromContext(ctx)
	// Any other result makes the controller forget the failures of the object. The reconcile after the wait asks for its own requeue.
	return true, reconcile.Result{Requeue: g.queue == nil || g.queue.NumRequeues(req) > 0}
}

// follow makes later reconciles of the request wait for the writes.
func (g *Gate[request]) follow(ctx context.Context, req request, resource schema.GroupResource, writes []*missingWrite) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.written[resource] {
		g.written[resource] = true
		createWaitSeries(g.name, resource, func() time.Duration { return g.longestWait(resource) })
	}
	for _, missing := range writes {
		onEnd := func() {
			if missing.hasTimedOut {
				reportTimeout(ctx, g.name, missing)
			}
			g.release(req, resource, missing)
		}
		if missing.notify(onEnd) {
			state := g.stateOf(req)
			state.missing = append(state.missing, missing)
		}
	}
}

func reportTimeout(ctx context.Context, controller string, missing *missingWrite) {
	resource := missing.scope.GroupResource()
	logger := log.FromContext(ctx, "resource", resource.String(), "key", missing.key, "waited", time.Since(missing.since).Round(time.Second).String())
	if missing.isCertain {
		timeouts.WithLabelValues(controller, resource.Group, resource.Resource, writeMissing).Inc()
		logger.Error(nil, "The cache still lacks a write, but the next reconcile no longer waits for it")
		return
	}
	timeouts.WithLabelValues(controller, resource.Group, resource.Resource, writeInDoubt).Inc()
	logger.Info("The cache may never receive a write, so the next reconcile no longer waits for it")
}

// release forgets a write, and wakes its object if that was the last one.
func (g *Gate[request]) release(req request, resource schema.GroupResource, ended *missingWrite) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	state.missing = slices.DeleteFunc(state.missing, func(other *missingWrite) bool { return other == ended })
	isOfType := func(other *missingWrite) bool { return other.scope.GroupResource() == resource }
	if wait, isWaiting := state.waits[resource]; isWaiting && !slices.ContainsFunc(state.missing, isOfType) {
		delete(state.waits, resource)
		waitSeconds.WithLabelValues(g.name, resource.Group, resource.Resource).Observe(time.Since(wait.since).Seconds())
		wait.span.End()
		if len(state.waits) == 0 && g.queue != nil && !g.MeasureOnly {
			g.queue.Add(req)
		}
	}
	g.prune(req, state)
}

func (g *Gate[request]) finish(req request, span trace.Span, ended *run, result reconcile.Result, err error) {
	outcome := outcomeOf(err, ended.hasWritten.Load())
	g.outcomes.record(span, outcome, err)
	var next *requeue
	if err == nil && result.RequeueAfter > 0 {
		next = g.intervals.start(ended.intervalOf(result.RequeueAfter), result.RequeueAfter)
		setRequeue(span, next.interval, result.RequeueAfter)
	}
	// The object is kept only if another reconcile is certain to come.
	if next == nil && outcome != outcomeError && !(err == nil && result.Requeue) {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.stateOf(req)
	state.requeue = next
	state.previous = span.SpanContext()
	g.prune(req, state)
}

func (g *Gate[request]) stateOf(req request) *object {
	state := g.objects[req]
	if state == nil {
		state = &object{}
		g.objects[req] = state
	}
	return state
}

func (g *Gate[request]) prune(req request, state *object) {
	if len(state.missing) == 0 && state.requeue == nil && !state.previous.IsValid() {
		delete(g.objects, req)
	}
}

func (g *Gate[request]) dropRequeues() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for req, state := range g.objects {
		g.intervals.drop(state.requeue)
		state.requeue = nil
		g.prune(req, state)
	}
}

func (g *Gate[request]) longestWait(resource schema.GroupResource) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	var longest time.Duration
	for _, state := range g.objects {
		if wait, isWaiting := state.waits[resource]; isWaiting {
			longest = max(longest, time.Since(wait.since))
		}
	}
	return longest
}
