// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"cmp"
	"errors"
	"fmt"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	ctrlcluster "sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/coverage"
)

// NewCache is cache.New for a further cache of a manager from [NewManager]. Its watches heal with the manager's
// [Settings], and its metrics have this name as their label "name".
//
// If the cache is for the manager's cluster, gates also wait for it after a write through the manager's client. For
// another cluster, use [NewCluster], which comes with a client whose writes are followed.
func NewCache(mgr manager.Manager, name string, config *rest.Config, options cache.Options) (cache.Cache, error) {
	covered, config, err := coverFurther(mgr, name, config, &options)
	if err == nil && options.HTTPClient == nil {
		options.HTTPClient, err = rest.HTTPClientFor(config)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot create the cache %q: %w", name, err)
	}
	covered.Connect(options.HTTPClient)
	return wrapNewCache(covered, nil)(config, options)
}

// NewCluster is cluster.New for a manager from [NewManager]. The cluster's watches heal with the manager's [Settings],
// its metrics have this name as their label "name", and gates wait for its cache after a write through its client.
func NewCluster(
	mgr manager.Manager, name string, config *rest.Config, opts ...ctrlcluster.Option,
) (ctrlcluster.Cluster, error) {
	var options ctrlcluster.Options
	for _, apply := range opts {
		apply(&options)
	}
	options.Cache.Scheme = cmp.Or(options.Cache.Scheme, options.Scheme)
	covered, config, err := coverFurther(mgr, name, config, &options.Cache)
	if err != nil {
		return nil, fmt.Errorf("cannot create the cluster %q: %w", name, err)
	}
	noteDisabled(covered, options.Client.Cache)
	options.NewCache = wrapNewCache(covered, options.NewCache)
	options.HTTPClient = covered.WrapClient(options.HTTPClient)
	options.Client.HTTPClient = covered.WrapClient(options.Client.HTTPClient)
	created, err := ctrlcluster.New(config, func(given *ctrlcluster.Options) { *given = options })
	if err != nil {
		return nil, err
	}
	covered.Connect(cmp.Or(options.Cache.HTTPClient, created.GetHTTPClient()))
	return created, nil
}

// coverFurther is like cover, and also links the result to the manager's cluster.
func coverFurther(
	mgr manager.Manager, name string, config *rest.Config, options *cache.Options,
) (*coverage.Cluster, *rest.Config, error) {
	home := clusterOf(mgr)
	if home == nil {
		return nil, nil, errors.New("pass the manager that stalewatch.NewManager has returned")
	}
	return cover(name, config, options, home.FurtherPolicy(), home)
}
