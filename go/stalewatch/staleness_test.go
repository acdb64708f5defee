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
	o := start(t, setup{limits: testLimits{wait: 0, doubt: 0, check: 10 * time.Millisecond}, wrap: wrap})
	for _, state := range []string{stateLagging, stateStalled, stateNeverSynced} {
		o.expectMetric(0, "stalewatch_own_cache_state", state)
	}
	o.expectMetric(1, "stalewatch_own_cache_state", stateOK)
	o.hold()
	o.must(o.createChild(context.Background()))
	holdsLists.Store(true)
	followed := o.informer()
	o.eventually("the write is overdue", func() bool {
		return hasRow(followed, func(row *ownWrite) bool {
			if row.holdsFor(time.Now()) != 0 {
				return false
			}
			*pointerAt[time.Time](row, "since") = time.Now().Add(-time.Hour)
			return true
		})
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
	created, err := Settings{MaxWait: time.Minute}.NewManager("settings", serverConfig, options)
	if err != nil || clusterOf(created).writes.limits.wait != time.Minute {
		t.Error("MaxWait has no effect:", err)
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

func expectReason(t *testing.T, of *informer, now time.Time, expected string) {
	t.Helper()
	if _, actual := of.evidence(now).decide(); actual != expected {
		t.Errorf("the reason is %q, expected %q", actual, expected)
	}
}
