// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// WatchTiming says when a watch works, and when it is replaced.
type WatchTiming struct {
	Tick time.Duration
	// Settle is the time after which an open watch works, and has delivered what was waiting for it.
	Settle time.Duration
	// Quiet, plus up to jitter, is the time without a new version after which a watch is renewed. It is longer than the
	// usual minute between two bookmarks.
	Quiet  time.Duration
	jitter time.Duration
	// Trial is the timeout of a renewal's first watch. A watch may outlive its timeout by grace.
	Trial time.Duration
	Grace time.Duration
	// Patience adds to grace wherever a watch that is only very late would otherwise never deliver.
	Patience time.Duration
	// ListIdle is how long a streamed list may stand still.
	ListIdle time.Duration
	// SecondLook is the time after which an audit confirms a difference, or checks a relist.
	SecondLook time.Duration
}

var defaultTiming = WatchTiming{
	Tick:       time.Second,
	Settle:     5 * time.Second,
	Quiet:      70 * time.Second,
	jitter:     20 * time.Second,
	Trial:      30 * time.Second,
	Grace:      25 * time.Second,
	Patience:   145 * time.Second,
	ListIdle:   30 * time.Second,
	SecondLook: 10 * time.Second,
}

// deadWatchesPerConnection keeps a fault that a new connection doesn't fix from causing one after another.
const deadWatchesPerConnection = 3

// The values of the label "result" of stalewatch_watch_renewals_total.
const (
	renewalQuiet         = "quiet"
	renewalMissedChanges = "missed_changes"
)

// renewal looks for a replacement of a quiet watch. That watch stays open meanwhile, and cancels the renewal as soon as
// it delivers a new version.
//
// A new watch that is silent may be healthy or late, so the first one is a trial with a short timeout:
//
//   - If the trial delivers a change, the old watch has missed it, and the trial takes over.
//   - If it ends on time, new watches work. A watch with the usual timeout takes over once it's open.
//   - If it fails, the old watch stays, and the next renewal starts sooner.
//   - If it does none of these, it's dead. The old watch stays, and the next trial starts.
type renewal struct {
	source  *observedSource
	timing  WatchTiming
	options metav1.ListOptions
	cancel  context.CancelFunc
	result  chan replacement
}

// replacement is what has become of a renewal's watch.
type replacement struct {
	// request is nil unless the watch can take over.
	request *watchRequest
	// missed is its first change, if it has delivered one.
	missed   *watch.Event
	failed   cachestate.Failure
	hasEnded bool
	isSilent bool
}

// renew starts a renewal from the version in the options. The replacement ends with cancel too.
func (s *observedSource) renew(ctx context.Context, options metav1.ListOptions) *renewal {
	started := &renewal{source: s, timing: s.informer.Group.Timing, options: options, result: make(chan replacement, 1)}
	ctx, started.cancel = context.WithCancel(ctx)
	go func() {
		started.result <- started.run(ctx)
		s.informer.hurry()
	}()
	return started
}

func (r *renewal) run(ctx context.Context) replacement {
	informer := r.source.informer
	options := r.options
	seconds := int64(r.timing.Trial.Seconds())
	options.TimeoutSeconds = &seconds
	needsNewConnection := false
	for {
		sent := &Call{informer: informer, IsRenewal: true}
		sent.needsNewConnection.Store(needsNewConnection)
		trial := r.source.send(ctx, options, sent)
		found := r.await(ctx, trial, r.trialLimit(), r.trialLimit())
		if found.missed != nil {
			return found
		}
		trial.cancel()
		switch {
		case found.hasEnded:
			informer.Health.noteAlive(time.Since(trial.sentAt) >= trial.timeout-r.timing.Settle)
			return r.openSuccessor(ctx)
		case !found.isSilent:
			return found
		}
		needsNewConnection = informer.Health.noteDead()%deadWatchesPerConnection == 1 && informer.claimConnectionOf(sent)
	}
}

func (r *renewal) trialLimit() time.Duration {
	if r.source.informer.Health.deadInARow() < cachestate.StalledDeadWatches {
		return r.timing.Trial + r.timing.Grace
	}
	return r.timing.Trial + r.timing.Grace + r.timing.Patience
}

// openSuccessor waits until the watch has settled, because the API server can accept it and then send an error.
func (r *renewal) openSuccessor(ctx context.Context) replacement {
	successor := r.source.send(ctx, r.options, &Call{informer: r.source.informer, IsRenewal: true})
	found := r.await(ctx, successor, r.timing.Grace, r.timing.Settle)
	if found.isSilent && successor.isAnswered() && successor.err == nil {
		return replacement{request: successor}
	}
	return found
}

// await follows a watch up to its first change. It drops bookmarks, because the cache's version must not move while
// two watches depend on it. Both limits start with the request.
func (r *renewal) await(ctx context.Context, request *watchRequest, forHeaders, forEvents time.Duration) replacement {
	select {
	case <-ctx.Done():
		return replacement{}
	case <-time.After(forHeaders):
		return replacement{isSilent: true}
	case <-request.answered:
	}
	if request.err != nil {
		return r.failed(request.err)
	}
	deadline := time.After(max(forEvents-time.Since(request.sentAt), r.timing.Settle))
	for {
		select {
		case <-ctx.Done():
			return replacement{}
		case <-deadline:
			return replacement{isSilent: true}
		case event, isOpen := <-request.events:
			switch {
			case ctx.Err() != nil:
				return replacement{}
			case !isOpen:
				return replacement{hasEnded: time.Since(request.sentAt) >= r.timing.Settle}
			case event.Type == watch.Error:
				return r.failed(apierrors.FromObject(event.Object))
			case event.Type == watch.Bookmark:
				r.source.informer.Health.noteAlive(true)
			default:
				// A change that has only just happened is about to reach the old watch too.
				time.Sleep(r.timing.Tick)
				return replacement{request: request, missed: &event}
			}
		}
	}
}

func (r *renewal) failed(err error) replacement {
	failed := cachestate.FailureOf(err)
	r.source.informer.Logger().V(1).Info("Cannot renew quiet watch", "reason", failed.Label)
	return replacement{failed: failed}
}

// claimConnectionOf returns true for the first dead watch on a connection, which all informers may share.
func (i *Informer) claimConnectionOf(dead *Call) bool {
	connection := dead.connection.Load()
	if connection == nil {
		return false
	}
	before := i.Group.Root().retiredConnection.Swap(connection)
	if before != nil && *before == *connection {
		return false
	}
	i.Logger().Info("Moving to a new connection after a dead watch")
	return true
}
