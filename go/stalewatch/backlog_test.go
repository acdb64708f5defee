package stalewatch

import (
	"context"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

func TestAStoreBehindItsWatchHasItsOwnReason(t *testing.T) {
	for name, each := range map[string]struct {
		stored, handled, expected string
	}{
		"a store that is behind":          {"11", "", reasonBacklog},
		"a store that has caught up":      {"20", "", ""},
		"a handler with earlier changes":  {"", "11", reasonBacklog},
		"a handler with the last change":  {"", "20", ""},
		"a handler that has nothing left": {"", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			idle := idleInformer()
			idle.isSynced.Store(true)
			now := time.Now()
			idle.progress.noteEvent(watch.Added, "20", now)
			for _, after := range []time.Duration{0, lagBudget, time.Second} {
				expectReason(t, idle, now, "")
				now = now.Add(after)
				if each.handled != "" {
					idle.onAdd(withVersion("b", each.handled), false)
				}
				idle.advance(snapshot{watched: "20", stored: each.stored}, now)
			}
			expectReason(t, idle, now, each.expected)
		})
	}
}

func TestAWatchThatMostlyWaitsForItsInformerShowsABacklog(t *testing.T) {
	for waits, expected := range map[time.Duration]string{950 * time.Millisecond: reasonBacklog, 500 * time.Millisecond: ""} {
		idle := idleInformer()
		idle.isSynced.Store(true)
		now := time.Now()
		for range 35 {
			idle.pressure.beginWait(now.Sub(processStart))
			idle.pressure.endWait(now.Add(waits).Sub(processStart))
			now = now.Add(time.Second)
			idle.advance(snapshot{}, now)
		}
		expectReason(t, idle, now, expected)
		// The last events have left the network, but the store has yet to take them in.
		for range 10 {
			now = now.Add(time.Second)
			idle.advance(snapshot{watched: "20", stored: "11"}, now)
			expectReason(t, idle, now, expected)
		}
		idle.advance(snapshot{watched: "20", stored: "20"}, now)
		expectReason(t, idle, now, "")
	}
}

func TestAWriteIsMissingWhileAStoreWithoutAVersionWorksOffItsQueue(t *testing.T) {
	idle := idleInformer()
	missing := idle.awaitUpdate(withVersion("a", "20", "gold"))[0]
	idle.progress.noteEvent(watch.Added, "20", time.Now())
	for _, handled := range []string{"11", "12", "13", "21"} {
		if missing.state() == writeSeen {
			t.Fatal("the wait has ended before", handled)
		}
		idle.onAdd(withVersion("b", handled), false)
		idle.advance(snapshot{watched: "20"}, time.Now())
		idle.check("a", 0)
	}
	if missing.state() != writeSeen {
		t.Error("the store has passed the write")
	}
}

func TestAListEndsNoWaitUntilTheStoreHasIt(t *testing.T) {
	allowRelists(t, 2)
	for _, before := range []string{"10", "90"} {
		idle := idleInformer()
		missing := idle.awaitUpdate(withVersion("a", "95", "gold"))[0]
		now := time.Now().Add(time.Second)
		idle.progress.claimRelist(evidence{isRewound: true}, 0, now)
		idle.progress.endList("50", now)
		for _, stored := range []string{before, "50"} {
			idle.advance(snapshot{watched: "50", stored: stored}, now)
			idle.check("a", 0)
			if missing.state() == writeSeen != (stored == "50") {
				t.Errorf("with a store at %s, the wait has ended: %v", stored, missing.state() == writeSeen)
			}
		}
	}
}

func TestAStoreBehindItsWatchIsNotRelisted(t *testing.T) {
	allowRelists(t, 2)
	for watched, expected := range map[string]bool{"10": true, "20": false} {
		now := time.Now()
		planned := idleSource(now, nil).planWatch(metav1.ListOptions{}, now)
		planned.out = make(chan watch.Event, 1)
		planned.informer.audit.isRunning.Store(true)
		idle := planned.informer
		idle.isSynced.Store(true)
		idle.awaitUpdate(withVersion("a", "20", "gold"))
		later := time.Now().Add(stalledAfter)
		idle.advance(snapshot{watched: watched, stored: "10"}, now)
		idle.advance(snapshot{watched: watched, stored: "10"}, later)
		if actual := planned.relist(context.Background(), later); actual != expected {
			t.Errorf("with a watch at %s, it has relisted: %v", watched, actual)
		}
	}
}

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
	o.eventually("the store is blocked", func() bool { return followed.storeLock.blockedFor(time.Now()) > readLimit })
	o.expectMetric(1, "stalewatch_own_cache_state")
	if o.isSkipped("another") {
		t.Error("an object without writes has to wait")
	}
	o.write(o.createChild)
	o.expectSkip(true)
	expectReason(t, followed, time.Now().Add(stalledAfter), reasonStopped)
	unblock()
	o.expectWake()
	o.eventually("the store works", func() bool { return followed.storeLock.blockedFor(time.Now()) == 0 })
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

func TestARemovedHandlerIsForgotten(t *testing.T) {
	var timed handlers
	shared := timeHandlers(toolscache.NewSharedIndexInformer(nil, &corev1.ConfigMap{}, 0, nil), &timed)
	registered, err := shared.AddEventHandler(toolscache.ResourceEventHandlerFuncs{})
	if added := len(timed.all); err != nil || shared.RemoveEventHandler(registered) != nil || added != 1 || len(timed.all) != 0 {
		t.Errorf("%d handlers were added, and %d remain: %v", added, len(timed.all), err)
	}
}
