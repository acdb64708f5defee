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

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAnInformerIsIdleUnlessItAwaitsSomething(t *testing.T) {
	t.Parallel()
	o := start(t, setup{limits: polling})
	followed := o.informer()
	isIdle := testkit.PointerAt[atomic.Bool](&followed.Poller, "isIdle")
	o.Eventually("it's idle", isIdle.Load)
	o.hold()
	o.write(o.createChild)
	if isIdle.Load() {
		t.Error("it's idle although a write is missing")
	}
	o.release()
	o.Eventually("it's idle again", isIdle.Load)
}

func TestNoPollOrGaugeOutlivesAManager(t *testing.T) {
	for _, each := range []form{inQueue, asSource, withoutQueue} {
		o := start(t, setup{limits: polling, form: each, existing: []client.Object{testkit.ConfigMap("owner")}})
		followed := o.informer()
		o.write(o.createChild)
		remaining := func() (count int) {
			all := append(make([]bool, 0, 4), slices.Contains(healing.AllInformers.List(), followed))
			for _, name := range []string{"stalewatch_sync_period_seconds", objectsMetric, "stalewatch_longest_stale_sync_wait_seconds"} {
				all = append(all, o.metric(name) >= 0)
			}
			return len(slices.DeleteFunc(all, func(isKept bool) bool { return !isKept }))
		}
		if count := remaining(); count != 4 {
			t.Fatalf("a running manager has %d of 4", count)
		}
		o.stop()
		o.Eventually("nothing remains", func() bool { return remaining() == 0 })
	}
}

func TestAnInformerThatNeverRunsEndsWithItsManager(t *testing.T) {
	o := &operator{Tester: &testkit.Tester{T: t}, name: "never-runs"}
	var err error
	o.manager, err = NewManager(o.name, serverConfig, manager.Options{Metrics: server.Options{BindAddress: "0"}})
	o.Must(err)
	ctx, cancel := context.WithTimeout(context.Background(), testkit.Patience)
	defer cancel()
	_, err = o.manager.GetCache().GetInformer(ctx, &corev1.ConfigMap{})
	o.Must(err)
	followed := o.informer()
	if !testkit.FieldAt(&followed.Poller, "timer").IsNil() {
		t.Error("it's polled before it runs")
	}
	cancel()
	_ = o.manager.Start(ctx)
	o.Eventually("it's forgotten", func() bool { return !slices.Contains(healing.AllInformers.List(), followed) })
}
