// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/flowcontrol"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

const (
	// relistGap is the shortest time between two lists of one informer for a missing change.
	relistGap = 5 * time.Minute
	// silenceHolds lasts until the next relist, if changes keep going missing.
	silenceHolds = 2 * relistGap
)

// The values of the label "reason" of stalewatch_relists_total.
const (
	relistRewind       = "rewind"
	relistVerification = "verification"
)

var (
	// All managers of the process share this rate, because a fault of the API server hits all informers at once.
	relistRate = flowcontrol.NewTokenBucketPassiveRateLimiter(0.5, 10)

	// errRelist makes client-go list when a watch ends with it, and list consistently when a list fails with it.
	errRelist = apierrors.NewResourceExpired("Stalewatch has found the cache stale, and asks for a consistent list")
)

// noteCheck ignores the result of a comparison if the watch has moved since.
func (p *progress) noteCheck(before position, isRewound, isBehind bool, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.position != before {
		return
	}
	p.isRewound = p.isRewound || isRewound
	if isBehind && p.behindSince.IsZero() {
		p.behindSince = now
	}
}

// noteLost is for differences that have turned out to be no sign of a silent watch.
func (p *progress) noteLost(wantsList bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hasLostEvents = wantsList
	p.behindSince = time.Time{}
}

func (p *progress) isBehind() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.behindSince.IsZero()
}

// hasProof is true from an audit's evidence that the cache is stale until that is over.
func (p *progress) hasProof() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.isRewound || p.hasLostEvents || !p.behindSince.IsZero()
}

func (p *progress) awaitsList() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hasLostEvents || p.needsList
}

// claimRelist returns the reason for a list, or nothing if there is no proof or the rate forbids it.
func (p *progress) claimRelist(found cachestate.Evidence, watchAge time.Duration, now time.Time) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	staysMissing := found.Missing >= cachestate.StalledAfter && now.Sub(p.relistedAt) >= relistGap
	if isDue := found.IsRewound || p.hasLostEvents || staysMissing; !isDue || !relistRate.TryAccept() {
		return ""
	}
	p.relistedAt = now
	p.needsList = true
	if found.IsRewound {
		return relistRewind
	}
	// If even a new watch has not delivered the change, the one after the list is unlikely to work.
	if staysMissing && found.Unchanged >= cachestate.StalledAfter && watchAge < found.Missing {
		p.silentUntil = now.Add(silenceHolds)
	}
	return relistVerification
}

func (p *progress) LastRelist() (askedAt time.Time, isPending bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.relistedAt, p.needsList
}

// isAfterList says whether a store with this version has taken in the last list. One from before a restore of etcd
// is ahead of the watch.
func (p *progress) isAfterList(stored uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return apiserver.ParseVersion(p.listed) <= stored && stored <= apiserver.ParseVersion(p.version)
}

// relist looks for proof that the cache is stale, and returns true if it has told client-go to list.
func (w *observedWatch) relist(ctx context.Context, now time.Time) bool {
	informer := w.informer
	found := cachestate.Evidence{CacheLag: informer.Lag(now)}
	informer.Progress.addTo(&found, now)
	// A list would only join the queue of a store that is behind its watch.
	if found.Backlog > w.timing.Settle {
		return false
	}
	informer.Audit.runIfDue(ctx, w.quiet, now)
	// A new watch or a new connection may still bring the missing change, and costs less.
	if !found.IsRewound && w.renewal != nil && informer.Health.deadInARow() < cachestate.StalledDeadWatches {
		return false
	}
	reason := informer.Progress.claimRelist(found, now.Sub(w.openedAt), now)
	if reason == "" {
		return false
	}
	informer.Logger().Info("Relisting stale cache", "type", informer.kind, "reason", reason)
	informer.Count(telemetry.Relists, reason)
	informer.Count(telemetry.WatchRestarts, restartRelist, PurposeCache)
	w.sendError(ctx, errRelist)
	return true
}

// RelistedSince returns when the package last asked for a list, once a store with this version has taken that in.
func (i *Informer) RelistedSince(stored uint64) time.Time {
	if askedAt, isPending := i.Progress.LastRelist(); !isPending && i.Progress.isAfterList(stored) {
		return askedAt
	}
	return time.Time{}
}
