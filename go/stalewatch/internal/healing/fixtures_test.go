package stalewatch

import (
	"context"
	"fmt"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/flowcontrol"
)

func init() {
	pageRate = flowcontrol.NewFakeAlwaysRateLimiter()
}

type objects = map[string]uint64

// fakeList is one request of the package.
type fakeList struct {
	*scope
	metav1.ListOptions
}

func (l fakeList) name() string {
	name, _ := l.fields.RequiresExactMatch(nameField)
	return name
}

func pageOf(version string, listed objects) versionList {
	return versionList{ListMeta: metav1.ListMeta{ResourceVersion: version}, objects: maps.Clone(listed)}
}

// auditedInformer is at version 10, has the object a with version 5, and no selector.
func auditedInformer(t *testing.T, answer func(fakeList) (versionList, error)) *informer {
	idle := idleSource(time.Now(), nil).informer
	idle.scope.Load().labels = labels.Everything()
	idle.scope.Load().Resource = fmt.Sprint("audited-", auditedTypes.Add(1))
	idle.source.sendsBookmarks.Store(true)
	idle.group.auditEvery = defaultAuditEvery
	idle.group.listVersions = func(_ context.Context, listed *scope, options metav1.ListOptions) (versionList, error) {
		return answer(fakeList{listed, options})
	}
	idle.backlog.stored = 10
	idle.put(t, withVersion("a", "5"))
	idle.audit.plan(time.Hour, time.Now())
	return idle
}

// step does whatever is due after the audit's current wait, for a cache that isn't quiet.
func (a *audit) step() {
	if work := a.plan(1000*time.Hour, a.dueAt); work != nil {
		work(context.Background())
	}
}

// relistAt plays a list that puts the objects into the store.
func (i *informer) relistAt(t *testing.T, version uint64, listed objects) {
	for name, each := range listed {
		i.put(t, withVersion(name, fmt.Sprint(each)))
	}
	i.progress.endList(fmt.Sprint(version), time.Now())
	i.backlog.stored = version
	i.audit.step()
}

func (i *informer) missed(t *testing.T) float64 {
	return max(0, sumIn(t, testRegistry, "stalewatch_missed_watch_events_total", i.scope.Load().Resource))
}

// countedAs answers the request for the size of a type.
func countedAs(count int64) versionList {
	return versionList{ListMeta: metav1.ListMeta{ResourceVersion: "20", Continue: "more", RemainingItemCount: &count}}
}

var (
	testRegistry = prometheus.NewRegistry()
	auditedTypes atomic.Int32
)

func init() {
	registerMetricsWith(testRegistry, logr.Discard())
}

type fakeStatus struct{ isSynced bool }

func (*fakeStatus) IsStopped() bool { return false }

func (f *fakeStatus) HasSynced() bool { return f.isSynced }

func (*fakeStatus) LastSyncResourceVersion() string { return "" }

type storeWithoutVersion struct{ toolscache.Store }

// fakeWrites stands in for an informer's table and its overlay.
type fakeWrites struct {
	// missingSince is zero unless a write is missing.
	missingSince time.Time
	written      atomic.Uint64
	undoneAfter  uint64
}

func (*fakeWrites) noteStored(metav1.Object)                               {}
func (*fakeWrites) noteRemoved(metav1.Object)                              {}
func (*fakeWrites) checkAll(uint64)                                        {}
func (*fakeWrites) beginList(metav1.ListOptions, moment)                   {}
func (*fakeWrites) notePage(runtime.Object)                                {}
func (*fakeWrites) endList(string)                                         {}
func (*fakeWrites) noteEvent(watch.EventType, metav1.Object, *scope, bool) {}
func (f *fakeWrites) isSettled() bool                                      { return f.missingSince.IsZero() }
func (f *fakeWrites) lastWritten() uint64                                  { return f.written.Load() }
func (f *fakeWrites) highestVersion() uint64                               { return f.written.Load() }
func (f *fakeWrites) dropUndone(head uint64, _ moment)                     { f.undoneAfter = head }

func (f *fakeWrites) lag(now time.Time) cacheLag {
	if f.isSettled() {
		return cacheLag{}
	}
	return cacheLag{hasWrites: true, missing: now.Sub(f.missingSince)}
}

// idleInformer selects the label gold, and never runs: a test fills its store, which has no version.
func idleInformer() *informer {
	idle, writes := newInformer(&group{hasManager: true}, "", false), &fakeWrites{}
	store := storeWithoutVersion{toolscache.NewStore(toolscache.MetaNamespaceKeyFunc)}
	idle.status, idle.store = &fakeStatus{isSynced: true}, func() readableStore { return store }
	idle.writes, idle.overlay = writes, writes
	idle.startedAt = time.Now()
	idle.movedAt = idle.startedAt
	idle.scope.Store(&scope{labels: labels.SelectorFromSet(labels.Set{"gold": "yes"}), fields: fields.Everything()})
	return idle
}

// put stores an object, but delivers no event.
func (i *informer) put(t *testing.T, object *corev1.ConfigMap) {
	if err := i.store().(storeWithoutVersion).Add(object); err != nil {
		t.Fatal(err)
	}
}

func requireReason(t *testing.T, of *informer, now time.Time, expected string) {
	t.Helper()
	if _, actual := of.evidence(now).decide(); actual != expected {
		t.Errorf("the reason is %q, expected %q", actual, expected)
	}
}

// idleSource has listed at version 10, and opens these events as its watch.
func idleSource(now time.Time, events watch.Interface) *observedSource {
	idle := idleInformer()
	idle.group.timing = defaultTiming
	idle.group.renews = true
	idle.isFollowed.Store(true)
	idle.progress.endList("10", now)
	observeSource(idle, &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) { return events, nil }})
	return idle.source
}

// allowRelists is for a test that does not run in parallel.
func allowRelists(t *testing.T, count int) {
	original := relistRate
	relistRate = flowcontrol.NewTokenBucketPassiveRateLimiter(1e-6, count)
	t.Cleanup(func() { relistRate = original })
}
