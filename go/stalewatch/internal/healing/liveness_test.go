package stalewatch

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
)

// probeFor plays a kubelet for longer than the proof takes, and returns the last result.
func probeFor(t *testing.T, check *liveness, between func()) error {
	var err error
	for range 4 {
		err = check.evaluate(time.Now())
		(&tester{T: t}).eventually("the test has ended", func() bool { return !check.isTesting.Load() })
		check.mu.Lock()
		if !check.provenFrom.IsZero() {
			check.provenFrom = check.provenFrom.Add(-stalledAfter / 2)
		}
		check.mu.Unlock()
		between()
	}
	return err
}

func hungOrders() string { return "controller orders hangs" }

func TestLivenessFailsOnlyIfARestartIsTheRemedy(t *testing.T) {
	long := time.Now().Add(-time.Hour)
	blockHandler := func(i *informer) { i.handlers.longestCall.Store(int64(time.Minute)) }
	freeze := func(i *informer) { i.health.honorsTimeouts, i.health.deadWatches = true, stalledDeadWatches }
	var check *liveness
	hang := func(*informer) { check.findHungController = hungOrders }
	for name, each := range map[string]struct {
		fault func(*informer)
		// other happens to a second cache, status is that of each request, and delivers is about a new watch.
		other    func(*informer)
		status   int32
		delivers bool
		expected string
	}{
		"a healthy manager":         {fault: func(*informer) {}},
		"a blocked handler":         {fault: blockHandler, expected: "an event handler of the audited-"},
		"a blocked store":           {fault: func(i *informer) { pointerAt[atomic.Pointer[time.Time]](&i.storeLock, "blockedSince").Store(&long) }, expected: "is blocked"},
		"a hung reconcile":          {fault: hang, expected: "controller orders"},
		"a frozen cache":            {fault: freeze, delivers: true, expected: "is frozen"},
		"a stuck API server":        {fault: freeze},
		"a hang behind a stuck one": {fault: hang, other: freeze},
		"an outage":                 {fault: blockHandler, status: 503},
		"throttling":                {fault: hang, status: 429},
		"a missing permission":      {fault: hang, other: func(i *informer) { i.health.fail(failure{reason: reasonForbidden}, long) }},
		"a missing CRD":             {fault: blockHandler, other: func(i *informer) { i.health.fail(failure{reason: reasonNotServed}, long) }},
		"a slow start":              {fault: blockHandler, other: func(i *informer) { i.isSynced.Store(false) }},
	} {
		var informers [2]*informer
		check, informers = livenessOfTwo(t, each.status, each.delivers)
		each.fault(informers[0])
		if each.other != nil {
			each.other(informers[1])
		}
		if err := check.evaluate(time.Now()); err != nil {
			t.Errorf("%s: it fails without proof: %v", name, err)
		}
		(&tester{T: t}).eventually("the test has ended", func() bool { return !check.isTesting.Load() })
		err := probeFor(t, check, func() {})
		if (err != nil) != (each.expected != "") || (err != nil && !strings.Contains(err.Error(), each.expected)) {
			t.Errorf("%s: %v", name, err)
		}
		for _, each := range informers {
			allInformers.remove(each)
		}
	}
}

func TestABlockedHandlerIsNoSymptomOfAStandby(t *testing.T) {
	check, informers := livenessOfTwo(t, 0, false)
	defer allInformers.remove(informers[0])
	defer allInformers.remove(informers[1])
	elected := make(chan struct{})
	check.elected = elected
	informers[0].handlers.longestCall.Store(int64(time.Hour))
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
		check.findHungController = hungOrders
		err := probeFor(t, check, func() {
			check.group.noteResponse(httptest.NewRequest(http.MethodPut, "/", nil), &http.Response{StatusCode: status}, nil)
		})
		if (err != nil) != fails {
			t.Errorf("with responses of %d: %v", status, err)
		}
		for _, each := range informers {
			allInformers.remove(each)
		}
	}
}

func livenessOfTwo(t *testing.T, status int32, delivers bool) (*liveness, [2]*informer) {
	var informers [2]*informer
	for index := range informers {
		each := auditedInformer(t, func(fakeList) (versionList, error) {
			if status != 0 {
				return versionList{}, statusError(status, "")
			}
			return pageOf("20", nil), nil
		})
		informers[index] = each
		each.group = informers[0].group
		observeSource(each, &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) {
			events := watch.NewFakeWithChanSize(1, false)
			if delivers {
				events.Add(withVersion("missed", "11"))
			} else {
				events.Stop()
			}
			return events, nil
		}})
		each.isSynced.Store(true)
		each.hasSentRequest.Store(true)
		each.running.Do(func() {})
		each.poller.isIdle.Store(true)
		each.snapshot.Store(&snapshot{})
		allInformers.add(each)
	}
	home := informers[0].group
	home.lifetime = context.Background()
	home.timing.tick = time.Millisecond
	home.timing.settle = patience
	elected := make(chan struct{})
	close(elected)
	return &liveness{group: home, findHungController: func() string { return "" }, elected: elected}, informers
}
