// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// cluster is what the clients and the informers of one cache share.
type cluster struct {
	policy
	name           string
	host           string
	pathPrefix     string
	syncPeriod     time.Duration
	specialPeriods []time.Duration
	scheme         *runtime.Scheme
	listVersions   versionLister
	listObjects    objectLister
	// readLive has the types in the client's DisableFor. No reconcile waits for such a type, unless the program turns
	// out to read it from the cache in some other way.
	readLive map[schema.GroupKind]*atomic.Bool
	// indexes maps each indexKey to its client.IndexerFunc.
	indexes     sync.Map
	hasInformer atomic.Bool
	// seesReads is false if the program has its own type of cache.
	seesReads atomic.Bool
	// decoder reads the responses to writes.
	decoder func() runtime.Decoder
	// home is the manager's cluster if this one belongs to a further cache, and otherwise nil.
	home *cluster
	// relays is nil unless the cluster comes from WrapConfig, and has no manager.
	relays *relays

	// Only the manager's cluster has controllers, which maps the name of each running gate to that gate.
	controllers sync.Map
	// election is nil without leader election.
	election *election
	// troubleAt is when a request last found an API server unavailable or overloaded, or nil.
	troubleAt atomic.Pointer[time.Time]
	// lifetime ends when the manager's Start returns.
	lifetime context.Context
	end      context.CancelFunc

	// Only a root uses the other fields.
	replays    replays
	deliveries deliveries
	// retiredConnection is the last one that has had a dead watch.
	retiredConnection atomic.Pointer[net.Conn]
	// pendingEvents has the *pendingEvents of each gate's queue as a key.
	pendingEvents sync.Map
}

// policy is the result of the Settings, and applies to all caches of a manager.
type policy struct {
	limits        limits
	timing        watchTiming
	renews        bool
	delaysReads   bool
	waitsForCache bool
	// auditEvery is 0 without audits.
	auditEvery     time.Duration
	firstListLimit time.Duration
	exempt         map[schema.GroupKind]bool
	logger         logr.Logger
}

// cover changes the options of a cache so that the package follows its informers, and returns the rest.Config to create
// it with. Call connect before the cache starts.
func cover(name string, config *rest.Config, options *cache.Options, with policy) (*cluster, *rest.Config, error) {
	if name == "" || config == nil {
		return nil, nil, errors.New("pass a name and a rest.Config")
	}
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, nil, err
	}
	covered := &cluster{
		policy:         with,
		name:           name,
		host:           server.Host,
		pathPrefix:     strings.TrimSuffix(server.Path, "/"),
		syncPeriod:     defaultSyncPeriod,
		specialPeriods: specialPeriods(*options),
		scheme:         cmp.Or(options.Scheme, scheme.Scheme),
	}
	covered.decoder = sync.OnceValue(func() runtime.Decoder {
		return serializer.NewCodecFactory(covered.scheme).UniversalDeserializer()
	})
	if options.SyncPeriod != nil {
		covered.syncPeriod = *options.SyncPeriod
	}
	config = rest.CopyConfig(config)
	config.Wrap(covered.wrapTransport)
	options.NewInformer = covered.wrapNewInformer(options.NewInformer)
	return covered, config, nil
}

// connect takes the HTTP client of the cache, for the package's own lists.
func (c *cluster) connect(config *rest.Config, httpClient *http.Client) error {
	api, err := newListClient(config, httpClient)
	c.listVersions, c.listObjects = api.versions, api.objects
	return err
}

func (c *cluster) noteExempt(objects []client.Object) error {
	for _, object := range objects {
		kind, err := apiutil.GVKForObject(object, c.scheme)
		if err != nil {
			return fmt.Errorf("add the exempt type to its scheme: %w", err)
		}
		c.exempt[kind.GroupKind()] = true
	}
	return nil
}

// noteDisabled takes the options of the cache's client, which reports a type that the scheme lacks.
func (c *cluster) noteDisabled(options *client.CacheOptions) {
	if options == nil {
		return
	}
	c.readLive = map[schema.GroupKind]*atomic.Bool{}
	for _, object := range options.DisableFor {
		if kind, err := apiutil.GVKForObject(object, c.scheme); err == nil {
			c.readLive[kind.GroupKind()] = &atomic.Bool{}
			c.readLive[kind.GroupKind()].Store(true)
		}
	}
}

