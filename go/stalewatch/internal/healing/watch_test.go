package stalewatch

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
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
		"turned off":          {func(w *observedWatch) { w.informer.group.renews = false }, time.Hour, false, false},
		"without a version":   {func(w *observedWatch) { w.version = "" }, 90 * time.Second, false, false},
		"expired":             {expire, 324 * time.Second, false, false},
		"expired and overdue": {expire, 325 * time.Second, false, true},
		"expired despite bookmarks": {func(w *observedWatch) {
			expire(w)
			w.noteEvent(watch.Event{Type: watch.Bookmark, Object: withVersion("", "10")}, now)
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
		w.noteEvent(watch.Event{Type: watch.Added, Object: withVersion("a", "11")}, now)
	}
	reject := func(w *observedWatch) { w.noteError(statusError(422, "")) }
	for name, each := range map[string]struct {
		isListing bool
		then      func(*observedWatch)
		expected  string
	}{
		"an event":            {false, add, ""},
		"an initial event":    {true, add, reasonUndecodable},
		"a refused watch":     {false, reject, reasonServerError},
		"a refused WatchList": {true, reject, reasonUndecodable},
		"an empty watch":      {false, func(w *observedWatch) { w.noteEnd(now) }, reasonUndecodable},
		"a young watch":       {false, func(w *observedWatch) { w.tick(context.Background(), now) }, reasonUndecodable},
		"a settled watch":     {false, func(w *observedWatch) { w.tick(context.Background(), now.Add(w.timing.settle)) }, ""},
	} {
		source := idleSource(now, nil)
		source.informer.health.fail(failure{reason: reasonUndecodable}, now)
		planned := source.planWatch(metav1.ListOptions{SendInitialEvents: &each.isListing}, now)
		planned.events = make(chan watch.Event)
		each.then(planned)
		if actual := source.informer.health.lastReason(); actual != each.expected {
			t.Errorf("after %s: %q", name, actual)
		}
	}
}

func TestAnInformerThatTakesNoEventsHasStopped(t *testing.T) {
	o := &tester{T: t}
	events := watch.NewFake()
	source := idleSource(time.Now(), events)
	opened, err := source.WatchWithContext(context.Background(), metav1.ListOptions{})
	o.must(err)
	later := time.Now().Add(time.Hour)
	events.Add(withVersion("a", "11"))
	o.eventually("it has stopped", func() bool { return source.informer.evidence(later).failure == reasonStopped })
	receive(t, opened.ResultChan())
	o.eventually("it runs", func() bool { return source.informer.evidence(later).failure == "" })
	opened.Stop()
	requireReason(t, source.informer, time.Now().Add(time.Minute), "")
	requireReason(t, source.informer, later, reasonStopped)
	o.eventually("the request has ended", events.IsStopped)
}
