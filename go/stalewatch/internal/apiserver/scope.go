// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	toolscache "k8s.io/client-go/tools/cache"
)

// Every type supports these field selectors.
const (
	nameField      = "metadata.name"
	namespaceField = "metadata.namespace"
)

// target is what the path of a request names.
type target struct {
	schema.GroupVersionResource
	namespace   string
	name        string
	subresource string
}

// parseTarget returns false for a path that names no resource, such as that of discovery.
func parseTarget(path string) (target, bool) {
	var parsed target
	parts := strings.Split(strings.Trim(path, "/"), "/")
	switch {
	case len(parts) > 2 && parts[0] == "api":
		parsed.Version, parts = parts[1], parts[2:]
	case len(parts) > 3 && parts[0] == "apis":
		parsed.Group, parsed.Version, parts = parts[1], parts[2], parts[3:]
	default:
		return parsed, false
	}
	// A Namespace has these two subresources.
	if len(parts) > 2 && parts[0] == "namespaces" && parts[2] != "status" && parts[2] != "finalize" {
		parsed.namespace, parts = parts[1], parts[2:]
	}
	parsed.Resource = parts[0]
	if len(parts) > 1 {
		parsed.name = parts[1]
	}
	if len(parts) > 2 {
		parsed.subresource = parts[2]
	}
	return parsed, true
}

// key is that of the named object in a store.
func (t target) key() string {
	return toolscache.NewObjectName(t.namespace, t.name).String()
}

// scope says which objects an informer holds. An empty namespace means all.
type scope struct {
	schema.GroupVersionResource
	namespace string
	labels    labels.Selector
	fields    fields.Selector
}

// parseScope reads the URL of a list or a watch, which has the result of all options of the cache.
func parseScope(address *url.URL, pathPrefix string) (*scope, error) {
	watched, ok := parseTarget(strings.TrimPrefix(address.Path, pathPrefix))
	if !ok {
		return nil, fmt.Errorf("the path %s names no resource", address.Path)
	}
	query := address.Query()
	byLabels, labelErr := labels.Parse(query.Get("labelSelector"))
	byFields, fieldErr := fields.ParseSelector(query.Get("fieldSelector"))
	if err := errors.Join(labelErr, fieldErr); err != nil {
		return nil, err
	}
	return &scope{watched.GroupVersionResource, watched.namespace, byLabels, byFields}, nil
}

// covers ignores the version, because all versions of a type have the same objects.
func (s *scope) covers(written target) bool {
	return s.GroupResource() == written.GroupResource() && (s.namespace == "" || s.namespace == written.namespace)
}

// alwaysHolds says whether the selectors match the object with this key, whatever its labels and its content are.
func (s *scope) alwaysHolds(key string) bool {
	name, _ := toolscache.ParseObjectName(key)
	return s.labels.Empty() && s.matches(&metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}) == certainMatch
}

// neverHolds says whether the selectors exclude the object with this key by its name or its namespace.
func (s *scope) neverHolds(key string) bool {
	name, _ := toolscache.ParseObjectName(key)
	return s.matchesFields(&metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}, nil) == noMatch
}

// match says whether selectors let an object in.
type match int

const (
	noMatch match = iota
	possibleMatch
	certainMatch
)

// matches is not certain if a field selector names more than the metadata.
func (s *scope) matches(object metav1.Object) match {
	if !s.labels.Matches(labels.Set(object.GetLabels())) {
		return noMatch
	}
	return s.matchesFields(object, nil)
}

// matchesContent is not certain if the object lacks a selected field. The API server derives some from others.
func (s *scope) matchesContent(object apiObject) match {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return possibleMatch
	}
	return s.matchesFields(object, content)
}

// matchesFields takes nil for content that is unknown.
func (s *scope) matchesFields(object metav1.Object, content map[string]any) match {
	result := certainMatch
	for _, required := range s.fields.Requirements() {
		value, isKnown := fieldOf(object, content, required.Field)
		if !isKnown {
			result = possibleMatch
		} else if isEqual := value == required.Value; isEqual == (required.Operator == selection.NotEquals) {
			return noMatch
		}
	}
	return result
}

func fieldOf(object metav1.Object, content map[string]any, field string) (text string, isKnown bool) {
	switch field {
	case nameField:
		return object.GetName(), true
	case namespaceField:
		return object.GetNamespace(), true
	}
	switch value, _, _ := unstructured.NestedFieldNoCopy(content, strings.Split(field, ".")...); value.(type) {
	case string, bool, int64:
		return fmt.Sprint(value), true
	default:
		// This one is left out until a Pod is scheduled, and is the usual selector of a node's agent.
		return "", content != nil && field == "spec.nodeName"
	}
}

// isFiltered is true if etcd has to read more objects than a list returns. It can't apply selectors, unless they name a
// single object.
func (s *scope) isFiltered() bool {
	_, namesOne := s.fields.RequiresExactMatch(nameField)
	isOneLookup := namesOne && s.namespace != ""
	return (!s.labels.Empty() || !s.fields.Empty()) && !isOneLookup
}

// with keeps the selectors, because they decide whether an object belongs in the cache, and a permission can depend on
// them. It leaves a field alone that they already fix.
func (s *scope) with(field, value string) *scope {
	if _, isFixed := s.fields.RequiresExactMatch(field); isFixed {
		return s
	}
	narrowed := *s
	narrowed.fields = fields.OneTermEqualSelector(field, value)
	if !s.fields.Empty() {
		narrowed.fields = fields.AndSelectors(s.fields, narrowed.fields)
	}
	return &narrowed
}

func (s *scope) collectionPath() string {
	root := path.Join("/apis", s.Group, s.Version)
	if s.Group == "" {
		root = path.Join("/api", s.Version)
	}
	if s.namespace == "" {
		return path.Join(root, s.Resource)
	}
	return path.Join(root, "namespaces", s.namespace, s.Resource)
}
