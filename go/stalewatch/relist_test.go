package stalewatch

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestOnlyARewindMakesAQuietCacheListAndForgetItsWrites(t *testing.T) {
	o, faulty := startFaulty(t, Settings{DisableWatchRenewal: true})
	followed := o.informer()
	lists := faulty.lists.Load()
	o.Eventually("it has checked twice", func() bool { return faulty.checks.Load() >= 2 })
	expectReason(t, followed, time.Now().Add(time.Hour), "")

	// In another version, the write stays out of the overlay.
	undone := `{"apiVersion":"v2","kind":"ConfigMap","metadata":{"namespace":"` + o.name + `","name":"undone","resourceVersion":"90000001"}}`
	o.answer = func(response *http.Response) (*http.Response, error) {
		response.Header.Set("Content-Type", "application/json")
		response.Body = io.NopCloser(strings.NewReader(undone))
		return response, nil
	}
	o.hold()
	o.Must(o.Create(context.Background(), testkit.ConfigMap("renamed")))
	if followed.Lag(time.Now()).Missing == 0 {
		t.Fatal("no write is missing")
	}
	o.release()
	o.Eventually("the watch has moved", func() bool { return o.metric("stalewatch_cache_objects") == 2 })
	followed.Progress.NoteEvent(watch.Bookmark, "90000000", time.Now())
	o.Eventually("the write is given up", func() bool { return followed.Lag(time.Now()).Missing == 0 })
	// A list without a version is consistent.
	if count := faulty.lists.Load() - lists; count != 1 || strings.Contains(faulty.lastList.Load().(string), "resourceVersion=") {
		t.Errorf("%d lists, the last with %v", count, faulty.lastList.Load())
	}
	o.expectToReceive("later")
	expectReason(t, followed, time.Now(), "")
}
