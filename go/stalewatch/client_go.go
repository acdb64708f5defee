// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
)

// WrapConfig is for a program that uses client-go without a manager. It returns a copy of the configuration, and every
// informer whose client is built from that copy heals its watch and exports the cache metrics to the registerer. That
// includes the informers of any factory, whether it's typed, generated, dynamic or for metadata.
//
//	config = stalewatch.WrapConfig("orders", config, prometheus.DefaultRegisterer)
//
// The name is the label "name" of those metrics, and the first one also names the program in alerts and dashboards.
// With a nil registerer, informers heal without exporting anything. The package logs through klog.
//
// Call it once the configuration has its host and credentials, because renewals and audits use those. If the arguments
// are invalid, it logs an error and returns the configuration as it is.
func WrapConfig(name string, config *rest.Config, registerer prometheus.Registerer) *rest.Config {
	return Settings{}.WrapConfig(name, config, registerer)
}

// WrapConfig is [WrapConfig] with these settings.
func (s Settings) WrapConfig(name string, config *rest.Config, registerer prometheus.Registerer) *rest.Config {
	logger := klog.Background()
	wrapped, err := s.wrapConfig(name, config)
	if err != nil {
		logger.Error(err, "Stalewatch cannot wrap the rest.Config, so its informers won't heal", "name", name)
		return config
	}
	if registerer != nil {
		registerMetricsWith(registerer, logger)
	}
	exportProgram(name)
	return wrapped
}

func (s Settings) wrapConfig(name string, config *rest.Config) (*rest.Config, error) {
	if clusterBehind(config) != nil {
		return config, nil
	}
	chosen, err := s.limits()
	if err != nil {
		return nil, err
	}
	with := s.policy(chosen, klog.Background())
	// Listers read the store directly.
	with.delaysReads = false
	covered, config, err := cover(name, config, &cache.Options{}, with)
	if err != nil {
		return nil, err
	}
	if err := covered.noteExempt(s.Exempt); err != nil {
		return nil, err
	}
	covered.lifetime = context.Background()
	covered.relays = &relays{}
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

var errNotWrapped = errors.New("pass the rest.Config that stalewatch.WrapConfig has returned")

// NewInformer is client-go's NewSharedIndexInformer for a type that a [GateQueue] must wait for. Other informers heal
// too, but the package can't see when a write has reached their store.
//
// The configuration must come from [WrapConfig], and the source's client must be built from it. To have a factory use
// this informer, return it from the function that you pass to the factory's InformerFor.
func NewInformer(
	config *rest.Config,
	source toolscache.ListerWatcher,
	example runtime.Object,
	resync time.Duration,
	indexers toolscache.Indexers,
) toolscache.SharedIndexInformer {
	covered := clusterBehind(config)
	if covered == nil {
		klog.Background().Error(errNotWrapped, "Stalewatch cannot follow an informer")
		return toolscache.NewSharedIndexInformer(source, example, resync, indexers)
	}
	return covered.wrapNewInformer(nil)(source, example, resync, indexers)
}
