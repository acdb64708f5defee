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
	o.Eventually("it has checked twice", func() bool { return faulty.checks.Load() >= 2 })
	expectReason(t, followed, time.Now().Add(time.Hour), "")

	// The API server has no such object, as after a restore that has undone the write.
	undone := `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":"` + o.name + `","name":"undone","uid":"u","resourceVersion":"90000001"}}`
	o.answer = func(response *http.Response) (*http.Response, error) {
		response.StatusCode = http.StatusOK
		response.Header.Set("Content-Type", "application/json")
		response.Body = io.NopCloser(strings.NewReader(undone))
		return response, nil
	}
	o.Must(o.Patch(context.Background(), unstructuredMap("undone"), merge("{}")))
	if followed.Lag(time.Now()).Missing == 0 {
		t.Fatal("no write is missing")
	}
	followed.Progress.NoteEvent(watch.Bookmark, "90000000", time.Now())
	o.Eventually("the write is given up", func() bool { return followed.Lag(time.Now()).Missing == 0 })
	// A list without a version is consistent.
	if count := faulty.lists.Load() - lists; count != 1 || strings.Contains(faulty.lastList.Load().(string), "resourceVersion=") {
		t.Errorf("%d lists, the last with %v", count, faulty.lastList.Load())
	}
	o.expectToReceive("later")
	expectReason(t, followed, time.Now(), "")
}
