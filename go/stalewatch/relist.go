// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/flowcontrol"
)

// This file has what Settings.Relist adds.

const (
	checkTimeout = 30 * time.Second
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
	// All managers of the process share these rates, because a fault of the API server hits all informers at once.
	checkRate  = flowcontrol.NewTokenBucketPassiveRateLimiter(5, 10)
	relistRate = flowcontrol.NewTokenBucketPassiveRateLimiter(0.5, 10)

	// errRelist makes client-go list when a watch ends with it, and list consistently when a list fails with it.
	errRelist = apierrors.NewResourceExpired("Stalewatch has found the cache stale, and asks for a consistent list")
)

// claimCheck returns true at most once in each quiet period.
func (p *progress) claimCheck(quiet time.Duration, now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	isDue := min(now.Sub(p.movedAt), now.Sub(p.checkedAt)) >= quiet && parseVersion(p.version) > 0
	if !isDue || !checkRate.TryAccept() {
		return false
	}
	p.checkedAt = now
	return true
}

// check compares the informer with a consistent list of one object. A failure proves nothing about the watch.
func (s *observedSource) check(ctx context.Context, watched metav1.ListOptions) {
	// The renewal of the watch is due at the same time, and must not cancel the check.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkTimeout)
	defer cancel()
	before := s.informer.progress.current()
	options := metav1.ListOptions{LabelSelector: watched.LabelSelector, FieldSelector: watched.FieldSelector, Limit: 1}
	page, err := s.next.ListWithContext(ctx, options)
	if err != nil {
		s.informer.count(listFailures, failureOf(err).label, purposeHead)
		return
	}
	isRewound, isBehind := before.compare(page)
	s.informer.progress.noteCheck(before, isRewound, isBehind && !s.informer.isExempt, time.Now())
	withoutCount := before
	withoutCount.ignoresCounts = true
	if _, isCertain := withoutCount.compare(page); isBehind && !isCertain {
		s.informer.progress.noteOtherCount(before)
	}
}

// noteOtherCount is for a check whose only evidence is the number of objects, which an API server may estimate.
func (p *progress) noteOtherCount(before position) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.disputedCount = &before.objects
}

// compare does not take a newer version of the list as proof, because a change of any other type raises it too.
func (p position) compare(page runtime.Object) (isRewound, isBehind bool) {
	list, listErr := meta.ListAccessor(page)
	items, itemsErr := meta.ExtractList(page)
	if listErr != nil || itemsErr != nil {
		return false, false
	}
	own := parseVersion(p.version)
	if head := parseVersion(list.GetResourceVersion()); head <= own {
		return head > 0 && head < own, false
	}
	for _, item := range items {
		if object, err := meta.Accessor(item); err == nil && versionOf(object) > own {
			return false, true
		}
	}
	// A list with a selector has no count.
	if remaining := list.GetRemainingItemCount(); remaining != nil && !p.ignoresCounts {
		return false, len(items)+int(*remaining) != p.objects
	}
	return false, list.GetContinue() == "" && len(items) != p.objects
}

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

// claimRelist returns the reason for a list, or nothing if there is no proof or the rate forbids it.
func (p *progress) claimRelist(found evidence, watchAge time.Duration, now time.Time) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	isDue := found.isRewound || (found.missing >= stalledAfter && now.Sub(p.relistedAt) >= relistGap)
	if !isDue || !relistRate.TryAccept() {
		return ""
	}
	p.relistedAt = now
	p.needsList = true
	if found.isRewound {
		return relistRewind
	}
	// If even a new watch has not delivered the change, the one after the list is unlikely to work.
	if found.unchanged >= stalledAfter && watchAge < found.missing {
		p.silentUntil = now.Add(silenceHolds)
	}
	return relistVerification
}

func (p *progress) lastRelist() (askedAt time.Time, isPending bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.relistedAt, p.needsList
}

// isAfterList says whether a store with this version has taken in the last list. One from before a restore of etcd
// is ahead of the watch.
func (p *progress) isAfterList(stored uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return parseVersion(p.listed) <= stored && stored <= parseVersion(p.version)
}

// noteRelisted gives up the writes before a consistent list, once the store has taken it in. One that the store still
// lacks then will never come, as after a restore of etcd. The caller holds the mutex.
func (i *informer) noteRelisted() {
	askedAt, isPending := i.progress.lastRelist()
	if !isPending && askedAt.After(i.listedUntil) && i.progress.isAfterList(i.version) {
		i.listedUntil = askedAt
		i.highestWritten = min(i.highestWritten, i.version)
	}
}

// relist looks for proof that the cache is stale, and returns true if it has told client-go to list.
func (w *observedWatch) relist(ctx context.Context, now time.Time) bool {
	informer := w.informer
	if informer.progress.claimCheck(w.quiet, now) {
		go w.source.check(ctx, w.options)
	}
	found := evidence{cacheLag: informer.lag(now)}
	informer.progress.addTo(&found, now)
	// A list would only join the queue of a store that is behind its watch.
	if found.backlog > w.timing.settle {
		return false
	}
	// A new watch or a new connection may still bring the missing change, and costs less.
	if !found.isRewound && w.renewal != nil && informer.health.deadInARow() < stalledDeadWatches {
		return false
	}
	reason := informer.progress.claimRelist(found, now.Sub(w.openedAt), now)
	if reason == "" {
		return false
	}
	informer.logger().Info("Relisting stale cache", "type", informer.kind, "reason", reason)
	informer.count(relists, reason)
	informer.count(watchRestarts, restartRelist, purposeCache)
	w.sendError(ctx, errRelist)
	return true
}
