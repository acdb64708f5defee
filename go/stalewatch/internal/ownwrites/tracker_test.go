package ownwrites

import (
	"testing"
	"time"
)

func TestLimitsFollowMaxWait(t *testing.T) {
	for maxWait, expected := range map[time.Duration]Limits{
		0:           {Wait: 5 * time.Minute, Doubt: 5 * time.Second, Hold: ShortHold, Event: eventWait},
		time.Second: {Wait: time.Second, Doubt: time.Second, Hold: ShortHold, Event: eventWait},
	} {
		if actual, err := NewLimits(maxWait); err != nil || actual != expected {
			t.Errorf("MaxWait %v gives %+v: %v", maxWait, actual, err)
		}
	}
}
