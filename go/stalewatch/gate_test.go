package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func (o *operator) expectNothingKept() {
	o.Helper()
	o.eventually("the gate has forgotten all objects", func() bool {
		o.gate.mu.Lock()
		defer o.gate.mu.Unlock()
		return len(o.gate.objects) == 0
	})
}

func TestASkipHoldsNoWorkerAndEndsWithAFreshCache(t *testing.T) {
	o := start(t, setup{})
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.expectSkip(true)
	if o.isSkipped("other") {
		t.Fatal("another object was skipped")
	}
	if o.metric("stalewatch_longest_stale_sync_wait_seconds") <= 0 || o.metric("stalewatch_cache_missing_write_seconds") <= 0 {
		t.Fatal("the gauges do not show the wait")
	}
	var read error = errors.New("no reconcile has read the cache")
	o.next <- func(ctx context.Context) (reconcile.Result, error) {
		read = o.Get(ctx, client.ObjectKey{Name: "child"}, &corev1.ConfigMap{})
		return reconcile.Result{}, nil
	}
	o.release()
	o.expectWake()
	o.must(read)
	o.expectMetric(2, "stale_sync_skips_total", "configmaps")
	o.expectMetric(1, "stale_sync_wait_seconds", "configmaps")
	o.expectMetric(0, "stalewatch_longest_stale_sync_wait_seconds")
	o.expectMetric(0, "stalewatch_cache_missing_write_seconds")
	for outcome, count := range map[string]float64{"changed": 1, "skipped": 2, "unchanged": 2, "error": 0} {
		o.expectMetric(count, "stalewatch_reconciles_total", outcome)
	}
	o.expectNothingKept()
}

func TestAWriteThatArrivesWithoutASkipWakesNothing(t *testing.T) {
	o := start(t, setup{})
	o.hold()
	o.write(o.createChild)
	o.release()
	o.expectNothingKept()
	o.isSkipped("other")
	o.expectMetric(1, "stalewatch_reconciles_total", "unchanged")
}

func TestASkipKeepsTheBackoff(t *testing.T) {
	o := start(t, setup{})
	o.hold()
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		return reconcile.Result{}, errors.Join(o.createChild(ctx), errors.New("failed"))
	})
	o.expectSkip(true)
	// The only worker has then handled the result of the skip.
	o.isSkipped("other")
	if o.queue.NumRequeues(o.request("owner")) == 0 {
		t.Fatal("the skip has reset the backoff")
	}
	o.release()
	o.expectWake()
	o.expectNothingKept()
}

func TestASkipKeepsTheRequeue(t *testing.T) {
	o := start(t, setup{})
	o.hold()
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		return RequeueAfter(ctx, "Poll", time.Millisecond), o.createChild(ctx)
	})
	if !receive(t, o.ended) {
		t.Fatal("the requeue has passed the gate")
	}
	o.expectMetric(0, "requeues_total")
	o.release()
	o.expectWake()
	o.expectMetric(1, "requeues_total", "Poll", "fired")
	o.expectMetric(1, "requeue_lateness_seconds", "Poll")
	o.expectMetric(0.001, "requeue_interval_seconds", "Poll")
	o.expectNothingKept()
}

func TestRequeuesAreCountedFromTheStart(t *testing.T) {
	o := start(t, setup{})
	o.eventually("the counter exists", func() bool { return o.metric("requeues_total") == 0 })
	o.expectMetric(-1, "requeue_delay_seconds")
}

func TestRequeuesHaveABoundedNumberOfSeries(t *testing.T) {
	o := start(t, setup{})
	for number := range maxNamedIntervals + 2 {
		o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
			return RequeueAfter(ctx, fmt.Sprint("Name", number), time.Hour), nil
		})
	}
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		RequeueAfter(ctx, "Name0", time.Hour)
		return reconcile.Result{RequeueAfter: 2 * time.Hour}, nil
	})
	o.expectMetric(1, "requeues_total", "Name0", "superseded")
	o.expectMetric(2, "requeues_total", "UpTo1h", "superseded")
	o.expectMetric(-1, "requeue_lateness_seconds", "Name32")
	o.stop()
	o.eventually("the last requeue is dropped", func() bool { return o.metric("requeues_total", "Over1h", "dropped") == 1 })
}

