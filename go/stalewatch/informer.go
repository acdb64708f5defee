package stalewatch

import (
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// missingWrite is a write that one informer lacks.
type missingWrite struct {
	write
	informer *informer
	scope    *scope
	since    time.Time
	// isSelected means that the informer's selectors may match the object, so that its absence proves nothing.
	isSelected bool
	// isCertain means that the informer must receive an event.
	isCertain bool

	// These change under the mutex of the informer, and only until the write has ended.
	hasEnded    bool
	hasTimedOut bool
	onEnd       func()
}

// notify returns false if the write is no longer missing. Otherwise, onEnd is called once, without a lock.
func (m *missingWrite) notify(onEnd func()) bool {
	m.informer.mu.Lock()
	defer m.informer.mu.Unlock()
	if !m.hasEnded {
		m.onEnd = onEnd
	}
	return !m.hasEnded
}

// versionedStore is a store of client-go 0.36 or later.
type versionedStore interface {
	LastStoreSyncResourceVersion() string
}

// informer follows writes until the store of one informer contains them.
type informer struct {
	toolscache.SharedIndexInformer
	cluster    *cluster
	source     toolscache.ListerWatcher
	knownScope atomic.Pointer[scope]
	// probedAt is guarded by the mutex probing of the cluster.
	probedAt time.Time
	isSynced atomic.Bool

	mu sync.Mutex
	// missing has the writes of each key, the oldest first. They end in that order: while a create is missing, the absence of the object
	// does not show a later write.
	missing        map[string][]*missingWrite
	isCheckDue     bool
	highestWritten uint64
	lateness       lateness
	// watched is the version that the watch had at the last check, and stored the one that it had at the check before. Unlike the
	// store, a watch has a version in each client-go. It is ahead by a queue that has no global order, but is drained by then.
	watched uint64
	stored  uint64
}

func follow(cluster *cluster, shared toolscache.SharedIndexInformer, source toolscache.ListerWatcher) *informer {
	followed := &informer{SharedIndexInformer: shared, cluster: cluster, source: source, missing: map[string][]*missingWrite{}}
	handler := toolscache.ResourceEventHandlerFuncs{
		AddFunc:    followed.onEvent,
		UpdateFunc: func(_, object any) { followed.onEvent(object) },
		DeleteFunc: followed.onEvent,
	}
	if _, err := shared.AddEventHandlerWithResyncPeriod(handler, 0); err != nil {
		log.Log.Error(err, "Stalewatch gets no events from an informer, so waits for it end later")
	}
	return followed
}

// hasSynced spares each write the locks that an old client-go takes for HasSynced.
func (i *informer) hasSynced() bool {
	if !i.isSynced.Load() && i.HasSynced() {
		i.isSynced.Store(true)
	}
	return i.isSynced.Load()
}

// get returns nil if the store lacks the key.
func (i *informer) get(key string) metav1.Object {
	item, _, _ := i.GetStore().GetByKey(key)
	object, _ := item.(metav1.Object)
	return object
}

// storeVersion is empty if the store has none.
func (i *informer) storeVersion() string {
	if store, ok := i.GetStore().(versionedStore); ok {
		return store.LastStoreSyncResourceVersion()
	}
	return ""
}

// await returns the writes that the store lacks, and follows them.
func (i *informer) await(writes []write) []*missingWrite {
	scope := i.knownScope.Load()
	now := time.Now()
	i.mu.Lock()
	defer i.mu.Unlock()
	var added []*missingWrite
	for _, write := range writes {
		match := noMatch
		if write.object != nil {
			match = scope.matches(write.object)
		}
		// The version comes first, so that the object is at least as new.
		reached := i.reached()
		cached := i.get(write.key)
		// A write that changes nothing returns an old version, which shows no progress.
		isProgress := write.version > i.highestWritten && match == certainMatch
		i.highestWritten = max(i.highestWritten, write.version)
		if len(i.missing[write.key]) == 0 && write.isShownBy(cached, reached, match != noMatch) {
			if isProgress && len(i.missing) == 0 {
				i.lateness.arrived(0, now)
			}
			continue
		}
		write.object = nil
		isCertain := !write.isUnknown && (cached != nil || match != possibleMatch)
		missing := &missingWrite{write: write, informer: i, scope: scope, since: now, isSelected: match != noMatch, isCertain: isCertain}
		i.missing[write.key] = append(i.missing[write.key], missing)
		added = append(added, missing)
	}
	i.scheduleCheck()
	return added
}

// reached returns a version up to which the store has all changes. The caller holds the mutex.
func (i *informer) reached() uint64 {
	if version := i.storeVersion(); version != "" {
		return parseVersion(version)
	}
	return i.stored
}

func (i *informer) onEvent(item any) {
	if tombstone, ok := item.(toolscache.DeletedFinalStateUnknown); ok {
		item = tombstone.Obj
	}
	if object, err := meta.Accessor(item); err == nil {
		i.check(toolscache.MetaObjectToName(object).String(), parseVersion(object.GetResourceVersion()))
	}
}

// check ends the writes of a key that have arrived, or have reached their limit. seen is the version of an event for that key, or 0.
func (i *informer) check(key string, seen uint64) {
	for _, ended := range i.endWrites(key, seen) {
		if ended.onEnd != nil {
			ended.onEnd()
		}
	}
}

func (i *informer) endWrites(key string, seen uint64) []*missingWrite {
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.missing[key]) == 0 {
		return nil
	}
	now := time.Now()
	reached := max(seen, i.reached())
	cached := i.get(key)
	var ended []*missingWrite
	var remaining []*missingWrite
	for _, missing := range i.missing[key] {
		age := now.Sub(missing.since)
		hasArrived := len(remaining) == 0 && missing.isShownBy(cached, reached, missing.isSelected)
		switch {
		case hasArrived && missing.isCertain:
			i.lateness.arrived(age, now)
		case hasArrived || i.IsStopped():
		case age < i.limitOf(missing):
			remaining = append(remaining, missing)
			continue
		default:
			missing.hasTimedOut = true
			if missing.isCertain {
				i.lateness.lagged(age, now)
			}
		}
		missing.hasEnded = true
		ended = append(ended, missing)
	}
	i.missing[key] = remaining
	if len(remaining) == 0 {
		delete(i.missing, key)
	}
	if len(i.missing) == 0 && !ended[len(ended)-1].hasTimedOut {
		i.lateness.caughtUp()
	}
	return ended
}

