package healing

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// A wrapper in the rest.Config can add credentials below the package's transport.
func TestMissingCredentialsCountWhileClientGoRepeatsTheRequest(t *testing.T) {
	for text, expected := range map[string]string{
		"getting credentials: no":                 cachestate.ReasonUnauthorized,
		"remote error: tls: certificate required": cachestate.ReasonUnauthorized,
		"remote error: tls: internal error":       cachestate.ReasonUnreachable,
	} {
		idle := idleInformer()
		_, _ = (&Call{informer: idle}).attempt(httptest.NewRequest("GET", "/", nil), testkit.RoundTripper(func(*http.Request) (*http.Response, error) {
			return nil, errors.New(text)
		}))
		if actual := idle.Health.lastReason(); actual != expected {
			t.Errorf("%s: %q, expected %q", text, actual, expected)
		}
	}
}

func TestOnlyTheTimeBetweenFailuresCounts(t *testing.T) {
	idle := idleInformer()
	at := time.Now().Add
	idle.Health.fail(cachestate.Failure{Reason: cachestate.ReasonConversion}, at(0))
	idle.Health.fail(cachestate.Failure{Reason: cachestate.ReasonThrottled}, at(cachestate.StalledAfter-time.Second))
	requireReason(t, idle, at(time.Hour), "")
	idle.Health.fail(cachestate.Failure{Reason: cachestate.ReasonThrottled}, at(cachestate.StalledAfter))
	requireReason(t, idle, at(time.Hour), cachestate.ReasonConversion)
	idle.Health.noteOpen()
	requireReason(t, idle, at(time.Hour), "")
}

func TestAFailureCountsWhileClientGoRepeatsTheRequest(t *testing.T) {
	for body, expected := range map[string]string{
		"slow down": cachestate.ReasonThrottled,
		`{"kind":"Status","apiVersion":"v1","code":429,"message":"conversion webhook for a/v1 failed"}`: cachestate.ReasonConversion,
	} {
		idle := idleInformer()
		response, _ := (&Call{informer: idle}).attempt(httptest.NewRequest("GET", "/", nil), testkit.RoundTripper(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 429, Header: http.Header{"Retry-After": {"30"}}, Body: io.NopCloser(strings.NewReader(body))}, nil
		}))
		if kept, _ := io.ReadAll(response.Body); string(kept) != body || idle.Health.lastReason() != expected {
			t.Errorf("%s gives %q, and leaves %s", body, idle.Health.lastReason(), kept)
		}
	}
}

func TestTheLogHasEachChangeOnceAndNothingOfASecret(t *testing.T) {
	for resource, hasError := range map[string]bool{"configmaps": true, "secrets": false} {
		var lines []string
		idle := idleInformer()
		idle.Scope.Load().Resource = resource
		idle.Group.Logger = funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{})
		now := time.Now()
		for range 3 {
			now = now.Add(cachestate.StalledAfter)
			idle.Health.fail(cachestate.FailureOf(errors.New("hunter2")), now)
			idle.logState(now)
		}
		idle.Health.noteOpen()
		idle.logState(now)
		if len(lines) != 2 || !strings.Contains(lines[0], cachestate.RemedyOf(cachestate.ReasonUndecodable)) ||
			strings.Contains(lines[0], "hunter2") != hasError || !strings.Contains(lines[1], "Cache has recovered") {
			t.Errorf("the log is %q", lines)
		}
	}
}

func TestAnInformerWithoutItsFirstListHasNeverSynced(t *testing.T) {
	idle := idleInformer()
	late := idle.startedAt.Add(cachestate.StalledAfter + time.Second)
	requireReason(t, idle, late, "")
	idle.status.(*fakeStatus).isSynced = false
	requireReason(t, idle, idle.startedAt.Add(cachestate.StalledAfter), "")
	requireReason(t, idle, late, cachestate.ReasonListing)
	idle.IsUnserved.Store(true)
	requireReason(t, idle, late, cachestate.ReasonListing)
}
