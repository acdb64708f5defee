package stalewatch

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestAFirstListAvoidsAWatchCacheThatIsBehind(t *testing.T) {
	for name, each := range map[string]struct {
		// behind is how many probes find the watch cache behind etcd.
		behind int
		// filteredFrom is the size of the type if the cache has a selector.
		filteredFrom int64
		err          error
		expected     string
	}{
		"a current watch cache":            {0, 0, nil, "cache"},
		"one that is behind":               {1000, 0, nil, "etcd"},
		"a selector on a small type":       {1000, 400, nil, "etcd"},
		"a large type that catches up":     {3, 20_000, nil, "cache"},
		"a large type that stays behind":   {1e9, 20_000, nil, "cache, reported"},
		"an API server without etcd":       {0, 0, statusError(500, ""), "cache, reported"},
		"a missing permission":             {0, 0, statusError(403, ""), "cache"},
		"an API server that isn't running": {0, 0, &net.OpError{Op: "dial", Err: net.ErrClosed}, "cache"},
	} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			if list.name() == "" {
				return countedAs(each.filteredFrom), nil
			}
			if list.ResourceVersion == anyVersion && each.behind > 0 {
				each.behind--
				return pageOf("10", nil), nil
			}
			return pageOf("20", nil), each.err
		})
		idle.cluster.timing.tick = time.Millisecond
		idle.cluster.firstListLimit = patience
		if each.expected == "cache, reported" {
			idle.cluster.firstListLimit = 50 * time.Millisecond
		}
		if each.filteredFrom > 0 {
			idle.scope.Load().labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		}
		actual := sourceOfFirstList(idle)
		if sumOf(t, "stalewatch_list_failures_total", idle.scope.Load().Resource) > 0 {
			actual += ", reported"
		}
		if actual != each.expected {
			t.Errorf("%s: %s", name, actual)
		}
	}
}

func TestAFirstListThatEtcdCannotServeFallsBackToTheWatchCache(t *testing.T) {
	idle := auditedInformer(t, func(list fakeList) (versionList, error) {
		return pageOf(map[string]string{"": "20", anyVersion: "10"}[list.ResourceVersion], nil), nil
	})
	idle.cluster.firstListLimit = patience
	first := sourceOfFirstList(idle)
	idle.firstList.deadline = time.Now()
	if actual := fmt.Sprint(first, " ", sourceOfFirstList(idle)); actual != "etcd cache" {
		t.Error(actual)
	}
}

func TestARetriedFirstListIsCheckedAgainInsteadOfReported(t *testing.T) {
	idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf("20", nil), nil })
	idle.cluster.firstListLimit = patience
	sourceOfFirstList(idle)
	// The list itself keeps failing for longer than the limit, as while a conversion webhook is starting.
	if !idle.firstList.deadline.IsZero() {
		idle.firstList.deadline = time.Now()
	}
	sourceOfFirstList(idle)
	if reports := sumOf(t, "stalewatch_list_failures_total", idle.scope.Load().Resource); reports > 0 {
		t.Errorf("a current watch cache was reported %v times", reports)
	}
}

func TestAnInformerThatStartedFromEtcdSurvivesARestartOfTheAPIServer(t *testing.T) {
	t.Parallel()
	var expired atomic.Value
	wrap := func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			answer := func(status int, body string) (*http.Response, error) {
				header := http.Header{"Content-Type": {"application/json"}}
				return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
			}
			query := request.URL.Query()
			version := query.Get("resourceVersion")
			switch {
			case query.Has("sendInitialEvents"):
				return answer(http.StatusBadRequest, "")
			case version == anyVersion && strings.Contains(query.Get("fieldSelector"), probedName):
				return answer(http.StatusOK, `{"metadata": {"resourceVersion": "1"}}`)
			// After a restart, the watch cache has no history from before it.
			case query.Has("watch") && (expired.CompareAndSwap(nil, version) || expired.Load() == version):
				return answer(http.StatusGone, "")
			// Two objects stand for a type with more than one page.
			case query.Has("limit"):
				query.Set("limit", "1")
				request = request.Clone(request.Context())
				request.URL.RawQuery = query.Encode()
			}
			return next.RoundTrip(request)
		})
	}
	o := start(t, setup{existing: []client.Object{configMap("a"), configMap("b")}, wrap: wrap})
	o.must(o.Create(context.Background(), configMap("c")))
	o.eventually("the cache has the new object", func() bool {
		return o.Get(context.Background(), o.request("c").NamespacedName, &corev1.ConfigMap{}) == nil
	})
}

func sourceOfFirstList(listing *informer) string {
	request := httptest.NewRequest(http.MethodGet, "/api/v1/pods?limit=500&resourceVersion=0", nil)
	sources := map[string]string{"limit=500": "etcd", "limit=500&resourceVersion=0": "cache"}
	return sources[listing.firstList.prepare(listing, request).URL.RawQuery]
}
