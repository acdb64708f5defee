package stalewatch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/flowcontrol"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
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
	registerMetrics()
	idle := idleSource(time.Now(), nil).informer
	idle.scope.Load().labels = labels.Everything()
	idle.scope.Load().Resource = fmt.Sprint("audited-", operators.Add(1))
	idle.source.sendsBookmarks.Store(true)
	idle.cluster.auditEvery = defaultAuditEvery
	idle.cluster.listVersions = func(_ context.Context, listed *scope, options metav1.ListOptions) (versionList, error) {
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
	return max(0, sumOf(t, "stalewatch_missed_watch_events_total", i.scope.Load().Resource))
}

func TestAuditStatesFollowTheSharedTable(t *testing.T) {
	var rows []struct{ Name, From, On, To, Wait string }
	text, err := os.ReadFile("testdata/audit-states.json")
	if err = errors.Join(err, json.Unmarshal(text, &rows)); err != nil || len(rows) == 0 {
		t.Fatal(err)
	}
	for _, row := range rows {
		if step := auditState(row.From).after(auditEvent(row.On)); step != (auditStep{auditState(row.To), auditWait(row.Wait)}) {
			t.Errorf("%s: %v", row.Name, step)
		}
	}
}

func TestWhatAnAuditOfAQuietCacheProves(t *testing.T) {
	for name, each := range map[string]struct {
		version  string
		listed   objects
		expected string
	}{
		"the same objects":          {"10", objects{"a": 5}, "verified"},
		"the same in a newer list":  {"20", objects{"a": 5}, "verified"},
		"a lost create":             {"10", objects{"a": 5, "b": 7}, "lost"},
		"a lost update":             {"10", objects{"a": 7}, "lost"},
		"a lost delete":             {"10", nil, "lost"},
		"an old change, newer list": {"20", objects{"a": 7}, "lost"},
		"a later change":            {"20", objects{"a": 11}, "behind"},
		"a delete at any time":      {"20", nil, "behind"},
		"an older list":             {"9", objects{"a": 5}, "rewound"},
		"a list without a version":  {"", nil, ""},
	} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(each.version, each.listed), nil })
		idle.audit.run(context.Background(), true)
		if idle.progress.hasLostEvents {
			t.Errorf("%s: one look was enough", name)
		}
		idle.audit.run(context.Background(), true)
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

func TestAnAuditReadsTheWatchCacheAndThenOnlyTheSuspect(t *testing.T) {
	var requests []string
	idle := auditedInformer(t, func(list fakeList) (versionList, error) {
		requests = append(requests, fmt.Sprint(list.ResourceVersion, list.ResourceVersionMatch, "/", list.name()))
		return pageOf("10", objects{"a": 5, "b": 7}), nil
	})
	idle.audit.step()
	idle.audit.step()
	if !slices.Equal(requests, []string{"0/", "10Exact/b"}) || idle.audit.state != auditRepairing {
		t.Errorf("the audit is %s after %q", idle.audit.state, requests)
	}
}

func TestAnOlderWatchCacheVerifiesACacheOnlyIfItHasTheSameObjects(t *testing.T) {
	for version, listed := range map[string]objects{"3": nil, "4": {"a": 4}, "7": {"a": 5}} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(version, listed), nil })
		idle.audit.step()
		if isVerified := idle.audit.verifiedAt.Load() != nil; idle.audit.state != auditClean || isVerified != (version == "7") || idle.progress.isRewound {
			t.Errorf("with a list at %s, the audit is %s, and verified: %v", version, idle.audit.state, isVerified)
		}
	}
}

func TestADeleteIsJudgedOnceTheStoreHasPassedTheList(t *testing.T) {
	for isDelivered, expected := range map[bool]auditState{true: auditClean, false: auditRepairing} {
		requests := 0
		idle := auditedInformer(t, func(fakeList) (versionList, error) {
			requests++
			return pageOf("20", nil), nil
		})
		idle.audit.step()
		for _, version := range []uint64{15, 20} {
			if idle.audit.state != auditSuspect || requests != 1 {
				t.Fatalf("before version %d, the audit is %s after %d requests", version, idle.audit.state, requests)
			}
			idle.progress.noteEvent(watch.Added, fmt.Sprint(version), time.Now())
			idle.backlog.stored = version
			if isDelivered && version == 20 {
				_ = idle.shared.GetStore().Delete(withVersion("a", "5"))
			}
			idle.audit.step()
		}
		if idle.audit.state != expected || (idle.audit.verifiedAt.Load() != nil) != isDelivered {
			t.Errorf("if the delete is delivered (%v), the audit is %s", isDelivered, idle.audit.state)
		}
	}
}

