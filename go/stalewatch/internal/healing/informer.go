// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

// informer is what the package knows about one informer.
//
// Each call of the shared informer or its store goes through a foreignLock.
type informer struct {
	group *group
	// kind names the type in the log.
	kind       string
	isExempt   bool
	syncPeriod time.Duration
	source     *observedSource
	// writes and overlay are set before the informer is followed.
	writes  ownWrites
	overlay watchObserver
	// onScope is called when the scope is first known.
	onScope func()
	// status and store are set before isFollowed.
	status informerStatus
	store  func() readableStore
	// isMirrored means that both are a relay's, and isDormant that its reflector seems to have stopped.
	isMirrored bool
	isDormant  atomic.Bool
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
	// snapshot is the last result of look.
	snapshot atomic.Pointer[snapshot]

	transform    transform
	pressure     pressure
	poller       poller
	firstList    firstList
	audit        *audit
	handlers     handlers
	health       health
	progress     progress
	loggedReason string

	// mu is never held during a call of writes, which holds its own mutex while it asks for a view.
	mu sync.Mutex
	// removals has the objects that have left the store since the last poll, and olderRemovals those of the period
	// before. An event can be faster than the response to its write, and nothing in the store would tell of it.
	removals      map[string]removal
	olderRemovals map[string]removal
	backlog       backlog
	polledAt      time.Time
	startedAt     time.Time
	// version is that of the store at the last poll, and movedAt the time at which it has last changed.
	version uint64
	movedAt time.Time
}

// ownWrites is the record of the process's writes that an informer's store lacks.
type ownWrites interface {
	// noteStored and noteRemoved are for an event that the store has applied.
	noteStored(metav1.Object)
	noteRemoved(metav1.Object)
	// checkAll is for each poll, and takes the store's version.
	checkAll(stored uint64)
	// lag returns the part of the evidence that comes from writes.
	lag(now time.Time) cacheLag
	// lastWritten is the highest version that a write has returned.
	lastWritten() uint64
	// isSettled is true if no write is missing.
	isSettled() bool
}

// watchObserver learns of lists and events before the informer does, and of a restore of etcd.
type watchObserver interface {
	beginList(options metav1.ListOptions, requestedAt moment)
	notePage(page runtime.Object)
	endList(version string)
	noteEvent(kind watch.EventType, object metav1.Object, from *scope, isListing bool)
	// highestVersion is one that etcd must have, unless it has been restored.
	highestVersion() uint64
	dropUndone(head uint64, at moment)
}

func newInformer(of *group, kind string, isExempt bool) *informer {
	created := &informer{group: of, kind: kind, isExempt: isExempt}
	created.audit = newAudit(created)
	created.handlers.informer = created
	return created
}

// createShared creates the informer that this one follows. create is nil for client-go's own.
func (i *informer) createShared(
	create newInformerFunc, source toolscache.ListerWatcher, example runtime.Object, resync time.Duration,
	indexers toolscache.Indexers,
) toolscache.SharedIndexInformer {
	// A program with its own informers may rely on their type, so those aren't wrapped.
	if create != nil {
		created := create(observeSource(i, source), example, resync, indexers)
		i.follow(created)
		// Any other informer is polled from its first request on, but this one may never use the source that we follow.
		i.poller.wake()
		return created
	}
	// controller-runtime starts with only the namespace index, and the program adds its own through our wrapper.
	i.storeLock.isHarmless.Store(i.group.hasManager)
	created := toolscache.NewSharedIndexInformer(observeSource(i, source), example, resync, indexers)
	i.follow(created)
	return timeHandlers(created, &i.handlers)
}

// newInformerFunc is the option NewInformer of a cache.
type newInformerFunc = func(
	toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers,
) toolscache.SharedIndexInformer

// follow starts to receive the events of the informer.
func (i *informer) follow(shared toolscache.SharedIndexInformer) {
	handler := toolscache.ResourceEventHandlerDetailedFuncs{
		AddFunc:    i.onAdd,
		UpdateFunc: i.onUpdate,
		DeleteFunc: i.onRemoval,
	}
	i.status, i.store = shared, func() readableStore { return shared.GetStore() }
	if _, err := shared.AddEventHandler(handler); err != nil {
		i.logger().Error(err, "Stalewatch gets no events from an informer, so waits for it end later")
	}
	i.register()
}

// followMirror is for an informer that the package hasn't created. Its lists and watches go to next.
func (i *informer) followMirror(status informerStatus, store readableStore, next contextSource) {
	i.status, i.store, i.isMirrored = status, func() readableStore { return store }, true
	// A mirror runs none of the program's code.
	i.informerLock.isHarmless.Store(true)
	i.storeLock.isHarmless.Store(true)
	i.source = &observedSource{informer: i, next: next}
	i.register()
}

// register makes the informer known to writes and metrics.
func (i *informer) register() {
	i.isFollowed.Store(true)
	allInformers.add(i)
	i.poller.init(i.group.pollPeriod, i.poll)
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
		return snapshot{isStopped: i.status.IsStopped(), watched: i.status.LastSyncResourceVersion()}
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
	isSynced, _ := readBehind(&i.informerLock, scrapeLimit, i.status.HasSynced)
	return isSynced
}

// advance starts the next period, and returns the version of the store.
func (i *informer) advance(seen snapshot, now time.Time) uint64 {
	watched := mark{version: parseVersion(seen.watched), changed: i.progress.lastChange()}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.polledAt = now
	// What the watch delivers under pressure has already been waiting in the network.
	watched.at = now.Add(-i.pressure.age())
	i.pressure.advance(momentOf(now))
	i.backlog.advance(watched, parseVersion(seen.stored), i.storeLock.blockedFor(now) > 0)
	i.olderRemovals = i.removals
	i.removals = nil
	if version := i.reached(seen.stored); version != i.version {
		i.version, i.movedAt = version, now
	}
	return i.version
}

func (i *informer) onAdd(item any, isInFirstList bool) {
	i.objects.Add(1)
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	if !isInFirstList {
		i.group.root().events.replays.noteChange(object, currentMoment())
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
		i.group.root().events.replays.noteResync(currentMoment())
	} else {
		i.group.root().events.replays.noteChange(object, currentMoment())
	}
	i.checkEvent(object, !isResync)
}

func (i *informer) checkEvent(object metav1.Object, isChange bool) {
	i.poller.wake()
	if isChange {
		i.mu.Lock()
		i.backlog.noteHandled(versionOf(object))
		i.mu.Unlock()
	}
	i.writes.noteStored(object)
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
	i.group.root().events.replays.noteChange(object, currentMoment())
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
	i.mu.Unlock()
	i.writes.noteRemoved(object)
}

// logger names the informer in each line.
func (i *informer) logger() logr.Logger {
	scope := i.scope.Load()
	if scope == nil {
		return i.group.logger.WithValues("type", i.kind)
	}
	logger := i.group.logger.WithValues("resource", resourceName(scope.GroupVersionResource))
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

func (i *informer) receivesWrites() bool {
	// A mirror has a write before the store does, so it can't end a wait.
	return !i.isExempt && !i.isMirrored && i.hasAnswer.Load() && !i.isUnordered.Load() && i.scope.Load() != nil
}
