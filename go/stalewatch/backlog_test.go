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
)

// blocker returns a function that blocks until the second result is called.
func blocker(o *operator) (block, unblock func()) {
	blocked := make(chan struct{})
	o.release = sync.OnceFunc(func() { close(blocked) })
	return func() { <-blocked }, o.release
}

func TestABlockedIndexBlocksNeitherScrapesNorWritesNorReconciles(t *testing.T) {
	t.Parallel()
	o := start(t, setup{limits: polling, existing: []client.Object{configMap("owner")}})
	o.expectSkip(false)
	block, unblock := blocker(o)
	o.must(o.manager.GetFieldIndexer().IndexField(context.Background(), &corev1.ConfigMap{}, "a", func(object client.Object) []string {
		if object.GetName() == "poison" {
			block()
		}
		return nil
	}))
	o.must(o.direct().Create(context.Background(), configMap("poison")))
	followed := o.informer()
	o.eventually("the store is blocked", func() bool { return pointerAt[foreignLock](followed, "storeLock").blockedFor(time.Now()) > readLimit })
	o.expectMetric(1, "stalewatch_own_cache_state")
	if o.isSkipped("another") {
		t.Error("an object without writes has to wait")
	}
	o.write(o.createChild)
	o.expectSkip(true)
	expectReason(t, followed, time.Now().Add(stalledAfter), reasonStopped)
	unblock()
	o.expectWake()
	o.eventually("the store works", func() bool { return pointerAt[foreignLock](followed, "storeLock").blockedFor(time.Now()) == 0 })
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
	o.must(kind.Start(ctx, o.queue))
	o.must(kind.WaitForSync(ctx))
	followed := o.informer()
	reasonAfter := func(waited time.Duration) string {
		now := time.Now()
		followed.handlers.poll(now)
		followed.handlers.poll(now.Add(waited))
		_, reason := followed.evidence(now).decide()
		return reason
	}
	idle := reasonAfter(time.Hour)
	o.must(o.direct().Create(ctx, configMap("a")))
	receive(t, called)
	if early, late := reasonAfter(time.Second), reasonAfter(time.Hour); idle+early != "" || late != reasonBlockedHandler || remedyOf(late) == "" {
		t.Errorf("the reasons are %q, %q and %q", idle, early, late)
	}
	unblock()
	o.eventually("the cache is ok", func() bool { return reasonAfter(time.Hour) == "" })
}
