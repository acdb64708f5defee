package cachestate

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
	"time"
)

func TestStatesAreThoseOfTheLibrary(t *testing.T) {
	var rows []struct {
		Name, State, Reason string
		Evidence            struct {
			UnsyncedSeconds, FailingSeconds, MissingSeconds, UnchangedSeconds, LateSeconds int

			Failure     string
			DeadWatches int
			IsRewound   bool
		}
	}
	text, err := os.ReadFile("../../testdata/cache-states.json")
	if err = errors.Join(err, json.Unmarshal(text, &rows)); err != nil || len(rows) == 0 {
		t.Fatal("cannot read the table:", err)
	}
	for _, row := range rows {
		given := row.Evidence
		found := Evidence{Failure: given.Failure, DeadWatches: given.DeadWatches, IsRewound: given.IsRewound}
		found.Unsynced = time.Duration(given.UnsyncedSeconds) * time.Second
		found.Failing = time.Duration(given.FailingSeconds) * time.Second
		found.Missing = time.Duration(given.MissingSeconds) * time.Second
		found.Unchanged = time.Duration(given.UnchangedSeconds) * time.Second
		found.Late = time.Duration(given.LateSeconds) * time.Second
		if state, reason := found.Decide(); state != row.State || reason != row.Reason {
			t.Errorf("%s: %s, %s", row.Name, state, reason)
		}
		if row.Reason != "" && RemedyOf(row.Reason) == "" {
			t.Errorf("%s has no remedy", row.Reason)
		}
	}
}
