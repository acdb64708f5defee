// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// informer is what the package knows about one informer.
//
// Each call of the shared informer or its store goes through a foreignLock.
type informer struct {
	cluster *cluster
	// kind names the type in the log.
	kind       string
	isExempt   bool
	cachedType cachedType
	// objectType is the pointer type of its objects.
	objectType reflect.Type
	// isOverlaid is false for a custom informer, because a response doesn't tell what that will store.
	isOverlaid bool
	// isReadLive is nil unless the type is in the client's DisableFor. See cluster.readLive.
	isReadLive *atomic.Bool
	syncPeriod time.Duration
	source     *observedSource
	// Either shared or relay is set before isFollowed.
	shared     toolscache.SharedIndexInformer
	relay      *relay
	isFollowed atomic.Bool
	running    sync.Once
	revealing  sync.Once

	// scope is nil until the transport has seen a request of the informer.
	scope atomic.Pointer[scope]
	// rejectedProbes is how many forms of probeVersion's request the API server is known to reject.
	rejectedProbes atomic.Int32
	hasSentRequest atomic.Bool
	// server has answered the last of these requests. See serverOf.
	server atomic.Value
	// hasAnswer means that a list or a watch has succeeded. Before that, the informer serves no reads.
	hasAnswer atomic.Bool
	// isUnserved means that its requests get 404, as after the removal of a version from a CRD. It keeps running then.
	isUnserved atomic.Bool
	// isUnordered means that its versions aren't numbers, as with some aggregated APIs, so only keys can be compared.
	isUnordered atomic.Bool
	// isUnwatchable means that its watches get 405, as with PodMetrics. client-go then lists every 30 to 60 seconds.
	isUnwatchable atomic.Bool
	isStopped     atomic.Bool
	isSynced      atomic.Bool
	informerLock  foreignLock
	storeLock     foreignLock
	// objects is the size of the store, counted from its events so that a scrape needn't list it.
	objects atomic.Int64
	// awaitedCount is the number of writes that a read may have to wait for, for reads that don't take the mutex.
	awaitedCount atomic.Int32
	readDelay    readDelay
	// snapshot is the last result of look.
	snapshot atomic.Pointer[snapshot]

	overlay      overlay
	transform    transform
	pressure     pressure
	poller       poller
	firstList    firstList
	audit        *audit
	handlers     handlers
	health       health
	progress     progress
	loggedReason string

	mu sync.Mutex
	// writes is the table of the writes that the store lacks, by key, the oldest first.
	writes  map[string][]*ownWrite
	lookups lookups
	// removals has the objects that have left the store since the last poll, and olderRemovals those of the period
	// before. An event can be faster than the response to its write, and nothing in the store would tell of it.
	removals      map[string]removal
	olderRemovals map[string]removal
	backlog       backlog
	polledAt      time.Time
	staleness
}

// follow starts to receive the events of the informer, and makes it known to writes and metrics.
func (i *informer) follow(shared toolscache.SharedIndexInformer) {
	i.shared = shared
	i.handlers.informer = i
	handler := toolscache.ResourceEventHandlerDetailedFuncs{
		AddFunc:    i.onAdd,
		UpdateFunc: i.onUpdate,
		DeleteFunc: i.onRemoval,
	}
	if _, err := shared.AddEventHandler(handler); err != nil {
		log.Log.Error(err, "Stalewatch gets no events from an informer, so waits for it end later", "type", i.kind)
	}
	i.register()
}

