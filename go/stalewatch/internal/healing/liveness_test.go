package healing

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// probeFor plays a kubelet for longer than the proof takes, and returns the last result.
func probeFor(t *testing.T, check *Liveness, between func()) error {
	var err error
	for range 4 {
		err = check.Evaluate(time.Now())
		(&testkit.Tester{T: t}).Eventually("the test has ended", func() bool { return !check.isTesting.Load() })
		check.mu.Lock()
		if !check.provenFrom.IsZero() {
			check.provenFrom = check.provenFrom.Add(-cachestate.StalledAfter / 2)
		}
		check.mu.Unlock()
		between()
	}
	return err
}

func hungOrders() string { return "controller orders hangs" }

func TestLivenessFailsOnlyIfARestartIsTheRemedy(t *testing.T) {
	long := time.Now().Add(-time.Hour)
	blockHandler := func(i *Informer) { i.Handlers.longestCall.Store(int64(time.Minute)) }
	freeze := func(i *Informer) { i.Health.honorsTimeouts, i.Health.deadWatches = true, cachestate.StalledDeadWatches }
	var check *Liveness
	hang := func(*Informer) { check.FindHungController = hungOrders }
	for name, each := range map[string]struct {
		fault func(*Informer)
		// other happens to a second cache, status is that of each request, and delivers is about a new watch.
		other    func(*Informer)
		status   int32
		delivers bool
		expected string
	}{
		"a healthy manager": {fault: func(*Informer) {}},
		"a blocked handler": {fault: blockHandler, expected: "an event handler of the audited-"},
		"a blocked store": {fault: func(i *Informer) {
			testkit.PointerAt[atomic.Pointer[time.Time]](&i.storeLock, "blockedSince").Store(&long)
		}, expected: "is blocked"},
		"a hung reconcile":          {fault: hang, expected: "controller orders"},
		"a frozen cache":            {fault: freeze, delivers: true, expected: "is frozen"},
		"a stuck API server":        {fault: freeze},
		"a hang behind a stuck one": {fault: hang, other: freeze},
		"an outage":                 {fault: blockHandler, status: 503},
		"throttling":                {fault: hang, status: 429},
		"a missing permission":      {fault: hang, other: func(i *Informer) { i.Health.fail(cachestate.Failure{Reason: cachestate.ReasonForbidden}, long) }},
		"a missing CRD":             {fault: blockHandler, other: func(i *Informer) { i.Health.fail(cachestate.Failure{Reason: cachestate.ReasonNotServed}, long) }},
		"a slow start":              {fault: blockHandler, other: func(i *Informer) { i.isSynced.Store(false) }},
	} {
		var informers [2]*Informer
		check, informers = livenessOfTwo(t, each.status, each.delivers)
		each.fault(informers[0])
		if each.other != nil {
			each.other(informers[1])
		}
		if err := check.Evaluate(time.Now()); err != nil {
			t.Errorf("%s: it fails without proof: %v", name, err)
		}
		(&testkit.Tester{T: t}).Eventually("the test has ended", func() bool { return !check.isTesting.Load() })
		err := probeFor(t, check, func() {})
		if (err != nil) != (each.expected != "") || (err != nil && !strings.Contains(err.Error(), each.expected)) {
			t.Errorf("%s: %v", name, err)
		}
		for _, each := range informers {
			AllInformers.Remove(each)
		}
	}
}

func TestABlockedHandlerIsNoSymptomOfAStandby(t *testing.T) {
	check, informers := livenessOfTwo(t, 0, false)
	defer AllInformers.Remove(informers[0])
	defer AllInformers.Remove(informers[1])
	elected := make(chan struct{})
	check.Elected = elected
	informers[0].Handlers.longestCall.Store(int64(time.Hour))
	if err := probeFor(t, check, func() {}); err != nil {
		t.Error("the standby fails:", err)
	}
	if close(elected); probeFor(t, check, func() {}) == nil {
		t.Error("the leader passes")
	}
}

func TestAFailedRequestOfTheProgramStartsTheProofOver(t *testing.T) {
	for status, fails := range map[int]bool{http.StatusTooManyRequests: false, http.StatusGatewayTimeout: false, http.StatusConflict: true} {
		check, informers := livenessOfTwo(t, 0, false)
		check.FindHungController = hungOrders
		err := probeFor(t, check, func() {
			check.Group.NoteResponse(httptest.NewRequest(http.MethodPut, "/", nil), &http.Response{StatusCode: status}, nil)
		})
		if (err != nil) != fails {
			t.Errorf("with responses of %d: %v", status, err)
		}
		for _, each := range informers {
			AllInformers.Remove(each)
		}
	}
}

func livenessOfTwo(t *testing.T, status int32, delivers bool) (*Liveness, [2]*Informer) {
	var informers [2]*Informer
	for index := range informers {
		each := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) {
			if status != 0 {
				return apiserver.VersionList{}, testkit.StatusError(status, "")
			}
			return pageOf("20", nil), nil
		})
		informers[index] = each
		each.Group = informers[0].Group
		observeSource(each, &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) {
			events := watch.NewFakeWithChanSize(1, false)
			if delivers {
				events.Add(testkit.WithVersion("missed", "11"))
			} else {
				events.Stop()
			}
			return events, nil
		}})
		each.isSynced.Store(true)
		each.hasSentRequest.Store(true)
		each.running.Do(func() {})
		each.Poller.isIdle.Store(true)
		each.snapshot.Store(&snapshot{})
		AllInformers.Add(each)
	}
	home := informers[0].Group
	home.Lifetime = context.Background()
	home.Timing.Tick = time.Millisecond
	home.Timing.Settle = testkit.Patience
	elected := make(chan struct{})
	close(elected)
	return &Liveness{Group: home, FindHungController: func() string { return "" }, Elected: elected}, informers
}
