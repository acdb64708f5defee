// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// ErrNoWatchList makes client-go send a plain list.
var ErrNoWatchList = apierrors.NewBadRequest("Stalewatch asks for a plain list, because a streamed one has failed")

// observedWatch is what client-go takes for one watch. It passes on the events of a request, and learns from them
// whether that works. A renewal can swap the request for another. When the channel closes, client-go opens the next
// watch at the last version.
type observedWatch struct {
	source   *observedSource
	informer *Informer
	timing   WatchTiming
	options  metav1.ListOptions
	out      chan watch.Event
	cancel   context.CancelFunc
	ended    chan struct{}

	// Only the goroutine of run uses the other fields.
	request *watchRequest
	// events is nil until the request has its headers.
	events   <-chan watch.Event
	openedAt time.Time
	version  string
	movedAt  time.Time
	// quiet is timing.quiet with this watch's jitter.
	quiet time.Duration
	// isListing is true until the initial events have ended. After their first change, that end is due.
	isListing    bool
	isEndDue     bool
	hasDelivered bool
	renewal      *renewal
	// nextRenewalAt is the earliest time for another one.
	nextRenewalAt time.Time
	// expiredVersion is one from which no renewal can start, as is usual for Events after a few minutes.
	expiredVersion string
	// isInDoubt means that the last renewal couldn't reach the API server, so being open proves nothing.
	isInDoubt bool
}

// planWatch returns a watch that is yet to be requested.
func (s *observedSource) planWatch(options metav1.ListOptions, now time.Time) *observedWatch {
	timing := s.informer.Group.Timing
	return &observedWatch{
		source:    s,
		informer:  s.informer,
		timing:    timing,
		options:   options,
		out:       make(chan watch.Event),
		ended:     make(chan struct{}),
		request:   &watchRequest{timeout: timeoutOf(options)},
		openedAt:  now,
		version:   options.ResourceVersion,
		movedAt:   now,
		quiet:     timing.Quiet + rand.N(timing.jitter+1),
		isListing: options.SendInitialEvents != nil && *options.SendInitialEvents,
	}
}

// open sends the request, and returns its error. If nothing answers, it returns in time for run to deal with that.
func (w *observedWatch) open(ctx context.Context) error {
	health := &w.informer.Health
	// A proxy may keep the headers back until the first event.
	health.expectStep(cachestate.ReasonUnreachable, w.openedAt.Add(w.request.timeout))
	ctx, w.cancel = context.WithCancel(ctx)
	w.request = w.source.send(ctx, w.options, &Call{informer: w.informer})
	limit := w.quiet
	if w.isListing {
		limit = w.timing.ListIdle
	}
	for isRetrying := true; isRetrying && !w.request.isAnswered(); {
		select {
		case <-w.request.answered:
		case <-time.After(limit):
		}
		// The time of failed attempts is not part of the watch.
		if isRetrying = health.hasFailedSince(w.openedAt); isRetrying {
			w.openedAt = time.Now()
			w.movedAt = w.openedAt
		}
	}
	if err := w.takeAnswer(ctx); err != nil {
		w.cancel()
		health.expectStep(cachestate.ReasonStopped, time.Now())
		return err
	}
	go w.run(ctx)
	return nil
}

// takeAnswer does nothing while the request has no headers.
func (w *observedWatch) takeAnswer(ctx context.Context) error {
	if !w.request.isAnswered() {
		return nil
	}
	if err := w.request.err; err != nil {
		if ctx.Err() == nil {
			w.noteError(err)
		}
		return err
	}
	w.events = w.request.events
	if w.isListing {
		w.informer.Progress.BeginList()
		w.informer.Overlay.BeginList(w.options, clock.Of(w.request.sentAt))
	}
	w.informer.IsUnwatchable.Store(false)
	w.expectEvent()
	return nil
}

func (w *observedWatch) ResultChan() <-chan watch.Event {
	return w.out
}

// Stop waits, so that nothing of this watch is recorded after the informer's next request.
func (w *observedWatch) Stop() {
	w.cancel()
	<-w.ended
}

func (w *observedWatch) run(ctx context.Context) {
	w.forward(ctx)
	w.cancelRenewal()
	w.cancel()
	w.informer.Health.expectStep(cachestate.ReasonStopped, time.Now())
	w.informer.Poller.Wake()
	close(w.out)
	close(w.ended)
}

func (w *observedWatch) forward(ctx context.Context) {
	// Each event pays for this select, and one plain channel costs less than those of a ticker and a context.
	woken := make(chan struct{}, 1)
	wake := func() {
		select {
		case woken <- struct{}{}:
		default:
		}
	}
	w.informer.wakeWatch.Store(&wake)
	ticker := time.AfterFunc(w.timing.Tick, wake)
	defer ticker.Stop()
	defer context.AfterFunc(ctx, wake)()
	for {
		select {
		case <-woken:
			if ctx.Err() != nil || w.tick(ctx, time.Now()) {
				return
			}
			ticker.Reset(w.untilNextTick(time.Now()))
		case event, isOpen := <-w.events:
			switch {
			case ctx.Err() != nil:
				return
			case !isOpen:
				w.noteEnd(time.Now())
				return
			case event.Type == watch.Error:
				w.noteError(apierrors.FromObject(event.Object))
				w.send(ctx, event)
				return
			}
			w.pass(ctx, event)
		}
	}
}

