package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func (o *operator) expectNothingKept() {
	o.Helper()
	o.Eventually("the gate has forgotten all objects", func() bool {
		defer testkit.LockOf(o.gate.core)()
		return testkit.FieldAt(o.gate.core, "objects").Len() == 0
	})
}

func (o *operator) failAfterWrite() {
	o.Helper()
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		return reconcile.Result{}, errors.Join(o.createChild(ctx), errors.New("failed"))
	})
}

func TestASkipHoldsNoWorkerAndEndsWithAFreshCache(t *testing.T) {
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form})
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
		o.Must(read)
		o.expectMetric(2, "stale_sync_skips_total", "configmaps")
		o.expectMetric(1, "stale_sync_wait_seconds", "configmaps")
		o.expectMetric(0, "stalewatch_longest_stale_sync_wait_seconds")
		o.expectMetric(0, "stalewatch_cache_missing_write_seconds")
		for outcome, count := range map[string]float64{"changed": 1, "skipped": 2, "unchanged": 2, "error": 0} {
			o.expectMetric(count, "stalewatch_reconciles_total", outcome)
		}
		o.expectNothingKept()
	})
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
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form})
		o.hold()
		o.failAfterWrite()
		o.expectSkip(true)
		if o.queue.NumRequeues(o.request("owner")) == 0 {
			t.Fatal("the skip has reset the backoff")
		}
		o.release()
		o.expectWake()
		o.expectNothingKept()
	})
}

func TestASkipKeepsTheRequeue(t *testing.T) {
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form})
		o.hold()
		o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
			return RequeueAfter(ctx, "Poll", time.Millisecond), o.createChild(ctx)
		})
		if !testkit.Receive(t, o.ended) {
			t.Fatal("the requeue has passed the gate")
		}
		o.expectMetric(0, "requeues_total")
		o.release()
		o.expectWake()
		o.expectMetric(1, "requeues_total", "Poll", "fired")
		o.expectMetric(1, "requeue_lateness_seconds", "Poll")
		o.expectMetric(0.001, "requeue_interval_seconds", "Poll")
		o.expectNothingKept()
	})
}

func TestRequeuesAreCountedFromTheStart(t *testing.T) {
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form})
		o.Eventually("the counter exists", func() bool { return o.metric("requeues_total") == 0 })
		o.expectMetric(-1, "requeue_delay_seconds")
	})
}

func TestRequeuesHaveABoundedNumberOfSeries(t *testing.T) {
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form})
		for number := range 32 + 2 {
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
		o.Eventually("the last requeue is dropped", func() bool { return o.metric("requeues_total", "Over1h", "dropped") == 1 })
	})
}

func TestAWaitHasALimit(t *testing.T) {
	o := start(t, setup{limits: testLimits{wait: time.Second, check: 10 * time.Millisecond}, settings: Settings{WaitForCache: true}})
	o.hold()
	o.write(o.createChild)
	if o.isSkipped("owner") {
		o.expectWake()
	}
	o.expectMetric(1, "stalewatch_stale_sync_timeouts_total", "configmaps", "missing")
	o.ExpectLog("no longer waits")
}

func TestAWaitEndsWithItsInformer(t *testing.T) {
	o := start(t, setup{limits: polling})
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	o.Must(o.manager.GetCache().RemoveInformer(context.Background(), &corev1.ConfigMap{}))
	o.expectWake()
	o.expectMetric(-1, "store_resource_version")
	if slices.ContainsFunc(healing.AllInformers.List(), func(each *healing.Informer) bool { return each.Group.Name == o.name }) {
		t.Fatal("the package keeps the informer, and so its objects")
	}
}

