package cachestate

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
		"two late writes":           {[]time.Duration{late, late}, LagHolds, late},
		"two writes at the budget":  {[]time.Duration{LagBudget, LagBudget}, 0, 0},
		"a write in time after two": {[]time.Duration{late, late, time.Second}, 0, 0},
		"two late writes long ago":  {[]time.Duration{late, late}, LagHolds + time.Second, 0},
	} {
		var measured Lateness
		for _, delay := range each.delays {
			measured.Arrived(delay, now)
			measured.CaughtUp()
		}
		if actual := measured.Held(now.Add(each.after)); actual != each.expected {
			t.Errorf("%s: %v, expected %v", name, actual, each.expected)
		}
	}
}
