// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

const (
	defaultAuditEvery = 10 * time.Minute
	// doubtHolds stands in for an audit where none can settle a doubt.
	doubtHolds = defaultAuditEvery
	// confirmedObjects is how many objects a second look reads. One confirmed difference is enough for a relist.
	confirmedObjects = 5
)

// audit compares a store with the API server from time to time, and works out what the differences prove:
//
//   - The store is past a change and still lacks it on a second look: its watch has lost an event.
//   - The watch is quiet, and the store lacks a later change: the watch is behind, until it moves again.
//   - etcd's version is older than that of the watch: it has gone back, and the store is wrong until the next list.
//
// auditState follows a lost event from its discovery to its repair, and auditReads chooses the requests.
type audit struct {
	informer  *Informer
	isRunning atomic.Bool
	// verifiedAt is the start of the last audit without a difference, or nil.
	verifiedAt   atomic.Pointer[time.Time]
	isUnverified atomic.Bool
	// isWanted means that the store has passed one of our own writes without showing it.
	isWanted atomic.Bool

	// Only the holder of isRunning uses the other fields.
	reads auditReads
	state auditState
	// suspicion is what the state is about. The next comparison replaces it, unless that finds the same difference.
	suspicion suspicion
	// lists is how many of the informer's lists the state accounts for.
	lists     int
	dueAt     time.Time
	checkedAt time.Time
	// cost is that of the last audit. A larger cache is audited less often.
	cost int
	// backoff is the pause after the last 429, or 0 once an audit has succeeded.
	backoff time.Duration
	// mayBeRestored makes the next audit start with etcd's version. After a restore, a new write gets a version that the
	// store has already passed, which would otherwise look like a lost event.
	mayBeRestored bool
	// earlyAuditAllowedAt is the time from which a different object count may start an audit early.
	earlyAuditAllowedAt time.Time
}

// suspicion has the differences that may be lost events, and describes the comparison that found them.
type suspicion struct {
	differences  []difference
	storeVersion uint64
	listVersion  uint64
	isListBehind bool
	startedAt    time.Time
}

func newAudit(audited *Informer) *audit {
	return &audit{informer: audited, reads: auditReads{informer: audited}, state: auditClean}
}

// every is 0 if the informer isn't audited. It's still checked when quiet, by its version and its first object.
func (a *audit) every() time.Duration {
	if a.informer.IsExempt || a.informer.IsUnwatchable.Load() {
		return 0
	}
	return a.informer.Group.AuditEvery
}

// runIfDue is for each tick of a watch, which counts as quiet after that time.
func (a *audit) runIfDue(ctx context.Context, quiet time.Duration, now time.Time) {
	if a.informer.Scope.Load() == nil || !a.informer.isSynced.Load() || a.isRunning.Swap(true) {
		return
	}
	work := a.plan(quiet, now)
	if work == nil {
		a.isRunning.Store(false)
		return
	}
	go func() {
		defer a.isRunning.Store(false)
		// The audit outlasts the end of a watch.
		work(context.WithoutCancel(ctx))
	}()
}

// nextAt returns when the next audit or check may be due. While one is running, that is now, so that the watch acts on
// its result with the next tick.
func (a *audit) nextAt(quiet time.Duration, now time.Time) time.Time {
	if a.isRunning.Swap(true) {
		return now
	}
	defer a.isRunning.Store(false)
	watched := a.informer.Progress.current()
	if watched.lists != a.lists {
		return now
	}
	checkAt := later(watched.movedAt, a.checkedAt).Add(quiet)
	if a.every() > 0 && a.dueAt.Before(checkAt) {
		return a.dueAt
	}
	return checkAt
}

func later(one, other time.Time) time.Time {
	if other.After(one) {
		return other
	}
	return one
}

// plan returns nil if nothing is due.
func (a *audit) plan(quiet time.Duration, now time.Time) func(context.Context) {
	watched := a.informer.Progress.current()
	isQuiet := now.Sub(watched.movedAt) >= quiet
	if a.dueAt.IsZero() {
		a.lists = watched.lists
		a.wait(waitInterval)
	}
	if a.isWanted.Swap(false) {
		a.mayBeRestored = true
		// Unlike a quiet check, this can come with every tick, so even a tiny cache pays for a whole page.
		a.auditEarly(max(pageSize, int(a.informer.Objects.Load())))
	}
	switch {
	case a.informer.Progress.awaitsList():
		return nil
	case watched.lists != a.lists:
		return func(context.Context) { a.noteList(watched.lists) }
	case a.every() > 0 && !now.Before(a.dueAt):
		return func(ctx context.Context) { a.Run(ctx, isQuiet) }
	case isQuiet && now.Sub(a.checkedAt) >= quiet && !a.informer.isUnordered.Load():
		a.checkedAt = now
		return a.checkQuiet
	default:
		return nil
	}
}

