// SPDX-License-Identifier: Apache-2.0

package syncperiod

import (
	"maps"
	"math/bits"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/triggers"
)

// Estimate predicts what a resync costs one controller, long before the first one comes. A resync reconciles
// each object again, so it takes about as long as the last reconciles of all objects together.
//
// A request does not name the type of its object, and a predicate may select only a few of the cached objects. So the
// estimate remembers the requests that it has seen, for as long as a cache has an object of that name.
type Estimate struct {
	mu    sync.Mutex
	group *healing.Group
	// last has the duration of the last reconcile of each object.
	last durations
	// kept is the size of last after deleted objects were last removed from it.
	kept int
	// votes counts, for each type, how many objects its cache had at their first reconcile. The type of the controller
	// has the most. Others get a vote only from an object of the same name, such as the Service of a Deployment.
	votes map[schema.GroupResource]int
	// costs is the result of the last sweep that could read all stores.
	costs map[schema.GroupResource]resyncCost

	since      time.Time
	busy       time.Duration
	reconciles int
	failures   int
	running    int
	// workers is the most reconciles that have run at once. The objects of the first list keep all workers busy.
	workers int
	drops   dropCheck
}

// minKept spares a controller with few objects the search for deleted ones.
const minKept = 1000

// Estimated is a running reconcile. The zero value is one without an estimate.
type Estimated struct {
	isCounted bool
	// known is its entry in last. Without one, added is its name if a cache has the object.
	known   *lastReconcile
	added   types.NamespacedName
	Sources triggers.Sources
}

// Begin is for the start of a reconcile. It takes the informers of the manager, and the name of the object.
func (e *Estimate) Begin(of *healing.Group, controller string, name types.NamespacedName) Estimated {

	e.mu.Lock()
	defer e.mu.Unlock()
	if e.group == nil {
		e.group = of
		e.since = time.Now()
		e.last = durations{}
		e.votes = map[schema.GroupResource]int{}
		resyncEstimates.Store(controller, e)
	}
	e.running++
	e.workers = max(e.workers, e.running)
	begun := Estimated{isCounted: true, known: e.last[name]}
	if begun.known == nil {
		for _, resource := range e.typesWith(name) {
			e.votes[resource]++
			begun.added = name
		}
	}
	return begun
}

func (e *Estimate) Record(ended Estimated, took time.Duration, err error) {
	if !ended.isCounted {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.running--
	e.busy += took
	e.reconciles++
	if err != nil {
		e.failures++
	}
	if ended.known != nil {
		*ended.known = lastReconcile{took, ended.known.sources | ended.Sources}
	} else if ended.added.Name != "" {
		e.last[ended.added] = &lastReconcile{took, ended.Sources}
	}
	// Each scrape removes the deleted objects too, but a program may never be scraped.
	if len(e.last) > 2*max(e.kept, minKept) {
		e.kept = len(e.last)
		e.sweep()
	}
}

// resyncCost is the number of objects, and the sum of their last reconciles.
type resyncCost struct {
	objects int
	work    time.Duration
	// reconciles counts each object once for every type that enqueues it.
	reconciles int
}

// sweep forgets deleted objects, and updates the cost of the others. The caller holds the mutex.
func (e *Estimate) sweep() {
	known := maps.Clone(e.last)
	caches := slices.DeleteFunc(e.caches(), func(each *healing.Informer) bool {
		return e.votes[each.Scope.Load().GroupResource()] == 0
	})
	// Reconciles need not wait for the stores.
	e.mu.Unlock()
	byType, isRead := cachedAmong(known, caches)
	e.mu.Lock()
	if !isRead {
		return
	}
	e.costs = map[schema.GroupResource]resyncCost{}
	for resource, cached := range byType {
		var cost resyncCost
		for name, last := range cached {
			cost.objects++
			cost.work += last.took
			cost.reconciles += max(1, bits.OnesCount64(uint64(last.sources)))
			delete(known, name)
		}
		e.costs[resource] = cost
	}
	for name := range known {
		delete(e.last, name)
	}
	e.kept = len(e.last)
}

type lastReconcile struct {
	took    time.Duration
	sources triggers.Sources
}

type durations = map[types.NamespacedName]*lastReconcile

// cachedAmong returns those of the known objects that the caches have, by type. It fails if a store is blocked.
func cachedAmong(known durations, caches []*healing.Informer) (byType map[schema.GroupResource]durations, isRead bool) {
	byType = map[schema.GroupResource]durations{}
	for _, each := range caches {
		keys, isRead := each.Keys()
		if !isRead {
			return nil, false
		}
		resource := each.Scope.Load().GroupResource()
		if byType[resource] == nil {
			byType[resource] = durations{}
		}
		for _, key := range keys {
			name, _ := toolscache.ParseObjectName(key)
			if last := known[name.AsNamespacedName()]; last != nil {
				byType[resource][name.AsNamespacedName()] = last
			}
		}
	}
	return byType, true
}

// cost returns false until a request has named a cached object. The caller holds the mutex.
func (e *Estimate) cost() (resyncCost, bool) {
	if len(e.votes) == 0 {
		return resyncCost{}, false
	}
	e.sweep()
	most := slices.Max(slices.Collect(maps.Values(e.votes)))
	var candidates []resyncCost
	for resource, votes := range e.votes {
		if votes == most {
			candidates = append(candidates, e.costs[resource])
		}
	}
	// If each object has had a namesake, the namesakes may outlive them.
	return slices.MinFunc(candidates, func(a, b resyncCost) int { return a.objects - b.objects }), e.costs != nil
}

func (e *Estimate) caches() []*healing.Informer {
	var found []*healing.Informer
	for _, each := range healing.AllInformers.List() {
		if each.Group == e.group && each.Scope.Load() != nil && !each.IsDead() {
			found = append(found, each)
		}
	}
	return found
}

// typesWith returns each type of which a cache has an object with this name.
func (e *Estimate) typesWith(name types.NamespacedName) []schema.GroupResource {
	var found []schema.GroupResource
	key := toolscache.NamespacedNameAsObjectName(name).String()
	for _, each := range e.caches() {
		scope := each.Scope.Load()
		mayHave := scope.Namespace == "" || scope.Namespace == name.Namespace
		if mayHave && !slices.Contains(found, scope.GroupResource()) && each.Get(key) != nil {
			found = append(found, scope.GroupResource())
		}
	}
	return found
}
