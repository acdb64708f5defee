// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// defaultFirstListLimit leaves most of controller-runtime's two minutes for a cache to sync.
const defaultFirstListLimit = 30 * time.Second

// firstList keeps an informer from starting with objects that are older than its process.
//
// Unless it streams its list, client-go starts with whatever the API server's watch cache has. If that is behind, a
// restarted operator acts on a spec that the user has already changed. So we first check that the watch cache has
// reached etcd's version. If it hasn't, the list goes to etcd instead. Where that would mean scanning a large type for
// a few objects, or where it has already failed, we wait for the watch cache, and in the end start without it.
type firstList struct {
	mu sync.Mutex
	// deadline holds across client-go's retries. It's zero until the API server can be reached, and once its watch cache
	// has caught up.
	deadline     time.Time
	hasTriedEtcd bool
	hasGivenUp   bool
	wentToEtcd   atomic.Bool
}

// prepare returns the request to send in place of the informer's.
func (f *firstList) prepare(listing *Informer, request *http.Request) *http.Request {
	query := request.URL.Query()
	switch version := query.Get("resourceVersion"); {
	case query.Has("watch") || version == "":
		return request
	case version == apiserver.AnyVersion:
		return f.avoidOldObjects(listing, request)
	case f.wentToEtcd.Load():
		return withoutPages(request)
	default:
		return request
	}
}

func (f *firstList) avoidOldObjects(listing *Informer, request *http.Request) *http.Request {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.hasGivenUp {
		return request
	}
	if f.deadline.IsZero() {
		f.deadline = time.Now().Add(listing.Group.firstListLimit)
	}
	ctx, cancel := context.WithDeadline(request.Context(), f.deadline)
	defer cancel()
	var head uint64
	for ctx.Err() == nil {
		isCurrent, err := watchCacheHasReached(ctx, listing, &head)
		switch {
		case ctx.Err() != nil:
		case isCurrent:
			// The list may still fail for minutes, as while a conversion webhook is starting.
			f.deadline = time.Time{}
			return request
		case err == nil && f.claimEtcd(ctx, listing):
			f.wentToEtcd.Store(true)
			return asConsistentList(request)
		case err != nil && !cachestate.FailureOf(err).IsOverload():
			// The list is about to meet the same error, and reports it better.
			f.deadline = time.Time{}
			return request
		}
		select {
		case <-ctx.Done():
		case <-time.After(listing.Group.Timing.Tick):
		}
	}
	if request.Context().Err() == nil {
		f.hasGivenUp = true
		listing.Count(telemetry.ListFailures, cachestate.LabelVersionTooLarge, purposeHead)
		listing.Logger().Error(nil, "Starting with objects that may be out of date",
			"waited", listing.Group.firstListLimit.String(),
			"remedy", "The API server couldn't show that its own cache is up to date. Check it and etcd.")
	}
	return request
}

// watchCacheHasReached reads etcd's version into head, unless an earlier call has done so.
func watchCacheHasReached(ctx context.Context, listing *Informer, head *uint64) (hasReached bool, err error) {
	if *head == 0 {
		if *head, err = listing.ProbeVersion(ctx, ""); err != nil {
			return false, err
		}
	}
	inMemory, err := listing.ProbeVersion(ctx, apiserver.AnyVersion)
	return err == nil && inMemory >= *head, err
}

// claimEtcd returns true at most once.
func (f *firstList) claimEtcd(ctx context.Context, listing *Informer) bool {
	if f.hasTriedEtcd {
		return false
	}
	f.hasTriedEtcd = true
	if !listing.Scope.Load().IsFiltered() {
		return true
	}
	scanned, err := listing.countWithoutSelectors(ctx)
	return err == nil && scanned <= objectsPerInterval
}

func asConsistentList(request *http.Request) *http.Request {
	return withoutParameters(request, "resourceVersion", "resourceVersionMatch")
}

// withoutPages undoes what client-go concludes from a first list in several pages: that the type has no watch cache, so
// that it may as well relist in pages. With a limit, the API server returns exactly the version that the informer
// already has. If the watch cache can't resume from that, as after a restart, the informer would list the same old
// objects over and over until etcd compacts them.
func withoutPages(request *http.Request) *http.Request {
	return withoutParameters(request, "limit")
}

func withoutParameters(request *http.Request, names ...string) *http.Request {
	query := request.URL.Query()
	for _, name := range names {
		query.Del(name)
	}
	request = request.Clone(request.Context())
	request.URL.RawQuery = query.Encode()
	return request
}
