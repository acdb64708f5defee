// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/syncperiod"
)

// coveredCache shows the package what the program asks of a cache, and makes its reads include the process's writes.
type coveredCache struct {
	cache.Cache
	cluster *coverage.Cluster
}

// wrapNewCache wraps the cache that the option creates, or controller-runtime if it is nil.
func wrapNewCache(covered *coverage.Cluster, create cache.NewCacheFunc) cache.NewCacheFunc {
	if create == nil {
		create = cache.New
	}
	return func(config *rest.Config, options cache.Options) (cache.Cache, error) {
		created, err := create(config, options)
		// A program with its own kind of cache may rely on that type.
		isWrapped := err == nil && isFromControllerRuntime(created)
		covered.Writes.NoteCache(isWrapped)
		if !isWrapped {
			return created, err
		}
		return &coveredCache{Cache: created, cluster: covered}, nil
	}
}

func isFromControllerRuntime(created cache.Cache) bool {
	actual := reflect.TypeOf(created)
	home := reflect.TypeFor[cache.Options]().PkgPath()
	return actual != nil && actual.Kind() == reflect.Pointer && actual.Elem().PkgPath() == home
}

// NeedLeaderElection gives the manager's Add the same answer as the wrapped cache would.
func (c *coveredCache) NeedLeaderElection() bool {
	runnable, hasAnswer := c.Cache.(manager.LeaderElectionRunnable)
	return !hasAnswer || runnable.NeedLeaderElection()
}

func (c *coveredCache) GetInformer(
	ctx context.Context, object client.Object, options ...cache.InformerGetOption,
) (cache.Informer, error) {
	found, err := c.Cache.GetInformer(ctx, object, options...)
	kind, kindErr := apiserver.KindOf(object, c.cluster.Writes.Scheme)
	if kindErr == nil && (err == nil || controller.ReconcileIDFromContext(ctx) == "") {
		healing.AwaitedTypes.NoteAttempt(ctx, c.cluster.Group, kind, err)
	}
	return found, err
}

func (c *coveredCache) IndexField(
	ctx context.Context, object client.Object, field string, extract client.IndexerFunc,
) error {
	err := c.Cache.IndexField(ctx, object, field, extract)
	if err == nil {
		c.cluster.Writes.NoteIndex(object, field, func(indexed apiserver.Object) []string { return extract(indexed) })
	}
	return err
}

func (c *coveredCache) Get(
	ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption,
) error {
	return c.cluster.Writes.Get(ctx, key, object, func(into apiserver.Object) error {
		return c.Cache.Get(ctx, key, into, options...)
	})
}

func (c *coveredCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	applied := func() ownwrites.ListOptions {
		all := (&client.ListOptions{}).ApplyOptions(options)
		return ownwrites.ListOptions{
			Namespace: all.Namespace, LabelSelector: all.LabelSelector, FieldSelector: all.FieldSelector, Limit: int(all.Limit),
		}
	}
	return c.cluster.Writes.List(ctx, list, applied, func(limit int) error {
		if limit == 0 {
			return c.Cache.List(ctx, list, options...)
		}
		return c.Cache.List(ctx, list, append(slices.Clip(options), client.Limit(limit))...)
	})
}

// noteDisabled takes the options of the cache's client.
func noteDisabled(covered *coverage.Cluster, options *client.CacheOptions) {
	if options == nil {
		return
	}
	for _, object := range options.DisableFor {
		covered.Writes.NoteDisabled(object)
	}
}

// cover changes the options of a cache so that the package follows its informers, and returns the rest.Config to create
// it with. home is nil for the manager's own cache.
func cover(
	name string, config *rest.Config, options *cache.Options, with coverage.Policy, home *coverage.Cluster,
) (*coverage.Cluster, *rest.Config, error) {
	covered, config, err := coverage.New(name, config, cmp.Or(options.Scheme, scheme.Scheme), with)
	if err != nil {
		return nil, nil, err
	}
	covered.JoinManager(home)
	covered.SyncPeriod, covered.SpecialPeriods = syncperiod.Default, specialPeriods(*options)
	if options.SyncPeriod != nil {
		covered.SyncPeriod = *options.SyncPeriod
	}
	options.NewInformer = covered.WrapNewInformer(options.NewInformer)
	options.HTTPClient = covered.WrapClient(options.HTTPClient)
	return covered, config, nil
}

// specialPeriods returns the sync periods that the options set for single types or namespaces.
func specialPeriods(options cache.Options) []time.Duration {
	var periods []time.Duration
	for _, ofNamespace := range options.DefaultNamespaces {
		periods = appendSyncPeriod(periods, ofNamespace)
	}
	for _, ofType := range options.ByObject {
		periods = appendSyncPeriod(periods, ofType)
		for _, ofNamespace := range ofType.Namespaces {
			periods = appendSyncPeriod(periods, ofNamespace)
		}
	}
	slices.Sort(periods)
	return periods
}
