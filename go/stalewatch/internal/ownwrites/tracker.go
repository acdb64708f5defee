// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"cmp"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

const (
	defaultMaxWait = 5 * time.Minute
	maxDoubt       = 5 * time.Second
	// A healthy watch is faster than ShortHold, so most reconciles read a plain snapshot.
	ShortHold = 250 * time.Millisecond
	// eventWait leaves time for a list within ShortHold.
	eventWait = 100 * time.Millisecond
)

// Tracker follows writes for the informers of one cache, each of which has a table.
type Tracker struct {
	Policy
	group  *healing.Group
	Scheme *runtime.Scheme
	// decoder reads the responses to writes.
	decoder func() runtime.Decoder
	// readLive has the types in the client's DisableFor. No reconcile waits for such a type, unless the program turns
	// out to read it from the cache in some other way.
	readLive map[schema.GroupKind]*atomic.Bool
	// indexes maps each indexKey to its indexFunc.
	indexes sync.Map
	// seesReads is false if the program has its own type of cache.
	seesReads atomic.Bool
}

// Policy applies to all caches of a manager.
type Policy struct {
	Limits        Limits
	DelaysReads   bool
	WaitsForCache bool
}

// Limits end each wait.
type Limits struct {
	// Wait is for a write that the cache must receive, or that the API server is asked about.
	Wait time.Duration
	// Doubt is for any other write.
	Doubt time.Duration
	// Hold is for how long a write holds its object although reads show it.
	Hold time.Duration
	// Event is for how long a lookup waits for the event that would make it unnecessary.
	Event time.Duration
}

// of needs the table's mutex.
func (l Limits) of(row *Row) time.Duration {
	isAsked := row.lookup.head > 0 || !row.lookup.plannedAt.IsZero()
	if row.isCertain || isAsked || row.lookup.readsBack {
		return l.Wait
	}
	return l.Doubt
}

// NewLimits takes 0 for the default.
func NewLimits(maxWait time.Duration) (Limits, error) {
	if maxWait < 0 {
		return Limits{}, fmt.Errorf("MaxWait is %v, but must not be negative", maxWait)
	}
	wait := cmp.Or(maxWait, defaultMaxWait)
	return Limits{Wait: wait, Doubt: min(wait, maxDoubt), Hold: min(wait, ShortHold), Event: eventWait}, nil
}

func NewTracker(of *healing.Group, known *runtime.Scheme, with Policy) *Tracker {
	decoder := sync.OnceValue(func() runtime.Decoder { return serializer.NewCodecFactory(known).UniversalDeserializer() })
	return &Tracker{Policy: with, group: of, Scheme: known, decoder: decoder}
}

// NoteDisabled takes a type in the DisableFor of the cache's client, which reports one that the scheme lacks.
func (k *Tracker) NoteDisabled(object runtime.Object) {
	kind, err := apiserver.KindOf(object, k.Scheme)
	if err != nil {
		return
	}
	if k.readLive == nil {
		k.readLive = map[schema.GroupKind]*atomic.Bool{}
	}
	k.readLive[kind.GroupKind()] = &atomic.Bool{}
	k.readLive[kind.GroupKind()].Store(true)
}

// NoteCache says whether the package sees the reads of the cache. If it doesn't, any type may be read from that.
func (k *Tracker) NoteCache(seesReads bool) {
	k.seesReads.Store(seesReads)
	for _, isReadLive := range k.readLive {
		isReadLive.Store(seesReads)
	}
}

// NoteIndex is for a field that the program has indexed.
func (k *Tracker) NoteIndex(object runtime.Object, field string, extract indexFunc) {
	k.indexes.Store(indexKey{k.typeOf(object), field}, extract)
}

// Track gives an informer its table. example is nil for a mirror, and isCustom true for the program's own informer.
func (k *Tracker) Track(followed *healing.Informer, example runtime.Object, isCustom bool) {
	created := &table{informer: followed, tracker: k, writes: map[string][]*Row{}}
	if example != nil {
		created.cachedType = k.typeOf(example)
		created.objectType = reflect.TypeOf(example)
		created.isOverlaid = !isCustom
		created.isReadLive = k.readLive[created.cachedType.GroupKind()]
	}
	followed.Writes, followed.Overlay = created, &created.overlay
}

func tableOf(followed *healing.Informer) *table {
	return followed.Writes.(*table)
}

// tablesFor returns those of the informers that may receive a write to the target.
func (k *Tracker) tablesFor(written apiserver.Target) []*table {
	var found []*table
	for _, each := range healing.AllInformers.List() {
		if each.Group.Root() == k.group.Root() && each.ReceivesWrites() && each.Scope.Load().Covers(written) {
			found = append(found, tableOf(each))
		}
	}
	return found
}
