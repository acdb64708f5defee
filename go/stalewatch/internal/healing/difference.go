// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/flowcontrol"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/locks"
)

const pageSize = 500

var (
	// pageRate is for all informers of the process, because they tend to fall quiet together.
	pageRate = flowcontrol.NewTokenBucketRateLimiter(5, 10)

	errNotComparable = errors.New("the store is blocked, has stopped, or has yet to take in its list")
)

// difference is an object on which a store and a list disagree. A version is 0 if that side lacks the object.
type difference struct {
	key    string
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

// comparison is the result of comparing the keys and versions in a store with a list.
type comparison struct {
	storeVersion uint64
	listVersion  uint64
	// isLatest means that the list came from a consistent read, so an older listVersion means that etcd has gone back.
	isLatest bool
	// isListBehind means that the list is missing changes that the store has, so it can't vouch for the store.
	isListBehind bool
	// differences has the lost events first.
	differences []difference
	// cost is how many objects count toward the pace of audits: those that etcd had to read, or else those returned.
	cost int
	// isComplete is false if there are more pages. hasOtherCount then means that the API server's count of all objects
	// differs, although that may be only an estimate.
	isComplete    bool
	hasOtherCount bool
}

// listing says which list to compare with.
type listing struct {
	from listSource
	// firstPage is the size of the only page to read, or 0 for all.
	firstPage int
	// key, if set, is that of the only object to read, which costs etcd a single lookup.
	key string
}

type listSource int

const (
	// fromWatchCache is whatever the API server has in memory, and comes in one response. A type without a watch cache
	// comes in pages.
	fromWatchCache listSource = iota
	// fromLatest is a consistent read. Its later pages come from etcd, and before Kubernetes 1.31 the first one does too.
	fromLatest
	// fromExact is the state at the store's own version, where neither lag nor later changes make a difference. It often
	// comes from etcd.
	fromExact
)

// contents is what a store holds. It has all changes up to version, and perhaps some later ones.
type contents struct {
	version uint64
	objects map[string]uint64
	// removed has the keys that have just left it.
	removed map[string]bool
	// written is the highest version in the overlay.
	written uint64
	// isUnordered means that version and those of all objects are presentVersion.
	isUnordered bool
}

// presentVersion stands in for versions that have no order, so that only keys can differ.
const presentVersion = 1

func (i *Informer) contents() (contents, error) {
	found := contents{removed: map[string]bool{}, written: i.Overlay.HighestVersion(), isUnordered: i.isUnordered.Load()}
	i.addRemovals(found)
	// The version comes first, so that each object is at least as new.
	entry, hasVersion := i.readStore("", locks.ReadLimit)
	i.mu.Lock()
	found.version = i.reached(entry.version)
	i.mu.Unlock()
	if found.isUnordered {
		found.version = presentVersion
	} else if !hasVersion || found.version == 0 || !i.Progress.isAfterList(found.version) {
		return found, errNotComparable
	}
	items, hasItems := i.Items()
	if !hasItems {
		return found, errNotComparable
	}
	found.objects = make(map[string]uint64, len(items))
	for _, item := range items {
		if object, ok := item.(metav1.Object); ok && found.isUnordered {
			found.objects[apiserver.KeyOf(object)] = presentVersion
		} else if ok {
			// A Transform may have removed the object's version.
			found.objects[apiserver.KeyOf(object)] = cmp.Or(apiserver.VersionOf(object), found.version)
		}
	}
	return found, nil
}

// addRemovals excuses the objects that have left the store after its version was read. The event handler learns of
// each a moment later, and forgets it after two polls.
func (i *Informer) addRemovals(to contents) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, removals := range []map[string]Removal{i.removals, i.olderRemovals} {
		for key := range removals {
			to.removed[key] = true
		}
	}
}

func (i *Informer) compare(ctx context.Context, stored contents, with listing) (comparison, error) {
	found := comparison{storeVersion: stored.version, isLatest: with.from == fromLatest}
	listed, options := with.request(i.Scope.Load(), stored.version)
	unlisted := maps.Clone(stored.objects)
	maps.DeleteFunc(unlisted, func(key string, _ uint64) bool { return !with.includes(key) })
	for !found.isComplete {
		// Waiting for the rate may outlast the informer's memory of removals.
		i.addRemovals(stored)
		if err := pageRate.Wait(ctx); err != nil || i.isStopped.Load() {
			return found, errNotComparable
		}
		page, err := i.Group.ListVersions(ctx, listed, options)
		if err != nil {
			return found, err
		}
		i.addRemovals(stored)
		found.cost += len(page.Objects)
		maps.DeleteFunc(page.Objects, func(key string, _ uint64) bool { return !with.includes(key) })
		if stored.isUnordered {
			keepOnlyKeys(&page)
		}
		found.addPage(page, stored, unlisted)
		if remaining := page.RemainingItemCount; with.firstPage > 0 && !found.isComplete {
			found.hasOtherCount = remaining != nil && found.cost+int(*remaining) != len(stored.objects)
			break
		}
		options = metav1.ListOptions{Limit: pageSize, Continue: page.Continue}
	}
	slices.SortFunc(found.differences, lostFirst)
	return found, nil
}

func keepOnlyKeys(page *apiserver.VersionList) {
	page.ResourceVersion = strconv.Itoa(presentVersion)
	for key := range page.Objects {
		page.Objects[key] = presentVersion
	}
}

func lostFirst(one, other difference) int {
	switch {
	case one.isLost == other.isLost:
		return cmp.Compare(one.key, other.key)
	case one.isLost:
		return -1
	default:
		return 1
	}
}

func (l listing) includes(key string) bool {
	return l.key == "" || l.key == key
}

func (l listing) request(whole *apiserver.Scope, storeVersion uint64) (*apiserver.Scope, metav1.ListOptions) {
	options := metav1.ListOptions{Limit: int64(cmp.Or(l.firstPage, pageSize))}
	switch l.from {
	case fromLatest:
	case fromWatchCache:
		options.ResourceVersion = apiserver.AnyVersion
	case fromExact:
		options.ResourceVersion = strconv.FormatUint(storeVersion, 10)
		options.ResourceVersionMatch = metav1.ResourceVersionMatchExact
	}
	if l.key == "" {
		return whole, options
	}
	name, _ := toolscache.ParseObjectName(l.key)
	narrowed := *whole.With(apiserver.NameField, name.Name)
	narrowed.Namespace = cmp.Or(whole.Namespace, name.Namespace)
	return &narrowed, options
}

// addPage removes the listed objects from unlisted. After the last page, it adds those that remain.
func (c *comparison) addPage(page apiserver.VersionList, stored contents, unlisted map[string]uint64) {
	c.listVersion = apiserver.ParseVersion(page.ResourceVersion)
	for key, listed := range page.Objects {
		cached := stored.objects[key]
		delete(unlisted, key)
		c.isListBehind = c.isListBehind || (cached > listed && cached <= stored.version)
		if cached < listed && (cached > 0 || !stored.removed[key]) {
			c.differences = append(c.differences, difference{key, cached, listed, listed <= stored.version})
		}
	}
	c.isComplete = page.Continue == ""
	if !c.isComplete {
		return
	}
	// A newer list doesn't show when an object was deleted, and an older one can't have the objects created since.
	for key, cached := range unlisted {
		switch {
		case cached > stored.version:
		case cached > c.listVersion:
			c.isListBehind = true
		default:
			c.differences = append(c.differences, difference{key, cached, 0, c.listVersion <= stored.version})
		}
	}
}
