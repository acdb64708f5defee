package stalewatch

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/watch"
)

func TestOnlyARewindMakesAQuietCacheListAndForgetItsWrites(t *testing.T) {
	o, faulty := startFaulty(t, Settings{DisableWatchRenewal: true})
	followed := o.informer()
	lists := faulty.lists.Load()
	o.eventually("it has checked twice", func() bool { return faulty.checks.Load() >= 2 })
	expectReason(t, followed, time.Now().Add(time.Hour), "")

	undone := `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":"` + o.name + `","name":"undone","resourceVersion":"90000001"}}`
	o.answer = func(response *http.Response) (*http.Response, error) {
		response.Header.Set("Content-Type", "application/json")
		response.Body = io.NopCloser(strings.NewReader(undone))
		return response, nil
	}
	o.hold()
	o.must(o.Create(context.Background(), configMap("renamed")))
	if followed.lag(time.Now()).missing == 0 {
		t.Fatal("no write is missing")
	}
	o.release()
	o.eventually("the watch has moved", func() bool { return o.metric("stalewatch_cache_objects") == 2 })
	followed.progress.noteEvent(watch.Bookmark, "90000000", time.Now())
	o.eventually("the write is given up", func() bool { return followed.lag(time.Now()).missing == 0 })
	// A list without a version is consistent.
	if count := faulty.lists.Load() - lists; count != 1 || strings.Contains(faulty.lastList.Load().(string), "resourceVersion=") {
		t.Errorf("%d lists, the last with %v", count, faulty.lastList.Load())
	}
	o.expectToReceive("later")
	expectReason(t, followed, time.Now(), "")
}
