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

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func expectState(t *testing.T, of *healing.Informer, now time.Time, expected string) {
	t.Helper()
	if actual, _ := of.Evidence(now).Decide(); actual != expected {
		t.Errorf("the state is %s, expected %s", actual, expected)
	}
}

func TestTheMetricsShowAStaleCacheAfterTheGateHasGivenUp(t *testing.T) {
	// A relist would bring the write before we look at the metrics.
	var holdsLists atomic.Bool
	wrap := func(next http.RoundTripper) http.RoundTripper {
		return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
			for request.Method == http.MethodGet && holdsLists.Load() && request.Context().Err() == nil {
				time.Sleep(time.Millisecond)
			}
			return next.RoundTrip(request)
		})
	}
	o := start(t, setup{limits: testLimits{wait: 0, doubt: 0, check: 10 * time.Millisecond}, wrap: wrap})
	for _, state := range []string{cachestate.StateLagging, cachestate.StateStalled, cachestate.StateNeverSynced} {
		o.expectMetric(0, "stalewatch_own_cache_state", state)
	}
	o.expectMetric(1, "stalewatch_own_cache_state", cachestate.StateOK)
	o.hold()
	o.Must(o.createChild(context.Background()))
	holdsLists.Store(true)
	followed := o.informer()
	o.Eventually("the write is overdue", func() bool {
		return hasRow(followed, func(row *ownwrites.Row) bool {
			if row.HoldsFor(time.Now()) != 0 {
				return false
			}
			*testkit.PointerAt[time.Time](row, "since") = time.Now().Add(-time.Hour)
			return true
		})
	})
	o.expectMetric(0, "stalewatch_own_cache_state", cachestate.StateOK)
	o.expectMetric(1, "stalewatch_own_cache_state")
	if seconds := o.metric("stalewatch_cache_missing_write_seconds"); seconds < 3600 {
		t.Error("the lag is", seconds)
	}
	holdsLists.Store(false)
	o.release()
	o.Eventually("the cache is fresh", func() bool { return o.metric("stalewatch_own_cache_state", cachestate.StateOK) == 1 })
	o.expectMetric(0, "stalewatch_cache_missing_write_seconds")
}

func TestAnExemptTypeMakesNoCacheStale(t *testing.T) {
	o := start(t, setup{exempt: []client.Object{&corev1.ConfigMap{}}})
	o.hold()
	o.write(o.createChild)
	expectState(t, o.informer(), time.Now().Add(time.Hour), cachestate.StateOK)
	o.expectMetric(1, "stalewatch_own_cache_state", cachestate.StateOK)
}

func TestSettings(t *testing.T) {
	options := manager.Options{}
	options.Metrics.BindAddress = "0"
	created, err := Settings{MaxWait: time.Minute}.NewManager("settings", serverConfig, options)
	if err != nil || clusterOf(created).Writes.Limits.Wait != time.Minute {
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

func expectReason(t *testing.T, of *healing.Informer, now time.Time, expected string) {
	t.Helper()
	if _, actual := of.Evidence(now).Decide(); actual != expected {
		t.Errorf("the reason is %q, expected %q", actual, expected)
	}
}
