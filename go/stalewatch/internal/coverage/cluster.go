// SPDX-License-Identifier: Apache-2.0

package coverage

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/relay"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

// Cluster is what the clients and the informers of one cache share.
type Cluster struct {
	*healing.Group
	Writes *ownwrites.Tracker
	exempt map[schema.GroupKind]bool
	// SpecialPeriods has the sync periods of single types or namespaces.
	SpecialPeriods []time.Duration
	HasInformer    atomic.Bool
	// relays is nil if the cluster has a manager.
	relays *relay.Relays

	// controllers maps the name of each running gate to that gate. All caches of a manager share it.
	controllers *sync.Map
	// Election is nil without leader election.
	Election *ownwrites.Election
}

// Policy is the result of the Settings, and applies to all caches of a manager.
type Policy struct {
	Healing healing.Policy
	Writes  ownwrites.Policy
	Exempt  []runtime.Object
}

// New also returns the rest.Config to create the clients with. Call connect before an informer starts.
func New(name string, config *rest.Config, known *runtime.Scheme, with Policy) (*Cluster, *rest.Config, error) {
	if name == "" || config == nil {
		return nil, nil, errors.New("pass a name and a rest.Config")
	}
	informers, err := healing.NewGroup(name, config, with.Healing)
	if err != nil {
		return nil, nil, err
	}
	covered := &Cluster{
		Group:       informers,
		Writes:      ownwrites.NewTracker(informers, known, with.Writes),
		exempt:      map[schema.GroupKind]bool{},
		controllers: &sync.Map{},
	}
	for _, object := range with.Exempt {
		kind, err := apiserver.KindOf(object, known)
		if err != nil {
			return nil, nil, fmt.Errorf("add the exempt type to its scheme: %w", err)
		}
		covered.exempt[kind.GroupKind()] = true
	}
	config = rest.CopyConfig(config)
	config.Wrap(covered.wrapTransport)
	return covered, config, nil
}

// FurtherPolicy is for a further cache of this cluster's manager, which gets the exempt types from JoinManager.
func (c *Cluster) FurtherPolicy() Policy {
	return Policy{Healing: c.Policy, Writes: c.Writes.Policy}
}

// JoinManager takes the manager's cluster, or nil if this is the one.
func (c *Cluster) JoinManager(home *Cluster) {
	c.HasManager = true
	if home != nil {
		c.Home, c.exempt, c.controllers = home.Group, home.exempt, home.controllers
		c.Logger = home.Logger.WithValues("name", c.Name)
	}
}

// WrapNewInformer follows each informer that the option creates, or client-go if it is nil.
func (c *Cluster) WrapNewInformer(create healing.NewInformerFunc) healing.NewInformerFunc {
	return func(
		source toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers,
	) toolscache.SharedIndexInformer {
		// The cache has just looked up the same type. If it has used another scheme, the type is not exempt.
		kind, _ := apiserver.KindOf(example, c.Writes.Scheme)
		followed := c.newInformer(kind.GroupKind().String(), c.exempt[kind.GroupKind()])
		followed.SyncPeriod = c.withoutJitter(resync)
		c.Writes.Track(followed, example, create != nil)
		c.HasInformer.Store(true)
		return followed.CreateShared(create, source, example, resync, indexers)
	}
}

// newMirrored returns the informer of a relay, which only knows the resource. So it guesses the exempt plurals.
func (c *Cluster) newMirrored(listed apiserver.Target, isExempt bool) *healing.Informer {
	for kind := range c.exempt {
		plural, _ := meta.UnsafeGuessKindToResource(kind.WithVersion(listed.Version))
		isExempt = isExempt || plural == listed.GroupVersionResource
	}
	followed := c.newInformer(listed.GroupResource().String(), isExempt)
	c.Writes.Track(followed, nil, false)
	return followed
}

func (c *Cluster) newInformer(kind string, isExempt bool) *healing.Informer {
	followed := healing.NewInformer(c.Group, kind, isExempt)
	followed.OnScope = func() { c.createGateCounters(followed) }
	return followed
}

// withoutJitter returns the configured period from which controller-runtime has derived that of an informer. A custom
// NewCache may have set another one.
func (c *Cluster) withoutJitter(period time.Duration) time.Duration {
	for _, configured := range append([]time.Duration{c.SyncPeriod}, c.SpecialPeriods...) {
		if (period - configured).Abs() <= configured/10 {
			return configured
		}
	}
	return period
}

// AddController is for a gate that has started.
func (c *Cluster) AddController(name string, running reconciling) {
	c.controllers.Store(name, running)
	for _, each := range healing.AllInformers.List() {
		if each.Group.OfManager() == c.Group {
			c.createGateCounters(each)
		}
	}
}

// RemoveController leaves a later gate with the same name alone.
func (c *Cluster) RemoveController(name string, stopped reconciling) {
	c.controllers.CompareAndDelete(name, stopped)
}

// createGateCounters lets the counters of each controller start at 0 for the informer's type, because a rate misses the
// first increase of a new series.
func (c *Cluster) createGateCounters(followed *healing.Informer) {
	cached := followed.Scope.Load()
	if cached == nil || followed.IsExempt {
		return
	}
	if cached.GroupResource() != ownwrites.Leases {
		telemetry.UnattributedWrites.WithLabelValues("", cached.Group, cached.Resource)
	}
	for key := range c.controllers.Range {
		controller := key.(string)
		telemetry.Skips.WithLabelValues(controller, cached.Group, cached.Resource)
		telemetry.Timeouts.WithLabelValues(controller, cached.Group, cached.Resource, telemetry.WriteMissing)
		telemetry.Timeouts.WithLabelValues(controller, cached.Group, cached.Resource, telemetry.WriteInDoubt)
		telemetry.UnattributedWrites.WithLabelValues(controller, cached.Group, cached.Resource)
	}
}

// reconciling is a running gate.
type reconciling interface {
	LongestReconcile() time.Duration
}

// FindHungController takes 0 for no limit. It picks the first by name, so that the symptom stays the same
// from one call to the next.
func (c *Cluster) FindHungController(limit time.Duration) string {
	var first string
	for name, gate := range c.controllers.Range {
		isHung := limit > 0 && gate.(reconciling).LongestReconcile() > limit
		if isHung && (first == "" || name.(string) < first) {
			first = name.(string)
		}
	}
	if first == "" {
		return ""
	}
	return fmt.Sprintf("a reconcile of controller %s has been running for more than %v", first, limit)
}

type clusterKey struct{}

// IntoContext lets a gate find its cluster.
func (c *Cluster) IntoContext(ctx context.Context) context.Context {
	return context.WithValue(ctx, clusterKey{}, c)
}

// ClusterFrom returns nil unless the context comes from IntoContext.
func ClusterFrom(ctx context.Context) *Cluster {
	found, _ := ctx.Value(clusterKey{}).(*Cluster)
	return found
}
