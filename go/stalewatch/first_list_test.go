package stalewatch

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAnInformerThatStartedFromEtcdSurvivesARestartOfTheAPIServer(t *testing.T) {
	t.Parallel()
	var expired atomic.Value
	wrap := func(next http.RoundTripper) http.RoundTripper {
		return testkit.RoundTripper(func(request *http.Request) (*http.Response, error) {
			answer := func(status int, body string) (*http.Response, error) {
				header := http.Header{"Content-Type": {"application/json"}}
				return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
			}
			query := request.URL.Query()
			version := query.Get("resourceVersion")
			switch {
			case query.Has("sendInitialEvents"):
				return answer(http.StatusBadRequest, "")
			case version == apiserver.AnyVersion && strings.Contains(query.Get("fieldSelector"), "stalewatch-test"):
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
	o := start(t, setup{existing: []client.Object{testkit.ConfigMap("a"), testkit.ConfigMap("b")}, wrap: wrap})
	o.Must(o.Create(context.Background(), testkit.ConfigMap("c")))
	o.Eventually("the cache has the new object", func() bool {
		return o.Get(context.Background(), o.request("c").NamespacedName, &corev1.ConfigMap{}) == nil
	})
}
