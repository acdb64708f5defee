// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"net/http"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
)

// coverConfig is for a program without a manager. The transport of the result relays the requests of its informers.
func coverConfig(name string, config *rest.Config, with policy) (*rest.Config, error) {
	if clusterBehind(config) != nil {
		return config, nil
	}
	covered, config, err := newCluster(name, config, scheme.Scheme, with)
	if err != nil {
		return nil, err
	}
	covered.relays = &relays{group: covered.group, newInformer: covered.newMirrored}
	if covered.relays.client, err = rest.HTTPClientFor(config); err != nil {
		return nil, err
	}
	wrap := config.WrapTransport
	config.WrapTransport = func(next http.RoundTripper) http.RoundTripper {
		if asking, isQuery := next.(*clusterQuery); isQuery {
			asking.found = covered
			return next
		}
		return wrap(next)
	}
	return config, covered.connect(config, covered.relays.client)
}

// clusterQuery asks the WrapTransport of a rest.Config for its cluster. That field survives any copy of the
// configuration, and wrappers that are added later call ours first.
type clusterQuery struct {
	http.RoundTripper
	found *cluster
}

// clusterBehind returns nil unless the configuration comes from WrapConfig.
func clusterBehind(config *rest.Config) *cluster {
	asking := &clusterQuery{RoundTripper: http.DefaultTransport}
	if config != nil && config.WrapTransport != nil {
		config.WrapTransport(asking)
	}
	return asking.found
}
