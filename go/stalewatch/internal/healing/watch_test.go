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

func TestAnIdleWatchSleepsOnlyUntilSomethingIsDue(t *testing.T) {
	now := time.Now()
	const soon = 3 * time.Hour
	for name, each := range map[string]struct {
		prepare func(*observedWatch)
		// ticks is the longest allowed sleep, or 0 for a long one.
		ticks time.Duration
	}{
		"nothing":                  {func(*observedWatch) {}, 0},
		"an audit that is off":     {func(w *observedWatch) { w.informer.Audit.dueAt, w.informer.Group.AuditEvery = now, 0 }, 0},
		"a renewal long ago":       {func(w *observedWatch) { w.nextRenewalAt = now.Add(-time.Hour) }, 0},
		"a busy informer":          {func(w *observedWatch) { w.informer.Poller.isIdle.Store(false) }, 1},
		"a running audit":          {func(w *observedWatch) { w.informer.Audit.isRunning.Store(true) }, 1},
		"a new list":               {func(w *observedWatch) { w.informer.Progress.EndList("20", now) }, 1},
		"a rewind":                 {func(w *observedWatch) { w.informer.Progress.isRewound = true }, 1},
		"a lost event":             {func(w *observedWatch) { w.informer.Progress.hasLostEvents = true }, 1},
		"a missing change":         {func(w *observedWatch) { w.informer.Progress.behindSince = now }, 1},
		"the first renewal":        {func(w *observedWatch) { w.movedAt = now.Add(soon - w.quiet) }, 4},
		"another renewal":          {func(w *observedWatch) { w.nextRenewalAt = now.Add(soon) }, 4},
		"the end of its timeout":   {func(w *observedWatch) { w.request.timeout = soon - w.timing.Grace - w.timing.Patience }, 4},
		"an audit":                 {func(w *observedWatch) { w.informer.Audit.dueAt = now.Add(soon) }, 4},
		"the check of a quiet one": {func(w *observedWatch) { w.informer.Progress.movedAt = now.Add(soon - w.quiet) }, 4},
	} {
		// Ticks are aligned to the start of the process, which is a moment ago at this scale.
		planned := idleSource(now, nil).planWatch(metav1.ListOptions{}, now)
		planned.timing.Tick, planned.quiet, planned.request.timeout = time.Hour, 80*time.Hour, 400*time.Hour
		planned.informer.Group.AuditEvery = 600 * time.Hour
		planned.informer.Poller.isIdle.Store(true)
		planned.informer.Audit.plan(time.Hour, now)
		each.prepare(planned)
		if sleep := planned.untilNextTick(now); (each.ticks == 0 && sleep < 20*time.Hour) || (each.ticks > 0 && sleep > each.ticks*time.Hour) {
			t.Errorf("with %s, it sleeps for %v", name, sleep)
		}
	}
}

func TestADoubtedWriteAndAnEndedRenewalWakeTheWatch(t *testing.T) {
	source := idleSource(time.Now(), watch.NewFake())
	woken := make(chan bool, 2)
	wake := func() { woken <- true }
	source.informer.wakeWatch.Store(&wake)
	source.informer.Group.AuditEvery = defaultAuditEvery
	source.informer.Audit.Settles(1, 2)
	testkit.Receive(t, woken)
	source.renew(t.Context(), metav1.ListOptions{}).cancel()
	testkit.Receive(t, woken)
}
