// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "time"

// moment is monotonic time since the start of the process. 0 means never.
type moment = time.Duration

var processStart = time.Now().Add(-time.Nanosecond)

func currentMoment() moment {
	return time.Since(processStart)
}

// momentOf converts a time that was read in this process.
func momentOf(at time.Time) moment {
	return at.Sub(processStart)
}

// untilTick aligns the timers of all informers, because waking the process costs more than their work does.
func untilTick(period time.Duration) time.Duration {
	return untilTickAfter(period, 0)
}

func untilTickAfter(period, delay time.Duration) time.Duration {
	return period - (currentMoment()+delay)%period
}
