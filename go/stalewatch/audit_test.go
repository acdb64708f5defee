package stalewatch

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/metadata"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/flowcontrol"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

func init() {
	pageRate = flowcontrol.NewFakeAlwaysRateLimiter()
}

// fakeMetadata answers each list with a function.
type fakeMetadata struct {
	metadata.ResourceInterface
	list func(metav1.ListOptions) (*metav1.PartialObjectMetadataList, error)
}

func (f fakeMetadata) Resource(schema.GroupVersionResource) metadata.Getter { return f }

func (f fakeMetadata) Namespace(string) metadata.ResourceInterface { return f }

func (f fakeMetadata) List(_ context.Context, options metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
	return f.list(options)
}

func pageOf(version string, objects map[string]string) *metav1.PartialObjectMetadataList {
	page := &metav1.PartialObjectMetadataList{ListMeta: metav1.ListMeta{ResourceVersion: version}}
	for name, version := range objects {
		page.Items = append(page.Items, metav1.PartialObjectMetadata{ObjectMeta: withVersion(name, version).ObjectMeta})
	}
	return page
}

// auditedInformer is at version 10, and has the object a with version 5.
func auditedInformer(t *testing.T, list func(metav1.ListOptions) (*metav1.PartialObjectMetadataList, error)) *informer {
	idle := idleSource(time.Now(), nil).informer
	idle.scope.Load().labels = labels.Everything()
	idle.cluster.auditEvery = defaultAuditEvery
	idle.cluster.metadata = fakeMetadata{list: list}
	idle.backlog.stored = 10
	idle.put(t, withVersion("a", "5"))
	return idle
}

func TestWhatAnAuditProves(t *testing.T) {
	type objects = map[string]string
	for name, each := range map[string]struct {
		version  string
		listed   objects
		expected string
	}{
		"the same objects":          {"10", objects{"a": "5"}, "verified"},
		"the same in a newer list":  {"20", objects{"a": "5"}, "verified"},
		"a lost create":             {"10", objects{"a": "5", "b": "7"}, "lost"},
		"a lost update":             {"10", objects{"a": "7"}, "lost"},
		"a lost delete":             {"10", nil, "lost"},
		"an old change, newer list": {"20", objects{"a": "7"}, "lost"},
		"a later change":            {"20", objects{"a": "11"}, "behind"},
		"a delete at any time":      {"20", nil, "behind"},
		"an older list":             {"9", objects{"a": "5"}, "rewound"},
		"a list without a version":  {"", nil, ""},
	} {
		idle := auditedInformer(t, func(metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
			return pageOf(each.version, each.listed), nil
		})
		idle.runAudit(context.Background(), listing{})
		if idle.progress.hasLostEvents {
			t.Errorf("%s: one look was enough", name)
		}
		idle.runAudit(context.Background(), listing{})
		var actual string
		for result, isTrue := range map[string]bool{
			"verified": idle.audit.verifiedAt.Load() != nil, "lost": idle.progress.hasLostEvents,
			"behind": idle.progress.isBehind(), "rewound": idle.progress.isRewound,
		} {
			if isTrue {
				actual += result
			}
		}
		if actual != each.expected {
			t.Errorf("%s: %q, expected %q", name, actual, each.expected)
		}
	}
}

// With a stuck API server, each relist finds changes, but no watch has lost them.
func TestOnlyAChangeThatTheWatchHadPassedCountsAsLost(t *testing.T) {
	registerMetrics()
	for version, expected := range map[string]float64{"7": 1, "11": 0} {
		idle := auditedInformer(t, func(metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
			return pageOf("20", map[string]string{"a": version}), nil
		})
		missed := func() float64 { return max(0, sumOf(t, "stalewatch_missed_watch_events_total", changeUpdated)) }
		before := missed()
		idle.runAudit(context.Background(), listing{})
		idle.runAudit(context.Background(), listing{})
		if idle.progress.claimRelist(evidence{cacheLag: cacheLag{missing: stalledAfter}}, 0, time.Now()) != relistVerification {
			t.Fatalf("no relist for version %s", version)
		}
		idle.put(t, withVersion("a", version))
		idle.progress.endList("20", time.Now())
		idle.backlog.stored = 20
		idle.runAudit(context.Background(), listing{})
		if counted := missed() - before; counted != expected || idle.audit.verifiedAt.Load() == nil {
			t.Errorf("with version %s, %v events count as lost, expected %v", version, counted, expected)
		}
	}
}

