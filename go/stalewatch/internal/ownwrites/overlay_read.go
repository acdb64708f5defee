// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"reflect"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// Both reads take their entries first, and read the cache afterward. The other way around, an event that arrived in
// between would be in neither. The cache is always asked, so that a read blocks and fails as it usually does.

// getOverlaid takes the tables of the object's type.
func getOverlaid(
	ctx context.Context, from []*table, key types.NamespacedName, into apiserver.Object, get func(apiserver.Object) error,
) error {
	for _, each := range from {
		found, exists := each.overlay.lookUp(key.String())
		if !exists {
			// The cache ignores the namespace of a cluster-scoped type.
			found, exists = each.overlay.lookUp(key.Name)
		}
		if !exists || reflect.TypeOf(into) != each.objectType {
			continue
		}
		// The caller's object must stay as it is if the result is NotFound.
		stored := each.newObject()
		stored.GetObjectKind().SetGroupVersionKind(each.cachedType.GroupVersionKind)
		if err := get(stored); apierrors.IsNotFound(err) {
			stored = nil
		} else if err != nil {
			return err
		}
		shown := found.resolve(stored)
		if shown != metav1.Object(stored) {
			each.countCorrection(ctx)
		}
		if shown == nil {
			// Like the cache, this names the kind instead of the resource.
			kind := schema.GroupResource{Group: each.cachedType.Group, Resource: each.cachedType.Kind}
			return apierrors.NewNotFound(kind, key.Name)
		}
		if pending, isPending := shown.(*candidate); isPending {
			stored = each.copyOf(pending)
		}
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(stored).Elem())
		return nil
	}
	return get(into)
}

// listOverlaid takes one table for each namespace of the cache.
func listOverlaid(
	ctx context.Context, from []*table, read cachedRead, into runtime.Object, list func(limit int) error,
) error {
	entries := make([]map[string]entry, len(from))
	count := 0
	for index, each := range from {
		entries[index] = each.overlay.snapshot()
		count += len(entries[index])
	}
	limit, raised := read.options.Limit, 0
	if limit > 0 {
		// Each entry may take an object out of the result.
		raised = limit + count
	}
	if err := list(raised); err != nil || count == 0 {
		return err
	}
	items, err := meta.ExtractList(into)
	if err != nil {
		return err
	}
	isCorrected := false
	for index, each := range from {
		var isChanged bool
		items, isChanged = each.correct(items, entries[index], read)
		isCorrected = isCorrected || isChanged
	}
	if isCorrected {
		from[0].countCorrection(ctx)
	}
	if limit > 0 && len(items) > limit {
		return meta.SetList(into, items[:limit])
	}
	if !isCorrected {
		return nil
	}
	return meta.SetList(into, items)
}

// correct applies the entries to the result of a List, and uses them up.
func (t *table) correct(
	items []runtime.Object, entries map[string]entry, read cachedRead,
) (corrected []runtime.Object, isChanged bool) {
	corrected = items[:0]
	for _, item := range items {
		listed := item.(metav1.Object)
		key := apiserver.KeyOf(listed)
		found, exists := entries[key]
		delete(entries, key)
		if !exists || found.resolve(listed) == listed {
			corrected = append(corrected, item)
			continue
		}
		isChanged = true
		if shown, isShown := found.resolve(listed).(*candidate); isShown && read.selects(t, shown) != apiserver.NoMatch {
			corrected = append(corrected, t.copyOf(shown))
		}
	}
	for key, found := range entries {
		if found.object == nil || read.selects(t, found.object) != apiserver.CertainMatch {
			continue
		}
		// The store may have a newer object, which didn't match or has only just arrived.
		item, _, _ := t.informer.Store().GetByKey(key)
		stored, _ := item.(apiserver.Object)
		shown := found.resolve(stored)
		if shown == nil {
			continue
		}
		selected, isPending := shown.(*candidate)
		if !isPending {
			selected = &candidate{Object: stored}
		}
		if isPending || read.selects(t, selected) == apiserver.CertainMatch {
			corrected = append(corrected, t.copyOf(selected))
			isChanged = true
		}
	}
	return corrected, isChanged
}

// copyOf copies even with UnsafeDisableDeepCopy, and sets the kind as the cache does.
func (t *table) copyOf(original *candidate) apiserver.Object {
	copied := original.DeepCopyObject().(apiserver.Object)
	copied.GetObjectKind().SetGroupVersionKind(t.cachedType.GroupVersionKind)
	return copied
}

func (t *table) countCorrection(ctx context.Context) {
	current := RunFrom(ctx)
	if current != nil {
		current.CorrectedReads.Add(1)
	}
	cached := t.informer.Scope.Load()
	telemetry.CorrectedReads.WithLabelValues(current.controllerName(), cached.Group, cached.Resource).Inc()
}