// noteList does nothing until the store has taken the list in.
func (a *audit) noteList(lists int) {
	if a.state == auditRepairing {
		stored, err := a.informer.contents()
		if err != nil {
			return
		}
		// Only an object that the list has changed was a lost event, and not one that the informer drops on purpose.
		for _, lost := range a.suspicion.differences {
			if stored.objects[lost.key] != lost.cached {
				a.informer.Count(telemetry.MissedEvents, lost.change())
			}
		}
	}
	a.lists = lists
	a.earlyAuditAllowedAt = time.Time{}
	a.advance(onRelisted)
}

func (a *audit) Run(ctx context.Context, isQuiet bool) {
	// A comparison that ends with a result sets another time.
	a.wait(waitInterval)
	var err error
	if a.state == auditSuspect {
		err = a.lookAgain(ctx)
	} else {
		err = a.compare(isQuiet, true, func(stored contents) (comparison, error) {
			return a.reads.readAll(ctx, stored, isQuiet || a.mayBeRestored)
		})
		a.mayBeRestored = false
	}
	a.countFailure(err)
	switch {
	case err == nil:
		a.backoff = 0
	case apierrors.IsTooManyRequests(err):
		seconds, _ := apierrors.SuggestsClientDelay(err)
		doubled := min(2*cmp.Or(a.backoff, a.informer.Group.Timing.SecondLook), a.every())
		a.backoff = max(doubled, time.Duration(seconds)*time.Second)
		a.advance(onThrottled)
	default:
		a.advance(onFailed)
	}
}

// checkQuiet is a whole audit if the cache is small. If it fails, the next check comes soon enough.
func (a *audit) checkQuiet(ctx context.Context) {
	a.countFailure(a.compare(true, a.state == auditClean, func(stored contents) (comparison, error) {
		return a.reads.readSample(ctx, stored, a.every() > 0)
	}))
}

// countFailure is all that an error leads to, because it proves nothing about the cache.
func (a *audit) countFailure(err error) {
	if err != nil && !errors.Is(err, errNotComparable) {
		a.informer.Count(telemetry.ListFailures, cachestate.FailureOf(err).Label, purposeHead)
	}
}

func (a *audit) compare(isQuiet, findsLostEvents bool, read func(contents) (comparison, error)) error {
	progress := &a.informer.Progress
	before := progress.current()
	startedAt := time.Now()
	stored, err := a.informer.contents()
	if err != nil {
		return err
	}
	found, err := read(stored)
	if err != nil || found.listVersion == 0 || progress.current().lists != before.lists {
		return err
	}
	watched := apiserver.ParseVersion(before.version)
	if !stored.isUnordered && found.isLatest && found.listVersion < max(watched, stored.written) {
		a.informer.Overlay.DropUndone(found.listVersion, clock.Of(startedAt))
		progress.noteCheck(before, true, false, time.Now())
		return nil
	}
	standsStill := isQuiet && progress.current() == before && stored.version == watched
	if standsStill && slices.ContainsFunc(found.differences, a.showsLag) {
		progress.noteCheck(before, false, true, time.Now())
	}
	if a.every() > 0 && findsLostEvents {
		a.findLostEvents(found, startedAt)
	}
	if found.hasOtherCount && standsStill {
		a.auditEarly(len(stored.objects))
	}
	return nil
}

func (a *audit) showsLag(found difference) bool {
	switch {
	case found.isLost || a.informer.IsExempt:
		return false
	case a.state == auditUnverified:
		// Behind a filter, only an object that the store holds is sure to get its events.
		return found.cached > 0 && found.listed > 0
	default:
		// Without audits, an unlisted object may be one that a list doesn't remove either.
		return found.listed > 0 || a.every() > 0
	}
}

func (a *audit) findLostEvents(found comparison, startedAt time.Time) {
	isLater := func(each difference) bool { return !each.isLost && each.listed > 0 }
	suspects := slices.DeleteFunc(slices.Clone(found.differences), isLater)
	if !found.isComplete && len(suspects) == 0 {
		return
	}
	if found.isComplete {
		a.cost = found.cost
	}
	// An object that is filtered out may have changed again since the snapshot, so its later changes count here too.
	if a.suspicion.sharesAny(found.differences) {
		a.advance(onSameDifference)
		return
	}
	a.suspicion = suspicion{suspects, found.storeVersion, found.listVersion, found.isListBehind, startedAt}
	if len(suspects) > 0 {
		a.advance(onDifference)
		return
	}
	a.verify()
	a.advance(onMatch)
}

