package stalewatch

import (
	"context"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/locks"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// blocker returns a function that blocks until the second result is called.
func blocker(o *operator) (block, unblock func()) {
	blocked := make(chan struct{})
	o.release = sync.OnceFunc(func() { close(blocked) })
	return func() { <-blocked }, o.release
}

func TestABlockedIndexBlocksNeitherScrapesNorWritesNorReconciles(t *testing.T) {
	t.Parallel()
	o := start(t, setup{limits: polling, existing: []client.Object{testkit.ConfigMap("owner")}})
	o.expectSkip(false)
	block, unblock := blocker(o)
	o.Must(o.manager.GetFieldIndexer().IndexField(context.Background(), &corev1.ConfigMap{}, "a", func(object client.Object) []string {
		if object.GetName() == "poison" {
			block()
		}
		return nil
	}))
	o.Must(o.direct().Create(context.Background(), testkit.ConfigMap("poison")))
	followed := o.informer()
	o.Eventually("the store is blocked", func() bool {
		return testkit.PointerAt[locks.Foreign](followed, "storeLock").BlockedFor(time.Now()) > locks.ReadLimit
	})
	o.expectMetric(1, "stalewatch_own_cache_state")
	if o.isSkipped("another") {
		t.Error("an object without writes has to wait")
	}
	o.write(o.createChild)
	o.expectSkip(true)
	expectReason(t, followed, time.Now().Add(cachestate.StalledAfter), cachestate.ReasonStopped)
	unblock()
	o.expectWake()
	o.Eventually("the store works", func() bool {
		return testkit.PointerAt[locks.Foreign](followed, "storeLock").BlockedFor(time.Now()) == 0
	})
}

func TestABlockedHandlerHasItsOwnReason(t *testing.T) {
	t.Parallel()
	o := start(t, setup{})
	block, unblock := blocker(o)
	called := make(chan bool, 1)
	mapper := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
		called <- true
		block()
		return nil
	})
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	// Each version of controller-runtime adds its handler in its own way.
	kind := source.Kind[client.Object](o.manager.GetCache(), &corev1.ConfigMap{}, mapper)
	o.Must(kind.Start(ctx, o.queue))
	o.Must(kind.WaitForSync(ctx))
	followed := o.informer()
	reasonAfter := func(waited time.Duration) string {
		now := time.Now()
		followed.Handlers.Poll(now)
		followed.Handlers.Poll(now.Add(waited))
		_, reason := followed.Evidence(now).Decide()
		return reason
	}
	idle := reasonAfter(time.Hour)
	o.Must(o.direct().Create(ctx, testkit.ConfigMap("a")))
	testkit.Receive(t, called)
	if early, late := reasonAfter(time.Second), reasonAfter(time.Hour); idle+early != "" || late != cachestate.ReasonBlockedHandler || cachestate.RemedyOf(late) == "" {
		t.Errorf("the reasons are %q, %q and %q", idle, early, late)
	}
	unblock()
	o.Eventually("the cache is ok", func() bool { return reasonAfter(time.Hour) == "" })
}
