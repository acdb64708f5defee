// SPDX-License-Identifier: Apache-2.0

package healing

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

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/locks"
)

// Informer is what the package knows about one informer.
//
// Each call of the shared informer or its store goes through a Foreign.
type Informer struct {
	Group *Group
	// kind names the type in the log.
	kind       string
	IsExempt   bool
	SyncPeriod time.Duration
	Source     *observedSource
	// Writes and overlay are set before the informer is followed.
	Writes  ownWrites
	Overlay watchObserver
	// OnScope is called when the scope is first known.
	OnScope func()
	// status and store are set before isFollowed.
	status informerStatus
	Store  func() readableStore
	// isMirrored means that both are a relay's, and IsDormant that its reflector seems to have stopped.
	isMirrored bool
	IsDormant  atomic.Bool
	isFollowed atomic.Bool
	running    sync.Once
	revealing  sync.Once

	// Scope is nil until the transport has seen a request of the informer.
	Scope atomic.Pointer[apiserver.Scope]
	// rejectedProbes is how many forms of ProbeVersion's request the API server is known to reject.
	rejectedProbes atomic.Int32
	hasSentRequest atomic.Bool
	// Server has answered the last of these requests. See ServerOf.
	Server atomic.Value
	// hasAnswer means that a list or a watch has succeeded. Before that, the informer serves no reads.
	hasAnswer atomic.Bool
	// IsUnserved means that its requests get 404, as after the removal of a version from a CRD. It keeps running then.
	IsUnserved atomic.Bool
	// isUnordered means that its versions aren't numbers, as with some aggregated APIs, so only keys can be compared.
	isUnordered atomic.Bool
	// IsUnwatchable means that its watches get 405, as with PodMetrics. client-go then lists every 30 to 60 seconds.
	IsUnwatchable atomic.Bool
	isStopped     atomic.Bool
	isSynced      atomic.Bool
	informerLock  locks.Foreign
	storeLock     locks.Foreign
	// Objects is the size of the store, counted from its events so that a scrape needn't list it.
	Objects atomic.Int64
	// wakeWatch is nil before the first watch.
	wakeWatch atomic.Pointer[func()]
	// snapshot is the last result of look.
	snapshot atomic.Pointer[snapshot]

	Transform    transform
	pressure     pressure
	Poller       poller
	firstList    firstList
	Audit        *audit
	Handlers     handlers
	Health       health
	Progress     progress
	loggedReason string

	// mu is never held during a call of writes, which holds its own mutex while it asks for a view.
	mu sync.Mutex
	// removals has the objects that have left the store since the last poll, and olderRemovals those of the period
	// before. An event can be faster than the response to its write, and nothing in the store would tell of it.
	removals      map[string]Removal
	olderRemovals map[string]Removal
	backlog       backlog
	polledAt      time.Time
	startedAt     time.Time
	// version is that of the store at the last poll, and movedAt the time at which it has last changed.
	version uint64
	movedAt time.Time
}

// ownWrites is the record of the process's writes that an informer's store lacks.
type ownWrites interface {
	// NoteStored and NoteRemoved are for an event that the store has applied.
	NoteStored(metav1.Object)
	NoteRemoved(metav1.Object)
	// CheckAll is for each poll, and takes the store's version.
	CheckAll(stored uint64)
	// Lag returns the part of the evidence that comes from writes.
	Lag(now time.Time) cachestate.CacheLag
	// LastWritten is the highest version that a write has returned.
	LastWritten() uint64
	// IsSettled is true if no write is missing.
	IsSettled() bool
}

// watchObserver learns of lists and events before the informer does, and of a restore of etcd.
type watchObserver interface {
	BeginList(options metav1.ListOptions, requestedAt clock.Moment)
	NotePage(page runtime.Object)
	EndList(version string)
	NoteEvent(kind watch.EventType, object metav1.Object, from *apiserver.Scope, isListing bool)
	// HighestVersion is one that etcd must have, unless it has been restored.
	HighestVersion() uint64
	DropUndone(head uint64, at clock.Moment)
}

