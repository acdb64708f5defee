// SPDX-License-Identifier: Apache-2.0

package stalewatch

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
)

// cluster is what the clients and the informers of one cache share.
type cluster struct {
	*group
	writes *tracker
	exempt map[schema.GroupKind]bool
	// specialPeriods has the sync periods of single types or namespaces.
	specialPeriods []time.Duration
	hasInformer    atomic.Bool
	// relays is nil if the cluster has a manager.
	relays *relays

	// controllers maps the name of each running gate to that gate. All caches of a manager share it.
	controllers *sync.Map
	// election is nil without leader election.
	election *election
}

// policy is the result of the Settings, and applies to all caches of a manager.
type policy struct {
	healing healingPolicy
	writes  writePolicy
	exempt  []runtime.Object
}

// newCluster also returns the rest.Config to create the clients with. Call connect before an informer starts.
func newCluster(name string, config *rest.Config, known *runtime.Scheme, with policy) (*cluster, *rest.Config, error) {
	if name == "" || config == nil {
		return nil, nil, errors.New("pass a name and a rest.Config")
	}
	informers, err := newGroup(name, config, with.healing)
	if err != nil {
		return nil, nil, err
	}
	covered := &cluster{
		group:       informers,
		writes:      newTracker(informers, known, with.writes),
		exempt:      map[schema.GroupKind]bool{},
		controllers: &sync.Map{},
	}
	for _, object := range with.exempt {
		kind, err := kindOf(object, known)
		if err != nil {
			return nil, nil, fmt.Errorf("add the exempt type to its scheme: %w", err)
		}
		covered.exempt[kind.GroupKind()] = true
	}
	config = rest.CopyConfig(config)
	config.Wrap(covered.wrapTransport)
	return covered, config, nil
}

// furtherPolicy is for a further cache of this cluster's manager, which gets the exempt types from joinManager.
func (c *cluster) furtherPolicy() policy {
	return policy{healing: c.healingPolicy, writes: c.writes.writePolicy}
}

// joinManager takes the manager's cluster, or nil if this is the one.
func (c *cluster) joinManager(home *cluster) {
	c.hasManager = true
	if home != nil {
		c.home, c.exempt, c.controllers = home.group, home.exempt, home.controllers
		c.logger = home.logger.WithValues("name", c.name)
	}
}

// wrapNewInformer follows each informer that the option creates, or client-go if it is nil.
func (c *cluster) wrapNewInformer(create newInformerFunc) newInformerFunc {
	return func(
		source toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers,
	) toolscache.SharedIndexInformer {
		// The cache has just looked up the same type. If it has used another scheme, the type is not exempt.
		kind, _ := kindOf(example, c.writes.scheme)
		followed := c.newInformer(kind.GroupKind().String(), c.exempt[kind.GroupKind()])
		followed.syncPeriod = c.withoutJitter(resync)
		c.writes.track(followed, example, create != nil)
		c.hasInformer.Store(true)
		return followed.createShared(create, source, example, resync, indexers)
	}
}

// newMirrored returns the informer of a relay, which only knows the resource. So it guesses the exempt plurals.
func (c *cluster) newMirrored(listed target, isExempt bool) *informer {
	for kind := range c.exempt {
		plural, _ := meta.UnsafeGuessKindToResource(kind.WithVersion(listed.Version))
		isExempt = isExempt || plural == listed.GroupVersionResource
	}
	followed := c.newInformer(listed.GroupResource().String(), isExempt)
	c.writes.track(followed, nil, false)
	return followed
}

func (c *cluster) newInformer(kind string, isExempt bool) *informer {
	followed := newInformer(c.group, kind, isExempt)
	followed.onScope = func() { c.createGateCounters(followed) }
	return followed
}

// withoutJitter returns the configured period from which controller-runtime has derived that of an informer. A custom
// NewCache may have set another one.
func (c *cluster) withoutJitter(period time.Duration) time.Duration {
	for _, configured := range append([]time.Duration{c.syncPeriod}, c.specialPeriods...) {
		if (period - configured).Abs() <= configured/10 {
			return configured
		}
	}
	return period
}

// addController is for a gate that has started.
func (c *cluster) addController(name string, running reconciling) {
	c.controllers.Store(name, running)
	for _, each := range allInformers.list() {
		if each.group.ofManager() == c.group {
			c.createGateCounters(each)
		}
	}
}

// removeController leaves a later gate with the same name alone.
func (c *cluster) removeController(name string, stopped reconciling) {
	c.controllers.CompareAndDelete(name, stopped)
}

// createGateCounters lets the counters of each controller start at 0 for the informer's type, because a rate misses the
// first increase of a new series.
func (c *cluster) createGateCounters(followed *informer) {
	cached := followed.scope.Load()
	if cached == nil || followed.isExempt {
		return
	}
	if cached.GroupResource() != leases {
		unattributedWrites.WithLabelValues("", cached.Group, cached.Resource)
	}
	for key := range c.controllers.Range {
		controller := key.(string)
		skips.WithLabelValues(controller, cached.Group, cached.Resource)
		timeouts.WithLabelValues(controller, cached.Group, cached.Resource, writeMissing)
		timeouts.WithLabelValues(controller, cached.Group, cached.Resource, writeInDoubt)
		unattributedWrites.WithLabelValues(controller, cached.Group, cached.Resource)
	}
}

// reconciling is a running gate.
type reconciling interface {
	longestReconcile() time.Duration
}

// findHungController takes 0 for no limit. It picks the first by name, so that the symptom stays the same
// from one call to the next.
func (c *cluster) findHungController(limit time.Duration) string {
	var first string
	for name, gate := range c.controllers.Range {
		isHung := limit > 0 && gate.(reconciling).longestReconcile() > limit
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

// intoContext lets a gate find its cluster.
func (c *cluster) intoContext(ctx context.Context) context.Context {
	return context.WithValue(ctx, clusterKey{}, c)
}

// clusterFrom returns nil unless the context comes from intoContext.
func clusterFrom(ctx context.Context) *cluster {
	found, _ := ctx.Value(clusterKey{}).(*cluster)
	return found
}
