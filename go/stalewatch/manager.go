// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// NewManager is manager.New for a program with a [Gate]. It follows each write until the manager's cache contains it.
// That covers the manager's client, and any client that is built from GetConfig. Until then, cached reads return the
// result of the write. It starts no informer. Its only requests are version checks, audits, lists that stand in for a
// late event, watches that replace a quiet one in case that is frozen, and a relist once a cache is proven stale.
//
// The name is the label "name" of the metrics about caches. That of the first manager also names the program in alerts
// and dashboards.
func NewManager(name string, config *rest.Config, options manager.Options) (manager.Manager, error) {
	return Settings{}.NewManager(name, config, options)
}

// Settings change what the gates of a manager wait for, and how its caches heal. The zero value is the recommended
// setup.
type Settings struct {
	// MaxWait is the longest time for which a write that reads can't show delays the reconciles of its object. After
	// that they run, although the cache is stale. The default is 5 minutes.
	MaxWait time.Duration
	// WaitForCache holds an object until the cache has its writes, even if cached reads already show them. Set it if a
	// Reconciler reads an informer's store, or something that an event handler maintains. The package notices by itself
	// if the program has its own NewInformer or its own type of cache.
	WaitForCache bool
	// Exempt has an empty object of each type whose writes are not followed, in any version and form. They delay no
	// reconcile, change no read, and are no evidence of a stale cache. Use it for a type whose cache drops events for a
	// reason that its requests do not show. Types in the client's DisableFor need no entry here.
	Exempt []client.Object
	// AuditEvery is how often each cache is compared with the API server, to find events that its watch has lost. An
	// audit lists only metadata, and needs no further permission. Caches with over 5,000 objects are audited less often.
	// The default is 10 minutes, and a negative value turns audits off.
	AuditEvery time.Duration
	// DisableWatchRenewal leaves quiet watches alone. By default, the package replaces a watch that has been quiet for
	// 70 to 90 seconds as soon as a new one works, without a list.
	DisableWatchRenewal bool
	// DisableReadWait lets cached reads return at once. By default, a Get or List waits for up to 2 seconds per reconcile
	// after a write whose response doesn't tell what the cache will hold, such as one in another API version. After a
	// scale, an eviction, a binding or a collection delete, it waits for the event or a list of those objects.
	DisableReadWait bool
}

// NewManager is [NewManager] with these settings.
func (s Settings) NewManager(name string, config *rest.Config, options manager.Options) (manager.Manager, error) {
	chosen, err := s.policy(options.Logger)
	if err != nil {
		return nil, fmt.Errorf("cannot create the manager %q: %w", name, err)
	}
	return newManager(name, config, options, chosen)
}

func (s Settings) policy(logger logr.Logger) (coverage.Policy, error) {
	if logger.GetSink() == nil {
		logger = log.Log
	}
	waits, err := ownwrites.NewLimits(s.MaxWait)
	chosen := coverage.Policy{
		Healing: healing.NewPolicy(s.AuditEvery, !s.DisableWatchRenewal, logger),
		Writes:  ownwrites.Policy{Limits: waits, DelaysReads: !s.DisableReadWait, WaitsForCache: s.WaitForCache},
	}
	for _, object := range s.Exempt {
		chosen.Exempt = append(chosen.Exempt, object)
	}
	return chosen, err
}

func newManager(
	name string, config *rest.Config, options manager.Options, with coverage.Policy,
) (manager.Manager, error) {
	options.Cache.Scheme = cmp.Or(options.Cache.Scheme, options.Scheme)
	cluster, config, err := cover(name, config, &options.Cache, with, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot create the manager %q: %w", name, err)
	}
	noteDisabled(cluster, options.Client.Cache)
	options.NewCache = wrapNewCache(cluster, options.NewCache)
	registerMetrics()
	telemetry.ExportProgram(name)

	options.Client.HTTPClient = cluster.WrapClient(options.Client.HTTPClient)
	baseContext := options.BaseContext
	if baseContext == nil {
		baseContext = context.Background
	}
	options.BaseContext = func() context.Context { return cluster.IntoContext(baseContext()) }
	created, err := manager.New(config, options)
	if err != nil {
		return nil, err
	}
	cluster.Connect(cmp.Or(options.Cache.HTTPClient, created.GetHTTPClient()))
	if options.LeaderElection {
		cluster.Election = &ownwrites.Election{}
		noteWin := func(context.Context) error {
			cluster.Election.Win(cluster.Group)
			return nil
		}
		if err := created.Add(manager.RunnableFunc(noteWin)); err != nil {
			return nil, fmt.Errorf("cannot create the manager %q: %w", name, err)
		}
	}
	return &clusterManager{Manager: created, cluster: cluster}, nil
}

// clusterManager lets Gate.Options find the cluster before the first reconcile brings a context.
type clusterManager struct {
	manager.Manager
	cluster    *coverage.Cluster
	hasStarted atomic.Bool
}

func (m *clusterManager) Start(ctx context.Context) error {
	// A second call fails at once, and must not end what the first one is running.
	if !m.hasStarted.Swap(true) {
		defer m.cluster.Stop()
	}
	return m.Manager.Start(ctx)
}

// clusterOf returns nil unless the manager is the very one that NewManager has returned.
func clusterOf(mgr manager.Manager) *coverage.Cluster {
	if own, ok := mgr.(*clusterManager); ok {
		return own.cluster
	}
	return nil
}

// registerMetrics is not an init function, so that a program can register a metric of the same name first, and keep it.
var registerMetrics = sync.OnceFunc(func() { telemetry.Register(metrics.Registry, log.Log) })