func TestMeasureOnlySkipsNothing(t *testing.T) {
	inEachForm(t, func(t *testing.T, form form) {
		o := start(t, setup{form: form, measureOnly: true})
		o.hold()
		o.write(o.createChild)
		o.expectSkip(false)
		o.release()
		o.expectNothingKept()
		o.expectMetric(0, "stale_sync_skips_total")
		o.expectMetric(1, "stale_sync_wait_seconds")
	})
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
	o.Must(o.createChild(kept))
	o.Must(o.Create(context.Background(), testkit.ConfigMap("other")))
	o.expectSkip(false)
	o.expectMetric(1, "stalewatch_unattributed_writes_total", "configmaps")
}

func TestAGateWhoseOptionsWereReplacedPolls(t *testing.T) {
	o := start(t, setup{form: withoutQueue})
	o.hold()
	o.write(o.createChild)
	o.expectSkip(true)
	if !testkit.Receive(t, o.ended) {
		t.Fatal("the poll has passed the gate")
	}
	if attempts := o.queue.NumRequeues(o.request("owner")); attempts != 0 {
		t.Fatal("the polls count as attempts:", attempts)
	}
	o.release()
	for testkit.Receive(t, o.ended) {
	}
	o.ExpectLog("pass gate.Options to the last call of WithOptions")
}

func TestSkipsOfASourceAddAtMostOneAttempt(t *testing.T) {
	o := start(t, setup{form: asSource})
	o.hold()
	o.failAfterWrite()
	for range 10 {
		o.expectSkip(true)
		if attempts := o.queue.NumRequeues(o.request("owner")); attempts > 2 {
			t.Fatalf("one failure counts as %d attempts", attempts)
		}
	}
	o.release()
	o.expectWake()
	o.expectNothingKept()
}

func TestRenewalsOfALeaseAreNoUnattributedWrites(t *testing.T) {
	o := start(t, setup{cached: []client.Object{&coordinationv1.Lease{}, &corev1.ConfigMap{}}})
	telemetry.UnattributedWrites.Reset()
	o.Must(o.Create(context.Background(), &coordinationv1.Lease{ObjectMeta: testkit.ConfigMap("a").ObjectMeta}))
	o.Must(o.Create(context.Background(), testkit.ConfigMap("a")))
	if telemetry.UnattributedWrites.DeleteLabelValues("", ownwrites.Leases.Group, ownwrites.Leases.Resource) {
		t.Error("the Lease counts")
	}
	if !telemetry.UnattributedWrites.DeleteLabelValues("", "", "configmaps") {
		t.Error("the ConfigMap does not count")
	}
}

func TestOnlyAWriteThatChangesSomethingCountsAsChanged(t *testing.T) {
	o := start(t, existing(testkit.ConfigMap("a")))
	review := &authorizationv1.SelfSubjectAccessReview{}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{Verb: "get"}
	o.write(func(ctx context.Context) error {
		return errors.Join(
			patch(`{}`)(ctx, o),
			o.manager.GetClient().Create(ctx, review),
			o.DeleteAllOf(ctx, &corev1.ConfigMap{}, client.HasLabels{"gold"}),
		)
	})
	o.expectMetric(0, "stalewatch_reconciles_total", "changed")
	o.write(func(ctx context.Context) error { return patch(`{"data":{"a":"b"}}`)(ctx, o) })
	o.expectMetric(1, "stalewatch_reconciles_total", "changed")
}

type byName struct{ reconciled chan string }

func (r byName) Reconcile(_ context.Context, name string) (reconcile.Result, error) {
	r.reconciled <- name
	return reconcile.Result{}, nil
}

func TestATypedReconciler(t *testing.T) {
	o := start(t, existing(testkit.ConfigMap("a")))
	reconciler := byName{make(chan string, 1)}
	gate := NewGate(o.name+"-typed", reconciler)
	enqueue := handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, object client.Object) []string { return []string{object.GetName()} })
	o.Must(builder.TypedControllerManagedBy[string](o.manager).Named(o.name+"-typed").Watches(&corev1.ConfigMap{}, enqueue).WithOptions(gate.Options(o.manager)).Complete(gate))
	if name := testkit.Receive(t, reconciler.reconciled); name != "a" {
		t.Fatal("reconciled", name)
	}
}