// untilNextTick lets the watch of an idle informer sleep until something is due. A renewal that ends, and a write that
// asks for an audit, wake it sooner.
func (w *observedWatch) untilNextTick(now time.Time) time.Duration {
	if !w.informer.Poller.isIdle.Load() || w.informer.Progress.hasProof() {
		return clock.UntilTick(w.timing.Tick)
	}
	sleep := clock.UntilTick(idlePolls * w.timing.Tick)
	quietAt := w.movedAt.Add(w.quiet)
	for _, dueAt := range []time.Time{quietAt, w.nextRenewalAt, w.overdueAt(), w.informer.Audit.nextAt(w.quiet, now)} {
		// What has only just become due may have had to wait for this tick.
		if left := max(0, dueAt.Sub(now)); now.Sub(dueAt) < w.timing.Settle {
			sleep = min(sleep, left+clock.UntilTickAfter(w.timing.Tick, left))
		}
	}
	return sleep
}

func (w *observedWatch) pass(ctx context.Context, event watch.Event) {
	// Once client-go has the object, a Transform may change it.
	now := time.Now()
	hasMoved := w.NoteEvent(event, now)
	if hasMoved {
		w.informer.Poller.Wake()
	}
	select {
	case w.out <- event:
	default:
		w.informer.pressure.beginWait(clock.Of(now))
		w.send(ctx, event)
		now = time.Now()
		w.informer.pressure.endWait(clock.Of(now))
	}
	if hasMoved {
		w.movedAt = now
		w.cancelRenewal()
	}
	w.expectEvent()
}

// expectEvent sets a deadline only for initial events.
func (w *observedWatch) expectEvent() {
	reason := ""
	if w.isListing {
		reason = cachestate.ReasonSilent
	}
	w.informer.Health.expectStep(reason, w.movedAt)
}

func (w *observedWatch) send(ctx context.Context, event watch.Event) {
	w.informer.Health.expectStep(cachestate.ReasonStopped, time.Now())
	select {
	case w.out <- event:
	case <-ctx.Done():
	}
}

func (w *observedWatch) sendError(ctx context.Context, err *apierrors.StatusError) {
	w.send(ctx, watch.Event{Type: watch.Error, Object: err.ErrStatus.DeepCopy()})
}

func (w *observedWatch) NoteEvent(event watch.Event, now time.Time) (hasMoved bool) {
	object, err := meta.Accessor(event.Object)
	if err != nil {
		return false
	}
	w.hasDelivered = true
	w.version = object.GetResourceVersion()
	if !w.isListing {
		w.informer.Group.Root().Events.Announce(event, w.informer.Scope.Load())
	}
	w.informer.Overlay.NoteEvent(event.Type, object, w.informer.Scope.Load(), w.isListing)
	hasMoved = w.informer.Progress.NoteEvent(event.Type, w.version, now)
	isBookmark := event.Type == watch.Bookmark
	if !isBookmark && apiserver.ParseVersion(w.version) == 0 {
		w.informer.isUnordered.Store(true)
	}
	if isBookmark && object.GetAnnotations()[metav1.InitialEventsAnnotationKey] == "true" {
		w.isListing = false
		w.informer.Progress.EndList(w.version, now)
		w.informer.Overlay.EndList(w.version)
		hasMoved = true
	} else if isBookmark {
		w.source.sendsBookmarks.Store(true)
	}
	if w.isListing {
		w.isEndDue = w.isEndDue || event.Type != watch.Added
		return !w.isEndDue
	}
	w.informer.Health.noteAlive(isBookmark)
	return hasMoved
}

func (w *observedWatch) noteError(err error) {
	failed := cachestate.FailureOf(err)
	if w.isListing && failed.MayRefuseWatchList() {
		return
	}
	if apierrors.IsMethodNotSupported(err) {
		// The list before this watch has worked, and that is all that the type offers.
		w.informer.Health.noteOpen()
		if !w.informer.IsUnwatchable.Swap(true) {
			w.informer.Logger().Info("Resource type cannot be watched, listing it periodically")
		}
		return
	}
	if w.isListing && failed.Label == cachestate.LabelVersionTooLarge && w.options.ResourceVersion == "" {
		w.source.hasStuckCache.Store(true)
	}
	w.informer.Health.fail(failed, time.Now())
	w.informer.Count(telemetry.WatchRestarts, failed.Label, PurposeCache)
}

