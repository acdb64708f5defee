package stalewatch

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
			UnsyncedSeconds, FailingSeconds, MissingSeconds, UnchangedSeconds, LateSeconds time.Duration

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
