package healing

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAStoreBehindItsWatchHasItsOwnReason(t *testing.T) {
	for name, each := range map[string]struct {
		stored, handled, expected string
	}{
		"a store that is behind":          {"11", "", cachestate.ReasonBacklog},
		"a store that has caught up":      {"20", "", ""},
		"a handler with earlier changes":  {"", "11", cachestate.ReasonBacklog},
		"a handler with the last change":  {"", "20", ""},
		"a handler that has nothing left": {"", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			idle := idleInformer()
			idle.isSynced.Store(true)
			now := time.Now()
			idle.Progress.NoteEvent(watch.Added, "20", now)
			for _, after := range []time.Duration{0, cachestate.LagBudget, time.Second} {
				requireReason(t, idle, now, "")
				now = now.Add(after)
				if each.handled != "" {
					idle.onAdd(testkit.WithVersion("b", each.handled), false)
				}
				idle.advance(snapshot{watched: "20", stored: each.stored}, now)
			}
			requireReason(t, idle, now, each.expected)
		})
	}
}

func TestAWatchThatMostlyWaitsForItsInformerShowsABacklog(t *testing.T) {
	for waits, expected := range map[time.Duration]string{950 * time.Millisecond: cachestate.ReasonBacklog, 500 * time.Millisecond: ""} {
		idle := idleInformer()
		idle.isSynced.Store(true)
		now := time.Now()
		for range 35 {
			idle.pressure.beginWait(clock.Of(now))
			idle.pressure.endWait(clock.Of(now.Add(waits)))
			now = now.Add(time.Second)
			idle.advance(snapshot{}, now)
		}
		requireReason(t, idle, now, expected)
		// The last events have left the network, but the store has yet to take them in.
		for range 10 {
			now = now.Add(time.Second)
			idle.advance(snapshot{watched: "20", stored: "11"}, now)
			requireReason(t, idle, now, expected)
		}
		idle.advance(snapshot{watched: "20", stored: "20"}, now)
		requireReason(t, idle, now, "")
	}
}

func TestAStoreBehindItsWatchIsNotRelisted(t *testing.T) {
	allowRelists(t, 2)
	for watched, expected := range map[string]bool{"10": true, "20": false} {
		now := time.Now()
		planned := idleSource(now, nil).planWatch(metav1.ListOptions{}, now)
		planned.out = make(chan watch.Event, 1)
		planned.informer.Audit.isRunning.Store(true)
		idle := planned.informer
		idle.isSynced.Store(true)
		idle.Writes.(*fakeWrites).missingSince = time.Now()
		later := time.Now().Add(cachestate.StalledAfter)
		idle.advance(snapshot{watched: watched, stored: "10"}, now)
		idle.advance(snapshot{watched: watched, stored: "10"}, later)
		if actual := planned.relist(context.Background(), later); actual != expected {
			t.Errorf("with a watch at %s, it has relisted: %v", watched, actual)
		}
	}
}

func TestARemovedHandlerIsForgotten(t *testing.T) {
	var timed handlers
	shared := timeHandlers(toolscache.NewSharedIndexInformer(nil, &corev1.ConfigMap{}, 0, nil), &timed)
	registered, err := shared.AddEventHandler(toolscache.ResourceEventHandlerFuncs{})
	if added := len(timed.all); err != nil || shared.RemoveEventHandler(registered) != nil || added != 1 || len(timed.all) != 0 {
		t.Errorf("%d handlers were added, and %d remain: %v", added, len(timed.all), err)
	}
}

func TestRemovalsAreForgottenOnceTheVersionCoversThem(t *testing.T) {
	idle := idleInformer()
	idle.onRemoval(testkit.WithVersion("a", "11", "gold"))
	idle.advance(snapshot{watched: "11"}, time.Now())
	idle.advance(snapshot{watched: "11"}, time.Now())
	if view := idle.View("a", 0); view.Removed.Version != 0 || view.Reached != 11 {
		t.Errorf("the view is %+v", view)
	}
}

func TestAStoreWithoutAVersionHasNotReachedItsWatchWhileItWorksOffItsQueue(t *testing.T) {
	idle := idleInformer()
	idle.Progress.NoteEvent(watch.Added, "20", time.Now())
	for _, handled := range []string{"11", "12", "13", "21"} {
		if idle.View("a", 0).Reached >= 20 {
			t.Fatal("it has reached the watch before", handled)
		}
		idle.onAdd(testkit.WithVersion("b", handled), false)
		idle.advance(snapshot{watched: "20"}, time.Now())
	}
	if idle.View("a", 0).Reached != 20 {
		t.Error("the store has passed that version")
	}
}
