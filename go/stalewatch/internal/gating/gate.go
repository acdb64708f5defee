// SPDX-License-Identifier: Apache-2.0

package gating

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

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/syncperiod"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// Framework is what a gate needs to know about the library that runs its controller.
type Framework[request comparable] struct {
	// NameOf returns false for a request that names no object.
	NameOf func(request) (types.NamespacedName, bool)
	// AddWithPriority ignores the priority if the queue has none.
	AddWithPriority func(workqueue.TypedRateLimitingInterface[request], request, int)
	// IsTerminal is true for an error after which no retry comes.
	IsTerminal func(error) bool
	// IsMeasureOnly lets each reconcile run, and only measures the waits that it would have had.
	IsMeasureOnly func() bool
}

// Result is what a reconcile asks of its queue.
type Result struct {
	Requeue      bool
	RequeueAfter time.Duration
}

// Gate belongs to one controller. It holds back each request whose earlier writes a cache lacks, and measures and
// traces the reconciles that run.
type Gate[request comparable] struct {
	framework  Framework[request]
	Name       string
	spanName   string
	outcomes   outcomeCounters
	conflicts  prometheus.Counter
	intervals  triggers.Intervals
	Causes     triggers.Causes[request]
	work       *triggers.WorkCounters
	resyncs    syncperiod.Estimate
	running    runningReconciles
	checkSetup sync.Once
	// expectsCall is true from the creation of its queue until the first reconcile.
	expectsCall atomic.Bool
	// cluster is nil until the gate knows its manager.
	cluster atomic.Pointer[coverage.Cluster]
	// lifetime ends with the controller.
	lifetime context.Context
	end      context.CancelFunc
	// NeedsElection means that the controller is known to run only in the leader.
	NeedsElection atomic.Bool
	takeover      sync.Once
	// isBehindLeader means that the controller has stopped before its caches had the previous leader's writes.
	isBehindLeader bool

	mu sync.Mutex
	// queue is that of the controller. It is nil if the controller has neither the gate's options nor its Source.
	queue    workqueue.TypedRateLimitingInterface[request]
	isSource bool
	// untracedUntil is when the gate next tries to start a span without a tracer provider.
	untracedUntil clock.Moment
	// objects has only those for which a write, a requeue or a retry is outstanding.
	objects map[request]*object
	// written has each cached type that the controller has written.
	written map[schema.GroupResource]bool
}

func New[request comparable](name string, with Framework[request]) *Gate[request] {
	created := &Gate[request]{
		Name:      name,
		spanName:  name + " reconcile",
		framework: with,
		outcomes:  newOutcomeCounters(name),
		conflicts: telemetry.Conflicts.WithLabelValues(name),
		intervals: triggers.Intervals{Controller: name},
		work:      triggers.NewWorkCounters(name),
		objects:   map[request]*object{},
		written:   map[schema.GroupResource]bool{},
	}
	created.lifetime, created.end = context.WithCancel(context.Background())
	created.Causes.Init(name, with.NameOf)
	created.running.limit = stuckAfter
	return created
}

// StartAsSource is for a controller that hands its queue to the gate, instead of letting the gate wrap it.
func (g *Gate[request]) StartAsSource(ctx context.Context, queue workqueue.TypedRateLimitingInterface[request]) error {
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
	g.attach(coverage.ClusterFrom(ctx))
	context.AfterFunc(ctx, g.stop)
	return nil
}

func (g *Gate[request]) errShared() error {
	return errors.New("the gate " + g.Name + " already belongs to a controller: create one for each")
}

// attach exports the metrics that a running controller has from the start. It may be called more than once. cluster is
// nil unless the manager is known to come from NewManager.
func (g *Gate[request]) attach(cluster *coverage.Cluster) {
	if cluster != nil {
		// Without a manager, each informer and each handler may have its own period.
		if cluster.HasManager {
			g.resyncs.ExportPeriod(g.Name, cluster.Group)
		}
		cluster.AddController(g.Name, g)
		g.cluster.Store(cluster)
	}
	g.intervals.CreateRanges()
}

// Run calls reconcile, unless the request must wait.
func (g *Gate[request]) Run(
	ctx context.Context, req request, reconcile func(context.Context) (Result, error),
) (result Result, err error) {
	g.checkSetup.Do(func() {
		g.expectsCall.Store(false)
		g.attach(coverage.ClusterFrom(ctx))
		g.logMissingSetup(ctx)
		g.stopWithManager(coverage.ClusterFrom(ctx))
	})
	if !g.awaitEarlierLeaders() {
		return Result{}, nil
	}
	// The queue of Options hands out no object that must wait. Any other queue does.
	if _, isHeld := g.hold(ctx, req, 0); isHeld {
		return g.resultOfSkip(req), nil
	}

	ctx, span, begun := g.begin(ctx, req)
	defer span.End()
	current := &ownwrites.Run{
		Context: ctx, Controller: g.Name, Origins: &g.Causes.Origins, IsMeasureOnly: g.framework.IsMeasureOnly(),
	}
	if span.IsRecording() {
		current.Request = req
	}
	current.Follow = func(resource schema.GroupResource, writes []*ownwrites.Row) {
		g.follow(current.Context, req, resource, writes)
	}
	// A panic leaves this error in place, and continues to the controller.
	err = telemetry.ErrPanic
	if name, isNamed := g.framework.NameOf(req); isNamed {
		if home := coverage.ClusterFrom(ctx); home != nil {
			begun.estimate = g.resyncs.Begin(home.Group, g.Name, name)
			begun.estimate.Sources = g.Causes.SourcesOf(req)
		}
	}
	g.running.add(current, begun.at)
	defer func() {
		g.running.remove(current)
		current.End()
		g.finish(req, span, current, begun, result, err)
		if g.lifetime.Err() != nil {
			g.releaseResources()
		}
	}()
	return reconcile(current)
}

