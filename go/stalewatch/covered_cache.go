// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// coveredCache shows the package what the program asks of a cache, and makes its reads include the process's writes.
type coveredCache struct {
	cache.Cache
	cluster *cluster
}

// wrapNewCache wraps the cache that the option creates, or controller-runtime if it is nil.
func (c *cluster) wrapNewCache(create cache.NewCacheFunc) cache.NewCacheFunc {
	if create == nil {
		create = cache.New
	}
	return func(config *rest.Config, options cache.Options) (cache.Cache, error) {
		created, err := create(config, options)
		// A program with its own kind of cache may rely on that type.
		if err != nil || !isFromControllerRuntime(created) {
			// Its reads stay unseen, so any type may be read from it.
			for _, isReadLive := range c.readLive {
				isReadLive.Store(false)
			}
			return created, err
		}
		c.seesReads.Store(true)
		return &coveredCache{Cache: created, cluster: c}, nil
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
	if kind, kindErr := apiutil.GVKForObject(object, c.cluster.scheme); kindErr == nil {
		awaitedTypes.noteAttempt(ctx, c.cluster, kind, err)
	}
	return found, err
}

func (c *coveredCache) IndexField(
	ctx context.Context, object client.Object, field string, extract client.IndexerFunc,
) error {
	err := c.Cache.IndexField(ctx, object, field, extract)
	if err == nil {
		c.cluster.indexes.Store(indexKey{c.cluster.typeOf(object), field}, extract)
	}
	return err
}

func (c *coveredCache) Get(
	ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption,
) error {
	c.noteRead(object)
	from := c.lagging(ctx, object)
	if from == nil {
		return c.Cache.Get(ctx, key, object, options...)
	}
	c.awaitWrites(ctx, from, cachedRead{key: key})
	return c.getOverlaid(ctx, from, key, object, options)
}

func (c *coveredCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	c.noteRead(list)
	from := c.lagging(ctx, list)
	if from == nil {
		return c.Cache.List(ctx, list, options...)
	}
	applied := (&client.ListOptions{}).ApplyOptions(options)
	read := cachedRead{key: client.ObjectKey{Namespace: applied.Namespace}, options: applied}
	c.awaitWrites(ctx, from, read)
	return c.listOverlaid(ctx, from, read, list, options)
}

// lagging returns the informers that serve the read and lack a write. It's the only cost of a read while none does.
func (c *coveredCache) lagging(ctx context.Context, into runtime.Object) (found []*informer) {
	var wanted cachedType
	for _, each := range allInformers.list() {
		if each.cluster != c.cluster || (each.overlay.count.Load() == 0 && each.awaitedCount.Load() == 0) {
			continue
		}
		if wanted.Empty() {
			wanted = c.cluster.typeOf(into)
		}
		if each.cachedType == wanted {
			found = append(found, each)
		}
	}
	if found == nil {
		return nil
	}
	if current := runFrom(ctx); current != nil && current.isMeasureOnly {
		return nil
	}
	return found
}

// awaitWrites may wait for several informers, one for each namespace of the cache. They share one deadline.
func (c *coveredCache) awaitWrites(ctx context.Context, from []*informer, read cachedRead) {
	began := time.Now()
	for _, each := range from {
		if c.cluster.delaysReads && each.awaitedCount.Load() > 0 {
			each.awaitWrites(ctx, read, began)
		}
	}
}

// noteRead finds the types in DisableFor that the program reads from the cache after all, as with a second client.
func (c *coveredCache) noteRead(into runtime.Object) {
	if len(c.cluster.readLive) == 0 {
		return
	}
	if isReadLive := c.cluster.readLive[c.cluster.typeOf(into).GroupKind()]; isReadLive != nil {
		isReadLive.Store(false)
	}
}
