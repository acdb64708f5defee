// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// readBack lists the objects of a scale, an eviction, a binding or a collection delete, and puts them into the overlay.
// If that fails, the writes wait for the watch like any other that reads can't show.
func (t *table) readBack(of batch) {
	list := t.beginFlight(apiserver.Target{})
	defer t.overlay.endFlight(list)
	// A key keeps its empty write if the list lacks it.
	found := map[string]write{}
	for _, row := range of.rows {
		found[row.key] = write{}
	}
	head, err := t.listAll(func(ctx context.Context, options metav1.ListOptions) (metav1.ListMeta, int, error) {
		page, err := t.informer.Group.ListObjects(ctx, of.scope, options, t.cachedType.isMetadata)
		for _, item := range page.Items {
			listed, itemErr := t.parseListed(item)
			if _, isWanted := found[listed.key]; isWanted {
				found[listed.key] = listed
			}
			err = errors.Join(err, itemErr)
		}
		return page.Metadata, len(page.Items), err
	})
	if err != nil && !t.informer.Group.OfManager().HasEnded() {
		t.informer.Logger().Info("Cannot read a write back, so reads lack it for now",
			"reason", cachestate.FailureOf(err).Reason)
	}
	isShown := map[string]bool{}
	for key, listed := range found {
		isShown[key] = err == nil && t.overlayListed(list, key, listed, head)
	}
	t.finishBatch(of, func(row *Row) {
		row.lookup.readsBack = false
		if err == nil {
			row.lookup.head, row.lookup.lacking = head, map[string]uint64{row.key: found[row.key].version}
		}
		if isShown[row.key] {
			row.progress.Store(int32(writeShown))
		} else if row.onChange != nil {
			t.planLookup(row, false)
		}
	})
}

// parseListed turns an item of a list into the response that a write of it would have had. The items of built-in types
// lack their kind.
func (t *table) parseListed(item map[string]json.RawMessage) (write, error) {
	object := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(item[apiserver.MetadataMember], &object.ObjectMeta); err != nil {
		return write{}, err
	}
	object.SetGroupVersionKind(t.cachedType.GroupVersionKind)
	item["apiVersion"], _ = json.Marshal(object.APIVersion)
	item["kind"], _ = json.Marshal(object.Kind)
	body, err := json.Marshal(item)
	return write{
		key: apiserver.KeyOf(object), version: apiserver.VersionOf(object), object: object, body: body, isListed: true,
	}, err
}

// overlayListed returns true if reads show what a list at head has under the key.
func (t *table) overlayListed(list *flight, key string, listed write, head uint64) bool {
	if listed.isListed {
		return t.overlayWrite(list, listed, nil)
	}
	// Without its version, an object in the store outranks the overlay.
	if cached := t.informer.Get(key); list == nil || head == 0 || (cached != nil && apiserver.VersionOf(cached) == 0) {
		return false
	}
	return t.overlay.change(list, key, func(e *entry) { e.emptyAt(head) })
}

// awaitReadBack returns once reads show those of the writes that a list can explain, or that has taken too long. The
// limit starts with the oldest request in the queue, so that an overloaded API server doesn't delay every read.
func (t *table) awaitReadBack(ctx context.Context, writes []*Row) {
	deadline := time.Now().Add(readWaitLimit)
	t.requestLookups(writes)
	t.mu.Lock()
	if due := t.lookups.due; len(due) > 0 && !due[0].lookup.plannedAt.IsZero() {
		deadline = due[0].lookup.plannedAt.Add(readWaitLimit)
	}
	t.mu.Unlock()
	for _, row := range writes {
		awaitChange(ctx, row.nextChange(func(w *Row) bool { return w.isAwaited() && w.lookup.readsBack }), deadline)
	}
}