// With a stuck API server, each relist finds changes, but no watch has lost them.
func TestOnlyAChangeThatTheWatchHadPassedCountsAsLost(t *testing.T) {
	for version, expected := range map[uint64]float64{7: 1, 11: 0} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf("20", objects{"a": version}), nil })
		idle.audit.run(context.Background(), true)
		idle.audit.run(context.Background(), true)
		if idle.progress.claimRelist(evidence{cacheLag: cacheLag{missing: stalledAfter}}, 0, time.Now()) != relistVerification {
			t.Fatalf("no relist for version %d", version)
		}
		idle.relistAt(t, 20, objects{"a": version})
		idle.audit.step()
		if counted := idle.missed(t); counted != expected || idle.audit.verifiedAt.Load() == nil {
			t.Errorf("with version %d, %v events count as lost, expected %v", version, counted, expected)
		}
	}
}

func TestAWatchThatKeepsLosingEventsIsRepairedEachTime(t *testing.T) {
	listed := objects{"a": 5, "lost-0": 9}
	var idle *informer
	idle = auditedInformer(t, func(fakeList) (versionList, error) { return pageOf(fmt.Sprint(idle.backlog.stored), listed), nil })
	for round := uint64(1); round <= 3; round++ {
		idle.audit.step()
		idle.audit.step()
		if !idle.progress.hasLostEvents {
			t.Fatalf("in round %d, the audit is %s", round, idle.audit.state)
		}
		idle.relistAt(t, 10+10*round, listed)
		listed[fmt.Sprint("lost-", round)] = 9 + 10*round
		idle.audit.step()
		if wait := time.Until(idle.audit.dueAt); idle.missed(t) != float64(round) || wait < 3*time.Minute || wait > 7*time.Minute {
			t.Fatalf("in round %d, %v events are counted, and the next audit is %v away", round, idle.missed(t), wait)
		}
	}
}

func TestACacheIsUnverifiedWhileTheSameDifferenceSurvives(t *testing.T) {
	listed := objects{"a": 5, "foreign": 7}
	idle := auditedInformer(t, func(fakeList) (versionList, error) { return pageOf("30", listed), nil })
	idle.audit.step()
	idle.audit.step()
	idle.relistAt(t, 20, nil)
	// The filtered object keeps changing, which isn't a sign of a silent watch.
	listed["foreign"] = 25
	for range 3 {
		idle.audit.run(context.Background(), true)
		if !idle.audit.isUnverified.Load() || idle.progress.awaitsList() || idle.progress.isBehind() || idle.missed(t) > 0 {
			t.Fatalf("the audit is %s, and has counted %v events", idle.audit.state, idle.missed(t))
		}
	}
	delete(listed, "foreign")
	idle.audit.step()
	if idle.audit.isUnverified.Load() || idle.audit.verifiedAt.Load() == nil {
		t.Errorf("without the filtered object, the audit is %s", idle.audit.state)
	}
}

func TestASecondLookReadsTheLatestStateIfItsVersionHasExpired(t *testing.T) {
	for code, expected := range map[int32]auditState{410: auditRepairing, 400: auditRepairing, 429: auditSuspect} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			if list.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
				return versionList{}, statusError(code, "")
			}
			return pageOf("20", objects{"a": 7}), nil
		})
		idle.audit.step()
		idle.audit.step()
		if idle.audit.state != expected {
			t.Errorf("after status %d, the audit is %s", code, idle.audit.state)
		}
	}
}

func TestOnlyA429BringsAnAuditBackEarly(t *testing.T) {
	for code, isEarly := range map[int32]bool{429: true, 500: false} {
		idle := auditedInformer(t, func(fakeList) (versionList, error) { return versionList{}, statusError(code, "") })
		idle.audit.step()
		first := time.Until(idle.audit.dueAt)
		idle.audit.step()
		if second := time.Until(idle.audit.dueAt); (first < time.Minute && second > first) != isEarly {
			t.Errorf("after status %d, the audit waits for %v and then %v", code, first, second)
		}
	}
}

// countedAs answers the request for the size of a type.
func countedAs(count int64) versionList {
	return versionList{ListMeta: metav1.ListMeta{ResourceVersion: "20", Continue: "more", RemainingItemCount: &count}}
}

func TestAuditsArePacedByWhatTheServerReads(t *testing.T) {
	large := objects{"a": 5}
	for number := range 50_000 {
		large[strconv.Itoa(number)] = 11
	}
	for name, each := range map[string]struct {
		listed                    objects
		isFiltered, hasWatchCache bool
		intervals                 time.Duration
	}{
		"a small cache":                    {objects{"a": 5}, false, true, 1},
		"a large cache":                    {large, false, true, 10},
		"a selector in the watch cache":    {objects{"a": 5}, true, true, 1},
		"a selector without a watch cache": {objects{"a": 5}, true, false, 4},
	} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			if list.Limit == 1 {
				return countedAs(20_000), nil
			}
			return pageOf("20", each.listed), nil
		})
		idle.source.sendsBookmarks.Store(each.hasWatchCache)
		if each.isFiltered {
			idle.scope.Load().labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		}
		idle.audit.step()
		expected := each.intervals * defaultAuditEvery
		if wait := time.Until(idle.audit.dueAt); wait < expected*7/10 || wait > expected*13/10 {
			t.Errorf("%s: the next audit is %v away, expected about %v", name, wait, expected)
		}
	}
}

