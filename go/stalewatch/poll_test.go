package stalewatch

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func TestAnInformerIsIdleUnlessItAwaitsSomething(t *testing.T) {
	t.Parallel()
	o := start(t, setup{limits: polling})
	followed := o.informer()
	isIdle := pointerAt[atomic.Bool](&followed.poller, "isIdle")
	o.eventually("it's idle", isIdle.Load)
	o.hold()
	o.write(o.createChild)
	if isIdle.Load() {
		t.Error("it's idle although a write is missing")
	}
	o.release()
	o.eventually("it's idle again", isIdle.Load)
}

func TestNoPollOrGaugeOutlivesAManager(t *testing.T) {
	for _, each := range []form{inQueue, asSource, withoutQueue} {
		o := start(t, setup{limits: polling, form: each, existing: []client.Object{configMap("owner")}})
		followed := o.informer()
		o.write(o.createChild)
		remaining := func() (count int) {
			all := []bool{slices.Contains(allInformers.list(), followed)}
			for _, name := range []string{"stalewatch_sync_period_seconds", objectsMetric, "stalewatch_longest_stale_sync_wait_seconds"} {
				all = append(all, o.metric(name) >= 0)
			}
			return len(slices.DeleteFunc(all, func(isKept bool) bool { return !isKept }))
		}
		if count := remaining(); count != 4 {
			t.Fatalf("a running manager has %d of 4", count)
		}
		o.stop()
		o.eventually("nothing remains", func() bool { return remaining() == 0 })
	}
}

func TestAnInformerThatNeverRunsEndsWithItsManager(t *testing.T) {
	o := &operator{tester: &tester{T: t}, name: "never-runs"}
	var err error
	o.manager, err = NewManager(o.name, serverConfig, manager.Options{Metrics: server.Options{BindAddress: "0"}})
	o.must(err)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_, err = o.manager.GetCache().GetInformer(ctx, &corev1.ConfigMap{})
	o.must(err)
	followed := o.informer()
	if !fieldAt(&followed.poller, "timer").IsNil() {
		t.Error("it's polled before it runs")
	}
	cancel()
	_ = o.manager.Start(ctx)
	o.eventually("it's forgotten", func() bool { return !slices.Contains(allInformers.list(), followed) })
}
