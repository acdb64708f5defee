// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/locks"
)

// CacheView is what an informer knows of one key.
type CacheView struct {
	// Cached is nil if the store lacks the key.
	Cached metav1.Object
	// Reached is a version up to which the store has all changes of the key.
	Reached uint64
	// Removed is zero unless the key has recently left the store.
	Removed Removal
	// IsBlocked means that the store can't be read, so cached says nothing.
	IsBlocked bool
}

// Removal is the event with which an object has left a store.
type Removal struct {
	UID     types.UID
	Version uint64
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

func (i *Informer) readStore(key string, limit time.Duration) (storeEntry, bool) {
	return locks.ReadBehind(&i.storeLock, limit, func() storeEntry {
		store := i.Store()
		// The version comes first, so that the object is at least as new.
		version := storeVersion(store)
		item, _, _ := store.GetByKey(key)
		object, _ := item.(metav1.Object)
		return storeEntry{object: object, version: version}
	})
}

// Get returns nil if the store lacks the key, or is blocked.
func (i *Informer) Get(key string) metav1.Object {
	entry, _ := i.readStore(key, locks.ReadLimit)
	return entry.object
}

// reached returns a version up to which the store has all changes. The caller holds the mutex.
func (i *Informer) reached(ofStore string) uint64 {
	if ofStore != "" {
		return apiserver.ParseVersion(ofStore)
	}
	return i.backlog.stored
}

// View returns what the informer knows of a key. seen is the version of an event for that key, or 0.
func (i *Informer) View(key string, seen uint64) CacheView {
	i.mu.Lock()
	defer i.mu.Unlock()
	removed, ok := i.removals[key]
	if !ok {
		removed = i.olderRemovals[key]
	}
	entry, isRead := i.readStore(key, locks.ReadLimit)
	reached := max(seen, removed.Version, i.reached(entry.version))
	return CacheView{Reached: reached, Cached: entry.object, Removed: removed, IsBlocked: !isRead}
}

// Items returns false if the store is blocked.
func (i *Informer) Items() ([]any, bool) {
	return locks.ReadBehind(&i.storeLock, locks.ReadLimit, i.Store().List)
}

// Keys is for a scrape, and returns false if the store is blocked.
func (i *Informer) Keys() ([]string, bool) {
	return locks.ReadBehind(&i.storeLock, locks.ScrapeLimit, i.Store().ListKeys)
}
