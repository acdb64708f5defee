// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// cluster is what the clients and the informers of one manager share.
type cluster struct {
	name           string
	host           string
	pathPrefix     string
	syncPeriod     time.Duration
	specialPeriods []time.Duration
	limits         limits
	timing         watchTiming
	renews         bool
	relists        bool
	// auditEvery is 0 without audits.
	auditEvery  time.Duration
	metadata    metadata.Interface
	logger      logr.Logger
	scheme      *runtime.Scheme
	exempt      map[schema.GroupKind]bool
	hasInformer atomic.Bool
	replays     replays
	// retiredConnection is the last one that has had a dead watch.
	retiredConnection atomic.Pointer[net.Conn]
	// controllers has the name of each running gate as a key.
	controllers sync.Map
	// pendingEvents has the *pendingEvents of each gate's queue as a key.
	pendingEvents sync.Map
}

// limits end each wait.
type limits struct {
	// wait is for a write that the cache must receive.
	wait time.Duration
	// doubt is for a write that it may never receive.
	doubt time.Duration
	// check is the time between two polls of an informer.
	check time.Duration
}

func (l limits) of(missing *missingWrite) time.Duration {
	if missing.isCertain {
		return l.wait
	}
	return l.doubt
}

func (c *cluster) wrapTransport(next http.RoundTripper) http.RoundTripper {
	return &transport{cluster: c, next: next}
}

// wrapClient leaves nil as it is, so that the manager creates a client from its configuration.
func (c *cluster) wrapClient(client *http.Client) *http.Client {
	if client == nil {
		return nil
	}
	wrapped := *client
	if wrapped.Transport == nil {
		wrapped.Transport = http.DefaultTransport
	}
	wrapped.Transport = c.wrapTransport(wrapped.Transport)
	return &wrapped
}

// newInformerFunc is the option NewInformer of a cache.
type newInformerFunc = func(
	toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers,
) toolscache.SharedIndexInformer

// wrapNewInformer follows each informer that the option creates, or client-go if it is nil.
func (c *cluster) wrapNewInformer(create newInformerFunc) newInformerFunc {
	// A program with its own informers may rely on their type.
	timesHandlers := create == nil
	if create == nil {
		create = toolscache.NewSharedIndexInformer
	}
	return func(
		source toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers,
	) toolscache.SharedIndexInformer {
		// The cache has just looked up the same type. If it has used another scheme, the type is not exempt.
		kind, _ := apiutil.GVKForObject(example, c.scheme)
		followed := &informer{cluster: c, kind: kind.GroupKind().String(), isExempt: c.exempt[kind.GroupKind()]}
		followed.syncPeriod = c.withoutJitter(resync)
		created := create(observeSource(followed, source), example, resync, indexers)
		followed.follow(created)
		c.hasInformer.Store(true)
		if timesHandlers {
			return timeHandlers(created, &followed.handlers)
		}
		return created
	}
}

// informersFor returns the informers that may receive a write to the target.
func (c *cluster) informersFor(written target) []*informer {
	var found []*informer
	for _, each := range allInformers.list() {
		if each.cluster != c || each.isExempt || !each.hasAnswer.Load() {
			continue
		}
		if scope := each.scope.Load(); scope != nil && scope.covers(written) {
			found = append(found, each)
		}
	}
	return found
}
