// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
)

// mirror stands in for a relayed informer and its store. It has the key and version of each object that the reflector
// has accepted, so a list or an event only counts once the reflector has come back for more.
type mirror struct {
	informer    *healing.Informer
	isForgotten atomic.Bool

	mu      sync.Mutex
	version string
	// objects is nil until a list has been accepted.
	objects map[string]uint64
	// listed is a list that hasn't been accepted yet. Its objects are nil if there is none.
	listed apiserver.VersionList
	// hasList means that a list has begun since the last accepted one. If that one was unreadable, listed is empty.
	hasList bool
}

func (m *mirror) BeginList() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.listed, m.hasList = apiserver.VersionList{}, true
}

func (m *mirror) addPage(page apiserver.VersionList) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.listed.Objects != nil {
		maps.Copy(m.listed.Objects, page.Objects)
		page.Objects = m.listed.Objects
	}
	m.listed = page
}

func (m *mirror) acceptList() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.hasList {
		m.objects, m.version = m.listed.Objects, m.listed.ResourceVersion
		m.listed, m.hasList = apiserver.VersionList{}, false
		m.informer.Objects.Store(int64(len(m.objects)))
		m.informer.Health.NoteAccepted()
		m.informer.Poller.Wake()
	}
}

// apply takes an event. isListing means that it belongs to a streamed list.
func (m *mirror) apply(kind watch.EventType, object metav1.Object, isListing bool) {
	m.mu.Lock()
	objects := m.objects
	if isListing {
		objects, m.listed.ResourceVersion = m.listed.Objects, object.GetResourceVersion()
	} else {
		m.version = object.GetResourceVersion()
	}
	switch {
	case objects == nil, kind == watch.Bookmark:
	case kind == watch.Deleted:
		delete(objects, apiserver.KeyOf(object))
	default:
		objects[apiserver.KeyOf(object)] = apiserver.VersionOf(object)
	}
	m.informer.Objects.Store(int64(len(m.objects)))
	m.mu.Unlock()
	if kind == watch.Deleted {
		m.informer.NoteRemoval(object)
	}
	m.informer.Poller.Wake()
}

func (m *mirror) IsStopped() bool {
	return m.isForgotten.Load()
}

func (m *mirror) HasSynced() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.objects != nil
}

func (m *mirror) LastSyncResourceVersion() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.version
}

func (m *mirror) LastStoreSyncResourceVersion() string {
	return m.LastSyncResourceVersion()
}

func (m *mirror) GetByKey(key string) (item any, exists bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if version, isKnown := m.objects[key]; isKnown {
		return mirrored(key, version), true, nil
	}
	return nil, false, nil
}

func (m *mirror) List() []any {
	m.mu.Lock()
	defer m.mu.Unlock()
	items := make([]any, 0, len(m.objects))
	for key, version := range m.objects {
		items = append(items, mirrored(key, version))
	}
	return items
}

func (m *mirror) ListKeys() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Keys(m.objects))
}

func mirrored(key string, version uint64) *metav1.ObjectMeta {
	name, _ := toolscache.ParseObjectName(key)
	return &metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name, ResourceVersion: strconv.FormatUint(version, 10)}
}
