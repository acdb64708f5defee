// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// Suppose that a create times out. It may have been applied, so its object must wait until the store has everything
// that the API server had afterward. A busy store soon reaches the API server's current version. A quiet one only does
// so with the next bookmark, which can take a minute, so we then compare it with a list of metadata, and wait for just
// the differences. Usually there are none.

var errBlockedStore = errors.New("the informer's store is blocked")

// verify finds out what the store must receive before it's certain to have the writes.
func (t *table) verify(of batch) {
	var head uint64
	var lacking map[string]uint64
	var err error
	if of.needsHead {
		head, err = t.informer.ProbeVersion(t.informer.Group.OfManager().Lifetime, "")
		t.payForList(0)
	} else {
		head, lacking, err = t.compareWithList(of)
	}
	t.finishBatch(of, func(row *Row) {
		switch {
		case (err == nil && head == 0) || (err != nil && cachestate.FailureOf(err).IsRefusal()):
			row.lookup.isRefused = true
		case err != nil:
			t.lookUpAfter(row, max(t.informer.Group.PollPeriod, time.Since(row.since)/4))
		case lacking == nil:
			row.lookup.head = head
			t.lookUpAfter(row, t.tracker.Limits.Event)
		case isNameless(row.key):
			row.lookup.head, row.lookup.lacking = head, maps.Clone(lacking)
		default:
			row.lookup.head, row.lookup.lacking = head, map[string]uint64{}
			if version, isLacking := lacking[row.key]; isLacking {
				row.lookup.lacking[row.key] = version
			}
		}
	})
}

// compareWithList returns the version of a consistent list, and the objects in which the store is behind it.
func (t *table) compareWithList(of batch) (head uint64, lacking map[string]uint64, err error) {
	list := t.beginFlight(apiserver.Target{})
	defer t.overlay.endFlight(list)
	lacking = map[string]uint64{}
	head, err = t.listAll(func(ctx context.Context, options metav1.ListOptions) (metav1.ListMeta, int, error) {
		page, err := t.informer.Group.ListVersions(ctx, of.scope, options)
		maps.Copy(lacking, page.Objects)
		return page.ListMeta, len(page.Objects), err
	})
	if err != nil {
		return 0, nil, err
	}
	items, isRead := t.informer.Items()
	if !isRead {
		return 0, nil, errBlockedStore
	}
	// A store also agrees with the list if it has yet to receive an object that has come and gone. That mustn't show.
	written := slices.Collect(maps.Keys(t.overlay.snapshot()))
	for _, row := range of.rows {
		written = append(written, row.key)
	}
	for _, key := range written {
		if !isNameless(key) && lacking[key] == 0 && of.covers(key) {
			t.overlayListed(list, key, write{}, head)
		}
	}
	for _, item := range items {
		cached, ok := item.(metav1.Object)
		if !ok || !of.covers(apiserver.KeyOf(cached)) {
			continue
		}
		if key := apiserver.KeyOf(cached); isAsListed(cached, lacking[key], head) {
			delete(lacking, key)
		} else if lacking[key] == 0 {
			lacking[key] = 0
		}
	}
	return head, lacking, nil
}

// isNameless is true for the key of a write whose URL names no object. That is "namespace/", or empty.
func isNameless(key string) bool {
	return key == "" || strings.HasSuffix(key, "/")
}

// checkNameless is for an event in this namespace, which such a write may be waiting for.
func (t *table) checkNameless(namespace string) {
	t.check("", 0)
	t.check(namespace+"/", 0)
}