func NewInformer(of *Group, kind string, isExempt bool) *Informer {
	created := &Informer{Group: of, kind: kind, IsExempt: isExempt}
	created.Audit = newAudit(created)
	created.Handlers.informer = created
	return created
}

// CreateShared creates the informer that this one follows. create is nil for client-go's own.
func (i *Informer) CreateShared(
	create NewInformerFunc, source toolscache.ListerWatcher, example runtime.Object, resync time.Duration,
	indexers toolscache.Indexers,
) toolscache.SharedIndexInformer {
	// A program with its own informers may rely on their type, so those aren't wrapped.
	if create != nil {
		created := create(observeSource(i, source), example, resync, indexers)
		i.follow(created)
		// Any other informer is polled from its first request on, but this one may never use the source that we follow.
		i.Poller.Wake()
		return created
	}
	// controller-runtime starts with only the namespace index, and the program adds its own through our wrapper.
	i.storeLock.IsHarmless.Store(i.Group.HasManager)
	created := toolscache.NewSharedIndexInformer(observeSource(i, source), example, resync, indexers)
	i.follow(created)
	return timeHandlers(created, &i.Handlers)
}

// NewInformerFunc is the option NewInformer of a cache.
type NewInformerFunc = func(
	toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers,
) toolscache.SharedIndexInformer

// follow starts to receive the events of the informer.
func (i *Informer) follow(shared toolscache.SharedIndexInformer) {
	handler := toolscache.ResourceEventHandlerDetailedFuncs{
		AddFunc:    i.onAdd,
		UpdateFunc: i.onUpdate,
		DeleteFunc: i.onRemoval,
	}
	i.status, i.Store = shared, func() readableStore { return shared.GetStore() }
	if _, err := shared.AddEventHandler(handler); err != nil {
		i.Logger().Error(err, "Stalewatch gets no events from an informer, so waits for it end later")
	}
	i.register()
}

// FollowMirror is for an informer that the package hasn't created. Its lists and watches go to next.
func (i *Informer) FollowMirror(status informerStatus, store readableStore, next contextSource) {
	i.status, i.Store, i.isMirrored = status, func() readableStore { return store }, true
	// A mirror runs none of the program's code.
	i.informerLock.IsHarmless.Store(true)
	i.storeLock.IsHarmless.Store(true)
	i.Source = &observedSource{informer: i, next: next}
	i.register()
}

// register makes the informer known to writes and metrics.
func (i *Informer) register() {
	i.isFollowed.Store(true)
	AllInformers.Add(i)
	i.Poller.init(i.Group.PollPeriod, i.poll)
}

