// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// coveredCache shows the package what the program asks of a cache.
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
		return &coveredCache{Cache: created, cluster: c}, nil
	}
}

func isFromControllerRuntime(created cache.Cache) bool {
	actual := reflect.TypeOf(created)
	home := reflect.TypeFor[cache.Options]().PkgPath()
	return actual != nil && actual.Kind() == reflect.Pointer && actual.Elem().PkgPath() == home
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

func (c *coveredCache) Get(
	ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption,
) error {
	c.noteRead(object)
	return c.Cache.Get(ctx, key, object, options...)
}

func (c *coveredCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	c.noteRead(list)
	return c.Cache.List(ctx, list, options...)
}

// noteRead finds the types in DisableFor that the program reads from the cache after all, as with a second client.
func (c *coveredCache) noteRead(read runtime.Object) {
	if len(c.cluster.readLive) == 0 {
		return
	}
	kind, _ := apiutil.GVKForObject(read, c.cluster.scheme)
	if meta.IsListType(read) {
		kind.Kind = strings.TrimSuffix(kind.Kind, "List")
	}
	if isReadLive := c.cluster.readLive[kind.GroupKind()]; isReadLive != nil {
		isReadLive.Store(false)
	}
}
