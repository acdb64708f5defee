package healing

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestWhenAWatchIsRenewedOrEnded(t *testing.T) {
	now := time.Now()
	nothing := func(*observedWatch) {}
	expire := func(w *observedWatch) { w.expiredVersion = "10" }
	for name, each := range map[string]struct {
		prepare      func(*observedWatch)
		after        time.Duration
		renews, ends bool
	}{
		"too soon":            {nothing, 69 * time.Second, false, false},
		"quiet":               {nothing, 90 * time.Second, true, false},
		"turned off":          {func(w *observedWatch) { w.informer.Group.renews = false }, time.Hour, false, false},
		"without a version":   {func(w *observedWatch) { w.version = "" }, 90 * time.Second, false, false},
		"expired":             {expire, 324 * time.Second, false, false},
		"expired and overdue": {expire, 325 * time.Second, false, true},
		"expired despite bookmarks": {func(w *observedWatch) {
			expire(w)
			w.NoteEvent(watch.Event{Type: watch.Bookmark, Object: testkit.WithVersion("", "10")}, now)
		}, 90 * time.Second, false, true},
		"perhaps only late": {nothing, 469 * time.Second, true, false},
		"overdue":           {nothing, 470 * time.Second, true, true},
	} {
		seconds := int64(300)
		planned := idleSource(now, watch.NewFake()).planWatch(metav1.ListOptions{ResourceVersion: "10", TimeoutSeconds: &seconds}, now)
		each.prepare(planned)
		if ends := planned.tick(context.Background(), now.Add(each.after)); ends != each.ends || (planned.renewal != nil) != each.renews {
			t.Errorf("%s: it ends: %v, and has the renewal %v", name, ends, planned.renewal)
		}
		planned.cancelRenewal()
	}
}

func TestWhatEndsAndProlongsAFailure(t *testing.T) {
	now := time.Now()
	add := func(w *observedWatch) {
		w.NoteEvent(watch.Event{Type: watch.Added, Object: testkit.WithVersion("a", "11")}, now)
	}
	reject := func(w *observedWatch) { w.noteError(testkit.StatusError(422, "")) }
	for name, each := range map[string]struct {
		isListing bool
		then      func(*observedWatch)
		expected  string
	}{
		"an event":            {false, add, ""},
		"an initial event":    {true, add, cachestate.ReasonUndecodable},
		"a refused watch":     {false, reject, cachestate.ReasonServerError},
		"a refused WatchList": {true, reject, cachestate.ReasonUndecodable},
		"an empty watch":      {false, func(w *observedWatch) { w.noteEnd(now) }, cachestate.ReasonUndecodable},
		"a young watch":       {false, func(w *observedWatch) { w.tick(context.Background(), now) }, cachestate.ReasonUndecodable},
		"a settled watch":     {false, func(w *observedWatch) { w.tick(context.Background(), now.Add(w.timing.Settle)) }, ""},
	} {
		source := idleSource(now, nil)
		source.informer.Health.fail(cachestate.Failure{Reason: cachestate.ReasonUndecodable}, now)
		planned := source.planWatch(metav1.ListOptions{SendInitialEvents: &each.isListing}, now)
		planned.events = make(chan watch.Event)
		each.then(planned)
		if actual := source.informer.Health.lastReason(); actual != each.expected {
			t.Errorf("after %s: %q", name, actual)
		}
	}
}

func TestAnInformerThatTakesNoEventsHasStopped(t *testing.T) {
	o := &testkit.Tester{T: t}
	events := watch.NewFake()
	source := idleSource(time.Now(), events)
	opened, err := source.WatchWithContext(context.Background(), metav1.ListOptions{})
	o.Must(err)
	later := time.Now().Add(time.Hour)
	events.Add(testkit.WithVersion("a", "11"))
	o.Eventually("it has stopped", func() bool { return source.informer.Evidence(later).Failure == cachestate.ReasonStopped })
	testkit.Receive(t, opened.ResultChan())
	o.Eventually("it runs", func() bool { return source.informer.Evidence(later).Failure == "" })
	opened.Stop()
	requireReason(t, source.informer, time.Now().Add(time.Minute), "")
	requireReason(t, source.informer, later, cachestate.ReasonStopped)
	o.Eventually("the request has ended", events.IsStopped)
}