// stop is for the manager's cluster. The last poll of each informer finds that it has stopped, or has never run.
func (c *cluster) stop() {
	c.end()
	for _, each := range allInformers.list() {
		if each.cluster == c {
			each.poller.wake()
		}
	}
}

// hasEnded is for the manager's cluster.
func (c *cluster) hasEnded() bool {
	return c.lifetime.Err() != nil
}

// isRemote is true for a further cache with another API server than the manager's.
func (c *cluster) isRemote() bool {
	return c.home != nil && (c.host != c.home.host || c.pathPrefix != c.home.pathPrefix)
}

// root is the same for all caches of the manager's API server, because a write to it concerns them all.
func (c *cluster) root() *cluster {
	if c.home == nil || c.isRemote() {
		return c
	}
	return c.home
}

func (c *cluster) ofManager() *cluster {
	return cmp.Or(c.home, c)
}

// limits end each wait.
type limits struct {
	// wait is for a write that the cache must receive, or that the API server is asked about.
	wait time.Duration
	// doubt is for any other write.
	doubt time.Duration
	// hold is for how long a write holds its object although reads show it.
	hold time.Duration
	// event is for how long a lookup waits for the event that would make it unnecessary.
	event time.Duration
	// check is the time between two polls of an informer.
	check time.Duration
}

// of needs the informer's mutex.
func (l limits) of(row *ownWrite) time.Duration {
	isAsked := row.lookup.head > 0 || !row.lookup.plannedAt.IsZero()
	if row.isCertain || isAsked || row.lookup.readsBack {
		return l.wait
	}
	return l.doubt
}

// wrapTransport doesn't wrap twice, because a further cache often gets the manager's rest.Config or HTTP client.
func (c *cluster) wrapTransport(next http.RoundTripper) http.RoundTripper {
	for inner, isWrapper := next.(utilnet.RoundTripperWrapper); isWrapper; {
		if own, isOwn := inner.(*transport); isOwn && own.cluster.root() == c.root() {
			return next
		}
		inner, isWrapper = inner.WrappedRoundTripper().(utilnet.RoundTripperWrapper)
	}
	return &transport{cluster: c, next: next}
}

// wrapClient leaves nil as it is, so that the manager creates a client from its configuration.
func (c *cluster) wrapClient(httpClient *http.Client) *http.Client {
	if httpClient == nil {
		return nil
	}
	wrapped := *httpClient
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
		kind := c.typeOf(example)
		followed := &informer{cluster: c, kind: kind.GroupKind().String(), isExempt: c.exempt[kind.GroupKind()]}
		followed.cachedType = kind
		followed.objectType = reflect.TypeOf(example)
		followed.isOverlaid = timesHandlers
		// controller-runtime starts with only the namespace index, and the program adds its own through our wrapper.
		followed.storeLock.isHarmless.Store(timesHandlers && c.relays == nil)
		followed.isReadLive = c.readLive[kind.GroupKind()]
		followed.audit = newAudit(followed)
		followed.syncPeriod = c.withoutJitter(resync)
		created := create(observeSource(followed, source), example, resync, indexers)
		followed.follow(created)
		c.hasInformer.Store(true)
		if timesHandlers {
			return timeHandlers(created, &followed.handlers)
		}
		// Any other informer is polled from its first request on, but this one may never use the source that we follow.
		followed.poller.wake()
		return created
	}
}

// informersFor returns the informers that may receive a write to the target.
func (c *cluster) informersFor(written target) []*informer {
	var found []*informer
	for _, each := range allInformers.list() {
		if each.cluster.root() == c.root() && each.receivesWrites() && each.scope.Load().covers(written) {
			found = append(found, each)
		}
	}
	return found
}

func (i *informer) receivesWrites() bool {
	// A mirror has a write before the store does, so it can't end a wait.
	return !i.isExempt && i.relay == nil && i.hasAnswer.Load() && !i.isUnordered.Load() && i.scope.Load() != nil
}
