// SPDX-License-Identifier: Apache-2.0

package triggers

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

const (
	// A streak is a loop once maxRepeats of its writes have led to a state that it had reached before.
	maxRepeats = 10
	// A counter or a random value makes every state new, just as real steps do. Only its length and speed give such a
	// loop away.
	maxSteps = 50
	// A reconcile that only writes takes less than fastStep, whereas one that saves its progress has done a batch of real
	// work first.
	fastStep         = 2 * time.Second
	maxFastStepsTime = 5 * time.Minute
	maxSlowStepsTime = time.Hour
	// streakIdleTime is how long a streak is kept whose last write triggered nothing.
	streakIdleTime  = 5 * time.Minute
	maxStreakEvents = 16
	// nearTime is wide enough to compare only the date of a time, in any time zone.
	nearTime = 48 * time.Hour
)

// volatile matches what may differ between two writes of the same state: versions, and times in RFC 3339 or since 1970.
var volatile = regexp.MustCompile(`(?:resourceVersion|[gG]eneration)":"?\d+|\d{4}-\d\d-\d\d[T ][\d:.]+|\b\d{10,19}\b`)

// keepProgress drops a match of volatile if it's a version or the current time. Other times and large numbers, such as
// a byte count, may be progress.
func keepProgress(match []byte) []byte {
	// In any unit, the first ten digits of a time since 1970 are its seconds. A date has the same length.
	start := string(match[:len(time.DateOnly)])
	at, err := time.Parse(time.DateOnly, start)
	if err != nil {
		seconds, err := strconv.ParseInt(start, 10, 64)
		if err != nil {
			return nil
		}
		at = time.Unix(seconds, 0)
	}
	if time.Since(at).Abs() < nearTime {
		return nil
	}
	return match
}

// streak is the reconciles of one request that its own writes triggered, and that wrote again.
type streak struct {
	since  clock.Moment
	lastAt clock.Moment
	steps  int
	// allSteps is like steps, but interruptions don't lower it.
	allSteps int
	repeats  int
	isLoop   bool
	// events has the objects of the events since the last step.
	events []metav1.Object
	states map[[sha256.Size]byte]bool
}

// writeLoops finds the objects that keep being reconciled only because of the controller's own writes, by the same
// rules as write-loops.ts of the TypeScript library.
type writeLoops[request comparable] struct {
	gauge prometheus.Gauge
	// isActive spares most reconciles the mutex. It's true while the maps exist, and a timer waits to clean them.
	isActive atomic.Bool

	mu      sync.Mutex
	timer   *time.Timer
	streaks map[request]*streak
	// logged has the time at which each request was last in a loop. One that pauses is still logged only once.
	logged map[request]clock.Moment
}

func (l *writeLoops[request]) enqueued(req request, object metav1.Object) {
	if !l.isActive.Load() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if current := l.streaks[req]; current != nil && current.steps < maxSteps && len(current.events) < maxStreakEvents {
		current.events = append(current.events, object)
	}
}

// Proceed is for a reconcile that a write to the type of written triggered, and that has written again.
func (l *writeLoops[request]) Proceed(ctx context.Context, req request, written *apiserver.Scope, now clock.Moment) {
	if steps, isNew := l.step(req, now); isNew {
		telemetry.LoggerFrom(ctx).Error(nil, "Object is in a write loop", "object", req,
			"written", apiserver.ResourceName(written.GroupVersionResource), "reconciles", steps,
			"remedy", "write only when something other than a timestamp has changed, or filter the watch on generation")
	}
}

// step returns the length of the streak, and whether it's a loop that hasn't been logged yet.
func (l *writeLoops[request]) step(req request, now clock.Moment) (int, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isActive.Swap(true) {
		l.streaks = map[request]*streak{}
		l.logged = map[request]clock.Moment{}
		l.timer = time.AfterFunc(streakIdleTime, l.forgetIdle)
	}
	current := l.streaks[req]
	if current == nil {
		current = &streak{since: now, states: map[[sha256.Size]byte]bool{}}
		l.streaks[req] = current
	}
	current.advance(now)
	if current.repeats < maxRepeats && !current.isEndless() && !current.isLoop {
		return current.steps, false
	}
	if !current.isLoop {
		current.isLoop = true
		l.gauge.Inc()
	}
	_, isLogged := l.logged[req]
	l.logged[req] = now
	return current.steps, !isLogged
}

func (s *streak) isEndless() bool {
	lasts := s.lastAt - s.since
	isFast := lasts < time.Duration(s.allSteps)*fastStep
	return s.steps >= maxSteps && (lasts >= maxSlowStepsTime || (isFast && lasts >= maxFastStepsTime))
}

func (s *streak) advance(now clock.Moment) {
	s.steps++
	s.allSteps++
	s.lastAt = now
	if text, err := json.Marshal(s.events); err == nil && len(s.events) > 0 {
		state := sha256.Sum256(volatile.ReplaceAllFunc(text, keepProgress))
		if s.states[state] {
			s.repeats++
		}
		// Interruptions can keep a streak alive forever.
		if len(s.states) >= maxSteps {
			clear(s.states)
		}
		s.states[state] = true
	}
	s.events = nil
}

// Interrupt is for another client's change. That doesn't end a loop, but many short streaks must not add up to one.
func (l *writeLoops[request]) Interrupt(req request) {
	if !l.isActive.Load() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if current := l.streaks[req]; current != nil && !current.isLoop {
		current.steps /= 2
		current.repeats /= 2
	}
}

// End is for a reconcile that has changed nothing, or whose predecessor has triggered nothing.
func (l *writeLoops[request]) End(req request) {
	if !l.isActive.Load() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remove(req)
}

// remove needs the mutex.
func (l *writeLoops[request]) remove(req request) {
	if ended := l.streaks[req]; ended != nil && ended.isLoop {
		l.gauge.Dec()
	}
	delete(l.streaks, req)
}

// Stop ends every loop, because the controller has stopped.
func (l *writeLoops[request]) Stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for req := range l.streaks {
		l.remove(req)
	}
	clear(l.logged)
	if l.isActive.Load() && l.timer.Stop() {
		l.isActive.Store(false)
	}
}

func (l *writeLoops[request]) forgetIdle() {
	limit := clock.Now() - streakIdleTime
	l.mu.Lock()
	defer l.mu.Unlock()
	for req, each := range l.streaks {
		if each.lastAt <= limit {
			l.remove(req)
		}
	}
	for req, at := range l.logged {
		if at <= limit {
			delete(l.logged, req)
		}
	}
	if len(l.streaks)+len(l.logged) == 0 {
		l.isActive.Store(false)
		return
	}
	l.timer = time.AfterFunc(streakIdleTime/5, l.forgetIdle)
}
