// SPDX-License-Identifier: Apache-2.0

package clientgo

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"stalewatch.dev/go/stalewatch/internal/coverage"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// WrapConfig is for a program that uses client-go without a manager. It returns a copy of the configuration, and every
// informer whose client is built from that copy heals its watch and exports the cache metrics to the registerer. That
// includes the informers of any factory, whether it's typed, generated, dynamic or for metadata.
//
//	config = clientgo.WrapConfig("orders", config, prometheus.DefaultRegisterer)
//
// The name is the label "name" of those metrics, and the first one also names the program in alerts and dashboards.
// With a nil registerer, informers heal without exporting anything. The package logs through klog.
//
// Call it once the configuration has its host and credentials, because renewals and audits use those. If the arguments
// are invalid, it logs an error and returns the configuration as it is.
func WrapConfig(name string, config *rest.Config, registerer prometheus.Registerer) *rest.Config {
	return Settings{}.WrapConfig(name, config, registerer)
}

// Settings change how informers heal, and what a [GateQueue] waits for. The zero value is the recommended setup.
type Settings struct {
	// MaxWait is the longest time for which a missing write holds back its key. After that the key is handled, although
	// the cache is stale. The default is 5 minutes.
	MaxWait time.Duration
	// Exempt has an empty object of each type whose writes are not followed, and whose cache is not audited. Use it for
	// a type whose informer drops events for a reason that its requests do not show. A custom type must be in client-go's
	// scheme, or be given as an unstructured object with its kind.
	Exempt []runtime.Object
	// AuditEvery is how often each cache is compared with the API server, to find events that its watch has lost. The
	// default is 10 minutes, and a negative value turns audits off.
	AuditEvery time.Duration
	// DisableWatchRenewal leaves quiet watches alone. By default, the package replaces a watch that has been quiet for
	// 70 to 90 seconds as soon as a new one works, without a list.
	DisableWatchRenewal bool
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
		telemetry.Register(registerer, logger)
	}
	telemetry.ExportProgram(name)
	return wrapped
}

func (s Settings) wrapConfig(name string, config *rest.Config) (*rest.Config, error) {
	chosen, err := ownwrites.NewLimits(s.MaxWait)
	if err != nil {
		return nil, err
	}
	return coverage.CoverConfig(name, config, coverage.Policy{
		Healing: healing.NewPolicy(s.AuditEvery, !s.DisableWatchRenewal, klog.Background()),
		Writes:  ownwrites.Policy{Limits: chosen},
		Exempt:  s.Exempt,
	})
}

var errNotWrapped = errors.New("pass the rest.Config that clientgo.WrapConfig has returned")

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
	covered := coverage.ClusterBehind(config)
	if covered == nil {
		klog.Background().Error(errNotWrapped, "Stalewatch cannot follow an informer")
		return toolscache.NewSharedIndexInformer(source, example, resync, indexers)
	}
	return covered.WrapNewInformer(nil)(source, example, resync, indexers)
}
