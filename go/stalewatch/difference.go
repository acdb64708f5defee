// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/flowcontrol"
)

const (
	pageSize    = 500
	pageTimeout = 30 * time.Second
)

var (
	// pageRate is for all informers of the process, because they tend to fall quiet together.
	pageRate = flowcontrol.NewTokenBucketRateLimiter(5, 10)

	errNotComparable = errors.New("the store is blocked, has stopped, or has no version")
)

// difference is an object on which a store and a list disagree. A version is 0 if that side lacks the object.
type difference struct {
	cached uint64
	listed uint64
	// isLost means that the store is already past the change, so no watch will deliver it.
	isLost bool
}

// change is the label of stalewatch_missed_watch_events_total.
func (d difference) change() string {
	switch {
	case d.cached == 0:
		return changeAdded
	case d.listed == 0:
		return changeDeleted
	default:
		return changeUpdated
	}
}

// comparison is the result of comparing the keys and versions in a store with a metadata list.
type comparison struct {
	storeVersion uint64
	listVersion  uint64
	differences  map[string]difference
	pages        int
	// isComplete is false if there are more pages. hasOtherCount then means that the API server's count of all objects
	// differs, although that may be only an estimate.
	isComplete    bool
	hasOtherCount bool
}

// listing says which list to compare with.
type listing struct {
	// isExact lists at the store's own version, where neither lag nor later changes make a difference. Otherwise the list
	// has the latest state.
	isExact bool
	// firstPage is the size of the only page to read, or 0 for all.
	firstPage int64
}

// contents is what a store holds. It has all changes up to version, and perhaps some later ones.
type contents struct {
	version uint64
	objects map[string]uint64
	// removed has the keys that have just left it.
	removed map[string]bool
}

func (i *informer) contents() (contents, error) {
	found := contents{removed: map[string]bool{}}
	i.addRemovals(found)
	// The version comes first, so that each object is at least as new.
	entry, hasVersion := i.readStore("", readLimit)
	i.mu.Lock()
	found.version = i.reached(entry.version)
	i.mu.Unlock()
	items, hasItems := readBehind(&i.storeLock, readLimit, i.shared.GetStore().List)
	if !hasVersion || !hasItems || found.version == 0 {
		return found, errNotComparable
	}
	found.objects = make(map[string]uint64, len(items))
	for _, item := range items {
		if object, ok := item.(metav1.Object); ok {
			// A Transform may have removed the object's version.
			found.objects[keyOf(object)] = cmp.Or(versionOf(object), found.version)
		}
	}
	return found, nil
}

// addRemovals excuses the objects that have left the store after its version was read. The event handler learns of
// each a moment later, and forgets it after two polls.
func (i *informer) addRemovals(to contents) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, removals := range []map[string]removal{i.removals, i.olderRemovals} {
		for key := range removals {
			to.removed[key] = true
		}
	}
}

func (i *informer) compare(ctx context.Context, with listing) (comparison, error) {
	if err := pageRate.Wait(ctx); err != nil {
		return comparison{}, err
	}
	stored, err := i.contents()
	if err != nil {
		return comparison{}, err
	}
	found := comparison{storeVersion: stored.version, differences: map[string]difference{}}
	options := metav1.ListOptions{Limit: cmp.Or(with.firstPage, pageSize)}
	if with.isExact {
		options.ResourceVersion = strconv.FormatUint(stored.version, 10)
		options.ResourceVersionMatch = metav1.ResourceVersionMatchExact
	}
	for size := len(stored.objects); ; {
		page, err := i.listPage(ctx, options)
		if err != nil {
			return found, err
		}
		i.addRemovals(stored)
		found.addPage(page, stored)
		if page.Continue == "" {
			found.addUnlisted(stored)
			return found, nil
		}
		if remaining := page.RemainingItemCount; with.firstPage > 0 {
			found.hasOtherCount = remaining != nil && len(page.Items)+int(*remaining) != size
			return found, nil
		}
		if err := pageRate.Wait(ctx); err != nil || i.isStopped.Load() {
			return found, errNotComparable
		}
		options = metav1.ListOptions{Limit: pageSize, Continue: page.Continue}
	}
}

func (i *informer) listPage(
	ctx context.Context, options metav1.ListOptions,
) (*metav1.PartialObjectMetadataList, error) {
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	scope := i.scope.Load()
	options.LabelSelector = scope.labels.String()
	options.FieldSelector = scope.fields.String()
	return i.cluster.metadata.Resource(scope.GroupVersionResource).Namespace(scope.namespace).List(ctx, options)
}

// addPage removes the listed objects from stored.
func (c *comparison) addPage(page *metav1.PartialObjectMetadataList, stored contents) {
	c.listVersion = parseVersion(page.ResourceVersion)
	c.pages++
	for index := range page.Items {
		key, listed := keyOf(&page.Items[index]), versionOf(&page.Items[index])
		cached := stored.objects[key]
		delete(stored.objects, key)
		if cached < listed && (cached > 0 || !stored.removed[key]) {
			c.differences[key] = difference{cached: cached, listed: listed, isLost: listed <= stored.version}
		}
	}
}

func (c *comparison) addUnlisted(stored contents) {
	c.isComplete = true
	for key, cached := range stored.objects {
		// A newer list doesn't show when an object was deleted. An aggregated API may send one although we asked for an
		// exact version.
		if cached <= stored.version {
			c.differences[key] = difference{cached: cached, isLost: c.listVersion == stored.version}
		}
	}
}
