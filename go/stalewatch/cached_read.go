// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/json"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// cachedType identifies the informers that serve a read. A cache has separate ones for each form of a type.
type cachedType struct {
	schema.GroupVersionKind
	isUnstructured bool
	isMetadata     bool
}

// typeOf takes an object or a list. The kind is empty if the scheme lacks it.
func (c *cluster) typeOf(object runtime.Object) cachedType {
	var found cachedType
	found.GroupVersionKind, _ = apiutil.GVKForObject(object, c.scheme)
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
	key     client.ObjectKey
	options *client.ListOptions
}

// affectingWrites returns the informer's missing writes that could change the result.
func (r cachedRead) affectingWrites(from *informer) []*missingWrite {
	// Selectors are evaluated without the mutex, because an index function is the program's own code.
	return slices.DeleteFunc(r.candidates(from), func(missing *missingWrite) bool {
		return r.options != nil && (!r.mayMatchLabels(missing) || !r.mayMatchFields(missing))
	})
}

func (r cachedRead) candidates(from *informer) []*missingWrite {
	from.mu.Lock()
	defer from.mu.Unlock()
	var found []*missingWrite
	if r.options == nil {
		// The cache ignores the namespace of a cluster-scoped type.
		found = appendCertain(found, from.missing[r.key.Name])
		if r.key.Namespace != "" {
			found = appendCertain(found, from.missing[r.key.String()])
		}
		return found
	}
	for key, writes := range from.missing {
		if namespace, _, _ := toolscache.SplitMetaNamespaceKey(key); cmp.Or(r.key.Namespace, namespace) == namespace {
			found = appendCertain(found, writes)
		}
	}
	return found
}

// appendCertain stops at a write that may never arrive, because the later ones of its key only end after it.
func appendCertain(to, writes []*missingWrite) []*missingWrite {
	for _, missing := range writes {
		if !missing.isCertain {
			break
		}
		to = append(to, missing)
	}
	return to
}

// mayMatchLabels is true if the object matches before or after the write, since it may be entering or leaving.
func (r cachedRead) mayMatchLabels(missing *missingWrite) bool {
	selector := r.options.LabelSelector
	matches := func(object metav1.Object) bool {
		return object != nil && selector.Matches(labels.Set(object.GetLabels()))
	}
	isUnknown := missing.previous == nil && missing.object == nil
	return selector == nil || isUnknown || matches(missing.previous) || matches(missing.object)
}

func (r cachedRead) mayMatchFields(missing *missingWrite) bool {
	if r.options.FieldSelector == nil {
		return true
	}
	for _, required := range r.options.FieldSelector.Requirements() {
		values, isKnown := missing.indexValues(required.Field)
		if isKnown && !slices.Contains(values, required.Value) {
			return false
		}
	}
	return true
}

// indexKey names a field that the program has indexed.
type indexKey struct {
	cachedType
	field string
}

// indexedWrite remembers what the program's index functions return for a write, because each List of a busy controller
// asks again.
type indexedWrite struct {
	mu     sync.Mutex
	values map[string][]string
}

// indexValues returns the values of an indexed field from both before and after the write.
func (m *missingWrite) indexValues(field string) (values []string, isKnown bool) {
	m.indexed.mu.Lock()
	values, isKnown = m.indexed.values[field]
	m.indexed.mu.Unlock()
	if isKnown {
		return values, true
	}
	holder := m.informer
	extract, isIndexed := holder.cluster.indexes.Load(indexKey{holder.cachedType, field})
	if !isIndexed {
		return nil, false
	}
	// An index function that blocks the store would block this call too.
	values, isKnown = readBehind(&holder.storeLock, readLimit, func() []string {
		return m.extractValues(extract.(client.IndexerFunc))
	})
	if isKnown = isKnown && values != nil; isKnown {
		m.indexed.mu.Lock()
		defer m.indexed.mu.Unlock()
		if m.indexed.values == nil {
			m.indexed.values = map[string][]string{}
		}
		m.indexed.values[field] = values
	}
	return values, isKnown
}

// extractValues returns nil if it can't tell.
func (m *missingWrite) extractValues(extract client.IndexerFunc) (values []string) {
	// The function may rely on the cache's Transform, which the response hasn't been through.
	defer func() {
		if recover() != nil {
			values = nil
		}
	}()
	values = []string{}
	if previous, isCached := m.previous.(client.Object); isCached {
		values = append(values, extract(previous)...)
	}
	if m.isDeletion {
		return values
	}
	written := m.informer.decodeResponse(m.body)
	if written == nil {
		return nil
	}
	return append(values, extract(written)...)
}

// decodeResponse returns nil unless the response has the whole object in the informer's version.
func (i *informer) decodeResponse(body []byte) client.Object {
	var kind metav1.PartialObjectMetadata
	if decode(body, &kind) != nil || kind.GroupVersionKind() != i.cachedType.GroupVersionKind {
		return nil
	}
	if i.cachedType.isMetadata {
		return &kind
	}
	written, _ := i.example.DeepCopyObject().(client.Object)
	if json.Unmarshal(body, written) == nil {
		return written
	}
	decoded, _, err := serializer.NewCodecFactory(i.cluster.scheme).UniversalDeserializer().Decode(body, nil, nil)
	if typed, isObject := decoded.(client.Object); err == nil && isObject && !i.cachedType.isUnstructured {
		return typed
	}
	return nil
}
