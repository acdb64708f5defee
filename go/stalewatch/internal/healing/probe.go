// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// This file has the requests that ask about a type without reading its objects.

const (
	// probedName is the name of an object that is unlikely to exist.
	probedName = "stalewatch-test"
	// uncountedObjects is assumed for a type that we may not count, as when a node's permissions end at its own Pods.
	uncountedObjects = 50_000
)

// ProbeVersion returns the version of a list for a single name, which costs etcd one lookup. With AnyVersion, that's
// the version of the watch cache. With an empty one it's etcd's, and since Kubernetes 1.31, the request also makes a
// healthy watch cache catch up.
func (i *Informer) ProbeVersion(ctx context.Context, from string) (uint64, error) {
	whole := i.Scope.Load()
	byName := whole.With(apiserver.NameField, probedName)
	// Cluster-scoped types may reject the namespace, and some aggregated APIs any selector.
	candidates := []*apiserver.Scope{byName, whole}
	if whole.Namespace == "" {
		candidates = []*apiserver.Scope{byName.With(apiserver.NamespaceField, metav1.NamespaceDefault), byName, whole}
	}
	for index := int(i.rejectedProbes.Load()); ; index++ {
		list, err := i.Group.ListVersions(ctx, candidates[index], metav1.ListOptions{Limit: 1, ResourceVersion: from})
		if apierrors.IsBadRequest(err) && index+1 < len(candidates) {
			continue
		}
		if err == nil {
			i.rejectedProbes.Store(int32(index))
		}
		return apiserver.ParseVersion(list.ResourceVersion), err
	}
}

// countWithoutSelectors reads one object, because the API server then reports how many more there are.
func (i *Informer) countWithoutSelectors(ctx context.Context) (int, error) {
	unfiltered := *i.Scope.Load()
	unfiltered.Labels = labels.Everything()
	unfiltered.Fields = fields.Everything()
	list, err := i.Group.ListVersions(ctx, &unfiltered, metav1.ListOptions{Limit: 1})
	switch {
	case err != nil && !cachestate.FailureOf(err).IsRefusal():
		return 0, err
	case err == nil && list.Continue == "":
		return len(list.Objects), nil
	case err == nil && list.RemainingItemCount != nil:
		return len(list.Objects) + int(*list.RemainingItemCount), nil
	default:
		return uncountedObjects, nil
	}
}
