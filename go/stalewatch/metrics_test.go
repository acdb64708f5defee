package stalewatch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/healing"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

type family struct {
	Type    string
	Labels  []string
	Buckets []float64
}

func TestMetricsAreThoseOfTheLibrary(t *testing.T) {
	o := start(t, setup{existing: []client.Object{testkit.ConfigMap("owner")}})
	o.Must(o.Create(context.Background(), testkit.ConfigMap("unattributed")))
	o.reconcile(func(ctx context.Context) (reconcile.Result, error) {
		return RequeueAfter(ctx, "Poll", time.Hour), o.createChild(ctx)
	})
	telemetry.ChangeReconciles.WithLabelValues("", "", "", "")
	telemetry.ChangeSeconds.WithLabelValues("", "", "", "")
	noteRewound(o.informer())
	verifiedAtOf(o.informer()).Store(&time.Time{})
	telemetry.ReadWaits.WithLabelValues("", "", "", "")
	telemetry.CorrectedReads.WithLabelValues("", "", "")
	text, err := os.ReadFile("testdata/library-metrics.json")
	o.Must(err)
	var expected map[string]family
	o.Must(json.Unmarshal(text, &expected))

	gathered, err := metrics.Registry.Gather()
	o.Must(err)
	actual := map[string]family{}
	for _, each := range gathered {
		found := family{Type: strings.ToLower(each.GetType().String())}
		for _, label := range each.GetMetric()[0].GetLabel() {
			found.Labels = append(found.Labels, label.GetName())
		}
		for _, bucket := range each.GetMetric()[0].GetHistogram().GetBucket() {
			found.Buckets = append(found.Buckets, bucket.GetUpperBound())
		}
		actual[each.GetName()] = found
	}
	for name, ofLibrary := range expected {
		if !reflect.DeepEqual(actual[name], ofLibrary) {
			t.Errorf("%s is %v, and in the library %v", name, actual[name], ofLibrary)
		}
	}
	for name := range actual {
		isOurs := slices.ContainsFunc([]string{"stale", "requeue", "store_"}, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		isOnlyInGo := name == "stalewatch_stale_sync_timeouts_total" || name == "stalewatch_go_package_info" || name == "stalewatch_informers" ||
			name == objectsMetric || name == reconcilesMetric || name == secondsMetric
		if _, isKnown := expected[name]; isOurs && !isKnown && !isOnlyInGo {
			t.Errorf("the library has no metric %s", name)
		}
	}
}

func TestEachCacheHasAVersionAndAScope(t *testing.T) {
	period := 2 * time.Minute
	o := start(t, setup{cached: []client.Object{&corev1.ConfigMap{}, onlyMetadata()}, cache: func(namespace string) cache.Options {
		return cache.Options{SyncPeriod: &period, DefaultNamespaces: map[string]cache.Config{namespace: gold}}
	}})
	written := testkit.ConfigMap("a", "gold")
	o.Must(o.Create(context.Background(), written))
	o.Eventually("the version is that of the write", func() bool {
		return o.metric("store_resource_version", "v1", "configmaps") == float64(apiserver.ParseVersion(written.ResourceVersion))
	})
	o.expectMetric(2, "stalewatch_cache_scope_info", "gold=yes")
	o.Eventually("the object is counted", func() bool { return sumOf(t, "stalewatch_cache_objects", o.name+"-2") == 1 })
	o.Must(o.Delete(context.Background(), written))
	o.Eventually("it's no longer counted", func() bool { return sumOf(t, "stalewatch_cache_objects", o.name+"-2") == 0 })
	o.expectMetric(1, "stalewatch_cache_scope_info", "gold=yes", o.name+"-2")
	o.Eventually("the period is exported", func() bool { return o.metric("stalewatch_sync_period_seconds") == 120 })
}

func TestTheVersionIsAMetric(t *testing.T) {
	registerMetrics()
	gathered, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, each := range gathered {
		series := each.GetMetric()[0]
		if each.GetName() == "stalewatch_go_package_info" && series.GetLabel()[0].GetValue() == Version && series.GetGauge().GetValue() == 1 {
			return
		}
	}
	t.Fatal("no metric has the version")
}

func TestTheFirstManagerNamesTheProgram(t *testing.T) {
	start(t, setup{})
	second := start(t, setup{})
	second.expectMetric(-1, "stalewatch_program_info")
	if names := sumOf(t, "stalewatch_program_info"); names != 1 {
		t.Fatalf("the program has %v names", names)
	}
}

func TestOnlyPassingConflictsAreCounted(t *testing.T) {
	resource := corev1.Resource("configmaps")
	conflict := apierrors.NewConflict(resource, "owner", errors.New("modified"))
	exists := apierrors.NewAlreadyExists(resource, "owner")
	o := start(t, setup{})
	for _, step := range []struct {
		times    int
		result   reconcile.Result
		err      error
		expected float64
	}{
		{times: 1, err: exists, expected: 0},
		{times: 1, err: utilerrors.NewAggregate([]error{exists}), expected: 0},
		{times: 1, err: reconcile.TerminalError(conflict), expected: 0},
		{times: 7, err: conflict, expected: 5},
		{times: 1, expected: 5},
		{times: 7, err: fmt.Errorf("cannot update: %w", conflict), expected: 10},
		{times: 6, result: reconcile.Result{Requeue: true}, expected: 10},
		{times: 1, err: utilerrors.NewAggregate([]error{conflict}), expected: 11},
	} {
		for range step.times {
			o.reconcile(func(context.Context) (reconcile.Result, error) { return step.result, step.err })
		}
		o.expectMetric(step.expected, "stalewatch_reconcile_conflicts_total")
	}
	o.expectMetric(17, "stalewatch_reconciles_total", "error")
}

func TestCountersStartAtZeroBeforeAnyWrite(t *testing.T) {
	o := start(t, setup{})
	o.expectMetric(0, "stale_sync_skips_total", "configmaps")
	o.expectMetric(0, "stalewatch_unattributed_writes_total", "configmaps")
	o.expectMetric(0, "requeues_total", "Over1h")
}

func TestThePeriodIsThatOfTheReconciledType(t *testing.T) {
	var ofType cache.ByObject
	field := reflect.ValueOf(&ofType).Elem().FieldByName("SyncPeriod")
	if !field.IsValid() {
		t.Skip("this controller-runtime has one period for all types")
	}
	period := time.Minute
	field.Set(reflect.ValueOf(&period))
	for name, expected := range map[string]float64{"map": 60, "secret": 10 * 3600} {
		o := start(t, setup{
			existing: []client.Object{testkit.ConfigMap("map"), secret("secret")},
			cached:   []client.Object{&corev1.ConfigMap{}, &corev1.Secret{}},
			cache: func(string) cache.Options {
				return cache.Options{ByObject: map[client.Object]cache.ByObject{&corev1.ConfigMap{}: ofType}}
			},
		})
		o.reconcileEach(name)
		o.expectMetric(expected, "stalewatch_sync_period_seconds")
	}
}

func noteRewound(of *healing.Informer) {
	defer testkit.LockOf(&of.Progress)()
	*testkit.PointerAt[bool](&of.Progress, "isRewound") = true
}
