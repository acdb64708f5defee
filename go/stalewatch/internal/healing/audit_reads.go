// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"time"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

const (
	// objectsPerInterval is how many objects one informer may make the API server read per audit interval, on average.
	// That is ten ordinary pages.
	objectsPerInterval = 5000
	// checkedObjects limits the check of a quiet cache, which comes far more often than an audit.
	checkedObjects = 100
)

// auditReads chooses the cheapest list that answers an audit's question.
//
// Take an agent that caches the 100 Pods of its node, out of 20,000. The API server's watch cache finds them by an
// index, but etcd can't apply selectors, and would return all 20,000. So audits read the watch cache. The one thing
// that it can't show is that it's stuck itself, which looks like a quiet cache from here. For a quiet cache we
// therefore compare the watch cache's version with etcd's, and go to etcd only if it's behind. Before Kubernetes 1.31
// that is normal for an idle type, so those reads are rationed too.
type auditReads struct {
	informer *Informer
	// etcdAllowedAt is when the last filtered read from etcd has been paid off.
	etcdAllowedAt time.Time
}

// readAll compares every object.
func (r *auditReads) readAll(ctx context.Context, stored contents, isQuiet bool) (comparison, error) {
	if stored.isUnordered {
		return r.read(ctx, stored, listing{from: fromLatest})
	}
	if !isQuiet {
		return r.read(ctx, stored, listing{from: fromWatchCache})
	}
	head, isWatchCacheCurrent, err := r.readVersions(ctx, stored)
	switch {
	case err != nil || head.listVersion < max(stored.version, stored.written):
		return head, err
	case isWatchCacheCurrent || !r.mayReadEtcd():
		return r.read(ctx, stored, listing{from: fromWatchCache})
	default:
		return r.read(ctx, stored, listing{from: fromLatest})
	}
}

// readSample looks for signs that a quiet cache is stuck. Without audits, it compares at most one object.
func (r *auditReads) readSample(ctx context.Context, stored contents, isAudited bool) (comparison, error) {
	firstPage := 1
	if isAudited {
		firstPage = checkedObjects
	}
	if !r.informer.Scope.Load().IsFiltered() {
		return r.read(ctx, stored, listing{from: fromLatest, firstPage: firstPage})
	}
	head, isWatchCacheCurrent, err := r.readVersions(ctx, stored)
	usesWatchCache := isWatchCacheCurrent && r.hasWatchCache()
	switch {
	case err != nil || head.listVersion < max(stored.version, stored.written):
		return head, err
	case usesWatchCache && len(stored.objects) <= firstPage:
		return r.read(ctx, stored, listing{from: fromWatchCache})
	case usesWatchCache || !r.mayReadEtcd():
		return head, nil
	case isAudited:
		// etcd may read every object to fill one page, so we might as well compare them all.
		return r.read(ctx, stored, listing{from: fromLatest})
	default:
		return r.read(ctx, stored, listing{from: fromLatest, firstPage: firstPage})
	}
}

// readOne compares one object, as exactly as the API server allows.
func (r *auditReads) readOne(ctx context.Context, stored contents, key string) (found comparison, err error) {
	attempts := []listing{{from: fromExact, key: key}, {from: fromLatest, key: key}, {from: fromWatchCache}}
	if stored.isUnordered {
		attempts = attempts[1:]
	}
	for _, with := range attempts {
		found, err = r.informer.compare(ctx, stored, with)
		if err == nil || !cachestate.FailureOf(err).RefusesListing() {
			break
		}
	}
	return found, err
}

// hasWatchCache is false for a type such as Events, which never gets a bookmark. All of its lists come from etcd.
func (r *auditReads) hasWatchCache() bool {
	return r.informer.Source.sendsBookmarks.Load()
}

func (r *auditReads) mayReadEtcd() bool {
	return !time.Now().Before(r.etcdAllowedAt)
}

func (r *auditReads) read(ctx context.Context, stored contents, with listing) (comparison, error) {
	var scanned int
	if r.informer.Scope.Load().IsFiltered() && (with.from != fromWatchCache || !r.hasWatchCache()) {
		var err error
		if scanned, err = r.informer.countWithoutSelectors(ctx); err != nil {
			return comparison{}, err
		}
		// Paid in advance, because a list that times out has cost just as much.
		r.etcdAllowedAt = time.Now().Add(shareOf(defaultAuditEvery, scanned))
	}
	found, err := r.informer.compare(ctx, stored, with)
	found.cost = max(found.cost, scanned)
	return found, err
}

// shareOf returns how much of an interval it takes to pay for reading that many objects.
func shareOf(interval time.Duration, objects int) time.Duration {
	return time.Duration(float64(interval) * float64(objects) / objectsPerInterval)
}

// readVersions reads no object. The comparison has only etcd's version.
func (r *auditReads) readVersions(
	ctx context.Context, stored contents,
) (head comparison, isWatchCacheCurrent bool, err error) {
	head = comparison{storeVersion: stored.version, isLatest: true}
	if err := pageRate.Wait(ctx); err != nil {
		return head, false, err
	}
	isWatchCacheCurrent, err = watchCacheHasReached(ctx, r.informer, &head.listVersion)
	return head, isWatchCacheCurrent, err
}
