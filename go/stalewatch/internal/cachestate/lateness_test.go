package stalewatch

import (
	"testing"
	"time"
)

func TestLatenessHoldsOnlyAPattern(t *testing.T) {
	const late = 45 * time.Second
	now := time.Unix(1e9, 0)
	for name, each := range map[string]struct {
		delays   []time.Duration
		after    time.Duration
		expected time.Duration
	}{
		"one late write":            {[]time.Duration{late}, 0, 0},
		"two late writes":           {[]time.Duration{late, late}, lagHolds, late},
		"two writes at the budget":  {[]time.Duration{lagBudget, lagBudget}, 0, 0},
		"a write in time after two": {[]time.Duration{late, late, time.Second}, 0, 0},
		"two late writes long ago":  {[]time.Duration{late, late}, lagHolds + time.Second, 0},
	} {
		var measured lateness
		for _, delay := range each.delays {
			measured.arrived(delay, now)
			measured.caughtUp()
		}
		if actual := measured.held(now.Add(each.after)); actual != each.expected {
			t.Errorf("%s: %v, expected %v", name, actual, each.expected)
		}
	}
}
