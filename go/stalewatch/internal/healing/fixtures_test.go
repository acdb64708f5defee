package healing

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

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func init() {
	pageRate = flowcontrol.NewFakeAlwaysRateLimiter()
}

type objects = map[string]uint64

// fakeList is one request of the package.
type fakeList struct {
	*apiserver.Scope
	metav1.ListOptions
}

func (l fakeList) name() string {
	name, _ := l.Fields.RequiresExactMatch(apiserver.NameField)
	return name
}

func pageOf(version string, listed objects) apiserver.VersionList {
	return apiserver.VersionList{ListMeta: metav1.ListMeta{ResourceVersion: version}, Objects: maps.Clone(listed)}
}

// auditedInformer is at version 10, has the object a with version 5, and no selector.
func auditedInformer(t *testing.T, answer func(fakeList) (apiserver.VersionList, error)) *Informer {
	idle := idleSource(time.Now(), nil).informer
	idle.Scope.Load().Labels = labels.Everything()
	idle.Scope.Load().Resource = fmt.Sprint("audited-", auditedTypes.Add(1))
	idle.Source.sendsBookmarks.Store(true)
	idle.Group.AuditEvery = defaultAuditEvery
	idle.Group.ListVersions = func(_ context.Context, listed *apiserver.Scope, options metav1.ListOptions) (apiserver.VersionList, error) {
		return answer(fakeList{listed, options})
	}
	idle.backlog.stored = 10
	idle.put(t, testkit.WithVersion("a", "5"))
	idle.Audit.plan(time.Hour, time.Now())
	return idle
}

// step does whatever is due after the audit's current wait, for a cache that isn't quiet.
func (a *audit) step() {
	if work := a.plan(1000*time.Hour, a.dueAt); work != nil {
		work(context.Background())
	}
}

// relistAt plays a list that puts the objects into the store.
func (i *Informer) relistAt(t *testing.T, version uint64, listed objects) {
	for name, each := range listed {
		i.put(t, testkit.WithVersion(name, fmt.Sprint(each)))
	}
	i.Progress.EndList(fmt.Sprint(version), time.Now())
	i.backlog.stored = version
	i.Audit.step()
}

func (i *Informer) missed(t *testing.T) float64 {
	return max(0, testkit.SumIn(t, testRegistry, "stalewatch_missed_watch_events_total", i.Scope.Load().Resource))
}

// countedAs answers the request for the size of a type.
func countedAs(count int64) apiserver.VersionList {
	return apiserver.VersionList{ListMeta: metav1.ListMeta{ResourceVersion: "20", Continue: "more", RemainingItemCount: &count}}
}

var (
	testRegistry = prometheus.NewRegistry()
	auditedTypes atomic.Int32
)

func init() {
	telemetry.Register(testRegistry, logr.Discard())
}

type fakeStatus struct{ isSynced bool }

func (*fakeStatus) IsStopped() bool { return false }

func (f *fakeStatus) HasSynced() bool { return f.isSynced }

func (*fakeStatus) LastSyncResourceVersion() string { return "" }

type storeWithoutVersion struct{ toolscache.Store }

// LastStoreSyncResourceVersion hides the method that a Store has since client-go 0.36.
func (storeWithoutVersion) LastStoreSyncResourceVersion() string { return "" }

// fakeWrites stands in for an informer's table and its overlay.
type fakeWrites struct {
	// missingSince is zero unless a write is missing.
	missingSince time.Time
	written      atomic.Uint64
	undoneAfter  uint64
}

func (*fakeWrites) NoteStored(metav1.Object)                                         {}
func (*fakeWrites) NoteRemoved(metav1.Object)                                        {}
func (*fakeWrites) CheckAll(uint64)                                                  {}
func (*fakeWrites) BeginList(metav1.ListOptions, clock.Moment)                       {}
func (*fakeWrites) NotePage(runtime.Object)                                          {}
func (*fakeWrites) EndList(string)                                                   {}
func (*fakeWrites) NoteEvent(watch.EventType, metav1.Object, *apiserver.Scope, bool) {}
func (f *fakeWrites) IsSettled() bool                                                { return f.missingSince.IsZero() }
func (f *fakeWrites) LastWritten() uint64                                            { return f.written.Load() }
func (f *fakeWrites) HighestVersion() uint64                                         { return f.written.Load() }
func (f *fakeWrites) DropUndone(head uint64, _ clock.Moment)                         { f.undoneAfter = head }

func (f *fakeWrites) Lag(now time.Time) cachestate.CacheLag {
	if f.IsSettled() {
		return cachestate.CacheLag{}
	}
	return cachestate.CacheLag{HasWrites: true, Missing: now.Sub(f.missingSince)}
}

// idleInformer selects the label gold, and never runs: a test fills its store, which has no version.
func idleInformer() *Informer {
	idle, writes := NewInformer(&Group{HasManager: true}, "", false), &fakeWrites{}
	store := storeWithoutVersion{toolscache.NewStore(toolscache.MetaNamespaceKeyFunc)}
	idle.status, idle.Store = &fakeStatus{isSynced: true}, func() readableStore { return store }
	idle.Writes, idle.Overlay = writes, writes
	idle.startedAt = time.Now()
	idle.movedAt = idle.startedAt
	idle.Scope.Store(&apiserver.Scope{Labels: labels.SelectorFromSet(labels.Set{"gold": "yes"}), Fields: fields.Everything()})
	return idle
}

// put stores an object, but delivers no event.
func (i *Informer) put(t *testing.T, object *corev1.ConfigMap) {
	if err := i.Store().(storeWithoutVersion).Add(object); err != nil {
		t.Fatal(err)
	}
}

func requireReason(t *testing.T, of *Informer, now time.Time, expected string) {
	t.Helper()
	if _, actual := of.Evidence(now).Decide(); actual != expected {
		t.Errorf("the reason is %q, expected %q", actual, expected)
	}
}

// idleSource has listed at version 10, and opens these events as its watch.
func idleSource(now time.Time, events watch.Interface) *observedSource {
	idle := idleInformer()
	idle.Group.Timing = defaultTiming
	idle.Group.renews = true
	idle.isFollowed.Store(true)
	idle.Progress.EndList("10", now)
	observeSource(idle, &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) { return events, nil }})
	return idle.Source
}

// allowRelists is for a test that does not run in parallel.
func allowRelists(t *testing.T, count int) {
	original := relistRate
	relistRate = flowcontrol.NewTokenBucketPassiveRateLimiter(1e-6, count)
	t.Cleanup(func() { relistRate = original })
}