// noteEnd is for an end without an error. client-go also turns a request without a response into such a watch.
func (w *observedWatch) noteEnd(now time.Time) {
	health := &w.informer.Health
	label := restartEnded
	switch age, timeout := now.Sub(w.openedAt), w.request.timeout; {
	case w.isListing, !w.hasDelivered && age < w.timing.Settle:
		label = restartEndedEarly
		reason := cmp.Or(health.lastReason(), cachestate.ReasonServerError)
		health.fail(cachestate.Failure{Reason: reason, Message: "the watch has ended early"}, now)
	case timeout > 0 && age >= timeout-w.timing.Settle:
		health.noteAlive(true)
	default:
		health.noteOpen()
	}
	w.informer.Count(telemetry.WatchRestarts, label, PurposeCache)
}

// tick returns true if the watch must end.
func (w *observedWatch) tick(ctx context.Context, now time.Time) bool {
	if w.events == nil && w.takeAnswer(ctx) != nil {
		// The next watch meets a lasting error in time to return it to client-go.
		return true
	}
	if w.isListing {
		return w.giveUpList(ctx, now)
	}
	if now.Sub(w.openedAt) < w.timing.Settle {
		return false
	}
	if w.events != nil && !w.isInDoubt {
		w.informer.Health.noteOpen()
	}
	if w.informer.Group.renews {
		w.renew(ctx, now)
		// Bookmarks keep the version of a working watch from expiring. That of a frozen one expires quickly if its type is
		// busy.
		if (w.isExpired() && w.source.sendsBookmarks.Load()) || w.isOverdue(now) {
			return true
		}
	}
	return w.relist(ctx, now)
}

// giveUpList returns true if it has told client-go to send a plain list. A proxy or an aggregated API may drop the
// bookmark that ends the initial events, and client-go would wait for it forever.
func (w *observedWatch) giveUpList(ctx context.Context, now time.Time) bool {
	if now.Sub(w.movedAt) < w.timing.ListIdle {
		return false
	}
	w.informer.Logger().Info("Falling back to a plain list, because the streamed list doesn't end")
	w.sendError(ctx, ErrNoWatchList)
	return true
}

// renew starts a renewal when the watch is quiet, and takes its result.
func (w *observedWatch) renew(ctx context.Context, now time.Time) {
	if w.renewal != nil {
		select {
		case found := <-w.renewal.result:
			w.endRenewal(ctx, found, now)
		default:
		}
		return
	}
	isQuiet := now.Sub(w.movedAt) >= w.quiet && !now.Before(w.nextRenewalAt)
	// From an empty version or 0, a watch would start with all objects. Where versions have no order, any watch may.
	canResume := apiserver.ParseVersion(w.version) > 0 && !w.informer.isUnordered.Load() && !w.isExpired()
	if isQuiet && canResume {
		options := w.options
		options.ResourceVersion = w.version
		options.ResourceVersionMatch = ""
		options.SendInitialEvents = nil
		w.renewal = w.source.renew(ctx, options)
	}
}

func (w *observedWatch) endRenewal(ctx context.Context, found replacement, now time.Time) {
	w.nextRenewalAt = now.Add(w.quiet)
	if found.failed.Label == cachestate.LabelExpired {
		w.expiredVersion = w.version
	}
	// An open watch outlasts a revoked permission or a rate limit, but probably not an API server that no longer answers.
	w.isInDoubt = found.failed.Reason == cachestate.ReasonUnreachable
	if w.isInDoubt {
		w.informer.Health.fail(found.failed, now)
	}
	if found.request == nil {
		// The old watch may be frozen, and should heal soon after the outage that has made the renewal fail.
		if !found.isSilent {
			w.nextRenewalAt = now.Add(w.quiet / 4)
		}
		w.cancelRenewal()
		return
	}
	w.request.cancel()
	w.request = found.request
	w.request.cancel = w.renewal.cancel
	w.renewal = nil
	w.events = found.request.events
	w.openedAt = found.request.sentAt
	w.hasDelivered = false
	w.expectEvent()
	if found.missed == nil {
		w.informer.Count(telemetry.WatchRenewals, renewalQuiet)
		return
	}
	w.informer.Count(telemetry.WatchRenewals, renewalMissedChanges)
	w.informer.Logger().Info("Replaced a watch that had missed changes")
	w.pass(ctx, *found.missed)
}

func (w *observedWatch) cancelRenewal() {
	if w.renewal != nil {
		w.renewal.cancel()
		w.renewal = nil
		w.informer.Count(telemetry.WatchRenewals, renewalQuiet)
	}
}

func (w *observedWatch) isExpired() bool {
	return w.version != "" && w.version == w.expiredVersion
}

// isOverdue is true for a silent watch that has outlived its timeout, although no renewal has found a better one.
func (w *observedWatch) isOverdue(now time.Time) bool {
	return w.request.timeout > 0 && !now.Before(w.overdueAt()) && now.Sub(w.movedAt) >= w.timing.Grace
}

func (w *observedWatch) overdueAt() time.Time {
	limit := w.request.timeout + w.timing.Grace
	if !w.isExpired() {
		limit += w.timing.Patience
	}
	return w.openedAt.Add(limit)
}