func (s suspicion) sharesAny(others []difference) bool {
	earlier := make(map[string]uint64, len(s.differences))
	for _, each := range s.differences {
		earlier[each.key] = each.cached
	}
	return slices.ContainsFunc(others, func(other difference) bool {
		cached, isKnown := earlier[other.key]
		return isKnown && cached == other.cached
	})
}

// lookAgain rarely needs a request. Most suspects are objects that were deleted during the list, which the watch has
// reported by now.
func (a *audit) lookAgain(ctx context.Context) error {
	stored, err := a.informer.contents()
	if err != nil {
		return err
	}
	hasChanged := func(each difference) bool { return stored.objects[each.key] != each.cached }
	remaining := slices.DeleteFunc(slices.Clone(a.suspicion.differences), hasChanged)
	hasPassedList := stored.version >= a.suspicion.listVersion
	isCatchingUp := !hasPassedList && stored.version != a.suspicion.storeVersion
	if isCatchingUp && len(remaining) > 0 && !remaining[0].isLost {
		a.suspicion.storeVersion = stored.version
		a.advance(onDifference)
		return nil
	}
	for _, suspect := range remaining[:min(len(remaining), confirmedObjects)] {
		found, err := a.reads.readOne(ctx, stored, suspect.key)
		if err != nil || a.informer.Progress.current().lists != a.lists {
			return err
		}
		confirms := func(each difference) bool {
			return each.key == suspect.key && (each.isLost || suspect.isLost || hasPassedList)
		}
		if slices.ContainsFunc(found.differences, confirms) {
			isUnproven := func(each difference) bool { return each.key != suspect.key && !each.isLost && !hasPassedList }
			a.suspicion.differences = slices.DeleteFunc(remaining, isUnproven)
			a.advance(onSameDifference)
			return nil
		}
	}
	if len(remaining) <= confirmedObjects {
		a.verify()
	}
	a.advance(onMatch)
	return nil
}

func (a *audit) verify() {
	if found := a.suspicion; !found.isListBehind && !a.informer.Progress.isBehind() && !a.informer.isUnordered.Load() {
		a.verifiedAt.Store(&found.startedAt)
	}
}

// Settles returns true once the store deserves more trust than an entry of the overlay that disagrees with it. Until
// then, it asks for an audit. One that finds a lost event leads to a relist, which ends the entry too.
func (a *audit) Settles(doubtedAt, now clock.Moment) bool {
	if a.every() == 0 || a.isUnverified.Load() {
		return now-doubtedAt >= doubtHolds
	}
	if verified := a.verifiedAt.Load(); verified != nil && clock.Of(*verified) > doubtedAt {
		return true
	}
	if !a.isWanted.Swap(true) {
		a.informer.hurry()
	}
	return false
}

// auditEarly keeps to the same average pace as regular audits, because the API server's count may be only an estimate.
func (a *audit) auditEarly(objects int) {
	if now := time.Now(); a.state == auditClean && !now.Before(a.earlyAuditAllowedAt) {
		a.earlyAuditAllowedAt = now.Add(shareOf(a.every(), objects))
		a.dueAt = now
	}
}

func (a *audit) advance(event auditEvent) {
	step := a.state.after(event)
	if step.state != a.state {
		a.enter(step.state)
	}
	if step.state == auditClean {
		a.suspicion = suspicion{}
	}
	a.wait(step.wait)
}

func (a *audit) enter(state auditState) {
	a.state = state
	a.isUnverified.Store(state == auditUnverified)
	if state != auditRepairing && state != auditUnverified {
		return
	}
	a.informer.Progress.noteLost(state == auditRepairing)
	lost := a.suspicion.differences
	logger := a.informer.Logger().WithValues("object", lost[0].key, "objects", len(lost))
	if state == auditRepairing {
		logger.Error(nil, "Cache has lost an event")
		return
	}
	logger.Error(nil, "Cannot verify cache, because a relist didn't help",
		"remedy", "If a Transform, a custom informer or a proxy drops this object on purpose, add its type to Exempt.")
}

// wait adds jitter to the longer waits, so that informers that start together drift apart.
func (a *audit) wait(wait auditWait) {
	interval := time.Duration(float64(max(a.every(), shareOf(a.every(), a.cost))) * (0.75 + rand.Float64()/2))
	switch now := time.Now(); wait {
	case waitUnchanged:
	case waitSecondLook:
		a.dueAt = now.Add(a.informer.Group.Timing.SecondLook)
	case waitBackoff:
		a.dueAt = now.Add(a.backoff + rand.N(a.backoff/2+1))
	case waitHalfInterval:
		a.dueAt = now.Add(interval / 2)
	case waitInterval:
		a.dueAt = now.Add(interval)
	}
}
