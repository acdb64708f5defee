// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// A newer object in the store outranks an entry by its version, but an absence has none. Suppose that we create a Job
// and someone deletes it. The reconcile that this triggers must not find the Job in the overlay, because no further
// event would correct it. So the overlay learns of deletions and lists before the informer and its handlers do.

// deletion is an event that takes an object out of the store.
type deletion struct {
	key string
	healing.Removal
	// isFinal is false if the object may only have stopped matching a selector.
	isFinal bool
}

// relisting is a list after the first one. It doesn't change once it has ended.
type relisting struct {
	requestedAt  clock.Moment
	isConsistent bool
	version      uint64
	objects      map[string]listedObject
}

type listedObject struct {
	uid     types.UID
	version uint64
}

// NoteEvent is for each event of a watch, including those of a streamed list.
func (o *overlay) NoteEvent(kind watch.EventType, object metav1.Object, from *apiserver.Scope, isListing bool) {
	if kind == watch.Bookmark || (kind != watch.Deleted && !isListing) {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if kind != watch.Deleted {
		o.listing.add(object)
		return
	}
	removal := healing.Removal{UID: object.GetUID(), Version: apiserver.VersionOf(object)}
	deleted := deletion{key: apiserver.KeyOf(object), Removal: removal}
	deleted.isFinal = from != nil && from.AlwaysHolds(deleted.key)
	if isListing && o.listing != nil {
		delete(o.listing.objects, deleted.key)
	}
	for _, each := range o.flights {
		if each.key == "" || each.key == deleted.key {
			each.deletions = append(each.deletions, deleted)
		}
	}
	o.applyDeletion(deleted)
}

// applyDeletion needs the mutex.
func (o *overlay) applyDeletion(deleted deletion) {
	e, exists := o.entries[deleted.key]
	if !exists {
		return
	}
	// From now on the version hides the object, unless the event merely repeats the object's last one.
	if deleted.isFinal && deleted.Version != e.version {
		e.gone = slices.DeleteFunc(slices.Clone(e.gone), func(uid types.UID) bool { return uid == deleted.UID })
	}
	e.emptyAt(deleted.Version)
	o.put(deleted.key, e)
}

// BeginList takes the options of the first page, or of a watch with initial events.
func (o *overlay) BeginList(options metav1.ListOptions, requestedAt clock.Moment) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.hasListed {
		isConsistent := options.ResourceVersion == ""
		o.listing = &relisting{requestedAt: requestedAt, isConsistent: isConsistent, objects: map[string]listedObject{}}
	}
}

func (o *overlay) NotePage(page runtime.Object) {
	list, err := meta.ListAccessor(page)
	if err != nil {
		return
	}
	o.mu.Lock()
	if o.listing != nil {
		_ = meta.EachListItem(page, func(item runtime.Object) error {
			if object, ok := item.(metav1.Object); ok {
				o.listing.add(object)
			}
			return nil
		})
	}
	o.mu.Unlock()
	if list.GetContinue() == "" {
		o.EndList(list.GetResourceVersion())
	}
}

// add does nothing for nil.
func (l *relisting) add(object metav1.Object) {
	if l != nil {
		l.objects[apiserver.KeyOf(object)] = listedObject{uid: object.GetUID(), version: apiserver.VersionOf(object)}
	}
}

func (o *overlay) EndList(version string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	ended := o.listing
	o.hasListed, o.listing = true, nil
	if ended == nil {
		return
	}
	ended.version = apiserver.ParseVersion(version)
	for _, each := range o.flights {
		each.lists = append(each.lists, ended)
	}
	for key := range o.entries {
		o.applyList(ended, key)
	}
}

// applyList needs the mutex. A list from an older state changes nothing, unless it proves that etcd has been restored.
func (o *overlay) applyList(list *relisting, key string) {
	e, exists := o.entries[key]
	if !exists {
		return
	}
	listed, isListed := list.objects[key]
	hasGone := isListed && slices.Contains(e.gone, listed.uid)
	isOlder := list.version < e.version
	mustHaveWrite := list.isConsistent && list.requestedAt > e.writtenAt
	switch {
	case mustHaveWrite && (isOlder || hasGone), !isOlder && isListed && listed.version < e.version:
		o.drop(key)
		return
	case isOlder:
	case !isListed:
		e.emptyAt(list.version)
	case hasGone && e.doubtedAt == 0:
		// Either the list is from before the delete, or a restore has brought the object back.
		e.doubtedAt = clock.Now()
	}
	o.put(key, e)
}
