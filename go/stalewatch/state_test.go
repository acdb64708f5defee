package stalewatch

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func expectReason(t *testing.T, of *informer, now time.Time, expected string) {
	t.Helper()
	if _, actual := of.evidence(now).decide(); actual != expected {
		t.Errorf("the reason is %q, expected %q", actual, expected)
	}
}

func statusError(code int32, message string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Code: code, Message: message}}
}

func TestStatesAreThoseOfTheLibrary(t *testing.T) {
	var rows []struct {
		Name, State, Reason string
		Evidence            struct {
			UnsyncedSeconds, FailingSeconds, MissingSeconds, UnchangedSeconds, LateSeconds time.Duration

			Failure     string
			DeadWatches int
			IsRewound   bool
		}
	}
	text, err := os.ReadFile("testdata/cache-states.json")
	if err = errors.Join(err, json.Unmarshal(text, &rows)); err != nil || len(rows) == 0 {
		t.Fatal("cannot read the table:", err)
	}
	for _, row := range rows {
		given := row.Evidence
		found := evidence{failure: given.Failure, deadWatches: given.DeadWatches, isRewound: given.IsRewound}
		found.unsynced = given.UnsyncedSeconds * time.Second
		found.failing = given.FailingSeconds * time.Second
		found.missing = given.MissingSeconds * time.Second
		found.unchanged = given.UnchangedSeconds * time.Second
		found.late = given.LateSeconds * time.Second
		if state, reason := found.decide(); state != row.State || reason != row.Reason {
			t.Errorf("%s: %s, %s", row.Name, state, reason)
		}
		if row.Reason != "" && remedyOf(row.Reason) == "" {
			t.Errorf("%s has no remedy", row.Reason)
		}
	}
}

func TestOnlyTheTimeBetweenFailuresCounts(t *testing.T) {
	idle := idleInformer()
	at := time.Now().Add
	idle.health.fail(failure{reason: reasonConversion}, at(0))
	idle.health.fail(failure{reason: reasonThrottled}, at(stalledAfter-time.Second))
	expectReason(t, idle, at(time.Hour), "")
	idle.health.fail(failure{reason: reasonThrottled}, at(stalledAfter))
	expectReason(t, idle, at(time.Hour), reasonConversion)
	idle.health.noteOpen()
	expectReason(t, idle, at(time.Hour), "")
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
		idle.cluster.logger = funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{})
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
