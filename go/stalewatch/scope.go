package stalewatch

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// target is what the path of a request names.
type target struct {
	schema.GroupVersionResource
	namespace   string
	name        string
	subresource string
}

// parseTarget returns false for a path that names no resource, such as that of discovery.
func parseTarget(path string) (target, bool) {
	var parsed target
	parts := strings.Split(strings.Trim(path, "/"), "/")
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
		parsed.namespace, parts = parts[1], parts[2:]
	}
	parsed.Resource = parts[0]
	if len(parts) > 1 {
		parsed.name = parts[1]
	}
	if len(parts) > 2 {
		parsed.subresource = parts[2]
	}
	return parsed, true
}

// scope says which objects an informer holds. An empty namespace means all.
type scope struct {
	schema.GroupVersionResource
	namespace string
	labels    labels.Selector
	fields    fields.Selector
}

// probeVersion marks a watch that the transport answers itself.
const probeVersion = "stalewatch-probe"

// probeRetry is the time after a failed probe, for example because a credential plugin has failed.
const probeRetry = time.Minute

// scope returns nil if it is not known yet, or cannot be known.
func (i *informer) scope() *scope {
	if known := i.knownScope.Load(); known != nil {
		return known
	}
	// The source of an old controller-runtime works only after the cache has started.
	if _, isRecent := i.GetStore().(versionedStore); !isRecent && !i.hasSynced() {
		return nil
	}
	i.cluster.probing.Lock()
	defer i.cluster.probing.Unlock()
	if i.knownScope.Load() == nil && time.Since(i.probedAt) > probeRetry {
		i.probedAt = time.Now()
		probed, err := i.cluster.probe(i.source)
		if err != nil {
			log.Log.Error(err, "Stalewatch cannot follow an informer, so no reconcile waits for it")
		}
		i.knownScope.Store(probed)
	}
	return i.knownScope.Load()
}

// probe reads the scope from the URL of a watch, which has the result of all options of the cache. controller-runtime passes neither
// the namespace nor the selectors to NewInformer.
func (c *cluster) probe(source toolscache.ListerWatcher) (*scope, error) {
	events, err := source.Watch(metav1.ListOptions{ResourceVersion: probeVersion})
	if err == nil {
		events.Stop()
	}
	address := c.probed.Swap(nil)
	if address == nil {
		return nil, errors.Join(errors.New("its watch has not reached the manager's transport: check the credentials, and that its cache uses mgr.GetConfig()"), err)
	}
	return c.parseScope(address)
}

func (c *cluster) parseScope(address *url.URL) (*scope, error) {
	watched, ok := parseTarget(strings.TrimPrefix(address.Path, c.pathPrefix))
	if !ok {
		return nil, fmt.Errorf("the path %s names no resource", address.Path)
	}
	query := address.Query()
	byLabels, labelErr := labels.Parse(query.Get("labelSelector"))
	byFields, fieldErr := fields.ParseSelector(query.Get("fieldSelector"))
	if err := errors.Join(labelErr, fieldErr); err != nil {
		return nil, err
	}
	return &scope{watched.GroupVersionResource, watched.namespace, byLabels, byFields}, nil
}

// covers ignores the version, because all versions of a type have the same objects.
func (s *scope) covers(written target) bool {
	return s.GroupResource() == written.GroupResource() && (s.namespace == "" || s.namespace == written.namespace)
}

type match int

const (
	noMatch match = iota
	possibleMatch
	certainMatch
)

// matches is not certain if a field selector names more than the metadata.
func (s *scope) matches(object metav1.Object) match {
	if !s.labels.Matches(labels.Set(object.GetLabels())) {
		return noMatch
	}
	result := certainMatch
	for _, required := range s.fields.Requirements() {
		known := fields.Set{"metadata.name": object.GetName(), "metadata.namespace": object.GetNamespace()}
		if !known.Has(required.Field) {
			result = possibleMatch
		} else if isEqual := known[required.Field] == required.Value; isEqual == (required.Operator == selection.NotEquals) {
			return noMatch
		}
	}
	return result
}