func TestAWaitHasALimit(t *testing.T) {
	o := start(t, setup{limits: limits{wait: time.Second, doubt: time.Hour, check: 10 * time.Millisecond}})
	o.hold()
	o.write(o.createChild)
	if o.isSkipped("owner") {
		o.expectWake()
	}
	o.expectMetric(1, "stalewatch_stale_sync_timeouts_total", "configmaps", "missing")
	o.expectLog("no longer waits")
}

func TestAWaitEndsWithItsInformer(t *testing.T) {
	o := start(t, setup{limits: limits{wait: time.Hour, doubt: time.Hour, check: 10 * time.Millisecond}})
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.must(o.manager.GetCache().RemoveInformer(context.Background(), &corev1.ConfigMap{}))
	o.expectWake()
	o.expectMetric(-1, "store_resource_version")
}

func TestMeasureOnlySkipsNothing(t *testing.T) {
	o := start(t, setup{measureOnly: true})
	o.hold()
	o.write(o.createChild)
	o.expectSkip(false)
	o.release()
	o.expectNothingKept()
	o.expectMetric(0, "stale_sync_skips_total")
	o.expectMetric(1, "stale_sync_wait_seconds")
}

func TestAPanicReachesTheControllerAndKeepsTheWrites(t *testing.T) {
	o := start(t, setup{})
	o.hold()
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) { panic(fmt.Sprint("after ", o.createChild(ctx))) })
	o.expectSkip(true)
	o.expectMetric(1, "controller_runtime_reconcile_panics_total")
	o.expectMetric(1, "stalewatch_reconciles_total", "error")
}

func TestATerminalErrorKeepsNothing(t *testing.T) {
	o := start(t, setup{})
	o.reconcile(func(context.Context) (reconcile.Result, error) {
		return reconcile.Result{RequeueAfter: time.Hour}, reconcile.TerminalError(errors.New("invalid"))
	})
	o.expectMetric(1, "stalewatch_reconciles_total", "terminal_error")
	o.expectNothingKept()
}

func TestAWriteAfterItsReconcileBlocksNothing(t *testing.T) {
	o := start(t, setup{})
	o.hold()
	var kept context.Context
	o.write(func(ctx context.Context) error {
		kept = ctx
		return nil
	})
	o.must(o.createChild(kept))
	o.must(o.Create(context.Background(), configMap("other")))
	o.expectSkip(false)
	o.expectMetric(1, "stalewatch_unattributed_writes_total", "configmaps")
}

func TestAGateThatIsNoSourcePolls(t *testing.T) {
	backoff := workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](50*time.Millisecond, 50*time.Millisecond)
	o := start(t, setup{lacksSource: true, backoff: backoff})
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.release()
	for receive(t, o.ended) {
	}
	o.expectLog("pass it to WatchesRawSource")
}

type byName struct{ reconciled chan string }

func (r byName) Reconcile(_ context.Context, name string) (reconcile.Result, error) {
	r.reconciled <- name
	return reconcile.Result{}, nil
}

func TestATypedReconciler(t *testing.T) {
	o := start(t, existing(configMap("a")))
	reconciler := byName{make(chan string, 1)}
	gate := NewGate(o.name+"-typed", reconciler)
	enqueue := handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, object client.Object) []string { return []string{object.GetName()} })
	o.must(builder.TypedControllerManagedBy[string](o.manager).Named(o.name+"-typed").Watches(&corev1.ConfigMap{}, enqueue).WatchesRawSource(gate).Complete(gate))
	if name := receive(t, reconciler.reconciled); name != "a" {
		t.Fatal("reconciled", name)
	}
}
