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
)

// coveredCache shows the package what the program asks of a cache, and makes its reads include the process's writes.
type coveredCache struct {
	cache.Cache
	cluster *cluster
}

// wrapNewCache wraps the cache that the option creates, or controller-runtime if it is nil.
func wrapNewCache(covered *cluster, create cache.NewCacheFunc) cache.NewCacheFunc {
	if create == nil {
		create = cache.New
	}
	return func(config *rest.Config, options cache.Options) (cache.Cache, error) {
		created, err := create(config, options)
		// A program with its own kind of cache may rely on that type.
		isWrapped := err == nil && isFromControllerRuntime(created)
		covered.writes.noteCache(isWrapped)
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
	kind, kindErr := kindOf(object, c.cluster.writes.scheme)
	if kindErr == nil && (err == nil || controller.ReconcileIDFromContext(ctx) == "") {
		awaitedTypes.noteAttempt(ctx, c.cluster.group, kind, err)
	}
	return found, err
}

func (c *coveredCache) IndexField(
	ctx context.Context, object client.Object, field string, extract client.IndexerFunc,
) error {
	err := c.Cache.IndexField(ctx, object, field, extract)
	if err == nil {
		c.cluster.writes.noteIndex(object, field, func(indexed apiObject) []string { return extract(indexed) })
	}
	return err
}

func (c *coveredCache) Get(
	ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption,
) error {
	return c.cluster.writes.get(ctx, key, object, func(into apiObject) error {
		return c.Cache.Get(ctx, key, into, options...)
	})
}

func (c *coveredCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	applied := func() listOptions {
		all := (&client.ListOptions{}).ApplyOptions(options)
		return listOptions{
			namespace: all.Namespace, labelSelector: all.LabelSelector, fieldSelector: all.FieldSelector, limit: int(all.Limit),
		}
	}
	return c.cluster.writes.list(ctx, list, applied, func(limit int) error {
		if limit == 0 {
			return c.Cache.List(ctx, list, options...)
		}
		return c.Cache.List(ctx, list, append(slices.Clip(options), client.Limit(limit))...)
	})
}

// noteDisabled takes the options of the cache's client.
func noteDisabled(covered *cluster, options *client.CacheOptions) {
	if options == nil {
		return
	}
	for _, object := range options.DisableFor {
		covered.writes.noteDisabled(object)
	}
}

// cover changes the options of a cache so that the package follows its informers, and returns the rest.Config to create
// it with. home is nil for the manager's own cache.
func cover(
	name string, config *rest.Config, options *cache.Options, with policy, home *cluster,
) (*cluster, *rest.Config, error) {
	covered, config, err := newCluster(name, config, cmp.Or(options.Scheme, scheme.Scheme), with)
	if err != nil {
		return nil, nil, err
	}
	covered.joinManager(home)
	covered.syncPeriod, covered.specialPeriods = defaultSyncPeriod, specialPeriods(*options)
	if options.SyncPeriod != nil {
		covered.syncPeriod = *options.SyncPeriod
	}
	options.NewInformer = covered.wrapNewInformer(options.NewInformer)
	options.HTTPClient = covered.wrapClient(options.HTTPClient)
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