func (i *informer) limitOf(missing *missingWrite) time.Duration {
	if missing.isCertain {
		return i.cluster.limits.wait
	}
	return i.cluster.limits.doubt
}

// scheduleCheck needs no timer while nothing is missing. The caller holds the mutex.
func (i *informer) scheduleCheck() {
	if len(i.missing) > 0 && !i.isCheckDue {
		i.isCheckDue = true
		time.AfterFunc(i.cluster.limits.check, i.checkAll)
	}
}

// checkAll finds what no event tells: limits, and objects that have come and gone before the response, or between two lists.
func (i *informer) checkAll() {
	watched := parseVersion(i.LastSyncResourceVersion())
	i.mu.Lock()
	i.stored = i.watched
	i.watched = watched
	keys := make([]string, 0, len(i.missing))
	for key := range i.missing {
		keys = append(keys, key)
	}
	i.mu.Unlock()
	for _, key := range keys {
		i.check(key, 0)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.isCheckDue = false
	i.scheduleCheck()
}

// lag returns the age of the oldest write that the store must receive, and the last delay while the informer counts as lagging. ok is
// false before the first write.
func (i *informer) lag(now time.Time) (missing, late time.Duration, ok bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, writes := range i.missing {
		for _, write := range writes {
			if write.isCertain {
				missing = max(missing, now.Sub(write.since))
			}
		}
	}
	i.lateness.lagged(missing, now)
	return missing, i.lateness.held(now), i.highestWritten > 0 || missing > 0
}
