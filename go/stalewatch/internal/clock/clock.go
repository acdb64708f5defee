// SPDX-License-Identifier: Apache-2.0

package clock

import "time"

// Moment is monotonic time since the start of the process. 0 means never.
type Moment = time.Duration

var processStart = time.Now().Add(-time.Nanosecond)

func Now() Moment {
	return time.Since(processStart)
}

// Of converts a time that was read in this process.
func Of(at time.Time) Moment {
	return at.Sub(processStart)
}

// UntilTick aligns the timers of all informers, because waking the process costs more than their work does.
func UntilTick(period time.Duration) time.Duration {
	return UntilTickAfter(period, 0)
}

func UntilTickAfter(period, delay time.Duration) time.Duration {
	return period - (Now()+delay)%period
}