func TestAFilteredCheckReadsEtcdOnlyIfTheWatchCacheIsBehind(t *testing.T) {
	for watchCache, expected := range map[string]int{"20": 0, "10": 1} {
		scans := 0
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			switch {
			case list.labels.Empty():
				return countedAs(20_000), nil
			case list.ResourceVersion == anyVersion:
				return pageOf(watchCache, objects{"a": 5}), nil
			case list.name() == "":
				scans++
			}
			return pageOf("20", objects{"a": 11}), nil
		})
		idle.scope.Load().labels = labels.SelectorFromSet(labels.Set{"gold": "yes"})
		for range 3 {
			idle.audit.checkQuiet(context.Background())
		}
		if scans != expected || idle.progress.isBehind() != (expected > 0) {
			t.Errorf("with a watch cache at %s, etcd was scanned %d times", watchCache, scans)
		}
	}
}

func TestAnotherCountStartsOneEarlyAudit(t *testing.T) {
	for remaining, startsAudit := range map[int64]bool{0: false, 7: true} {
		idle := auditedInformer(t, func(list fakeList) (versionList, error) {
			page := pageOf("20", objects{"a": 5})
			if list.Limit == checkedObjects {
				page.Continue, page.RemainingItemCount = "more", &remaining
			}
			return page, nil
		})
		idle.cluster.auditEvery = 1000 * time.Hour
		for _, expected := range []bool{startsAudit, false} {
			idle.audit.checkQuiet(context.Background())
			if isDue := time.Until(idle.audit.dueAt) <= 0; isDue != expected {
				t.Errorf("with %d more objects, an audit is due: %v", remaining, isDue)
			}
			idle.audit.step()
		}
		expectReason(t, idle, time.Now().Add(time.Hour), "")
	}
}

func TestAListThatBreaksOffIsAnError(t *testing.T) {
	whole := `{"kind":"L","metadata":{"resourceVersion":"9"},"items":[{"metadata":{"namespace":"n","name":"a","resourceVersion":"5"}}]}`
	if list, err := decodeVersionList(strings.NewReader(whole)); err != nil || list.ResourceVersion != "9" || list.objects["n/a"] != 5 {
		t.Fatal(list, err)
	}
	if _, err := decodeVersionList(strings.NewReader(`{"items":null}`)); err != nil {
		t.Error(err)
	}
	for length := range len(whole) {
		if _, err := decodeVersionList(strings.NewReader(whole[:length])); err == nil {
			t.Error("accepted", whole[:length])
		}
	}
}

func TestAuditsAreOnByDefaultAndCanBeTurnedOff(t *testing.T) {
	options := manager.Options{}
	options.Metrics.BindAddress = "0"
	for expected, all := range map[time.Duration][]Settings{
		0:                 {{AuditEvery: -1}},
		defaultAuditEvery: {{}},
		time.Hour:         {{AuditEvery: time.Hour}},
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
		limits: polling, timing: auditing, settings: Settings{AuditEvery: 200 * time.Millisecond},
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

func TestACacheIsUnverifiedIfARelistDoesNotHelp(t *testing.T) {
	o := startDropping(t, func(watch.Event) bool { return false }, func(item any) (any, error) {
		if object, ok := item.(*corev1.ConfigMap); ok && object.Name == "old" {
			object.Name = "renamed"
		}
		return item, nil
	})
	o.eventually("it gives up", func() bool { return o.hasLogged("Cannot verify cache") })
	o.expectMetric(1, "stalewatch_cache_unverified")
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
	goldOnly := func(namespace string) cache.Options {
		return cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: gold}, DefaultTransform: cache.TransformStripManagedFields()}
	}
	patient := limits{wait: time.Hour, doubt: time.Hour, check: 200 * time.Millisecond}
	o := start(t, setup{limits: patient, cache: goldOnly, settings: Settings{AuditEvery: time.Hour}})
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
	o.eventually("the watch leaves the audits to the test", func() bool { return !followed.audit.isRunning.Swap(true) })
	for range audits {
		followed.audit.run(ctx, false)
	}
	t.Logf("%d audits during %d changes", audits, changes.Load())
	if followed.progress.awaitsList() || followed.audit.verifiedAt.Load() == nil {
		t.Errorf("the audits have found %v", followed.audit.suspicion)
	}
}
