package stalewatch

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

func expectState(t *testing.T, of *informer, now time.Time, expected string) {
	t.Helper()
	if actual, _ := of.evidence(now).decide(); actual != expected {
		t.Errorf("the state is %s, expected %s", actual, expected)
	}
}

func TestACacheIsStaleUntilItHasTheWrite(t *testing.T) {
	idle := idleInformer()
	missing := idle.awaitUpdate(withVersion("a", "10", "gold"))[0]
	at := missing.since.Add
	expectState(t, idle, at(lagBudget), stateOK)
	expectState(t, idle, at(lagBudget+time.Second), stateLagging)
	expectState(t, idle, at(stalledAfter-time.Second), stateLagging)
	expectState(t, idle, at(stalledAfter), stateStalled)
	idle.endWaits("a", 0, at(defaultMaxWait))
	if !missing.hasTimedOut {
		t.Fatal("the wait has not ended")
	}
	idle.endWaits("a", 0, at(time.Hour))
	expectState(t, idle, at(time.Hour), stateStalled)
	if lag := idle.lag(at(time.Hour)); lag.missing != time.Hour || lag.late != time.Hour {
		t.Errorf("the lag is %+v", lag)
	}
	idle.noteVersion(9, at(time.Hour))
	expectState(t, idle, at(time.Hour), stateLagging)
	idle.put(t, withVersion("a", "10", "gold"))
	idle.endWaits("a", 10, at(time.Hour))
	expectState(t, idle, at(time.Hour), stateOK)
}

func TestAWriteThatCannotComeMakesNoCacheStale(t *testing.T) {
	for name, each := range map[string]struct {
		then     func(*informer)
		expected string
	}{
		"nothing happens":       {func(*informer) {}, stateStalled},
		"its type is gone":      {func(idle *informer) { idle.isUnserved.Store(true) }, stateOK},
		"a later write is sent": {func(idle *informer) { idle.awaitUpdate(withVersion("b", "5", "gold")) }, stateStalled},
		"a later write arrives": {func(idle *informer) {
			idle.awaitUpdate(withVersion("b", "5", "gold"))
			idle.put(t, withVersion("b", "5", "gold"))
			idle.check("b", 5)
		}, stateOK},
		"a later write changes nothing": {func(idle *informer) {
			idle.put(t, withVersion("b", "5", "gold"))
			idle.await([]write{writeOf(withVersion("b", "5", "gold"), false)}, idle.get("b"))
		}, stateStalled},
	} {
		t.Run(name, func(t *testing.T) {
			idle := idleInformer()
			missing := idle.awaitUpdate(withVersion("a", "90000", "gold"))[0]
			missing.since = missing.since.Add(-time.Hour)
			idle.movedAt = missing.since
			idle.check("a", 0)
			each.then(idle)
			idle.check("a", 0)
			expectState(t, idle, time.Now(), each.expected)
		})
	}
}

func TestAWriteInDoubtMakesNoCacheStale(t *testing.T) {
	idle := idleInformer()
	later := idle.await(unknownWrite(target{name: "a"}), nil)[0].since.Add(time.Hour)
	expectState(t, idle, later, stateOK)
	idle.endWaits("a", 0, later)
	expectState(t, idle, later, stateOK)
}

func TestAnInformerWithoutItsFirstListHasNeverSynced(t *testing.T) {
	idle := idleInformer()
	late := idle.startedAt.Add(stalledAfter + time.Second)
	expectState(t, idle, late, stateOK)
	idle.shared.(*fakeInformer).isSynced = false
	expectState(t, idle, idle.startedAt.Add(stalledAfter), stateOK)
	expectState(t, idle, late, stateNeverSynced)
	idle.isUnserved.Store(true)
	expectState(t, idle, late, stateNeverSynced)
}

func TestTheMetricsShowAStaleCacheAfterTheGateHasGivenUp(t *testing.T) {
	// A relist would bring the write before we look at the metrics.
	var holdsLists atomic.Bool
	wrap := func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			for request.Method == http.MethodGet && holdsLists.Load() && request.Context().Err() == nil {
				time.Sleep(time.Millisecond)
			}
			return next.RoundTrip(request)
		})
	}
	o := start(t, setup{limits: limits{wait: 0, doubt: 0, check: 10 * time.Millisecond}, wrap: wrap})
	for _, state := range []string{stateLagging, stateStalled, stateNeverSynced} {
		o.expectMetric(0, "stalewatch_own_cache_state", state)
	}
	o.expectMetric(1, "stalewatch_own_cache_state", stateOK)
	o.hold()
	o.must(o.createChild(context.Background()))
	holdsLists.Store(true)
	followed := o.informer()
	o.eventually("the write is overdue", func() bool {
		followed.mu.Lock()
		defer followed.mu.Unlock()
		row := followed.writes[o.request("child").String()][0]
		if row.state() != writeOverdue {
			return false
		}
		row.since = row.since.Add(-time.Hour)
		return true
	})
	o.expectMetric(0, "stalewatch_own_cache_state", stateOK)
	o.expectMetric(1, "stalewatch_own_cache_state")
	if seconds := o.metric("stalewatch_cache_missing_write_seconds"); seconds < 3600 {
		t.Error("the lag is", seconds)
	}
	holdsLists.Store(false)
	o.release()
	o.eventually("the cache is fresh", func() bool { return o.metric("stalewatch_own_cache_state", stateOK) == 1 })
	o.expectMetric(0, "stalewatch_cache_missing_write_seconds")
}

func TestAnExemptTypeMakesNoCacheStale(t *testing.T) {
	o := start(t, setup{exempt: []client.Object{&corev1.ConfigMap{}}})
	o.hold()
	o.write(o.createChild)
	expectState(t, o.informer(), time.Now().Add(time.Hour), stateOK)
	o.expectMetric(1, "stalewatch_own_cache_state", stateOK)
}

func TestSettings(t *testing.T) {
	options := manager.Options{}
	options.Metrics.BindAddress = "0"
	for maxWait, expected := range map[time.Duration]limits{
		0:           {wait: 5 * time.Minute, doubt: 5 * time.Second, hold: shortHold, event: eventWait, check: time.Second},
		time.Second: {wait: time.Second, doubt: time.Second, hold: shortHold, event: eventWait, check: time.Second},
	} {
		created, err := Settings{MaxWait: maxWait}.NewManager("settings", serverConfig, options)
		if err != nil || clusterOf(created).limits != expected {
			t.Errorf("MaxWait %v does not give %+v: %v", maxWait, expected, err)
		}
	}
	options.Scheme = runtime.NewScheme()
	for text, wrong := range map[string]Settings{
		"must not be negative": {MaxWait: -1},
		"add the exempt type":  {Exempt: []client.Object{&corev1.Pod{}}},
	} {
		if _, err := wrong.NewManager("settings", serverConfig, options); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%+v gives %v", wrong, err)
		}
	}
}