func (i *informer) register() {
	i.writes = map[string][]*ownWrite{}
	i.isFollowed.Store(true)
	allInformers.add(i)
	i.poller.init(i.cluster.limits.check, i.poll)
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

func (i *informer) status() informerStatus {
	if i.relay != nil {
		return &i.relay.mirror
	}
	return i.shared
}

func (i *informer) store() readableStore {
	if i.relay != nil {
		return &i.relay.mirror
	}
	return i.shared.GetStore()
}

// noteRunning is called before each list and watch. A custom NewInformer may send one before the informer exists.
func (i *informer) noteRunning() {
	if !i.isFollowed.Load() {
		return
	}
	i.running.Do(func() {
		i.hasSentRequest.Store(true)
		i.poller.wake()
		i.mu.Lock()
		defer i.mu.Unlock()
		i.startedAt = time.Now()
		i.movedAt = i.startedAt
	})
}

// snapshot is what client-go reports about an informer.
type snapshot struct {
	isStopped bool
	// watched is the version of the watch, and stored that of the store, if it has one.
	watched string
	stored  string
}

// look keeps the last known values if the informer or its store is blocked.
func (i *informer) look(limit time.Duration) snapshot {
	var seen snapshot
	if last := i.snapshot.Load(); last != nil {
		seen = *last
	}
	if current, isRead := readBehind(&i.informerLock, limit, func() snapshot {
		return snapshot{isStopped: i.status().IsStopped(), watched: i.status().LastSyncResourceVersion()}
	}); isRead {
		seen.isStopped = current.isStopped
		seen.watched = current.watched
	}
	if entry, isRead := i.readStore("", limit); isRead {
		seen.stored = entry.version
	}
	i.snapshot.Store(&seen)
	return seen
}

// lookUnlessIdle spares a scrape the locks of an informer at rest, whose last poll still holds.
func (i *informer) lookUnlessIdle() snapshot {
	if i.poller.isIdle.Load() {
		return *i.snapshot.Load()
	}
	return i.look(scrapeLimit)
}

// hasSynced asks client-go only until a poll has seen it synced.
func (i *informer) hasSynced() bool {
	if i.isSynced.Load() {
		return true
	}
	isSynced, _ := readBehind(&i.informerLock, scrapeLimit, i.status().HasSynced)
	return isSynced
}

// advance starts the next period, and returns the keys of which the store lacks a write.
func (i *informer) advance(seen snapshot, now time.Time) []string {
	watched := mark{version: parseVersion(seen.watched), changed: i.progress.lastChange()}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.polledAt = now
	// What the watch delivers under pressure has already been waiting in the network.
	watched.at = now.Add(-i.pressure.age())
	i.pressure.advance(now.Sub(processStart))
	i.backlog.advance(watched, parseVersion(seen.stored), i.storeLock.blockedFor(now) > 0)
	i.olderRemovals = i.removals
	i.removals = nil
	i.noteVersion(i.reached(seen.stored), now)
	i.noteRelisted()
	keys := make([]string, 0, len(i.writes))
	for key := range i.writes {
		keys = append(keys, key)
	}
	for key := range i.overlay.snapshot() {
		if len(i.writes[key]) == 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

func (i *informer) onAdd(item any, isInFirstList bool) {
	i.objects.Add(1)
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	if !isInFirstList {
		i.cluster.root().replays.noteChange(object, currentMoment())
	}
	i.checkEvent(object, true)
}

func (i *informer) onUpdate(oldItem, item any) {
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	old, ok := oldItem.(metav1.Object)
	isResync := ok && old.GetResourceVersion() == object.GetResourceVersion()
	if isResync {
		i.cluster.root().replays.noteResync(currentMoment())
	} else {
		i.cluster.root().replays.noteChange(object, currentMoment())
	}
	i.checkEvent(object, !isResync)
}

// checkEvent spares most events the cost of their key.
func (i *informer) checkEvent(object metav1.Object, isChange bool) {
	i.poller.wake()
	i.mu.Lock()
	if isChange {
		i.backlog.noteHandled(versionOf(object))
	}
	lacksWrites, hasNameless := len(i.writes) > 0, i.hasNameless(object)
	i.mu.Unlock()
	if lacksWrites || i.overlay.count.Load() > 0 {
		i.check(keyOf(object), versionOf(object))
	}
	if hasNameless {
		i.checkNameless(object.GetNamespace())
	}
}

func (i *informer) onRemoval(item any) {
	i.objects.Add(-1)
	if tombstone, ok := item.(toolscache.DeletedFinalStateUnknown); ok {
		item = tombstone.Obj
	}
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	i.cluster.root().replays.noteChange(object, currentMoment())
	i.noteRemoval(object)
}

func (i *informer) noteRemoval(object metav1.Object) {
	key := keyOf(object)
	i.poller.wake()
	i.mu.Lock()
	i.backlog.noteHandled(versionOf(object))
	if i.removals == nil {
		i.removals = map[string]removal{}
	}
	i.removals[key] = removal{uid: object.GetUID(), version: versionOf(object)}
	hasNameless := i.hasNameless(object)
	i.mu.Unlock()
	i.check(key, 0)
	if hasNameless {
		i.checkNameless(object.GetNamespace())
	}
}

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

// view returns what the informer knows of a key. seen is the version of an event for that key, or 0. The caller holds
// the mutex.
func (i *informer) view(key string, seen uint64) cacheView {
	removed, ok := i.removals[key]
	if !ok {
		removed = i.olderRemovals[key]
	}
	entry, isRead := i.readStore(key, readLimit)
	reached := max(seen, removed.version, i.reached(entry.version))
	return cacheView{reached: reached, cached: entry.object, removed: removed, isBlocked: !isRead}
}

// logger names the informer in each line.
func (i *informer) logger() logr.Logger {
	scope := i.scope.Load()
	if scope == nil {
		return i.cluster.logger.WithValues("type", i.kind)
	}
	logger := i.cluster.logger.WithValues("resource", resourceName(scope.GroupVersionResource))
	if scope.namespace != "" {
		logger = logger.WithValues("namespace", scope.namespace)
	}
	return logger
}

// isDead says that no further event is to be expected.
func (i *informer) isDead() bool {
	return i.isStopped.Load() || i.isUnserved.Load()
}

// allInformers has those of each manager, because all share one registry of metrics.
var allInformers informerList

// informerList never changes a slice that it has returned.
type informerList struct {
	mu    sync.Mutex
	items []*informer
}

func (l *informerList) add(added *informer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.items = append(slices.Clone(l.items), added)
}

func (l *informerList) remove(removed *informer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.items = slices.DeleteFunc(slices.Clone(l.items), func(each *informer) bool { return each == removed })
}

func (l *informerList) list() []*informer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.items
}
