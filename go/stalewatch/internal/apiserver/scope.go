// SPDX-License-Identifier: Apache-2.0

package apiserver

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
	NameField      = "metadata.name"
	NamespaceField = "metadata.namespace"
)

// Target is what the path of a request names.
type Target struct {
	schema.GroupVersionResource
	Namespace   string
	Name        string
	Subresource string
}

// ParseTarget returns false for a path that names no resource, such as that of discovery.
func ParseTarget(apiPath string) (Target, bool) {
	var parsed Target
	parts := strings.Split(strings.Trim(apiPath, "/"), "/")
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
		parsed.Namespace, parts = parts[1], parts[2:]
	}
	parsed.Resource = parts[0]
	if len(parts) > 1 {
		parsed.Name = parts[1]
	}
	if len(parts) > 2 {
		parsed.Subresource = parts[2]
	}
	return parsed, true
}

// Key is that of the named object in a store.
func (t Target) Key() string {
	return toolscache.NewObjectName(t.Namespace, t.Name).String()
}

// Scope says which objects an informer holds. An empty namespace means all.
type Scope struct {
	schema.GroupVersionResource
	Namespace string
	Labels    labels.Selector
	Fields    fields.Selector
}

// ParseScope reads the URL of a list or a watch, which has the result of all options of the cache.
func ParseScope(address *url.URL, pathPrefix string) (*Scope, error) {
	watched, ok := ParseTarget(strings.TrimPrefix(address.Path, pathPrefix))
	if !ok {
		return nil, fmt.Errorf("the path %s names no resource", address.Path)
	}
	query := address.Query()
	byLabels, labelErr := labels.Parse(query.Get("labelSelector"))
	byFields, fieldErr := fields.ParseSelector(query.Get("fieldSelector"))
	if err := errors.Join(labelErr, fieldErr); err != nil {
		return nil, err
	}
	return &Scope{watched.GroupVersionResource, watched.Namespace, byLabels, byFields}, nil
}

// Covers ignores the version, because all versions of a type have the same objects.
func (s *Scope) Covers(written Target) bool {
	return s.GroupResource() == written.GroupResource() && (s.Namespace == "" || s.Namespace == written.Namespace)
}

// AlwaysHolds says whether the selectors match the object with this key, whatever its labels and its content are.
func (s *Scope) AlwaysHolds(key string) bool {
	name, _ := toolscache.ParseObjectName(key)
	return s.Labels.Empty() && s.Matches(&metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}) == CertainMatch
}

// NeverHolds says whether the selectors exclude the object with this key by its name or its namespace.
func (s *Scope) NeverHolds(key string) bool {
	name, _ := toolscache.ParseObjectName(key)
	return s.matchesFields(&metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}, nil) == NoMatch
}

// Match says whether selectors let an object in.
type Match int

const (
	NoMatch Match = iota
	PossibleMatch
	CertainMatch
)

// Matches is not certain if a field selector names more than the metadata.
func (s *Scope) Matches(object metav1.Object) Match {
	if !s.Labels.Matches(labels.Set(object.GetLabels())) {
		return NoMatch
	}
	return s.matchesFields(object, nil)
}

// MatchesContent is not certain if the object lacks a selected field. The API server derives some from others.
func (s *Scope) MatchesContent(object Object) Match {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return PossibleMatch
	}
	return s.matchesFields(object, content)
}

// matchesFields takes nil for content that is unknown.
func (s *Scope) matchesFields(object metav1.Object, content map[string]any) Match {
	result := CertainMatch
	for _, required := range s.Fields.Requirements() {
		value, isKnown := fieldOf(object, content, required.Field)
		if !isKnown {
			result = PossibleMatch
		} else if isEqual := value == required.Value; isEqual == (required.Operator == selection.NotEquals) {
			return NoMatch
		}
	}
	return result
}

func fieldOf(object metav1.Object, content map[string]any, field string) (text string, isKnown bool) {
	switch field {
	case NameField:
		return object.GetName(), true
	case NamespaceField:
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

// IsFiltered is true if etcd has to read more objects than a list returns. It can't apply selectors, unless they name a
// single object.
func (s *Scope) IsFiltered() bool {
	_, namesOne := s.Fields.RequiresExactMatch(NameField)
	isOneLookup := namesOne && s.Namespace != ""
	return (!s.Labels.Empty() || !s.Fields.Empty()) && !isOneLookup
}

// With keeps the selectors, because they decide whether an object belongs in the cache, and a permission can depend on
// them. It leaves a field alone that they already fix.
func (s *Scope) With(field, value string) *Scope {
	if _, isFixed := s.Fields.RequiresExactMatch(field); isFixed {
		return s
	}
	narrowed := *s
	narrowed.Fields = fields.OneTermEqualSelector(field, value)
	if !s.Fields.Empty() {
		narrowed.Fields = fields.AndSelectors(s.Fields, narrowed.Fields)
	}
	return &narrowed
}

func (s *Scope) collectionPath() string {
	root := path.Join("/apis", s.Group, s.Version)
	if s.Group == "" {
		root = path.Join("/api", s.Version)
	}
	if s.Namespace == "" {
		return path.Join(root, s.Resource)
	}
	return path.Join(root, "namespaces", s.Namespace, s.Resource)
}
