package stalewatch

import (
	"testing"
	"time"
)

func TestLimitsFollowMaxWait(t *testing.T) {
	for maxWait, expected := range map[time.Duration]limits{
		0:           {wait: 5 * time.Minute, doubt: 5 * time.Second, hold: shortHold, event: eventWait},
		time.Second: {wait: time.Second, doubt: time.Second, hold: shortHold, event: eventWait},
	} {
		if actual, err := newLimits(maxWait); err != nil || actual != expected {
			t.Errorf("MaxWait %v gives %+v: %v", maxWait, actual, err)
		}
	}
}
