// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// cacheView is what an informer knows of one key.
type cacheView struct {
	// cached is nil if the store lacks the key.
	cached metav1.Object
	// reached is a version up to which the store has all changes of the key.
	reached uint64
	// removed is zero unless the key has recently left the store.
	removed removal
	// isBlocked means that the store can't be read, so cached says nothing.
	isBlocked bool
}

// removal is the event with which an object has left a store.
type removal struct {
	uid     types.UID
	version uint64
}

// informerStatus and readableStore are what the package reads of client-go's informer, or else of a relay's mirror.
type (
	informerStatus interface {
		IsStopped() bool
		HasSynced() bool
		LastSyncResourceVersion() string
	}
	readableStore interface {
		GetByKey(key string) (item any, exists bool, err error)
		List() []any
		ListKeys() []string
	}
)

// storeEntry is what a store has under one key, and its version from just before.
type storeEntry struct {
	object  metav1.Object
	version string
}

func (i *informer) readStore(key string, limit time.Duration) (storeEntry, bool) {
	return readBehind(&i.storeLock, limit, func() storeEntry {
		store := i.store()
		// The version comes first, so that the object is at least as new.
		version := storeVersion(store)
		item, _, _ := store.GetByKey(key)
		object, _ := item.(metav1.Object)
		return storeEntry{object: object, version: version}
	})
}

// get returns nil if the store lacks the key, or is blocked.
func (i *informer) get(key string) metav1.Object {
	entry, _ := i.readStore(key, readLimit)
	return entry.object
}

// reached returns a version up to which the store has all changes. The caller holds the mutex.
func (i *informer) reached(ofStore string) uint64 {
	if ofStore != "" {
		return parseVersion(ofStore)
	}
	return i.backlog.stored
}

// view returns what the informer knows of a key. seen is the version of an event for that key, or 0.
func (i *informer) view(key string, seen uint64) cacheView {
	i.mu.Lock()
	defer i.mu.Unlock()
	removed, ok := i.removals[key]
	if !ok {
		removed = i.olderRemovals[key]
	}
	entry, isRead := i.readStore(key, readLimit)
	reached := max(seen, removed.version, i.reached(entry.version))
	return cacheView{reached: reached, cached: entry.object, removed: removed, isBlocked: !isRead}
}

// items returns false if the store is blocked.
func (i *informer) items() ([]any, bool) {
	return readBehind(&i.storeLock, readLimit, i.store().List)
}

// keys is for a scrape, and returns false if the store is blocked.
func (i *informer) keys() ([]string, bool) {
	return readBehind(&i.storeLock, scrapeLimit, i.store().ListKeys)
}
