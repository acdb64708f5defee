package healing

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/testkit"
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
		"an API server without etcd":       {0, 0, testkit.StatusError(500, ""), "cache, reported"},
		"a missing permission":             {0, 0, testkit.StatusError(403, ""), "cache"},
		"an API server that isn't running": {0, 0, &net.OpError{Op: "dial", Err: net.ErrClosed}, "cache"},
	} {
		idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
			if list.name() == "" {
				return countedAs(each.filteredFrom), nil
			}
			if list.ResourceVersion == apiserver.AnyVersion && each.behind > 0 {
				each.behind--
				return pageOf("10", nil), nil
			}
			return pageOf("20", nil), each.err
		})
		idle.Group.Timing.Tick = time.Millisecond
		idle.Group.firstListLimit = testkit.Patience
		if each.expected == "cache, reported" {
			idle.Group.firstListLimit = 50 * time.Millisecond
		}
		if each.filteredFrom > 0 {
			idle.Scope.Load().Labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		}
		actual := sourceOfFirstList(idle)
		if testkit.SumIn(t, testRegistry, "stalewatch_list_failures_total", idle.Scope.Load().Resource) > 0 {
			actual += ", reported"
		}
		if actual != each.expected {
			t.Errorf("%s: %s", name, actual)
		}
	}
}

func TestAFirstListThatEtcdCannotServeFallsBackToTheWatchCache(t *testing.T) {
	idle := auditedInformer(t, func(list fakeList) (apiserver.VersionList, error) {
		return pageOf(map[string]string{"": "20", apiserver.AnyVersion: "10"}[list.ResourceVersion], nil), nil
	})
	idle.Group.firstListLimit = testkit.Patience
	first := sourceOfFirstList(idle)
	idle.firstList.deadline = time.Now()
	if actual := fmt.Sprint(first, " ", sourceOfFirstList(idle)); actual != "etcd cache" {
		t.Error(actual)
	}
}

func TestARetriedFirstListIsCheckedAgainInsteadOfReported(t *testing.T) {
	idle := auditedInformer(t, func(fakeList) (apiserver.VersionList, error) { return pageOf("20", nil), nil })
	idle.Group.firstListLimit = testkit.Patience
	sourceOfFirstList(idle)
	// The list itself keeps failing for longer than the limit, as while a conversion webhook is starting.
	if !idle.firstList.deadline.IsZero() {
		idle.firstList.deadline = time.Now()
	}
	sourceOfFirstList(idle)
	if reports := testkit.SumIn(t, testRegistry, "stalewatch_list_failures_total", idle.Scope.Load().Resource); reports > 0 {
		t.Errorf("a current watch cache was reported %v times", reports)
	}
}

func sourceOfFirstList(listing *Informer) string {
	request := httptest.NewRequest(http.MethodGet, "/api/v1/pods?limit=500&resourceVersion=0", nil)
	sources := map[string]string{"limit=500": "etcd", "limit=500&resourceVersion=0": "cache"}
	return sources[listing.firstList.prepare(listing, request).URL.RawQuery]
}
