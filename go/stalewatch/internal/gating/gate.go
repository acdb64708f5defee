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
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
)

// framework is what a gate needs to know about the library that runs its controller.
type framework[request comparable] struct {
	// nameOf returns false for a request that names no object.
	nameOf func(request) (types.NamespacedName, bool)
	// addWithPriority ignores the priority if the queue has none.
	addWithPriority func(workqueue.TypedRateLimitingInterface[request], request, int)
	// isTerminal is true for an error after which no retry comes.
	isTerminal func(error) bool
	// isMeasureOnly lets each reconcile run, and only measures the waits that it would have had.
	isMeasureOnly func() bool
}

// gateResult is what a reconcile asks of its queue.
type gateResult struct {
	Requeue      bool
	RequeueAfter time.Duration
}

// gate belongs to one controller. It holds back each request whose earlier writes a cache lacks, and measures and
// traces the reconciles that run.
type gate[request comparable] struct {
	framework  framework[request]
	name       string
	spanName   string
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

func newGate[request comparable](name string, with framework[request]) *gate[request] {
	created := &gate[request]{
		name:      name,
		spanName:  name + " reconcile",
		framework: with,
		outcomes:  newOutcomeCounters(name),
		conflicts: conflicts.WithLabelValues(name),
		intervals: intervals{controller: name},
		work:      newWorkCounters(name),
		objects:   map[request]*object{},
		written:   map[schema.GroupResource]bool{},
	}
	created.lifetime, created.end = context.WithCancel(context.Background())
	created.causes.init(name, with.nameOf)
	created.running.limit = stuckAfter
	return created
}

// startAsSource is for a controller that hands its queue to the gate, instead of letting the gate wrap it.
func (g *gate[request]) startAsSource(ctx context.Context, queue workqueue.TypedRateLimitingInterface[request]) error {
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

func (g *gate[request]) errShared() error {
	return errors.New("the gate " + g.name + " already belongs to a controller: create one for each")
}

// attach exports the metrics that a running controller has from the start. It may be called more than once. cluster is
// nil unless the manager is known to come from NewManager.
func (g *gate[request]) attach(cluster *cluster) {
	if cluster != nil {
		// Without a manager, each informer and each handler may have its own period.
		if cluster.hasManager {
			g.resyncs.exportPeriod(g.name, cluster.group)
		}
		cluster.addController(g.name, g)
		g.cluster.Store(cluster)
	}
	g.intervals.createRanges()
}

// run calls reconcile, unless the request must wait.
func (g *gate[request]) run(
	ctx context.Context, req request, reconcile func(context.Context) (gateResult, error),
) (result gateResult, err error) {
	g.checkSetup.Do(func() {
		g.expectsCall.Store(false)
		g.attach(clusterFrom(ctx))
		g.logMissingSetup(ctx)
		g.stopWithManager(clusterFrom(ctx))
	})
	if !g.awaitEarlierLeaders() {
		return gateResult{}, nil
	}
	// The queue of Options hands out no object that must wait. Any other queue does.
	if _, isHeld := g.hold(ctx, req, 0); isHeld {
		return g.resultOfSkip(req), nil
	}

	ctx, span, begun := g.begin(ctx, req)
	defer span.End()
	current := &run{Context: ctx, controller: g.name, origins: &g.causes.origins, isMeasureOnly: g.framework.isMeasureOnly()}
	if span.IsRecording() {
		current.request = req
	}
	current.follow = func(resource schema.GroupResource, writes []*ownWrite) {
		g.follow(current.Context, req, resource, writes)
	}
	// A panic leaves this error in place, and continues to the controller.
	err = errPanic
	if name, isNamed := g.framework.nameOf(req); isNamed {
		if home := clusterFrom(ctx); home != nil {
			begun.estimate = g.resyncs.begin(home.group, g.name, name)
			begun.estimate.sources = g.causes.sourcesOf(req)
		}
	}
	g.running.add(current, begun.at)
	defer func() {
		g.running.remove(current)
		current.end()
		g.finish(req, span, current, begun, result, err)
		if g.lifetime.Err() != nil {
			g.releaseResources()
		}
	}()
	return reconcile(current)
}

func (g *gate[request]) logMissingSetup(ctx context.Context) {
	logger := loggerFrom(ctx)
	if cluster := clusterFrom(ctx); cluster == nil {
		logger.Error(nil, "The gate sees no writes: create the manager with stalewatch.NewManager")
	} else if !cluster.hasManager && !cluster.hasInformer.Load() {
		logger.Info("The gate has no informer to wait for: use clientgo.NewInformer for the types that you write")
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
func (g *gate[request]) begin(ctx context.Context, req request) (context.Context, trace.Span, beginning) {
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
func (g *gate[request]) finish(
	req request, span trace.Span, ended *run, begun beginning, result gateResult, err error,
) {
	now := currentMoment()
	g.resyncs.record(begun.estimate, now-begun.at, err)
	g.work.record(begun.trigger, begun.at, now)
	g.countOrigin(req, ended, begun, now)
	retries := begun.retries
	outcome := outcomeOf(err, err != nil && g.framework.isTerminal(err), ended.hasChanged.Load())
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
func (g *gate[request]) countOrigin(req request, ended *run, begun beginning, now moment) {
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

func (g *gate[request]) longestReconcile() time.Duration {
	return g.running.longest(currentMoment())
}

// stateOf creates the state if there is none. The caller holds the mutex.
func (g *gate[request]) stateOf(req request) *object {
	state := g.objects[req]
	if state == nil {
		state = &object{}
		g.objects[req] = state
	}
	return state
}

// giveUp is for a worker that stops retrying a failing request, whose state no further reconcile would clear.
func (g *gate[request]) giveUp(req request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if state := g.objects[req]; state != nil && state.retries.failures > 0 {
		state.retries, state.previous = backoff{}, nil
		g.prune(req, state)
	}
}

// prune forgets an object for which nothing is outstanding. The caller holds the mutex.
func (g *gate[request]) prune(req request, state *object) {
	if len(state.missing) == 0 && state.requeue == nil && state.retries.failures == 0 && state.previous == nil {
		delete(g.objects, req)
	}
}
