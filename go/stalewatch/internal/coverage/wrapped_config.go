// SPDX-License-Identifier: Apache-2.0

package coverage

import (
	"net/http"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"stalewatch.dev/go/stalewatch/internal/relay"
)

// CoverConfig is for a program without a manager. The transport of the result relays the requests of its informers.
func CoverConfig(name string, config *rest.Config, with Policy) (*rest.Config, error) {
	if ClusterBehind(config) != nil {
		return config, nil
	}
	covered, config, err := New(name, config, scheme.Scheme, with)
	if err != nil {
		return nil, err
	}
	covered.relays = &relay.Relays{Group: covered.Group, NewInformer: covered.newMirrored}
	if covered.relays.Client, err = rest.HTTPClientFor(config); err != nil {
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
	covered.Connect(covered.relays.Client)
	return config, nil
}

// clusterQuery asks the WrapTransport of a rest.Config for its cluster. That field survives any copy of the
// configuration, and wrappers that are added later call ours first.
type clusterQuery struct {
	http.RoundTripper
	found *Cluster
}

// ClusterBehind returns nil unless the configuration comes from WrapConfig.
func ClusterBehind(config *rest.Config) *Cluster {
	asking := &clusterQuery{RoundTripper: http.DefaultTransport}
	if config != nil && config.WrapTransport != nil {
		config.WrapTransport(asking)
	}
	return asking.found
}
