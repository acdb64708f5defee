// SPDX-License-Identifier: Apache-2.0

package stalewatch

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
)

const (
	defaultMaxWait = 5 * time.Minute
	maxDoubt       = 5 * time.Second
	// A healthy watch is faster than shortHold, so most reconciles read a plain snapshot.
	shortHold = 250 * time.Millisecond
	// eventWait leaves time for a list within shortHold.
	eventWait = 100 * time.Millisecond
)

// tracker follows writes for the informers of one cache, each of which has a table.
type tracker struct {
	writePolicy
	group  *group
	scheme *runtime.Scheme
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

// writePolicy applies to all caches of a manager.
type writePolicy struct {
	limits        limits
	delaysReads   bool
	waitsForCache bool
}

// limits end each wait.
type limits struct {
	// wait is for a write that the cache must receive, or that the API server is asked about.
	wait time.Duration
	// doubt is for any other write.
	doubt time.Duration
	// hold is for how long a write holds its object although reads show it.
	hold time.Duration
	// event is for how long a lookup waits for the event that would make it unnecessary.
	event time.Duration
}

// of needs the table's mutex.
func (l limits) of(row *ownWrite) time.Duration {
	isAsked := row.lookup.head > 0 || !row.lookup.plannedAt.IsZero()
	if row.isCertain || isAsked || row.lookup.readsBack {
		return l.wait
	}
	return l.doubt
}

// newLimits takes 0 for the default.
func newLimits(maxWait time.Duration) (limits, error) {
	if maxWait < 0 {
		return limits{}, fmt.Errorf("MaxWait is %v, but must not be negative", maxWait)
	}
	wait := cmp.Or(maxWait, defaultMaxWait)
	return limits{wait: wait, doubt: min(wait, maxDoubt), hold: min(wait, shortHold), event: eventWait}, nil
}

func newTracker(of *group, known *runtime.Scheme, with writePolicy) *tracker {
	decoder := sync.OnceValue(func() runtime.Decoder { return serializer.NewCodecFactory(known).UniversalDeserializer() })
	return &tracker{writePolicy: with, group: of, scheme: known, decoder: decoder}
}

// noteDisabled takes a type in the DisableFor of the cache's client, which reports one that the scheme lacks.
func (k *tracker) noteDisabled(object runtime.Object) {
	kind, err := kindOf(object, k.scheme)
	if err != nil {
		return
	}
	if k.readLive == nil {
		k.readLive = map[schema.GroupKind]*atomic.Bool{}
	}
	k.readLive[kind.GroupKind()] = &atomic.Bool{}
	k.readLive[kind.GroupKind()].Store(true)
}

// noteCache says whether the package sees the reads of the cache. If it doesn't, any type may be read from that.
func (k *tracker) noteCache(seesReads bool) {
	k.seesReads.Store(seesReads)
	for _, isReadLive := range k.readLive {
		isReadLive.Store(seesReads)
	}
}

// noteIndex is for a field that the program has indexed.
func (k *tracker) noteIndex(object runtime.Object, field string, extract indexFunc) {
	k.indexes.Store(indexKey{k.typeOf(object), field}, extract)
}

// track gives an informer its table. example is nil for a mirror, and isCustom true for the program's own informer.
func (k *tracker) track(followed *informer, example runtime.Object, isCustom bool) {
	created := &table{informer: followed, tracker: k, writes: map[string][]*ownWrite{}}
	if example != nil {
		created.cachedType = k.typeOf(example)
		created.objectType = reflect.TypeOf(example)
		created.isOverlaid = !isCustom
		created.isReadLive = k.readLive[created.cachedType.GroupKind()]
	}
	followed.writes, followed.overlay = created, &created.overlay
}

func tableOf(followed *informer) *table {
	return followed.writes.(*table)
}

// tablesFor returns those of the informers that may receive a write to the target.
func (k *tracker) tablesFor(written target) []*table {
	var found []*table
	for _, each := range allInformers.list() {
		if each.group.root() == k.group.root() && each.receivesWrites() && each.scope.Load().covers(written) {
			found = append(found, tableOf(each))
		}
	}
	return found
}