// noteRunning is called before each list and watch. A custom NewInformer may send one before the informer exists.
func (i *Informer) noteRunning() {
	if !i.isFollowed.Load() {
		return
	}
	i.running.Do(func() {
		i.hasSentRequest.Store(true)
		i.Poller.Wake()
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
func (i *Informer) look(limit time.Duration) snapshot {
	var seen snapshot
	if last := i.snapshot.Load(); last != nil {
		seen = *last
	}
	if current, isRead := locks.ReadBehind(&i.informerLock, limit, func() snapshot {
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
func (i *Informer) lookUnlessIdle() snapshot {
	if i.Poller.isIdle.Load() {
		return *i.snapshot.Load()
	}
	return i.look(locks.ScrapeLimit)
}

// hasSynced asks client-go only until a poll has seen it synced.
func (i *Informer) hasSynced() bool {
	if i.isSynced.Load() {
		return true
	}
	isSynced, _ := locks.ReadBehind(&i.informerLock, locks.ScrapeLimit, i.status.HasSynced)
	return isSynced
}

// advance starts the next period, and returns the version of the store.
func (i *Informer) advance(seen snapshot, now time.Time) uint64 {
	watched := mark{version: apiserver.ParseVersion(seen.watched), changed: i.Progress.lastChange()}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.polledAt = now
	// What the watch delivers under pressure has already been waiting in the network.
	watched.at = now.Add(-i.pressure.age())
	i.pressure.advance(clock.Of(now))
	i.backlog.advance(watched, apiserver.ParseVersion(seen.stored), i.storeLock.BlockedFor(now) > 0)
	i.olderRemovals = i.removals
	i.removals = nil
	if version := i.reached(seen.stored); version != i.version {
		i.version, i.movedAt = version, now
	}
	return i.version
}

func (i *Informer) onAdd(item any, isInFirstList bool) {
	i.Objects.Add(1)
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	if !isInFirstList {
		i.Group.Root().Events.Replays.NoteChange(object, clock.Now())
	}
	i.checkEvent(object, true)
}

func (i *Informer) onUpdate(oldItem, item any) {
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	old, ok := oldItem.(metav1.Object)
	isResync := ok && old.GetResourceVersion() == object.GetResourceVersion()
	if isResync {
		i.Group.Root().Events.Replays.NoteResync(clock.Now())
	} else {
		i.Group.Root().Events.Replays.NoteChange(object, clock.Now())
	}
	i.checkEvent(object, !isResync)
}

func (i *Informer) checkEvent(object metav1.Object, isChange bool) {
	i.Poller.Wake()
	if isChange {
		i.mu.Lock()
		i.backlog.noteHandled(apiserver.VersionOf(object))
		i.mu.Unlock()
	}
	i.Writes.NoteStored(object)
}

func (i *Informer) onRemoval(item any) {
	i.Objects.Add(-1)
	if tombstone, ok := item.(toolscache.DeletedFinalStateUnknown); ok {
		item = tombstone.Obj
	}
	object, err := meta.Accessor(item)
	if err != nil {
		return
	}
	i.Group.Root().Events.Replays.NoteChange(object, clock.Now())
	i.NoteRemoval(object)
}

func (i *Informer) NoteRemoval(object metav1.Object) {
	key := apiserver.KeyOf(object)
	i.Poller.Wake()
	i.mu.Lock()
	i.backlog.noteHandled(apiserver.VersionOf(object))
	if i.removals == nil {
		i.removals = map[string]Removal{}
	}
	i.removals[key] = Removal{UID: object.GetUID(), Version: apiserver.VersionOf(object)}
	i.mu.Unlock()
	i.Writes.NoteRemoved(object)
}

// hurry makes the current watch tick now.
func (i *Informer) hurry() {
	if wake := i.wakeWatch.Load(); wake != nil {
		(*wake)()
	}
}

// Logger names the informer in each line.
func (i *Informer) Logger() logr.Logger {
	scope := i.Scope.Load()
	if scope == nil {
		return i.Group.Logger.WithValues("type", i.kind)
	}
	logger := i.Group.Logger.WithValues("resource", apiserver.ResourceName(scope.GroupVersionResource))
	if scope.Namespace != "" {
		logger = logger.WithValues("namespace", scope.Namespace)
	}
	return logger
}

// IsDead says that no further event is to be expected.
func (i *Informer) IsDead() bool {
	return i.isStopped.Load() || i.IsUnserved.Load()
}

// AllInformers has those of each manager, because all share one registry of metrics.
var AllInformers informerList

// informerList never changes a slice that it has returned.
type informerList struct {
	mu    sync.Mutex
	items []*Informer
}

func (l *informerList) Add(added *Informer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.items = append(slices.Clone(l.items), added)
}

func (l *informerList) Remove(removed *Informer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.items = slices.DeleteFunc(slices.Clone(l.items), func(each *Informer) bool { return each == removed })
}

func (l *informerList) List() []*Informer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.items
}

func (i *Informer) ReceivesWrites() bool {
	// A mirror has a write before the store does, so it can't end a wait.
	return !i.IsExempt && !i.isMirrored && i.hasAnswer.Load() && !i.isUnordered.Load() && i.Scope.Load() != nil
}
