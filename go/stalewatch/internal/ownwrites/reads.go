// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// Get makes a cached Get include the process's writes. read gets the key from the cache.
func (k *Tracker) Get(
	ctx context.Context, key types.NamespacedName, into apiserver.Object, read func(apiserver.Object) error,
) error {
	k.noteRead(into)
	from := k.lagging(ctx, into)
	if from == nil {
		return read(into)
	}
	k.awaitWrites(ctx, from, cachedRead{key: key})
	return getOverlaid(ctx, from, key, into, read)
}

// List does the same for a List. read fills it from the cache, with another limit unless that is 0. options is only
// called if a write is missing.
func (k *Tracker) List(
	ctx context.Context, into runtime.Object, options func() ListOptions, read func(limit int) error,
) error {
	k.noteRead(into)
	from := k.lagging(ctx, into)
	if from == nil {
		return read(0)
	}
	applied := options()
	asked := cachedRead{key: types.NamespacedName{Namespace: applied.Namespace}, options: &applied}
	k.awaitWrites(ctx, from, asked)
	return listOverlaid(ctx, from, asked, into, read)
}

// lagging returns the tables whose informers serve the read and lack a write. It's the only cost of a read while
// none does.
func (k *Tracker) lagging(ctx context.Context, into runtime.Object) (found []*table) {
	var wanted cachedType
	for _, followed := range healing.AllInformers.List() {
		each := tableOf(followed)
		if each.tracker != k || (each.overlay.count.Load() == 0 && each.awaitedCount.Load() == 0) {
			continue
		}
		if wanted.Empty() {
			wanted = k.typeOf(into)
		}
		if each.cachedType == wanted {
			found = append(found, each)
		}
	}
	if found == nil {
		return nil
	}
	if current := RunFrom(ctx); current != nil && current.IsMeasureOnly {
		return nil
	}
	return found
}

// awaitWrites may wait for several informers, one for each namespace of the cache. They share one deadline.
func (k *Tracker) awaitWrites(ctx context.Context, from []*table, read cachedRead) {
	began := time.Now()
	for _, each := range from {
		if k.DelaysReads && each.awaitedCount.Load() > 0 {
			each.awaitWrites(ctx, read, began)
		}
	}
}

// noteRead finds the types in DisableFor that the program reads from the cache after all, as with a second client.
func (k *Tracker) noteRead(into runtime.Object) {
	if len(k.readLive) == 0 {
		return
	}
	if isReadLive := k.readLive[k.typeOf(into).GroupKind()]; isReadLive != nil {
		isReadLive.Store(false)
	}
}
