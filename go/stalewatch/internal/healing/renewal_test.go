package healing

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// eager renews at once, and never gives up on a watch.
var eager = WatchTiming{
	Tick: time.Millisecond, Settle: time.Millisecond, Quiet: time.Millisecond,
	Trial: time.Second, Grace: time.Hour, ListIdle: time.Hour,
}

// scriptedWatch is a request that has no headers until the test answers it.
type scriptedWatch struct {
	*watch.RaceFreeFakeWatcher
	options metav1.ListOptions
	answer  chan error
}

func (s *scriptedWatch) accept() *scriptedWatch {
	s.answer <- nil
	return s
}

// script plays the API server for one watch of client-go.
type script struct {
	*testkit.Tester
	informer *Informer
	requests chan *scriptedWatch
	opened   chan watch.Interface
}

func startScript(t *testing.T, timing WatchTiming, options metav1.ListOptions, prepare func(*Informer)) *script {
	s := &script{Tester: &testkit.Tester{T: t}, informer: idleInformer()}
	s.requests = make(chan *scriptedWatch, 1000)
	s.opened = make(chan watch.Interface, 1)
	s.informer.Group.Timing = timing
	s.informer.Group.renews = true
	s.informer.Group.Logger = s.Logger()
	s.informer.isFollowed.Store(true)
	s.informer.Progress.EndList("10", time.Now())
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	observeSource(s.informer, &toolscache.ListWatch{WatchFunc: func(options metav1.ListOptions) (watch.Interface, error) {
		request := &scriptedWatch{watch.NewRaceFreeFake(), options, make(chan error, 1)}
		s.requests <- request
		select {
		case err := <-request.answer:
			return request, err
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}})
	if prepare != nil {
		prepare(s.informer)
	}
	go func() {
		opened, _ := s.informer.Source.WatchWithContext(ctx, options)
		s.opened <- opened
	}()
	return s
}

// startQuiet returns the first watch, its trial, and what client-go receives.
func startQuiet(t *testing.T, timing WatchTiming) (s *script, old, trial *scriptedWatch, out <-chan watch.Event) {
	seconds := int64(36000)
	s = startScript(t, timing, metav1.ListOptions{ResourceVersion: "10", TimeoutSeconds: &seconds}, nil)
	// A watch is quiet after a millisecond, so a trial can overtake its request.
	for old == nil || trial == nil {
		if request := testkit.Receive(t, s.requests); *request.options.TimeoutSeconds == seconds {
			old = request.accept()
		} else {
			trial = request
		}
	}
	return s, old, trial, testkit.Receive(t, s.opened).ResultChan()
}

func (s *script) expectDelivery(from *scriptedWatch, version string, out <-chan watch.Event) {
	s.Helper()
	from.Add(testkit.WithVersion("a", version))
	if event := testkit.Receive(s.T, out); event.Type != watch.Added || event.Object.(metav1.Object).GetResourceVersion() != version {
		s.Fatalf("got %+v, expected version %s", event, version)
	}
}

// end lets the watch reach the age at which its end counts.
func (s *scriptedWatch) end() {
	time.Sleep(2 * eager.Settle)
	s.Stop()
}

func TestATrialTakesOverIfTheOldWatchHasMissedAChange(t *testing.T) {
	s, old, trial, out := startQuiet(t, eager)
	if trial.options.ResourceVersion != "10" || *trial.options.TimeoutSeconds != 1 {
		t.Errorf("the trial has %+v", trial.options)
	}
	s.expectDelivery(trial.accept(), "11", out)
	s.Eventually("the old watch has ended", old.IsStopped)
	s.ExpectLog("missed changes")
	s.expectDelivery(trial, "12", out)
}

func TestAQuietWatchStaysUntilItsSuccessorIsOpen(t *testing.T) {
	s, old, trial, out := startQuiet(t, eager)
	trial.accept().end()
	successor := testkit.Receive(t, s.requests)
	if old.IsStopped() || *successor.options.TimeoutSeconds != 36000 {
		t.Fatalf("the old watch has ended, or its successor has %+v", successor.options)
	}
	successor.accept()
	s.Eventually("the old watch has ended", old.IsStopped)
	s.expectDelivery(successor, "11", out)
}

func TestAQuietWatchOutlastsARenewalThatFailsOrIsLate(t *testing.T) {
	impatient := eager
	impatient.Trial, impatient.Grace = time.Millisecond, time.Millisecond
	for name, each := range map[string]struct {
		timing WatchTiming
		then   func(*script, *scriptedWatch)
	}{
		"a refused trial": {eager, func(_ *script, trial *scriptedWatch) { trial.answer <- testkit.StatusError(500, "") }},
		"an error event":  {eager, func(_ *script, trial *scriptedWatch) { trial.accept().Error(&metav1.Status{Code: 403}) }},
		"a late trial":    {impatient, func(_ *script, trial *scriptedWatch) { trial.accept() }},
		"no headers":      {impatient, func(*script, *scriptedWatch) {}},
		"a refused successor": {eager, func(s *script, trial *scriptedWatch) {
			trial.accept().end()
			testkit.Receive(t, s.requests).answer <- testkit.StatusError(500, "")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s, old, trial, out := startQuiet(t, each.timing)
			each.then(s, trial)
			testkit.Receive(t, s.requests)
			s.expectDelivery(old, "11", out)
			requireReason(t, s.informer, time.Now(), "")
		})
	}
}

func TestAFailedRenewalIsRepeatedSooner(t *testing.T) {
	now := time.Now()
	for found, isSooner := range map[replacement]bool{{}: true, {isSilent: true}: false} {
		source := idleSource(now, watch.NewFake())
		planned := source.planWatch(metav1.ListOptions{ResourceVersion: "10"}, now.Add(-time.Hour))
		planned.endRenewal(context.Background(), found, now)
		planned.renew(context.Background(), now.Add(25*time.Second))
		if (planned.renewal != nil) != isSooner {
			t.Errorf("after %+v, the next renewal has started: %v", found, !isSooner)
		}
		planned.cancelRenewal()
	}
}

func TestAQuietWatchIsStalledWhileRenewalsCannotReachTheServer(t *testing.T) {
	for failed, wanted := range map[string]string{cachestate.ReasonUnreachable: cachestate.ReasonUnreachable, cachestate.ReasonForbidden: ""} {
		now := time.Now()
		source := idleSource(now, watch.NewFake())
		source.informer.Group.renews = false
		planned := source.planWatch(metav1.ListOptions{ResourceVersion: "10"}, now.Add(-time.Hour))
		planned.events = make(chan watch.Event)
		for _, at := range []time.Time{now.Add(-2 * time.Minute), now} {
			planned.endRenewal(context.Background(), replacement{failed: cachestate.Failure{Reason: failed}}, at)
			planned.tick(context.Background(), at)
		}
		requireReason(t, source.informer, now, wanted)
		planned.endRenewal(context.Background(), replacement{failed: cachestate.Failure{Label: cachestate.LabelExpired}}, now)
		planned.tick(context.Background(), now)
		requireReason(t, source.informer, now, "")
	}
}

func TestAChangeOnTheOldWatchCancelsItsTrial(t *testing.T) {
	s, old, trial, out := startQuiet(t, eager)
	trial.accept()
	s.expectDelivery(old, "11", out)
	s.Eventually("the trial has ended", trial.IsStopped)
	if next := testkit.Receive(t, s.requests); next.options.ResourceVersion != "11" {
		t.Errorf("the next trial starts at %s", next.options.ResourceVersion)
	}
}

func TestAnExpiredVersionCostsNoList(t *testing.T) {
	s, old, trial, out := startQuiet(t, eager)
	trial.accept().Error(&metav1.Status{Code: 410})
	s.Eventually("the trial has ended", trial.IsStopped)
	s.expectDelivery(old, "11", out)
	if next := testkit.Receive(t, s.requests); next.options.ResourceVersion != "11" {
		t.Error("a second trial has started at the expired version")
	}
}

func TestAWatchWithoutHeadersIsRenewed(t *testing.T) {
	s := startScript(t, eager, metav1.ListOptions{ResourceVersion: "10"}, nil)
	out := testkit.Receive(t, s.opened).ResultChan()
	// Either request may be the first to arrive here.
	for range 2 {
		if request := testkit.Receive(t, s.requests); request.options.TimeoutSeconds != nil {
			s.expectDelivery(request.accept(), "11", out)
			return
		}
	}
	t.Error("no trial has started")
}

func TestTwoDeadTrialsProveSilenceExceptOnAMock(t *testing.T) {
	impatient := eager
	impatient.Trial, impatient.Grace, impatient.Patience = time.Millisecond, time.Millisecond, time.Hour
	for honorsTimeouts, expected := range map[bool]string{true: cachestate.ReasonSilent, false: ""} {
		s := startScript(t, impatient, metav1.ListOptions{ResourceVersion: "10"}, func(idle *Informer) {
			idle.Health.noteAlive(honorsTimeouts)
		})
		out := testkit.Receive(t, s.opened).ResultChan()
		var trial *scriptedWatch
		for range 4 {
			trial = testkit.Receive(t, s.requests)
		}
		requireReason(t, s.informer, time.Now(), expected)
		// The third trial has time to deliver, however late it is.
		s.expectDelivery(trial.accept(), "11", out)
	}
}

func TestAStreamedListThatDoesNotEndFallsBackToAPlainOne(t *testing.T) {
	now := time.Now()
	later := now.Add(defaultTiming.ListIdle)
	for name, each := range map[string]struct {
		kinds    []watch.EventType
		expected bool
	}{
		"nothing":                {nil, true},
		"another object":         {[]watch.EventType{watch.Added}, false},
		"changes instead of end": {[]watch.EventType{watch.Modified, watch.Added}, true},
	} {
		isListing := true
		planned := idleSource(now, nil).planWatch(metav1.ListOptions{SendInitialEvents: &isListing}, now)
		planned.out = make(chan watch.Event, 1)
		for _, kind := range each.kinds {
			if planned.NoteEvent(watch.Event{Type: kind, Object: testkit.WithVersion("a", "11")}, later) {
				planned.movedAt = later
			}
		}
		if planned.tick(context.Background(), later.Add(-time.Second)) {
			t.Errorf("%s: it has given up early", name)
		}
		if actual := planned.tick(context.Background(), later); actual != each.expected || (len(planned.out) == 1) != actual {
			t.Errorf("%s: it has given up: %v", name, actual)
		}
	}
}

func TestAForcedRelistStreamsUnlessTheWatchCacheIsStuck(t *testing.T) {
	isListing := true
	options := metav1.ListOptions{ResourceVersion: "10", SendInitialEvents: &isListing}
	s := startScript(t, defaultTiming, options, func(idle *Informer) { idle.Progress.needsList = true })
	stream := testkit.Receive(t, s.requests).accept()
	if stream.options.ResourceVersion != "" {
		t.Errorf("the stream isn't consistent: %+v", stream.options)
	}
	causes := []metav1.StatusCause{{Type: metav1.CauseTypeResourceVersionTooLarge}}
	stream.Error(&metav1.Status{Code: 504, Details: &metav1.StatusDetails{Causes: causes}})
	testkit.Receive(t, testkit.Receive(t, s.opened).ResultChan())
	if _, err := s.informer.Source.WatchWithContext(context.Background(), options); err != error(ErrNoWatchList) {
		t.Errorf("the second attempt gives %v", err)
	}
}
