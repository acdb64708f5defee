package stalewatch

import (
	"context"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func TestAnInformerIsIdleUnlessItAwaitsSomething(t *testing.T) {
	t.Parallel()
	o := start(t, setup{limits: polling})
	followed := o.informer()
	o.eventually("it's idle", followed.poller.isIdle.Load)
	o.hold()
	o.write(o.createChild)
	if followed.poller.isIdle.Load() {
		t.Error("it's idle although a write is missing")
	}
	o.release()
	o.eventually("it's idle again", followed.poller.isIdle.Load)
}

func TestNoTimerOrGaugeOutlivesAManager(t *testing.T) {
	for _, each := range []form{inQueue, asSource, withoutQueue} {
		o := start(t, setup{limits: polling, form: each})
		followed := o.informer()
		o.write(o.createChild)
		loops := &o.gate.causes.loops
		loops.step(o.request("looping"), currentMoment())
		remaining := func() (count int) {
			o.gate.running.mu.Lock()
			defer o.gate.running.mu.Unlock()
			_, hasPeriod := syncPeriods.Load(o.name)
			_, hasEstimate := resyncEstimates.Load(o.name)
			_, hasWait := longestWaits.Load(waitKey{o.name, followed.scope.Load().GroupResource()})
			isPolled := slices.Contains(allInformers.list(), followed)
			all := []bool{hasPeriod, hasEstimate, hasWait, isPolled, o.gate.running.timer != nil, loops.isActive.Load()}
			return len(slices.DeleteFunc(all, func(isKept bool) bool { return !isKept }))
		}
		if count := remaining(); count != 6 {
			t.Fatalf("a running manager has %d of 6", count)
		}
		o.stop()
		o.eventually("nothing remains", func() bool { return remaining() == 0 })
	}
}

func TestAnInformerThatNeverRunsEndsWithItsManager(t *testing.T) {
	o := &operator{T: t, name: "never-runs"}
	var err error
	o.manager, err = Settings{}.newManager(o.name, serverConfig, manager.Options{Metrics: server.Options{BindAddress: "0"}}, polling)
	o.must(err)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_, err = o.manager.GetCache().GetInformer(ctx, &corev1.ConfigMap{})
	o.must(err)
	followed := o.informer()
	if followed.poller.timer != nil {
		t.Error("it's polled before it runs")
	}
	cancel()
	_ = o.manager.Start(ctx)
	o.eventually("it's forgotten", func() bool { return !slices.Contains(allInformers.list(), followed) })
}
