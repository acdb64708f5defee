// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// retryGap allows for one lost attempt of a controller's source, which asks for its informer every 10 seconds.
const retryGap = 25 * time.Second

// AwaitedTypes has the types that a controller wants to watch, but that the API server doesn't serve.
//
// If a CRD is missing at start-up, controller-runtime never creates an informer for it, so there is no watch to report.
// The controller's source just keeps asking the cache for one. A program that only probes for an optional CRD gets the
// same error, but asks rarely, or from a reconcile, or doesn't ask for an informer at all. So a type counts as awaited
// while the attempts keep coming, and is forgotten when one succeeds, when they stop, or when their context ends.
var AwaitedTypes = awaitedTypeSet{attempts: map[awaitedType]attempts{}}

type awaitedTypeSet struct {
	mu       sync.Mutex
	attempts map[awaitedType]attempts
}

// awaitedType has the name of the cache instead of its group, which must not outlive its manager here.
type awaitedType struct {
	cache string
	kind  schema.GroupVersionKind
}

type attempts struct {
	firstAt time.Time
	lastAt  time.Time
	// canceled is closed when the context of the last attempt ends.
	canceled <-chan struct{}
}

func (a attempts) haveEnded(now time.Time) bool {
	select {
	case <-a.canceled:
		return true
	default:
		return now.Sub(a.lastAt) > retryGap
	}
}

// NoteAttempt is not for one that has failed in a reconcile.
func (s *awaitedTypeSet) NoteAttempt(ctx context.Context, of *Group, kind schema.GroupVersionKind, err error) {
	key := awaitedType{of.Name, kind}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		delete(s.attempts, key)
		return
	}
	if !meta.IsNoMatchError(err) {
		return
	}
	now := time.Now()
	current := s.attempts[key]
	if current.haveEnded(now) {
		current.firstAt = now
	}
	s.attempts[key] = attempts{firstAt: current.firstAt, lastAt: now, canceled: ctx.Done()}
}

// overdue returns the values of byCache for each type that has been awaited for as long as a cache may take to sync.
// Only discovery knows the real plural, so the resource is a guess from the kind.
func (s *awaitedTypeSet) overdue(now time.Time) [][4]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found [][4]string
	for key, each := range s.attempts {
		if each.haveEnded(now) {
			delete(s.attempts, key)
		} else if now.Sub(each.firstAt) > cachestate.StalledAfter {
			resource, _ := meta.UnsafeGuessKindToResource(key.kind)
			found = append(found, [4]string{key.cache, resource.Group, resource.Version, resource.Resource})
		}
	}
	return found
}
