package stalewatch

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
)

// A wrapper in the rest.Config can add credentials below the package's transport.
func TestMissingCredentialsCountWhileClientGoRepeatsTheRequest(t *testing.T) {
	for text, expected := range map[string]string{
		"getting credentials: no":                 reasonUnauthorized,
		"remote error: tls: certificate required": reasonUnauthorized,
		"remote error: tls: internal error":       reasonUnreachable,
	} {
		idle := idleInformer()
		_, _ = (&call{informer: idle}).attempt(httptest.NewRequest("GET", "/", nil), roundTripper(func(*http.Request) (*http.Response, error) {
			return nil, errors.New(text)
		}))
		if actual := idle.health.lastReason(); actual != expected {
			t.Errorf("%s: %q, expected %q", text, actual, expected)
		}
	}
}

func TestOnlyTheTimeBetweenFailuresCounts(t *testing.T) {
	idle := idleInformer()
	at := time.Now().Add
	idle.health.fail(failure{reason: reasonConversion}, at(0))
	idle.health.fail(failure{reason: reasonThrottled}, at(stalledAfter-time.Second))
	requireReason(t, idle, at(time.Hour), "")
	idle.health.fail(failure{reason: reasonThrottled}, at(stalledAfter))
	requireReason(t, idle, at(time.Hour), reasonConversion)
	idle.health.noteOpen()
	requireReason(t, idle, at(time.Hour), "")
}

func TestAFailureCountsWhileClientGoRepeatsTheRequest(t *testing.T) {
	for body, expected := range map[string]string{
		"slow down": reasonThrottled,
		`{"kind":"Status","apiVersion":"v1","code":429,"message":"conversion webhook for a/v1 failed"}`: reasonConversion,
	} {
		idle := idleInformer()
		response, _ := (&call{informer: idle}).attempt(httptest.NewRequest("GET", "/", nil), roundTripper(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 429, Header: http.Header{"Retry-After": {"30"}}, Body: io.NopCloser(strings.NewReader(body))}, nil
		}))
		if kept, _ := io.ReadAll(response.Body); string(kept) != body || idle.health.lastReason() != expected {
			t.Errorf("%s gives %q, and leaves %s", body, idle.health.lastReason(), kept)
		}
	}
}

func TestTheLogHasEachChangeOnceAndNothingOfASecret(t *testing.T) {
	for resource, hasError := range map[string]bool{"configmaps": true, "secrets": false} {
		var lines []string
		idle := idleInformer()
		idle.scope.Load().Resource = resource
		idle.group.logger = funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{})
		now := time.Now()
		for range 3 {
			now = now.Add(stalledAfter)
			idle.health.fail(failureOf(errors.New("hunter2")), now)
			idle.logState(now)
		}
		idle.health.noteOpen()
		idle.logState(now)
		if len(lines) != 2 || !strings.Contains(lines[0], remedyOf(reasonUndecodable)) ||
			strings.Contains(lines[0], "hunter2") != hasError || !strings.Contains(lines[1], "Cache has recovered") {
			t.Errorf("the log is %q", lines)
		}
	}
}

func TestAnInformerWithoutItsFirstListHasNeverSynced(t *testing.T) {
	idle := idleInformer()
	late := idle.startedAt.Add(stalledAfter + time.Second)
	requireReason(t, idle, late, "")
	idle.status.(*fakeStatus).isSynced = false
	requireReason(t, idle, idle.startedAt.Add(stalledAfter), "")
	requireReason(t, idle, late, reasonListing)
	idle.isUnserved.Store(true)
	requireReason(t, idle, late, reasonListing)
}
