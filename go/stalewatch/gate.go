// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Gate delays the reconcile of an object while a cache lacks what an earlier reconcile of that object has written. That
// takes a quarter of a second at most if reads show those writes anyway, and otherwise up to [Settings.MaxWait]. The
// object occupies no worker meanwhile. A new leader first waits for the writes of the previous one.
//
// A Gate belongs to one controller. Make it the controller's Reconciler, and create the controller with [Gate.Options].
type Gate[request comparable] struct {
	// MeasureOnly turns the gate off: each reconcile runs, and metrics and traces still show the waits that it would
	// have had. Its reads return just what the cache has. Set it before the manager starts.
	MeasureOnly bool

	name       string
	spanName   string
	reconciler reconcile.TypedReconciler[request]
	outcomes   outcomeCounters
	conflicts  prometheus.Counter
	intervals  intervals
	causes     causes[request]
	work       *workCounters
	resyncs    resyncEstimate
	running    runningReconciles
	checkSetup sync.Once
	// expectsCall is true from the creation of its queue until the first reconcile.
	expectsCall atomic.Bool
	// cluster is nil until the gate knows its manager.
	cluster atomic.Pointer[cluster]
	// lifetime ends with the controller.
	lifetime context.Context
	end      context.CancelFunc
	// needsElection means that the controller is known to run only in the leader.
	needsElection atomic.Bool
	takeover      sync.Once
	// isBehindLeader means that the controller has stopped before its caches had the previous leader's writes.
	isBehindLeader bool

	mu sync.Mutex
	// queue is that of the controller. It is nil if the controller has neither the gate's options nor its Source.
	queue    workqueue.TypedRateLimitingInterface[request]
	isSource bool
	// untracedUntil is when the gate next tries to start a span without a tracer provider.
	untracedUntil moment
	// objects has only those for which a write, a requeue or a retry is outstanding.
	objects map[request]*object
	// written has each cached type that the controller has written.
	written map[schema.GroupResource]bool
}

// NewGate returns a gate around the reconciler. Give it the name of the controller, which by default is the kind in
// lower case, so that its metrics have the same label "controller" as those of controller-runtime.
func NewGate[request comparable](name string, reconciler reconcile.TypedReconciler[request]) *Gate[request] {
	registerMetrics()
	return newGate(name, reconciler)
}

func newGate[request comparable](name string, reconciler reconcile.TypedReconciler[request]) *Gate[request] {
	gate := &Gate[request]{
		name:       name,
		spanName:   name + " reconcile",
		reconciler: reconciler,
		outcomes:   newOutcomeCounters(name),
		conflicts:  conflicts.WithLabelValues(name),
		intervals:  intervals{controller: name, series: map[string]*intervalSeries{}},
		work:       newWorkCounters(name),
		objects:    map[request]*object{},
		written:    map[schema.GroupResource]bool{},
	}
	gate.lifetime, gate.end = context.WithCancel(context.Background())
	gate.causes.origins.controller = name
	gate.causes.loops.gauge = writeLoopObjects.WithLabelValues(name)
	gate.running.limit = stuckAfter
	return gate
}

// String names the Source in the log of the controller.
func (g *Gate[request]) String() string {
	return "stalewatch gate: " + g.name
}

// Start implements source.TypedSource, for a controller that cannot use [Gate.Options]. Pass the gate to
// WatchesRawSource then, so that it can enqueue an object when the cache has caught up. Such a controller sees each
// delayed reconcile as one that has done nothing, which loses the object's priority and can reset its backoff.
func (g *Gate[request]) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[request]) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isSource {
		return g.errShared()
	}
	g.isSource = true
	// The queue of Options would take the end of a wait for a change.
	if g.queue == nil {
		g.queue = queue
	}
	g.attach(clusterFrom(ctx))
	context.AfterFunc(ctx, g.stop)
	return nil
}

func (g *Gate[request]) errShared() error {
	return errors.New("the gate " + g.name + " already belongs to a controller: create one for each")
}

// attach exports the metrics that a running controller has from the start. It may be called more than once. cluster is
// nil unless the manager is known to come from NewManager.
func (g *Gate[request]) attach(cluster *cluster) {
	if cluster != nil {
		// Without a manager, each informer and each handler may have its own period.
		if cluster.relays == nil {
			g.resyncs.exportPeriod(g.name, cluster)
		}
		cluster.controllers.Store(g.name, g)
		g.cluster.Store(cluster)
		for _, each := range allInformers.list() {
			if each.cluster.ofManager() == cluster {
				each.createGateCounters()
			}
		}
	}
	for _, each := range ranges {
		g.intervals.createCounters(each.name)
	}
	g.intervals.createCounters(lastRange)
}

