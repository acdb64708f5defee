package stalewatch

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestTheControllerNeverSeesASkip(t *testing.T) {
	for _, form := range []form{inQueue, inPriorityQueue, inQueueAndAsSource} {
		o := start(t, setup{form: form})
		o.hold()
		o.failAfterWrite()
		for range 10 {
			o.expectSkip(true)
		}
		if attempts := o.queue.NumRequeues(o.request("owner")); attempts != 1 {
			t.Errorf("%s: one failure counts as %d attempts", form, attempts)
		}
		o.expectMetric(1, "controller_runtime_reconcile_total")
		o.expectMetric(10, "stale_sync_skips_total")
		o.release()
		o.expectWake()
		o.expectNothingKept()
	}
}

func TestAHeldObjectKeepsItsHighestPriority(t *testing.T) {
	for _, priorities := range [][]int{{-100}, {-100, 7, 3}} {
		o := start(t, setup{form: inPriorityQueue})
		o.hold()
		o.write(o.createChild)
		testkit.Receive(t, o.priorities)
		for _, priority := range priorities {
			addWithPriority(o.queue, o.request("owner"), priority)
			if !testkit.Receive(t, o.ended) || testkit.Receive(t, o.priorities) != priority {
				t.Fatal("the object was not skipped with priority", priority)
			}
		}
		o.release()
		o.expectWake()
		if actual := testkit.Receive(t, o.priorities); actual != slices.Max(priorities) {
			t.Errorf("after %v, the priority is %d", priorities, actual)
		}
	}
}

var idleReconciler = reconcile.Func(func(context.Context, reconcile.Request) (reconcile.Result, error) {
	return reconcile.Result{}, nil
})

// The reference is a controller without the gate, so this also holds for the default of a later controller-runtime.
func TestOptionsKeepTheKindOfQueue(t *testing.T) {
	yes := true
	no := false
	for name, each := range map[string]struct{ ofManager, ofController *bool }{
		"default":        {},
		"manager on":     {ofManager: &yes},
		"manager off":    {ofManager: &no},
		"controller on":  {ofManager: &no, ofController: &yes},
		"controller off": {ofManager: &yes, ofController: &no},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, setup{options: func(options *manager.Options) { options.Controller.UsePriorityQueue = each.ofManager }})
			own := controller.Options{Reconciler: idleReconciler}
			if field := reflect.ValueOf(&own).Elem().FieldByName("UsePriorityQueue"); field.IsValid() {
				field.Set(reflect.ValueOf(each.ofController))
			}
			hasPriorities := func(suffix string, options controller.Options) bool {
				created, err := controller.New(o.name+suffix, o.manager, options)
				o.Must(err)
				queue := testkit.Receive(t, queueOf(t, created))
				// controller-runtime gives each other queue the same methods, through a type of its own.
				_, ok := queue.(priorityqueue.PriorityQueue[reconcile.Request])
				return ok && !strings.Contains(reflect.TypeOf(queue).String(), "Wrapper")
			}
			expected := hasPriorities("-plain", own)
			if actual := hasPriorities("-gated", NewGate(o.name+"-gated", idleReconciler).Options(o.manager, own)); actual != expected {
				t.Errorf("priority queue: %v, and without the gate %v", actual, expected)
			}
			if each.ofController == nil && each.ofManager != nil && expected != *each.ofManager {
				t.Error("the test cannot tell the kinds apart")
			}
		})
	}
}

func TestOptionsKeepAllOthers(t *testing.T) {
	o := start(t, setup{})
	own := controller.Options{MaxConcurrentReconciles: 4, CacheSyncTimeout: time.Hour}
	actual := NewGate(o.name+"-other", idleReconciler).Options(o.manager, own)
	actual.NewQueue = nil
	if !reflect.DeepEqual(actual, own) {
		t.Errorf("the options are %+v", actual)
	}
}

func TestAGateBelongsToOneController(t *testing.T) {
	o := start(t, setup{form: inQueueAndAsSource})
	// A worker starts after all Sources.
	o.isSkipped("other")
	if o.gate.Start(context.Background(), o.queue) == nil {
		t.Error("the gate is the Source of two controllers")
	}
	if o.gate.core.WrapQueue(clusterOf(o.manager), o.manager.GetLogger(), o.queue, false) != o.queue {
		t.Error("the gate has two queues")
	}
	o.ExpectLog("already belongs to a controller")
}

func TestAGateThatIsNeverCalledLogsAnError(t *testing.T) {
	o := start(t, setup{})
	o.reconcileEach("a")
	queue := NewGate("bypassed", reconcile.Func(nil)).Options(o.manager).NewQueue("", workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer queue.ShutDown()
	for _, name := range []string{"a", "b"} {
		queue.Add(o.request(name))
		request, _ := queue.Get()
		queue.Done(request)
	}
	o.ExpectLog("bypassed")
	o.LogMu.Lock()
	defer o.LogMu.Unlock()
	if strings.Count(strings.Join(o.Log, "\n"), "The gate was not called") != 1 {
		t.Errorf("the log is %q", o.Log)
	}
}
