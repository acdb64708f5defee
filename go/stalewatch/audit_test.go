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
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAuditsAreOnByDefaultAndCanBeTurnedOff(t *testing.T) {
	options := manager.Options{}
	options.Metrics.BindAddress = "0"
	for expected, all := range map[time.Duration][]Settings{
		0:                {{AuditEvery: -1}},
		10 * time.Minute: {{}},
		time.Hour:        {{AuditEvery: time.Hour}},
	} {
		for _, settings := range all {
			if created, err := settings.NewManager("settings", serverConfig, options); err != nil || clusterOf(created).AuditEvery != expected {
				t.Errorf("%+v doesn't give %v: %v", settings, expected, err)
			}
		}
	}
}

// auditing never finds a watch quiet.
var auditing = healing.WatchTiming{
	Tick: 10 * time.Millisecond, Settle: 1500 * time.Millisecond, Quiet: time.Hour, Grace: time.Hour, ListIdle: time.Hour,
	SecondLook: 500 * time.Millisecond,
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
		existing: []client.Object{testkit.ConfigMap("old")},
		options: func(options *manager.Options) {
			options.Cache.NewInformer = newInformer
			options.Cache.DefaultTransform = transform
		},
	})
}

func TestALostEventHealsByTheNextAudit(t *testing.T) {
	for change, cause := range map[string]func(client.Client) error{
		"added":   func(c client.Client) error { return c.Create(context.Background(), testkit.ConfigMap("lost")) },
		"updated": func(c client.Client) error { return c.Update(context.Background(), testkit.ConfigMap("old", "gold")) },
		"deleted": func(c client.Client) error { return c.Delete(context.Background(), testkit.ConfigMap("old")) },
	} {
		t.Run(change, func(t *testing.T) {
			var dropsNext atomic.Bool
			o := startDropping(t, func(event watch.Event) bool { return event.Type != watch.Bookmark && dropsNext.Swap(false) }, nil)
			followed := o.informer()
			o.Eventually("it's verified", func() bool { return o.metric("stalewatch_cache_verified_timestamp_seconds") > 0 })
			dropsNext.Store(true)
			o.Must(cause(o.direct()))
			o.expectToReceive("later")
			o.Eventually("it has relisted", func() bool { return listsOf(followed) == 2 })
			relistedAt := time.Now()
			o.Eventually("it's verified again", func() bool { return verifiedAtOf(followed).Load().After(relistedAt) })
			o.ExpectLog("Cache has lost an event")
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
	o.Eventually("it gives up", func() bool { return o.HasLogged("Cannot verify cache") })
	o.expectMetric(1, "stalewatch_cache_unverified")
	if lists := listsOf(o.informer()); lists != 2 {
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
	patient := testLimits{wait: time.Hour, doubt: time.Hour, check: 200 * time.Millisecond}
	o := start(t, setup{limits: patient, cache: goldOnly, settings: Settings{AuditEvery: time.Hour}})
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var changes atomic.Int32
	for worker := range 3 {
		go func() {
			for round := 0; ctx.Err() == nil; round++ {
				name := fmt.Sprintf("a-%d-%d", worker, round%7)
				_ = o.direct().Create(ctx, testkit.ConfigMap(name, "gold"))
				_ = o.direct().Update(ctx, testkit.ConfigMap(name, []string{"gold", "silver"}[round%2], "x"+strconv.Itoa(round)))
				_ = o.direct().Delete(ctx, testkit.ConfigMap(fmt.Sprintf("a-%d-%d", worker, (round+3)%7)))
				changes.Add(3)
			}
		}()
	}
	followed := o.informer()
	o.Eventually("objects change", func() bool { return o.metric("store_resource_version") > 0 && changes.Load() > 30 })
	o.Eventually("the watch leaves the audits to the test", func() bool { return !testkit.PointerAt[atomic.Bool](followed.Audit, "isRunning").Swap(true) })
	for range audits {
		followed.Audit.Run(ctx, false)
	}
	t.Logf("%d audits during %d changes", audits, changes.Load())
	if *testkit.PointerAt[bool](&followed.Progress, "hasLostEvents") || verifiedAtOf(followed).Load() == nil {
		t.Errorf("the audits have found %v", testkit.FieldAt(followed.Audit, "suspicion"))
	}
}
