// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const changesMetric = "stalewatch_change_reconciles_total"

func TestOnlyWritesThatGetNowhereAreALoop(t *testing.T) {
	const steps = 30
	for name, isLoop := range map[string]bool{"timestamp": true, "steps": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := start(t, setup{existing: []client.Object{secret("a")}})
			var calls atomic.Int64
			gate := NewGate(o.name, reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
				object := &corev1.Secret{}
				if err := o.manager.GetClient().Get(ctx, req.NamespacedName, object); err != nil {
					return reconcile.Result{}, err
				}
				object.Annotations = map[string]string{"checked": time.Now().Format(time.RFC3339Nano)}
				if step := calls.Add(1); step > steps {
					<-ctx.Done()
				} else if !isLoop {
					object.Annotations["step"] = strconv.FormatInt(step, 10)
				}
				return reconcile.Result{}, o.manager.GetClient().Update(ctx, object)
			}))
			o.must(builder.ControllerManagedBy(o.manager).Named(o.name + "-real").For(&corev1.Secret{}).
				WithOptions(gate.Options(o.manager)).Complete(gate))
			o.eventually("all steps", func() bool { return calls.Load() > steps })
			if own := o.metric(changesMetric, originOwnWrite, "secrets"); own < steps-3 {
				t.Errorf("%v reconciles count as own writes", own)
			}
			hasLoop := o.metric("stalewatch_write_loop_objects") == 1
			if isLogged := o.hasLogged("Object is in a write loop"); hasLoop != isLoop || isLogged != isLoop {
				t.Errorf("counted: %v, logged: %v", hasLoop, isLogged)
			}
		})
	}
}

func TestACounterIsALoopAfterMinutesOfFastStepsOrAnHourOfSlowOnes(t *testing.T) {
	for gap, expected := range map[time.Duration]int{100 * time.Millisecond: 0, time.Second: 1, 5 * time.Second: 0, 10 * time.Second: 1} {
		loops := &NewGate("counter", idleReconciler).causes.loops
		logged := 0
		for step := range 400 {
			loops.enqueued(ownerRequest, configMap(strconv.Itoa(step)))
			if _, isNew := loops.step(ownerRequest, time.Duration(step)*gap); isNew {
				logged++
			}
		}
		if logged != expected {
			t.Errorf("a step every %v is logged %d times", gap, logged)
		}
		loops.end(ownerRequest)
		if looping := sumOf(t, "stalewatch_write_loop_objects", "counter"); looping != 0 {
			t.Errorf("%v objects still count", looping)
		}
	}
}

func TestOnlyTheCurrentTimeIsIgnored(t *testing.T) {
	now := time.Now()
	for name, each := range map[string]struct {
		valueAt func(step int) string
		isLoop  bool
	}{
		"time":         {func(step int) string { return now.Add(time.Duration(step)).Format(time.RFC3339Nano) }, true},
		"milliseconds": {func(step int) string { return strconv.FormatInt(now.UnixMilli()+int64(step), 10) }, true},
		"bytes":        {func(step int) string { return strconv.FormatInt(int64(step+1)<<30, 10) }, false},
		"cursor":       {func(step int) string { return now.AddDate(-1, 0, step).Format(time.RFC3339) }, false},
	} {
		loops := &NewGate("values", idleReconciler).causes.loops
		isLoop := false
		for step := range 20 {
			object := configMap("same")
			object.ResourceVersion = strconv.Itoa(step)
			object.Data = map[string]string{"value": each.valueAt(step)}
			loops.enqueued(ownerRequest, object)
			_, isNew := loops.step(ownerRequest, time.Duration(step)*time.Second)
			isLoop = isLoop || isNew
		}
		if isLoop != each.isLoop {
			t.Errorf("%s: is a loop: %v", name, isLoop)
		}
	}
}

func TestAnInterruptedStreakRemembersFewStates(t *testing.T) {
	loops := &NewGate("endless", idleReconciler).causes.loops
	for step := range 1000 {
		loops.interrupt(ownerRequest)
		loops.enqueued(ownerRequest, configMap(strconv.Itoa(step)))
		loops.step(ownerRequest, time.Duration(step)*time.Second)
	}
	if states := len(loops.streaks[ownerRequest].states); states > maxSteps {
		t.Errorf("it remembers %d states", states)
	}
}

func TestShortStreaksDoNotAddUpToALoop(t *testing.T) {
	loops := &NewGate("short", idleReconciler).causes.loops
	for step := range 300 {
		if step%3 == 0 {
			loops.interrupt(ownerRequest)
		}
		loops.enqueued(ownerRequest, configMap("same"))
		if _, isNew := loops.step(ownerRequest, time.Duration(step)*time.Minute); isNew {
			t.Fatalf("step %d is a loop", step)
		}
	}
}

func TestAMappedEventCountsUnderItsType(t *testing.T) {
	t.Parallel()
	o := start(t, setup{existing: []client.Object{secret("a")}})
	gate := NewGate(o.name, idleReconciler)
	toA := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
		return []reconcile.Request{o.request("a")}
	})
	o.must(builder.ControllerManagedBy(o.manager).Named(o.name+"-real").For(&corev1.Secret{}).
		Watches(&corev1.ConfigMap{}, toA).WithOptions(gate.Options(o.manager)).Complete(gate))
	o.eventually("first list", func() bool { return o.metric("stalewatch_work_reconciles_total", "first_list") > 0 })
	created := 0
	o.eventually("event", func() bool {
		created++
		o.must(o.direct().Create(context.Background(), configMap("noise-"+strconv.Itoa(created))))
		return o.metric(changesMetric, originEvent, "configmaps") > 0
	})
	o.must(o.direct().Create(context.Background(), secret("b")))
	o.eventually("spec", func() bool { return o.metric(changesMetric, originSpec, "secrets") > 0 })
	if o.metric(changesMetric, originOwnWrite) > 0 {
		t.Error("a change by another client counts as an own write")
	}
}

func TestOnlyAStuckReconcileIsLogged(t *testing.T) {
	t.Parallel()
	o := start(t, setup{})
	running := runningReconciles{limit: 50 * time.Millisecond}
	begin := func(name string) *run {
		started := &run{Context: log.IntoContext(context.Background(), o.logger().WithValues("name", name))}
		running.add(started, currentMoment())
		return started
	}
	running.remove(begin("quick-object"))
	begin("stuck-object")
	o.eventually("log", func() bool { return o.hasLogged("stuck-object") })
	if o.hasLogged("quick-object") || len(running.takeStuck(currentMoment()+time.Hour)) > 0 {
		t.Error("a reconcile that has ended is logged, or the stuck one is logged again")
	}
}