// Reconcile implements reconcile.TypedReconciler.
func (g *Gate[request]) Reconcile(ctx context.Context, req request) (result reconcile.Result, err error) {
	g.checkSetup.Do(func() {
		g.expectsCall.Store(false)
		g.attach(clusterFrom(ctx))
		g.logMissingSetup(ctx)
		g.stopWithManager(clusterFrom(ctx))
	})
	if !g.awaitEarlierLeaders() {
		return reconcile.Result{}, nil
	}
	// The queue of Options hands out no object that must wait. Any other queue does.
	if _, isHeld := g.hold(ctx, req, 0); isHeld {
		return g.resultOfSkip(req), nil
	}

	ctx, span, begun := g.begin(ctx, req)
	defer span.End()
	current := &run{Context: ctx, controller: g.name, origins: &g.causes.origins, isMeasureOnly: g.MeasureOnly}
	if span.IsRecording() {
		current.request = req
	}
	current.follow = func(resource schema.GroupResource, writes []*ownWrite) {
		g.follow(current.Context, req, resource, writes)
	}
	// A panic leaves this error in place, and continues to the controller.
	err = errPanic
	begun.estimate = g.resyncs.begin(ctx, g.name, req)
	begun.estimate.sources = g.causes.sourcesOf(req)
	g.running.add(current, begun.at)
	defer func() {
		g.running.remove(current)
		current.end()
		g.finish(req, span, current, begun, result, err)
		if g.lifetime.Err() != nil {
			g.releaseResources()
		}
	}()
	return g.reconciler.Reconcile(current, req)
}

var errPanic = errors.New("the reconcile has panicked")

func (g *Gate[request]) logMissingSetup(ctx context.Context) {
	logger := log.FromContext(ctx)
	if cluster := clusterFrom(ctx); cluster == nil {
		logger.Error(nil, "The gate sees no writes: create the manager with stalewatch.NewManager")
	} else if cluster.relays != nil && !cluster.hasInformer.Load() {
		logger.Info("The gate has no informer to wait for: use stalewatch.NewInformer for the types that you write")
	} else if !cluster.hasInformer.Load() {
		logger.Info("The gate knows no informer yet: a NewCache of the manager must keep the option NewInformer")
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.queue == nil {
		logger.Error(nil, "The gate has no queue, and polls instead: pass gate.Options to the last call of WithOptions")
	}
}

// beginning is what the end of a reconcile needs to know of its start.
type beginning struct {
	at        moment
	trigger   trigger
	remaining timer
	retries   backoff
	estimate  estimated
}

// begin starts the span of a reconcile that runs, and takes over what the previous one has left.
func (g *Gate[request]) begin(ctx context.Context, req request) (context.Context, trace.Span, beginning) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	begun := beginning{at: currentMoment()}
	ctx, span := g.startSpan(ctx, req, state, begun.at)
	if state == nil {
		begun.trigger, _ = g.causes.triggerOf(req, nil, false, begun.at)
		return ctx, span, begun
	}
	begun.trigger, begun.remaining = g.causes.triggerOf(req, state.requeue, state.retries.failures > 0, begun.at)
	// Writes can be missing here only with MeasureOnly.
	if len(state.missing) > 0 {
		state.startWaits(ctx, identityOf(g.name, req))
		g.releaseLater(req, state)
	}
	g.intervals.end(state.requeue, begun.at)
	begun.retries = state.retries
	state.requeue = nil
	state.previous = nil
	state.retries = backoff{}
	g.prune(req, state)
	return ctx, span, begun
}

// finish records the result of a reconcile.
func (g *Gate[request]) finish(
	req request, span trace.Span, ended *run, begun beginning, result reconcile.Result, err error,
) {
	now := currentMoment()
	g.resyncs.record(begun.estimate, now-begun.at, err)
	g.work.record(begun.trigger, begun.at, now)
	g.countOrigin(req, ended, begun, now)
	retries := begun.retries
	outcome := outcomeOf(err, ended.hasChanged.Load())
	g.outcomes.record(span, outcome, err)
	setCorrectedReads(span, ended.correctedReads.Load())
	var next *requeue
	switch {
	case err == nil && result.RequeueAfter > 0:
		next = g.intervals.start(ended.intervalOf(result.RequeueAfter), result.RequeueAfter, begun.remaining)
		setRequeue(span, next.interval.name, result.RequeueAfter)
		retries = backoff{}
	case outcome == outcomeError:
		if isPassingConflict(err, retries.errors) {
			g.conflicts.Inc()
		}
		retries.errors++
		retries.fail()
	case err == nil && result.Requeue:
		retries.errors = 0
		retries.fail()
	default:
		// No further reconcile is certain to come, so nothing would remove what is kept here.
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.stateOf(req)
	state.requeue = next
	state.retries = retries
	if next == nil {
		state.previous = newPredecessor(span, linkRetry, now)
	} else {
		state.previous = newPredecessor(span, linkRequeue, now)
		next.askedBy = state.previous
	}
}

// countOrigin also follows the streak of the request's own writes.
func (g *Gate[request]) countOrigin(req request, ended *run, begun beginning, now moment) {
	event := begun.trigger.event
	isOwn := event.scope != nil && g.causes.origins.count(event, now-begun.at) == originOwnWrite
	switch {
	case event.scope == nil || !ended.hasChanged.Load():
		g.causes.loops.end(req)
	case isOwn:
		g.causes.loops.proceed(ended, req, event.scope, now)
	default:
		g.causes.loops.interrupt(req)
	}
}

func (g *Gate[request]) longestReconcile() time.Duration {
	return g.running.longest(currentMoment())
}

// stateOf creates the state if there is none. The caller holds the mutex.
func (g *Gate[request]) stateOf(req request) *object {
	state := g.objects[req]
	if state == nil {
		state = &object{}
		g.objects[req] = state
	}
	return state
}

// prune forgets an object for which nothing is outstanding. The caller holds the mutex.
func (g *Gate[request]) prune(req request, state *object) {
	if len(state.missing) == 0 && state.requeue == nil && state.retries.failures == 0 && state.previous == nil {
		delete(g.objects, req)
	}
}
