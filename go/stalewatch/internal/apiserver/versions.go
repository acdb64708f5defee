// SPDX-License-Identifier: Apache-2.0

package apiserver

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"
)

// AnyVersion lets the API server answer a list from its watch cache, however far behind that is.
const AnyVersion = "0"

// Object has the same methods as controller-runtime's client.Object.
type Object interface {
	metav1.Object
	runtime.Object
}

func KeyOf(object metav1.Object) string {
	return toolscache.MetaObjectToName(object).String()
}

func VersionOf(object metav1.Object) uint64 {
	return ParseVersion(object.GetResourceVersion())
}

// ParseVersion returns 0 for a resourceVersion that is not a number.
func ParseVersion(version string) uint64 {
	number, err := strconv.ParseUint(version, 10, 64)
	if err != nil {
		return 0
	}
	return number
}

// ResourceName is such as jobs.v1.batch or pods.v1.
func ResourceName(resource schema.GroupVersionResource) string {
	return strings.TrimSuffix(resource.Resource+"."+resource.Version+"."+resource.Group, ".")
}

// KindOf takes the kind from the object if its Go type stands for several, as that of mere metadata does.
func KindOf(object runtime.Object, known *runtime.Scheme) (schema.GroupVersionKind, error) {
	own := object.GetObjectKind().GroupVersionKind()
	switch object.(type) {
	case *metav1.PartialObjectMetadata, *metav1.PartialObjectMetadataList:
		if own.Kind == "" || own.Version == "" {
			return schema.GroupVersionKind{}, errors.New("set the apiVersion and the kind of a metadata-only object")
		}
		return own, nil
	}
	kinds, _, err := known.ObjectKinds(object)
	switch {
	case err != nil:
		return schema.GroupVersionKind{}, err
	case len(kinds) == 1:
		return kinds[0], nil
	case slices.Contains(kinds, own):
		return own, nil
	default:
		return schema.GroupVersionKind{}, fmt.Errorf("set the kind of the %T to one of %v", object, kinds)
	}
}
