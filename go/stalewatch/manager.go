package stalewatch

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// limits end each wait.
type limits struct {
	// wait is for a write that the cache must receive.
	wait time.Duration
	// doubt is for a write that it may never receive.
	doubt time.Duration
	// check is the time between two checks of the writes that no event has ended.
	check time.Duration
}

var defaultLimits = limits{wait: 5 * time.Minute, doubt: 5 * time.Second, check: time.Second}

// defaultSyncPeriod is that of controller-runtime.
const defaultSyncPeriod = 10 * time.Hour

// NewManager is manager.New for a program with a [Gate]. It follows each write until the manager's cache contains it. That covers
// the manager's client, and any client that is built from GetConfig. It starts no informer, and sends no request of its own.
//
// The name, such as that of the program, is the label "name" of the metrics about caches.
func NewManager(name string, config *rest.Config, options manager.Options) (manager.Manager, error) {
	return newManager(name, config, options, defaultLimits)
}

func newManager(name string, config *rest.Config, options manager.Options, limits limits) (manager.Manager, error) {
	if name == "" || config == nil {
		return nil, fmt.Errorf("cannot create the manager %q: pass a name and a rest.Config", name)
	}
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, fmt.Errorf("cannot create the manager %q: %w", name, err)
	}
	registerMetrics()
	cluster := &cluster{name: name, host: server.Host, pathPrefix: strings.TrimSuffix(server.Path, "/"), syncPeriod: defaultSyncPeriod, limits: limits}
	config = rest.CopyConfig(config)
	config.Wrap(cluster.wrapTransport)
	options.Cache.HTTPClient = cluster.wrapClient(options.Cache.HTTPClient)
	options.Client.HTTPClient = cluster.wrapClient(options.Client.HTTPClient)

	newInformer := options.Cache.NewInformer
	if newInformer == nil {
		newInformer = toolscache.NewSharedIndexInformer
	}
	options.Cache.NewInformer = func(source toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
		created := newInformer(source, object, resync, indexers)
		allInformers.update(follow(cluster, created, source))
		cluster.hasInformer.Store(true)
		return created
	}

	if options.Cache.SyncPeriod != nil {
		cluster.syncPeriod = *options.Cache.SyncPeriod
	}
	baseContext := options.BaseContext
	if baseContext == nil {
		baseContext = context.Background
	}
	options.BaseContext = func() context.Context { return context.WithValue(baseContext(), clusterKey{}, cluster) }
	return manager.New(config, options)
}

// cluster is what the clients and the informers of one manager share.
type cluster struct {
	name        string
	host        string
	pathPrefix  string
	syncPeriod  time.Duration
	hasInformer atomic.Bool
	limits      limits

	// probing lets one informer at a time use probed, in which the transport leaves the URL of a probe.
	probing sync.Mutex
	probed  atomic.Pointer[url.URL]
}

type clusterKey struct{}

// clusterFrom returns nil unless the context comes from a manager of NewManager.
func clusterFrom(ctx context.Context) *cluster {
	found, _ := ctx.Value(clusterKey{}).(*cluster)
	return found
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

// informersFor returns the informers that may hold the target. One that has never synced serves no reads, so nothing waits for it.
func (c *cluster) informersFor(target target) []*informer {
	var found []*informer
	for _, each := range allInformers.list() {
		if each.cluster != c {
			continue
		}
		if scope := each.scope(); scope != nil && scope.covers(target) && each.hasSynced() && !each.IsStopped() {
			found = append(found, each)
		}
	}
	return found
}

// allInformers has those of each manager, because all share one registry of metrics.
var allInformers informerList

// informerList never changes a slice that it has returned.
type informerList struct {
	mu    sync.Mutex
	items []*informer
}

// update adds informers, and returns all. It removes the stopped ones, which would keep their objects and look like dead watches.
func (l *informerList) update(added ...*informer) []*informer {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.items = append(slices.DeleteFunc(slices.Clone(l.items), (*informer).IsStopped), added...)
	return l.items
}

func (l *informerList) list() []*informer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.items
}
