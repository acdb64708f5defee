// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
)

// flight belongs to a request whose response is still to come. The watch can be faster: if someone deletes the object
// right away, the store lacks it before and after, and the response would bring it back. So a flight collects what it
// has missed.
type flight struct {
	// key is empty for a create, whose name may be generated.
	key string
	// entry is the key's from when the request was sent.
	entry     entry
	deletions []deletion
	lists     []*relisting
}

// beginFlight returns nil if the informer's reads can't be corrected. Otherwise, call endFlight.
func (t *table) beginFlight(written apiserver.Target) *flight {
	if !t.isOverlaid || !t.tracker.seesReads.Load() || !t.isRead() {
		return nil
	}
	o := &t.overlay
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.hasListed {
		return nil
	}
	begun := &flight{}
	if written.Name != "" {
		begun.key = written.Key()
		begun.entry = o.entries[begun.key]
	}
	o.flights = append(o.flights, begun)
	return begun
}

func (o *overlay) endFlight(ended *flight) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.flights = slices.DeleteFunc(o.flights, func(each *flight) bool { return each == ended })
}

// overlayWrite returns true if reads show the write from now on, and false if they have to wait for it. before is what
// the store had when the request was sent, or nil.
func (t *table) overlayWrite(sent *flight, done write, before metav1.Object) bool {
	scope := t.informer.Scope.Load()
	// With several namespaces, the key may belong to another informer.
	if sent == nil || done.isUnknown || scope.NeverHolds(done.key) {
		return false
	}
	if done.isGone {
		return t.overlayRemoval(sent, done, sent.entry.resolve(before))
	}
	if done.object == nil || done.body == nil || done.version == 0 || done.isProvisional {
		return false
	}
	if cached := t.informer.Get(done.key); cached != nil && (entry{version: done.version}).isReachedBy(cached) {
		return apiserver.VersionOf(cached) > 0
	}
	result, isKnown := t.resultOf(done, scope)
	return isKnown && t.overlay.change(sent, done.key, func(e *entry) {
		if done.version <= e.version {
			return
		}
		e.emptyAt(done.version)
		if result != nil {
			e.object, e.size = &candidate{Object: result}, len(done.body)
		}
	})
}

// overlayRemoval also hides the object that reads showed before the request. If that isn't the deleted one, it's a
// predecessor, and there may be others in between, which only the watch can tell.
func (t *table) overlayRemoval(sent *flight, done write, shown metav1.Object) bool {
	gone := []types.UID{done.uid}
	isShown := shown != nil && shown.GetUID() != "" && apiserver.VersionOf(shown) > 0
	if isShown && shown.GetUID() != done.uid {
		gone = append(gone, shown.GetUID())
	}
	isAdded := t.overlay.change(sent, done.key, func(e *entry) {
		e.gone = slices.Concat(gone, e.gone[:min(len(e.gone), maxGone-len(gone))])
		if isShown {
			e.emptyAt(apiserver.VersionOf(shown))
		}
	})
	return isAdded && isShown && len(gone) == 1
}

// change returns false if the overlay is full.
func (o *overlay) change(sent *flight, key string, apply func(*entry)) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	earlier, exists := o.entries[key]
	changed := earlier
	apply(&changed)
	if (!exists && len(o.entries) >= maxOverlayEntries) || o.bytes+changed.size-earlier.size > maxOverlayBytes {
		return false
	}
	changed.writtenAt, changed.absentAt, changed.doubtedAt = clock.Now(), 0, 0
	o.put(key, changed)
	for _, each := range sent.deletions {
		if each.key == key {
			o.applyDeletion(each)
		}
	}
	for _, each := range sent.lists {
		o.applyList(each, key)
	}
	return true
}

// resultOf returns what the store will hold after the write, which is nil if the selectors don't match.
func (t *table) resultOf(done write, selected *apiserver.Scope) (result apiserver.Object, isKnown bool) {
	matched := selected.Matches(done.object)
	if done.isListed {
		matched = apiserver.CertainMatch
	}
	if matched == apiserver.NoMatch {
		return nil, true
	}
	decoded := t.decodeResponse(done)
	if decoded == nil {
		return nil, false
	}
	if matched == apiserver.PossibleMatch && !t.cachedType.isMetadata {
		matched = selected.MatchesContent(decoded)
	}
	if matched != apiserver.CertainMatch {
		return nil, matched == apiserver.NoMatch
	}
	result = t.informer.Transform.Apply(decoded)
	return result, result != nil && apiserver.KeyOf(result) == done.key && apiserver.VersionOf(result) == done.version
}

// decodeResponse returns nil unless the response has the whole object as the informer would receive it.
func (t *table) decodeResponse(done write) apiserver.Object {
	partial, hasObject := done.object.(*metav1.PartialObjectMetadata)
	if !hasObject || done.body == nil {
		return nil
	}
	kind, wanted := partial.GroupVersionKind(), t.cachedType.GroupVersionKind
	if t.cachedType.isMetadata {
		// Metadata is the same in every API version.
		onlyMetadata := schema.GroupKind{Group: metav1.GroupName, Kind: "PartialObjectMetadata"}
		if kind.GroupKind() != wanted.GroupKind() && kind.GroupKind() != onlyMetadata {
			return nil
		}
		decoded := partial.DeepCopy()
		decoded.SetGroupVersionKind(wanted)
		return decoded
	}
	// Converting protobuf to an unstructured object would lose the fields that the program's types don't know yet.
	if kind != wanted || (t.cachedType.isUnstructured && done.body[0] != '{') {
		return nil
	}
	into := t.newObject()
	if decoded, _, err := t.tracker.decoder().Decode(done.body, nil, into); err != nil || decoded != into {
		return nil
	}
	return into
}

func (t *table) newObject() apiserver.Object {
	return reflect.New(t.objectType.Elem()).Interface().(apiserver.Object)
}