func TestAnAuditListsTheLatestStateIfItsVersionHasExpired(t *testing.T) {
	for code, isVerified := range map[int32]bool{410: true, 400: true, 429: false} {
		idle := auditedInformer(t, func(options metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
			if options.ResourceVersion == "10" && options.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
				return nil, statusError(code, "")
			}
			return pageOf("20", map[string]string{"a": "5"}), nil
		})
		idle.runAudit(context.Background(), listing{isExact: true})
		if (idle.audit.verifiedAt.Load() != nil) != isVerified {
			t.Errorf("after status %d, it's verified: %v", code, !isVerified)
		}
	}
}

func TestALargeCacheIsAuditedLessOften(t *testing.T) {
	for pages, interval := range map[int]time.Duration{1: defaultAuditEvery, 100: 10 * defaultAuditEvery} {
		idle := auditedInformer(t, func(options metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
			if number, _ := strconv.Atoi(options.Continue); number+1 < pages {
				return &metav1.PartialObjectMetadataList{ListMeta: metav1.ListMeta{Continue: strconv.Itoa(number + 1)}}, nil
			}
			return pageOf("10", map[string]string{"a": "5"}), nil
		})
		before := time.Now()
		idle.runAudit(context.Background(), listing{isExact: true})
		_, isEarly := idle.planAudit(24*time.Hour, before.Add(interval*3/4-time.Second))
		_, isDue := idle.planAudit(24*time.Hour, time.Now().Add(interval*5/4))
		if isEarly || !isDue {
			t.Errorf("with %d pages, the next audit isn't due after about %v", pages, interval)
		}
	}
}

func TestAnotherCountOnlyStartsAnAudit(t *testing.T) {
	for remaining, startsAudit := range map[int64]bool{0: false, 7: true} {
		idle := auditedInformer(t, func(metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
			page := pageOf("20", map[string]string{"a": "5"})
			page.Continue, page.RemainingItemCount = "more", &remaining
			return page, nil
		})
		now := time.Now().Add(2 * time.Minute)
		with, _ := idle.planAudit(time.Minute, now)
		idle.runAudit(context.Background(), with)
		if next, isDue := idle.planAudit(time.Minute, now); with.firstPage != checkedObjects || isDue != startsAudit || next != (listing{}) {
			t.Errorf("with %d more objects, %+v is followed by %+v: %v", remaining, with, next, isDue)
		}
		expectReason(t, idle, now.Add(time.Hour), "")
	}
}

func TestACountIsIgnoredOnlyAfterAnAuditHasRefutedIt(t *testing.T) {
	idle := auditedInformer(t, func(options metav1.ListOptions) (*metav1.PartialObjectMetadataList, error) {
		page := pageOf("20", map[string]string{"a": "5"})
		if remaining := int64(7); options.Limit == checkedObjects {
			page.Continue, page.RemainingItemCount = "more", &remaining
		}
		return page, nil
	})
	for _, startsAudit := range []bool{true, false} {
		idle.runAudit(context.Background(), listing{})
		idle.runAudit(context.Background(), listing{firstPage: checkedObjects})
		if _, isDue := idle.planAudit(time.Hour, time.Now()); isDue != startsAudit {
			t.Errorf("an audit is due: %v, expected %v", isDue, startsAudit)
		}
	}
}

func TestAuditsNeedRelistAndCanBeTurnedOff(t *testing.T) {
	options := manager.Options{}
	options.Metrics.BindAddress = "0"
	for expected, all := range map[time.Duration][]Settings{
		0:                 {{AuditEvery: time.Hour}, {Relist: true, AuditEvery: -1}},
		defaultAuditEvery: {{Relist: true}},
		time.Hour:         {{Relist: true, AuditEvery: time.Hour}},
	} {
		for _, settings := range all {
			if created, err := settings.NewManager("settings", serverConfig, options); err != nil || clusterOf(created).auditEvery != expected {
				t.Errorf("%+v doesn't give %v: %v", settings, expected, err)
			}
		}
	}
}

// auditing never finds a watch quiet.
var auditing = watchTiming{
	tick: 10 * time.Millisecond, settle: 1500 * time.Millisecond, quiet: time.Hour, grace: time.Hour, listIdle: time.Hour,
	secondLook: 500 * time.Millisecond,
}

