// SPDX-License-Identifier: Apache-2.0

package ownwrites

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
)

// cachedType identifies the informers that serve a read. A cache has separate ones for each form of a type.
type cachedType struct {
	schema.GroupVersionKind
	isUnstructured bool
	isMetadata     bool
}

// typeOf takes an object or a list. The kind is empty if the scheme lacks it.
func (k *Tracker) typeOf(object runtime.Object) cachedType {
	var found cachedType
	found.GroupVersionKind, _ = apiserver.KindOf(object, k.Scheme)
	if _, isObject := object.(metav1.Object); !isObject && meta.IsListType(object) {
		found.Kind = strings.TrimSuffix(found.Kind, "List")
	}
	switch object.(type) {
	case runtime.Unstructured:
		found.isUnstructured = true
	case *metav1.PartialObjectMetadata, *metav1.PartialObjectMetadataList:
		found.isMetadata = true
	}
	return found
}

// cachedRead says which objects a Get or a List asks for.
type cachedRead struct {
	// key has no name for a List.
	key types.NamespacedName
	// options is nil for a Get.
	options *ListOptions
}

// ListOptions narrow a List. The zero value selects everything.
type ListOptions struct {
	Namespace     string
	LabelSelector labels.Selector
	FieldSelector fields.Selector
	Limit         int
}

// indexFunc returns the values of an indexed field.
type indexFunc func(apiserver.Object) []string

// affectingWrites returns the missing writes that could change the result, and that the overlay lacks.
func (r cachedRead) affectingWrites(from *table) []*Row {
	// Selectors are evaluated without the mutex, because an index function is the program's own code.
	return slices.DeleteFunc(r.awaited(from), func(missing *Row) bool {
		return r.options != nil && !r.mayChange(missing)
	})
}

func (r cachedRead) awaited(from *table) []*Row {
	from.mu.Lock()
	defer from.mu.Unlock()
	var found []*Row
	if r.options == nil {
		// The cache ignores the namespace of a cluster-scoped type.
		found = appendAwaited(found, from.writes[r.key.Name])
		if r.key.Namespace != "" {
			found = appendAwaited(found, from.writes[r.key.String()])
		}
		return found
	}
	for key, writes := range from.writes {
		if namespace, _, _ := toolscache.SplitMetaNamespaceKey(key); cmp.Or(r.key.Namespace, namespace) == namespace {
			found = appendAwaited(found, writes)
		}
	}
	return found
}

func appendAwaited(to, writes []*Row) []*Row {
	for _, row := range writes {
		if row.isAwaited() {
			to = append(to, row)
		}
	}
	return to
}

// mayChange is true if the object matches before or after the write, since it may be entering or leaving.
func (r cachedRead) mayChange(missing *Row) bool {
	switch {
	case missing.previous != nil && r.selects(missing.table, missing.previous) != apiserver.NoMatch:
		return true
	case missing.result != nil:
		return r.selects(missing.table, missing.result) != apiserver.NoMatch
	case missing.object != nil:
		return r.selectsLabels(missing.object)
	case missing.previous != nil:
		// A subresource leaves the labels alone, but may change an indexed field.
		return !missing.isDeletion && r.selectsLabels(missing.previous)
	default:
		return true
	}
}

func (r cachedRead) selectsLabels(object metav1.Object) bool {
	selector := r.options.LabelSelector
	return selector == nil || selector.Matches(labels.Set(object.GetLabels()))
}

// selects says whether a List returns the object.
func (r cachedRead) selects(holder *table, object *candidate) apiserver.Match {
	if (r.key.Namespace != "" && r.key.Namespace != object.GetNamespace()) || !r.selectsLabels(object) {
		return apiserver.NoMatch
	}
	result := apiserver.CertainMatch
	if r.options.FieldSelector == nil {
		return result
	}
	for _, required := range r.options.FieldSelector.Requirements() {
		values, isKnown := object.indexValues(holder, required.Field)
		if !isKnown {
			result = apiserver.PossibleMatch
		} else if !slices.Contains(values, required.Value) {
			return apiserver.NoMatch
		}
	}
	return result
}

// indexKey names a field that the program has indexed.
type indexKey struct {
	cachedType
	field string
}

// candidate is an object that isn't in a store's indexes. It remembers what the program's index functions return for
// it, because each List of a busy controller asks again.
type candidate struct {
	apiserver.Object
	mu     sync.Mutex
	values map[string][]string
}

func (c *candidate) indexValues(holder *table, field string) (values []string, isKnown bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if values, isKnown = c.values[field]; isKnown {
		return values, true
	}
	extract, isIndexed := holder.tracker.indexes.Load(indexKey{holder.cachedType, field})
	if !isIndexed {
		return nil, false
	}
	// The function may rely on the cache's Transform, which a write that reads wait for hasn't been through.
	defer func() { _ = recover() }()
	values = extract.(indexFunc)(c.Object)
	if c.values == nil {
		c.values = map[string][]string{}
	}
	c.values[field] = values
	return values, true
}