func (g *Gate[request]) logMissingSetup(ctx context.Context) {
	logger := telemetry.LoggerFrom(ctx)
	if cluster := coverage.ClusterFrom(ctx); cluster == nil {
		logger.Error(nil, "The gate sees no writes: create the manager with stalewatch.NewManager")
	} else if !cluster.HasManager && !cluster.HasInformer.Load() {
		logger.Info("The gate has no informer to wait for: use clientgo.NewInformer for the types that you write")
	} else if !cluster.HasInformer.Load() {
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
	at        clock.Moment
	trigger   triggers.Trigger
	remaining triggers.Timer
	retries   backoff
	estimate  syncperiod.Estimated
}

// begin starts the span of a reconcile that runs, and takes over what the previous one has left.
func (g *Gate[request]) begin(ctx context.Context, req request) (context.Context, trace.Span, beginning) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state := g.objects[req]
	begun := beginning{at: clock.Now()}
	ctx, span := g.startSpan(ctx, req, state, begun.at)
	if state == nil {
		begun.trigger, _ = g.Causes.TriggerOf(req, nil, false, begun.at)
		return ctx, span, begun
	}
	begun.trigger, begun.remaining = g.Causes.TriggerOf(req, state.requeue, state.retries.failures > 0, begun.at)
	// Writes can be missing here only with MeasureOnly.
	if len(state.missing) > 0 {
		state.startWaits(ctx, telemetry.IdentityOf(g.Name, req))
		g.releaseLater(req, state)
	}
	g.intervals.End(state.requeue, begun.at)
	begun.retries = state.retries
	state.requeue = nil
	state.previous = nil
	state.retries = backoff{}
	g.prune(req, state)
	return ctx, span, begun
}

// finish records the result of a reconcile.
func (g *Gate[request]) finish(
	req request, span trace.Span, ended *ownwrites.Run, begun beginning, result Result, err error,
) {
	now := clock.Now()
	g.resyncs.Record(begun.estimate, now-begun.at, err)
	g.work.Record(begun.trigger, begun.at, now)
	g.countOrigin(req, ended, begun, now)
	retries := begun.retries
	outcome := outcomeOf(err, err != nil && g.framework.IsTerminal(err), ended.HasChanged.Load())
	g.outcomes.record(span, outcome, err)
	setCorrectedReads(span, ended.CorrectedReads.Load())
	var next *triggers.Requeue
	switch {
	case err == nil && result.RequeueAfter > 0:
		next = g.intervals.Start(ended.IntervalOf(result.RequeueAfter), result.RequeueAfter, begun.remaining)
		setRequeue(span, next.Interval.Name, result.RequeueAfter)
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
		state.previous = telemetry.NewPredecessor(span, telemetry.LinkRetry, now)
	} else {
		state.previous = telemetry.NewPredecessor(span, telemetry.LinkRequeue, now)
		next.AskedBy = state.previous
	}
}

// countOrigin also follows the streak of the request's own writes.
func (g *Gate[request]) countOrigin(req request, ended *ownwrites.Run, begun beginning, now clock.Moment) {
	event := begun.trigger.Event
	isOwn := event.Scope != nil && g.Causes.Origins.Count(event, now-begun.at) == triggers.OriginOwnWrite
	switch {
	case event.Scope == nil || !ended.HasChanged.Load():
		g.Causes.Loops.End(req)
	case isOwn:
		g.Causes.Loops.Proceed(ended, req, event.Scope, now)
	default:
		g.Causes.Loops.Interrupt(req)
	}
}

func (g *Gate[request]) LongestReconcile() time.Duration {
	return g.running.longest(clock.Now())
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

// GiveUp is for a worker that stops retrying a failing request, whose state no further reconcile would clear.
func (g *Gate[request]) GiveUp(req request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if state := g.objects[req]; state != nil && state.retries.failures > 0 {
		state.retries, state.previous = backoff{}, nil
		g.prune(req, state)
	}
}

// prune forgets an object for which nothing is outstanding. The caller holds the mutex.
func (g *Gate[request]) prune(req request, state *object) {
	if len(state.missing) == 0 && state.requeue == nil && state.retries.failures == 0 && state.previous == nil {
		delete(g.objects, req)
	}
}