// startDropping has an informer that never sees the events for which drops is true, although its version moves on.
func startDropping(t *testing.T, drops func(watch.Event) bool, transform toolscache.TransformFunc) *operator {
	t.Parallel()
	newInformer := func(source toolscache.ListerWatcher, example runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
		return toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
			ListFunc: source.List,
			WatchFunc: func(options metav1.ListOptions) (watch.Interface, error) {
				events, err := source.Watch(options)
				if err != nil {
					return nil, err
				}
				return watch.Filter(events, func(event watch.Event) (watch.Event, bool) { return event, !drops(event) }), nil
			},
		}, example, resync, indexers)
	}
	return start(t, setup{
		limits: polling, timing: auditing, settings: Settings{Relist: true, AuditEvery: 200 * time.Millisecond},
		existing: []client.Object{configMap("old")},
		options: func(options *manager.Options) {
			options.Cache.NewInformer = newInformer
			options.Cache.DefaultTransform = transform
		},
	})
}

func TestALostEventHealsByTheNextAudit(t *testing.T) {
	for change, cause := range map[string]func(client.Client) error{
		changeAdded:   func(c client.Client) error { return c.Create(context.Background(), configMap("lost")) },
		changeUpdated: func(c client.Client) error { return c.Update(context.Background(), configMap("old", "gold")) },
		changeDeleted: func(c client.Client) error { return c.Delete(context.Background(), configMap("old")) },
	} {
		t.Run(change, func(t *testing.T) {
			var dropsNext atomic.Bool
			o := startDropping(t, func(event watch.Event) bool { return event.Type != watch.Bookmark && dropsNext.Swap(false) }, nil)
			followed := o.informer()
			o.eventually("it's verified", func() bool { return o.metric("stalewatch_cache_verified_timestamp_seconds") > 0 })
			dropsNext.Store(true)
			o.must(cause(o.direct()))
			o.expectToReceive("later")
			o.eventually("it has relisted", func() bool { return followed.progress.current().lists == 2 })
			relistedAt := time.Now()
			o.eventually("it's verified again", func() bool { return followed.audit.verifiedAt.Load().After(relistedAt) })
			o.expectLog("Cache has lost an event")
			if sumOf(t, "stalewatch_missed_watch_events_total", change) < 1 {
				t.Error("the event isn't counted")
			}
		})
	}
}

func TestAuditsStopIfARelistDoesNotHelp(t *testing.T) {
	o := startDropping(t, func(watch.Event) bool { return false }, func(item any) (any, error) {
		if object, ok := item.(*corev1.ConfigMap); ok && object.Name == "old" {
			object.Name = "renamed"
		}
		return item, nil
	})
	o.eventually("it gives up", func() bool { return o.hasLogged("No longer auditing") })
	if lists := o.informer().progress.current().lists; lists != 2 {
		t.Errorf("it has listed %d times", lists)
	}
	expectReason(t, o.informer(), time.Now().Add(time.Minute), "")
}

// STALEWATCH_TRIALS=full runs 1,000 audits.
func TestAuditsFindNothingUnderChurn(t *testing.T) {
	t.Parallel()
	audits := 50
	if os.Getenv("STALEWATCH_TRIALS") == "full" {
		audits = 1000
	}
	o := start(t, setup{limits: limits{wait: time.Hour, doubt: time.Hour, check: 200 * time.Millisecond}, cache: func(namespace string) cache.Options {
		return cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: gold}, DefaultTransform: cache.TransformStripManagedFields()}
	}})
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var changes atomic.Int32
	for worker := range 3 {
		go func() {
			for round := 0; ctx.Err() == nil; round++ {
				name := fmt.Sprintf("a-%d-%d", worker, round%7)
				_ = o.direct().Create(ctx, configMap(name, "gold"))
				_ = o.direct().Update(ctx, configMap(name, []string{"gold", "silver"}[round%2], "x"+strconv.Itoa(round)))
				_ = o.direct().Delete(ctx, configMap(fmt.Sprintf("a-%d-%d", worker, (round+3)%7)))
				changes.Add(3)
			}
		}()
	}
	followed := o.informer()
	o.eventually("objects change", func() bool { _, err := followed.contents(); return err == nil && changes.Load() > 30 })
	followed.cluster.auditEvery = time.Hour
	suspicions := 0
	for range audits {
		followed.runAudit(ctx, listing{isExact: true})
		suspicions += min(1, len(followed.audit.suspects))
	}
	t.Logf("%d audits during %d changes needed %d second looks", audits, changes.Load(), suspicions)
	if suspicions > audits/10 || followed.progress.awaitsList() || followed.audit.verifiedAt.Load() == nil {
		t.Errorf("the audits have found %v", followed.audit.lost)
	}
}
